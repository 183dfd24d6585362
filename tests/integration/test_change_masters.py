"""Adds, removes and replaces masters as docs/operating/changing-masters.md describes.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import os
import re
import shutil
import socket
import subprocess

import pytest
from harness import ROOT, java, read_metric, run, spawn, wait_for
from local_cluster import OtsMock
from master_pool import HOSTS, MasterPool, steady_load
from processes import Daemon

PAGE = (ROOT / "docs/operating/changing-masters.md").read_text()
REMOVED = 3  # exit code of namespaced


@pytest.fixture
def pool(work, programs):
    masters = MasterPool(work, programs)
    yield masters
    masters.kill()


def fetch(pool, name, path):
    return run("curl", "-sSf", "--noproxy", "*", f"http://{HOSTS[name]}:{pool.port + 4}{path}").out


def stock_shell(work, site, *arguments, flags=()):
    (work / "site").mkdir(exist_ok=True)
    (work / "site/core-site.xml").write_text(site)
    return run(*java(*flags, "org.apache.hadoop.fs.FsShell", *arguments, conf=work / "site"))


def with_properties(site, lines):
    properties = "".join("<property><name>{}</name><value>{}</value></property>".format(*line.split("=", 1)) for line in lines)
    return site.replace("</configuration>", f"{properties}</configuration>")


def settings_on_page(key):
    """Returns the lines of the page's code block that sets this key."""
    return next(block for block in PAGE.split("```")[1::2] if f"{key}" in block).split()


def is_synced(pool):
    return re.search(r"^LEADER .*_synced=1", pool.jindo("jfs", "-metaStatus", "-detail").out, re.M)


def test_from_one_master_to_three_others(check, work, pool, superuser):
    (work / "mirror").mkdir()
    pool.settings.append(f"namespace.mirror.uri=file://{work}/mirror")
    pool.form("a")
    pool.start_data_server("a")
    check.prints("a single master is not ready", pool.join_line("a").rpartition(":")[0], pool.jindo("jfs", "-addMaster", pool.peers("bc")))
    written = b""
    upload = pool.command("fs", "-D", "dfs.blocksize=1m", "-put", "-", "/upload", at="a")
    with steady_load(pool) as load, spawn(*upload, stdin=subprocess.PIPE) as put:
        for step, output in pool.walk():
            print(f"{step}: the writer's longest stall was {load.longest_stall()} ms")
            written += (blocks := os.urandom(4 << 20))
            put.stdin.write(blocks)
        for name in "abcde":
            check.that(f"the removed master {name} ends", pool.daemons[name].child.wait(120) == REMOVED)
        load.longest_stall()
        put.stdin.close()
        check.that("a jindo that knew only the first master ends its upload", put.wait(120) == 0)
        complete, summary = load.verify()
        check.that(f"the stock client: {summary}", complete)
    check.that("the upload is complete", pool.jindo("fs", "-cat", "/upload").stdout == written)
    check.succeeds("the command can be repeated", pool.jindo("jfs", *pool.change_arguments("fgh", "abcde")))
    check.that("the status page follows", all((HOSTS[name] in fetch(pool, "f", "/status")) == (name in "fgh") for name in HOSTS))
    wait_for("the mirror", lambda: is_synced(pool), 120)
    check.succeeds("the mirror equals the state", pool.jindo("jfs", "-metaVerify", "--conf", pool.conf(pool.leader())))
    check.succeeds("the states are equal", pool.jindo("jfs", "-stateHash", "--wait", 60))

    pool.kill()
    printed = re.findall(r"^(?:namespace|jfs)\.\S+=\S+$", output, re.M)
    for name in "fgh":
        pool.configure(name, "namespace.backend.type=raft", *printed, pool.join_line(name))
    pool.wipe("h")
    for name in "abfgh":
        pool.start(name)
    pool.wait_until_whole()
    check.that("removed masters end again", all(pool.daemons[name].child.wait(120) == REMOVED for name in "ab"))
    pool.start_data_server("a")
    site = output[output.index("<?xml"):]
    check.reads("after a restart with the printed settings and a lost disk, the data server finds the masters",
                stock_shell(work, site, "-cat", "hdfs://test/upload"), write(work / "upload", written))

    pool.jindo("jfs", "-backup", work / "backup").must()
    for name, task, lost in ("g", ["--rescue"], "fh"), ("f", ["--restore", work / "backup"], "fgh"):
        pool.kill("fgh")
        for each in lost:
            pool.wipe(each)
        for each in "fgh":
            pool.configure(each, *pool.lists("fgh"), "namespace.backend.raft.hostname=@HOST@")
        run(pool.bin / "namespaced", "--conf", pool.conf(name), *task).must()
        for each in "fgh":
            pool.start(each)
        pool.wait_until_whole()
        wait_for("the data server", lambda: pool.jindo("jfs", "-report").out.count("Ready: yes"), 120)
        check.reads(f"{task[0]} forms a new cluster", pool.jindo("fs", "-cat", "/upload"), work / "upload")


