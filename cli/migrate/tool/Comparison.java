package nameraft.migrate;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileChecksum;
import org.apache.hadoop.fs.QuotaUsage;
import org.apache.hadoop.fs.StorageType;
import org.apache.hadoop.hdfs.DFSClient;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;
import org.apache.hadoop.hdfs.protocol.LocatedBlock;
import org.apache.hadoop.hdfs.util.DataTransferThrottler;
import org.apache.hadoop.ipc.RemoteException;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.util.functional.ConsumerRaisingIOE;

/**
 * Compares an inode or a directory's names as clients see them, so it shares no code with the
 * replay. It goes by inode ids, which renames do not change. It is thread-safe.
 */
final class Comparison {
  enum Verdict {
    EQUAL,
    GONE, // on both sides
    NOT_COMPARED, // what could be compared is equal
    NOT_COPIED, // likewise, but its data is in the backlog
    DIFFERENT
  }

  /** `bytes` are equal, and `read` of them were read on both sides. */
  record Result(Verdict verdict, String difference, long bytes, long read) {
    static Result of(Verdict verdict) {
      return new Result(verdict, "", 0, 0);
    }

    static Result differs(String how) {
      return new Result(Verdict.DIFFERENT, how, 0, 0);
    }
  }

  /** `status` is null if there is no such inode. */
  private record Found(String path, HdfsFileStatus status) {}

  static final String BAD_COPY = "the copy has other bytes", UNREADABLE = "unreadable here: ";
  static final String MISSING = "missing here";
  static final String LAYOUT = "nameraft.layout";

  private final DFSClient source;
  private final Masters masters;
  private final Status status;
  private final int layout;
  private final boolean withData;
  private final Set<String> leftOut;
  private final DataTransferThrottler throttler; // null: no limit
  private final Runnable onProgress;

  Comparison(Configuration conf, DFSClient source, Masters masters, Runnable onProgress)
      throws IOException {
    this.source = source;
    this.masters = masters;
    this.onProgress = onProgress;
    status = masters.status();
    layout = conf.getInt(LAYOUT, 0);
    withData = conf.getBoolean("nameraft.data", false);
    leftOut = Set.copyOf(Main.leftOut(conf));
    throttler = Copier.throttlerOf(conf);
  }

  /**
   * Returns whether the operator accepts that the copy lacks `path`, and prints that. In a
   * snapshot, that holds only for a file that cannot be read.
   */
  boolean mayLack(String path) throws IOException {
    String live = path.replaceFirst("/\\.snapshot/[^/]+", "");
    if (!leftOut.contains(live)) return false;
    HdfsFileStatus theirs = Browser.find(source, path);
    if (theirs == null || theirs.isDirectory()) return false;
    if (!path.equals(live) && !isDamaged(path, theirs.getLen())) return false;
    System.out.println(path + " is left out.");
    return true;
  }

  private boolean isDamaged(String path, long length) {
    try {
      if (length > 0 && Browser.locate(source, path, length - 1).isEmpty()) return true;
      digestOnSource(path);
      return false;
    } catch (IOException e) {
      return Damage.isShownBy(e, source);
    }
  }

  private void compareNames(long directory, ConsumerRaisingIOE<String> visit) throws IOException {
    Map<String, Long> ours = new HashMap<>();
    Browser.list(
        masters.client,
        Source.pathOf(directory),
        entry -> ours.put(entry.getLocalName(), entry.getFileId()));
    ours.remove(Masters.STAGING.substring(1));
    Browser.list(
        source,
        Source.pathOf(directory),
        entry -> {
          if (!Objects.equals(ours.remove(entry.getLocalName()), entry.getFileId()))
            visit.accept(entry.getLocalName());
        });
    for (String name : ours.keySet()) visit.accept(name);
  }

  Result compareName(long directory, String name) throws IOException {
    long theirs = idOf(source, directory, name), own = idOf(masters.client, directory, name);
    if (theirs == own) return Result.of(Verdict.EQUAL);
    return Result.differs(
        own == 0
            ? MISSING
            : theirs == 0
                ? "not on the source"
                : "id is %d here, and %d on the source".formatted(own, theirs));
  }

