#include "core/kv/key_order.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace jfs::kv {
namespace {

TEST(KeyOrderTest, IsThatOfStrings) {
  std::vector<std::string> keys;
  for (const size_t size : {0, 1, 7, 8, 9, 16, 17}) {
    keys.emplace_back(size, 'm');
    for (size_t at = 0; at < size; ++at) {
      for (const char byte : {'\0', '\x7f', '\x80', '\xff'})
        keys.emplace_back(size, 'm')[at] = byte;
    }
  }
  for (const std::string& a : keys) {
    for (const std::string& b : keys) ASSERT_EQ(KeyOrder()(a, b), a < b) << a << " " << b;
  }
}

}  // namespace
}  // namespace jfs::kv
