package nameraft.migrate;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.ParentNotDirectoryException;
import org.apache.hadoop.fs.UnresolvedLinkException;
import org.apache.hadoop.hdfs.DFSClient;
import org.apache.hadoop.hdfs.protocol.DirectoryListing;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;
import org.apache.hadoop.hdfs.protocol.LocatedBlock;
import org.apache.hadoop.ipc.RemoteException;
import org.apache.hadoop.util.functional.ConsumerRaisingIOE;

/** Reads a tree that may change meanwhile, on either side. What is gone is no error. */
final class Browser {
  private Browser() {}

  /** Returns null if the path leads to nothing. */
  static HdfsFileStatus find(DFSClient client, String path) throws IOException {
    try {
      return client.getFileLinkInfo(path);
    } catch (FileNotFoundException | ParentNotDirectoryException | UnresolvedLinkException e) {
      return null;
    } catch (RemoteException e) {
      if (isGone(e, path)) return null;
      throw e;
    }
  }

  /** HDFS cannot parse its own path for the id of an inode that only a snapshot has. */
  static boolean isGone(RemoteException e, String path) {
    return e.getClassName().matches(".*(FileNotFound|ParentNotDirectory)Exception")
        || path.startsWith("/.reserved/.inodes/")
            && e.getClassName().equals(IllegalArgumentException.class.getName());
  }

  /** A directory that is gone has no entries. */
  static void list(DFSClient client, String path, ConsumerRaisingIOE<HdfsFileStatus> visit)
      throws IOException {
    try {
      for (DirectoryListing page = client.listPaths(path, HdfsFileStatus.EMPTY_NAME);
          page != null;
          page = page.hasMore() ? client.listPaths(path, page.getLastName()) : null) {
        for (HdfsFileStatus entry : page.getPartialListing()) visit.accept(entry);
      }
    } catch (FileNotFoundException e) {
      return;
    } catch (RemoteException e) {
      if (!isGone(e, path)) throw e;
    }
  }

  /** A rename can give a snapshot a name that no path can have. */
  static boolean isReachable(String snapshot) {
    return !List.of("", ".", "..").contains(snapshot) && !snapshot.contains(":");
  }

  static String child(String directory, String name) {
    return (directory.equals("/") ? "/" : directory + "/") + name;
  }

  static String snapshotPath(String root, String name) {
    return child(root, ".snapshot/" + name);
  }

  /** Returns the names of the snapshots that this path has, in order. */
  static List<String> snapshotsOf(DFSClient client, String root) throws IOException {
    List<String> names = new ArrayList<>();
    HdfsFileStatus status = find(client, root);
    if (status == null || !status.isDirectory()) return names;
    try {
      list(client, child(root, ".snapshot"), entry -> names.add(entry.getLocalName()));
    } catch (RemoteException e) {
      if (!e.getClassName().endsWith("SnapshotException")) throw e;
    }
    return names;
  }

  /** Returns the block at an offset. A damaged snapshot can have none within a file's length. */
  static List<LocatedBlock> locate(DFSClient client, String path, long offset) throws IOException {
    try {
      return client.getLocatedBlocks(path, offset, 1).getLocatedBlocks();
    } catch (RemoteException e) {
      if (e.getClassName().endsWith("IndexOutOfBoundsException")) return List.of();
      throw e;
    }
  }
}
