#include "sim/namespace_tier/state_drill.h"

#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/base/status_macros.h"
#include "core/ns/api/codec.h"
#include "core/ns/recovery/fsck.h"
#include "core/ns/recovery/recount.h"
#include "core/ns/rows/index_rows.h"
#include "core/ns/tables/index_builder.h"
#include "sim/model/text.h"
#include "sim/namespace_tier/bad_state.h"
#include "sim/namespace_tier/call_generator.h"
#include "sim/namespace_tier/hostile_calls.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// A store whose reads go through a view of it.
class ViewedStore final : public kv::StateStore {
 public:
  ViewedStore(const kv::View* view, kv::StateStore* store) : view_(*view), store_(*store) {}

  absl::Status Get(std::string_view key, std::string* value, bool* found) const override {
    return view_.Get(key, value, found);
  }
  std::unique_ptr<kv::Iterator> Scan(std::string_view lower,
                                     std::string_view upper) const override {
    return view_.Scan(lower, upper);
  }
  absl::Status Write(const kv::WriteBatch& batch) override { return store_.Write(batch); }

 private:
  const kv::View& view_;
  kv::StateStore& store_;
};

// Appends commands that remove the usual trees of the generator.
ns::CommandBatch WithDeletions(ns::CommandBatch batch) {
  for (const char* const path : {"/a", "/b", "/c", "/d", "/e", "/f"})
    batch.commands.push_back({1, model::CallGenerator::Superuser(), {}, ns::Delete{path, true}});
  batch.commands.push_back({.operation = ns::FinishDeletes{1000}});
  return batch;
}

}  // namespace

absl::StatusOr<std::string> Recount(const kv::View& view, uint64_t rows_per_step) {
  ns::Recount recount;
  for (bool done = false; !done;) {
    JFS_ASSIGN_OR_RETURN(done, recount.Step(view, rows_per_step));
  }
  return recount.problem();
}

std::unique_ptr<ns::Namespace> StateDrill::Open() const {
  return ns::Namespace::Open(rows_, bugs_).value();
}

absl::Status StateDrill::TryEntry(const kv::View& opened_from, const kv::View& view,
                                  const ns::CommandBatch& batch, kv::WriteBatch* changes) const {
  JFS_ASSIGN_OR_RETURN(const auto state, ns::Namespace::Open(opened_from, bugs_));
  kv::WriteBatch dropped;
  std::vector<ns::Reply> replies;
  return state->Apply(view, index_ + 1, ns::EncodeCommandBatch(batch),
                      changes != nullptr ? changes : &dropped, &replies);
}

void StateDrill::FailReads(const ns::ReadRequest& read) const {
  FailEachRead(rows_, model::TextOf(read), random_, [&](const kv::View& view) {
    ns::Reply reply;
    return Open()->Read(view, read, &reply);
  });
}

void StateDrill::FailReads(const ns::CommandBatch& batch) const {
  // The deletions scan rows that the same entry has written.
  const ns::CommandBatch entry = random_->Chance(1, 4) ? WithDeletions(batch) : batch;
  FailEachRead(rows_, "the entry of " + model::TextOf(batch.commands.front()), random_,
               [&](const kv::View& view) { return TryEntry(rows_, view, entry); });
}

void StateDrill::FailReadsOfTools() const {
  FailEachRead(rows_, "a start", random_,
               [&](const kv::View& view) { return ns::Namespace::Open(view, bugs_).status(); });
  FailEachRead(rows_, "a recount", random_,
               [](const kv::View& view) { return Recount(view, 1000).status(); });
  FailEachRead(rows_, "fsck", random_,
               [](const kv::View& view) { return ns::Fsck(view).status(); });
  if (!random_->Chance(1, 4)) return;
  FailReadsOfIndexing();
  KindSampler sampler(random_);
  AskEverything(*Open(), rows_, "/.snapshot", random_, [&](const ns::ReadRequest& read) {
    if (sampler.Takes(read.query.index())) FailReads(read);
  }).IgnoreError();
}

void StateDrill::FailReadsOfIndexing() const {
  kv::MemoryStore::Map stale = rows_.contents();
  if (stale.erase(std::string(ns::kSummaryKey)) == 0) return;
  kv::MemoryStore copy;
  FailEachRead(copy, "building the indexes", random_, [&](const kv::View& view) {
    copy = kv::MemoryStore(stale);
    ViewedStore store(&view, &copy);
    return ns::EnsureIndexes(&store, [](uint64_t) { return absl::OkStatus(); });
  });
}

void StateDrill::Corrupt(const ns::CommandBatch& batch, const ns::ReadRequest& read) const {
  kv::MemoryStore::Map rows = rows_.contents();
  const std::string what = CorruptOneRow(random_, &rows);
  if (what.empty()) return;
  if (world_->tracing()) world_->Trace("!n1", "in a copy, " + what);
  kv::MemoryStore store(std::move(rows));
  // The rows of a recovery that loads need not fit together yet.
  if (ns::Fsck(store).value().empty() && Open()->recovery().state != ns::RecoveryState::kLoading)
    Violate("corruption", "fsck does not notice that " + what);
  (void)Recount(store, 1000);
  if (random_->Chance(1, 8)) {
    store.Exchange({.key = ns::kSummaryKey});
    if (!ns::EnsureIndexes(&store).ok()) return;
  }
  const auto state = ns::Namespace::Open(store, bugs_);
  if (!state.ok()) return;
  try {
    ns::Reply reply;
    (void)(*state)->Read(store, read, &reply);
    (void)TryEntry(store, store, batch);
    if (!random_->Chance(1, 3)) return;
    (void)AskEverything(**state, store, "relative", random_);
    (void)TryEntry(store, store, WithDeletions({}));
  } catch (const CheckFailed&) {
    return;
  }
}

void StateDrill::ExpectHarmless(const ns::CommandBatch& batch, const std::string& what) const {
  kv::MemoryStore copy(rows_.contents());
  kv::WriteBatch changes;
  const absl::Status applied = TryEntry(copy, copy, batch, &changes);
  if (!applied.ok()) Violate("apply", what + ": " + applied.ToString());
  (void)copy.Write(changes);
  const std::vector<std::string> findings = ns::Fsck(copy).value();
  if (!findings.empty()) Violate("fsck", "after " + what + ": " + findings.front());
}

}  // namespace jfs::sim
