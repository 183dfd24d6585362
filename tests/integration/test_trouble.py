"""Trouble short of an outage reaches `nameraft status` and a metric: a slow peer, a slow store, an unreadable object.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import contextlib
import itertools
import json
import threading
import time
from subprocess import PIPE

from harness import frozen, java, random_file, spawn, wait_for
from relay import relay


def concerns(cluster):
    return "\n".join(json.loads(cluster.jfs("-report", "--json").out)["needs_attention"])


@contextlib.contextmanager
def stuttering(pid):
    """The process runs for 20 ms of every 600."""
    done = threading.Event()

    def stutter():
        while not done.is_set():
            with frozen(pid):
                time.sleep(0.6)
            time.sleep(0.02)

    (thread := threading.Thread(target=stutter)).start()
    try:
        yield
    finally:
        done.set()
        thread.join()


def test_a_slow_peer_is_named_and_avoided(check, cluster):
    cluster.start(masters=1, data_servers=3)
    slow, names = f"127.0.0.1:{cluster.data_port(3)}", itertools.count()
    with spawn(*java("jfs.hadoop.CommandedWriter", "dfs.replication=2"), stdin=PIPE, stdout=PIPE, text=True) as client:
        def tell(*words):
            print(cluster.masters, *words, file=client.stdin, flush=True)
            assert (line := client.stdout.readline()).startswith("ok"), line

        def write_log(flushes):
            tell("create", path := f"/{next(names)}")
            for _ in range(flushes):
                tell("write", path, "00")
                tell("flush", path)
                time.sleep(0.03)

        with stuttering(cluster.files.daemon("data-3", []).pid):
            wait_for("the report", lambda: write_log(4) or f"({slow}): slow in pipelines" in concerns(cluster), 400, pause=0)
        check.that("the others name it", f"slow peer {slow}" in concerns(cluster), concerns(cluster))
        wait_for("a metric", lambda: any(cluster.data_metric("jfs_data_slow_peers", number) for number in (1, 2)))
        before = cluster.data_metric("jfs_data_writes(_total)? ", 3)
        for _ in range(20):
            write_log(1)
        time.sleep(1)  # for the metrics
        check.that("new pipelines avoid it", cluster.data_metric("jfs_data_writes(_total)? ", 3) == before)


def test_a_slow_store(check, work, store, cluster):
    delay = [0]
    with relay(store.port, delay=lambda: delay[0]) as endpoint:
        cluster.start(masters=1, data_servers=1, data_settings=store.settings("slow", endpoint=endpoint))
        check.that("nothing yet", concerns(cluster) == "", concerns(cluster))
        delay[0] = 1.2
        file = random_file(work / "file", 200_000)
        wait_for("the report", lambda: cluster.fs("-put", "-f", file, "/file").must() or ": slow " in concerns(cluster), 200)
        wait_for("a metric", lambda: cluster.data_metric("jfs_data_store_slow") == 1)
        check.succeeds("the cluster is still ready", cluster.jfs("-report"))


def test_an_unreadable_object(check, work, cluster):
    cluster.start(masters=1, data_servers=1)
    file = random_file(work / "file", 200_000)
    cluster.fs("-put", file, "/file").must()
    (stored,) = (one for one in cluster.directory.glob("blocks/**/*_*") if one.stat().st_size > 200_000)
    stored.rename(work / "aside")
    stored.symlink_to(stored)
    check.that("the read fails", not cluster.fs("--timeout", 2, "-cat", "/file").ok)
    wait_for("the report", lambda: "an object cannot be read" in concerns(cluster))
    check.that("it is named", stored.name in concerns(cluster), concerns(cluster))
    wait_for("a metric", lambda: cluster.data_metric("jfs_data_object_unreadable") == 1)
    (work / "aside").replace(stored)
    wait_for("the end of the report", lambda: concerns(cluster) == "")
    check.reads("the file", cluster.fs("-cat", "/file"), file)
