// Operations on delegation tokens.

#include <string>

#include "net/hdfs/rpc/delegation_token.h"
#include "nlohmann/json.hpp"
#include "server/webhdfs/answers.h"
#include "server/webhdfs/operations.h"

namespace jfs::webhdfs {
namespace {

OperationResult GetDelegationToken(const Call& call) {
  const std::string renewer = call.request.text("renewer");
  JFS_ASSIGN_OR_FAIL(auto token,
                     call.fs->GetDelegationToken(renewer.empty() ? call.request.user : renewer));
  if (!token.has_value()) return Succeed(AnswerJson("Token", nullptr));
  // By its kind, YARN finds the class that renews a token.
  std::string kind = call.request.text("kind");
  if (kind.empty()) {
    kind = call.origin.starts_with("https:") ? "SWEBHDFS delegation" : "WEBHDFS delegation";
  }
  const std::string service = call.request.text("service");
  token->set_kind(kind);
  token->set_service(service.empty() ? call.origin.substr(call.origin.rfind('/') + 1) : service);
  return Succeed(AnswerJson("Token", {{"urlString", rpc::EncodeTokenForUrl(*token)}}));
}

OperationResult RefuseToken() {
  return RefuseParameter("token", "it is missing, or no token of HDFS.");
}

OperationResult RenewDelegationToken(const Call& call) {
  const auto token = rpc::DecodeTokenOfUrl(call.request.text("token"));
  if (!token.has_value()) return RefuseToken();
  JFS_ASSIGN_OR_FAIL(const uint64_t expires, call.fs->RenewDelegationToken(*token));
  return Succeed(AnswerJson("long", expires));
}

OperationResult CancelDelegationToken(const Call& call) {
  const auto token = rpc::DecodeTokenOfUrl(call.request.text("token"));
  if (!token.has_value()) return RefuseToken();
  return Conclude(call.fs->CancelDelegationToken(*token));
}

constexpr Operation kTokenOperations[] = {
    {"GET", "GETDELEGATIONTOKEN", GetDelegationToken},
    {"PUT", "RENEWDELEGATIONTOKEN", RenewDelegationToken},
    {"PUT", "CANCELDELEGATIONTOKEN", CancelDelegationToken},
};

}  // namespace

std::span<const Operation> ListTokenOperations() { return kTokenOperations; }

}  // namespace jfs::webhdfs
