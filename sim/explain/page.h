#ifndef SIM_EXPLAIN_PAGE_H_
#define SIM_EXPLAIN_PAGE_H_

#include <string>

#include "sim/explain/timeline.h"

namespace jfs::sim {

// What a page says besides the timeline. All of it is plain text.
struct PageTexts {
  std::string summary;    // which run this is
  std::string oracle;     // that has seen a violation; empty: the run has passed
  std::string violation;  // what it has seen
  std::string replay;     // the command or the scenario that makes this run again
};

// For the text of an element, not for attributes.
std::string EscapeHtml(const std::string& text);

// Returns one HTML file that draws a run: a lane for each master, and time from top to bottom. It
// has no script and loads nothing.
std::string RenderPage(const PageTexts& texts, const Timeline& timeline);

}  // namespace jfs::sim

#endif  // SIM_EXPLAIN_PAGE_H_
