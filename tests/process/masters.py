"""Masters that a test starts one by one, with a Tablestore mock and a client for single calls."""

import contextlib
import http.client
import io
import itertools
import os
import shutil
import socket
import subprocess
import time
from pathlib import Path

import processes
from harness import SUPERUSER, Result, wait_for
from local_cluster import LocalCluster, OtsMock, master_ports, write_file

SECRET = "a-secret-that-no-log-may-have"
READ_ONLY = "ErrorCode : 25021 , ErrorMsg: Namespace is under recovery mode, and is read-only."
# Settings that begin with a dot belong to the group's backend.
UPLOAD, RECOVER, WAIT = ".async.ots.enabled=true", ".recovery.mode=true", ".ots.wait=true"
# Shorter than a writer's heartbeat interval, so the writer must have ended.
SEAL_SOON = "namespace.ots.seal-after-ms=2000"
TIMEOUT = 120
reservations = []


def reserve_ports():
    """Returns the first of 30 ports that no other test takes while this process lives."""
    for base in range(26000, 32000, 30):
        reservations.append(socket.socket(socket.AF_UNIX))
        with contextlib.suppress(OSError):
            reservations[-1].bind(f"\0jfs-ports-{base}")
            if all(map(processes.is_free, range(base, base + 30))):
                return base
        reservations.pop().close()
    raise AssertionError("no ports are free")


def fetch(port, path, method="GET", body=None):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=TIMEOUT)) as connection:
        connection.request(method, path, body)
        response = connection.getresponse()
        assert response.status == 200, response.read()
        return response.read().decode()


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def read_varint(stream):
    byte = stream.read(1)[0]
    return byte if byte < 128 else byte & 127 | read_varint(stream) << 7


def delimited(value):
    """Encodes a protobuf string, or a message that is given as the tuple of its fields 1, 2, ..."""
    if isinstance(value, tuple):
        value = b"".join(varint(tag << 3) + varint(field) if isinstance(field, int) else varint(tag << 3 | 2) + delimited(field)
                         for tag, field in enumerate(value, 1) if field is not None)
    value = value.encode() if isinstance(value, str) else value
    return varint(len(value)) + value


def read_message(stream):
    end, fields = read_varint(stream) + stream.tell(), {}
    while stream.tell() < end:
        key, value = read_varint(stream), read_varint(stream)
        fields[key >> 3] = stream.read(value) if key & 7 == 2 else value
    return fields


class Refused(Exception):
    """The master's error, or the last one of each master if the retries have timed out."""


class RpcClient:
    """Makes single calls of ClientProtocol as the superuser, which no shell can: each of its commands reads first."""

    PROTOCOL = "org.apache.hadoop.hdfs.protocol.ClientProtocol"

    def __init__(self, ports, timeout):
        self.ports, self.timeout, self.id, self.calls = list(ports), timeout, os.urandom(16), itertools.count()

    def attempt(self, number, retry, method, fields):
        # The call id and the retry count are zigzag-encoded; -3 announces the connection's context.
        context = (2, 0, 5, self.id), (None, (SUPERUSER,), self.PROTOCOL)
        call = (2, 0, 2 * number, self.id, 2 * retry), (method, self.PROTOCOL, 1), fields
        frames = (b"".join(map(delimited, messages)) for messages in (context, call))
        with socket.create_connection(("127.0.0.1", self.ports[0]), min(self.timeout, 15)) as link, link.makefile("rb") as answer:
            link.sendall(b"hrpc\x09\0\0" + b"".join(len(frame).to_bytes(4, "big") + frame for frame in frames))
            if not (frame := answer.read(int.from_bytes(answer.read(4), "big"))):
                raise ConnectionError("closed by the master")
            return io.BytesIO(frame)

    def call(self, method, *fields):
        number, deadline, problems = next(self.calls), time.monotonic() + self.timeout, {}
        for retry in itertools.count():
            try:
                answer = self.attempt(number, retry, method, fields)
                if (header := read_message(answer))[2] == 0:
                    return read_message(answer)
                if not header[4].endswith((b"StandbyException", b"RetriableException", b"RetryOnActiveException")):
                    raise Refused(header[5].decode())
                problems[self.ports[0]] = header[5].decode()
            except OSError as error:
                problems.setdefault(self.ports[0], str(error))
            if time.monotonic() > deadline:
                raise Refused(str(problems))
            self.ports.append(self.ports.pop(0))
            time.sleep(0.05)

    def mkdirs(self, *paths):
        for path in paths:
            self.call("mkdirs", path, (0o755,), True)

    def create(self, path):
        self.call("create", path, (0o644,), "holder", 1, True, 1, 128 << 20)

    def exists(self, *paths):
        return all(self.call("getFileInfo", path) for path in paths)


def refusal(call, *arguments):
    """Returns the error of a client's call, or an empty string."""
    try:
        call(*arguments)
        return ""
    except Refused as error:
        return str(error)


def numbered(prefix, count):
    return [f"{prefix}{number}" for number in range(count)]


