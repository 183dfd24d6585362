#ifndef CLI_FS_DISPLAYING_H_
#define CLI_FS_DISPLAYING_H_

#include <memory>
#include <string>

#include "cli/fs/command.h"

// Commands that print what is in files: -cat, -text, -head, -tail, and -checksum.
namespace jfs::cli {

std::unique_ptr<Command> MakeCat(std::string name, Session* session);
std::unique_ptr<Command> MakeText(std::string name, Session* session);
std::unique_ptr<Command> MakeHead(std::string name, Session* session);
std::unique_ptr<Command> MakeTail(std::string name, Session* session);
std::unique_ptr<Command> MakeChecksum(std::string name, Session* session);

}  // namespace jfs::cli

#endif  // CLI_FS_DISPLAYING_H_
