#include "server/data/master_file.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "os/posix.h"
#include "spdlog/spdlog.h"

namespace jfs::data_server {
namespace {

constexpr char kMastersFile[] = "MASTERS";
constexpr uint64_t kMostMastersBytes = 64 << 10;

std::string WithChecksum(std::string_view line) { return Concat(line, "\n", Crc32c(line), "\n"); }

std::string ConfiguredText(const net::MasterList& list) {
  std::vector<net::HostPort> addresses = list.configured();
  std::sort(addresses.begin(), addresses.end());
  return net::JoinAddresses(addresses);
}

}  // namespace

MasterFile::MasterFile(std::vector<std::string> directories, net::MasterList* list)
    : directories_(std::move(directories)), list_(list) {
  for (const std::string& directory : directories_) {
    const std::string text =
        os::ReadSmallFile(os::JoinPath(directory, kMastersFile), kMostMastersBytes).value_or("");
    const std::string line = text.substr(0, text.find('\n'));
    const std::optional<net::MasterSet> set = net::MasterSet::Decode(line);
    if (!set.has_value() || text != WithChecksum(line)) continue;
    outdated_ = true;
    // Files of earlier builds end before these words.
    constexpr size_t kConfigured = 4, kConfirmed = 5;
    const std::vector<std::string> words = absl::StrSplit(line, ' ');
    // An operator who changes the addresses may mean another cluster.
    if (words.size() > kConfigured && words[kConfigured] != ConfiguredText(*list)) continue;
    if (set->revision <= list->revision()) continue;
    uint64_t confirmed = 0;
    if (words.size() > kConfirmed && !absl::SimpleAtoi(words[kConfirmed], &confirmed))
      confirmed = 0;
    list->Confirm({set->cluster, confirmed, set->members, set->removed});
    list->Learn(*set, /*served=*/false);
  }
}

void MasterFile::Update() {
  const net::MasterSet set = list_->remembered(), confirmed = list_->confirmed();
  const uint64_t revision = confirmed.cluster == set.cluster ? confirmed.revision : 0;
  if (std::exchange(confirmed_revision_, revision) != revision) outdated_ = true;
  if (!std::exchange(outdated_, false) && set == stored_) return;
  if (set.members != stored_.members) {
    spdlog::info(Concat("the masters are ",
                        net::JoinAddresses(set.revision > 0 ? set.members : list_->configured())));
  }
  stored_ = set;
  for (const std::string& directory : directories_) {
    const absl::Status written = os::ReplaceFile(
        directory, kMastersFile,
        WithChecksum(Concat(set.Encode(), " ", ConfiguredText(*list_), " ", revision)));
    if (!written.ok())
      spdlog::warn(Concat("cannot persist the set of masters: ", MessageOf(written)));
  }
}

}  // namespace jfs::data_server
