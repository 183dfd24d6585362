"""Imports and file copies as load, and what their logs say after a fault."""

import contextlib
import filecmp
import os
import re
import shutil
import subprocess

from harness import random_file, spawn, wait_for

# The smallest block size that the masters allow, so that a file of a few megabytes has several blocks.
BLOCK_SIZE = 1 << 20


def acknowledgements(log):
    """Returns the fields of each acknowledged operation in an import's log."""
    return [line.split() for line in log.read_bytes().splitlines() if line.startswith(b"A ")]


def import_undisturbed(cluster, tree, target, log):
    """Returns the number of acknowledged operations."""
    print(cluster.fs("-import", "--names-only", tree, target, "--log", log, "--quiet").must(), end="", flush=True)
    return len(acknowledgements(log))


@contextlib.contextmanager
def import_until(count, cluster, tree, target, log, *flags):
    """Gives the process of an import once `count` operations are acknowledged, or it has ended."""
    # With small batches, the import lasts long enough to be hit.
    command = cluster.fs_command("-import", "--names-only", tree, target, "--batch", 64, "--in-flight", 2, "--log", log, "--quiet", *flags)
    with open(log.with_name("import.log"), "w") as output, spawn(*command, stdout=output, stderr=subprocess.STDOUT) as process:
        wait_for("the import", lambda: process.poll() is not None or (b"\n" + log.read_bytes()).count(b"\nA ") >= count, 1800, 0.05)
        yield process


def verified(result):
    """Returns the numbers of -verify: checked, missing, wrong, refused but present."""
    found = re.search(r"^checked (\d+), missing (\d+), wrong (\d+), refused-but-present (\d+)$", result.text, re.M)
    assert found, result
    return list(map(int, found.groups()))


def make_files(directory, small, large):
    """Creates an empty file, `small` files of up to 50,000 bytes, and `large` files of four blocks."""
    directory.mkdir(parents=True)
    for number, size in enumerate([0, *((50_000, 5000, 1)[i % 3] for i in range(small)), *[BLOCK_SIZE * 7 // 2] * large]):
        random_file(directory / f"{size}-{number}", size)


def copy_files(cluster, source, target):
    return cluster.fs("-import", source, target, "--block-size", BLOCK_SIZE, "--replication", 2, "--timeout", 4, "--quiet")


def read_back(cluster, client, path, directory):
    """Copies a tree out with Hadoop's client, without the files that were incomplete at the time of the fault."""
    removed = cluster.fs("-rm", "-f", "-skipTrash", f"{path}/*._COPYING_", f"{path}/*/*._COPYING_")
    return client.fs("-get", "-t", 4, path, directory) if removed.ok else removed


def compare_copies(sources, back, marks, position):
    """Returns the problems of the numbered directories in `back` after a recovery at `position` (lineage:sequence).
    marks[N] is the position of an operation that followed the acknowledgement of all files of directory N."""
    lineage, sequence = map(int, position.split(":"))
    end, previous, problems = (lineage << 48) + sequence, 0, []
    for copy in sorted(os.listdir(sources), key=int):
        found = set(os.listdir(back / copy)) if (back / copy).exists() else set()
        written = set(os.listdir(sources / copy))
        if previous > end and (back / copy).exists():
            problems.append(f"{copy} exists, but was created after {position}")
        if marks.get(copy, end + 1) <= end:
            problems += [f"{copy}/{name} is missing" for name in sorted(written - found)]
        problems += [f"{copy}/{name} differs" for name in sorted(found)
                     if name not in written or not filecmp.cmp(sources / copy / name, back / copy / name, shallow=False)]
        previous = marks.get(copy, previous)
    return problems


def verify_copies(check, cluster, client, path, home, marks, position):
    """Reads `path` back and compares it with home/sources. Returns the number of files that were read."""
    back = home / "back"
    check.succeeds(f"all files in {path} are readable", read_back(cluster, client, path, back))
    problems = compare_copies(home / "sources", back, marks, position)
    count = sum(file.is_file() for file in back.rglob("*"))
    check.that(f"{path} has the right {count} files", not problems, "\n".join(problems))
    shutil.rmtree(back, ignore_errors=True)
    return count
