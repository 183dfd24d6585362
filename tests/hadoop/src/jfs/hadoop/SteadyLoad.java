package jfs.hadoop;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/**
 * Creates directories, writes files and reads them until its standard input ends, and then verifies all of them. Any
 * exception ends it with status 1. For each line of input, it waits for more operations, and prints the longest time in
 * milliseconds that a mkdirs has taken since the previous line.
 *
 * <p>Usage: {@code SteadyLoad ADDRESSES [--default-backoff]}
 */
public final class SteadyLoad {
  private interface Call {
    void run(int number) throws IOException;
  }

  private static final int PAUSE_MILLIS = 5;

  private final FileSystem fs;
  private final AtomicInteger directories = new AtomicInteger();
  private final AtomicInteger files = new AtomicInteger();
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicLong longestNanos = new AtomicLong();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean enough;

  private SteadyLoad(FileSystem fs) {
    this.fs = fs;
  }

  public static void main(String[] arguments) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, e) -> {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    // The settings that jindo jfs -listMasters --hdfs-site prints.
    Configuration conf = Binding.configuration("jfs", "test", arguments[0]);
    if (!List.of(arguments).contains("--default-backoff")) {
      conf.setInt("dfs.client.failover.sleep.base.millis", 10);
      conf.setInt("dfs.client.failover.sleep.max.millis", 50);
    }
    conf.setInt("dfs.client.failover.max.attempts", 3600);
    conf.setInt("dfs.replication", 1);
    new SteadyLoad(FileSystem.newInstance(URI.create("jfs://test/"), conf)).run();
    Runtime.getRuntime().halt(0);
  }

  private void run() throws Exception {
    write(files.getAndIncrement());
    repeat(directories, this::makeDirectory);
    repeat(files, this::write);
    repeat(reads, number -> read(files.get() - 1));
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    while (input.readLine() != null) {
      for (AtomicInteger count : List.of(directories, files, reads)) {
        for (int goal = count.get() + 20; count.get() < goal; ) {
          Thread.sleep(PAUSE_MILLIS);
        }
      }
      System.out.println(longestNanos.getAndSet(0) / 1_000_000);
    }
    enough = true;
    for (Thread thread : threads) {
      thread.join();
    }
    require(fs.listStatus(new Path("/directories")).length == directories.get(), "a directory is lost");
    for (int number = 0; number < files.get(); number++) {
      read(number);
    }
    System.out.println(directories + " directories and " + files + " files acknowledged and found, " + reads + " reads, no error");
  }

  private void repeat(AtomicInteger count, Call call) {
    Thread thread = new Thread(() -> {
      try {
        for (; !enough; count.incrementAndGet()) {
          call.run(count.get());
          Thread.sleep(PAUSE_MILLIS);
        }
      } catch (IOException | InterruptedException e) {
        throw new IllegalStateException(e);
      }
    });
    threads.add(thread);
    thread.start();
  }

  private void makeDirectory(int number) throws IOException {
    long began = System.nanoTime();
    require(fs.mkdirs(new Path("/directories/" + number)), "mkdirs has failed");
    longestNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
  }

  private void write(int number) throws IOException {
    try (FSDataOutputStream out = fs.create(new Path("/files/" + number), false)) {
      out.write(contentsOf(number));
    }
  }

  private void read(int number) throws IOException {
    try (FSDataInputStream in = fs.open(new Path("/files/" + number))) {
      require(Arrays.equals(in.readAllBytes(), contentsOf(number)), "file " + number + " has other bytes");
    }
  }

  private static byte[] contentsOf(int number) {
    byte[] bytes = new byte[10_000];
    new Random(number).nextBytes(bytes);
    return bytes;
  }

  private static void require(boolean condition, String otherwise) throws IOException {
    if (!condition) {
      throw new IOException(otherwise);
    }
  }
}
