#include "cli/admin/cluster_report.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace jfs::cli {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;
using Dead = ::jfs::jindo::CountDeadObjectsResponseProto;

// A cluster with one master and one data server, which is fine.
ReportFacts FineCluster() {
  ReportFacts facts{.masters = {{.node = 1,
                                 .role = "LEADER",
                                 .address = "m1:8103",
                                 .fields = {{"serving", "1"}}}},
                    .leader_address = "m1:8101"};
  facts.cluster.emplace();
  facts.cluster->set_version("1.2");
  facts.cluster->set_cluster("CID-7");
  facts.cluster->set_safemode(false);
  facts.cluster->add_namespaces("test");
  auto* const server = facts.cluster->add_dataservers();
  server->set_id("a");
  server->set_hostname("worker");
  server->set_address("10.0.0.1");
  server->set_dataport(6101);
  server->set_httpport(6104);
  server->set_alive(true);
  server->set_reported(1);
  server->set_capacity(uint64_t{3} << 30);
  server->set_used(3 << 19);
  server->set_remaining(1 << 30);
  server->set_openblocks(3);
  server->set_writtenblocks(2);
  server->set_ready(true);
  return facts;
}

TEST(ClusterReport, SaysWhereBytesAre) {
  ReportFacts facts = FineCluster();
  facts.dead_objects = {.objects = 4, .bytes = 2048, .oldest = Dead::CLIENTS_MAY_READ_IT};
  EXPECT_EQ(FormatReport(facts), R"(Namespace Address: m1:8101
Rpc Port: 8101
Version: 1.2
Live Nodes: 1
Decommission Nodes: 0
Mode: BLOCK
Total Capacity: 3.00GB
Used Capacity: 1.50MB
Cluster: CID-7
Namespaces: test
Masters:
  m1:8103 LEADER
Data Servers: 1 live, 0 dead
  worker 10.0.0.1:6101 live, 1.00GB free of 3.00GB, 1.50MB in 3 blocks not stored yet
Blocks Being Written: 2
Bytes At Risk: 1.50MB in 3 blocks, on data servers only
Waiting To Be Deleted: 4 objects, 2.00KB
  they are kept for namespace.gc.delay-seconds
Ready: yes
)");
  EXPECT_THAT(FormatReportJson(facts),
              AllOf(HasSubstr("\"ready\": true"), HasSubstr("\"bytes_at_risk\": 1572864"),
                    HasSubstr("\"written_blocks\": 2"), HasSubstr("\"objects\": 4")));
}

TEST(ClusterReport, SaysWhyObjectsWait) {
  ReportFacts facts = FineCluster();
  facts.dead_objects = {.objects = 1, .all = false, .oldest = Dead::RECOVERY_MAY_NEED_IT};
  EXPECT_THAT(FormatReport(facts), AllOf(HasSubstr("more than 1 object"),
                                         HasSubstr("a mirror that this cluster no longer writes")));
  facts.masters[0].fields.emplace_back("mirror", "on");
  facts.masters[0].fields.emplace_back("explain", "9 mutations wait");
  EXPECT_THAT(FormatReport(facts), HasSubstr("could still need them: 9 mutations wait"));
  facts.dead_objects->oldest = Dead::IS_DUE;
  EXPECT_THAT(FormatReport(facts), HasSubstr("a data server deletes them now"));
  facts.cluster->mutable_dataservers(0)->set_alive(false);
  EXPECT_THAT(FormatReport(facts), HasSubstr("no data server is alive to delete them"));
}

ClusterReport::Volume* AddVolume(ReportFacts* facts) {
  ClusterReport::Volume* const volume = facts->cluster->add_volumes();
  volume->set_uri("s3://bucket/blocks");
  volume->set_role(::jfs::jindo::ROLE_OWNER);
  volume->set_readable(true);
  volume->set_writable(true);
  volume->set_servers(1);
  return volume;
}

TEST(ClusterReport, NamesFaultsOnlyIfThereAreAny) {
  ReportFacts facts = FineCluster();
  AddVolume(&facts);
  EXPECT_THAT(FormatReport(facts), Not(ContainsRegex("[Mm]issing|[Cc]orrupt|[Ll]ost|fsck|claim")));
  facts.cluster->set_missingblocks(2);
  facts.cluster->mutable_dataservers(0)->set_lostandfound(3);
  EXPECT_THAT(FormatReport(facts),
              AllOf(HasSubstr("Missing Blocks: 2\n  nameraft fsck /"), Not(HasSubstr("Corrupt")),
                    HasSubstr("3 replicas in lost+found"), HasSubstr("Ready: yes")));
  EXPECT_THAT(FormatReportJson(facts), HasSubstr("\"missing_blocks\": 2"));
}

TEST(ClusterReport, ShowsPendingObjectsAndWhetherTheyAreOverdue) {
  ReportFacts facts = FineCluster();
  facts.cluster->set_pendingobjects(3);
  facts.cluster->set_pendingobjectbytes(2048);
  EXPECT_THAT(FormatReport(facts),
              AllOf(HasSubstr("Pending Objects: 3 with 2.00KB"), Not(HasSubstr("overdue"))));
  facts.cluster->set_overdueobjects(1);
  EXPECT_THAT(FormatReport(facts), HasSubstr("their uploads are overdue"));
  EXPECT_THAT(FormatReportJson(facts), HasSubstr("\"overdue\": 1"));
}

