#include "storage/ranger/compiler.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "absl/time/time.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "storage/ranger/json_field.h"
#include "storage/ranger/path_syntax.h"

namespace jfs::ranger {
namespace {

using policy::Policy;
using policy::Principals;

constexpr size_t kMaxUnsupportedLines = 1000, kMaxPatternBytes = 8000, kMaxPolicies = 200'000;
// Paths, wildcards and tokens of all policies together. Each takes about 200 bytes of memory.
constexpr uint64_t kMaxPatternParts = 1'000'000;
// For all roles together, including inner ones each time that they are reached.
constexpr uint64_t kMaxRoleMembers = 4'000'000;

void SortNames(Principals* principals) {
  for (std::vector<std::string>* const names : {&principals->users, &principals->groups}) {
    std::ranges::sort(*names);
    names->erase(std::unique(names->begin(), names->end()), names->end());
  }
}

void AddUser(std::string name, Principals* principals) {
  if (name == "{USER}") {
    principals->everybody = true;
  } else if (name == "{OWNER}") {
    principals->owner = true;
  } else {
    principals->users.push_back(std::move(name));
  }
}

void AddGroup(std::string name, Principals* principals) {
  if (name == "public") {
    principals->everybody = true;
  } else {
    principals->groups.push_back(std::move(name));
  }
}

std::optional<policy::Period> ParsePeriod(const JsonField& schedule) {
  absl::TimeZone zone;
  const std::string name = schedule["timeZone"].Text();
  // The library would also open any file.
  const bool is_name = !name.starts_with('/') && name.find_first_of(".:") == std::string::npos;
  if (!name.empty() && (!is_name || name == "localtime" || !absl::LoadTimeZone(name, &zone)))
    return std::nullopt;
  const auto parse = [&](const char* key, WallMillis* out) {
    const std::string text = schedule[key].Text();
    absl::Time time;
    if (text.empty()) return true;
    if (!absl::ParseTime("%Y/%m/%d %H:%M:%S", text, zone, &time, nullptr)) return false;
    *out = WallMillis(std::max<int64_t>(absl::ToUnixMillis(time), 0));
    return true;
  };
  policy::Period period;
  if (!parse("startTime", &period.from) || !parse("endTime", &period.to) ||
      !schedule["recurrences"].Elements().empty())
    return std::nullopt;
  return period;
}

class Compiler {
 public:
  explicit Compiler(Fetch fetch) : fetch_(fetch) {}

  absl::StatusOr<policy::PolicySet> Run() && {
    JFS_RETURN_IF_ERROR(Read(DocumentKind::kPolicies, &Compiler::ReadService));
    if (!role_numbers_.empty())
      JFS_RETURN_IF_ERROR(Read(DocumentKind::kRoles, &Compiler::ReadRoles));
    if (tag_policy_ != 0) JFS_RETURN_IF_ERROR(Read(DocumentKind::kTags, &Compiler::ReadTags));
    if (policy::Encode(set_).size() > policy::kMaxEncodedBytes) {
      return absl::InvalidArgumentError(Concat("the policies of ", set_.service, " take more than ",
                                               policy::kMaxEncodedBytes >> 20, " MiB"));
    }
    return std::move(set_);
  }

 private:
  absl::Status Read(DocumentKind kind, void (Compiler::*read)(const JsonField&)) {
    JFS_ASSIGN_OR_RETURN(const Document* const document, fetch_(kind));
    const absl::StatusOr<nlohmann::json> parsed = ParseDocument(document->json);
    error_ = parsed.status();
    if (parsed.ok()) (this->*read)(JsonField(&*parsed, "", &error_));
    if (error_.ok()) return error_;
    return absl::InvalidArgumentError(Concat(document->origin, ": ", error_.message()));
  }

  void Fail(const std::string& why) { error_.Update(absl::InvalidArgumentError(why)); }

  void NoteUnsupported(std::string_view feature) {
    std::string line = Concat(subject_, " has ", feature, ", which is not supported");
    if (set_.unsupported.size() < kMaxUnsupportedLines &&
        (set_.unsupported.empty() || set_.unsupported.back() != line))
      set_.unsupported.push_back(std::move(line));
  }

