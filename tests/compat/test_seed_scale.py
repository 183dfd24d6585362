"""Loads 1.5 million files, mirrors them, destroys all masters and data servers, and recovers.

Counts and file data must be the same afterwards. Each phase prints its duration and the masters' peak memory. The recovery
must take less than 120 s, including 30 s of waiting for a writer that might still be alive, and less than 1 GiB per master.

  --files N          number of files without data (default: 1482809)
  --with-contents N  number of small files with data (default: 3000); with 0, Java is not needed
  --old NAMESPACED   run without data, first with this build and then with the other; the limits apply to both
  --keep             leave the cluster running
  --bin DIR          directory of the programs and tree_load (default: JFS_BIN, else they are built)
"""

import os
import shutil
import time

import pytest
from harness import ROOT, Client, run, spawn, stream
from loads import copy_files, make_files, read_back

DIRECTORIES = 1596


@pytest.fixture(scope="module")
def tree_load(option, programs):
    if not option("bin"):
        stream("bash", "-c", "bazel=${BAZEL:-bazel} flags=\"--config=release ${BUILD_FLAGS:-}\"; $bazel build $flags //bench:tree_load && "
               'install "$($bazel info $flags bazel-bin)/bench/tree_load" "$0"', programs, cwd=ROOT).must()
    return programs / "tree_load"


@pytest.mark.parametrize("build", ["this", "old"])
def test_seed_scale(build, option, work, programs, tree_load, new_cluster):
    files, with_data = option("files", 1482809), 0 if option("old") else option("with-contents", 3000)
    if build == "old":
        if not option("old"):
            pytest.skip("no --old")
        programs = shutil.copytree(programs, work / "old", ignore=lambda *_: ["namespaced"])
        shutil.copy(option("old"), programs / "namespaced")
    cluster = new_cluster(programs=programs).start(data_servers=2 if with_data else 0, flags=["--mirror"], groups=None)
    began = time.monotonic()

    def peak_memory():
        return max(master.memory_bytes(peak=True) for master in cluster.files.masters()) >> 20

    def done(phase, entries=0):
        nonlocal began
        seconds, began = time.monotonic() - began, time.monotonic()
        rate = f", {entries / seconds:.0f} entries/s" if entries else ""
        print(f"{phase}: {seconds:.1f} s{rate}, peak memory {peak_memory()} MiB", flush=True)

    print(f"loading {DIRECTORIES} directories and {files} files", flush=True)
    lag = outbox = 0
    # The root and /data are two of the directories.
    with spawn(tree_load, "import", "--addresses", cluster.masters, "--root", "/data", "--directories", DIRECTORIES - 2,
               "--files", files, "--lengths", "5,20") as load:
        while load.poll() is None:
            status = cluster.leader()
            lag, outbox = max(lag, int(status.get("mirror_lag", 0))), max(outbox, int(status.get("outbox_bytes", 0)))
            time.sleep(0.5)
    assert load.returncode == 0
    done(f"load, with a mirror lag of at most {lag} mutations and {outbox} bytes", DIRECTORIES + files)
    cluster.wait_for_synced(600)
    done("sync")
    assert cluster.fs("-count", "jfs://test/").must() == f"{DIRECTORIES:12} {files:12} {25:18} jfs://test/\n"
    if with_data:
        make_files(work / "contents", with_data, with_data // 300 + 1)
        print(copy_files(cluster, work / "contents", "/contents").must(), end="")
        cluster.wait_for_synced(600)
        done("copy data")
    counts = cluster.fs("-count", "/").must()
    cluster.jfs("-metaVerify").must()
    done("compare mirror and state", DIRECTORIES + files)

    cluster("kill-all")
    cluster("wipe")
    recovery, memory = cluster.recover(600), peak_memory()
    done(f"recovery, which loaded {recovery.get('rows')} rows in {recovery['loading']:.1f} s")
    assert cluster.fs("-count", "/").must() == counts
    assert cluster.refuses_changes()
    cluster.end_recovery()
    cluster.wait_for_synced(300)
    cluster.fs("-mkdir", "/new").must()
    cluster.wait_for_synced(60)
    done("restart, until a change is mirrored")
    cluster.jfs("-stateHash", "--wait", 120).must()
    if with_data:
        read_back(cluster, Client(work / "client", cluster.masters), "/contents", work / "back").must()
        run("diff", "-r", "--brief", work / "contents", work / "back").must()
        done(f"read {len(os.listdir(work / 'back'))} files")
    assert recovery["seconds"] < 120
    assert memory < 1024
