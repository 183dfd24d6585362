#include "cli/admin/mirror_comparison.h"

#include <deque>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

#include "core/base/hash.h"
#include "core/base/status_macros.h"
#include "core/mirror/image.h"
#include "core/mirror/position.h"

namespace jfs::cli {
namespace {

using mirror::Fence;
using mirror::Image;
using RowPage = MirrorSources::Page;

constexpr Duration kPause = 100 * kMillisecond;

// Returns a short form of a value, by which both sides are compared: its hash and length. It fits
// into a string without allocated memory.
std::string Digest(uint64_t hash, uint64_t bytes) {
  std::string out;
  for (int i = 0; i < 8; ++i) out += static_cast<char>(hash >> (8 * i));
  for (int i = 0; i < 4; ++i) out += static_cast<char>(bytes >> (8 * i));
  return out;
}
std::string DigestOf(std::string_view value) { return Digest(Hash64(value), value.size()); }

struct PendingPage {
  std::string after;  // the page begins after this key
  RowPage page;
};

// One attempt to compare.
class Comparison {
 public:
  Comparison(const ComparisonLimits& limits, MirrorSources* sources,
             const std::function<void(const MirrorDifference&)>& report)
      : limits_(limits), sources_(*sources), report_(report) {}

  // Runs the comparison. Aborted means that journal rows were deleted before they were read.
  absl::StatusOr<MirrorComparison> Run() {
    JFS_ASSIGN_OR_RETURN(const Fence fence, ReadFence());
    image_.emplace(fence, &DigestOf);
    JFS_RETURN_IF_ERROR(ReadData(fence));
    JFS_RETURN_IF_ERROR(CompareState());
    return result_;
  }
  // If differences were reported, the comparison cannot start again.
  bool reported() const { return result_.missing + result_.extra + result_.different > 0; }

 private:
  absl::StatusOr<Fence> ReadFence() {
    JFS_ASSIGN_OR_RETURN(Fence fence, sources_.inspector().ReadFence());
    if (fence.filling.has_value()) {
      return absl::UnavailableError(
          "a backfill builds the mirror just now: compare when nameraft master status --detail "
          "says "
          "mirror=on");
    }
    return fence;
  }

  absl::Status ReadData(const Fence& fence) {
    const absl::Status read =
        sources_.inspector().ScanBase(fence, [&](std::vector<mirror::DataRow> rows) {
          for (mirror::DataRow& row : rows) image_->AddData(std::move(row));
          return FollowJournal();
        });
    JFS_RETURN_IF_ERROR(read);
    return FollowJournal();
  }

  // Reads the journal up to its present end.
  absl::Status FollowJournal() {
    JFS_ASSIGN_OR_RETURN(const Fence fence, ReadFence());
    lineage_ = fence.lineage;
    absl::Status read = sources_.inspector().ScanJournal(
        fence, image_->next(), [&](const mirror::JournalRun& run) { return image_->AddRun(run); });
    if (read.ok()) read = image_->Check(fence);
    if (!absl::IsDataLoss(read)) return read;
    // Rows that were applied meanwhile may be deleted.
    JFS_ASSIGN_OR_RETURN(const Fence now, ReadFence());
    if (now.checkpoint >= image_->next()) {
      return absl::AbortedError("the journal was deleted faster than it could be read");
    }
    return read;
  }

