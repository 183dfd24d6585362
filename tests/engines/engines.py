"""What the tests of engines share: jars from Maven Central, configuration files and JVMs."""

import re
import tempfile
from pathlib import Path

import processes
from harness import ROOT, Client, class_path, free_port, jars, run

HERE = ROOT / "tests/engines"
HADOOP_VERSION = "3.5.0"
SMALL_JVM = ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]
# The engines use reflection on these packages.
OPENS = [f"--add-opens=java.base/{package}=ALL-UNNAMED" for package in (
    "java.io java.lang java.lang.reflect java.net java.nio java.util java.util.concurrent "
    "java.util.concurrent.atomic java.util.regex jdk.internal.misc jdk.internal.ref sun.nio.ch"
).split()]
LOG4J = """\
log4j.rootLogger=INFO,console
log4j.appender.console=org.apache.log4j.ConsoleAppender
log4j.appender.console.target=System.err
log4j.appender.console.layout=org.apache.log4j.PatternLayout
log4j.appender.console.layout.ConversionPattern=%d{ABSOLUTE} %p %c{1}: %m%n
"""


def hadoop(*modules, version=HADOOP_VERSION):
    return [f"org.apache.hadoop:hadoop-{module}:{version}" for module in modules]


YARN = [*hadoop("common", "hdfs-client", "yarn-client",
                *(f"yarn-server-{name}" for name in ("resourcemanager", "nodemanager", "timelineservice")),
                *(f"mapreduce-client-{name}" for name in ("hs", "app", "shuffle", "jobclient"))),
        *hadoop("mapreduce-examples", version="3.4.3")]


def maven(name, *artifacts, without=()):
    """Returns a directory with these jars (GROUP:ARTIFACT:VERSION) and their dependencies.

    `without` lists dependencies to leave out, as GROUP:ARTIFACT.
    """
    excluded = "".join("<exclusion><groupId>{}</groupId><artifactId>{}</artifactId></exclusion>"
                       .format(*one.split(":")) for one in without)
    coordinates = "<groupId>{}</groupId><artifactId>{}</artifactId><version>{}</version>".format
    listed = "".join(f"<dependency>{coordinates(*one.split(':'))}"
                     f"<exclusions>{excluded}</exclusions></dependency>" for one in artifacts)
    with tempfile.TemporaryDirectory() as directory:
        pom = Path(directory, "pom.xml")
        pom.write_text(f"<project><modelVersion>4.0.0</modelVersion>{coordinates('jfs', name, 1)}"
                       f"<dependencies>{listed}</dependencies></project>")
        return jars(pom, name, "-DincludeScope=runtime")


def write_site(path, settings, base="<configuration>\n</configuration>\n"):
    properties = "".join(f"<property><name>{name}</name><value>{value}</value></property>\n"
                         for name, value in settings.items())
    path.write_text(base.replace("</configuration>", f"{properties}</configuration>"))


def address():
    return f"localhost:{free_port()}"


class Site:
    """Three masters, data servers, and an engine that uses the files of examples/hadoop.

    With a KDC, the cluster requires Kerberos and encrypts both RPCs and block transfers.
    """

    def __init__(self, work, cluster, kdc, scheme, data_servers, master_settings=()):
        self.work, self.cluster, self.kdc = work, cluster, kdc
        self.conf, self.daemons = work / "conf", {}
        self.class_path = str(self.conf)
        settings = [f"fs.defaultFS={scheme}://test", f"hadoop.tmp.dir={work}/tmp",
                    "fs.AbstractFileSystem.jfs.impl=nameraft.Jfs"]
        if kdc:
            encrypt = "dfs.encrypt.data.transfer=true"
            kdc.secure(cluster, encrypt, *master_settings, data_servers=data_servers, data_settings=[encrypt])
            settings += [*kdc.COMMON, "hadoop.rpc.protection=privacy",
                         "dfs.encrypt.data.transfer.cipher.suites=AES/CTR/NoPadding"]
        else:
            cluster.start(*master_settings, "hadoop.proxyuser.hive.hosts=127.0.0.1",
                          "hadoop.proxyuser.hive.groups=staff", data_servers=data_servers)
        self.client = Client(self.conf, cluster.masters, *settings)
        (self.conf / "log4j.properties").write_text(LOG4J)
        (work / "tmp").mkdir()
        self.compile(ROOT / "examples/java/Jfs.java", against=class_path())

    def compile(self, *sources, against=None):
        run("javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-d", self.conf,
            "-cp", against or self.class_path, *sources).must()

    def install(self, name, *artifacts, without=()):
        self.class_path += f":{maven(name, *artifacts, without=without)}/*"

    def login(self, service, principal_key, keytab_key):
        """Returns the settings with which a daemon logs in from its keytab."""
        return {principal_key: f"{service}/localhost@JFS.TEST",
                keytab_key: self.kdc.directory / f"{service}.keytab"}

    def ticket(self, user):
        return self.kdc.ticket(user) if self.kdc else {"HADOOP_USER_NAME": user}

    def mkdir(self, path, owner, mode="755"):
        for arguments in ("-mkdir", "-p"), ("-chown", owner), ("-chmod", mode):
            self.cluster.fs(*arguments, path).must()

    def java(self, *arguments):
        return ["java", "-Xmx512m", *SMALL_JVM, *OPENS, f"-Djava.io.tmpdir={self.work}/tmp",
                "-cp", self.class_path, *map(str, arguments)]

    def run(self, *arguments):
        """Runs a Java program as alice, who is not a superuser."""
        return run(*self.java(*arguments), env=self.ticket("alice"), cwd=self.work, timeout=900)

    def start(self, name, *arguments, user="nobody"):
        """Starts a JVM, after killing the previous one of that name. Both write to one log."""
        if name in self.daemons:
            self.daemons[name].kill()
        # With Kerberos, nobody has no ticket, so a daemon must use its keytab.
        ticket = self.ticket(user) if self.kdc or user != "nobody" else {}
        command = ["env", "-C", self.work, *map("=".join, ticket.items()), *self.java(*arguments)]
        self.daemons[name] = processes.Daemon(name, command, f"{self.work}/{name}.log")
        self.daemons[name].start()

    def log(self, name):
        return (self.work / f"{name}.log").read_text(errors="replace")

    def lines(self, name, pattern):
        return re.findall(f"^.*(?:{pattern}).*", self.log(name), re.M)

    def wait_for(self, what, condition):
        """Returns the first true value of `condition`. Fails as soon as a daemon ends."""
        return processes.wait_until(f"timed out waiting for {what}", self.daemons.values(), 400,
                                    lambda: condition() or None, 0.5)

    def await_lines(self, name, pattern, count=1):
        self.wait_for(f"'{pattern}' from {name}", lambda: len(self.lines(name, pattern)) >= count)

    def users(self, path):
        """Returns who has changed something below this path, as the audit log names them."""
        return set(re.findall(rf"ugi=([^\t]*)\t.*src={path}", self.cluster.audit_log()))
