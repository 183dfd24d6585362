#include "cli/import/importer.h"

#include <map>
#include <utility>
#include <vector>

#include "core/base/concat.h"
#include "net/event_loop.h"
#include "net/jindo/translate.h"
#include "os/wall_clock.h"

namespace jfs::cli {
namespace {

// Returns true if there is one result for each operation. Anything else is a bug in a master or in
// this program.
bool Fits(const BatchChannel::Batch& batch, const BatchChannel::Outcome& outcome) {
  return outcome.result.ok() && outcome.response.results_size() == batch.operations_size();
}

}  // namespace

absl::Status ImportLedger::Record(const BatchChannel::Batch& batch,
                                  const BatchChannel::Outcome& outcome,
                                  const std::string& client_id, Micros now, uint64_t wall_millis) {
  const std::lock_guard lock(mutex_);
  const bool answered = Fits(batch, outcome);
  // If the server refuses the whole batch, all its operations count as refused.
  const bool refused_whole =
      !outcome.result.ok() && !outcome.result.failure().exception_class.empty();
  std::string lines;
  bool any_acknowledged = false;
  for (int i = 0; i < batch.operations_size(); ++i) {
    AckRecord record{.fate = AckRecord::Fate::kUnknown,
                     .wall_millis = wall_millis,
                     .client_id = client_id,
                     .operation = batch.operations(i)};
    if (answered) {
      record.result = outcome.response.results(i);
    } else if (refused_whole) {
      record.result.set_exceptionclass(outcome.result.failure().exception_class);
      record.result.set_message(outcome.result.failure().message);
    }
    if (record.result.has_exceptionclass()) {
      record.fate = AckRecord::Fate::kRefused;
      if (totals_.refused++ == 0) {
        const std::string& message = record.result.message();
        totals_.first_refusal =
            Concat(record.result.exceptionclass(), ": ", message.substr(0, message.find('\n')));
      }
    } else if (answered) {
      record.fate = AckRecord::Fate::kAcknowledged;
      any_acknowledged = true;
      ++totals_.acknowledged;
      if (record.operation.has_mkdirs()) ++totals_.directories;
      if (record.operation.has_importfile()) {
        ++totals_.files;
        totals_.bytes += record.operation.importfile().length();
      }
    } else {
      ++totals_.unknown;
    }
    if (log_ != nullptr) lines += FormatAckRecord(record);
  }
  if (any_acknowledged) {
    if (last_.has_value() && now > *last_ && now - *last_ > totals_.largest_gap) {
      totals_.largest_gap = now - *last_;
      totals_.largest_gap_end = now;
    }
    last_ = now;
  }
  return log_ == nullptr ? absl::OkStatus() : log_->Append(lines);
}

void ImportLedger::GiveUp(const absl::Status& why) {
  const std::lock_guard lock(mutex_);
  if (totals_.trouble.ok()) totals_.trouble = why;
}

ImportLedger::Totals ImportLedger::totals() const {
  const std::lock_guard lock(mutex_);
  return totals_;
}

void SendPlanned(const SendOptions& options, BatchChannel* channel, ImportPlan* plan,
                 ImportLedger* ledger, const std::atomic<bool>& interrupted) {
  struct Sent {
    BatchChannel::Batch batch;
    std::vector<ImportPlan::Planned> planned;
  };
  std::map<uint64_t, Sent> sent;
  uint64_t next_tag = 0;
  const auto give_up = [&](const absl::Status& why) {
    ledger->GiveUp(why);
    plan->Stop();
  };
  while (true) {
    if (interrupted.load(std::memory_order_relaxed)) give_up(absl::CancelledError("interrupted"));
    bool ended = false;
    while (channel->outstanding() < options.in_flight) {
      // A call for a few operations costs as much as one for many. So only an idle channel takes a
      // small batch.
      std::vector<ImportPlan::Planned> planned =
          plan->Take(options.batch, /*enough=*/channel->outstanding() == 0 ? 1 : 0);
      if (planned.empty()) {
        ended = channel->outstanding() == 0;
        break;
      }
      Sent& one = sent[next_tag];
      for (const ImportPlan::Planned& operation : planned) {
        *one.batch.add_operations() = net::jindo::ToProto(operation.operation);
      }
      channel->Submit(&one.batch, next_tag++);
      one.planned = std::move(planned);
    }
    if (ended) return;
    std::vector<BatchChannel::Outcome> outcomes;
    channel->Poll(20 * kMillisecond, &outcomes);
    for (const BatchChannel::Outcome& outcome : outcomes) {
      const auto it = sent.find(outcome.tag);
      Sent done = std::move(it->second);
      sent.erase(it);
      const absl::Status recorded = ledger->Record(done.batch, outcome, channel->client_id(),
                                                   net::EventLoop::Now(), os::WallNow().value);
      if (!recorded.ok()) give_up(recorded);
      const bool answered = Fits(done.batch, outcome);
      for (int i = 0; i < done.batch.operations_size(); ++i) {
        plan->Finished(done.planned[static_cast<size_t>(i)],
                       answered && !outcome.response.results(i).has_exceptionclass());
      }
      if (!answered) {
        give_up(!outcome.result.ok()
                    ? absl::UnavailableError(Concat(outcome.result.failure().exception_class, " ",
                                                    outcome.result.failure().message))
                    : absl::InternalError(
                          "an answer does not have one result for each operation of its batch"));
      }
    }
  }
}

}  // namespace jfs::cli
