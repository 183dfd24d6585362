#include "core/data_node/store/stored_object.h"

#include <string_view>
#include <utility>

#include "absl/functional/function_ref.h"

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/knobs.h"
#include "core/base/status_macros.h"
#include "core/blocks/task_group.h"

namespace jfs::blocks {
namespace {

absl::Status ReadRange(const StoredObject& stored, uint64_t offset, std::string* to) {
  absl::Status status = stored.volume->ReadObject({stored.block, stored.extent.stamp},
                                                  ObjectBytes(stored.extent.bytes()), offset, to);
  if (!status.ok()) stored.volume->NoteFailedRead();
  // The masters know how long the object is.
  if (absl::IsOutOfRange(status)) return absl::DataLossError(status.message());
  // The store has answered wrongly, which says nothing about the object.
  return absl::IsDataLoss(status) ? absl::UnavailableError(status.message()) : status;
}

// Runs two reads, concurrently unless `env` is null. An error of the first one takes precedence.
absl::Status ReadBoth(Env* env, absl::FunctionRef<absl::Status()> first,
                      absl::FunctionRef<absl::Status()> second) {
  if (env == nullptr) {
    JFS_RETURN_IF_ERROR(first());
    return second();
  }
  absl::Status status;
  TaskGroup requests(env);
  requests.Run([&] { status = first(); });
  const absl::Status other = second();
  requests.Join();
  status.Update(other);
  return status;
}

// Fills all of *sums from `offset` on, with one request that runs to the end of the object.
absl::StatusOr<Footer> ReadWithFooter(const StoredObject& stored, uint64_t offset,
                                      std::string* sums) {
  const size_t wanted = sums->size();
  sums->resize(ObjectBytes(stored.extent.bytes()) - offset);
  JFS_RETURN_IF_ERROR(ReadRange(stored, offset, sums));
  absl::StatusOr<Footer> footer =
      stored.MatchFooter(std::string_view(*sums).substr(sums->size() - kFooterBytes));
  sums->resize(wanted);
  return footer;
}

// Fills all of *sums from the chunk at `begin` on. Every read of checksums includes the footer,
// which ties them, and so the data, to the extent.
absl::Status ReadSumsAt(Env* env, const StoredObject& stored, uint64_t begin, std::string* sums) {
  const uint64_t offset = stored.extent.bytes() + begin / kChunkBytes * kSumBytes;
  const uint64_t wanted = sums->size(), rest = ObjectBytes(stored.extent.bytes()) - offset;
  // Reading so much in vain is cheaper than another request.
  if (!Exceeds(Knob::kSkippedSumBytes, rest - wanted))
    return ReadWithFooter(stored, offset, sums).status();
  return ReadBoth(
      env, [&] { return stored.VerifyFooter().status(); },
      [&] { return ReadRange(stored, offset, sums); });
}

}  // namespace

CacheKey StoredObject::key() const {
  return {TagOf(volume->id()), block, extent.stamp, extent.bytes(), extent.crc32c};
}

absl::Status StoredObject::VerifySize() const {
  const uint64_t expected = ObjectBytes(extent.bytes());
  JFS_ASSIGN_OR_RETURN(const uint64_t size, volume->SizeOfObject({block, extent.stamp}, expected));
  if (size == expected) return absl::OkStatus();
  return absl::DataLossError(Concat("it has ", size, " bytes instead of ", expected));
}

absl::StatusOr<Footer> StoredObject::VerifyFooter() const {
  std::string footer(kFooterBytes, '\0');
  JFS_RETURN_IF_ERROR(ReadRange(*this, ObjectBytes(extent.bytes()) - kFooterBytes, &footer));
  return MatchFooter(footer);
}

absl::StatusOr<Footer> StoredObject::MatchFooter(std::string_view bytes) const {
  const std::optional<Footer> footer = DecodeFooter(bytes);
  if (!footer || footer->id.block != block || footer->extent() != extent) {
    return absl::DataLossError("its footer is not that of the object that was stored");
  }
  return *footer;
}

absl::StatusOr<Footer> StoredObject::ReadTrailer(std::string* sums) const {
  sums->resize(ObjectBytes(extent.bytes()) - extent.bytes() - kFooterBytes);
  JFS_ASSIGN_OR_RETURN(Footer footer, ReadWithFooter(*this, extent.bytes(), sums));
  if (Crc32c(*sums) == footer.sums_crc32c) return footer;
  return absl::DataLossError("its checksums are not those that were stored");
}

absl::Status StoredObject::ReadSums(uint64_t chunks, std::string* sums) const {
  sums->resize(chunks * kSumBytes);
  return chunks == 0 ? absl::OkStatus() : ReadSumsAt(nullptr, *this, 0, sums);
}

absl::Status StoredObject::ReadChunks(Env* env, uint64_t begin, uint64_t end, Chunks* out,
                                      SharedSums* shared) const {
  out->verified = false;
  out->sums.resize(ChunksOf(end - begin) * kSumBytes);
  if (begin == 0 && end == extent.bytes()) {
    out->data.resize(ObjectBytes(end));
    JFS_RETURN_IF_ERROR(ReadRange(*this, 0, &out->data));
    JFS_RETURN_IF_ERROR(
        MatchFooter(std::string_view(out->data).substr(end + out->sums.size())).status());
    out->sums.assign(out->data, end, out->sums.size());
    out->data.resize(end);
    return absl::OkStatus();
  }
  const auto read_sums = [&] {
    return shared != nullptr ? shared->Read(*this, begin, &out->sums)
                             : ReadSumsAt(env, *this, begin, &out->sums);
  };
  out->data.resize(end - begin);
  return ReadBoth(env, read_sums, [&] { return ReadRange(*this, begin, &out->data); });
}

bool SharedSums::Covers(uint64_t begin, uint64_t end) const {
  const MonitorLock lock(*monitor_);
  return begin_ <= begin && end <= end_ && (!sums_.has_value() || sums_->ok());
}

bool SharedSums::IsInFlight() const {
  const MonitorLock lock(*monitor_);
  return requested_ && !sums_.has_value();
}

absl::Status SharedSums::Read(const StoredObject& stored, uint64_t begin, std::string* sums) {
  const bool whole = begin_ == 0 && end_ == stored.extent.bytes();
  {
    const MonitorLock lock(*monitor_);
    if (!std::exchange(requested_, true)) {
      monitor_->Unlock();
      std::string all(ChunksOf(end_ - begin_) * kSumBytes, '\0');
      const absl::Status read =
          whole ? stored.ReadTrailer(&all).status() : ReadSumsAt(env_, stored, begin_, &all);
      monitor_->Lock();
      sums_ = read.ok() ? absl::StatusOr<std::string>(std::move(all)) : read;
      monitor_->NotifyAll();
    }
    lock.Await([this] { return sums_.has_value(); });
  }
  // One corrupt checksum must not cost the other chunks.
  if (whole && absl::IsDataLoss(sums_->status())) return ReadSumsAt(env_, stored, begin, sums);
  JFS_RETURN_IF_ERROR(sums_->status());
  sums->assign(**sums_, (begin - begin_) / kChunkBytes * kSumBytes, sums->size());
  return absl::OkStatus();
}

}  // namespace jfs::blocks
