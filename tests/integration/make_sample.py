#!/usr/bin/env python3
"""Stores a mirror, a backup and the block store of a small cluster as samples/RELEASE-MIRROR.tar.xz, for test_samples.py."""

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
# Where the mirror is, and the flag of tools/cluster for that. `ots` is the backend whose log is in Tablestore.
MIRRORS = {"directory": "--mirror-dir", "tablestore": "--mirror", "ots": "--backend=ots"}
# The first release with file data and backups, and the first with snapshots.
WITH_DATA, WITH_SNAPSHOTS = [0, 3], [0, 4]


def fill(cluster, work, release, mirror):
    """Makes rows of many kinds. Returns the files to read."""

    def local(size):
        # Without a short period, so that misplaced bytes show, but still easy to compress.
        (work / "local").write_bytes(b"".join(b"%63d\n" % line for line in range(size // 64 + 1))[:size])
        return work / "local"

    data, snapshots = release >= WITH_DATA, release >= WITH_SNAPSHOTS
    cluster.fs("-mkdir", "-p", "/d/sub/deep", "/renamed").must()
    for path, size in zip((*FILES, "/d/deleted"), (0, 100, 700, 2**20 + 1000, 5000, 300)):
        cluster.fs(*(("-put", local(size)) if data else ("-touchz",)), path).must()
    if mirror == "directory":  # so that a recovery reads both tables and the journal
        wait_for("a checkpoint", lambda: "checkpoint at sequence" in (cluster.directory / "log/master-1.log").read_text(), 300, 1)
    if data:
        cluster.fs("-appendToFile", local(900), "/d/appended").must()
        cluster.fs("-truncate", "-w", 3000, "/d/truncated").must()
    for command in (("-mv", "/renamed", "/d/sub/é and space"),
                    ("-chown", "alice:staff", "/d/small"),
                    ("-chmod", "1750", "/d/sub"),
                    ("-setfacl", "-m", "user:bob:r--", "/d/small"),
                    ("-setfattr", "-n", "user.name", "-v", "value", "/d/small")):
        cluster.fs(*command).must()
    if snapshots:
        run(cluster.bin / "jindo", "snapshot", "allow", "/d", "--conf", cluster.conf).must()
        cluster.fs("-createSnapshot", "/d", "s").must()
    cluster.fs("-rm", "-skipTrash", "/d/deleted").must()
    return [*FILES * data, *[SNAPSHOT_FILE] * snapshots]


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
    # Random bytes that only keep disk space free, and RocksDB's messages.
    if {"reserve", "LOG"} & set(Path(member.name).parts):
        return None
    member.uid = member.gid = 0
    member.uname = member.gname = ""
    return member


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("release", help="such as 0.4.0")
    parser.add_argument("mirror", choices=MIRRORS)
    parser.add_argument("programs", type=Path, help="directory with the programs of that release, from tools/programs.sh")
    options = parser.parse_args()
    release = [int(part) for part in options.release.split(".")]
    data = release >= WITH_DATA
    with tempfile.TemporaryDirectory(prefix="jfs-sample-") as temporary:
        work = Path(temporary)
        cluster = Cluster(work / "cluster", options.programs.resolve())
        try:
            cluster.start("dfs.blocksize=1048576", masters=1, data_servers=int(data), flags=[MIRRORS[options.mirror]], groups=None)
            expected = describe(cluster, work, fill(cluster, work, release, options.mirror))
            if data:
                cluster.jfs("-backup", cluster.directory / "backup").must()
            cluster.wait_for_synced(60)
            cluster("stop")
        finally:
            cluster.kill()
        store = f"file://{cluster.directory}/blocks" if data else None
        (cluster.directory / "expected.json").write_text(json.dumps({"store": store, "tree": expected}, indent=1))
        with tarfile.open(SAMPLES / f"{options.release}-{options.mirror}.tar.xz", "w:xz") as archive:
            for name in "expected.json", "blocks", "backup", "mirror", "ots_mock":
                if (cluster.directory / name).exists():
                    archive.add(cluster.directory / name, name, filter=pack)


if __name__ == "__main__":
    main()
