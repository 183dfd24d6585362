#ifndef CLI_FS_LISTING_H_
#define CLI_FS_LISTING_H_

#include <memory>
#include <string>

#include "cli/fs/command.h"

// -ls, -find, -stat, -test: commands that show what exists.
namespace jfs::cli {

std::unique_ptr<Command> MakeList(std::string name, Session* session);
std::unique_ptr<Command> MakeFind(std::string name, Session* session);
std::unique_ptr<Command> MakeStat(std::string name, Session* session);
std::unique_ptr<Command> MakeTest(std::string name, Session* session);

}  // namespace jfs::cli

#endif  // CLI_FS_LISTING_H_
