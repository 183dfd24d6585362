#include "sim/blocks/store_client.h"

#include <optional>
#include <utility>

#include "core/base/crc32c.h"
#include "core/base/status_macros.h"
#include "sim/world/threads.h"

namespace jfs::sim {
namespace {

constexpr int kStoreAttempts = 2;

absl::Status Rejection() {
  return absl::PermissionDeniedError("the block store rejects a request");
}

}  // namespace

class StoreClient::FileUpload final : public Upload {
 public:
  FileUpload(StoreClient* client, std::string name, int descriptor)
      : client_(client), name_(std::move(name)), descriptor_(descriptor) {}

  absl::Status Advance(uint64_t) override { return Waited(client_->Reach()); }
  absl::Status Complete(uint64_t bytes, uint32_t crc32c) override {
    const std::string object = client_->disk_->BytesOf(descriptor_)->substr(0, bytes);
    if (object.size() < bytes) return absl::DataLossError("the file is too short");
    if (Crc32c(object) != crc32c) return absl::DataLossError("the file has another checksum");
    return Waited(client_->Put(name_, object));
  }

 private:
  absl::Status Waited(absl::Status result) const {
    if (while_waiting) while_waiting();
    return result;
  }

  StoreClient* const client_;
  const std::string name_;
  const int descriptor_;
};

absl::Status StoreClient::Call(const std::function<void(BlockStore::Done)>& request) {
  struct Outcome {
    std::optional<bool> ok;
    Signal came;
  };
  for (int attempt = 0; attempt < kStoreAttempts; ++attempt) {
    before_call_();
    if (dice_.Fault(FaultKind::kStoreError, error_rate_, 1)) return Rejection();
    const auto outcome = std::make_shared<Outcome>();
    request([outcome](bool ok) {
      outcome->ok = ok;
      outcome->came.Notify();
    });
    outcome->came.Await(kNever, [&] { return outcome->ok.has_value(); });
    if (outcome->ok == true) return absl::OkStatus();
  }
  return absl::UnavailableError("the block store does not answer");
}

absl::Status StoreClient::Reach() {
  return Call([&](BlockStore::Done done) { store_->Reach(dice_.Next(), std::move(done)); });
}

std::unique_ptr<blocks::ObjectStore::Upload> StoreClient::StartUpload(
    const std::string& name, const blocks::LocalFile& file) {
  return std::make_unique<FileUpload>(this, name, file.fd);
}

absl::Status StoreClient::Put(const std::string& name, std::string_view bytes) {
  if (!store_->HasRoom(bytes.size())) {
    JFS_RETURN_IF_ERROR(Reach());
    return absl::ResourceExhaustedError("the block store is full");
  }
  return Call([&](BlockStore::Done done) {
    store_->Put(dice_.Next(), name, std::string(bytes), std::move(done));
  });
}

absl::Status StoreClient::Read(const std::string& name, uint64_t offset, uint64_t length,
                               char* to) {
  JFS_RETURN_IF_ERROR(Reach());
  const std::optional<std::string> object = store_->Read(dice_.Next(), name);
  if (!object.has_value()) return absl::NotFoundError(name);
  if (offset + length > object->size()) return absl::OutOfRangeError(name);
  object->copy(to, length, offset);
  return absl::OkStatus();
}

absl::StatusOr<uint64_t> StoreClient::SizeOf(const std::string& name) {
  JFS_RETURN_IF_ERROR(Reach());
  const auto found = store_->objects().find(name);
  if (found == store_->objects().end()) return absl::NotFoundError(name);
  return found->second.size();
}

std::vector<absl::Status> StoreClient::Delete(std::span<const std::string> names) {
  std::vector<absl::Status> results(names.size());
  std::vector<std::string> accepted;
  for (size_t i = 0; i < names.size(); ++i) {
    if (dice_.Fault(FaultKind::kStoreError, {1, 4}, 2)) results[i] = Rejection();
    if (results[i].ok()) accepted.push_back(names[i]);
  }
  const absl::Status deleted =
      Call([&](BlockStore::Done done) { store_->Delete(dice_.Next(), accepted, std::move(done)); });
  for (absl::Status& result : results) result.Update(deleted);
  return results;
}

absl::Status StoreClient::List(const std::string& prefix,
                               absl::FunctionRef<void(const std::string&, uint64_t)> found) {
  // A volume has 256 folders, so only a few of them take time.
  if (dice_.Percent(1)) Sleep(dice_.Between(0, kSecond));
  const bool of_one_block = prefix.ends_with('_');
  if (of_one_block && dice_.Fault(FaultKind::kStoreError, error_rate_, 3)) return Rejection();
  const auto& objects = store_->objects();
  const auto is_listed = [&](auto at) {
    return at != objects.end() && at->first.starts_with(prefix);
  };
  if (is_listed(objects.lower_bound(prefix)) && dice_.Percent(5)) JFS_RETURN_IF_ERROR(Reach());
  for (auto at = objects.lower_bound(prefix); is_listed(at); ++at) {
    found(at->first, at->second.size());
  }
  return absl::OkStatus();
}

}  // namespace jfs::sim
