#!/usr/bin/env bash
# An append reports bad DataNodes, and leaves its file open, if the file was written with another dfs.bytes-per-checksum.
#
# version:  Hadoop 3.5.0 (NameNode, DataNode and Java client)
# needs:    Java 17 or later, Maven
#
# The client appends with its own chunk size, and the DataNode refuses that for an existing block. The error does not
# mention checksums. A different checksum type is no obstacle.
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
import java.io.IOException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.*;
import org.apache.hadoop.hdfs.*;

public class Probe {
  public static void main(String[] arguments) throws Exception {
    Configuration configuration = new Configuration();
    configuration.set(MiniDFSCluster.HDFS_MINIDFS_BASEDIR, arguments[0]);
    try (MiniDFSCluster cluster = new MiniDFSCluster.Builder(configuration).numDataNodes(1).build()) {
      DistributedFileSystem fs = cluster.getFileSystem();
      for (String setting : new String[] {"dfs.checksum.type=CRC32", "dfs.bytes-per-checksum=4096"}) {
        Configuration other = new Configuration(configuration);
        other.set(setting.split("=")[0], setting.split("=")[1]);
        Path file = new Path("/" + setting);
        try (FileSystem writer = FileSystem.newInstance(fs.getUri(), other); FSDataOutputStream out = writer.create(file)) {
          out.write(new byte[4096]);
        }
        try (FSDataOutputStream out = fs.append(file)) {
          out.write(new byte[100]);
        } catch (IOException e) {
          System.out.println(setting + ": " + e.getMessage().replaceAll("\\[.*\\]", "[...]"));
        }
        System.out.println(setting + ": " + fs.getFileStatus(file).getLen() + " bytes, " + (fs.isFileClosed(file) ? "closed" : "open"));
      }
    }
  }
}
JAVA
HADOOP_USER_NAME=hdfs timeout 300 java -cp 'jars/*' Probe.java "$work/disks" > output 2> log || { cat log >&2; exit 1; }

cat output
diff - output <<'EXPECTED' || { echo "Hadoop behaves differently now" >&2; exit 1; }
dfs.checksum.type=CRC32: 4196 bytes, closed
dfs.bytes-per-checksum=4096: All datanodes [...] are bad. Aborting...
dfs.bytes-per-checksum=4096: 4096 bytes, open
EXPECTED
