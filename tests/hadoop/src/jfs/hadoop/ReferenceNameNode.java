package jfs.hadoop;

import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.StringJoiner;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.qjournal.server.JournalNode;
import org.apache.hadoop.hdfs.server.datanode.DataNode;
import org.apache.hadoop.hdfs.server.namenode.NameNode;
import org.apache.hadoop.metrics2.lib.DefaultMetricsSystem;

/**
 * The reference: one real NameNode, freshly formatted, without DataNodes or with one in the same process. With
 * {@code --replicated}, the process has three DataNodes and three JournalNodes.
 *
 * <p>Usage: {@code ReferenceNameNode DIRECTORY GROUPS [--data-node | --replicated] [KEY=VALUE]...}. It writes only to DIRECTORY.
 * DIRECTORY/conf must be on the class path; GROUPS is the value of {@code hadoop.user.group.static.mapping.overrides}. Once it
 * serves it writes its address as HOST:PORT into DIRECTORY/address, the sign its caller waits for. It runs until it is killed.
 * Ports are chosen by the kernel, so any number of checks run beside each other.
 */
public final class ReferenceNameNode {
  private ReferenceNameNode() {}

  public static void main(String[] arguments) throws Exception {
    if (arguments.length < 2) {
      System.err.println("usage: ReferenceNameNode DIRECTORY GROUPS [--data-node | --replicated] [KEY=VALUE]...");
      System.exit(2);
    }
    Path directory = Path.of(arguments[0]).toAbsolutePath();
    Configuration settings = settings(directory, arguments[1]);
    boolean replicated = arguments.length > 2 && arguments[2].equals("--replicated");
    boolean withData = replicated || arguments.length > 2 && arguments[2].equals("--data-node");
    for (int i = withData ? 3 : 2; i < arguments.length; i++) {
      int equals = arguments[i].indexOf('=');
      settings.set(arguments[i].substring(0, equals), arguments[i].substring(equals + 1));
    }
    // As a file: parts of the NameNode (its lease manager, the mapping of groups) read files and not what they are handed.
    Files.createDirectories(directory.resolve("conf"));
    try (OutputStream file = Files.newOutputStream(directory.resolve("conf/hdfs-site.xml"))) {
      settings.writeXml(file);
    }
    Configuration conf = new HdfsConfiguration();
    if (!arguments[1].equals(conf.get("hadoop.user.group.static.mapping.overrides"))) {
      throw new IllegalStateException(directory.resolve("conf") + " is not on the class path");
    }

    // Both servers keep their numbers in one place, and otherwise refuse to share the process.
    DefaultMetricsSystem.setMiniClusterMode(withData);
    if (replicated) {
      conf.set("dfs.namenode.edits.dir", startJournalNodes(conf, directory));
    }
    NameNode.format(conf);
    NameNode nameNode = new NameNode(conf);
    if (withData) {
      startDataNode(conf, directory.resolve("data"), nameNode);
    }
    if (replicated) {
      startDataNode(conf, directory.resolve("data-2"), nameNode);
      startDataNode(conf, directory.resolve("data-3"), nameNode);
    }
    // Written under another name first: whoever sees the file sees all of it.
    Path unfinished = directory.resolve("address.new");
    Files.writeString(unfinished, "127.0.0.1:" + nameNode.getNameNodeAddress().getPort() + "\n");
    Files.move(unfinished, directory.resolve("address"), StandardCopyOption.ATOMIC_MOVE);
    nameNode.join();
  }

  /** Starts three JournalNodes, and returns the URI of their edit log. */
  private static String startJournalNodes(Configuration conf, Path directory) throws Exception {
    StringJoiner uri = new StringJoiner(";", "qjournal://", "/edits");
    for (int number = 1; number <= 3; number++) {
      Configuration own = new Configuration(conf);
      own.set("dfs.journalnode.edits.dir", directory.resolve("journal-" + number).toString());
      own.set("dfs.journalnode.rpc-address", "127.0.0.1:0");
      own.set("dfs.journalnode.http-address", "127.0.0.1:0");
      // To fetch missed edits from each other, they would have to know all ports in advance.
      own.setBoolean("dfs.journalnode.enable.sync", false);
      JournalNode node = new JournalNode();
      node.setConf(own);
      node.start();
      uri.add("127.0.0.1:" + node.getBoundIpcAddress().getPort());
    }
    return uri.toString();
  }

  /** Starts a DataNode that keeps its blocks in `storage`. When this returns, files can be written to it. */
  private static void startDataNode(Configuration conf, Path storage, NameNode nameNode) throws Exception {
    long capacityOfOthers = nameNode.getNamesystem().getCapacityTotal();
    Configuration own = new Configuration(conf);
    own.set("dfs.namenode.rpc-address", "127.0.0.1:" + nameNode.getNameNodeAddress().getPort());
    own.set("dfs.datanode.data.dir", new URI("file", null, storage.toString(), null).toString());
    for (String port : new String[] {"dfs.datanode.address", "dfs.datanode.ipc.address", "dfs.datanode.http.address"}) {
      own.set(port, "127.0.0.1:0");
    }
    DataNode dataNode = DataNode.createDataNode(new String[0], own);
    // The NameNode chooses it only after its first heartbeat, which says how much space there is.
    while (!dataNode.isDatanodeFullyStarted() || nameNode.getNamesystem().getCapacityTotal() == capacityOfOthers) {
      Thread.sleep(20);
    }
  }

  private static Configuration settings(Path directory, String groups) throws Exception {
    Configuration conf = new Configuration(false);
    conf.set("fs.defaultFS", "hdfs://127.0.0.1:0");
    conf.set("dfs.namenode.rpc-address", "127.0.0.1:0");
    conf.set("dfs.namenode.http-address", "127.0.0.1:0");
    conf.set("dfs.namenode.name.dir", new URI("file", null, directory.resolve("name").toString(), null).toString());
    conf.set("dfs.namenode.edits.noeditlogchannelflush", "true");
    conf.set("hadoop.user.group.static.mapping.overrides", groups);

    conf.setBoolean("dfs.permissions.enabled", true);
    conf.setBoolean("dfs.namenode.acls.enabled", true);
    conf.setBoolean("dfs.namenode.xattrs.enabled", true);
    conf.setBoolean("dfs.namenode.snapshot.capture.openfiles", true);
    conf.setInt("dfs.namenode.safemode.extension", 0);
    conf.setInt("dfs.namenode.handler.count", 4);
    conf.setInt("dfs.namenode.service.handler.count", 1);
    // The NameNode tells its DataNode in answers to heartbeats to recover a block: after a truncation, or after a dead writer.
    conf.setInt("dfs.heartbeat.interval", 1);
    return conf;
  }
}
