#ifndef CORE_NS_TESTING_RANDOM_COMMANDS_H_
#define CORE_NS_TESTING_RANDOM_COMMANDS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/random.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"

// Random commands for tests. They use the same few files, so that most rules are reached.
namespace jfs::ns {

// Returns a path of a few names, so that commands meet each other. Some paths are invalid on
// purpose. Directories are mostly called a and b, files c, d and e, so that paths often lead
// somewhere.
enum class Meant { kAny, kDirectory, kFile };
std::string RandomPath(Random* random, Meant meant = Meant::kAny);

// What earlier commands have made, so that later ones find something.
struct Known {
  struct Writer {
    InodeId file = 0;
    std::string path, client;
    std::optional<Block> last;
  };
  std::vector<Writer> writers;
  std::vector<std::string> paths;  // made recently

  std::string Path(Random* random) const;
};

CommandBatch RandomBatch(Random* random, Known* known, uint64_t wall, uint64_t commands);
// Notes the result of a command of RandomBatch.
void Note(const Operation& operation, const Reply& reply, Known* known);

}  // namespace jfs::ns

#endif  // CORE_NS_TESTING_RANDOM_COMMANDS_H_
