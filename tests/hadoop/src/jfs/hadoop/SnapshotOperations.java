package jfs.hadoop;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.protocol.SnapshotDiffReport;

/** The calls on snapshots. {@link Draw} leads the other calls into them. */
final class SnapshotOperations {
  /** Snapshottable at the beginning of each round. */
  static final String[] ROOTS = {"/a", "/b"};

  /** Counts and policies differ on purpose once there are snapshots. */
  static final Set<String> LEFT_OUT = Set.of("setQuota", "setQuotaByStorageType", "getQuotaUsage", "getContentSummary",
      "odd.getContentSummary", "setStoragePolicy");

  private interface Change {
    void make(DistributedFileSystem fs, Path root, String snapshot, String other) throws IOException;
  }

  void addTo(Operations to) {
    change(to, "allow", 15, (fs, root, snapshot, other) -> fs.allowSnapshot(root));
    change(to, "disallow", 5, (fs, root, snapshot, other) -> fs.disallowSnapshot(root));
    change(to, "create", 130, (fs, root, snapshot, other) -> fs.createSnapshot(root, snapshot));
    change(to, "delete", 35, (fs, root, snapshot, other) -> fs.deleteSnapshot(root, snapshot));
    change(to, "rename", 15, DistributedFileSystem::renameSnapshot);
    to.add("snapshot.roots", 10, (name, draw) -> new Operation(name, draw.user(), "", (side, fs) ->
        listOf(fs.getSnapshottableDirListing()).stream().map(root -> root.getFullPath() + " " + root.getSnapshotNumber() + " of "
            + root.getSnapshotQuota() + " " + Outcome.attributes((FileStatus) root.getDirStatus())).toList()));
    to.add("snapshot.list", 10, (name, draw) -> {
      String root = root(draw);
      return new Operation(name, draw.user(), root, (side, fs) -> listOf(fs.getSnapshotListing(new Path(root))).stream()
          .map(one -> one.getFullPath() + " " + one.getDirStatus().getPermission() + " " + one.getDirStatus().getOwner()).toList());
    });
    to.add("snapshot.diff", 150, (name, draw) -> {
      String root = root(draw);
      String from = draw.oneIn(10) ? "" : draw.snapshot();
      String until = draw.oneIn(3) ? "" : draw.snapshot();
      String user = user(draw);
      boolean paged = draw.coin();
      // HDFS checks permissions in full only between two snapshots of the directory itself.
      String kind = from.isEmpty() || until.isEmpty() || !List.of(ROOTS).contains(root) ? name + "Unchecked" : name;
      return new Operation(kind, user, root + ", '" + from + "', '" + until + "', paged " + paged, (side, fs) -> {
        SnapshotDiffReport report = paged ? fs.getSnapshotDiffReport(new Path(root), from, until)
            : side.protocol(user).getSnapshotDiffReport(root, from, until);
        List<String> lines = report.getDiffList().stream().map(line -> line.toString().replaceFirst("\t", " ")).sorted().toList();
        return lines + new ExpectedDiff(side, root, from, until).objections(lines);
      });
    });
  }

  private static void change(Operations to, String verb, int weight, Change change) {
    to.add("snapshot." + verb, weight, (name, draw) -> {
      String root = root(draw);
      String snapshot = draw.snapshot();
      // HDFS would rename a snapshot to a name that no path can have.
      String other = draw.of("s", "t", "u", "e f");
      return new Operation(name, user(draw), root + ", " + snapshot + ", " + other, (side, fs) -> {
        change.make(fs, new Path(root), snapshot, other);
        return null;
      });
    });
  }

  private static String root(Draw draw) {
    return draw.oneIn(5) ? draw.oldPath() : draw.of(ROOTS);
  }

  private static String user(Draw draw) {
    return draw.coin() ? Side.SUPERUSER : draw.user();
  }

  static <T> List<T> listOf(T[] nullIfEmpty) {
    return nullIfEmpty == null ? List.of() : List.of(nullIfEmpty);
  }

  static void makeRoots(DistributedFileSystem fs) throws IOException {
    for (String name : ROOTS) {
      Path root = new Path(name);
      fs.mkdirs(root);
      fs.setPermission(root, new FsPermission((short) 0777));
      fs.setOwner(root, "alice", null);
      fs.allowSnapshot(root);
    }
  }

  static void deleteAll(DistributedFileSystem fs) throws IOException {
    for (var root : listOf(fs.getSnapshottableDirListing())) {
      for (var snapshot : listOf(fs.getSnapshotListing(root.getFullPath()))) {
        fs.deleteSnapshot(root.getFullPath(), snapshot.getDirStatus().getLocalName());
      }
      fs.getClient().disallowSnapshot(root.getFullPath().toString());
    }
  }
}
