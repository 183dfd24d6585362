"""File data under faults, on three masters and four data servers.

Stock clients write, flush, sync, append, truncate, die and read, while servers are killed and paused, lose power, and get
corrupt or empty disks. No reader may get a wrong byte or an early EOF, and no guaranteed byte may be lost.

  --seconds N  duration of the faults (default: 120); on a slow machine they continue until enough work is done
  --changes N  of each file: its creation, and then appends and truncations (default: 6)
  --seed S     chooses the faults and the workload, but not their timing (default: 1)
  --store KIND minio, seaweedfs or swift: a bucket, with caches so small that they evict (default: directory)
  --bin DIR    directory of the programs (default: JFS_BIN, else they are built)
"""

import re

from harness import ROOT, java, stream


def test_data_faults(request, check, option, cluster):
    assert option("seconds", 120) > 0
    bucket = []
    if option("store", "directory") != "directory":
        bucket = [*request.getfixturevalue("store").settings("faults"), "storage.watermark.high.ratio=0.001", "storage.watermark.low.ratio=0.0005"]
    # Garbage and old replicas are collected within the test. namespace.data-server.gone-seconds keeps its ten minutes, so
    # that a recovery which waits for a dead server fails the test.
    cluster.start("dfs.namenode.fs-limits.min-block-size=65536", "namespace.log.segment-bytes=4194304", "namespace.gc.delay-seconds=4",
                  data_servers=4, data_settings=["storage.gc.interval-seconds=1", "storage.replica-cleanup.seconds=5",
                                                 "storage.pipeline.timeout-seconds=10", *bucket])
    clients = stream(*java(f"-Dchanges={option('changes', 6)}", "jfs.hadoop.DataFaults", ROOT / "tools/cluster", cluster.bin, cluster.directory, cluster.masters,
                           option("seconds", 120), option("seed", 1)))
    check.passed += len(re.findall(r"^ok ", clients.out, re.M))
    check.failures += re.findall(r"^FAILED +(.*)", clients.out, re.M)
    if bucket:
        hits = sum(cluster.data_metric("jfs_data_cache_hit_bytes", number) for number in range(1, 5))
        check.that("readers have used the caches", hits > 0)
    check.succeeds("fsck", cluster.fs("-fsck", "/", timeout=300))
    clients.must()
