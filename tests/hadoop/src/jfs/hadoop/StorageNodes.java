package jfs.hadoop;

import java.util.Arrays;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.qjournal.server.JournalNode;
import org.apache.hadoop.hdfs.server.datanode.DataNode;
import org.apache.hadoop.metrics2.lib.DefaultMetricsSystem;
import org.apache.hadoop.security.UserGroupInformation;

/**
 * {@code StorageNodes DIRECTORY DATANODES [JOURNAL-PORT]...}: DataNodes and JournalNodes in one
 * process. It also compiles with Java 8 against Hadoop 2.7.
 */
public final class StorageNodes {
  private StorageNodes() {}

  public static void main(String[] arguments) throws Exception {
    DefaultMetricsSystem.setMiniClusterMode(true);
    UserGroupInformation.setConfiguration(new HdfsConfiguration());
    for (String port : Arrays.copyOfRange(arguments, 2, arguments.length)) {
      Configuration conf = new HdfsConfiguration();
      conf.set("dfs.journalnode.edits.dir", arguments[0] + "/journal-" + port);
      conf.set("dfs.journalnode.rpc-address", "localhost:" + port);
      JournalNode node = new JournalNode();
      node.setConf(conf);
      node.start();
    }
    for (int i = 0; i < Integer.parseInt(arguments[1]); i++) {
      Configuration conf = new HdfsConfiguration();
      conf.set("dfs.datanode.data.dir", "file://" + arguments[0] + "/data-" + i);
      DataNode.createDataNode(new String[0], conf);
    }
    Thread.currentThread().join();
  }
}
