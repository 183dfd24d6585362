package nameraft.migrate;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.QuotaUsage;
import org.apache.hadoop.fs.StorageType;
import org.apache.hadoop.hdfs.DFSClient;
import org.apache.hadoop.hdfs.protocol.DirectoryListing;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;
import org.apache.hadoop.ipc.RemoteException;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.util.functional.ConsumerRaisingIOE;

/**
 * `migrate verify`: compares both trees as clients see them, so it shares no code with the replay.
 * A difference counts only if it outlasts several replays during which the source's inode is
 * stable.
 */
final class Verifier {
  private static final String BAD_COPY = "the copy has other bytes";
  private static final int ROUNDS = 3, MAX_SUSPECTS = 10_000, MAX_DIFFERENCES = 1000;

  private final Configuration conf;
  private final Masters masters;
  private final Status status;
  private final Source source;
  private final EditLog log;
  private final Deque<String> directories = new ConcurrentLinkedDeque<>();
  private final Set<String> suspects = ConcurrentHashMap.newKeySet();
  private final Map<Long, Long> unreadable = new ConcurrentHashMap<>(); // their mtimes, by id
  private final AtomicLong equal = new AtomicLong(),
      bytes = new AtomicLong(),
      uncopied = new AtomicLong();
  private long changing, different;

  Verifier(Configuration conf, Masters masters) throws IOException {
    this.conf = conf;
    this.masters = masters;
    status = masters.status();
    source = Source.of(status, conf);
    log = new EditLog(source);
  }

  /** Returns whether there is no difference. */
  boolean run() throws IOException {
    suspects.add("/");
    try (Workers workers = new Workers(conf)) {
      while (different < MAX_DIFFERENCES && !(directories.isEmpty() && suspects.isEmpty())) {
        if (directories.isEmpty() || suspects.size() > MAX_SUSPECTS) {
          workers.await();
          settle();
        } else {
          compareEntries(directories.pop(), workers);
          if (directories.isEmpty()) workers.await();
        }
        Main.progress("%,d inodes are equal", equal.get());
      }
    }
    System.out.printf(
        "%,d inodes and %,d bytes are equal, %,d inodes differ%n",
        equal.get(), bytes.get(), different);
    if (!conf.getBoolean("nameraft.data", false))
      System.out.println("Add --data to compare the contents too.");
    if (different >= MAX_DIFFERENCES) System.out.println("The comparison has stopped early.");
    if (changing + uncopied.get() > 0) {
      System.out.printf(
          "Not compared: %,d inodes that keep changing, and the data of %,d files that are open or"
              + " not copied yet%n",
          changing, uncopied.get());
    }
    return different == 0;
  }

  private void compareEntries(String directory, Workers workers) throws IOException {
    Map<String, HdfsFileStatus> ours = new HashMap<>();
    list(masters.client, directory, entry -> ours.put(entry.getFullName(directory), entry));
    ours.remove(Masters.STAGING);
    list(
        source.client,
        directory,
        theirs -> {
          String path = theirs.getFullName(directory);
          HdfsFileStatus own = ours.remove(path);
          workers.run(
              () -> {
                if (compare(path, theirs, own).isEmpty()) {
                  equal.incrementAndGet();
                  if (theirs.isDirectory()) directories.push(path);
                } else {
                  suspects.add(path);
                }
              });
        });
    suspects.addAll(ours.keySet());
  }

  /** Decides about all suspects. */
  private void settle() throws IOException {
    Set<String> unstable = new HashSet<>();
    for (int round = 1; round <= ROUNDS && !suspects.isEmpty(); round++) {
      Map<String, Map<String, Object>> before = new TreeMap<>();
      for (String path : suspects)
        before.put(path, describe(source.client, path, source.client.getFileLinkInfo(path)));
      if (status.phase != Status.Phase.DONE) log.catchUp(masters);
      for (String path : before.keySet()) {
        HdfsFileStatus theirs = source.client.getFileLinkInfo(path),
            own = masters.client.getFileLinkInfo(path);
        String difference = compare(path, theirs, own);
        if (!before
            .get(path)
            .equals(describe(source.client, path, source.client.getFileLinkInfo(path))))
          unstable.add(path);
        if (!difference.isEmpty() && round < ROUNDS) continue;
        suspects.remove(path);
        if (theirs != null && own != null && theirs.isDirectory() && own.isDirectory())
          directories.push(path);
        if (difference.isEmpty()) {
          if (theirs != null) equal.incrementAndGet();
        } else if (unstable.contains(path)) {
          changing++;
        } else {
          report(path, own, difference);
        }
      }
    }
  }

  private void report(String path, HdfsFileStatus own, String difference) throws IOException {
    different++;
    boolean repairs = difference.equals(BAD_COPY) && status.phase != Status.Phase.DONE;
    if (repairs) masters.step(Masters.Step.RECOPY, own.getFileId());
    System.out.println(path + ": " + difference + (repairs ? "; it will be copied again" : ""));
  }

