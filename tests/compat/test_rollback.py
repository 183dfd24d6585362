"""Rolls the masters' disks back as a volume snapshot does, and follows docs/operating/recover.md.

Each scenario leaves one witness of the lost changes: a master, a data server, the store or the mirror.

  --bin DIR   directory of the programs (default: JFS_BIN, else they are built)
"""

import shutil

import processes
import pytest
from harness import DFSADMIN, Client, random_file, run, wait_for

EVIDENCE = {"master": None, "data server": "or its store", "store": "or its store", "mirror": "the mirror"}


@pytest.mark.parametrize("witness", EVIDENCE)
def test_rollback(check, work, cluster, witness):
    has_data = witness in ("data server", "store")
    cluster.start(data_servers=int(has_data), data_settings=["storage.gc.interval-seconds=1"],
                  flags=["--mirror"] if witness == "mirror" else [])
    file = random_file(work / "file", 1000 if has_data else 0)
    cluster.fs("-put", file, "/old").must()
    disks = [cluster.directory / f"master-{number}" for number in ((1, 2) if witness == "master" else (1, 2, 3))]

    def kill_masters():
        processes.kill_all(cluster.files.masters())

    kill_masters()
    for disk in disks:
        # A snapshot keeps the birth time of this file, by which a master would recognize a copy.
        shutil.copytree(disk, work / disk.name, ignore=shutil.ignore_patterns("PLACE"))
    cluster("start")
    cluster.fs("-mkdir", *(f"/lost{number}" for number in range(100))).must()
    if witness == "master":
        # The other two are a quorum without it.
        wait_for("the followers", lambda: cluster.jfs("-metaStatus", "-detail").out.count("behind=0") == 2)
    elif witness == "mirror":
        cluster.wait_for_synced(120)
    elif has_data:
        cluster.wait_for_position_marker()
    if witness == "store":
        cluster("kill-data", 1)
    elif witness == "data server":
        # It would write the marker again.
        kill_masters()
        shutil.rmtree(next(cluster.directory.glob("blocks/**/position")))
    kill_masters()
    for disk in disks:
        shutil.rmtree(disk)
        shutil.copytree(work / disk.name, disk)

    logs = lambda: "".join(path.read_text() for path in cluster.directory.glob("log/master-*"))
    masters = cluster.files.masters()
    for master in masters[:len(disks)]:
        master.start()
    if witness == "master":
        cluster.fs("-mkdir", "/diverged").must()
        masters[2].start()
    elif witness == "store":
        # New writes pass the lost position before the witness is heard.
        cluster.fs("-mkdir", *(f"/early{number}" for number in range(200))).must()
        cluster("start")
    wait_for("the error", lambda: "were rolled back" in logs(), 120)
    if witness != "master":  # Which masters stop then depends on their terms.
        check.prints("the leader names the witness", f"{EVIDENCE[witness]} has seen changes", logs())
        check.prints("writes are refused", "after a rollback", cluster.fs("-mkdir", "/new"))
        check.prints("the report warns", "Do not leave safe mode", cluster.jfs("-report"))
        check.reads("reads go on", cluster.fs("-cat", "/old"), file)

    kill_masters()
    for number in (1, 2):
        shutil.rmtree(cluster.directory / f"master-{number}")
        (cluster.directory / f"master-{number}").mkdir(0o700)
    run(cluster.bin / "namespaced", "--conf", cluster.files.configuration(3), "--rescue").must()
    cluster("start")
    client = Client(work / "client", cluster.masters)
    leave = lambda master: client.run(DFSADMIN, "-fs", f"hdfs://{master}", "-safemode", "leave").ok
    assert any(map(leave, reversed(cluster.masters.split(","))))
    check.succeeds("the rescued cluster accepts writes", cluster.fs("-put", file, "/new"))
    check.that("it has what its disk had", cluster.fs("-ls", "/lost99").ok == (witness == "master"))
