"""The version that programs print is the newest release of the changelog."""

import os
import re
import unittest

ROOT = os.path.dirname(os.path.realpath("WORKSPACE"))


def first(pattern, path):
    with open(os.path.join(ROOT, path), encoding="utf-8") as file:
        return re.search(pattern, file.read(), re.MULTILINE).group(1)


class VersionTest(unittest.TestCase):
    def test_programs_and_changelog_agree(self):
        self.assertEqual(
            first(r'kVersion\[\] = "(.*)"', "core/base/version.h"),
            first(r"^## (\d\S*)", "CHANGELOG.md"),
        )


if __name__ == "__main__":
    unittest.main()
