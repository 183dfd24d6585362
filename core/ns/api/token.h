#ifndef CORE_NS_API_TOKEN_H_
#define CORE_NS_API_TOKEN_H_

#include <cstdint>
#include <string>

#include "core/base/time.h"
#include "core/ns/api/call_info.h"

// Delegation tokens. A token lets a task log in without a ticket of Kerberos. It holds for all
// namespaces of the cluster. docs/internals/decisions/0021-tokens.md has the reasons.
namespace jfs::ns {

// The public part of a token. A client shows all of it.
struct TokenIdentifier {
  uint64_t id = 0;        // the position at which it was issued
  std::string owner;      // "alice@EXAMPLE.COM"
  std::string renewer;    // the user who may renew it, or empty
  std::string real_user;  // the proxy user who has asked for it, or empty
  // These are only for clients. Log time decides when a token ends.
  WallMillis issued, last;

  static void Fields(auto& a, auto& self) {
    a(self.id, self.owner, self.renewer, self.real_user, self.issued, self.last);
  }
  friend bool operator==(const TokenIdentifier&, const TokenIdentifier&) = default;
};

struct Token {
  TokenIdentifier identifier;
  std::string password;

  static void Fields(auto& a, auto& self) { a(self.identifier, self.password); }
  friend bool operator==(const Token&, const Token&) = default;
};

// The answer to RenewToken.
struct TokenExpiry {
  WallMillis at;

  static void Fields(auto& a, auto& self) { a(self.at); }
  friend bool operator==(const TokenExpiry&, const TokenExpiry&) = default;
};

// Makes a token for the caller, and answers it. The leader has checked that the caller may have
// one.
struct IssueToken {
  std::string owner, renewer, real_user;
  std::string password;       // random bytes of the leader
  uint64_t renew_millis = 0;  // it expires after so much log time, unless it is renewed
  uint64_t max_millis = 0;    // no renewal keeps it for longer

  static constexpr auto kInfo = CommandInfo(52, kVersion040, Scope::kNamespace,
                                            Allowed::kWhenSuperseded | Allowed::kInMigration,
                                            Needs::kNothing, Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) {
    a(self.owner, self.renewer, self.real_user, self.password, self.renew_millis, self.max_millis);
  }
  std::string SafeModeText() const { return "issue delegation token"; }
  AuditText AuditAs() const { return {"getDelegationToken"}; }
};

// Lets a token live for `renew_millis` from now. Only for its renewer.
struct RenewToken {
  Token token;
  uint64_t renew_millis = 0;

  static constexpr auto kInfo = CommandInfo(53, kVersion040, Scope::kNamespace,
                                            Allowed::kWhenSuperseded | Allowed::kInMigration,
                                            Needs::kNothing, Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) { a(self.token, self.renew_millis); }
  std::string SafeModeText() const { return "renew delegation token"; }
  AuditText AuditAs() const;
};

// Ends a token. Only for its owner and its renewer.
struct CancelToken {
  TokenIdentifier identifier;

  static constexpr auto kInfo = CommandInfo(54, kVersion040, Scope::kNamespace,
                                            Allowed::kWhenSuperseded | Allowed::kInMigration,
                                            Needs::kNothing, Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) { a(self.identifier); }
  std::string SafeModeText() const { return "cancel delegation token"; }
  AuditText AuditAs() const;
};

// Asks for a token with its password, to check a login. Only a master itself may ask this.
struct FindToken {
  TokenIdentifier identifier;

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kAnyMaster, Audit::kNone);
};

}  // namespace jfs::ns

#endif  // CORE_NS_API_TOKEN_H_
