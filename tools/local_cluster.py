"""Masters on this machine: their ports, configurations, data and processes. tools/cluster and the
benchmarks use this module."""
import collections
import glob
import os
import shutil
import subprocess

from processes import Daemon, Failure

# The ports of a master: for clients, for the other masters, and for metrics.
Ports = collections.namedtuple("Ports", "rpc peer http")


def master_ports(base, count):
    """Returns the ports of so many masters. Each master has ten numbers, and uses three of them."""
    return [Ports(first + 1, first + 3, first + 4) for first in range(base, base + 10 * count, 10)]


class OtsMock:
    """The address and the names of a Tablestore mock on this machine. Its control port is the next
    one after `port`."""

    def __init__(self, port, instance="mock-inst", access_key="mock-key"):
        self.port, self.instance, self.access_key = port, instance, access_key
        self.control = f"127.0.0.1:{port + 1}"

    def settings(self, secret, backend, recovery=False):
        """Returns the lines of configuration for masters that keep a mirror or their log here, or
        that recover from the mirror."""
        lines = [f"namespace.ots.instance={self.instance}", f"namespace.ots.endpoint=http://127.0.0.1:{self.port}",
                 f"namespace.ots.accessKey={self.access_key}", f"namespace.ots.accessSecret={secret}"]
        if backend != "ots":
            lines += [f"namespace.backend.{backend}.async.ots.enabled={str(not recovery).lower()}",
                      f"namespace.backend.{backend}.recovery.mode={str(recovery).lower()}"]
        return lines

    def command(self, program, data, secret_file):
        return [program, "--listen", f"127.0.0.1:{self.port}", "--control", self.control, "--data", data,
                "--instance", self.instance, "--access-key", self.access_key, "--secret-file", secret_file]


def backend_of(count):
    """Returns the type of the backend for so many masters."""
    return "rocksdb" if count == 1 else "raft"


class LocalCluster:
    """One master or several. The directory holds conf/master-N.cfg, log/master-N.log,
    run/master-N.pid and, for the data, master-N/."""

    def __init__(self, directory, namespaced):
        self.directory, self.namespaced = directory, namespaced

    def path(self, *names):
        return os.path.join(self.directory, *names)

    def configuration(self, number):
        return self.path("conf", f"master-{number}.cfg")

    def data(self, number):
        return self.path(f"master-{number}")

    def numbers(self):
        """Returns the numbers of the configured masters: 1, 2, 3 or 1 or none."""
        return range(1, len(glob.glob(glob.escape(self.path("conf")) + "/master-*.cfg")) + 1)

    def setting(self, key, number=1):
        """Returns the value of a key in the configuration of a master, or None."""
        value = None
        with open(self.configuration(number)) as file:
            for line in file:
                if line.startswith(key + "="):
                    value = line.partition("=")[2].strip()
        return value

    def create(self, ports, settings, private=False, backend=None):
        """Configures one master for each element of `ports`. `settings` are more lines for all of
        them. If there is a secret in the lines, `private` must be true: then only this user can
        read the files. `backend` is its type; None: that of backend_of()."""
        backend = backend or backend_of(len(ports))
        for folder in ("conf", "log", "run"):
            os.makedirs(self.path(folder), exist_ok=True)
        peers = ",".join(f"127.0.0.1:{each.peer}:0" for each in ports)
        addresses = ",".join(f"127.0.0.1:{each.rpc}" for each in ports)
        namespaces = [] if any(line.startswith("jfs.namespaces=") for line in settings) else ["jfs.namespaces=test"]
        texts = {}
        for number, own in enumerate(ports, 1):
            lines = ["# Written by tools/local_cluster.py; edit it as you like.",
                     f"namespace.backend.type={backend}"]
            if backend == "raft":
                lines += [f"namespace.backend.raft.initial-conf={peers}",
                          f"namespace.backend.raft.hostname=127.0.0.1:{own.peer}"]
            lines += [f"jfs.namespace.server.rpc-address={addresses}", "namespace.bind-host=127.0.0.1",
                      f"namespace.rpc.port={own.rpc}", f"namespace.http.port={own.http}",
                      f"namespace.meta-dir={self.data(number)}", *namespaces, *settings]
            texts[number] = "\n".join(lines) + "\n"
        self.write(texts, 0o600 if private else 0o644)

    def change(self, settings):
        """Sets keys in the configurations of all masters. `settings` are lines KEY=VALUE. The last
        one for a key counts."""
        settings = list({line.partition("=")[0]: line for line in settings}.values())
        keys = tuple(line.partition("=")[0] + "=" for line in settings)
        texts = {}
        for number in self.numbers():
            with open(self.configuration(number)) as file:
                rest = [line.rstrip("\n") for line in file if not line.startswith(keys)]
            texts[number] = "\n".join([*rest, *settings]) + "\n"
        self.write(texts)

    def write(self, texts, mode=0o600):
        """Writes the configurations of all masters, or none if one of them is wrong. `mode` is for
        new files; the others keep theirs. Makes the directories of new masters."""
        for number, text in texts.items():
            path = self.configuration(number)
            write_file(path + ".new", text, os.stat(path).st_mode & 0o777 if os.path.exists(path) else mode)
        for number in texts:
            path = self.configuration(number) + ".new"
            checked = subprocess.run([self.namespaced, "--conf", path, "--check-config"], stdin=subprocess.DEVNULL,
                                     stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
            if checked.returncode != 0:
                raise Failure(f"the configuration of master {number} is refused, so nothing is changed; see {path}:\n"
                              + checked.stderr.strip())
        for number in texts:
            # Only a new master gets a directory here. If the directory of an old one is missing, a
            # disk may not be mounted.
            if not os.path.exists(self.configuration(number)):
                os.makedirs(self.data(number), exist_ok=True)
        for number in texts:
            os.rename(self.configuration(number) + ".new", self.configuration(number))

    def wipe(self):
        """Deletes the data of all masters."""
        for number in self.numbers():
            if os.path.exists(self.data(number)):
                shutil.rmtree(self.data(number))
            os.makedirs(self.data(number))

    def shown_address(self, number):
        """Returns the address of a master in the output of -metaStatus."""
        return self.setting("namespace.backend.raft.hostname", number) or f"127.0.0.1:{self.setting('namespace.rpc.port', number)}"

    def daemon(self, name, command, goes_on=True):
        """Returns a daemon with its files in this directory. If `goes_on` is false, it ends
        together with this program."""
        return Daemon(name, command, self.path("log", name + ".log"), self.path("run", name + ".pid") if goes_on else None)

    def masters(self, goes_on=True):
        return [self.daemon(f"master-{number}", [self.namespaced, "--conf", self.configuration(number)], goes_on)
                for number in self.numbers()]


def write_file(path, text, mode):
    """Writes a new file. From the beginning, it has no more rights than `mode`."""
    if os.path.exists(path):
        os.unlink(path)
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, mode), "w") as file:
        file.write(text)
