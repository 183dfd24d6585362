package jfs.hadoop;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DistributedFileSystem;

/**
 * Writers that go on while servers are killed. When a stream breaks, its writer takes the file over, looks how long it is now,
 * and appends what is missing. No byte may be missing that was acknowledged before: by hsync, or by the end of a close. In the
 * end, each file must have exactly what was written to it.
 *
 * <p>Usage: {@code KilledServers SCHEME NAME ADDRESSES SEED}. It begins no new file after the end of its standard input.
 */
public final class KilledServers {
  private static final int WRITERS = 4;
  private static final int PIECE = 100_000;
  /** A server that was killed is back long before. */
  private static final long TIMEOUT = 180_000;

  private static volatile boolean enough;

  private final DistributedFileSystem fs;
  private final Random random;
  private final Path directory;
  private final List<String> failures = new ArrayList<>();
  private final List<Written> files = new ArrayList<>();
  private int breaks;
  private long flushedAndLost;

  /** A file and all that it must have: its bytes follow from its number. */
  private record Written(Path path, long number, long length) {
    /** The bytes from a position on. */
    byte[] bytes(long from, int count) {
      byte[] out = new byte[count];
      for (int i = 0; i < count; i++) {
        long position = from + i;
        long mixed = (number * 1_000_003 + position / 4096) * 0x9E3779B97F4A7C15L;
        out[i] = (byte) ((mixed >>> 32) + position * 31);
      }
      return out;
    }
  }

  private KilledServers(DistributedFileSystem fs, int writer, long seed) throws IOException {
    this.fs = fs;
    this.random = new Random(seed * WRITERS + writer);
    this.directory = new Path("/writer" + writer);
  }

  public static void main(String[] arguments) throws Exception {
    if (arguments.length != 4) {
      System.err.println("usage: KilledServers SCHEME NAME ADDRESSES SEED");
      System.exit(2);
    }
    Configuration conf = Binding.configuration(arguments[0], arguments[1], arguments[2]);
    URI uri = URI.create(arguments[0] + "://" + arguments[1] + "/");
    List<KilledServers> writers = new ArrayList<>();
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      KilledServers writer =
          new KilledServers((DistributedFileSystem) FileSystem.newInstance(uri, conf), i, Long.parseLong(arguments[3]));
      Thread thread = new Thread(writer::run);
      thread.start();
      writers.add(writer);
      threads.add(thread);
    }
    System.in.readAllBytes();
    enough = true;
    for (Thread thread : threads) {
      thread.join();
    }
    int failed = 0;
    int passed = 0;
    int breaks = 0;
    long lost = 0;
    long bytes = 0;
    for (KilledServers writer : writers) {
      writer.check();
      writer.failures.forEach(System.out::println);
      failed += writer.failures.size();
      passed += writer.files.size();
      breaks += writer.breaks;
      lost += writer.flushedAndLost;
      bytes += writer.files.stream().mapToLong(Written::length).sum();
    }
    passed -= Math.min(passed, failed);
    System.out.println((passed + failed) + " files, " + bytes + " bytes; " + breaks + " streams broke; " + lost
        + " bytes lost that were flushed and not synced");
    System.out.println(passed + " passed, " + failed + " failed");
    System.out.flush();
    Runtime.getRuntime().halt(failed == 0 && passed > 0 ? 0 : 1);
  }

  private void run() {
    for (int number = 0; !enough; number++) {
      int length = random.nextInt(3) == 0 ? random.nextInt(6_000_000) : random.nextInt(300_000);
      Written file = new Written(new Path(directory, "file" + number), random.nextLong(), length);
      try {
        write(file);
        files.add(file);
      } catch (IOException | InterruptedException e) {
        failures.add(file.path() + ": " + e);
      }
    }
  }

  /** Writes a file, as often as it takes. */
  private void write(Written file) throws IOException, InterruptedException {
    long deadline = System.currentTimeMillis() + TIMEOUT;
    boolean made = false;
    long acknowledged = 0;
    long flushed = 0;
    long position = 0;
    while (true) {
      try {
        // Not in a try of its own: a stream that failed cannot be closed.
        FSDataOutputStream out = made ? fs.append(file.path()) : fs.create(file.path(), true, 4096, (short) 1, 1 << 20);
        made = true;
        while (position < file.length()) {
          int count = (int) Math.min(file.length() - position, 1 + random.nextInt(PIECE));
          byte[] bytes = file.bytes(position, count);
          position += count;
          out.write(bytes);
          // Slow writers meet more kills, and fill no disks.
          Thread.sleep(random.nextInt(40));
          switch (random.nextInt(8)) {
            case 0 -> {
              out.hsync();
              acknowledged = position;
              flushed = position;
            }
            case 1 -> {
              out.hflush();
              flushed = position;
            }
            default -> { }
          }
        }
        out.close();
        return;
      } catch (IOException e) {
        breaks++;
        if (System.currentTimeMillis() > deadline) {
          throw e;
        }
      }
      if (!made) {
        continue;
      }
      long sent = position;
      position = takeOver(file.path(), deadline);
      if (position < acknowledged || position > sent) {
        throw new IOException("has " + position + " bytes; " + acknowledged + " were acknowledged, and " + sent + " written");
      }
      flushedAndLost += Math.max(0, flushed - position);
      flushed = Math.min(flushed, position);
    }
  }

  /** Closes a file whose stream is broken. Returns its length. */
  private long takeOver(Path path, long deadline) throws IOException, InterruptedException {
    while (true) {
      try {
        if (fs.recoverLease(path)) {
          return fs.getFileStatus(path).getLen();
        }
      } catch (IOException e) {
        if (System.currentTimeMillis() > deadline) {
          throw e;
        }
      }
      if (System.currentTimeMillis() > deadline) {
        throw new IOException("could not be taken over in time");
      }
      Thread.sleep(100);
    }
  }

  /** All servers run again. */
  private void check() {
    for (Written file : files) {
      try (FSDataInputStream in = fs.open(file.path())) {
        byte[] found = in.readAllBytes();
        if (!Arrays.equals(found, file.bytes(0, (int) file.length()))) {
          int same = Arrays.mismatch(found, file.bytes(0, (int) file.length()));
          failures.add(file.path() + ": has " + found.length + " bytes, of which the first " + same + " are right; " + file.length()
              + " were written");
        }
      } catch (IOException e) {
        failures.add(file.path() + ": " + e);
      }
    }
  }
}
