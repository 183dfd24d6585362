"""Disks, snapshots, backups and the mirror move between builds with different versions of RocksDB.

  --bin DIR  the programs of one build, such as that of tools/conda.sh
  --old DIR  those of the other build, from the same sources
"""

import os
from pathlib import Path

import pytest
from harness import random_file, run, wait_for
from process.masters import Group, numbered


@pytest.mark.parametrize("direction", [1, -1])
def test_what_one_build_wrote(check, old, programs, work, port, monkeypatch, direction):
    first, second = [programs, old][::direction]
    monkeypatch.setenv("JFS_CLUSTER_DIR", str(work / "local"))
    monkeypatch.setenv("NAMERAFT_CONF", str(work / "local/conf/master-2.cfg"))
    monkeypatch.setenv("NAMERAFT_NAMESPACE_MIRROR_SEAL_AFTER_MS", "1s")
    file = random_file(work / "file", 300_000)

    def nameraft(*words):
        return run("bash", "-c", 'exec -a nameraft "$0" "$@"', f"{os.environ['JFS_BIN']}/jindo", *words)

    def start_and_check(what):
        nameraft("local", "start").must()
        check.reads(what, nameraft("fs", "-cat", "/file"), file)
        check.succeeds("a write", nameraft("fs", "-mkdir", f"/{what}"))
        check.succeeds("equal states", nameraft("master", "compare", "--wait", 60))
        nameraft("local", "stop").must()

    try:
        monkeypatch.setenv("JFS_BIN", str(first))
        nameraft("local", "start", "--port", port).must()
        nameraft("fs", "-put", file, "/file").must()
        nameraft("fs", "-mkdir", *(f"/directory-{n}" for n in range(3000))).must()
        nameraft("backup", work / "backup").must()
        wait_for("the mirror", lambda: "_synced=1" in nameraft("master", "status").out)
        nameraft("local", "stop").must()
        monkeypatch.setenv("JFS_BIN", str(second))
        start_and_check("disks")
        for source, recovers, serves in ("mirror", second, first), (work / "backup", second, second):
            monkeypatch.setenv("JFS_BIN", str(recovers))
            for conf in work.glob("local/conf/master-*.cfg"):
                nameraft("master", "reset", "--force", "--conf", conf).must()
            nameraft("recover", "--from", source).must()
            monkeypatch.setenv("JFS_BIN", str(serves))
            start_and_check(Path(source).name)
    finally:
        nameraft("local", "stop")


@pytest.mark.parametrize("direction", [1, -1])
def test_a_snapshot_of_the_other_build(request, old, programs, work, direction):
    sender, receiver = [programs, old][::direction]
    group = Group(work / "group", sender, 3, "raft", [])
    request.addfinalizer(group.kill)
    group.daemons[0].command[0] = receiver / "namespaced"
    group.start().mkdirs(*numbered("/directory-", 1000))
    group.stop(0)
    for table in group.disks[0].glob("state/**/*.sst"):
        table.write_bytes(bytes(table.stat().st_size))
    group.start(only=0).wait_for_log("state restored from a snapshot")
    group.restart().wait_for_success("jfs -stateHash")
    assert group.exists("/directory-999")
