"""Checks that code under core/ and ots_mock/engine/ does not use the outside world, and that this
test would notice."""

import os
import sys
import unittest

import purity

sys.path.insert(0, "tests/rules/layers")
import build_files  # noqa: E402

HERE = "tests/rules/purity"


def read_objects(manifest):
    """Returns the object files that a cc_objects rule lists: path from the root of the repository
    -> file."""
    with open(manifest) as lines:
        names = [line.split(" ")[0] for line in lines]
    return {name: os.path.realpath(name) for name in names}


def read_allow_list():
    with open(f"{HERE}/allowed_symbols.txt") as file:
        return purity.AllowList(file.read())


def source_files(folder):
    """Returns the .cc files of a folder that can be a part of a library, also those without a
    target."""
    root = os.path.dirname(os.path.realpath("WORKSPACE"))
    sources = []
    for directory, _, names in os.walk(os.path.join(root, folder)):
        sources += [os.path.relpath(os.path.join(directory, name), root) for name in names if name.endswith(".cc")]
    return sorted(source for source in sources if not build_files.is_test(source))


PURE_OBJECTS = ["core/objects.objects", "ots_mock/objects.objects"]


class PureCodeTest(unittest.TestCase):
    def test_is_pure(self):
        objects = {}
        for manifest in PURE_OBJECTS:
            listed = read_objects(manifest)
            self.assertTrue(listed, manifest)
            objects.update(listed)
        found = purity.violations(objects, read_allow_list())
        lines = [f"  {v.object}: {v.kind} {v.symbol}" for v in found]
        if not found:
            return
        self.fail(
            "\nimpure code under core/ or ots_mock/engine/:\n"
            + "\n".join(lines)
            + f"\nIf every run and every node still gives the same answer, add it with a reason to {HERE}/"
            + "allowed_symbols.txt. Otherwise take it as an input or return it as an effect.",
        )

    def test_covers_every_source_file(self):
        checked = set()
        for manifest in PURE_OBJECTS:
            for name in read_objects(manifest):
                checked.update(source + ".cc" for source in purity.sources_of(name))
        sources = []
        for folder in ("core", "ots_mock/engine"):
            found = source_files(folder)
            self.assertTrue(found, folder)
            sources += found
        missing = [source for source in sources if source not in checked]
        if not missing:
            return
        self.fail(
            "\nnot checked, because no library among the deps of //core:objects and //ots_mock:objects compiles them:\n  "
            + "\n  ".join(missing)
            + "\nAdd the library to core/BUILD.bazel or ots_mock/BUILD.bazel, or, if it is support for tests, make it testonly.",
        )


class PlantedTest(unittest.TestCase):
    """Each planted file has one kind of impurity. It must be found, and for that reason."""

    # The beginning of the symbol. There are several if compilers or levels of optimisation differ.
    EXPECTED = {
        "clock": ["std::chrono::_V2::steady_clock::now()"],
        "clock_instruction": ["rdtsc"],
        "driver": ["jfs::net::Send(int)"],
        "environment": ["getenv"],
        "file": ["std::basic_ifstream<", "std::basic_filebuf<", "VTT for std::basic_ifstream<"],
        "global": ["PlantedGlobal()::calls"],
        "hash_order": ["std::_Hash_bytes(", "std::__detail::_Prime_rehash_policy::"],
        "locale": ["setlocale"],
        "random": ["std::random_device::"],
        "sleep": ["usleep"],
        "socket": ["socket"],
        "thread": ["std::thread::_M_start_thread("],
    }

    def test_each_class_is_rejected(self):
        allowed = read_allow_list()
        objects = read_objects(f"{HERE}/planted.objects")
        planted = {os.path.basename(purity.sources_of(name)[0]): name for name in objects}
        self.assertEqual(sorted(planted), sorted(self.EXPECTED))
        for name, path in sorted(planted.items()):
            with self.subTest(name):
                found = purity.violations({path: objects[path]}, allowed)
                print(f"planted {name}: " + "; ".join(f"{v.kind} {v.symbol}" for v in found))
                hits = [v for v in found if v.symbol.startswith(tuple(self.EXPECTED[name]))]
                self.assertTrue(hits, f"planted {name} was not seen; found: {found}")


class AllowListTest(unittest.TestCase):
    def test_refuses_a_pattern_that_allows_anything(self):
        with self.assertRaisesRegex(ValueError, "would allow anything"):
            purity.AllowList("[streams]\nreason: none\n*getenv\n")

    def test_refuses_a_group_without_a_reason(self):
        with self.assertRaisesRegex(ValueError, "gives no reason"):
            purity.AllowList("[streams]\ngetenv\n")

    def test_only_limits_a_group_to_one_source(self):
        allowed = purity.AllowList("[printing]\nreason: last words\nonly: core/base/check\nfprintf\n")
        self.assertTrue(allowed.allows(["core/base/check"], "fprintf"))
        self.assertFalse(allowed.allows(["core/raft/raft"], "fprintf"))

    def test_a_pattern_covers_the_whole_symbol(self):
        allowed = purity.AllowList("[memory]\nreason: pure\nmemcpy\noperator new(*\n")
        self.assertTrue(allowed.allows(["core/x"], "operator new(unsigned long)"))
        self.assertFalse(allowed.allows(["core/x"], "memcpy_s"))
