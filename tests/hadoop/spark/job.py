"""Two Spark jobs for test_spark.py. The second one reads what the first one has committed.

    spark-submit job.py write DIRECTORY
    spark-submit job.py read DIRECTORY LOCAL_COPY

For each step they print `ok STEP` or `FAILED STEP: reason`.
"""

import sys

from pyspark.sql import SparkSession, functions

ROWS = 200000

failed = False


def step(what, action, wanted=None):
    """Makes one step: its value must be the one wanted."""
    global failed
    try:
        found = action()
    except Exception as error:  # Spark raises many kinds
        found = type(error).__name__ + ": " + str(error).split("\n", 1)[0]
        wanted = "no error"
    if found == wanted:
        print(f"ok {what}", flush=True)
    else:
        failed = True
        print(f"FAILED {what}: is {found}, not {wanted}", flush=True)


def events(spark, rows=ROWS):
    """Returns rows that follow from their number alone."""
    number = functions.col("id")
    return spark.range(0, rows, 1, 4).select(
        number, functions.md5(number.cast("string")).alias("text"), (number % 7).cast("int").alias("day")
    )


def digest(table):
    """Returns something that depends on every value, but not on the order of rows."""
    row = table.select(functions.xxhash64("id", "text", "day").alias("hash")).agg(functions.count("*"), functions.bit_xor("hash"))
    return tuple(row.first())


def write(spark, directory):
    table = events(spark)
    step("write Parquet", lambda: table.write.parquet(directory + "/events"))
    step("write partitions", lambda: table.write.partitionBy("day").parquet(directory + "/days"))
    step("write, to overwrite", lambda: events(spark, 1000).write.parquet(directory + "/again"))
    step("overwrite", lambda: table.write.mode("overwrite").parquet(directory + "/again"))
    # Only the partition of day 3 is written again.
    one_day = events(spark, 70).where("day = 3")
    step(
        "overwrite a partition",
        lambda: one_day.write.mode("overwrite")
        .option("partitionOverwriteMode", "dynamic")
        .partitionBy("day")
        .parquet(directory + "/days"),
    )
    step("write lines of text", lambda: spark.range(0, ROWS, 1, 3).select(functions.col("id").cast("string")).write.text(directory + "/lines"))


def read(spark, directory, local_copy):
    whole = digest(events(spark))
    step("read Parquet", lambda: digest(spark.read.parquet(directory + "/events")), wanted=whole)
    step("read what was overwritten", lambda: digest(spark.read.parquet(directory + "/again")), wanted=whole)
    step("read what the Hadoop client has copied", lambda: digest(spark.read.parquet("file://" + local_copy)), wanted=whole)
    days = spark.read.parquet(directory + "/days").select("id", "text", "day")
    mixed = events(spark).where("day != 3").union(events(spark, 70).where("day = 3"))
    step("read partitions", lambda: digest(days), wanted=digest(mixed))
    step("read one partition", lambda: days.where("day = 3").count(), wanted=10)
    step("read lines of text", lambda: spark.read.text(directory + "/lines").distinct().count(), wanted=ROWS)


def main():
    spark = SparkSession.builder.appName("test_spark.py").getOrCreate()
    {"write": write, "read": read}[sys.argv[1]](spark, *sys.argv[2:])
    spark.stop()
    sys.exit(1 if failed else 0)


main()
