"""Masters that come and go, each with a loopback address of its own, as in docs/operating/changing-masters.md."""

import contextlib
import re
import shutil
import subprocess

from harness import PORTS, SUPERUSER, java, run, spawn, wait_for
from processes import Daemon, is_free, kill_all

HOSTS = {name: f"127.0.0.{21 + place}" for place, name in enumerate("abcdefgh")}


class MasterPool:
    """Masters are named by the letters of HOSTS. A string of letters is a list of them."""

    def __init__(self, directory, programs, *settings):
        self.directory, self.bin, self.settings = directory, programs, list(settings)
        self.port = next(base for base in PORTS["pool"] if all(map(is_free, range(base, base + 10))))
        self.daemons, self.members = {}, ""
        self.flags = []  # for all commands of jindo

    def peers(self, names):
        return ",".join(f"{HOSTS[name]}:{self.port + 3}" for name in names)

    def clients(self, names):
        return ",".join(f"{HOSTS[name]}:{self.port + 1}" for name in names)

    def lists(self, names):
        return ["namespace.backend.type=raft", f"namespace.backend.raft.initial-conf={self.peers(names)}",
                f"jfs.namespace.server.rpc-address={self.clients(names)}"]

    def join_line(self, name):
        return f"namespace.backend.raft.join={self.peers(name)}"

    def conf(self, name):
        return self.directory / f"{name}.cfg"

    def configure(self, name, *lines):
        (self.directory / name).mkdir(exist_ok=True)
        self.conf(name).touch(0o600)
        self.conf(name).write_text("".join(f"{line.replace('@HOST@', HOSTS[name])}\n" for line in [
            *lines, "namespace.bind-host=@HOST@", f"namespace.rpc.port={self.port + 1}", f"namespace.http.port={self.port + 4}",
            f"namespace.meta-dir={self.directory / name}", "jfs.namespaces=test", *self.settings]))

    def start(self, name, program="namespaced"):
        self.daemons[name] = Daemon(name, [self.bin / program, "--conf", self.conf(name)], self.directory / f"{name}.log")
        self.daemons[name].start()

    def wipe(self, name):
        self.kill(name)
        shutil.rmtree(self.directory / name)
        (self.directory / name).mkdir()

    def kill(self, names=None):
        kill_all([self.daemons[name] for name in names or self.daemons])

    def form(self, names):
        """Starts a new cluster. A single master has the backend rocksdb."""
        for name in names:
            self.configure(name, *([f"jfs.namespace.server.rpc-address={self.clients(name)}"] if len(names) == 1 else
                                   [*self.lists(names), "namespace.backend.raft.hostname=@HOST@"]))
            self.start(name)
        self.members = names
        self.wait_until_whole()

    def allow_changes(self):
        for name in self.members:
            self.conf(name).write_text(f"{self.conf(name).read_text()}{self.join_line(name)}\n")

    def start_new(self, names):
        for name in names:
            self.configure(name, *self.lists(self.members), self.join_line(name))
            self.start(name)

    def start_data_server(self, masters):
        for name in "staging", "blocks":
            (self.directory / name).mkdir(exist_ok=True)
        self.conf("data").write_text("\n".join([
            f"storage.namespace.rpc.address={self.clients(masters)}", "storage.bind-host=127.0.0.1", "storage.advertised-hostname=localhost",
            *(f"storage.{key}.port={self.port + offset}" for offset, key in enumerate(["rpc", "ipc", "http"], 5)),
            f"storage.temp-data-dirs={self.directory}/staging", "jfs.namespaces=test",
            f"jfs.namespaces.test.oss.uri=file://{self.directory}/blocks", ""]))
        self.start("data", "storaged")
        wait_for("the data server", lambda: self.jindo("jfs", "-report").ok, 60)

    def command(self, group, *arguments, at=None):
        options = ["--masters", self.clients(at or self.members), *self.flags]
        return [self.bin / "jindo", group, *([*options, *arguments] if group == "fs" else [*arguments, *options])]

    def jindo(self, *arguments, at=None, **options):
        return run(*self.command(*arguments, at=at), timeout=120, **options)

    def wait_until_whole(self):
        wait_for("all masters", lambda: self.jindo("jfs", "-metaStatus").ok, 60)

    def leader(self):
        host = re.search(r"^master \d+ ([\d.]+):.*: leads$", self.jindo("jfs", "-listMasters").must(), re.M)[1]
        return next(name for name in HOSTS if HOSTS[name] == host)

    def change_arguments(self, add, remove):
        if add and remove:
            return ["-replaceMaster", self.peers(remove), "--with", self.peers(add)]
        return ["-addMaster", self.peers(add)] if add else ["-removeMaster", self.peers(remove)]

    def change(self, add="", remove="", *flags, meanwhile=None):
        """Runs the command, which must succeed, and returns its output. `meanwhile` runs once the change has begun."""
        arguments = [*self.change_arguments(add, remove), *flags]
        print("$ jindo jfs", *arguments, flush=True)
        with spawn(*self.command("jfs", *arguments, "--wait", 120), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
            output = process.stdout.readline()
            if meanwhile:
                meanwhile()
            output += process.stdout.read()
            print(output.partition("\n\n")[0], flush=True)
            assert process.wait() == 0, output
        self.members = "".join(sorted({*self.members, *add} - {*remove}))
        return output

    def crash_leader(self):
        """Kills the leader, and starts it again when it has a successor."""
        leader = self.leader()
        print(f"kill -9 the leader {HOSTS[leader]}", flush=True)
        self.kill(leader)
        self.leader()
        self.start(leader)

    def walk(self):
        """Goes from the single master a to f, g and h. Yields the name and the output of each step."""
        self.allow_changes()
        self.start_new("bc")
        yield "1 to 3", self.change("bc")
        self.start_new("de")
        yield "3 to 5, with a leader killed", self.change("de", meanwhile=self.crash_leader)
        self.start_new("fgh")
        yield "5 to 3 others", self.change("fgh", "abcde")


class SteadyLoad:
    """The stock client of jfs.hadoop.SteadyLoad."""

    def __init__(self, process):
        self.process = process
        self.longest_stall()

    def longest_stall(self):
        """Waits for more operations of each kind. Returns the writer's longest stall since the last call, in milliseconds."""
        print(file=self.process.stdin, flush=True)
        line = self.process.stdout.readline()
        assert line, "the stock client has failed"
        return int(line)

    def verify(self):
        """Ends the load. Returns whether all that was acknowledged is there, and the client's summary."""
        summary = self.process.communicate(timeout=600)[0].strip()
        return self.process.returncode == 0, summary


@contextlib.contextmanager
def steady_load(pool, masters=HOSTS, *flags):
    command = java("jfs.hadoop.SteadyLoad", pool.clients(masters), *flags)
    with open(pool.directory / "client.log", "w") as log, spawn(
            *command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True, env={"HADOOP_USER_NAME": SUPERUSER}) as process:
        yield SteadyLoad(process)
