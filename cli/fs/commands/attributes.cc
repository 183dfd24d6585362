#include <optional>

#include "cli/fs/commands/commands.h"
#include "core/base/concat.h"
#include "net/hdfs/client/attribute_value.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/client/java_text.h"
#include "net/hdfs/result.h"

// -getfattr, -setfattr: extended attributes.
namespace jfs::cli {
namespace {

Result<void> CheckOnePath(const Arguments& arguments) {
  if (arguments.empty()) return Misuse("<path> is missing.");
  if (arguments.size() > 1) return Misuse("Too many arguments.");
  return {};
}

class GetAttributesCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    JFS_ASSIGN_OR_FAIL(name_, TakeSwitchWithValue("-n", arguments));
    JFS_ASSIGN_OR_FAIL(const std::optional<std::string> encoding,
                       TakeSwitchWithValue("-e", arguments));
    if (encoding.has_value()) {
      const std::optional<client::ValueEncoding> known = client::ParseValueEncoding(*encoding);
      if (!known.has_value()) {
        return Misuse(Concat("Invalid/unsupported encoding option specified: ", *encoding));
      }
      encoding_ = *known;
    }
    recursive_ = TakeSwitch("-R", arguments);
    all_ = TakeSwitch("-d", arguments);
    if (!all_ && !name_.has_value()) return Misuse("Must specify '-n name' or '-d' option.");
    return CheckOnePath(*arguments);
  }
  bool only_reads() const override { return true; }

  Result<void> ProcessItem(Item* item) override {
    out() << "# file: " << item->shown << '\n';
    std::vector<client::ExtendedAttribute> wanted;
    if (!all_) {
      JFS_ASSIGN_OR_FAIL(client::ExtendedAttribute attribute, client::ParseAttributeName(*name_));
      wanted.push_back(std::move(attribute));
    }
    JFS_ASSIGN_OR_FAIL(const std::vector<client::ExtendedAttribute> found,
                       item->fs->GetAttributes(item->where(), wanted));
    if (!all_) {
      if (!found.empty()) Print(*name_, found.front().value());
      return {};
    }
    std::vector<std::string> names;
    names.reserve(found.size());
    for (const client::ExtendedAttribute& attribute : found) {
      names.push_back(client::FormatAttributeName(attribute));
    }
    for (const size_t i : client::HashMapOrder(names)) Print(names[i], found[i].value());
    return {};
  }

 private:
  void Print(const std::string& name, const std::string& value) {
    out() << name;
    if (!value.empty()) out() << '=' << client::EncodeAttributeValue(value, encoding_);
    out() << '\n';
  }
  std::optional<std::string> name_;
  bool all_ = false;
  client::ValueEncoding encoding_ = client::ValueEncoding::kText;
};

class SetAttributeCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    JFS_ASSIGN_OR_FAIL(const std::optional<std::string> name, TakeSwitchWithValue("-n", arguments));
    JFS_ASSIGN_OR_FAIL(const std::optional<std::string> value,
                       TakeSwitchWithValue("-v", arguments));
    if (value.has_value()) {
      JFS_ASSIGN_OR_FAIL(value_, client::DecodeAttributeValue(*value));
    }
    JFS_ASSIGN_OR_FAIL(const std::optional<std::string> removed,
                       TakeSwitchWithValue("-x", arguments));
    if (name.has_value() && removed.has_value()) {
      return Misuse("Can not specify both '-n name' and '-x name' option.");
    }
    if (!name.has_value() && !removed.has_value()) {
      return Misuse("Must specify '-n name' or '-x name' option.");
    }
    remove_ = removed.has_value();
    name_ = remove_ ? *removed : *name;
    return CheckOnePath(*arguments);
  }
  Result<void> ProcessItem(Item* item) override {
    JFS_ASSIGN_OR_FAIL(client::ExtendedAttribute attribute, client::ParseAttributeName(name_));
    if (remove_) return item->fs->RemoveAttribute(item->where(), attribute);
    if (value_.has_value()) attribute.set_value(*value_);
    return item->fs->SetAttribute(item->where(), attribute);
  }

 private:
  bool remove_ = false;
  std::string name_;
  std::optional<std::string> value_;
};

}  // namespace

const CommandFactory kGetAttributesCommand = MakeCommand<GetAttributesCommand>;
const CommandFactory kSetAttributeCommand = MakeCommand<SetAttributeCommand>;

}  // namespace jfs::cli
