"""A master and two data servers that keep their blocks in a bucket, behind a proxy that disturbs requests.

Writes, appends and reads files of 1 byte to 100 MiB, also while data servers are killed and during outages of the store.
Every closed file must read back unchanged, and deleted files must disappear from the bucket.

  --store KIND  minio (default), seaweedfs or swift, unless JFS_S3_ENDPOINT, JFS_S3_ACCESS_KEY and JFS_S3_SECRET name a store
  --share PART  the fraction of requests to disturb (default: 0.15)
  --seed N      seed of the faults, and of the moments at which data servers are killed
  --bin DIR     directory of the programs (default: JFS_BIN, else they are built)
"""

import json
import os
import random
import re
import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from subprocess import PIPE

import pytest
from harness import ROOT, random_file, run, spawn, wait_for

# An object is slightly longer than its block, and at this length its upload becomes a multipart upload.
PART = 8 << 20
LENGTHS = [1, 511, 512, 513, 65536, 1000000, PART - 66000, PART - 65000, PART, PART + 1, 50000000]


class Bucket:
    """A new bucket, which the test reaches directly and the data servers through the proxy."""

    def __init__(self, store, proxy):
        self.store, self.name, self.proxy = store, f"jfs-cluster-{int(time.time())}", proxy
        self.settings = store.settings(self.name, endpoint=proxy)

    def objects(self):
        return {key for key in self.store.objects(self.name) if "_" in key.rpartition("/")[2]}

    def disturb(self, kind, amount):
        run("curl", "-sf", "-X", "POST", f"{self.proxy}/-/{kind}/{amount}").must()

    def counts(self, group):
        return json.loads(run("curl", "-sf", f"{self.proxy}/-/counts").must())[group]


@pytest.fixture
def seed(option):
    print(f"seed {option('seed', os.getpid())}")
    return option("seed", os.getpid())


@pytest.fixture
def bucket(store, seed, work):
    with open(work / "proxy.log", "w") as log, spawn(ROOT / "tests/s3/fault_proxy.py", "--to", store.endpoint.removeprefix("http://"),
                                                     "--seed", seed, stdout=PIPE, stderr=log, text=True) as proxy:
        yield Bucket(store, proxy.stdout.readline().strip())


def test_bucket(check, option, seed, work, bucket, cluster):
    draw, files, share = random.Random(seed), work / "files", option("share", 0.15)
    cluster.start("namespace.gc.delay-seconds=60", masters=1, data_servers=2, data_settings=bucket.settings)
    bucket.disturb("share", share)

    def make(name, size):
        (files / name).parent.mkdir(parents=True, exist_ok=True)
        return random_file(files / name, size)

    def at_once(what, commands, meanwhile=lambda: None):
        with ThreadPoolExecutor(len(commands)) as pool:
            results = pool.map(lambda command: cluster.fs(*command), commands)
            meanwhile()
            failed = [result for result in results if not result.ok]
        check.that(what, not failed, failed)

    def put(what, *names, **options):
        at_once(what, [("-put", "-f", files / name, f"/{name}") for name in names], **options)

    def read(*names):
        for name in names:
            (work / "back").mkdir()
            result = cluster.fs("-get", f"/{name}", work / "back")
            check.succeeds(f"read {name}", run("diff", "-r", files / name, work / "back" / name) if result.ok else result)
            shutil.rmtree(work / "back")

    for size in 1, 1000, 1000000, 20000000:
        make(f"deleted/{size}", size)
    put("write files, to delete them", "deleted")
    deleted = bucket.objects()
    check.that("they are in the bucket", len(deleted) == 4, deleted)
    check.succeeds("delete them", cluster.fs("-rm", "-r", "-skipTrash", "/deleted"))
    shutil.rmtree(files / "deleted")

    lengths = [make(f"lengths/{size}", size) for size in LENGTHS]
    make("large", 100 << 20)
    put("write files of all lengths", "lengths", "large")
    read("lengths", "large")
    for size in 3, 700000:
        more = random_file(work / "more", size)
        at_once(f"append {size} bytes to each", [("-appendToFile", more, f"/lengths/{file.name}") for file in lengths])
        for file in lengths:
            file.write_bytes(file.read_bytes() + more.read_bytes())
        read("lengths")

    for number in range(4):
        def kill():
            time.sleep(draw.uniform(0, 4))
            cluster("kill-data", number % 2 + 1)
            time.sleep(draw.uniform(0, 2))
            cluster("start")

        names = [make(f"killed-{number}-{i}", draw.randrange(32_000_000)).name for i in range(3)]
        put("kill a data server during writes", *names, meanwhile=kill)
        read(*names)

    # What a reader has seen of an open file must survive the writer and all data servers.
    seen = make("open", 3000000).read_bytes()
    with spawn(*cluster.fs_command("-appendToFile", "-", "/open"), stdin=PIPE) as writer:
        writer.stdin.write(seen)
        writer.stdin.flush()
        wait_for("a reader to see the open file", lambda: cluster.fs("-cat", "/open").stdout == seen, pause=1)
    cluster("kill-data", 1)
    cluster("kill-data", 2)
    cluster("start")
    wait_for("the lease to expire", lambda: cluster.fs("-appendToFile", more, "/open").ok, pause=5)
    (files / "open").write_bytes(seen + more.read_bytes())
    read("open")

    make("short-outage", 30000000)
    bucket.disturb("outage", 40)
    put("write during an outage of 40 s", "short-outage")
    read("short-outage")
    bucket.disturb("outage", 1000)
    result = cluster.fs("-put", make("long-outage", 1000000), "/long-outage")
    check.that("a longer outage fails the write, with a reason", not result.ok and re.search("store|data server", result.text), result)
    bucket.disturb("outage", 0)
    put("write it again", "long-outage")

    # Only one server is left, and its cache is empty.
    cluster("kill-data", 1)
    shutil.rmtree(cluster.directory / "data-1/cache")
    cluster("start")
    cluster("kill-data", 2)
    bucket.disturb("share", 0)
    gets = [bucket.counts("requests")["GET object"]]
    for _ in range(2):
        read("short-outage")
        gets.append(bucket.counts("requests")["GET object"])
    check.that("the first read goes to the store, the second to the cache", gets[0] < gets[1] == gets[2], gets)
    cluster("start")
    bucket.disturb("share", share)

    read(*sorted(file.name for file in files.iterdir()))
    for fault in "late", "lost", "answer-lost", "doubled", "cut", "busy", "outage":
        check.that(f"there were faults: {fault}", bucket.counts("faults").get(fault))
    check.that("the deleted files are gone", wait_for("garbage collection", lambda: not deleted & bucket.objects(), 1800, pause=5))
    print("unfinished uploads:", bucket.store.request("GET", f"{bucket.name}?uploads=").out.count("<UploadId>"))
