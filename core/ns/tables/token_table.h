#ifndef CORE_NS_TABLES_TOKEN_TABLE_H_
#define CORE_NS_TABLES_TOKEN_TABLE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "core/ns/api/token.h"
#include "core/ns/rows/rows.h"

namespace jfs::ns {

// The value of a token's row. It has a secret, so it never goes to the mirror.
struct TokenRecord {
  Token token;
  std::string user;  // that the owner's name stands for
  // In log time: when it expires, and the latest time to which a renewal can move that.
  uint64_t expires_millis = 0, last_millis = 0;

  static void Fields(auto& a, auto& self) {
    a(self.token, self.user, self.expires_millis, self.last_millis);
  }
};

// Returns nothing if this is no row of a token.
std::optional<TokenRecord> DecodeTokenRow(std::string_view key, std::string_view value);

// All delegation tokens, in memory and as rows.
class TokenTable {
 public:
  bool empty() const { return rows_.empty(); }
  uint64_t size() const { return rows_.size(); }
  uint64_t CountOf(const std::string& user) const;
  // Returns null unless a token has exactly this identifier. It may have expired. The result is
  // valid until the next change.
  const TokenRecord* Find(const TokenIdentifier& identifier) const;

  // Takes a row of the store. Returns false if it cannot be decoded.
  bool Restore(std::string_view key, std::string_view value);
  // Adds the token, or replaces it.
  void Put(TokenRecord record, RowWriter* rows);
  void Remove(uint64_t id, RowWriter* rows);
  void RemoveAll(RowWriter* rows);
  // Removes tokens that expired at this log time or earlier, but only as many as fit into a step.
  void RemoveExpired(uint64_t millis, RowWriter* rows);

 private:
  struct Row {
    TokenRecord record;
    uint64_t hash = 0;
  };

  void Add(Row row);

  std::map<uint64_t, Row> rows_;                       // by id
  std::set<std::pair<uint64_t, uint64_t>> by_expiry_;  // log time and id
  std::map<std::string, uint64_t> counts_;             // by user
};

}  // namespace jfs::ns

#endif  // CORE_NS_TABLES_TOKEN_TABLE_H_