def write(path, contents):
    path.write_bytes(contents)
    return path


def test_refusals_abort_and_learners(check, request, work, pool, superuser):
    mock = OtsMock(pool.port + 8)
    (work / "secret").write_text("secret")
    pool.daemons["ots"] = Daemon("ots", mock.command(pool.bin / "ots_mock", work / "ots", work / "secret"), work / "ots.log")
    pool.daemons["ots"].start()
    pool.settings += mock.settings("secret", "raft")
    pool.form("abc")

    def refused(reason, *arguments):
        result = pool.jindo("jfs", *arguments)
        check.that(f"refused: {reason}", result.returncode == 1 and reason in result.text, result)

    refused("first add the line", "-addMaster", pool.peers("d"))
    pool.allow_changes()
    refused("no host name", "-addMaster", "a&b:1")
    refused("other hosts cannot reach", "-addMaster", "192.0.2.1:1")
    refused("twice", "-addMaster", pool.peers("dd"))
    refused("is a master already", "-addMaster", pool.peers("cd"))
    refused("there is no master", "-removeMaster", pool.peers("d"))
    refused("no voting master", "-removeMaster", pool.peers("abc"))
    refused("uperuser", "-removeMaster", pool.peers("c"), "--user", "alice")
    pool.kill("c")
    wait_for("the leader to miss c", lambda: "does not answer" in pool.jindo("jfs", "-listMasters").out, 60)
    refused("majority", "-removeMaster", pool.peers("b"))

    refused("has not ended yet", "-replaceMaster", pool.peers("c"), "--with", pool.peers("h"), "--wait", 1)
    refused("under way", "-addMaster", pool.peers("d"))
    check.succeeds("a change that cannot finish is aborted", pool.jindo("jfs", "-abortMasterChange"))
    pool.start_new("d")
    pool.change("d", "c")
    pool.start("c")
    check.that("a master that was removed while it was down ends", pool.daemons["c"].child.wait(120) == REMOVED)

    pool.start_new("e")
    pool.change("e", "", "--learner")
    wait_for("the learner to hear of the commit", lambda: "OBSERVER" in pool.jindo("jfs", "-metaStatus").out, 60)
    refused("cannot lead", "-transferLeadership", pool.peers("e"))
    pool.change("", leader := pool.leader())
    check.that("a leader that is removed has a successor", pool.leader() not in (leader, "e"))
    pool.jindo("fs", "-mkdir", "/a").must()
    wait_for("the mirror", lambda: is_synced(pool), 120)
    check.succeeds("the mirror in Tablestore equals the state", pool.jindo("jfs", "-metaVerify", "--conf", pool.conf(pool.leader())))

    site = pool.jindo("jfs", "-listMasters", "--hdfs-site").must()
    reader = [*settings_on_page("ObserverReadProxyProvider"), "dfs.client.failover.random.order=true"]
    wait_for("a read at the learner", lambda: stock_shell(work, with_properties(site, reader), "-ls", *["hdfs://test/a"] * 5).ok and
             sum(read_metric(pool.port + 4, "jfs_follower_reads_served", HOSTS["e"])), 300)

    (work / "hosts").write_text("".join(f"{HOSTS[name]} masters.example.com\n" for name in pool.members) + f"127.0.0.1 {os.uname().nodename}\n")
    by_name = [line.replace(":8101", f":{pool.port + 1}") for line in settings_on_page("resolve-needed")]
    check.succeeds("a client finds the masters by one DNS name", stock_shell(
        work, with_properties("<configuration></configuration>", by_name), "-mkdir", "hdfs://test/b", flags=[f"-Djdk.net.hosts.file={work}/hosts"]))

    pool.change("", "".join(name for name in pool.members if name != pool.leader()))
    pool.kill(last := pool.members)
    pool.settings = mock.settings("secret", "rocksdb")
    standalone = f"jfs.namespace.server.rpc-address={pool.clients(last)}"
    pool.configure(last, standalone)
    pool.start(last)
    check.succeeds("the last master is standalone again", pool.jindo("fs", "-mkdir", "/b/c"))

    pool.configure(last, standalone, pool.join_line("h"))
    pool.settings = mock.settings("secret", "raft")
    pool.start_new("f")
    wait_for("the hint", lambda: "can it reach the leader" in pool.jindo("jfs", "-addMaster", pool.peers("f"), "--wait", 2).out, 60)
    pool.jindo("jfs", "-abortMasterChange").must()
    pool.wipe("f")
    pool.configure(last, *pool.lists(last), pool.join_line(last))
    pool.start("f")
    check.prints("a wrong address of a sole master is corrected", pool.peers(last), pool.change("f"))


