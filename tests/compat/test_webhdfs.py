"""Writes and reads files through WebHDFS with curl, PyPI's hdfs and `hadoop fs`, on three masters and a data server.

  --reference  run on the reference HDFS instead, to show that the expected output is that of HDFS
  --record     only write a NameNode's replies to tests/web/requests.txt into tests/web/namenode_answers.txt
  --bin DIR    directory of the programs (default: JFS_BIN, else they are built)
"""

import sys

from harness import HADOOP, ROOT, SUPERUSER, free_port, java, random_file, run, virtualenv


def test_webhdfs(check, option, work, superuser, reference, new_cluster):
    if option("reference") or option("record"):
        address, masters = f"127.0.0.1:{free_port()}", None
        reference(f"dfs.namenode.http-address={address}", "dfs.datanode.hostname=127.0.0.1",
                  "dfs.client.block.write.replace-datanode-on-failure.enable=false", data_node=True)
    else:
        cluster = new_cluster().start("dfs.webhdfs.enabled=true", data_servers=1)
        address, masters = f"127.0.0.1:{cluster.files.setting('namespace.http.port')}", cluster.masters
    if option("record"):
        answers = run(sys.executable, "-B", ROOT / "tests/web/conversation.py", f"http://{address}").must()
        (ROOT / "tests/web/namenode_answers.txt").write_text(answers)
        return
    (work / "core-site.xml").write_text("<configuration/>")
    large, twice = random_file(work / "large", 30_000_000), work / "twice"
    twice.write_bytes(large.read_bytes() * 2)

    def curl(operation, *flags):
        return run("curl", "-sS", "--noproxy", "*", "-L", "-w", "%{stderr}status %{http_code}\n", *flags,
                   f"http://{address}/webhdfs/v1/curl/f?op={operation}&user.name={SUPERUSER}")

    def fs(*arguments, **options):
        return run(*java("org.apache.hadoop.fs.FsShell", "-fs", f"webhdfs://{address}", *arguments, conf=work), **options)

    check.prints("CREATE", "status 201", curl("CREATE&blocksize=8388608", "-T", large))
    check.prints("CREATE again", "FileAlreadyExistsException", curl("CREATE", "-T", large))
    check.reads("OPEN", curl("OPEN"), large)
    check.prints("APPEND", "status 200", curl("APPEND", "-X", "POST", "-T", large))
    check.reads("OPEN after APPEND", curl("OPEN"), twice)

    python = virtualenv(HADOOP / "clients/webhdfs_requirements.txt") / "python"
    check.succeeds("PyPI's hdfs", run(python, HADOOP / "clients/webhdfs_session.py", f"http://{address}", SUPERUSER, work))

    check.succeeds("-mkdir", fs("-mkdir", "-p", "/java/a b+c"))
    check.succeeds("-put", fs("-put", "-p", large, "/java/a b+c/f"))
    check.succeeds("-appendToFile", fs("-appendToFile", large, "/java/a b+c/f"))
    check.reads("-cat", fs("-cat", "/java/a b+c/f"), twice)
    check.succeeds("-mv", fs("-mv", "/java/a b+c/f", "/java/g"))
    check.prints("-ls", " 60000000 ", fs("-ls", "-R", "/java"))
    check.prints("-count", " 60000000 /java", fs("-count", "-q", "/java"))
    check.prints("-checksum", "MD5-of-0MD5-of-512CRC32C", fs("-checksum", "/java/g"))
    check.succeeds("-setfacl", fs("-setfacl", "-m", "user:bob:r-x", "/java/g"))
    check.prints("-getfacl", "user:bob:r-x", fs("-getfacl", "/java/g"))
    check.prints("-cat", "No such file or directory", fs("-cat", "/missing"))
    check.prints("-rm as bob", "Permission denied", fs("-rm", "/java/g", env={"HADOOP_USER_NAME": "bob"}))
    check.prints("-rm", "Deleted /java", fs("-rm", "-r", "/java"))

    if masters:
        # fsck first resolves the path by RPC, which only the leader answers.
        check.prints("fsck", "is HEALTHY", "".join(
            run(*java("org.apache.hadoop.hdfs.tools.DFSck", "-fs", f"hdfs://{master}", f"-Ddfs.namenode.http-address={address}", "/",
                      conf=work)).text for master in masters.split(",")))
