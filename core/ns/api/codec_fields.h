#ifndef CORE_NS_API_CODEC_FIELDS_H_
#define CORE_NS_API_CODEC_FIELDS_H_

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/base/codec.h"
#include "core/ns/api/request.h"

// Lists of fields that commands and replies share, also with core/blocks/master_protocol.cc.
namespace jfs::ns {

// One list of fields serves both directions: Out writes the fields, In reads them.
class Out {
 public:
  explicit Out(Encoder* encoder) : encoder_(encoder) {}
  void Number(uint64_t v) { encoder_->Varint(v); }
  void Checksum(uint32_t v) { encoder_->U32(v); }
  void Flag(bool v) { encoder_->Bool(v); }
  void Text(const std::string& v) { encoder_->Bytes(v); }
  void Raw(std::span<const char> v) { encoder_->Raw({v.data(), v.size()}); }
  template <typename T>
  void Choice(T v, T) {
    encoder_->Varint(static_cast<uint64_t>(v));
  }
  template <typename T, typename One>
  void List(const std::vector<T>& list, const One& one) {
    encoder_->Varint(list.size());
    for (const T& element : list) one(element);
  }

 private:
  Encoder* encoder_;
};

class In {
 public:
  explicit In(Decoder* decoder) : decoder_(decoder) {}
  template <typename T>
  void Number(T& v) {
    v = static_cast<T>(decoder_->VarintUpTo(static_cast<T>(~T{0})));
  }
  // An enumeration with the numbers from 0 to the last one.
  template <typename T>
  void Choice(T& v, T last) {
    v = static_cast<T>(decoder_->VarintUpTo(static_cast<uint64_t>(last)));
  }
  // A list. `one` reads an element. Each element takes at least one byte, which limits how much
  // memory a corrupt count can make us allocate.
  template <typename T, typename One>
  void List(std::vector<T>& list, const One& one) {
    const uint64_t count = decoder_->VarintUpTo(decoder_->rest().size());
    for (uint64_t i = 0; i < count && decoder_->ok(); ++i) one(list.emplace_back());
  }
  void Checksum(uint32_t& v) { v = decoder_->U32(); }
  void Flag(bool& v) { v = decoder_->Bool(); }
  void Fail() { decoder_->Fail(); }
  void Text(std::string& v) { v = std::string(decoder_->Bytes()); }
  void Raw(std::span<char> v) { decoder_->Raw(v.size()).copy(v.data(), v.size()); }

