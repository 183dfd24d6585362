"""Markdown pages have no dead links, and their lines fit into a terminal.

From the repository's root: python3 tests/rules/docs/pages_test.py
"""

import os
import re
import sys
import unittest
from pathlib import Path

ROOT = Path("WORKSPACE").resolve().parent
sys.path.insert(0, str(ROOT / "tools"))
sys.dont_write_bytecode = True
from checks import repository_files  # noqa: E402

COLUMNS = 100
LIST_ITEM = re.compile(r"( *)(?:[-*+]|\d+[.)]) +")
# The target of a link, whose text may begin on the line before, or of a definition `[name]: target`.
TARGET = re.compile(r"\]\(\s*<?([^\s)>]*)|^ {0,3}\[[^\]]+\]:\s*(\S+)")
CODE_SPAN = re.compile(r"(`+)(?!`)(?:(?!\n\n).)*?(?<!`)\1(?!`)", re.DOTALL)
# Nothing in such a line can go to the next one: a link, or a word, also in a list.
ONE_PIECE = re.compile(r"\s*(?:(?:[-*+]|\d+[.)]) +)?(?:!?\[[^\]]*\]\([^)]*\)|\S+)[.,:;]?")


def read(path):
    with open(os.path.join(ROOT, path), encoding="utf-8") as file:
        return file.read()


def text_lines(page):
    """(number, line) of everything but code blocks."""
    fence = None
    text_indent = 0  # of the text of the list item that we are in
    after_blank = True
    for number, line in enumerate(page.splitlines(), 1):
        marker = re.match(r"\s*(```+|~~~+)", line)
        if fence:
            if marker and marker.group(1).startswith(fence) and line.strip() == marker.group(1):
                fence = None
            continue
        if marker:
            fence = marker.group(1)
            continue
        indent = len(line) - len(line.lstrip())
        if after_blank and line.strip() and indent >= text_indent + 4:
            continue  # an indented code block, which goes on until a line with less indentation
        after_blank = not line.strip()
        if after_blank:
            continue
        item = LIST_ITEM.match(line)
        if item:
            text_indent = item.end()
        elif indent < text_indent:
            text_indent = 0
        yield number, line


def anchors(page):
    """What GitHub calls the headings of a page."""
    found = set()
    for _, line in text_lines(page):
        heading = re.match(r" {0,3}#{1,6}\s+(.*?)\s*#*$", line)
        if heading:
            text = re.sub(r"!?\[([^\]]*)\]\([^)]*\)", r"\1", heading.group(1)).lower()
            name = re.sub(r"[^\w\- ]", "", text).replace(" ", "-")
            repeated = 0
            while (name if repeated == 0 else f"{name}-{repeated}") in found:
                repeated += 1
            found.add(name if repeated == 0 else f"{name}-{repeated}")
    return found


def links(page):
    """(number of the line, target) of each link outside of code."""
    lines = [""] * len(page.splitlines())
    for number, line in text_lines(page):
        lines[number - 1] = line
    text = CODE_SPAN.sub(lambda span: "\n" * span.group().count("\n"), "\n".join(lines))
    for number, line in enumerate(text.split("\n"), 1):
        for inline, defined in TARGET.findall(line):
            yield number, inline or defined


def dead_links(path, page, files):
    """`files` is path -> text for pages, and path -> None for other files."""
    folders = {"."} | {name[:at] for name in files for at in range(len(name)) if name[at] == "/"}
    for number, link in links(page):
        target, _, anchor = link.partition("#")
        if re.match(r"[a-z]+:", target):
            continue
        file = os.path.normpath(os.path.join(os.path.dirname(path), target)) if target else path
        if file not in files and file not in folders:
            yield f"{path}:{number}: there is no {file}"
        elif anchor and files.get(file) is not None and anchor not in anchors(files[file]):
            yield f"{path}:{number}: {file} has no heading #{anchor}"


def long_lines(path, page):
    for number, line in text_lines(page):
        free = line.lstrip().startswith(("|", "#")) or ONE_PIECE.fullmatch(line)
        if len(line) > COLUMNS and not free:
            yield f"{path}:{number}: {len(line)} columns; wrap it at {COLUMNS}"


class PagesTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.files = {path: read(path) if path.endswith(".md") else None for path in repository_files()}
        cls.pages = {path: text for path, text in sorted(cls.files.items()) if text is not None}

    def assert_nothing(self, found):
        if found:
            self.fail(f"{len(found)} places:\n" + "\n".join(found))

    def test_all_pages_are_read(self):
        self.assertIn("README.md", self.pages)
        self.assertIn("docs/internals/architecture.md", self.pages)

    def test_links_lead_somewhere(self):
        self.assert_nothing([one for path, text in self.pages.items() for one in dead_links(path, text, self.files)])

    def test_lines_are_short(self):
        self.assert_nothing([one for path, text in self.pages.items() for one in long_lines(path, text)])


class PlantedTest(unittest.TestCase):
    def dead(self, page):
        files = {"docs/a.md": page, "docs/b.md": "# One `two`, three\n## Same\n## Same\n", "core/c.h": None}
        return list(dead_links("docs/a.md", page, files))

    def test_links_that_lead_somewhere(self):
        for link in [
            "b.md", "../core/c.h", "../core", "../core/", "..", "b.md#one-two-three", "b.md#same-1", "#here", "../core/c.h#L7",
            "https://example.com/x",
        ]:
            with self.subTest(link):
                self.assertEqual(self.dead(f"# Here\nsee [this]({link}).\n"), [])

    def test_dead_links(self):
        for link, problem in [
            ("c.md", "there is no docs/c.md"),
            ("core/c.h", "there is no docs/core/c.h"),
            ("b.md#two", "docs/b.md has no heading #two"),
            ("#there", "docs/a.md has no heading #there"),
        ]:
            for text in (f"see [this]({link})", f"![this]({link})", f"[`this`]({link})", f"| [this]({link}) |", f"[x]: {link}"):
                with self.subTest(text):
                    self.assertEqual(self.dead(f"# Here\n{text}\n"), [f"docs/a.md:2: {problem}"])

    def test_a_link_over_two_lines(self):
        self.assertEqual(self.dead("`a\nb` see [this\npage](c.md) and `d`\n"), ["docs/a.md:3: there is no docs/c.md"])

    def test_code_has_no_links(self):
        for text in ("`[this](c.md)`", "`a\n[this](c.md)`", "```\n[this](c.md)\n```", "text\n\n    [this](c.md)"):
            with self.subTest(text):
                self.assertEqual(self.dead(text), [])

    def test_long_lines(self):
        words = "word " * 21
        for text, line in [(words, 1), (f"- {words}", 1), (f"- item\n\n  {words}", 3), (f"```\ncode\n```\n{words}", 4)]:
            with self.subTest(text):
                self.assertEqual([one.split(": ")[0] for one in long_lines("a.md", text)], [f"a.md:{line}"])

    def test_lines_that_may_be_long(self):
        words = "word " * 21
        for text in [
            "word " * 20, f"| {words} |", f"## {words}", f"```\n{words}\n```", f"text\n\n    {words}\n    {words}",
            f"- item\n\n      {words}", f"[{words}](x.md)", f"- [{words}](x.md).", "x" * 120,
        ]:
            with self.subTest(text):
                self.assertEqual(list(long_lines("a.md", text)), [])


if __name__ == "__main__":
    unittest.main()
