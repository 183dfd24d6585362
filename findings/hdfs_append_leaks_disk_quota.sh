#!/usr/bin/env bash
# Each append uses up a part of HDFS's quota for the storage type DISK, and nothing gives it back.
#
# version:  Hadoop 3.5.0 (NameNode, DataNode and Java client)
# needs:    Java 17 or later, Maven
#
# The directory /team has a DISK quota of 3 MiB, and no storage policy. So its files should not count towards that quota,
# and a new file does not. But an append is charged with the rest of the last block. The charge stays when the file is
# closed, and also when it is deleted. After three appends of one byte, the directory is empty and its quota is used up.
# The next append is refused. getContentSummary shows no use at all. A restart of the NameNode ends this.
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

cat > Leak.java <<'JAVA'
import java.io.IOException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.StorageType;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.MiniDFSCluster;

public class Leak {
  static final Path TEAM = new Path("/team");
  static final Path LOG = new Path("/team/log");

  static void show(DistributedFileSystem fs, String when) throws IOException {
    System.out.printf("%s: %d files, DISK by getQuotaUsage %d, by getContentSummary %d%n", when,
        fs.listStatus(TEAM).length, fs.getQuotaUsage(TEAM).getTypeConsumed(StorageType.DISK),
        fs.getContentSummary(TEAM).getTypeConsumed(StorageType.DISK));
  }

  public static void main(String[] arguments) throws Exception {
    Configuration configuration = new Configuration();
    configuration.set(MiniDFSCluster.HDFS_MINIDFS_BASEDIR, arguments[0]);
    try (MiniDFSCluster cluster = new MiniDFSCluster.Builder(configuration).numDataNodes(1).build()) {
      cluster.waitActive();
      DistributedFileSystem fs = cluster.getFileSystem();
      fs.mkdirs(TEAM);
      fs.setQuotaByStorageType(TEAM, StorageType.DISK, 3 << 20);
      for (int round = 1; round <= 4; round++) {
        try (FSDataOutputStream out = fs.create(LOG, true, 4096, (short) 1, 1 << 20)) {
          out.write('a');
        }
        try (FSDataOutputStream out = fs.append(LOG)) {
          out.write('b');
        } catch (IOException e) {
          System.out.println("append: " + e.getClass().getSimpleName());
        }
        fs.delete(LOG, false);
        show(fs, "round " + round);
      }
      cluster.restartNameNode(true);
      show(cluster.getFileSystem(), "after a restart");
    }
  }
}
JAVA
timeout 300 java -cp 'jars/*' Leak.java "$work/disks" > output 2> log || { cat log >&2; exit 1; }

cat output
diff - output <<'EXPECTED' || { echo "Hadoop behaves differently now" >&2; exit 1; }
round 1: 0 files, DISK by getQuotaUsage 1048575, by getContentSummary 0
round 2: 0 files, DISK by getQuotaUsage 2097150, by getContentSummary 0
round 3: 0 files, DISK by getQuotaUsage 3145725, by getContentSummary 0
append: QuotaByStorageTypeExceededException
round 4: 0 files, DISK by getQuotaUsage 3145725, by getContentSummary 0
after a restart: 0 files, DISK by getQuotaUsage 0, by getContentSummary 0
EXPECTED
