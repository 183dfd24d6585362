#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_format.h"

#include "core/base/concat.h"
#include "core/import/batch_queue.h"
#include "core/import/import_plan.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

void WalkRandomTree(const std::string& path, uint64_t depth, const std::string& top, Dice* dice,
                    importer::ImportPlan* plan,
                    std::map<std::string, importer::LocalEntry>* source) {
  const bool is_file = depth > 0 && (depth == 3 || dice->Percent(50));
  const importer::LocalEntry entry{.path = path,
                                   .mode = static_cast<uint32_t>(dice->Between(0, 0777)),
                                   .uid = static_cast<uint32_t>(dice->Between(0, 2)),
                                   .mtime_millis = dice->Between(1, 1'000'000),
                                   .atime_millis = dice->Between(1, 1'000'000),
                                   .bytes = is_file ? dice->Between(1, 3 << 20) : 0};
  (*source)[path.empty() ? top : Concat(top, "/", path)] = entry;
  if (is_file) return plan->File(entry);
  plan->EnterDirectory(entry);
  for (uint64_t left = dice->Between(0, 3); left > 0 && !plan->Stopped(); --left) {
    WalkRandomTree(Concat(path, path.empty() ? "" : "/", "e", left), depth + 1, top, dice, plan,
                   source);
  }
  plan->LeaveDirectory();
}

std::string SourceUser(uint32_t id) { return Concat("user", id); }

class ImportActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override;

 private:
  using Replies = std::vector<node::ClientReply>;
  using Source = std::map<std::string, importer::LocalEntry>;  // by path in the cluster
  struct Queue {
    uint64_t run = 0;  // of the master's process
    std::shared_ptr<importer::BatchQueue> batches;
  };

  // Returns whether all operations have succeeded.
  bool RunSender(const Production& cluster, importer::ImportPlan* plan, const std::string& client,
                 Dice* dice);
  // Returns nothing if the batch must be sent again.
  std::optional<Replies> Send(const Production& cluster, NodeId node, const std::string& client,
                              std::vector<importer::BatchOperation> operations, Dice* dice);
  static void Compare(const Production& cluster, const Source& source, bool owners);

  std::map<NodeId, Queue> queues_;
  uint64_t turns_ = 0;
  NodeId leader_{1};
};

void ImportActor::Act(const Production& cluster, Dice* dice) {
  queues_.clear();
  leader_ = NodeId(1);
  const std::string top = Concat("/imports/", ++turns_);
  cluster.site.world->Trace("cli", "imports " + top, Timeline::Kind::kCall);
  const bool keeps_owner = dice->Percent(70), copies = dice->Percent(30);
  // Some imports get a Ctrl-C, after which every thread must end.
  const Micros interrupted_at =
      turns_ % 3 == 0 ? cluster.site.world->now() + dice->Between(0, 20 * kMillisecond) : kNever;
  importer::ImportPlan plan(
      {.destination = top,
       .keep_owner = keeps_owner,
       .block_size = 1 << 20,
       .user_name = SourceUser,
       .group_name = SourceUser,
       .copies_contents = copies,
       .interrupted = [&] { return cluster.site.world->now() >= interrupted_at; },
       .bugs = cluster.site.options.bugs},
      dice->Between(1, 12), nullptr, std::make_unique<FiberMonitor>());
  const Micros began = cluster.site.world->now();
  bool complete = true;
  Signal ended;
  uint64_t senders = dice->Between(1, 3);
  Threads threads(cluster.site.world);
  for (uint64_t i = 0; i < senders; ++i) {
    threads.Spawn([&, i, own = Dice(cluster.site.world, dice->Next())]() mutable {
      if (!RunSender(cluster, &plan, absl::StrFormat("import-%07d-%d", turns_, i), &own))
        complete = false;
      --senders;
      ended.Notify();
    });
  }
  senders += copies ? 1 : 0;
  if (copies) {
    threads.Spawn([&] {
      while (const auto file = plan.TakeFile()) {
        cluster.Require(file->operation);
        plan.Finished(*file, /*done=*/true);
      }
      --senders;
      ended.Notify();
    });
  }
  Source source;
  WalkRandomTree("", 0, top, dice, &plan, &source);
  plan.WalkEnded();
  ended.Await(kNever, [&] { return senders == 0; });
  if (!complete && !cluster.faults.Excuses(began)) Violate("import", "it fails without a fault");
  if (complete && !plan.Stopped()) Compare(cluster, source, keeps_owner);
  cluster.Require(ns::Delete{top, /*recursive=*/true});
}

