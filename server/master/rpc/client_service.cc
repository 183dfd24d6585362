#include "server/master/rpc/client_service.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "absl/cleanup/cleanup.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/overload.h"
#include "net/jindo/translate.h"
#include "server/master/auth/data_server_calls.h"
#include "server/master/protocol/request_fields.h"

namespace jfs::master {
namespace {

using protocol::Category;
using rpc::IpcError;

using Outcome = node::ClientReply::Outcome;

// Returns the error for a call that the namespace did not answer. Returns nothing if the outcome is
// unknown. Then the client has to ask again with the same call id.
std::optional<IpcError> NodeError(const node::ClientReply& reply, Category category) {
  switch (reply.outcome) {
    case Outcome::kReply:
      break;
    case Outcome::kNotLeader: {
      IpcError error = protocol::StandbyError(category);
      if (!reply.reply.arguments.empty()) error.message += " Reason: " + reply.reply.arguments[0];
      return error;
    }
    case Outcome::kNotReady:
      return rpc::RetriableError("This master leads, but is not ready to serve yet. Try again.");
    case Outcome::kBusy:
      return rpc::RetriableError("This master has too many calls under way. Try again.");
    case Outcome::kDiskLow:
      return rpc::IoError(
          "The masters are short of disk space, and only delete. Free space under "
          "namespace.meta-dir.");
    case Outcome::kTooLarge:
      return rpc::IoError("The call is larger than the namespace service takes.");
    case Outcome::kNotMirrored:
      return rpc::RetriableError(
          Concat("Answers wait until Tablestore has the latest changes, and it does not have them "
                 "yet. Try again.",
                 reply.reply.arguments.empty() ? "" : " Reason: " + reply.reply.arguments[0]));
    case Outcome::kUnknown:
      return std::nullopt;
  }
  CHECK(false) << "no error for outcome " << static_cast<int>(reply.outcome);
  return std::nullopt;
}

IpcError GroupsUnknown(const std::string& user) {
  return rpc::RetriableError(Concat("The groups of user ", user, " are not known yet. Try again."));
}

// Returns the name under which a call is counted. Unknown names are not kept.
std::string_view StatsName(std::string_view method, const protocol::Plan& plan) {
  using Header = ::hadoop::common::RpcResponseHeaderProto;
  const auto* refusal = std::get_if<protocol::Refusal>(&plan.action);
  const bool unknown =
      refusal != nullptr && (refusal->error.detail == Header::ERROR_NO_SUCH_METHOD ||
                             refusal->error.detail == Header::ERROR_NO_SUCH_PROTOCOL ||
                             refusal->error.detail == Header::ERROR_RPC_VERSION_MISMATCH);
  return unknown ? std::string_view("(unknown)") : method;
}

// Returns whether the plan may rest on facts that only a serving master is sure to have: the block
// pool and the data servers. The node cannot catch that: it never sees a refusal, and may have
// begun to serve by the time it gets a command.
bool RestsOnFacts(const protocol::Plan& plan) {
  if (plan.category == Category::kUnchecked) return false;
  const auto* mutation = std::get_if<protocol::Mutation>(&plan.action);
  if (mutation == nullptr) return std::holds_alternative<protocol::Refusal>(plan.action);
  const ns::Operation& operation = mutation->operation;
  return std::holds_alternative<ns::Append>(operation) ||
         std::holds_alternative<ns::AddBlock>(operation) ||
         std::holds_alternative<ns::AbandonBlock>(operation) ||
         std::holds_alternative<ns::UpdateBlockForPipeline>(operation) ||
         std::holds_alternative<ns::UpdatePipeline>(operation);
}

int64_t StateId(ns::Position position) { return static_cast<int64_t>(position.packed); }

}  // namespace

ClientService::ClientService(protocol::ServiceFacts facts, CallerResolver* callers,
                             ServiceHost* host, const CallerGate::Options& gate)
    : facts_(std::move(facts)), callers_(callers), host_(host), gate_(gate) {}

ClientService::~ClientService() { *alive_ = false; }

ClientService::MethodStats* ClientService::StatsOf(std::string_view method) {
  auto it = stats_.find(method);
  if (it == stats_.end()) it = stats_.emplace(std::string(method), MethodStats{}).first;
  return &it->second;
}

void ClientService::OnCall(const rpc::IncomingCall& in) {
  // A client that has shown its own ticket is no gateway.
  if (in.login != nullptr && in.login->facts().method == rpc::Login::Method::kKerberos &&
      !in.login->facts().at_gateway) {
    in.call.relayed_for.reset();
  }
  // A copy, because the call is moved.
  const std::string address = gate_.FindOrigin(in.address, in.call.relayed_for);
  Request request{.handle = in.handle,
                  .listener = in.listener,
                  .call = std::move(in.call),
                  .user = in.user,
                  .address = address,
                  .gateway = address == in.address ? "" : in.address,
                  .login = in.login};
  if (const CallerGroups* groups = callers_->Find(in.user); groups != nullptr) {
    return Handle(std::move(request), *groups);
  }
  const std::string user = in.user;
  const size_t bytes = request.call.request.size() + request.call.method.size() +
                       request.call.protocol.size() + request.user.size();
  Park(in.handle, user, address, bytes, StatsOf("(unknown)"),
       [this, request = std::move(request)](const CallerGroups& groups) mutable {
         Handle(std::move(request), groups);
       });
}

void ClientService::Park(rpc::IpcHandle handle, const std::string& user, const std::string& address,
                         size_t bytes, MethodStats* stats,
                         std::function<void(const CallerGroups&)> go_on) {
  if (parked_calls_ >= kMaxParkedCalls || parked_bytes_ + bytes > kMaxParkedBytes ||
      !gate_.AdmitLookup(user, address, host_->Now())) {
    return Refuse(handle, GroupsUnknown(user), stats);
  }
  ++parked_calls_;
  parked_bytes_ += bytes;
  callers_->Resolve(user,
                    [this, alive = alive_, handle, user, bytes, stats, go_on = std::move(go_on)] {
                      if (!*alive) return;
                      --parked_calls_;
                      parked_bytes_ -= bytes;
                      const CallerGroups* groups = callers_->Find(user);
                      if (groups == nullptr) return Refuse(handle, GroupsUnknown(user), stats);
                      go_on(*groups);
                    });
}

node::CallHandle ClientService::Remember(Pending pending) {
  const uint64_t number = next_call_++;
  pending_[number] = std::move(pending);
  return node::CallHandle(number);
}

void ClientService::Succeed(rpc::IpcHandle handle, std::optional<int64_t> state_id,
                            std::string_view response) {
  Forget(handle);
  server_->Reply(handle, state_id, response);
}

std::string ClientService::Forget(rpc::IpcHandle handle) {
  auto hint = hints_.extract(handle);
  return hint.empty() ? std::string() : std::move(hint.mapped());
}

void ClientService::Respond(rpc::IpcHandle handle, std::optional<int64_t> state_id,
                            const protocol::Answer& answer, MethodStats* stats) {
  if (!answer.error.has_value()) return Succeed(handle, state_id, answer.response);
  ++stats->errors;
  IpcError error = *answer.error;
  AddHint(Forget(handle), &error);
  server_->ReplyError(handle, state_id, error);
}

void ClientService::Refuse(rpc::IpcHandle handle, const IpcError& error, MethodStats* stats) {
  Respond(handle, std::nullopt, {.response = "", .error = error}, stats);
}

void ClientService::Handle(Request request, const CallerGroups& groups) {
  std::optional<ns::Caller> admitted = Admit(request, groups);
  if (!admitted.has_value()) return;
  ns::Caller& caller = *admitted;
  const std::shared_ptr<const rpc::Login> login = request.login;
  submitter_ = login.get();
  const absl::Cleanup forget_submitter = [this] { submitter_ = nullptr; };
  if (request.call.protocol == rpc::kJindoProtocol) {
    return HandleJindo(std::move(request), caller);
  }
  ++facts_.turn;
  protocol::Plan plan =
      protocol::Translate(facts_, request.call.protocol, request.call.protocol_version,
                          request.call.method, request.call.request);
  MethodStats* stats = StatsOf(StatsName(request.call.method, plan));
  ++stats->calls;
  auto* const mutation = std::get_if<protocol::Mutation>(&plan.action);
  if (mutation != nullptr && facts_.security.has_value()) {
    if (const auto refusal = CompleteTokenCommand(login.get(), &mutation->operation)) {
      host_->AuditAdministration(caller, login.get(), request.call.method, &mutation->operation,
                                 /*allowed=*/false);
      return Refuse(request.handle, *refusal, stats);
    }
  }
  if (!plan.superuser_operation.empty() && caller.superuser && mutation == nullptr &&
      !std::holds_alternative<protocol::Refusal>(plan.action) &&
      (plan.category == Category::kUnchecked || host_->Serving())) {
    AuditSuccess(request);
  }
  if (!plan.superuser_operation.empty() && !caller.superuser) {
    host_->AuditAdministration(caller, request.login.get(), request.call.method,
                               mutation != nullptr ? &mutation->operation : nullptr, false);
    return Refuse(request.handle, rpc::SuperuserError(caller.user, plan.superuser_operation),
                  stats);
  }
  Dispatch(std::move(request), std::move(caller), std::move(plan), stats);
}

void ClientService::Dispatch(Request request, ns::Caller caller, protocol::Plan plan,
                             MethodStats* stats) {
  const rpc::IpcHandle handle = request.handle;
  if (RestsOnFacts(plan) && !host_->Serving())
    return Refuse(handle, NotServing(plan.category), stats);
  if (plan.ns == 0) plan.ns = host_->NamespaceOf(request.listener);
  const ns::NamespaceId ns = plan.ns;
  if (plan.needs_caller) {
    plan.user = caller.user;
    plan.superuser = caller.superuser;
  }
  if (request.login != nullptr && request.login->proved()) BindLeasesToUser(caller.user, &plan);
  // Some calls that would change something only read here. They are for the leader, too.
  const ns::Position seen =
      plan.category == Category::kRead ? observer_clients_.FindSeen(request.call) : ns::Position{};
  const auto read = [&](ns::Query query, ns::Position at_least) {
    ns::ReadRequest out{.ns = ns, .caller = std::move(caller), .query = std::move(query)};
    const node::CallHandle call =
        Remember({.handle = handle, .plan = std::move(plan), .batch = nullptr, .stats = stats});
    host_->Submit(node::ClientRead{.call = call, .request = std::move(out), .seen = at_least});
  };
  const auto locally = [&] {
    using Role = protocol::LocalState::Role;
    protocol::LocalState state = host_->Local(ns);
    // A follower says so even if it is behind at present. A stock client that finds no observer
    // does not look again for ten minutes.
    if (plan.looks_for_observer && state.role == Role::kFollower && state.observes &&
        observer_clients_.Add(request.call)) {
      state.role = Role::kObserver;
    }
    Respond(handle, std::nullopt, protocol::AnswerLocally(facts_, plan, state), stats);
  };
  std::visit(
      Overload{
          [&](const protocol::Refusal& refusal) { Refuse(handle, refusal.error, stats); },
          [&](protocol::Mutation& mutation) {
            ns::Command command{.ns = ns,
                                .caller = std::move(caller),
                                .call = {.client = std::move(request.call.identity.client_id),
                                         .call = request.call.identity.call_id},
                                .operation = std::move(mutation.operation)};
            const node::CallHandle call = Remember(
                {.handle = handle, .plan = std::move(plan), .batch = nullptr, .stats = stats});
            host_->Submit(node::ClientCommand{.call = call, .command = std::move(command)});
          },
          [&](protocol::Read& wanted) {
            if (plan.answer_locally != nullptr && !host_->Serving()) return locally();
            read(std::move(wanted.query), seen);
          },
          [&](const protocol::Reads&) {
            ReadAll(handle, ns, caller, seen, std::move(plan), stats);
          },
          // Any read works here. It makes the leader confirm that it still leads.
          [&](const protocol::Confirm&) { read(ns::GetFileInfo{.path = "/"}, {}); },
          [&](const protocol::Local&) {
            if (plan.category != Category::kUnchecked && !host_->Serving()) {
              // Any read works here. It waits until this master has what the client has seen.
              if (seen != ns::Position{}) return read(ns::GetFileInfo{.path = "/"}, seen);
              return Refuse(handle, NotServing(plan.category), stats);
            }
            locally();
          },
          [&](const protocol::RenewLease& renewal) {
            const std::vector<std::string> holders = renewal.holders;
            const Category category = plan.category;
            const node::CallHandle call = Remember(
                {.handle = handle, .plan = std::move(plan), .batch = nullptr, .stats = stats});
            if (host_->RenewLeases(call, ns, holders)) return;
            pending_.erase(call.value);
            if (!host_->Serving()) return Refuse(handle, NotServing(category), stats);
            Respond(handle, std::nullopt, protocol::LeasesRenewedAnswer(), stats);
          },
          [&](const protocol::GroupsOf& wanted) { AnswerGroups(request, wanted.user, stats); },
          [&](const protocol::RefreshGroups&) {
            callers_->Refresh();
            Respond(handle, std::nullopt, protocol::GroupsRefreshedAnswer(), stats);
          },
          [&](const protocol::RefreshPolicy&) {
            const absl::Status read = host_->ReloadPolicy();
            if (!read.ok()) return Refuse(handle, rpc::IoError(MessageOf(read)), stats);
            Succeed(handle, std::nullopt, "");
          },
          [&](const protocol::SuspectBlocks& reported) { Suspect(handle, reported, stats); },
      },
      plan.action);
}

void ClientService::Suspect(rpc::IpcHandle handle, const protocol::SuspectBlocks& reported,
                            MethodStats* stats) {
  if (!host_->Serving()) return Refuse(handle, NotServing(Category::kWrite), stats);
  for (const auto& [told, block] : reported.suspects) {
    const ns::InodeId file = told != 0 ? told : recent_blocks_.FileOf(block);
    if (file != 0) facts_.block_manager.Suspect(file, block);
  }
  Succeed(handle, std::nullopt, "");
}

void ClientService::ReadAll(rpc::IpcHandle handle, ns::NamespaceId ns, const ns::Caller& caller,
                            ns::Position seen, protocol::Plan plan, MethodStats* stats) {
  std::vector<ns::Query> queries = std::move(std::get<protocol::Reads>(plan.action).queries);
  auto batch = std::make_shared<Batch>();
  batch->handle = handle;
  batch->plan = std::move(plan);
  batch->replies.resize(queries.size());
  batch->missing = queries.size();
  batch->stats = stats;
  if (queries.empty()) return AnswerReads(*batch);
  for (size_t i = 0; i < queries.size(); ++i) {
    const node::CallHandle call = Remember({.plan = {}, .batch = batch, .place = i});
    host_->Submit(
        node::ClientRead{.call = call,
                         .request = {.ns = ns, .caller = caller, .query = std::move(queries[i])},
                         .seen = seen});
  }
}

void ClientService::AnswerGroups(const Request& request, const std::string& user,
                                 MethodStats* stats) {
  const rpc::IpcHandle handle = request.handle;
  if (const CallerGroups* known = callers_->Find(user); known != nullptr) {
    return Respond(handle, std::nullopt, protocol::GroupsAnswer(known->groups), stats);
  }
  Park(handle, user, request.address, user.size(), stats,
       [this, handle, stats](const CallerGroups& known) {
         Respond(handle, std::nullopt, protocol::GroupsAnswer(known.groups), stats);
       });
}

void ClientService::HandleJindo(Request request, const ns::Caller& caller) {
  const std::string method = request.call.method;
  const rpc::IpcHandle handle = request.handle;
  if (request.call.protocol_version != net::jindo::kProtocolVersion) {
    MethodStats* stats = StatsOf("(unknown)");
    ++stats->calls;
    return Refuse(handle,
                  rpc::ProtocolVersionError(rpc::kJindoProtocol, request.call.protocol_version,
                                            net::jindo::kProtocolVersion),
                  stats);
  }
  static constexpr std::string_view kMethods[] = {
      "importBatch",        "metaStatus",     "stateHash",        "disableMirror", "mirroredRows",
      "transferLeadership", "clusterReport",  "countDeadObjects", "beginBackup",   "readBackup",
      "endBackup",          "backfillMirror", "renameNamespace",  "grantOldBlock", "holdObjects",
      "claimStore",         "moveVolume",     "listBlockFaults"};
  const bool known =
      IsDataServerCall(method) || std::ranges::find(kMethods, method) != std::end(kMethods);
  MethodStats* stats = StatsOf(known ? std::string_view(method) : "(unknown)");
  ++stats->calls;
  if (method == "importBatch") return ImportBatch(request, caller, stats);
  if (method == "metaStatus") {
    ::jfs::jindo::MetaStatusResponseProto out;
    host_->MetaStatus(&out);
    return Succeed(handle, std::nullopt, out.SerializeAsString());
  }
  if (method == "clusterReport") return ClusterReport(request, stats);
  if (method == "countDeadObjects") return CountDeadObjects(request, stats);
  if (!known) {
    return Refuse(handle, rpc::NoSuchMethodError(rpc::kJindoProtocol, method), stats);
  }
  if (!caller.superuser) {
    host_->AuditAdministration(caller, request.login.get(), method, nullptr, /*allowed=*/false);
    return Refuse(handle, rpc::SuperuserError(caller.user, method), stats);
  }
  // A backup has the passwords of all tokens, and a data server gets the keys of block tokens.
  if (request.login != nullptr && request.login->facts().method == rpc::Login::Method::kToken) {
    host_->AuditAdministration(caller, request.login.get(), method, nullptr, /*allowed=*/false);
    return Refuse(handle, rpc::IoError(Concat(method, " needs a ticket. A token is not enough.")),
                  stats);
  }
  HandleSuperuserCall(std::move(request), caller, stats);
}

void ClientService::HandleSuperuserCall(Request request, const ns::Caller& caller,
                                        MethodStats* stats) {
  const std::string& method = request.call.method;
  if (method == "stateHash") {
    ::jfs::jindo::StateHashResponseProto out;
    host_->StateHash(host_->NamespaceOf(request.listener), &out);
    return Succeed(request.handle, std::nullopt, out.SerializeAsString());
  }
  if (method == "reportDataServer") return ReportDataServer(request, stats);
  if (IsDataServerCall(method)) return SubmitDataServerCall(request, caller, stats);
  if (method == "holdObjects") return HoldObjects(request, caller, stats);
  if (method == "claimStore") return ClaimStore(request, stats);
  if (method == "moveVolume") return MoveVolume(request, caller, stats);
  if (method == "listBlockFaults") return ListBlockFaults(std::move(request), caller, stats);
  if (method == "transferLeadership") return TransferLeadership(request, stats);
  if (method == "disableMirror") return DisableMirror(request, caller, stats);
  if (method == "backfillMirror") return BackfillMirror(request, caller, stats);
  if (method == "renameNamespace") return RenameNamespace(request, caller, stats);
  if (method == "grantOldBlock") return GrantOldBlock(request, stats);
  if (method == "mirroredRows") return MirroredRows(request, stats);
  if (method == "beginBackup") return BeginBackup(request, stats);
  if (method == "readBackup") return ReadBackup(request, stats);
  EndBackup(request, stats);
}

IpcError ClientService::NotServing(Category category) {
  if (const std::optional<ns::Reply> refusal = host_->Recovering(); refusal.has_value()) {
    return protocol::ErrorOf(*refusal);
  }
  return protocol::StandbyError(category);
}

void ClientService::ImportBatch(const Request& request, const ns::Caller& caller,
                                MethodStats* stats) {
  constexpr size_t kMostWaiting = 256;
  if (imports_.size() >= kMostWaiting) {
    return Refuse(request.handle, *NodeError({.outcome = Outcome::kBusy}, Category::kWrite), stats);
  }
  if (const auto error = protocol::CheckFieldCount(request.call.request); error.has_value()) {
    return Refuse(request.handle, *error, stats);
  }
  ::jfs::jindo::ImportBatchRequestProto in;
  if (!in.ParseFromString(request.call.request)) {
    return Refuse(request.handle, rpc::BadRequestError(request.call.method), stats);
  }
  auto operations = net::jindo::OperationsOf(in, caller.superuser);
  if (!operations.ok()) {
    return Refuse(request.handle,
                  {.exception_class = "java.lang.IllegalArgumentException",
                   .message = std::string(operations.status().message())},
                  stats);
  }
  if (operations->empty()) {
    return Succeed(request.handle, std::nullopt,
                   ::jfs::jindo::ImportBatchResponseProto().SerializeAsString());
  }
  const ns::NamespaceId ns = host_->NamespaceOf(request.listener);
  auto batch = std::make_shared<Batch>();
  batch->handle = request.handle;
  batch->replies.reserve(operations->size());
  batch->missing = operations->size();
  batch->stats = stats;
  imports_.push_back(
      {.batch = std::move(batch),
       .common = {.ns = ns, .caller = caller, .call = {.client = request.call.identity.client_id}},
       .operations = *std::move(operations),
       .login = request.login});
}

void ClientService::OnReply(const node::ClientReply& reply) {
  if (!password_lookups_.empty() && EndPasswordLookup(reply)) return;
  if (!reply.by_follower || KnowsLocations(facts_.block_manager.servers(), reply.reply))
    return TakeReply(reply);
  node::ClientReply refusal{.call = reply.call, .outcome = Outcome::kNotLeader};
  refusal.reply.arguments = {"This master does not hear the data servers that have the file."};
  TakeReply(refusal);
}

void ClientService::TakeReply(const node::ClientReply& reply) {
  const auto it = pending_.find(reply.call.value);
  CHECK(it != pending_.end()) << "call " << reply.call << " is not open";
  const Pending pending = std::move(it->second);
  pending_.erase(it);
  imported_blocks_ -= pending.imported_blocks;
  if (pending.batch == nullptr) return AnswerNode(pending, reply);
  pending.batch->replies[pending.place] = reply;
  if (--pending.batch->missing == 0) AnswerBatch(*pending.batch);
  const bool settled = reply.outcome == Outcome::kReply || reply.outcome == Outcome::kDiskLow ||
                       reply.outcome == Outcome::kTooLarge;
  if (!settled && !pending.batch->plan.has_value()) RefuseImports(reply);
}

void ClientService::AnswerNode(const Pending& pending, const node::ClientReply& reply) {
  if (reply.outcome == Outcome::kUnknown) {
    // An error could be wrong, because the call may have been executed. Without an answer the
    // client asks the other masters. They remember the call and know its result.
    ++pending.stats->errors;
    Forget(pending.handle);
    return server_->Abandon(pending.handle);
  }
  if (reply.outcome != Outcome::kReply) {
    return Refuse(pending.handle, *NodeError(reply, pending.plan.category), pending.stats);
  }
  if (pending.of_data_server != nullptr) {
    return Respond(pending.handle, StateId(reply.reply.position),
                   AnswerDataServer(*pending.of_data_server, reply.reply), pending.stats);
  }
  if (ReadNextPage(pending, reply.reply)) return;
  if (const auto* file = std::get_if<ns::BlockLocations>(&reply.reply.value); file != nullptr) {
    recent_blocks_.Note(*file);
  }
  const protocol::Plan& plan = pending.plan;
  Respond(pending.handle, StateId(reply.reply.position),
          std::holds_alternative<protocol::Local>(plan.action)
              ? protocol::AnswerLocally(facts_, plan, host_->Local(plan.ns))
              : protocol::AnswerTo(facts_, plan, reply.reply),
          pending.stats);
}

bool ClientService::ReadNextPage(const Pending& pending, const ns::Reply& reply) {
  const protocol::Plan& plan = pending.plan;
  if (plan.next_page == nullptr || reply.code != ns::Code::kOk) return false;
  CHECK(!plan.superuser_operation.empty()) << "the next page is read as a superuser";
  std::optional<ns::Query> query = plan.next_page(plan, reply);
  if (!query.has_value()) return false;
  const node::CallHandle call =
      Remember({.handle = pending.handle, .plan = plan, .batch = nullptr, .stats = pending.stats});
  host_->Submit(node::ClientRead{
      .call = call,
      .request = {.ns = plan.ns, .caller = {.superuser = true}, .query = *std::move(query)}});
  return true;
}

void ClientService::AnswerBatch(const Batch& batch) {
  // Either all operations are answered, or the client repeats the batch. Executed operations then
  // get their remembered answers. So the client needs no partial result.
  bool unknown = false, standby = false;
  const node::ClientReply* retry = nullptr;
  for (const node::ClientReply& reply : batch.replies) {
    if (reply.outcome == Outcome::kUnknown) unknown = true;
    if (reply.outcome == Outcome::kNotLeader) standby = true;
    if (reply.outcome == Outcome::kBusy || reply.outcome == Outcome::kNotReady ||
        reply.outcome == Outcome::kNotMirrored) {
      retry = &reply;
    }
  }
  if (unknown) {
    ++batch.stats->errors;
    Forget(batch.handle);
    return server_->Abandon(batch.handle);
  }
  if (standby) {
    const Category category = batch.plan.has_value() ? batch.plan->category : Category::kWrite;
    return Refuse(batch.handle, protocol::StandbyError(category), batch.stats);
  }
  if (retry != nullptr) {
    return Refuse(batch.handle, *NodeError(*retry, Category::kWrite), batch.stats);
  }
  if (batch.plan.has_value()) return AnswerReads(batch);
  AnswerOperations(batch);
}

void ClientService::AnswerReads(const Batch& batch) {
  std::vector<ns::Reply> replies;
  ns::Position last;
  for (const node::ClientReply& reply : batch.replies) {
    CHECK(reply.outcome == Outcome::kReply) << "a read is answered, or is to be asked again";
    replies.push_back(reply.reply);
    last = std::max(last, reply.reply.position);
  }
  Respond(batch.handle, StateId(last), protocol::AnswerToAll(facts_, *batch.plan, replies),
          batch.stats);
}

void ClientService::AnswerOperations(const Batch& batch) {
  ::jfs::jindo::ImportBatchResponseProto out;
  const std::string hint = Forget(batch.handle);
  ns::Position last;
  for (const node::ClientReply& reply : batch.replies) {
    ::jfs::jindo::OperationResultProto* result = out.add_results();
    std::optional<IpcError> error;
    if (reply.outcome != Outcome::kReply) {
      error = NodeError(reply, Category::kWrite);
    } else if (reply.reply.code != ns::Code::kOk) {
      error = protocol::ErrorOf(reply.reply);
    }
    if (error.has_value()) {
      AddHint(hint, &*error);
      result->set_exceptionclass(error->exception_class);
      result->set_message(error->message);
    } else if (const auto* truth = std::get_if<ns::Truth>(&reply.reply.value); truth != nullptr) {
      result->set_result(truth->value);
    }
    result->set_position(reply.reply.position.packed);
    result->set_logindex(reply.at.index.value);
    result->set_ordinal(reply.ordinal);
    last = std::max(last, reply.reply.position);
  }
  Succeed(batch.handle, StateId(last), out.SerializeAsString());
}

}  // namespace jfs::master
