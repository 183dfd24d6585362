"""No call in the simulator draws random numbers in two of its arguments.

Compilers evaluate arguments in different orders, so a seed would no longer mean one run.
"""

import itertools
import re
import unittest
from pathlib import Path

ROOT = Path("WORKSPACE").resolve().parent
# A method of a Dice or Random, or one of them as an argument. They are recognized by their names.
DRAW = re.compile(r"\b\w*(dice|random)_?(\(\))?(\.|->)[A-Z]\w*\(|[(,] *&?\w*(dice|random)_?[,)]")
NO_CODE = re.compile(r"""//.*|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])'""")


def find_unordered_draws(source):
    """Returns the lines of such calls. Braces evaluate in order, and a lambda runs later."""
    code = NO_CODE.sub(lambda match: " " * len(match[0]), source)
    lines, lists = [], []
    for mark in re.finditer(r"[][(){},]", code):
        if mark[0] in "([{":
            lists.append([mark.start()])
        elif lists:
            lists[-1].append(mark.start())
        if mark[0] in ")]}" and lists:
            bounds = lists.pop()
            arguments = [code[begin + 1:end].strip() for begin, end in itertools.pairwise(bounds)]
            if mark[0] == ")" and sum(bool(DRAW.search(one)) and not one.startswith("[") for one in arguments) > 1:
                lines.append(code.count("\n", 0, bounds[0]) + 1)
    return lines


class DrawOrderTest(unittest.TestCase):
    def test_the_simulator(self):
        files = [*ROOT.glob("sim/**/*.cc"), *ROOT.glob("sim/**/*.h")]
        self.assertTrue(files)
        self.assertEqual([f"{file}:{line}" for file in files for line in find_unordered_draws(file.read_text())], [])

    def test_what_is_found(self):
        self.assertEqual(find_unordered_draws("\nF(1 + dice_.Between(0, 9),\n dice_.Percent(5));"), [2])
        self.assertEqual(find_unordered_draws("F(Draw(&random), dice->Percent(5));"), [1])
        self.assertEqual(find_unordered_draws("dice.Between(0, dice.Percent(5) ? 1 : 2);"), [])
        self.assertEqual(find_unordered_draws("F({dice.Percent(5), dice.Percent(5)});"), [])
        self.assertEqual(find_unordered_draws("F(dice.Percent(5), [&] { dice.Percent(5); });"), [])


if __name__ == "__main__":
    unittest.main()