TEST(ClusterReport, RemindsAGuestToClaimTheStore) {
  ReportFacts facts = FineCluster();
  AddVolume(&facts)->set_role(::jfs::jindo::ROLE_GUEST);
  facts.dead_objects = {.objects = 1, .oldest = Dead::NOT_OWNER};
  EXPECT_THAT(FormatReport(facts),
              AllOf(HasSubstr("s3://bucket/blocks guest"), HasSubstr("nameraft store claim"),
                    HasSubstr("does not own the block store"), HasSubstr("Ready: yes")));
}

TEST(ClusterReport, IsReadyWhileOneDataServerCanUseTheStore) {
  ReportFacts facts = FineCluster();
  AddVolume(&facts)->set_writable(false);
  const ClusterReport::DataServer healthy = facts.cluster->dataservers(0);
  facts.cluster->mutable_dataservers(0)->set_problem("AccessDenied");
  EXPECT_EQ(WhyNotReady(facts),
            "the block store s3://bucket/blocks cannot be written: AccessDenied");
  facts.cluster->mutable_dataservers(0)->set_problem("s3://bucket/blocks takes no writes: Denied");
  EXPECT_EQ(WhyNotReady(facts), "the block store s3://bucket/blocks takes no writes: Denied");
  *facts.cluster->add_dataservers() = healthy;
  EXPECT_EQ(WhyNotReady(facts), "");
}

TEST(ClusterReport, TheStatusBeginsWithWhatAnOperatorAsksFirst) {
  ReportFacts facts = FineCluster();
  facts.cluster->set_files(7);
  facts.cluster->set_directories(2);
  facts.cluster->set_filebytes(90 << 20);
  facts.dead_objects = {.objects = 4, .bytes = 2048};
  EXPECT_THAT(FormatStatus(facts), testing::StartsWith(R"(Ready: yes
Files: 7 in 2 directories
Stored: 90.00MB in files, 2.00KB deleted but retained
Mirror: this cluster has no mirror
Needs Attention: nothing
)"));
  facts.masters.push_back({.role = "UNREACHABLE", .address = "m2:8103"});
  facts.cluster->set_missingblocks(2);
  facts.cluster->mutable_dataservers(0)->set_problem("slow disk /d");
  EXPECT_THAT(FormatStatus(facts), HasSubstr(R"(Needs Attention:
  master m2:8103 is unreachable
  2 missing blocks: nameraft fsck / names the files
  data server worker (10.0.0.1:6101): slow disk /d
)"));
}

TEST(ClusterReport, NamesALostQuorum) {
  ReportFacts facts{.masters = {{.role = "CANDIDATE"},
                                {.role = "UNREACHABLE"},
                                {.role = "LEARNER"},
                                {.role = "OBSERVER"}}};
  EXPECT_THAT(WhyNotReady(facts), HasSubstr("the quorum is lost: only 1 of 3 masters"));
  facts.masters[1].role = "FOLLOWER";
  EXPECT_THAT(WhyNotReady(facts), HasSubstr("there is no leader"));
  facts.masters[1].role = "UNREACHABLE";
  facts.masters[0].fields.emplace_back("backend", "ots");
  EXPECT_THAT(WhyNotReady(facts), HasSubstr("there is no leader"));
}

TEST(ClusterReport, IsNotReadyBelowTheMinimumReplication) {
  ReportFacts facts = FineCluster();
  facts.masters[0].fields.emplace_back("min_replication", "2");
  EXPECT_THAT(WhyNotReady(facts), HasSubstr("only 1 data server can take new blocks"));
  const ClusterReport::DataServer healthy = facts.cluster->dataservers(0);
  *facts.cluster->add_dataservers() = healthy;
  EXPECT_EQ(WhyNotReady(facts), "");
  facts.cluster->mutable_dataservers(0)->set_adminstate(::jfs::jindo::DRAINED);
  EXPECT_THAT(WhyNotReady(facts), HasSubstr("the minimum replication is 2"));
}

TEST(ClusterReport, IsReadyIfClientsCanReadAndWrite) {
  EXPECT_EQ(WhyNotReady(FineCluster()), "");
  ReportFacts facts = FineCluster();
  facts.unreachable = "connection refused";
  EXPECT_THAT(WhyNotReady(facts), HasSubstr("reached from here: connection refused"));
  facts.cluster->mutable_dataservers(0)->set_remaining(0);
  EXPECT_THAT(WhyNotReady(facts), HasSubstr("full"));
  facts.cluster->mutable_dataservers(0)->set_ready(false);
  EXPECT_THAT(WhyNotReady(facts), HasSubstr("no data server serves clients yet"));
  facts.cluster->mutable_dataservers(0)->set_alive(false);
  EXPECT_THAT(WhyNotReady(facts), HasSubstr("no data server is alive"));
  facts.cluster->set_safemode(true);
  EXPECT_THAT(WhyNotReady(facts), HasSubstr("safe mode"));
  facts.cluster.reset();
  facts.trouble = "timed out";
  EXPECT_EQ(WhyNotReady(facts), "the leader does not answer: timed out");
  facts.masters[0].fields.emplace_back("state", "LOADING");
  facts.masters[0].fields.emplace_back("explain", "the recovery is 5 % through");
  EXPECT_EQ(WhyNotReady(facts), "the recovery is 5 % through");
  facts.masters[0].role = "FOLLOWER";
  EXPECT_THAT(WhyNotReady(facts), HasSubstr("there is no leader"));
  EXPECT_THAT(FormatReport(facts), HasSubstr("Ready: no, there is no leader"));
}

}  // namespace
}  // namespace jfs::cli
