"""The processes and checks of the scenarios in integration/ and compat/. conftest.py offers them as fixtures."""

import contextlib
import fcntl
import functools
import getpass
import hashlib
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import time
from pathlib import Path

import processes
from local_cluster import LocalCluster
from local_data_servers import LocalDataServers

ROOT = Path(__file__).resolve().parent.parent
HADOOP = ROOT / "tests/hadoop"
CACHE = Path(os.environ.get("JFS_HADOOP_CACHE") or Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "jfs-namespace/hadoop"))
SUPERUSER = getpass.getuser()
# Both sides get the same static groups, so that none come from the machine's accounts.
GROUPS = f"{SUPERUSER}=wheel;alice=staff,shared;bob=shared;carol=other"
# tools/checks.py gives tests that run at the same time 3,000 ports each. The first thousand are for tools/cluster.
FIRST_PORT = int(os.environ.get("JFS_FIRST_PORT", 21100))
PORTS = {"fixture": range(FIRST_PORT + 1000, FIRST_PORT + 1900, 100), "pool": range(FIRST_PORT + 1900, FIRST_PORT + 2200, 10),
         "hdfs": range(FIRST_PORT + 2200, FIRST_PORT + 3000)}
# -Xrs: a signal ends a client without the shutdown hooks, which try for minutes to close files on dead servers.
# The fixture java_21 changes neither of these.
BUILD_TOOLS = {name: os.environ.get(name, "") for name in ("PATH", "JAVA_HOME")}
JVM = [shutil.which("java") or "java", "-Xrs", "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
       "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"]
DFSADMIN = "org.apache.hadoop.hdfs.tools.DFSAdmin"


class Result(subprocess.CompletedProcess):
    """A finished command. `out` is its standard output as text, and `text` adds its standard error."""

    out = property(lambda self: self.stdout.decode(errors="replace"))
    text = property(lambda self: self.out + self.stderr.decode(errors="replace"))
    ok = property(lambda self: self.returncode == 0)

    def __repr__(self):
        lines = [line[:400] for line in self.text.splitlines() if not line.startswith("\tat ")]
        return "\n".join([f"exit status {self.returncode} of {' '.join(map(str, self.args))[-400:]}", *lines[-20:]])

    def must(self):
        """Ends the scenario unless the command succeeded. Returns its standard output."""
        if not self.ok:
            raise AssertionError(self)
        return self.out


@contextlib.contextmanager
def spawn(*command, env=None, **options):
    """Runs a command for the duration of the block, and then kills it together with its children."""
    options.setdefault("stdin", subprocess.DEVNULL)
    environment = {name: str(value) for name, value in {**os.environ, **(env or {})}.items()}
    with subprocess.Popen(list(map(str, command)), env=environment, start_new_session=True, **options) as process:
        try:
            yield process
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGKILL)


@contextlib.contextmanager
def frozen(*pids):
    """Stops the processes for the duration of the block."""
    with contextlib.ExitStack() as stack:
        for pid in pids:
            os.kill(pid, signal.SIGSTOP)
            stack.callback(os.kill, pid, signal.SIGCONT)
        yield


def run(*command, timeout=1800, **options):
    with spawn(*command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, **options) as process:
        output = process.communicate(timeout=timeout)
        return Result(command, process.returncode, *output)


def stream(*command, **options):
    """Like run, for long commands: shows the standard output as it comes, and has no timeout."""
    lines = []
    with spawn(*command, stdout=subprocess.PIPE, **options) as process:
        for line in process.stdout:
            print(line.decode(errors="replace"), end="", flush=True)
            lines.append(line)
        return Result(command, process.wait(), b"".join(lines), b"")


def wait_for(what, condition, seconds=300, pause=0.1):
    """Returns the first true value of `condition`."""
    return processes.wait_until(f"timed out waiting for {what}", [], seconds, lambda: condition() or None, pause)


def read_metric(port, name, host="127.0.0.1"):
    """Returns a server's samples whose line begins with the regular expression `name`, or none if it does not answer."""
    lines = run("curl", "-sf", "--noproxy", "*", f"http://{host}:{port}/metrics").out.splitlines()
    return [float(line.split()[-1]) for line in lines if re.match(name, line)]


def finalize_upgrade(dfsadmin):
    """Returns the Result of `dfsadmin("-finalizeUpgrade")`, which is repeated only while a new leader waits for heartbeats."""
    def attempt():
        result = dfsadmin("-finalizeUpgrade")
        return None if not result.ok and "may not have heard" in result.text else result

    return wait_for("the leader to hear from the data servers", attempt, 60)


def mirrored_position(nameraft):
    wait_for("the mirror", lambda: "_synced=1" in nameraft("master", "status").out)
    return json.loads(nameraft("recover", "--json").must())["sources"][0]["position"]


