#include "sim/namespace_tier/event_reader.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "sim/oracle/violation.h"

namespace jfs::sim {

void EventReader::Flatten(const std::string& path, const model::Node& node, Inodes* out) {
  Inode& inode = (*out)[path] = {node.owner, node.group, node.mode, {}};
  if (!node.open) inode.length = node.Length();
  for (const auto& [name, child] : node.children) Flatten(path + name + "/", *child, out);
}

void EventReader::Apply(const ns::FileEvent& event) {
  using enum ns::FileEvent::Kind;
  const std::string path = event.path == "/" ? "/" : event.path + "/";
  if (event.kind == kCreateFile) inodes_[path] = {event.owner, event.group, event.mode, {}};
  if (event.kind == kCreateDirectory) inodes_[path] = {event.owner, event.group, event.mode, 0};
  if (!inodes_.contains(path)) Violate("reply", "an event is about " + path + ", which is missing");
  Inode& inode = inodes_[path];
  if (event.kind == kClose || event.kind == kTruncate) inode.length = event.bytes;
  if (event.kind == kAppend) inode.length.reset();
  if (event.kind == kMode) inode.mode = event.mode;
  if (event.kind == kAcl) inode.mode.reset();
  if (!event.owner.empty()) inode.owner = event.owner;
  if (!event.group.empty()) inode.group = event.group;
  if (event.kind != kRename && event.kind != kUnlink) return;
  for (auto at = inodes_.find(path); at != inodes_.end() && at->first.starts_with(path);
       at = inodes_.erase(at)) {
    if (event.kind == kRename)
      inodes_[event.target + at->first.substr(event.path.size())] = at->second;
  }
}

void EventReader::CatchUp(absl::FunctionRef<ns::EventPage(uint64_t)> read, const model::Tree& real,
                          bool may_miss) {
  bool missed = false;
  for (bool more = true; more;) {
    const ns::EventPage page = read(next_);
    const bool same_lineage = ns::Position{page.first}.lineage() == ns::Position{next_}.lineage();
    if (page.first != next_ && same_lineage && !may_miss) Violate("reply", "events are lost");
    missed = missed || page.first != next_;
    for (const ns::FileEvent& event : page.events) {
      if (!missed) Apply(event);
    }
    more = std::exchange(next_, page.last + 1) != page.last + 1;
  }
  Inodes right;
  Flatten("/", *real, &right);
  const auto agree = [](const auto& built, const auto& real_one) {
    const Inode &a = built.second, &b = real_one.second;
    return built.first == real_one.first && a.owner == b.owner && a.group == b.group &&
           (!a.mode || a.mode == b.mode) &&
           (!b.length || a.length == b.length || a.length == ns::FileEvent::kUnknownLength);
  };
  if (!missed && !std::ranges::equal(inodes_, right, agree))
    Violate("reply", "the events give another tree");
  inodes_ = std::move(right);
}

}  // namespace jfs::sim
