#ifndef SIM_MIRROR_TIER_WRITING_CLUSTER_H_
#define SIM_MIRROR_TIER_WRITING_CLUSTER_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/mirror/uploader.h"
#include "sim/mirror_tier/mirror_process.h"
#include "sim/mirror_tier/outbox_history.h"

namespace jfs::sim {

// A cluster whose leaders run the mirror::Uploader. In place of Raft and a namespace, it has a
// history that the present leader sees at once.
class WritingCluster final : public MirrorCluster {
 public:
  // `writer` describes the leader before the first one. `history` is the state to begin with.
  WritingCluster(MirrorSite* site, mirror::Writer writer, OutboxHistory history);
  ~WritingCluster() override;

  void Elect() override;
  MirrorProcess& leader() override;
  // Commits an entry, unless the cluster still waits for its mirror.
  void Write(uint64_t seed);
  // Begins to build the mirror again. It may replace that of the cluster `replaces`.
  void BeginBackfill(std::string replaces);

  const mirror::Writer& writer() const { return writer_; }
  const OutboxHistory& history() const { return history_; }
  // Returns whether a leader has taken the fence, and has committed that.
  bool admitted() const { return admitted_; }
  // Returns the highest sequence that a leader has called recoverable.
  uint64_t promised() const { return promised_; }
  // Returns that of the present leader.
  mirror::UploadStatus status() const;
  // Returns whether the data table has everything, and the cluster knows that.
  bool IsSynced() const;

 private:
  class Leader;

  void Start();

  MirrorSite* const site_;
  mirror::Writer writer_;
  OutboxHistory history_;
  bool admitted_ = false;
  uint64_t trimmed_;  // the outbox begins after this sequence
  uint64_t promised_ = 0;
  std::vector<std::unique_ptr<Leader>> leaders_;
};

}  // namespace jfs::sim

#endif  // SIM_MIRROR_TIER_WRITING_CLUSTER_H_
