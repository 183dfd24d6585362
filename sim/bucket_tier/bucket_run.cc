#include "sim/bucket_tier/bucket_run.h"

#include <algorithm>
#include <array>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/s3/store.h"
#include "sim/block_store/bucket_env.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

constexpr uint64_t kSmallPartBytes = 8;
constexpr Duration kUploadLifetime = 600 * kSecond;
constexpr Duration kBucketCallTime = 3 * kSecond;  // in which the calls begin

s3::Place DrawPlace(Dice* dice) {
  const s3::Address addresses[] = {
      {"s3://bucket/dir", "http://store:9000"},
      {"s3://bucket-1", "https://store/", "", s3::Addressing::kHost},
      {"s3://bucket-1/My_dir.2/~a/", "", "cn-north-1"},
      {"s3://my.bucket//dir"},
      {"oss://bucket.oss-cn-hangzhou-internal.aliyuncs.com/dir"},
      {"oss://bucket.oss-cn-hangzhou.example/dir"},
      {"oss://bucket.store/dir", "http://store", "", s3::Addressing::kPath}};
  const s3::Address& address = addresses[dice->Between(0, std::size(addresses) - 1)];
  s3::Place place = s3::FindPlace(address).value();
  if (!s3::IsAt(place, address.uri + "/.") || s3::IsAt(place, "s3://other") ||
      s3::IsAt(place, "file:///")) {
    Violate("bucket", "a store mistakes its place: " + address.uri);
  }
  place.policy = {.encryption = static_cast<s3::BucketPolicy::Encryption>(dice->Between(0, 3)),
                  .key = "key",
                  .key_md5 = "md5",
                  .storage_class = dice->Percent(50) ? "STANDARD_IA" : "",
                  .requester_pays = dice->Percent(50)};
  return place;
}

struct UploadedFile {
  std::string bytes;
  bool faulty = false;  // it has rotted, or a read has failed
};

class TierEnv final : public BucketEnv {
 public:
  TierEnv(BucketSite* site, std::deque<UploadedFile>* files, Threads* threads, DecisionKey who)
      : BucketEnv(site, threads, who), world_(site->world), files_(files), process_(threads) {}

  std::shared_ptr<const int> Duplicate(int fd) override {
    if (!Strikes(FaultKind::kNoThread)) return std::make_shared<int>(fd);
    // This upload fails for good. A data server would start another one.
    files_->at(static_cast<size_t>(fd)).faulty = true;
    world_->Trace("!dn", "has too many open files");
    return nullptr;
  }

  size_t ReadFile(int fd, uint64_t offset, std::span<char> to) override {
    UploadedFile& file = files_->at(static_cast<size_t>(fd));
    if (dice().Fault(FaultKind::kDataDiskRot, {1, 40})) {
      file.faulty = true;
      file.bytes[dice().Between(0, file.bytes.size() - 1)] ^= 1;
    }
    if (!dice().Fault(FaultKind::kDataDiskError, {1, 40}))
      return file.bytes.copy(to.data(), to.size(), offset);
    file.faulty = true;
    return 0;
  }

 private:
  bool BeginRequest(const s3::OutgoingRequest&) override {
    if (Strikes(FaultKind::kDataServerPause))
      process_->PauseUntil(Now() + dice().Between(0, 5 * kSecond));
    return true;
  }

  World* const world_;
  std::deque<UploadedFile>* const files_;
  Threads* const process_;
};

class BucketRun {
 public:
  BucketRun(World* world, const RunConfig& config)
      : world_(world),
        bugs_(config.options.bugs),
        dice_(world, DecisionKey::Of(6500)),
        site_{world, config.blocks.lost, Bucket(kSmallPartBytes / 8 * 5, DrawCrc32cMode(world)),
              [this] { CheckBucket(); }},
        servers_{Server{.threads = Threads(world)}, Server{.threads = Threads(world)}} {
    site_.fault_rate.denominator = std::min(site_.fault_rate.denominator, 20u);
    site_.bucket.policy = place_.policy;
    for (Server& server : servers_) Start(&server);
    // What consoles and other programs leave there is none of the store's business.
    for (const char* const name : {"v/", "v//x", "v/Notes_1.txt"})
      site_.bucket.objects[PathOf(name)] = "";
    foreign_upload_ = site_.bucket.BeginUpload(PathOf("v/x.y"), WallMillis(dice_.Between(0, 1)));
  }

