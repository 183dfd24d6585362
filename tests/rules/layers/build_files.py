"""Reads BUILD.bazel files, which have the syntax of Python. Tells sources for tests from others."""

import ast


def _strings(node):
    return [n for n in ast.walk(node) if isinstance(n, ast.Constant) and isinstance(n.value, str)]


def calls(path, text):
    """Yields every rule or macro of a BUILD.bazel file: its name, its attributes with their
    strings, and the node."""
    for node in ast.walk(ast.parse(text, path)):
        if isinstance(node, ast.Call):
            name = node.func.id if isinstance(node.func, ast.Name) else ""
            yield name, {keyword.arg: _strings(keyword.value) for keyword in node.keywords}, node


def is_testonly(node):
    """Returns true if a rule has testonly = True. Bazel then keeps it out of all programs that are
    shipped."""
    return any(
        k.arg == "testonly" and isinstance(k.value, ast.Constant) and k.value.value is True for k in node.keywords
    )


def is_test(path):
    """Returns true if a source file is only for tests: *_test.cc, and files in a folder testing/.
    """
    return path.endswith("_test.cc") or "/testing/" in path
