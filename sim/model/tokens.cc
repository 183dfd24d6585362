#include "sim/model/tokens.h"

#include "absl/strings/str_cat.h"

#include "core/ns/api/reply.h"
#include "sim/model/refusal.h"

namespace jfs::sim::model {
namespace {

// Without `why`, the token is unknown.
Refusal InvalidToken(const ns::TokenIdentifier& token, const std::string& why) {
  return {"org.apache.hadoop.security.token.SecretManager$InvalidToken",
          why.empty()
              ? absl::StrCat("Token for real user: ", token.real_user, ", can't be found in cache")
              : absl::StrCat("Token (owner=", token.owner, ", renewer=", token.renewer,
                             ", sequenceNumber=", token.id & UINT32_MAX, ") ", why)};
}

}  // namespace

const Tokens::One& Tokens::Find(const ns::TokenIdentifier& identifier, uint16_t lineage) const {
  if (const uint16_t its = ns::Position{identifier.id}.lineage(); its != 0 && its < lineage) {
    throw InvalidToken(identifier,
                       absl::StrCat("is of lineage ", its,
                                    ". The cluster was recovered since then: fetch a new token"));
  }
  if (all_ == nullptr || !all_->contains(identifier.id) ||
      all_->at(identifier.id).token.identifier != identifier) {
    throw InvalidToken(identifier, "");
  }
  return all_->at(identifier.id);
}

const Tokens::One& Tokens::FindValid(const ns::TokenIdentifier& identifier,
                                     uint16_t lineage) const {
  const One& found = Find(identifier, lineage);
  if (found.expired) throw InvalidToken(identifier, "has expired");
  return found;
}

Tokens::All& Tokens::Change() {
  auto copy = all_ == nullptr ? std::make_shared<All>() : std::make_shared<All>(*all_);
  all_ = copy;
  return *copy;
}

void Tokens::Put(const One& token) { Change()[token.token.identifier.id] = token; }

void Tokens::Erase(uint64_t id) { Change().erase(id); }

bool Tokens::Age(uint64_t now, uint64_t kept) {
  const std::shared_ptr<const All> before = all_;
  if (before == nullptr) return false;
  for (const auto& [id, token] : *before) {
    if (token.expires + kept <= now) {
      Erase(id);
    } else if (token.expires <= now && !token.expired) {
      Change()[id].expired = true;
    }
  }
  return all_ != before;
}

}  // namespace jfs::sim::model
