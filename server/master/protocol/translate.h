#ifndef SERVER_MASTER_PROTOCOL_TRANSLATE_H_
#define SERVER_MASTER_PROTOCOL_TRANSLATE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"

#include "core/block_manager/block_manager.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "net/hdfs/namenode_options.h"
#include "net/hdfs/proto/security.pb.h"
#include "net/hdfs/rpc/block_access.h"
#include "net/hdfs/rpc/ipc_errors.h"
#include "net/hdfs/rpc/ipc_message.h"

// Translates calls of Hadoop's clients to operations of the namespace, and its replies to answers
// of Hadoop's protocols. Pure functions; the bytes may be anything. Field meanings: Hadoop's
// ClientNamenodeProtocol.proto and hdfs.proto. docs/reference/client-protocol.md lists what each
// method of ClientProtocol answers.
namespace jfs::protocol {

// What a master that does not lead refuses, as in "Operation category READ is not supported in
// state standby".
enum class Category : uint8_t { kUnchecked, kRead, kWrite };

// How well a method is supported.
enum class Support : uint8_t {
  kServed,
  // The feature does not exist here. The method answers as HDFS does where the feature is switched
  // off or was never used: with the same exceptions, or with nothing.
  kFeatureOff,
  // HDFS would do something here. We refuse, and say why.
  kRefused,
};

// What only a service with Kerberos has.
struct SecurityFacts {
  uint64_t token_renew_millis = 0, token_max_millis = 0;  // as in ns::IssueToken
  bool encrypts_data = false;                             // dfs.encrypt.data.transfer
  rpc::BlockKeys block_keys;
  // As in AuthService.
  std::function<absl::StatusOr<std::string>(std::string_view principal)> find_user;
};

// Facts about the service that appear in answers.
struct ServiceFacts {
  uint64_t default_block_size = 128 << 20;
  uint32_t default_replication = 1;
  uint32_t bytes_per_checksum = 512;
  uint32_t write_packet_bytes = 64 << 10;
  uint32_t file_buffer_bytes = 4096;
  uint64_t trash_interval_minutes = 0;
  net::NameNodeOptions options;
  blocks::BlockManager block_manager;
  // Returns the rack of a host at once. Its name may be empty.
  std::function<std::string(const std::string& address, const std::string& name)> find_rack =
      [](const std::string&, const std::string&) { return blocks::kDefaultRack; };
  Micros now = {};
  uint64_t rotation = 0;      // counts calls, so that writers get different data servers
  std::string cluster_id;     // as clients see it: "CID-…"
  std::string block_pool_id;  // "BP-…"; blocks of another pool are refused
  std::string software_version;
  std::string host_name;  // of this master; refusals in safe mode end with it
  std::map<std::string, std::string> hadoop_settings;  // see ListHadoopSettings
  std::optional<SecurityFacts> security;
};

struct Answer {
  std::string response;  // serialized response message, if there is no error
  std::optional<rpc::IpcError> error;
};

// ---- The plan for a call ----

// Changes the namespace.
struct Mutation {
  ns::Operation operation;
};
// Reads the namespace.
struct Read {
  ns::Query query;
};
// Reads several things. AnswerToAll makes one answer of them.
struct Reads {
  std::vector<ns::Query> queries;
};
// Asks only for the log position of a read. The leader answers once it is sure that it still leads.
struct Confirm {};
// Answers with what the master knows about itself.
struct Local {};
// Renews the leases of these holders. The client says that they are alive.
struct RenewLease {
  std::vector<std::string> holders;
};
// Asks for the groups of a user, as this master sees them.
struct GroupsOf {
  std::string user;
};
// Forgets the remembered groups of all users.
struct RefreshGroups {};
// Reads the proxy users, the lists of services and the excluded data servers again.
struct RefreshPolicy {};
// A call of ReconfigurationProtocol.
struct Reconfigure {};
// A reader has found wrong checksums in these blocks. A file id is 0 if the reader has not told it.
struct SuspectBlocks {
  std::vector<blocks::Suspect> suspects;
};
struct Refusal {
  rpc::IpcError error;
};

// What has happened to a call before it is planned.
struct CallHistory {
  Duration held = 0;      // for so long its plans have been provisional
  bool is_retry = false;  // the client has sent it before
};

struct Plan;
struct LocalState;

struct Plan {
  Category category = Category::kUnchecked;
  // If set, only superusers may make this call. This is checked before `action` is looked at. The
  // text names the operation in the refusal.
  std::string_view superuser_operation;
  std::variant<Refusal, Mutation, Read, Reads, Confirm, Local, RenewLease, GroupsOf, RefreshGroups,
               RefreshPolicy, Reconfigure, SuspectBlocks>
      action;

  // The namespace that the call is about. If it is 0, set it to the one whose port was called,
  // between Translate and AnswerTo.
  ns::NamespaceId ns = 0;

