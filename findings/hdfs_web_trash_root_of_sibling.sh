#!/usr/bin/env bash
# WebHDFS moves a deleted file into the trash of a snapshottable sibling with a similar name.
#
# version:  Hadoop 3.5.0 (NameNode, DataNode and Java client)
# needs:    Java 17 or later, Maven
#
# With dfs.namenode.snapshot.trashroot.enabled, /data has a trash of its own. For a file in /data2, the RPC client
# chooses the trash in the home directory, and WebHDFS that of /data, where the file then enters the next snapshot.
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
    configuration.setBoolean("dfs.namenode.snapshot.trashroot.enabled", true);
    configuration.setInt("fs.trash.interval", 60);
    try (MiniDFSCluster cluster = new MiniDFSCluster.Builder(configuration).numDataNodes(1).build()) {
      DistributedFileSystem fs = cluster.getFileSystem();
      Path data = new Path("/data"), file = new Path("/data2/file");
      fs.mkdirs(data);
      fs.allowSnapshot(data);
      FileSystem web = new Path("webhdfs://localhost:" + cluster.getNameNode().getHttpAddress().getPort() + "/").getFileSystem(configuration);
      for (FileSystem client : new FileSystem[] {fs, web}) {
        fs.create(file).close();
        Trash.moveToAppropriateTrash(client, file, configuration);
        Path found = fs.listFiles(new Path("/"), true).next().getPath();
        System.out.println(client.getScheme() + ": " + found.toUri().getPath());
        fs.delete(found, false);
      }
    }
  }
}
JAVA
HADOOP_USER_NAME=hdfs timeout 300 java -cp 'jars/*' Probe.java "$work/disks" > output 2> log || { cat log >&2; exit 1; }

cat output
diff - output <<'EXPECTED' || { echo "Hadoop behaves differently now" >&2; exit 1; }
hdfs: /user/hdfs/.Trash/Current/data2/file
webhdfs: /data/.Trash/hdfs/Current/data2/file
EXPECTED
