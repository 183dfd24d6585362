#include "server/data/master_file.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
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

// An operator who changes the addresses may mean another cluster. Files of earlier builds lack
// them.
bool FitsConfiguration(const std::string& line, const net::MasterList& list) {
  constexpr size_t kConfiguredWord = 4;
  const std::vector<std::string> words = absl::StrSplit(line, ' ');
  return words.size() <= kConfiguredWord || words[kConfiguredWord] == ConfiguredText(list);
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
    if (FitsConfiguration(line, *list)) list->Learn(*set, /*served=*/false);
    outdated_ = true;
  }
  list->KeepMembers();
}

void MasterFile::Update() {
  const net::MasterSet set = list_->remembered();
  if (!std::exchange(outdated_, false) && set == stored_) return;
  if (set.members != stored_.members) {
    spdlog::info(Concat("the masters are ",
                        net::JoinAddresses(set.revision > 0 ? set.members : list_->configured())));
  }
  stored_ = set;
  for (const std::string& directory : directories_) {
    const absl::Status written = os::ReplaceFile(
        directory, kMastersFile, WithChecksum(Concat(set.Encode(), " ", ConfiguredText(*list_))));
    if (!written.ok()) spdlog::warn(Concat("cannot keep the set of masters: ", MessageOf(written)));
  }
}

}  // namespace jfs::data_server
