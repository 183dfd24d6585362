#include "server/webhdfs/redirector.h"

#include <algorithm>
#include <functional>
#include <tuple>

#include "core/base/concat.h"
#include "core/net/comma_list.h"
#include "net/event_loop.h"
#include "net/hdfs/rpc/delegation_token.h"
#include "net/socket.h"
#include "server/webhdfs/request_filter.h"

namespace jfs::webhdfs {

void Redirector::SetDataServers(std::vector<DataServer> servers, bool any) {
  const std::lock_guard lock(mutex_);
  servers_ = std::move(servers);
  any_ = any;
  updated_.notify_all();
}

bool Redirector::AwaitAnyDataServer() {
  std::unique_lock lock(mutex_);
  return updated_.wait_for(lock, std::chrono::seconds(3), [this] { return any_; });
}

std::optional<std::string> Redirector::Choose(const net::HttpRequest& http,
                                              const Request& request) {
  // To a data server, /browse is a page from elsewhere.
  if (http.headers.contains("sec-fetch-site") || http.headers.contains("referer"))
    return std::nullopt;
  const bool local = IsFromThisMachine(http);
  // Java's client lists the servers that have failed it, as HOST:PORT.
  const std::vector<std::string> failed = net::SplitAtCommas(request.text("excludedatanodes"));
  const std::lock_guard lock(mutex_);
  // Readers of one file meet at one server, while writers take turns.
  const std::string key = http.method == "GET" ? request.path : Concat(++rotation_);
  std::optional<std::string> best;
  std::tuple<bool, bool, size_t> best_rank;
  for (const DataServer& server : servers_) {
    // It may follow the settings of another master.
    if (http.https && !server.https) continue;
    // A program on this machine has rights that it would lose at another one.
    if (local ? !this_machine_.Contains(server.address) : net::NamesLoopback(server.address))
      continue;
    // A certificate has the name, which clients that use plain HTTP may be unable to resolve.
    const std::string place =
        net::HostPort{server.https ? server.host_name : server.address, server.port}.ToString();
    const std::tuple rank(server.healthy, server.address == http.peer,
                          std::hash<std::string>()(key + place));
    if (std::ranges::count(failed, place) > 0 || (best.has_value() && rank < best_rank)) continue;
    best = Concat(server.https ? "https://" : "http://", place);
    best_rank = rank;
  }
  return best;
}

std::optional<std::string> Redirector::FindToken(const std::string& identity,
                                                 client::FileSystem* fs) {
  constexpr Duration kReuse = 300 * kSecond;
  {
    const std::lock_guard lock(mutex_);
    if (const Micros now = net::EventLoop::Now(); now - tokens_since_ > kReuse) {
      tokens_.clear();
      tokens_since_ = now;
    }
    if (const auto known = tokens_.find(identity); known != tokens_.end()) return known->second;
  }
  // Without a renewer, it ends after its first renewal period.
  const auto token = fs->GetDelegationToken("");
  if (!token.ok() || !token->has_value()) return std::nullopt;
  const std::lock_guard lock(mutex_);
  return tokens_[identity] = rpc::EncodeTokenForUrl(**token);
}

}  // namespace jfs::webhdfs
