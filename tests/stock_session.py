"""One JVM with Hadoop's client for a whole test, since a JVM for each command would take most of its time."""

import contextlib
import difflib
import json
import re
from subprocess import PIPE

import pytest
from engines import write_site
from harness import HADOOP, Client, jars, java, spawn

HERE = "jfs://test"
BLOCK = 1 << 20


class Session:
    """Calling it runs a command of SnapshotClient.java."""

    def __init__(self, process, conf):
        self.process, self.conf = process, conf

    def __call__(self, *words):
        print(*words, file=self.process.stdin, flush=True)
        reply = self.process.stdout.readline()
        assert reply, f"{words} failed, see above"
        return json.loads(reply)

    def write(self, path, *lengths, begin="create", end="close"):
        if begin:
            self(begin, path)
        for length in lengths:
            self("write", path, length)
        self(end, path)

    def make_root(self, path):
        self("mkdir", path)
        self("allow", path)

    def distcp(self, work, *arguments):
        """Returns whether it has succeeded."""
        return self("tool", arguments[-1], "tools.DistCp", "-fs", "file:///", f"-Dhadoop.tmp.dir={work}/tmp",
                    f"-Dmapreduce.jobtracker.staging.root.dir={work}/staging", "-Dmapreduce.client.completion.pollinterval=20",
                    "-Dmapreduce.client.progressmonitor.pollinterval=20", *arguments) == 0

    def shell_command(self, *arguments):
        """Returns the command of a second client."""
        return java("org.apache.hadoop.fs.FsShell", *arguments, conf=self.conf)

    def events(self, watch):
        return [re.sub(r"\b1\d{12}\b", "now", event) for event in self("events", watch)]


@contextlib.contextmanager
def open_session(conf, cluster, settings=()):
    Client(conf, ",".join([cluster.masters] * 3))  # The examples name three.
    site = conf / "hdfs-site.xml"
    write_site(site, {"dfs.blocksize": BLOCK, "dfs.replication": 1, "dfs.client.block.write.locateFollowingBlock.initial.delay.ms": 20,
                      **dict(settings)}, site.read_text())
    command = java("jfs.hadoop.SnapshotClient", conf=conf, more_jars=jars(HADOOP / "distcp.xml", "distcp"))
    with spawn(*command, stdin=PIPE, stdout=PIPE, text=True) as process:
        yield Session(process, conf)


@pytest.fixture
def connect(work, superuser):
    """connect(CLUSTER) returns a Session."""
    with contextlib.ExitStack() as stack:
        yield lambda cluster: stack.enter_context(open_session(work / "conf", cluster))


def same(check, name, expected, found):
    lines = [list(map(str, one.items() if isinstance(one, dict) else one)) for one in (expected, found)]
    check.that(name, expected and expected == found, "\n".join(difflib.unified_diff(*lines, n=0)))
