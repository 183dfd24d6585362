#include "sim/maintenance/zone_chore.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <variant>

#include "absl/strings/str_format.h"

#include "core/base/concat.h"
#include "sim/blocks/cluster_masters.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// The first two share a key, and the third lies in the first.
constexpr const char* kZonePaths[] = {"/zones/a", "/zones/b", "/zones/a/c"};
constexpr std::string_view kZoneAddress = "zones/";

std::string ZoneOfFile(const std::string& path) { return path.substr(0, path.rfind('/')); }
std::string KeyOfZone(const std::string& zone) { return zone == kZonePaths[2] ? "inner" : "outer"; }

}  // namespace

void ZoneChore::Do(uint64_t call, Dice* dice) {
  if (call == 1) {
    for (const NodeId node : setting_.cluster->nodes()) {
      setting_.threads->Spawn([this, node] {
        Dice own(setting_.world, DecisionKey::Of(6640, setting_.generation, node.value));
        for (; !setting_.stopping; Sleep(kSecond)) RunMaster(setting_.cluster->process(node), &own);
      });
    }
  }
  const std::string zone = kZonePaths[call <= 3 ? call - 1 : dice->Between(0, 2)];
  if (call <= 3) {
    (void)setting_.masters->Do<ns::Truth>(ns::Mkdirs{zone});
    wanted_.emplace_back(ns::CreateZone{zone, {KeyOfZone(zone)}});
    return;
  }
  const auto file = [&](uint64_t number, uint64_t i) {
    return Concat(zone, "/f", setting_.generation, "-", number, "-", i);
  };
  if (dice->Percent(30)) {
    ++version_;
    wanted_.emplace_back(ns::ReencryptZone{zone, dice->Percent(90)});
  }
  for (uint64_t i = dice->Between(1, 4); i-- > 0;)
    wanted_.emplace_back(
        ns::Create{.path = file(call, i), .client_name = "zone-user", .block_size = 1 << 20});
  (void)setting_.masters->Do<ns::Truth>(ns::Rename{file(dice->Between(0, call), 0), file(0, call)});
  if (dice->Percent(10) && setting_.masters->Do(ns::AllowSnapshots{"/zones"}).ok())
    (void)setting_.masters->Do<ns::NewSnapshot>(ns::CreateSnapshot{"/zones", Concat(call)});
}

void ZoneChore::RunMaster(Process& process, Dice* dice) {
  Pending pending;
  const zones::Kms kms = [&](const zones::KmsRequest& request, auto done) {
    const Micros due =
        setting_.world->now() + (dice->Percent(10) ? dice->Between(0, 8 * kSecond) : 0);
    pending.push_back([this, due, done = std::move(done), response = AnswerAsKms(request, dice)] {
      if (setting_.world->now() < due) return false;
      done(response);
      return true;
    });
  };
  const auto submit = [&](zones::Reencryptor::Request request, zones::KeyBroker::Done done) {
    Submit(process, std::move(request), std::move(done), &pending);
  };
  const PlantedBugs bugs = process.config().bugs;
  zones::KeyBroker broker(
      {.pool_size = 3, .timeout = 5, .refresh = 10, .expiry = 20, .max_waiting = 6, .bugs = bugs},
      kms);
  zones::Reencryptor reencryptor(kms, submit, /*page_files=*/3, bugs);
  constexpr uint64_t kStepsPerTick = 10;
  for (uint64_t run = process.run(), step = 0;
       process.running() && process.run() == run && !setting_.stopping;
       Sleep(kSecond / kStepsPerTick)) {
    if (process.paused()) continue;
    const bool serving = process.status().serving;
    for (auto& deliver : std::exchange(pending, {})) {
      if (!deliver()) pending.push_back(std::move(deliver));
    }
    for (; serving && !wanted_.empty(); wanted_.erase(wanted_.begin())) {
      // The guess is often wrong.
      const bool guesses = std::holds_alternative<ns::Create>(wanted_.front());
      broker.Run(
          {.operation = wanted_.front()}, guesses ? "outer" : "",
          [&](const ns::Command& command, auto done) {
            submit(command.operation, std::move(done));
          },
          [](const node::ClientReply&) {});
    }
    if (++step % kStepsPerTick != 0) continue;
    broker.Tick(serving);
    if (serving) reencryptor.Tick();
    CheckCommitted();
  }
}

