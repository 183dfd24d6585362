"""usage: released_core.py WORK_TREE COMMIT

Writes the state machines of an earlier commit into the current directory, below released/. They
move from the namespace jfs to jfs::released. No other word changes.

They use today's core/base, core/kv and core/ots. So both versions have the same types for times,
bytes, stores and requests to Tablestore.
"""

import io
import pathlib
import re
import subprocess
import sys
import tarfile

FOLDERS = ("blocks", "log", "mirror", "node", "ns", "outbox", "raft")
# A master needs only these sources of the data server's folder.
BLOCKS = ("authority.cc", "ownership.cc")
# Its list differs from version to version.
PLANTED_BUGS = "core/base/planted_bug.h"


def read_sources(work_tree, commit):
    """Returns path -> text for all sources of these folders, without tests."""
    paths = [f"core/{folder}" for folder in FOLDERS] + [PLANTED_BUGS]
    git = subprocess.run(["git", "-C", work_tree, "archive", commit, *paths], capture_output=True, check=False)
    if git.returncode != 0:
        sys.exit(
            f"cannot read the last release, commit {commit}: {git.stderr.decode().strip()}\n"
            "This needs a clone with its history. In a shallow one, run: git fetch --unshallow"
        )
    with tarfile.open(fileobj=io.BytesIO(git.stdout)) as archive:
        return {
            member.name: archive.extractfile(member).read().decode()
            for member in archive
            if member.name.endswith((".cc", ".h", ".inc")) and not re.search(r"_test\.cc$|/testing/", member.name)
        }


def move(text):
    """Returns a source with other namespaces, paths and include guards."""
    folders = "|".join(FOLDERS)
    text = re.sub(rf'#include "(core/(?:{folders})/|{PLANTED_BUGS})', r'#include "released/\1', text)
    text = re.sub(rf"\bjfs::({folders})\b", r"jfs::released::\1", text)
    text = text.replace("namespace jfs {", "namespace jfs::released {")
    text = re.sub(r"\bCORE_\w+_H_\b", r"RELEASED_\g<0>", text)
    return text


def main(work_tree, commit):
    units = {}
    for name, text in sorted(read_sources(work_tree, commit).items()):
        path = pathlib.Path("released", name)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(move(text), encoding="utf-8")
        if path.suffix == ".cc" and ("blocks" not in path.parts or path.name in BLOCKS):
            units.setdefault("ns" if "ns" in path.parts else "node", []).append(f'#include "{path}"\n')
    # Two large units, as in bazel/trees.bzl.
    for folder, includes in units.items():
        pathlib.Path(f"{folder}_unit.cc").write_text("".join(includes), encoding="utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])
