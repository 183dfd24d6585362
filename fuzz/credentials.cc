// The files and answers from which a server takes its credentials.

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "core/base/check.h"
#include "storage/cloud/grant.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (const auto parse : {&jfs::storage::ParseJsonGrant, &jfs::storage::ParseXmlGrant}) {
    const absl::StatusOr<jfs::storage::Grant> grant = parse(text);
    CHECK(!grant.ok() || jfs::storage::CheckCredentials(grant->credentials).ok());
  }
  CHECK_EQ(jfs::storage::DescribeStsError(text).find('\n'), std::string::npos);
  (void)jfs::storage::ParseAmazonProfile(text, "default");
  (void)jfs::storage::ParseAlibabaProfile(text, "");
  return 0;
}
