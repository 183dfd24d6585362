"""The promises of docs/concepts/guarantees.md name oracles and tests that exist, and leave out no oracle.

From the repository's root: python3 tests/rules/docs/guarantees_test.py
"""

import functools
import glob
import os
import re
import unittest

PAGE = "docs/concepts/guarantees.md"
HEADING = "\n## How each promise is checked\n"
ORACLE_IN_SOURCE = re.compile(r'\b(?:Violate\(|Violation\{|Blame\()\s*"([^"]+)"')
# In the column "checked by", code in a link is a test, and all other code is an oracle.
TEST_ON_PAGE = re.compile(r"\[`([^`]+)`\]\(([^)]+)\)")
ORACLE_ON_PAGE = re.compile(r"`([^`]+)`")
# These hold no promise of the manual.
SIMULATOR_ORACLES = {"canary", "check", "process", "replay"}
RAFT_ORACLES = {"answered-once", "commit-falls", "heartbeat", "send", "slow-disk", "snapshot", "terms-fall"}


def root():
    return os.path.dirname(os.path.realpath("WORKSPACE"))


def read(path):
    with open(os.path.join(root(), path), encoding="utf-8") as file:
        return file.read()


@functools.cache
def oracles_in_sources():
    paths = [path for path in glob.glob("sim/**/*.[ch]*", root_dir=root(), recursive=True) if not path.endswith("_test.cc")]
    return {name for path in paths for name in ORACLE_IN_SOURCE.findall(read(path))}


def defines(path, test):
    name = re.escape(test)
    definition = rf"^TEST(?:_[FP])?\(\s*\w+,\s*{name}\)|^ *def (?=test_){name}\("
    return os.path.isfile(os.path.join(root(), path)) and re.search(definition, read(path), re.MULTILINE)


def rows(page):
    """(promise, checked by) of all tables below the heading."""
    section = page.partition(HEADING)[2].partition("\n## ")[0]
    cells = [line.strip("| ").partition("|") for line in section.splitlines() if line.startswith("|")]
    return [(promise.strip(), checks) for promise, _, checks in cells if promise.strip() not in ("promise", "---")]


def problems(page):
    found = []
    named = set()
    for promise, checks in rows(page):
        tests = TEST_ON_PAGE.findall(checks)
        oracles = ORACLE_ON_PAGE.findall(TEST_ON_PAGE.sub("", checks))
        named.update(oracles)
        found += [f"sim/ has no oracle '{name}'" for name in oracles if name not in oracles_in_sources()]
        for test, link in tests:
            path = os.path.normpath(os.path.join(os.path.dirname(PAGE), link))
            if not defines(path, test):
                found.append(f"{path} does not define {test}")
        if not tests and not oracles and "not checked" not in checks:
            found.append(f"name a check, or say 'not checked': {promise}")
    unnamed = oracles_in_sources() - named - SIMULATOR_ORACLES - RAFT_ORACLES
    return found + [f"no promise names the oracle '{name}'" for name in sorted(unnamed)]


class GuaranteesTest(unittest.TestCase):
    def test_the_list_is_true(self):
        found = problems(read(PAGE))
        if found:
            self.fail(f"{PAGE}:\n" + "\n".join(found))

    def test_the_exempt_oracles_exist(self):
        self.assertEqual((SIMULATOR_ORACLES | RAFT_ORACLES) - oracles_in_sources(), set())


class PlantedTest(unittest.TestCase):
    def new_problems(self, planted):
        before = problems(read(PAGE))
        return [problem for problem in problems(planted) if problem not in before]

    def test_planted_rows(self):
        cost, leases = "tests/cost/cost_test.cc", "tests/compat/test_leases.py"
        for checks, expected in [
            ("`meteor`", ["sim/ has no oracle 'meteor'"]),
            (f"[`IsBounded`](../../{cost})", [f"{cost} does not define IsBounded"]),
            (f"[`test_leases`](../../{cost})", [f"{cost} does not define test_leases"]),
            (f"[`test_lease`](../../{leases})", [f"{leases} does not define test_lease"]),
            ("[`Gone`](../../gone_test.cc)", ["gone_test.cc does not define Gone"]),
            ("careful review", ["name a check, or say 'not checked': It works."]),
            ("not checked", []),
        ]:
            with self.subTest(checks):
                planted = read(PAGE).replace(HEADING, f"{HEADING}| It works. | {checks} |\n")
                self.assertEqual(self.new_problems(planted), expected)

    def test_an_oracle_without_a_promise_is_reported(self):
        planted = read(PAGE).replace("`exactly-once`", "`reply`")
        self.assertEqual(self.new_problems(planted), ["no promise names the oracle 'exactly-once'"])


if __name__ == "__main__":
    unittest.main()
