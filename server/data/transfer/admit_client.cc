// What a client must show in a cluster with Kerberos.

#include <memory>
#include <string>
#include <variant>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/event_loop.h"
#include "net/hdfs/transfer/answer.h"
#include "net/hdfs/transfer/handshake.h"
#include "server/data/transfer/operations.h"

namespace jfs::data_server {
namespace {

constexpr Duration kAuthTimeout = 60 * kSecond;

}  // namespace

absl::StatusOr<bool> Authenticate(const BlockTokenVerifier& verifier, Stream* stream) {
  // Every operation is longer than the mark.
  JFS_RETURN_IF_ERROR(stream->Fill(transfer::kHandshakeMagic.size(), kAuthTimeout));
  if (!stream->data().starts_with(transfer::kHandshakeMagic)) return false;
  stream->Consume(transfer::kHandshakeMagic.size());
  const std::unique_ptr<transfer::AuthContext> auth =
      transfer::AcceptHandshake(verifier.offered(), [&verifier](const std::string& user) {
        return verifier.FindAuthPassword(user, net::EventLoop::Now());
      });
  while (true) {
    std::string_view rest = stream->data();
    std::string answer;
    const absl::StatusOr<bool> done = auth->Advance(&rest, &answer);
    stream->Consume(stream->data().size() - rest.size());
    JFS_RETURN_IF_ERROR(stream->Send({answer}));
    if (!done.ok()) return done;
    if (*done) break;
    JFS_RETURN_IF_ERROR(stream->Fill(stream->data().size() + 1, kAuthTimeout));
  }
  JFS_RETURN_IF_ERROR(stream->Protect(auth->TakeStream()));
  return true;
}

absl::Status Admit(const BlockTokenVerifier& verifier, bool logged_in,
                   const transfer::Operation& operation, Stream* stream) {
  if (verifier.requires_auth() && !logged_in) {
    return Refuse(
        absl::PermissionDeniedError(
            "this data server demands authentication. Set dfs.data.transfer.protection at the "
            "client, or dfs.encrypt.data.transfer at the masters"),
        stream);
  }
  const absl::Status allowed = std::visit(
      [&]<typename Request>(const Request& request) {
        if constexpr (requires { request.token; }) {
          const bool writes = requires { request.targets; };
          return verifier.Check(request.token, request.password, request.block.id, writes,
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