  /** Returns what the source has for an inode, or for a name in it. It differs after any change. */
  Object sample(long id, String name) throws IOException {
    return name.isEmpty() ? describe(source, byId(source, id), false) : idOf(source, id, name);
  }

  /**
   * `reads` says whether to read a file even if its checksums are equal. `onName` gets the names in
   * a directory that only one side has, or that lead to different inodes.
   */
  Result compare(Masters.Inode inode, BooleanSupplier reads, ConsumerRaisingIOE<String> onName)
      throws IOException {
    Found own = byId(masters.client, inode.id()),
        theirs = new Found(inode.path(), Browser.find(source, inode.path()));
    // HDFS shows raw attributes only by a path. That one is outdated after a rename.
    boolean raw = theirs.status() != null && theirs.status().getFileId() == inode.id();
    if (!raw) theirs = byId(source, inode.id());
    if (own.status() == null || theirs.status() == null) {
      return own.status() == theirs.status()
          ? Result.of(Verdict.GONE)
          : Result.differs(own.status() == null ? MISSING : "not on the source");
    }
    HdfsFileStatus file = own.status();
    if (file.isDirectory()) compareNames(inode.id(), onName);
    boolean open =
        file.isFile()
            && theirs.status().isFile()
            && (withData || file.getLen() != theirs.status().getLen())
            && isOpen(inode.id());
    String difference = compareAttributes(theirs, own, raw, open);
    if (!difference.isEmpty()) return Result.differs(difference);
    if (open || !raw && file.isEncrypted()) return Result.of(Verdict.NOT_COMPARED);
    if (!withData || file.getLen() == 0) return Result.of(Verdict.EQUAL);
    return isInBacklog(inode.id())
        ? Result.of(Verdict.NOT_COPIED)
        : compareData(Source.pathOf(inode.id()), file.getLen(), reads.getAsBoolean());
  }

  /** Compares one path in a snapshot, which both sides have listed. */
  Result compareInSnapshot(
      String path, HdfsFileStatus theirs, HdfsFileStatus own, BooleanSupplier reads)
      throws IOException {
    Map<String, Object> there = describe(source, new Found(path, theirs), true),
        here = describe(masters.client, new Found(path, own), true);
    // HDFS shows the present policy of an inode, and lets a file grow that was open.
    there.keySet().removeAll(List.of("policy", "atime"));
    // It also shows the time of that file's close, and of a directory's first new entry.
    if (own.isDirectory() && layout > -66
        || theirs.getModificationTime() > own.getModificationTime()) there.remove("mtime");
    boolean wasOpen = own.getLen() < theirs.getLen();
    if (wasOpen) there.remove("length");
    String difference = describeDifference(there, here);
    if (!difference.isEmpty()) return Result.differs(difference);
    if (wasOpen) return Result.of(Verdict.NOT_COMPARED);
    if (!withData || own.getLen() == 0) return Result.of(Verdict.EQUAL);
    return compareData(path, own.getLen(), reads.getAsBoolean());
  }

  private String compareAttributes(Found theirs, Found own, boolean raw, boolean open)
      throws IOException {
    Map<String, Object> there = describe(source, theirs, raw),
        here = describe(masters.client, own, raw);
    HdfsFileStatus original = theirs.status();
    // Neither are reads replayed, nor does an image have the access times of directories.
    if (original.isDirectory()
        || Math.max(original.getAccessTime(), own.status().getAccessTime()) >= status.began)
      there.remove("atime");
    if (hasUnloggedTime(original, own.status())) there.remove("mtime");
    // HDFS hides a policy that does not suit stripes, such as WARM.
    if (original.isFile()
        && original.getErasureCodingPolicy() != null
        && original.getStoragePolicy() == 0) there.remove("policy");
    if (open) there.remove("length");
    return describeDifference(there, here);
  }

  /** Older releases log neither the time of a snapshot, nor that which a failed rename leaves. */
  private boolean hasUnloggedTime(HdfsFileStatus theirs, HdfsFileStatus own) {
    return layout > -66
        && own.isDirectory()
        && theirs.getModificationTime() > own.getModificationTime();
  }

