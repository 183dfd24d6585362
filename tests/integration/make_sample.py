#!/usr/bin/env python3
"""Stores a mirror, a backup and the block store of a small cluster as samples/RELEASE.tar.xz, for test_samples.py."""

import argparse
import hashlib
import json
import sys
import tarfile
import tempfile
from pathlib import Path

sys.path[:0] = [str(Path(__file__).resolve().parents[2] / folder) for folder in ("tests", "tools")]
from harness import Cluster, run, wait_for  # noqa: E402

SAMPLES = Path(__file__).resolve().parent / "samples"
FILES = "/d/empty", "/d/small", "/d/appended", "/d/two-blocks", "/d/truncated"
SNAPSHOT_FILE = "/d/.snapshot/s/deleted"


def fill(cluster, work, recent):
    """Makes rows of many kinds. Returns the files to read."""

    def local(size):
        # Without a short period, so that misplaced bytes show, but still easy to compress.
        (work / "local").write_bytes(b"".join(b"%63d\n" % line for line in range(size // 64 + 1))[:size])
        return work / "local"

    cluster.fs("-mkdir", "-p", "/d/sub/deep", "/renamed").must()
    for path, size in zip((*FILES, "/d/deleted"), (0, 100, 700, 2**20 + 1000, 5000, 300)):
        cluster.fs("-put", local(size), path).must()
    if recent:  # so that a recovery reads both tables and the journal
        wait_for("a checkpoint", lambda: "checkpoint at sequence" in (cluster.directory / "log/master-1.log").read_text(), 300, 1)
    for command in (("-appendToFile", local(900), "/d/appended"),
                    ("-truncate", "-w", 3000, "/d/truncated"),
                    ("-mv", "/renamed", "/d/sub/é and space"),
                    ("-chown", "alice:staff", "/d/small"),
                    ("-chmod", "1750", "/d/sub"),
                    ("-setfacl", "-m", "user:bob:r--", "/d/small"),
                    ("-setfattr", "-n", "user.name", "-v", "value", "/d/small")):
        cluster.fs(*command).must()
    if recent:
        run(cluster.bin / "jindo", "snapshot", "allow", "/d", "--conf", cluster.conf).must()
        cluster.fs("-createSnapshot", "/d", "s").must()
    cluster.fs("-rm", "-skipTrash", "/d/deleted").must()
    return [*FILES, *[SNAPSHOT_FILE] * recent]


def describe(cluster, work, files):
    """Returns what a client sees of the tree."""

    def digest(path):
        cluster.fs("-get", "-f", path, work / "read").must()
        return hashlib.sha256((work / "read").read_bytes()).hexdigest()

    return {"listing": cluster.fs("-ls", "-R", "/", env={"TZ": "UTC"}).must().splitlines(),
            "acl": cluster.fs("-getfacl", "/d/small").must().splitlines(),
            "xattrs": cluster.fs("-getfattr", "-d", "/d/small").must().splitlines(),
            "files": {path: digest(path) for path in files}}


def pack(member):
    if "reserve" in Path(member.name).parts:  # random bytes that only keep disk space free
        return None
    member.uid = member.gid = 0
    member.uname = member.gname = ""
    return member


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("release", help="such as 0.4.0")
    parser.add_argument("programs", type=Path, help="directory with namespaced, storaged and jindo of that release")
    options = parser.parse_args()
    # Earlier releases have neither snapshots nor a mirror in a directory.
    recent = [int(part) for part in options.release.split(".")] >= [0, 4]
    with tempfile.TemporaryDirectory(prefix="jfs-sample-") as temporary:
        work = Path(temporary)
        cluster = Cluster(work / "cluster", options.programs.resolve())
        try:
            cluster.start("dfs.blocksize=1048576", masters=1, data_servers=1, flags=["--mirror-dir"] * recent, groups=None)
            expected = describe(cluster, work, fill(cluster, work, recent))
            cluster.jfs("-backup", cluster.directory / "backup").must()
            if recent:
                cluster.wait_for_synced(60)
            cluster("stop")
        finally:
            cluster.kill()
        (cluster.directory / "expected.json").write_text(json.dumps({"store": f"file://{cluster.directory}/blocks", "tree": expected}, indent=1))
        SAMPLES.mkdir(exist_ok=True)
        with tarfile.open(SAMPLES / f"{options.release}.tar.xz", "w:xz") as archive:
            for name in "expected.json", "blocks", "backup", *["mirror"] * recent:
                archive.add(cluster.directory / name, name, filter=pack)


if __name__ == "__main__":
    main()
