#include "core/data_node/store/volume.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"

namespace jfs::blocks {
namespace {

constexpr size_t kMostFailedObjects = 16;
constexpr Duration kWriteProbeInterval = 30 * kSecond, kRecheckInterval = 10 * kSecond;

std::string NameInVolume(const std::string& volume_id, const std::string& name) {
  return Concat(absl::BytesToHexString(volume_id), "/", name);
}

std::string ObservedPositionPrefix(const std::string& volume_id, const Owner& cluster) {
  return NameInVolume(volume_id, Concat("position/", cluster.branch, "x", cluster.lineage, "x"));
}

}  // namespace

std::string VolumeMarkerName(const std::string& volume_id) {
  return NameInVolume(volume_id, "volume");
}

Volume::Volume(Env* env, MasterLink* masters, const ns::VolumeInfo& info, StoreConfig config)
    : env_(env),
      masters_(masters),
      number_(info.number),
      id_(info.id),
      config_(std::move(config)),
      next_probe_(env->Now() + kWriteProbeInterval),
      owners_({{.branch = info.origin}}),
      cluster_markers_(config_.store.get(), NameInVolume(id_, "charter/")),
      monitor_(env->NewMonitor()) {}

absl::StatusOr<std::string> Volume::AskStoreOrMasters(
    const ObjectId& id, uint64_t object_bytes, absl::FunctionRef<absl::Status()> ask_store) const {
  absl::Status asked = ask_store();
  if (absl::IsNotFound(asked) && object_bytes <= ns::kMaxPendingObjectBytes) {
    absl::StatusOr<std::string> pending = masters_->ReadPendingObject(id);
    if (!pending.ok() || !pending->empty()) return pending;
    // It may have been uploaded in between.
    asked = ask_store();
  }
  JFS_RETURN_IF_ERROR(asked);
  return "";
}

absl::Status Volume::ReadObject(const ObjectId& id, uint64_t object_bytes, uint64_t offset,
                                std::string* to) const {
  const auto read = [&] {
    const Micros began = env_->Now();
    absl::Status status = store().Read(NameOf(id), offset, to->size(), to->data());
    if (status.ok()) {
      NoteTime(&reads_, to->size(), began);
    } else if (!absl::IsNotFound(status) && !absl::IsOutOfRange(status)) {
      const MonitorLock lock(*monitor_);
      if (failed_objects_.size() < kMostFailedObjects) failed_objects_.insert(NameOf(id));
    }
    return status;
  };
  JFS_ASSIGN_OR_RETURN(const std::string pending, AskStoreOrMasters(id, object_bytes, read));
  if (pending.empty()) return absl::OkStatus();
  if (pending.size() < offset + to->size())
    return absl::OutOfRangeError(Concat("the pending object ", NameOf(id), " is too short"));
  pending.copy(to->data(), to->size(), offset);
  return absl::OkStatus();
}

absl::StatusOr<uint64_t> Volume::SizeOfObject(const ObjectId& id, uint64_t object_bytes) const {
  absl::StatusOr<uint64_t> size;
  const auto ask = [&] { return (size = store().SizeOf(NameOf(id))).status(); };
  JFS_ASSIGN_OR_RETURN(const std::string pending, AskStoreOrMasters(id, object_bytes, ask));
  return pending.empty() ? *size : pending.size();
}

VolumeStatus Volume::status() const {
  const MonitorLock lock(*monitor_);
  return {number_, read_error_.ok(), write_error_.ok(), role_, claims_, marker_position_};
}

std::string Volume::problem() const {
  const MonitorLock lock(*monitor_);
  if (!read_error_.ok()) return Concat(config_.uri, " cannot be read: ", read_error_.message());
  if (!write_error_.ok()) return Concat(config_.uri, " takes no writes: ", write_error_.message());
  if (!object_error_.ok()) return Concat("an object cannot be read: ", object_error_.message());
  if (reads_.slow(env_->Now())) return Concat("slow reads from ", config_.uri);
  return uploads_.slow(env_->Now()) ? Concat("slow uploads to ", config_.uri) : "";
}

bool Volume::slow() const {
  const MonitorLock lock(*monitor_);
  return reads_.slow(env_->Now()) || uploads_.slow(env_->Now());
}

bool Volume::has_unreadable_object() const {
  const MonitorLock lock(*monitor_);
  return !object_error_.ok();
}

void Volume::NoteTime(SlowWatch* watch, uint64_t bytes, Micros began) const {
  const MonitorLock lock(*monitor_);
  const Micros now = env_->Now();
  if (!watch->Count(now, now - began, SlowWatch::kStore.For(bytes)) || !watch->slow(now)) return;
  env_->Log(Env::Severity::kWarning,
            Concat("slow store ", config_.uri, watch == &reads_ ? ": reads" : ": uploads",
                   " keep taking ", (now - began) / kMillisecond, " ms"));
}

void Volume::RecheckFailedRead() {
  std::string name;
  {
    const MonitorLock lock(*monitor_);
    if (failed_objects_.empty() || !read_error_.ok() || env_->Now() < next_recheck_) return;
    name = *failed_objects_.begin();
  }
  char byte = 0;
  absl::Status read = store().Read(name, 0, 1, &byte);
  // The scrubber reports a missing object, and Refresh a store that is away.
  if (absl::IsNotFound(read) || (!read.ok() && !store().Probe(VolumeMarkerName(id_)).ok()))
    read = absl::OkStatus();
  const MonitorLock lock(*monitor_);
  if (!read.ok() && object_error_.ok())
    env_->Log(Env::Severity::kError, Concat("an object cannot be read: ", read.message()));
  if (read.ok()) {
    failed_objects_.erase(name);
  } else {
    next_recheck_ = env_->Now() + kRecheckInterval;
  }
  if (!read.ok() || failed_objects_.empty()) object_error_ = read;
}

void Volume::NoteUpload(const absl::Status& result) {
  const MonitorLock lock(*monitor_);
  write_error_ = result;
}

void Volume::NoteFailedRead() {
  const MonitorLock lock(*monitor_);
  read_failed_ = true;
}

bool Volume::IsCalm() const {
  const MonitorLock lock(*monitor_);
  return role_ == StoreRole::kOwner && !read_failed_ && read_error_.ok() && write_error_.ok();
}

bool Volume::IsWritableOwner() const {
  const MonitorLock lock(*monitor_);
  return role_ == StoreRole::kOwner && read_error_.ok() && write_error_.ok();
}

// Without an underscore, which only the names of blocks have.
std::string Volume::OwnerMarkerName(size_t number) const {
  return NameInVolume(id_, Concat("owner", number));
}

absl::Status Volume::ReadOwners() {
  const Micros began = env_->Now();
  JFS_RETURN_IF_ERROR(store().Probe(VolumeMarkerName(id_)));
  NoteTime(&reads_, 0, began);
  // Of two clusters that claim at once, the later one overwrites the last marker.
  std::vector<Owner> owners = owners_;
  if (owners.size() > 1) owners.pop_back();
  while (true) {
    const std::string name = OwnerMarkerName(owners.size());
    const absl::Status found = store().Probe(name);
    if (absl::IsNotFound(found)) break;
    JFS_RETURN_IF_ERROR(found);
    std::string bytes(kOwnerMarkerBytes, '\0');
    JFS_RETURN_IF_ERROR(store().Read(name, 0, bytes.size(), bytes.data()));
    const std::optional<Owner> owner = DecodeOwnerMarker(bytes);
    if (!owner.has_value()) return absl::DataLossError(Concat("the marker ", name, " is corrupt"));
    owners.push_back(*owner);
  }
  owners_ = std::move(owners);
  return absl::OkStatus();
}

absl::Status Volume::AddOwner(const Owner& self) {
  absl::Status written = store().Put(OwnerMarkerName(owners_.size()), EncodeOwnerMarker(self));
  NoteUpload(written);
  if (written.ok()) owners_.push_back(self);
  return written;
}

// A store that was full or away gets no blocks while others work, so only this notices its return.
// Nor would anything else notice that the store of an idle cluster has filled up.
void Volume::ProbeWrites() {
  if (status().writable && !slow() && env_->Now() < next_probe_) return;
  next_probe_ = env_->Now() + kWriteProbeInterval;
  const std::string name = NameInVolume(id_, "probe");
  const Micros began = env_->Now();
  NoteUpload(store().Put(name, "probe"));
  if (status().writable) NoteUploadTime(0, began);
  if (status().writable) (void)store().Delete({&name, 1});
}

absl::Status Volume::TakeOver(const MasterState& master_state, const ns::VolumeList& list,
                              const std::vector<StoredClusterMarker>& cluster_markers) {
  const Owner self = master_state.cluster();
  const uint64_t seconds = PromisedSeconds(self, list.fenced, cluster_markers);
  const std::pair attempt(self, owners_.size());
  if (seconds > 0 && promised_ != attempt) {
    const ns::HoldObjects hold{.id = ns::kInheritedHold, .millis = seconds * 1000};
    JFS_RETURN_IF_ERROR(masters_->AskOf<std::monostate>(self, hold).status());
  }
  promised_ = attempt;
  // The cluster marker comes first, so that no promise is lost if this cluster is lost in between.
  JFS_ASSIGN_OR_RETURN(const ns::VolumeList now,
                       masters_->AskOf<ns::VolumeList>(self, ns::ListVolumes{}));
  JFS_RETURN_IF_ERROR(
      cluster_markers_.Post({self, now.marker_version, now.cluster_marker}, owners_.size()));
  JFS_RETURN_IF_ERROR(AddOwner(self));
  std::vector<StoredClusterMarker> absorbed = cluster_markers;
  std::erase_if(absorbed, [&](const StoredClusterMarker& one) { return one.author == self; });
  cluster_markers_.Remove(absorbed);
  env_->Log(Env::Severity::kInfo,
            Concat("this cluster has claimed ", config_.uri,
                   seconds > 0 ? Concat(", and keeps its present objects for ", seconds,
                                        " s, as its predecessors have promised")
                               : ""));
  return absl::OkStatus();
}

StoreRole Volume::FindRole(const MasterState& master_state, const ns::VolumeList& list,
                           bool in_doubt) {
  if (master_state.cluster_mode.kind == ns::ClusterMode::Kind::kPast) return StoreRole::kGuest;
  const StoreRole role = RoleOf(master_state.cluster(), owners_);
  if (role != StoreRole::kGuest || list.fenced.place == 0 || !master_state.acts() || in_doubt)
    return role;
  const absl::StatusOr<std::vector<StoredClusterMarker>> cluster_markers = cluster_markers_.Read();
  if (!cluster_markers.ok() || !Inherits(list.fenced, owners_.back(), *cluster_markers))
    return role;
  const absl::Status taken = TakeOver(master_state, list, *cluster_markers);
  // The former owner is fenced off without the marker, and only deletions can make room for it.
  return taken.ok() || absl::IsResourceExhausted(taken) ? StoreRole::kOwner : role;
}

void Volume::Refresh() {
  const absl::Status read = ReadOwners();
  const MonitorLock lock(*monitor_);
  if (read.ok() != read_error_.ok()) {
    env_->Log(read.ok() ? Env::Severity::kInfo : Env::Severity::kError,
              Concat(config_.uri, read.ok() ? " is back" : " cannot be read: ", read.message()));
  }
  read_error_ = read;
  read_failed_ = false;
}

void Volume::Follow(const MasterState& master_state, const ns::VolumeList& list, bool in_doubt) {
  const Owner self = master_state.cluster();
  const StoreRole role =
      status().readable ? FindRole(master_state, list, in_doubt) : StoreRole::kUnknown;
  StoreRole before = StoreRole::kUnknown;
  {
    const MonitorLock lock(*monitor_);
    before = std::exchange(role_, role);
    claims_ = static_cast<uint32_t>(owners_.size() - 1);
  }
  if (role == StoreRole::kUnknown) return;
  if (role != before && role == StoreRole::kSuperseded) {
    env_->Log(Env::Severity::kError,
              Concat("another cluster has claimed ", config_.uri,
                     ", and may delete objects of this one, which becomes read-only"));
  }
  if (!master_state.acts()) return;
  if (role == StoreRole::kSuperseded)
    return masters_->Tell(ns::Supersede{list.epoch}).IgnoreError();
  ProbeWrites();
  // A copy of the masters would replace the cluster marker of its original.
  if (in_doubt) return;
  // A recovery before release 0.4.0 has kept the branch. This tells the cluster before it.
  if (owners_.back().branch == self.branch && owners_.back() != self && status().writable) {
    (void)AddOwner(self);
  }
  if (!cluster_markers_.Post({self, list.marker_version, list.cluster_marker}, owners_.size()).ok())
    return;
  const MonitorLock lock(*monitor_);
  marker_position_ = master_state.position;
}

absl::Status Volume::Claim(const MasterState& master_state, const ns::VolumeList& list,
                           uint32_t markers) {
  JFS_RETURN_IF_ERROR(ReadOwners());
  if (owners_.size() != markers + size_t{1}) return absl::OkStatus();
  JFS_ASSIGN_OR_RETURN(const std::vector<StoredClusterMarker> cluster_markers,
                       cluster_markers_.Read());
  JFS_RETURN_IF_ERROR(TakeOver(master_state, list, cluster_markers));
  Refresh();
  Follow(master_state, list, /*in_doubt=*/false);
  return absl::OkStatus();
}

absl::StatusOr<std::vector<ObservedPosition>> Volume::ReadObservedPositions(
    const Owner& self) const {
  if (!status().readable) return absl::UnavailableError(problem());
  const std::string prefix = ObservedPositionPrefix(id_, self);
  std::vector<ObservedPosition> found;
  JFS_RETURN_IF_ERROR(store().List(prefix, [&](const std::string& name, uint64_t) {
    const std::pair<std::string, std::string> numbers =
        absl::StrSplit(name.substr(prefix.size()), 'x');
    uint64_t sequence = 0, stamp = 0;
    if (!absl::SimpleAtoi(numbers.first, &sequence) || sequence >> 48 != 0) return;
    if (!numbers.second.empty() && !absl::SimpleAtoi(numbers.second, &stamp)) return;
    found.push_back({ns::Position::Of(self.lineage, sequence), stamp});
  }));
  return found;
}

void Volume::WriteObservedPosition(const Owner& self, const ObservedPosition& reached,
                                   const std::vector<ObservedPosition>& replaced) {
  const auto name_of = [&](const ObservedPosition& one) {
    return Concat(ObservedPositionPrefix(id_, self), one.position.sequence(),
                  one.last_stamp == 0 ? "" : Concat("x", one.last_stamp));
  };
  if (!status().writable) return;
  const absl::Status written = store().Put(name_of(reached), "position");
  if (!written.ok()) return NoteUpload(written);
  std::vector<std::string> names(replaced.size());
  std::ranges::transform(replaced, names.begin(), name_of);
  if (!names.empty()) (void)store().Delete(names);
}

void Volume::AbortAbandonedUploads() {
  const absl::StatusOr<uint64_t> count = store().AbortAbandonedUploads(NameInVolume(id_, ""));
  if (!count.ok()) {
    env_->Log(Env::Severity::kWarning, Concat("abandoned multipart uploads stay in ", config_.uri,
                                              ": ", count.status().message()));
  } else if (*count > 0) {
    env_->Log(Env::Severity::kInfo,
              Concat("abandoned multipart uploads removed from ", config_.uri, ": ", *count));
  }
}

}  // namespace jfs::blocks
