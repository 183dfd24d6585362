#include "cli/admin/cluster_view.h"

#include <algorithm>
#include <map>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include <nlohmann/json.hpp>

#include "core/base/concat.h"
#include "core/mirror/position.h"

namespace jfs::cli {

const std::string* FieldOf(const MasterLine& line, std::string_view name) {
  for (const auto& [field, value] : line.fields) {
    if (field == name) return &value;
  }
  return nullptr;
}

namespace {

using ::jfs::jindo::MasterStatusProto;

constexpr char kUnreachable[] = "UNREACHABLE";

uint64_t NumberOf(const MasterLine& line, std::string_view name) {
  const std::string* const text = FieldOf(line, name);
  uint64_t out = 0;
  return text != nullptr && absl::SimpleAtoi(*text, &out) ? out : 0;
}

void AddFields(const MasterStatusProto& from, MasterLine* line) {
  for (const MasterStatusProto::Field& field : from.fields()) {
    if (FieldOf(*line, field.name()) == nullptr)
      line->fields.emplace_back(field.name(), field.value());
  }
}

bool IsServingLeader(const MasterLine& line) {
  const std::string* const serving = FieldOf(line, "serving");
  return line.role == "LEADER" && (serving == nullptr || *serving == "1");
}

// Returns the leader, even if it does not serve yet because the cluster is being set up or
// recovers.
const MasterLine* WhoLeads(const std::vector<MasterLine>& lines) {
  const MasterLine* leader = LeaderOf(lines);
  if (leader != nullptr) return leader;
  for (const MasterLine& line : lines) {
    if (line.role != "LEADER") continue;
    if (leader == nullptr || NumberOf(line, "term") > NumberOf(*leader, "term")) leader = &line;
  }
  return leader;
}

}  // namespace

void NumberMasters(std::vector<StatusAnswer>* answers) {
  for (size_t i = 0; i < answers->size(); ++i) {
    auto& response = (*answers)[i].response;
    if (!response.has_value() || response->answeredby() != 0 || response->masters().empty())
      continue;
    const MasterStatusProto self = response->masters(0);
    response->set_answeredby(static_cast<uint32_t>(i + 1));
    response->clear_masters();
    for (size_t k = 0; k < answers->size(); ++k) {
      MasterStatusProto* const master = response->add_masters();
      if (k == i) *master = self;
      if (k != i) master->set_role(kUnreachable);
      master->set_node(static_cast<uint32_t>(k + 1));
      master->set_address((*answers)[k].client_address);
    }
  }
}

std::string OwnFieldOf(const ::jfs::jindo::MetaStatusResponseProto& status, std::string_view name) {
  for (const MasterStatusProto& master : status.masters()) {
    if (master.node() != status.answeredby()) continue;
    for (const auto& field : master.fields()) {
      if (field.name() == name) return field.value();
    }
  }
  return "";
}

const StatusAnswer* NewestOf(const std::vector<StatusAnswer>& answers) {
  const auto rank = [](const StatusAnswer& answer) {
    uint64_t revision = 0;
    if (!answer.response.has_value()) return revision;
    return absl::SimpleAtoi(OwnFieldOf(*answer.response, "revision"), &revision) ? revision + 1 : 1;
  };
  const auto newest = std::ranges::max_element(answers, {}, rank);
  return newest != answers.end() && newest->response.has_value() ? &*newest : nullptr;
}

std::vector<MasterLine> ViewOf(const std::vector<StatusAnswer>& answers) {
  std::map<uint32_t, MasterLine> lines;
  // First collect the masters of the newest set. Then each master's own answer counts.
  if (const StatusAnswer* const newest = NewestOf(answers)) {
    for (const MasterStatusProto& master : newest->response->masters()) {
      if (master.role() == "REMOVED") continue;
      lines.try_emplace(
          master.node(),
          MasterLine{.node = master.node(), .role = kUnreachable, .address = master.address()});
    }
  }
  for (const StatusAnswer& answer : answers) {
    if (!answer.response.has_value()) continue;
    for (const MasterStatusProto& master : answer.response->masters()) {
      if (master.node() != answer.response->answeredby() || !lines.contains(master.node()))
        continue;
      MasterLine& line = lines.at(master.node());
      line.role = master.role();
      AddFields(master, &line);
    }
  }
  std::vector<MasterLine> out;
  out.reserve(lines.size());
  for (const auto& [node, line] : lines) out.push_back(line);
  const MasterLine* const leader = LeaderOf(out);
  if (leader != nullptr) {
    const uint32_t leader_node = leader->node;
    for (const StatusAnswer& answer : answers) {
      if (!answer.response.has_value() || answer.response->answeredby() != leader_node) continue;
      for (const MasterStatusProto& master : answer.response->masters()) {
        if (master.node() == leader_node || !lines.contains(master.node())) continue;
        MasterLine& line = *std::find_if(
            out.begin(), out.end(), [&](const MasterLine& l) { return l.node == master.node(); });
        if (line.role == kUnreachable && master.role() != kUnreachable) {
          line.fields.emplace_back("leader_says", master.role());
        }
        AddFields(master, &line);
      }
    }
  }
  // A client address alone does not say which master is silent. But if nothing else is known, it is
  // still worth a line.
  if (out.empty()) {
    for (const StatusAnswer& answer : answers) {
      out.push_back({.role = kUnreachable, .address = answer.client_address});
    }
  }
  return out;
}

std::string FormatMasterLine(const MasterLine& line, bool detail) {
  std::string out = Concat(line.role, " ", line.address);
  for (const auto& [name, value] : line.fields) {
    // This field is a sentence. ExplainMirror prints it.
    if (name == kExplainField) continue;
    if (name == kClientAddressesField) continue;
    const bool always = name.starts_with('_') || name == "state";
    // The cluster id of `status` is another one, which survives a recovery.
    if (detail || always) out += Concat(" ", name == "cluster" ? "raft_group" : name, "=", value);
  }
  return out;
}

std::string ExplainMirror(const std::vector<MasterLine>& lines) {
  const MasterLine* const said_by = WhoLeads(lines);
  if (said_by == nullptr) {
    // With the backend ots, that is why none of them leads.
    for (const MasterLine& line : lines) {
      if (const std::string* const problem = FieldOf(line, "mirror_problem"))
        return Concat(line.address, " says: ", *problem);
    }
    return "no leader answers, so the state of the mirror is unknown";
  }
  const std::string* const found = FieldOf(*said_by, kExplainField);
  if (found != nullptr) return *found;
  return IsServingLeader(*said_by)
             ? "this cluster has no mirror"
             : "the leader does not serve yet, so the state of the mirror is unknown";
}

MirrorStanding MirrorStandingOf(const std::vector<MasterLine>& lines) {
  const MasterLine* const leader = WhoLeads(lines);
  if (leader == nullptr) return MirrorStanding::kNotKnown;
  if (FieldOf(*leader, "state") != nullptr) return MirrorStanding::kRecovering;
  if (const std::string* const mirror = FieldOf(*leader, "mirror"); mirror != nullptr) {
    if (*mirror == "off") return MirrorStanding::kNone;
    return *mirror == "undecided" ? MirrorStanding::kUndecided : MirrorStanding::kKept;
  }
  return IsServingLeader(*leader) ? MirrorStanding::kNone : MirrorStanding::kNotKnown;
}

std::string FormatMastersJson(const std::vector<MasterLine>& lines) {
  nlohmann::ordered_json masters = nlohmann::ordered_json::array();
  for (const MasterLine& line : lines) {
    nlohmann::ordered_json fields = nlohmann::ordered_json::object();
    for (const auto& [name, value] : line.fields) fields[name] = value;
    masters.push_back(
        {{"node", line.node}, {"role", line.role}, {"address", line.address}, {"fields", fields}});
  }
  return nlohmann::ordered_json{{"masters", masters}}.dump(
      2, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

const MasterLine* LeaderOf(const std::vector<MasterLine>& lines) {
  const MasterLine* leader = nullptr;
  for (const MasterLine& line : lines) {
    if (!IsServingLeader(line)) continue;
    if (leader == nullptr || NumberOf(line, "term") > NumberOf(*leader, "term")) leader = &line;
  }
  return leader;
}

ClusterHealth HealthOf(const std::vector<MasterLine>& lines) {
  if (LeaderOf(lines) == nullptr) return kNoLeader;
  const bool all = std::all_of(lines.begin(), lines.end(), [](const MasterLine& line) {
    return line.role == "LEADER" || line.role == "FOLLOWER" || line.role == "OBSERVER";
  });
  return all && std::ranges::count(lines, "LEADER", &MasterLine::role) == 1 ? kAllFine
                                                                            : kMasterMissing;
}

HashVerdict Compare(const std::vector<HashAnswer>& answers) {
  // A master without a state reports zero, and so does a follower with the backend ots.
  const auto has_hash = [](const HashAnswer& answer) {
    return answer.response.has_value() && answer.response->statehash() != 0;
  };
  HashVerdict out = HashVerdict::kEqual;
  for (size_t i = 0; i < answers.size(); ++i) {
    if (!has_hash(answers[i])) {
      out = HashVerdict::kNotComparable;
      continue;
    }
    const auto& a = *answers[i].response;
    for (size_t k = 0; k < i; ++k) {
      if (!has_hash(answers[k])) continue;
      const auto& b = *answers[k].response;
      if (a.appliedindex() != b.appliedindex()) {
        out = HashVerdict::kNotComparable;
      } else if (a.statehash() != b.statehash() || a.appliedterm() != b.appliedterm() ||
                 a.position() != b.position() || a.directories() != b.directories() ||
                 a.files() != b.files() || a.bytes() != b.bytes()) {
        return HashVerdict::kDiverged;
      }
    }
  }
  return out;
}

std::string FormatHashAnswer(const HashAnswer& answer) {
  if (!answer.response.has_value())
    return Concat(kUnreachable, " ", answer.client_address, " ", answer.trouble);
  const auto& r = *answer.response;
  return absl::StrFormat(
      "%s applied=%u term=%u hash=%016x position=%s directories=%u files=%u bytes=%u",
      answer.client_address, r.appliedindex(), r.appliedterm(), r.statehash(),
      mirror::PositionText(r.position()), r.directories(), r.files(), r.bytes());
}

}  // namespace jfs::cli
