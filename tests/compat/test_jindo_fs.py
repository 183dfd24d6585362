"""Runs the same command lines through `hadoop fs` and `jindo fs`, on three masters and from the same tree.

The lines are those of tests/hadoop/shell_lines.txt that need no file data, and those of jindo_fs_lines.txt. Standard output,
standard error and the exit code must be equal, except as listed in jindo_fs_differences.txt. The current time is ignored,
and -help must match only in its usage lines and exit code. Each line counts as a check.

  --data        add a data server, and use shell_data_lines.txt and the files jindo_fs_data_*.txt
  --transcript  print every line with both outputs side by side, and '#' where they differ
  --bin DIR     directory of the programs (default: JFS_BIN, else they are built)
"""

import os
from datetime import datetime, timezone

from harness import HADOOP, java, stream

# Without a data server, only an import can create files with a length. These are sparse.
SIZES = {
    **{f"of {size}": size for size in (0, 1, 999, 1023, 1024, 1536, 10189, 1048575, 1048576, 5000000000)},
    "deep/two-blocks": 268435456, "deep/er/A": 7, "deep/er/b": 7, "deep/er/est/c.txt": 7,
    **{f"many/file-{i}": i % 7 * 1000 for i in range(250)}, "many/file-240": 123456789012,
}


def test_jindo_fs(check, option, work, cluster):
    tree, data = work / "tree", option("data")
    for name in "deep/er/est", "many", "empty":
        (tree / name).mkdir(parents=True)
    for name, size in SIZES.items():
        (tree / name).touch()
        os.truncate(tree / name, size)
    for path in tree, *tree.rglob("*"):
        year = 2002 if path in (tree / "of 1", tree / "many/file-17") else 2001
        os.utime(path, (datetime(year, 2, 3, 4, 5, 6, tzinfo=timezone.utc).timestamp(),) * 2)

    cluster.start("dfs.replication=3", "fs.trash.interval=60", data_servers=int(data))
    kind = "_data" * data
    check.adopt(stream(*java("-Duser.timezone=UTC", *["-Djfs.data=yes"] * data, "jfs.hadoop.JindoLines", cluster.masters,
                             cluster.bin / "jindo", tree, work / "local", HADOOP / f"jindo_fs{kind}_differences.txt",
                             "true" if option("transcript") else "false",
                             HADOOP / f"shell{kind}_lines.txt", HADOOP / f"jindo_fs{kind}_lines.txt")))