def test_mistakes_and_absent_masters(check, work, pool):
    pool.form("abc")
    pool.allow_changes()
    for text, address, namespace in [("its configuration says", f"{pool.peers('d')}={pool.clients('h')}", "test"),
                                     ("its configuration says", f"{pool.peers('d').replace('127.0.0', '127.0')}={pool.clients('d')}", "test"),
                                     ("jfs.namespaces names 'other'", pool.peers("d"), "other")]:
        pool.configure("d", *pool.lists("abc"), pool.join_line("d"))
        pool.conf("d").write_text(pool.conf("d").read_text().replace("namespaces=test", f"namespaces={namespace}"))
        (work / "d.log").write_text("")
        pool.start("d")
        pool.jindo("jfs", "-addMaster", address, "--wait", 0)
        check.that(f"a wrong new master ends: {text}", pool.daemons["d"].child.wait(60) == 1 and text in (work / "d.log").read_text(),
                   pool.daemons["d"].log_end())
        check.that("it has no vote", HOSTS["d"][-3:] + ":" not in pool.jindo("jfs", "-abortMasterChange").must())
        pool.wipe("d")

    pool.kill()
    for name in "abc":
        pool.wipe(name)
    pool.form("abc")
    pool.allow_changes()
    pool.kill("c")
    pool.start_new("de")
    pool.change("de", "ab")
    pool.configure("c", *pool.lists("cde"), pool.join_line("c"))
    pool.start("c")
    pool.wait_until_whole()
    check.succeeds("a master that has missed the first change starts with the new lists", pool.jindo("jfs", "-stateHash", "--wait", 60))


def test_an_image_from_before_the_change(check, work, pool):
    pool.form("a")
    pool.start_data_server("a")
    pool.kill("a")
    shutil.copytree(work / "a", work / "image")
    standalone = pool.conf("a").read_text()
    pool.start("a")
    pool.wait_until_whole()
    pool.allow_changes()
    pool.start_new("bc")
    pool.change(add="bc")
    wait_for("the data server's list", lambda: re.search(f"{HOSTS['c']}.* [1-9]\n", (work / "staging/MASTERS").read_text()))
    pool.kill(["data"])
    pool.wipe("a")
    (work / "image").rename(work / "a")
    pool.conf("a").write_text(standalone)
    master = [pool.bin / "namespaced", "--conf", pool.conf("a")]
    check.prints("a copy does not start", "--moved", run(*master, timeout=120))
    run(*master, "--moved").must()
    pool.start("a")
    pool.jindo("fs", "-mkdir", "/too-early", at="a").must()
    pool.members = "bc"
    pool.start_data_server("a")
    pool.daemons["a"].child.wait(120)
    check.prints("the image exits", "before other masters were added", (work / "a.log").read_text())
    check.succeeds("the data server works for the real masters", pool.jindo("fs", "-put", pool.conf("a"), "/file"))


def test_a_copy_that_grows_does_not_stop_the_original(check, work, pool):
    pool.form("a")
    pool.start_data_server("ab")
    pool.kill("a")
    shutil.copytree(work / "a", work / "b")
    pool.start("a")
    pool.jindo("fs", "-put", pool.conf("a"), "/before").must()
    markers = lambda: set(work.glob("blocks/*/position/*"))
    earlier = markers()
    wait_for("a marker that is newer than the copy", lambda: markers() - earlier)
    pool.configure("b", f"jfs.namespace.server.rpc-address={pool.clients('b')}")
    run(pool.bin / "namespaced", "--conf", pool.conf("b"), "--moved").must()
    pool.form("b")
    wait_for("the copy to learn what it is", lambda: "rolled back" in pool.jindo("jfs", "-report").text)
    pool.allow_changes()
    pool.start_new("c")
    pool.change(add="c")
    pool.members = "a"
    pool.kill(["data"])
    pool.start_data_server("ab")
    check.succeeds("the original takes writes", pool.jindo("fs", "-put", pool.conf("a"), "/after"))


