"""Runs tests/hadoop/shell_lines.txt on a NameNode and on three masters, and compares what both have recorded.

The records are the audit log's lines about changes and denied calls, and the table of `hdfs oiv -p Delimited` against that
of `jindo jfs -dumpMetadata`. Times are ignored, and each line counts as a check. One difference is deliberate: a NameNode
logs allowed=false for a delete that returns false, although it denied nothing, and the masters log no line.

  --keep     leave the four records in the work directory
  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import re

from harness import DFSADMIN, HADOOP, SUPERUSER, java, run

# The backup is that of -dumpMetadata.
READS = "getfileinfo|listStatus|open|contentSummary|quotaUsage|getAclStatus|getXAttrs|listXAttrs|checkAccess|beginBackup"
IGNORED = rf"allowed=true\t.*\tcmd=({READS})\t|allowed=false\tugi={re.escape(SUPERUSER)} .*\tcmd=delete\tsrc=/\t"


def comparable(record):
    # Names in the trash contain times, too.
    lines = re.sub(r"\d{12,13}\b", "TIME", re.sub(r"20\d\d-\d\d-\d\d \d\d:\d\d", "DATE", record.read_text())).split("\n")[:-1]
    if record.stem == "tree":
        return sorted(lines)
    return [line for line in (re.sub("^[^=]*audit: ", "", line) for line in lines) if not re.match(IGNORED, line)]


def test_records(check, work, monkeypatch, reference, cluster):
    trash = "fs.trash.interval=20000000"
    monkeypatch.setenv("TZ", "UTC")
    with monkeypatch.context() as patch:
        patch.setenv("JAVA_TOOL_OPTIONS", "-Djfs.audit=INFO")
        address = reference(trash)
    cluster.start("dfs.replication=3", trash)
    run(*java("jfs.hadoop.ShellLines", address, "jfs", "test", cluster.masters, HADOOP / "shell_lines.txt",
              HADOOP / "shell_differences.txt", work / "local", "/dev/null")).must()

    (work / "tree.ours").write_text(cluster.jfs("-dumpMetadata", "-format", "delimited").must())
    (work / "audit.reference").write_text(run("grep", "-a", "audit: ", work / "reference-1.log").must())
    for step in ["-safemode", "enter"], ["-saveNamespace"]:
        run(*java(DFSADMIN, "-fs", f"hdfs://{address}", *step)).must()
    run(*java("org.apache.hadoop.hdfs.tools.offlineImageViewer.OfflineImageViewerPB", "-p", "Delimited", "-o", work / "tree.reference",
              "-i", max(path for path in work.glob("reference-1/name/current/fsimage_*") if path.suffix != ".md5"))).must()
    cluster("stop")  # Flushes the audit logs.
    (work / "audit.ours").write_text(run("sort", "-m", *cluster.directory.glob("master-*/audit.log")).must())

    for record in "audit", "tree":
        for side in "reference", "ours":
            (work / side).write_text("".join(f"{line}\n" for line in comparable(work / f"{record}.{side}")))
        lines = run("diff", "--old-line-format=reference | %L", "--new-line-format=jfs | %L", "--unchanged-line-format=same\n",
                    work / "reference", work / "ours").out.splitlines()
        for line in lines:
            if line != "same":
                check.that(f"{record}: a line is on one side only", False, line)
        check.passed += (same := lines.count("same"))
        print(f"{record}: {same} lines are equal")
        assert same > 20, f"the {record} has too few lines"