 private:
  Decoder* decoder_;
};

template <typename Archive, typename Time>
void Wall(Archive& a, Time& time) {
  a.Number(time.value);
}

template <typename Archive, typename T, typename One>
void Optional(Archive& a, T& value, const One& one) {
  bool present = value.has_value();
  a.Flag(present);
  if constexpr (!std::is_const_v<T>) {
    if (present) value.emplace();
  }
  if (present) one(*value);
}

template <typename Archive, typename B>
void BlockFields(Archive& a, B& block) {
  a.Number(block.id);
  a.Number(block.generation_stamp);
  a.Number(block.bytes);
}

// The first number of an object has its volume, and above that a bit for each extra. So one
// without extras has the encoding of earlier builds. Returns whether an extent list follows.
template <typename Archive, typename O>
bool ObjectHeadFields(Archive& a, O& object) {
  constexpr uint64_t kUsualSums = uint64_t{1} << 32, kHasMd5 = kUsualSums << 1,
                     kHasStart = kUsualSums << 2, kLost = kUsualSums << 3;
  uint64_t head = object.volume | (object.usual_sums ? kUsualSums : 0) |
                  (object.sums_md5.has_value() ? kHasMd5 : 0) |
                  (object.start != 0 ? kHasStart : 0) | (object.lost ? kLost : 0);
  a.Number(head);
  if constexpr (!std::is_const_v<O>) {
    object.volume = static_cast<uint32_t>(head);
    object.usual_sums = (head & kUsualSums) != 0;
    object.lost = (head & kLost) != 0;
    if ((head & kHasMd5) != 0) object.sums_md5.emplace();
    if (head >= 2 * kLost || (head != 0 && !object.exists())) a.Fail();
  }
  return (head & kHasStart) != 0;
}

template <typename Archive, typename O>
void ObjectExtraFields(Archive& a, bool has_start, O& object) {
  if (object.sums_md5.has_value()) a.Raw(*object.sums_md5);
  if (!has_start) return;
  a.Number(object.start);
  a.List(object.base, [&a](auto& extent) {
    a.Number(extent.stamp);
    a.Number(extent.start);
    a.Number(extent.end);
    a.Checksum(extent.crc32c);
  });
  if constexpr (!std::is_const_v<O>) {
    if (object.start == 0 || !object.IsWellFormed()) a.Fail();
  }
}

// An object in commands and messages.
template <typename Archive, typename O>
void ObjectFields(Archive& a, O& object) {
  const bool has_start = ObjectHeadFields(a, object);
  a.Number(object.stamp);
  a.Number(object.bytes);
  a.Number(object.crc32c);
  ObjectExtraFields(a, has_start, object);
}

// An object with all its extents, in rows and block tokens.
template <typename Archive, typename O>
void WholeObjectFields(Archive a, O& object) {
  const bool has_start = ObjectHeadFields(a, object);
  if (!object.exists()) return;
  a.Number(object.stamp);
  a.Number(object.bytes);
  a.Checksum(object.crc32c);
  ObjectExtraFields(a, has_start, object);
  if constexpr (!std::is_const_v<O>) {
    if (has_start && object.base.empty()) a.Fail();
  }
}

template <typename Archive, typename I>
void DeadObjectIdFields(Archive& a, I& id) {
  a.Number(id.died);
  a.Number(id.block);
  a.Number(id.stamp);
}

template <typename Archive, typename I>
void TokenIdentifierFields(Archive& a, I& identifier) {
  a.Number(identifier.id);
  a.Text(identifier.owner);
  a.Text(identifier.renewer);
  a.Text(identifier.real_user);
  Wall(a, identifier.issued);
  Wall(a, identifier.last);
}

template <typename Archive, typename T>
void TokenFields(Archive& a, T& token) {
  TokenIdentifierFields(a, token.identifier);
  a.Text(token.password);
}

// Numbers that may be negative are written as their two's complement.
template <typename Archive, typename N>
void Signed(Archive& a, N& number) {
  auto bits = static_cast<uint64_t>(number);
  a.Number(bits);
  if constexpr (!std::is_const_v<N>) number = static_cast<int64_t>(bits);
}

template <typename Archive, typename E>
void AclEntryFields(Archive& a, E& entry) {
  a.Choice(entry.scope, AclScope::kDefault);
  a.Choice(entry.type, AclType::kOther);
  a.Text(entry.name);
  a.Choice(entry.permission, uint8_t{7});
}

template <typename Archive, typename N>
void XAttrNameFields(Archive& a, N& name) {
  a.Choice(name.space, XAttrNamespace::kRaw);
  a.Text(name.name);
}

template <typename Archive, typename X>
void XAttrFields(Archive& a, X& xattr) {
  XAttrNameFields(a, xattr.name);
  a.Text(xattr.value);
}

template <typename Archive, typename T>
void FencingTokenFields(Archive& a, T& fencing_token) {
  a.Number(fencing_token.place);
  a.Number(fencing_token.revision);
}

template <typename Archive, typename S>
void SettingsFields(Archive& a, S& settings) {
  std::vector<std::pair<std::string, uint64_t>> list(settings.begin(), settings.end());
  a.List(list, [&a](auto& setting) {
    a.Text(setting.first);
    a.Number(setting.second);
  });
  if constexpr (!std::is_const_v<S>) {
    settings = {list.begin(), list.end()};
    // The encoding is unique.
    if (settings.size() != list.size() || !std::ranges::is_sorted(list)) a.Fail();
  }
}

template <typename Archive, typename P>
void SitePolicyFields(Archive& a, P& site) {
  a.Number(site.max_xattrs);
  a.Number(site.max_xattr_bytes);
  a.Number(site.max_objects);
  a.Flag(site.checks_permissions);
  a.Flag(site.owners_set_quotas);
  a.List(site.protected_directories, [&a](auto& path) { a.Text(path); });
  a.Flag(site.protects_subdirectories);
  if constexpr (!std::is_const_v<P>) {
    if (!std::ranges::is_sorted(site.protected_directories)) a.Fail();
  }
}

// Without type and policy.
template <typename Archive, typename Status>
void StatusFields(Archive& a, Status& status) {
  a.Text(status.name);
  a.Number(status.length);
  a.Number(status.mode);
  a.Text(status.owner);
  a.Text(status.group);
  Wall(a, status.mtime);
  Wall(a, status.atime);
  a.Number(status.replication);
  a.Number(status.block_size);
  a.Number(status.id);
  a.Number(status.children);
  a.Flag(status.has_acl);
}

template <typename Archive, typename V>
void SnapshotSetFields(Archive a, V& snapshot_set) {
  a.List(snapshot_set, [&a](auto& range) {
    a.Number(range.root);
    a.Number(range.first);
    a.Number(range.last);
  });
}

template <typename Archive, typename U>
void SnapshotUsageFields(Archive a, U& usage) {
  a.Number(usage.directories);
  a.Number(usage.files);
  a.Number(usage.bytes);
  a.Number(usage.space);
}

// Records leave these out if they are all zero, so that is no valid encoding.
template <typename Archive, typename C>
void SnapshotCountsFields(Archive a, C& counts) {
  a.Number(counts.roots);
  a.Number(counts.snapshots);
  SnapshotUsageFields(a, counts.usage);
  if constexpr (!std::is_const_v<C>) {
    if (counts == C()) a.Fail();
  }
}

// ---- Values that masters also send to data servers ----

template <typename Archive, typename S>
void StoreCaptureFields(Archive& a, S& call) {
  a.Number(call.block);
  a.Number(call.snapshot);
  a.Number(call.last_stamp);
  ObjectFields(a, call.object);
}

template <typename Archive, typename C>
void CaptureFields(Archive& a, C& capture) {
  a.Number(capture.snapshot);
  a.Number(capture.ns);
  a.Number(capture.file_id);
  a.Number(capture.replication);
  BlockFields(a, capture.block);
  WholeObjectFields(a, capture.block.object);
  a.Number(capture.stored_bytes);
  a.Text(capture.writers);
  a.Number(capture.last_stamp);
}

template <typename Archive, typename C>
void CapturesFields(Archive& a, C& page) {
  a.List(page.captures, [&a](auto& capture) { CaptureFields(a, capture); });
  a.Text(page.next);
}

template <typename Archive, typename G>
void GapFields(Archive& a, G& gaps) {
  a.List(gaps, [&a](auto& gap) {
    a.Number(gap.at.packed);
    a.Number(gap.before);
    a.Number(gap.after);
  });
}

template <typename Archive, typename V>
void VolumeFields(Archive& a, V& volume) {
  a.Number(volume.number);
  a.Text(volume.id);
  a.Text(volume.uri);
}

template <typename Archive, typename L>
void VolumeListFields(Archive& a, L& list) {
  a.List(list.volumes, [&a](auto& volume) {
    VolumeFields(a, volume);
    a.List(volume.namespaces, [&a](auto& id) { a.Number(id); });
    a.Number(volume.branch);
    a.Number(volume.origin);
  });
  a.List(list.names, [&a](auto& one) {
    a.Text(one.name);
    a.Number(one.ns);
  });
}

template <typename Archive, typename S>
void NewStampsFields(Archive& a, S& stamps) {
  a.Number(stamps.first);
  a.Number(stamps.count);
}

template <typename Archive, typename S>
void BlockStateFields(Archive& a, S& state) {
  a.Number(state.file_id);
  a.Number(state.ns);
  BlockFields(a, state.block);
  ObjectFields(a, state.block.object);
  a.Flag(state.open);
  a.Flag(state.recovering);
  a.Text(state.writers);
  a.Number(state.forced_stamp);
  a.Number(state.forced_bytes);
}

template <typename Archive, typename F>
void BlockFaultsFields(Archive& a, F& faults) {
  a.List(faults.blocks, [&a](auto& one) {
    a.Number(one.ns);
    a.Number(one.file_id);
    a.Text(one.path);
    BlockFields(a, one.block);
    ObjectFields(a, one.block.object);
    a.Choice(one.fault, BlockFault::kIncomplete);
  });
  a.Number(faults.next);
}

template <typename Archive, typename D>
void DeadObjectsFields(Archive& a, D& dead) {
  a.List(dead.objects, [&a](auto& one) {
    DeadObjectIdFields(a, one.id);
    ObjectFields(a, one.object);
  });
  DeadObjectIdFields(a, dead.last);
  a.Flag(dead.more);
  a.Flag(dead.waits);
  a.Number(dead.held);
  a.Number(dead.holds);
}

template <typename Archive, typename U>
void UsedObjectsFields(Archive& a, U& used) {
  a.List(used.objects, [&a](auto& one) {
    a.Number(one.block);
    a.Number(one.stamp);
    a.Number(one.file_id);
    ObjectFields(a, one.object);
  });
  a.Text(used.next);
  a.Number(used.moved.packed);
  a.Number(used.alone.packed);
}

}  // namespace jfs::ns

#endif  // CORE_NS_API_CODEC_FIELDS_H_
