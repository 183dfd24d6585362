#include "server/daemon/key_table.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/base/concat.h"

namespace jfs::daemon {
namespace {

constexpr std::string_view kNamespacePrefix = "jfs.namespaces.";

size_t EditDistance(std::string_view a, std::string_view b) {
  std::vector<size_t> row(b.size() + 1);
  for (size_t j = 0; j <= b.size(); ++j) row[j] = j;
  for (size_t i = 1; i <= a.size(); ++i) {
    size_t diagonal = std::exchange(row[0], i);
    for (size_t j = 1; j <= b.size(); ++j) {
      const size_t substitute = diagonal + (a[i - 1] == b[j - 1] ? 0 : 1);
      diagonal = row[j];
      row[j] = std::min({row[j] + 1, row[j - 1] + 1, substitute});
    }
  }
  return row[b.size()];
}

}  // namespace

std::string_view MatchName(std::string_view pattern, std::string_view key) {
  constexpr std::string_view kPlace = "NAME";
  const size_t at = pattern.find(kPlace);
  if (at == std::string_view::npos || !key.starts_with(pattern.substr(0, at))) return "";
  const std::string_view end = pattern.substr(at + kPlace.size());
  key.remove_prefix(at);
  return key.ends_with(end) ? key.substr(0, key.size() - end.size()) : "";
}

std::vector<KeyInfo> KeyTable::all() const {
  std::vector<KeyInfo> both(cluster_keys.begin(), cluster_keys.end());
  both.insert(both.end(), keys.begin(), keys.end());
  return both;
}

const KeyInfo* KeyTable::Find(std::string_view key) const {
  for (const std::span<const KeyInfo> rows : {cluster_keys, keys}) {
    for (const KeyInfo& info : rows) {
      if (info.name == key || !MatchName(info.name, key).empty()) return &info;
    }
  }
  return nullptr;
}

NamespaceKey KeyTable::ParseNamespaceKey(std::string_view key) const {
  if (!key.starts_with(kNamespacePrefix)) return {};
  key.remove_prefix(kNamespacePrefix.size());
  for (const NamespaceField& field : namespace_fields) {
    if (key.size() <= field.name.size() + 1 || !key.ends_with(field.name)) continue;
    const std::string_view name = key.substr(0, key.size() - field.name.size() - 1);
    if (key[name.size()] == '.') return {.name = std::string(name), .field = field.name};
  }
  return {};
}

bool KeyTable::Knows(std::string_view key) const {
  return Find(key) != nullptr || !ParseNamespaceKey(key).name.empty();
}

bool KeyTable::HasEffect(std::string_view key) const {
  if (const KeyInfo* const info = Find(key); info != nullptr) return info->has_effect;
  const std::string_view name = ParseNamespaceKey(key).field;
  return std::any_of(
      namespace_fields.begin(), namespace_fields.end(),
      [&](const NamespaceField& field) { return field.name == name && field.has_effect; });
}

std::string KeyTable::FindMistyped(std::string_view key) const {
  constexpr size_t kMostSlips = 2;
  const auto resembles = [key](std::string_view known) {
    return key.size() <= known.size() + kMostSlips && known.size() <= key.size() + kMostSlips &&
           EditDistance(key, known) <= kMostSlips;
  };
  for (const KeyInfo& info : all()) {
    // Any short word resembles another one.
    if (info.name.size() > 3 * kMostSlips && resembles(info.name)) return std::string(info.name);
  }
  if (!key.starts_with(kNamespacePrefix) || key.size() > 200) return "";
  const std::string_view rest = key.substr(kNamespacePrefix.size());
  for (const NamespaceField& field : namespace_fields) {
    std::string known = NamespaceKeyOf(rest.substr(0, rest.find('.')), field.name);
    if (resembles(known)) return known;
  }
  return "";
}

std::string KeyTable::Nearest(std::string_view key) const {
  if (key.size() > 200) return "";
  std::string_view best;
  size_t best_distance = key.size() / 3 + 1;
  std::vector<KeyInfo> known = all();
  if (other_server != nullptr)
    known.insert(known.end(), other_server->keys.begin(), other_server->keys.end());
  for (const KeyInfo& info : known) {
    if (info.name == Concat("store.", key)) return std::string(info.name);
    const size_t distance = EditDistance(key, info.name);
    // A long common prefix alone, as Hadoop's keys have, does not make two keys similar.
    const auto common = std::ranges::mismatch(key, info.name).in1 - key.begin();
    const size_t rest = key.size() - common;
    if (distance < best_distance && (rest == 0 || distance <= std::max<size_t>(3, rest / 2))) {
      best_distance = distance;
      best = info.name;
    }
  }
  return std::string(best);
}

std::string NamespaceKeyOf(std::string_view name, std::string_view field) {
  return Concat(kNamespacePrefix, name, ".", field);
}

std::string ShownKey(std::string_view key) {
  const auto fits = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
           c == '-' || c == '_';
  };
  constexpr size_t kLongest = 100;
  const bool shown = key.size() <= kLongest && std::all_of(key.begin(), key.end(), fits);
  // A word without a dot is not a key, but a short one is not a secret either.
  if (shown && (key.find('.') != std::string_view::npos || key.size() < 4)) return std::string(key);
  return "the text before '='";
}

}  // namespace jfs::daemon
