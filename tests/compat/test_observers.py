"""Follower reads with Hadoop's ObserverReadProxyProvider.

The client must read its own writes, also while masters are killed. The masters' metrics must show that followers served
this client, and no other.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

from harness import ROOT, java, stream


def test_observers(check, cluster):
    cluster.start(data_servers=1)
    ports = ",".join(cluster.files.setting("namespace.http.port", number) for number in cluster.files.numbers())
    check.adopt(stream(*java("-Djfs.data=yes", "jfs.hadoop.ObserverReads", cluster.masters, ports, ROOT / "tools/cluster",
                             cluster.directory, cluster.bin)))
