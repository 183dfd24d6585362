"""Failures that a cluster overcomes without an operator.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import os
import shutil
import subprocess

from harness import random_file, spawn, wait_for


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
