"""Looks at the pages of real masters in Chromium. Pictures go to bazel-testlogs/tests/web/pages_test/test.outputs."""

import json
import os
import unittest

from chromium import Chromium
from web_cluster import SUPERUSER, Cluster, call, wait_for

# Runs in the browser. Returns what makes the page hard to read.
INSPECTOR = """(() => {
  const light = color => color.match(/[\\d.]+/g).slice(0, 3).map(c => c / 255)
      .map(c => c <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4)
      .reduce((sum, c, i) => sum + c * [0.2126, 0.7152, 0.0722][i], 0.05);
  const ground = e => getComputedStyle(e).backgroundColor.startsWith('rgba') ? ground(e.parentElement) :
      light(getComputedStyle(e).backgroundColor);
  const faults = [];
  for (const e of document.body.querySelectorAll('*')) {
    if (![...e.childNodes].some(n => n.nodeType == Node.TEXT_NODE && n.data.trim()) || !e.getClientRects().length) continue;
    const style = getComputedStyle(e), ratio = light(style.color) / ground(e);
    if (Math.max(ratio, 1 / ratio) < 4.5) faults.push('little contrast: ' + e.textContent);
    if (parseFloat(style.fontSize) < 12) faults.push('small: ' + e.textContent);
  }
  if (document.documentElement.scrollWidth > innerWidth) faults.push('wider than the window');
  if ((ground(document.body) < 0.5) != matchMedia('(prefers-color-scheme: dark)').matches) faults.push('wrong scheme');
  return faults.concat(performance.getEntriesByType('resource').map(r => r.name).filter(n => !n.startsWith(origin)));
})()"""

HOSTILE = "<img src=x onerror=\"document.title='hit'\"> 50% #1?&+"
NAMES = "#entries td:first-child"


class PagesTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(cls.addClassCleanup, "--mirror")
        cls.browser = Chromium(cls.addClassCleanup)

    def setUp(self):
        self.leader = self.cluster.find_leader()
        self.origin = self.cluster.origin(self.leader)

    def tearDown(self):
        self.assertEqual(self.browser.errors, [])

    def inspect(self, name):
        for width in (400, 1400):
            for scheme in ("light", "dark"):
                self.browser.look(width, scheme)
                self.browser.save_picture(f"{os.environ['TEST_UNDECLARED_OUTPUTS_DIR']}/{name}-{width}-{scheme}.png")
                self.assertEqual(self.browser.evaluate(INSPECTOR), [], (name, width, scheme))

    def await_text(self, selector, words):
        wait_for(f"{selector} says '{words}'", lambda: any(words in text for text in self.browser.read(selector)))

    def await_names(self, names):
        wait_for(f"the table has {names}", lambda: self.browser.read(NAMES) == names)

    def type(self, field, text):
        self.browser.evaluate(f"document.getElementById('{field}').select()")
        self.browser.evaluate(f"document.execCommand('insertText', false, {json.dumps(text)})")

    def click(self, selector):
        self.browser.evaluate(f"document.querySelector({json.dumps(selector)}).click()")

    def test_browser_enters_snapshots(self):
        call(self.origin, "PUT", "/backup/root/old", "CREATE", b"old")
        call(self.origin, "PUT", "/backup/root", "ALLOWSNAPSHOT")
        call(self.origin, "PUT", "/backup/root", "CREATESNAPSHOT", snapshotname="monday")
        call(self.origin, "DELETE", "/backup/root/old", "DELETE")
        self.browser.visit(self.origin + "/explorer.html#/backup")
        self.await_text("#entries td", "root/ (snapshots)")
        self.click("#entries a.snapshots")
        self.await_names(["monday/"])
        self.click("a.directory")
        self.await_names(["old"])
        self.assertEqual(self.browser.evaluate("fetch(document.querySelector('a.file').href).then(a => a.text())"), "old")

    def test_browser_of_the_tree(self):
        call(self.origin, "PUT", f"/data/{HOSTILE}/deep/report.csv", "CREATE", bytes(3072))
        call(self.origin, "PUT", "/data/a\u202eb" + "c" * 200, "CREATE", b"turned")
        call(self.origin, "PUT", "/data/closed/report.txt", "CREATE", b"x")
        call(self.origin, "PUT", "/data/closed", "SETPERMISSION", permission=700)
        call(self.origin, "PUT", "/data/closed", "SETOWNER", owner="<b>bob")
        turned = "a\\u{202e}b" + "c" * 200

        self.browser.visit(self.origin + "/explorer.html#/data")
        self.await_names([HOSTILE + "/", turned, "closed/"])
        wait_for("sizes are there", lambda: self.browser.read("#entries td:nth-child(2)") == ["3 KiB", "6 B", "unknown"])
        self.assertEqual(self.browser.read("#entries td:nth-child(3)"), [SUPERUSER, SUPERUSER, "<b>bob"])
        self.assertEqual(self.browser.read("#entries td:nth-child(5)"), ["drwxr-xr-x", "-rw-r--r--", "drwx------"])
        self.assertEqual(self.browser.evaluate("fetch(document.querySelector('a.file').href).then(a => a.text())"), "turned")
        self.inspect("files")
        self.click("[data-key=size]")
        self.await_names(["closed/", turned, HOSTILE + "/"])
        self.click("[data-key=name]")
        self.type("words", "BOB")
        self.await_names(["closed/"])

        self.type("words", "report")
        self.click("#search")
        self.await_text("#progress", "That is all. 1 directory could not be read.")
        self.await_names([HOSTILE + "/deep/report.csv"])

        self.type("path", "/data/closed")
        self.click("#place button")
        self.await_text("#trouble", "Permission denied: user=dr.who")
        self.type("user", SUPERUSER)
        self.click("#place button")
        self.await_names(["report.txt"])
        self.click("#trail a:nth-child(2)")
        self.await_text("#summary", "3.01 KiB in 3 files and 4 directories.")
        self.click("#entries a")
        self.await_names(["deep/"])
        self.assertEqual(self.browser.read("#trail a"), ["test", "data", HOSTILE])
        self.assertEqual(self.browser.evaluate("document.querySelectorAll('main img, main b').length"), 0)

    def test_treemap(self):
        sizes = {"sales/2025/part": 50, "sales/2026/part": 10, "logs/part": 25, "notes": 15}
        for name, size in sizes.items():
            call(self.origin, "PUT", f"/lake/{name}", "CREATE", bytes(size << 10))
        self.browser.visit(self.origin + "/browse#/lake")
        wait_for("all tiles are there", lambda: self.browser.read("#treemap strong") == ["sales/", "logs/", "notes"])
        areas = self.browser.evaluate("[...document.querySelectorAll('#treemap a')].map(a => a.offsetWidth * a.offsetHeight)")
        self.assertEqual([round(20 * area / sum(areas)) * 5 for area in areas], [60, 25, 15])
        self.inspect("treemap")
        self.click("#treemap a")
        wait_for("the subdirectory is shown", lambda: self.browser.read("#treemap strong") == ["2025/", "2026/"])

    def test_blocks_and_preview_of_a_file(self):
        call(self.origin, "PUT", "/long", "CREATE", b"<b>first" + b"\n" * 40000 + b"last")
        self.browser.visit(self.origin + "/browse#/long")
        self.await_text("#blocks td", "39.1 KiB")
        self.click("#head")
        self.await_text("#preview", "<b>first")
        self.inspect("file")
        self.click("#tail")
        self.await_text("#preview", "last")

    def test_links_lead_to_the_other_servers(self):
        self.browser.visit(self.origin + "/status")
        wait_for("all servers are linked", lambda: len(self.browser.read("main a")) == 3)
        for link in self.browser.evaluate("[...document.querySelectorAll('main a')].map(a => a.href)"):
            self.browser.visit(link)
            self.await_text(".tile span", "Uptime")
            self.assertIn("jfs.namespaces=test", self.browser.evaluate("fetch('conf').then(a => a.text())"))

    def test_a_page_changes_nothing(self):
        call(self.origin, "PUT", "/kept", "CREATE", b"kept")
        truncate = f"{self.origin}/webhdfs/v1/kept?op=TRUNCATE&newlength=0&user.name={SUPERUSER}"
        self.browser.visit(self.origin + "/status")
        self.assertEqual(self.browser.evaluate(f"fetch('{truncate}', {{method: 'POST'}}).then(a => a.status)"), 403)
        self.browser.visit(f"data:text/html,<form method=post action='{truncate}'></form>")
        self.browser.evaluate("document.forms[0].submit()")
        self.await_text("body", "SecurityException")
        self.assertEqual(call(self.origin, "GET", "/kept", "OPEN"), b"kept")

    def test_status_follows_the_cluster(self):
        # The page is opened once. All later texts come by its own script.
        self.browser.visit(self.origin + "/status")
        self.await_text(".notices .good", "Healthy")
        self.assertEqual(self.browser.read(".tile.good b"), ["LEADER"])
        call(self.origin, "PUT", "/written", "MKDIRS")
        wait_for("all plots have a line", lambda: len(self.browser.read(".plot .curve")) == 6)
        self.inspect("status")

        self.cluster.run("kill", str(self.leader % 3 + 1))
        self.cluster.run("kill-data", "1")
        self.await_text(".notices .warning", "There is no connection to master")
        self.await_text(".notices .bad", "No data server is alive")
        self.inspect("trouble")

        self.addCleanup(self.cluster.run, "start")
        self.cluster.run("kill", str(self.leader))
        self.await_text(".notices .bad", "This server does not answer")


if __name__ == "__main__":
    unittest.main()
