#include "core/blocks/block_writer.h"

#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/blocks/local_block.h"

namespace jfs::blocks {
namespace {

std::string TextOf(PacketError error, const Packet& packet, const OpenBlock& block) {
  switch (error) {
    case PacketError::kWrongSums:
      return absl::StrCat("packet ", packet.sequence, " arrived with wrong checksums");
    case PacketError::kGap:
      return absl::StrCat("packet ", packet.sequence, " begins at ", packet.offset,
                          ", but the block has only ", block.bytes, " bytes");
    case PacketError::kTooLarge:
      return absl::StrCat("the block has more than ", kMaxBlockBytes, " bytes");
    case PacketError::kNone:
      break;
  }
  return "";
}

}  // namespace

BlockWriter::BlockWriter(const OpenBlock& block, const SumFormat& sums, Ending ending,
                         bool has_next, PlantedBugs bugs, Whims whims)
    : block_(block), sums_(sums), ending_(ending), has_next_(has_next), bugs_(bugs), whims_(whims) {
  if (has_packets()) return;
  if (ending == Ending::kKept) {
    step_ = AwaitStored{};
  } else {
    Store();
  }
}

void BlockWriter::OnPacket(const Packet& packet) {
  CHECK(std::holds_alternative<AwaitPacket>(step_));
  packet_ = packet;
  if (whims_.Draw(Whim::kNeedlessSync, block_.id + block_.bytes)) packet_.sync = true;
  const uint64_t offset = block_.bytes;
  Addition addition;
  const PacketError error = AddPacket(sums_, packet, &block_, &addition, bugs_);
  if (error != PacketError::kNone) {
    error_ = TextOf(error, packet, block_);
    const bool wrong = error == PacketError::kWrongSums;
    return Answer(wrong ? Acknowledge::Result::kWrongSums : Acknowledge::Result::kFailed);
  }
  if (addition.data.empty()) return AfterData();
  step_ = WriteLocally{offset, std::move(addition)};
}

void BlockWriter::AfterData() {
  if (packet_.sync && !bugs_.Has(PlantedBug::kD09AckBeforeSync)) {
    step_ = SyncLocally{SyncMarkOffset(block_), EncodeSyncMark(block_)};
  } else if (packet_.last && ending_ != Ending::kElsewhere &&
             !bugs_.Has(PlantedBug::kD02AckBeforeStored)) {
    Store();
  } else {
    Answer(Acknowledge::Result::kOk);
  }
}

void BlockWriter::Store() {
  if (block_.bytes == 0) return Report({});
  step_ = TakeStamp{};
  if (bugs_.Has(PlantedBug::kD05StampReused)) OnStamp(block_.generation_stamp);
}

void BlockWriter::OnStamp(uint64_t stamp) {
  CHECK(std::holds_alternative<TakeStamp>(step_));
  step_ = StoreObject{FooterOf(block_, stamp)};
}

void BlockWriter::Report(const ns::Object& object) {
  if (ending_ == Ending::kByRecovery) {
    step_ = ReportBlock{
        ns::EndBlockRecovery{block_.file_id, block_.id, object, "", block_.generation_stamp}};
  } else {
    step_ = ReportBlock{ns::StoreBlock{block_.file_id, block_.id, block_.generation_stamp, object}};
  }
}

void BlockWriter::Answer(Acknowledge::Result result) {
  answer_ = {packet_.sequence, result};
  if (has_next_ && !bugs_.Has(PlantedBug::kD15OneAckIsEnough)) {
    step_ = AwaitNext{packet_.sequence};
  } else {
    step_ = answer_;
  }
}

void BlockWriter::AfterLastPacket() {
  if (ending_ == Ending::kElsewhere) {
    if (bugs_.Has(PlantedBug::kD03CopyDroppedEarly)) return End(true, "");
    step_ = AwaitStored{};
  } else if (!stored_ && bugs_.Has(PlantedBug::kD02AckBeforeStored)) {
    ending_ = Ending::kAtOnce;
    Store();
  } else {
    End(stored_, "");
  }
}

void BlockWriter::End(bool stored, std::string error) {
  step_ = EndWrite{stored, std::move(error)};
}

void BlockWriter::OnDone() {
  if (std::holds_alternative<WriteLocally>(step_)) return AfterData();
  if (std::holds_alternative<SyncLocally>(step_)) {
    packet_.sync = false;
    block_.second_mark_next = !block_.second_mark_next;
    return AfterData();
  }
  if (const auto* store = std::get_if<StoreObject>(&step_)) {
    const Footer& footer = store->footer;
    return Report({block_.volume, footer.id.stamp, footer.bytes, footer.crc32c});
  }
  if (std::holds_alternative<ReportBlock>(step_)) {
    stored_ = true;
    if (!has_packets()) return End(true, "");
    return Answer(Acknowledge::Result::kOk);
  }
  if (std::holds_alternative<AwaitNext>(step_)) {
    step_ = answer_;
    return;
  }
  if (std::holds_alternative<AwaitStored>(step_)) return End(true, "");
  const auto* answer = std::get_if<Acknowledge>(&step_);
  CHECK(answer != nullptr) << "step " << step_.index() << " cannot be done";
  const bool drop = packet_.last && bugs_.Has(PlantedBug::kD28FailureDropsCopy);
  if (answer->result != Acknowledge::Result::kOk) return End(drop, std::move(error_));
  if (packet_.last) return AfterLastPacket();
  step_ = AwaitPacket{};
}

void BlockWriter::OnFailed(std::string error) {
  CHECK(!std::holds_alternative<AwaitPacket>(step_) && !std::holds_alternative<AwaitNext>(step_) &&
        !std::holds_alternative<EndWrite>(step_));
  if (std::holds_alternative<StoreObject>(step_) && bugs_.Has(PlantedBug::kD23FailedUploadCounts)) {
    return OnDone();
  }
  // An answer that cannot be sent needs no other answer.
  const bool answered =
      std::holds_alternative<Acknowledge>(step_) || std::holds_alternative<AwaitStored>(step_);
  if (answered || !has_packets()) return End(stored_, std::move(error));
  error_ = std::move(error);
  Answer(Acknowledge::Result::kFailed);
}

void BlockWriter::OnStopped(std::string reason) { End(stored_, std::move(reason)); }

BlockWriter::Ending EndingOf(const WritePlan& plan, bool forwarded) {
  using Ending = BlockWriter::Ending;
  if (plan.kind == WritePlan::Kind::kFinish) return forwarded ? Ending::kKept : Ending::kAtOnce;
  return forwarded ? Ending::kElsewhere : Ending::kByWriter;
}

}  // namespace jfs::blocks
