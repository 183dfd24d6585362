#include "core/ns/rows/authority_record.h"

#include <variant>

#include "core/base/archive.h"

namespace jfs::ns {
namespace {

constexpr uint8_t kAuthorityVersion = 2;

template <typename... Ops>
bool HoldsOneOf(const Operation& operation) {
  return (std::holds_alternative<Ops>(operation) || ...);
}

}  // namespace

std::string EncodeRecord(const AuthorityRecord& record) {
  return EncodeVersioned(kAuthorityVersion, record);
}

bool DecodeRecord(std::string_view bytes, AuthorityRecord* record) {
  return DecodeVersioned(kAuthorityVersion, bytes, record);
}

bool IsAllowedWhenSuperseded(const Operation& operation) {
  return HoldsOneOf<Supersede, Reinstate, HoldObjects, MoveVolume, IssueToken, RenewToken,
                    CancelToken>(operation);
}

}  // namespace jfs::ns
