#!/usr/bin/env bash
# fsspec returns a DataNode's error message as the content of a file.
#
# versions: fsspec 2027.1.0, against Hadoop 3.5.0 (NameNode and DataNode)
# needs:    Java 17 or later, Maven, Python 3.11 or later
#
# A read over WebHDFS has two steps, and fsspec checks only the status of the first. Here the NameNode redirects it, and the
# DataNode cannot open the file, because the key of its encryption zone was deleted. The caller gets no exception, but as
# much of the error's JSON as the file is long.
#
# The expected output is at the end of this script. Exit status 0: fsspec still behaves like this.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

python3 -m venv venv
venv/bin/pip install -q fsspec==2027.1.0 requests==2.34.2 >&2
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

import fsspec
import requests

port = sys.argv[1]
print("HTTP status:", requests.get(f"http://localhost:{port}/webhdfs/v1/zone/file?op=OPEN&user.name=hdfs").status_code)
with fsspec.open(f"webhdfs://localhost:{port}/zone/file", user="hdfs") as file:
    print("fsspec:", file.read())
PYTHON

cat > Probe.java <<'JAVA'
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.crypto.key.KeyProvider;
import org.apache.hadoop.fs.*;
import org.apache.hadoop.hdfs.*;

public class Probe {
  public static void main(String[] arguments) throws Exception {
    Configuration configuration = new Configuration();
    configuration.set(MiniDFSCluster.HDFS_MINIDFS_BASEDIR, arguments[0] + "/disks");
    configuration.set("hadoop.security.key.provider.path", "jceks://file" + arguments[0] + "/keys");
    try (MiniDFSCluster cluster = new MiniDFSCluster.Builder(configuration).numDataNodes(1).build()) {
      DistributedFileSystem fs = cluster.getFileSystem();
      KeyProvider keys = cluster.getNamesystem().getProvider();
      keys.createKey("key", KeyProvider.options(configuration));
      keys.flush();
      fs.mkdirs(new Path("/zone"));
      fs.createEncryptionZone(new Path("/zone"), "key");
      // In one JVM, the DataNode would otherwise share the writer's cache of keys.
      Configuration separate = new Configuration(configuration);
      separate.set("dfs.client.context", "writer");
      try (FileSystem writer = FileSystem.newInstance(fs.getUri(), separate); FSDataOutputStream out = writer.create(new Path("/zone/file"))) {
        out.writeBytes("id,amount\n1,20\n2,35\n");
      }
      keys.deleteKey("key");
      keys.flush();
      String port = String.valueOf(cluster.getNameNode().getHttpAddress().getPort());
      new ProcessBuilder("venv/bin/python", "probe.py", port).inheritIO().start().waitFor();
    }
  }
}
JAVA
HADOOP_USER_NAME=hdfs timeout 300 java -cp 'jars/*' Probe.java "$work" > output 2> log || { cat log >&2; exit 1; }

cat output
diff - output <<'EXPECTED' || { cat log >&2; echo "fsspec behaves differently now" >&2; exit 1; }
HTTP status: 500
fsspec: b'{"RemoteException":{'
EXPECTED
