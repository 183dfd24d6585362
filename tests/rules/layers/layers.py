"""Checks #include lines and the deps of BUILD.bazel files against the table in layers.txt."""

import collections
import fnmatch
import re
from pathlib import PurePath

import build_files

SOURCE_SUFFIXES = (".cc", ".h")
# Attributes that make a rule depend on others. Visibility has the opposite direction.
DEPENDENCY_ATTRIBUTES = ("srcs", "hdrs", "deps", "data", "implementation_deps", "textual_hdrs")
MOST_FILES_IN_A_FOLDER = 45
INCLUDE = re.compile(r'^\s*#\s*include\s*([<"])([^>"]+)[>"]')


class Table:
    def __init__(self, text):
        self.may_include = {}  # folder -> folders, or None for anything
        self.pure = []
        self.pure_headers = {}  # pattern -> source files, or None for all of them
        self.may_have_circles = []
        self.test_doubles = []
        # (folder, a folder that it may include) -> the headers there that it may include
        self.sees_only = {}
        section = None
        for line in text.splitlines():
            line = line.split("#")[0].strip()
            if not line:
                continue
            if line.startswith("["):
                section = line.strip("[]")
            elif section == "layers":
                folder, _, targets = line.partition(":")
                self.may_include[folder] = self._expand(folder, targets.split())
            elif section == "pure":
                self.pure.append(line)
            elif section == "pure headers":
                pattern, *only = line.split()
                self.pure_headers[pattern] = only or None
            elif section == "circles":
                self.may_have_circles.append(line)
            elif section == "test doubles":
                self.test_doubles.append(line)
            elif section == "sees only":
                folder, below, *headers = line.split()
                self.sees_only[folder, below] = headers
            else:
                raise ValueError(f"'{line}' is not in a known section")

    def _expand(self, folder, targets):
        if targets == ["*"]:
            return None
        allowed = set()
        for target in targets:
            found = fnmatch.filter(self.may_include, target)
            if not found:
                raise ValueError(f"{folder} names {target}, which is not a folder above it")
            allowed.update(found)
        return allowed

    def layer_of(self, path):
        """Returns the longest folder of the table that contains `path` (a file or folder), or None.
        """
        parts = path.split("/")
        for length in range(len(parts), 0, -1):
            folder = "/".join(parts[:length])
            if folder in self.may_include:
                return folder
        return None

    def is_pure(self, path):
        return any(path.startswith(folder + "/") for folder in self.pure)

    def allows_header(self, path, header):
        return any(
            fnmatch.fnmatchcase(header, pattern) and (only is None or path in only)
            for pattern, only in self.pure_headers.items()
        )

    def arrow(self, source, target, for_tests):
        """Returns None if `source` may depend on `target` (files or packages), otherwise the reason
        why not."""
        for (folder, below), only in self.sees_only.items():
            if source.rpartition("/")[0] == folder and target.startswith(below + "/"):
                header = target.removeprefix(below + "/")
                if header not in only and not (for_tests and header.startswith("testing")):
                    return f"{folder} may include only {', '.join(only)} of {below}"
        above, below = self.layer_of(source), self.layer_of(target)
        if above is None:
            return f"{source.split('/')[0]}/ is in no layer of layers.txt"
        if below is None:
            return f"{target} is in no layer of layers.txt"
        tree, has_testing, _ = f"{target}/".partition("/testing/")
        if for_tests and has_testing and f"{source}/".startswith(tree + "/"):
            return None
        if for_tests and not self.is_pure(source + "/"):
            if any(f"{target}/".startswith(double + "/") for double in self.test_doubles):
                return None
        allowed = self.may_include[above]
        if above == below or allowed is None or below in allowed:
            return None
        return f"{above} may not depend on {below}"


def check_source(table, path, text, own_folders, own_files, for_tests):
    """Returns the violations in one C++ file.

    `own_folders` and `own_files` are those of the repository. `for_tests` is true if only tests can
    contain the file.
    """
    found = []
    for number, line in enumerate(text.splitlines(), 1):
        match = INCLUDE.match(line)
        if not match:
            continue
        bracket, header = match.groups()
        own = header.split("/")[0] in own_folders and "/" in header
        if own:
            problem = table.arrow(path, header, for_tests)
        elif bracket == '"' and f"{path.rpartition('/')[0]}/{header}" in own_files:
            problem = f'"{header}": include by the path from the repository\'s root'
        elif table.is_pure(path) and not for_tests:
            allowed = table.allows_header(path, header)
            problem = None if allowed else f"<{header}> is not among the headers of pure code"
        else:
            problem = None
        if problem:
            found.append(f"{path}:{number}: {problem}")
    if table.layer_of(path) is None:
        found.append(f"{path}: is in no layer of layers.txt")
    return found


