"""The commands for snapshots and events on real processes: a failover, a restore, and a lost object.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import contextlib
import json

import pytest
from harness import random_file, run, spawn, wait_for


@pytest.fixture
def nameraft(cluster, monkeypatch):
    """Runs a command, given as words with blanks, in a cluster where /top/d is snapshottable."""
    cluster.start("namespace.mirror.seal-after-ms=1000", "fs.trash.interval=60", "dfs.namenode.snapshot.trashroot.enabled=true",
                  data_servers=1, flags=["--mirror-dir"])
    monkeypatch.setenv("NAMERAFT_CONF", str(cluster.conf))

    def command(words, *more):
        return run(cluster.bin / "jindo", *words.split(), *more, timeout=120)

    command("fs -mkdir -p /top/d").must()
    command("snapshot allow /top/d").must()
    return command


def snapshots(nameraft):
    return json.loads(nameraft("snapshot list /top/d --json").must())["snapshots"]


@contextlib.contextmanager
def watch(cluster, work, *arguments):
    """Yields a function that waits for an event of some kind, and returns all events so far."""
    path = work / "events"

    def lines():
        return [json.loads(line) for line in path.read_text().split("\n")[:-1]]

    def until(kind):
        wait_for(f"the event {kind}", lambda: any(line["event"] == kind for line in lines()), 60)
        return [line for line in lines() if line["event"] != "position"]

    with path.open("w") as out, spawn(cluster.bin / "jindo", "watch", *arguments, stdout=out) as process:
        until("position")
        yield until
        process.terminate()
        process.wait(30)
    assert lines()[-1]["event"] == "position"


def test_commands(check, nameraft, cluster, work):
    file = random_file(work / "file", 3000)
    for name in "changed", "deleted", "moved":
        nameraft("fs -put", file, f"/top/d/{name}").must()
    check.prints("create", "/top/d/.snapshot/a\n", nameraft("snapshot create /top/d a"))
    check.prints("the audit log", "cmd=createSnapshot\tsrc=/top/d\tdst=/top/d/.snapshot/a", wait_for(
        "its line", lambda: "createSnapshot" in (log := cluster.audit_log()) and log, 30))
    for change in "-truncate 5 /top/d/changed", "-rm -skipTrash /top/d/deleted", "-mv /top/d/moved /top/d/there", "-mkdir /top/d/new":
        nameraft(f"fs {change}").must()
    nameraft("snapshot create /top/d c").must()
    nameraft("snapshot rename /top/d c b").must()
    forward, back = "M .\nM changed\n- deleted\nR moved -> there\n+ new\n", "M .\nM changed\n+ deleted\n- new\nR there -> moved\n"
    for names, lines in ("a b", forward), ("a", forward), ("b a", back), (". a", back), ("b", ""):
        diff = nameraft(f"snapshot diff /top/d {names}")
        check.that(f"diff {names}", diff.must() == lines, diff)
    for name in "changed", "deleted", "moved":
        check.reads(name, nameraft(f"fs -cat /top/d/.snapshot/a/{name}"), file)
    for report in "snapshot list", "status":
        check.prints(report, '"kept_bytes": 3000', nameraft(report, "--json"))
    for flags in "-r", "-r -skipTrash":
        check.prints(f"-rm {flags}", "already has snapshots", nameraft(f"fs -rm {flags} /top"))
    check.prints("-rm in a snapshot", "read-only snapshot", nameraft("fs -rm /top/d/.snapshot/a/moved"))

    check.prints("its own trash", "/top/d/.Trash/", nameraft("fs -rm /top/d/there"))
    check.prints("which is for all users", "1777", nameraft("fs -stat %a /top/d/.Trash"))
    check.prints("-expunge", "Deleted trash checkpoint: /top/d/.Trash/", nameraft("fs -expunge -immediate"))

    (work / "many").mkdir()
    for number in range(2500):
        (work / f"many/{number}").touch()
    nameraft("import --names-only", work / "many", "/top/d/new").must()
    check.that("a diff of several pages", nameraft("snapshot diff /top/d b").must().count("+ new/") == 2500)

    check.prints("disallow with a trash", "would never be emptied", nameraft("snapshot disallow /top/d"))
    nameraft("fs -rm -r -skipTrash /top/d/.Trash/*").must()
    check.that("disallow with snapshots", nameraft("snapshot disallow /top/d").returncode == 1)
    for command in "delete /top/d a", "delete /top/d b", "disallow /top/d":
        nameraft(f"snapshot {command}").must()
    check.that("the empty trash is gone", not nameraft("fs -test -e /top/d/.Trash").ok)
    check.prints("the trash", "Moved", nameraft("fs -rm -r /top"))


def test_schedule_and_watch_across_a_failover(check, nameraft, cluster, work):
    for flags in "", "--every 1h", "--every 0s --keep 1", "--every 24 --keep 1", "--every soon --keep 1", "--off --keep 1":
        check.that(f"schedule {flags}", nameraft(f"snapshot schedule /top/d {flags}").returncode == 255)
    nameraft("snapshot create /top/d manual").must()
    nameraft("snapshot schedule /top/d --every 1s --keep 2").must()
    with watch(cluster, work, "/a/w") as until:
        nameraft("fs -mkdir -p /a/w/x /a/w2").must()
        cluster("kill-leader")
        for change in "-mv /a/w2 /a/w/in", "-chmod 700 /a /a/w", "-mv /a/w/x /out", "-mv /a /b", "-mv /b /a", "-rm -r -skipTrash /a":
            nameraft(f"fs {change}").must()
        events = until("unlink")
    check.that("the events", [f"{one['event']} {one.get('path')}" for one in events] == [
        "create /a/w", "create /a/w/x", "rename /a/w2", "metadata /a/w", "rename /a/w/x", "rename /a", "rename /b", "unlink /a"], events)
    # The first two events are one batch.
    for last, first in (0, 0), (1, 2):
        with watch(cluster, work, "/a/w", "--from", events[last]["position"]) as until:
            check.that(f"resumed after event {last}", until("unlink") == events[first:])
    check.prints("another user", "Superuser privilege", nameraft("watch / --user alice"))

    check.prints("the schedule", "every 1s, keep 2", nameraft("snapshot list"))
    newest = snapshots(nameraft)[-1]["id"]
    wait_for("three more snapshots", lambda: snapshots(nameraft)[-1]["id"] >= newest + 3, 60)
    nameraft("snapshot schedule /top/d --off").must()
    check.prints("a schedule that keeps fewer", "add --prune", nameraft("snapshot schedule /top/d --every 1d --keep 1"))
    check.that("it deletes only its own", [one["scheduled"] for one in snapshots(nameraft)] == [False, True, True])


def test_a_file_that_moves_out_and_is_truncated(check, nameraft, work):
    """HDFS loses the snapshot's data: findings/hdfs_moved_file_loses_snapshot_block.sh."""
    file = random_file(work / "file", 8000)
    nameraft("fs -put", file, "/top/d/f").must()
    nameraft("snapshot create /top/d s").must()
    nameraft("fs -mv /top/d/f /top/moved").must()
    nameraft("fs -truncate 0 /top/moved").must()
    check.reads("the snapshot keeps the data", nameraft("fs -cat /top/d/.snapshot/s/f"), file)


