"""Locality on four hosts in two racks, which are network namespaces. Needs root.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import re

import network
from harness import random_file, run, wait_for

SIZE = 8 << 20


def test_locality(check, work, cluster):
    data = random_file(work / "data", SIZE)
    with network.hosts(4) as hosts:
        (work / "racks").write_text("".join(f"{host.address} /rack{number // 2}\n" for number, host in enumerate(hosts)))
        with network.cluster_on(hosts, work, cluster, f"net.topology.table.file.name={work}/racks") as master:
            def fs(host, *arguments):
                return run(*host.enter, cluster.bin / "jindo", "fs", "--masters", master, *arguments)

            def locations(host, path):
                listed = re.findall(r"([\d.]+):\d+[],]", fs(host, "-fsck", path, "--files", "--blocks", "--locations").must())
                return [[one.address for one in hosts].index(address) for address in listed]

            def holders():
                return [number for number, host in enumerate(hosts) if any((work / host.name).glob("cache/*_*"))]

            for number, host in enumerate(hosts):
                path = f"/{host.name}"
                fs(host, "-D", "dfs.replication=1", "-put", data, path).must()
                check.that(f"{host.name} writes to itself", wait_for("the cached block", holders) == [number])
                far = hosts[3 - number]
                wait_for("the cache report", lambda: locations(far, path)[0] == number)
                before = host.received_bytes()
                check.reads("it reads its file", fs(host, "-cat", path), data)
                check.that("without the network", host.received_bytes() - before < SIZE / 10)
                cluster.jfs("-uncache", path).must()

            fs(hosts[0], "-put", data, "/three").must()
            wait_for("three copies", lambda: len(holders()) == 3)
            check.that("the other replicas are in the other rack", holders() == [0, 2, 3], holders())
            wait_for("the cache reports", lambda: locations(hosts[3], "/three") == [3, 2, 0])
            # The order above can also arise before all reports have arrived.
            check.that("a host without a copy reads in its rack", wait_for("its rack", lambda: locations(hosts[1], "/three")[0] == 0, 60))
