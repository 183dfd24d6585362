"""`nameraft mount`: its semantics, its errors, several users, and faults. Skipped where FUSE cannot be used.

A child process closes its copies of this one's descriptors, which commits them. So a second mount looks at open files.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import concurrent.futures
import mmap
import os
import pwd
import random
import signal
import subprocess
import time
from pathlib import Path

import pytest

from harness import ROOT, frozen, java, random_file, run, spawn, wait_for
from mounts import error_of

MIB = 1 << 20
WRITE = os.O_WRONLY | os.O_CREAT


@pytest.fixture
def pair(cluster, mount):
    """Two mounts of a cluster with small blocks. The second one caches no names."""
    cluster.start("dfs.blocksize=4m", data_servers=2, masters=1)
    return mount(cluster, "--spool-limit", "40m"), mount(cluster, "--cache-seconds", 0)


def test_what_is_acknowledged_is_in_the_cluster(check, cluster, pair, work):
    one, other = pair
    data = os.urandom(13 * MIB + 5)
    fd = os.open(one / "f", os.O_RDWR | os.O_CREAT)
    for end in 100, 700, 8 * MIB, len(data):
        os.write(fd, data[os.fstat(fd).st_size:end])
        os.fsync(fd)
        check.that(f"after an fsync at {end}", (other / "f").read_bytes() == data[:end])
    check.that("a second writer", error_of(os.truncate, other / "f", 1) == "EBUSY")
    os.setxattr(one / "f", "user.kind", b"table")
    os.chmod(one / "f", 0o640)
    os.pwrite(fd, b"header", 3)
    changed = data[:3] + b"header" + data[9:]
    check.that("a rewrite is not visible yet", (other / "f").read_bytes() == data)
    check.that("but its writer reads it", os.pread(fd, len(data) + 9, 0) == changed)
    os.close(fd)
    check.that("after the close", (other / "f").read_bytes() == changed and cluster.fs("-cat", "/f").stdout == changed)
    check.that("its attributes", os.getxattr(other / "f", "user.kind") == b"table" and os.stat(other / "f").st_mode == 0o100640)
    check.that("nothing else is left", cluster.fs("-ls", "-C", "/").must() == "/f\n")

    check.that("a name that is missing", not (one / "lock").exists())
    (other / "lock").write_text("theirs")
    check.that("O_EXCL", error_of(os.open, one / "lock", WRITE | os.O_EXCL) == "EEXIST" and (one / "lock").read_text() == "theirs")
    inode = os.stat(other / "lock").st_ino
    with open(one / "lock", "ab", buffering=0) as log:
        for line in "1", "2":
            with open(other / "lock", "a") as theirs:
                theirs.write(line)
        log.write(b"mine")
    check.that("appends", (one / "lock").read_text() == "theirs12mine" and os.stat(other / "lock").st_ino == inode)
    times = os.stat(other / "lock")
    (other / "lock").write_text("THEIRS12MINE")
    os.utime(other / "lock", ns=(times.st_atime_ns, times.st_mtime_ns))
    check.that("new contents with the old length and time", (one / "lock").read_text() == "THEIRS12MINE")

    with open(one / "lock", "rb", buffering=0) as tail, open(other / "lock", "ab", buffering=0) as log:
        tail.read()
        log.write(b"more")
        os.fsync(log.fileno())
        check.that("tail -f", wait_for("the bytes", tail.read) == b"more")

    os.stat(one / "lock")
    os.rename(other / "lock", other / "backup")
    (one / "lock").write_text("new")
    check.that("O_TRUNC after another client's rename", (other / "backup").read_text().startswith("THEIRS") and (other / "lock").read_text() == "new")

    tree = work / "tree"
    run("cp", "-r", ROOT / "examples", tree).must()
    random_file(tree / "read-only", 100).chmod(0o444)
    (tree / "empty").touch()
    with open(tree / "sparse", "wb") as sparse:
        sparse.seek(20 * MIB)
        sparse.write(b"x")
        sparse.truncate(21 * MIB)
    run("find", tree, "-exec", "touch", "-d", "2020-02-02", "{}", "+").must()
    describe = lambda top: sorted(run("find", top, "-printf", "%P %y %m %T@\n").must().splitlines())
    check.succeeds("cp -a", run("cp", "-a", tree, one / "tree"))
    check.succeeds("its data", run("diff", "-r", tree, other / "tree"))
    check.that("its modes and times", describe(tree) == describe(other / "tree"))
    check.succeeds("writes between closes", run("sh", "-c", f"(/bin/echo a; /bin/echo b) > {one / 'lines'}"))
    check.that("they all arrive", (other / "lines").read_text() == "a\nb\n")
    check.succeeds("rm -r", run("rm", "-r", one / "tree"))


def test_random_calls_agree_with_a_local_file(check, pair, work):
    one, other = pair
    for seed in range(6):
        dice = random.Random(seed)
        scale = dice.choice([100, 100_000, 3 * MIB])
        files = [os.open(top / f"f{seed}", os.O_RDWR | os.O_CREAT) for top in (work, one)]
        named = True
        for step in range(80):
            size, kind = os.fstat(files[0]).st_size, dice.choice("wwwwrrtscm" if seed % 2 else "wwwwwwrrtsc")
            offset, data = dice.choice([size] * (1 if seed % 2 else 12) + [dice.randint(0, size + scale)]), dice.randbytes(dice.randint(1, scale))
            if size > 15 * MIB or kind == "t":
                offset = dice.randint(0, size if size > 15 * MIB else size + scale)
                kind = "t"
            results = []
            for fd in files:
                if kind == "m" and size > len(data):
                    with mmap.mmap(fd, size) as mapped:
                        mapped[size - len(data):] = data
                results.append({"w": lambda: os.pwrite(fd, data, offset), "r": lambda: os.pread(fd, scale, max(0, offset - len(data))),
                                "t": lambda: os.ftruncate(fd, offset), "s": lambda: os.fsync(fd), "c": lambda: os.close(os.dup(fd)),
                                "m": lambda: None}[kind]() or os.fstat(fd).st_size)
            assert results[0] == results[1], (seed, step, kind)
            if kind in "sc" and named:
                assert (other / f"f{seed}").read_bytes() == (work / f"f{seed}").read_bytes(), (seed, step, kind)
            if step == 50 and seed >= 3:
                os.unlink(one / f"f{seed}")
                named = False
            os.posix_fadvise(files[1], 0, 0, os.POSIX_FADV_DONTNEED)
        for fd in files:
            os.close(fd)
        check.that(f"seed {seed}", (other / f"f{seed}").exists() == named)


def test_names_links_and_snapshots(check, cluster, pair, nameraft, work):
    one, other = pair
    (one / "d").mkdir()
    with open(one / "d/commit.tmp", "w") as commit:
        commit.write("version 1")
        commit.flush()
        os.link(one / "d/commit.tmp", one / "d/commit")
    check.that("a link before the close", (other / "d/commit").read_text() == "version 1")
    (other / "d/mine").write_text("version 2")
    check.that("it is exclusive", error_of(os.link, other / "d/mine", other / "d/commit") == "EEXIST")
    check.that("a link to another directory", error_of(os.link, other / "d/mine", other / "mine") == "EXDEV")
    check.succeeds("git clone copies instead", run("sh", "-ec", "git init -q g; git -C g -c user.name=a -c user.email=a@b commit -q --allow-empty -m a;"
                                                   "git clone -q g h; rm -r g h", cwd=one.path, env={"GIT_CONFIG_GLOBAL": work / "none"}))
    with open(one / "d/commit") as reader, open(one / "d/new", "w") as writer:
        writer.write("version 3")
        writer.flush()
        os.rename(one / "d/new", one / "d/commit")
        check.that("a rename before the close", (other / "d/commit").read_text() == "version 3")
        check.that("a reader keeps the old file", reader.read() == "version 1")
    for name, call, arguments in [("EINVAL", os.mkdir, [one / "a:b"]), ("EINVAL", os.open, [bytes(one.path) + b"/\xff", WRITE]),
                                  ("ENAMETOOLONG", os.mkdir, [one / ("n" * 256)]), ("EPERM", os.symlink, ["d", one / "link"]),
                                  ("EPERM", os.mkfifo, [one / "fifo"]), ("ENOTEMPTY", os.rmdir, [one / "d"]),
                                  ("ENOENT", os.stat, [one / ".reserved"]), ("ENODATA", os.getxattr, [one / "d", "user.none"]),
                                  ("EFBIG", os.truncate, [one / "d/mine", 1 << 60])]:
        check.that(f"{call.__name__} gives {name}", error_of(call, *arguments) == name, error_of(call, *arguments))
    check.prints("the log", "a name must be valid UTF-8, without ':'", one.log.read_text())

    for words in ["allow", "/d"], ["create", "/d", "s"]:
        nameraft("snapshot", *words, "--conf", cluster.conf).must()
    with open(one / "d/commit", "r+") as live:
        live.write("VERSION")
    old = one / "d/.snapshot/s/commit"
    check.that("a snapshot", old.read_text() == "version 3" and (one / "d/commit").read_text() == "VERSION 3")
    check.that("it is listed only by name", os.listdir(one / "d/.snapshot") == ["s"] and ".snapshot" not in os.listdir(one / "d"))
    check.that("it is read-only", [error_of(old.write_text, ""), error_of(old.unlink), error_of(old.chmod, 0)] == ["EROFS"] * 3)
    check.succeeds("copying back", run("cp", old, one / "d/mine"))
    with open(old, "rb", buffering=0) as reader:
        for words in ["rename", "/d", "s", "previous"], ["create", "/d", "s"]:
            nameraft("snapshot", *words, "--conf", cluster.conf).must()
        check.that("another snapshot takes the name", old.read_text() == "VERSION 3" and reader.read() == b"version 3")

    names = {f"{number:0200}" for number in range(1500)}
    (one / "many").mkdir()
    cluster.fs("-touchz", *(f"/many/{name}" for name in names)).must()
    check.that("a listing of several pages", sorted(os.listdir(one / "many")) == sorted(names))
    nameraft("quota", "/", "--space", "1g", "--conf", cluster.conf).must()
    check.that("df", os.statvfs(one.path).f_blocks * os.statvfs(one.path).f_frsize == 1 << 30)
    wait_for("the metrics", lambda: one.metric("jfs_mount_errors_total") >= 5 and one.metric("jfs_mount_open_files") == 0)

    with open(one / "d/commit"):
        check.prints("umount of a busy mount", "is in use", nameraft("umount", one.path))
    check.prints("a second mount", "mounted there already", nameraft("mount", one.path, "--conf", cluster.conf))
    check.succeeds("umount", nameraft("umount", one.path))
    check.that("its process ends", one.process.wait() == 0)
    check.prints("umount of another file system", "not mounted", nameraft("umount", "/proc"))
    check.prints("a missing source", "/none is not in the cluster", nameraft("mount", "/none", one.path, "--conf", cluster.conf))
    check.succeeds("as from fstab", run(cluster.bin / "nameraft-mount", "/d", one.path, "-o", f"ro,_netdev,conf={cluster.conf}"))
    check.that("with its options", (one / "mine").read_text() == "version 3" and error_of(os.mkdir, one / "x") == "EROFS")


def test_another_client_interferes(check, cluster, pair, mount, nameraft):
    one, other = pair
    (other / "d").mkdir()
    (other / "d/log").write_text("one")
    with os.scandir(one / "d") as listing:
        with open(other / "d/log", "a") as log:
            log.write(" two")
        (one / "d/log").read_text()
        list(listing)
    check.that("a listing hides no bytes", (one / "d/log").read_text() == "one two")

    with spawn(*java("jfs.hadoop.CommandedWriter", "dfs.replication=1"), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as client:
        for command in "create /wal", "sync /wal 01", "sync /wal 0203":
            print(cluster.masters, command, file=client.stdin, flush=True)
            assert client.stdout.readline().startswith("ok")
        check.that("each open sees what is synced", [(one / "wal").read_bytes() for _ in range(3)] == [b"\1\2\3"] * 3)

    (one / "empty").mkdir()
    (other / "empty").rmdir()
    (other / "empty").write_text("data")
    check.that("rmdir of what is a file now", error_of(os.rmdir, one / "empty") == "ENOTDIR" and (other / "empty").exists())

    fd = os.open(one / "d/log", os.O_WRONLY)
    os.write(fd, b"ONE")
    os.fsync(fd)
    before = (other / "d/log").stat()
    (other / "d/log").write_text("abcdefg")
    os.utime(other / "d/log", ns=(before.st_atime_ns, before.st_mtime_ns))
    os.pwrite(fd, b"B", 1)
    os.fsync(fd)
    check.that("a rewrite with the old length and time", (other / "d/log").read_text() == "aBcdefg")

    os.close(fd)
    # A command of this test would commit a descriptor of its own.
    with spawn("dd", f"of={one / 'lost'}", "bs=4", "status=none", stdin=subprocess.PIPE, stderr=subprocess.DEVNULL) as writer:
        os.write(writer.stdin.fileno(), b"mine")
        wait_for("the write", lambda: (one / "lost").exists() and (one / "lost").stat().st_size == 4)
        nameraft("lease", "recover", "/lost", "--conf", cluster.conf).must()
        (other / "lost").write_text("their contents")
        check.that("an open after a lost lease", (one / "lost").read_text() == "their contents")
        writer.stdin.close()
        check.that("the writer hears of it", writer.wait() != 0)

    below = mount(cluster, source="/d")
    (other / "d").rename(other / "replaced")
    (other / "d").mkdir()
    (below / "new").write_text("new")
    check.that("a mount follows its path", os.listdir(other / "d") == ["new"])


def test_no_error_is_lost(check, cluster, pair, nameraft):
    one, other = pair
    admin = lambda *words: nameraft(*words, "--conf", cluster.conf).must()
    (one / "q").mkdir()
    (one / "q/good").write_text("good")
    admin("quota", "/q", "--space", 100)
    fd = os.open(one / "q/new", WRITE)
    os.write(fd, b"over the quota")
    check.that("fsync, write and close", [error_of(os.fsync, fd), error_of(os.write, fd, b"x"), error_of(os.close, fd)] == ["EDQUOT"] * 3)
    wait_for("the release", lambda: one.metric('jfs_mount_calls_total{call="release"}') == 2)
    check.that("a rename over a good file", error_of(os.rename, one / "q/new", one / "q/good") == "EDQUOT")
    check.that("the good file stays", (other / "q/good").read_text() == "good" and one.metric("jfs_mount_failed_files") == 1)
    check.that("its writer no longer reads the lost bytes", (one / "q/new").read_text() == "")
    admin("quota", "/q", "--space", "1g")
    (one / "q/new").write_text("fits")
    check.that("it can be written again", (other / "q/new").read_text() == "fits")

    large = os.urandom(41 * MIB)
    (one / "large").write_bytes(large)
    fd = os.open(one / "large", os.O_WRONLY)
    check.that("a full spool", [error_of(os.write, fd, b"x"), error_of(os.close, fd)] == ["ENOSPC"] * 2)
    check.that("the file is unchanged", (other / "large").read_bytes() == large)
    check.that("a link to a large file", error_of(os.link, other / "large", other / "link") == "EPERM")

    # Prepared now, because starting a process would commit.
    with spawn("sh", "-c", f"read _ && nameraft lease recover /q/good --conf {cluster.conf}", stdin=subprocess.PIPE) as thief:
        fd = os.open(one / "q/good", os.O_WRONLY)
        os.write(fd, b"G")
        thief.communicate(b"\n")
    with open(other / "q/good", "a") as theirs:
        theirs.write(" and theirs")
    check.that("a lost lease", error_of(os.close, fd) == "EIO" and (other / "q/good").read_text() == "good and theirs")

    fd = os.open(one / "q/new", os.O_WRONLY)
    with open(other / "q/new", "a") as theirs:
        theirs.write(" and theirs")
    check.that("a write at an outdated end", [error_of(os.pwrite, fd, b"x", 4), error_of(os.close, fd)] == ["ESTALE"] * 2)
    fd = os.open(one / "gone", WRITE)
    os.write(fd, b"x")
    os.unlink(other / "gone")
    check.that("a file that another client has deleted", error_of(os.close, fd) == "ESTALE")
    admin("safemode", "enter")
    check.that("safe mode", error_of(os.mkdir, one / "d") == "EROFS")
    for text in "DiskSpace quota of /q is exceeded", "exceeds --spool-limit", "not open for writing", "has changed the length", "safe mode":
        check.prints("the log", text, one.log.read_text())
    check.that("no hidden file is left", ".nameraft" not in cluster.fs("-ls", "-R", "/").must())


def test_a_tree_comes_back_after_rm(check, cluster, mount, nameraft):
    top = mount(cluster.start(data_servers=1, masters=1, flags=["--mirror-dir"]))
    run("cp", "-r", ROOT / "examples", top / "tree").must()
    before = cluster.fs("-ls", "-R", "/tree").must()
    run("rm", "-r", top / "tree").must()
    check.prints("restore", "deleted entry by entry", nameraft("restore", "/tree", "--conf", cluster.conf))
    check.that("its names and times", cluster.fs("-ls", "-R", "/tree").must() == before)
    wait_for("its bytes", lambda: run("diff", "-r", ROOT / "examples", top / "tree"))


def test_an_idle_append_outlasts_a_rolling_restart(check, cluster, mount):
    cluster.start(data_servers=2, masters=1)
    file = mount(cluster) / "log"
    file.write_bytes(b"closed")
    with spawn("dd", f"of={file}", "oflag=append", "conv=notrunc", "bs=1", "status=none", stdin=subprocess.PIPE, bufsize=0) as writer:
        writer.stdin.write(b"+")
        wait_for("the lease", lambda: file.stat().st_size == 7)
        for number in 1, 2:
            cluster.terminate(f"data-{number}")
            cluster("start")
        check.prints("another client's read", "closed", cluster.fs("-cat", "/log"))
        writer.stdin.close()
        check.that("the append", writer.wait() == 0 and cluster.fs("-cat", "/log").stdout == b"closed+")


def test_another_cluster_takes_the_address(check, cluster, mount, nameraft, work):
    """It hands out the same inode ids."""
    top = mount(cluster.start(data_servers=1, masters=1))
    (top / "mine").write_text("mine")
    with open(top / "mine", "r+b", buffering=0) as old:
        cluster("kill-all")
        cluster("wipe")
        run("find", cluster.directory / "blocks", "-mindepth", 1, "-delete").must()
        cluster("start")
        cluster.fs("-put", ROOT / "LICENSE", "/theirs").must()
        check.that("an old descriptor", error_of(os.ftruncate, old.fileno(), 0) == "ESTALE")
        check.that("a name", error_of(os.unlink, top / "theirs") == "ESTALE")
        error_of(old.close)
    check.that("the other cluster's file", cluster.fs("-cat", "/theirs").stdout == (ROOT / "LICENSE").read_bytes())


def test_a_drain_under_an_idle_stream(check, cluster, mount, nameraft):
    cluster.start("dfs.replication=2", data_servers=3)
    data = os.urandom(12 * MIB)
    # dd holds the descriptor, so that the commands of this test do not commit it.
    with spawn("dd", f"of={mount(cluster) / 'stream'}", "bs=1M", "status=none", stdin=subprocess.PIPE) as writer:
        for number in 2, 3:
            cluster("kill-data", number)
        writer.stdin.write(data[:10 * MIB])
        wait_for("a pipeline of one server", lambda: cluster.data_metric("jfs_data_written_bytes") > 0)
        cluster("start")
        check.prints("its drain", "safe to stop", nameraft("drain", f"127.0.0.1:{cluster.data_port(1)}", "--conf", cluster.conf))
        cluster("kill-data", 1)
        writer.stdin.write(data[10 * MIB:])
        writer.stdin.close()
        check.that("the stream", writer.wait() == 0 and cluster.fs("-cat", "/stream").stdout == data)


def test_faults(check, cluster, mount):
    cluster.start("dfs.blocksize=4m", data_servers=3)
    one, impatient = mount(cluster), mount(cluster, "--timeout", 3)
    data = os.urandom(24 * MIB)
    (one / "old").write_bytes(data)
    with concurrent.futures.ThreadPoolExecutor() as threads:
        # dd holds the descriptor, so that the commands of this test do not commit it.
        with spawn("dd", f"of={one / 'stream'}", "bs=1M", "status=none", stdin=subprocess.PIPE) as writer:
            sent = 0
            for at, fault in (10, ["kill-leader"]), (14, ["kill-data", 1]), (18, ["start"]), (22, ["kill-data", 2]), (24, ["start"]):
                writer.stdin.write(data[sent * MIB:at * MIB])
                sent = at
                read = threads.submit(run, "dd", f"if={one / 'old'}", "iflag=direct", "bs=1M")
                cluster(*fault)
                check.that(f"a read during {fault[0]}", read.result().stdout == data)
            writer.stdin.close()
            check.that("a stream through all that", writer.wait() == 0 and cluster.fs("-cat", "/stream").stdout == data)

    with frozen(*(master.pid for master in cluster.files.masters())):
        began = time.monotonic()
        check.that("frozen masters", error_of(os.stat, impatient / "x") == "ETIMEDOUT" and time.monotonic() - began < 30)
        with spawn("python3", "-c", "import os; print(flush=True); os.stat(input())", stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                   stderr=subprocess.PIPE, preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL)) as waiting:
            waiting.stdout.readline()
            waiting.stdin.write(bytes(one / "x") + b"\n")
            waiting.stdin.flush()
            # If its call begins later, the signal ends it all the same.
            time.sleep(1)
            waiting.send_signal(signal.SIGINT)
            check.that("Ctrl-C", b"KeyboardInterrupt" in waiting.communicate(timeout=30)[1])
        with spawn("stat", one / "a") as first, spawn("stat", one / "b") as second:
            wait_for("two lookups in one directory at once", lambda: all(
                Path(f"/proc/{stat.pid}/wchan").read_text().startswith("request_wait_answer") for stat in (first, second)), 30)

    servers = [cluster.files.daemon(f"data-{number}", []).pid for number in (1, 2, 3)]
    fd = os.open(impatient / "broken", WRITE)
    with frozen(*servers):
        check.that("frozen data servers", error_of(os.write, fd, data) or error_of(os.write, fd, data))
    check.that("a write that has timed out sticks", error_of(os.close, fd) and error_of(os.rename, impatient / "broken", impatient / "old"))

    staged, streamed = os.open(one / "old", os.O_WRONLY), os.open(one / "log", WRITE)
    os.write(staged, b"never committed")
    os.write(streamed, data[:1000])
    os.fsync(streamed)
    os.write(streamed, data[1000:10 * MIB])
    one.kill()
    check.that("a dead mount", [error_of(os.close, fd) for fd in (staged, streamed)] == ["ENOTCONN"] * 2)
    cluster.fs("-touch", "-t", "20200101:000000", "/.nameraft-mount-dead").must()
    one.start()
    check.that("its lease stays for a minute", error_of(os.truncate, one / "old", 1) == "EBUSY")
    check.that("the old contents", (one / "old").read_bytes() == data)
    log = (one / "log").read_bytes()
    check.that("a prefix of the stream", len(log) >= 1000 and data.startswith(log))
    check.that("its hidden file", ".nameraft" not in str(os.listdir(one.path)) and ".nameraft" not in cluster.fs("-ls", "/").must())


def as_user(name, script):
    return run("sh", "-c", script, user=name, group=pwd.getpwnam(name).pw_gid, extra_groups=[], cwd="/")


@pytest.mark.parametrize("secure", [False, True], ids=["simple", "kerberos"])
def test_several_users(check, request, cluster, mount, work, secure):
    """Every Linux has the accounts daemon and bin."""
    work.chmod(0o755)
    if secure:
        kdc = request.getfixturevalue("kdc")
        kdc.secure(cluster, "hadoop.proxyuser.yarn.users=daemon,bin,root", "hadoop.proxyuser.yarn.hosts=*", data_servers=1)
        login = ["--keytab", kdc.directory / "yarn.keytab", "--principal", "yarn@JFS.TEST"]
        top = mount(cluster, "--multi-user", *login, env=kdc.ticket("nobody")).path
    else:
        cluster.start(data_servers=1, masters=1)
        top = mount(cluster, "--multi-user").path
    cluster.fs("-mkdir", "/pub").must()
    cluster.fs("-chmod", "1777", "/pub").must()
    cluster.fs("-chown", "hive", "/pub").must()
    check.succeeds("a user's files", as_user("daemon", f"""set -e; cd {top}/pub; mkdir -m 700 home; echo secret > home/f; echo own > own; chmod 600 own
        echo shared > shared; cat own home/f; ls -l home; umask 222; (/bin/echo a; /bin/echo b) > frozen; touch -d 2020-02-02 frozen"""))
    check.prints("their owner", "-r--r--r--   3 daemon supergroup          4 2020-02-02", cluster.fs("-ls", "/pub/frozen"))
    check.that("as stat shows it", as_user("bin", f"stat -c %U {top}/pub/own; cat {top}/pub/shared").out == "daemon\nshared\n")
    # The kernel has all of these in its caches.
    with spawn("sh", "-c", f"exec 3< {top}/pub/own 4< {top}/pub/home/f; cat <&3; read _", user="daemon", cwd=top / "pub",
               stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        holder.stdout.readline()
        for user in "bin", "root":
            for command in "cat own", "cat home/f", "stat home/f", "ls home", "cd home", "echo x >> shared", "ln own stolen", "touch shared":
                check.prints(f"{user}: {command}", "denied" if command != "cd home" else "can't cd", as_user(user, f"cd {top}/pub && {command}"))
            for command in "rm -f own", "mv own mine", f"touch {user} && mv -f {user} own", "chmod 777 own", f"chown {user} own":
                check.prints(f"{user}: {command}", "not permitted", as_user(user, f"cd {top}/pub && {command}"))
    with spawn("sh", "-c", f"exec dd of={top}/pub/shared conv=notrunc bs=1 status=none", user="daemon", stdin=subprocess.PIPE) as writer:
        writer.stdin.write(b"S")
        writer.stdin.flush()
        wait_for("its write", lambda: as_user("daemon", f"cat {top}/pub/shared").out == "Shared\n")
        check.that("a refused rename commits nothing", not as_user("bin", f"mv {top}/pub/shared {top}/pub/x").ok and
                   cluster.fs("-cat", "/pub/shared").out == "shared\n")
        as_user("bin", f"ln {top}/pub/shared {top}/pub/y; sync {top}/pub/shared")
        check.that("nor do another user's link and fsync", cluster.fs("-cat", "/pub/shared").out == "shared\n")
        writer.communicate()
    if not secure:
        return
    check.prints("a user for whom it may not act", "denied", as_user("nobody", f"ls {top}/pub"))
    own = mount(cluster, env=kdc.ticket("alice"))
    (own / "pub/alice").write_text("with a ticket")
    run("kdestroy", env=kdc.ticket("alice")).must()
    for master in cluster.files.masters():
        master.kill()
    cluster("start")
    wait_for("the master", lambda: cluster.fs("-ls", "/").ok)
    check.that("without a ticket", error_of(os.mkdir, own / "pub/d") == "EACCES")
    check.prints("the log", "kinit", own.log.read_text())
    check.succeeds("the keytab needs no kinit", as_user("daemon", f"cat {top}/pub/own"))
    run("kinit", "-kt", kdc.directory / "alice.keytab", "alice", env=kdc.ticket("alice")).must()
    check.that("with a new one", error_of(os.mkdir, own / "pub/d") is None)
