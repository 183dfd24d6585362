"""Runs tests/hadoop/shell_lines.txt through Hadoop's FsShell, on a NameNode and on three masters.

Standard output, standard error, the exit code and changes to local files must be equal, except as listed in
shell_differences.txt. Each line counts as a check.

  --data             add a data server to both sides, and run shell_data_lines.txt
  --lines FILE       run these lines instead
  --transcript FILE  write the NameNode's output to this file
  --reference-against-reference  compare with a second NameNode instead of the masters
  --bin DIR          directory of the programs (default: JFS_BIN, else they are built)
"""

from harness import HADOOP, java, stream


def test_shell(check, option, work, sides):
    data = option("data")
    name = "shell_data" if data else "shell"
    # A NameNode checkpoints the trash at each multiple of this many minutes since 1970, which must not be now.
    both = sides("fs.trash.interval=20000000", data=data)
    check.adopt(stream(*java("-Duser.timezone=UTC", *["-Djfs.data=yes"] * data, "jfs.hadoop.ShellLines", *both,
                             option("lines", HADOOP / f"{name}_lines.txt"), HADOOP / f"{name}_differences.txt", work / "local",
                             option("transcript", "/dev/null"))))