  void ReadService(const JsonField& service) {
    set_.service = service["serviceName"].Text().substr(0, 255);
    set_.version = std::max<int64_t>(service["policyVersion"].Number(0), 0);
    ReadSyntax(service["serviceDef"]);
    // Ranger leaves out an empty list of policies, but never the version. To its plug-in, an empty
    // list of changes means that nothing has changed.
    const bool listed = service["policies"].present();
    if (const JsonField changes = service["policyDeltas"];
        listed ? !changes.Elements().empty() : changes.present())
      Fail("it has only changes of the policies");
    if (!listed && !service["policyVersion"].present())
      Fail("it has no policies, and no policyVersion");
    ReadAccessTypes(service["serviceDef"]);
    ReadSettings(service["serviceConfig"]);
    for (const JsonField& one : service["policies"].Elements()) ReadPolicy(one, Policy::kNoZone);
    for (const auto& [name, zone] : service["securityZones"].Members()) ReadZone(name, zone);
    for (const JsonField& one : service["tagPolicies"]["policies"].Elements()) {
      if (one["isEnabled"].Flag(true)) tag_policy_ = std::max<int64_t>(one["id"].Number(1), 1);
    }
  }

  void ReadSyntax(const JsonField& definition) {
    if (!definition.present())
      return Fail("it has no serviceDef: use a download or a plug-in's cache, not an export");
    const std::vector<JsonField> resources = definition["resources"].Elements();
    if (resources.size() != 1 || resources[0]["name"].Text() != "path" ||
        !resources[0]["matcher"].Text().ends_with(".RangerPathResourceMatcher"))
      return Fail("its serviceDef is not that of HDFS, with one path and Ranger's matcher for it");
    const JsonField options = resources[0]["matcherOptions"];
    const auto read = [&](const char* key, char* out) {
      if (const std::string text = options[key].Text(); !text.empty()) *out = text[0];
    };
    set_.ignores_case = syntax_.ignores_case = options["ignoreCase"].Flag(true);
    syntax_.has_wildcards = options["wildCard"].Flag(true);
    syntax_.has_tokens = options["replaceTokens"].Flag(true);
    syntax_.token_prefix = options["tokenDelimiterPrefix"].Text();
    read("pathSeparatorChar", &syntax_.separator);
    read("tokenDelimiterStart", &syntax_.token_start);
    read("tokenDelimiterEnd", &syntax_.token_end);
    read("tokenDelimiterEscape", &syntax_.escape);
  }

  void ReadAccessTypes(const JsonField& definition) {
    const auto plain = access_types_;
    for (const char* const list : {"accessTypes", "markerAccessTypes"}) {
      for (const JsonField& type : definition[list].Elements()) {
        uint8_t& bits = access_types_[type["name"].Text()];
        for (const std::string& implied : type["impliedGrants"].Texts())
          bits |= plain.contains(implied) ? plain.at(implied) : 0;
      }
    }
  }

  void ReadSettings(const JsonField& settings) {
    subject_ = "the service";
    for (const auto& [key, value] : settings.Members()) {
      const bool users = key == "ranger.plugin.super.users";
      if (users || key == "ranger.plugin.super.groups") {
        const std::string names = value.Text();
        for (const absl::string_view name : absl::StrSplit(names, ',', absl::SkipWhitespace())) {
          std::string trimmed(absl::StripAsciiWhitespace(name));
          users ? set_.superusers.users.push_back(trimmed) : AddGroup(trimmed, &set_.superusers);
        }
      } else if (key.starts_with("ranger.plugin.") && !key.starts_with("ranger.plugin.audit.") &&
                 key != "ranger.plugin.service.admins") {
        NoteUnsupported(Concat("the setting ", key.substr(0, 100)));
      }
    }
    SortNames(&set_.superusers);
  }

  std::optional<policy::Resource> CompilePaths(const std::vector<std::string>& paths,
                                               bool recursive) {
    const auto is_special = [&](char c) {
      return c == '*' || c == '?' || c == syntax_.token_start;
    };
    for (const std::string& path : paths) parts_ += 1 + std::ranges::count_if(path, is_special);
    if (parts_ > kMaxPatternParts) {
      Fail(Concat("it has more than ", kMaxPatternParts, " paths, wildcards and tokens"));
      return std::nullopt;
    }
    const auto is_long = [](const std::string& path) { return path.size() > kMaxPatternBytes; };
    return std::ranges::any_of(paths, is_long) ? std::nullopt : syntax_.Compile(paths, recursive);
  }

