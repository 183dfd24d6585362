package nameraft.migrate;

import java.io.IOException;
import org.apache.hadoop.fs.ChecksumException;
import org.apache.hadoop.hdfs.BlockMissingException;
import org.apache.hadoop.hdfs.DFSClient;
import org.apache.hadoop.security.AccessControlException;

/** Says that a file of the source cannot be read, and that waiting will not change that. */
final class Damage extends IOException {
  Damage(String why) {
    super(why);
  }

  /**
   * Returns false for an outage, and for anything unknown. A block is missing only if the NameNode
   * says so, as in fsck. With DataNodes down, it does that after ten minutes by default.
   */
  static boolean isShownBy(Throwable failure, DFSClient source) {
    if (!(failure instanceof BlockMissingException missing))
      return failure instanceof Damage
          || failure instanceof ChecksumException
          || failure instanceof AccessControlException;
    try {
      return Browser.locate(source, missing.getFile(), missing.getOffset()).stream()
          .anyMatch(block -> block.isCorrupt() || block.getLocations().length == 0);
    } catch (IOException e) {
      return false;
    }
  }
}
