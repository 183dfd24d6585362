"""Real masters print every metric that examples/grafana and examples/prometheus use, with the labels that they use.
The reference lists every metric that they print."""

import glob
import json
import os
import re
import subprocess
import tempfile
import time
import unittest
import urllib.request

ROOT = os.path.dirname(os.path.realpath("WORKSPACE"))
PROGRAMS = ["server/master/namespaced", "server/data/storaged", "cli/jindo", "ots_mock/server/ots_mock"]
# What Prometheus adds by itself, and what `jindo jfs -rehearse` writes.
OWN_METRICS = {"up", "jfs_rehearsal_success_timestamp_seconds"}
OWN_LABELS = {"instance", "job"}
GROUPING = r"\b(?:by|without|on|ignoring)\s*\(([^)]*)\)"
SECONDS = 30


def expressions():
    """(where, expression, legend or summary) of each query and alert."""
    with open(os.path.join(ROOT, "examples/grafana/nameraft.json"), encoding="utf-8") as file:
        for panel in json.load(file)["panels"]:
            for target in panel.get("targets", []):
                yield f"panel '{panel['title']}'", target["expr"], target["legendFormat"]
    with open(os.path.join(ROOT, "examples/prometheus/alerts.yml"), encoding="utf-8") as file:
        for alert in file.read().split("- alert: ")[1:]:
            yield f"alert {alert.split()[0]}", re.search(r"expr: (.*)", alert).group(1), alert


def metrics_in(expression):
    """The names that are neither functions, nor words of the language, nor labels."""
    rest = re.sub(r'"[^"]*"|\{[^}]*\}|\[[^]]*\]|' + GROUPING, " ", expression)
    return set(re.findall(r"\b[a-z_]\w*\b(?!\s*\()", rest)) - {"and", "or", "unless"}


def labels_in(expression, text):
    grouped = [label.strip() for labels in re.findall(GROUPING, expression) for label in labels.split(",")]
    return set(grouped) | set(re.findall(r"\{\{\s*(?:\$labels\.)?(\w+)\s*\}\}", text))


class ExpressionsTest(unittest.TestCase):
    def test_metrics_and_labels_of_an_expression(self):
        expression = 'sum by (lane) (rate(jfs_a{job="x"}[$__rate_interval])) / jfs_b > 0 and up == 1'
        self.assertEqual(metrics_in(expression), {"jfs_a", "jfs_b", "up"})
        self.assertEqual(labels_in(expression, "{{instance}}: {{ $labels.node }}, {{ $value }}"), {"lane", "instance", "node"})


class MetricsTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))
        self.addCleanup(folder.cleanup)
        self.folder = folder.name
        os.mkdir(os.path.join(self.folder, "bin"))
        for program in PROGRAMS:
            os.symlink(os.path.realpath(program), os.path.join(self.folder, "bin", os.path.basename(program)))
        self.printed = {}  # metric -> labels
        self.types = {}  # metric -> type

    def run_program(self, *command):
        run = subprocess.run(
            command,
            env={"PATH": os.environ["PATH"], "TMPDIR": self.folder},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
        )
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)

    def cluster(self, *arguments):
        self.run_program("tools/cluster", *arguments, "--dir", self.folder)

    def read_metrics(self):
        """A master that still opens its files refuses the page; wait_for() then asks again."""
        for file in glob.glob(f"{self.folder}/conf/master-*.cfg"):
            with open(file, encoding="utf-8") as lines:
                port = re.search(r"^namespace\.http\.port=(\d+)$", lines.read(), re.MULTILINE).group(1)
            try:
                with urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics", timeout=SECONDS) as page:
                    lines = page.read().decode().splitlines()
            except OSError:
                continue
            for line in lines:
                if line.startswith("# TYPE jfs_"):
                    self.types.update([line.split()[2:]])
                elif not line.startswith("#"):
                    name = re.match(r"\w+", line).group()
                    self.printed.setdefault(name, set()).update(re.findall(r'(\w+)="', line))

    def wait_for(self, metrics):
        """Masters renew their page once a second, and some of a leader's metrics come with its first work."""
        deadline = time.monotonic() + SECONDS
        while not metrics <= self.printed.keys():
            self.assertLess(time.monotonic(), deadline, f"no master prints {sorted(metrics - self.printed.keys())}")
            self.read_metrics()
            time.sleep(0.1)

    def test_masters_print_what_the_examples_use(self):
        used = set().union(*(metrics_in(expression) for _, expression, _ in expressions())) - OWN_METRICS
        self.assertGreater(len(used), 20)
        of_recovery = {name for name in used if name.startswith("jfs_recovery_")}

        self.addCleanup(self.cluster, "stop")
        self.cluster("start", "--mirror")
        conf = f"{self.folder}/conf/master-1.cfg"
        self.run_program(f"{self.folder}/bin/jindo", "fs", "--conf", conf, "-mkdir", "jfs://test/a")
        # Only data servers print these. tests/integration/test_trouble.py reads the last three.
        of_data = tuple(f"jfs_data_{name}" for name in ("cache_", "disk_", "slow_peers", "store_slow", "object_unreadable"))
        self.wait_for({name for name in used - of_recovery if not name.startswith(of_data)})

        self.cluster("kill-all")
        self.cluster("wipe")
        backend = "namespace.backend.raft"
        self.cluster("change", f"{backend}.async.ots.enabled=false", f"{backend}.recovery.mode=true")
        self.cluster("start")
        self.wait_for(of_recovery)

        with open(os.path.join(ROOT, "docs/reference/metrics.md"), encoding="utf-8") as file:
            documented = set(re.findall(r"^\| `(\w+)` \| (\w+) \|", file.read(), re.MULTILINE))
        self.assertEqual(set(self.types.items()) - documented, set())
        self.assertLessEqual(used - self.printed.keys(), {name for name, _ in documented})
        for where, expression, text in expressions():
            with self.subTest(where):
                known = set().union(OWN_LABELS, *(self.printed.get(name, set()) for name in metrics_in(expression)))
                self.assertLessEqual(labels_in(expression, text), known)


if __name__ == "__main__":
    unittest.main()
