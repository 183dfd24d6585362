#!/usr/bin/env bash
# An HDFS client's replace-datanode-on-failure.min-replication does not hold for a new block, except by an accident of one
# placement policy.
#
# version:  Hadoop 3.5.0 (NameNode and Java client)
# needs:    Java 17 or later, Maven
#
# One of three DataNodes has just died, and the client demands three. With the default policy it abandons the block, gets a
# pipeline of two, and syncs to it without an error. With BlockPlacementPolicyRackFaultTolerant the write fails, but only
# because addBlock returns the excluded DataNode again.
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

cat > Minimum.java <<'JAVA'
import java.io.IOException;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DFSClient;
import org.apache.hadoop.hdfs.MiniDFSCluster;
import org.apache.hadoop.hdfs.client.HdfsDataOutputStream;
import org.apache.hadoop.hdfs.protocol.DatanodeInfo;

public class Minimum {
  public static void main(String[] arguments) throws Exception {
    for (String policy : List.of("Default", "RackFaultTolerant")) {
      Configuration conf = new Configuration();
      conf.set(MiniDFSCluster.HDFS_MINIDFS_BASEDIR, arguments[0] + policy);
      conf.set("dfs.block.replicator.classname", "org.apache.hadoop.hdfs.server.blockmanagement.BlockPlacementPolicy" + policy);
      conf.setInt("dfs.client.block.write.replace-datanode-on-failure.min-replication", 3);
      try (MiniDFSCluster cluster = new MiniDFSCluster.Builder(conf).numDataNodes(3).racks(new String[] {"/a", "/b", "/c"}).build()) {
        cluster.waitActive();
        DFSClient client = cluster.getFileSystem().getClient();
        DatanodeInfo[] excluded = {cluster.getFileSystem().getDataNodeStats()[0]};
        cluster.getFileSystem().create(new Path("/probe"));
        var block = client.getNamenode().addBlock("/probe", client.getClientName(), null, excluded, 0, null, null);
        System.out.println(policy + ": returns the excluded node: " + List.of(block.getLocations()).contains(excluded[0]));
        cluster.getFileSystem().delete(new Path("/probe"), false);

        cluster.stopDataNode(0);
        var out = (HdfsDataOutputStream) cluster.getFileSystem().create(new Path("/file"));
        try {
          out.write(1);
          out.hsync();
          System.out.println(policy + ": synced to " + out.getCurrentBlockReplication() + " nodes");
        } catch (IOException error) {
          System.out.println(policy + ": " + error.getMessage());
        }
      }
    }
  }
}
JAVA
timeout 300 java -cp 'jars/*' Minimum.java "$work/disks" > output 2> log || { cat log >&2; exit 1; }

cat output
diff - output <<'EXPECTED' || { echo "Hadoop behaves differently now" >&2; exit 1; }
Default: returns the excluded node: false
Default: synced to 2 nodes
RackFaultTolerant: returns the excluded node: true
RackFaultTolerant: Unable to create new block.
EXPECTED
