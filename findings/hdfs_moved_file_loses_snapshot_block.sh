#!/usr/bin/env bash
# A snapshot loses its data if the file is moved out of the snapshottable directory and then truncated.
#
# version:  Hadoop 3.5.0 (NameNode, DataNode and Java client)
# needs:    Java 17 or later, Maven
#
# The file is moved within its directory, to an ordinary directory, and to snapshottable ones whose only snapshot is older
# or newer than the one that has the file. In the second and third case, the truncation deletes the snapshot's block.
#
# The expected output is at the end of this script. Exit status 0: Hadoop still behaves like this.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

cat > pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>findings</groupId>
  <artifactId>hdfs</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.apache.hadoop</groupId>
      <artifactId>hadoop-client-minicluster</artifactId>
      <version>3.5.0</version>
    </dependency>
  </dependencies>
</project>
XML
mvn -q -B -Dmaven.repo.local="$work/repository" \
  org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory="$work/jars" >&2

cat > Probe.java <<'JAVA'
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.*;
import org.apache.hadoop.hdfs.*;

public class Probe {
  public static void main(String[] arguments) throws Exception {
    Configuration configuration = new Configuration();
    configuration.set(MiniDFSCluster.HDFS_MINIDFS_BASEDIR, arguments[0]);
    configuration.setInt("dfs.client.retry.window.base", 10);
    try (MiniDFSCluster cluster = new MiniDFSCluster.Builder(configuration).numDataNodes(1).build()) {
      DistributedFileSystem fs = cluster.getFileSystem();
      String[] targets = {"same", "plain", "older", "newer"};
      for (String target : targets) {
        fs.mkdirs(new Path("/" + target));
        if (!target.equals("plain")) fs.allowSnapshot(new Path("/" + target));
        try (FSDataOutputStream out = fs.create(new Path("/same/" + target), (short) 1)) {
          out.writeBytes("ten bytes!");
        }
        if (target.equals("older")) fs.createSnapshot(new Path("/" + target), "t");
      }
      fs.createSnapshot(new Path("/same"), "s");
      for (String target : targets) {
        Path moved = new Path("/" + target + "/moved");
        if (target.equals("newer")) fs.createSnapshot(new Path("/" + target), "t");
        fs.rename(new Path("/same/" + target), moved);
        fs.truncate(moved, 0);
      }
      Thread.sleep(15_000);
      for (String target : targets) {
        try (FSDataInputStream in = fs.open(new Path("/same/.snapshot/s/" + target))) {
          System.out.println(target + ": [" + new String(in.readAllBytes()) + "]");
        } catch (java.io.IOException e) {
          System.out.println(target + ": " + e.getClass().getSimpleName());
        }
      }
    }
  }
}
JAVA
HADOOP_USER_NAME=hdfs timeout 300 java -cp 'jars/*' Probe.java "$work/disks" > output 2> log || { cat log >&2; exit 1; }

cat output
diff - output <<'EXPECTED' || { echo "Hadoop behaves differently now" >&2; exit 1; }
same: [ten bytes!]
plain: BlockMissingException
older: BlockMissingException
newer: [ten bytes!]
EXPECTED