  absl::Status CompareState() {
    std::deque<PendingPage> pending;
    std::string after;
    bool more = true;
    Duration progressed = sources_.Pause(0);
    while (more || !pending.empty()) {
      if (more && pending.size() < limits_.pages_ahead) {
        JFS_ASSIGN_OR_RETURN(RowPage page, sources_.Rows(after));
        const bool last = !page.more() || page.rows_size() == 0;
        const std::string end = last ? "" : page.rows(page.rows_size() - 1).key();
        pending.push_back({after, std::move(page)});
        after = end;
        more = !last;
      }
      const bool waits = SequenceOf(pending.front()) > image_->end();
      if (waits) {
        const uint64_t end = image_->end();
        JFS_RETURN_IF_ERROR(FollowJournal());
        const Duration now =
            sources_.Pause(more && pending.size() < limits_.pages_ahead ? 0 : kPause);
        if (image_->end() > end) progressed = now;
        if (now > progressed + limits_.timeout) {
          return absl::UnavailableError(absl::StrCat(
              "the mirror stays at ", lineage_, ":", image_->end(), " while the masters are at ",
              mirror::PositionText(pending.front().page.position()),
              "; see nameraft master status --explain"));
        }
      }
      while (!pending.empty() && SequenceOf(pending.front()) <= image_->end()) {
        const bool last = !more && pending.size() == 1;
        JFS_RETURN_IF_ERROR(ComparePage(pending.front(), last));
        pending.pop_front();
        progressed = sources_.Pause(0);
      }
    }
    return absl::OkStatus();
  }

  static uint64_t SequenceOf(const PendingPage& pending) {
    return mirror::SequenceOf(pending.page.position());
  }

  absl::Status ComparePage(const PendingPage& pending, bool last) {
    const RowPage& page = pending.page;
    const uint64_t position = page.position();
    const uint64_t sequence = SequenceOf(pending);
    if (mirror::LineageOf(position) != lineage_ || sequence < image_->begin()) {
      return absl::FailedPreconditionError(absl::StrCat(
          "the masters are at ", mirror::PositionText(position),
          " and the mirror was applied up to ", lineage_, ":", image_->begin(),
          ": this is not the mirror of these masters. The configuration may name another instance, "
          "or another cluster may have taken the mirror over"));
    }
    if (result_.first_position == 0) result_.first_position = position;
    result_.last_position = position;
    std::optional<std::string_view> until;
    if (!last) until = page.rows(page.rows_size() - 1).key();
    int at = 0;
    const auto differs = [&](MirrorDifference::Kind kind, const std::string& key) {
      if (kind == MirrorDifference::Kind::kMissing) ++result_.missing;
      if (kind == MirrorDifference::Kind::kExtra) ++result_.extra;
      if (kind == MirrorDifference::Kind::kDifferent) ++result_.different;
      report_({kind, key, position});
    };
    image_->ForEachKey(pending.after, until, [&](const std::string& key) {
      for (; at < page.rows_size() && page.rows(at).key() < key; ++at) {
        differs(MirrorDifference::Kind::kMissing, page.rows(at).key());
      }
      const bool in_state = at < page.rows_size() && page.rows(at).key() == key;
      const std::optional<std::string> mirrored = image_->At(key, sequence);
      if (in_state && !mirrored.has_value()) {
        differs(MirrorDifference::Kind::kMissing, key);
      } else if (!in_state && mirrored.has_value()) {
        differs(MirrorDifference::Kind::kExtra, key);
      } else if (in_state &&
                 *mirrored != Digest(page.rows(at).valuehash(), page.rows(at).valuebytes())) {
        differs(MirrorDifference::Kind::kDifferent, key);
      }
      if (in_state) ++at;
    });
    for (; at < page.rows_size(); ++at) {
      differs(MirrorDifference::Kind::kMissing, page.rows(at).key());
    }
    result_.rows += static_cast<uint64_t>(page.rows_size());
    return absl::OkStatus();
  }

  const ComparisonLimits& limits_;
  MirrorSources& sources_;
  const std::function<void(const MirrorDifference&)>& report_;
  std::optional<Image> image_;
  uint64_t lineage_ = 0;  // of the fence
  MirrorComparison result_;
};

}  // namespace

absl::StatusOr<MirrorComparison> CompareMirror(
    const ComparisonLimits& limits, MirrorSources* sources,
    const std::function<void(const MirrorDifference&)>& report) {
  for (int attempt = 1;; ++attempt) {
    Comparison comparison(limits, sources, report);
    absl::StatusOr<MirrorComparison> result = comparison.Run();
    if (result.ok() || !absl::IsAborted(result.status())) return result;
    if (attempt >= limits.attempts || comparison.reported()) return result;
  }
}

}  // namespace jfs::cli
