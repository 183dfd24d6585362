"""Runs Hadoop's contract suites, and its older FileSystem and FileContext suites, on the reference HDFS and on three masters.

Both sides have a data server. Every method that passes on the reference counts as a check, and must pass on the masters.

  --only SUITES  classes of tests/hadoop/src/jfs/hadoop/ContractSuites.java, separated by commas, such as Mkdir,Rename
  --explain      also print why methods fail, or are skipped, on the reference
  --reference-against-reference  compare with a second NameNode instead of the masters
  --bin DIR      directory of the programs (default: JFS_BIN, else they are built)
"""

from harness import HADOOP, java, stream


def test_contract(check, option, work, sides):
    suites = option("only").split(",") if option("only") else []
    for suite in suites:
        assert f"class {suite} extends" in (HADOOP / "src/jfs/hadoop/ContractSuites.java").read_text(), f"there is no suite {suite}"
    both = sides("dfs.namenode.fs-limits.min-block-size=0", data=True)
    # The suites leave files in the current directory.
    with open(work / "contract.log", "w") as log:
        check.adopt(stream(*java(f"-Dtest.build.data={work}/data", f"-Dhadoop.tmp.dir={work}/tmp", "-Djfs.data=yes",
                                 *["-Djfs.explain=yes"] * option("explain"), "jfs.hadoop.ContractRunner", *both, *suites),
                           cwd=work, stderr=log))
