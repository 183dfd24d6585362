#include "net/http/html.h"

#include <iterator>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"

#include "core/base/concat.h"
#include "core/base/version.h"
#include "net/http/assets.h"

namespace jfs::net {

std::string EscapeHtml(std::string_view text) {
  return absl::StrReplaceAll(ToAbsl(text),
                             {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}, {"\"", "&quot;"}});
}

std::string FramePage(const PageFrame& frame, std::string_view main) {
  return Concat(
      R"(<!doctype html><html lang="en"><head><meta charset="utf-8">)"
      R"(<meta name="viewport" content="width=device-width, initial-scale=1"><title>)",
      EscapeHtml(frame.title), " - ", kProject,
      R"(</title><link rel="icon" href="data:,"><link rel="stylesheet" href="assets/page.css">)"
      R"(<script defer src="assets/)",
      frame.script, R"("></script></head><body><header><b>)", kProject,
      R"(</b><nav><a href="status">Status</a>)",
      frame.has_files ? R"(<a href="browse">Files</a>)" : "",
      R"(<a href="conf">Configuration</a>)"
      R"(<a href="status?format=json">JSON</a><a href="metrics">Metrics</a></nav></header><main>)",
      main, "</main><footer>", kProject, " ", kVersion, "</footer></body></html>\n");
}

std::optional<std::string_view> FindAsset(std::string_view name) {
  for (const Asset& asset : ListAssets()) {
    if (asset.name == name) return asset.text;
  }
  return std::nullopt;
}

std::optional<HttpResponse> AnswerAsset(std::string_view path) {
  constexpr std::string_view kFolder = "/assets/";
  const bool style = path.ends_with(".css");
  if (!path.starts_with(kFolder) || !(style || path.ends_with(".js"))) return std::nullopt;
  const std::optional<std::string_view> text = FindAsset(path.substr(kFolder.size()));
  if (!text.has_value()) return std::nullopt;
  return HttpResponse{.type = style ? "text/css; charset=utf-8" : "text/javascript; charset=utf-8",
                      .body = std::string(*text)};
}

std::string FormatCount(double count) {
  if (count < 100) return absl::StrFormat("%.*g", count < 1 ? 2 : 3, count);
  std::string out = absl::StrFormat("%.0f", count);
  for (size_t at = out.size(); at > 3; at -= 3) out.insert(at - 3, ",");
  return out;
}

std::string FormatBytes(double bytes) {
  constexpr const char* kUnits[] = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};
  size_t unit = 0;
  for (; bytes >= 1024 && unit + 1 < std::size(kUnits); ++unit) bytes /= 1024;
  return Concat(FormatCount(bytes), " ", kUnits[unit]);
}

std::string FormatTime(double seconds) {
  return seconds < 1 ? Concat(FormatCount(seconds * 1000), " ms")
                     : Concat(FormatCount(seconds), " s");
}

}  // namespace jfs::net
