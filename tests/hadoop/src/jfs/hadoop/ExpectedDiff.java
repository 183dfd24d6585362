package jfs.hadoop;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;

/** The diff that follows from listing two snapshots. It tells which side is wrong, because HDFS's diffs have faults. */
final class ExpectedDiff {
  private record Inode(String path, String attributes, long fileTime, Map<String, Long> entries) {}

  private final Side side;
  private final DistributedFileSystem fs;
  private final Map<Long, Inode> before = new HashMap<>();
  private final Map<Long, Inode> after = new HashMap<>();
  private final List<String> lines = new ArrayList<>();
  private final List<String> truncated = new ArrayList<>(); // lines for files that are back at their old length
  private final Map<Long, String> created = new HashMap<>();
  private final List<Long> renamed = new ArrayList<>();
  private final boolean reversed;
  private final boolean comparable;

  ExpectedDiff(Side side, String directory, String from, String until) throws IOException {
    this.side = side;
    fs = side.as(Side.SUPERUSER);
    String root = SnapshotOperations.listOf(fs.getSnapshottableDirListing()).stream().map(one -> one.getFullPath().toString())
        .filter(path -> path.equals("/") || (directory + "/").startsWith(path + "/")).findAny().orElse("/");
    Map<String, Integer> ids = new HashMap<>();
    SnapshotOperations.listOf(fs.getSnapshotListing(new Path(root)))
        .forEach(one -> ids.put(one.getDirStatus().getLocalName(), one.getSnapshotID()));
    reversed = ids.getOrDefault(from, Integer.MAX_VALUE) > ids.getOrDefault(until, Integer.MAX_VALUE);
    long first = read(root, reversed ? until : from, directory, before);
    comparable = first != 0 && first == read(root, reversed ? from : until, directory, after);
    if (comparable) {
      follow(first);
      renamed.forEach(created::remove);
      lines.addAll(created.values());
    }
  }

  /** Empty if these are the expected lines. */
  String objections(List<String> found) {
    List<String> surplus = new ArrayList<>(found);
    List<String> missing = lines.stream().filter(line -> !surplus.remove(line)).sorted().toList();
    return !comparable ? " NOT IN BOTH" : missing.isEmpty() && surplus.isEmpty() ? "" : " MISSING " + missing + " SURPLUS " + surplus
        + (missing.isEmpty() && truncated.containsAll(surplus) ? " ALL TRUNCATED" : "");
  }

  private long read(String root, String snapshot, String directory, Map<Long, Inode> inodes) throws IOException {
    Path path = snapshot.isEmpty() ? new Path(directory) : new Path(root, ".snapshot/" + snapshot + "/" + directory.substring(root.length()));
    return fs.exists(path) ? read(fs.getFileStatus(path), ".", inodes) : 0;
  }

  private long read(FileStatus status, String path, Map<Long, Inode> inodes) throws IOException {
    Map<String, Long> entries = new HashMap<>();
    for (FileStatus child : status.isDirectory() ? fs.listStatus(status.getPath()) : new FileStatus[0]) {
      entries.put(child.getPath().getName(), read(child, path + "/" + child.getPath().getName(), inodes));
    }
    long id = ((HdfsFileStatus) status).getFileId();
    inodes.put(id, new Inode(path, Outcome.text(List.of(status.getLen(), status.getReplication(), fs.getAclStatus(status.getPath()),
        fs.getXAttrs(status.getPath()))), status.isFile() ? status.getModificationTime() : 0, entries));
    return id;
  }

  private void follow(long id) {
    Inode old = before.get(id);
    Inode now = after.get(id);
    if (!old.attributes().equals(now.attributes()) || !old.entries().equals(now.entries())) {
      lines.add("M " + old.path());
    } else if (old.fileTime() != now.fileTime() && side.wasTruncated(id)) {
      truncated.add("M " + old.path());
    }
    old.entries().forEach((name, child) -> {
      String path = before.get(child).path();
      if (!after.containsKey(child)) {
        lines.add((reversed ? "+ " : "- ") + path);
        return;
      }
      if (!child.equals(now.entries().get(name))) {
        String target = after.get(child).path();
        lines.add("R " + (reversed ? target + " -> " + path : path + " -> " + target));
        renamed.add(child);
      }
      follow(child);
    });
    now.entries().forEach((name, child) -> {
      if (!child.equals(old.entries().get(name))) {
        created.put(child, (reversed ? "- " : "+ ") + old.path() + "/" + name);
      }
    });
  }
}
