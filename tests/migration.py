"""A real HDFS of any release, with or without HA and Kerberos, and `nameraft migrate` from it."""

import contextlib
import functools
import json
import os
import shutil
import socket

import processes
import pytest
from engines import LOG4J, hadoop, maven, write_site
from harness import BUILD_TOOLS, GROUPS, HADOOP, JVM, PORTS, ROOT, java, run, wait_for
from object_stores import installed
from stock_session import HERE, open_session, same

NAMENODE = "org.apache.hadoop.hdfs.server.namenode.NameNode"
PRINCIPAL = "nn/localhost@JFS.TEST"


@functools.cache
def migration_tool():
    """Returns the directory of the Java tool, which is built if necessary."""
    return os.environ.get("JFS_MIGRATE_TOOL") or run(ROOT / "tools/migration_tool.py", env=BUILD_TOOLS).must().strip()


class Hdfs:
    """Each NameNode has a JVM. All DataNodes and JournalNodes share one."""

    def __init__(self, home, version=None, ha=False, kdc=None, data_nodes=1, settings=()):
        self.home, self.conf, self.ha, self.data_nodes, self.daemons = home, home / "conf", ha, data_nodes, {}
        self.conf.mkdir(parents=True)
        # Below the range from which the kernel gives the DataNodes theirs.
        self.ports = filter(processes.is_free, PORTS["hdfs"])
        self.nodes = {name: f"localhost:{next(self.ports)}" for name in ["a", "b"][:1 + ha]}
        self.journals = [next(self.ports) for _ in range(3 * ha)]
        self.uri = "hdfs://old" if ha else f"hdfs://{self.nodes['a']}"
        self.settings = {**self.layout(), **(self.security(kdc) if kdc else {}), **dict(settings)}
        for name in "core", "hdfs":
            write_site(self.conf / f"{name}-site.xml", self.settings)
        (self.conf / "log4j.properties").write_text(LOG4J.replace("INFO", "WARN"))
        self.java = java(conf=self.conf)
        if version:
            for server in "hdfs", "journal", "datanode", "static":
                (self.conf / "webapps" / server).mkdir(parents=True)
            path = f"{self.conf}:{maven('hdfs', *hadoop('common', 'hdfs', *['hdfs-client'] * (version[:3] != '2.7'), version=version))}/*"
            run("javac", "--release", 8, "-proc:none", "-cp", path, "-d", self.conf, HADOOP / "src/jfs/hadoop/StorageNodes.java").must()
            self.java = [installed("openjdk=8", "java"), "-XX:+IgnoreUnrecognizedVMOptions", *JVM[1:], "-cp", path]

    def layout(self):
        settings = {"fs.defaultFS": self.uri, "hadoop.tmp.dir": self.home / "tmp", "dfs.heartbeat.interval": 1, "dfs.replication": 1,
                    "dfs.namenode.acls.enabled": "true", "dfs.namenode.safemode.extension": 0, "dfs.namenode.safemode.threshold-pct": 0,
                    "dfs.namenode.replication.considerLoad": "false", "dfs.journalnode.enable.sync": "false",
                    "dfs.journalnode.http-address": "localhost:0", "dfs.datanode.hostname": "localhost",
                    "hadoop.user.group.static.mapping.overrides": GROUPS,
                    "dfs.client.block.write.replace-datanode-on-failure.policy": "NEVER",
                    **{f"dfs.datanode.{kind}address": "localhost:0" for kind in ("", "ipc.", "http.")}}
        for name, rpc in self.nodes.items():
            suffix = f".old.{name}" * self.ha
            settings |= {f"dfs.namenode.rpc-address{suffix}": rpc, f"dfs.namenode.http-address{suffix}": f"localhost:{next(self.ports)}",
                         f"dfs.namenode.name.dir{suffix}": f"file://{self.home}/{name}"}
        if self.ha:
            settings |= {"dfs.nameservices": "old", "dfs.ha.namenodes.old": "a,b", "dfs.ha.namenode.id": "${node}",
                         "dfs.namenode.shared.edits.dir": f"qjournal://{';'.join(f'localhost:{port}' for port in self.journals)}/old",
                         "dfs.client.failover.proxy.provider.old": "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider"}
        return settings

    @staticmethod
    def security(kdc):
        settings = {"hadoop.security.authentication": "kerberos", "dfs.block.access.token.enable": "true",
                    "ignore.secure.ports.for.testing": "true",
                    "hadoop.user.group.static.mapping.overrides": kdc.GROUPS,
                    **dict(line.split("=", 1) for line in kdc.master if line.startswith(("dfs.web", "hadoop.proxyuser", "hadoop.security.auth_")))}
        for role in "namenode", "datanode", "journalnode":
            settings |= {f"dfs.{role}.kerberos.principal": PRINCIPAL, f"dfs.{role}.keytab.file": kdc.directory / "nn.keytab",
                         f"dfs.{role}.kerberos.internal.spnego.principal": "HTTP/localhost@JFS.TEST"}
        return settings

    def launch(self, name, *arguments):
        self.daemons[name] = processes.Daemon(name, list(map(str, [*self.java, f"-Dnode={name}", *arguments])), f"{self.home}-{name}.log")
        self.daemons[name].start()

    def await_port(self, port):
        processes.wait_until("HDFS does not serve", self.daemons.values(), 600, lambda: socket.create_connection(("localhost", port))).close()

    def format(self):
        run(*self.java, "-Dnode=a", NAMENODE, "-format", "-force").must()
        if self.ha:
            shutil.copytree(self.home / "a", self.home / "b")

    def start(self, *options):
        self.launch("storage", "jfs.hadoop.StorageNodes", self.home, self.data_nodes, *self.journals)
        for port in self.journals:
            self.await_port(port)
        if not (self.home / "a").exists():
            self.format()
        for name in self.nodes:
            self.launch(name, NAMENODE, *options)
        for rpc in self.nodes.values():
            self.await_port(rpc.split(":")[1])
        if self.ha:
            self.activate("a")
        if self.data_nodes:
            wait_for("the DataNodes", lambda: f"Live datanodes ({self.data_nodes})" in self.tool("DFSAdmin", "-report").out)
        return self

    def restart(self):
        self.kill()
        self.start()

    def tool(self, name, *arguments):
        return run(*self.java, "-Dnode=a", f"org.apache.hadoop.hdfs.tools.{name}", *arguments)

    def activate(self, name):
        self.tool("DFSHAAdmin", "-Dipc.client.connect.max.retries=0", "-transitionToActive", "--forceactive", name).must()

    def kill(self):
        processes.kill_all(self.daemons.values())
        self.daemons.clear()


