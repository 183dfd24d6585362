#include "server/data/master_file.h"

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "absl/status/status.h"

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "os/posix.h"
#include "spdlog/spdlog.h"

namespace jfs::data_server {
namespace {

constexpr char kMastersFile[] = "MASTERS";
constexpr uint64_t kMostMastersBytes = 64 << 10;

std::string WithChecksum(std::string_view line) { return Concat(line, "\n", Crc32c(line), "\n"); }

}  // namespace

MasterFile::MasterFile(std::vector<std::string> directories, net::MasterList* list)
    : directories_(std::move(directories)), list_(list) {
  for (const std::string& directory : directories_) {
    const std::string text =
        os::ReadSmallFile(os::JoinPath(directory, kMastersFile), kMostMastersBytes).value_or("");
    const std::string line = text.substr(0, text.find('\n'));
    const std::optional<net::MasterSet> set = net::MasterSet::Decode(line);
    if (set.has_value() && text == WithChecksum(line)) list->Learn(*set, /*served=*/false);
  }
}

void MasterFile::Update() {
  const net::MasterSet set = list_->learned();
  if (set == stored_) return;
  if (set.members != stored_.members) {
    spdlog::info(Concat("the masters are ", net::JoinAddresses(set.members)));
  }
  stored_ = set;
  for (const std::string& directory : directories_) {
    const absl::Status written =
        os::ReplaceFile(directory, kMastersFile, WithChecksum(set.Encode()));
    if (!written.ok()) spdlog::warn(Concat("cannot keep the set of masters: ", MessageOf(written)));
  }
}

}  // namespace jfs::data_server
