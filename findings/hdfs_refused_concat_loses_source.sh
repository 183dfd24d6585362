#!/usr/bin/env bash
# A failed concat removes its source file from the running NameNode, without an edit.
#
# version:  Hadoop 2.7.7 (NameNode, DataNode and Java client), OpenJDK 8
# needs:    Maven, micromamba
#
# The source was renamed while a snapshot had it, and that snapshot is gone. The concat raises an IllegalStateException,
# and the source no longer exists. The edit log does not say so: the file is back after a restart. Whoever follows the log
# has a file that the NameNode lacks.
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
      <artifactId>hadoop-minicluster</artifactId>
      <version>2.7.7</version>
    </dependency>
    <dependency>
      <groupId>junit</groupId>
      <artifactId>junit</artifactId>
      <version>4.13.2</version>
    </dependency>
  </dependencies>
</project>
XML
mvn -q -B -Dmaven.repo.local="$work/repository" \
  org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory="$work/jars" >&2
micromamba create -q -y -r "$work/mamba" -p "$work/jdk" -c conda-forge openjdk=8 >&2

cat > Probe.java <<'JAVA'
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.*;
import org.apache.hadoop.hdfs.*;
import org.apache.hadoop.ipc.RemoteException;

public class Probe {
  static void list(FileSystem fs, String when) throws Exception {
    StringBuilder line = new StringBuilder("> " + when + ":");
    for (FileStatus file : fs.listStatus(new Path("/plain"))) line.append(" " + file.getPath().getName() + "=" + file.getLen());
    System.out.println(line);
  }

  public static void main(String[] arguments) throws Exception {
    Configuration configuration = new Configuration();
    configuration.set(MiniDFSCluster.HDFS_MINIDFS_BASEDIR, arguments[0]);
    MiniDFSCluster cluster = new MiniDFSCluster.Builder(configuration).numDataNodes(1).build();
    DistributedFileSystem fs = cluster.getFileSystem();
    Path data = new Path("/data"), first = new Path("/data/source"), source = new Path("/plain/source"), target = new Path("/plain/target");
    for (Path file : new Path[] {first, target}) {
      try (FSDataOutputStream out = fs.create(file, (short) 1)) {
        out.writeBytes("ten bytes!");
      }
    }
    fs.allowSnapshot(data);
    fs.createSnapshot(data, "s");
    fs.rename(first, source);
    fs.deleteSnapshot(data, "s");
    list(fs, "before");
    try {
      fs.concat(target, new Path[] {source});
    } catch (RemoteException e) {
      System.out.println("> concat: " + e.getClassName());
    }
    list(fs, "after");
    cluster.restartNameNode();
    list(cluster.getFileSystem(), "restarted");
    cluster.shutdown();
  }
}
JAVA
jdk/bin/javac -proc:none -cp 'jars/*' Probe.java >&2
HADOOP_USER_NAME=hdfs timeout 300 jdk/bin/java -cp '.:jars/*' Probe "$work/disks" > log 2>&1 || { cat log >&2; exit 1; }

sed -n 's/^> //p' log | tee output
diff - output <<'EXPECTED' || { echo "Hadoop behaves differently now" >&2; exit 1; }
before: source=10 target=10
concat: java.lang.IllegalStateException
after: target=20
restarted: source=10 target=10
EXPECTED