class Migration:
    """Calling it runs `nameraft migrate`. `client` is a Session that reaches both sides."""

    def __init__(self, stack, work, hdfs, cluster, flags=()):
        self.work, self.hdfs, self.cluster, self.flags, self.follower = work, hdfs, cluster, flags, None
        (work / "nameraft").symlink_to(cluster.bin / "jindo")
        # Without HA, a call fails on an idle connection that has outlived a restart of the source.
        settings = {**hdfs.settings, "dfs.nameservices": "test" + ",old" * hdfs.ha, "ipc.client.connection.maxidletime": 500}
        self.client = stack.enter_context(open_session(work / "session", cluster, settings))
        stack.callback(self.kill)

    def command(self, step, *arguments, machine="tool"):
        """Each machine has its own work directory."""
        flags = [] if step == "status" else ["--work-dir", self.work / machine, *self.flags]
        # The tool must find the realm by KRB5_CONFIG alone.
        unset = ["-u", "JDK_JAVA_OPTIONS"] if "KRB5_CONFIG" in os.environ else []
        return list(map(str, ["env", *unset, f"HADOOP_CONF_DIR={self.hdfs.conf}", f"NAMERAFT_CONF={self.cluster.conf}",
                              f"JFS_MIGRATE_TOOL={migration_tool()}", self.work / "nameraft", "migrate", step, *arguments, *flags]))

    def __call__(self, *arguments):
        return run(*self.command(*arguments))

    def status(self):
        return json.loads(self("status", "--json").must())

    def start(self, *flags, every=1):
        self.follower = processes.Daemon("migrate start", self.command("start", self.hdfs.uri, "--roll-every", every, *flags), self.work / "follower.log")
        self.follower.start()

    def kill(self):
        if self.follower:
            self.follower.kill()

    def wait_for(self, what, condition):
        """`condition` gets the status, once the image is loaded."""
        def holds():
            status = self.status()
            return status if status["phase"] not in ("none", "loading") and condition(status) else None

        return processes.wait_until(f"timed out waiting for {what}", [self.follower], 1500, holds, 0.3)

    def load_image(self):
        self.start()
        self.wait_for("the image", lambda status: True)
        self.kill()

    def wait_for_progress(self):
        before = self.status().get("copied_blocks", 0)
        self.wait_for("a copied block", lambda status: status["copied_blocks"] > before)

    def on_source(self, tool, line):
        """Runs a command of the shell, or of a class in hdfs.tools. Returns whether it has succeeded."""
        return self.client("tool", self.hdfs.uri + "/", "fs.FsShell" if tool == "fs" else f"hdfs.tools.{tool}", *line.split()) == 0

    def checkpoint(self):
        for line in "-safemode enter", "-saveNamespace", "-safemode leave":
            assert self.on_source("DFSAdmin", line)

    def purge_log(self):
        """Leaves a new image, and none of the edits before it. For a source without HA."""
        self.checkpoint()
        self.checkpoint()
        for segment in (self.hdfs.home / "a/current").glob("edits_0*"):
            segment.unlink()

    def snapshots(self, check, root):
        """Returns the paths of those that both sides must have."""
        names = [self.client("snapshots", side + root) for side in (self.hdfs.uri, HERE)]
        check.that(f"the snapshots of {root}", names[0] == names[1], names)
        return [f"{root.rstrip('/')}/.snapshot/{name}" for name in names[0]]

    def compare(self, check, path="/"):
        same(check, f"every inode and byte of {path} is equal", *(self.client("inventory", side + path) for side in (self.hdfs.uri, HERE)))


@pytest.fixture
def new_hdfs(work):
    """new_hdfs(OPTION=VALUE...) returns an Hdfs that is not started yet."""
    with contextlib.ExitStack() as stack:
        def create(**options):
            hdfs = Hdfs(work / "hdfs", **options)
            stack.callback(hdfs.kill)
            return hdfs

        yield create


@pytest.fixture
def new_migration(work):
    with contextlib.ExitStack() as stack:
        yield lambda *arguments: Migration(stack, work, *arguments)
