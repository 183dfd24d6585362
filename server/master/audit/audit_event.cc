#include "server/master/audit/audit_event.h"

#include <algorithm>
#include <type_traits>
#include <utility>
#include <variant>

#include "core/ns/api/error_text.h"

namespace jfs::master {
namespace {

// Every valid path fits. Clients can send longer ones.
constexpr size_t kMostPathBytes = 32'000;

// The namespace takes any number of slashes for one. They must not hide the rest of a path.
std::string ShowPath(std::string shown) {
  const size_t size = shown.size();
  const auto repeats = [](char a, char b) { return a == '/' && b == '/'; };
  shown.erase(std::unique(shown.begin(), shown.end(), repeats), shown.end());
  if (shown.size() > kMostPathBytes) ns::CutText(kMostPathBytes, &shown);
  if (shown.size() < size) shown.shrink_to_fit();
  return shown;
}

AuditEvent EventOf(ns::AuditText text) {
  AuditEvent event;
  event.command = text.command;
  event.source = ShowPath(std::move(text.source));
  event.target = ShowPath(std::move(text.target));
  return event;
}

template <typename Call>
std::optional<AuditEvent> Describe(const Call& call) {
  if constexpr (Call::kInfo.audit == ns::Audit::kNone) {
    return std::nullopt;
  } else {
    AuditEvent event = EventOf(call.AuditAs());
    // For the case that the outcome is unknown.
    if constexpr (std::is_same_v<Call, ns::SetPermission>) event.ownership.mode = call.mode;
    if constexpr (std::is_same_v<Call, ns::SetOwner>) event.ownership = {call.user, call.group};
    if constexpr (std::is_same_v<Call, ns::MoveVolume>) {
      event.target = call.uri;  // no path: it keeps its slashes
      ns::CutText(kMostPathBytes, &event.target);
    }
    return event;
  }
}

}  // namespace

std::optional<AuditEvent> DescribeCall(const ns::Operation& operation) {
  return std::visit([](const auto& call) { return Describe(call); }, operation);
}

std::optional<AuditEvent> DescribeCall(const ns::Query& query) {
  return std::visit([](const auto& call) { return Describe(call); }, query);
}

}  // namespace jfs::master