  void Go() {
    std::vector<Duration> times(dice_.Between(1, 12));
    for (Duration& time : times) time = dice_.Between(0, kBucketCallTime);
    std::sort(times.begin(), times.end());
    world_->director().MakeCalls(0, times, [this](uint64_t call) { Call(call); });
    world_->RunPhaseFor(RunPhase::kFaults, 3 * kUploadLifetime);
    world_->FreezeFaults();
    world_->director().BeginPhase(RunPhase::kRest);
    AwaitThreads();
    servers_[0].threads.Spawn([this] { CleanUp(servers_[0].store.get()); });
    AwaitThreads();
  }

 private:
  struct Server {
    std::unique_ptr<s3::Store> store;
    Threads threads;
  };
  struct Object {
    std::string content;
    bool acknowledged = false, doomed = false;
    Micros last_absent;
  };

  void Start(Server* server) {
    server->threads.Kill();
    const s3::Options options{.retry_time = 2 * kSecond,
                              .upload_lifetime = kUploadLifetime,
                              .longest_pause = kSecond,
                              .part_bytes = kSmallPartBytes,
                              .batch_names = 3,
                              .bugs = bugs_};
    server->store =
        std::make_unique<s3::Store>(std::make_unique<TierEnv>(&site_, &files_, &server->threads,
                                                              DecisionKey::Of(6501, ++starts_)),
                                    options, place_);
  }

  void AwaitThreads() {
    const auto ended = [this] {
      return servers_[0].threads.empty() && servers_[1].threads.empty();
    };
    if (!world_->RunUntil(10 * kUploadLifetime, ended))
      Violate("liveness", "a call of the bucket does not end");
  }

  // ---- Oracles ----

  std::string PathOf(const std::string& name) const {
    return Concat(place_.bucket_path, "/", place_.directory, name);
  }

  void CheckBucket() {
    for (auto& [name, object] : objects_) {
      const auto found = site_.bucket.objects.find(PathOf(name));
      if (found == site_.bucket.objects.end()) {
        object.last_absent = world_->now();
        if (object.acknowledged && !object.doomed)
          Violate("bucket", name + " was acknowledged, but is gone");
      } else if (found->second != object.content) {
        Violate("bucket", name + " has other bytes than its writer sent");
      }
    }
  }

  bool WasAbsent(const std::string& name, Micros since) {
    CheckBucket();
    return objects_.at(name).last_absent >= since;
  }

  void CheckFailure(const absl::Status& status, const std::string& name, Micros began) {
    if (absl::IsNotFound(status) && !WasAbsent(name, began)) {
      Violate("bucket", Concat(name, " exists, but: ", status.ToString()));
    }
  }

  // ---- Calls ----

  void Call(uint64_t call) {
    Dice dice(world_, DecisionKey::Of(6502, call));
    Server* const server = &servers_[dice.Between(0, 1)];
    if (dice.Fault(FaultKind::kDataServerCrash, {1, 6})) {
      world_->Trace("!dn", "restarts");
      Start(server);
    }
    server->threads.Spawn([this, call, dice, store = server->store.get()]() mutable {
      const uint64_t kind = objects_.empty() ? 0 : dice.Between(0, 11);
      if (kind < 4) return Write(store, NewObject(call, &dice), &dice);
      const std::string name =
          std::next(objects_.begin(), static_cast<int>(dice.Between(0, objects_.size() - 1)))
              ->first;
      // Another server of the pipeline stores the same block.
      if (kind == 4) Write(store, name, &dice);
      if (kind == 5 || kind == 6) Read(store, name, &dice);
      if (kind == 7) Look(store, name, &dice);
      if (kind == 8) List(store);
      if (kind == 9 || kind == 10) Delete(store, &dice);
      if (kind != 11) return;
      Sleep(dice.Between(0, 3 * kUploadLifetime));
      (void)store->AbortAbandonedUploads("v/");
    });
  }

  std::string NewObject(uint64_t call, Dice* dice) {
    std::string name = Concat("v/", call);
    std::string& content = objects_[name].content;
    content.resize(dice->Between(1, dice->Percent(30) ? kSmallPartBytes : 5 * kSmallPartBytes));
    for (char& byte : content) byte = static_cast<char>(dice->Between('a', 'z'));
    return name;
  }

