"""HBase with its default WAL provider, asyncfs: ZooKeeper, an HMaster and a RegionServer.

Rows are written while servers are killed, and every acknowledged row must be there afterwards.
The settings only choose addresses and directories, and turn on Kerberos.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
  --old DIR  programs of an earlier build, from which test_rolling_restart upgrades first
"""

import hashlib
import os
import select
import tempfile
from pathlib import Path
from subprocess import PIPE

import pytest
from engines import HERE, write_site
from harness import DFSADMIN, SUPERUSER, finalize_upgrade, free_port, spawn

NETTY = "-Dorg.apache.hbase.thirdparty.io.netty.tryReflectionSetAccessible=true"


def start_region_server(site):
    """The HMaster takes the old server for dead as soon as a new one has its port."""
    site.start("regionserver", NETTY, "org.apache.hadoop.hbase.regionserver.HRegionServer", "start")


@pytest.fixture
def data_servers():
    """With three, every data server that is killed has a replica of the WAL."""
    return 3


@pytest.fixture
def cluster(request, option, new_cluster):
    upgrades = option("old") and request.function is test_rolling_restart
    return new_cluster(programs=Path(option("old")).resolve() if upgrades else None)


@pytest.fixture
def zone():
    """Whether HBase's directory is an encryption zone."""
    return False


@pytest.fixture
def master_settings(kms, zone):
    return [kms.start()] if zone else []


@pytest.fixture
def ask(site, scheme, kms, zone):
    """Starts HBase. ask(COMMAND) returns the answer of Rows.java."""
    site.install("hbase", "org.apache.hbase:hbase-server:2.6.4-hadoop3",
                 "org.slf4j:slf4j-reload4j:1.7.36")
    settings = {
        "hbase.rootdir": f"{scheme}://test/hbase",
        "hbase.cluster.distributed": "true",
        "hbase.zookeeper.property.clientPort": free_port(),
        "hbase.zookeeper.property.clientPortAddress": "127.0.0.1",
        "hbase.zookeeper.property.admin.enableServer": "false",
        "hbase.master.hostname": "localhost",
        "hbase.unsafe.regionserver.hostname": "localhost"}
    for role in "hbase.master", "hbase.regionserver":
        settings |= {f"{role}.port": free_port(), f"{role}.info.port": -1,
                     f"{role}.ipc.address": "127.0.0.1"}
        if site.kdc:
            settings |= site.login("hbase", f"{role}.kerberos.principal", f"{role}.keytab.file")
            settings["hbase.security.authentication"] = "kerberos"
    write_site(site.conf / "hbase-site.xml", settings)
    site.mkdir("/hbase", "hbase" if site.kdc else SUPERUSER)
    if zone:
        kms.create("hbase")
        site.client.run("org.apache.hadoop.hdfs.tools.CryptoAdmin", "-createZone",
                        "-keyName", "hbase", "-path", "/hbase").must()
    site.start("zookeeper", "org.apache.hadoop.hbase.zookeeper.HQuorumPeer")
    site.compile(HERE / "Rows.java")
    site.await_lines("zookeeper", "binding to port")
    site.start("hmaster", NETTY, "org.apache.hadoop.hbase.master.HMaster", "start")
    start_region_server(site)
    site.await_lines("hmaster", "completed initialization")

    with open(site.work / "client.log", "w") as log, spawn(
            *site.java("Rows"), stdin=PIPE, stdout=PIPE, stderr=log, text=True) as client:
        def answer(command):
            print(command, file=client.stdin, flush=True)
            site.wait_for(command, lambda: select.select([client.stdout], [], [], 5)[0])
            line = client.stdout.readline().strip()
            assert line, f"'{command}' has failed, see client.log"
            return line

        yield answer


def cut_power(site, ask):
    """The machine with the RegionServer and the first replica of its WAL restarts.

    HBase calls hflush and not hsync, so the end of that replica was only in the page cache. The
    data server is back before lease recovery begins, which must not settle on its short replica.
    """
    block, port = ask("block").split()
    name = next(file.stem for file in site.cluster.configurations("data-*")
                if f"storage.rpc.port={port}\n" in file.read_text())
    site.daemons["regionserver"].kill()
    site.cluster("kill-data", name.removeprefix("data-"))
    replica = site.cluster.directory / name / f"{int(block):016x}.data"
    os.truncate(replica, replica.stat().st_size - 50_000)
    site.cluster("start")
    start_region_server(site)


