"""Destroys all masters and data servers under load, repeatedly, and checks what is recovered.

Each run imports a tree while it copies files with data, kills all servers at a random point, and deletes their disks.
After the recovery from the mirror, everything acknowledged up to the recovered position must be there, and nothing created
after it. Every file that is there must have all its bytes, as read by Hadoop's client. At least half of the runs must lose
acknowledged operations, or the mirror was too fast for the test to show anything.

  --runs N       number of runs (default: 10)
  --tree DIR     the tree to import (default: /usr/share)
  --store KIND   keep mirror and blocks in a directory, in minio or in seaweedfs (default: the mirror is in Tablestore)
  --backend ots  keep the log in Tablestore: there is no recovery, and nothing acknowledged may be lost
  --delay MS     added latency of each request to Tablestore (default: 300; 10 with --backend ots)
  --seed N       seed of the random points
  --keep         leave the cluster running
  --bin DIR      directory of the programs (default: JFS_BIN, else they are built)
"""

import contextlib
import itertools
import os
import random
import re
import shutil
import threading

import object_stores
import pytest
from harness import Client, run, wait_for
from loads import acknowledgements, copy_files, import_undisturbed, import_until, make_files, verified, verify_copies


class Copier(threading.Thread):
    """Copies new directories into the cluster until a copy fails. After each, it creates a marker and notes its position."""

    def __init__(self, cluster, work, name, numbers):
        super().__init__(name=name, daemon=True)
        self.cluster, self.home, self.numbers = cluster, work / name, numbers
        self.marks, self.last = {}, None

    def run(self):
        (self.home / "empty").mkdir(parents=True)
        for copy in map(str, self.numbers):
            make_files(self.home / "sources" / copy, 20, 1)
            log = self.home / f"mark-{copy}"
            self.last = copy_files(self.cluster, self.home / "sources" / copy, f"/{self.name}/{copy}")
            if self.last.ok:
                self.last = self.cluster.fs("-import", "--names-only", self.home / "empty", f"/{self.name}/mark-{copy}",
                                            "--timeout", 4, "--quiet", "--log", log)
            if not self.last.ok:
                return
            self.marks[copy] = next(int(fields[4]) for fields in acknowledgements(log) if fields[7] == b"mkdirs")

    def verify(self, check, client, position):
        return verify_copies(check, self.cluster, client, f"/{self.name}", self.home, self.marks, position)


@pytest.fixture
def stores(option, work):
    """The flags of tools/cluster for the mirror and the blocks."""
    kind = option("store")
    with contextlib.ExitStack() as stack:
        if kind in (None, "directory"):
            yield ["--mirror-dir" if kind else "--backend=ots" if option("backend") else "--mirror"]
            return
        store = stack.enter_context(object_stores.start(kind, work / "store"))
        yield [*(f"--set={line}" for line in store.mirror_settings("all")), *(f"--set-data={line}" for line in store.settings("all"))]


def test_disaster(check, option, work, stores, cluster):
    runs, tree, seed, ots = option("runs", 10), option("tree", "/usr/share"), option("seed", os.getpid()), option("backend")
    chance, delay = random.Random(seed), option("delay", 10 if ots else 300)
    cluster.start(data_servers=2, flags=stores, groups=None)
    client = Client(work / "client", cluster.masters)

    def delay_requests():
        # ots_mock forgets its faults when it restarts.
        for flags in [] if option("store") else (["-XDELETE"], ["--data", f"delay:ms={delay}"]):
            run("curl", "-fsS", "--noproxy", "*", *flags, cluster("control") + "/faults").must()

    delay_requests()
    expected = import_undisturbed(cluster, tree, "/undisturbed", work / "undisturbed.ack")
    assert expected >= 1000, f"{tree} is too small"
    old = Copier(cluster, work, "kept", [1, 2, 3])
    old.run()
    old.last.must()
    cluster.wait_for_synced(120)
    counts = cluster.fs("-count", "/undisturbed").must()
    print(f"seed {seed}; an undisturbed import acknowledges {expected} operations; the mirror is in {option('store', f'Tablestore, {delay} ms away')}")

    losses, checked, files = [], 0, 0
    for number in range(1, runs + 1):
        log, failures = work / f"run-{number}.ack", len(check.failures)
        delay_requests()
        copier = Copier(cluster, work, f"contents-{number}", itertools.count(1))
        copier.start()
        wait_for("the first copy", lambda: copier.marks or not copier.is_alive())
        point = 1 + expected * chance.randrange(10, 80) // 100
        with import_until(point, cluster, tree, f"/run-{number}", log, "--timeout", 4) as importer:
            assert copier.is_alive(), f"copying ended before the disaster: {copier.last}"
            print(f"run {number}: {cluster('kill-all')}", flush=True)
            importer.wait()
        assert len(acknowledgements(log)) >= point, "the import ended early"
        copier.join()
        cluster("wipe")
        if ots:
            cluster("start")
            position = "32767:0"  # after everything
            result = cluster.fs("-verify", log)
            losses.append(verified(result)[1])
        else:
            status = cluster.recover(300)
            position = status["position"]
            print(f"run {number}: recovered at {position} in {status['seconds']:.1f} s")
            result = cluster.fs("-verify", log, "--recovered", position)
            lost = re.search(r"acknowledged up to there, (\d+) after it", result.text)
            losses.append(int(lost[1]) if lost else 0)
            check.that("recovery mode refuses changes", cluster.refuses_changes())
        checked += verified(result)[0]
        check.succeeds(f"run {number}: the import is intact up to the position, and {losses[-1]} later operations are lost", result)
        check.that("the older import is unchanged", (now := cluster.fs("-count", "/undisturbed").out) == counts, f"{counts}{now}")
        if not ots:
            cluster.end_recovery()
            cluster.wait_for_synced(180)
        old.verify(check, client, position)
        files += copier.verify(check, client, position)
        if len(check.failures) == failures:
            cluster.fs("-rm", "-r", "-skipTrash", f"/run-{number}", f"/{copier.name}").must()
            shutil.rmtree(copier.home)
            log.unlink()

    lossy = sum(map(bool, losses))
    print(f"{runs} disasters: checked {checked} names and {files} files with data; {lossy} runs lost {sum(losses)} acknowledged operations")
    assert ots or 2 * lossy >= runs, "fewer than half of the runs lost anything: use a longer --delay or a larger --tree"
    assert files > 0, "no file with data reached the mirror before a disaster: use a shorter --delay"
