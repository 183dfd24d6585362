#include "core/node/mirror_setting.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

#include "core/base/hash.h"

namespace jfs::node {

uint64_t DestinationOf(std::string_view instance, std::string_view endpoint) {
  const uint64_t hash = Hash64(endpoint, Hash64(instance, 0));
  return hash == 0 ? 1 : hash;
}

std::string FormatSetting(const MirrorSetting& setting) {
  std::string text = absl::StrCat("upload ", setting.upload ? "on" : "off", ", recovery ",
                                  setting.recovery ? "on" : "off");
  if (setting.destination != 0) {
    absl::StrAppend(&text, ", destination ", absl::Hex(setting.destination, absl::kZeroPad16));
  }
  return text;
}

void MirrorAgreement::Hear(NodeId from, const MirrorSetting& setting, Micros now) {
  heard_[from] = Heard{setting, now};
}

MirrorAgreement::Verdict MirrorAgreement::Check(Micros now, bool may_miss_one) const {
  Verdict verdict;
  std::vector<std::string> silent;
  std::vector<std::string> said;
  bool equal = true;
  const MirrorSetting* first = nullptr;
  size_t heard = 0;
  for (const NodeId member : members_) {
    const auto at = heard_.find(member);
    if (at == heard_.end() || now > at->second.at + kFresh) {
      silent.push_back(absl::StrCat(member.value));
      continue;
    }
    ++heard;
    said.push_back(absl::StrCat("master ", member.value, ": ", FormatSetting(at->second.setting)));
    if (first == nullptr) first = &at->second.setting;
    if (at->second.setting != *first) equal = false;
  }
  if (!equal) {
    verdict.problem = absl::StrCat(
        "masters are configured differently about the mirror (", absl::StrJoin(said, "; "),
        "); the cluster takes no writes until namespace.backend...async.ots.enabled, "
        "...recovery.mode, namespace.ots.instance, namespace.ots.endpoint and namespace.mirror.* "
        "are equal on all masters. A file:// mirror must be one directory that all masters share");
    return verdict;
  }
  const bool nothing_to_do = first != nullptr && *first == MirrorSetting{};
  const bool enough =
      may_miss_one && nothing_to_do && 2 * heard > members_.size() && now >= begun_ + kTimeout;
  if (!silent.empty() && !enough) {
    verdict.problem =
        absl::StrCat("no writes while the cluster waits for the mirror settings of master ",
                     absl::StrJoin(silent, ", "));
    return verdict;
  }
  verdict.agreed = true;
  verdict.setting = *first;
  return verdict;
}

NodeId MirrorAgreement::FindOtherDestination(Micros now, uint64_t destination) const {
  for (const auto& [member, heard] : heard_) {
    if (HasOtherDestination(member, now, destination)) return member;
  }
  return {};
}

bool MirrorAgreement::HasOtherDestination(NodeId member, Micros now, uint64_t destination) const {
  const auto heard = heard_.find(member);
  if (heard == heard_.end() || now > heard->second.at + kFresh) return false;
  const uint64_t other = heard->second.setting.destination;
  return destination != 0 && other != 0 && other != destination;
}

}  // namespace jfs::node
