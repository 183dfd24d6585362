"""Programs that run in the background on this machine. tools/cluster and the benchmarks use this
module."""
import contextlib
import os
import re
import signal
import socket
import subprocess
import time

TICKS = os.sysconf("SC_CLK_TCK")


class Failure(Exception):
    """An error for the user. Printed without a traceback."""


class TooLate(Failure):
    """Something did not happen in time."""


def stat_fields(pid):
    """Returns the fields of /proc/PID/stat after the name, or None if there is no such process."""
    try:
        with open(f"/proc/{pid}/stat", errors="replace") as stat:
            return stat.read().rpartition(")")[2].split()
    except (FileNotFoundError, ProcessLookupError):
        return None


class Process:
    """A process, known by its id and the time when it began. The time is necessary because the
    kernel uses an id again after the process has ended."""

    def __init__(self, pid, began):
        self.pid, self.began = pid, began

    def running(self):
        fields = stat_fields(self.pid)
        if fields is None or int(fields[19]) != self.began:
            return False
        # Z is a zombie: its first thread has ended. Other threads may still wait for the disk, and
        # until they end, the process has its locks and ports.
        return fields[0] != "Z" or int(fields[17]) > 1

    def send(self, number):
        """Sends a signal, unless the process has ended."""
        if self.running():
            with contextlib.suppress(ProcessLookupError):
                os.kill(self.pid, number)


class Daemon:
    """A program that runs in the background, in its own session, with its output in a log file.

    With `pid_path`, the program goes on after this one has ended. That file then holds the process,
    so that a later call finds it. Without `pid_path`, the program ends together with this one."""

    def __init__(self, name, command, log_path, pid_path=None):
        self.name, self.command, self.log_path, self.pid_path = name, command, log_path, pid_path
        self.child = None
        self.process = self.recorded_process()

    def recorded_process(self):
        """Returns the process in the pid file, or None."""
        if self.pid_path is None:
            return None
        try:
            with open(self.pid_path) as file:
                words = file.read().split()
        except FileNotFoundError:
            return None
        return Process(int(words[0]), int(words[1])) if len(words) == 2 else None

    @property
    def pid(self):
        return self.process.pid

    def start(self):
        command = self.command
        if self.pid_path is None:
            command = ["setpriv", "--pdeathsig", "KILL", "--", *command]
        with open(self.log_path, "ab") as log:
            self.child = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                          start_new_session=True)
        # The fields exist even if the process has ended, because its exit status was not read yet.
        self.process = Process(self.child.pid, int(stat_fields(self.child.pid)[19]))
        if self.pid_path is not None:
            with open(self.pid_path, "w") as file:
                file.write(f"{self.process.pid} {self.process.began}\n")

    def running(self):
        if self.child is not None:
            # Reads the exit status, so that no zombie stays.
            self.child.poll()
        return self.process is not None and self.process.running()

    def check(self):
        """Fails with the end of the log if the program has ended."""
        if self.running():
            return
        self.forget()
        how = "ended"
        if self.child is not None:
            code = self.child.wait()
            how += f" by signal {-code}" if code < 0 else f" with exit status {code}"
        raise Failure(f"{self.name} {how}; the end of {self.log_path}:\n{self.log_end()}")

    def log_end(self):
        with open(self.log_path, errors="replace") as log:
            return "".join(log.readlines()[-8:]).rstrip("\n")

    def forget(self):
        """Deletes the pid file of a program that has ended."""
        if self.pid_path is not None:
            with contextlib.suppress(FileNotFoundError):
                os.unlink(self.pid_path)

    def kill(self):
        kill_all([self])

    def cpu_seconds(self):
        fields = stat_fields(self.pid)
        if fields is None:
            raise Failure(f"{self.name} has ended; see {self.log_path}")
        return (int(fields[11]) + int(fields[12])) / TICKS

    def memory_bytes(self, peak=False):
        """Returns the memory that the process uses now, or the most that it has used."""
        field = "VmHWM" if peak else "VmRSS"
        with open(f"/proc/{self.pid}/status") as status:
            return int(re.search(rf"^{field}:\s+(\d+) kB", status.read(), re.MULTILINE).group(1)) * 1024

    def thread_seconds(self):
        """Returns the CPU time that each thread has used, by its id."""
        threads = {name: stat_fields(f"{self.pid}/task/{name}") for name in os.listdir(f"/proc/{self.pid}/task")}
        return {name: (int(fields[11]) + int(fields[12])) / TICKS for name, fields in threads.items() if fields}


def kill_all(daemons):
    """Sends SIGKILL to all daemons at once, and waits until they have ended."""
    for daemon in daemons:
        if daemon.process is not None:
            daemon.process.send(signal.SIGKILL)
    for daemon in daemons:
        while daemon.running():
            time.sleep(0.01)
        daemon.forget()


def stop_all(daemons, seconds):
    """Sends SIGTERM to all daemons, and waits until they have ended. Kills those that still run
    after so many seconds, and returns them."""
    for daemon in daemons:
        if daemon.process is not None:
            daemon.process.send(signal.SIGTERM)
    deadline = time.monotonic() + seconds
    while any(daemon.running() for daemon in daemons) and time.monotonic() < deadline:
        time.sleep(0.05)
    late = [daemon for daemon in daemons if daemon.running()]
    kill_all(daemons)
    return late


def wait_until(what, daemons, seconds, probe, pause=0.1):
    """Calls the probe until it returns something, and returns that. Fails if a daemon ends, or
    after so many seconds."""
    deadline = time.monotonic() + seconds
    while True:
        for daemon in daemons:
            daemon.check()
        with contextlib.suppress(OSError):
            found = probe()
            if found is not None:
                return found
        if time.monotonic() > deadline:
            logs = ", ".join(daemon.log_path for daemon in daemons)
            raise TooLate(f"{what} within {seconds} s" + (f"; see {logs}" if logs else ""))
        time.sleep(pause)


def is_free(port):
    """Returns true if a program could listen on this port of the loopback interface."""
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
    return True


def listens(port):
    """Returns true if a program listens on this port of the loopback interface."""
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0
