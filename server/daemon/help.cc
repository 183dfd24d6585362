#include "server/daemon/help.h"

#include <utility>

#include "absl/strings/str_split.h"
#include <CLI/CLI.hpp>

#include "core/base/concat.h"

namespace jfs::daemon {
namespace {

std::string WrapWords(const std::string& text, const std::string& indent) {
  constexpr size_t kColumns = 100;
  std::string out, line;
  for (const auto word : absl::StrSplit(text, absl::ByAnyChar(" \n"), absl::SkipEmpty())) {
    if (!line.empty() && line.size() + word.size() >= kColumns)
      out += std::exchange(line, "") + "\n";
    line += Concat(line.empty() ? indent : " ", word);
  }
  return Concat(out, line, "\n");
}

std::string TermOf(const CLI::Option& option) {
  std::string name = option.get_name(false, /*all_options=*/true);
  if (option.get_positional() || option.get_items_expected_max() == 0) return name;
  const std::string type = option.get_type_name();
  return Concat(name, " ", type.substr(0, type.find(':')));
}

}  // namespace

std::string FormatHelpEntry(std::string_view term, std::string_view text,
                            std::string_view default_value) {
  return Concat(
      "  ", term, "\n",
      WrapWords(Concat(text, default_value.empty() ? "" : Concat(" [", default_value, "]")),
                "      "));
}

std::string FormatHelp(const CLI::App& app) {
  std::string usage = Concat("Usage: ", app.get_name(), " [OPTIONS]"), options;
  for (const CLI::Option* const option : app.get_options()) {
    if (option->get_description().empty() || option == app.get_help_ptr()) continue;
    const std::string term = TermOf(*option);
    if (option->get_required()) {
      usage += Concat(" ", term, option->get_items_expected_max() > 1 ? "..." : "");
    } else if (option->get_positional()) {
      usage += Concat(" [", term, "]");
    }
    options += FormatHelpEntry(term, option->get_description(), option->get_default_str());
  }
  return Concat(WrapWords(app.get_description(), ""), "\n", usage, "\n",
                options.empty() ? "" : "\nOptions:\n", options);
}

}  // namespace jfs::daemon
