"""Copies 300 files with `hadoop distcp` from the reference HDFS to three masters and a data server, and back.

Files have up to three blocks, and are compared by Hadoop's checksums. A second copy with -update must copy nothing, and
after a few changes only those. MapReduce runs inside distcp's process.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import difflib
import re

from harness import HADOOP, Client, jars, java, run

# Around the lengths of a chunk, a packet and a block.
SMALL = [0, 1, 511, 512, 513, 4096, 65535, 65536, 65537, 200000]
LARGE = [1048575, 1048576, 1048577, 2500000, 3145728]
DIRECTORIES = ["a", "a/b", "a/c/d", "a/with blanks", "e/f", "e/f/g/h"]


def test_distcp(check, work, superuser, reference, cluster):
    jvm = java(conf=work / "conf", more_jars=jars(HADOOP / "distcp.xml", "distcp"))
    there, here = f"hdfs://{reference('dfs.blocksize=1048576', data_node=True)}", "jfs://test"
    Client(work / "conf", cluster.start(data_servers=1).masters)
    # The job's counters tell how many files were copied.
    (work / "conf/log4j.properties").write_text(
        (HADOOP / "src/log4j.properties").read_text() + "log4j.logger.org.apache.hadoop.mapreduce.Job=INFO\n")

    def fs(*arguments):
        return run(*jvm, "org.apache.hadoop.fs.FsShell", *arguments)

    def copies(name, count, *arguments):
        result = run(*jvm, "org.apache.hadoop.tools.DistCp", f"-Dhadoop.tmp.dir={work}/tmp",
                     f"-Dmapreduce.jobtracker.staging.root.dir={work}/staging", *arguments)
        # A counter that is zero is not printed.
        copied = int([0, *re.findall(r"Files Copied=(\d+)", result.text)][-1])
        check.that(name, result.ok and copied == count, f"copied {copied} files, expected {count}; {result}")

    def describe(tree, mode):
        """MD5MD5CRC also depends on the block boundaries. COMPOSITE_CRC does not, and goes without attributes here."""
        names = fs("-ls", "-R", tree).must().replace(tree, "")
        files = [f"{tree}/{name}" for name in re.findall(r"^-.* /(.*)", names, re.M)]
        checksums = fs(f"-Ddfs.checksum.combine.mode={mode}", "-checksum", *files).must().replace(tree, "").splitlines()
        assert len(checksums) == 300, f"{tree} has {len(checksums)} checksums"
        return (re.sub(r"(?m)^(.).* /", r"\1 /", names) if mode == "COMPOSITE_CRC" else names).splitlines() + checksums

    def same(name, mode, *trees):
        difference = list(difflib.unified_diff(*(describe(tree, mode) for tree in trees), *trees))
        check.that(name, not difference, "\n".join(difference[:20]))

    numbers = run("seq", 1000000).stdout
    for name in *(f"tree/{name}" for name in ["empty", *DIRECTORIES]), "changed":
        (work / name).mkdir(parents=True)
    for i in range(300):
        length = SMALL[i % 10] if i % 40 else LARGE[i // 40 % 5]
        (work / "tree" / DIRECTORIES[i % 6] / f"file-{i}").write_bytes(numbers[i:i + length])

    check.succeeds("put 300 files into HDFS", fs("-put", work / "tree", f"{there}/tree"))
    copies("copy to the masters", 300, "-p", f"{there}/tree", f"{here}/tree")
    same("the same names, attributes and blocks", "MD5MD5CRC", f"{there}/tree", f"{here}/tree")
    copies("nothing to update", 0, "-update", "-p", f"{there}/tree", f"{here}/tree")

    # One file gets other data of the same length, one is new, and one is deleted.
    (work / "changed/file-23").write_bytes((work / "tree/a/b/file-13").read_bytes())
    (work / "changed/new").write_bytes(numbers)
    check.succeeds("change two files on the masters", fs("-put", "-f", *work.glob("changed/*"), f"{here}/tree/e/f/g/h"))
    check.succeeds("delete a file there", fs("-rm", f"{here}/tree/e/f/file-4"))
    copies("copy only the changes to HDFS", 2, "-update", "-delete", "-p", f"{here}/tree", f"{there}/tree")
    same("the same names, attributes and blocks again", "MD5MD5CRC", f"{here}/tree", f"{there}/tree")

    # Without -p, new files get the target's default block size and owner.
    copies("copy everything to HDFS", 300, f"{here}/tree", f"{there}/back")
    same("the same names and data", "COMPOSITE_CRC", f"{here}/tree", f"{there}/back")
    copies("nothing to update there", 0, "-Ddfs.checksum.combine.mode=COMPOSITE_CRC", "-update", f"{here}/tree", f"{there}/back")
