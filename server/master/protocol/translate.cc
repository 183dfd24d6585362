#include "server/master/protocol/translate.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "net/hdfs/owner_names.h"
#include "net/hdfs/space_claims.h"
#include "server/master/protocol/calls.h"
#include "server/master/protocol/request_fields.h"

namespace jfs::protocol {
namespace {

constexpr uint64_t kProtocolVersion = 1;
// Limit for a client's name, which is the holder of its leases. It is kept with every open file, in
// log entries and in memory. Hadoop's names have about 50 bytes.
constexpr size_t kMaxClientNameBytes = 1024;
constexpr size_t kMaxRequestBytes = 2 << 20;

struct Protocol {
  std::string_view name;
  std::vector<MethodEntry> methods;  // sorted by name
};

std::vector<Protocol> MakeProtocols() {
  const auto sorted = [](std::initializer_list<std::span<const MethodEntry>> parts) {
    std::vector<MethodEntry> out;
    for (const auto& part : parts) out.insert(out.end(), part.begin(), part.end());
    std::sort(out.begin(), out.end(),
              [](const MethodEntry& a, const MethodEntry& b) { return a.name < b.name; });
    for (size_t i = 1; i < out.size(); ++i) {
      CHECK(out[i - 1].name != out[i].name) << "two entries for method " << out[i].name;
    }
    return out;
  };
  return {{rpc::kClientProtocol,
           sorted({TreeCalls(), ReadingCalls(), WritingCalls(), AttributeCalls(), SnapshotCalls(),
                   EventCalls(), ZoneCalls(), StorageFeatureCalls(), ServiceCalls(), TokenCalls(),
                   DataServerCalls()})},
          {rpc::kHaServiceProtocol, sorted({HaServiceCalls()})},
          {rpc::kMigrationProtocol, sorted({MigrationCalls()})},
          {rpc::kNamenodeProtocol, sorted({NamenodeCalls()})},
          {rpc::kGetUserMappingsProtocol, sorted({GetUserMappingsCalls()})},
          {rpc::kRefreshUserMappingsProtocol, sorted({RefreshUserMappingsCalls()})},
          {rpc::kRefreshPolicyProtocol, sorted({RefreshPolicyCalls()})},
          {rpc::kRefreshCallQueueProtocol, sorted({CallQueueCalls()})},
          {rpc::kMetaInfoProtocol, sorted({MetaInfoCalls()})},
          {rpc::kReconfigurationProtocol, sorted({ReconfigurationCalls()})}};
}

const Protocol* FindProtocol(std::string_view name) {
  static const auto* const protocols = new std::vector<Protocol>(MakeProtocols());
  for (const Protocol& protocol : *protocols) {
    if (protocol.name == name) return &protocol;
  }
  return nullptr;
}

const MethodEntry* FindMethod(const Protocol& protocol, std::string_view name) {
  const auto it = std::lower_bound(
      protocol.methods.begin(), protocol.methods.end(), name,
      [](const MethodEntry& entry, std::string_view wanted) { return entry.name < wanted; });
  return it != protocol.methods.end() && it->name == name ? &*it : nullptr;
}

// Refuses the calls of a feature that the operator has disabled, in the words of HDFS.
std::optional<rpc::IpcError> CheckEnabled(const net::NameNodeOptions& options,
                                          std::string_view method) {
  const auto rejected = [](std::string_view feature, std::string_view key) {
    return Concat("The ", feature, " operation has been rejected.  Support for ", feature,
                  "s has been disabled by setting dfs.namenode.", key, ".enabled to false.");
  };
  if (!options.acls && method.find("Acl") != std::string_view::npos)
    return rpc::IpcError{.exception_class = "org.apache.hadoop.hdfs.protocol.AclException",
                         .message = rejected("ACL", "acls")};
  if (!options.xattrs && method.find("XAttr") != std::string_view::npos)
    return rpc::IoError(rejected("XAttr", "xattrs"));
  if (!options.storage_policies && method.ends_with("setStoragePolicy"))
    return rpc::IoError(
        Concat("Failed to ", method.substr(0, method.find('S')),
               " storage policy since dfs.storage.policy.enabled is set to false."));
  return std::nullopt;
}

// Returns the length of the longest client name that a call brings into the namespace.
size_t ClientNameBytes(const Plan& plan) {
  if (const auto* renewal = std::get_if<RenewLease>(&plan.action); renewal != nullptr) {
    size_t longest = 0;
    for (const std::string& holder : renewal->holders) longest = std::max(longest, holder.size());
    return longest;
  }
  const auto* mutation = std::get_if<Mutation>(&plan.action);
  if (mutation == nullptr) return 0;
  return std::visit(
      [](const auto& operation) -> size_t {
        if constexpr (requires { operation.client_name; }) return operation.client_name.size();
        return 0;
      },
      mutation->operation);
}

}  // namespace

Plan Translate(const ServiceFacts& facts, std::string_view protocol, uint64_t version,
               std::string_view method, std::string_view request, std::string_view caller_address,
               CallHistory history) {
  Plan plan;
  plan.caller_address = caller_address;
  plan.history = history;
  const auto refuse = [&](rpc::IpcError error) {
    plan.action = Refusal{std::move(error)};
    return plan;
  };
  const Protocol* found = FindProtocol(protocol);
  if (found == nullptr) return refuse(rpc::NoSuchProtocolError(protocol));
  if (version != kProtocolVersion) {
    return refuse(rpc::ProtocolVersionError(protocol, version, kProtocolVersion));
  }
  const MethodEntry* entry = FindMethod(*found, method);
  if (entry == nullptr) return refuse(rpc::NoSuchMethodError(protocol, method));
  plan.category = entry->category;
  plan.superuser_operation = entry->superuser_operation;
  if (request.size() > kMaxRequestBytes) {
    return refuse(rpc::IllegalArgumentError(Concat(
        "The request is ", request.size(), " bytes long; the limit is ", kMaxRequestBytes, ".")));
  }
  // The only field of a migration's request is no message, but can look like one.
  if (protocol != rpc::kMigrationProtocol) {
    if (auto error = CheckFieldCount(request); error.has_value()) return refuse(*std::move(error));
  }
  if (protocol == rpc::kClientProtocol) {
    if (auto error = CheckEnabled(facts.options, method)) return refuse(*std::move(error));
  }
  entry->plan(facts, method, request, &plan);
  if (const size_t bytes = ClientNameBytes(plan); bytes > kMaxClientNameBytes) {
    return refuse(
        rpc::IllegalArgumentError(Concat("The name of the client is ", bytes,
                                         " bytes long; the limit is ", kMaxClientNameBytes, ".")));
  }
  if (const auto* mutation = std::get_if<Mutation>(&plan.action); mutation != nullptr) {
    std::optional<std::string> too_long = net::TooLongOwnerName(mutation->operation);
    if (too_long.has_value()) return refuse(rpc::IllegalArgumentError(*std::move(too_long)));
    if (plan.superuser_operation.empty()) {
      plan.superuser_operation = net::FindExcessiveClaim(mutation->operation);
    }
  }
  return plan;
}

std::vector<MethodInfo> MethodsOf(std::string_view protocol) {
  std::vector<MethodInfo> out;
  const Protocol* found = FindProtocol(protocol);
  if (found == nullptr) return out;
  for (const MethodEntry& entry : found->methods) out.push_back({entry.name, entry.support});
  return out;
}

Answer AnswerTo(const ServiceFacts& facts, const Plan& plan, const ns::Reply& reply) {
  if (reply.code != ns::Code::kOk && !plan.answers_refusals) {
    return Failed(ErrorOf(facts, reply));
  }
  CHECK(plan.answer != nullptr) << "this call is not answered by the namespace";
  return plan.answer(facts, plan, reply);
}

Answer AnswerToAll(const ServiceFacts& facts, const Plan& plan,
                   const std::vector<ns::Reply>& replies) {
  CHECK(plan.answer_all != nullptr) << "this call has only one reply";
  return plan.answer_all(facts, plan, replies);
}

Answer AnswerLocally(const ServiceFacts& facts, const Plan& plan, const LocalState& state) {
  CHECK(plan.answer_locally != nullptr) << "this call is not answered locally";
  return plan.answer_locally(facts, plan, state);
}

}  // namespace jfs::protocol