  // The caller asks whether this master is an observer. Only such a call may see Role::kObserver.
  bool looks_for_observer = false;
  std::string caller_address;  // numeric, for locality; empty: unknown
  CallHistory history;

  // The plan fails a writer for lack of data servers that are expected back. The client would give
  // up too early, or not retry at all, so hold the call if possible, and plan it again later.
  bool provisional = false;

  bool favors_nodes = false;  // addBlock: the writer has named favored nodes
  bool takes_key = false;     // the Mutation may need the KMS, and the caller can deal with that

  // The fields below are only for the functions that make the answer.
  Answer (*answer)(const ServiceFacts&, const Plan&, const ns::Reply&) = nullptr;
  // A Read can have this too: a master that does not lead uses it to answer.
  Answer (*answer_locally)(const ServiceFacts&, const Plan&, const LocalState&) = nullptr;
  Answer (*answer_all)(const ServiceFacts&, const Plan&, const std::vector<ns::Reply>&) = nullptr;
  // For a Read of a superuser. If this returns a query, it is read too, and its reply counts.
  std::optional<ns::Query> (*next_page)(const Plan&, const ns::Reply&) = nullptr;
  bool answers_refusals = false;  // `answer` also wants to see replies that are not kOk
  std::string subject;            // what the call is about, as the client wrote it: mostly a path
  // For Reads: everything that the call is about, and the index of the first subject that is read
  // now.
  std::vector<std::string> subjects;
  size_t first_subject = 0;
  uint32_t subjects_checksum = 0;
  uint64_t block_bytes = 0;           // size of the block that the call is about
  uint64_t cookie = 0;                // where the client goes on: a corrupt block, or a position
  std::string response;               // serialized: the part that needs no reply
  std::optional<uint64_t> range_end;  // getBlockLocations from offset 0
  int report_type = 0;                // a DatanodeReportTypeProto
  bool names_types = false;           // listOpenFiles: the client said which types it wants
};

// Decides what to do for one call. The plan is a Refusal for an unknown protocol, method or
// version, and for a request that cannot be parsed. Known protocols: ClientProtocol,
// HAServiceProtocol, NamenodeProtocol and the two for users' groups.
Plan Translate(const ServiceFacts& facts, std::string_view protocol, uint64_t version,
               std::string_view method, std::string_view request,
               std::string_view caller_address = {}, CallHistory history = {});

// Returns the answer to a call whose plan was a Mutation, a Read or a Confirm, or a RenewLease that
// the namespace executed.
// REQUIRES: `reply` answers plan.action (a reply of another kind is a bug).
Answer AnswerTo(const ServiceFacts& facts, const Plan& plan, const ns::Reply& reply);
// Does the same for Reads. There is one reply per query, in order.
Answer AnswerToAll(const ServiceFacts& facts, const Plan& plan,
                   const std::vector<ns::Reply>& replies);

// What a master knows at the moment of a Local call.
struct LocalState {
  enum class Role : uint8_t { kStarting, kLeader, kFollower, kObserver };
  Role role = Role::kStarting;
  // Totals of the caller's namespace, and the space that is available to it.
  uint64_t capacity = 0, used = 0, remaining = 0;
  uint64_t missing_blocks = 0, corrupt_blocks = 0, incomplete_blocks = 0;  // in all namespaces
  bool safe_mode = false;
  bool finalized = false;        // the cluster has the newest version
  bool leader_is_older = false;  // it runs an earlier release
  bool observes = false;         // as a follower, it answers reads of clients that ask for that
  uint64_t trash_minutes = 0;    // the replicated fs.trash.interval
  bool has_policies = false;     // Ranger's are enforced, and all of them are supported
};
Answer AnswerLocally(const ServiceFacts& facts, const Plan& plan, const LocalState& state);
// Return the answers to GroupsOf and RefreshGroups, once that is done.
Answer GroupsAnswer(const std::vector<std::string>& groups);
Answer GroupsRefreshedAnswer();

// Returns the methods of a protocol that get another answer than "unknown method". Empty for an
// unknown protocol.
struct MethodInfo {
  std::string_view name;
  Support support = Support::kServed;
};
std::vector<MethodInfo> MethodsOf(std::string_view protocol);

// Turns the token of a block into one that data servers accept, if the service has Kerberos.
void GrantAccess(const ServiceFacts& facts, uint64_t block, bool writes,
                 ::hadoop::common::TokenProto* token);

// ---- Errors in Hadoop's words ----

// REQUIRES: not kOk
rpc::IpcError ErrorOf(const ns::Reply& reply);
rpc::IpcError ErrorOf(const ServiceFacts& facts, const ns::Reply& reply);
// `reason` follows Hadoop's text, unless it is empty.
rpc::IpcError StandbyError(Category category, std::string_view reason = "");

}  // namespace jfs::protocol

#endif  // SERVER_MASTER_PROTOCOL_TRANSLATE_H_
