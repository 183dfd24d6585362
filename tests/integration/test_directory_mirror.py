"""A mirror in a directory, on real processes: clones, recoveries to an earlier moment, damage, and changes of its kind.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import datetime
import re
import shutil

from harness import frozen, random_file, run, wait_for

# Nothing else writes the mirror when these tests recover.
QUICK_SEAL = "namespace.mirror.seal-after-ms=1000"


def synced_position(cluster):
    cluster.wait_for_synced(120)
    return cluster.leader()["position"]


def objects(cluster, kind):
    """Slots come newest first."""
    return sorted(path for path in (cluster.directory / "mirror/mirror" / kind).rglob("*") if path.is_file())


def show(result):
    print(result.text, end="")
    return result


def test_a_clone_brings_a_deleted_table_back(check, work, cluster, new_cluster):
    cluster.start(data_servers=1, flags=["--mirror-dir"], groups=None)
    table = random_file(work / "part-0", 3_000_000)
    cluster.fs("-mkdir", "/table").must()
    cluster.fs("-put", table, "/table").must()
    position = synced_position(cluster)
    before = datetime.datetime.now(datetime.timezone.utc).isoformat()
    show(cluster.fs("-rm", "-r", "-skipTrash", "/table")).must()
    cluster.wait_for_synced(120)

    clone = new_cluster("clone").start(f"namespace.mirror.uri=file://{cluster.directory}/mirror", "namespace.mirror.clone=true",
                                f"namespace.mirror.recover-at={before}", masters=1, data_servers=1, groups=None,
                                data_settings=[f"jfs.namespaces.test.oss.uri=file://{cluster.directory}/blocks"])
    check.that("the clone has that moment", clone.wait_for_recovery(120)["position"] == position)
    check.prints("and says what it is", "read-only clone", show(clone.jfs("-metaStatus", "-explain")).text)
    wait_for("the clone's data server", lambda: clone.fs("-cat", "/table/part-0").ok)
    clone.fs("-get", "/table", work / "copy").must()
    check.succeeds("the table is copied back", cluster.fs("-put", work / "copy", "/table"))
    check.reads("it has its data", cluster.fs("-cat", "/table/part-0"), table)
    check.that("the clone is read-only", clone.refuses_changes())
    check.succeeds("the original keeps its mirror", show(cluster.jfs("-metaVerify")))

    check.prints("-history has the deletion", "deleted", show(cluster.jfs("-history", "/table")).text)
    cluster.fs("-rm", "-r", "-skipTrash", "/table").must()
    check.succeeds("-undelete", show(cluster.jfs("-undelete", "/table")))
    check.reads("it has its data again", cluster.fs("-cat", "/table/part-0"), table)

    cluster.wait_for_synced(120)
    check.prints("a rehearsal", "sampled:   1 block", show(cluster.jfs("-rehearse", "--metrics-file", work / "rehearsal.prom")).text)
    check.prints("its metric", "jfs_rehearsal_success_timestamp_seconds 1", (work / "rehearsal.prom").read_text())
    for block in (cluster.directory / "blocks").rglob("*_*"):
        block.unlink()
    result = cluster.jfs("-rehearse")
    check.that("a rehearsal notices lost file data", result.returncode == 1 and "cannot be read" in result.text, result)


def test_a_rehearsal_reads_the_configured_store(check, work, cluster):
    cluster.start(masters=1, data_servers=1, flags=["--mirror-dir"], groups=None)
    cluster.fs("-put", random_file(work / "file", 1000), "/").must()
    cluster.wait_for_synced(120)
    cluster.kill()
    replica = shutil.copytree(cluster.directory / "mirror", work / "replica")

    def rehearse(*keys):
        (work / "replica.cfg").write_text("".join(f"{key}=file://{replica}\n" for key in ["namespace.mirror.uri", *keys]))
        return run(cluster.bin / "jindo", "jfs", "-rehearse", "--conf", work / "replica.cfg")

    check.prints("without a block store, it warns", "checks the original", rehearse())
    result = rehearse("jfs.namespaces.test.oss.uri")
    check.that("a replica without blocks fails", result.returncode == 1 and "cannot be read" in result.text, result)
    shutil.copytree(cluster.directory / "blocks", replica, dirs_exist_ok=True)
    check.prints("a whole one passes", f"blocks:    file://{replica}", rehearse("jfs.namespaces.test.oss.uri").must())


def test_going_back_and_undoing_it(check, work, cluster):
    cluster.start(QUICK_SEAL, "namespace.mirror.wait=true", "namespace.gc.delay-seconds=1", data_servers=1, flags=["--mirror-dir"],
                  data_settings=["storage.gc.interval-seconds=1"], groups=None)
    positions = {}
    for name in "first", "second":
        cluster.fs("-put", "-f", random_file(work / name, 100_000), "/file").must()
        positions[name] = synced_position(cluster)
    for lineage, name in enumerate(positions, 2):
        cluster("kill-all")
        cluster("wipe")
        cluster("change", "namespace.backend.raft.recovery.mode=true", f"namespace.mirror.recover-at={positions[name]}")
        check.that(f"recovered at {positions[name]}", cluster.recover(120)["position"] == positions[name])
        cluster.end_recovery()
        check.reads(f"the {name} data", cluster.fs("-cat", "/file"), work / name)
        cluster.fs("-rm", "-skipTrash", "/file").must()
        check.that(f"lineage {lineage} goes on", synced_position(cluster).startswith(f"{lineage}:"))
        check.succeeds("mirror and state agree", cluster.jfs("-metaVerify"))


def test_a_recovery_inherits_the_settings(check, cluster):
    key = "namespace.mirror.retention-minutes"
    cluster.start(QUICK_SEAL, f"{key}=43200", "fs.trash.interval=60", masters=1, flags=["--mirror-dir"], groups=None)
    cluster.fs("-mkdir", "/a").must()
    cluster.wait_for_synced(120)
    cluster("kill-all")
    cluster("wipe")
    cluster("change", "namespace.backend.rocksdb.recovery.mode=true", f"{key}=0", "fs.trash.interval=0")
    cluster.recover(120)
    cluster.end_recovery()
    check.prints("the trash stays on", "to trash", cluster.fs("-rm", "-r", "/a"))
    inherits = lambda: f"fs.trash.interval=60 {key}=43200" in cluster.jfs("-report").text
    check.that("the report names both keys", wait_for("the difference", inherits))
    cluster.jfs("-releaseHolds", "-force").must()
    check.that("the operator can end it", wait_for("the value of the file", lambda: not inherits()))


def test_not_ready_while_writes_wait_for_a_lost_mirror(check, cluster):
    cluster.start("namespace.mirror.wait=true", masters=1, data_servers=1, flags=["--mirror-dir"], groups=None)
    wait_for("Ready: yes", lambda: cluster.jfs("-report").ok)
    (cluster.directory / "mirror").rename(cluster.directory / "away")
    check.that("the report fails", wait_for("Ready: no", lambda: "Ready: no" in cluster.jfs("-report").text, 120))


def test_wrong_moments(check, cluster, new_cluster):
    cluster.start(masters=1, flags=["--mirror-dir"], groups=None)
    first = synced_position(cluster)
    cluster.fs("-mkdir", "/a").must()
    second = synced_position(cluster)
    cluster("stop")
    check.prints("a time in the future", "Check the time zone", cluster.jfs("-rehearse", "--at", "2999-01-01 00:00").text)
    slots, mirror = objects(cluster, "log"), f"namespace.mirror.uri=file://{cluster.directory}/mirror"
    other = new_cluster("recovered").start(mirror, QUICK_SEAL, "namespace.backend.rocksdb.recovery.mode=true",
                                           "namespace.mirror.recover-at=2020-01-01 00:00", masters=1, groups=None)
    wait_for("the recovery to fail", lambda: other.leader().get("state") == "FAILED")
    check.that("a moment that is not retained seals nothing", objects(cluster, "log") == slots)
    other("stop")

    (cluster.directory / "blocks").mkdir(exist_ok=True)
    clone = new_cluster("clone").start(mirror, "namespace.mirror.clone=true", f"namespace.mirror.recover-at={first}", masters=1, data_servers=1,
                                       data_settings=[f"jfs.namespaces.test.oss.uri=file://{cluster.directory}/blocks"], groups=None)
    clone.wait_for_recovery(120)
    wait_for("the data server to give up", lambda: "not ready" in (clone.directory / "log/data-1.log").read_text())
    check.that("a clone creates no volume", not list((cluster.directory / "blocks").rglob("volume")))
    clone("change", f"namespace.mirror.recover-at={second}")
    clone("restart")
    wait_for("a changed moment to be reported", lambda: "another --at" in clone.jfs("-metaStatus", "-explain").text)


def test_a_damaged_slot(check, cluster):
    cluster.start(masters=1, flags=["--mirror-dir"], groups=None)
    positions = []
    for name in "abc":
        cluster.fs("-mkdir", f"/{name}").must()
        positions.append(synced_position(cluster))
    cluster("stop")
    # Heartbeats have no run, and are shorter.
    slots = objects(cluster, "log")
    slot = [path for path in slots if path.stat().st_size > slots[-1].stat().st_size + 60][1]
    good = slot.read_bytes()
    for damage, content in {"cut": good[:-1], "changed": good[:-1] + bytes([good[-1] ^ 1]), "foreign": slots[-1].read_bytes(), "missing": None}.items():
        slot.unlink() if content is None else slot.write_bytes(content)
        result = show(cluster.jfs("-rehearse"))
        named = f"{slot.parent.name}/{slot.name}" in result.text and f"last good position is {positions[0]}," in result.text
        check.that(f"{damage}: the error names the object and the position", result.returncode == 1 and named, result)
        check.succeeds("that position loads", cluster.jfs("-rehearse", "--at", positions[0]))


def leader_process(cluster):
    address = re.search(r"^LEADER (\S+)", cluster.jfs("-metaStatus").out, re.M)[1]
    return next(master for number, master in enumerate(cluster.files.masters(), 1) if cluster.files.shown_address(number) == address)


def test_a_backup_waits_for_the_successor_of_a_paused_leader(check, work, cluster):
    cluster.start(flags=["--mirror-dir"], groups=None)
    with frozen(leader_process(cluster).pid):
        check.succeeds("the backup", cluster.jfs("-backup", work / "backup"))


def test_a_large_delete_waits_for_the_mirror(check, cluster):
    cluster.start("namespace.mirror.outbox-bytes=1048576", masters=1, flags=["--mirror-dir"], groups=None)
    cluster.fs("-mkdir", "/t").must()
    for batch in range(10):
        cluster.fs("-mkdir", *(f"/t/{batch}-{number}{'x' * 200}" for number in range(500))).must()
        cluster.wait_for_synced(120)
    cluster("stop")
    mirror, away = cluster.directory / "mirror", cluster.directory / "away"
    mirror.rename(away)
    cluster("start")
    cluster.fs("-rm", "-r", "-skipTrash", "/t").must()
    wait_for("a backlog", lambda: (leader := cluster.leader())["mirror"] == "stale" or int(leader["outbox_bytes"]) > 1 << 19)
    cluster("stop")
    shutil.rmtree(mirror, ignore_errors=True)
    away.rename(mirror)
    cluster("start")
    cluster.wait_for_synced(120)
    check.that("the outbox has not overflowed", "backfill" not in (cluster.directory / "log/master-1.log").read_text())


def test_a_paused_leader_wakes_after_garbage_collection(check, cluster):
    cluster.start("namespace.mirror.retention-minutes=0", flags=["--mirror-dir"], groups=None)
    cluster.fs("-mkdir", "/before").must()
    cluster.wait_for_synced(120)
    with frozen(leader_process(cluster).pid):
        written = set(objects(cluster, "log"))
        cluster.fs("-mkdir", "/after").must()
        # A backfill is a checkpoint, after which no earlier slot is needed.
        cluster.jfs("-metaBackfill").must()
        wait_for("garbage collection", lambda: len(written & set(objects(cluster, "log"))) <= 1)
        left = set(objects(cluster, "log"))
        print(f"the paused leader had written {len(written)} slots, of which {len(written & left)} is left")
    wait_for("the old leader to follow", lambda: cluster.jfs("-metaStatus").ok)
    check.that("it has written nothing", all(path in left or path < min(left) for path in objects(cluster, "log")))
    cluster.fs("-mkdir", "/later").must()
    check.succeeds("mirror and state agree", show(cluster.jfs("-metaVerify")))


def test_moving_between_tablestore_and_a_directory(check, cluster):
    cluster.start(flags=["--mirror"], groups=None)
    directory = cluster.directory / "mirror"
    directory.mkdir()
    upload = "namespace.backend.raft.async.ots.enabled"
    for name, settings in {"directory": [f"{upload}=false", f"namespace.mirror.uri=file://{directory}"],
                           "tablestore": [f"{upload}=true", "namespace.mirror.uri="]}.items():
        cluster.fs("-mkdir", f"/before-{name}").must()
        cluster("change", *settings)
        cluster("restart")
        check.succeeds(f"the backfill into the {name}", cluster.jfs("-metaBackfill"))
        cluster.fs("-mkdir", f"/after-{name}").must()
        check.succeeds("mirror and state agree", cluster.jfs("-metaVerify"))


def test_masters_must_share_the_directory(check, cluster):
    cluster.start(flags=["--mirror-dir"], groups=None)
    cluster.wait_for_synced(120)
    check.prints("a shared disk is reported", "same file system as namespace.meta-dir", (cluster.directory / "log/master-1.log").read_text())
    # As if the share was not mounted on a follower.
    address = re.search(r"^FOLLOWER (\S+)", cluster.jfs("-metaStatus").out, re.M)[1]
    number = next(number for number in cluster.files.numbers() if cluster.files.shown_address(number) == address)
    (cluster.directory / "unmounted").mkdir()
    cluster.remove("namespace.mirror.uri")
    for other in cluster.files.numbers():
        cluster.append(f"master-{other}", f"namespace.mirror.uri=file://{cluster.directory}/{'unmounted' if other == number else 'mirror'}")
    cluster("kill", number)
    cluster("start")
    wait_for("the leader to notice", lambda: "another directory" in cluster.jfs("-metaStatus", "-detail").text)


def explained(cluster):
    return cluster.jfs("-metaStatus", "-detail", "-explain").text


def test_a_directory_that_is_mounted_late(check, work, cluster):
    cluster.start(QUICK_SEAL, masters=1, data_servers=1, flags=["--mirror-dir"], groups=None)
    cluster.fs("-put", random_file(work / "file", 500), "/before").must()
    cluster.wait_for_synced(120)
    cluster("stop")
    mirror, away = cluster.directory / "mirror", cluster.directory / "away"
    mirror.rename(away)
    cluster("start")
    check.that("the leader says why it waits", wait_for("the error", lambda: "cannot open namespace.mirror.uri" in explained(cluster)))
    away.rename(mirror)
    cluster.fs("-put", work / "file", "/after").must()
    cluster.wait_for_synced(120)
    # Its heartbeats take the fencing token to the block store.
    cluster("restart")
    cluster.fs("-put", work / "file", "/later").must()
    cluster.wait_for_synced(120)
    cluster("kill-all")
    cluster("wipe")
    cluster("change", "namespace.backend.rocksdb.recovery.mode=true")
    cluster.recover(120)
    cluster.end_recovery()
    check.reads("the recovery has the file", cluster.fs("-cat", "/after"), work / "file")
    check.that("and owns the block store", wait_for("the role", lambda: "owner" in cluster.jfs("-report").text))


def test_an_older_copy_is_restored_under_the_leader(check, work, cluster):
    cluster.start(masters=1, flags=["--mirror-dir"], groups=None)
    cluster.wait_for_synced(120)
    kept = objects(cluster, "log")
    cluster.fs("-mkdir", "/a").must()
    cluster.wait_for_synced(120)
    for slot in set(objects(cluster, "log")) - set(kept):
        slot.unlink()
    cluster.fs("-mkdir", "/b").must()
    wait_for("the leader to notice", lambda: "the mirror is corrupt" in (cluster.directory / "log/master-1.log").read_text(), 120)
    cluster.wait_for_synced(120)
    check.succeeds("mirror and state agree", show(cluster.jfs("-metaVerify")))


def test_no_backfill_replaces_a_mirror_that_the_leader_has_not_seen(check, cluster):
    cluster.start("namespace.mirror.outbox-bytes=1048576", masters=1, flags=["--mirror-dir"], groups=None)
    position = synced_position(cluster)
    cluster("stop")
    mirror, away = cluster.directory / "mirror", cluster.directory / "away"
    mirror.rename(away)
    cluster("start")
    result = cluster.jfs("-metaBackfill")
    check.that("the command refuses", result.returncode == 1 and "has not reached the mirror" in result.text, result)
    # An empty mount point.
    mirror.mkdir()
    for batch in range(100):
        cluster.fs("-mkdir", *(f"/{batch}-{number}{'x' * 200}" for number in range(500))).must()
        if cluster.leader()["mirror"] == "stale":
            break
    wait_for("the leader to refuse", lambda: "mirror=stale" in (text := explained(cluster)) and "is not mounted" in text)
    check.that("and it writes nothing there", not objects(cluster, "log") and cluster.leader()["mirrored"] == position)
    cluster("stop")
    shutil.rmtree(mirror)
    away.rename(mirror)
    cluster("start")
    cluster.wait_for_synced(120)
    check.succeeds("the real one gets the backfill", cluster.jfs("-metaVerify"))
