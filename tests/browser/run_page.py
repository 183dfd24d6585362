#!/usr/bin/env python3
"""Opens the pages of scenarios in Chromium, and checks what it has drawn."""

import argparse
import html
import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

# Runs in the browser, and replaces the page with a list of what is wrong with it.
INSPECTOR = """<script>
const all = selector => [...document.querySelectorAll(selector)];
const box = element => element.getBoundingClientRect();
const x = element => (box(element).left + box(element).right) / 2;
const y = element => (box(element).top + box(element).bottom) / 2;
const laneOf = row => all('.lanes b').find(b => row.lastChild.data.startsWith(b.textContent + ' '));
const near = (a, b) => Math.abs(a - b) < 2;
const marked = row => all('circle, rect').some(m => near(y(m), y(row)) && near(x(m), x(laneOf(row))));
const pointedAt = row => all('line.message').some(line => near(box(line).bottom, y(row)) &&
    near(box(line.ownerSVGElement).left + line.x2.baseVal.value, x(laneOf(row))));
const someAndEvery = (selector, rule) => all(selector).length > 0 && all(selector).every(rule);
const rules = {
  'there is a lane for each master': all('.lanes b').length >= 3,
  'each message has an arrow to its lane and row': someAndEvery('li.message', pointedAt),
  'each write to a disk is marked in its lane and row': someAndEvery('li.disk', marked),
  'each commit is marked in its lane and row': someAndEvery('li.commit', marked),
  'each fault of a master is marked': all('li.fault').filter(laneOf).every(marked),
  'a leader has a thick line': someAndEvery('line.leads', l => parseInt(getComputedStyle(l).strokeWidth) > 4),
  'the violation follows the last row, and fits into the window': someAndEvery('#violation',
      v => near(box(v).top, box(all('li').pop()).bottom) && box(v).right <= innerWidth),
  'the page opens on the violation': document.querySelector('[autofocus]')?.id == 'violation',
  'the page fits a few screens': document.body.scrollHeight < 4000,
  'the page loads nothing': performance.getEntriesByType('resource').length == 0,
};
document.body.textContent = JSON.stringify(Object.keys(rules).filter(rule => !rules[rule]));
</script>"""


def run_browser(page, width, action):
    # Chromium's own sandbox refuses root, and these pages are ours.
    command = ["chromium", "--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage"]
    command += [f"--user-data-dir={page.parent}/profile", f"--window-size={width},1600", action, page.as_uri()]
    return subprocess.run(command, check=True, capture_output=True, text=True, timeout=600).stdout


def find_broken_rules(page, width):
    inspected = page.with_suffix(".inspected.html")
    inspected.write_text(page.read_text() + INSPECTOR)
    verdict = re.search(r"<body>(\[.*\])\s*</body>", run_browser(inspected, width, "--dump-dom"))
    return json.loads(html.unescape(verdict[1])) if verdict else ["the inspector runs to its end"]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("nssim", help="the simulator")
    parser.add_argument("scenarios", nargs="+", type=pathlib.Path, help="that fail after a commit")
    parser.add_argument("--screenshots", type=pathlib.Path, help="leave a picture of each page in this directory")
    arguments = parser.parse_args()
    if not shutil.which("chromium"):
        sys.exit("there is no chromium: run tools/setup.sh --checks")
    failed = 0
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as work:
        for scenario in arguments.scenarios:
            page = pathlib.Path(work, scenario.stem + ".html")
            subprocess.run([arguments.nssim, "play", scenario, "--page", page], stdout=subprocess.DEVNULL, check=False)
            broken = [(width, rule) for width in (500, 1400) for rule in find_broken_rules(page, width)]
            for width, rule in broken:
                print(f"{scenario}, {width} pixels wide: it is not true that {rule}")
            failed += bool(broken)
            if arguments.screenshots:
                run_browser(page, 1100, f"--screenshot={arguments.screenshots.resolve() / scenario.stem}.png")
    print(f"{len(arguments.scenarios) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
