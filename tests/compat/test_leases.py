"""Writers that stop renewing their leases, on a NameNode and on three masters. Takes two minutes.

Compares what other writers get before the soft limit (60 s), after it, and after the hard limit (set to 90 s).

  --soft-only  skip the hard limit
  --reference-against-reference  compare with a second NameNode instead of the masters
  --bin DIR    directory of the programs (default: JFS_BIN, else they are built)
"""

from harness import HADOOP, java, stream


def test_leases(check, option, sides):
    limit = 0 if option("soft-only") else 90
    both = sides(*[f"dfs.namenode.lease-hard-limit-sec={limit}"] if limit else [])
    check.adopt(stream(*java("jfs.hadoop.LeaseScenario", *both, HADOOP / "differences.txt", limit)))
