#include "server/master/rack_resolver.h"

#include <algorithm>
#include <optional>

#include "absl/strings/str_split.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/blocks/heartbeat.h"
#include "os/posix.h"
#include "os/subprocess.h"
#include "spdlog/spdlog.h"

namespace jfs::master {
namespace {

using Words = std::vector<std::string>;

constexpr Duration kScriptTimeout = 30 * kSecond;
constexpr size_t kMaxTextBytes = 16 << 20, kMaxRackBytes = 255;

Words WordsOf(absl::string_view text) {
  return absl::StrSplit(text, absl::ByAnyChar(" \t\r\n\f"), absl::SkipEmpty());
}

absl::StatusOr<Words> AskScript(const std::string& script, Words addresses) {
  const size_t count = addresses.size();
  addresses.insert(addresses.begin(), script);
  JFS_ASSIGN_OR_RETURN(const std::string output,
                       os::RunProgram(std::move(addresses), kScriptTimeout, kMaxTextBytes));
  Words racks = WordsOf(output);
  if (racks.size() == count) return racks;
  return absl::InvalidArgumentError(
      Concat(script, " prints ", racks.size(), " racks for ", count, " hosts"));
}

// Like Hadoop, it ignores comments and lines that do not have two columns.
absl::StatusOr<Words> AskTable(const std::string& table, const Words& addresses,
                               const Words& names) {
  JFS_ASSIGN_OR_RETURN(const std::string text, os::ReadSmallFile(table, kMaxTextBytes));
  std::map<std::string, std::string> by_host;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    const Words columns = WordsOf(line);
    if (columns.size() == 2 && !columns[0].starts_with('#')) by_host[columns[0]] = columns[1];
  }
  Words racks;
  for (size_t i = 0; i < addresses.size(); ++i)
    racks.push_back(by_host[by_host.contains(addresses[i]) ? addresses[i] : names[i]]);
  return racks;
}

// Java clients throw an exception if a location does not begin with a slash.
std::string NormalizeRack(std::string rack) {
  while (rack.ends_with('/')) rack.pop_back();
  const bool printable = std::ranges::all_of(rack, [](char c) { return c > ' ' && c <= '~'; });
  if (rack.empty() || rack.size() > kMaxRackBytes || !printable) return blocks::kDefaultRack;
  return rack.starts_with('/') ? rack : "/" + rack;
}

}  // namespace

std::string RackResolver::Find(const std::string& address, const std::string& name) {
  if (address.empty() || (config_.script.empty() && config_.table.empty()))
    return blocks::kDefaultRack;
  const Micros now = net::EventLoop::Now();
  // An address can pass to a server with another name.
  const auto first = hosts_.find(address);
  const bool renamed = first != hosts_.end() && !name.empty() && !first->second.name.empty() &&
                       first->second.name != name;
  const std::string key = renamed ? Concat(address, " ", name) : address;
  if (hosts_.size() >= kMaxHosts && !hosts_.contains(key)) {
    // Data servers have names, and their racks matter most.
    if (!busy_) std::erase_if(hosts_, [](const auto& host) { return host.second.name.empty(); });
    if (hosts_.size() >= kMaxHosts) return blocks::kDefaultRack;
  }
  Host& host = hosts_[key];
  if (host.name.empty() && !name.empty())
    host = {.name = name, .rack = host.rack, .queued = host.queued};
  if (now >= host.due && !std::exchange(host.queued, true)) {
    queue_.push_back(key);
    host.due = now + kFresh;
    LookUpNext();
  }
  return host.rack.empty() ? blocks::kDefaultRack : host.rack;
}

void RackResolver::LookUpNext() {
  if (busy_ || queue_.empty()) return;
  busy_ = true;
  Words keys, addresses, names;
  while (!queue_.empty() &&
         (!config_.table.empty() || addresses.size() < config_.script_arguments)) {
    names.push_back(hosts_.at(queue_.front()).name);
    addresses.push_back(queue_.front().substr(0, queue_.front().find(' ')));
    keys.push_back(std::move(queue_.front()));
    queue_.pop_front();
  }
  threads_.Run([this, config = config_, keys, addresses, names] {
    const auto racks = config.table.empty() ? AskScript(config.script, addresses)
                                            : AskTable(config.table, addresses, names);
    return [this, keys, racks] { Learn(keys, racks); };
  });
}

void RackResolver::Learn(const Words& keys, const absl::StatusOr<Words>& racks) {
  const Micros now = net::EventLoop::Now();
  for (size_t i = 0; i < keys.size(); ++i) {
    Host& host = hosts_.at(keys[i]);
    host.queued = false;
    if (racks.ok()) {
      host.rack = NormalizeRack((*racks)[i]);
    } else {
      host.due = now + kRetry;
    }
  }
  if (const auto more = racks.ok() ? std::nullopt : log_limit_.Admit("racks", now)) {
    spdlog::warn(Concat("cannot look up the rack of ", keys.front(), ": ", racks.status().message(),
                        "; known racks stay in use", *more));
  }
  busy_ = false;
  LookUpNext();
}

}  // namespace jfs::master
