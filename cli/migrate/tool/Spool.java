package nameraft.migrate;

import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.hadoop.fs.FileUtil;

/**
 * Keeps edits on disk until the masters take them, since the source purges its log. Thread-safe.
 */
final class Spool {
  private final File directory;
  private final NavigableMap<Long, Long> ranges = new TreeMap<>();

  Spool(File directory) throws IOException {
    this.directory = Files.createDirectories(directory.toPath()).toFile();
    for (String name : FileUtil.list(directory)) {
      if (name.matches("\\d+-\\d+"))
        ranges.put(Long.valueOf(name.split("-")[0]), Long.valueOf(name.split("-")[1]));
    }
  }

  /** Returns the last txid, or 0. */
  synchronized long last() {
    return ranges.isEmpty() ? 0 : ranges.lastEntry().getValue();
  }

  synchronized void add(Batcher.Batch batch) throws IOException {
    Files.createDirectories(directory.toPath()); // it is a cache, which somebody may have cleaned
    try (var out = new GZIPOutputStream(new FileOutputStream(fileOf(batch.from(), batch.to())))) {
      out.write(batch.bytes());
    }
    Long before = ranges.put(batch.from(), batch.to());
    if (before != null && before != batch.to()) fileOf(batch.from(), before).delete();
  }

  /** Returns the oldest batch, or null. It drops those whose checksum is wrong after a crash. */
  synchronized Batcher.Batch first() {
    while (!ranges.isEmpty()) {
      long from = ranges.firstKey(), to = ranges.get(from);
      try (var file = new FileInputStream(fileOf(from, to));
          var in = new GZIPInputStream(file)) {
        return new Batcher.Batch(Batcher.Origin.LOG, from, to, in.readAllBytes());
      } catch (IOException e) {
        remove(from, to);
      }
    }
    return null;
  }

  synchronized void remove(long from, long to) {
    ranges.remove(from, to);
    fileOf(from, to).delete();
  }

  private File fileOf(long from, long to) {
    return new File(directory, from + "-" + to);
  }
}
