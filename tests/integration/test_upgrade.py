"""A rolling upgrade from the last release, a downgrade, and the finalization, as docs/operating/upgrades.md describes.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
  --old DIR  the programs of the last release
"""

from pathlib import Path

from harness import Client, random_file, run

MASTERS, DATA_SERVERS = ["master-1", "master-2", "master-3"], ["data-1", "data-2"]


def test_older_release(check, option, programs, work, new_cluster):
    assert option("old"), "--old must name the programs of the last release"
    old = Path(option("old")).resolve()
    cluster = new_cluster(programs=old).start(data_servers=2, flags=["--mirror-dir"], groups=None)
    client, files = Client(work / "client", cluster.masters), []

    def use(what):
        files.append(random_file(work / f"file-{len(files)}", 100_000))
        check.succeeds(f"{what}: a write", cluster.fs("-put", files[-1], "/"))
        for file in files[0], files[-1]:
            check.reads(f"{what}: a read", cluster.fs("-cat", f"/{file.name}"), file)
        check.succeeds(f"{what}: equal states", cluster.jfs("-stateHash", "--wait", 60))

    def switch(servers, to):
        cluster.bin = to
        for server in servers:
            cluster.terminate(server)
            cluster("start")
            use(f"{server} is {'old' if to == old else 'new'}")

    def dfsadmin(*arguments):
        return client.run("org.apache.hadoop.hdfs.tools.DFSAdmin", *arguments)

    use("before the upgrade")
    switch(MASTERS + DATA_SERVERS, programs)
    check.prints("the upgrade is open", "not finalized", dfsadmin("-upgrade", "query"))
    switch(DATA_SERVERS + MASTERS, old)

    switch(MASTERS, programs)
    check.prints("an old data server blocks the finalization", "runs an older version", dfsadmin("-finalizeUpgrade"))
    switch(DATA_SERVERS, programs)
    check.succeeds("the finalization", dfsadmin("-finalizeUpgrade"))
    use("after the finalization")

    cluster.terminate("master-1")
    refused = run(old / "namespaced", "--conf", cluster.conf, timeout=60)
    check.that("the old release refuses the state", not refused.ok and "start the newer version again" in refused.text, refused.text)
    cluster("start")
    use("after the refusal")
    for file in files:
        check.reads("each file is left", cluster.fs("-cat", f"/{file.name}"), file)
