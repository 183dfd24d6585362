"""`jindo fs` honours the settings of Hadoop's client, or says that it does not.

  --bin DIR   directory of the programs (default: JFS_BIN, else they are built)
"""

from harness import Client, random_file


def test_client_settings(check, work, cluster):
    # As behind NAT, the data server is not at the address that it advertises. Only its name leads to it.
    cluster.start(masters=1, data_servers=1,
                  data_settings=["storage.advertised-address=224.0.0.1", "storage.advertised-hostname=localhost"])
    client = Client(work / "client", ",".join([cluster.masters] * 3), "dfs.client.use.datanode.hostname=true",
                    "fs.trash.interval=60", "dfs.blocksize=2m")
    site, file = {"HADOOP_CONF_DIR": client.conf}, random_file(work / "file", 3 << 20)
    check.succeeds("jindo writes by host name", cluster.fs("-put", file, "/f", env=site))
    check.reads("jindo reads by host name", cluster.fs("-cat", "/f", env=site), file)
    stock = client.fs("-Ddfs.client.use.datanode.hostname=true", "-fs", f"hdfs://{cluster.masters}", "-cat", "/f")
    check.reads("the stock client does, too", stock, file)
    check.that("the address alone fails", not cluster.fs("-cat", "/f").ok)
    check.prints("the block size is that of the file", str(2 << 20), cluster.fs("-stat", "%o", "/f"))
    check.prints("another key causes a warning", "io.file.buffer.size has no effect", cluster.fs("-Dio.file.buffer.size=1", "-ls", "/"))
    check.prints("the trash is on", "to trash", cluster.fs("-rm", "/f", env=site))
    (client.conf / "hdfs-site.xml").write_text("<configuration>")
    check.prints("a malformed file is an error", "hdfs-site.xml: ", cluster.fs("-ls", "/", env=site))
