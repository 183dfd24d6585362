#include "cli/fs/fs_shell.h"

#include <algorithm>
#include <memory>
#include <ostream>
#include <string>
#include <string_view>
#include <vector>

#include "cli/fs/commands/command.h"
#include "cli/fs/commands/commands.h"
#include "cli/fs/help_texts.h"
#include "core/base/concat.h"
#include "net/hdfs/result.h"

namespace jfs::cli {
namespace {

struct CommandEntry {
  std::string_view name;   // without '-'
  std::string_view usage;  // the arguments, as -usage shows them
  // Null for -help and -usage, which the shell handles itself.
  CommandFactory make = nullptr;
  // For old names: the command to use instead, and the switch that the old name stands for.
  std::string_view replacement = {};
  std::string_view implied = {};

  bool deprecated() const { return !replacement.empty(); }
};

// Sorted by name, in Java's order.
// Returns all commands of Hadoop's shell, sorted by name.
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

// Returns the command with this name (without '-'), or null if there is none.
const CommandEntry* FindCommand(std::string_view name) {
  const auto& table = AllCommands();
  const auto it = std::find_if(table.begin(), table.end(),
                               [&](const CommandEntry& entry) { return entry.name == name; });
  return it == table.end() ? nullptr : &*it;
}

// Returns "-mkdir [-p] <path> ...".
std::string UsageOf(const CommandEntry& entry) {
  std::string out = "-";
  out += entry.name;
  if (!entry.usage.empty()) out.append(" ").append(entry.usage);
  return out;
}

constexpr int kWronglyCalled = -1;
constexpr std::string_view kPrefix = "Usage: nameraft fs [generic options]";

void PrintUsageOf(std::ostream& out, const CommandEntry& entry) {
  out << kPrefix << ' ' << UsageOf(entry) << '\n';
}

void PrintHelpOf(std::ostream& out, const CommandEntry& entry) {
  out << UsageOf(entry) << " :\n";
  std::string_view text = HelpTextOf(entry.name);
  std::string words;
  if (entry.deprecated()) {
    words = Concat("(DEPRECATED) Same as '", entry.replacement, "'");
    text = words;
  }
  while (!text.empty()) {
    const size_t end = text.find('\n');
    out << "  " << text.substr(0, end) << '\n';
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
  }
}

void PrintAll(std::ostream& out, const std::string& own_usage, bool help) {
  out << kPrefix << '\n';
  for (const CommandEntry& entry : AllCommands()) {
    if (!entry.deprecated()) out << "\t[" << UsageOf(entry) << "]\n";
  }
  if (help) {
    for (const CommandEntry& entry : AllCommands()) {
      if (entry.deprecated()) continue;
      out << '\n';
      PrintHelpOf(out, entry);
    }
  }
  out << '\n' << own_usage;
}

// -help and -usage, about some commands or all.
Result<void> Describe(std::ostream& out, const std::string& own_usage, bool help,
                      const Arguments& commands) {
  if (commands.empty()) PrintAll(out, own_usage, help);
  for (const std::string& command : commands) {
    const CommandEntry* const entry = FindCommand(command);
    if (entry == nullptr) return Misuse(Concat("`", command, "': Unknown command"));
    if (help) {
      PrintHelpOf(out, *entry);
    } else {
      PrintUsageOf(out, *entry);
    }
  }
  return {};
}

Result<int> RunCommand(const CommandEntry& entry, Session* session, const std::string& own_usage,
                       Arguments arguments) {
  if (entry.make == nullptr) {
    const bool help = entry.name == "help";
    JFS_RETURN_IF_FAILED(Describe(*session->out, own_usage, help, arguments));
    return 0;
  }
  if (entry.deprecated()) {
    *session->err << entry.name << ": DEPRECATED: Please use '" << entry.replacement
                  << "' instead.\n";
    arguments.insert(arguments.begin(), std::string(entry.implied));
  }
  return entry.make(std::string(entry.name), session)->Run(std::move(arguments));
}

}  // namespace

int RunFsShell(Session* session, const std::string& own_usage, const Arguments& words) {
  std::ostream& err = *session->err;
  if (words.empty()) {
    PrintAll(err, own_usage, /*help=*/false);
    return kWronglyCalled;
  }
  const std::string& word = words.front();
  const CommandEntry* const entry =
      word.starts_with('-') ? FindCommand(std::string_view(word).substr(1)) : nullptr;
  Failure failure = Misuse("Unknown command");
  if (entry != nullptr) {
    const Result<int> code =
        RunCommand(*entry, session, own_usage, Arguments(words.begin() + 1, words.end()));
    session->out->flush();
    if (code.ok()) return *code;
    failure = code.failure();
  }
  std::string_view message = failure.message;
  do {
    const size_t end = message.find('\n');
    err << word << ": " << message.substr(0, end) << '\n';
    message.remove_prefix(end == std::string_view::npos ? message.size() : end + 1);
    if (!word.starts_with('-') && FindCommand(word) != nullptr) {
      err << "Did you mean -" << word << "?  This command begins with a dash.\n";
    }
  } while (!message.empty());
  PrintAll(err, own_usage, /*help=*/false);
  if (entry != nullptr) PrintUsageOf(err, *entry);
  return kWronglyCalled;
}

}  // namespace jfs::cli
