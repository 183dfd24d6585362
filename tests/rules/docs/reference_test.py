"""The generated pages of docs/reference say what the programs say."""

import os
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath("WORKSPACE")), "tools"))
sys.dont_write_bytecode = True
import reference


class ReferenceTest(unittest.TestCase):
    def test_pages_are_up_to_date(self):
        for path, text in reference.render_pages(os.getcwd()).items():
            with self.subTest(path), open(path, encoding="utf-8") as file:
                self.assertEqual(file.read(), text, "run tools/reference.py")


if __name__ == "__main__":
    unittest.main()
