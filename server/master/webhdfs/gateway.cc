#include "server/master/webhdfs/gateway.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include "core/base/concat.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "server/master/webhdfs/answers.h"
#include "server/master/webhdfs/fsck_page.h"
#include "server/master/webhdfs/operations.h"
#include "server/master/webhdfs/request.h"

namespace jfs::webhdfs {
namespace {

// Enough for several elections. Java's client waits for a minute.
constexpr Duration kMastersTimeout = 30 * kSecond;

Result<const Operation*> FindOperation(std::string_view method, const std::string& name) {
  for (const auto& list : {ListReadingOperations(), ListChangingOperations(),
                           ListContentOperations(), ListTokenOperations()}) {
    for (const Operation& operation : list) {
      if (operation.name != name) continue;
      if (operation.method == method) return &operation;
      return RefuseParameter("op", Concat(name, " needs the method ", operation.method, "."));
    }
  }
  return RefuseParameter("op", name.empty() ? "it is missing. Try ?op=LISTSTATUS."
                                            : Concat("this service has no operation ", name, "."));
}

}  // namespace

// The masters of one namespace. Workers share it.
class Gateway::Masters {
 public:
  explicit Masters(Namespace ns) : ns_(std::move(ns)) {}
  const std::string& name() const { return ns_.name; }

  // Makes the call with a connection of its own. `relayed_for` is as in IpcClient::Options.
  void Serve(const Operation& operation, Call call, const Identity& identity,
             const std::string& relayed_for) {
    std::vector<net::HostPort> addresses = ns_.masters;
    std::rotate(addresses.begin(), addresses.begin() + leader_.load(), addresses.end());
    rpc::IpcClient ipc({.addresses = std::move(addresses),
                        .user = identity.effective_name,
                        // A leader that hangs must leave time to find the next one.
                        .answer_timeout = kMastersTimeout / 3,
                        .backoff_max = 200 * kMillisecond,
                        .give_up_after = kMastersTimeout,
                        .relayed_for = relayed_for,
                        .sasl = identity.auth,
                        .real_user = identity.real_name});
    client::IpcChannel channel(&ipc);
    client::FileSystem fs(&channel);
    call.fs = &fs;
    OperationResult result = operation.run(call);
    if (ipc.failovers() > 0) {
      leader_ =
          std::find(ns_.masters.begin(), ns_.masters.end(), ipc.current()) - ns_.masters.begin();
    }
    if (!result.ok()) return call.exchange->Answer(AnswerFailure(result.failure()));
    if (result->has_value()) call.exchange->Answer(*std::move(*result));
  }

 private:
  const Namespace ns_;
  std::atomic<ptrdiff_t> leader_ = 0;  // the place of the master that has answered last
};

Gateway::Gateway(const Options& options) : filter_(options.filter), auth_(options.auth) {
  for (const Namespace& ns : options.namespaces)
    namespaces_.push_back(std::make_shared<Masters>(ns));
}

net::HttpRoute Gateway::Route(const net::HttpRequest& http) const {
  if (const Result<void> result = filter_.Check(http); !result.ok())
    return AnswerFailure(result.failure());
  const Result<Request> request = ParseRequest(http.target);
  if (!request.ok()) return AnswerFailure(request.failure());
  Result<net::HttpRoute> route = Dispatch(http, *request, FindOperation(http.method, request->op));
  if (!route.ok()) return AnswerFailure(route.failure());
  return *std::move(route);
}

net::HttpRoute Gateway::RouteFsck(const net::HttpRequest& http, bool lists_files) const {
  if (const Result<void> result = filter_.Check(http); !result.ok()) {
    Failure failure = result.failure();
    failure.message.insert(0, "fsck has the access rules of WebHDFS. ");
    return RefuseFsck(http, failure);
  }
  const Result<Request> request = ParseFsckRequest(http.target);
  if (!request.ok()) return RefuseFsck(http, request.failure());
  Result<const Operation*> operation = &FsckOperation(lists_files);
  if (http.method != "GET") operation = Misuse("fsck needs the method GET.");
  Result<net::HttpRoute> route = Dispatch(http, *request, operation);
  if (!route.ok()) return RefuseFsck(http, route.failure());
  return *std::move(route);
}

Result<net::HttpRoute> Gateway::Dispatch(const net::HttpRequest& http, Request request,
                                         const Result<const Operation*>& operation) const {
  const Result<std::optional<Identity>> identity = Identify(auth_, http, request);
  if (!identity.ok()) return identity.failure();
  if (!identity->has_value())
    return net::HttpRoute(net::RequireAuthentication(/*offers_spnego=*/true));
  request.user = (*identity)->user;
  // Hadoop's client authenticates with such a request before it asks for a token.
  if (http.method == "OPTIONS" && auth_.kerberos != nullptr)
    return net::HttpRoute(net::HttpResponse());
  if (!operation.ok()) return operation.failure();
  const std::string name = request.text("namespace");
  const auto masters = std::find_if(namespaces_.begin(), namespaces_.end(), [&](const auto& one) {
    return name.empty() || one->name() == name;
  });
  if (masters == namespaces_.end()) {
    return RefuseParameter("namespace", Concat("there is no namespace ", name, "."));
  }
  const auto run = [masters = *masters, operation = *operation, request = std::move(request),
                    origin = http.origin(), identity = **identity,
                    relayed_for =
                        IsFromThisMachine(http) ? "" : http.peer](net::HttpExchange* exchange) {
    masters->Serve(*operation, {request, origin, nullptr, exchange}, identity, relayed_for);
  };
  return net::HttpRoute(net::HttpWork{
      .run = run,
      .if_busy = AnswerFailure(
          {.exception_class = rpc::kRetriableException,
           .message = "This master serves too many requests of WebHDFS. Try again, or ask another "
                      "master."})});
}

net::HttpResponse RefuseWebHdfs(std::string reason) {
  return AnswerFailure(
      {.exception_class = "java.lang.SecurityException", .message = std::move(reason)});
}

}  // namespace jfs::webhdfs
