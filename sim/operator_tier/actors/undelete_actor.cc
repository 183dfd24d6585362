#include <map>
#include <string>
#include <vector>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/history/deleted_rows.h"
#include "core/mirror/bucket/bucket_inspector.h"
#include "core/ns/rows/rows.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/operator_tier/file_client.h"
#include "sim/operator_tier/runbook.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

class UndeleteActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override {
    // Only a mirror in a bucket promises a retention.
    const MirrorBucket* const bucket = cluster.masters.mirror_service()->bucket();
    if (bucket == nullptr) return;
    // Since the last turn, the mirror may have been replaced, or have gone back.
    if (!path_.empty()) Undelete(cluster, *bucket, /*may_be_unknown=*/true);

    const Micros began = cluster.site.world->now();
    path_ = Concat("/deleted-", began.value, "/file");
    FileClient client(&cluster.site, path_);
    cluster.Put(&client, path_, path_);
    retained_until_ = cluster.faults.EndOf(Runbook::kRetention);
    cluster.Require(
        ns::Delete{dice->Percent(50) ? path_ : path_.substr(0, path_.rfind('/')), true});
    if (dice->Percent(30)) Sleep(dice->Between(0, Runbook::kRetention));
    cluster.faults.Await("_synced=1", [&] {
      return cluster.masters.AwaitLeader().node().mirror_status().synced &&
             !cluster.masters.state().deletes_pending();
    });
    Undelete(cluster, *bucket, /*may_be_unknown=*/false);
    DisturbSearches(*bucket, Dice(cluster.site.world, dice->Next()));
  }

 private:
  enum class Mishap : uint8_t { kFails, kMissing, kCorrupt };

  static void Inflict(Mishap mishap, mirror::ObjectOutcome* outcome) {
    using Kind = mirror::ObjectOutcome::Kind;
    if (mishap != Mishap::kCorrupt) {
      *outcome = {.kind = mishap == Mishap::kFails ? Kind::kFailed : Kind::kMissing};
    } else if (!outcome->body.empty()) {
      outcome->body[outcome->body.size() * 3 / 4] ^= 1;
    }
  }

  // A search with one bad response finds the same file, or fails. After a failed request, its error
  // must invite a retry.
  void DisturbSearches(const MirrorBucket& bucket, Dice dice) const {
    const absl::StatusOr<ns::FileRecord> whole = FindDeleted(bucket);
    for (int round = 0; whole.ok() && round < 9; ++round) {
      const auto mishap = static_cast<Mishap>(round % 3);
      const absl::StatusOr<ns::FileRecord> found = FindDeleted(bucket, dice.Between(0, 30), mishap);
      if (found.ok() ? *found != *whole
                     : mishap == Mishap::kFails && !absl::IsUnavailable(found.status()))
        Violate("history", "a bad response changes the history: " + MessageOf(found.status()));
    }
  }

  // The request with the number `unlucky` has the mishap.
  absl::StatusOr<ns::FileRecord> FindDeleted(const MirrorBucket& bucket,
                                             uint64_t unlucky = UINT64_MAX,
                                             Mishap mishap = Mishap::kFails) const {
    constexpr uint64_t kMostBytes = 1 << 30;
    mirror::BucketInspector inspector([&](const std::vector<mirror::ObjectRequest>& requests) {
      std::vector<mirror::ObjectOutcome> outcomes;
      outcomes.reserve(requests.size());
      for (const mirror::ObjectRequest& request : requests) {
        outcomes.push_back(bucket.Look(request));
        if (unlucky-- == 0) Inflict(mishap, &outcomes.back());
      }
      return outcomes;
    });
    JFS_ASSIGN_OR_RETURN(const auto journal, history::KeptJournal::Open(&inspector));
    JFS_ASSIGN_OR_RETURN(const auto past, ReadPathHistory(journal, "test", path_, kMostBytes));
    if (past.events.empty() || past.events.back().kind != history::PathEvent::Kind::kDeleted)
      return absl::NotFoundError("its history ends with no deletion");
    const history::PathEvent& deletion = past.events.back();
    JFS_ASSIGN_OR_RETURN(const auto start, FindDeletionStart(journal, deletion, kMostBytes));
    JFS_ASSIGN_OR_RETURN(const auto rows, ReadDeletedRows(journal, deletion, start, kMostBytes));
    JFS_ASSIGN_OR_RETURN(const auto entry,
                         ns::ReadRecord<ns::EntryRecord>(rows, deletion.entry_key));
    return entry.value().record.file;
  }

  void Undelete(const Production& cluster, const MirrorBucket& bucket, bool may_be_unknown) const {
    const FileClient reader(&cluster.site, "undelete");
    absl::StatusOr<std::string> read;
    const auto attempt = [&] {
      if (cluster.site.world->now() >= retained_until_) return true;
      const absl::StatusOr<ns::FileRecord> file = FindDeleted(bucket);
      if (!file.ok() && may_be_unknown) return true;
      read = file.ok() ? reader.ReadOldBlock(file->id, file->inline_blocks.at(0)) : file.status();
      if (read.ok() && *read != path_) Violate("history", path_ + " comes back with other bytes");
      return read.ok() || cluster.site.world->now() >= retained_until_;
    };
    if (!cluster.faults.Retry(attempt))
      Violate("history", Concat("cannot undelete ", path_, ": ", MessageOf(read.status())));
  }

  std::string path_;  // deleted last; also its contents
  Micros retained_until_;
};

}  // namespace

std::unique_ptr<Actor> MakeUndeleteActor() { return std::make_unique<UndeleteActor>(); }

}  // namespace jfs::sim
