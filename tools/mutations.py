"""Finds the places of a C++ source at which tools/mutate.py can make a mistake, and rewrites them.

It reads text as clang-format leaves it, not a syntax tree, because a tree hides the macros that
pass errors on. Each mutant calls JfsMutant(number) only where it would change what the code does.
"""

import collections
import re

# `start` and `end` are offsets in the source. `kind` is a key of REWRITES.
Site = collections.namedtuple("Site", "start end kind")

# The text before and after a site.
REWRITES = {
    "always true": ("((", ") || JfsMutant({}))"),
    "always false": ("((", ") && !JfsMutant({}))"),
    "error ignored": ("JfsIgnore(", ", {})"),
    "call skipped": ("JfsMutant({}) ? void() : void(", ")"),
}
DECLARATIONS = """\
#ifndef JFS_MUTANT
#define JFS_MUTANT
#pragma GCC diagnostic ignored "-Wmaybe-uninitialized"
bool JfsMutant(int number);
template <typename Status>
Status JfsIgnore(Status status, int number) { return !status.ok() && JfsMutant(number) ? Status() : status; }
#endif
#line 1
"""

NOT_CODE = re.compile(r"""//.*|/\*.*?\*/|"(?:\\.|[^"\\\n])*"|(?<!\w)'(?:\\.|[^'\\\n])'""")
# Switches of the simulator, logs and metrics decide nothing in production.
EXEMPT = re.compile(r"PlantedBug|Buggify|\b(Log|Count|reserve)\(")
CALL = re.compile(r"[;{})]\s+(?!(?:if|for|while|switch|return|static_assert|[A-Z_]+)\b|\.)((?:\w|::|\.|->|\(\))+\()")


def outline(code, start, ends):
    """Returns the code from `start` up to the first of the characters `ends` that is outside of
    brackets. Whatever is in brackets becomes underscores."""
    depth, kept = 0, []
    for character in code[start:]:
        if depth == 0 and character in ends:
            break
        depth -= character in ")]}"
        kept.append("_" if depth else character)
        depth += character in "([{"
    return "".join(kept)


def terms(code, start, ends, alone):
    """Yields a site for each term of a condition, which makes it as if the term were left out.
    `alone`: also if there is only one, which then guards nothing."""
    initializer, semicolon, text = outline(code, start, ends).rpartition(";")
    start += len(initializer + semicolon)
    operator = " ||" if " ||" in text else " &&"
    parts = text.split(operator)
    if re.search(r"\?|\s=\s", text) or (len(parts) == 1 and not alone):
        return
    kind = "always true" if len(parts) > 1 and operator == " &&" else "always false"
    for part in parts:
        yield Site(start + len(part) - len(part.lstrip()), start + len(part), kind)
        start += len(part + operator)


def find_sites(source):
    code = NOT_CODE.sub(lambda match: (" " if match[0][0] == "/" else "_") * len(match[0]), source)
    sites = []
    for match in re.finditer(r"\bif \(", code):
        sites += terms(code, match.end(), ")", alone=True)
    for match in re.finditer(r"\breturn\s|\bconst bool \w+ =", code):
        sites += terms(code, match.end(), ";", alone=False)
    for match in re.finditer(r"\bJFS_RETURN_IF_ERROR\(", code):
        sites.append(Site(match.end(), match.end() + len(outline(code, match.end(), ")")), "error ignored"))
    for match in CALL.finditer(code):
        statement = outline(code, match.start(1), ";{")
        end = match.start(1) + len(statement)
        in_loop_header = re.search(r"\bfor \([^;{]*;\s*$", code[code.rfind("\n", 0, match.start()):match.start(1)])
        if code[end - 1:end + 1] == ");" and " " not in statement and not in_loop_header:
            sites.append(Site(match.start(1), end, "call skipped"))
    return sorted(site for site in sites if not EXEMPT.search(code[site.start:site.end]))


def rewrite(source, numbered):
    """Returns the source with a mutant at each site of `numbered`, a dict by number. Sites may nest."""
    insertions = []
    for number, site in numbered.items():
        before, after = REWRITES[site.kind]
        insertions += [(site.start, -site.end, before.format(number)), (site.end, -site.start, after.format(number))]
    for offset, _, text in sorted(insertions, reverse=True):
        source = source[:offset] + text + source[offset:]
    return DECLARATIONS + source
