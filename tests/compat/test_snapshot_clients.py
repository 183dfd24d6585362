"""Snapshots and inotify through the stock client: `distcp -diff`, open files, disasters, garbage, failovers and gaps.

  --runs N   rounds of `distcp -update -diff` from the reference HDFS and back (default: 10)
  --retention N  minutes for which a mirror keeps the garbage (default: no mirror)
  --seed N   seed of the changes between them (default: 1)
  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import json
import random
import re
import shutil

import pytest
from harness import SUPERUSER, run, wait_for
from stock_session import BLOCK, HERE, connect, same  # noqa: F401

TREE = f"{HERE}/tree"


def change(client, root, chance, count):
    for _ in range(count):
        lengths = {root + name: fields[0] for name, fields in client("names", root).items()}
        files = [path for path, length in lengths.items() if length >= 0]
        parent = chance.choice([root, *(path for path in lengths if path not in files)])
        new, length = f"{parent}/{chance.getrandbits(32):x}", chance.randrange(chance.choice([600, 600, 70_000, 2 * BLOCK]))
        file, entry = chance.choice(files or [new]), chance.choice([*lengths] or [new])
        match chance.choice("create create mkdir overwrite append truncate chmod rename rename delete".split()) if files else "create":
            case "create":
                client.write(new, length)
            case "mkdir":
                client("mkdir", new)
            case "overwrite":
                client.write(file, length)
            case "append":
                client.write(file, length, begin="append")
            case "truncate":
                client("truncate", file, chance.randint(0, lengths[file]))
                wait_for("the truncation", lambda: client("closed", file))
            case "chmod":
                client("chmod", entry, chance.choice([700, 750, 777]))
            case "rename":
                client("rename", entry, new)
            case "delete":
                client("delete", entry)


def test_distcp(check, option, work, reference, cluster, connect):
    chance, client = random.Random(option("seed", 1)), connect(cluster.start(data_servers=1))
    source, target = f"hdfs://{reference(data_node=True)}/tree", TREE
    for root in source, target:
        client.make_root(root)
        client("snapshot", root, 0)
    for number in range(1, 2 * option("runs", 10) + 1):
        change(client, source, chance, 8 if number > 1 else 30)
        client("snapshot", source, number)
        copied = client.distcp(work, "-pbp", "-update", "-diff", number - 1, number, source, target)
        client("snapshot", target, number)
        same(check, f"copy {number}, to {target}", client("tree", source), client("tree", target))
        assert copied and not check.failures, client("diff", source, number - 1, number)
        source, target = target, source
    same(check, "all snapshots", *(client("tree", f"{root}/.snapshot") for root in (source, target)))


def snapshot_open_files(check, client):
    """Takes the snapshot `open` of files that are being written, and then changes them. Returns its tree."""
    starts = {"short": (0, 700), "long": (0, BLOCK + 700), "appended": (900, 700)}
    paths = {f"{TREE}/{start}-{fate}": start for start in starts for fate in ("idle", "grown", "closed", "deleted", "replaced", "cut")}
    for path, start in paths.items():
        stored, synced = starts[start]
        client.write(path.replace(TREE, f"{HERE}/closed"), stored, synced)
        client.write(path, stored)
        client.write(path, synced, begin="append", end="sync")
    expected = client("tree", f"{HERE}/closed")
    client("delete", f"{HERE}/closed")
    client("snapshot", TREE, "open")
    for start in starts:
        client("delete", f"{TREE}/{start}-deleted")
        client.write(f"{TREE}/{start}-grown", 333, begin=None, end="sync")
    same(check, "open files at once", expected, client("tree", f"{TREE}/.snapshot/open"))
    for start, lengths in starts.items():
        client.write(f"{TREE}/{start}-replaced", 555)
        client.write(f"{TREE}/{start}-closed", BLOCK, begin=None)
        client("close", f"{TREE}/{start}-cut")
        client("truncate", f"{TREE}/{start}-cut", sum(lengths) - 400)
        client.write(f"{TREE}/{start}-cut", 800, begin="append")
    same(check, "open files after their changes", expected, client("tree", f"{TREE}/.snapshot/open"))
    return expected


def make_history(check, client):
    """Returns the tree of each snapshot."""
    chance, trees = random.Random(1), {}
    client.make_root(TREE)
    trees["open"] = snapshot_open_files(check, client)
    client("mkdir", f"{TREE}/random")
    for name in "first", "second", "third":
        change(client, f"{TREE}/random", chance, 20)
        trees[name] = client("tree", f"{TREE}/random")
        client("snapshot", TREE, name)
    client("delete", f"{TREE}/random")
    return trees


def read_history(check, client, trees):
    for name, tree in trees.items():
        same(check, f"snapshot {name}", tree, client("tree", f"{TREE}/.snapshot/{name}" + "/random" * (name != "open")))


def all_durable(cluster):
    listing = run("nameraft", "snapshot", "list", "/tree", "--json", "--conf", cluster.conf, executable=cluster.bin / "jindo").must()
    return all(snapshot["durable"] for snapshot in json.loads(listing)["snapshots"])


@pytest.mark.parametrize("store", ["mirror-dir", "mirror", "backend=ots"])
def test_all_servers_lost(check, cluster, connect, store):
    client = connect(cluster.start("namespace.mirror.seal-after-ms=1000", "namespace.ots.seal-after-ms=2000",
                                   data_servers=2, flags=[f"--{store}"]))
    trees = make_history(check, client)
    diff = client("diff", TREE, "first", "third")
    client("watch", HERE + "/")
    wait_for("the snapshots to be durable", lambda: all_durable(cluster))
    for name in ("short-deleted", "long-deleted", "appended-deleted") if store == "mirror-dir" else ():
        cluster.jfs("-undelete", f"/tree/{name}", "-to", f"/{name}").must()
        check.that(f"undelete {name}", cluster.fs("-cat", f"/{name}").stdout == cluster.fs("-cat", f"/tree/.snapshot/open/{name}").stdout)
    cluster("kill-all")
    cluster("wipe")
    recovered = store != "backend=ots"
    if recovered:
        cluster.recover(120)
        cluster.end_recovery()
    else:
        cluster("start")
    read_history(check, client, trees)
    same(check, "their diff", [diff], [client("diff", TREE, "first", "third")])
    client("mkdir", f"{HERE}/later")
    events = client.events(HERE + "/")
    check.that("only a recovery is a gap in the events", events.count("gap") == recovered and "path=/later," in "".join(events), events)


def test_lost_tail(check, cluster, connect):
    client = connect(cluster.start("dfs.webhdfs.enabled=true", masters=1, data_servers=1))
    client.make_root(TREE)
    client.write(f"{TREE}/f", 200_900)
    client("truncate", f"{TREE}/f", 200_001)
    stored = cluster.fs("-cat", "/tree/f").stdout
    client.write(f"{TREE}/f", 10, begin="append", end="sync")
    cluster("kill-data", 1)
    client("snapshot", TREE, "s")
    shutil.rmtree(cluster.directory / "data-1")
    (cluster.directory / "data-1").mkdir()
    cluster("start")
    path = "/tree/.snapshot/s/f"
    stock = client.shell_command("-Ddfs.client.retry.window.base=1", "-cat", HERE + path)
    for name, read in ("nameraft", cluster.fs("-cat", path)), ("Hadoop", run(*stock)):
        check.that(f"{name} gets the stored bytes, and an error", read.stdout == stored and not read.ok, (len(read.stdout), read.stderr))
    check.that("no checksum", not cluster.fs("-checksum", path).ok)
    web = f"http://127.0.0.1:{cluster.files.setting('namespace.http.port')}/webhdfs/v1/tree/f?op=OPEN&user.name={SUPERUSER}"
    check.prints("WebHDFS breaks its error off", "curl: (18)", run("curl", "-sSL", "--noproxy", "*", web))


def test_a_stream_outlasts_recovery_mode(check, cluster, connect):
    client = connect(cluster.start("namespace.mirror.seal-after-ms=1000", masters=1, data_servers=1, flags=["--mirror-dir"]))
    path = f"{HERE}/f"
    client.write(path, 1000)
    stored = cluster.fs("-cat", "/f").stdout
    client.write(path, 700, begin="append", end="sync")
    client("open", path)
    synced = client("read", path)
    cluster.wait_for_synced(60)
    cluster("kill", 1)
    cluster.files.wipe()
    cluster.recover(120)
    wait_for("the stored bytes", lambda: cluster.fs("-cat", "/f").stdout == stored, 90)
    check.that("no checksum of a part", not cluster.fs("-checksum", "/f").ok)
    client("open", path)
    cluster.end_recovery()
    wait_for("the lease recovery", lambda: client("recover", path), pause=1)
    check.that("the stream gives the synced bytes", client("read", path) == synced)


def test_only_live_data_stays(check, option, cluster, connect):
    def objects():
        # Cut markers have no file data, and stay until the orphan search, which runs at most once an hour.
        return {path.name for path in (cluster.directory / "blocks").rglob("*_*") if path.is_file() and not path.name.endswith("_cut")}

    minutes = option("retention", 0)
    client = connect(cluster.start("namespace.gc.delay-seconds=1", f"namespace.mirror.retention-minutes={minutes}", data_servers=1,
                                   data_settings=["storage.gc.interval-seconds=1"], flags=["--mirror-dir"] * (minutes > 0)))
    timeout = 120 + 240 * minutes
    client.write(f"{HERE}/live/file", BLOCK + 1)
    live, contents = objects(), client("tree", f"{HERE}/live")
    trees = make_history(check, client)
    for name in client("names", TREE):
        client("delete", TREE + name)
    client("rename", f"{HERE}/live/file", TREE)
    client("snapshot", TREE, "last")
    for name in "second", "first", "third", "open":
        before = objects()
        client.write(f"{HERE}/garbage", 1)
        garbage = objects() - before
        client("delete", f"{HERE}/garbage")
        wait_for("a garbage collection", lambda: garbage - objects(), timeout)
        read_history(check, client, trees)
        client("drop", TREE, name)
        del trees[name]
    client("drop", TREE, "last")
    check.that("the store has only the live objects", wait_for("the other objects to go", lambda: objects() == live, timeout))
    same(check, "the live file", contents, client("tree", TREE))


def test_events_across_failovers(check, reference, cluster, connect):
    client = connect(cluster.start(data_servers=1))
    sides = [f"hdfs://{reference(data_node=True)}/", HERE + "/"]
    steps = [["-mkdir -p /a/b/c", "-touchz /a/empty", "-cp /one /a/f", "-cp -f -d /two /a/f", "-mv /a/f /a/b", "-chmod 700 /a"],
             ["-chown bob /a", "-chgrp staff /a", "-setrep 2 /a/b/f", "-touch -m -t 19990101:000000 /a/b/f", "-truncate 0 /a/b/f",
              "-appendToFile /etc/passwd /a/b/f", "-concat /one /two /three"],
             ["-setfacl -m user:alice:r-x /a", "-setfacl -m default:user:bob:r-x /a", "-setfacl -k /a", "-setfacl -b /a",
              "-setfattr -n user.a -v 1 /a", "-setfattr -x user.a /a", "-rm -r -skipTrash /a"]]
    for side in sides:
        client("watch", side)
        for name in "one", "two", "three":
            client.write(side + name, 100)
    for number, lines in enumerate(steps):
        for side in sides:
            for line in lines:
                assert client("tool", side, "fs.FsShell", *line.split()) == 0, line
        if number:
            cluster("kill-leader")
            cluster("start")
        same(check, f"the events of HDFS after {number} failovers", *map(client.events, sides))


def test_a_slow_reader_is_told(check, cluster, connect):
    client = connect(cluster.start("namespace.inotify.bytes=4096"))
    client("watch", TREE)
    names = [f"/{number}-{'x' * 200}" for number in range(100)]
    for name in names:
        client("mkdir", HERE + name)
    events = [re.sub(r".*path=(.*?),.*", r"\1", event) for event in client.events(TREE)]
    same(check, "one gap, and then the newest events", ["gap", *names[1 - len(events):]], events)
