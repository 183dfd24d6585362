"""Flink's FileSink, with its output and its checkpoints on the cluster.

The job is killed three times and restored from its newest checkpoint, and servers are killed under
it. In the end, the output must have each line exactly once.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import time

import pytest
from engines import HERE, hadoop

LINES = 100_000
MODULES = "clients streaming-java connector-base connector-datagen connector-files hadoop-fs"


@pytest.mark.parametrize("scheme", ["hdfs", "jfs"])
def test_file_sink(check, site, cluster, scheme):
    site.install("flink", *(f"org.apache.flink:flink-{name}:2.2.0" for name in MODULES.split()),
                 *hadoop("client-api", "client-runtime"), "org.slf4j:slf4j-reload4j:1.7.36")
    site.compile(HERE / "Sink.java")
    site.mkdir("/flink", "alice")
    job = ["Sink", f"{scheme}://test/flink", LINES]

    def proceed():
        completed = "Completed checkpoint"
        site.await_lines("job", completed, len(site.lines("job", completed)) + 2)
        # Half a checkpoint interval, so that a restore has lines to discard.
        time.sleep(1.5)

    def restart():
        site.start("job", *job, 300, user="alice")
        proceed()

    restart()
    restart()
    for fault in ["kill-leader"], ["kill-data", 1]:
        cluster(*fault)
        proceed()
        cluster("start")
    failed = site.lines("job", "to FAILED")
    check.that("no task fails when the leader or a data server is killed", not failed, failed)
    site.daemons["job"].kill()
    cluster("kill-data", 2)
    cluster("start")
    restart()
    site.daemons["job"].kill()
    check.succeeds("the job ends after its third restore", site.run(*job, LINES))

    for call in "truncate", "append":
        check.that(f"restores call {call}", f"cmd={call}\t" in cluster.audit_log())
    lines = sorted(cluster.fs("-cat", "/flink/out/part-*").must().splitlines())
    check.that(f"each of {LINES} lines is there once",
               lines == [f"{number:0500}" for number in range(LINES)],
               f"{len(lines)} lines, {len(set(lines))} different ones")
