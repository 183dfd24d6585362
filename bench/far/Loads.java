import java.net.URI;
import java.util.*;
import java.util.concurrent.*;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.*;

/** Loads.java ROOT COUNT_URL LOAD...: times each load through the stock client. Settings come from -D. */
public class Loads {
  static final int MIB = 1 << 20, BIG = 512, SMALL = 400;
  static FileSystem fs;
  static Path root;
  static final byte[] data = new byte[MIB];
  static { new Random(1).nextBytes(data); }

  interface Job { void run(int i) throws Exception; }

  static void each(int count, int threads, Job job) throws Exception {
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    List<Future<?>> all = new ArrayList<>();
    for (int i = 0; i < count; i++) { int n = i; all.add(pool.submit(() -> { job.run(n); return null; })); }
    try { for (Future<?> f : all) f.get(); } finally { pool.shutdownNow(); }
  }

  /** Checks bytes that were read at `offset` of a file that repeats `data`. */
  static void expect(byte[] got, long offset) {
    for (int done = 0, length; done < got.length; done += length) {
      int from = (int) ((offset + done) % MIB);
      length = Math.min(got.length - done, MIB - from);
      if (!Arrays.equals(got, done, done + length, data, from, from + length)) throw new AssertionError("wrong bytes");
    }
  }

  static void run(String load) throws Exception {
    Path big = new Path(root, "big");
    switch (load) {
      case "write-big" -> { try (var out = fs.create(big)) { for (int i = 0; i < BIG; i++) out.write(data); } }
      case "read-big" -> { try (var in = fs.open(big)) { byte[] b = new byte[MIB]; for (int i = 0; i < BIG; i++) { in.readFully(b); expect(b, 0); } } }
      case "pread" -> {
        try (var in = fs.openFile(big).opt("fs.option.openfile.read.policy", "random").build().get()) {
          Random random = new Random(7);
          byte[] b = new byte[64 << 10];
          for (int i = 0; i < 200; i++) { int at = random.nextInt(MIB - b.length); in.readFully((long) random.nextInt(BIG) * MIB + at, b); expect(b, at); }
        }
      }
      case "write-small" -> each(SMALL, 16, i -> { try (var out = fs.create(new Path(root, "small/" + i))) { out.write(data, 0, 100_000); } });
      case "read-small" -> each(SMALL, 16, i -> { try (var in = fs.open(new Path(root, "small/" + i))) { byte[] b = new byte[100_000]; in.readFully(b); expect(b, 0); } });
      case "warm-up" -> each(32, 8, i -> { Path p = new Path(root, "warm/" + i); try (var out = fs.create(p)) { out.write(data); } try (var in = fs.open(p)) { in.readAllBytes(); } });
      default -> throw new IllegalArgumentException(load);
    }
  }

  static Configuration configuration() {
    Configuration conf = new Configuration();
    for (String key : System.getProperties().stringPropertyNames()) if (key.matches("d?fs\\..*")) conf.set(key, System.getProperty(key));
    return conf;
  }

  public static void main(String[] args) throws Exception {
    root = new Path(args[0]);
    fs = root.getFileSystem(configuration());
    for (int i = 2; i < args.length; i++) {
      URI.create(args[1]).toURL().openStream().close();
      long start = System.nanoTime();
      run(args[i]);
      double seconds = (System.nanoTime() - start) / 1e9;
      String counts = new String(URI.create(args[1]).toURL().openStream().readAllBytes());
      if (!args[i].equals("warm-up")) System.out.printf("{\"load\": \"%s\", \"seconds\": %s, \"store\": %s}%n", args[i], seconds, counts.strip());
    }
    System.exit(0);
  }
}
