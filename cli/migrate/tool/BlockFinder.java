package nameraft.migrate;

import java.io.IOException;
import java.util.List;
import org.apache.hadoop.hdfs.DFSClient;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;
import org.apache.hadoop.hdfs.protocol.LocatedBlock;

/**
 * Finds a path to a block of the held snapshot. The source is ahead of the replay, so the snapshot
 * may have another name by now, and another one may have its name. Only the block's id proves
 * anything. It is thread-safe.
 */
final class BlockFinder {
  private final DFSClient source;
  private volatile String lastHit = "";

  BlockFinder(DFSClient source) {
    this.source = source;
  }

  /** Returns null if the source has the block nowhere, and so cannot have the snapshot. */
  String find(Status.Unfinished file, Status.Missing block) throws IOException {
    Search search = new Search(block, block.bytes());
    String path = search.run(file);
    if (path == null && search.unreachable != null)
      throw new Damage("only " + search.unreachable + " may have it: give that a valid name");
    if (path == null && search.damaged != null && block.offset() < file.tail())
      throw new Damage("the source has lost this block of " + search.damaged);
    return path;
  }

  /** Returns the offset in the file at which a block ends that the source has cut, or 0. */
  long findEnd(Status.Unfinished file, Status.Missing block) throws IOException {
    Search search = new Search(block, 1);
    return search.run(file) == null ? 0 : search.end;
  }

  private final class Search {
    private final Status.Missing block;
    private final long bytes;
    String unreachable; // a snapshot that could not be searched
    long end; // of the block that was found
    String damaged; // a path whose length includes the block's offset, but which has no block there

    Search(Status.Missing block, long bytes) {
      this.block = block;
      this.bytes = bytes;
    }

    String run(Status.Unfinished file) throws IOException {
      String root = file.held().root();
      String below = root.equals("/") ? file.path() : file.path().substring(root.length());
      String own = Browser.snapshotPath(root, file.held().name()), hit = lastHit;
      if (Browser.isReachable(file.held().name()) && has(own + below)) return own + below;
      if (!hit.isEmpty() && has(hit + below)) return hit + below;
      if (has(Source.pathOf(block.file()))) return Source.pathOf(block.file());
      // A rename during the search could hide it.
      for (List<String> names = Browser.snapshotsOf(source, root), searched = null;
          !names.equals(searched);
          searched = names, names = Browser.snapshotsOf(source, root)) {
        for (String name : names) {
          String snapshot = Browser.snapshotPath(root, name);
          if (!Browser.isReachable(name)) unreachable = snapshot;
          if (!Browser.isReachable(name) || !has(snapshot + below)) continue;
          lastHit = snapshot;
          return snapshot + below;
        }
      }
      return null;
    }

    private boolean has(String path) throws IOException {
      HdfsFileStatus status = Browser.find(source, path);
      if (status == null || status.getFileId() != block.file() || status.getLen() <= block.offset())
        return false;
      List<LocatedBlock> located = Browser.locate(source, path, block.offset());
      if (located.isEmpty()) damaged = path;
      for (LocatedBlock one : located) {
        if (one.getBlock().getBlockId() != block.origin()) continue;
        end = Math.min(status.getLen(), one.getStartOffset() + one.getBlockSize());
        return end >= block.offset() + bytes;
      }
      return false;
    }
  }
}
