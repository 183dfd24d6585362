"""tools/checks.py in a repository of its own: what it counts, records and resumes."""

import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path
from unittest import mock


class ChecksTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))
        self.addCleanup(folder.cleanup)
        self.home = Path(folder.name)
        self.root = self.home / "repository"
        for name in "bin", "repository/tools", "repository/tests/compat", "repository/sim":
            (self.home / name).mkdir(parents=True)
        shutil.copy("tools/checks.py", self.root / "tools")
        subprocess.run(["git", "init", "-q", self.root], check=True)

    def start(self, group, *commands, flags=()):
        (self.root / "tests/checks.txt").write_text("".join(f"{group} {command}\n" for command in commands))
        return subprocess.Popen([sys.executable, "-B", self.root / "tools/checks.py", group, "--bin", self.home / "bin", *flags], text=True,
                                stdout=subprocess.PIPE, env={**os.environ, "XDG_CACHE_HOME": self.home, "TMPDIR": self.home})

    def finish(self, process):
        last = process.communicate()[0].splitlines()[-1]
        return process.returncode, last

    def run_checks(self, *arguments, **options):
        return self.finish(self.start(*arguments, **options))

    def runs_again(self, group, **options):
        (self.home / "ran").unlink(missing_ok=True)
        self.assertEqual(self.run_checks(group, "touch ../ran; echo 3 passed, 0 failed", **options), (0, "3 passed, 0 failed"))
        return (self.home / "ran").exists()

    def test_every_kind_of_failure_counts_each_time(self):
        for command, last in [("false; true", "1 passed, 1 failed"), ("echo 2 passed, 3 failed", "3 passed, 3 failed"),
                              ("echo 2 passed, 0 failed; exit 1", "3 passed, 1 failed"), ("echo 0 passed, 0 failed", "1 passed, 1 failed")] * 2:
            self.assertEqual(self.run_checks("ci", command, "true", flags=["--jobs=2"]), (1, last), command)

    def test_a_check_of_ci_runs_again_when_its_inputs_change(self):
        self.assertTrue(self.runs_again("ci"))
        self.assertFalse(self.runs_again("ci"))
        self.assertTrue(self.runs_again("ci", flags=["--again"]))
        (self.root / "sim/world.cc").write_text("new")
        self.assertFalse(self.runs_again("ci"))
        for path in self.home / "bin/namespaced", self.root / "tests/harness.py", self.root / "README.md", self.root / "anything else":
            path.write_text("new")
            self.assertTrue(self.runs_again("ci"), path)

    def test_a_long_check_runs_again_after_a_change_of_any_source(self):
        self.assertTrue(self.runs_again("long"))
        (self.root / "CHANGELOG.md").write_text("new")
        self.assertFalse(self.runs_again("long"))
        (self.root / "sim/world.cc").write_text("new")
        self.assertTrue(self.runs_again("long"))

    def test_a_scenario_runs_again_only_after_a_change_of_what_it_reads(self):
        (self.home / "bin/pytest").write_text('#!/bin/sh\necho "$1" >> ../ran\n')
        (self.home / "bin/pytest").chmod(0o755)
        one, other, every = "tests/compat/test_one.py", "tests/compat/test_other.py", "tests/compat"

        def run_after_change(name, text="new"):
            (self.root / name).write_text(text)
            (self.home / "ran").write_text("")
            with mock.patch.dict(os.environ, PATH=f"{self.home}/bin:{os.environ['PATH']}"):
                self.assertEqual(self.run_checks("long", *(f"pytest {name}" for name in (one, other, every))), (0, "3 passed, 0 failed"))
            return (self.home / "ran").read_text().split()

        self.assertEqual(run_after_change(one), [one, other, every])
        self.assertEqual(run_after_change(other), [other, every])
        self.assertEqual(run_after_change("sim/world.cc"), [])
        self.assertEqual(run_after_change("tests/harness.py"), [one, other, every])
        run_after_change(one, "from test_other import fixture")
        self.assertEqual(run_after_change(other, "newer"), [one, other, every])

    def test_nothing_is_recorded_if_a_file_changes_meanwhile(self):
        for _ in range(2):
            self.run_checks("ci", "touch tests/edited; echo >> ../ran")
            (self.root / "tests/edited").unlink()
        self.assertEqual((self.home / "ran").read_text(), "\n\n")

    def test_an_interrupted_run_fails_and_resumes(self):
        commands = "echo >> ../ran", "test -e ../waits || { touch ../waits; sleep 600; }", "true"
        process = self.start("long", *commands)
        while not (self.home / "waits").exists():
            time.sleep(0.05)
        process.send_signal(signal.SIGTERM)
        self.assertEqual(self.finish(process), (1, "1 passed, 2 failed"))
        self.assertEqual(self.run_checks("long", *commands), (0, "3 passed, 0 failed"))
        self.assertEqual((self.home / "ran").read_text(), "\n")