class Tablestore:
    """A running ots_mock, which keeps its port and its rows across restarts."""

    def __init__(self, directory, programs):
        self.mock = OtsMock(reserve_ports())
        self.settings = self.mock.settings(SECRET, "ots")
        write_file(f"{directory}.secret", SECRET, 0o600)
        self.command = self.mock.command(programs / "ots_mock", directory, f"{directory}.secret")
        self.daemon = processes.Daemon("ots_mock", [], f"{directory}.log")
        self.kill = self.daemon.kill
        self.start()

    def start(self, *faults):
        self.daemon.command = [*self.command, *(f"--fault={rule}" for rule in faults)]
        self.daemon.start()
        processes.wait_until("ots_mock does not serve", [self.daemon], TIMEOUT, lambda: fetch(self.mock.port + 1, "/faults"))

    def add_fault(self, rule):
        fetch(self.mock.port + 1, "/faults", "POST", rule)

    def clear_faults(self):
        fetch(self.mock.port + 1, "/faults", "DELETE")


class Group(RpcClient):
    """Masters, numbered from 0, and their client. Methods that take numbers mean all masters if they get none."""

    def __init__(self, directory, programs, count, backend, settings):
        self.bin, self.backend, self.own_ports = programs, backend, master_ports(reserve_ports(), count)
        super().__init__([each.rpc for each in self.own_ports], TIMEOUT)
        # A busy machine must not cause an election.
        patient = ["namespace.backend.raft.election-timeout-ms=3000"] * (backend == "raft")
        self.files = LocalCluster(str(directory), programs / "namespaced")
        self.files.create(self.own_ports, ["namespace.log.segment-bytes=4m", "namespace.disk.reserve-bytes=0", *patient, *settings], True, backend)
        self.daemons, self.all = self.files.masters(goes_on=False), range(count)
        self.disks = [Path(self.files.data(number + 1)) for number in self.all]
        self.log_starts = [0] * count

    def start(self, *settings, only=None):
        """The settings override the file for this start."""
        flags = [f"--namespace.backend.{self.backend}{line}" if line[0] == "." else f"--{line}" for line in settings]
        for number in self.all if only is None else [only]:
            daemon = self.daemons[number]
            assert not daemon.running()
            # The masters have none, one and two RPC threads, whatever the machine has.
            daemon.command[3:] = [f"--namespace.rpc.threads={number}", *flags]
            self.log_starts[number] = os.path.getsize(daemon.log_path) if daemon.child else 0
            daemon.start()
        return self

    def run_to_exit(self, code, *settings, only=0):
        """Starts a master that must end by itself, and returns its log."""
        assert self.start(*settings, only=only).daemons[only].child.wait(TIMEOUT) == code
        return self.log(only)

    def kill(self, *numbers):
        processes.kill_all([self.daemons[number] for number in numbers or self.all])

    def stop(self, *numbers):
        daemons = [self.daemons[number] for number in numbers or self.all]
        processes.stop_all(daemons, TIMEOUT)
        assert [daemon.child.wait() for daemon in daemons] == [0] * len(daemons)

    def restart(self, *settings):
        self.stop()
        return self.start(*settings)

    def wipe(self, *numbers):
        for number in numbers or self.all:
            shutil.rmtree(self.disks[number])
            self.disks[number].mkdir()

    def log(self, number=0):
        """Returns what a master has logged since its last start."""
        return Path(self.daemons[number].log_path).read_bytes()[self.log_starts[number]:].decode(errors="replace")

    def wait_for_log(self, text, number=0):
        wait_for(f"'{text}' in the log", lambda: text in self.log(number), TIMEOUT)

    def jindo(self, line, answer=""):
        family, *words = line.split()
        done = subprocess.run([self.bin / "jindo", family, "--conf", self.files.configuration(1), *words], input=answer.encode(), capture_output=True)
        return Result(done.args, done.returncode, done.stdout, done.stderr)

    def expect(self, code, line, *texts, answer=""):
        """Runs jindo, checks its exit code and output, and returns the output."""
        result = self.jindo(line, answer)
        assert result.returncode == code and all(text in result.text for text in texts), result
        return result.text

    def wait_for_success(self, line="jfs -metaStatus"):
        wait_for(line, lambda: self.jindo(line).ok, TIMEOUT, 0.3)

    def status(self):
        """Returns the leader's status line and explanation, or an empty string during an election."""
        lines = self.jindo("jfs -metaStatus -detail -explain").out.splitlines()
        return next((f"{line}\n{lines[-1]}" for line in lines if line.startswith("LEADER ")), "")

    def wait_for_status(self, *texts):
        deadline = time.monotonic() + TIMEOUT
        while not (status := self.status()) or not all(text in status for text in texts):
            assert time.monotonic() < deadline, f"no {texts} in: {status}"
            time.sleep(0.3)
        return status

    def leader(self):
        return (int(self.wait_for_status().split()[1].rpartition(":")[2]) - self.own_ports[0].rpc) // 10

    def mirror(self, *paths):
        """Creates directories, and waits until the mirror has everything."""
        self.mkdirs(*paths)
        self.wait_for_status("_synced=1")
        return self

    def recover(self):
        self.start(RECOVER, SEAL_SOON).wait_for_status("state=FINISH")
        return self

    def claim(self, path):
        """Ends recovery mode, and creates a directory once that is possible."""
        self.restart(UPLOAD)
        wait_for("the claim", lambda: not refusal(self.mkdirs, path), TIMEOUT)
        self.wait_for_status("_synced=1", "mirrored=2:")
