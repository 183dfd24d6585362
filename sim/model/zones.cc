#include "sim/model/zones.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_cat.h"

namespace jfs::sim::model {
namespace {

std::string ValueOfXAttr(const Node& node, const ns::XAttrName& name) {
  const auto found = node.xattrs.find(name);
  return found == node.xattrs.end() ? "" : found->second;
}

void CollectZones(const Node& node, Names* names, std::map<ns::InodeId, ns::Zone>* zones) {
  if (const auto key = ZoneKeyOf(node))
    (*zones)[node.id] = {node.id, Join(*names), *key, node.reencryption};
  for (const auto& [name, child] : node.children) {
    names->push_back(name);
    CollectZones(*child, names, zones);
    names->pop_back();
  }
}

}  // namespace

std::optional<ns::ZoneKey> ZoneKeyOf(const Node& node) {
  if (!node.directory || node.xattrs.empty()) return std::nullopt;
  return ns::ParseZoneKey(ValueOfXAttr(node, ns::ZoneXAttrName()));
}

std::optional<ns::Edek> EdekOf(const Node& node) {
  if (node.directory || node.xattrs.empty()) return std::nullopt;
  return ns::ParseEdek(ValueOfXAttr(node, ns::EdekXAttrName()));
}

std::optional<ns::Zone> ZoneOf(const Walk& walk, size_t skipped) {
  for (size_t depth = walk.nodes.size() - skipped; depth-- > 0;) {
    const auto key = walk.nodes[depth] == nullptr ? std::nullopt : ZoneKeyOf(*walk.nodes[depth]);
    if (!key.has_value()) continue;
    Names names;
    for (size_t i = 1; i <= depth; ++i) {
      if (walk.snapshot == 0 || i < walk.snapshots_depth || i > walk.snapshots_depth + 1)
        names.push_back(walk.names[i - 1]);
    }
    return ns::Zone{walk.nodes[depth]->id, Join(names), *key};
  }
  return std::nullopt;
}

std::string EncryptionOf(const Walk& walk, const Node& node) {
  const auto edek = EdekOf(node);
  const auto zone = ZoneOf(walk);
  return edek && zone && !walk.raw ? ns::EncodeEncryptionInfo(zone->key, *edek) : "";
}

ns::ZoneList AllZones(const Tree& root, const ns::ListZones& query) {
  using enum ns::ListZones::Which;
  std::map<ns::InodeId, ns::Zone> zones;
  Names names;
  CollectZones(*root, &names, &zones);
  ns::ZoneList list;
  for (const auto& [id, zone] : zones) {
    const bool wanted = query.which == kAll ||
                        zone.reencryption.state == ns::Reencryption::State::kRunning ||
                        (query.which == kEverReencrypted && zone.reencryption.began != 0);
    if (id > query.after && wanted) list.zones.push_back(zone);
  }
  list.more = list.zones.size() > query.limit;
  if (list.more) list.zones.resize(query.limit);
  return list;
}

void CheckDecryptable(const Walk& walk) {
  if (EdekOf(*walk.last()) && !ZoneOf(walk) && !walk.raw)
    throw WithAnyMessage(IOException("encrypted, but in no zone"));
}

void CheckConcatenable(const Walk& walk) {
  if (EdekOf(*walk.last()) || ZoneOf(walk))
    throw IllegalArgument("concat can not be called for files in an encryption zone.");
}

void CheckZoneBorder(const Walk& source, const Walk& target) {
  const auto from = ZoneOf(source, 1), to = ZoneOf(target, 1);
  if (from == to) return;
  const std::string how = from && to ? absl::StrCat("from encryption zone ", from->path,
                                                    " to encryption zone ", to->path)
                                     : absl::StrCat(from ? "from" : "into", " an encryption zone");
  throw IOException(absl::StrCat(source.path(), " can't be moved ", how, "."));
}

void CheckKeyChange(const Node& before, const Node& after, const ns::XAttrName& name) {
  bool fits = true;
  if (name == ns::ZoneXAttrName()) {
    fits = ZoneKeyOf(after) && (!ZoneKeyOf(before) || ZoneKeyOf(before) == ZoneKeyOf(after));
  } else if (name == ns::EdekXAttrName()) {
    const bool in_use = EdekOf(before) && (before.open || before.Length() > 0);
    fits = EdekOf(after) && (!in_use || EdekOf(before)->iv == EdekOf(after)->iv);
  }
  if (!fits)
    throw WithAnyMessage(after.xattrs.contains(name) ? IOException("") : JavaIllegalArgument(""));
}

Refusal KeyNeeded(const std::string& key, const std::string& path) {
  Refusal refusal = IOException(absl::StrCat(
      path, " needs the encryption key ", key,
      ", but the masters have no key provider: set hadoop.security.key.provider.path"));
  refusal.remembered = false;
  return refusal;
}

}  // namespace jfs::sim::model
