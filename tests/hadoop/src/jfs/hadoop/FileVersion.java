package jfs.hadoop;

import java.util.List;
import jfs.hadoop.FaultyCluster.Server;

/**
 * What a file may contain, and how much of it is promised. A writer adds a version before each change and after each
 * acknowledgement. A reader takes the latest before it opens the file, and may see that one or any later one.
 */
final class FileVersion {
  final String path;
  /** Random bytes, with all that the writer is going to write. So no two appends put the same bytes at an offset. */
  final byte[] bytes;
  /** Whether a truncation begins here. Readers that have the file open may fail then. */
  final boolean truncates;
  private final int stored;
  private final int synced;
  private final int flushed;
  private final List<Server> pipeline;
  private final long openedAt;
  private final long flushedAt;
  volatile FileVersion next;

  /** A version whose first `stored` bytes are in the block store. */
  FileVersion(String path, byte[] bytes, int stored, boolean truncates) {
    this.path = path;
    this.bytes = bytes;
    this.truncates = truncates;
    this.stored = synced = flushed = stored;
    pipeline = List.of();
    openedAt = flushedAt = DataFaults.now();
  }

  /** The version after an hflush or hsync of `length` bytes, which began at `flushedAt`. */
  FileVersion(FileVersion before, int length, boolean sync, List<Server> pipeline, long flushedAt) {
    path = before.path;
    bytes = before.bytes;
    truncates = false;
    stored = Math.max(before.stored, (length - 1) / DataFaults.BLOCK_SIZE * DataFaults.BLOCK_SIZE);
    synced = sync ? length : Math.max(before.synced, stored);
    flushed = length;
    this.pipeline = pipeline;
    openedAt = before.openedAt;
    this.flushedAt = flushedAt;
  }

  /** How many bytes must have survived the faults so far. */
  int promised() {
    List<Server> intact = pipeline.stream().filter(server -> server.corruptAt < openedAt).toList();
    if (intact.isEmpty()) return stored;
    return intact.stream().anyMatch(server -> server.restartedAt < flushedAt) ? flushed : synced;
  }

  /** The least that this version or a later one promises. */
  int promisedSince() {
    int least = promised();
    for (FileVersion later = next; later != null; later = later.next) least = Math.min(least, later.promised());
    return least;
  }

  boolean truncatedSince() {
    for (FileVersion version = this; version != null; version = version.next) {
      if (version.truncates) return true;
    }
    return false;
  }

  /** Whether this version or a later one has this byte. */
  boolean allows(int offset, byte value) {
    for (FileVersion version = this; version != null; version = version.next) {
      if (offset < version.bytes.length && version.bytes[offset] == value) return true;
    }
    return false;
  }

  @Override
  public String toString() {
    return "%s (stored %d, synced %d, flushed %d to %s)".formatted(path, stored, synced, flushed, pipeline);
  }
}
