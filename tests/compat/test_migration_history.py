"""`nameraft migrate` brings the source's snapshots, and keeps its copy across a gap in the edit log.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import hashlib
import re

import pytest
from harness import wait_for
from migration import new_hdfs, new_migration  # noqa: F401
from stock_session import BLOCK, HERE, same


def timeless(inventory):
    """Drops the name of the snapshot and the times of directories, which HDFS changes without an edit. Their fields end with a list."""
    return {re.sub(r"^.*/\.snapshot/\w+", "", path): re.sub(r", \d+(?=.*]]$)", "", fields, count=1) for path, fields in inventory.items()}


@pytest.mark.parametrize("version", [None, "2.7.7"], ids=["current", "2.7.7"])
def test_random_history(check, superuser, cluster, new_hdfs, new_migration, version):
    hdfs = new_hdfs(version=version).start()
    migrate = new_migration(hdfs, cluster.start(masters=1, data_servers=1))
    client, there, roots = migrate.client, hdfs.uri, ["/a", "/b", "/c"]
    for root in roots:
        client.make_root(there + root)

    def make_history(changes, meanwhile=lambda: None):
        # Hadoop 2.7 can lose the blocks that a snapshot has of a renamed and truncated file, and a renamed source of
        # a concat: findings/hdfs_refused_concat_loses_source.sh.
        client("history", f"{there}/", 5, ",".join([*roots, "/plain"]), *["truncate", "concat"] * bool(version))
        meanwhile()
        assert client("changes", f"{there}/", changes)
        print(client("quiet", f"{there}/"))

    make_history(300)
    migrate.checkpoint()
    make_history(200, lambda: (migrate.start(), migrate.wait_for_progress()))
    migrate.kill()
    make_history(200)
    migrate.purge_log()
    check.prints("a gap", "--reload", migrate("start"))
    before = migrate.status()["txid"]
    make_history(200, lambda: (migrate.start("--reload"), migrate.wait_for("the new image", lambda status: status["txid"] > before)))
    check.succeeds("cutover", migrate("cutover", "--force"))
    if version:
        same(check, "the present", *(timeless(client("inventory", f"{side}/")) for side in (there, HERE)))
    else:
        migrate.compare(check)

    # HDFS can let later changes into a snapshot. The copy has them only if an image had them.
    changed = set()
    for path in (path for root in roots for path in migrate.snapshots(check, root)):
        taken, theirs, ours = map(timeless, (client("taken", there + path), client("inventory", there + path), client("inventory", HERE + path)))
        if ours == taken != theirs:
            print(f"the source has changed {path}")
            changed.add(path)
        same(check, path, taken if path in changed else theirs, ours)
    verified = migrate("verify", "--data", "--read", 100)
    named = set(re.findall(r"^/\w+/\.snapshot/\w+", verified.out, re.M))
    check.that("verify names just those", named == changed and verified.ok != bool(changed) and " 0 inodes differ" in verified.out, verified.text)


def test_nothing_is_copied_twice(check, work, superuser, cluster, new_hdfs, new_migration):
    hdfs = new_hdfs().start()
    migrate = new_migration(hdfs, cluster.start(masters=1, data_servers=1))
    client, there = migrate.client, hdfs.uri
    copied = lambda path: migrate.wait_for(path, lambda status: cluster.fs("-ls", path).ok and not status["backlog_blocks"])["copied_bytes"]
    client.make_root(f"{there}/data")
    for number in range(50):
        client.write(f"{there}/data/{number}", 20_000 + number)
        if number % 3 == 2:
            client("delete", f"{there}/data/{number - 1}")
        if number % 3 == 1:
            client("rename", f"{there}/data/{number - 1}", f"/data/{number - 1}.old")
        client("snapshot", f"{there}/data", f"s{number}")
    client.write(f"{there}/large", 3 * BLOCK + 10)
    migrate.checkpoint()
    migrate.start()
    on_source = sum(file.stat().st_size for file in hdfs.home.glob("data-0/**/blk_*[0-9]"))
    check.that("50 snapshots share their blocks", copied("/large") == on_source, migrate.status())
    in_store = lambda: sum(file.stat().st_size for file in cluster.directory.glob("blocks/**/*_*") if file.is_file())
    check.that(f"the store has {in_store() / on_source:.3f} times one replica", on_source <= in_store() <= 1.1 * on_source)

    migrate.kill()
    client("rename", f"{there}/large", "/data/large")
    client.write(f"{there}/data/large", 90, begin="append")
    client("drop", f"{there}/data", "s7")
    assert migrate.on_source("fs", "-renameSnapshot /data s8 s7")
    client("snapshot", f"{there}/data", "last")
    client.write(f"{there}/new", 5000)
    migrate.purge_log()
    migrate.start("--reload")
    check.that("after a gap, only the changed blocks are copied", copied("/new") == on_source + 100 + 5000, migrate.status())

    # The site's backups go on from the snapshot that they have last copied.
    assert client.distcp(work, "-update", "-pb", f"{there}/data/.snapshot/last", f"{there}/backup")
    client("allow", f"{there}/backup")
    client("snapshot", f"{there}/backup", "last")
    client("rename", f"{there}/data/2", "/data/before")
    check.succeeds("cutover", migrate("cutover", "--force"))
    migrate.compare(check)
    for path in migrate.snapshots(check, "/data"):
        migrate.compare(check, path)
    client.write(f"{HERE}/data/after", 100)
    client("delete", f"{HERE}/data/5")
    client("snapshot", f"{HERE}/data", "next")
    assert migrate.on_source("DFSAdmin", "-safemode leave")
    assert client.distcp(work, "-update", "-pb", "-diff", "last", "next", f"{HERE}/data", f"{there}/backup")
    same(check, "distcp -diff", client("tree", f"{HERE}/data"), client("tree", f"{there}/backup"))


def test_open_and_unreadable_files(check, superuser, cluster, new_hdfs, new_migration):
    hdfs = new_hdfs().start()
    migrate = new_migration(hdfs, cluster.start(masters=1, data_servers=1))
    client, there = migrate.client, hdfs.uri
    client.write(f"{there}/rotten", 1000)
    next(hdfs.home.glob("data-0/**/finalized/**/blk_*[0-9]")).write_bytes(bytes(1000))
    client.write(f"{there}/open", BLOCK + 100, end="sync")
    client("allow", f"{there}/")
    client("snapshot", f"{there}/", "first")
    client("delete", f"{there}/rotten")
    migrate.checkpoint()
    migrate.start()
    wait_for("the warning", lambda: "cannot read /rotten" in (migrate.work / "follower.log").read_text())
    check.prints("status", "first", migrate("status"))
    migrate.kill()
    migrate.start("--leave-out", "/rotten")
    migrate.wait_for("the image", lambda status: True)
    client.write(f"{there}/open", 200, begin=None, end="sync")
    client("snapshot", f"{there}/", "second")
    client("snapshot", f"{there}/", "third")
    assert migrate.on_source("fs", "-renameSnapshot / third 12:00")
    migrate.wait_for("the rename", lambda status: "12:00" in cluster.fs("-ls", "/.snapshot").out)
    migrate.kill()
    check.prints("an old image", "next checkpoint", migrate("start", "--reload", "--snapshots-anew"))
    check.succeeds("cutover", migrate("cutover", "--force"))
    check.that("only the named file is left out", list(client("names", f"{HERE}/.snapshot/first")) == ["/open"])
    verified = migrate("verify", "--read", 100, "--data")
    check.that("verify misses only that", "2 of 3 snapshots: 1 differences" in verified.out and "first/rotten" in verified.out, verified)
    check.prints("verify --leave-out", "first/rotten is left out.\nWalked 2 of 3 snapshots: 0 differences",
                 migrate("verify", "--read", 100, "--data", "--leave-out", "/rotten"))
    whole = cluster.fs("-cat", "/open").stdout
    for name, least in ("first", BLOCK), ("second", BLOCK):
        kept = cluster.fs("-cat", f"/.snapshot/{name}/open").stdout
        check.that(f"{name} has {len(kept)} bytes of the open file", len(kept) >= least and whole.startswith(kept) and len(whole) == BLOCK + 300)


def test_damaged_diffs(check, work, superuser, cluster, new_hdfs, new_migration):
    hdfs = new_hdfs(data_nodes=0).start()
    migrate, there = new_migration(hdfs, cluster.start(masters=1, data_servers=1)), hdfs.uri
    migrate.client.make_root(f"{there}/data")
    migrate.client("snapshot", f"{there}/data", "early")
    migrate.client("mkdir", f"{there}/data/created")
    migrate.checkpoint()
    # The second mention of the name is in the diff.
    before, _, after = max(hdfs.home.glob("a/current/fsimage_*[0-9][0-9]")).read_bytes().rpartition(b"created")
    (image := work / "fsimage").write_bytes(before + b"cr3ated" + after)
    (work / "fsimage.md5").write_text(f"{hashlib.md5(image.read_bytes()).hexdigest()} *fsimage\n")
    check.prints("check", "the snapshot early of /data: a diff has created cr3ated", migrate("check", image))
    check.prints("start", "has damaged snapshots", migrate("start", there, "--image", image))
    migrate.start("--image", image, "--reload", "--without-snapshots")
    migrate.wait_for("the image", lambda status: True)
    check.prints("cutover", "1 stay behind", migrate("cutover", "--force"))
    check.succeeds("cutover --without-snapshots", migrate("cutover", "--force", "--without-snapshots"))
    migrate.compare(check)


def test_failovers_and_a_gap(check, superuser, cluster, new_hdfs, new_migration):
    hdfs = new_hdfs(ha=True, settings={"dfs.namenode.num.extra.edits.retained": 0}).start()
    migrate = new_migration(hdfs, cluster.start(data_servers=1))
    client, there = migrate.client, hdfs.uri

    def take(name, length):
        """Only the snapshot keeps the file."""
        client.write(f"{there}/data/{name}", length)
        client("snapshot", f"{there}/data", name)
        client("delete", f"{there}/data/{name}")

    def fail_over(old, new):
        for line in f"-transitionToStandby {old}", f"-transitionToActive {new}":
            assert migrate.on_source("DFSHAAdmin", f"-ns old {line}")

    client.make_root(f"{there}/data")
    for name in "kept", "renamed", "replaced":
        take(name, 1000)
    migrate.start()
    migrate.wait_for("three snapshots", lambda status: "replaced" in cluster.fs("-ls", "/data/.snapshot").out)
    migrate.kill()

    take("unseen", 2000)
    assert migrate.on_source("fs", "-renameSnapshot /data renamed other")
    fail_over("a", "b")
    for name in "unseen", "replaced":
        client("drop", f"{there}/data", name)
    take("replaced", BLOCK)
    # A NameNode keeps two images, and the edits after the older one. With a failover between them, no standby needs what is purged.
    migrate.checkpoint()
    fail_over("b", "a")
    migrate.checkpoint()
    check.prints("a gap", "--reload", migrate("start"))

    migrate.start("--reload", "--bandwidth", "1K")
    wait_for("the new snapshot", lambda: "replaced" in migrate("status").out)
    check.prints("a user's read", "Only superusers", cluster.fs("-cat", "/data/.snapshot/kept/kept", env={"HADOOP_USER_NAME": "bob"}))
    cluster("kill-leader")
    migrate.kill()
    migrate.start("--bandwidth", "200K")
    hdfs.daemons["a"].kill()
    hdfs.activate("b")
    take("last", 3000)
    migrate.wait_for("the image", lambda status: True)
    check.succeeds("cutover", migrate("cutover", "--force"))
    for path in "/", *migrate.snapshots(check, "/data"):
        migrate.compare(check, path)
    check.succeeds("verify", migrate("verify", "--data", "--read", 100))


def test_an_outage_is_no_damage(check, work, superuser, cluster, new_hdfs, new_migration):
    hdfs = new_hdfs(ha=True, settings={"dfs.ha.tail-edits.period": 600}).start()
    migrate = new_migration(hdfs, cluster.start(masters=1, data_servers=1))
    client, there = migrate.client, hdfs.uri
    make = lambda state, node: migrate.on_source("DFSHAAdmin", f"-ns old -transitionTo{state} {node}")
    assert make("Standby", "a") and make("Active", "b")
    client.make_root(f"{there}/data")
    client.write(f"{there}/data/file", 8000)
    client("snapshot", f"{there}/data", "only")
    client("delete", f"{there}/data/file")
    # The standby does not get this image.
    migrate.checkpoint()
    migrate.start("--leave-out", "/data/file", "--bandwidth", "1K", "-D", "dfs.client.failover.max.attempts=1")
    wait_for("the snapshot", lambda: "blocks of only" in migrate("status").out)
    assert make("Standby", "b")
    wait_for("the outage", lambda: "state standby" in (work / "follower.log").read_text())
    assert make("Active", "b")
    migrate.kill()
    check.succeeds("cutover", migrate("cutover", "--force"))
    check.that("the healthy file", list(client("names", f"{HERE}/data/.snapshot/only")) == ["/file"])
    assert make("Standby", "b") and make("Active", "a")
    check.succeeds("cutover, after a failover in safe mode", migrate("cutover", "--force"))


def test_a_lost_block_of_a_snapshot(check, superuser, cluster, new_hdfs, new_migration):
    hdfs = new_hdfs(version="2.7.7").start()
    migrate = new_migration(hdfs, cluster.start(masters=1, data_servers=1))
    client, there = migrate.client, hdfs.uri
    client.make_root(f"{there}/data")
    for name in "healthy", "lost":
        client.write(f"{there}/data/{name}", BLOCK + 100)
    client("snapshot", f"{there}/data", "only")
    # The snapshot keeps the length, but not the second block.
    client("rename", f"{there}/data/lost", "/moved")
    client("truncate", f"{there}/moved", BLOCK)
    migrate.checkpoint()
    migrate.start()
    wait_for("the warning", lambda: "has lost this block of" in (migrate.work / "follower.log").read_text())
    migrate.kill()
    migrate.start("--leave-out", "/data/lost", "--leave-out", "/data/healthy")
    migrate.wait_for("the image", lambda status: True)
    check.succeeds("cutover", migrate("cutover", "--force"))
    check.that("only the damaged file is left out", list(client("names", f"{HERE}/data/.snapshot/only")) == ["/healthy"])
    check.that("verify misses it", not migrate("verify").ok)
    check.succeeds("verify --leave-out", migrate("verify", "--leave-out", "/data/lost"))
