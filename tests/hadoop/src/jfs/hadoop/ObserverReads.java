package jfs.hadoop;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DistributedFileSystem;

/**
 * Stock clients that read from followers, and others that must not. The metrics of the masters say
 * who has answered.
 *
 * <p>Usage: {@code ObserverReads ADDRESSES HTTP-PORTS CLUSTER-SCRIPT CLUSTER-DIRECTORY BIN}.
 */
public final class ObserverReads {
  private static final String OBSERVER = "ObserverReadProxyProvider";
  private static final String ORDINARY = "ConfiguredFailoverProxyProvider";
  /** This one sends state ids, but does not look for an observer. */
  private static final String ROUTER = "RouterObserverReadConfiguredFailoverProxyProvider";

  private static final int ROUNDS = 200;
  private static final long TIMEOUT = 120_000;

  private final String[] addresses;
  private final String[] httpPorts;
  private final String clusterScript;
  private final String clusterDirectory;
  private final String bin;
  private int passed;
  private int failed;

  private interface Step {
    void run() throws Exception;
  }

  private ObserverReads(String[] arguments) {
    addresses = arguments[0].split(",");
    httpPorts = arguments[1].split(",");
    clusterScript = arguments[2];
    clusterDirectory = arguments[3];
    bin = arguments[4];
  }

  public static void main(String[] arguments) {
    if (arguments.length != 5) {
      System.err.println(
          "usage: ObserverReads ADDRESSES HTTP-PORTS CLUSTER-SCRIPT CLUSTER-DIRECTORY BIN");
      System.exit(2);
    }
    ObserverReads test = new ObserverReads(arguments);
    // This comes first, because all clients of a program share the id by which masters know them.
    test.run("other clients get no answer from a follower", test::keepOthersAtTheLeader);
    test.run("a client reads its own writes", test::readOwnWrites);
    test.run("after msync it reads those of others", test::readAfterMsync);
    test.run("it reads contents, and the access time moves", test::readContents);
    test.run("own writes while masters are killed", test::readWhileMastersDie);
    System.out.println(test.passed + " passed, " + test.failed + " failed");
    System.out.flush();
    Runtime.getRuntime().halt(test.failed == 0 ? 0 : 1);
  }

  private void run(String name, Step step) {
    try {
      step.run();
      passed++;
      System.out.println("ok " + name);
    } catch (Exception e) {
      failed++;
      System.out.println("FAILED " + name + ": " + e);
      e.printStackTrace();
    }
  }

  private void readOwnWrites() throws Exception {
    FileSystem fs = connect(OBSERVER);
    long before = countFollowerReads();
    long began = System.nanoTime();
    for (int i = 0; i < ROUNDS; i++) {
      changeAndRead(fs, new Path("/own"), i);
    }
    long micros = (System.nanoTime() - began) / 1000 / (2 * ROUNDS);
    long served = countFollowerReads() - before;
    System.out.println("followers answered " + served + " of " + 3 * ROUNDS
        + " reads; a write with its reads took " + micros + " microseconds");
    // On a busy machine, a follower may be late and send the client on.
    require(served > 3 * ROUNDS / 2, "the leader has answered most reads");
  }

  private void readAfterMsync() throws Exception {
    FileSystem reader = connect(OBSERVER);
    FileSystem writer = connect(ORDINARY);
    long before = countFollowerReads();
    for (int i = 0; i < ROUNDS; i++) {
      Path path = new Path("/others/" + i);
      writer.mkdirs(path);
      reader.msync();
      require(reader.exists(path), path + " is missing");
    }
    require(countFollowerReads() - before > ROUNDS / 2, "the leader has answered most reads");
  }

  private void readContents() throws Exception {
    FileSystem fs = connect(OBSERVER);
    Path path = new Path("/contents");
    byte[] bytes = new byte[300_000];
    new Random(1).nextBytes(bytes);
    try (FSDataOutputStream out = fs.create(path)) {
      out.write(bytes, 0, 1000);
      out.hflush();
      require(Arrays.equals(readFile(fs, path), Arrays.copyOf(bytes, 1000)), "wrong flushed bytes");
      out.write(bytes, 1000, bytes.length - 1000);
    }
    // Only a round counts in which the leader has not opened the file.
    await("a follower that opens the file", () -> {
      fs.setTimes(path, -1, 1000);
      long before = countOpensAtTheLeader();
      require(Arrays.equals(readFile(fs, path), bytes), "wrong bytes");
      return countOpensAtTheLeader() == before;
    });
    await("a new access time", () -> {
      fs.msync();
      return fs.getFileStatus(path).getAccessTime() > 1000;
    });
  }

  /** These clients still call the master that has led, and it is a follower now. */
  private void keepOthersAtTheLeader() throws Exception {
    for (String provider : List.of(ORDINARY, ROUTER)) {
      FileSystem fs = connect(provider);
      Path path = new Path("/" + provider);
      fs.mkdirs(path);
      execute(bin + "/jindo", "jfs", "-transferLeadership", "--masters",
          String.join(",", addresses));
      connect(ORDINARY).mkdirs(new Path(path, "new"));
      long before = countFollowerReads();
      require(fs.exists(new Path(path, "new")), provider + " has read something old");
      require(countFollowerReads() == before, "a follower has answered " + provider);
    }
  }