bool ImportActor::RunSender(const Production& cluster, importer::ImportPlan* plan,
                            const std::string& client, Dice* dice) {
  bool complete = true;
  int32_t calls = 0;
  while (true) {
    const std::vector<importer::ImportPlan::Planned> planned = plan->Take(dice->Between(1, 6), 1);
    if (planned.empty()) return complete;
    std::vector<importer::BatchOperation> operations;
    operations.reserve(planned.size());
    for (const auto& one : planned) operations.push_back({++calls, one.operation});
    const Micros end = cluster.site.world->now() + ClientPorts::kRetryCacheTime / 2;
    std::optional<Replies> replies;
    NodeId node = leader_;
    while (!(replies = Send(cluster, node, client, operations, dice)) &&
           cluster.site.world->now() < end) {
      cluster.site.probes->Hit(Probe::kImportRetries);
      node = NodeId(node.value % cluster.masters.masters().size() + 1);
    }
    leader_ = node;
    for (size_t i = 0; i < planned.size(); ++i) {
      const bool done = replies && replies->at(i).outcome == node::ClientReply::Outcome::kReply &&
                        replies->at(i).reply.code == ns::Code::kOk;
      complete &= done;
      plan->Finished(planned[i], done);
    }
    if (!replies) plan->Stop();
  }
}

std::optional<ImportActor::Replies> ImportActor::Send(
    const Production& cluster, NodeId node, const std::string& client,
    std::vector<importer::BatchOperation> operations, Dice* dice) {
  Sleep(dice->Between(kMillisecond, 100 * kMillisecond));
  const Process& process = *cluster.masters.masters()[node.value - 1];
  if (!process.running() || process.paused()) return std::nullopt;
  Queue& known = queues_[node];
  if (std::exchange(known.run, process.run()) != process.run()) {
    known.batches = std::make_shared<importer::BatchQueue>(
        importer::BatchQueue::Options{.most_batches = 2,
                                      .operations_per_step = 2,
                                      .share = dice->Between(1, 4),
                                      .bugs = cluster.site.options.bugs});
  }
  const ns::Caller caller = MasterGroup::Superuser();
  if (!known.batches->Accepts(caller.user)) return std::nullopt;
  const auto submit_all = [](importer::BatchQueue* queue) {
    do queue->SubmitNext();
    while (queue->ready());
  };
  const auto submit = [masters = &cluster.masters, node, submit_all,
                       weak = std::weak_ptr(known.batches)](ns::Command command,
                                                            importer::BatchQueue::Done done) {
    masters->Submit(node, {std::move(command.operation), command.call, command.caller},
                    [submit_all, queue = weak.lock(),
                     done = std::move(done)](const node::ClientReply* reply) mutable {
                      if (reply == nullptr) return;
                      done(*reply);
                      submit_all(queue.get());
                    });
  };
  const auto answer = std::make_shared<std::pair<Signal, std::optional<Replies>>>();
  known.batches->Add({.common = {.caller = caller, .call = {client, 0}},
                      .operations = std::move(operations),
                      .submit = submit,
                      .answer = [answer](const Replies& replies) {
                        answer->second = replies;
                        answer->first.Notify();
                      }});
  submit_all(known.batches.get());
  answer->first.Await(cluster.site.world->now() + 3 * kSecond,
                      [&] { return answer->second.has_value(); });
  if (!answer->second || std::ranges::any_of(*answer->second, importer::NeedsRetry) ||
      dice->Fault(FaultKind::kNetDrop, {1, 10}, 200)) {
    return std::nullopt;
  }
  return answer->second;
}

void ImportActor::Compare(const Production& cluster, const Source& source, bool owners) {
  for (const auto& [path, want] : source) {
    const ns::Reply found = cluster.Call(ns::GetFileInfo{path});
    const auto* const got = std::get_if<ns::FileStatus>(&found.value);
    if (got == nullptr) Violate("import", path + " was acknowledged, but is missing");
    if (got->mode != want.mode ||
        (owners && (got->owner != SourceUser(want.uid) || got->group != SourceUser(want.gid))) ||
        got->length != want.bytes || got->mtime.value != want.mtime_millis) {
      Violate("import", path + " has other attributes than its source");
    }
  }
  cluster.site.probes->Hit(Probe::kImportsChecked);
}

}  // namespace

std::unique_ptr<Actor> MakeImportActor() { return std::make_unique<ImportActor>(); }

}  // namespace jfs::sim
