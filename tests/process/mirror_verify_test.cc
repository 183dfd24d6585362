// Tests `nameraft mirror verify` with a real master and its mirror. It must name a row that was
// deleted from the mirror by hand.
#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/mirror/tablestore/rows/fence_row.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "core/ots/requests.h"
#include "os/testing/temporary_directory.h"
#include "os/wall_clock.h"
#include "ots_mock/server/server.h"
#include "storage/tablestore/client.h"
#include "tests/process/jindo_process.h"
#include "tests/process/master_process.h"

namespace jfs {
namespace {

using testing::HasSubstr;

// A client of Tablestore, which an operator could also use.
class Hand {
 public:
  explicit Hand(const std::string& endpoint) {
    tablestore::ClientOptions options;
    options.instance = "emr-jfs";
    options.endpoint = endpoint;
    options.credentials.fixed.access_key_id = "id";
    options.credentials.fixed.secret = "secret";
    auto client = tablestore::Client::Create(options);
    EXPECT_TRUE(client.ok()) << client.status();
    client_ = *std::move(client);
  }

  std::string Do(const ots::Request& request) {
    const ots::Outcome outcome = client_->CallAndWait(request, {});
    EXPECT_EQ(outcome.kind, ots::Outcome::Kind::kDone) << ots::FormatOutcome(outcome);
    return outcome.body;
  }
  // Returns whether the data table has everything that is in the journal.
  bool Applied() {
    const auto row = ots::ReadGetRow(Do(ots::GetRow(mirror::kJournalTable, mirror::FenceKey())));
    if (!row.ok() || !row->has_value()) return false;
    const auto fence = mirror::DecodeFence(**row);
    return fence.ok() && fence->last > 0 && fence->checkpoint == fence->last;
  }
  // Returns the first row of this kind in the data table.
  std::optional<ots::Row> Find(char kind) {
    ots::RangeRequest range;
    range.table = std::string(mirror::kDataTable);
    for (const ots::TableDefinition& table : mirror::TableDefinitions()) {
      if (table.name != range.table) continue;
      for (const ots::KeyColumnSchema& column : table.key) {
        range.inclusive_start.push_back({column.name, ots::Value::InfMin()});
        range.exclusive_end.push_back({column.name, ots::Value::InfMax()});
      }
    }
    const auto page = ots::ReadGetRange(Do(ots::GetRange(range)));
    EXPECT_TRUE(page.ok()) << page.status();
    for (const ots::Row& row : page->rows) {
      const auto data = mirror::DecodeDataRow(row);
      if (data.ok() && data->value.has_value() && data->key[0] == kind) return row;
    }
    return std::nullopt;
  }

 private:
  std::unique_ptr<tablestore::Client> client_;
};

std::unique_ptr<ots_mock::Server> StartTablestore(const std::string& directory, uint16_t port) {
  ots_mock::ServerOptions options;
  options.listen.port = port;
  options.directory = directory;
  options.accounts = {{"emr-jfs", "id", "secret"}};
  options.keep_alive_seconds = 1;
  options.wall_clock = [] { return static_cast<int64_t>(os::WallNow().value); };
  return ots_mock::Server::Start(options).value();
}

Ran Verify(const std::string& configuration) {
  return RunJindo(absl::StrCat("jfs -metaVerify --timeout 10 --conf ", configuration));
}

TEST(MirrorVerify, NamesARowThatWasDeletedByHand) {
  const os::TemporaryDirectory directory, tables;
  const uint16_t port = FreePort();
  auto tablestore = StartTablestore(tables.path(), port);
  const std::string endpoint = absl::StrCat("http://127.0.0.1:", port),
                    configuration = directory.path() + "/namespace.cfg";
  const MasterFlags flags{.meta_dir = directory.path() + "/meta"};
  std::filesystem::create_directory(flags.meta_dir);
  std::ofstream file(configuration);
  for (const std::string& flag : flags.ToVector()) file << flag.substr(2) << "\n";
  file << "namespace.backend.rocksdb.async.ots.enabled=true\nnamespace.ots.instance=emr-jfs\n"
       << "namespace.ots.accessKey=id\nnamespace.ots.accessSecret=secret\nnamespace.ots.endpoint="
       << endpoint << std::endl;
  const MasterProcess master({"--conf", configuration}, directory.path() + "/log");
  TestClient client({flags.rpc_port});
  for (int i = 0; i < 20; ++i) ASSERT_EQ(client.Mkdirs(absl::StrCat("/a/", i)), "");
  Hand hand(endpoint);
  ASSERT_TRUE(Eventually([&] {
    const Ran status = RunJindo("jfs -metaStatus -detail --conf " + configuration);
    return status.output.find("_synced=1") != std::string::npos && hand.Applied();
  })) << master.log();

  const Ran equal = Verify(configuration);
  EXPECT_EQ(equal.status, 0) << equal.output;
  EXPECT_THAT(equal.output,
              HasSubstr("missing in the mirror 0, only in the mirror 0, different 0"));

  std::optional<ots::Row> row = hand.Find('e');
  ASSERT_TRUE(row.has_value());
  ots::RowChange change;
  change.kind = ots::RowChange::Kind::kDelete;
  change.row.primary_key = row->primary_key;
  hand.Do(ots::WriteRow(mirror::kDataTable, change));
  const Ran missing = Verify(configuration);
  EXPECT_EQ(missing.status, 1) << missing.output;
  EXPECT_THAT(missing.output, HasSubstr("missing in the mirror: e"));
  EXPECT_THAT(missing.output,
              HasSubstr("missing in the mirror 1, only in the mirror 0, different 0"));

  tablestore.reset();
  const Ran away = Verify(configuration);
  EXPECT_EQ(away.status, 2) << away.output;
}

}  // namespace
}  // namespace jfs