  private void readWhileMastersDie() throws Exception {
    AtomicBoolean enough = new AtomicBoolean();
    AtomicLong rounds = new AtomicLong();
    ExecutorService threads = Executors.newCachedThreadPool();
    List<Future<Void>> clients = new ArrayList<>();
    for (int client = 0; client < 3; client++) {
      FileSystem fs = connect(OBSERVER);
      Path directory = new Path("/killed/" + client);
      clients.add(threads.submit(() -> {
        for (int i = 0; !enough.get(); i++) {
          changeAndRead(fs, directory, i);
          rounds.incrementAndGet();
        }
        return null;
      }));
    }
    Step goOn = () -> {
      long goal = rounds.get() + ROUNDS;
      await("more rounds", () -> rounds.get() >= goal || clients.stream().anyMatch(Future::isDone));
    };
    try {
      goOn.run();
      for (String kill : List.of("kill-leader", "kill 1", "kill 2", "kill 3")) {
        commandCluster(kill);
        goOn.run();
        commandCluster("start");
      }
      await("answers of followers after the kills", () -> {
        long before = countFollowerReads();
        FileSystem fs = connect(OBSERVER);
        changeAndRead(fs, new Path("/after/" + System.nanoTime()), 0);
        return countFollowerReads() > before;
      });
    } finally {
      enough.set(true);
      for (Future<Void> client : clients) {
        client.get();
      }
    }
  }

  /** Makes two writes and three reads. A state from before either write gives a wrong answer. */
  private static void changeAndRead(FileSystem fs, Path directory, int round) throws IOException {
    Path made = new Path(directory, "made" + round);
    Path moved = new Path(directory, "moved" + round);
    fs.mkdirs(made);
    require(fs.exists(made), made + " is missing");
    require(fs.rename(made, moved), made + " cannot be renamed");
    require(!fs.exists(made), made + " is still there");
    long directories = fs.getContentSummary(directory).getDirectoryCount();
    require(directories == round + 2, directory + " has " + directories + " directories");
  }

  private static byte[] readFile(FileSystem fs, Path path) throws IOException {
    try (FSDataInputStream in = fs.open(path)) {
      return in.readAllBytes();
    }
  }

  private FileSystem connect(String provider) throws IOException {
    Configuration conf = Binding.configuration("jfs", "test", String.join(",", addresses));
    conf.set("dfs.client.failover.proxy.provider.test",
        "org.apache.hadoop.hdfs.server.namenode.ha." + provider);
    conf.setInt("dfs.client.failover.sleep.base.millis", 50);
    conf.setInt("dfs.client.failover.sleep.max.millis", 2000);
    conf.setInt("dfs.client.failover.max.attempts", 100);
    return FileSystem.newInstance(URI.create("jfs://test/"), conf);
  }

  private long countFollowerReads() throws Exception {
    awaitNewMetrics();
    long sum = 0;
    for (int i = 0; i < addresses.length; i++) {
      sum += readMetric(i, "jfs_follower_reads_served");
    }
    return sum;
  }

  private long countOpensAtTheLeader() throws Exception {
    awaitNewMetrics();
    long sum = 0;
    for (int i = 0; i < addresses.length; i++) {
      long opens = readMetric(i, "jfs_method_calls{method=\"getBlockLocations\"}");
      sum += readMetric(i, "jfs_serving") * opens;
    }
    return sum;
  }

  /** Masters renew their metrics only now and then. A call that is counted shows when they have. */
  private void awaitNewMetrics() throws Exception {
    String marker = "jfs_method_calls{method=\"setSafeMode\"}";
    long[] before = new long[addresses.length];
    for (int i = 0; i < addresses.length; i++) {
      before[i] = readMetric(i, marker);
      URI uri = URI.create("hdfs://" + addresses[i] + "/");
      try (FileSystem one = FileSystem.newInstance(uri, new Configuration())) {
        ((DistributedFileSystem) one).isInSafeMode();
      }
    }
    for (int i = 0; i < addresses.length; i++) {
      int master = i;
      await("new metrics", () -> readMetric(master, marker) > before[master]);
    }
  }

  /** Returns 0 if the master does not have the metric. */
  private long readMetric(int master, String name) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + httpPorts[master] + "/metrics");
    try (InputStream in = uri.toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines()
          .filter(line -> line.startsWith(name + " "))
          .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length())))
          .sum();
    }
  }

  private void commandCluster(String command) throws Exception {
    List<String> words = new ArrayList<>(List.of(clusterScript));
    words.addAll(List.of(command.split(" ")));
    words.addAll(List.of("--dir", clusterDirectory, "--bin", bin));
    execute(words.toArray(String[]::new));
  }

  private static void execute(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    require(process.waitFor() == 0, String.join(" ", command) + " has failed: " + output);
  }

  private static void await(String what, Callable<Boolean> reached) throws Exception {
    long deadline = System.currentTimeMillis() + TIMEOUT;
    while (!reached.call()) {
      require(System.currentTimeMillis() < deadline, "waited in vain for " + what);
      Thread.sleep(50);
    }
  }

  private static void require(boolean condition, String otherwise) throws IOException {
    if (!condition) {
      throw new IOException(otherwise);
    }
  }
}