@pytest.mark.parametrize("security, scheme",
                         [("simple", "hdfs"), ("simple", "jfs"), ("kerberos", "hdfs")])
def test_rows(check, site, cluster, ask):
    def nothing_lost(name, command="lost"):
        lost = ask(command)
        check.that(name, lost == "0", f"{lost} acknowledged rows are lost")

    def under_load(name, *actions):
        ask("begin")
        ask("more")
        for action in actions:
            action()
        ask("more")
        nothing_lost(f"{name}: all {ask('stop')} rows are there")
        cluster("start")

    ask("create")
    under_load("flush", lambda: ask("flush"))
    under_load("WAL roll", lambda: ask("roll"))
    nothing_lost("snapshot and clone", "clone")
    check.that("the WAL provider is asyncfs", site.lines("regionserver", "AsyncFSWALProvider"))
    trouble = site.lines("regionserver", "Normal close failed|close (?:old )?writer failed")
    check.that("every WAL was closed normally", not trouble, trouble)

    under_load("RegionServer killed", lambda: start_region_server(site))
    under_load("leader killed, WAL roll", lambda: cluster("kill-leader"), lambda: ask("roll"))
    under_load("data server killed", lambda: cluster("kill-data", 1))
    under_load("data server and RegionServer killed",
               lambda: cluster("kill-data", 2), lambda: start_region_server(site))
    under_load("power loss on one machine", lambda: cut_power(site, ask))
    ask("flush")
    ask("compact")
    nothing_lost("major compaction")
    if site.kdc:
        users = site.users("/hbase/")
        check.that("HBase uses its keytab", users == {"hbase/localhost@JFS.TEST (auth:KERBEROS)"},
                   users)


def read_snapshot(site, name):
    """Returns a digest of the plaintext of each file."""
    with tempfile.TemporaryDirectory(dir=site.work) as copy:
        site.client.fs("-get", f"/hbase/.snapshot/{name}", copy).must()
        return {str(file.relative_to(copy)): hashlib.sha256(file.read_bytes()).hexdigest()
                for file in Path(copy).rglob("*") if file.is_file()}


@pytest.mark.parametrize("data_servers, zone", [(4, True)])
def test_rolling_restart(check, site, cluster, programs, ask):
    snapshots = {}

    def dfsadmin(*arguments):
        return site.client.run(DFSADMIN, *arguments)

    def take_snapshot(name):
        """It has the open WAL."""
        cluster.fs("-createSnapshot", "/hbase", name).must()
        snapshots[name] = read_snapshot(site, name)
        assert any("/WALs/" in path for path in snapshots[name]), snapshots[name]

    ask("create")
    dfsadmin("-allowSnapshot", "/hbase").must()
    rounds = ["restart"] if cluster.bin == programs else ["upgrade", "restart"]
    cluster.bin = programs
    for name in rounds:
        ask("begin")
        ask("more")
        for server in *cluster.configurations("master-*"), *cluster.configurations("data-*"):
            # In an upgrade: with the old release, with mixed masters, and with mixed data servers.
            if server.stem in ("master-1", "master-3", "data-3"):
                take_snapshot(f"{name}-of-{server.stem}")
            cluster.terminate(server.stem)
            cluster("start")
            ask("more")
        check.succeeds(f"{name}: the finalization", finalize_upgrade(dfsadmin))
        ask("more")
        rows = ask("stop")
        check.that(f"{name}: the RegionServer goes on", not site.lines("regionserver", "ABORTING"))
        # The rows are read from the WAL, and not from memory.
        start_region_server(site)
        check.that(f"{name}: all {rows} rows are there", ask("lost") == "0")

    ask("flush")
    ask("compact")
    for name, files in snapshots.items():
        changed = files.items() ^ read_snapshot(site, name).items()
        check.that(f"the {len(files)} files of snapshot {name} are unchanged", not changed, changed)
    plain, raw = (cluster.fs("-cat", f"{prefix}/hbase/hbase.id").stdout for prefix in ("", "/.reserved/raw"))
    check.that("HBase's files are encrypted", plain.startswith(b"PBUF") and len(raw) == len(plain) and raw != plain, raw)
    check.succeeds("equal states", cluster.jfs("-stateHash", "--wait", 60))
