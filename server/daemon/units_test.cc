#include "server/daemon/units.h"

#include "gtest/gtest.h"

namespace jfs::daemon {
namespace {

TEST(UnitsTest, SizesAreBinaryAsInHadoop) {
  for (const char* const text : {"134217728", "128m", "128MB", "128 MiB", "131072k"})
    EXPECT_EQ(ParseQuantity(text, kBytesUnit), 128u << 20) << text;
  for (const char* const text : {"", "m", "-1k", "1.5g", "1ms", "16777216t"})
    EXPECT_EQ(ParseQuantity(text, kBytesUnit), std::nullopt) << text;
}

TEST(UnitsTest, ADurationIsNeverRounded) {
  for (const char* const text : {"1440", "1d", "24h", "86400s"})
    EXPECT_EQ(ParseQuantity(text, kMinutesUnit), 1440u) << text;
  // The second one could mean a month.
  for (const char* const text : {"30s", "1M", "1g"})
    EXPECT_EQ(ParseQuantity(text, kMinutesUnit), std::nullopt) << text;
}

}  // namespace
}  // namespace jfs::daemon
