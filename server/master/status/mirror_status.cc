#include "server/master/status/mirror_status.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"

#include "core/mirror/loader.h"
#include "core/mirror/position.h"
#include "core/mirror/uploader.h"

namespace jfs::master {
namespace {

using mirror::LoadPhase;
using mirror::UploadPhase;
using ns::MirrorState;
using ns::RecoveryState;

constexpr Duration kPaceWindow = 30 * kSecond;

std::string FormatPosition(uint64_t lineage, uint64_t sequence) {
  return mirror::PositionText(lineage << mirror::kSequenceBits | sequence);
}

std::string FormatSeconds(Duration time) { return absl::StrCat(time / kSecond + 1, "s"); }

// The state as the manual page calls it. A master that is to recover and has not begun is loading.
bool InRecovery(const MirrorFacts& facts) {
  return facts.mirror.recovery.state != RecoveryState::kNone ||
         (facts.recovery && facts.position.sequence() == 0);
}

// A recovery may fail before it has begun to load, for want of a mirror: then only the leader
// knows, and another start with other settings begins anew.
std::string Failure(const MirrorFacts& facts) {
  if (facts.mirror.recovery.state == RecoveryState::kFailed) return facts.mirror.recovery.failure;
  return facts.mirror.load.has_value() ? facts.mirror.load->failure : "";
}

const char* RecoveryWord(const MirrorFacts& facts) {
  if (!Failure(facts).empty()) return "FAILED";
  switch (facts.mirror.recovery.state) {
    case RecoveryState::kNone:
    case RecoveryState::kLoading:
      return "LOADING";
    case RecoveryState::kFinished:
      return "FINISH";
    case RecoveryState::kFailed:
      return "FAILED";
  }
  return "LOADING";
}

// The same, as a number; 0 as long as nothing is begun.
RecoveryState MeasuredState(const MirrorFacts& facts) {
  return Failure(facts).empty() ? facts.mirror.recovery.state : RecoveryState::kFailed;
}

const char* LoadWord(LoadPhase phase) {
  switch (phase) {
    case LoadPhase::kLooking:
      return "looking";
    case LoadPhase::kWaiting:
      return "waiting";
    case LoadPhase::kSealing:
      return "sealing";
    case LoadPhase::kLoadingData:
      return "data";
    case LoadPhase::kLoadingJournal:
      return "journal";
    case LoadPhase::kLoaded:
      return "recounting";
    case LoadPhase::kFailed:
      return "failed";
  }
  return "looking";
}

// What stands in the way, of whatever the leader does for the mirror.
std::string Problem(const MirrorFacts& facts) {
  if (!facts.mirror.problem.empty()) return facts.mirror.problem;
  if (facts.mirror.load.has_value() && !facts.mirror.load->problem.empty()) {
    return facts.mirror.load->problem;
  }
  if (facts.mirror.upload.has_value()) return facts.mirror.upload->problem;
  return "";
}

uint64_t MirroredSequence(const MirrorFacts& facts) {
  uint64_t mirrored = facts.mirror.outbox.record.mirrored;
  if (facts.mirror.upload.has_value()) {
    mirrored = std::max(mirrored, facts.mirror.upload->mirrored);
  }
  return std::min(mirrored, facts.position.sequence());
}

void DescribeRecovery(const MirrorFacts& facts, MirrorFields* out) {
  const ns::RecoveryRecord& record = facts.mirror.recovery;
  out->emplace_back("state", RecoveryWord(facts));
  out->emplace_back("rows", absl::StrCat(record.rows));
  if (record.state != RecoveryState::kNone) {
    out->emplace_back("position", FormatPosition(record.source.lineage, record.source.last));
  }
  if (facts.clone) out->emplace_back("clone", "1");
  out->emplace_back("percent", absl::StrCat(ns::RecoveryPercent(record)));
  const std::string failure = Failure(facts);
  if (!failure.empty()) out->emplace_back("failure", failure);
  const bool loading = failure.empty() && (record.state == RecoveryState::kNone ||
                                           record.state == RecoveryState::kLoading);
  if (loading && facts.time_left.has_value()) {
    out->emplace_back("eta", FormatSeconds(*facts.time_left));
  }
  if (loading && facts.mirror.load.has_value()) {
    out->emplace_back("phase", LoadWord(facts.mirror.load->phase));
    if (!facts.mirror.load->waiting_for.empty()) {
      out->emplace_back("waiting_for", facts.mirror.load->waiting_for);
    }
  }
}

// Below 100 as long as it is not complete.
uint64_t BackfillPercent(const MirrorFacts& facts) {
  const MirrorWork work = WorkOf(facts);
  return std::min<uint64_t>(99, 100 * work.done / std::max<uint64_t>(1, work.done + work.left));
}

void DescribeRetained(const mirror::Retained& retained, MirrorFields* out) {
  if (retained.position == 0) return;
  out->emplace_back("oldest", mirror::PositionText(retained.position));
  out->emplace_back(
      "oldest_time",
      absl::FormatTime("%Y-%m-%dT%H:%M:%SZ",
                       absl::FromUnixMillis(static_cast<int64_t>(retained.time.value + 999)),
                       absl::UTCTimeZone()));
  out->emplace_back("retained_bytes", absl::StrCat(retained.bytes));
}

void DescribeUpload(const MirrorFacts& facts, MirrorFields* out) {
  const ns::MirrorRecord& record = facts.mirror.outbox.record;
  if (record.state == MirrorState::kOff) {
    // A backfill could begin.
    if (facts.upload) out->emplace_back("mirror", "off");
    return;
  }
  if (record.state == MirrorState::kUndecided && !facts.upload) return;
  if (facts.leads) out->emplace_back("_synced", facts.mirror.synced ? "1" : "0");
  switch (record.state) {
    case MirrorState::kUndecided:
      out->emplace_back("mirror", "undecided");
      return;
    case MirrorState::kOff:
      return;
    case MirrorState::kOn:
      out->emplace_back("mirror", "on");
      break;
    case MirrorState::kStale:
      out->emplace_back("mirror", "stale");
      break;
    case MirrorState::kFilling:
      out->emplace_back("mirror", "backfill");
      if (facts.mirror.upload.has_value()) {
        out->emplace_back("backfill_rows", absl::StrCat(facts.mirror.upload->backfilled_rows));
        out->emplace_back("backfill_percent", absl::StrCat(BackfillPercent(facts)));
      }
      if (facts.time_left.has_value()) out->emplace_back("eta", FormatSeconds(*facts.time_left));
      if (record.before != 0) {
        out->emplace_back("mirrored", FormatPosition(facts.position.lineage(), record.before));
      }
      out->emplace_back("outbox_bytes", absl::StrCat(facts.mirror.outbox.outbox_bytes));
      return;
  }
  out->emplace_back("mirrored", FormatPosition(facts.position.lineage(), MirroredSequence(facts)));
  out->emplace_back("mirror_lag", absl::StrCat(MirrorLag(facts)));
  out->emplace_back("outbox_bytes", absl::StrCat(facts.mirror.outbox.outbox_bytes));
  if (facts.mirror.upload.has_value() && facts.mirror.upload->retained.has_value())
    DescribeRetained(*facts.mirror.upload->retained, out);
}

std::string ExplainRecovery(const MirrorFacts& facts) {
  const ns::RecoveryRecord& record = facts.mirror.recovery;
  if (const std::string failure = Failure(facts); !failure.empty()) {
    return absl::StrCat("the recovery has failed: ", failure);
  }
  switch (record.state) {
    case RecoveryState::kFinished: {
      std::string text = absl::StrCat(
          "the recovery is finished at position ",
          FormatPosition(record.source.lineage, record.source.last),
          " and the namespace is read-only: set ...recovery.mode to false on all masters",
          facts.bucket ? ", remove --at," : "", " and restart them");
      const std::string problem = Problem(facts);
      if (facts.clone) {
        text = absl::StrCat("this is a read-only clone at position ",
                            FormatPosition(record.source.lineage, record.source.last),
                            problem.empty() ? "" : ": ", problem);
      } else if (facts.recovery && !problem.empty()) {
        text =
            absl::StrCat("the recovery is finished at position ",
                         FormatPosition(record.source.lineage, record.source.last), ": ", problem);
      } else if (!facts.recovery) {
        const bool refused =
            facts.mirror.upload.has_value() && facts.mirror.upload->phase == UploadPhase::kRefused;
        text = absl::StrCat("the recovery is finished, and the mirror ",
                            refused ? "cannot be claimed" : "is being claimed",
                            problem.empty() ? "" : ": ", problem);
      }
      return text;
    }
    case RecoveryState::kNone:
    case RecoveryState::kLoading:
    case RecoveryState::kFailed:
      break;
  }
  if (const std::string problem = Problem(facts); !problem.empty()) {
    return absl::StrCat("the recovery waits: ", problem);
  }
  if (!facts.mirror.load.has_value()) {
    return "the recovery is the leader's business, which knows how far it is";
  }
  const mirror::LoadStatus& load = *facts.mirror.load;
  if (!load.waiting_for.empty()) {
    return absl::StrCat("the recovery waits for the mirror's writer to stop: ", load.waiting_for);
  }
  return absl::StrCat("the recovery is ", ns::RecoveryPercent(record), " % through (",
                      LoadWord(load.phase), ")",
                      facts.time_left.has_value()
                          ? absl::StrCat(", and done in about ", FormatSeconds(*facts.time_left))
                          : "");
}

std::string ExplainBackfill(const MirrorFacts& facts) {
  if (!facts.leads) return "only the leader knows how far the backfill of the mirror is";
  if (const std::string problem = Problem(facts); !problem.empty()) {
    return absl::StrCat("the backfill of the mirror cannot go on: ", problem);
  }
  return absl::StrCat(
      "a backfill builds the mirror, about ", BackfillPercent(facts), " % of it is there",
      facts.time_left.has_value()
          ? absl::StrCat(", and it is done in about ", FormatSeconds(*facts.time_left))
          : "",
      ". Until then, a recovery gets the mirror from before, if there was one");
}

std::string ExplainUpload(const MirrorFacts& facts) {
  switch (facts.mirror.outbox.record.state) {
    case MirrorState::kOff:
      return facts.upload
                 ? "this cluster has no mirror yet: run 'nameraft mirror rebuild' to build "
                   "one"
                 : "this cluster has no mirror";
    case MirrorState::kStale: {
      const std::string problem = Problem(facts);
      return absl::StrCat(
          "the mirror is stale, at sequence ", MirroredSequence(facts),
          facts.bucket ? ": the store was away until more than namespace.mirror"
                       : ": Tablestore was away until more than namespace.ots",
          ".outbox-bytes waited, or this "
          "cluster began with a backup and the mirror belongs to the one before. You can recover "
          "from it as it is. A backfill builds a new one as soon as that is possible",
          problem.empty() ? "" : ": ", problem);
    }
    case MirrorState::kFilling:
      return ExplainBackfill(facts);
    case MirrorState::kUndecided: {
      if (!facts.upload) return "this cluster has no mirror";
      const std::string problem = Problem(facts);
      return absl::StrCat("the mirror is being set up", problem.empty() ? "" : ": ", problem);
    }
    case MirrorState::kOn:
      break;
  }
  if (!facts.leads) return "only the leader knows whether the mirror is synced";
  if (facts.mirror.synced) return "every mutation up to now is in the mirror";
  const std::string problem = Problem(facts);
  if (facts.mirror.upload.has_value() && facts.mirror.upload->phase == UploadPhase::kRefused) {
    return absl::StrCat("nothing goes to the mirror any more: ", problem);
  }
  const uint64_t lag = MirrorLag(facts);
  const std::string waiting =
      absl::StrCat(lag, lag == 1 ? " mutation waits" : " mutations wait", " for the mirror");
  if (!problem.empty()) return absl::StrCat(waiting, ": ", problem);
  if (!facts.mirror.upload.has_value() || facts.mirror.upload->phase != UploadPhase::kRunning) {
    return absl::StrCat(waiting, ", of which this leader is taking hold");
  }
  if (facts.time_left.has_value()) {
    return absl::StrCat(waiting, "; without more of them that takes about ",
                        FormatSeconds(*facts.time_left));
  }
  return waiting;
}

void MeasureUpload(const mirror::UploadStatus& upload, net::StatusSnapshot* out) {
  Gauge(out, "jfs_mirror_folded_sequence",
        "Sequence number up to which the journal is applied to the data table.", upload.applied);
  Count(out, "jfs_mirror_appends", "Runs appended to the mirror's journal.", upload.appends);
  Count(out, "jfs_mirror_appended_rows", "Outbox rows appended to the mirror's journal.",
        upload.appended_rows);
  Count(out, "jfs_mirror_appended_bytes", "Bytes appended to the mirror's journal.",
        upload.appended_bytes);
  Count(out, "jfs_mirror_fold_calls", "Batches written to the data table.", upload.apply_calls);
  Count(out, "jfs_mirror_folded_rows", "Rows written to the data table.", upload.applied_rows);
  Count(out, "jfs_mirror_backfilled_rows", "Rows of the state copied by the backfill.",
        upload.backfilled_rows);
  Count(out, "jfs_mirror_failures", "Failed calls of the uploader.", upload.failures);
  if (upload.retained.has_value()) {
    Gauge(out, "jfs_mirror_oldest_timestamp_seconds", "The oldest moment that can be recovered.",
          static_cast<double>(upload.retained->time.value) / 1000);
    Gauge(out, "jfs_mirror_retained_bytes",
          "Bytes of the journal and the checkpoints since the oldest moment.",
          upload.retained->bytes);
    Count(out, "jfs_mirror_checkpoints", "Checkpoints written to the mirror.", upload.checkpoints);
  }
  Count(out, "jfs_mirror_tombstones_removed", "Tombstones removed from the data table.",
        upload.tombstones_removed);
}

void MeasureBucket(const storage::MirrorRequestCounts& counts, net::StatusSnapshot* out) {
  Count(out, "jfs_mirror_store_creates", "PUT requests to the mirror's store.", counts.creates);
  Count(out, "jfs_mirror_store_reads", "GET requests to the mirror's store.", counts.reads);
  Count(out, "jfs_mirror_store_lists", "LIST requests to the mirror's store.", counts.lists);
  Count(out, "jfs_mirror_store_deletes", "Batches of deletions in the mirror's store.",
        counts.deletes);
  Count(out, "jfs_mirror_store_failures", "Failed requests to the mirror's store.", counts.failed);
}

// Somebody has to do something.
bool HasStopped(const MirrorFacts& facts) {
  const std::optional<mirror::UploadStatus>& upload = facts.mirror.upload;
  return !InRecovery(facts) && facts.leads && upload.has_value() &&
         (upload->phase == UploadPhase::kRefused || !upload->unfit.empty());
}

void MeasureTablestore(const tablestore::ClientStats& stats, net::StatusSnapshot* out) {
  Count(out, "jfs_tablestore_calls", "Completed Tablestore calls.", stats.calls);
  Count(out, "jfs_tablestore_attempts", "Tablestore requests, including retries.", stats.attempts);
  Count(out, "jfs_tablestore_throttled", "Throttled Tablestore requests.", stats.throttled);
  Count(out, "jfs_tablestore_unanswered", "Tablestore requests without a response.", stats.failed);
  Count(out, "jfs_tablestore_sent_bytes", "Bytes sent to Tablestore.", stats.bytes_sent);
  Count(out, "jfs_tablestore_received_bytes", "Bytes received from Tablestore.",
        stats.bytes_received);
}

}  // namespace

void Pace::Note(Micros now, uint64_t done) {
  if (!samples_.empty() && done < samples_.back().done) samples_.clear();
  samples_.push_back({now, done});
  while (samples_.size() > 2 && now - samples_.front().at > kPaceWindow) samples_.pop_front();
}

double Pace::PerSecond() const {
  if (samples_.size() < 2) return 0;
  const Duration time = samples_.back().at - samples_.front().at;
  if (time == 0) return 0;
  const uint64_t done = samples_.back().done - samples_.front().done;
  return static_cast<double>(done) * static_cast<double>(kSecond) / static_cast<double>(time);
}

std::optional<Duration> Pace::TimeFor(uint64_t more) const {
  const double pace = PerSecond();
  if (pace <= 0) return std::nullopt;
  const double seconds = static_cast<double>(more) / pace;
  // Longer than that is no estimate.
  constexpr double kLongest = 1e6;
  if (seconds > kLongest) return std::nullopt;
  return static_cast<Duration>(seconds * static_cast<double>(kSecond));
}

uint64_t MirrorLag(const MirrorFacts& facts) {
  const MirrorState state = facts.mirror.outbox.record.state;
  if (state == MirrorState::kOff || state == MirrorState::kUndecided) return 0;
  return facts.position.sequence() - MirroredSequence(facts);
}

MirrorWork WorkOf(const MirrorFacts& facts) {
  const std::optional<mirror::UploadStatus>& upload = facts.mirror.upload;
  if (facts.mirror.outbox.record.state == MirrorState::kFilling && upload.has_value()) {
    return {upload->backfilled_rows, upload->backfill_total - upload->backfilled_rows};
  }
  const uint64_t lag = MirrorLag(facts);
  return {facts.position.sequence() - lag, lag};
}

MirrorFields DescribeMirror(const MirrorFacts& facts) {
  MirrorFields out;
  if (InRecovery(facts)) {
    DescribeRecovery(facts, &out);
  } else {
    DescribeUpload(facts, &out);
  }
  if (HasStopped(facts)) out.emplace_back("mirror_stopped", "1");
  const bool stale = facts.mirror.outbox.record.state == MirrorState::kStale;
  const bool kept = stale || facts.mirror.outbox.record.state == MirrorState::kOn;
  const auto& upload = facts.mirror.upload;
  if (facts.leads && kept &&
      (!upload || (upload->phase == UploadPhase::kPreparing && !upload->fence_read)))
    out.emplace_back("mirror_unseen", "1");
  const bool fails = facts.mirror.upload.has_value() && !facts.mirror.upload->problem.empty();
  if (facts.wait && (stale || fails || facts.mirror.refuses_writes || HasStopped(facts)))
    out.emplace_back("mirror_blocks_writes", "1");
  if (const std::string problem = Problem(facts); !problem.empty()) {
    out.emplace_back("mirror_problem", problem);
  }
  return out;
}

std::string ExplainMirror(const MirrorFacts& facts) {
  return InRecovery(facts) ? ExplainRecovery(facts) : ExplainUpload(facts);
}

void MeasureMirror(const MirrorFacts& facts, net::StatusSnapshot* out) {
  const ns::MirrorRecord& record = facts.mirror.outbox.record;
  if (facts.tablestore.has_value()) MeasureTablestore(*facts.tablestore, out);
  if (facts.bucket.has_value()) MeasureBucket(*facts.bucket, out);
  if (InRecovery(facts)) {
    Gauge(out, "jfs_recovery_state",
          "State of the recovery: 0 not started, 1 loading, 2 finished, 3 failed.",
          static_cast<uint64_t>(MeasuredState(facts)));
    Gauge(out, "jfs_recovery_rows", "Rows loaded from the mirror.", facts.mirror.recovery.rows);
    Gauge(out, "jfs_recovery_percent", "Estimated progress of the recovery.",
          ns::RecoveryPercent(facts.mirror.recovery));
    return;
  }
  if (record.state == MirrorState::kOff ||
      (record.state == MirrorState::kUndecided && !facts.upload)) {
    return;
  }
  Gauge(out, "jfs_mirror_stale", "1 if the outbox overflowed, so that the mirror needs a backfill.",
        record.state == MirrorState::kStale ? 1 : 0);
  Gauge(out, "jfs_mirror_backfill", "1 while a backfill builds the mirror.",
        record.state == MirrorState::kFilling ? 1 : 0);
  Gauge(out, "jfs_mirror_lag_mutations", "Mutations that the mirror does not have yet.",
        MirrorLag(facts));
  Gauge(out, "jfs_mirror_outbox_rows", "Log entries in the outbox.",
        facts.mirror.outbox.outbox_rows);
  Gauge(out, "jfs_mirror_outbox_bytes", "Bytes in the outbox.", facts.mirror.outbox.outbox_bytes);
  if (facts.leads) {
    Gauge(out, "jfs_mirror_synced", "1 if the mirror is up to date.", facts.mirror.synced ? 1 : 0);
    Gauge(out, "jfs_mirror_stopped",
          "1 if the leader must not write the mirror: it belongs to another cluster, or its store "
          "has failed the probe.",
          HasStopped(facts) ? 1 : 0);
    Gauge(out, "jfs_mirror_answers_waiting", "Responses that wait for the mirror.",
          facts.mirror.answers_waiting);
  }
  if (facts.mirror.upload.has_value()) MeasureUpload(*facts.mirror.upload, out);
}

}  // namespace jfs::master
