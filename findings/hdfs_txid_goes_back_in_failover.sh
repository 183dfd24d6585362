#!/usr/bin/env bash
# While a NameNode becomes active, getCurrentEditLogTxid can return a txid from the past.
#
# version:  Hadoop 3.5.0 (NameNode)
# needs:    Java 17 or later, Maven
#
# The call is meant to return -1 until the NameNode knows the end of the log. But the NameNode opens its log before it has
# caught up, and meanwhile returns the last txid that it wrote itself: 0, if it has never been active. An inotify stream
# takes its start from this call.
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

cat > Failover.java <<'JAVA'
import java.util.concurrent.FutureTask;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.MiniDFSCluster;
import org.apache.hadoop.hdfs.MiniDFSNNTopology;
import org.apache.hadoop.ipc.RemoteException;

public class Failover {
  public static void main(String[] arguments) throws Exception {
    Configuration conf = new Configuration();
    conf.set(MiniDFSCluster.HDFS_MINIDFS_BASEDIR, arguments[0]);
    conf.setInt("dfs.ha.tail-edits.period", 3600);
    try (var cluster = new MiniDFSCluster.Builder(conf).nnTopology(MiniDFSNNTopology.simpleHATopology()).numDataNodes(0).build()) {
      cluster.transitionToActive(0);
      for (int old : new int[] {0, 1}) {
        var fs = cluster.getFileSystem(old);
        for (int i = 0; i < 200; i++) fs.mkdirs(new Path("/" + old + "-" + i + "/d".repeat(49)));
        long before = fs.getClient().getNamenode().getCurrentEditLogTxid(), lowest = before;
        var next = cluster.getFileSystem(1 - old).getClient().getNamenode();
        cluster.transitionToStandby(old);
        var transition = new FutureTask<Void>(() -> { cluster.transitionToActive(1 - old); return null; });
        new Thread(transition).start();
        while (!transition.isDone()) {
          try {
            long txid = next.getCurrentEditLogTxid();
            if (txid != -1) lowest = Math.min(lowest, txid);
          } catch (RemoteException standby) {
            if (!standby.getClassName().endsWith("StandbyException")) throw standby;
          }
        }
        transition.get();
        System.out.println("before " + before + ", during " + lowest + ", after " + next.getCurrentEditLogTxid());
      }
    }
  }
}
JAVA
timeout 300 java -cp 'jars/*' Failover.java "$work/disks" > output 2> log || { cat log >&2; exit 1; }

cat output
diff - output <<'EXPECTED' || { echo "Hadoop behaves differently now" >&2; exit 1; }
before 10001, during 0, after 10003
before 20003, during 10002, after 20005
EXPECTED
