"""The cache of a data server in front of MinIO: restarts, corruption, bad disks, storage policies and appends.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import shutil
import time

import pytest
from harness import Client, random_file, run, wait_for

MIB = 1 << 20


class Cached:
    """One master, and one data server whose cache evicts from 40 MiB down to 20."""

    def __init__(self, work, cluster, store):
        self.work, self.cluster, self.directory = work, cluster, work / "disk"
        self.directory.mkdir()
        cluster.start(masters=1, data_servers=1, data_settings=[
            *store.settings("cached"), f"storage.data-dirs={self.directory}", "storage.data-dirs.capacities=100m"])
        self.client = Client(work / "client", ",".join([cluster.masters] * 3))

    def metric(self, name):
        """Metrics are published once a second."""
        time.sleep(1.2)
        return self.cluster.data_metric(f"jfs_data_{name}")

    def files(self):
        return sorted(self.directory.glob("cache/*_*"))

    def put(self, path, size):
        self.cluster.fs("-put", random_file(self.work / path.replace("/", "_"), size), path).must()

    def fetched_for(self, path):
        """Reads a file, checks its bytes, and returns how many of them were not in the cache."""
        before = self.metric("cache_miss_bytes")
        assert self.cluster.fs("-cat", path).stdout == (self.work / path.replace("/", "_")).read_bytes()
        return self.metric("cache_miss_bytes") - before

    def restart(self, meanwhile=lambda: None):
        self.cluster("kill-data", 1)
        meanwhile()
        self.cluster("start")

    def set_policy(self, path, policy):
        self.client.run("org.apache.hadoop.hdfs.tools.StoragePolicyAdmin", "-setStoragePolicy", "-path", path, "-policy", policy).must()


@pytest.fixture
def cached(work, cluster, store):
    return Cached(work, cluster, store)


def test_restarts_and_bad_disks(check, cached):
    cached.put("/a", 5 * MIB)
    wait_for("the written block in the cache", cached.files)
    check.that("a written block is read from the cache", cached.fetched_for("/a") == 0)
    cached.restart()
    check.that("also after a kill", cached.fetched_for("/a") == 0)

    with open(cached.files()[0], "r+b") as file:
        file.seek(3 * MIB)
        file.write(b"corruption")
    check.that("a corrupt copy is fetched again", cached.fetched_for("/a") > 0 and cached.metric("cache_corrupt") == 1)
    check.succeeds("and the object is not blamed", cached.cluster.fs("-fsck", "/"))

    cached.restart(lambda: shutil.rmtree(cached.directory))
    cached.put("/b", MIB)
    check.that("without its directory, the server reads and writes", cached.fetched_for("/b") == MIB)
    check.that("and reports it", cached.metric("cache_writable") == 0)
    check.prints("-cache says why it fails", "cannot keep block", cached.cluster.jfs("-cache", "/b"))
    cached.directory.mkdir()
    wait_for("the cache to work again", lambda: cached.metric("cache_writable") == 1)
    check.that("a new disk is used without a restart", [cached.fetched_for("/b") for _ in range(2)] == [MIB, 0])


def test_policies_and_commands(check, cached):
    cached.cluster.fs("-mkdir", "/hot", "/cold", "/warm").must()
    cached.set_policy("/hot", "HOT")
    cached.set_policy("/cold", "COLD")
    for name in "hot", "cold", "warm":
        cached.put(f"/{name}/f", 4 * MIB)
    check.that("COLD is never cached", [cached.fetched_for("/cold/f") for _ in range(2)] == [4 * MIB] * 2)
    for number in range(8):
        cached.put(f"/scan{number}", 8 * MIB)
    check.that("the cache stays below its high watermark", cached.metric("cache_bytes") <= 40 * MIB)
    check.that("WARM is evicted, and HOT is pinned", (cached.fetched_for("/warm/f"), cached.fetched_for("/hot/f")) == (4 * MIB, 0))

    check.prints("-uncache", "skipped 1 HOT file(s)", cached.cluster.jfs("-uncache", "/"))
    check.that("only HOT is left", len(cached.files()) == 1)
    check.prints("-cache", "/warm: cached 4", cached.cluster.jfs("-cache", "/warm", "/cold"))
    check.that("it has preloaded WARM only", len(cached.files()) == 2 and cached.fetched_for("/warm/f") == 0)
    cached.cluster.fs("-chmod", "600", "/warm/f").must()
    check.prints("a user needs read permission", "Permission denied", cached.cluster.jfs("-uncache", "/warm/f", "--user", "bob"))
    check.that("a missing path is an error", cached.cluster.jfs("-cache", "/none").returncode == 1)

    cached.set_policy("/hot", "COLD")
    cached.cluster.fs("-rm", "-skipTrash", "/warm/f").must()
    wait_for("a new policy and a deletion to evict their blocks", lambda: not cached.files())


def test_a_directory_has_no_cache_to_load(check, work, cluster):
    cluster.start(masters=1, data_servers=1)
    cluster.fs("-put", random_file(work / "file", 1000), "/file").must()
    wait_for("the replica to be released", lambda: not any(cluster.directory.glob("data-*/*.data")))
    check.prints("-cache says so", "has no cache", cluster.jfs("-cache", "/file"))


def test_a_scan_of_small_files_is_prefetched(check, work, cluster, store):
    cluster.start(masters=1, data_servers=3, data_settings=store.settings("scanned"))
    (work / "small").mkdir()
    contents = [random_file(work / f"small/{number:03}", 1000).read_bytes() for number in range(100)]
    cluster.fs("-put", work / "small", "/").must()
    client = Client(work / "client", ",".join([cluster.masters] * 3))

    def evict():
        wait_for("the replicas to enter the caches", lambda: not any(cluster.directory.glob("data-*/*.data")))
        wait_for("empty caches", lambda: cluster.jfs("-uncache", "/").ok and not any(cluster.directory.glob("data-*/cache/*_*")))
        time.sleep(3)  # for the cache reports

    def prefetched():
        time.sleep(1.2)
        return sum(cluster.data_metric("jfs_data_cache_prefetch_bytes", number) for number in (1, 2, 3))

    evict()
    backwards = cluster.fs("-cat", *(f"/small/{number:03}" for number in reversed(range(100)))).stdout
    check.that("another order prefetches nothing", backwards == b"".join(reversed(contents)) and prefetched() == 0)
    evict()
    check.that("the stock client gets the bytes", client.fs("-cat", "/small/*").stdout == b"".join(contents))
    check.that("most files were prefetched, and none twice", 50_000 <= prefetched() <= 97_000)


def test_an_append_costs_what_it_adds(check, cached, work):
    cached.put("/log", 16 * MIB)
    before = {way: cached.metric(f'store_bytes.*direction="{way}"') for way in ("sent", "received")}
    more = random_file(work / "more", 1000)
    for _ in range(10):
        cached.cluster.fs("-appendToFile", more, "/log").must()
    moved = sum(cached.metric(f'store_bytes.*direction="{way}"') - count for way, count in before.items())
    check.that("ten appends to 16 MiB move less than 100 KiB", moved < 100 << 10, moved)
    with open(work / "_log", "ab") as file:
        file.write(more.read_bytes() * 10)
    cached.cluster.jfs("-uncache", "/log").must()
    check.that("the bucket has the whole block", cached.fetched_for("/log") == 16 * MIB + 10_000)


def test_replicas_take_precedence_on_a_shared_disk(check, work, cluster, store):
    disk = work / "disk"
    disk.mkdir()
    if not run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", disk).ok:
        pytest.skip("mounting a tmpfs needs root")
    try:
        cluster.start(masters=1, data_servers=1, data_settings=[
            *store.settings("shared"), f"storage.data-dirs={disk}", f"storage.temp-data-dirs={disk}", "storage.disk.reserve-bytes=0",
            "storage.watermark.high.ratio=0.9", "storage.watermark.low.ratio=0.7"])
        for number in range(7):
            cluster.fs("-D", f"dfs.blocksize={8 * MIB}", "-put", random_file(work / "small", 7 * MIB), f"/{number}").must()
        check.that("the cache has filled the disk", shutil.disk_usage(disk).free < 24 * MIB)
        check.succeeds("it makes room for a large block",
                       cluster.fs("-D", f"dfs.blocksize={25 * MIB}", "-put", random_file(work / "large", 24 * MIB), "/large"))
    finally:
        run("umount", "--lazy", disk)