def check_build(table, path, text):
    """Returns the violations in one BUILD.bazel file."""
    package = path.rpartition("/")[0]
    found = []
    for name, attributes, node in build_files.calls(path, text):
        if name == "jfs_cc_library" and package.endswith("/testing") and not build_files.is_testonly(node):
            found.append(f"{path}:{node.lineno}: libraries in testing/ must be testonly")
        for attribute in DEPENDENCY_ATTRIBUTES:
            for constant in attributes.get(attribute, []):
                label = constant.value
                if not label.startswith("//"):
                    continue
                target = label[2:].split(":")[0]
                # Files of the root package and the scripts of the rules are not code.
                if target in ("", "bazel"):
                    continue
                problem = table.arrow(package, target, name == "jfs_cc_test" or build_files.is_testonly(node))
                if problem:
                    found.append(f"{path}:{constant.lineno}: {label}: {problem}")
    return found


def check_direct_deps(files):
    """Returns the includes from a package that the includer's BUILD.bazel does not name. They
    compile only as long as some other dependency happens to need that package."""

    def package_of(path):
        return next((str(up) for up in PurePath(path).parents if f"{up}/BUILD.bazel" in files), None)

    found = []
    for path, text in sorted(files.items()):
        if not path.endswith(SOURCE_SUFFIXES) or not (package := package_of(path)):
            continue
        named = re.findall(r'"//([^:"]+)', files[f"{package}/BUILD.bazel"])
        included = {package_of(match[2]) for match in filter(None, map(INCLUDE.match, text.splitlines())) if match[1] == '"'}
        found += [f"{path}: add //{other} to the deps in {package}/BUILD.bazel" for other in sorted(included - {None, package, *named})]
    return found


def check_circles(table, files):
    """Returns the folders in which files include each other in a circle. x.h and x.cc count as one
    file."""
    below = {}
    for path, text in files.items():
        if not path.endswith(SOURCE_SUFFIXES) or path.endswith("_test.cc"):
            continue
        folder, unit = path.rpartition("/")[0], path.rpartition(".")[0]
        for match in filter(None, map(INCLUDE.match, text.splitlines())):
            included = match.group(2)
            if included in files and included.rpartition("/")[0] == folder:
                below.setdefault(unit, set()).add(included.rpartition(".")[0])
    # Remove all files that include none of the remaining ones. Circles, and files that include
    # them, remain.
    while True:
        done = [unit for unit, others in below.items() if not {o for o in others if o in below and o != unit}]
        if not done:
            break
        for unit in done:
            del below[unit]
    folders = sorted({unit.rpartition("/")[0] for unit in below})
    return [
        f"{folder}: files include each other in a circle, among these: "
        + ", ".join(sorted(unit.rpartition("/")[2] for unit in below if unit.rpartition("/")[0] == folder))
        for folder in folders
        if folder not in table.may_have_circles
    ]


def check_sizes(files):
    """Returns the folders with too many sources and headers. Tests do not count."""
    counts = collections.Counter(
        path.rpartition("/")[0] for path in files if path.endswith(SOURCE_SUFFIXES) and not build_files.is_test(path)
    )
    return [
        f"{folder}: {count} files, and the limit is {MOST_FILES_IN_A_FOLDER}. Divide it by subject."
        for folder, count in sorted(counts.items())
        if count > MOST_FILES_IN_A_FOLDER
    ]


def check_tree(table, files):
    """Returns all violations in a repository, given as path -> text."""
    own_folders = {path.split("/")[0] for path in files} | {f.split("/")[0] for f in table.may_include}
    builds = {path: text for path, text in files.items() if path.rpartition("/")[2] == "BUILD.bazel"}
    found = check_sizes(files) + check_direct_deps(files) + check_circles(table, files)
    for path, text in sorted(files.items()):
        if path.endswith(SOURCE_SUFFIXES):
            found += check_source(table, path, text, own_folders, files, build_files.is_test(path))
        elif path in builds and table.layer_of(path):
            found += check_build(table, path, text)
    return found
