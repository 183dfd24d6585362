#include "core/ns/rows/authority_record.h"

#include <variant>

#include "core/base/codec.h"
#include "core/ns/api/codec_fields.h"

namespace jfs::ns {
namespace {

constexpr uint8_t kAuthorityVersion = 2;

template <typename Archive, typename R>
void AuthorityFields(Archive a, R& record) {
  a.Number(record.changes);
  a.Flag(record.superseded);
  a.Flag(record.mirror_lost);
  a.Number(record.epoch);
  FencingTokenFields(a, record.fenced);
  FencingTokenFields(a, record.kept);
  GapFields(a, record.gaps);
}

template <typename... Ops>
bool HoldsOneOf(const Operation& operation) {
  return (std::holds_alternative<Ops>(operation) || ...);
}

}  // namespace

std::string EncodeRecord(const AuthorityRecord& record) {
  std::string bytes;
  Encoder out(&bytes);
  out.U8(kAuthorityVersion);
  AuthorityFields(Out(&out), record);
  return bytes;
}

bool DecodeRecord(std::string_view bytes, AuthorityRecord* record) {
  *record = {};
  Decoder in(bytes);
  if (in.U8() != kAuthorityVersion) return false;
  AuthorityFields(In(&in), *record);
  return in.Done();
}

bool IsAllowedWhenSuperseded(const Operation& operation) {
  return HoldsOneOf<Supersede, Reinstate, HoldObjects, MoveVolume, IssueToken, RenewToken,
                    CancelToken>(operation);
}

}  // namespace jfs::ns
