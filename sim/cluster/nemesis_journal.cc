// The faults of masters whose log is in Tablestore.

#include "sim/cluster/nemesis.h"

namespace jfs::sim {

void Nemesis::StrikeJournalCluster() {
  StrikeWholeCluster();
  const Ratio rate = cluster_->config().nemesis_rate;
  if (Strikes(FaultKind::kLastDisk, 0, rate)) {
    // Not only at the moments of the rounds, which are those of all other faults.
    world_->After(Length(FaultKind::kLastDisk, 0, 0, kSecond), [this] {
      if (!world_->frozen() && !stopped_) LoseAllDisks();
    });
  }
  for (const NodeId node : cluster_->nodes()) {
    StrikeNode(node);
    StrikeReplica(node);
  }
}

void Nemesis::CopyAllDisks() {
  Trace(NodeId(), "all disks are copied");
  for (const NodeId node : cluster_->nodes()) {
    cluster_->Crash(node, kSecond);
    cluster_->process(node).CopyDisks();
  }
}

void Nemesis::LoseAllDisks(bool put_copies_back) {
  Trace(NodeId(), "all disks lost");
  probes_->Hit(Probe::kAllDisksLost);
  for (const NodeId node : cluster_->nodes()) {
    cluster_->Crash(node, Length(FaultKind::kLastDisk, node.value, kMillisecond, 4 * kSecond));
    cluster_->process(node).LoseDisks(DisksLost::kBoth);
    if (put_copies_back) cluster_->process(node).PutCopyBack();
  }
}

void Nemesis::StrikeReplica(NodeId node) {
  const Ratio rate = cluster_->config().nemesis_rate;
  const uint64_t who = node.value;
  Process& process = cluster_->process(node);
  if (Strikes(FaultKind::kNetPartition, who, rate)) {
    const Duration length = Length(FaultKind::kNetPartition, who, kSecond, 25 * kSecond);
    Trace(node, "cut off from Tablestore");
    cluster_->CutTablestore(node, world_->now() + length);
    probes_->Hit(Probe::kCutFromTablestore);
  }
  if (Strikes(FaultKind::kStateRot, who, rate) &&
      process.state().Rot(DecisionKey::Of(round_, who))) {
    Trace(node, "the state rots");
    probes_->Hit(Probe::kStatesRotten);
  }
  const Duration down = Length(FaultKind::kDiskLost, who, 50 * kMillisecond, 3 * kSecond);
  if (Strikes(FaultKind::kOldCopy, who, rate)) {
    cluster_->Crash(node, down);
    Trace(node, process.has_copy() ? "an old copy of the disk is put back" : "the disk is copied");
    if (process.has_copy()) {
      process.PutCopyBack();
      probes_->Hit(Probe::kCopiesPutBack);
    } else {
      process.CopyDisks();
    }
  }
  if (Strikes(FaultKind::kDiskLost, who, rate)) {
    Trace(node, "disks lost");
    cluster_->Crash(node, down);
    process.LoseDisks(DisksLost::kBoth);
    probes_->Hit(Probe::kDisksLost);
  }
}

}  // namespace jfs::sim
