#!/usr/bin/env bash
# A path by inode id reads another file, if its own was replaced and a snapshot keeps it.
#
# version:  Hadoop 3.5.0 (NameNode, DataNode and Java client)
# needs:    Java 17 or later, Maven
#
# /.reserved/.inodes/ID is meant to follow one file through renames, and fails once that file is gone. But if a snapshot
# keeps the old file, the id leads to whichever file has its name now. A tool that copies by id gets the new contents.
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
  static void write(FileSystem fs, Path file, String text) throws Exception {
    try (FSDataOutputStream out = fs.create(file, true)) {
      out.writeBytes(text);
    }
  }

  public static void main(String[] arguments) throws Exception {
    Configuration configuration = new Configuration();
    configuration.set(MiniDFSCluster.HDFS_MINIDFS_BASEDIR, arguments[0]);
    try (MiniDFSCluster cluster = new MiniDFSCluster.Builder(configuration).numDataNodes(1).build()) {
      DistributedFileSystem fs = cluster.getFileSystem();
      for (String name : new String[] {"/plain", "/snapshotted"}) {
        Path file = new Path(name, "report");
        write(fs, file, "old");
        Path byId = new Path("/.reserved/.inodes/" + fs.getClient().getFileInfo(file.toString()).getFileId());
        if (name.equals("/snapshotted")) {
          fs.allowSnapshot(file.getParent());
          fs.createSnapshot(file.getParent());
        }
        write(fs, file, "new");
        try (FSDataInputStream in = fs.open(byId)) {
          System.out.println(name + ": the old id reads " + new String(in.readAllBytes()));
        } catch (java.io.FileNotFoundException e) {
          System.out.println(name + ": the old id is not found");
        }
      }
    }
  }
}
JAVA
HADOOP_USER_NAME=hdfs timeout 300 java -cp 'jars/*' Probe.java "$work/disks" > output 2> log || { cat log >&2; exit 1; }

cat output
diff - output <<'EXPECTED' || { echo "Hadoop behaves differently now" >&2; exit 1; }
/plain: the old id is not found
/snapshotted: the old id reads new
EXPECTED
