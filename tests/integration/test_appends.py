"""Files of many appends, on real processes: their cost in the store, clones, the loss of all servers, and an upgrade.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
  --old DIR  programs of an earlier build, which then writes the first half
"""

import contextlib
import shutil
from pathlib import Path
from subprocess import PIPE

import pytest
from harness import DFSADMIN, Client, finalize_upgrade, random_file, spawn, wait_for


def flip_first_byte(path):
    content = path.read_bytes()
    path.write_bytes(bytes([content[0] ^ 1]) + content[1:])


class Log:
    """The file /log, and a local copy of what it must contain."""

    def __init__(self, work, cluster):
        self.work, self.cluster = work, cluster
        self.copy = random_file(work / "log", 4_000_000)
        cluster.fs("-put", self.copy, "/log").must()

    def append(self, times):
        for _ in range(times):
            line = random_file(self.work / "line", 700)
            self.cluster.fs("-appendToFile", line, "/log").must()
            self.copy.write_bytes(self.copy.read_bytes() + line.read_bytes())

    def truncate(self, less):
        self.copy.write_bytes(self.copy.read_bytes()[:-less])
        self.cluster.fs("-truncate", self.copy.stat().st_size, "/log").must()

    def objects(self):
        return {path: path.stat().st_size for path in (self.cluster.directory / "blocks").glob("*/??/*_*")}


@pytest.fixture
def log(check, option, programs, work, new_cluster):
    cluster = new_cluster(programs=Path(option("old") or programs).resolve())
    cluster.start("namespace.mirror.seal-after-ms=1000", data_servers=3, flags=["--mirror-dir"], groups=None)
    log = Log(work, cluster)
    log.append(5)
    if option("old"):
        cluster.bin = programs
        for server in *cluster.configurations("master-*"), *cluster.configurations("data-*"):
            cluster.terminate(server.stem)
            cluster("start")
            log.append(1)
        check.reads("before the upgrade is finalized", cluster.fs("-cat", "/log"), log.copy)
        client = Client(work / "client", cluster.masters)
        finalize_upgrade(lambda command: client.run(DFSADMIN, command)).must()
    return log


def test_appends_share_their_extents_with_earlier_moments(check, work, new_cluster, log):
    cluster, before = log.cluster, sum(log.objects().values())
    log.append(20)
    cluster.wait_for_synced(120)
    moment, earlier = cluster.leader()["position"], work / "earlier"
    earlier.write_bytes(log.copy.read_bytes())
    log.truncate(5000)
    log.append(20)
    added = sum(log.objects().values()) - before
    check.that("40 appends of 700 bytes take less than 200 KB under retention", added < 200_000, added)
    check.reads("the file", cluster.fs("-cat", "/log"), log.copy)
    cluster.fs("-put", log.copy, "/at-once").must()
    checksums = [cluster.fs("-checksum", path).must().split()[1:] for path in ("/log", "/at-once")]
    check.that("its checksum is that of a file written at once", checksums[0] == checksums[1], checksums)

    clone = new_cluster("clone").start(f"namespace.mirror.uri=file://{cluster.directory}/mirror", "namespace.mirror.clone=true",
                                       f"namespace.mirror.recover-at={moment}", masters=1, data_servers=1, groups=None,
                                       data_settings=[f"jfs.namespaces.test.oss.uri=file://{cluster.directory}/blocks"])
    clone.wait_for_recovery(120)
    wait_for("the clone's data server", lambda: clone.fs("-cat", "/log").ok)
    check.reads("a clone from before the truncation", clone.fs("-cat", "/log"), earlier)
    clone.kill()

    cluster.wait_for_synced(120)
    cluster("kill-all")
    cluster("wipe")
    cluster.recover(120)
    cluster.end_recovery()
    wait_for("the data servers", lambda: cluster.fs("-put", "-f", earlier, "/probe").ok)
    log.append(2)
    check.reads("after the loss of all servers, and more appends", cluster.fs("-cat", "/log"), log.copy)
    check.succeeds("fsck", cluster.fs("-fsck", "/"))


def test_a_lost_extent_is_reported_until_it_is_back(check, work, log):
    cluster = log.cluster
    log.append(3)
    large = {path: path.read_bytes() for path, size in log.objects().items() if size > 4_000_000}
    for path in large:
        path.unlink()
    check.that("fsck fails", not cluster.fs("-fsck", "/").ok)
    wait_for("the mark", lambda: "is missing from" in cluster.fs("-D", "dfs.checksum.combine.mode=COMPOSITE_CRC", "-checksum", "/log").text)
    for path, content in large.items():
        path.write_bytes(content)
    log.append(1)
    check.reads("the repaired file takes appends", cluster.fs("-cat", "/log"), log.copy)
    check.succeeds("fsck", cluster.fs("-fsck", "/"))


@pytest.fixture
def single_log(work, cluster):
    cluster.start("namespace.mirror.seal-after-ms=1000", masters=1, data_servers=1, flags=["--mirror-dir"], groups=None)
    return Log(work, cluster)


@contextlib.contextmanager
def lost_to_the_mirror(work, cluster):
    """The mirror ends while /log is open for an append. After the body, the master is recovered from it, and then that lease."""
    mirror = cluster.directory / "mirror"
    with spawn(*cluster.fs_command("-appendToFile", "-", "/log"), stdin=PIPE) as writer:
        wait_for("the append", lambda: "OPENFORWRITE" in cluster.fs("-fsck", "/", "-openforwrite").text)
        cluster.wait_for_synced(120)
        shutil.copytree(mirror, work / "lagging")
        writer.stdin.close()
        assert writer.wait(120) == 0
    yield
    cluster("kill-all")
    for path in (cluster.directory / "master-1").iterdir():
        shutil.rmtree(path) if path.is_dir() else path.unlink()
    shutil.rmtree(mirror)
    (work / "lagging").rename(mirror)
    cluster.recover(120)
    cluster.end_recovery()
    client = Client(work / "client", ",".join([cluster.masters] * 3))
    client.run("org.apache.hadoop.hdfs.tools.DebugAdmin", "recoverLease", "-path", "/log", "-retries", 12).must()


@pytest.mark.parametrize("damage", ["a corrupt first extent", "collected extents"])
def test_a_file_that_the_mirror_has_open_gets_its_later_appends(check, work, cluster, single_log, damage):
    first = set(single_log.objects())
    single_log.append(2)
    replaced = set(single_log.objects()) - first
    with lost_to_the_mirror(work, cluster):
        single_log.append(20)
        if damage == "collected extents":
            for path in replaced:
                path.unlink()
        else:
            flip_first_byte(*first)
    if damage != "collected extents":
        flip_first_byte(*first)
    check.reads(f"in spite of {damage}", cluster.fs("-cat", "/log"), single_log.copy)


def test_a_truncated_file_whose_object_is_gone_is_closed_and_reported(check, work, cluster, single_log):
    single_log.truncate(3_000_000)
    with lost_to_the_mirror(work, cluster):
        earlier = single_log.objects()
        single_log.append(1)
        for path in earlier:
            path.unlink()
    check.that("a read fails", not cluster.fs("-cat", "/log").ok)
    check.that("fsck fails", not cluster.fs("-fsck", "/").ok)
