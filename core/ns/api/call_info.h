#ifndef CORE_NS_API_CALL_INFO_H_
#define CORE_NS_API_CALL_INFO_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

#include "core/ns/api/cluster_version.h"

// What each command (request.h) and each query (query.h) declares about itself in its `kInfo`.
// Nothing here has a default, so a new call does not compile until every question is answered. Some
// answers require a member function or an overload, and the compiler reports a missing one.
namespace jfs::ns {

// What a call works on, and so which function executes it.
enum class Scope : uint8_t {
  // One namespace, with `Execute` or `Answer` (operations.h). Safe mode refuses such a command,
  // and quotes its `SafeModeText()`: what it would do, in HDFS's exact words.
  kNamespace,
  // The whole cluster, whatever namespace the request names: `ExecuteForCluster` or `Answer`.
  kCluster,
  // Only commands have these two.
  kStorage,   // all namespaces, for superusers only: `ExecuteForServer`
  kRecovery,  // a store that gets the state of another cluster: `Recover` (recovery.h)
};

// The states of a cluster that refuse all commands except those with their flag.
enum class Allowed : uint16_t {
  kNormally = 0,
  // It leads to less data, on the disks of the masters or in the block store.
  kOnFullDisk = 1 << 0,
  // While the mirror is late. Its response does not wait for the mirror.
  kWithoutMirror = 1 << 1,
  // An operator needs it to read the files of a superseded cluster, or to choose that cluster.
  kWhenSuperseded = 1 << 2,
  // During a recovery from a mirror: it is executed, or it succeeds without doing anything.
  kInRecovery = 1 << 3,
  kAsNoOpInRecovery = 1 << 4,
  // In a namespace that is being migrated: always; for a superuser, if `path` is a staging file; or
  // for a superuser, because it needs an open file and only staging files are open.
  kInMigration = 1 << 5,
  kOnStagingPath = 1 << 6,
  kOnOpenStagingFile = 1 << 7,
  // Stands alone. The command's `AllowedFlags()` returns the flags.
  kByFields = 1 << 8,
  // While a recovered tree is served but not claimed, as in a clone. It must be no mutation then.
  kWhenRecovered = 1 << 9,
};

enum class Needs : uint8_t {
  kNothing = 0,
  // Permissions are checked even if they are disabled. As in HDFS, modes, owners and ACLs stay
  // guarded, so that permissions can be enabled again.
  kPermissionCheck = 1 << 0,
  // Its RPC uses the block pool or the data servers, which only a serving master is sure to know.
  kDataServers = 1 << 1,
};

template <typename Flags>
concept CallFlags = std::is_same_v<Flags, Allowed> || std::is_same_v<Flags, Needs>;

template <CallFlags Flags>
constexpr Flags operator|(Flags a, Flags b) {
  return static_cast<Flags>(static_cast<unsigned>(a) | static_cast<unsigned>(b));
}

template <CallFlags Flags>
constexpr bool HasFlag(Flags flags, Flags flag) {
  return (flags | flag) == flags;
}

// What it costs to apply a command (core/node/write_weight.h).
enum class Weight : uint8_t {
  kUsual,       // little, besides the names in its `path`, if it has one
  kByFields,    // that, and what its `EstimateWork()` returns
  kWholeShare,  // as much as one user may have in flight
};

struct Work {
  uint64_t rows = 0, bytes = 0;
};

// Whether the audit log has a line for a call. If so, the call's `AuditAs()` returns its text.
enum class Audit : uint8_t {
  kNone,  // a step of another call, or a call of the servers themselves
  kLine,
  kLineWithOwner,  // it also has the owner, group and mode of the file after the call
};

struct AuditText {
  std::string_view command;  // a literal, as a NameNode names the call
  std::string source = {}, target = {};
};

struct CommandInfo {
  constexpr CommandInfo(uint8_t number, uint64_t since, Scope scope, Allowed allowed, Needs needs,
                        Weight weight, Audit audit)
      : number(number),
        since(since),
        scope(scope),
        allowed(allowed),
        needs(needs),
        weight(weight),
        audit(audit) {}

  uint8_t number;  // from 1; it is in logs and retry rows, so never use one again
  uint64_t since;  // the cluster version that it needs (cluster_version.h)
  Scope scope;
  Allowed allowed;
  Needs needs;
  Weight weight;
  Audit audit;
};

// Data servers delete objects and end recoveries by the answers that they get, so their queries are
// for the leader.
enum class AnsweredBy : uint8_t { kLeader, kAnyMaster };

// A query has no number and no `Fields`, because it is not replicated.
struct QueryInfo {
  constexpr QueryInfo(Scope scope, AnsweredBy answered_by, Audit audit)
      : scope(scope), answered_by(answered_by), audit(audit) {}

  Scope scope;
  AnsweredBy answered_by;
  Audit audit;
};

}  // namespace jfs::ns

#endif  // CORE_NS_API_CALL_INFO_H_
