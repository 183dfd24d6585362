#include "core/mirror/bucket/space_reserve.h"

#include <algorithm>
#include <bit>
#include <string>
#include <utility>
#include <vector>

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/random.h"
#include "core/mirror/bucket/layout.h"

namespace jfs::mirror {
namespace {

constexpr uint64_t kFirstPieceBytes = 128 << 10, kLeastPieces = 2, kMostPieces = 8;
constexpr uint64_t kFilesOfLeastPieces = 4096;
// The pieces for pending objects have the numbers from kMostPieces on, and the same sizes.
constexpr uint64_t kAllPieces = 2 * kMostPieces;
constexpr Duration kReservePause = 30 * kSecond, kShortageTime = 600 * kSecond;

std::string PieceName(uint64_t piece) { return Concat(kReserveFolder, piece); }

uint64_t PieceBytes(uint64_t piece) { return kFirstPieceBytes << piece % kMostPieces; }

// Some stores compress.
std::string PieceBody(uint64_t piece) {
  std::string body;
  Encoder out(&body);
  while (body.size() < PieceBytes(piece)) out.U64(Mix64(body.size() + piece));
  return body;
}

}  // namespace

void SpaceReserve::Observe(Micros now, const ObjectOutcome& outcome) {
  if (!outcome.full) return;
  full_ = true;
  if (now >= short_until_) short_since_ = now;
  short_until_ = now + kShortageTime;
}

std::optional<ObjectRequest> SpaceReserve::Next(const Situation& situation) {
  if (situation.now >= short_until_) full_ = false;
  peak_backlog_bytes_ = std::max(peak_backlog_bytes_, situation.object_backlog_bytes);
  if (pending_.has_value() || situation.now < not_before_) return std::nullopt;
  std::optional<ObjectRequest> request = Choose(situation);
  if (request.has_value()) pending_ = request->kind;
  return request;
}

std::optional<ObjectRequest> SpaceReserve::Choose(const Situation& situation) const {
  if (!full_ && (!situation.has_fence || situation.now < short_until_)) return std::nullopt;
  if (!pieces_.has_value()) return ListObjects(kReserveFolder, "", 1000);
  if (full_) {
    std::vector<std::string> for_objects;
    for (auto at = pieces_->lower_bound(kMostPieces); at != pieces_->end(); ++at)
      for_objects.push_back(PieceName(*at));
    if (!for_objects.empty()) return DeleteObjects(std::move(for_objects));
    if (pieces_->empty() || !situation.has_garbage) return std::nullopt;
    const uint64_t piece = *pieces_->begin();
    const Duration wait = 2 * situation.retention * (piece + 1) / (*pieces_->rbegin() + 1);
    if (situation.now < short_since_ + wait) return std::nullopt;
    return DeleteObjects({PieceName(piece)});
  }
  const uint64_t wanted = kLeastPieces + std::bit_width(situation.files / kFilesOfLeastPieces);
  for (uint64_t piece = 0; piece < std::min(wanted, kMostPieces); ++piece) {
    if (!pieces_->contains(piece)) return CreateObject(PieceName(piece), PieceBody(piece));
  }
  // With room for the backlog to double before the next piece is there.
  for (uint64_t piece = kMostPieces, bytes = 0;
       piece < kAllPieces && bytes < 2 * peak_backlog_bytes_; bytes += PieceBytes(piece++)) {
    if (!pieces_->contains(piece)) return CreateObject(PieceName(piece), PieceBody(piece));
  }
  return std::nullopt;
}

void SpaceReserve::OnResponse(Micros now, const ObjectOutcome& outcome) {
  const std::optional<ObjectRequest::Kind> kind = std::exchange(pending_, std::nullopt);
  pieces_.reset();
  if (kind == ObjectRequest::Kind::kDelete) full_ = false;
  // After a deletion, the uploader gets time to use the room.
  if (!outcome.done() || kind == ObjectRequest::Kind::kDelete) not_before_ = now + kReservePause;
  if (!outcome.done() || kind != ObjectRequest::Kind::kList) return;
  pieces_.emplace();
  for (uint64_t piece = 0; piece < kAllPieces; ++piece) {
    if (std::ranges::count(outcome.listed, PieceName(piece), &ListedObject::name) > 0)
      pieces_->insert(piece);
  }
}

}  // namespace jfs::mirror
