#include "server/master/rpc/token_lookup.h"

#include <chrono>
#include <future>
#include <optional>
#include <utility>
#include <variant>

#include "net/hdfs/rpc/delegation_token.h"

namespace jfs::master {
namespace {

TokenLookup::Password PasswordIn(const node::ClientReply& reply) {
  using Outcome = node::ClientReply::Outcome;
  const auto* const token = std::get_if<ns::Token>(&reply.reply.value);
  if (reply.outcome == Outcome::kReply && token != nullptr) return token->password;
  if (reply.outcome == Outcome::kNotLeader || reply.by_follower) {
    // A follower may lack the latest renewal, so only the leader refuses a token.
    return absl::FailedPreconditionError(protocol::StandbyError(protocol::Category::kRead).message);
  }
  if (reply.outcome != Outcome::kReply || reply.reply.code == ns::Code::kRecoveryLoading) {
    return absl::UnavailableError("This master cannot check tokens yet. Try again.");
  }
  return absl::NotFoundError(protocol::ErrorOf(reply.reply).message);
}

}  // namespace

TokenLookup::Password TokenLookup::FindPassword(const std::string& identifier) {
  constexpr std::chrono::seconds kTimeout(5);
  const auto answer = std::make_shared<std::promise<Password>>();
  std::future<Password> password = answer->get_future();
  {
    const std::lock_guard lock(mutex_);
    if (node_ == nullptr) return absl::FailedPreconditionError("This master ends.");
    loop_->Post([self = shared_from_this(), identifier, answer] {
      if (self->node_ == nullptr) return;
      self->Start(identifier, [answer](Password found) { answer->set_value(std::move(found)); });
    });
  }
  if (password.wait_for(kTimeout) == std::future_status::ready) return password.get();
  return absl::FailedPreconditionError("This master cannot check the token in time.");
}

void TokenLookup::Start(const std::string& identifier, std::function<void(Password)> done) {
  std::optional<ns::TokenIdentifier> token = rpc::DecodeTokenIdentifier(identifier);
  if (!token.has_value()) return done(absl::NotFoundError("This is no delegation token of HDFS."));
  // A follower answers with what it has. If it waited for the position in the identifier, an
  // unauthenticated client could hold up all others.
  const ns::Position any = ns::Position::Of(1, 0);
  node_->Submit(
      {.ns = node_->NamespaceOf(0), .caller = {}, .query = ns::FindToken{*std::move(token)}}, any,
      {}, [done = std::move(done)](const node::ClientReply& reply) { done(PasswordIn(reply)); });
}

void TokenLookup::Close() {
  const std::lock_guard lock(mutex_);
  node_ = nullptr;
}

}  // namespace jfs::master
