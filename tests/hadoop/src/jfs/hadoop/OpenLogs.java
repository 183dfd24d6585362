package jfs.hadoop;

import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Scanner;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DFSClientFaultInjector;

/**
 * Busy and idle writers with default settings, as if on another host than the data servers. The
 * arguments are one master and a directory. Each line of input makes all of them flush, and is
 * answered with "ok". At its end they close their files, and compare them.
 */
public final class OpenLogs {
  private static final int RECORD_BYTES = 1001;
  private static volatile boolean closing;

  private final Path path;
  private final FSDataOutputStream out;
  private int records;

  private OpenLogs(FileSystem files, Path path, long blockBytes) throws Exception {
    this.path = path;
    out = files.create(path, false, 4096, (short) 3, blockBytes);
  }

  private byte[] record(int number) {
    byte[] bytes = new byte[RECORD_BYTES];
    new Random(31L * path.hashCode() + number).nextBytes(bytes);
    return bytes;
  }

  private synchronized void flush(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      out.write(record(records++));
    }
    out.hflush();
  }

  private void closeAndCompare(FileSystem files) throws Exception {
    out.close();
    try (var in = files.open(path)) {
      for (int i = 0; i <= records; i++) {
        if (!Arrays.equals(in.readNBytes(RECORD_BYTES), i < records ? record(i) : new byte[0])) {
          throw new IllegalStateException(path + " differs in record " + i);
        }
      }
    }
  }

  public static void main(String[] arguments) throws Exception {
    Thread.currentThread().setUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    DFSClientFaultInjector.set(new DFSClientFaultInjector() {
      @Override
      public boolean skipRollingRestartWait() {
        return true;
      }
    });
    FileSystem files = FileSystem.get(URI.create("hdfs://" + arguments[0]), new Configuration());
    List<OpenLogs> logs = new ArrayList<>();
    List<Future<?>> busy = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      OpenLogs log = new OpenLogs(files, new Path(arguments[1], "" + i), i < 2 ? 1 << 20 : 1 << 27);
      logs.add(log);
      if (i < 4) {
        busy.add(Executors.newSingleThreadExecutor().submit(() -> {
          for (; !closing; Thread.sleep(5)) {
            log.flush(3);
          }
          return null;
        }));
      }
    }
    for (Scanner in = new Scanner(System.in); in.hasNextLine(); in.nextLine()) {
      for (OpenLogs log : logs) {
        log.flush(1);
      }
      System.out.println("ok");
    }
    closing = true;
    for (Future<?> writer : busy) {
      writer.get();
    }
    for (OpenLogs log : logs) {
      log.closeAndCompare(files);
    }
    System.exit(0);
  }
}
