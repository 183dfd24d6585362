#include "core/mirror/bucket/store_probe.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "core/base/concat.h"
#include "core/mirror/bucket/layout.h"

namespace jfs::mirror {
namespace {

// The second create may have to wait for the first one, so that one must end by itself.
constexpr Duration kHold = kSecond, kOvertakeAfter = 200 * kMillisecond;
constexpr uint64_t kRaceRounds = 10, kContenders = 20;
// Some stores make each loser wait.
constexpr Duration kRaceTime = 3 * kSecond;
constexpr uint64_t kLeftOverMillis = 3600 * 1000;

std::string BodyOf(uint64_t contender) {
  return std::string(2000, static_cast<char>('a' + contender));
}

}  // namespace

StoreProbe::StoreProbe(const std::string& writer, Depth depth, UploadIo* io)
    : depth_(depth),
      io_(io),
      folder_(Concat(kProbeFolder, io->wall().value, "_", writer, "_", io->now().value, "_")),
      begun_(io->now()) {
  Create(Stage::kCreate, folder_ + "b", 0);
}

void StoreProbe::Send(Stage stage, ObjectRequest request, uint64_t contender) {
  stage_ = stage;
  io_->Send(CallPurpose::kPrepare, std::move(request), contender);
}

void StoreProbe::Create(Stage stage, const std::string& name, uint64_t contender, Duration hold) {
  ObjectRequest request = CreateObject(name, BodyOf(contender));
  request.hold = hold;
  Send(stage, std::move(request), contender);
}

std::string StoreProbe::RaceName() const { return Concat(folder_, "c", rounds_); }

void StoreProbe::OnResponse(const PendingCall& call, const ObjectOutcome& outcome) {
  outcome_ = outcome;
  if (stage_ == Stage::kRace && outcome.done()) winners_.push_back(call.batch);
}

std::optional<StoreProbe::Verdict> StoreProbe::Advance() {
  if (overtake_at_.has_value()) {
    if (!io_->Due(*overtake_at_)) return std::nullopt;
    overtake_at_.reset();
    Create(Stage::kRace, RaceName(), 1);
  }
  if (io_->InFlight(CallPurpose::kPrepare) == 0) Continue();
  return stage_ == Stage::kDone ? std::optional(verdict_) : std::nullopt;
}

void StoreProbe::Continue() {
  using Answer = ObjectOutcome::Kind;
  if (outcome_.kind == Answer::kUnsupported) {
    return Judge(Verdict::Kind::kUnfit,
                 Concat("it rejects conditional writes (", outcome_.problem, ")"));
  }
  // In a race, only successes prove something.
  if (outcome_.kind == Answer::kFailed && stage_ != Stage::kRace) {
    if (stage_ < Stage::kListAll) verdict_ = {Verdict::Kind::kFailed, outcome_.problem};
    stage_ = Stage::kDone;
  }
  switch (stage_) {
    case Stage::kCreate:
      return Create(Stage::kCreateAgain, folder_ + "b", 1);
    case Stage::kCreateAgain:
      if (outcome_.done()) {
        return Judge(Verdict::Kind::kUnfit,
                     "it ignores the condition of a write, and has replaced an existing object");
      }
      return Send(Stage::kRead, ReadObject(folder_ + "b"));
    case Stage::kRead:
      if (outcome_.body == BodyOf(0)) return NextRound();
      return Judge(Verdict::Kind::kUnfit, "it does not return an object as it was created");
    case Stage::kRace:
      if (winners_.size() > 1) {
        return Judge(
            Verdict::Kind::kLostRace,
            Concat(winners_.size(), " concurrent writers have all created the same object"));
      }
      return winners_.empty() ? NextRound() : Send(Stage::kReadRace, ReadObject(RaceName()));
    case Stage::kReadRace:
      if (outcome_.body == BodyOf(winners_.front())) return NextRound();
      return Judge(Verdict::Kind::kLostRace,
                   "of concurrent writers, another one has created the object than it has said");
    case Stage::kCreateSmaller:
      return Send(Stage::kList, ListObjects(folder_, "", 1));
    case Stage::kList:
      if (outcome_.listed.empty() || outcome_.listed.front().name != folder_ + "a") {
        return Judge(Verdict::Kind::kUnfit,
                     "it does not list a new object at once, in the order of names");
      }
      return Send(Stage::kListAll, ListObjects(kProbeFolder, "", 1000));
    case Stage::kListAll:
      return CleanUp();
    case Stage::kDelete:
    case Stage::kDone:
      stage_ = Stage::kDone;
  }
}

void StoreProbe::NextRound() {
  winners_.clear();
  if (++rounds_ == 1 && depth_ != Depth::kQuick) {
    overtake_at_ = io_->now() + kOvertakeAfter;
    io_->WakeAt(*overtake_at_);
    return Create(Stage::kRace, RaceName(), 0, kHold);
  }
  const bool late = rounds_ > 2 && io_->now() > begun_ + kRaceTime;
  if (depth_ != Depth::kRace || rounds_ > 1 + kRaceRounds || late) {
    return Create(Stage::kCreateSmaller, folder_ + "a", 0);
  }
  for (uint64_t contender = 0; contender < kContenders; ++contender)
    Create(Stage::kRace, RaceName(), contender);
}

void StoreProbe::Judge(Verdict::Kind kind, std::string_view seen) {
  verdict_ = {
      kind,
      Concat("The store of namespace.mirror.uri cannot hold a mirror: ", seen,
             ". So two masters could overwrite each other's changes. Upgrade the store, use a "
             "bucket without versioning, or choose another store "
             "(docs/operating/object-stores.md)")};
  Send(Stage::kListAll, ListObjects(kProbeFolder, "", 1000));
}

// Deletes the own objects, and what crashed probes have left long ago. Both clocks must say so: a
// probe that loses an object would take the store for unfit.
void StoreProbe::CleanUp() {
  WallMillis newest;
  for (const ListedObject& object : outcome_.listed) newest = std::max(newest, object.modified);
  std::vector<std::string> names;
  for (const ListedObject& object : outcome_.listed) {
    WallMillis begun;
    std::from_chars(object.name.data() + kProbeFolder.size(),
                    object.name.data() + object.name.size(), begun.value);
    const bool old =
        object.modified + kLeftOverMillis < newest && begun + kLeftOverMillis < io_->wall();
    if (old || object.name.starts_with(folder_)) names.push_back(object.name);
  }
  stage_ = Stage::kDone;
  if (!names.empty()) Send(Stage::kDelete, DeleteObjects(std::move(names)));
}

}  // namespace jfs::mirror
