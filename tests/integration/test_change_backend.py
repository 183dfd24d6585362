"""Takes real files through the backends raft, ots, raft, rocksdb and ots, as docs/operating/tablestore.md describes.

After each change, the listing and all file data must be as before, and the cluster must accept a new file.

  --tree DIR  the tree to import, with its data (default: /usr/share/doc)
  --bin DIR   directory of the programs (default: JFS_BIN, else they are built)
"""

import difflib
import hashlib
import itertools
import re
import shutil
import time

from harness import ROOT, run, spawn, wait_for


def describe(cluster, back):
    """Returns the lines of a recursive listing, and a checksum of each file."""
    lines = cluster.fs("-ls", "-R", "/").must().splitlines()
    cluster.fs("-get", "/data", back).must()
    lines += sorted(f"{hashlib.sha256(file.read_bytes()).hexdigest()} {file}" for file in back.rglob("*") if file.is_file())
    shutil.rmtree(back)
    return lines


def change_to(cluster, backend, raft_keys):
    """Replaces all keys of the backend, and starts the masters on empty disks."""
    cluster.wait_for_synced(120)
    cluster("stop")
    cluster("wipe")
    cluster.remove("namespace.backend.")
    if backend == "raft":
        for name, keys in raft_keys.items():
            cluster.append(name, "\n".join(keys))
    elif backend == "rocksdb":
        for path in cluster.configurations("master-[23]"):
            path.unlink()
        cluster("change", f"jfs.namespace.server.rpc-address={cluster.masters.split(',')[0]}")
    cluster("change", f"namespace.backend.type={backend}")
    if backend == "ots":
        cluster("change", "namespace.backend.ots.recovery.mode=true")
        cluster("start")
        cluster.wait_for_synced(300)
        cluster("change", "namespace.backend.ots.recovery.mode=false")
        cluster("restart")
    else:
        cluster.recover(300)
        cluster.end_recovery()


def test_change_backend(check, option, work, cluster):
    # The previous masters have certainly stopped, so the next ones need not wait long to seal the mirror.
    cluster.start("namespace.ots.seal-after-ms=3000", data_servers=1, flags=["--mirror"], groups=None)
    raft_keys = {path.stem: re.findall(r"^namespace\.backend\..*", path.read_text(), re.M) for path in cluster.configurations("master-*")}
    cluster.fs("-import", option("tree", "/usr/share/doc"), "/data", "--quiet").must()
    for old, new in itertools.pairwise(["raft", "ots", "raft", "rocksdb", "ots"]):
        before, began = describe(cluster, work / "back"), time.monotonic()
        change_to(cluster, new, raft_keys)
        print(f"{old} -> {new} in {time.monotonic() - began:.0f} s, position {cluster.leader().get('position')}")
        after = describe(cluster, work / "back")
        check.that(f"{new} has the same {sum(line.startswith('-') for line in after)} files and data", before == after,
                   "\n".join(difflib.unified_diff(before, after)))
        (work / "listing").write_text("\n".join(after))
        check.succeeds(f"{new} accepts a new file", cluster.fs("-put", work / "listing", f"/data/from-{old}-to-{new}"))
    cluster("stop")


def test_rescue_after_tablestore_was_rolled_back(check, work, cluster):
    """Follows 'Restore a backup or a disk'."""
    instance, older = cluster.directory / "ots_mock", work / "older"
    cluster.start("namespace.ots.seal-after-ms=3000", masters=1, data_servers=1, flags=["--backend=ots"], groups=None)
    cluster("stop")
    shutil.copytree(instance, older)
    cluster("start")
    cluster.fs("-mkdir", "/data").must()
    cluster.fs("-put", __file__, "/data/later").must()
    before = describe(cluster, work / "back")
    cluster("stop")
    shutil.rmtree(instance)
    older.rename(instance)

    def nameraft(*arguments):
        return run(cluster.bin / "jindo", *arguments, env={"NAMERAFT_CONF": cluster.configurations("master-1")[0]})

    with spawn(ROOT / "tools/cluster", "start", "--dir", cluster.directory):
        wait_for("status to name the rollback", lambda: "If Tablestore was rolled back" in nameraft("status").text, 60)
    cluster("stop")
    shutil.rmtree(instance)
    cluster("change", "namespace.backend.type=rocksdb", "namespace.backend.rocksdb.async.ots.enabled=true")
    nameraft("recover", "--from", "disk").must()
    cluster("start")
    wait_for("the claim", lambda: nameraft("store", "claim", "--force").ok, 60)
    change_to(cluster, "ots", {})
    check.that("the files that Tablestore had lost are back", before == describe(cluster, work / "back"))
    check.succeeds("the cluster accepts a new file", cluster.fs("-put", __file__, "/data/new"))
    cluster("stop")
