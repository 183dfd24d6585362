#include "core/ns/tables/token_table.h"

#include "core/base/archive.h"
#include "core/ns/rows/keys.h"

namespace jfs::ns {
namespace {

constexpr uint8_t kTokenRowVersion = 1;
constexpr int kMostExpiredInEntry = 1000;

}  // namespace

std::optional<TokenRecord> DecodeTokenRow(std::string_view key, std::string_view value) {
  TokenRecord record;
  if (!DecodeVersioned(kTokenRowVersion, value, &record) ||
      key != TokenKey(record.token.identifier.id))
    return std::nullopt;
  return record;
}

uint64_t TokenTable::CountOf(const std::string& user) const {
  const auto found = counts_.find(user);
  return found == counts_.end() ? 0 : found->second;
}

const TokenRecord* TokenTable::Find(const TokenIdentifier& identifier) const {
  const auto found = rows_.find(identifier.id);
  if (found == rows_.end() || found->second.record.token.identifier != identifier) return nullptr;
  return &found->second.record;
}

void TokenTable::Add(Row row) {
  const uint64_t id = row.record.token.identifier.id;
  by_expiry_.emplace(row.record.expires_millis, id);
  ++counts_[row.record.user];
  rows_.emplace(id, std::move(row));
}

bool TokenTable::Restore(std::string_view key, std::string_view value) {
  std::optional<TokenRecord> record = DecodeTokenRow(key, value);
  if (!record.has_value()) return false;
  Add({*std::move(record), RowHash(key, value)});
  return true;
}

void TokenTable::Put(TokenRecord record, RowWriter* rows) {
  const uint64_t id = record.token.identifier.id;
  if (rows_.contains(id)) Remove(id, rows);
  const std::string value = EncodeVersioned(kTokenRowVersion, record);
  Add({std::move(record), rows->Insert(TokenKey(id), value)});
}

void TokenTable::Remove(uint64_t id, RowWriter* rows) {
  const auto gone = rows_.extract(id);
  const Row& row = gone.mapped();
  rows->Remove(TokenKey(id), row.hash);
  by_expiry_.erase({row.record.expires_millis, id});
  if (--counts_[row.record.user] == 0) counts_.erase(row.record.user);
}

void TokenTable::RemoveAll(RowWriter* rows) {
  while (!empty()) Remove(rows_.begin()->first, rows);
}

void TokenTable::RemoveExpired(uint64_t millis, RowWriter* rows) {
  for (int i = 0; i < kMostExpiredInEntry && !empty() && by_expiry_.begin()->first <= millis; ++i) {
    Remove(by_expiry_.begin()->second, rows);
  }
}

}  // namespace jfs::ns
