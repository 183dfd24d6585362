#!/usr/bin/env bash
# The snapshot diff of a subdirectory is empty if the whole subdirectory was replaced.
#
# version:  Hadoop 3.5.0 (NameNode, DataNode and Java client)
# needs:    Java 17 or later, Maven
#
# A job rewrites a table by deleting its directory and creating it again. The two snapshots list different files there,
# and the diff of the snapshottable directory shows that. But the diff of the table itself has no entry and no error,
# so a tool that follows one table sees nothing to do.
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
    try (MiniDFSCluster cluster = new MiniDFSCluster.Builder(configuration).numDataNodes(1).build()) {
      DistributedFileSystem fs = cluster.getFileSystem();
      Path root = new Path("/warehouse"), table = new Path(root, "sales");
      fs.mkdirs(root);
      fs.allowSnapshot(root);
      for (String day : new String[] {"monday", "tuesday"}) {
        fs.delete(table, true);
        fs.create(new Path(table, "part-" + day)).close();
        Path snapshot = fs.createSnapshot(root, day);
        System.out.println(day + " has " + fs.listStatus(new Path(snapshot, "sales"))[0].getPath().getName());
      }
      for (Path path : new Path[] {root, table}) {
        System.out.println("changes in " + path + ": " + fs.getSnapshotDiffReport(path, "monday", "tuesday").getDiffList().size());
      }
    }
  }
}
JAVA
HADOOP_USER_NAME=hdfs timeout 300 java -cp 'jars/*' Probe.java "$work/disks" > output 2> log || { cat log >&2; exit 1; }

cat output
diff - output <<'EXPECTED' || { echo "Hadoop behaves differently now" >&2; exit 1; }
monday has part-monday
tuesday has part-tuesday
changes in /warehouse: 3
changes in /warehouse/sales: 0
EXPECTED
