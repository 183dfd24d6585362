#ifndef CORE_DIRECTORY_TEMPORARY_FILE_H_
#define CORE_DIRECTORY_TEMPORARY_FILE_H_

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/statusor.h"

#include "core/directory/env.h"
#include "core/directory/store_directory.h"

namespace jfs::directory {

// The folder of a store in which temporary files lie. No object can be there, because '.' is not
// allowed in names of objects.
inline constexpr char kTemporaryFolder[] = ".uploads";
// A temporary file that nobody wrote to for so long belongs to a process that has ended.
inline constexpr int64_t kLeftOverSeconds = 24 * 3600;

// A file that is written in the directory of a store, and then becomes an object. Its destructor
// removes it.
class TemporaryFile {
 public:
  // Creates an empty file with a name that no other server uses. `directory` must live longer.
  static absl::StatusOr<std::unique_ptr<TemporaryFile>> Create(const StoreDirectory* directory);
  ~TemporaryFile();
  TemporaryFile(const TemporaryFile&) = delete;
  TemporaryFile& operator=(const TemporaryFile&) = delete;

  File& file() const { return *file_; }
  const std::string& name() const { return name_; }  // relative to the directory
  // Gives the file the name of an object. Returns 0 or the errno, and EEXIST if there is such an
  // object.
  int BecomeObject(const std::string& object) const;

 private:
  TemporaryFile(const StoreDirectory* directory, std::string name, std::unique_ptr<File> file)
      : directory_(directory), name_(std::move(name)), file_(std::move(file)) {}

  const StoreDirectory* const directory_;
  const std::string name_;
  std::unique_ptr<File> file_;
};

// Removes the temporary files that are older than kLeftOverSeconds. Other servers may use the
// directory at the same time: if this hits a file of a running upload, that upload copies again.
// Ignores errors, because the files only take space.
void RemoveLeftOvers(const StoreDirectory& directory);

}  // namespace jfs::directory

#endif  // CORE_DIRECTORY_TEMPORARY_FILE_H_
