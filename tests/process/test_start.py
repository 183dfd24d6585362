"""Starts and restarts of masters. Exit code 1 means that one cannot start, and 2 a wrong configuration."""

import shutil
import signal
import time

import pytest
from harness import run
from masters import UPLOAD, RpcClient, numbered, refusal


def serving(group, path="/before"):
    group.start().mkdirs(path)
    return group


def test_meta_directory_that_is_missing(plain, work):
    log = plain().run_to_exit(1, f"namespace.meta-dir={work}/none")
    assert f"cannot start: NOT_FOUND: namespace.meta-dir {work}/none does not exist: create it, or mount the disk" in log
    assert not (work / "none").exists()


@pytest.mark.parametrize("part, text", [("", "is not a directory."), ("log", "cannot start"), ("state", "cannot start")])
def test_file_instead_of_a_directory(plain, part, text):
    group = serving(plain())
    group.stop()
    shutil.rmtree(place := group.disks[0] / part)
    place.write_text("x")
    assert text in group.run_to_exit(1) and str(place) in group.log()


def test_second_master_on_one_directory(plain):
    first = serving(plain())
    assert "a master already runs on this directory" in plain().run_to_exit(1, f"namespace.meta-dir={first.disks[0]}")
    assert first.exists("/before")


def test_port_that_is_taken(plain):
    port = serving(plain()).ports[0]
    log = plain().run_to_exit(1, f"namespace.rpc.port={port}", f"jfs.namespace.server.rpc-address=127.0.0.1:{port}")
    assert f"127.0.0.1:{port}" in log and "Address already in use" in log


def test_a_crash_leaves_a_stack_trace(plain):
    group = serving(plain())
    group.daemons[0].process.send(signal.SIGSEGV)
    assert group.daemons[0].child.wait() != 0 and "SEGV" in group.log() and "RunProgram" in group.log()
    open(group.daemons[0].log_path, "w").close()  # A sanitizer's report would fail the test.


def test_directory_of_another_node(plain):
    group = serving(plain(3))
    group.kill()
    assert "belongs to node 2, but this is node 1" in group.run_to_exit(1, f"namespace.meta-dir={group.disks[1]}")


def test_directory_of_another_cluster(plain):
    other = serving(plain(3), "/theirs")
    other.kill()
    group = serving(plain(3), "/ours")
    group.stop(2)
    group.start(f"namespace.meta-dir={other.disks[2]}", only=2).wait_for_log("another cluster", 2)
    group.mkdirs("/more")
    assert group.exists("/ours") and not group.exists("/theirs")
    # One master and the wrong one are no majority.
    group.kill(1)
    assert refusal(RpcClient(group.ports, 5).mkdirs, "/none")


def test_another_name_for_the_namespace(plain):
    """A changed name must not lead to an empty tree that takes writes."""
    group = serving(plain())
    group.stop()
    assert "jfs.namespaces names 'prod', but this cluster has 'test'" in group.run_to_exit(1, "jfs.namespaces=prod")
    assert group.start().exists("/before")


def test_wrong_settings(plain, programs):
    group = plain()
    for setting, message in {
        "disk.reserve-bytes=-1": "nameraft-master: command line: namespace.disk.reserve-bytes: '-1' is not a number from 0 to",
        "disk.reserve-bytes=1GX": "'1GX' is not a number from 0 to",
        "disk.reserve-bytes=4194304": "namespace.disk.reserve-bytes: 4194304 does not cover two segments of the log",
        "log.segment-bytes=99999999999999999999": "is not a number from 1048576 to",
        "log.segment-bytes=4194305": "4194305 is not a multiple of 4096",
        "log.writer=fast": "'fast' is none of auto, io_uring and thread",
        "http.port=70000": "'70000' is not a number from 0 to 65535",
        "backend.type=raft": "namespace.backend.raft.initial-conf: is needed",
        "meta-dir=": "--namespace.meta-dir: 1 required TEXT missing",
        "retry-cash.bytes=1": "namespace.retry-cash.bytes",
    }.items():
        assert message in group.run_to_exit(2, f"namespace.{setting}")
    assert "no.such.host.invalid" in group.run_to_exit(1, "namespace.bind-host=no.such.host.invalid")
    result = run(programs / "namespaced", "--conf=/nowhere/namespace.cfg")
    assert result.returncode == 2 and "cannot open the configuration file /nowhere/" in result.text


def test_a_restart_needs_no_copy_of_the_state(plain):
    """The others keep enough of their log for a master that is away for some seconds."""
    small, parent = "namespace.log.segment-bytes=1m", f"/{'a' * 250}" * 31
    group = plain(3).start(small)
    group.mkdirs(parent)
    group.kill(0)
    time.sleep(7)  # The others wait for it for two election timeouts.
    group.mkdirs(*numbered(f"{parent}/", 400))  # Three segments, so the states are flushed meanwhile.
    group.start(small, only=0).wait_for_log("follows master")
    group.kill(1)
    group.mkdirs("/after")
    assert group.exists(f"{parent}/399") and "installing a snapshot" not in group.log()


def test_masters_are_restarted_one_by_one_with_the_new_name(masters):
    group, made = masters(3).start(UPLOAD), []

    def write():
        made.append(f"/d/{len(made)}")
        group.mkdirs(made[-1])

    write()
    group.expect(1, "jfs -renameNamespace test prod --user guest", "Superuser privilege is required")
    group.expect(1, "jfs -renameNamespace none prod", "Cannot rename namespace none to prod: there is no such namespace")
    group.expect(255, "jfs -renameNamespace test")
    group.expect(0, "jfs -renameNamespace test prod", "Namespace test is called prod now", "restart the masters one after the other")
    group.expect(0, "jfs -renameNamespace test prod", "Nothing was changed", "restart")
    leader = group.leader()
    for number in (leader + 1) % 3, (leader + 2) % 3, leader:
        for name in "test", "prod":
            group.stop(number)
            write()
            group.start(UPLOAD, f"jfs.namespaces={name}", only=number).wait_for_success()
            write()
            if name == "test":  # It still leads to the same files.
                group.wait_for_log("jfs.namespaces names 'test', but that namespace is called 'prod' now", number)
    assert group.mirror().exists(*made) and "Namespaces: prod\n" in group.jindo("jfs -report").out