  /** Returns what differs, or an empty string. */
  private String compare(String path, HdfsFileStatus theirs, HdfsFileStatus own)
      throws IOException {
    if (theirs == null || own == null)
      return theirs == own ? "" : own == null ? "missing here" : "not on the source";
    Map<String, Object> there = describe(source.client, path, theirs),
        here = describe(masters.client, path, own);
    // Neither are reads replayed, nor does an image have the access times of directories.
    if (theirs.isDirectory()
        || Math.max(theirs.getAccessTime(), own.getAccessTime()) >= status.began)
      there.remove("atime");
    // The logs of older releases lack the time of a snapshot.
    if (own.isSnapshotEnabled() && source.info.getLayoutVersion() > -66) there.remove("mtime");
    // HDFS hides a policy that does not suit stripes, such as WARM.
    if (theirs.isFile()
        && theirs.getErasureCodingPolicy() != null
        && theirs.getStoragePolicy() == 0) there.remove("policy");
    boolean withData = theirs.isFile() && conf.getBoolean("nameraft.data", false);
    boolean open = theirs.isFile() && (withData || theirs.getLen() != own.getLen()) && isOpen(path);
    if (open) there.remove("length");
    String difference =
        there.keySet().stream()
            .filter(key -> !there.get(key).equals(here.get(key)))
            .map(
                key ->
                    "%s is %s here, and %s on the source"
                        .formatted(key, here.get(key), there.get(key)))
            .collect(Collectors.joining("; "));
    if (!difference.isEmpty() || !withData) return difference;
    if (open || own.getLen() > 0 && isInBacklog(own.getFileId())) {
      // The masters return a block to the backlog when a read finds it lost.
      if (!open && Objects.equals(unreadable.get(own.getFileId()), own.getModificationTime()))
        return "its copy was lost; it will be copied again";
      uncopied.incrementAndGet();
      return "";
    }
    return own.getLen() == 0 ? "" : compareData(own);
  }

  private boolean isInBacklog(long id) throws IOException {
    return status.phase != Status.Phase.DONE
        && masters.page(id - 1, 1).page.stream().anyMatch(file -> file.id() == id);
  }

  private boolean isOpen(String path) throws IOException {
    try {
      return !source.client.isFileClosed(path);
    } catch (FileNotFoundException e) {
      return false;
    }
  }

  private String compareData(HdfsFileStatus file) {
    String path = Source.pathOf(file.getFileId());
    byte[] expected;
    try {
      expected = digest(source.client, path);
    } catch (IOException e) {
      return "the source cannot be read: " + Main.describe(e);
    }
    try {
      if (!Arrays.equals(expected, digest(masters.client, Edit.RAW + path))) return BAD_COPY;
      bytes.addAndGet(file.getLen());
    } catch (IOException e) {
      unreadable.put(file.getFileId(), file.getModificationTime());
      return "unreadable here: " + Main.describe(e);
    }
    return "";
  }

  private static byte[] digest(DFSClient client, String path) throws IOException {
    try (InputStream in = client.open(path)) {
      return DigestUtils.sha256(in);
    }
  }

  private static Map<String, Object> describe(DFSClient client, String path, HdfsFileStatus inode)
      throws IOException {
    Map<String, Object> fields = new TreeMap<>();
    if (inode == null) return fields;
    fields.putAll(
        Map.of(
            "id",
            inode.getFileId(),
            "owner",
            inode.getOwner() + ":" + inode.getGroup(),
            "type",
            inode.isSymlink() ? "link" : inode.isFile() ? "file" : "directory",
            "mode",
            inode.getPermission().toString(),
            "mtime",
            inode.getModificationTime(),
            "atime",
            inode.getAccessTime(),
            "length",
            inode.getLen(),
            "replication",
            inode.getReplication(),
            "block size",
            Edit.blockSize(inode.getBlockSize()),
            "policy",
            inode.getStoragePolicy()));
    if (inode.isSymlink()) return fields;
    try {
      fields.put(
          "ACL", inode.hasAcl() ? Set.copyOf(client.getAclStatus(path).getEntries()) : Set.of());
      Map<String, String> xattrs = new TreeMap<>();
      client
          .getXAttrs(Edit.RAW + path)
          .forEach(
              (name, value) ->
                  xattrs.put(name, value == null ? "" : HexFormat.of().formatHex(value)));
      fields.put("xattrs", xattrs);
      if (inode.isDirectory()) fields.put("quota", quotas(client, path));
    } catch (FileNotFoundException | AccessControlException | RemoteException e) {
      fields.put("error", Main.describe(e));
    }
    return fields;
  }

  private static List<Long> quotas(DFSClient client, String path) throws IOException {
    QuotaUsage usage = client.getNamenode().getContentSummary(path);
    List<Long> quotas =
        new ArrayList<>(
            List.of(
                usage.getQuota() == Long.MAX_VALUE ? -1 : usage.getQuota(), usage.getSpaceQuota()));
    for (StorageType type : StorageType.getTypesSupportingQuota())
      quotas.add(usage.getTypeQuota(type));
    return quotas;
  }

  private static void list(DFSClient client, String path, ConsumerRaisingIOE<HdfsFileStatus> visit)
      throws IOException {
    DirectoryListing page = client.listPaths(path, HdfsFileStatus.EMPTY_NAME);
    for (;
        page != null;
        page = page.hasMore() ? client.listPaths(path, page.getLastName()) : null) {
      for (HdfsFileStatus entry : page.getPartialListing()) visit.accept(entry);
    }
  }
}
