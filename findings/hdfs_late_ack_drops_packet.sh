#!/usr/bin/env bash
# hsync returns for bytes that the HDFS client has never sent, if it handles the last acknowledgement of a block late.
#
# version:  Hadoop 3.5.0 (NameNode, DataNode and Java client)
# needs:    Java 17 or later, Maven
#
# The DataNode acknowledges the end of a block, and closes the connection. The client sends heartbeats until another of its
# threads has handled that acknowledgement, and the second heartbeat fails. The pipeline recovery then takes the first queued
# packet for the end of the block, although it belongs to the next one, and counts it as acknowledged. No server has failed.
#
# The script only makes that thread wait, through Hadoop's own hook for tests, and shortens the heartbeat interval.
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
  static final int BLOCK = 16384, HEARTBEAT_MILLIS = 4000;
  static volatile int lateMillis;

  public static void main(String[] arguments) throws Exception {
    // The hook runs for each acknowledgement, and injects no failure.
    DFSClientFaultInjector.set(new DFSClientFaultInjector() {
      @Override
      public boolean failPacket() {
        try {
          var last = Thread.currentThread().getClass().getDeclaredField("isLastPacketInBlock");
          last.setAccessible(true);
          if (last.getBoolean(Thread.currentThread())) Thread.sleep(lateMillis);
        } catch (InterruptedException woken) {
          // The other thread has noticed the closed connection.
        } catch (ReflectiveOperationException e) {
          throw new IllegalStateException(e);
        }
        return false;
      }
    });
    Configuration configuration = new Configuration();
    configuration.set(MiniDFSCluster.HDFS_MINIDFS_BASEDIR, arguments[0]);
    configuration.setInt("dfs.namenode.fs-limits.min-block-size", BLOCK);
    try (MiniDFSCluster cluster = new MiniDFSCluster.Builder(configuration).numDataNodes(2).build()) {
      Configuration client = new Configuration(configuration);
      client.setInt("dfs.client.socket-timeout", 2 * HEARTBEAT_MILLIS);
      for (int heartbeats : new int[] {0, 2}) {
        lateMillis = heartbeats * HEARTBEAT_MILLIS * 3 / 2;
        var writer = (DistributedFileSystem) FileSystem.newInstance(cluster.getURI(), client);
        Path file = new Path("/late-by-" + heartbeats);
        FSDataOutputStream out = writer.create(file, true, 4096, (short) 2, BLOCK);
        out.write(new byte[BLOCK + 2000]);
        out.hsync();
        long synced = out.getPos();
        // The writer dies.
        writer.getClient().closeAllFilesBeingWritten(true);
        DistributedFileSystem reader = cluster.getFileSystem();
        while (!reader.recoverLease(file)) Thread.sleep(5000);
        System.out.printf("late by %d heartbeats: %d bytes synced, %d in the file%n", heartbeats, synced, reader.open(file).readAllBytes().length);
      }
    }
  }
}
JAVA
HADOOP_USER_NAME=hdfs timeout 600 java -cp 'jars/*' Probe.java "$work/disks" > output 2> log || { cat log >&2; exit 1; }

cat output
diff - output <<'EXPECTED' || { echo "Hadoop behaves differently now" >&2; exit 1; }
late by 0 heartbeats: 18384 bytes synced, 18384 in the file
late by 2 heartbeats: 18384 bytes synced, 16384 in the file
EXPECTED