@contextlib.contextmanager
def locked(name):
    """Waits until no other test of this user is in a block with the same name."""
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / f"{name}.lock", "w") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


def random_file(path, size):
    path.write_bytes(os.urandom(size))
    return path


@functools.cache
def class_path():
    """Fetches Hadoop's jars and compiles our Java, if necessary."""
    return subprocess.run([HADOOP / "setup.sh", "--class-path"], env=os.environ | BUILD_TOOLS, check=True,
                          stdout=subprocess.PIPE, text=True).stdout.strip()


def cached(name, source):
    """Returns the place in the cache for what is installed from this version of a file."""
    return CACHE / f"{name}-{hashlib.sha256(source.read_bytes()).hexdigest()[:12]}"


def jars(pom, name, *flags):
    """Returns a directory with the jars that a Maven file lists, which are fetched if necessary."""
    run("bash", "-ec", '. "$0" && fetch_jars "$@"', HADOOP / "environment.sh", pom, cached(name, pom), *flags, env=BUILD_TOOLS).must()
    return cached(name, pom)


@locked("virtualenv")
def virtualenv(requirements):
    """Returns the bin directory of a Python with these packages, which are installed if necessary."""
    home = cached("python", requirements)
    if not (home / "ready").exists():
        run("python3", "-m", "venv", "--clear", home).must()
        run(home / "bin/pip", "install", "-q", "-r", requirements).must()
        (home / "ready").touch()
    return home / "bin"


@functools.cache
@locked("class-archive")
def class_archive(hadoop_jars):
    """Returns a class data sharing archive for these jars, which saves a third of the CPU time of a short JVM."""
    # Another JVM, or one with other flags, would complain on its standard output.
    jvm = hashlib.sha256((run(*JVM, "-version").text + " ".join(JVM)).encode()).hexdigest()[:12]
    archive = Path(hadoop_jars).parent.with_suffix(f".{jvm}.jsa")
    if not archive.exists():
        with tempfile.TemporaryDirectory(dir=archive.parent) as work:
            Path(work, "core-site.xml").write_text("<configuration/>")
            # It finds no server, but has loaded the client by then.
            run(*JVM, f"-XX:DumpLoadedClassList={work}/list", "-cp", f"{hadoop_jars}:{work}", "org.apache.hadoop.fs.FsShell", "-ls", "hdfs://localhost:1/")
            run(*JVM, "-Xshare:dump", f"-XX:SharedClassListFile={work}/list", f"-XX:SharedArchiveFile={work}/archive", "-cp", hadoop_jars).must()
            Path(work, "archive").rename(archive)
    return archive


def java(*arguments, conf=None, more_jars=None):
    """Returns the command of a JVM with our classes, Hadoop's, the configuration directory `conf`, and a directory of jars."""
    classes, hadoop_jars = class_path().split(":")
    # The JVM ignores the archive unless its jars come first.
    path = ":".join(str(part) for part in (hadoop_jars, conf, classes, more_jars and f"{more_jars}/*") if part)
    return [*JVM, f"-XX:SharedArchiveFile={class_archive(hadoop_jars)}", "-cp", path, *arguments]


class Checks:
    """Counts checks. A failed check fails the test when it ends, so one run reports all failures."""

    def __init__(self):
        self.passed, self.failures, self.details = 0, [], []

    def that(self, name, holds, details=""):
        print(f"ok     {name}" if holds else f"FAILED {name}\n{details}", flush=True)
        if holds:
            self.passed += 1
        else:
            self.failures.append(name)
            self.details.append(f"\n{name}: {str(details)[-2000:]}")

    def succeeds(self, name, result):
        self.that(name, result.ok, result)

    def prints(self, name, text, output):
        """`output` is a string or a Result, whose exit status does not matter."""
        self.that(f"{name}: {text}", text in getattr(output, "text", output), output)

    def reads(self, name, result, file):
        self.that(name, result.ok and result.stdout == file.read_bytes(),
                  f"exit status {result.returncode}, {len(result.stdout)} bytes: {result.stderr[-2000:]}")

    def adopt(self, result):
        """Adds the counts of a program whose last line is 'N passed, N failed'."""
        counts = re.search(r"^(\d+) passed, (\d+) failed\n\Z", result.out, re.M)
        assert counts, f"the program did not finish: {result}"
        self.passed += int(counts[1])
        self.failures += ["see the output above"] * int(counts[2])
        assert result.ok or int(counts[2]), result


