#!/usr/bin/env python3
"""Runs the checks of tests/checks.txt that belong to CI, or the long ones.

A check that has passed is recorded, and does not run again until something changes that it may
depend on: the programs, or a file that the check can read. So a run can be interrupted,
and the same command resumes it.

The last line is 'N passed, N failed'. Exit status: 0 nothing has failed, 1 something has, 2 wrong
options. tools/test.sh builds the programs, and then calls this script.
"""

import argparse
import collections
import hashlib
import os
import re
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).absolute().parent.parent
RECORDS = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "jfs-namespace/passed")
# Only people, and unit tests that CI always runs, read these. The packages copy some of them.
FOR_PEOPLE = r"(findings|docs/internals|docs/images)/|docs/(plan|benchmarks)\.md$|(?!README)[A-Z]+\.md$"
# No check of the group reads these.
NOT_READ = {"ci": re.compile(FOR_PEOPLE), "long": re.compile(FOR_PEOPLE + r"|README\.md$|bench/\w+(\.py|\.sh)?$")}
# A check that builds nothing reads these only through the programs.
SOURCES = re.compile(r"(sim|fuzz|bench|tests/rules)/|.*\.(cc|h)$")
SCENARIO = re.compile(r"tests/(compat|engines|integration|suite)/test_\w+\.py")
# Each lane has its own ports (tests/harness.py), below those of the unit tests.
FIRST_PORT, PORTS_PER_LANE, MOST_LANES = 12100, 3000, 4
PROGRESS_SECONDS = 600

Check = collections.namedtuple("Check", "group command reason")
Counts = collections.namedtuple("Counts", "passed failed")


def read_checks(path=ROOT / "tests/checks.txt"):
    checks = []
    for line in path.read_text().splitlines():
        if line.strip() and not line.startswith("#"):
            entry, _, reason = line.partition(" # ")
            group, command = entry.split(maxsplit=1)
            checks.append(Check(group, command.strip(), reason.strip()))
    return checks


def repository_files(root=ROOT):
    """Returns the files that are committed or could be."""
    command = ["git", "-c", "safe.directory=*", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    names = subprocess.run(command, cwd=root, check=True, capture_output=True, text=True).stdout.split("\0")
    return sorted(name for name in set(names) if name and (root / name).is_file())


class Inputs:
    """The state of the repository and of the programs at one moment."""

    def __init__(self, programs):
        paths = {name: ROOT / name for name in repository_files()}
        paths.update({f"$BIN/{path.name}": path for path in sorted(programs.iterdir()) if path.is_file()})
        # The commands are left out, so that a new one does not repeat the others.
        del paths["tests/checks.txt"]
        self.digests = {name: hashlib.sha256(path.read_bytes()).hexdigest() for name, path in paths.items()}
        self.imported = {module for name, path in paths.items() if name.endswith(".py")
                         for module in re.findall(r"^\s*(?:from|import) (test_\w+)", path.read_text(), re.M)}

    def reads(self, check, name):
        if NOT_READ[check.group].match(name):
            return False
        if SCENARIO.fullmatch(name):
            collects_all = "pytest" in check.command and not SCENARIO.search(check.command)
            return collects_all or name in check.command or Path(name).stem in self.imported
        builds = check.group == "long" and not check.command.startswith("pytest ")
        return builds or not SOURCES.match(name)

    def record_of(self, check):
        """Returns the file that exists once the check has passed with these inputs."""
        read = [f"{name} {digest}" for name, digest in self.digests.items() if self.reads(check, name)]
        return RECORDS / hashlib.sha256("\n".join([check.group, check.command, *read]).encode()).hexdigest()


def count(status, output):
    """A command may count for itself in its last line. Otherwise it is one check."""
    counts = re.search(r"^(\d+) passed, (\d+) failed\n\Z", output, re.M)
    passed, failed = map(int, counts.groups()) if counts else (int(status == 0), 0)
    return Counts(passed, max(failed, int(status != 0 or passed == 0)))


class Run:
    """The process of one check."""

    def __init__(self, check, lane, programs, log):
        self.check, self.log, self.began = check, log, time.monotonic()
        variables = {"BIN": str(programs), "PYTEST_ADDOPTS": f"--bin={programs}", "JFS_FIRST_PORT": str(FIRST_PORT + lane * PORTS_PER_LANE)}
        if check.group == "long":
            variables["JFS_SKIP_FAILS"] = "1"
        with open(log, "w") as output:
            self.process = subprocess.Popen(["bash", "-euo", "pipefail", "-c", check.command], cwd=ROOT, env={**os.environ, **variables},
                                            stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT, start_new_session=True)

    def finish(self):
        output = self.log.read_text(errors="replace")
        counts = count(self.process.returncode, output)
        if counts.failed:
            print(f"\n--- the end of {self.log}", *output.splitlines()[-150:], "---", sep="\n")
        else:
            self.log.unlink()
        report("FAILED" if counts.failed else "passed", f"{time.monotonic() - self.began:.0f} s", self.check)
        return counts

    def stop(self):
        """Lets the check stop its servers."""
        if self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGTERM)
            self.process.wait()


