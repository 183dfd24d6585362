#ifndef CLI_IMPORT_IMPORT_COMMAND_H_
#define CLI_IMPORT_IMPORT_COMMAND_H_

#include <cstdint>
#include <string>
#include <vector>

#include "cli/common/service.h"

// `nameraft import` and `-verify`. Both return the exit code.
namespace jfs::cli {

struct ImportCommandOptions {
  bool names_only = false;  // everything but the contents of files
  bool overwrite = false;   // files that are there and differ
  std::string source;       // a local directory
  std::string destination;  // the path for its tree
  // Files that are copied at once, or connections for names. 0: 8 files, or 4 connections.
  uint32_t parallel = 0;
  uint32_t batch = 256;    // operations per call
  uint32_t in_flight = 4;  // calls in flight per connection
  uint32_t replication = 3;
  uint64_t block_size = 128 << 20;
  bool keep_owner = true;
  bool one_file_system = false;
  bool quiet = false;
  std::string log, skipped;  // names of files; empty: none
};
// Returns 0 if everything that HDFS can hold is there. Returns 1 if something was refused or could
// not be read, if the import ended early, or if the counts at the end differ.
int ImportTree(const ServiceFlags& flags, const ImportCommandOptions& options);

// Returns 0 if everything that was acknowledged is there unchanged, and nothing that was refused.
// Returns 1 if not, or if this cannot be found out.
struct VerifyOptions {
  uint64_t show = 20;  // number of differences to print
  // "lineage:sequence". The tree was lost and recovered as of this position. Then everything that
  // was acknowledged up to there must exist, and nothing that was created later.
  std::string recovered;
};
int Verify(const ServiceFlags& flags, const std::vector<std::string>& logs,
           const VerifyOptions& options);

}  // namespace jfs::cli

#endif  // CLI_IMPORT_IMPORT_COMMAND_H_
