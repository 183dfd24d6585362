import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hbase.HBaseConfiguration;
import org.apache.hadoop.hbase.ServerName;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.*;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.hdfs.DistributedFileSystem;

/**
 * The client of test_hbase.py. It remembers which rows were acknowledged, and answers each command
 * with one line. An exception ends it.
 */
public final class Rows {
  private static final TableName TABLE = TableName.valueOf("rows");
  private static final TableName CLONE = TableName.valueOf("clone");
  private static final byte[] FAMILY = Bytes.toBytes("f");
  private static final Configuration CONF = HBaseConfiguration.create();
  private static final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
  private static final AtomicInteger next = new AtomicInteger();
  private static final List<CompletableFuture<Void>> writers = new ArrayList<>();
  private static volatile boolean writing;
  private static Connection connection;

  private static byte[] value(int row) {
    byte[] value = new byte[300 + row % 700];
    new Random(row).nextBytes(value);
    return value;
  }

  private static void write() {
    try (Table table = connection.getTable(TABLE)) {
      while (writing) {
        int row = next.incrementAndGet();
        // Reversed bits spread the rows over both regions.
        byte[] key = Bytes.toBytes(Integer.reverse(row));
        table.put(new Put(key).addColumn(FAMILY, FAMILY, value(row)));
        acknowledged.add(row);
        Thread.sleep(10);
      }
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the number of acknowledged rows that are missing or wrong. */
  private static int lost(TableName name) throws IOException {
    Set<Integer> missing = new HashSet<>(acknowledged);
    try (Table table = connection.getTable(name);
        ResultScanner results = table.getScanner(new Scan().setCacheBlocks(false))) {
      for (Result result : results) {
        int row = Integer.reverse(Bytes.toInt(result.getRow()));
        if (Arrays.equals(result.getValue(FAMILY, FAMILY), value(row))) missing.remove(row);
      }
    }
    return missing.size();
  }

  private static ServerName server(Admin admin) throws IOException {
    return admin.getRegionServers().iterator().next();
  }

  /** Returns the id of the WAL's open block, and the port of the first data server that has it. */
  private static String openBlock(Admin admin) throws IOException {
    Path logs = new Path(CONF.get("hbase.rootdir"), "WALs/" + server(admin) + "/*[0-9]");
    var fs = (DistributedFileSystem) logs.getFileSystem(CONF);
    FileStatus[] files = fs.globStatus(logs);
    String newest = files[files.length - 1].getPath().toUri().getPath();
    var block = fs.getClient().getLocatedBlocks(newest, 0).getLastLocatedBlock();
    return block.getBlock().getBlockId() + " " + block.getLocations()[0].getXferPort();
  }

  private static Object execute(Admin admin, String command) throws Exception {
    switch (command) {
      case "create" -> admin.createTable(
          TableDescriptorBuilder.newBuilder(TABLE)
              .setColumnFamily(ColumnFamilyDescriptorBuilder.of(FAMILY)).build(),
          new byte[][] {{(byte) 0x80}});
      case "begin" -> {
        writing = true;
        while (writers.size() < 3) {
          writers.add(CompletableFuture.runAsync(Rows::write, task -> new Thread(task).start()));
        }
      }
      case "more" -> {
        for (int goal = acknowledged.size() + 300; acknowledged.size() < goal; Thread.sleep(20)) {
          for (var writer : writers) writer.getNow(null);
        }
      }
      case "stop" -> {
        writing = false;
        while (!writers.isEmpty()) writers.remove(0).join();
      }
      case "flush" -> admin.flush(TABLE);
      case "compact" -> {
        admin.majorCompact(TABLE);
        while (admin.getRegionMetrics(server(admin), TABLE).stream()
            .anyMatch(region -> region.getStoreFileCount() != 1)) {
          Thread.sleep(500);
        }
      }
      case "roll" -> admin.rollWALWriter(server(admin));
      case "clone" -> {
        admin.snapshot("snapshot", TABLE);
        admin.cloneSnapshot("snapshot", CLONE);
        return lost(CLONE);
      }
      case "lost" -> {
        return lost(TABLE);
      }
      case "block" -> {
        return openBlock(admin);
      }
      default -> throw new IllegalArgumentException(command);
    }
    return acknowledged.size();
  }

  public static void main(String[] arguments) {
    try {
      connection = ConnectionFactory.createConnection(CONF);
      for (Scanner in = new Scanner(System.in); in.hasNextLine(); ) {
        System.out.println(execute(connection.getAdmin(), in.nextLine()));
      }
    } catch (Exception e) {
      e.printStackTrace();
    }
    System.exit(1);
  }
}
