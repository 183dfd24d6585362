#include "sim/explain/page.h"

#include <algorithm>
#include <array>
#include <map>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"

namespace jfs::sim {
namespace {

using Row = Timeline::Row;
using Kind = Timeline::Kind;

// In pixels.
constexpr size_t kRowHeight = 22;
constexpr size_t kLaneWidth = 56;

// The class of each Kind in the style sheet.
constexpr std::array kClasses = {"note", "message", "disk",    "commit", "fault",
                                 "call", "leads",   "follows", "down"};

constexpr char kStyle[] = R"(
:root { color-scheme: light dark; --paper: #fff; --ink: #1c2128; --faint: #656d76; --red: #c4232c;
  --blue: #0b62c4; --green: #17753a; --amber: #9a5b00; --violet: #7a45d1 }
@media (prefers-color-scheme: dark) { :root { --paper: #12161c; --ink: #e4eaf0; --faint: #939ca6;
  --red: #ff7b72; --blue: #6cb6ff; --green: #56d364; --amber: #e8b04a; --violet: #c9a4ff } }
body { margin: 20px; background: var(--paper); color: var(--ink); font: 14px/1.5 sans-serif }
h1 { font-size: 22px; margin: 0 }
p { max-width: 900px; overflow-wrap: anywhere }
pre { white-space: pre-wrap }
.legend span { margin-right: 16px; white-space: nowrap }
.lanes { position: sticky; top: 0; display: flex; background: var(--paper) }
.lanes b { flex: none; width: var(--lane); text-align: center }
.run { display: flex }
svg { flex: none }
ol { margin: 0; padding: 0; list-style: none }
li { height: var(--row); line-height: var(--row); white-space: nowrap }
li:hover { background: #8882 }
time { display: inline-block; width: 84px; margin-right: 12px; text-align: right;
  color: var(--faint); font: 12px monospace }
line { stroke: currentColor }
circle, rect { fill: currentColor }
marker { fill: var(--faint) }
.message, line.follows, .down { color: var(--faint) }
.call { font-weight: bold }
.disk { color: var(--violet) }
.commit { color: var(--green); font-weight: bold }
.fault { color: var(--amber); font-weight: bold }
.leads { color: var(--blue); font-weight: bold }
line.leads { stroke-width: 6 }
line.follows { stroke-width: 2 }
line.down { stroke-dasharray: 2 5 }
line.message { marker-end: url(#tip) }
#violation { border: 2px solid var(--red); padding: 8px 12px; margin-top: 0; outline: none }
#violation b, h1 a { color: var(--red) }
)";

constexpr char kLegend[] = R"(<p class="legend"><span class="leads">&#9612;leader</span>
<span class="down">&#8942; down</span> <span class="message">&#8600; message</span>
<span class="disk">&#9632; disk</span> <span class="commit">&#9679; commit</span>
<span class="fault">&#9679; fault</span> <span>5@2: entry 5 of term 2</span></p>
)";

const char* ClassOf(Kind kind) { return kClasses[static_cast<size_t>(kind)]; }

size_t MiddleOf(size_t row) { return row * kRowHeight + kRowHeight / 2; }

// The horizontal middle of each lane, by its name.
using Lanes = std::map<std::string, size_t>;

Lanes PlaceLanes(const std::vector<Row>& rows) {
  Lanes lanes;
  for (const Row& row : rows) lanes.insert({{row.lane, 0}, {row.from, 0}});
  lanes.erase("");
  size_t count = 0;
  for (auto& [name, x] : lanes) x = count++ * kLaneWidth + kLaneWidth / 2;
  return lanes;
}

void DrawLine(Kind kind, size_t x1, size_t y1, size_t x2, size_t y2, std::string* out) {
  absl::StrAppendFormat(out, "<line class='%s' x1='%d' y1='%d' x2='%d' y2='%d'/>\n", ClassOf(kind),
                        x1, y1, x2, y2);
}

// The line of a lane shows whether its master is down, follows or leads.
void DrawLane(const std::string& name, size_t x, const std::vector<Row>& rows, std::string* out) {
  const auto changes = [&](const Row& row) { return row.lane == name && row.kind >= Kind::kLeads; };
  // Tablestore and the clients never start.
  Kind state = std::any_of(rows.begin(), rows.end(), changes) ? Kind::kDown : Kind::kFollows;
  size_t since = 0;
  for (size_t i = 0; i < rows.size(); ++i) {
    if (!changes(rows[i])) continue;
    DrawLine(state, x, since, x, MiddleOf(i), out);
    state = rows[i].kind;
    since = MiddleOf(i);
  }
  DrawLine(state, x, since, x, rows.size() * kRowHeight, out);
}

void DrawRow(const Lanes& lanes, const std::vector<Row>& rows, size_t index, std::string* out) {
  const Row& row = rows[index];
  const size_t y = MiddleOf(index);
  if (row.lane.empty()) return DrawLine(row.kind, 0, y, lanes.size() * kLaneWidth, y, out);
  const size_t x = lanes.at(row.lane);
  if (row.kind == Kind::kMessage) {
    const auto sent = std::partition_point(rows.begin(), rows.end(),
                                           [&](const Row& one) { return one.number < row.sent; });
    DrawLine(row.kind, lanes.at(row.from), MiddleOf(sent - rows.begin()), x, y, out);
  } else if (row.kind == Kind::kDisk) {
    absl::StrAppendFormat(out, "<rect class='disk' x='%d' y='%d' width='10' height='10'/>\n", x - 5,
                          y - 5);
  } else {
    absl::StrAppendFormat(out, "<circle class='%s' cx='%d' cy='%d' r='%d'/>\n", ClassOf(row.kind),
                          x, y, row.kind == Kind::kNote ? 4 : 6);
  }
}

void DrawRun(const std::vector<Row>& rows, std::string* out) {
  const Lanes lanes = PlaceLanes(rows);
  *out += "<div class='lanes'>";
  for (const auto& [name, x] : lanes) absl::StrAppend(out, "<b>", EscapeHtml(name), "</b>");
  absl::StrAppendFormat(out,
                        "</div>\n<div class='run'><svg width='%d' height='%d' aria-hidden='true'>\n"
                        "<marker id='tip' markerWidth='8' markerHeight='8' refX='9' refY='4' "
                        "orient='auto'><path d='M0 0L8 4L0 8z'/></marker>\n",
                        lanes.size() * kLaneWidth, rows.size() * kRowHeight);
  for (const auto& [name, x] : lanes) DrawLane(name, x, rows, out);
  for (size_t i = 0; i < rows.size(); ++i) DrawRow(lanes, rows, i, out);
  *out += "</svg><ol>\n";
  for (const Row& row : rows) {
    absl::StrAppendFormat(out, "<li class='%s'><time>%d.%06d</time>%s %s</li>\n", ClassOf(row.kind),
                          row.at.value / kSecond, row.at.value % kSecond, EscapeHtml(row.lane),
                          EscapeHtml(row.text));
  }
  *out += "</ol></div>\n";
}

}  // namespace

std::string EscapeHtml(const std::string& text) {
  return absl::StrReplaceAll(text, {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}});
}

std::string RenderPage(const PageTexts& texts, const Timeline& timeline) {
  const bool failed = !texts.oracle.empty();
  const std::string title =
      failed ? "Violation of " + EscapeHtml(texts.oracle) : "This run has passed";
  std::string out = absl::StrFormat(
      "<!doctype html>\n<html lang='en'><meta charset='utf-8'>\n"
      "<meta name='viewport' content='width=device-width'><title>%s</title>\n"
      "<style>:root { --row: %dpx; --lane: %dpx }%s</style>\n<h1>%s</h1>\n<p><b>%s</b></p>\n"
      "<p>%s</p>\n%s",
      title, kRowHeight, kLaneWidth, kStyle,
      failed ? absl::StrCat("<a href='#violation'>", title, "</a>") : title,
      EscapeHtml(texts.violation), EscapeHtml(texts.summary), kLegend);
  const std::vector<Row> rows = timeline.ListRows();
  if (rows.size() < timeline.newest()) {
    absl::StrAppend(&out, "<p>The early part shows only the outline. ",
                    timeline.newest() - rows.size(), " other events are left out.</p>\n");
  }
  DrawRun(rows, &out);
  if (failed) {
    // The browser scrolls to what has the focus.
    absl::StrAppend(&out, "<p id='violation' tabindex='0' autofocus><b>", EscapeHtml(texts.oracle),
                    ":</b> ", EscapeHtml(texts.violation), "</p>\n");
  }
  absl::StrAppend(&out, "<details><summary>Make this run again</summary><pre>",
                  EscapeHtml(texts.replay), "</pre></details>\n</html>\n");
  return out;
}

}  // namespace jfs::sim
