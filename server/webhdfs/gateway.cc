#include "server/webhdfs/gateway.h"

#include <algorithm>
#include <utility>

#include "core/base/concat.h"
#include "core/net/master_list.h"
#include "core/ns/api/path.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/hdfs/rpc/ipc_errors.h"
#include "server/webhdfs/answers.h"
#include "server/webhdfs/fsck_page.h"
#include "server/webhdfs/operations.h"
#include "server/webhdfs/request.h"

namespace jfs::webhdfs {
namespace {

// Enough for several elections. Java's client waits for a minute.
constexpr Duration kMastersTimeout = 30 * kSecond;
// The masters hold an upload's calls while it needs silent data servers.
constexpr Duration kMastersTimeoutOfUpload = 90 * kSecond;
// With this a Router names itself in a redirect. The path is then one of its mount table.
constexpr char kRouterParameter[] = "namenoderpcaddress";

Result<const Operation*> FindOperation(std::string_view method, const std::string& name,
                                       bool at_master) {
  for (const auto& list :
       {ListReadingOperations(), ListChangingOperations(), ListContentOperations(),
        ListTokenOperations(), ListSnapshotOperations()}) {
    for (const Operation& operation : list) {
      if (operation.name != name) continue;
      if (!at_master && list.data() != ListContentOperations().data()) {
        return RefuseParameter("op", Concat("this is a data server. Send ", name, " to a master."));
      }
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
  // If `allowed` is not null, the only address comes from a request, and must be one of these
  // hosts.
  explicit Masters(Namespace ns, std::shared_ptr<const net::TrustedHosts> allowed = nullptr)
      : ns_(std::move(ns)),
        allowed_(std::move(allowed)),
        list_(allowed_ == nullptr ? std::make_shared<net::MasterList>(ns_.masters) : nullptr) {}
  const std::string& name() const { return ns_.name; }

  // Makes the call with a connection of its own. `redirector` may be null.
  void Serve(const Operation& operation, const net::HttpRequest& http, const Request& request,
             const Identity& identity, Redirector* redirector, VerifiedTokens* tokens,
             net::HttpExchange* exchange) {
    const Result<std::vector<net::HostPort>> addresses = ListAddresses();
    if (!addresses.ok()) return exchange->AnswerAndBreak(AnswerFailure(addresses.failure()));
    if (operation.name == "CREATE" && !ns::IsValidNewPath(request.path)) {
      const rpc::IpcError error = rpc::InvalidPathError(request.path);
      return exchange->Answer(AnswerFailure({error.exception_class, error.message}));
    }
    const bool uploads = operation.name == "CREATE" || operation.name == "APPEND";
    if (uploads && !request.data.value_or(false) && !redirector->AwaitAnyDataServer()) {
      return exchange->Answer(
          AnswerFailure(IoFailure("Failed to find datanode: no data server is alive.")));
    }
    rpc::IpcClient ipc({.addresses = *addresses,
                        .user = identity.effective_name,
                        .backoff_max = 200 * kMillisecond,
                        .give_up_after = uploads ? kMastersTimeoutOfUpload : kMastersTimeout,
                        .relayed_for = IsFromThisMachine(http) ? "" : http.peer,
                        .sasl = identity.auth,
                        .real_user = identity.real_name,
                        .masters = list_});
    client::IpcChannel channel(&ipc);
    client::FileSystem fs(&channel);
    const auto redirect = [&](Request* next) {
      const std::optional<std::string> server = redirector->Choose(http, request);
      if (server.has_value() && identity.auth != nullptr && request.text("delegation").empty()) {
        const auto token =
            redirector->FindToken(Concat(identity.effective_name, " ", identity.real_name), &fs);
        if (!token.has_value()) return http.origin();
        next->parameters["delegation"] = {*token};
      }
      next->parameters.erase(kRouterParameter);
      return server.value_or(http.origin());
    };
    OperationResult result = operation.run({request, http.origin(), &fs, exchange, redirect,
                                            http.header("x-hadoop-accept-ez") == "true"});
    if (!identity.token.empty() && ipc.authenticated()) tokens->Add(identity.token);
    if (!result.ok()) return exchange->Answer(AnswerFailure(result.failure()));
    if (result->has_value()) exchange->Answer(*std::move(*result));
  }

 private:
  Result<std::vector<net::HostPort>> ListAddresses() const {
    if (allowed_ == nullptr) return ns_.masters;
    std::vector<net::HostPort> addresses;
    // The addresses that are checked here are the ones that are used, whatever DNS says later.
    const net::HostPort& router = ns_.masters.front();
    for (const net::Endpoint& one : net::Resolve(router).value_or(std::vector<net::Endpoint>())) {
      if (allowed_->Contains(one.Host())) addresses.push_back({one.Host(), router.port});
    }
    if (!addresses.empty()) return addresses;
    return RefuseParameter(
        kRouterParameter,
        Concat(router.host,
               " is not known as a Router. The masters need its user in "
               "dfs.namenode.ip-proxy-users, and its host in hadoop.proxyuser.USER.hosts."));
  }

  const Namespace ns_;
  const std::shared_ptr<const net::TrustedHosts> allowed_;
  const std::shared_ptr<net::MasterList> list_;  // null for a Router
};

Gateway::Gateway(const Options& options)
    : filter_(options.filter),
      auth_(options.auth),
      redirector_(options.redirector),
      routers_(std::make_shared<net::TrustedHosts>(options.routers)) {
  for (const Namespace& ns : options.namespaces)
    namespaces_.push_back(std::make_shared<Masters>(ns));
}

net::HttpRoute Gateway::Route(const net::HttpRequest& http) const {
  if (const Result<void> result = filter_.Check(http); !result.ok())
    return AnswerFailure(result.failure());
  Result<Request> request = ParseRequest(http.target);
  if (!request.ok()) return AnswerFailure(request.failure());
  if (redirector_ == nullptr) request->data = true;
  Result<net::HttpRoute> route =
      Dispatch(http, *request, FindOperation(http.method, request->op, redirector_ != nullptr));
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
  JFS_ASSIGN_OR_FAIL(const std::shared_ptr<Masters> masters, FindMasters(request));
  const auto run = [masters, operation = *operation, http, request = std::move(request),
                    identity = **identity, redirector = redirector_,
                    tokens = tokens_](net::HttpExchange* exchange) {
    masters->Serve(*operation, http, request, identity, redirector.get(), tokens.get(), exchange);
  };
  const bool verified = (*identity)->token.empty() || tokens_->Contains((*identity)->token);
  return net::HttpRoute(net::HttpWork{
      .run = run, .owner = verified ? (*identity)->user : Concat("new tokens from ", http.peer)});
}

Result<std::shared_ptr<Gateway::Masters>> Gateway::FindMasters(const Request& request) const {
  if (const std::string text = request.text(kRouterParameter);
      !text.empty() && redirector_ == nullptr) {
    const absl::StatusOr<net::HostPort> router = net::ParseHostPort(text);
    if (!router.ok()) return RefuseParameter(kRouterParameter, "it is not HOST:PORT.");
    return std::make_shared<Masters>(Namespace{.masters = {*router}}, routers_);
  }
  const std::string name = request.text("namespace");
  for (const std::shared_ptr<Masters>& masters : namespaces_) {
    if (name.empty() || masters->name() == name) return masters;
  }
  return RefuseParameter("namespace", Concat("there is no namespace ", name, "."));
}

net::StatusServer::Options MakePortLimits(size_t max_requests) {
  // A request takes up to six files, and most must remain for the server's other work.
  const size_t files = net::RaiseOpenFileLimit();
  // A client may open many connections before it sends its first request.
  const size_t idle = std::clamp<size_t>(files / 64, 96, 2048);
  return {.max_connections = idle,
          .max_connections_per_address = idle * 2 / 3,
          .connection_memory_bytes = 64 << 10,  // paths can be long
          .max_work = std::min(max_requests, std::max<size_t>(files / 16, 64))};
}

net::HttpResponse RefuseWebHdfs(std::string reason) {
  return AnswerFailure(
      {.exception_class = "java.lang.SecurityException", .message = std::move(reason)});
}

}  // namespace jfs::webhdfs
