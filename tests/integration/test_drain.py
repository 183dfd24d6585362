"""Planned work on data servers, and their failed disks, as in docs/operating/maintenance.md.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import contextlib
import json
import os
import shutil
import socket
import threading
from concurrent.futures import ThreadPoolExecutor, wait
from subprocess import PIPE

import pytest
from harness import DFSADMIN, SUPERUSER, frozen, java, random_file, read_metric, run, spawn, wait_for


@contextlib.contextmanager
def open_logs(check, work, cluster):
    """Yields a function that makes all writers flush."""
    with open(work / "writers.log", "w") as log, spawn(*java("jfs.hadoop.OpenLogs", cluster.masters, "/logs"),
                                                       stdin=PIPE, stdout=PIPE, stderr=log, text=True) as writers:
        def flush():
            print(file=writers.stdin, flush=True)
            assert writers.stdout.readline() == "ok\n", "a writer has failed"

        flush()
        yield flush
        writers.stdin.close()
        check.that("no writer fails, and all bytes are there", writers.wait(300) == 0)


@pytest.fixture
def ask(request, cluster):
    """ask(COMMAND) returns the line with which a stock client answers; see CommandedWriter.java."""
    with spawn(*java("jfs.hadoop.CommandedWriter", getattr(request, "param", "dfs.checksum.type=CRC32")), stdin=PIPE, stdout=PIPE, text=True) as client:
        def answer(command):
            print(cluster.masters, command, file=client.stdin, flush=True)
            return client.stdout.readline()

        yield answer


@pytest.fixture
def tell(ask):
    """tell(COMMAND) insists on an outcome, and returns the rest of the answer."""
    def answer(command, outcome="ok"):
        line = ask(command)
        assert line.startswith(f"{outcome} "), line
        return line.removeprefix(outcome).strip()

    return answer


def describe(cluster, number):
    servers = json.loads(cluster.jfs("-report", "--json").out)["data_servers"]
    return next((one for one in servers if one["alive"] and one["address"].endswith(f":{cluster.data_port(number)}")), None)


def restart(cluster, number, replace=False):
    cluster.terminate(f"data-{number}")
    if replace:
        shutil.rmtree(cluster.directory / f"data-{number}")
        (cluster.directory / f"data-{number}").mkdir()
    cluster("start")


def drain(cluster, number, *flags):
    return run(cluster.bin / "jindo", "drain", f"127.0.0.1:{cluster.data_port(number)}", *flags, "--conf", cluster.conf, timeout=200)


def dfsadmin(cluster, *words, **options):
    return run(*java(DFSADMIN, "-fs", f"hdfs://{cluster.masters}", *words), **options)


def recover_lease(tell):
    tell("recover /wal")
    wait_for("the recovery of the lease", lambda: tell("closed /wal") == "true")


def test_three_servers_are_restarted_and_replaced_under_writers(check, work, cluster):
    cluster.start(masters=1, data_servers=3)
    with open_logs(check, work, cluster):
        for turn in range(6):
            restart(cluster, turn % 3 + 1, replace=turn >= 3)


def test_idle_appenders_outlast_a_restart_of_their_pipelines(check, cluster, tell):
    """Java connects only with its first packet, so the data servers have never heard of these."""
    cluster.start(masters=1, data_servers=1)
    for path in "/log", "/wal":
        for command in f"create {path}", f"write {path} aa", f"close {path}", f"append {path}":
            tell(command)
    restart(cluster, 1)
    check.that("a reader gets the file", tell("read /log") == "aa")
    tell("sync /log bb")
    check.that("and what the appender flushes then", tell("read /log") == "aabb")
    tell("close /log")
    tell("die /")
    recover_lease(tell)
    check.that("the recovery of the other is not forced", tell("read /wal") == "aa" and "forced" not in cluster.fs("-fsck", "/").text)


@pytest.mark.parametrize("successor", ["idle", "synced elsewhere"])
def test_a_fenced_stream_cannot_take_over_from_another_of_its_client(check, cluster, tell, successor):
    cluster.start(masters=1, data_servers=2)
    cluster.terminate("data-2")
    for command in "create /wal", "write /wal aa", "close /wal", "append /wal", "move-stream /wal /fenced":
        tell(command)
    recover_lease(tell)
    cluster("start")
    if successor == "idle":
        tell("append /wal")
    else:
        cluster.terminate("data-1")
        # The first sync sets the pipeline up, so the masters' length stays behind after the second.
        for command in "append /wal", "hsync /wal", "sync /wal bb":
            tell(command)
        cluster("start")
    tell("sync /fenced ffff", "error")
    tell("sync /wal cc")
    tell("close /wal")
    check.that("the file has the successor's bytes", tell("read /wal") == ("aacc" if successor == "idle" else "aabbcc"))


@pytest.mark.parametrize("meanwhile", ["nothing", "append", "safe-mode"])
def test_a_server_that_has_missed_a_recovery_fails_its_writer(check, cluster, ask, tell, meanwhile):
    cluster.start("namespace.data-server.gone-seconds=10", masters=1, data_servers=2)
    cluster.terminate("data-2")
    for command in "create /wal", "write /wal aa", "close /wal", "append /wal", "sync /wal bb", "move-stream /wal /fenced":
        tell(command)
    cluster("start")
    with frozen(cluster.files.daemon("data-1", []).pid):
        recover_lease(tell)
        if meanwhile == "append":
            tell("append /wal")
        if meanwhile == "safe-mode":
            dfsadmin(cluster, "-safemode", "enter").must()
    if meanwhile == "safe-mode":
        log = cluster.directory / "log/data-1.log"
        wait_for("a check in safe mode", lambda: "cannot check the leases of writers" in log.read_text())
        dfsadmin(cluster, "-safemode", "leave").must()
    wait_for("a sync to fail", lambda: ask("sync /fenced cc").startswith("error "), 60)
    check.that("the file has its stored bytes", tell("read /wal") == "aa")


@pytest.mark.parametrize("ask", ["dfs.client.block.write.locateFollowingBlock.retries=5"], indirect=True)
def test_writers_wait_for_silent_servers(check, cluster, tell):
    """As with HDFS, whose NameNode hands out a silent DataNode for ten minutes."""
    cluster.start(masters=1, data_servers=3)
    for command in "create /wal", "write /wal aa", "close /wal", "create /new":
        tell(command)
    for numbers, commands in ((1,), ("append /wal", "sync /wal bb", "close /wal")), ((1, 2, 3), ("sync /new cc", "close /new")):
        servers = [cluster.files.daemon(f"data-{number}", []).pid for number in numbers]
        with ThreadPoolExecutor() as pool:
            with frozen(*servers):
                wait_for("the masters to miss them", lambda: not any(describe(cluster, number) for number in numbers))
                written = pool.submit(lambda: [tell(command) for command in commands])
                check.that("the writer waits", not wait([written], 3).done)
            written.result()
    check.that("the files have their bytes", (tell("read /wal"), tell("read /new")) == ("aabb", "cc"))


def test_a_rollback_does_not_hide_what_an_appender_has_synced(check, work, cluster, tell):
    cluster.start(masters=1, data_servers=1, data_settings=["storage.gc.interval-seconds=1"])
    for command in "create /wal", "write /wal aa", "close /wal", "append /wal":
        tell(command)
    disk = cluster.directory / "master-1"
    cluster("kill", 1)
    shutil.copytree(disk, work / "copy", ignore=shutil.ignore_patterns("PLACE"))
    cluster("start")
    tell("sync /wal bb")
    cluster.wait_for_position_marker()
    cluster("kill", 1)
    shutil.rmtree(disk)
    shutil.copytree(work / "copy", disk)
    cluster.files.masters()[0].start()
    wait_for("safe mode", lambda: "were rolled back" in (cluster.directory / "log/master-1.log").read_text())
    check.that("a reader gets the synced byte", tell("read /wal") == "aabb")
    cluster("kill-data", 1)
    cluster("start")
    check.that("or an error, once the server has restarted", not cluster.fs("-cat", "/wal").ok)


@pytest.mark.parametrize("flushed", [b"", b"bb"])
def test_the_shell_appends_across_a_restart(check, cluster, tell, flushed):
    cluster.start(masters=1, data_servers=2)
    for command in "create /log", "write /log 6161", "close /log":
        tell(command)
    with spawn(*cluster.fs_command("-appendToFile", "-", "/log"), stdin=PIPE) as appender:
        appender.stdin.write(flushed)
        appender.stdin.flush()
        wait_for("the append", lambda: tell("closed /log") == "false" and cluster.fs("-cat", "/log").stdout == b"aa" + flushed)
        for number in 1, 2:
            restart(cluster, number)
        check.that("a reader gets the file", cluster.fs("-cat", "/log").stdout == b"aa" + flushed)
        appender.communicate(b"cc")
    check.that("the append succeeds", appender.returncode == 0 and cluster.fs("-cat", "/log").stdout == b"aa" + flushed + b"cc")


def test_a_reader_waits_for_the_servers_of_a_restarted_master(check, cluster, tell):
    cluster.start(masters=1, data_servers=1)
    tell("create /wal")
    tell("sync /wal aa")
    port = cluster.files.setting("namespace.http.port")
    with ThreadPoolExecutor() as pool, frozen(cluster.files.daemon("data-1", []).pid):
        cluster("kill", 1)
        cluster.files.masters()[0].start()
        read = pool.submit(tell, "read /wal")
        wait_for("a refusal", lambda: sum(read_metric(port, r'jfs_method_errors\S*"getBlockLocations"')))
    check.that("the open file", read.result() == "aa")


@pytest.mark.parametrize("end", ["close /wal", "die /"])
def test_going_back_to_before_a_forced_recovery(check, cluster, tell, end):
    cluster.start("namespace.mirror.seal-after-ms=1000", masters=1, data_servers=1, flags=["--mirror-dir"])
    stored, lost, later = (os.urandom(700).hex() for _ in range(3))
    for command in "create /wal", f"sync /wal {stored}", "close /wal", "append /wal", f"sync /wal {lost}", "die /":
        tell(command)
    cluster.wait_for_synced(120)
    position = cluster.leader()["position"]
    cluster("kill-data", 1)
    for replica in list((cluster.directory / "data-1").rglob("*.data")):
        replica.unlink()
        replica.with_suffix(".sums").unlink()
    cluster("start")
    recover_lease(tell)
    for command in "append /wal", f"sync /wal {later}", end:
        tell(command)
    assert tell("read /wal") == stored + later

    cluster("kill-all")
    run(cluster.bin / "jindo", "master", "reset", "--force", "--conf", cluster.conf).must()
    cluster("change", "namespace.backend.rocksdb.recovery.mode=true", f"namespace.mirror.recover-at={position}")
    cluster.recover(120)
    cluster.end_recovery()
    recover_lease(tell)
    check.that("no later bytes take the place of the lost ones", tell("read /wal") == stored)
    check.prints("fsck names the file", "closed by a forced recovery", cluster.fs("-fsck", "/").text)


def test_restoring_a_backup_from_before_a_truncation(check, work, cluster, tell):
    # The last recovery has to wait for the data server whose disk is wiped.
    cluster.start("namespace.gc.delay-seconds=1", "namespace.data-server.gone-seconds=30", masters=1, data_servers=1,
                  data_settings=["storage.gc.interval-seconds=1"])
    nameraft = lambda *words: run(cluster.bin / "jindo", *words, "--conf", cluster.conf).must()
    objects = lambda: {one for one in (cluster.directory / "blocks").glob("*/??/*_*") if not one.name.endswith("_cut")}
    synced, later = (os.urandom(700).hex() for _ in range(2))
    for command in "create /wal", f"sync /wal {synced}":
        tell(command)
    nameraft("backup", work / "backup")
    tell("die /")
    # The hold covers the stamps that the server has reserved so far.
    cluster("kill-data", 1)
    cluster("start")
    recover_lease(tell)
    truncated = objects()
    cluster.fs("-truncate", 100, "/wal").must()
    for command in "append /wal", f"sync /wal {later}", "close /wal":
        tell(command)
    wait_for("garbage collection", lambda: not truncated & objects())

    cluster("kill-all")
    cluster("wipe")
    nameraft("recover", "--from", work / "backup")
    cluster("start")
    recover_lease(tell)
    check.that("no later bytes take the place of the truncated ones", synced.startswith(tell("read /wal")))


def test_the_block_of_a_dead_writer_outlives_all_servers(check, cluster, tell):
    cluster.start(masters=1, data_servers=3)
    synced = os.urandom(3000).hex()
    for command in "create /wal", f"sync /wal {synced}", "die /":
        tell(command)
    for number in 1, 2, 3:
        restart(cluster, number, replace=True)
    check.that("the open file can be read", tell("read /wal") == synced)
    tell("recover /wal")
    check.that("it is closed at once, with all bytes", tell("closed /wal") == "true" and tell("read /wal") == synced)
    check.succeeds("the recovery was not forced", cluster.fs("-fsck", "/"))
    cluster.fs("-appendToFile", __file__, "/wal").must()
    check.prints("it keeps its checksum type", "512CRC32\t", cluster.fs("-checksum", "/wal"))
    jmx = f"http://127.0.0.1:{cluster.files.setting('namespace.http.port')}/jmx?get=Hadoop:name=FSNamesystem,*::BlocksTotal"
    wait_for("the count of blocks", lambda: '"BlocksTotal": 1,' in run("curl", "-s", "--noproxy", "*", jmx).out)


def test_drain_and_dfsadmin(check, work, cluster):
    excluded = work / "excluded"
    excluded.touch()
    cluster.start(f"dfs.hosts.exclude={excluded}", masters=1, data_servers=4)
    ipc = f"127.0.0.1:{cluster.data_port(3, 'ipc')}"
    with open_logs(check, work, cluster) as flush:
        check.prints("drain", "safe to stop", drain(cluster, 1))
        flush()
        check.that("it has no writers", describe(cluster, 1)["written_blocks"] == 0)
        check.succeeds("cancel", drain(cluster, 1, "--cancel"))

        excluded.write_text(f"# retired\n127.0.0.1:{cluster.data_port(2)}\n")
        dfsadmin(cluster, "-refreshNodes").must()
        wait_for("the excluded server", lambda: describe(cluster, 2)["admin_state"] == "drained", pause=1)
        restart(cluster, 2)
        flush()
        wait_for("the restarted server", lambda: describe(cluster, 2)["admin_state"] == "drained", pause=1)
        check.prints("dfsadmin -report", "Decommission Status : Decommissioned", dfsadmin(cluster, "-report"))
        check.prints("the file wins", "dfs.hosts.exclude", drain(cluster, 2, "--cancel"))
        cluster.remove("dfs.hosts.exclude")
        cluster.append("master-*", "namespace.rpc.threads=1")
        dfsadmin(cluster, "-reconfig", "namenode", cluster.masters, "start").must()
        status = dfsadmin(cluster, "-reconfig", "namenode", cluster.masters, "status")
        check.prints("-reconfig", "SUCCESS: Changed property dfs.hosts.exclude", status)
        check.prints("-reconfig", "needs a restart", status)
        wait_for("its return", lambda: describe(cluster, 2)["admin_state"] == "in service")

        check.prints("-getVolumeReport", str(cluster.directory / "data-3"), dfsadmin(cluster, "-getVolumeReport", ipc))
        check.prints("only for superusers", "Superuser privilege", dfsadmin(cluster, "-shutdownDatanode", ipc, env={"HADOOP_USER_NAME": "bob"}))
        dfsadmin(cluster, "-evictWriters", ipc).must()
        wait_for("the eviction", lambda: cluster.data_metric("jfs_data_writes_failed", 3) > 0)
        flush()
        dfsadmin(cluster, "-shutdownDatanode", ipc, "upgrade").must()
        wait_for("its end", lambda: describe(cluster, 3) is None)


def test_a_server_does_without_any_one_disk(check, work, cluster, tell):
    first, second = work / "first", work / "second"
    first.mkdir()
    second.mkdir()
    cluster.start(masters=1, data_servers=1, data_settings=[f"storage.temp-data-dirs={first},{second}"])
    identity = describe(cluster, 1)["id"]
    for command in "create /a", "sync /a 01", "create /b", "sync /b 02", "die /":
        tell(command)
    cluster("kill-data", 1)
    first.rename(work / "unplugged")
    cluster("start")
    check.that("it keeps its id", describe(cluster, 1)["id"] == identity)
    check.prints("the report names the disk", f"failed disk {first}", cluster.jfs("-report"))
    file = random_file(work / "file", 1000)
    check.that("writes go on", all(cluster.fs("-appendToFile", file, "/file").ok for _ in range(4)))

    closed = lambda: [tell(f"closed {path}") for path in ("/a", "/b")].count("true")
    tell("recover /a")
    tell("recover /b")
    wait_for("the file on the other disk", closed)
    (work / "unplugged").rename(first)
    wait_for("both files", lambda: closed() == 2)
    check.that("the recovery has waited for the disk", tell("read /a") + tell("read /b") == "0102")
    wait_for("the disk's return", lambda: not describe(cluster, 1)["problem"])


def test_a_replica_outlives_the_exchange_of_its_disk(check, work, cluster, tell):
    cluster.start(masters=1, data_servers=1)
    for command in "create /wal", "sync /wal 0102", "die /":
        tell(command)
    (cluster.directory / "data-1").rename(work / "unplugged")
    (cluster.directory / "data-1").mkdir()
    wait_for("the new disk", (cluster.directory / "data-1/server-id").exists)
    tell("recover /wal")
    wait_for("the recovery", lambda: tell("closed /wal") == "true")
    check.that("the synced bytes are there", tell("read /wal") == "0102")


def test_a_drain_waits_in_safe_mode(check, cluster, tell):
    cluster.start(masters=1, data_servers=4)
    tell("create /wal")
    tell("sync /wal 01")
    busy = wait_for("the pipeline", lambda: [one for one in range(1, 5) if describe(cluster, one)["written_blocks"]])[0]
    dfsadmin(cluster, "-safemode", "enter").must()
    with spawn(cluster.bin / "jindo", "drain", f"127.0.0.1:{cluster.data_port(busy)}", "--conf", cluster.conf):
        wait_for("the reason", lambda: "its writer cannot move" in cluster.jfs("-report").out, pause=1)
    tell("sync /wal 02")
    check.that("the writer goes on", tell("read /wal") == "0102")


def test_a_drain_does_not_wait_for_the_writer_of_a_deleted_file(check, cluster, tell):
    cluster.start(masters=1, data_servers=2)
    for command in "create /wal", f"sync /wal {os.urandom(100).hex()}":
        tell(command)
    cluster.fs("-rm", "-skipTrash", "/wal").must()
    check.prints("the drain", "safe to stop", drain(cluster, 1))


def test_a_new_server_does_not_repeat_the_scrub(check, work, cluster):
    cluster.start(masters=1, data_servers=1, data_settings=["storage.scrub.period=1s"])
    cluster.fs("-put", random_file(work / "file", 1000), "/file").must()
    wait_for("a pass", lambda: cluster.data_metric("jfs_data_objects_checked") > 1)
    conf = cluster.configurations("data-1")[0]
    conf.write_text(conf.read_text().replace("period=1s", "period=1d"))
    restart(cluster, 1, replace=True)
    # Garbage collection starts after the scrub has looked at its schedule.
    markers = lambda: set(cluster.directory.glob("blocks/**/position/*"))
    before = markers()
    wait_for("a round of maintenance", lambda: markers() - before)
    check.that("not even the scan for missing objects", (cluster.directory / "log/data-1.log").read_text().count("finished the scan") == 1)


def test_an_open_file_hides_nothing_from_the_scrub(work, cluster, tell):
    cluster.start(masters=1, data_servers=1, data_settings=["storage.scrub.period=1s"])
    cluster.fs("-put", random_file(work / "file", 1000), "/file").must()
    tell("create /wal")
    tell("sync /wal 01")
    passes = lambda: (cluster.directory / "log/data-1.log").read_text().count("finished a pass")
    checked, before = cluster.data_metric("jfs_data_objects_checked"), passes()
    wait_for("three passes", lambda: passes() >= before + 3)
    wait_for("checks of the closed file", lambda: cluster.data_metric("jfs_data_objects_checked") >= checked + 2)


@pytest.mark.parametrize("ask", ["dfs.replication=2"], indirect=True)
def test_a_drain_keeps_the_last_replica_of_an_idle_writer(check, cluster, tell):
    cluster.start(masters=1, data_servers=3)
    cluster.terminate("data-3")  # so that every pipeline has the other two
    paths = [f"/wal-{number}" for number in range(40)]
    for path in paths:
        tell(f"create {path}")
        tell(f"sync {path} 01")
    cluster("start")
    cluster("kill-data", 2)
    with spawn(cluster.bin / "jindo", "drain", f"127.0.0.1:{cluster.data_port(1)}", "--conf", cluster.conf):
        wait_for("a writer that has to stay", lambda: any(why in cluster.jfs("-report").out for why in ("no other replica", "can replace")), pause=1)
        for path in paths:
            tell(f"close {path}")
    check.that("no writer fails", all(tell(f"read {path}") == "01" for path in paths))


def test_a_writer_leaves_a_disk_that_is_gone(check, work, cluster, tell):
    disks = [work / "first", work / "second"]
    for disk in disks:
        disk.mkdir()
    cluster.start(masters=1, data_servers=1, data_settings=["storage.temp-data-dirs={},{}".format(*disks)])
    for command in "create /a", "sync /a 01", "create /b", "sync /b 01":
        tell(command)
    disks[0].rename(work / "unplugged")
    wait_for("the failure", lambda: describe(cluster, 1)["problem"])
    for command in "sync /a 02", "sync /b 02", "die /":
        tell(command)
    cluster("kill-data", 1)
    disks[0].mkdir()
    cluster("start")
    for path in "/a", "/b":
        tell(f"recover {path}")
        wait_for("the recovery", lambda: tell(f"closed {path}") == "true")
        check.that(f"{path} has all synced bytes", tell(f"read {path}") == "0102")


def test_a_local_writer_outlives_two_drains_in_a_row(check, cluster, tell):
    cluster.start(masters=1, data_servers=5)
    tell("create /wal")
    tell("sync /wal 01")
    pipeline = lambda: [one for one in range(1, 6) if describe(cluster, one)["written_blocks"]]
    wait_for("the pipeline", lambda: len(pipeline()) == 3)
    for number in pipeline()[:2]:
        drain(cluster, number).must()
        cluster("kill-data", number)
    tell("sync /wal 02")
    check.that("the writer goes on", tell("read /wal") == "0102")


@contextlib.contextmanager
def begun_upload(cluster):
    """Yields the socket of a WebHDFS upload to the first server, which still lacks its two bytes."""
    with socket.create_connection(("127.0.0.1", cluster.data_port(1, "http"))) as client:
        client.sendall(f"PUT /webhdfs/v1/file?op=CREATE&user.name={SUPERUSER} HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n".encode())
        wait_for("the file", lambda: cluster.fs("-test", "-e", "/file").ok)
        yield client


def test_a_drain_waits_for_a_webhdfs_upload(check, cluster):
    cluster.start("dfs.webhdfs.enabled=true", masters=1, data_servers=2)
    with begun_upload(cluster) as client:
        with spawn(cluster.bin / "jindo", "drain", f"127.0.0.1:{cluster.data_port(1)}", "--conf", cluster.conf) as command:
            wait_for("the reason", lambda: "WebHDFS clients" in cluster.jfs("-report").out, pause=1)
            client.sendall(b"ab")
            check.prints("the upload", "201 Created", client.recv(100).decode())
            check.that("the drain ends", command.wait(100) == 0)


def test_a_cluster_with_full_disks_is_not_ready(check, cluster):
    cluster.start(masters=1, data_servers=1)
    cluster.terminate("data-1")
    with spawn(cluster.bin / "storaged", "--conf", cluster.configurations("data-1")[0], "--storage.disk.reserve-bytes=1000t"):
        wait_for("the problem", lambda: "full disk" in (describe(cluster, 1) or {}).get("problem", "") and describe(cluster, 1)["ready"])
        check.prints("the report", "Ready: no", cluster.jfs("-report"))


def test_the_only_server_finishes_an_upload_before_it_stops(check, cluster):
    cluster.start("dfs.webhdfs.enabled=true", masters=1, data_servers=1)
    with begun_upload(cluster) as client:
        (stop := threading.Thread(target=cluster.terminate, args=["data-1"])).start()
        wait_for("the signal", lambda: "shutting down" in (cluster.directory / "log/data-1.log").read_text())
        client.sendall(b"ab")
        check.prints("the upload", "201 Created", client.recv(100).decode())
        stop.join()