def test_lost_object_and_restore(check, nameraft, cluster, work):
    def objects():
        return set((cluster.directory / "blocks").glob("*/??/*_*"))

    first, more, both = random_file(work / "first", 4_000_000), random_file(work / "more", 700), work / "both"
    both.write_bytes(first.read_bytes() + more.read_bytes())
    nameraft("fs -put", first, "/top/d/f").must()
    nameraft("snapshot create /top/d a").must()
    shared = objects()
    nameraft("fs -appendToFile", more, "/top/d/f").must()
    nameraft("snapshot create /top/d b").must()
    [extent] = objects() - shared
    # The live file keeps the block, but only b needs this extent of it.
    nameraft("fs -truncate 3000000 /top/d/f").must()
    nameraft("fs -appendToFile", more, "/top/d/f").must()
    cluster.wait_for_synced(60)
    wait_for("durable snapshots", lambda: nameraft("snapshot list /top/d").must().count("durable") == 2, 60)
    check.prints("a rehearsal", "snapshots: 2", nameraft("recover --from mirror --dry-run").must())
    nameraft("backup", work / "backup").must()

    extent.rename(work / "extent")
    check.prints("without the extent", "in a snapshot cannot be read", nameraft("recover --from mirror --dry-run"))
    for fault in "unknown", "known":
        found = json.loads(nameraft("fsck / -includeSnapshots --json").out)["paths"][0]["findings"]
        check.that(f"fsck, fault {fault}", [(one["path"], one["kind"]) for one in found] == [("/top/d/.snapshot/b/f", "missing")], found)
        check.that("it names the object", extent.name in found[0]["objects"], found)
        wait_for("a healthy live tree with a hint", lambda: "see -includeSnapshots" in nameraft("fsck /").must(), 60)
    check.that("only b is not durable", [(one["damaged"], one["durable"]) for one in snapshots(nameraft)] == [(False, True), (True, False)])
    (work / "extent").rename(extent)

    nameraft("snapshot delete /top/d b").must()
    with watch(cluster, work, "/", "--timeout", 1) as until:
        cluster("kill-all")
        cluster("wipe")
        nameraft("recover --from", work / "backup").must()
        cluster("start")
        until("gap")
    check.reads("a restored snapshot", nameraft("fs -cat /top/d/.snapshot/a/f"), first)
    check.reads("one that was deleted since", nameraft("fs -cat /top/d/.snapshot/b/f"), both)
    check.succeeds("fsck", nameraft("fsck / -includeSnapshots --verify"))
