#include <utility>
#include <vector>

#include "core/base/concat.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/operator_tier/file_client.h"

namespace jfs::sim {
namespace {

class CycleActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override {
    // A turn costs as much as a whole run.
    if (!dice->Percent(20)) return;
    cluster.masters.AbandonModel();  // each call would copy all snapshots
    const std::string top = Concat("/cycle", ++turns_);
    root_ = top + "/root";
    directory_ = {root_ + "/d", top + "/d"};
    outside_ = top + "/f";
    file_is_outside_ = false;
    cluster.MakeSnapshottable(root_);
    WriteBlocks(cluster, dice->Between(2, 80));

    std::vector<Move> cycle(dice->Between(2, 4));
    for (Move& move : cycle) move = static_cast<Move>(dice->Between(0, 3));
    for (uint64_t left = dice->Between(1, 400); left > 0; --left) {
      for (const Move move : cycle) cluster.Require(NextCall(move));
    }

    cluster.Require(ns::GetBlockLocations{FilePath()});
    cluster.Require(ns::GetContentSummary{top});
    if (dice->Percent(50)) cluster.Require(ns::Truncate{FilePath(), 0, "cycle"});
    cluster.Require(ns::Delete{FilePath()});
    Sleep(kSecond);  // its blocks are removed in the background
    cluster.DeleteSnapshots(root_);
    cluster.Require(ns::Delete{top, true});
  }

 private:
  enum class Move : uint8_t { kSnapshot, kRenameFile, kRenameDirectory, kSetOwner };

  std::string FilePath() const { return file_is_outside_ ? outside_ : directory_.first + "/f"; }

  void WriteBlocks(const Production& cluster, uint64_t blocks) const {
    FileClient writer(&cluster.site, "cycle");
    ns::Concat join{FilePath(), {}};
    for (uint64_t i = 0; i < blocks; ++i) {
      const std::string path =
          i == 0 ? join.target : join.sources.emplace_back(Concat(join.target, i));
      cluster.Put(&writer, path, path);
    }
    cluster.Require(join);
  }

  ns::Operation NextCall(Move move) {
    const std::string file = FilePath(), name = Concat("n", ++calls_);
    switch (move) {
      case Move::kSnapshot:
        break;
      case Move::kRenameFile:
        file_is_outside_ = !file_is_outside_;
        return ns::Rename2{file, FilePath()};
      case Move::kRenameDirectory:
        std::swap(directory_.first, directory_.second);
        return ns::Rename2{directory_.second, directory_.first};
      case Move::kSetOwner:
        return ns::SetOwner{file, name, name};
    }
    return ns::CreateSnapshot{root_, name};
  }

  uint64_t turns_ = 0, calls_ = 0;
  std::string root_, outside_;
  std::pair<std::string, std::string> directory_;  // where it is, and where it goes next
  bool file_is_outside_ = false;
};

}  // namespace

std::unique_ptr<Actor> MakeCycleActor() { return std::make_unique<CycleActor>(); }

}  // namespace jfs::sim
