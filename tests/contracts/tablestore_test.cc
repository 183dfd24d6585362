#include "sim/tablestore/tablestore.h"

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/ots/requests.h"
#include "os/wall_clock.h"
#include "ots_mock/server/server.h"
#include "storage/tablestore/client.h"
#include "tests/contracts/contract.h"

namespace jfs {
namespace {

using Kind = ots::Outcome::Kind;

ots::PrimaryKey Key(const char* key) { return {{"pk", ots::Value::String(key)}}; }

ots::RowChange Insert(const char* key) {
  ots::RowChange change{.condition = {ots::Existence::kExpectNotExist}};
  change.row.primary_key = Key(key);
  change.row.cells.push_back({.name = "x", .value = ots::Value::Integer(1)});
  return change;
}

class TablestoreContract : public Contract {
 protected:
  // Both sides have the mock's engine. They differ in the client, the transport and the storage.
  TablestoreContract() {
    if (GetParam() == "Http") {
      ots_mock::ServerOptions options;
      options.directory = directory_.path();
      options.accounts = {{"mock-inst", "key", "secret"}};
      options.keep_alive_seconds = 1;
      options.wall_clock = [] { return static_cast<int64_t>(os::WallNow().value); };
      server_ = ots_mock::Server::Start(options).value();
      client_ =
          tablestore::Client::Create({.endpoint = Concat("http://127.0.0.1:", server_->port()),
                                      .instance = "mock-inst",
                                      .credentials = {.fixed = {"key", "secret"}}})
              .value();
    }
    Do(ots::CreateTable({.name = "t", .key = {{"pk"}}, .local_transactions = true}));
  }

  ots::Outcome Do(const ots::Request& request, Kind expected = Kind::kDone) {
    ots::Outcome outcome;
    if (client_ != nullptr) {
      outcome = client_->CallAndWait(request, {});
    } else {
      simulated_.Call(
          {}, ++calls_, request, {}, [] { return sim::Tablestore::Caller::kConnected; },
          [&](ots::Outcome one) { outcome = std::move(one); });
      RunEvents();
    }
    EXPECT_EQ(outcome.kind, expected) << FormatOutcome(outcome);
    EXPECT_EQ(outcome.attempts, 1u);
    return outcome;
  }
  bool Has(const char* key) {
    return ots::ReadGetRow(Do(ots::GetRow("t", Key(key))).body).value().has_value();
  }

  sim::Tablestore simulated_{&world_, &probes_, {}};
  uint64_t calls_ = 0;
  std::unique_ptr<ots_mock::Server> server_;
  std::unique_ptr<tablestore::Client> client_;
};
INSTANTIATE_TEST_SUITE_P(All, TablestoreContract, testing::Values("Http", "Simulated"),
                         Contract::Name);

TEST_P(TablestoreContract, ARefusalIsFinal) {
  Do(ots::WriteRow("t", Insert("a")));
  EXPECT_THAT(FormatOutcome(Do(ots::WriteRow("t", Insert("a")), Kind::kRefused)),
              testing::HasSubstr("OTSConditionCheckFail"));
  Do(ots::GetRow("none", Key("a")), Kind::kRefused);
}

TEST_P(TablestoreContract, RowsOfABatchFailOneByOne) {
  Do(ots::WriteRow("t", Insert("a")));
  const ots::TableChanges changes = {"t", {Insert("a"), Insert("b")}};
  const auto errors =
      ots::ReadBatchWriteRow(Do(ots::BatchWriteRow({&changes, 1})).body).value().at(0);
  EXPECT_TRUE(errors.at(0).has_value());
  EXPECT_FALSE(errors.at(1).has_value());
  EXPECT_TRUE(Has("b"));
}

TEST_P(TablestoreContract, ARangeComesInOrderedPages) {
  for (const char* key : {"c", "a", "b"}) Do(ots::WriteRow("t", Insert(key)));
  const ots::RangeRequest range = {
      .table = "t", .inclusive_start = Key("a"), .exclusive_end = Key("z"), .limit = 2};
  const ots::RangePage page = ots::ReadGetRange(Do(ots::GetRange(range)).body).value();
  ASSERT_EQ(page.rows.size(), 2u);
  EXPECT_TRUE(page.rows[1].primary_key == Key("b"));
  EXPECT_TRUE(page.next_start == Key("c"));
}

TEST_P(TablestoreContract, ATransactionShowsAtItsCommit) {
  const std::string id =
      ots::ReadStartLocalTransaction(Do(ots::StartLocalTransaction("t", Key("a")[0])).body).value();
  Do(ots::WriteRow("t", Insert("a"), id));
  EXPECT_FALSE(Has("a"));
  Do(ots::CommitTransaction(id));
  EXPECT_TRUE(Has("a"));
}

}  // namespace
}  // namespace jfs
