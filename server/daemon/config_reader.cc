#include "server/daemon/config_reader.h"

#include <algorithm>
#include <map>

#include "absl/strings/numbers.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/ns/api/namespace_name.h"
#include "os/memory_limit.h"
#include "server/daemon/units.h"

namespace jfs::daemon {
namespace {

constexpr char kNamespaces[] = "jfs.namespaces";

// Returns "a, b and c".
std::string Enumerate(std::initializer_list<std::string_view> words) {
  std::string out;
  for (auto word = words.begin(); word != words.end(); ++word) {
    if (word != words.begin()) out += word + 1 == words.end() ? " and " : ", ";
    out += *word;
  }
  return out;
}

}  // namespace

std::string ConfigReader::Text(std::string_view key) const {
  const auto it = settings_.find(key);
  const KeyInfo* const info = keys_.Find(key);
  std::string text = it != settings_.end() ? it->second.value : "";
  if (info == nullptr) return text;
  if (it == settings_.end()) text = info->default_value;
  if (info->range.unit.name.empty()) return text;
  const std::optional<uint64_t> number = ParseQuantity(text, info->range.unit);
  return number.has_value() ? Concat(*number) : text;
}

bool ConfigReader::HasBlankInFront(std::string_view key) const {
  const auto it = settings_.find(key);
  return it != settings_.end() && it->second.blank_in_front;
}

std::vector<std::pair<std::string, std::string>> ConfigReader::ListNamedKeys(
    std::string_view prefix) const {
  std::vector<std::pair<std::string, std::string>> out;
  for (const auto& [key, setting] : settings_) {
    const KeyInfo* const info = key.starts_with(prefix) ? keys_.Find(key) : nullptr;
    const std::string_view name = info == nullptr ? "" : MatchName(info->name, key);
    if (!name.empty()) out.emplace_back(key, name);
  }
  return out;
}

absl::Status ConfigReader::Error(std::string_view key, std::string_view why) const {
  const auto it = settings_.find(key);
  if (it != settings_.end() && !it->second.derived_from.empty()) key = it->second.derived_from;
  return absl::InvalidArgumentError(
      Concat(it != settings_.end() ? it->second.source : "configuration", ": ", key, ": ", why));
}

absl::Status ConfigReader::NumberIn(std::string_view key, const KeyInfo::Range& range,
                                    uint64_t* out) const {
  const std::string text = Text(key);
  if (text.find_first_not_of("0123456789") == std::string::npos && absl::SimpleAtoi(text, out) &&
      *out >= range.min && *out <= range.max) {
    return absl::OkStatus();
  }
  const char* const suffixes = range.unit.millis == 0 ? "k, m, g and t" : "ms, s, m, h and d";
  if (range.unit.millis > 1 && !ParseQuantity(text, range.unit).has_value() &&
      ParseQuantity(text, kMillisUnit).has_value()) {
    return Error(key, Concat("'", text, "' is not a whole number of ", range.unit.name));
  }
  return Error(key, Concat("'", text, "' is not a number from ", range.min, " to ", range.max,
                           range.unit.name.empty()
                               ? ""
                               : Concat(" ", range.unit.name, ". Units are ", suffixes)));
}

absl::Status ConfigReader::Number(std::string_view key, uint64_t* out) const {
  const KeyInfo* const info = keys_.Find(key);
  CHECK(info != nullptr && info->range.max > 0) << key << " is not declared as a number";
  return NumberIn(key, info->range, out);
}

absl::Status ConfigReader::Time(std::string_view key, Duration* out) const {
  JFS_RETURN_IF_ERROR(Number(key, out));
  *out *= keys_.Find(key)->range.unit.millis * kMillisecond;
  return absl::OkStatus();
}

absl::Status ConfigReader::Port(std::string_view key, uint16_t* out) const {
  uint64_t number = 0;
  JFS_RETURN_IF_ERROR(NumberIn(key, {0, 65535}, &number));
  *out = static_cast<uint16_t>(number);
  return absl::OkStatus();
}

absl::Status ConfigReader::Bool(std::string_view key, bool* out) const {
  const std::string text = Text(key);
  if (text != "true" && text != "false") {
    return Error(key, Concat("'", text, "' is neither true nor false"));
  }
  *out = text == "true";
  return absl::OkStatus();
}

absl::Status ConfigReader::Choice(std::string_view key,
                                  std::initializer_list<std::string_view> words,
                                  std::string* out) const {
  *out = Text(key);
  if (std::find(words.begin(), words.end(), *out) != words.end()) return absl::OkStatus();
  return Error(key, Concat("'", *out, "' is none of ", Enumerate(words)));
}

absl::Status ConfigReader::Hosts(std::string_view key,
                                 const std::shared_ptr<const net::ChangingHosts>& masters,
                                 net::HostList* out) const {
  absl::StatusOr<net::HostList> list = net::ParseHostList(Text(key), masters);
  if (!list.ok()) return Error(key, MessageOf(list.status()));
  *out = *std::move(list);
  return absl::OkStatus();
}

absl::Status ConfigReader::LogLevel(std::string_view key, std::string* out) const {
  return Choice(key, {"trace", "debug", "info", "warn", "error"}, out);
}

absl::Status ConfigReader::NamespaceNames(std::vector<std::string>* out) const {
  for (const std::string& name : Split(Text(kNamespaces), ',')) {
    if (!ns::IsNamespaceName(name)) {
      return Error(kNamespaces, Concat("'", name, "' is not a name: ", ns::kNamespaceNameRule));
    }
    if (std::find(out->begin(), out->end(), name) != out->end()) {
      return Error(kNamespaces, Concat("'", name, "' is in it twice"));
    }
    if (const std::string key = NamespaceKeyOf(name, "mode"); Has(key) && Text(key) != "block") {
      return Error(key,
                   "must be block. There is no mode in which the objects of a bucket appear as "
                   "files: import them into a namespace with mode=block");
    }
    out->push_back(name);
  }
  return absl::OkStatus();
}

absl::Status ConfigReader::CheckKeys() const {
  for (const auto& [key, setting] : settings_) {
    if (!keys_.Knows(key)) return Error(key, "there is no such key");
  }
  return absl::OkStatus();
}

absl::Status ConfigReader::CheckNamespaceKeys(const std::vector<std::string>& names) const {
  for (const auto& [key, setting] : settings_) {
    const std::string name = keys_.ParseNamespaceKey(key).name;
    if (name.empty() || std::find(names.begin(), names.end(), name) != names.end()) continue;
    return Error(key, Concat("there is no namespace '", name, "' in ", kNamespaces, "=",
                             Text(kNamespaces), ": add it there or remove this line"));
  }
  return absl::OkStatus();
}

absl::Status ConfigReader::Proxy(std::string_view key, std::string* out) const {
  *out = Text(key);
  if (out->empty()) return absl::OkStatus();
  for (const std::string_view scheme : {"http://", "https://", "socks5://", "socks5h://"}) {
    if (out->starts_with(scheme) && out->size() > scheme.size()) return absl::OkStatus();
  }
  return Error(key, "is not the URL of a proxy: give http://HOST:PORT, or https:// or socks5h://");
}

absl::Status ConfigReader::CheckAccessKey(std::string_view id, std::string_view secret) const {
  if (Text(id).empty() == Text(secret).empty()) return absl::OkStatus();
  if (!Text(id).empty()) std::swap(id, secret);
  return Error(id, Concat("is needed with ", secret,
                          ": set it, or remove both to use the cloud's credential chain"));
}

absl::Status ConfigReader::CheckPortsDiffer(
    const std::vector<std::pair<std::string, uint16_t>>& key_and_port) const {
  std::map<uint16_t, std::string_view> used;
  for (const auto& [key, port] : key_and_port) {
    if (port == 0) continue;  // the kernel chooses
    const auto [it, inserted] = used.emplace(port, key);
    if (!inserted) {
      return Error(key,
                   Concat("port ", port, " is also that of ", it->second, ": give each its own"));
    }
  }
  return absl::OkStatus();
}

absl::Status ConfigReader::Memory(std::string_view key, uint64_t* out) const {
  *out = std::max(os::MemoryLimit(), keys_.Find(key)->range.min);
  return Text(key).empty() ? absl::OkStatus() : Number(key, out);
}

}  // namespace jfs::daemon
