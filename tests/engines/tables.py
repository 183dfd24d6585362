"""The Spark job of test_spark_tables.py: tables.py ROOT first|second.

The second run continues the tables and the stream of the first. A wrong result raises an exception.
"""

import sys
from concurrent.futures import ThreadPoolExecutor

from pyspark.sql import SparkSession

ROOT, FIRST = sys.argv[1], sys.argv[2] == "first"
spark = SparkSession.builder.config(map={
    "spark.sql.extensions": "io.delta.sql.DeltaSparkSessionExtension",
    "spark.sql.catalog.spark_catalog": "org.apache.spark.sql.delta.catalog.DeltaCatalog",
    "spark.sql.catalog.iceberg": "org.apache.iceberg.spark.SparkCatalog",
    "spark.sql.catalog.iceberg.type": "hadoop",
    "spark.sql.catalog.iceberg.warehouse": f"{ROOT}/iceberg",
    "spark.sql.shuffle.partitions": 2,
    "spark.databricks.delta.snapshotPartitions": 1}).getOrCreate()


def expect(what, query, wanted):
    found = sorted(row[0] for row in spark.sql(query).collect())
    assert found == list(wanted), f"{what}: {found}"
    print(f"ok {what}", flush=True)


def table(kind, name, first_version, *maintenance):
    if FIRST:
        spark.sql(f"CREATE TABLE {name} USING {kind} AS SELECT id FROM range(100)")
        # The writers compete for the next version, which an atomic rename decides.
        with ThreadPoolExecutor() as pool:
            list(pool.map(spark.sql, (f"INSERT INTO {name} SELECT id FROM range({n}, {n + 100})"
                                      for n in (100, 200, 300))))
        expect(f"{kind}: concurrent inserts", f"SELECT id FROM {name}", range(400))
    else:
        spark.sql(f"DELETE FROM {name} WHERE id < 50")
        for statement in maintenance:
            spark.sql(statement)
        expect(f"{kind}: delete and compaction", f"SELECT id FROM {name}", range(50, 400))
        expect(f"{kind}: time travel", f"SELECT id FROM {name} VERSION AS OF {first_version()}",
               range(100))


def stream():
    """The second input repeats the first, so only the restored state keeps duplicates out."""
    rows = 100 if FIRST else 200
    spark.range(rows).write.mode("append").json(f"{ROOT}/in")
    (spark.readStream.schema("id long").json(f"{ROOT}/in").dropDuplicates()
     .writeStream.option("checkpointLocation", f"{ROOT}/checkpoint").trigger(availableNow=True)
     .start(f"{ROOT}/out").awaitTermination())
    expect("stream: each row once", f"SELECT id FROM parquet.`{ROOT}/out`", range(rows))


delta, iceberg = f"delta.`{ROOT}/delta`", "iceberg.db.numbers"
table("delta", delta, lambda: 0, f"OPTIMIZE {delta}")
table("iceberg", iceberg,
      lambda: spark.table(f"{iceberg}.snapshots").where("parent_id IS NULL").first().snapshot_id,
      "CALL iceberg.system.rewrite_data_files('db.numbers', options => map('rewrite-all', 'true'))")
stream()
