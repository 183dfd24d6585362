#include "core/ns/rows/authority_record.h"

#include "core/base/archive.h"

namespace jfs::ns {
namespace {

constexpr uint8_t kAuthorityVersion = 2;

}  // namespace

std::string EncodeRecord(const AuthorityRecord& record) {
  return EncodeVersioned(kAuthorityVersion, record);
}

bool DecodeRecord(std::string_view bytes, AuthorityRecord* record) {
  return DecodeVersioned(kAuthorityVersion, bytes, record);
}

}  // namespace jfs::ns
