#include <map>
#include <string>

#include "absl/strings/str_cat.h"

#include "sim/model/execution.h"
#include "sim/model/path.h"

namespace jfs::sim::model {

Walk ReferenceNamespace::Execution::ResolveZone(const std::string& path,
                                                const std::string& operation) {
  CheckSuperuser(caller_, operation);
  Walk walk = Resolve(path);
  if (walk.last() == nullptr) throw FileNotFound("cannot find " + walk.path());
  return walk;
}

std::map<ns::XAttrName, std::string> ReferenceNamespace::Execution::TakeEdek(
    const Walk& walk, const ns::Create& call) {
  const std::optional<ns::Zone> zone = ZoneOf(walk);
  if (!zone || walk.raw) return {};
  if (!call.key || call.key->key_name != zone->key.name ||
      call.key->after < Find(root(), Split(zone->path))->reencryption.began) {
    throw KeyNeeded(zone->key.name, walk.path());
  }
  return {{ns::EdekXAttrName(), ns::EncodeEdek(call.key->edek)}};
}

ns::Value ReferenceNamespace::Execution::operator()(const ns::CreateZone& call) {
  const Walk walk = ResolveZone(call.path, "createEncryptionZone");
  Node node = *walk.last();
  if (ZoneKeyOf(node))
    throw IOException("Directory " + walk.path() + " is already an encryption zone.");
  if (!node.directory || !node.children.empty())
    throw IOException(absl::StrCat("Attempt to create an encryption zone for a ",
                                   node.directory ? "non-empty directory." : "file."));
  if (call.key.suite == ns::CipherSuite::kNone) throw KeyNeeded(call.key.name, walk.path());
  node.xattrs[ns::ZoneXAttrName()] = ns::EncodeZoneKey(call.key);
  Update(walk.names, node);
  return std::monostate{};
}

ns::Value ReferenceNamespace::Execution::operator()(const ns::ReencryptZone& call) {
  using enum ns::Reencryption::State;
  const Walk walk = ResolveZone(call.path, "reencryptEncryptionZone");
  Node node = *walk.last();
  const std::optional<ns::ZoneKey> key = ZoneKeyOf(node);
  if (!key) throw IOException("Path " + walk.path() + " is not the root of an encryption zone.");
  if (node.reencryption.state == kRunning) {
    if (call.start)
      throw IOException("Zone " + walk.path() + " is already submitted for re-encryption.");
    node.reencryption.state = kCanceled;
    node.reencryption.ended = WallMillis(now_);
  } else {
    if (!call.start) throw IOException("Zone " + walk.path() + " is not under re-encryption");
    if (call.key_name != key->name) throw KeyNeeded(key->name, walk.path());
    node.reencryption = {kRunning, ns::Position::Of(state_.lineage, state_.sequence + 1).packed,
                         call.version};
    node.reencryption.submitted = WallMillis(now_);
  }
  Update(walk.names, node);
  return std::monostate{};
}

ns::Value ReferenceNamespace::Execution::operator()(const ns::ReplaceEdeks& call) {
  using enum ns::Reencryption::State;
  CheckSuperuser(caller_, "reencryptEncryptionZone");
  Names top;
  ns::Reencryption progress;
  if (FindById(root(), call.zone, &top)) progress = Find(root(), top)->reencryption;
  if (progress.state != kRunning || progress.began != call.began || progress.cursor != call.from)
    throw WithAnyMessage(IOException("not under re-encryption"));
  for (const auto& [id, before, after] : call.files) {
    Names names;
    if (!FindById(root(), id, &names)) continue;
    Node file = *Find(root(), names);
    const std::optional<ns::Zone> zone = ZoneOf(Walk(root(), names));
    if (!zone || zone->id != call.zone || EdekOf(file) != before) continue;
    file.xattrs[ns::EdekXAttrName()] = ns::EncodeEdek(after);
    Update(names, file);
    ++progress.files;
  }
  progress.failures += call.failures;
  progress.cursor = call.to;
  progress.state = call.to.empty() ? kCompleted : kRunning;
  progress.ended = WallMillis(call.to.empty() ? now_ : 0);
  Node node = *Find(root(), top);
  node.reencryption = progress;
  Update(top, node);
  changed_ = true;
  return std::monostate{};
}

}  // namespace jfs::sim::model
