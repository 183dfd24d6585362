"""A rolling upgrade from the last release, a downgrade, and the finalization, as docs/operating/upgrades.md describes.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
  --old DIR  the programs of the last release
"""

import json
import re
import shutil
from pathlib import Path

import pytest
from harness import DFSADMIN, Client, finalize_upgrade, random_file, run, wait_for

MASTERS, DATA_SERVERS = ["master-1", "master-2", "master-3"], ["data-1", "data-2"]


def test_empty_master(check, old, programs, work, new_cluster):
    """A master with a new disk knows no cluster version until it hears from a leader."""
    cluster = new_cluster(programs=old).start(groups=None)
    for master in MASTERS:
        cluster.terminate(master)
    shutil.rmtree(cluster.files.data(1))
    Path(cluster.files.data(1)).mkdir()
    log = cluster.directory / "log/master-1.log"
    log.unlink()
    cluster.files.daemon("master-1", [str(programs / "namespaced"), "--conf", cluster.conf]).start()
    wait_for("the empty master", lambda: "still waiting for master 2" in log.read_text())
    query = Client(work / "client", cluster.masters).run(DFSADMIN, "-fs", f"hdfs://{cluster.masters.split(',')[0]}", "-upgrade", "query")
    check.prints("the empty master", "not finalized", query)


@pytest.mark.parametrize("backend", ["raft", "ots"])
def test_older_release(check, old, programs, work, new_cluster, backend):
    cluster = new_cluster(programs=old).start(data_servers=2, flags=["--mirror-dir" if backend == "raft" else "--backend=ots"], groups=None)
    client, files = Client(work / "client", cluster.masters), []

    def use(what):
        files.append(random_file(work / f"file-{len(files)}", 100_000))
        check.succeeds(f"{what}: a write", cluster.fs("-put", files[-1], "/"))
        for file in files[0], files[-1]:
            check.reads(f"{what}: a read", cluster.fs("-cat", f"/{file.name}"), file)
        if backend == "raft":
            check.succeeds(f"{what}: equal states", cluster.jfs("-stateHash", "--wait", 60))

    def switch(servers, to):
        cluster.bin = to
        for server in servers:
            cluster.terminate(server)
            cluster("start")
            use(f"{server} is {'old' if to == old else 'new'}")

    def dfsadmin(*arguments):
        return client.run(DFSADMIN, *arguments)

    def all_report(text, upgrading):
        for master in MASTERS:
            wait_for(f"{master} to log that {text}", lambda: text in (cluster.directory / f"log/{master}.log").read_text())
        status = cluster.jfs("-metaStatus", "-detail")
        check.that(f"{text}: the status of each master", status.out.count("upgrading=1") == len(MASTERS) * upgrading, status)
        check.that(f"{text}: the JSON report", json.loads(cluster.jfs("-report", "--json").must())["upgrading"] == upgrading)

    use("before the upgrade")
    switch(MASTERS + DATA_SERVERS, programs)
    check.prints("the upgrade is open", "not finalized", dfsadmin("-upgrade", "query"))
    check.prints("the status", "Upgrade: not finalized", cluster.jfs("-report"))
    all_report("the upgrade is not finalized", upgrading=True)
    switch(DATA_SERVERS + MASTERS, old)

    if backend == "raft":
        switch(MASTERS[:2] + DATA_SERVERS, programs)
        run(programs / "jindo", "master", "transfer", cluster.files.shown_address(3), "--conf", cluster.conf).must()
        check.prints("an old leader blocks the finalization", "The leader runs an older version", dfsadmin("-finalizeUpgrade"))
        switch(DATA_SERVERS, old)
    switch(MASTERS, programs)
    check.prints("an old data server blocks the finalization", "runs an older version", finalize_upgrade(dfsadmin))
    switch(DATA_SERVERS, programs)
    check.succeeds("the finalization", finalize_upgrade(dfsadmin))
    use("after the finalization")
    query = dfsadmin("-upgrade", "query")
    check.that("every master knows it", query.out.count("Upgrade finalized") == len(MASTERS), query)
    all_report("the upgrade is finalized", upgrading=False)
    check.that("the status names no upgrade", "Upgrade:" not in cluster.jfs("-report").must())

    cluster.terminate("data-1")
    log = cluster.directory / "log/data-1.log"
    log.unlink()
    cluster.files.daemon("data-1", [str(old / "storaged"), "--conf", str(cluster.configurations("data-1")[0])]).start()
    wait_for("every master to refuse an old data server",
             lambda: len(set(re.findall(r"master (\S+): .*older than the cluster version", log.read_text()))) == len(MASTERS))
    use("beside an old data server")
    switch(["data-1"], programs)

    cluster.terminate("master-1")
    refused = run(old / "namespaced", "--conf", cluster.conf, timeout=60)
    check.that("the old release refuses the state", not refused.ok and "start the newer version again" in refused.text, refused.text)
    cluster("start")
    use("after the refusal")
    for file in files:
        check.reads("each file is left", cluster.fs("-cat", f"/{file.name}"), file)
