#include "cli/fs/command_table.h"

#include <algorithm>

#include "cli/fs/commands.h"

namespace jfs::cli {

// Sorted by name, in Java's order.
const std::vector<CommandEntry>& AllCommands() {
  static const auto* const table = new std::vector<CommandEntry>{
      {.name = "appendToFile", .usage = "[-n] <localsrc> ... <dst>", .make = kAppendToFileCommand},
      {.name = "cat", .usage = "[-ignoreCrc] <src> ...", .make = kCatCommand},
      {.name = "checksum", .usage = "[-v] <src> ...", .make = kChecksumCommand},
      {.name = "chgrp", .usage = "[-R] GROUP PATH...", .make = kChangeGroupCommand},
      {.name = "chmod",
       .usage = "[-R] <MODE[,MODE]... | OCTALMODE> PATH...",
       .make = kChangeModeCommand},
      {.name = "chown", .usage = "[-R] [OWNER][:[GROUP]] PATH...", .make = kChangeOwnerCommand},
      {.name = "concat",
       .usage = "<target path> <src path> <src path> ...",
       .make = kConcatCommand},
      {.name = "copyFromLocal",
       .usage = "[-f] [-p] [-l] [-d] [-t <thread count>] [-q <thread pool queue size>] <localsrc> "
                "... <dst>",
       .make = kPutCommand},
      {.name = "copyToLocal",
       .usage = "[-f] [-p] [-crc] [-ignoreCrc] [-t <thread count>] [-q <thread pool queue size>] "
                "<src> ... <localdst>",
       .make = kGetCommand},
      {.name = "count",
       .usage = "[-q] [-h] [-v] [-t [<storage type>]] [-u] [-x] [-e] [-s] <path> ...",
       .make = kCountCommand},
      {.name = "cp",
       .usage = "[-f] [-p | -p[topax]] [-d] [-t <thread count>] [-q <thread pool queue size>] "
                "<src> ... <dst>",
       .make = kCopyCommand},
      {.name = "createSnapshot",
       .usage = "<snapshotDir> [<snapshotName>]",
       .make = kCreateSnapshotCommand},
      {.name = "deleteSnapshot",
       .usage = "<snapshotDir> <snapshotName>",
       .make = kDeleteSnapshotCommand},
      {.name = "df", .usage = "[-h] [<path> ...]", .make = kDiskFreeCommand},
      {.name = "du", .usage = "[-s] [-h] [-v] [-x] <path> ...", .make = kDiskUsageCommand},
      {.name = "dus", .make = kDiskUsageCommand, .replacement = "du -s", .implied = "-s"},
      {.name = "expunge", .usage = "[-immediate] [-fs <path>]", .make = kExpungeCommand},
      {.name = "find", .usage = "<path> ... <expression> ...", .make = kFindCommand},
      {.name = "get",
       .usage = "[-f] [-p] [-crc] [-ignoreCrc] [-t <thread count>] [-q <thread pool queue size>] "
                "<src> ... <localdst>",
       .make = kGetCommand},
      {.name = "getfacl", .usage = "[-R] <path>", .make = kGetAclCommand},
      {.name = "getfattr",
       .usage = "[-R] {-n name | -d} [-e en] <path>",
       .make = kGetAttributesCommand},
      {.name = "getmerge",
       .usage = "[-nl] [-skip-empty-file] <src> <localdst>",
       .make = kGetMergeCommand},
      {.name = "head", .usage = "<file>", .make = kHeadCommand},
      {.name = "help", .usage = "[cmd ...]", .make = nullptr},
      {.name = "ls",
       .usage = "[-C] [-d] [-h] [-q] [-R] [-t] [-S] [-r] [-u] [-e] [<path> ...]",
       .make = kListCommand},
      {.name = "lsr", .make = kListCommand, .replacement = "ls -R", .implied = "-R"},
      {.name = "mkdir", .usage = "[-p] <path> ...", .make = kMakeDirectoryCommand},
      {.name = "moveFromLocal",
       .usage = "[-f] [-p] [-l] [-d] <localsrc> ... <dst>",
       .make = kMoveFromLocalCommand},
      {.name = "moveToLocal", .usage = "<src> <localdst>", .make = kMoveToLocalCommand},
      {.name = "mv", .usage = "<src> ... <dst>", .make = kMoveCommand},
      {.name = "put",
       .usage = "[-f] [-p] [-l] [-d] [-t <thread count>] [-q <thread pool queue size>] <localsrc> "
                "... <dst>",
       .make = kPutCommand},
      {.name = "renameSnapshot",
       .usage = "<snapshotDir> <oldName> <newName>",
       .make = kRenameSnapshotCommand},
      {.name = "rm",
       .usage = "[-f] [-r|-R] [-skipTrash] [-safely] <src> ...",
       .make = kRemoveCommand},
      {.name = "rmdir",
       .usage = "[--ignore-fail-on-non-empty] <dir> ...",
       .make = kRemoveDirectoryCommand},
      {.name = "rmr", .make = kRemoveCommand, .replacement = "-rm -r", .implied = "-r"},
      {.name = "setfacl",
       .usage = "[-R] [{-b|-k} {-m|-x <acl_spec>} <path>]|[--set <acl_spec> <path>]",
       .make = kSetAclCommand},
      {.name = "setfattr",
       .usage = "{-n name [-v value] | -x name} <path>",
       .make = kSetAttributeCommand},
      {.name = "setrep", .usage = "[-R] [-w] <rep> <path> ...", .make = kSetReplicationCommand},
      {.name = "stat", .usage = "[format] <path> ...", .make = kStatCommand},
      {.name = "tail", .usage = "[-f] [-s <sleep interval>] <file>", .make = kTailCommand},
      {.name = "test", .usage = "-[defswrz] <path>", .make = kTestCommand},
      {.name = "text", .usage = "[-ignoreCrc] <src> ...", .make = kTextCommand},
      {.name = "touch",
       .usage = "[-a] [-m] [-t TIMESTAMP (yyyyMMdd:HHmmss) ] [-c] <path> ...",
       .make = kTouchCommand},
      {.name = "touchz", .usage = "<path> ...", .make = kTouchEmptyCommand},
      {.name = "truncate", .usage = "[-w] <length> <path> ...", .make = kTruncateCommand},
      {.name = "usage", .usage = "[cmd ...]", .make = nullptr},
  };
  return *table;
}

const CommandEntry* FindCommand(std::string_view name) {
  const auto& table = AllCommands();
  const auto it = std::find_if(table.begin(), table.end(),
                               [&](const CommandEntry& entry) { return entry.name == name; });
  return it == table.end() ? nullptr : &*it;
}

std::string UsageOf(const CommandEntry& entry) {
  std::string out = "-";
  out += entry.name;
  if (!entry.usage.empty()) out.append(" ").append(entry.usage);
  return out;
}

}  // namespace jfs::cli
