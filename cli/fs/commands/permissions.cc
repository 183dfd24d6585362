#include <optional>
#include <string_view>

#include "cli/fs/commands/commands.h"
#include "cli/fs/text/acl_spec.h"
#include "cli/fs/text/permission_mode.h"
#include "core/base/concat.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

// -chmod, -chown, -chgrp, -getfacl, -setfacl: commands for owners and permissions.
namespace jfs::cli {
namespace {

// Adds an explanation before the server's message, as Hadoop's shell does.
Result<void> Explained(const Result<void>& result, std::string_view doing, const Item& item) {
  if (result.ok()) return result;
  Failure failure = result.failure();
  failure.message = Concat(doing, " of '", item.shown, "': ", failure.message);
  failure.exception_class = "java.io.IOException";
  return failure;
}

class ChangeModeCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(2, ArgumentFormat::kAny, {"R"});
    // A mode like -t looks like a switch, so unknown switches must pass.
    JFS_RETURN_IF_FAILED(format.LetUnknownPass().Parse(arguments));
    recursive_ = format.Has("R");
    const std::string mode = arguments->front();
    arguments->erase(arguments->begin());
    const std::optional<PermissionChange> change = PermissionChange::Parse(mode);
    if (!change.has_value()) {
      return Misuse(Concat("chmod : mode '", mode, "' does not match the expected pattern."));
    }
    change_ = *change;
    return {};
  }
  Result<void> ProcessItem(Item* item) override {
    const uint32_t before = item->status->permission().perm() & 01777;
    const uint32_t after = change_.ApplyTo(before, item->is_directory());
    if (before == after) return {};
    return Explained(item->fs->SetPermission(item->where(), after), "changing permissions", *item);
  }

 private:
  PermissionChange change_;
};

bool IsNameCharacter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
         std::string_view("-+_./@").find(c) != std::string_view::npos;
}

std::string_view WithoutBlanks(std::string_view text) {
  constexpr std::string_view kBlank = " \t\n\v\f\r";
  while (!text.empty() && kBlank.find(text.front()) != std::string_view::npos) {
    text.remove_prefix(1);
  }
  while (!text.empty() && kBlank.find(text.back()) != std::string_view::npos) text.remove_suffix(1);
  return text;
}

bool IsName(std::string_view text) {
  for (const char c : text) {
    if (!IsNameCharacter(c)) return false;
  }
  return true;
}

class ChangeOwnerCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(2, ArgumentFormat::kAny, {"R"});
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    recursive_ = format.Has("R");
    const std::string names = arguments->front();
    arguments->erase(arguments->begin());
    return ParseNames(names);
  }
  virtual Result<void> ParseNames(const std::string& text) {
    const std::string_view names = WithoutBlanks(text);
    const size_t colon = names.find(':');
    owner_ = std::string(names.substr(0, colon));
    if (colon != std::string_view::npos) group_ = std::string(names.substr(colon + 1));
    if (!IsName(owner_) || !IsName(group_)) {
      return Misuse(Concat("'", text, "' does not match expected pattern for [owner][:group]."));
    }
    if (owner_.empty() && group_.empty()) {
      return Misuse(Concat("'", text, "' does not specify owner or group."));
    }
    return {};
  }
  Result<void> ProcessItem(Item* item) override {
    const std::string owner = owner_ == item->status->owner() ? "" : owner_;
    const std::string group = group_ == item->status->group() ? "" : group_;
    if (owner.empty() && group.empty()) return {};
    return Explained(item->fs->SetOwner(item->where(), owner, group), "changing ownership", *item);
  }

  std::string owner_, group_;  // empty: not changed
};

class ChangeGroupCommand : public ChangeOwnerCommand {
 public:
  using ChangeOwnerCommand::ChangeOwnerCommand;

 protected:
  Result<void> ParseNames(const std::string& text) override {
    group_ = std::string(WithoutBlanks(text));
    if (group_.empty() || !IsName(group_)) {
      return Misuse(Concat("'", text, "' does not match expected pattern for group"));
    }
    return {};
  }
};

