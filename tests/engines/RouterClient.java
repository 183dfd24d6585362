import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.NameNodeProxiesClient;
import org.apache.hadoop.hdfs.protocol.ClientProtocol;
import org.apache.hadoop.ipc.Client;
import org.apache.hadoop.security.UserGroupInformation;

/** The clients of test_router.py that no command line can play. A wrong answer ends the program with an exception. */
public final class RouterClient {
  private static final Configuration CONF = new HdfsConfiguration();

  private static void require(boolean holds, String what) throws IOException {
    if (!holds) throw new IOException("wrong answer: " + what);
  }

  /** Sends a rename twice with one call id, as a client does that has lost the first answer. */
  private static void repeat(int port, String path) throws IOException {
    ClientProtocol router = NameNodeProxiesClient.createNonHAProxyWithClientProtocol(
        new InetSocketAddress("127.0.0.1", port), CONF, UserGroupInformation.getCurrentUser(), false, null);
    for (int attempt = 0; attempt < 2; attempt++) {
      Client.setCallIdAndRetryCount(1 << 30, attempt, null);
      require(router.rename(path, path + ".new"), "attempt " + attempt + " of the rename");
    }
  }

  /** Every one of these changes fails if it is executed twice, and every read if it is stale. */
  private static void round(FileSystem fs, Path file) throws IOException {
    Path renamed = file.suffix(".new");
    fs.create(file, false).close();
    require(fs.rename(file, renamed), "rename " + file);
    require(fs.exists(renamed), "stat " + renamed);
    require(fs.delete(renamed, false), "delete " + renamed);
    require(!fs.exists(renamed), "stat deleted " + renamed);
  }

  /** For each line of input, prints a line when 50 more rounds are complete. */
  private static void load(Path directory) throws Exception {
    FileSystem fs = directory.getFileSystem(CONF);
    AtomicInteger names = new AtomicInteger();
    AtomicBoolean ended = new AtomicBoolean();
    List<Future<?>> workers = new ArrayList<>();
    var pool = Executors.newCachedThreadPool();
    while (workers.size() < 8) {
      workers.add(pool.submit(() -> {
        while (!ended.get()) round(fs, new Path(directory, "file-" + names.incrementAndGet()));
        return null;
      }));
    }
    while (System.in.read() >= 0) {
      for (int goal = names.get() + 50; names.get() < goal; Thread.sleep(20)) {
        for (Future<?> worker : workers) {
          if (worker.isDone()) worker.get();
        }
      }
      System.out.println(names.get() + " rounds");
    }
    ended.set(true);
    for (Future<?> worker : workers) worker.get();
  }

  public static void main(String[] arguments) {
    try {
      if (arguments[0].equals("repeat")) {
        repeat(Integer.parseInt(arguments[1]), arguments[2]);
      } else {
        load(new Path(arguments[1]));
      }
      System.exit(0);
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
  }
}