void ZoneChore::Submit(Process& process, zones::Reencryptor::Request request,
                       zones::KeyBroker::Done done, Pending* pending) {
  if (!process.running()) return;
  ns::Caller caller = MasterGroup::Superuser();
  caller.address = Concat(kZoneAddress, ++submitted_);
  auto* const operation = std::get_if<ns::Operation>(&request);
  const auto slot = std::make_shared<ReplySlot>();
  setting_.cluster->SubmitLocally(process.id(),
                                  operation != nullptr
                                      ? Call(ns::Command{1, caller, {}, std::move(*operation)})
                                      : ns::ReadRequest{1, caller, std::get<ns::Query>(request)},
                                  ReplySlot::Filling(slot));
  pending->push_back([slot, done = std::move(done)] {
    if (slot->ended)
      done(
          slot->reply.value_or(node::ClientReply{.outcome = node::ClientReply::Outcome::kUnknown}));
    return slot->ended;
  });
}

// The "encrypted" material is the data key itself, and versions sort by their age.
absl::StatusOr<zones::KmsResponse> ZoneChore::AnswerAsKms(const zones::KmsRequest& request,
                                                          Dice* dice) {
  using enum zones::KmsRequest::Kind;
  if (request.kind == kDescribe) return zones::KmsResponse{ns::CipherSuite::kAesCtr};
  if (dice->Percent(15)) return absl::UnavailableError("down");
  if (dice->Percent(3)) return absl::PermissionDeniedError("denied");
  if (request.edeks.size() > 1 && dice->Percent(10))
    return absl::FailedPreconditionError("refused");
  zones::KmsResponse response{.edeks = request.edeks};
  while (request.kind == kGenerate && response.edeks.size() < request.count) {
    const std::string number = absl::StrFormat("%04d%012d", setting_.generation, ++issued_);
    response.edeks.push_back({"dek" + number, number, ""});
  }
  for (ns::Edek& edek : response.edeks)
    edek.version = absl::StrFormat("%s@%04d%04d", request.key_name, setting_.generation, version_);
  if (dice->Percent(10)) std::ranges::reverse(response.edeks);
  return response;
}

void ZoneChore::CheckCommitted() {
  const CommittedHistory& history = setting_.cluster->history();
  while (checked_ < history.last()) {
    for (const CommittedHistory::Command& one : history.at(++checked_).commands) {
      if (!one.command.caller.address.starts_with(kZoneAddress)) continue;
      const ns::Operation& operation = one.command.operation;
      const auto* const create = std::get_if<ns::Create>(&operation);
      if (create != nullptr && create->key && used_ivs_.contains(create->key->edek.iv))
        Violate("zones", Concat(create->path, " gets an EDEK that was used before"));
      if (one.reply.code != ns::Code::kOk) continue;
      if (create != nullptr && create->key) used_ivs_.insert(create->key->edek.iv);
      if (const auto* const start = std::get_if<ns::ReencryptZone>(&operation))
        started_[one.reply.position.packed] = *start;
      if (const auto* const page = std::get_if<ns::ReplaceEdeks>(&operation))
        CheckReplacement(*page);
      const auto* const status = std::get_if<ns::FileStatus>(&one.reply.value);
      if (status == nullptr || !status->in_zone) continue;
      const File& file = files_[status->id] = {create->key->edek, ZoneOfFile(create->path)};
      for (const auto& [position, start] : started_) {
        if (start.path == file.zone && file.edek.version < start.version)
          Violate("zones", Concat(create->path, " gets ", file.edek.version,
                                  " after the start of a re-encryption with ", start.version));
      }
    }
  }
}

void ZoneChore::CheckReplacement(const ns::ReplaceEdeks& page) {
  for (const auto& [id, before, after] : page.files) {
    if (before.material != after.material || before.iv != after.iv)
      Violate("zones", Concat("file ", id, " loses its data key"));
    if (files_.contains(id)) files_[id].edek = after;
    setting_.probes->Hit(Probe::kEdekReplaced);
  }
  if (!page.to.empty() || !started_.contains(page.began)) return;
  const ns::ReencryptZone& start = started_[page.began];
  for (const auto& [id, file] : files_) {
    if (file.zone == start.path && file.edek.version < start.version)
      Violate("zones", Concat("file ", id, " has ", file.edek.version,
                              " after a re-encryption with ", start.version));
  }
}

}  // namespace jfs::sim
