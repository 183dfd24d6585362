"""Every file that docs/internals/tour.md names exists and defines the functions that the page names beside it.

From the repository's root: python3 tests/rules/docs/tour_test.py
"""

import os
import re
import unittest

PAGE = "docs/internals/tour.md"
HEADER = "| step | file | function |"


def root():
    return os.path.dirname(os.path.realpath("WORKSPACE"))


def read(path):
    with open(os.path.join(root(), path), encoding="utf-8") as file:
        return file.read()


def steps(page):
    """(line, file, functions) of each row below a header of the fixed form."""
    below = False
    for number, line in enumerate(page.splitlines(), 1):
        if line == HEADER:
            below = True
        elif not line.startswith("|"):
            below = False
        elif below and not line.startswith("| ---"):
            _, file, functions = [cell.strip() for cell in line.strip("|").split("|")]
            yield number, re.fullmatch(r"\[(.+)\]\(\.\./\.\./(.+)\)", file), re.findall(r"`([^`]+)`", functions)


def after_parentheses(text, at):
    """The text after the parenthesis that closes the one at `at`, and what is between them."""
    depth = 0
    for end in range(at, len(text)):
        depth += {"(": 1, ")": -1}.get(text[end], 0)
        if depth == 0:
            return text[end + 1 :], text[at + 1 : end]
    return "", ""


def defines(text, function):
    """Whether C++ source defines `Class::Name`, or `Class::Name(Type)`: the overload that takes a Type."""
    name, _, wanted_type = function.rstrip(")").partition("(")
    for found in re.finditer(rf"(?<![\w:]){re.escape(name)}\(", text):
        rest, parameters = after_parentheses(text, found.end() - 1)
        is_definition = re.match(r"\s*(?:(?:const|override|noexcept)\s*)*\{", rest)
        if is_definition and (not wanted_type or wanted_type in re.findall(r"\w+", parameters)):
            return True
    return False


def problems(page):
    found = []
    for number, file, functions in steps(page):
        where = f"{PAGE}:{number}"
        if file is None or not functions:
            found.append(f"{where}: a row is | step | [path](../../path) | `Function` |")
        elif file.group(1) != file.group(2):
            found.append(f"{where}: the text of the link is {file.group(1)}, but it leads to {file.group(2)}")
        elif not os.path.isfile(os.path.join(root(), file.group(1))):
            found.append(f"{where}: there is no file {file.group(1)}")
        else:
            text = read(file.group(1))
            found += [f"{where}: {file.group(1)} does not define {name}" for name in functions if not defines(text, name)]
    return found


class TourTest(unittest.TestCase):
    def test_every_step_is_in_the_code(self):
        self.assertGreater(len(list(steps(read(PAGE)))), 40)
        found = problems(read(PAGE))
        if found:
            self.fail("\n" + "\n".join(found))


class PlantedTest(unittest.TestCase):
    def check(self, row):
        return problems(f"{HEADER}\n| --- | --- | --- |\n{row}\n")

    def test_right_rows_pass(self):
        self.assertEqual(self.check("| a | [server/master/master.cc](../../server/master/master.cc) | `Master::Start`, `ClientLimits` |"), [])

    def test_a_missing_file_is_reported(self):
        found = self.check("| a | [server/nothing.cc](../../server/nothing.cc) | `Master::Start` |")
        self.assertEqual(found, ["docs/internals/tour.md:3: there is no file server/nothing.cc"])

    def test_a_missing_function_is_reported(self):
        found = self.check("| a | [server/master/master.cc](../../server/master/master.cc) | `Master::Start`, `Master::Nothing` |")
        self.assertEqual(found, ["docs/internals/tour.md:3: server/master/master.cc does not define Master::Nothing"])

    def test_a_function_that_is_only_called_is_reported(self):
        found = self.check("| a | [server/master/master.cc](../../server/master/master.cc) | `DescribeStatus` |")
        self.assertEqual(found, ["docs/internals/tour.md:3: server/master/master.cc does not define DescribeStatus"])

    def test_a_row_without_a_link_is_reported(self):
        self.assertEqual(len(self.check("| a | server/master/master.cc | `Master::Start` |")), 1)

    def test_definitions(self):
        text = "void A::B(const C& c) const {\n  if (Called(c)) {\n    x.D(c);\n  }\n}\nint E();\nint A::F(G) override {}\n"
        for function, expected in [
            ("A::B", True), ("A::B(C)", True), ("A::B(X)", False), ("Called", False), ("D", False), ("E", False),
            ("A::F(G)", True), ("F", False),
        ]:
            with self.subTest(function):
                self.assertEqual(defines(text, function), expected)


if __name__ == "__main__":
    unittest.main()
