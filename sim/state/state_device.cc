#include "sim/state/state_device.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/base/crc32c.h"
#include "core/base/hash.h"
#include "core/base/overload.h"
#include "core/base/status_macros.h"
#include "core/node/startup/applied_row.h"
#include "sim/state/checkpoint_files.h"

namespace jfs::sim {
namespace {

// Returns the position of a state, which the state itself contains.
raft::EntryId PositionOf(const kv::View& view) {
  const absl::StatusOr<std::optional<node::AppliedRow>> row = node::ReadAppliedRow(view);
  CHECK(row.ok()) << row.status().ToString();
  return row->has_value() ? (*row)->at : raft::EntryId();
}

}  // namespace

StateDevice::StateDevice(World* world, Probes* probes, NodeId node, StateOptions options,
                         CrashHook crash)
    : world_(world),
      probes_(probes),
      node_(node),
      options_(options),
      crash_(std::move(crash)),
      store_(std::make_unique<RewindStore>()) {}

kv::StateStore* StateDevice::Open() {
  distrusted_ = distrusted_ && store_->rotten();
  // The verification fails, so the start finds no state.
  if (distrusted_) store_->Rot(std::string(node::kAppliedKey));
  return store_.get();
}

void StateDevice::Later(Duration delay, absl::AnyInvocable<void() &&> event) {
  world_->After(delay, [this, run = run_, event = std::move(event)]() mutable {
    if (run == run_) std::move(event)();
  });
}

Duration StateDevice::JobTime(uint64_t salt) {
  ++jobs_;
  return world_->Between(Stream::kStateLatency, DecisionKey::Of(node_.value, run_, jobs_, salt),
                         options_.job_low, options_.job_high);
}

Duration StateDevice::FlushTime(uint64_t salt) {
  ++jobs_;
  return world_->Between(Stream::kStateLatency, DecisionKey::Of(node_.value, run_, jobs_, salt),
                         options_.flush_low, options_.flush_high);
}

absl::Status StateDevice::DrawError(uint64_t kind, Ratio rate) {
  const DecisionKey decision = DecisionKey::Of(node_.value, run_, ++jobs_);
  if (!world_->Fault(FaultKind::kStateError, decision, rate, 10 * kind + node_.value))
    return absl::OkStatus();
  return absl::UnavailableError(kStateError);
}

void StateDevice::Start(const node::Job& job, Done answer) {
  const DecisionKey decision = DecisionKey::Of(node_.value, run_, ++jobs_);
  // The last write of a snapshot is as rare as its installation, and as decisive.
  const auto* const write = std::get_if<node::WriteStaged>(&job);
  const bool last = write != nullptr && !staging_.files.empty() &&
                    write->file == staging_.files.back().name &&
                    write->offset + write->data.size() == staging_.files.back().bytes;
  if (world_->Fault(FaultKind::kStateSlow, decision, {1, last ? 2u : 40u},
                    10 * job.index() + node_.value)) {
    answers_held_until_ =
        std::max(answers_held_until_,
                 world_->now() + world_->Between(Stream::kNemesis, decision, 0, 5 * kSecond));
  }
  // Held answers keep their order.
  Done done = [this, answer = std::move(answer)](node::Input input) mutable {
    if (world_->now() > answers_held_until_) return std::move(answer)(std::move(input));
    Later(answers_held_until_ - world_->now(),
          [answer = std::move(answer), input = std::move(input)]() mutable {
            std::move(answer)(std::move(input));
          });
  };
  std::visit(Overload{
                 [&](const node::FlushState& j) { Flush(j, std::move(done)); },
                 [&](const node::TakeCheckpoint& j) { Take(j, std::move(done)); },
                 [&](const node::ReadCheckpoint& j) { Read(j, std::move(done)); },
                 [&](const node::DropCheckpoint& j) { checkpoints_.erase(j.checkpoint); },
                 [&](const node::DistrustState&) { distrusted_ = true; },
                 [&](const node::PrepareStaging& j) { Prepare(j, std::move(done)); },
                 [&](const node::WriteStaged& j) { WriteStaged(j, std::move(done)); },
                 [&](const node::InstallStaged& j) { Install(j, std::move(done)); },
             },
             job);
}

void StateDevice::Flush(const node::FlushState& job, Done done) {
  // A flush covers everything that was written before it was requested.
  RewindStore* store = store_.get();
  const uint64_t batches = store->written();
  const raft::EntryId at = PositionOf(store->intact());
  Later(FlushTime(1),
        [this, store, batches, at, token = job.token, done = std::move(done)]() mutable {
          if (absl::Status error = DrawError(1, {1, 60}); !error.ok()) {
            return std::move(done)(node::StateFlushed{token, std::move(error), {}});
          }
          if (store == store_.get() && batches >= store->flushed()) {
            store->MarkFlushed(batches);
            durable_ = at;
          }
          std::move(done)(node::StateFlushed{token, absl::OkStatus(), durable_});
        });
}

void StateDevice::WriteOut() {
  store_->MarkFlushed(store_->written());
  durable_ = PositionOf(store_->intact());
}

void StateDevice::Take(const node::TakeCheckpoint& job, Done done) {
  const absl::Status error =
      store_->rotten()
          ? absl::DataLossError("a checkpoint of the simulated state has a corrupt block")
          : DrawError(2, {1, 8});
  if (!error.ok()) {
    Later(FlushTime(2), [token = job.token, error, done = std::move(done)]() mutable {
      std::move(done)(node::CheckpointTaken{token, error, {}, {}});
    });
    return;
  }
  Checkpoint checkpoint{PositionOf(*store_),
                        EncodeCheckpoint(store_->contents(), options_.file_bytes)};
  node::CheckpointTaken taken{job.token, absl::OkStatus(), checkpoint.at, {}};
  for (const auto& [name, bytes] : checkpoint.files) {
    taken.files.push_back(node::SnapshotFile{name, bytes.size(), Crc32c(bytes)});
  }
  checkpoints_[job.checkpoint] = std::move(checkpoint);
  Later(FlushTime(2), [taken = std::move(taken), done = std::move(done)]() mutable {
    std::move(done)(std::move(taken));
  });
}

void StateDevice::Read(const node::ReadCheckpoint& job, Done done) {
  node::CheckpointRead read{job.token, absl::OkStatus(), SharedBytes()};
  const auto checkpoint = checkpoints_.find(job.checkpoint);
  if (checkpoint == checkpoints_.end()) {
    read.status = absl::NotFoundError(absl::StrCat("no checkpoint ", job.checkpoint));
  } else {
    const auto file = checkpoint->second.files.find(job.file);
    if (file == checkpoint->second.files.end() || job.offset + job.bytes > file->second.size()) {
      read.status = absl::NotFoundError(absl::StrCat("checkpoint has no such bytes: ", job.file));
    } else if (read.status = DrawError(3, {1, 200}); read.status.ok()) {
      read.data = SharedBytes(file->second.substr(job.offset, job.bytes));
    }
  }
  Later(JobTime(3), [read = std::move(read), done = std::move(done)]() mutable {
    std::move(done)(std::move(read));
  });
}

void StateDevice::Prepare(const node::PrepareStaging& job, Done done) {
  if (!room_) {
    probes_->Hit(Probe::kStagingRefused);
    Later(JobTime(4), [token = job.token, done = std::move(done)]() mutable {
      std::move(done)(node::StagingPrepared{
          token, absl::ResourceExhaustedError("no room for the simulated snapshot"), {}});
    });
    return;
  }
  if (!(staging_.at == job.at) || staging_.files != job.files) {
    staging_ = Staging{job.at, job.files, {}};
  }
  node::StagingPrepared prepared{job.token, absl::OkStatus(), {}};
  bool resumed = false;
  for (const node::SnapshotFile& file : job.files) {
    const uint64_t have = staging_.written[file.name].size();
    resumed = resumed || have > 0;
    prepared.have.push_back(have);
  }
  if (resumed) probes_->Hit(Probe::kStagingResumed);
  Later(JobTime(4), [prepared = std::move(prepared), done = std::move(done)]() mutable {
    std::move(done)(std::move(prepared));
  });
}

void StateDevice::WriteStaged(const node::WriteStaged& job, Done done) {
  Later(JobTime(5), [this, job, done = std::move(done)]() mutable {
    if (absl::Status error = DrawError(4, {1, 200}); !error.ok()) {
      return std::move(done)(node::StagedWritten{job.token, std::move(error)});
    }
    std::string& bytes = staging_.written[job.file];
    const uint64_t end = job.offset + job.data.size();
    if (bytes.size() < end) bytes.resize(end, '\0');
    bytes.replace(job.offset, job.data.size(), job.data.view());
    // The next attempt to send the same snapshot has a chance of its own.
    const DecisionKey decision = DecisionKey::Of(node_.value, staging_.at.index.value,
                                                 Hash64(job.file), job.offset, run_, installs_);
    if (!job.data.empty() && world_->Fault(FaultKind::kStagedCorrupt, decision, options_.corrupt)) {
      bytes[job.offset] = static_cast<char>(static_cast<unsigned char>(bytes[job.offset]) ^ 1u);
    }
    std::move(done)(node::StagedWritten{job.token, absl::OkStatus()});
  });
}

bool StateDevice::CrashAt(InstallPoint point) {
  const DecisionKey decision = DecisionKey::Of(node_.value, staging_.at.index.value,
                                               static_cast<uint64_t>(point), installs_);
  // There is one decision for each installation and point. Together they crash a share of
  // `install_crash` of the installations.
  const Ratio ratio{options_.install_crash.numerator,
                    options_.install_crash.denominator * kInstallPoints};
  if (!world_->Fault(FaultKind::kInstallCrash, decision, ratio, static_cast<uint64_t>(point)))
    return false;
  probes_->Hit(Probe::kInstallCrashes);
  const uint64_t run = run_;
  crash_(point);
  return run != run_;
}

absl::Status StateDevice::VerifyStaged() const {
  for (const node::SnapshotFile& file : staging_.files) {
    const auto at = staging_.written.find(file.name);
    const std::string_view bytes =
        at == staging_.written.end() ? std::string_view() : std::string_view(at->second);
    if (bytes.size() != file.bytes || Crc32c(bytes) != file.crc32c) {
      return absl::DataLossError(absl::StrCat("staged file ", file.name, " has ", bytes.size(),
                                              " bytes with CRC ", Crc32c(bytes),
                                              ", the snapshot says ", file.bytes, " and ",
                                              file.crc32c, "; the snapshot is fetched again"));
    }
  }
  return absl::OkStatus();
}

absl::Status StateDevice::Swap() {
  JFS_RETURN_IF_ERROR(DrawError(5, {1, 8}));
  JFS_ASSIGN_OR_RETURN(kv::MemoryStore::Map contents, DecodeCheckpoint(staging_.written));
  replaced_.push_back(std::move(store_));
  store_ = std::make_unique<RewindStore>(std::move(contents));
  durable_ = PositionOf(*store_);
  CHECK(durable_ == staging_.at) << "the position of a snapshot and that of its state differ: "
                                 << durable_.index << " and " << staging_.at.index;
  return absl::OkStatus();
}

void StateDevice::Install(const node::InstallStaged& job, Done done) {
  ++installs_;
  if (CrashAt(InstallPoint::kBeforeVerify)) return;
  Later(JobTime(6), [this, token = job.token, done = std::move(done)]() mutable {
    if (absl::Status status = VerifyStaged(); !status.ok()) {
      probes_->Hit(Probe::kInstallsRefused);
      staging_ = Staging();
      std::move(done)(node::StagedInstalled{token, std::move(status), nullptr});
      return;
    }
    if (CrashAt(InstallPoint::kVerified)) return;
    Later(FlushTime(7), [this, token, done = std::move(done)]() mutable {
      if (CrashAt(InstallPoint::kStagedDurable)) return;
      Later(FlushTime(8), [this, token, done = std::move(done)]() mutable {
        if (absl::Status status = Swap(); !status.ok()) {
          std::move(done)(node::StagedInstalled{token, std::move(status), nullptr});
          return;
        }
        staging_ = Staging();
        if (CrashAt(InstallPoint::kSwapped)) return;
        Later(JobTime(9), [this, token, done = std::move(done)]() mutable {
          std::move(done)(node::StagedInstalled{token, DrawError(6, {1, 16}), store_.get()});
          // The node voids its log in the turn that takes this answer. Crash before that reaches
          // the disk.
          Later(1, [this] { (void)CrashAt(InstallPoint::kAnswered); });
        });
      });
    });
  });
}

void StateDevice::Crash() {
  const DecisionKey decision = DecisionKey::Of(node_.value, run_);
  uint64_t keep = store_->written();
  if (world_->Possible(FaultKind::kStateLoss)) {
    keep = world_->Between(Stream::kCrashImage, decision, store_->flushed(), store_->written());
  }
  if (keep < store_->written()) probes_->Hit(Probe::kStateRewinds);
  store_->Rewind(keep);
  store_->MarkFlushed(keep);
  durable_ = PositionOf(store_->intact());
  for (auto& [name, bytes] : staging_.written) {
    const uint64_t prefix = world_->Between(
        Stream::kCrashImage, DecisionKey::Of(node_.value, run_, Hash64(name)), 0, bytes.size());
    bytes.resize(prefix);
  }
  checkpoints_.clear();
  answers_held_until_ = {};
  replaced_.clear();
  ++run_;
}

bool StateDevice::Rot(DecisionKey decision) {
  const kv::MemoryStore::Map& rows = store_->contents();
  if (rows.empty() || store_->rotten()) return false;
  const uint64_t row =
      world_->Between(Stream::kCrashImage, DecisionKey(decision).Add(1), 0, rows.size() - 1);
  store_->Rot(std::next(rows.begin(), static_cast<std::ptrdiff_t>(row))->first);
  return true;
}

void StateDevice::Wipe() {
  Crash();
  store_ = std::make_unique<RewindStore>();
  staging_ = Staging();
  durable_ = raft::EntryId();
}

void StateDevice::Replace(kv::MemoryStore::Map rows) {
  Wipe();
  store_ = std::make_unique<RewindStore>(std::move(rows));
  durable_ = PositionOf(*store_);
}

}  // namespace jfs::sim
