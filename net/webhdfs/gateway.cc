#include "net/webhdfs/gateway.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include "core/base/concat.h"
#include "net/client/file_system.h"
#include "net/hadoop/ipc_client.h"
#include "net/webhdfs/answers.h"
#include "net/webhdfs/fsck_page.h"
#include "net/webhdfs/operations.h"
#include "net/webhdfs/request.h"

namespace jfs::net::webhdfs {
namespace {

// Enough for several elections. Java's client waits for a minute.
constexpr Duration kMastersPatience = 30 * kSecond;

client::Answer<const Operation*> FindOperation(std::string_view method, const std::string& name) {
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
    std::vector<HostPort> addresses = ns_.masters;
    std::rotate(addresses.begin(), addresses.begin() + leader_.load(), addresses.end());
    hadoop::IpcClient ipc({.addresses = std::move(addresses),
                           .user = identity.effective_name,
                           // A leader that hangs must leave time to find the next one.
                           .answer_timeout = kMastersPatience / 3,
                           .backoff_max = 200 * kMillisecond,
                           .give_up_after = kMastersPatience,
                           .relayed_for = relayed_for,
                           .kerberos = identity.login,
                           .real_user = identity.real_name});
    client::IpcChannel channel(&ipc);
    client::FileSystem fs(&channel);
    call.fs = &fs;
    Result result = operation.run(call);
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

Gateway::Gateway(const Options& options) : admission_(options.admission), login_(options.login) {
  for (const Namespace& ns : options.namespaces)
    namespaces_.push_back(std::make_shared<Masters>(ns));
}

HttpRoute Gateway::Route(const HttpRequest& http) const {
  if (const client::Outcome refused = admission_.Check(http)) return AnswerFailure(*refused);
  const client::Answer<Request> request = ParseRequest(http.target);
  if (!request.ok()) return AnswerFailure(request.failure());
  client::Answer<HttpRoute> route =
      Dispatch(http, *request, FindOperation(http.method, request->op));
  if (!route.ok()) return AnswerFailure(route.failure());
  return *std::move(route);
}

HttpRoute Gateway::RouteFsck(const HttpRequest& http, bool lists_files) const {
  if (client::Outcome refused = admission_.Check(http)) {
    refused->message.insert(0, "fsck has the access rules of WebHDFS. ");
    return RefuseFsck(http, *refused);
  }
  const client::Answer<Request> request = ParseFsckRequest(http.target);
  if (!request.ok()) return RefuseFsck(http, request.failure());
  client::Answer<const Operation*> operation = &FsckOperation(lists_files);
  if (http.method != "GET") operation = client::Misuse("fsck needs the method GET.");
  client::Answer<HttpRoute> route = Dispatch(http, *request, operation);
  if (!route.ok()) return RefuseFsck(http, route.failure());
  return *std::move(route);
}

client::Answer<HttpRoute> Gateway::Dispatch(
    const HttpRequest& http, Request request,
    const client::Answer<const Operation*>& operation) const {
  const client::Answer<std::optional<Identity>> identity = Identify(login_, http, request);
  if (!identity.ok()) return identity.failure();
  if (!identity->has_value()) return HttpRoute(DemandLogin(/*offers_spnego=*/true));
  request.user = (*identity)->user;
  // Hadoop's client logs in with such a request before it asks for a token.
  if (http.method == "OPTIONS" && login_.kerberos != nullptr) return HttpRoute(HttpResponse());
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
                        IsFromThisMachine(http) ? "" : http.peer](HttpExchange* exchange) {
    masters->Serve(*operation, {request, origin, nullptr, exchange}, identity, relayed_for);
  };
  return HttpRoute(HttpWork{
      .run = run,
      .if_busy = AnswerFailure(
          {.exception_class = "org.apache.hadoop.ipc.RetriableException",
           .message = "This master serves too many requests of WebHDFS. Try again, or ask another "
                      "master."})});
}

HttpResponse RefuseWebHdfs(std::string reason) {
  return AnswerFailure(
      {.exception_class = "java.lang.SecurityException", .message = std::move(reason)});
}

}  // namespace jfs::net::webhdfs
