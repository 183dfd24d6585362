#include "sim/block_store/block_store.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "absl/strings/str_cat.h"

#include "sim/block_store/bucket_env.h"
#include "sim/file_system/file_system.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

BlockStore::BlockStore(World* world, Probes* probes, BlockStoreOptions options)
    : world_(world), probes_(probes), options_(options) {
  const auto has_room = [this](uint64_t bytes) { return HasRoom(bytes); };
  // One call of a real store makes several requests.
  const Ratio rate = {1, 5 * options.lost.denominator};
  if (options.kind == BlockStoreOptions::Kind::kBucket) {
    bucket_ = std::make_unique<BucketSite>(
        BucketSite{world, rate, Bucket(kPartBytes / 8 * 5, DrawCrc32cMode(world)), [] {}, has_room,
                   std::min<uint64_t>(options.latency_high / kMillisecond, 50)});
    // The host names the bucket, so a path is a slash and a name.
    bucket_->bucket.on_change = [this](const std::string& path, const std::string* bytes) {
      Record(path.substr(1), bytes);
    };
  } else if (options.kind == BlockStoreOptions::Kind::kDirectory) {
    files_ = std::make_unique<FileSystem>(
        world, DecisionKey::Of(5001),
        FileSystemOptions{.share = true,
                          .fault_rate = rate,
                          .has_room = has_room,
                          .on_change = std::bind_front(&BlockStore::Record, this)});
  }
  MoveTo("s3://simulated/");
}

BlockStore::~BlockStore() = default;

void BlockStore::MoveTo(const std::string& uri) {
  uri_ = files_ == nullptr ? uri : "file:/" + uri.substr(uri.find('/'));
}

bool BlockStore::HasRoom(uint64_t bytes) const {
  if (world_->now() < full_until_) return false;
  if (options_.capacity == UINT64_MAX || world_->frozen()) return true;
  for (const auto& [name, object] : objects_) bytes += object.size();
  if (bytes > options_.capacity) world_->Trace("!store", "is full");
  return bytes <= options_.capacity;
}

void BlockStore::Record(const std::string& name, const std::string* bytes) {
  if (bytes == nullptr) {
    deleted_.insert(name);
    if (const auto gone = objects_.extract(name); gone && on_delete_) on_delete_(gone.mapped());
    return;
  }
  ++writes_;
  if (!offered_.empty()) offered_.erase(blocks::VerifyObject(*bytes).value_or(blocks::Footer()).id);
  if (deleted_.contains(name)) probes_->Hit(Probe::kPutsAfterDelete);
  const auto [at, added] = objects_.emplace(name, *bytes);
  if (!added) probes_->Hit(Probe::kPutsRepeated);
  if (!added && at->second != *bytes) {
    Violate("blocks", absl::StrCat("object ", name, " was written with two contents"));
  }
}

void BlockStore::FlipBit(const std::string& name, size_t offset) {
  std::string& bytes = objects_.at(name);
  bytes[offset] ^= 1;
  if (bucket_ != nullptr) bucket_->bucket.objects.at("/" + name) = bytes;
  if (files_ != nullptr) files_->Find(name)->bytes = files_->Find(name)->durable = bytes;
}

void BlockStore::Put(DecisionKey who, std::string name, std::string bytes, Done done) {
  Request(
      who, [this, name = std::move(name), bytes = std::move(bytes)] { Record(name, &bytes); },
      std::move(done));
}

void BlockStore::Delete(DecisionKey who, std::vector<std::string> names, Done done) {
  Request(
      who,
      [this, names = std::move(names)] {
        for (const std::string& name : names) Record(name, nullptr);
      },
      std::move(done));
}

const std::pair<const std::string, std::string>* BlockStore::FindObject(
    const blocks::ObjectId& id) const {
  const std::string any_volume = blocks::ObjectName(std::string(16, '\0'), id);
  const std::string suffix = any_volume.substr(any_volume.find('/'));
  for (const auto& object : objects_) {
    if (object.first.ends_with(suffix)) return &object;
  }
  return nullptr;
}

std::optional<std::string> BlockStore::Read(DecisionKey who, const std::string& name) const {
  const auto found = objects_.find(name);
  if (found == objects_.end()) return std::nullopt;
  std::string bytes = found->second;
  if (world_->Fault(FaultKind::kStoreRot, DecisionKey(who).Add(6), options_.rot)) {
    probes_->Hit(Probe::kStoreRot);
    const uint64_t bit =
        world_->Between(Stream::kBlockStore, DecisionKey(who).Add(7), 0, bytes.size() * 8 - 1);
    bytes[bit / 8] = static_cast<char>(bytes[bit / 8] ^ (1 << bit % 8));
  }
  return bytes;
}

void BlockStore::Request(DecisionKey who, Effect effect, Done done) {
  const auto draw = [&](uint64_t what, Duration low, Duration high) {
    return world_->Between(Stream::kBlockStore, DecisionKey(who).Add(what), low, high);
  };
  const Duration there = draw(1, options_.latency_low, options_.latency_high);
  const Duration back = there + draw(2, options_.latency_low, options_.latency_high);
  const uint64_t slot = world_->now().value / options_.outage_slot;
  const auto answer = [&](bool ok) {
    world_->After(back, [done = std::move(done), ok]() mutable { std::move(done)(ok); });
  };
  if (down_ ||
      world_->Fault(FaultKind::kStoreOutage, DecisionKey::Of(5000, slot), options_.outage)) {
    probes_->Hit(Probe::kStoreOutages);
    answer(false);
    return;
  }
  Duration arrives = there;
  bool heard = true;
  if (world_->Fault(FaultKind::kStoreLate, DecisionKey(who).Add(3), options_.late)) {
    probes_->Hit(Probe::kStoreLate);
    arrives += draw(4, 10 * kMillisecond, options_.late_bound);
    heard = false;
  } else if (world_->Fault(FaultKind::kStoreLost, DecisionKey(who).Add(5), options_.lost)) {
    probes_->Hit(Probe::kStoreLost);
    heard = false;
  }
  world_->After(arrives, [effect = std::move(effect)]() mutable { std::move(effect)(); });
  answer(heard);
}

}  // namespace jfs::sim
