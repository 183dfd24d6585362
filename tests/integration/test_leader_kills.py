"""Kills the leader during imports, and checks that nothing is lost.

Each round imports a tree, sends SIGKILL to the leader at a random point, verifies the import's log, restarts the master
and compares the state hashes. A round whose import ends before the kill takes effect is checked, but does not count.

  --kills N      leader kills under load (default: 50)
  --tree DIR     the tree to import (default: /usr/share)
  --backend ots  keep the log in Tablestore, and compare the leader with Tablestore instead of with the other masters
  --seed N       seed of the random points
  --bin DIR      directory of the programs (default: JFS_BIN, else they are built)
"""

import os
import random

from loads import acknowledgements, import_undisturbed, import_until, verified


def failover_time(log, killed):
    """Returns the milliseconds from the kill to the end of the gap that it caused, or None. Replies can still arrive just
    after the kill, so this is the longest gap that began at most 500 ms after it."""
    times = [int(fields[1]) for fields in acknowledgements(log)]
    gaps = [(after - before, after - killed) for before, after in zip(times, times[1:])
            if after > max(killed, before) and before <= killed + 500]
    return max(gaps)[1] if gaps else None


def test_leader_kills(check, option, work, cluster):
    kills, tree, seed = option("kills", 50), option("tree", "/usr/share"), option("seed", os.getpid())
    chance = random.Random(seed)
    cluster.start(data_servers=1, flags=["--backend=ots"] if option("backend") else [], groups=None)
    cluster.fs("-mkdir", "/kills").must()
    expected = import_undisturbed(cluster, tree, "/kills/undisturbed", work / "undisturbed.ack")
    assert expected >= 100, f"{tree} is too small"
    print(f"seed {seed}; an undisturbed import acknowledges {expected} operations")
    times, checked, number = [], 0, 0
    while len(times) < kills:
        number += 1
        assert number <= 3 * kills + 3, "most imports end before the kill: use a larger tree"
        log, target, failures = work / f"round-{number}.ack", f"/kills/round-{number}", len(check.failures)
        with import_until(1 + expected * chance.randrange(70) // 100, cluster, tree, target, log) as importer:
            killed = cluster("kill-leader")
            importer.wait()
        check.that(f"round {number}: {killed}, and the import succeeds", importer.returncode == 0, (work / "import.log").read_text())
        result = cluster.fs("-verify", log)
        count, *errors = verified(result)
        checked += count
        failover = failover_time(log, int(killed.split()[-1]))
        times += [] if failover is None else [failover]
        check.that(f"round {number}: {count} operations are intact; failover time {failover} ms", result.ok and not any(errors), result)
        cluster("start")
        check.succeeds(f"round {number}: equal states", cluster.jfs(*["-metaVerify"] if option("backend") else ["-stateHash", "--wait", 60]))
        if len(check.failures) == failures:
            cluster.fs("-rm", "-r", "-skipTrash", target).must()
            log.unlink()
    times.sort()
    print(f"{kills} leader kills under load, in {number} rounds: checked {checked} operations. Failover time in ms: "
          f"min {times[0]}, median {times[kills // 2]}, p90 {times[kills * 9 // 10]}, max {times[-1]}")
