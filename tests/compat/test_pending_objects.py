"""Small files whose close does not wait for the bucket: an outage of the bucket, and the loss of all servers under writers.

  --runs N   number of disasters (default: 20)
  --seed N   seed of the files and of the moments
  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import collections
import contextlib
import itertools
import os
import random
import re
import threading
import time
from subprocess import DEVNULL, PIPE

import pytest
from harness import ROOT, java, run, spawn, wait_for


class Proxy:
    def __init__(self, store, stack):
        process = stack.enter_context(spawn(ROOT / "tests/s3/fault_proxy.py", "--to", store.endpoint.removeprefix("http://"),
                                            stdout=PIPE, stderr=DEVNULL, text=True))
        self.endpoint = process.stdout.readline().strip()

    def set_down(self, down):
        run("curl", "-sf", "-X", "POST", f"{self.endpoint}/-/outage/{600 if down else 0}").must()


class Site:
    """Three masters and three data servers, which reach the bucket through a proxy each."""

    def __init__(self, cluster, store, stack):
        self.cluster, self.blocks, self.mirror = cluster, Proxy(store, stack), Proxy(store, stack)
        cluster.start("namespace.mirror.seal-after-ms=1000", "namespace.data-server.gone-seconds=3",
                      *store.mirror_settings("lake", endpoint=self.mirror.endpoint),
                      data_servers=3, data_settings=store.settings("lake", endpoint=self.blocks.endpoint))

    def count_pending(self):
        """Returns the objects that the masters have now."""
        text = run("curl", "-sSf", "--noproxy", "*", f"http://127.0.0.1:{self.cluster.files.setting('namespace.http.port')}/metrics").must()
        return int(re.search(r"^jfs_pending_objects (\d+)", text, re.M)[1])

    def count_taken(self):
        """Returns the objects that they have taken so far. Metrics are published once a second."""
        time.sleep(1.2)
        return sum(self.cluster.data_metric("jfs_data_pending_objects", number) for number in (1, 2, 3))

    def await_budget(self, client):
        def is_taken():
            before = self.count_taken()
            client.put("/probe", b"probe")
            return self.count_taken() > before
        wait_for("the masters to take an object", is_taken, 120)


class StockClient:
    def __init__(self, cluster, stack):
        self.masters = cluster.masters
        self.process = stack.enter_context(spawn(*java("jfs.hadoop.CommandedWriter"), stdin=PIPE, stdout=PIPE, stderr=DEVNULL, text=True))

    def __call__(self, command, path, data=b""):
        # A buffer would be flushed again at the end, to a client that was killed.
        os.write(self.process.stdin.fileno(), f"{self.masters} {command} {path} {data.hex()}\n".encode())
        line = self.process.stdout.readline()
        if not line.startswith("ok "):
            raise OSError(f"{command} {path}: {line}")
        return line[3:].strip()

    def put(self, path, data, begin="create", how="write"):
        self(begin, path)
        self(how, path, data)
        self("close", path)

    def read(self, path):
        return bytes.fromhex(self("read", path))


@pytest.fixture
def stack():
    with contextlib.ExitStack() as entered:
        yield entered


@pytest.fixture
def site(superuser, store, cluster, stack):
    return Site(cluster, store, stack)


def test_outage(check, site, stack):
    cluster, client, data = site.cluster, StockClient(site.cluster, stack), os.urandom(3000)
    site.await_budget(client)
    before = site.count_taken()
    client.put("/large", os.urandom(66_000))
    client.put("/synced", data, how="sync")
    for step in ("create", "write", "flush", "close"):
        client(step, "/flushed", data)
    check.that("large, synced and flushed blocks wait for the bucket", site.count_taken() == before)

    def replicas():
        return set(cluster.directory.glob("data-*/*.data"))

    older = replicas()
    site.blocks.set_down(True)
    client.put("/small", data[:2000])
    client.put("/small", data[2000:], begin="append")
    client.put("/deleted", data)
    client("delete", "/deleted")
    check.that("without the bucket, a small file is written, appended to and read", client.read("/small") == data)
    wait_for("three pending objects", lambda: site.count_pending() == 3, 30)
    check.that("their replicas stay", len(replicas() - older) == 6)
    cluster.wait_for_synced(30)
    check.succeeds("a rehearsal does not miss them in the bucket", cluster.jfs("-rehearse"))
    drain = ["drain", f"127.0.0.1:{cluster.data_port(1)}", "--conf", cluster.conf]
    with spawn(cluster.bin / "jindo", *drain, stdout=DEVNULL, stderr=DEVNULL) as draining:
        wait_for("the drain's obstacle", lambda: "not in the block store yet" in cluster.jfs("-report").text, 60)
        check.that("a drain waits", draining.poll() is None)

    for number in (1, 2, 3):
        cluster("kill-data", number)
    site.blocks.set_down(False)
    cluster("start")
    wait_for("other processes to upload them", lambda: site.count_pending() == 0, 120)
    cluster.jfs("-uncache", "/").must()
    check.that("the file comes from the bucket then", client.read("/small") == data)
    check.succeeds("and the drain ends", run(cluster.bin / "jindo", *drain))


class Writer(threading.Thread):
    """Writes and appends to small files until its client is killed. Some writes are synced, and a directory then marks that moment."""

    def __init__(self, client, home, seed):
        super().__init__(daemon=True)
        self.client, self.home, self.draw = client, home, random.Random(seed)
        self.versions = collections.defaultdict(lambda: [b""])  # by path
        self.synced = []  # for each synced write whose close has returned: path, contents and marker
        self.error = None

    def run(self):
        try:
            for number in itertools.count():
                appends = number > 0 and self.draw.random() < 0.3
                path = self.draw.choice(list(self.versions)[-3:]) if appends else f"{self.home}/file-{number}"
                data = self.draw.randbytes(self.draw.randrange(1, self.draw.choice([100, 4000, 70_000])))
                self.versions[path].append(self.versions[path][-1] + data)
                marker = f"{self.home}/synced-{number}" if self.draw.random() < 0.2 else None
                self.client("append" if appends else "create", path)
                self.client("sync" if marker else "write", path, data)
                if marker:
                    self.client("mkdir", marker)
                    time.sleep(self.draw.uniform(0, 0.3))
                self.client("close", path)
                if marker:
                    self.synced.append((path, self.versions[path][-1], marker))
        except OSError as error:
            self.error = error

    def verify(self, client, counts):
        """Returns what is wrong with the recovered files."""
        paths = [path for path in self.versions if client("exists", path) == "true"]
        was_open = [path for path in paths if client("closed", path) == "false"]
        for path in was_open:
            client("recover", path)
        wait_for("the leases to be recovered", lambda: all(client("closed", path) == "true" for path in was_open), 120)
        found = {path: client.read(path) for path in paths}
        owed = [(path, data) for path, data, marker in self.synced if client("exists", marker) == "true"]
        counts.update({"closed files": len(paths) - len(was_open), "open files": len(was_open), "lost files": len(self.versions) - len(paths),
                       "open files with synced bytes": len({path for path, _ in owed} & set(was_open))})
        return [*(f"{path} has other bytes" for path, data in found.items()
                  if not (self.versions[path][-1].startswith(data) if path in was_open else data in self.versions[path])),
                *(f"{path} lacks synced bytes" for path, data in owed if not found[path].startswith(data))]


def test_all_servers_are_lost(check, option, site, stack):
    cluster, seed, counts = site.cluster, option("seed", os.getpid()), collections.Counter()
    draw = random.Random(seed)
    clients = [StockClient(cluster, stack) for _ in range(2)]
    for number in range(1, option("runs", 20) + 1):
        site.await_budget(clients[0])
        writers = [Writer(client, f"/run-{number}-{i}", draw.random()) for i, client in enumerate(clients)]
        for writer in writers:
            writer.start()
        wait_for("some files", lambda: all(len(writer.versions) > 20 or not writer.is_alive() for writer in writers))
        assert not any(errors := [writer.error for writer in writers]), errors
        # Either the mirror has objects that the bucket lacks, or it has files open that were closed later.
        (site.blocks if number % 2 == 1 else site.mirror).set_down(True)
        time.sleep(draw.uniform(0.5, 1.5))
        cluster.kill()
        for writer in writers:
            writer.client.process.kill()
            writer.join()
        clients = [StockClient(cluster, stack) for _ in clients]
        cluster("wipe")
        site.blocks.set_down(False)
        site.mirror.set_down(False)
        cluster.recover(120)
        time.sleep(1.2)
        counts["pending objects"] += site.count_pending()
        cluster.end_recovery()
        problems = [problem for writer in writers for problem in writer.verify(clients[0], counts)]
        check.that(f"run {number}: every closed file has its bytes, and every open one its synced bytes", not problems, problems)
        wait_for("the uploads", lambda: site.count_pending() == 0, 120)
    print(f"seed {seed}: {dict(counts)}")
    check.that("no object is missing", not re.search("MISSING|CORRUPT", (report := cluster.fs("-fsck", "/").text)), report)
