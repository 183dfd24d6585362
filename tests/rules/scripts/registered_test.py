"""Every test file runs in CI, or tests/checks.txt says why not and runs it with the long checks."""

import fnmatch
import os
import re
import sys
import unittest
from pathlib import Path

ROOT = Path("WORKSPACE").resolve().parent
sys.path.insert(0, str(ROOT / "tools"))
sys.dont_write_bytecode = True
import checks  # noqa: E402

TEST_NAME = re.compile(r"test_\w+\.py|\w+_test\.(cc|py|sh|yml)")
# Programs that tests use, and that check nothing by themselves.
TOOLS = {"bazel/python_test.sh", "tests/hadoop/clients/session.sh", "tests/hadoop/namenode.sh", "tests/hadoop/setup.sh", "tests/process/run_pytest.sh",
         "tests/integration/make_sample.py", "tests/s3/fault_proxy.py", "tests/s3/swift.sh", "tests/web/conversation.py"}


def is_test(name):
    is_program = name.startswith("tests/") and os.access(ROOT / name, os.X_OK)
    # A testing/ folder has fixtures.
    return is_program or (TEST_NAME.fullmatch(Path(name).name) and "/testing/" not in name)


def package_of(name, files):
    return next(folder for folder in Path(name).parents if str(folder / "BUILD.bazel") in files)


def is_run_by_bazel(path, build_file, ci_script):
    """`path` is relative to the package. A manual target counts only if the script of CI names it."""
    stem = Path(path).stem
    constants = dict(re.findall(r"^([A-Z_]+) = (\[.*?\])", build_file, re.M | re.S))
    for rule in re.findall(r"^(?:\w+_test\(.*?^\)|\[$.*?^\])", build_file, re.M | re.S):
        target = re.search(r'name = "(\w+)"', rule)
        if '"manual"' in rule and not (target and f":{target[1]}" in ci_script):
            continue
        for constant, value in constants.items():
            rule = rule.replace(constant, value)
        # Without srcs, jfs_cc_test takes all tests of its package.
        if rule.startswith("jfs_cc_test") and "srcs" not in rule:
            rule += '"**/*_test.cc"'
        excluded = "".join(re.findall(r"exclude = \[.*?\]", rule, re.S))

        def has(text):
            patterns = re.findall(r'"([^"]+)"', text)
            return any(one == stem or (fnmatch.fnmatch(path, one.replace("**/", "*")) and ("**" in one or one.count("/") == path.count("/")))
                       for one in patterns)

        if has(rule) and not has(excluded):
            return True
    return False


class RegisteredTest(unittest.TestCase):
    def test_every_test_file_is_run(self):
        files = set(checks.repository_files(ROOT))
        ci_script = (ROOT / "tools/test.sh").read_text()
        commands = " ".join([ci_script, *(check.command for check in checks.read_checks())]).replace(";", " ").split()
        tests = sorted(filter(is_test, files - TOOLS))
        self.assertGreater(len(tests), 300)
        for name in tests:
            package = package_of(name, files)
            if name not in commands and not is_run_by_bazel(str(Path(name).relative_to(package)), (ROOT / package / "BUILD.bazel").read_text(), ci_script):
                with self.subTest(name):
                    self.fail(f"nothing runs {name}: give it a Bazel target, or a line in tests/checks.txt")

    def test_every_line_is_complete(self):
        for check in checks.read_checks():
            with self.subTest(check.command):
                self.assertIn(check.group, ("ci", "long"))
                self.assertTrue(check.group == "ci" or check.reason, "say after ' # ' why this is not in CI")
                for path in re.findall(r"\b(?:tests|tools)/[\w/.]+", check.command):
                    self.assertTrue((ROOT / path).is_file(), f"there is no {path}")

    def test_the_readme_lists_every_folder(self):
        readme = (ROOT / "tests/README.md").read_text()
        folders = {name.split("/")[1] for name in checks.repository_files(ROOT) if name.startswith("tests/") and name.count("/") > 1}
        self.assertEqual([folder for folder in sorted(folders) if f"[{folder}](" not in readme], [])

    def test_what_counts_as_run_by_bazel(self):
        def runs(path, rule, ci_script=""):
            return is_run_by_bazel(path, f'jfs_cc_test(\n    name = "all",\n    {rule}\n)\n', ci_script)

        self.assertTrue(runs("a_test.cc", ""))
        self.assertFalse(runs("a_test.py", ""))
        self.assertFalse(runs("b_test.cc", 'srcs = ["a_test.cc"],'))
        self.assertFalse(runs("a_test.cc", 'srcs = glob(["*_test.cc"], exclude = ["a_test.cc"]),'))
        self.assertFalse(runs("below/a_test.cc", 'srcs = glob(["*_test.cc"]),'))
        self.assertFalse(runs("a_test.cc", 'tags = ["manual"],'))
        self.assertTrue(runs("a_test.cc", 'tags = ["manual"],', "bazel_test //here:all"))
