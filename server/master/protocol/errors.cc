#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/ns/api/error_text.h"
#include "server/master/protocol/calls.h"
#include "server/master/protocol/translate.h"

namespace jfs::protocol {

rpc::IpcError ErrorOf(const ns::Reply& reply) {
  CHECK(reply.code != ns::Code::kOk);
  ns::ErrorText text = ns::TextOf(reply.code, reply.arguments);
  return {.exception_class = std::move(text.java_class), .message = std::move(text.message)};
}

rpc::IpcError ErrorOf(const ServiceFacts& facts, const ns::Reply& reply) {
  rpc::IpcError error = ErrorOf(reply);
  // The namespace does not know its host.
  if ((reply.code == ns::Code::kSafeMode || reply.code == ns::Code::kSafeModeAfterRollback) &&
      !facts.host_name.empty()) {
    error.message += " NamenodeHostName:" + facts.host_name;
  }
  return error;
}

rpc::IpcError StandbyError(Category category, std::string_view reason) {
  return {
      .exception_class = rpc::kStandbyException,
      .message = Concat("Operation category ",
                        category == Category::kWrite  ? "WRITE"
                        : category == Category::kRead ? "READ"
                                                      : "UNCHECKED",
                        " is not supported in state standby. Visit https://s.apache.org/sbnn-error",
                        reason.empty() ? "" : " Reason: ", reason)};
}

rpc::IpcError NoCodingPolicyError(std::string_view policy) {
  return rpc::IllegalArgumentError(
      Concat("Policy '", policy,
             "' does not match any enabled erasure coding policies: []. An erasure coding policy "
             "can be enabled by enableErasureCodingPolicy API."));
}

}  // namespace jfs::protocol
