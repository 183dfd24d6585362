"""Failures that a cluster overcomes without an operator.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import os
import shutil
import subprocess

from harness import ROOT, SUPERUSER, random_file, run, spawn, wait_for


def test_a_restarted_master_does_not_await_a_replaced_data_server(check, work, cluster):
    cluster.start(masters=1, data_servers=1, groups=None)
    staging = next(cluster.directory.rglob("server-id")).parent
    with spawn(*cluster.fs_command("-put", "-d", "-", "/log"), stdin=subprocess.PIPE) as put:
        put.stdin.write(os.urandom(8 << 20))
    cluster("kill-data", 1)
    shutil.rmtree(staging)
    staging.mkdir()
    cluster("start")
    cluster("kill", 1)
    cluster("start")
    line = random_file(work / "line", 10)
    # An append recovers the lease once that is a minute old.
    check.that("the file is closed", wait_for("the recovery", lambda: cluster.fs("-appendToFile", line, "/log").ok, 120, pause=3))


def test_a_failed_upload_is_closed(check, work, cluster):
    cluster.start("dfs.webhdfs.enabled=true", masters=1, data_servers=1)

    def ask(method, target, *flags):
        url = f"http://127.0.0.1:{cluster.files.setting('namespace.http.port')}/webhdfs/v1{target}&user.name={SUPERUSER}"
        return run("curl", "-sSL", "--fail-with-body", "--noproxy", "*", "-X", method, *flags, url)

    ask("PUT", "/small?op=MKDIRS").must()
    ask("PUT", f"/small?op=SETQUOTA&storagespacequota={1 << 20}").must()
    upload = ask("PUT", f"/small/file?op=CREATE&replication=1&blocksize={1 << 20}", "-T", random_file(work / "file", (1 << 20) + 1))
    check.prints("the upload fails", "QuotaExceeded", upload)
    ask("PUT", f"/small?op=SETQUOTA&storagespacequota={1 << 30}").must()
    check.succeeds("another client can continue it", cluster.fs("-appendToFile", work / "file", "/small/file"))


def test_the_backend_ots_reloads_a_corrupt_state(check, cluster):
    cluster.start(masters=1, flags=["--backend", "ots"], groups=None)
    cluster.fs("-mkdir", "/kept").must()
    state = next(cluster.directory.glob("master-1/**/state"))
    aside = state.with_suffix(".corrupt")
    master = [cluster.bin / "namespaced", "--conf", cluster.conf]

    def corrupt():
        cluster("kill", 1)
        (state / "CURRENT").write_text("rot")

    corrupt()
    cluster("start")
    check.succeeds("the tree is back", cluster.fs("-ls", "/kept"))
    check.that("the old state is kept", (aside / "CURRENT").read_text() == "rot")
    corrupt()
    check.prints("but only one", "remove that directory", run(*master, timeout=60))

    shutil.rmtree(aside)
    cluster("stop")
    for tables in cluster.directory.glob("ots*"):
        shutil.rmtree(tables)
    log = cluster.directory / "log/master-1.log"
    with spawn(ROOT / "tools/cluster", "start", "--dir", cluster.directory, "--bin", cluster.bin):
        check.that("without tables, no new namespace begins", wait_for("the refusal", lambda: "no mirror to load" in log.read_text(), 30))