  private static String describeDifference(Map<String, Object> there, Map<String, Object> here) {
    return there.keySet().stream()
        .filter(key -> !there.get(key).equals(here.get(key)))
        .map(
            key ->
                "%s is %s here, and %s on the source".formatted(key, here.get(key), there.get(key)))
        .collect(Collectors.joining("; "));
  }

  private boolean isInBacklog(long id) throws IOException {
    return status.phase != Status.Phase.DONE
        && masters.page(id - 1, 1).page.stream().anyMatch(file -> file.id() == id);
  }

  private boolean isOpen(long id) throws IOException {
    try {
      return !source.isFileClosed(Source.pathOf(id));
    } catch (FileNotFoundException e) {
      return false;
    } catch (RemoteException e) {
      if (Browser.isGone(e, Source.pathOf(id))) return false;
      throw e;
    }
  }

  private Result compareData(String path, long length, boolean reads) {
    // Other block sizes or chunks give other checksums, so a difference proves nothing.
    reads = reads || !haveEqualChecksums(path, length);
    MessageDigest copy = DigestUtils.getSha256Digest();
    try (OutputStream out = new DigestOutputStream(OutputStream.nullOutputStream(), copy)) {
      // Our checksums come from metadata, which does not show that the store has the objects.
      for (LocatedBlock block :
          masters.client.getLocatedBlocks(Edit.RAW + path, 0, length).getLocatedBlocks()) {
        masters.readStored(block, reads ? 0 : block.getBlockSize() - 1, out);
        onProgress.run();
      }
    } catch (IOException e) {
      return Result.differs(UNREADABLE + Main.describe(e));
    }
    try {
      if (reads && !Arrays.equals(copy.digest(), digestOnSource(path)))
        return Result.differs(BAD_COPY);
    } catch (IOException e) {
      return Result.differs("the source cannot be read: " + Main.describe(e));
    }
    return new Result(Verdict.EQUAL, "", length, reads ? length : 0);
  }

  private boolean haveEqualChecksums(String path, long length) {
    try {
      FileChecksum theirs = checksum(source, path, length);
      return theirs != null && theirs.equals(checksum(masters.client, Edit.RAW + path, length));
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * The DataNodes of older layouts may not know COMPOSITE_CRC, which the configuration asks for.
   */
  private FileChecksum checksum(DFSClient client, String path, long length) throws IOException {
    return layout <= -65
        ? client.getFileChecksumWithCombineMode(path, length)
        : client.getFileChecksum(path, length);
  }

  private byte[] digestOnSource(String path) throws IOException {
    MessageDigest digest = DigestUtils.getSha256Digest();
    byte[] buffer = new byte[256 << 10];
    try (InputStream in = source.open(path)) {
      for (int length; (length = in.read(buffer)) >= 0; onProgress.run()) {
        digest.update(buffer, 0, length);
        if (throttler != null) throttler.throttle(length);
      }
    }
    return digest.digest();
  }

  /**
   * In HDFS, the id of a deleted inode that a snapshot keeps leads to whatever has its path now.
   */
  private static Found byId(DFSClient client, long id) throws IOException {
    HdfsFileStatus status = Browser.find(client, Source.pathOf(id));
    return new Found(Source.pathOf(id), status != null && status.getFileId() == id ? status : null);
  }

  /** Returns 0 if there is no such entry. */
  private static long idOf(DFSClient client, long directory, String name) throws IOException {
    if (byId(client, directory).status() == null) return 0;
    HdfsFileStatus entry = Browser.find(client, Source.pathOf(directory) + "/" + name);
    return entry == null ? 0 : entry.getFileId();
  }

  /** `raw` adds the extended attributes of that namespace. */
  private static Map<String, Object> describe(DFSClient client, Found found, boolean raw)
      throws IOException {
    String path = found.path();
    HdfsFileStatus inode = found.status();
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
          .getXAttrs(raw ? Edit.RAW + path : path)
          .forEach(
              (name, value) ->
                  xattrs.put(name, value == null ? "" : HexFormat.of().formatHex(value)));
      fields.put("xattrs", xattrs);
      if (inode.isDirectory() && !path.contains("/.snapshot/"))
        fields.put("quota", quotas(client, path));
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
}