def report(outcome, duration, check):
    print(f"{outcome:<8} {duration:>8}  {check.command}", flush=True)


def run_all(checks, lanes, programs):
    """Yields each check with its counts, when it has ended."""
    waiting, running, shown = collections.deque(enumerate(checks, 1)), {}, time.monotonic()
    logs = Path(tempfile.mkdtemp(prefix="jfs-checks-"))
    print(f"checks: {len(checks)} to run, {lanes} at a time; their output goes to {logs}", flush=True)
    try:
        while waiting or running:
            for lane in range(lanes):
                if lane in running and running[lane].process.poll() is not None:
                    ended = running.pop(lane)
                    yield ended.check, ended.finish()
                    shown = time.monotonic()
                if lane not in running and waiting:
                    number, check = waiting.popleft()
                    running[lane] = Run(check, lane, programs, logs / f"{number}.log")
            if time.monotonic() > shown + PROGRESS_SECONDS:
                shown = time.monotonic()
                for run in running.values():
                    report("running", f"{shown - run.began:.0f} s", run.check)
            time.sleep(0.1)
    finally:
        for run in running.values():
            run.stop()
        if not any(logs.iterdir()):
            logs.rmdir()


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("group", choices=["ci", "long"])
    parser.add_argument("words", nargs="*", metavar="WORD", help="only the checks whose command contains one of these")
    parser.add_argument("--bin", required=True, type=Path, metavar="DIR", help="directory of the programs")
    parser.add_argument("--jobs", type=int, choices=range(1, MOST_LANES + 1), default=1, help="checks at a time (default: 1)")
    parser.add_argument("--again", action="store_true", help="also run what has passed before")
    parser.add_argument("--list", action="store_true", help="run nothing, and print what has passed and what is left")
    arguments = parser.parse_intermixed_args()
    arguments.checks = [check for check in read_checks() if check.group == arguments.group
                        and any(word in check.command for word in arguments.words or [""])]
    if not arguments.checks:
        parser.error(f"tests/checks.txt has no such check in the group {arguments.group}")
    if not arguments.bin.is_dir():
        parser.error(f"{arguments.bin} is no directory")
    return arguments


def main():
    arguments = parse_arguments()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    programs = arguments.bin.resolve()
    record_of = Inputs(programs).record_of
    RECORDS.mkdir(parents=True, exist_ok=True)
    results = {}
    for check in arguments.checks:
        if not arguments.again and record_of(check).exists():
            results[check] = Counts(int(record_of(check).read_text()), 0)
            report("passed", "recorded", check)
    left = [check for check in arguments.checks if check not in results]
    if arguments.list:
        for check in left:
            report("left", "", check)
        return 0
    runs = run_all(left, arguments.jobs, programs)
    try:
        for check, counts in runs:
            results[check] = counts
            record_of(check).unlink(missing_ok=True)
            # A file that was edited meanwhile may or may not have been read.
            if not counts.failed and Inputs(programs).record_of(check) == record_of(check):
                unfinished = record_of(check).with_suffix(".new")
                unfinished.write_text(str(counts.passed))
                unfinished.rename(record_of(check))
    except KeyboardInterrupt:
        runs.close()
        print("checks: interrupted; the same command resumes the run")
    # What has not run counts as failed.
    failed = sum(counts.failed for counts in results.values()) + len(set(arguments.checks)) - len(results)
    print(f"{sum(counts.passed for counts in results.values())} passed, {failed} failed")
    return int(failed > 0)


if __name__ == "__main__":
    sys.exit(main())
