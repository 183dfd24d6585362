#include "server/daemon/command_line.h"

#include <unistd.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/base/version.h"
#include "os/version.h"
#include "server/daemon/help.h"
#include "server/daemon/resolve.h"

namespace jfs::daemon {
namespace {

std::string DescribeKeys(const KeyTable& keys) {
  std::string shared, own, aliases;
  const auto describe = [](const KeyInfo& key) {
    return FormatHelpEntry(Concat("--", key.name), key.help, key.default_value);
  };
  for (const KeyInfo& key : keys.cluster_keys) shared += describe(key);
  for (const KeyInfo& key : keys.keys) {
    if (!key.alias_of.empty()) {
      aliases +=
          FormatHelpEntry(Concat("--", key.name), Concat("for ", key.alias_of, ": ", key.help));
    } else if (key.has_effect) {
      own += describe(key);
    }
  }
  for (const NamespaceField& field : keys.namespace_fields) {
    if (field.has_effect)
      own += FormatHelpEntry(Concat("--", NamespaceKeyOf("NAME", field.name), " ", field.value),
                             field.help);
  }
  return Concat("\nKeys of the cluster:\n", shared, "\nKeys of this server:\n", own, "\nAliases:\n",
                aliases);
}

}  // namespace

absl::StatusOr<CommandLine> ParseCommandLine(const ProgramInfo& program, int argc,
                                             const char* const* argv) {
  CommandLine out;
  out.config_file = program.config_file;
  CLI::App app{std::string(program.description), std::string(program.name)};
  CLI::Option* const conf =
      app.add_option("--conf", out.config_file,
                     "Configuration file of key=value lines; also NAMERAFT_CONF")
          ->envname(kConfVariable)
          ->capture_default_str();
  app.set_version_flag("--version", Concat(program.name, " of ", kProject, " ", os::FullVersion()),
                       "Print the version");
  bool check = false;
  app.add_flag("--check-config", check, "Only check the configuration");
  std::string task_value;
  std::vector<CLI::Option*> tasks;
  for (const TaskInfo& task : program.tasks) {
    const std::string flag = Concat("--", task.name);
    const std::string help(task.help);
    tasks.push_back(
        task.value.empty()
            ? app.add_flag(flag, help)
            : app.add_option(flag, task_value, help)->type_name(std::string(task.value)));
  }
  // Keys that contain the name of a namespace or a user cannot be listed here. They are found among
  // the remaining arguments.
  app.allow_extras();
  std::map<std::string, std::string> values;
  std::vector<std::pair<std::string, CLI::Option*>> options;
  for (const KeyInfo& info : program.keys.all()) {
    const std::string key(info.name);
    const std::string flags = Concat("--", key, info.flag.empty() ? "" : ",--", info.flag);
    options.emplace_back(key, app.add_option(flags, values[key]));
  }
  try {
    app.parse(argc, argv);
  } catch (const CLI::CallForHelp&) {
    out.action = CommandLine::Action::kPrint;
    out.text = FormatHelp(app) + DescribeKeys(program.keys);
    return out;
  } catch (const CLI::CallForVersion& version) {
    out.action = CommandLine::Action::kPrint;
    out.text = Concat(version.what(), "\n");
    return out;
  } catch (const CLI::ParseError& error) {
    return absl::InvalidArgumentError(Concat("command line: ", error.what()));
  }
  out.config_file_given = conf->count() > 0;
  if (check) out.action = CommandLine::Action::kCheck;
  for (size_t i = 0; i < tasks.size(); ++i) {
    if (tasks[i]->count() == 0) continue;
    if (out.action != CommandLine::Action::kRun) {
      return absl::InvalidArgumentError(Concat("command line: --", program.tasks[i].name,
                                               " cannot be combined with ",
                                               check ? "--check-config" : Concat("--", out.task)));
    }
    out.action = CommandLine::Action::kTask;
    out.task = program.tasks[i].name;
    out.task_value = task_value;
  }
  constexpr char kSource[] = "command line";
  for (const auto& [key, option] : options) {
    if (option->count() > 0) out.settings.emplace(key, Setting{values[key], kSource});
  }
  const std::vector<std::string> extras = app.remaining();
  for (size_t i = 0; i < extras.size(); ++i) {
    std::string_view flag = extras[i];
    const auto unknown = [&](std::string_view key) {
      if (program.keys.IsOfOtherServer(key)) {
        return absl::InvalidArgumentError(
            Concat("command line: --", ShownKey(key), " is a flag of the other kind of server"));
      }
      const std::string nearest = program.keys.Nearest(key);
      return absl::InvalidArgumentError(Concat(
          "command line: --", ShownKey(key), ": there is no such flag",
          nearest.empty() ? "; --help lists them all" : Concat("; did you mean --", nearest, "?")));
    };
    if (!flag.starts_with("--")) {
      // Do not repeat it: it may be the value of a flag, and a secret.
      return absl::InvalidArgumentError(
          "command line: there is an argument without a flag; --help lists all flags");
    }
    flag.remove_prefix(2);
    const size_t equals = flag.find('=');
    const std::string key(flag.substr(0, equals));
    if (!program.keys.Knows(key)) return unknown(key);
    std::string value;
    if (equals != std::string_view::npos) {
      value = std::string(flag.substr(equals + 1));
    } else if (i + 1 < extras.size()) {
      value = extras[++i];
    } else {
      return absl::InvalidArgumentError(Concat("command line: --", key, ": its value is missing"));
    }
    out.settings.insert_or_assign(key, Setting{std::move(value), kSource});
  }
  return out;
}

absl::StatusOr<Settings> LoadSettings(const CommandLine& command_line, const KeyTable& keys,
                                      Settings* left_out) {
  Settings out, overrides = command_line.settings;
  overrides.merge(ReadEnvironment(environ, keys, left_out));
  const absl::StatusOr<std::string> content = ReadConfigFile(command_line.config_file);
  if (content.ok()) {
    JFS_ASSIGN_OR_RETURN(out, ParseFile(command_line.config_file, *content, keys, left_out));
  } else if (!absl::IsNotFound(content.status())) {
    return content.status();
  } else if (command_line.config_file_given || overrides.empty()) {
    return absl::NotFoundError(Concat("cannot open the configuration file ",
                                      command_line.config_file,
                                      ": name it with --conf FILE, or give its keys as flags"));
  }
  return Resolve(std::move(out), std::move(overrides), keys);
}

}  // namespace jfs::daemon
