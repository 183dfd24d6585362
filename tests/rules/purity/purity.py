"""Finds out what an object file uses of the outside world: symbols, instructions and state that it
may not have.

Code under core/ is a function of its inputs (docs/internals/architecture.md). A list of forbidden calls would
always be incomplete. So there is a list of allowed ones. A symbol without an entry is a violation,
even if it looks harmless.
"""

import os
import re
import subprocess
from collections import namedtuple

Violation = namedtuple("Violation", "object kind symbol")

# Instructions that read a clock, a random source or the identity of the CPU, or that enter
# the kernel. They leave no symbol.
FORBIDDEN_INSTRUCTIONS = re.compile(r"\t(rdtscp?|rdpmc|rdrand|rdseed|rdpid|cpuid|syscall|sysenter|int +\$0x80)\b")

# Sections with variables that can change while the program runs. Only the loader writes to
# .data.rel.ro.
WRITABLE_SECTIONS = re.compile(r"\.(data|bss|tdata|tbss)(\.(?!rel\.ro).*)?")


class AllowList:
    """The parsed allowed_symbols.txt. The comment at its beginning describes the format."""

    def __init__(self, text):
        self.groups = []  # (name, reason, object prefixes or None, compiled pattern)
        for block in re.split(r"^\[", text, flags=re.MULTILINE)[1:]:
            name, _, body = block.partition("]\n")
            reason, only, patterns = "", None, []
            for number, line in enumerate(body.splitlines()):
                line = line.strip()
                if not line or line.startswith("#"):
                    continue
                key, _, value = line.partition(":")
                if key == "reason":
                    reason = value.strip()
                elif key == "only":
                    only = tuple(value.split())
                elif line.startswith("*"):
                    raise ValueError(f"group [{name}]: '{line}' would allow anything; write the beginning of the symbol")
                else:
                    patterns.append(".*".join(re.escape(part) for part in line.split("*")))
            if not reason:
                raise ValueError(f"group [{name}] gives no reason")
            if patterns:
                self.groups.append((name, reason, only, re.compile("|".join(f"(?:{p})" for p in patterns))))

    def allows(self, sources, symbol):
        """Returns true if the object compiled from `sources` (paths without extension) may use
        `symbol`."""
        symbol = re.sub(r"\babsl::(debian|lts_)\d+::", "absl::", symbol)
        return any(
            pattern.fullmatch(symbol) and (only is None or not set(only).isdisjoint(sources))
            for _, _, only, pattern in self.groups
        )


def _run(*command):
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def sources_of(object_path):
    """Returns the source files of an object, without extension: core/base/_objs/base/check.pic.o ->
    [core/base/check].

    A unit of several sources (bazel/cc.bzl) names them in #line directives.
    """
    package, _, rest = object_path.partition("/_objs/")
    source = package + "/" + os.path.basename(rest).split(".")[0]
    if os.path.exists(source + ".cc"):
        with open(source + ".cc", encoding="utf-8") as unit:
            joined = re.findall(r'^#line 1 "(.*)\.cc"$', unit.read(), flags=re.MULTILINE)
        if joined:
            return joined
    return [source]


def defined_symbols(object_path):
    """Returns the demangled names that other objects can link to."""
    names = set()
    for line in _run("nm", "--defined-only", "--extern-only", "-C", object_path).splitlines():
        names.add(line.split(" ", 2)[2])
    return names


def undefined_symbols(object_path):
    symbols = []
    for line in _run("nm", "-u", "-C", object_path).splitlines():
        symbols.append(line.strip().split(" ", 1)[1])
    return symbols


def writable_variables(object_path):
    names = []
    for line in _run("objdump", "-t", "-C", object_path).splitlines():
        # The format is VALUE FLAGS SECTION<tab>SIZE NAME. There are seven flags, and 'O' marks a
        # variable.
        match = re.match(r"[0-9a-f]+ (.{7}) (\S+)\t[0-9a-f]+ +(?:\.hidden )?(.*)", line)
        if match and "O" in match.group(1) and WRITABLE_SECTIONS.fullmatch(match.group(2)):
            names.append(match.group(3))
    return names


def forbidden_instructions(object_path):
    found = set()
    for line in _run("objdump", "-d", "--no-show-raw-insn", object_path).splitlines():
        match = FORBIDDEN_INSTRUCTIONS.search(line)
        if match:
            found.add(match.group(1))
    return sorted(found)


def violations(objects, allowed):
    """Returns all violations in a set of object files. They may use everything that one of them
    defines.

    `objects` maps paths from the root of the repository to files.
    """
    inside = set()
    for path in objects.values():
        inside |= defined_symbols(path)
    found = []
    for name, path in sorted(objects.items()):
        sources = sources_of(name)
        for symbol in undefined_symbols(path):
            if symbol not in inside and not allowed.allows(sources, symbol):
                found.append(Violation(name, "uses", symbol))
        for symbol in writable_variables(path):
            if not allowed.allows(sources, symbol):
                found.append(Violation(name, "keeps the variable", symbol))
        for instruction in forbidden_instructions(path):
            found.append(Violation(name, "executes", instruction))
    return found
