"""The leader's machine freezes, or loses its network, under three kinds of writers. Needs root, for network namespaces.

No write may fail, or wait for a data server's or gateway's whole timeout. The longest stall of each writer is printed.

  --seconds N  the RPC and connect timeouts of Hadoop's client (default: 5; 0: Hadoop's defaults)
  --bin DIR    directory of the programs (default: JFS_BIN, else they are built)
"""

import concurrent.futures
import re
import signal
import threading
import time
import types

import network
import processes
import pytest
from harness import SUPERUSER, random_file, run, wait_for
from stock_session import open_session

# Of one call to the masters, at a data server and in a WebHDFS gateway.
CALL_TIMEOUT = 30


class Writer:
    """Calls write(PATH) until `stop` is set."""

    def __init__(self, name, write, stop):
        self.name, self.write, self.stop, self.written, self.longest = name, write, stop, 0, 0

    def run(self):
        while not self.stop.wait(0.1):
            began = time.monotonic()
            self.write(f"/{self.name.replace(' ', '-')}-{self.written}")
            self.longest = max(self.longest, time.monotonic() - began)
            self.written += 1


@pytest.fixture
def site(work, programs, monkeypatch):
    """Three masters and a data server, each on its own host."""
    for name in "NO_PROXY", "no_proxy":
        monkeypatch.setenv(name, "*")
    (work / "store").mkdir()
    with network.hosts(4) as hosts:
        masters = ",".join(f"{host.address}:8101" for host in hosts[:3])
        common = [f"--masters={masters}", f"--store.uri=file://{work}/store", "--dfs.webhdfs.enabled=true"]
        daemons = {}
        for host in hosts:
            (work / host.name).mkdir()
            own = [programs / "storaged", f"--storage.advertised-hostname={host.address}"] if host is hosts[3] else [
                programs / "namespaced", f"--namespace.backend.raft.hostname={host.address}", "--namespace.log.segment-bytes=4m",
                "--namespace.superuser.hosts=*"]
            daemons[host] = processes.Daemon(host.name, [*host.enter, *own, *common, f"--dir={work / host.name}"], f"{work / host.name}.log")
            daemons[host].start()
        try:
            wait_for("the data server", lambda: "ready for clients" in (work / f"{hosts[3].name}.log").read_text())
            yield types.SimpleNamespace(masters=masters, hosts=hosts[:3], daemons=daemons)
        finally:
            processes.kill_all(daemons.values())


@pytest.mark.parametrize("fault", ["frozen", "cut off"])
def test_silent_leader(check, option, work, programs, superuser, site, fault):
    file, timeout = random_file(work / "file", 1000), option("seconds", 5)
    status = run(programs / "jindo", "jfs", "-metaStatus", "-detail", "--masters", site.masters).must()
    leader = next(host for host in site.hosts if re.search(rf"^LEADER {host.address}\b", status, re.M))
    follower = next(host for host in site.hosts if host is not leader)
    settings = {"ipc.client.rpc-timeout.ms": 1000 * timeout, "ipc.client.connect.timeout": 1000 * timeout} if timeout else {}

    def shell(path):
        run(programs / "jindo", "fs", "--masters", site.masters, "-put", "-d", file, path).must()

    def web(path):
        url = f"http://{follower.address}:8104/webhdfs/v1{path}?op=CREATE&replication=1&user.name={SUPERUSER}"
        run("curl", "-sSL", "--fail-with-body", "-T", file, url).must()

    stop = threading.Event()
    with open_session(work / "conf", site, settings) as session, concurrent.futures.ThreadPoolExecutor(3) as threads:
        writers = [Writer("nameraft fs", shell, stop), Writer("WebHDFS", web, stop),
                   Writer("stock client", lambda path: session.write(path, 1000), stop)]
        runs = [threads.submit(writer.run) for writer in writers]

        def await_writes(count):
            goals = [writer.written + count for writer in writers]
            wait_for("the writers", lambda: any(each.done() for each in runs) or all(w.written >= goal for w, goal in zip(writers, goals)), 900)

        try:
            await_writes(5)
            for writer in writers:
                writer.longest = 0
            if fault == "frozen":
                site.daemons[leader].process.send(signal.SIGSTOP)
            else:
                leader.cut_off()
            await_writes(5)
        finally:
            stop.set()
        for each in runs:
            each.result()
    for writer in writers:
        print(f"{fault}: the longest write of {writer.name} took {writer.longest:.1f} s")
        # With its defaults, the stock client waits for minutes by itself.
        limit = CALL_TIMEOUT if timeout or writer is not writers[-1] else float("inf")
        check.that(f"{writer.name} has followed the new leader", writer.longest < limit)
