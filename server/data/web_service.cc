#include "server/data/web_service.h"

#include <utility>
#include <vector>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/event_loop.h"
#include "net/host_list.h"
#include "net/master_hosts.h"
#include "os/system_names.h"
#include "server/data/status_page.h"
#include "spdlog/spdlog.h"

namespace jfs::data_server {

net::StatusServer::Options WebService::MakePortOptions() {
  net::StatusServer::Options options = webhdfs::MakePortLimits(config_.max_web_requests);
  options.route = [this](const net::HttpRequest& request,
                         const net::StatusSnapshot* snapshot) -> net::HttpRoute {
    if (request.method == "GET" && request.path() == "/jmx" && snapshot != nullptr)
      return AnswerJmx(request, *snapshot);
    if (!webhdfs::IsWebHdfs(request.path())) return {};
    if (const auto current = gateway()) {
      net::HttpRoute route = current->Route(request);
      if (auto* const work = std::get_if<net::HttpWork>(&route)) {
        work->run = [run = std::move(work->run), counted = requests_](net::HttpExchange* exchange) {
          run(exchange);
        };
      }
      return route;
    }
    // A master may not know yet that this server has restarted.
    return net::HttpWork{.run = [](net::HttpExchange* exchange) {
      exchange->AnswerAndBreak(webhdfs::RefuseWebHdfs(
          "WebHDFS is off on this data server. It follows the masters' dfs.webhdfs.enabled."));
    }};
  };
  options.configuration = config_.shown;
  options.auth = config_.http_auth;
  // Clients of WebHDFS bring a token.
  if (config_.kerberos.has_value()) options.auth.checks_itself = Concat(webhdfs::kPrefix, "/");
  return options;
}

void WebService::OnHeartbeat(size_t master,
                             const ::jfs::jindo::ReportDataServerResponseProto& answer) {
  constexpr Duration kSilence = 10 * kSecond;
  const Micros now = net::EventLoop::Now();
  const std::string settings =
      Concat(masters_->revision(), " ", answer.webhdfs().SerializeAsString());
  const std::lock_guard lock(mutex_);
  if (master > master_ && heard_ != Micros() && now < heard_ + kSilence) return;
  master_ = master;
  heard_ = now;
  if (std::exchange(settings_, settings) == settings) return;
  gateway_ = nullptr;
  if (!answer.has_webhdfs()) return;
  const absl::StatusOr<webhdfs::Gateway::Options> options = Adopt(answer.webhdfs());
  if (options.ok()) {
    gateway_ = std::make_shared<webhdfs::Gateway>(*options);
    spdlog::info("serving WebHDFS");
  } else {
    spdlog::warn(Concat("not serving WebHDFS: ", MessageOf(options.status())));
  }
}

absl::StatusOr<webhdfs::Gateway::Options> WebService::Adopt(
    const ::jfs::jindo::WebHdfsProto& settings) const {
  if (settings.https() && config_.http_auth.certificate.empty()) {
    return absl::FailedPreconditionError(
        "the masters use HTTPS, so set storage.http.certificate-file");
  }
  if (settings.authentication() && !config_.http_auth.requires_auth) {
    return absl::FailedPreconditionError(
        "the masters authenticate clients, and this server's HTTP port does not");
  }
  webhdfs::Gateway::Options options{.filter = {.names = {config_.host_name, os::MachineName()}},
                                    .auth = {.required = config_.kerberos.has_value()}};
  const auto masters = std::make_shared<net::MasterHosts>(
      std::vector<std::string>(settings.masters().begin(), settings.masters().end()));
  if (!settings.hosts().empty()) {
    JFS_ASSIGN_OR_RETURN(options.filter.hosts, net::ParseHostList(settings.hosts(), masters));
  }
  if (!settings.routerhosts().empty()) {
    JFS_ASSIGN_OR_RETURN(options.routers, net::ParseHostList(settings.routerhosts(), masters));
  }
  for (const auto& ns : settings.namespaces()) {
    options.namespaces.push_back({ns.name(), masters_->addresses()});
    for (net::HostPort& master : options.namespaces.back().masters) {
      if (ns.has_port()) master.port = static_cast<uint16_t>(ns.port());
    }
  }
  return options;
}

std::shared_ptr<const webhdfs::Gateway> WebService::gateway() {
  const std::lock_guard lock(mutex_);
  return gateway_;
}

}  // namespace jfs::data_server
