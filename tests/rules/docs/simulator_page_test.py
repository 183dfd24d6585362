"""The tables of docs/internals/simulator/README.md name every oracle, fault, probe and option of the simulator, and no others.

From the repository's root: python3 tests/rules/docs/simulator_page_test.py
"""

import glob
import os
import re
import unittest

PAGE = "docs/internals/simulator/README.md"
# Heading on the page -> the sources that have its names, and how a name is written there.
TABLES = {
    "Oracles": ("sim/**/*.[ch]*", r'\b(?:Violate\(|Violation\{|Blame\()\s*"([^"]+)"'),
    "Faults": ("sim/world/fault.cc", r'"([a-z]+(?:-[a-z]+)*)"'),
    "Probes": ("sim/world/probes.h", r'\bX\(k\w+,\s*"([^"]+)"\)'),
    "Options": ("sim/nssim.cc", r'\badd_(?:option|flag)\(\s*"(--[a-z-]+)"'),
}


def root():
    return os.path.dirname(os.path.realpath("WORKSPACE"))


def read(path):
    with open(os.path.join(root(), path), encoding="utf-8") as file:
        return file.read()


def names_in_sources(heading):
    """name -> the first file that has it."""
    pattern, written = TABLES[heading]
    names = {}
    for path in sorted(glob.glob(pattern, root_dir=root(), recursive=True)):
        if not path.endswith("_test.cc"):
            for name in re.findall(written, read(path)):
                names.setdefault(name, path)
    return names


def names_on_page(page, heading):
    """The first cells of all tables below this heading. Of an option with a value, as `--seed N`, only the option."""
    names = set()
    below = False
    rows = False
    for line in page.splitlines():
        if line.startswith("#"):
            below = line.lstrip("#").strip() == heading
        elif not line.startswith("|"):
            rows = False
        elif line.startswith("| ---"):
            rows = True
        elif below and rows:
            name = line.split("|")[1].strip().strip("`")
            names.add(name.split()[0] if name.startswith("--") else name)
    return names


def differences(page):
    """What to change on the page, one line for each name."""
    found = []
    for heading in TABLES:
        on_page, in_sources = names_on_page(page, heading), names_in_sources(heading)
        table = f'{PAGE}, table below "{heading}"'
        found += [f"{table}: add '{n}', which is in {in_sources[n]}" for n in sorted(in_sources.keys() - on_page)]
        found += [f"{table}: remove '{n}', which the sources do not have" for n in sorted(on_page - in_sources.keys())]
    return found


class SimulatorPageTest(unittest.TestCase):
    def test_tables_and_sources_have_the_same_names(self):
        found = differences(read(PAGE))
        if found:
            self.fail("\n" + "\n".join(found))

    def test_the_planted_bugs_are_listed(self):
        listed = names_on_page(read("docs/internals/simulator/planted-bugs.md"), "The list")
        self.assertEqual(listed, set(re.findall(r"X\(k([A-Z]\d\d)", read("core/base/planted_bug.h"))))

    def test_there_are_at_most_100_planted_bugs(self):
        count = read("core/base/planted_bug.h").count("  X(k")
        self.assertGreater(count, 0)
        self.assertLessEqual(count, 100, "remove the switch that proves least (planted-bugs.md)")

    def test_all_names_in_the_sources_are_found(self):
        """If a pattern no longer fits the sources, a name can be missing on both sides."""
        self.assertIn("election-safety", names_in_sources("Oracles"))
        self.assertIn("--without", names_in_sources("Options"))
        self.assertEqual(len(names_in_sources("Probes")), read("sim/world/probes.h").count(" X(k"))
        kinds = read("sim/world/fault.h").split("enum class FaultKind")[1].split("kCount")[0]
        self.assertEqual(len(names_in_sources("Faults")), len(re.findall(r"^\s*k\w+,", kinds, re.MULTILINE)))


class PlantedTest(unittest.TestCase):
    """The check fails when the page lacks a name, or has one that the sources do not have."""

    def test_a_missing_name_is_reported(self):
        for heading, row, name in [
            ("Oracles", "| `lease` |", "lease"),
            ("Faults", "| `rot` |", "rot"),
            ("Probes", "| pauses |", "pauses"),
            ("Options", "| `--trace` |", "--trace"),
        ]:
            with self.subTest(heading):
                lines = read(PAGE).splitlines()
                planted = "\n".join(line for line in lines if not line.startswith(row))
                found = differences(planted)
                self.assertEqual(len(found), 1, found)
                self.assertIn(f"table below \"{heading}\": add '{name}', which is in sim/", found[0])

    def test_a_name_too_many_is_reported(self):
        planted = read(PAGE).replace("| `rot` |", "| `meteor` | |\n| `rot` |")
        found = differences(planted)
        self.assertEqual(len(found), 1, found)
        self.assertIn("table below \"Faults\": remove 'meteor'", found[0])

    def test_a_missing_table_is_reported(self):
        found = differences(read(PAGE).replace("\n## Faults\n", "\n## Other things\n"))
        self.assertEqual(len(found), len(names_in_sources("Faults")), found)


if __name__ == "__main__":
    unittest.main()
