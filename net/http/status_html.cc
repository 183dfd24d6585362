// The status page for people. It is complete without a script, which only loads it again.

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"

#include "core/base/concat.h"
#include "net/http/html.h"
#include "net/http/status_server.h"
#include "os/version.h"

namespace jfs::net {
namespace {

const char* NameClass(Mood mood) {
  switch (mood) {
    case Mood::kGood:
      return "good";
    case Mood::kWarning:
      return "warning";
    case Mood::kBad:
      return "bad";
    case Mood::kPlain:
      break;
  }
  return "plain";
}

std::string Capitalize(std::string text) {
  if (!text.empty()) text[0] = absl::ascii_toupper(static_cast<unsigned char>(text[0]));
  return text;
}

std::string Link(const std::string& url, const std::string& html) {
  return url.empty() ? html : Concat(R"(<a href=")", EscapeHtml(url), R"(">)", html, "</a>");
}

std::string RenderTiles(const std::vector<StatusTile>& tiles) {
  if (tiles.empty()) return "";
  std::string out = R"(<div class="tiles">)";
  for (const StatusTile& tile : tiles) {
    out += Concat(R"(<div class="tile )", NameClass(tile.mood), R"("><span>)",
                  Link(tile.link, EscapeHtml(tile.label)), "</span><b>", EscapeHtml(tile.value),
                  "</b><small>", EscapeHtml(tile.note), "</small></div>");
  }
  return out + "</div>";
}

std::string RenderNotices(const StatusSnapshot& snapshot) {
  std::vector<StatusNotice> notices = snapshot.overview.notices;
  // A server without notices of its own has only its health to tell.
  if (notices.empty()) {
    notices.push_back({snapshot.healthy ? Mood::kGood : Mood::kBad, Capitalize(snapshot.health)});
  }
  std::string out = R"(<ul class="notices">)";
  for (const StatusNotice& notice : notices) {
    out +=
        Concat(R"(<li class=")", NameClass(notice.mood), R"(">)", EscapeHtml(notice.text), "</li>");
  }
  return out + "</ul>";
}

std::string RenderCell(const StatusTable& table, size_t row, size_t column) {
  const std::string& cell = table.rows[row][column];
  if (column == 0 && !table.links.empty()) return Link(table.links[row], EscapeHtml(cell));
  uint64_t bytes = 0;
  if (table.columns[column].find("bytes") == std::string::npos || !absl::SimpleAtoi(cell, &bytes)) {
    return EscapeHtml(cell);
  }
  return Concat(R"(<span title=")", bytes, R"( bytes">)", FormatBytes(static_cast<double>(bytes)),
                "</span>");
}

bool HasWarnings(const StatusTable& table) {
  return table.columns.size() == 1 && table.columns[0] == "warning";
}

std::string RenderTable(const StatusTable& table) {
  std::string out = Concat("<section><h2>", EscapeHtml(Capitalize(table.name)), "</h2>");
  if (HasWarnings(table)) {
    out += R"(<ul class="warnings">)";
    for (const auto& row : table.rows)
      out += Concat("<li>", EscapeHtml(Capitalize(row[0])), "</li>");
    return out + "</ul></section>";
  }
  const size_t columns = table.columns.size() - table.json_only;
  if (table.rows.size() == 1) {
    out += R"(<table class="pairs">)";
    for (size_t i = 0; i < columns; ++i) {
      out += Concat("<tr><th>", EscapeHtml(table.columns[i]), "</th><td>", RenderCell(table, 0, i),
                    "</td></tr>");
    }
    return out + "</table></section>";
  }
  out += R"(<table class="rows"><thead><tr>)";
  for (size_t i = 0; i < columns; ++i) out += Concat("<th>", EscapeHtml(table.columns[i]), "</th>");
  out += "</tr></thead><tbody>";
  for (size_t row = 0; row < table.rows.size(); ++row) {
    out += "<tr>";
    for (size_t i = 0; i < columns; ++i) {
      // A narrow window shows the name of the column before each cell.
      out += Concat(R"(<td data-column=")", EscapeHtml(table.columns[i]), R"(">)",
                    RenderCell(table, row, i), "</td>");
    }
    out += "</tr>";
  }
  return out + "</tbody></table></section>";
}

const auto kProcessStart = std::chrono::steady_clock::now();

}  // namespace

StatusTile UptimeTile() {
  const int64_t minutes =
      (std::chrono::steady_clock::now() - kProcessStart) / std::chrono::minutes(1);
  const int64_t hours = minutes / 60;
  return {"Uptime",
          hours < 24 ? Concat(hours, " h ", minutes % 60, " min")
                     : Concat(hours / 24, " d ", hours % 24, " h"),
          "version " + os::FullVersion()};
}

std::string StatusUrl(bool https, const HostPort& server) {
  return Concat(https ? "https://" : "http://", server.ToString(), "/status");
}

std::string RenderHtml(const StatusSnapshot& snapshot) {
  const StatusOverview& overview = snapshot.overview;
  std::string main = Concat("<h1>", EscapeHtml(snapshot.title), "</h1>", RenderNotices(snapshot),
                            RenderTiles(overview.members), RenderTiles(overview.figures));
  for (const StatusTable& table : snapshot.tables) {
    if (HasWarnings(table)) main += RenderTable(table);
  }
  if (overview.plots != nullptr) {
    main += R"(<div class="plots">)";
    for (const Plot& plot : *overview.plots) main += plot.Render();
    main += "</div>";
  }
  for (const StatusTable& table : snapshot.tables) {
    if (!HasWarnings(table)) main += RenderTable(table);
  }
  return FramePage(
      {.title = snapshot.title, .script = "status.js", .has_files = overview.has_files}, main);
}

}  // namespace jfs::net