  void ReadZone(const std::string& name, const JsonField& zone) {
    std::vector<std::string> paths;
    for (const JsonField& resource : zone["resources"].Elements())
      std::ranges::copy(resource["path"].Texts(), std::back_inserter(paths));
    if (paths.empty()) return;
    // Ranger then finds the zone of some paths, but not of others that differ only in case.
    subject_ = Concat("security zone ", name.substr(0, 100));
    if (syntax_.ignores_case) NoteUnsupported("a service with ignoreCase");
    std::optional<policy::Resource> area = CompilePaths(paths, /*recursive=*/true);
    if (!area) return Fail(subject_ + " has unsupported paths");
    set_.zones.push_back(*std::move(area));
    for (const JsonField& one : zone["policies"].Elements()) ReadPolicy(one, set_.zones.size());
  }

  void ReadResource(const JsonField& resources, Policy* out) {
    const JsonField path = resources["path"];
    std::optional<policy::Resource> resource =
        CompilePaths(path["values"].Texts(), path["isRecursive"].Flag(false));
    if (resource.has_value()) {
      resource->excludes = path["isExcludes"].Flag(false);
    } else {
      NoteUnsupported(
          "a path that is missing, empty, too long, an expression, or not ASCII with ignoreCase");
      out->grants = false;
    }
    out->resources.push_back(std::move(resource).value_or(EveryPath()));
  }

  // `restricts`: a match takes rights away, so an item counts even if its condition is unknown.
  std::vector<policy::Item> ReadItems(const JsonField& list, bool restricts) {
    std::vector<policy::Item> items;
    for (const JsonField& field : list.Elements()) {
      policy::Item item;
      for (const JsonField& access : field["accesses"].Elements()) {
        if (!access["isAllowed"].Flag(true)) continue;
        const std::string type = access["type"].Text();
        const auto known = access_types_.find(type);
        if (known == access_types_.end())
          NoteUnsupported(Concat("the access type '", type.substr(0, 100), "'"));
        item.access |= known != access_types_.end() ? known->second
                       : restricts                  ? policy::kAllAccess
                                                    : 0;
      }
      if (!field["conditions"].Elements().empty()) {
        NoteUnsupported("a condition");
        if (!restricts) continue;
      }
      for (std::string& user : field["users"].Texts()) AddUser(std::move(user), &item.principals);
      for (std::string& name : field["groups"].Texts()) AddGroup(std::move(name), &item.principals);
      SortNames(&item.principals);
      for (const std::string& role : field["roles"].Texts())
        item.roles.push_back(role_numbers_.try_emplace(role, role_numbers_.size()).first->second);
      // Others never match, and a small document could have millions of them.
      const Principals& who = item.principals;
      if (item.access != 0 && (who.everybody || who.owner || !who.users.empty() ||
                               !who.groups.empty() || !item.roles.empty()))
        items.push_back(std::move(item));
    }
    return items;
  }

  void ReadPolicy(const JsonField& field, size_t zone) {
    // Types 1 to 3 are masks, row filters and audit filters.
    const int64_t type = field["policyType"].Number(0);
    if (!field["isEnabled"].Flag(true) || (type >= 1 && type <= 3)) return;
    if (set_.policies.size() >= kMaxPolicies)
      return Fail(Concat("it has more than ", kMaxPolicies, " policies"));
    Policy out{.id = static_cast<uint64_t>(field["id"].Number(0)),
               .name = field["name"].Text().substr(0, 255),
               .zone = static_cast<uint32_t>(zone),
               .denies_all_else = field["isDenyAllElse"].Flag(false)};
    subject_ = Concat("policy ", out.id, " (", out.name, ")");
    const auto only_deny = [&](std::string_view feature) {
      NoteUnsupported(feature);
      out.grants = false;
    };
    if (type != 0) only_deny("an unknown type");
    const int64_t priority = field["policyPriority"].Number(0);
    out.priority = priority == 0 || priority == 1 ? priority : Policy::kHighestPriority;
    if (out.priority == Policy::kHighestPriority) only_deny("an unknown priority");
    if (!field["conditions"].Elements().empty()) only_deny("a condition");
    ReadResource(field["resources"], &out);
    for (const JsonField& more : field["additionalResources"].Elements()) ReadResource(more, &out);
    for (const JsonField& schedule : field["validitySchedules"].Elements()) {
      const std::optional<policy::Period> period = ParsePeriod(schedule);
      if (!period.has_value()) only_deny("a schedule that recurs, or has an unknown time or zone");
      out.periods.push_back(period.value_or(policy::Period()));
    }
    out.allow = ReadItems(field["policyItems"], /*restricts=*/false);
    out.allow_exceptions = ReadItems(field["allowExceptions"], /*restricts=*/true);
    out.deny = ReadItems(field["denyPolicyItems"], /*restricts=*/true);
    out.deny_exceptions = ReadItems(field["denyExceptions"], /*restricts=*/false);
    set_.policies.push_back(std::move(out));
  }

