"""Hosts in network namespaces, each with a data server. The master and MinIO stay on the bridge between them."""

import contextlib
import os

import object_stores
import processes
import pytest
from harness import locked, run, wait_for

BRIDGE, GATEWAY = "nameraft0", "10.213.0.1"


class Host:
    def __init__(self, number):
        self.name, self.address = f"host{number}", f"10.213.0.1{number}"
        self.link = f"nameraft{number}"  # Also the name of its namespace.
        self.enter = ["ip", "netns", "exec", self.link, "unshare", "--uts", "sh", "-c", 'hostname "$0" && exec "$@"', self.name]

    def cut_off(self):
        """Drops all its packets. Its interface stays up, and nobody gets a reset."""
        ip(f"link set {self.link} nomaster")

    def received_bytes(self):
        with open(f"/sys/class/net/{self.link}/statistics/tx_bytes") as file:
            return int(file.read())


def ip(line):
    run("ip", *line.split()).must()


@contextlib.contextmanager
def hosts(count):
    made = [Host(number) for number in range(1, count + 1)]

    def remove():
        for host in made:
            for pid in run("ip", "netns", "pids", host.link).out.split():
                run("kill", "-KILL", pid)
            run("ip", "link", "delete", host.link)
            run("ip", "netns", "delete", host.link)
        run("ip", "link", "delete", BRIDGE)

    # The names and addresses exist once on a machine.
    with locked("network"), contextlib.ExitStack() as stack:
        remove()
        stack.callback(remove)
        if not (run("ip", "link", "add", BRIDGE, "type", "bridge").ok and all(run("ip", "netns", "add", host.link).ok for host in made)):
            pytest.skip("network namespaces need root, with CAP_NET_ADMIN and CAP_SYS_ADMIN")
        ip(f"address add {GATEWAY}/24 dev {BRIDGE}")
        ip(f"link set {BRIDGE} up")
        for host in made:
            ip(f"link add {host.link} master {BRIDGE} up type veth peer name eth0 netns {host.link}")
            for line in f"address add {host.address}/24 dev eth0", "link set eth0 up", "link set lo up":
                ip(f"-netns {host.link} {line}")
        yield made


@contextlib.contextmanager
def cluster_on(hosts, work, cluster, *settings):
    """Starts the cluster, and returns the master's address."""
    os.environ["NO_PROXY"] = os.environ["no_proxy"] = "*"
    cluster.start("namespace.rpc.bind-host=0.0.0.0", *settings, masters=1)
    master = f"{GATEWAY}:{cluster.masters.split(':')[1]}"
    with object_stores.minio(work / "store", host=GATEWAY) as store:
        daemons = []
        for host in hosts:
            (work / host.name).mkdir()
            conf = work / f"{host.name}.cfg"
            conf.write_text("\n".join([f"storage.namespace.rpc.address={master}", f"storage.temp-data-dirs={work / host.name}", *store.settings("blocks"), ""]))
            daemons.append(processes.Daemon(host.name, [*host.enter, cluster.bin / "storaged", "--conf", conf], f"{work / host.name}.log"))
            daemons[-1].start()
        try:
            wait_for("the data servers", lambda: cluster.jfs("-report").ok and all(host.address in cluster.jfs("-report", "--json").out for host in hosts))
            cluster.fs("-chmod", "777", "/").must()
            yield master
        finally:
            processes.kill_all(daemons)
