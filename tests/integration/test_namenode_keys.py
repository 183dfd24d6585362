"""Keys of a NameNode that the masters replicate, across reloads and failovers. tests/suite checks what each one means.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import http.client

import pytest
from harness import DFSADMIN, SUPERUSER, Client, run, wait_for


def reload(cluster):
    run("pkill", "-HUP", "-f", f"namespaced.*{cluster.directory}/").must()


def test_protected_directories(check, cluster):
    cluster.start("fs.protected.directories=/warehouse/sales/, /empty")
    cluster.fs("-mkdir", "-p", "/warehouse/sales/2024", "/warehouse-old/a", "/empty", "/later/a").must()
    for command in ["-rm", "-r", "/warehouse"], ["-rm", "-r", "/.reserved/raw/warehouse/sales"], ["-mv", "/warehouse", "/moved"]:
        check.prints(" ".join(command), "non-empty protected", cluster.fs(*command))
    check.succeeds("empty and other directories", cluster.fs("-rm", "-r", "/empty", "/warehouse-old"))

    cluster.remove("fs.protected.directories")
    cluster.append("master-*", "fs.protected.directories=/later")
    reload(cluster)
    wait_for("the new list", lambda: cluster.fs("-rm", "-r", "/warehouse").ok)
    cluster("kill-leader")
    check.prints("after a failover", "non-empty protected", cluster.fs("-rm", "-r", "/later"))
    check.prints("a relative path", "not a plain absolute path",
                 run(cluster.bin / "namespaced", "--conf", cluster.conf, "--check-config", "--fs.protected.directories=later"))


def test_replication(check, work, cluster):
    cluster.start("dfs.namenode.replication.min=2", masters=1, data_servers=4)
    cluster.fs("-put", __file__, "/file").must()
    for factor in 2, 4:
        check.succeeds(f"-setrep -w {factor}", cluster.fs("-setrep", "-w", factor, "/file", timeout=100))
    check.prints("below the minimum", "required minimum of 2", cluster.fs("-setrep", 1, "/file"))
    for number in 1, 2, 3:
        cluster.terminate(f"data-{number}")
    client = Client(work / "conf", ",".join(3 * [cluster.masters]))
    check.prints("too few servers", "1 of the 2 minReplication nodes",
                 client.fs("-Ddfs.client.block.write.locateFollowingBlock.retries=0", "-put", __file__, "/other"))


def test_disabled_acls_leave_service_acls_alone(check, work, cluster):
    cluster.start("dfs.namenode.acls.enabled=false", "hadoop.security.authorization=true", masters=1, data_servers=0)
    client = Client(work / "conf", ",".join(3 * [cluster.masters]))
    check.prints("an ACL", "Support for ACLs has been disabled", cluster.fs("-setfacl", "-m", "user:bob:r--", "/"))
    check.succeeds("-refreshServiceAcl",
                   client.run(DFSADMIN, "-fs", f"hdfs://{cluster.masters}", "-refreshServiceAcl"))


def test_webhdfs_refuses_an_upload_before_its_end(check, cluster):
    cluster.start("dfs.webhdfs.enabled=true", "dfs.namenode.fs-limits.max-blocks-per-file=1", masters=1, data_servers=1)
    client = http.client.HTTPConnection("127.0.0.1", cluster.data_port(1, "http"))
    with pytest.raises(ConnectionError):
        client.request("PUT", f"/webhdfs/v1/file?op=CREATE&blocksize=1048576&user.name={SUPERUSER}", (bytes(1 << 20) for _ in range(200)))
    check.prints("the reason", "maximum number of blocks", client.getresponse().read().decode())