  void ReadRoles(const JsonField& document) {
    std::map<std::string, JsonField> roles;
    for (const JsonField& role : document["rangerRoles"].Elements())
      roles.emplace(role["name"].Text(), role);
    set_.roles.resize(role_numbers_.size());
    uint64_t work = 0;
    for (const auto& [name, number] : role_numbers_) {
      Principals& members = set_.roles[number];
      std::set<std::string> seen = {name};
      for (std::vector<std::string> open = {name}; !open.empty();) {
        const auto role = roles.find(open.back());
        // Ranger does not delete a role that is in use, so the documents are from different
        // moments.
        if (role == roles.end())
          return Fail(
              Concat("it lacks the role ", open.back().substr(0, 100), ", which a policy needs"));
        open.pop_back();
        const auto each = [&](const char* list, const auto& add) {
          for (const JsonField& member : role->second[list].Elements()) {
            std::string text = member["name"].Text();
            work += 1 + text.size() / 32;
            add(std::move(text));
          }
        };
        each("users", [&](std::string user) { members.users.push_back(std::move(user)); });
        each("groups", [&](std::string group) { AddGroup(std::move(group), &members); });
        each("roles", [&](std::string inner) {
          if (seen.insert(inner).second) open.push_back(std::move(inner));
        });
        if (work > kMaxRoleMembers)
          return Fail(Concat("its roles have more than ", kMaxRoleMembers, " members in all"));
      }
      SortNames(&members);
    }
  }

  void ReadTags(const JsonField& document) {
    for (const JsonField& tagged : document["serviceResources"].Elements()) {
      const JsonField resources = tagged["resourceElements"];
      const std::vector<std::string> paths = resources["path"]["values"].Texts();
      subject_ = Concat("the path ", paths.empty() ? "" : paths[0].substr(0, 255));
      NoteUnsupported("a tag");
      Policy out{.id = tag_policy_,
                 .name = "tagged path",
                 .priority = Policy::kHighestPriority,
                 .zone = Policy::kEveryZone,
                 .denies_all_else = true};
      ReadResource(resources, &out);
      set_.policies.push_back(std::move(out));
    }
  }

  const Fetch fetch_;
  absl::Status error_;   // of the document that is being read
  std::string subject_;  // of NoteUnsupported
  PathSyntax syntax_;
  std::map<std::string, uint8_t> access_types_ = {
      {"read", policy::kRead}, {"write", policy::kWrite}, {"execute", policy::kExecute}};
  std::map<std::string, uint32_t> role_numbers_;  // of those that policies name
  uint64_t tag_policy_ = 0;                       // the id of any that is enabled
  uint64_t parts_ = 0;
  policy::PolicySet set_;
};

}  // namespace

absl::StatusOr<policy::PolicySet> Compile(Fetch fetch) { return Compiler(fetch).Run(); }

int64_t VersionOf(DocumentKind kind, std::string_view json) {
  const absl::StatusOr<nlohmann::json> parsed = ParseDocument(json);
  absl::Status ignored;
  const char* const key = kind == DocumentKind::kPolicies ? "policyVersion"
                          : kind == DocumentKind::kRoles  ? "roleVersion"
                                                          : "tagVersion";
  return parsed.ok() ? JsonField(&*parsed, "", &ignored)[key].Number(-1) : -1;
}

}  // namespace jfs::ranger
