#ifndef TESTS_MIRROR_UPLOAD_WORLD_H_
#define TESTS_MIRROR_UPLOAD_WORLD_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/planted_bug.h"
#include "core/base/random.h"
#include "core/mirror/fence.h"
#include "core/mirror/tablestore/rows/run_reader.h"
#include "core/mirror/tablestore/tablestore.h"
#include "core/mirror/uploader.h"
#include "tests/mirror/virtual_service.h"
#include "tests/mirror/written_mirror.h"

// A cluster with only the parts that an uploader needs: a growing history, leaders that come and
// go, and a Tablestore with faults.
namespace jfs::mirror {

struct UploadWorldOptions {
  uint64_t seed = 1;
  UploadLimits limits;
  ots_mock::EngineOptions engine;
  uint64_t keys = 40;
  PlantedBugs bugs;
};

// A leader with its uploader. After it is replaced, its state no longer grows, but it may still act
// as the leader.
class Leader {
 public:
  Leader(uint64_t number, const UploadLimits& limits, Writer writer, PlantedBugs bugs)
      : number_(number),
        writer_(writer),
        uploader_(std::make_unique<Uploader>(InTablestore(), limits, std::move(writer), bugs)) {}

  UploadStatus status() const { return uploader_->status(); }
  const Writer& writer() const { return writer_; }
  const std::vector<std::string>& notes() const { return notes_; }
  bool admitted() const { return admitted_; }

 private:
  friend class UploadWorld;
  const uint64_t number_;
  const Writer writer_;
  std::unique_ptr<Uploader> uploader_;
  std::optional<size_t> frozen_;  // number of history entries that it has; unset: all
  uint64_t trimmed_ = 0;          // its outbox begins after this sequence
  bool dead_ = false;
  Micros paused_until_ = Micros(0);
  std::vector<CallEnded> ended_;
  uint64_t wake_ = 0;  // number of the last requested wake-up
  uint64_t calls_ = 0;
  bool admitted_ = false;
  std::vector<std::string> notes_;
};

class UploadWorld {
 public:
  explicit UploadWorld(const UploadWorldOptions& options);

  VirtualService& service() { return service_; }
  History& history() { return history_; }

  // Adds a leader with its own term. The previous leader stays unchanged.
  Leader* Elect(Writer writer);
  // Adds a leader of cluster "c1", lineage 1, with the next term.
  Leader* Elect() { return Elect({.cluster = "c1", .lineage = 1, .term = ++term_}); }
  // Replaces the leader: its state no longer changes.
  void Depose(Leader* leader);
  void Kill(Leader* leader) { leader->dead_ = true; }
  void Pause(Leader* leader, Duration duration);

  // Adds an entry to the history.
  void Grow(uint64_t changes);
  void RunFor(Duration duration) { service_.RunUntil(service_.now() + duration); }

  // Checks that the mirror can be read, is a prefix of the history, and has not gone back. Returns
  // what is wrong, or an empty text.
  std::string Check();
  std::optional<Fence> fence();
  std::vector<DataRow> data(uint64_t copy = 1);
  size_t journal_rows();

  // Counts the events that these tests need.
  struct Counts {
    uint64_t transactions = 0, progress_reports = 0;
  };
  const Counts& counts() const { return counts_; }

 private:
  void Step(Leader* leader);
  void Note(std::string violation) {
    if (violation_.empty()) violation_ = std::move(violation);
  }
  std::string CheckRows(const Fence& fence);
  Leader* leader() { return leaders_.back().get(); }

  const UploadWorldOptions options_;
  VirtualService service_;
  History history_;
  Random random_;
  uint64_t term_ = 0;
  std::vector<std::unique_ptr<Leader>> leaders_;
  // The replicated progress: everything up to this sequence is mirrored.
  uint64_t replicated_ = 0;
  std::optional<Fence> seen_;
  std::string violation_;
  Counts counts_;
};

}  // namespace jfs::mirror

#endif  // TESTS_MIRROR_UPLOAD_WORLD_H_
