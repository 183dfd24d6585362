"""Makes the same random calls on a NameNode and on three masters, as four users, and compares replies and trees.

A seed always makes the same calls, and counts as one check. Intended differences are in tests/hadoop/differences.txt.
The seeds run twice: `-k plain` selects the run without snapshots, and `-k snapshots` the one with them.

  --seeds A..B       seeds to run (default: 1..20; with --kill: 1)
  --operations N     calls per seed (default: 1000); with --kill: kills per seed (default: 6)
  --data             add a data server to both sides, and write and read files; see data_differences.txt
  --paths            instead of random calls, make every RPC with every kind of unusual path
  --kill             no reference: four writers write while the leader or the data server is killed and restarted. No byte
                     that was synced, or whose file was closed, may be missing
  --only, --except   names of operations, separated by commas; --list prints all names
  --compare-every N  compare the trees after this many calls (default: 100), and after each difference
  --show N           print this many differences per seed (default: 5)
  --transcript FILE  write all calls and the NameNode's replies to this file
  --reference-against-reference  compare with a second NameNode instead of the masters
  --plant KIND       with a second NameNode, corrupt its mode, time, message, result, content (needs --data), or all in turn.
                     Every seed must detect the corruption
  --bin DIR          directory of the programs (default: JFS_BIN, else they are built)
"""

import random
import re
import subprocess
import time

import pytest
from harness import HADOOP, Result, java, run, spawn, stream


def write_during_kills(check, cluster, seeds, kills):
    first, _, last = seeds.partition("..")
    cluster.start("dfs.replication=3", data_servers=1)
    for seed in range(int(first), int(last or first) + 1):
        chance = random.Random(seed)
        with spawn(*java("-Djfs.data=yes", "jfs.hadoop.KilledServers", "jfs", "test", cluster.masters, seed),
                   stdin=subprocess.PIPE, stdout=subprocess.PIPE) as writers:
            for _ in range(kills):
                time.sleep(chance.randint(1, 4))
                print(f"seed {seed}:", cluster(*chance.choice([["kill-leader"], ["kill-data", 1]])), flush=True)
                time.sleep(chance.randint(0, 2))
                cluster("start")
            # The writers stop at the end of their input.
            output = writers.communicate()[0]
        print(output.decode())
        check.adopt(Result(writers.args, writers.returncode, output, b""))


@pytest.mark.parametrize("snapshots", [False, True], ids=["plain", "snapshots"])
def test_differential(check, option, work, sides, new_cluster, snapshots):
    if snapshots and (option("kill") or option("paths")):
        pytest.skip("--kill and --paths make no snapshots")
    data, plant = option("data"), option("plant", "none")
    assert plant != "content" or data, "--plant content needs --data"
    assert plant == "none" or option("reference-against-reference"), "--plant needs --reference-against-reference"
    assert plant == "none" or not option("paths"), "--paths plants nothing"
    command = java(*["-Djfs.data=yes"] * data, *["-Djfs.snapshots=yes"] * snapshots, "jfs.hadoop.Differential")
    if option("list"):
        stream(*command, "--list").must()
        return
    if option("kill"):
        write_during_kills(check, new_cluster(), option("seeds", "1"), option("operations", 6))
        return
    first, scheme, name, second = sides(data=data)
    if option("paths"):
        check.adopt(stream(*java("jfs.hadoop.PathMatrix", first, scheme, name, second, HADOOP / "differences.txt", *filter(None, [option("only")]))))
        return
    tables = ["data_differences.txt" if data else "differences.txt", *["snapshot_differences.txt"] * snapshots]
    (work / "allowed").write_text("\n".join((HADOOP / table).read_text() for table in tables))
    command += ["--reference", first, "--second", second, "--second-scheme", scheme, "--second-name", name,
                "--seeds", option("seeds", "1..20"), "--operations", option("operations", 1000),
                "--allowed", work / "allowed"]
    for flag in "only", "except", "compare-every", "show", "transcript":
        if option(flag) is not None:
            command += [f"--{flag}", option(flag)]
    if plant == "none":
        check.adopt(stream(*command))
        return
    for kind in ["mode", "time", "message", "result", *["content"] * data] if plant == "all" else [plant]:
        result = run(*command, "--plant", kind, timeout=None)
        seeds = re.findall(r"^seed \d+: .*", result.out, re.M)
        assert seeds, f"the run with a planted {kind} did not finish: {result}"
        for line in seeds:
            check.that(f"planted {kind} is detected: {line}", not line.endswith(" 0 differences"))
