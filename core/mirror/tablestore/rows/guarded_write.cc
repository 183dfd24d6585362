#include "core/mirror/tablestore/rows/guarded_write.h"

#include <span>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "core/ots/error.h"

namespace jfs::mirror {
namespace {

using Kind = ots::Outcome::Kind;

// The result of a batch of rows that belong together.
struct BatchResult {
  GuardedWrite::Result result = GuardedWrite::Result::kDone;
  std::string problem;
  bool torn = false;
};

// Checks the answer to a batch of `rows` rows. `together`: the service had to write all or none.
BatchResult CheckBatch(const std::string& body, size_t rows, bool together) {
  using Result = GuardedWrite::Result;
  const absl::StatusOr<std::vector<std::vector<ots::RowResult>>> tables =
      ots::ReadBatchWriteRow(body);
  if (!tables.ok()) return {Result::kUnknown, std::string(ToStd(tables.status().message()))};
  if (tables->size() != 1 || tables->front().size() != rows) {
    return {Result::kUnknown, "BatchWriteRow: the answer is not about the rows that were sent"};
  }
  size_t written = 0;
  const ots::ServiceError* refusal = nullptr;
  const ots::ServiceError* doubt = nullptr;
  const ots::ServiceError* error = nullptr;
  for (const ots::RowResult& row : tables->front()) {
    if (!row.has_value()) {
      ++written;
    } else if (ots::Is(*row, ots::ErrorCode::kConditionCheckFail)) {
      refusal = &*row;
    } else if (ots::Classify(*row) == ots::RetryClass::kIfRepeatable) {
      doubt = &*row;
    } else {
      error = &*row;
    }
  }
  if (written == rows) return {};
  if (written > 0 && together) {
    return {Result::kUnknown,
            Concat("BatchWriteRow: ", written, " of ", rows,
                   " rows were written that belong together: ",
                   FormatError(doubt != nullptr   ? *doubt
                               : error != nullptr ? *error
                                                  : *refusal)),
            /*torn=*/true};
  }
  if (doubt != nullptr) return {Result::kUnknown, Concat("BatchWriteRow: ", FormatError(*doubt))};
  if (refusal != nullptr) {
    return {Result::kRefused, Concat("BatchWriteRow: ", FormatError(*refusal))};
  }
  return {Result::kFailed, Concat("BatchWriteRow: ", FormatError(*error))};
}

}  // namespace

GuardedWrite::GuardedWrite(AtomicWrites how, std::vector<ots::RowChange> rows, Duration deadline)
    : how_(how), rows_(std::move(rows)), deadline_(deadline) {
  CHECK(!rows_.empty());
}

ots::CallOptions GuardedWrite::options() const {
  ots::CallOptions options;
  options.deadline = deadline_;
  // Only the end of a transaction may be repeated. A second attempt to write would fail because the
  // first one has changed the fence. A second transaction would wait for the lock of the first.
  options.repeatable = stage_ == Stage::kCommit || stage_ == Stage::kAbort;
  return options;
}

std::optional<ots::Request> GuardedWrite::Start() {
  CHECK(stage_ == Stage::kStart && !result_.has_value());
  if (how_ == AtomicWrites::kTransaction) {
    return ots::StartLocalTransaction(kJournalTable, JournalPartition());
  }
  stage_ = Stage::kWrite;
  return WriteRows();
}

ots::Request GuardedWrite::WriteRows() const {
  const ots::TableChanges changes{.table = std::string(kJournalTable), .rows = rows_};
  return ots::BatchWriteRow(std::span(&changes, 1), how_ == AtomicWrites::kBatch, transaction_);
}

std::optional<ots::Request> GuardedWrite::Finish(Result result, std::string problem) {
  if (problem_.empty()) problem_ = std::move(problem);
  result_ = result;
  return std::nullopt;
}

// Aborts the transaction. Otherwise its lock would stop all writers until the service drops it.
std::optional<ots::Request> GuardedWrite::Abort(Result result, std::string problem) {
  problem_ = std::move(problem);
  after_abort_ = result;
  stage_ = Stage::kAbort;
  return ots::AbortTransaction(transaction_);
}

std::optional<ots::Request> GuardedWrite::Ended(const ots::Outcome& outcome) {
  CHECK(!result_.has_value()) << "a write that has ended makes no calls";
  switch (stage_) {
    case Stage::kStart: {
      // Even if the transaction has begun: without its id, it cannot write or commit anything.
      if (outcome.kind != Kind::kDone) return Finish(Result::kFailed, outcome.problem);
      absl::StatusOr<std::string> transaction = ots::ReadStartLocalTransaction(outcome.body);
      if (!transaction.ok()) {
        return Finish(Result::kFailed, std::string(ToStd(transaction.status().message())));
      }
      transaction_ = *std::move(transaction);
      stage_ = Stage::kWrite;
      return WriteRows();
    }
    case Stage::kWrite: {
      BatchResult batch;
      if (outcome.kind == Kind::kDone) {
        batch = CheckBatch(outcome.body, rows_.size(), how_ == AtomicWrites::kBatch);
      } else {
        batch.result = outcome.kind == Kind::kUnknown ? Result::kUnknown : Result::kFailed;
        batch.problem = outcome.problem;
        // The service may also refuse the whole batch because of the condition.
        if (outcome.kind == Kind::kRefused &&
            ots::Is(outcome.error, ots::ErrorCode::kConditionCheckFail)) {
          batch.result = Result::kRefused;
        }
      }
      torn_ = batch.torn;
      if (how_ == AtomicWrites::kBatch) return Finish(batch.result, std::move(batch.problem));
      if (batch.result == Result::kDone) {
        stage_ = Stage::kCommit;
        return ots::CommitTransaction(transaction_);
      }
      // Nothing happens before the commit, so the outcome is not in doubt.
      if (batch.result == Result::kUnknown) batch.result = Result::kFailed;
      return Abort(batch.result, std::move(batch.problem));
    }
    case Stage::kCommit:
      switch (outcome.kind) {
        case Kind::kDone:
          return Finish(Result::kDone, "");
        case Kind::kUnknown:
          return Finish(Result::kUnknown, outcome.problem);
        case Kind::kRefused:
          break;
      }
      // The transaction has expired, and the service has dropped its writes.
      if (ots::Is(outcome.error, ots::ErrorCode::kSessionNotExist)) {
        return Finish(Result::kFailed, outcome.problem);
      }
      return Abort(Result::kFailed, outcome.problem);
    case Stage::kAbort:
      // If the abort has failed too, the transaction expires by itself.
      return Finish(*after_abort_, "");
  }
  return std::nullopt;
}

}  // namespace jfs::mirror
