import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;

/**
 * The client of bench/beside_hdfs. For each line {@code OPERATION DIRECTORY COUNT THREADS BYTES} of its input, it runs the
 * operation COUNT times, and prints the milliseconds for all of them, followed by what they found out. Settings come from -D.
 * The operation {@code neighbor} prints 0 when it has begun, and a percentile after the next line.
 *
 * <p>The files of a directory are called 0, 1 and so on. Each holds repetitions of {@code Loads.data}, so every read is verified.
 */
public class Operations {
  static final int MIB = Loads.MIB, PREAD_BYTES = 4096, FOOTER_BYTES = 60_000;
  static final Map<String, FileSystem> clients = new HashMap<>();

  /** The way to combine checksums is a setting of the client, so each way needs its own. */
  static FileSystem client(URI uri, String combineMode) throws IOException {
    String key = uri.getAuthority() + " " + combineMode;
    if (!clients.containsKey(key)) {
      Configuration conf = Loads.configuration();
      conf.set("dfs.checksum.combine.mode", combineMode);
      clients.put(key, FileSystem.newInstance(uri, conf));
    }
    return clients.get(key);
  }

  static void extend(FSDataOutputStream out, long bytes) throws IOException {
    for (long end = out.getPos() + bytes; out.getPos() < end; ) {
      int from = (int) (out.getPos() % MIB);
      out.write(Loads.data, from, (int) Math.min(end - out.getPos(), MIB - from));
    }
  }

  static void read(FileSystem fs, Path file, long bytes) throws IOException {
    try (var in = fs.open(file)) {
      byte[] buffer = new byte[(int) Math.min(bytes, MIB)];
      for (long left = bytes; left > 0; left -= buffer.length) {
        if (left < buffer.length) buffer = new byte[(int) left];
        in.readFully(buffer);
        Loads.expect(buffer, 0);
      }
      if (in.read() != -1) throw new AssertionError(file + " has more than " + bytes + " bytes");
    }
  }

  static void readRange(FSDataInputStream in, long offset, int bytes, boolean positioned) throws IOException {
    byte[] range = new byte[bytes];
    if (positioned) {
      in.readFully(offset, range);
    } else {
      in.seek(offset);
      in.readFully(range);
    }
    Loads.expect(range, offset);
  }

  /** Reads as Parquet does: the footer's length, the footer, and then three of twenty columns in each row group. */
  static void readColumns(FileSystem fs, Path file, int chunks, int chunkBytes, boolean positioned) throws IOException {
    long length = fs.getFileStatus(file).getLen(), groupBytes = length / (chunks / 3);
    try (var in = fs.open(file)) {
      readRange(in, length - 8, 8, positioned);
      readRange(in, length - 8 - FOOTER_BYTES, FOOTER_BYTES, positioned);
      for (int i = 0; i < chunks; i++) readRange(in, i / 3 * groupBytes + (1 + i % 3 * 6) * groupBytes / 20, chunkBytes, positioned);
    }
  }

  /** Returns what each operation found out, if that must be the same on all file systems. */
  static String[] run(FileSystem fs, String operation, Path directory, int count, int threads, long bytes) throws Exception {
    Path first = new Path(directory, "0");
    String[] found = new String[operation.equals("list") || operation.startsWith("checksum") ? count : 0];
    switch (operation) {
      case "write" -> Loads.each(count, threads, i -> {
        try (var out = fs.create(new Path(directory, "" + i))) { extend(out, bytes); }
      });
      case "read" -> Loads.each(count, threads, i -> read(fs, new Path(directory, "" + i), bytes));
      case "pread" -> {
        try (var in = fs.open(first)) {
          Loads.each(count, threads, i -> {
            var random = new SplittableRandom(i);
            int from = random.nextInt(MIB - PREAD_BYTES);
            readRange(in, (long) random.nextInt((int) (bytes / MIB)) * MIB + from, PREAD_BYTES, true);
          });
        }
      }
      case "columns", "columns-pread" -> readColumns(fs, first, count, (int) bytes, operation.endsWith("pread"));
      case "scan", "shuffle" -> {
        List<Path> files = new ArrayList<>();
        for (var listing = fs.listLocatedStatus(directory); listing.hasNext(); ) files.add(listing.next().getPath());
        if (operation.equals("shuffle")) Collections.shuffle(files, new Random(1));
        Loads.each(count, threads, i -> read(fs, files.get(i), bytes));
      }
      case "list" -> Loads.each(count, threads, i -> {
        int entries = 0;
        for (var listing = fs.listLocatedStatus(directory); listing.hasNext(); listing.next()) entries++;
        found[i] = "" + entries;
      });
      case "hflush", "hsync" -> {
        try (var out = fs.create(first)) {
          Loads.each(count, threads, i -> {
            extend(out, bytes);
            if (operation.equals("hsync")) out.hsync(); else out.hflush();
          });
        }
      }
      case "append" -> Loads.each(count, threads, i -> {
        try (var out = fs.append(first)) { extend(out, bytes); }
      });
      case "checksum", "checksum-crc" ->
          Loads.each(count, threads, i -> found[i] = fs.getFileChecksum(new Path(directory, "" + i)).toString());
      default -> throw new IllegalArgumentException(operation);
    }
    return found;
  }

  /** Makes directories until a line arrives on `input`, and returns the 99th percentile of their latency in milliseconds. */
  static double neighborLatency(FileSystem fs, Path home, BufferedReader input) throws Exception {
    FileSystem.mkdirs(fs, home, FsPermission.getDirDefault());
    try (var neighbor = FileSystem.newInstance(fs.getUri(), fs.getConf(), "nobody")) {
      neighbor.mkdirs(new Path(home, "connected"));
      System.out.println(0);
      List<Long> nanoseconds = new ArrayList<>();
      do {
        long start = System.nanoTime();
        neighbor.mkdirs(new Path(home, "" + nanoseconds.size()));
        nanoseconds.add(System.nanoTime() - start);
      } while (!input.ready());
      input.readLine();
      Collections.sort(nanoseconds);
      return nanoseconds.get(nanoseconds.size() * 99 / 100) / 1e6;
    }
  }

  public static void main(String[] args) {
    try (var input = new BufferedReader(new InputStreamReader(System.in))) {
      for (String line; (line = input.readLine()) != null; ) {
        String[] words = line.split(" ");
        URI directory = URI.create(words[1]);
        FileSystem fs = client(directory, words[0].equals("checksum-crc") ? "COMPOSITE_CRC" : "MD5MD5CRC");
        int count = Integer.parseInt(words[2]), threads = Integer.parseInt(words[3]);
        long bytes = Long.parseLong(words[4]);
        if (words[0].equals("neighbor")) {
          System.out.println(neighborLatency(fs, new Path(directory), input));
          continue;
        }
        long start = System.nanoTime();
        String[] found = run(fs, words[0], new Path(directory), count, threads, bytes);
        double milliseconds = (System.nanoTime() - start) / 1e6;
        System.out.println(milliseconds + " " + String.join(" ", found));
      }
    } catch (Throwable failure) {
      failure.printStackTrace();
      // Without the shutdown hooks, which try for minutes to close files on servers that have failed.
      Runtime.getRuntime().halt(1);
    }
  }
}
