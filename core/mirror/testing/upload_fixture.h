#ifndef CORE_MIRROR_TESTING_UPLOAD_FIXTURE_H_
#define CORE_MIRROR_TESTING_UPLOAD_FIXTURE_H_

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/mirror/journal.h"
#include "core/mirror/upload_io.h"
#include "core/ots/plain_buffer.h"
#include "core/ots/proto/tablestore.pb.h"
#include "core/ots/requests.h"

namespace jfs::mirror {

// A fixture for one part of the uploader. It plays the state, and the test plays Tablestore. A step
// is always in progress.
class UploadFixture : public testing::Test, private StateReader {
 protected:
  UploadFixture() { io_.BeginStep(now_, end_, this); }

  static ots::Outcome Done(std::string body = {}) {
    return {.kind = ots::Outcome::Kind::kDone, .body = std::move(body)};
  }
  static ots::Outcome Timeout() {
    return {.kind = ots::Outcome::Kind::kUnknown, .problem = "timeout"};
  }
  // Returns the response to a BatchWriteRow: the first rows are written, the others throttled.
  static ots::Outcome Written(size_t written, size_t throttled = 0) {
    ots::wire::BatchWriteRowResponse response;
    auto* const table = response.add_tables();
    table->set_table_name("t");
    for (size_t i = 0; i < written + throttled; ++i) {
      auto* const row = table->add_rows();
      row->set_is_ok(i < written);
      if (i >= written) row->mutable_error()->set_code("OTSServerBusy");
    }
    return Done(response.SerializeAsString());
  }
  // Returns the response to a GetRange that has reached the end.
  static ots::Outcome Page(const std::vector<ots::Row>& rows) {
    ots::wire::GetRangeResponse response;
    response.mutable_consumed()->mutable_capacity_unit();
    response.set_rows(ots::EncodeRows(rows));
    return Done(response.SerializeAsString());
  }

  // Ends the step and begins the next one later. Returns the operations that were sent, separated
  // by spaces.
  std::string NextStep(Duration later = 0) {
    out_ = io_.EndStep();
    now_ = now_ + later;
    io_.BeginStep(now_, end_, this);
    std::string sent;
    for (const Call& call : out_.calls) {
      sent += Concat(sent.empty() ? "" : " ",
                     OperationName(std::get<ots::Request>(call.request).operation));
    }
    return sent;
  }
  // Ends a call that the last step has sent.
  PendingCall EndCall(size_t index = 0) {
    CHECK_LT(index, out_.calls.size());
    return io_.TakeCall(out_.calls[index].token).value();
  }
  // Adds a mutation that creates the row `key`, and returns it as a run.
  JournalRun Mutate(const std::string& key) {
    outbox::OutboxRow row;
    row.first = row.last = ++end_.last;
    row.previous_chain = end_.chain;
    row.changes.push_back({.key = key, .after = "value"});
    outbox_.push_back(outbox::EncodeOutboxRow(row));
    keys_.push_back(key);
    end_.chain = outbox::NextChain(end_.chain, outbox_.back());
    io_.BeginStep(now_, end_, this);
    return {.first = row.first, .last = row.last, .chain = end_.chain, .lineage = 1, .rows = {row}};
  }

  Micros now_ = Micros(1000 * kSecond);
  OutboxEnd end_;
  std::vector<std::string> outbox_;
  UploadIo io_{30 * kSecond};
  UploadOutput out_;  // of the last step

 private:
  absl::Status ReadOutbox(uint64_t first, uint64_t, std::vector<std::string>* rows) override {
    for (uint64_t i = first - 1; i < outbox_.size(); ++i) rows->push_back(outbox_[i]);
    return absl::OkStatus();
  }
  absl::Status ReadRows(const std::string& after, uint32_t max_rows, uint64_t,
                        std::vector<StateRow>* rows, bool* end) override {
    for (const std::string& key : keys_) {
      if (key > after && rows->size() < max_rows) rows->push_back({.key = key, .value = "value"});
    }
    *end = rows->empty() || rows->back().key == keys_.back();
    return absl::OkStatus();
  }

  std::vector<std::string> keys_;  // tests create them in ascending order
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TESTING_UPLOAD_FIXTURE_H_
