"""Code that the benchmarks with a distant bucket share: the proxy in front of it, a cluster, and the
settings of Hadoop's client."""
import json
import os
import sys
from pathlib import Path

from daemons import REPOSITORY, fetch

sys.path.insert(0, os.path.join(REPOSITORY, "tests"))
from harness import Cluster, free_port, run, spawn, wait_for  # noqa: E402
from object_stores import make_certificate  # noqa: E402
from processes import listens  # noqa: E402

SOURCES = Path(REPOSITORY, "bench/far")
PROGRAMS = ["namespaced", "storaged", "jindo"]


class Proxy:
    """far/far.go in front of a store, until `stack` ends. `route` has the settings that lead through it."""

    def __init__(self, work, store, stack, https=False):
        if not (work / "far").exists():
            run("go", "build", "-o", work / "far", SOURCES / "far.go").must()
        ports, flags = [free_port()], []
        self.route = {"endpoint": f"http://127.0.0.1:{ports[0]}"}
        self.count_url = f"{self.route['endpoint']}/__count"
        if https:
            ports.append(free_port())
            pem = work / f"far-{ports[1]}.pem"
            make_certificate(pem, pem)
            self.route = {"endpoint": f"https://127.0.0.1:{ports[1]}", "ca_file": pem}
            flags = ["-listen-tls", f"127.0.0.1:{ports[1]}", "-pem", pem]
        stack.enter_context(spawn(work / "far", "-listen", f"127.0.0.1:{ports[0]}", "-store", store.endpoint, *flags))
        wait_for("the proxy", lambda: listens(ports[0]), 30)

    def take_counts(self):
        """Returns the requests by method, `bytes-up` and `bytes-down` since the last call."""
        return json.loads(fetch(self.count_url))


def new_cluster(directory, options, stack):
    """Returns a cluster of the programs in `options`. It is not started yet, and is killed when `stack` ends."""
    programs = Path(f"{directory}-bin")
    programs.mkdir()
    for name in PROGRAMS:
        (programs / name).symlink_to(os.path.abspath(getattr(options, name)))
    cluster = Cluster(directory, programs)
    stack.callback(cluster.kill)
    return cluster


def client_settings(clusters):
    """Returns the settings with which hdfs://NAME reaches `clusters[NAME]`."""
    settings = {"dfs.nameservices": ",".join(clusters)}
    for name, cluster in clusters.items():
        addresses = cluster.masters.split(",")
        settings[f"dfs.ha.namenodes.{name}"] = ",".join(map(str, range(len(addresses))))
        settings |= {f"dfs.namenode.rpc-address.{name}.{number}": address for number, address in enumerate(addresses)}
        settings[f"dfs.client.failover.proxy.provider.{name}"] = "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider"
    return settings
