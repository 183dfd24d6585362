"""Runs `hadoop fs`, FileContext and viewfs with the files of examples/hadoop, in which only the addresses are replaced.

  --reference  run on the reference HDFS instead, to show that the expected output is that of HDFS
  --bin DIR    directory of the programs (default: JFS_BIN, else they are built)
"""

import re

from harness import ROOT, Client, class_path, run

# HDFS's checksum of the output of `seq 200000`.
CHECKSUM = "00000200000000000000000059bd4b44dc995a21ccd0684db92b0149"
PROGRAM = ROOT / "examples/java/FileContextExample.java"


def test_examples(check, work, superuser, either_side):
    addresses = either_side()
    client, view = Client(work / "conf", addresses), Client(work / "conf-viewfs", addresses)
    include = re.search(r".*<xi:include.*", (ROOT / "examples/README.md").read_text())
    assert include, "examples/README.md has no line with <xi:include"
    site = view.conf / "core-site.xml"
    site.write_text(site.read_text().replace("</configuration>", f"{include[0]}\n</configuration>"))

    def prints(text, result):
        check.that(f"{result.args[-2]} {result.args[-1]}: {text}", result.ok and text in result.text, result)

    # Each scheme finds what was created through the other one, or without a scheme.
    check.succeeds("-mkdir", client.fs("-mkdir", "-p", "/data/tables", "/user"))
    check.succeeds("-touchz", client.fs("-touchz", "jfs://test/data/tables/empty"))
    for prefix in "", "hdfs://test", "jfs://test":
        prints(f" {prefix}/data/tables/empty", client.fs("-ls", f"{prefix}/data/tables"))

    numbers = work / "numbers"
    numbers.write_bytes(run("seq", 200000).stdout)
    check.succeeds("-put", client.fs("-put", numbers, "jfs://test/data/tables/numbers"))
    for path in "/data/tables/numbers", "hdfs://test/data/tables/numbers":
        check.reads(f"-cat {path}", client.fs("-cat", path), numbers)
    prints(CHECKSUM, client.fs("-checksum", "jfs://test/data/tables/numbers"))
    check.succeeds("-get", client.fs("-get", "/data/tables/numbers", work / "copy"))
    check.succeeds("the copy is equal", run("cmp", work / "copy", numbers))
    prints("/data/context/finished", client.run(PROGRAM, "/data/context"))

    run("javac", "-proc:none", "-cp", class_path(), "-d", client.conf, ROOT / "examples/java/Jfs.java").must()
    site = client.conf / "core-site.xml"
    site.write_text(site.read_text().replace("</configuration>", "<property><name>fs.AbstractFileSystem.jfs.impl</name>"
                                             "<value>nameraft.Jfs</value></property></configuration>"))
    prints("jfs://test/data/context/finished", client.run(PROGRAM, "jfs://test/data/context"))

    prints(" viewfs:///data", client.fs("-conf", client.conf / "viewfs-mounts.xml", "-ls", "viewfs:///"))
    prints(" viewfs:///user", view.fs("-ls", "viewfs:///"))
    prints(" viewfs:///data/tables/empty", view.fs("-ls", "viewfs:///data/tables"))
    check.reads("-cat through viewfs", view.fs("-cat", "viewfs:///data/tables/numbers"), numbers)
    check.succeeds("-put through viewfs", view.fs("-put", numbers, "viewfs:///data/tables/second"))
    prints(CHECKSUM, client.fs("-checksum", "/data/tables/second"))
    prints("viewfs:/data/context/finished", view.run(PROGRAM, "viewfs:///data/context"))
