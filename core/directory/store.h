#ifndef CORE_DIRECTORY_STORE_H_
#define CORE_DIRECTORY_STORE_H_

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/object_store.h"
#include "core/directory/env.h"
#include "core/directory/store_directory.h"

namespace jfs::directory {

// Keeps objects as files in a directory, on a disk or on a share that several servers use. An
// object is the file with its name. After a power cut it is complete or absent.
//
// What Probe and List have found is durable. Read and SizeOf save that sync, because their callers
// have the name from one of those, or from its writer.
class Store : public blocks::ObjectStore {
 public:
  // An upload writes a growing file in pieces of at least `piece_bytes`.
  Store(std::unique_ptr<Env> env, std::string path, uint64_t piece_bytes = 8 << 20)
      : directory_(
            std::make_shared<StoreDirectory>(std::move(env), std::move(path), "the block store")),
        piece_bytes_(piece_bytes) {}

  // Opens the directory, and removes what uploads of ended servers have left over there. Must
  // succeed before any other call.
  absl::Status Start();

  std::unique_ptr<Upload> StartUpload(const std::string& name,
                                      const blocks::LocalFile& file) override;
  absl::Status Put(const std::string& name, std::string_view bytes) override;
  absl::Status Read(const std::string& name, uint64_t offset, uint64_t length, char* to) override;
  absl::StatusOr<uint64_t> SizeOf(const std::string& name) override;
  // Takes as long as the file system does. storage::FileStore adds the timeout.
  absl::Status Probe(const std::string& name) override;
  std::vector<absl::Status> Delete(std::span<const std::string> names) override;
  // Leaves out files with names that no object can have.
  absl::Status List(
      const std::string& prefix,
      absl::FunctionRef<void(const std::string& name, uint64_t bytes)> found) override;
  bool IsAt(std::string_view uri) const override;

 protected:
  const std::shared_ptr<StoreDirectory>& store_directory() const { return directory_; }

 private:
  absl::Status TryPut(const std::string& name, std::string_view bytes);

  const std::shared_ptr<StoreDirectory> directory_;  // a probe that hangs keeps it
  const uint64_t piece_bytes_;
};

}  // namespace jfs::directory

#endif  // CORE_DIRECTORY_STORE_H_