  void Write(s3::Store* store, const std::string& name, Dice* dice) {
    Object& object = objects_.at(name);
    world_->Trace("cli", Concat("writes ", object.content.size(), " bytes to ", name),
                  Timeline::Kind::kCall);
    if (dice->Percent(20)) {
      object.acknowledged |= store->Put(name, object.content).ok();
      return CheckBucket();
    }
    const uint64_t size = object.content.size();
    const UploadedFile& file = files_.emplace_back(UploadedFile{object.content});
    const auto upload = store->StartUpload(name, {.fd = static_cast<int>(files_.size() - 1)});
    if (dice->Percent(50)) upload->while_waiting = [] {};
    for (uint64_t written = dice->Between(0, size); written < size;
         written += dice->Between(1, size)) {
      (void)upload->Advance(written);
      Sleep(dice->Between(0, dice->Percent(5) ? 3 * kUploadLifetime : 100 * kMillisecond));
    }
    const bool calm = world_->frozen() && world_->now() >= site_.away_until;
    // The writer may die, or give up.
    for (uint64_t attempt = 1, attempts = dice->Between(0, 3); attempt <= attempts; ++attempt) {
      const absl::Status stored = upload->Complete(size, Crc32c(object.content));
      object.acknowledged |= stored.ok();
      CheckBucket();
      if (stored.ok()) return;
      if (absl::IsDataLoss(stored) && !file.faulty) {
        Violate("bucket", "an intact replica is called corrupt: " + stored.ToString());
      }
      // The first attempt may report an earlier failure of a part.
      if (calm && !file.faulty && attempt > 1)
        Violate("liveness", "without faults: " + stored.ToString());
    }
  }

  void Read(s3::Store* store, const std::string& name, Dice* dice) {
    const std::string& content = objects_.at(name).content;
    const uint64_t offset = dice->Between(0, content.size());
    std::string got(dice->Percent(30) ? content.size() : dice->Between(1, content.size()), '\0');
    const Micros began = world_->now();
    const absl::Status read = store->Read(name, offset, got.size(), got.data());
    CheckFailure(read, name, began);
    const bool inside = offset + got.size() <= content.size();
    if (read.ok() ? got != content.substr(offset, got.size())
                  : absl::IsOutOfRange(read) && inside) {
      Violate("bucket", Concat("a read of ", name, " at ", offset, " returns '", got, "', ",
                               read.ToString()));
    }
  }

  void Look(s3::Store* store, const std::string& name, Dice* dice) {
    const Micros began = world_->now();
    if (dice->Percent(50)) return CheckFailure(store->Probe(name), name, began);
    const absl::StatusOr<uint64_t> size = store->SizeOf(name);
    CheckFailure(size.status(), name, began);
    if (size.ok() && *size != objects_.at(name).content.size())
      Violate("bucket", name + " has a wrong size");
  }

  void List(s3::Store* store) {
    const Micros began = world_->now();
    std::map<std::string, uint64_t> found;
    if (!store->List("v/", [&](const std::string& name, uint64_t bytes) { found[name] = bytes; })
             .ok())
      return;
    for (const auto& [name, object] : objects_) {
      if (found.contains(name) ? found[name] != object.content.size() : !WasAbsent(name, began)) {
        Violate("bucket", "a complete list is wrong about " + name);
      }
    }
  }

  void Delete(s3::Store* store, Dice* dice) {
    std::vector<std::string> names;
    for (auto& [name, object] : objects_) {
      if (!dice->Percent(60)) continue;
      object.doomed = true;
      names.push_back(name);
    }
    const Micros began = world_->now();
    const std::vector<absl::Status> statuses = store->Delete(names);
    for (size_t i = 0; i < names.size(); ++i) {
      if (statuses.at(i).ok() && !WasAbsent(names[i], began))
        Violate("bucket", names[i] + " counts as deleted, but exists");
    }
  }

  void CleanUp(s3::Store* store) {
    Sleep(2 * kUploadLifetime + 2 * kSecond);
    const absl::Status swept = store->AbortAbandonedUploads("v/").status();
    if (!swept.ok()) Violate("liveness", "without faults: " + swept.ToString());
    for (const auto& [id, upload] : site_.bucket.uploads) {
      if (id != foreign_upload_ && !site_.bucket.objects.contains(upload.path))
        Violate("garbage", "nobody aborts " + id);
    }
    if (!world_->faults().Has(FaultKind::kStoreError) &&
        !site_.bucket.uploads.contains(foreign_upload_)) {
      Violate("bucket", "the upload of another program is aborted");
    }
  }

  World* const world_;
  const PlantedBugs bugs_;
  Dice dice_;
  const s3::Place place_ = DrawPlace(&dice_);
  uint64_t starts_ = 0;
  std::string foreign_upload_;
  std::map<std::string, Object> objects_;
  std::deque<UploadedFile> files_;  // by descriptor
  BucketSite site_;
  std::array<Server, 2> servers_;
};

}  // namespace

void RunBucketTier(World* world, const RunConfig& config) { BucketRun(world, config).Go(); }

}  // namespace jfs::sim
