// What a client must show in a cluster with Kerberos.

#include <memory>
#include <string>
#include <variant>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/event_loop.h"
#include "net/hdfs/transfer/answer.h"
#include "net/hdfs/transfer/login.h"
#include "server/data/transfer/operations.h"

namespace jfs::data_server {
namespace {

constexpr Duration kLoginPatience = 60 * kSecond;

}  // namespace

absl::StatusOr<bool> LogIn(const AccessGuard& guard, Stream* stream) {
  // Every operation is longer than the mark.
  JFS_RETURN_IF_ERROR(stream->Fill(transfer::kLoginMark.size(), kLoginPatience));
  if (!stream->data().starts_with(transfer::kLoginMark)) return false;
  stream->Consume(transfer::kLoginMark.size());
  const std::unique_ptr<transfer::Login> login =
      transfer::AcceptLogin(guard.offered(), [&guard](const std::string& user) {
        return guard.FindLoginPassword(user, net::EventLoop::Now());
      });
  while (true) {
    std::string_view rest = stream->data();
    std::string answer;
    const absl::StatusOr<bool> done = login->Advance(&rest, &answer);
    stream->Consume(stream->data().size() - rest.size());
    JFS_RETURN_IF_ERROR(stream->Send({answer}));
    if (!done.ok()) return done;
    if (*done) break;
    JFS_RETURN_IF_ERROR(stream->Fill(stream->data().size() + 1, kLoginPatience));
  }
  JFS_RETURN_IF_ERROR(stream->Guard(login->TakeGuard()));
  return true;
}

absl::Status Admit(const AccessGuard& guard, bool logged_in, const transfer::Operation& operation,
                   Stream* stream) {
  if (guard.demands_login() && !logged_in) {
    return Refuse(absl::PermissionDeniedError(
                      "this data server demands a login. Set dfs.data.transfer.protection at the "
                      "client, or dfs.encrypt.data.transfer at the masters"),
                  stream);
  }
  const absl::Status allowed = std::visit(
      [&]<typename Request>(const Request& request) {
        if constexpr (requires { request.token; }) {
          const bool writes = requires { request.targets; };
          return guard.Check(request.token, request.password, request.block.id, writes,
                             net::EventLoop::Now());
        }
        return absl::OkStatus();
      },
      operation);
  if (allowed.ok()) return allowed;
  std::string answer;
  transfer::AppendError(transfer::TransferStatus::kErrorAccessToken, MessageOf(allowed), &answer);
  (void)stream->Send({answer});
  return allowed;
}

}  // namespace jfs::data_server
