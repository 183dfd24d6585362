#include "sim/directory_tier/object_oracle.h"

#include "core/base/concat.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

ObjectOracle::Call::Call(ObjectOracle* oracle, Kind kind)
    : oracle_(oracle),
      kind_(kind),
      ended_before_(oracle->ended_),
      was_promised_(oracle->promised_.has_value()) {
  ++oracle_->begun_[kind];
  if (kind == Kind::kDelete) oracle_->promised_.reset();
}

void ObjectOracle::Call::OnPresent(const char* how, FileSystem::Content content) const {
  if (content.has_value()) oracle_->CheckContent(*content);
  if (Overlaps(Kind::kDelete)) return;
  const FileSystem::InodePtr file = oracle_->files_->Find(oracle_->name_);
  if (file == nullptr)
    Violate("directory", Concat(oracle_->name_, " was ", how, ", but is missing"));
  if (!content.has_value()) content = file->bytes;
  if (oracle_->promised_.value_or(*content) != *content) {
    Violate("directory", Concat("two writers have won ", oracle_->name_));
  }
  oracle_->promised_ = std::move(content);
  oracle_->promised_how_ = how;
  oracle_->Check();
}

void ObjectOracle::Call::OnMissing() const {
  if (was_promised_ && !Overlaps(Kind::kDelete)) {
    Violate("directory", Concat(oracle_->name_, " exists, but a reader misses it"));
  }
}

void ObjectOracle::Call::OnDeleted() const {
  if (!Overlaps(Kind::kWrite) && !oracle_->files_->IsDurable(oracle_->name_, std::nullopt)) {
    Violate("directory", Concat(oracle_->name_, " was deleted, but can come back"));
  }
}

void ObjectOracle::CheckContent(const std::string& content) const {
  if (!offered_.contains(content))
    Violate("directory", name_ + " has bytes that no writer has sent");
}

void ObjectOracle::Check() const {
  if (const FileSystem::InodePtr file = files_->Find(name_)) CheckContent(file->bytes);
  if (promised_.has_value() && !files_->IsDurable(name_, promised_)) {
    Violate("directory", Concat(name_, " was ", promised_how_, ", but is not durable"));
  }
}

}  // namespace jfs::sim