class Cluster:
    """A cluster of tools/cluster. Calling it runs one of that script's commands, which must succeed."""

    def __init__(self, directory, programs):
        self.directory, self.bin = directory, programs
        self.files = LocalCluster(str(directory), str(programs / "namespaced"))
        self.conf = self.files.configuration(1)

    def __call__(self, *arguments):
        return run(ROOT / "tools/cluster", *arguments, "--dir", self.directory, "--bin", self.bin).must().strip()

    def start(self, *settings, masters=3, data_servers=0, data_settings=(), flags=(), groups=GROUPS):
        settings = [f"hadoop.user.group.static.mapping.overrides={groups}", *settings] if groups else settings
        self("start", f"--masters={masters}", f"--data-servers={data_servers}", *flags,
             *(f"--set={line}" for line in settings), *(f"--set-data={line}" for line in data_settings))
        return self

    @property
    def masters(self):
        return self.files.setting("jfs.namespace.server.rpc-address")

    def configurations(self, pattern):
        return sorted(self.directory.glob(f"conf/{pattern}.cfg"))

    def append(self, pattern, line):
        """Adds a line to configuration files without validating it."""
        for path in self.configurations(pattern):
            path.write_text(f"{path.read_text()}{line}\n")

    def remove(self, prefix):
        """Removes all keys with this prefix from the masters' configurations."""
        for path in self.configurations("master-*"):
            path.write_text("".join(line for line in path.read_text().splitlines(True) if not line.startswith(prefix)))

    def fs_command(self, *arguments):
        return [self.bin / "jindo", "fs", "--conf", self.conf, *arguments]

    def fs(self, *arguments, **options):
        return run(*self.fs_command(*arguments), **options)

    def jfs(self, *arguments):
        return run(self.bin / "jindo", "jfs", *arguments, "--conf", self.conf)

    def data_metric(self, name, number=1):
        """Returns the sum of a data server's samples whose line begins with the regular expression `name`.

        A server publishes them once a second, so wait for a value that has just changed.
        """
        samples = read_metric(LocalDataServers(self.files, "").http_port(number), name)
        assert samples, f"there is no metric {name}, or the server is down"
        return sum(samples)

    def wait_for_position_marker(self):
        """Waits until a block store in the cluster's directory is a witness of the leader's present position."""
        position = int(self.leader()["position"].partition(":")[2])
        markers = lambda: [int(path.name.split("x")[2]) for path in self.directory.glob("blocks/**/position/*")]
        wait_for("the position marker", lambda: max(markers(), default=0) >= position)

    def data_port(self, number, kind="rpc"):
        return re.search(rf"storage.{kind}.port=(\d+)", self.configurations(f"data-{number}")[0].read_text())[1]

    def terminate(self, name):
        """Sends SIGTERM to a server such as data-1, and waits for its end."""
        processes.stop_all([self.files.daemon(name, [])], 90)

    def audit_log(self):
        return "".join(path.read_text() for path in self.directory.glob("master-*/audit.log"))

    def leader(self):
        """Returns the fields of the leader's status, or none during an election."""
        line = re.search(r"^LEADER .*", self.jfs("-metaStatus", "-detail").out, re.M)
        return dict(re.findall(r"(\w+)=(\S*)", line[0])) if line else {}

    def wait_for_synced(self, seconds):
        try:
            wait_for("_synced=1", lambda: self.leader().get("_synced") == "1", seconds)
        except processes.TooLate:
            print(self.jfs("-metaStatus", "-detail", "-explain").text)
            raise

    def set_recovery_mode(self, on):
        prefix = f"namespace.backend.{self.files.setting('namespace.backend.type')}"
        uploads = not on and not self.files.setting("namespace.mirror.uri")
        self("change", f"{prefix}.async.ots.enabled={str(uploads).lower()}", f"{prefix}.recovery.mode={str(on).lower()}")

    def recover(self, seconds):
        """Starts the wiped masters in recovery mode, and waits for state=FINISH. Returns the leader's status then,
        with the seconds from the start of the masters and from the seal of the mirror."""
        began = time.monotonic()
        self.set_recovery_mode(True)
        self("start")
        return self.wait_for_recovery(seconds, began)

    def wait_for_recovery(self, seconds, began=0):
        deadline, sealed, shown = time.monotonic() + seconds, None, None
        while True:
            status = self.leader()
            # Until the mirror is sealed, the position is that of empty masters.
            if not sealed and not status.get("position", ":0").endswith(":0"):
                sealed = time.monotonic()
            if shown != (shown := (status.get("state"), int(status.get("percent", 0)) // 10)):
                print(f"recovery: state={shown[0]}, {shown[1] * 10} %", flush=True)
            now = time.monotonic()
            if status.get("state") == "FINISH":
                return {**status, "seconds": now - began, "loading": now - (sealed or began)}
            if status.get("state") == "FAILED" or now > deadline:
                raise AssertionError(f"no state=FINISH within {seconds} s: {self.jfs('-metaStatus', '-detail', '-explain')}")
            time.sleep(0.2)

    def end_recovery(self):
        self.remove("namespace.mirror.recover-at")
        self.set_recovery_mode(False)
        self("restart")

    def refuses_changes(self):
        result = self.fs("-mkdir", "/refused")
        return not result.ok and "ErrorCode : 25021 , ErrorMsg: Namespace is under recovery mode, and is read-only." in result.text

    def kill(self):
        processes.kill_all([*self.files.masters(), *LocalDataServers(self.files, "").daemons(), self.files.daemon("ots_mock-1", [])])


class Client:
    """Hadoop's stock client, configured by the files of examples/hadoop with these addresses."""

    def __init__(self, directory, addresses, *settings):
        self.conf = directory
        directory.mkdir()
        for file in [*ROOT.glob("examples/hadoop/*.xml"), *ROOT.glob("examples/hadoop/*.conf")]:
            text = file.read_text()
            for number, address in enumerate(addresses.split(","), 1):
                text = text.replace(f"master-{number}.example.com:8101", address)
            assert "example.com" not in text, f"{file} names a server that the tests do not replace"
            if file.name == "core-site.xml":
                properties = ("<property><name>{}</name><value>{}</value></property>\n".format(*line.split("=", 1)) for line in settings)
                text = text.replace("</configuration>", "".join(properties) + "</configuration>")
            (directory / file.name).write_text(text)

    def run(self, *arguments, **options):
        return run(*java(*arguments, conf=self.conf), **options)

    def fs(self, *arguments, **options):
        return self.run("org.apache.hadoop.fs.FsShell", *arguments, **options)


class Kdc:
    """The realm JFS.TEST, the settings of servers that use it, and a ticket cache for each user."""

    SCRIPT = ROOT / "net/security/testing/kdc.sh"
    USERS = ["hdfs", "alice", "bob", "hive", "oozie", "yarn", "eve", "stray/localhost", f"{SUPERUSER}/localhost"]
    ENGINES = ["yarn", "hbase", "hive"]
    GROUPS = "hdfs=supergroup;alice=staff;bob=staff;carol=other;hive=tools;oozie=tools;yarn=tools;eve=other"
    COMMON = ["hadoop.security.authentication=kerberos", "dfs.namenode.kerberos.principal=nn/_HOST@JFS.TEST"]
    # Without these, a client that is refused retries for minutes.
    FEW_RETRIES = ["-Dipc.client.connect.max.retries.on.sasl=0", "-Ddfs.client.failover.max.attempts=3"]

    def __init__(self, directory):
        self.directory = directory
        self.web = ["dfs.web.authentication.kerberos.principal=HTTP/localhost@JFS.TEST",
                    f"dfs.web.authentication.kerberos.keytab={directory}/HTTP.keytab"]
        self.master = [*self.COMMON, *self.web, f"dfs.namenode.keytab.file={directory}/nn.keytab",
                       "hadoop.rpc.protection=authentication,integrity,privacy",
                       "hadoop.security.auth_to_local=RULE:[2:$1@$0]([nd]n@JFS.TEST)s/.*/hdfs/ RULE:[1:$1@$0](.*@JFS.TEST)s/@.*//"
                       f" RULE:[2:$1]({'|'.join(self.ENGINES)})",
                       "hadoop.proxyuser.hive.groups=staff", "hadoop.proxyuser.hive.hosts=127.0.0.1",
                       "hadoop.proxyuser.oozie.users=*", "hadoop.proxyuser.oozie.hosts=192.0.2.1",
                       "hadoop.security.authorization=true", "security.client.protocol.acl.blocked=eve"]
        self.data = [*self.COMMON, "hadoop.rpc.protection=authentication,privacy",
                     "dfs.datanode.kerberos.principal=dn/localhost@JFS.TEST", f"dfs.datanode.keytab.file={directory}/dn.keytab"]

    def ticket(self, user, proxy_for=None):
        """Returns the environment of a command with this user's ticket. The user `nobody` has none."""
        return {"KRB5CCNAME": f"{self.directory}/{user}.tickets", **({"HADOOP_PROXY_USER": proxy_for} if proxy_for else {})}

    def token(self, file):
        """Returns the environment of a command that has only a delegation token."""
        return {**self.ticket("nobody"), "HADOOP_TOKEN_FILE_LOCATION": str(file)}

    def secure(self, cluster, *settings, data_settings=(), **options):
        """Starts the cluster with Kerberos, and returns a client for it."""
        cluster.start(*settings, *self.master, data_settings=[*self.data, *data_settings], groups=self.GROUPS, **options)
        return Client(self.directory / "client", cluster.masters, *self.COMMON, "hadoop.security.service.user.name.key=nn/_HOST@JFS.TEST")

    def fetch_token(self, client, file):
        return client.run("org.apache.hadoop.hdfs.tools.DelegationTokenFetcher", *self.FEW_RETRIES, "--renewer", "yarn", file,
                          env=self.ticket("alice"))
