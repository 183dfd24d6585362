#!/usr/bin/env bash
# The fsspec adapter of hdfs-native deletes another directory than the one that it is given.
#
# versions: hdfs-native 0.16.1 and fsspec 2027.1.0, against Hadoop 3.5.0 (NameNode and DataNode)
# needs:    Java 17 or later, Maven, Python 3.11 or later
#
# The adapter drops the end of a path's last name from its semicolon on, also for a name that its own listing has returned.
# So removing the partition tags=red;blue removes tags=red, without an error. The library's Client takes the name as it is.
#
# The expected output is at the end of this script. Exit status 0: hdfs-native still behaves like this.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

python3 -m venv venv
venv/bin/pip install -q hdfs-native==0.16.1 fsspec==2027.1.0 >&2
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

cat > probe.py <<'PYTHON'
import sys

from hdfs_native.fsspec import HdfsFileSystem

fs = HdfsFileSystem("localhost", int(sys.argv[1]))
partitions = fs.ls("/table", detail=False)
print("before:", partitions)
fs.rm(partitions[1], recursive=True)
print(f"after rm of {partitions[1]}:", fs.ls("/table", detail=False))
fs.client.delete(partitions[1], recursive=True)
print("after Client.delete of it:", fs.ls("/table", detail=False))
PYTHON

cat > Probe.java <<'JAVA'
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.*;
import org.apache.hadoop.hdfs.*;

public class Probe {
  public static void main(String[] arguments) throws Exception {
    Configuration configuration = new Configuration();
    configuration.set(MiniDFSCluster.HDFS_MINIDFS_BASEDIR, arguments[0] + "/disks");
    try (MiniDFSCluster cluster = new MiniDFSCluster.Builder(configuration).numDataNodes(1).build()) {
      DistributedFileSystem fs = cluster.getFileSystem();
      fs.create(new Path("/table/tags=red/part-0")).close();
      fs.create(new Path("/table/tags=red;blue/part-0")).close();
      new ProcessBuilder("venv/bin/python", "probe.py", String.valueOf(cluster.getNameNodePort())).inheritIO().start().waitFor();
    }
  }
}
JAVA
HADOOP_USER_NAME=hdfs timeout 300 java -cp 'jars/*' Probe.java "$work" > output 2> log || { cat log >&2; exit 1; }

cat output
diff - output <<'EXPECTED' || { cat log >&2; echo "hdfs-native behaves differently now" >&2; exit 1; }
before: ['/table/tags=red', '/table/tags=red;blue']
after rm of /table/tags=red;blue: ['/table/tags=red;blue']
after Client.delete of it: []
EXPECTED
