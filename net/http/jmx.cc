#include "net/http/jmx.h"

#include <fnmatch.h>
#include <microhttpd.h>

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_split.h"

#include "core/base/concat.h"

namespace jfs::net {
namespace {

std::pair<std::string, std::string> SplitOnce(absl::string_view text, const char* separator) {
  return absl::StrSplit(text, absl::MaxSplits(separator, 1));
}

std::map<std::string, std::string> ParametersOf(const HttpRequest& request) {
  std::map<std::string, std::string> parameters;
  for (const absl::string_view part : absl::StrSplit(request.target, absl::ByAnyChar("?&"))) {
    auto [name, value] = SplitOnce(part, "=");
    value.resize(MHD_http_unescape(value.data()));
    parameters[name] = value;
  }
  return parameters;
}

// As ObjectName.apply: keys have no order, and a * among them stands for those that are left out.
bool MatchesBean(const std::string& pattern, std::map<std::string, std::string> keys) {
  const auto [domain, list] = SplitOnce(pattern, ":");
  bool open = false;
  for (const absl::string_view part : absl::StrSplit(list, ',')) {
    const auto [key, value] = SplitOnce(part, "=");
    const auto own = keys.extract(key);
    open = open || part == "*";
    if (part != "*" && (own.empty() || fnmatch(value.c_str(), own.mapped().c_str(), 0) != 0))
      return false;
  }
  return fnmatch(domain.c_str(), "Hadoop", 0) == 0 && (open || keys.empty());
}

}  // namespace

HttpResponse AnswerJmx(const HttpRequest& request, const std::string& service,
                       const nlohmann::json& beans) {
  std::map<std::string, std::string> parameters = ParametersOf(request);
  parameters.try_emplace("qry", "*:*");
  const bool single = parameters.contains("get");
  const auto [pattern, attribute] = SplitOnce(parameters[single ? "get" : "qry"], "::");
  nlohmann::json found = nlohmann::json::array();
  for (const auto& [name, attributes] : beans.items()) {
    if (!MatchesBean(pattern, {{"service", service}, {"name", name}}) ||
        (single && !attributes.contains(attribute)))
      continue;
    found.push_back(single ? nlohmann::json{{attribute, attributes[attribute]}} : attributes);
    found.back()["name"] = Concat("Hadoop:service=", service, ",name=", name);
  }
  return {.status = single && found.empty() ? 404u : 200u,
          .type = kJsonText,
          .body = nlohmann::json{{"beans", found}}.dump(2, ' ', false,
                                                        nlohmann::json::error_handler_t::replace) +
                  "\n"};
}

uint64_t SumMetric(const StatusSnapshot& snapshot, std::string_view name) {
  double sum = 0;
  for (const Metric& metric : snapshot.metrics) {
    if (metric.name == name) sum += metric.value;
  }
  return static_cast<uint64_t>(sum);
}

nlohmann::json RowsOf(const StatusSnapshot& snapshot, std::string_view table) {
  nlohmann::json rows = nlohmann::json::array();
  const auto found = std::ranges::find(snapshot.tables, table, &StatusTable::name);
  if (found == snapshot.tables.end()) return rows;
  for (const std::vector<std::string>& cells : found->rows) {
    nlohmann::json& row = rows.emplace_back();
    for (size_t i = 0; i < cells.size(); ++i) row[found->columns[i]] = cells[i];
  }
  return rows;
}

}  // namespace jfs::net