def test_a_data_server_stays_with_the_owner(check, work, pool):
    pool.form("a")
    pool.start_data_server("ab")
    pool.jindo("jfs", "-backup", work / "backup").must()
    pool.kill("a")
    pool.configure("b", f"jfs.namespace.server.rpc-address={pool.clients('b')}")
    run(pool.bin / "namespaced", "--conf", pool.conf("b"), "--restore", work / "backup").must()
    pool.start("b")
    report = lambda master: pool.jindo("jfs", "-report", at=master)
    wait_for("the data server", lambda: report("b").ok, 60)
    pool.jindo("jfs", "-claimStore", "-force", at="b").must()
    pool.start("a")
    wait_for("the old cluster to learn of its successor", lambda: "has taken over" in report("a").text, 60)
    pool.kill("b")
    wait_for("the data server to serve its reads", lambda: "blocks superseded" in report("a").text, 60)
    pool.start("b")
    wait_for("the data server to return", lambda: report("b").ok, 60)
    check.succeeds("the owner takes a file", pool.jindo("fs", "-put", pool.conf("a"), "/file", at="b"))


def test_a_data_server_leaves_a_cluster_that_waits_for_its_mirror(check, work, pool):
    (work / "mirror").mkdir()
    pool.settings = [f"namespace.mirror.uri=file://{work}/mirror", "namespace.mirror.wait=true"]
    pool.form("a")
    pool.start_data_server("ab")
    pool.jindo("jfs", "-backup", work / "backup").must()
    (work / "mirror").rename(work / "unmounted")
    shutil.rmtree(work / "unmounted")
    with spawn(*pool.command("fs", "-mkdir", "/unmirrored")) as waiting:
        pool.settings = [f"namespace.mirror.uri=file://{work}"]
        pool.configure("b", f"jfs.namespace.server.rpc-address={pool.clients('b')}")
        run(pool.bin / "namespaced", "--conf", pool.conf("b"), "--restore", work / "backup").must()
        pool.start("b")
        wait_for("the data server to reach the restored cluster", lambda: pool.jindo("jfs", "-report", at="b").ok, 60)
        waiting.kill()
    check.succeeds("it takes a file", pool.jindo("fs", "-put", pool.conf("a"), "/file", at="b"))


def test_a_peer_port_that_is_taken(check, pool):
    pool.form("ab")
    leader = pool.leader()
    with socket.create_server((HOSTS[leader], 0)) as taken:
        lines = [*pool.lists("ab"), pool.join_line(leader)]
        pool.configure(leader, *(line.replace(pool.peers(leader), "{}:{}".format(*taken.getsockname())) for line in lines))
        check.prints("the change is refused", "in use", pool.jindo("jfs", "-addMaster", pool.peers("c")))
    check.succeeds("the leader keeps its peers", pool.jindo("fs", "--timeout", 20, "-mkdir", "/a"))


def certify(work, name, host=None):
    """Writes NAME.key and NAME.pem: those of the CA, or of a host."""
    signed = ["-CA", work / "ca.pem", "-CAkey", work / "ca.key", "-addext", f"subjectAltName=IP:{host}"] if host else []
    run("openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", f"/CN={name}", "-keyout", work / f"{name}.key",
        "-out", work / f"{name}.pem", *signed).must()


def test_certificates_and_kerberos(check, work, pool, kdc):
    certify(work, "ca")
    for name in "abcd":
        certify(work, HOSTS[name], HOSTS[name if name != "d" else "e"])
    pool.settings += [f"namespace.peer.ca-file={work}/ca.pem", f"namespace.peer.certificate-file={work}/@HOST@.pem",
                      f"namespace.peer.key-file={work}/@HOST@.key", f"hadoop.user.group.static.mapping.overrides={kdc.GROUPS}",
                      *(line.replace("_HOST", "localhost") for line in kdc.master)]
    pool.flags = ["--conf", pool.conf("a")]
    pool.form("a")
    pool.configure("a", *pool.lists("a"), pool.join_line("a"))
    pool.start_new("bcd")
    check.prints("a user", "uperuser", pool.jindo("jfs", "-addMaster", pool.peers("b"), env=kdc.ticket("alice")))
    pool.jindo("jfs", "-addMaster", pool.peers("d"), "--wait", 1)
    wait_for("the wrong certificate", lambda: f"its certificate is not for {HOSTS['d']}" in (work / "a.log").read_text(), 60)
    pool.jindo("jfs", "-abortMasterChange").must()
    pool.change("bc", "a")
    check.succeeds("the new masters serve", pool.jindo("fs", "-mkdir", "/a"))