// Checks that there is exactly one path.
Result<void> CheckAclPath(const Arguments& arguments) {
  if (arguments.empty()) return Misuse("<path> is missing");
  if (arguments.size() > 1) return Misuse("Too many arguments");
  return {};
}

class GetAclCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(0, ArgumentFormat::kAny, {"R"});
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    recursive_ = format.Has("R");
    return CheckAclPath(*arguments);
  }
  bool only_reads() const override { return true; }
  Result<void> ProcessItem(Item* item) override {
    std::optional<client::AclStatus> acl;
    Result<void> result;
    if ((item->status->flags() & client::FileStatus::HAS_ACL) != 0) {
      Result<client::AclStatus> status = item->fs->GetAclStatus(item->where());
      if (status.ok()) {
        acl = *std::move(status);
      } else {
        result = status.failure();
      }
    }
    const std::string text =
        FormatAcl(item->shown, *item->status, acl.has_value() ? &*acl : nullptr);
    if (!result.ok()) {
      // Hadoop's shell prints the header before it asks for the list.
      out() << text.substr(0, text.find("user::"));
      return result;
    }
    out() << text;
    return {};
  }
};

class SetAclCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(0, ArgumentFormat::kAny, {"b", "k", "R", "m", "x", "-set"});
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    recursive_ = format.Has("R");
    const bool removes = format.Has("b") || format.Has("k");
    const bool modifies = format.Has("m") || format.Has("x");
    const bool sets = format.Has("-set");
    if ((format.Has("b") && format.Has("k")) || (format.Has("m") && format.Has("x")) ||
        (removes && modifies) || (sets && (removes || modifies))) {
      return Misuse("Specified flags contains both remove and modify flags");
    }
    if (modifies || sets) {
      if (arguments->empty()) return Misuse("Missing arguments: <acl_spec> <path>");
      if (arguments->size() < 2) return Misuse("Missing either <acl_spec> or <path>");
      JFS_ASSIGN_OR_FAIL(std::vector<client::AclEntry> entries,
                         ParseAclSpec(arguments->front(), !format.Has("x")));
      if (entries.empty()) return Misuse("Missing <acl_spec> entry");
      arguments->erase(arguments->begin());
      entries_ = std::move(entries);
    }
    JFS_RETURN_IF_FAILED(CheckAclPath(*arguments));
    for (const char what : {'b', 'k', 'm', 'x'}) {
      if (format.Has(std::string(1, what))) what_ = what;
    }
    if (sets) what_ = 's';
    if (what_ == 0) return Misuse("Expected one of -b, -k, -m, -x or --set options");
    return {};
  }

  Result<void> ProcessItem(Item* item) override {
    if (what_ == 'b') return item->fs->RemoveAcl(item->where());
    if (what_ == 'k') return item->fs->RemoveDefaultAcl(item->where());
    std::vector<client::AclEntry> entries;
    for (const client::AclEntry& entry : entries_) {
      // With -R, files do not get the entries that only directories can have.
      const bool fits =
          !recursive_ || item->is_directory() || entry.scope() == client::AclEntry::ACCESS;
      if (fits) entries.push_back(entry);
    }
    if (entries.empty()) return {};
    if (what_ == 'm') return item->fs->ModifyAclEntries(item->where(), entries);
    if (what_ == 'x') return item->fs->RemoveAclEntries(item->where(), entries);
    return item->fs->SetAcl(item->where(), entries);
  }

 private:
  char what_ = 0;  // b, k, m or x for the switch of that name; s for --set
  std::vector<client::AclEntry> entries_;
};

}  // namespace

const CommandFactory kChangeModeCommand = MakeCommand<ChangeModeCommand>;
const CommandFactory kChangeOwnerCommand = MakeCommand<ChangeOwnerCommand>;
const CommandFactory kChangeGroupCommand = MakeCommand<ChangeGroupCommand>;
const CommandFactory kGetAclCommand = MakeCommand<GetAclCommand>;
const CommandFactory kSetAclCommand = MakeCommand<SetAclCommand>;

}  // namespace jfs::cli
