package jfs.hadoop;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.StorageType;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;

/**
 * A thread for each of some directories, which changes it in every way. Many calls fail, which is
 * intended.
 */
final class RandomWriters {
  private static final int BLOCK = 1 << 20;
  private static final List<String> KINDS =
      List.of(
          "create",
          "create",
          "create",
          "append",
          "append",
          "truncate",
          "concat",
          "mkdir",
          "rename",
          "replace",
          "delete",
          "chmod",
          "chown",
          "times",
          "acl",
          "unacl",
          "xattr",
          "unxattr",
          "quota",
          "policy",
          "copies");
  private static final List<String> HISTORY =
      List.of("snapshot", "snapshot", "drop", "relabel", "move", "move", "move");

  /** The inventory of each snapshot from when it was taken, by its present path. */
  static final Map<String, Map<String, String>> TAKEN = new ConcurrentHashMap<>();

  private final DistributedFileSystem fs;
  private final List<Thread> threads = new ArrayList<>();
  private final Map<String, Integer> successes = new ConcurrentHashMap<>();
  private final Semaphore changes = new Semaphore(0);
  // HDFS lets an open file grow in its snapshots, so none is taken during another change.
  private final ReadWriteLock turns = new ReentrantReadWriteLock(true);
  private final List<String> tops, kinds = new ArrayList<>(KINDS);
  private volatile boolean stopped;

  /** With history, the directories also get snapshots, and exchange their entries. */
  RandomWriters(DistributedFileSystem fs, int pauseMillis, List<String> tops, boolean withHistory,
      List<String> omittedKinds) {
    this.fs = fs;
    this.tops = tops;
    if (withHistory) kinds.addAll(HISTORY);
    kinds.removeAll(omittedKinds);
    for (String top : tops) {
      threads.add(
          new Thread(
              () -> {
                for (Random random = new Random(withHistory ? System.nanoTime() : top.hashCode());
                    !stopped;
                    LockSupport.parkNanos(pauseMillis * 1_000_000L)) {
                  String kind = kinds.get(random.nextInt(kinds.size()));
                  boolean alone = withHistory && List.of("snapshot", "truncate").contains(kind);
                  Lock turn = alone ? turns.writeLock() : turns.readLock();
                  turn.lock();
                  try {
                    change(kind, top, random);
                    successes.merge(kind, 1, Integer::sum);
                    changes.release();
                  } catch (IOException | RuntimeException e) {
                    successes.putIfAbsent(kind, 0);
                  } finally {
                    turn.unlock();
                  }
                }
              }));
    }
    threads.forEach(Thread::start);
  }

  /** Writes files of this length, a hundred to a directory. */
  static void fill(DistributedFileSystem fs, Path top, int files, int length) {
    IntStream.range(0, files)
        .parallel()
        .forEach(
            i -> {
              byte[] bytes = new byte[length];
              new Random(i).nextBytes(bytes);
              try (OutputStream out = fs.create(new Path(top, i / 100 + "/" + i))) {
                out.write(bytes);
              } catch (IOException e) {
                throw new IllegalStateException(e);
              }
            });
  }

  /** Returns whether so many more calls have succeeded within five minutes. */
  boolean await(int count) throws InterruptedException {
    changes.drainPermits();
    return changes.tryAcquire(count, 5, java.util.concurrent.TimeUnit.MINUTES);
  }

  /** Returns how often each kind of call has succeeded. */
  Map<String, Integer> stop() throws InterruptedException {
    stopped = true;
    for (Thread thread : threads) {
      thread.join();
    }
    return successes;
  }

  private void change(String kind, String top, Random random) throws IOException {
    Path directory = anyDirectory(top, random), file = new Path(directory, "f" + random.nextInt(3));
    boolean onFile = random.nextInt(4) > 0;
    Path any = onFile ? file : directory;
    Path other =
        onFile
            ? new Path(anyDirectory(top, random), "f" + random.nextInt(3))
            : anyDirectory(top, random);
    String user = "u" + random.nextInt(3);
    String snapshot = "s" + random.nextInt(8);
    switch (kind) {
      case "snapshot" -> TAKEN.put(top + "/.snapshot/" + snapshot, Inventory.of(fs, fs.createSnapshot(new Path(top), snapshot)));
      case "drop" -> fs.deleteSnapshot(new Path(top), snapshot);
      case "relabel" -> {
        String name = "s" + random.nextInt(8);
        fs.renameSnapshot(new Path(top), snapshot, name);
        TAKEN.put(top + "/.snapshot/" + name, TAKEN.remove(top + "/.snapshot/" + snapshot));
      }
      case "move" -> {
        String there = tops.get(random.nextInt(tops.size()));
        fs.rename(any, new Path(there + other.toString().substring(top.length())));
      }
      case "create" -> write(fs.create(file, true, 4096, (short) 1, BLOCK), random);
      case "append" ->
          write(
              fs.append(
                  file,
                  onFile
                      ? EnumSet.of(CreateFlag.APPEND)
                      : EnumSet.of(CreateFlag.APPEND, CreateFlag.NEW_BLOCK),
                  4096,
                  null),
              random);
      case "truncate" -> {
        var status = (HdfsFileStatus) fs.getFileStatus(file);
        // See findings/hdfs_moved_file_loses_snapshot_block.sh.
        if (isInSnapshotOutside(top, status.getFileId())) throw new IOException("it has moved");
        boolean done = fs.truncate(file, random.nextLong(status.getLen()) & (onFile ? -1 : -BLOCK));
        // HDFS loses the block of a snapshot if the file is deleted meanwhile.
        while (!done && kinds.containsAll(HISTORY) && !fs.isFileClosed(file))
          LockSupport.parkNanos(50_000_000);
      }
      case "concat" -> fs.concat(file, new Path[] {new Path(directory, "f" + random.nextInt(3))});
      case "mkdir" -> fs.mkdirs(directory);
      case "rename" -> fs.rename(any, other);
      case "replace" -> fs.rename(any, other, Options.Rename.OVERWRITE);
      case "delete" -> fs.delete(any, random.nextInt(3) == 0);
      case "chmod" -> fs.setPermission(any, new FsPermission((short) random.nextInt(02000)));
      case "chown" -> fs.setOwner(any, random.nextBoolean() ? user : null, user);
      case "times" -> fs.setTimes(any, random.nextLong(1L << 41), random.nextInt(3) - 1);
      case "acl" ->
          fs.modifyAclEntries(
              any,
              AclEntry.parseAclSpec(
                  "user:" + user + ":rw-" + (onFile ? "" : ",default:group:" + user + ":r-x"),
                  true));
      case "unacl" -> {
        if (random.nextBoolean()) fs.removeAcl(any);
        else fs.removeDefaultAcl(directory);
      }
      case "xattr" ->
          fs.setXAttr(
              any,
              (random.nextBoolean() ? "user." : "trusted.") + "a",
              new byte[random.nextInt(3)]);
      case "unxattr" -> fs.removeXAttr(any, "user.a");
      case "quota" -> {
        if (onFile) fs.setQuota(directory, 100 + random.nextInt(9), 1L << 40);
        else fs.setQuotaByStorageType(directory, StorageType.SSD, 1L << 39);
      }
      case "policy" -> fs.setStoragePolicy(any, random.nextBoolean() ? "HOT" : "WARM");
      default -> fs.setReplication(file, (short) (1 + random.nextInt(2)));
    }
  }

  private static boolean isInSnapshotOutside(String top, long fileId) {
    return TAKEN.entrySet().stream()
        .filter(snapshot -> !snapshot.getKey().startsWith(top + "/"))
        .flatMap(snapshot -> snapshot.getValue().values().stream())
        .anyMatch(fields -> fields.startsWith("[" + fileId + ","));
  }

  private static Path anyDirectory(String top, Random random) {
    return new Path(top + "/d" + random.nextInt(2) + (random.nextBoolean() ? "" : "/d0"));
  }

  private static void write(FSDataOutputStream out, Random random) throws IOException {
    try (out) {
      for (int pieces = random.nextInt(4); pieces > 0; pieces--) {
        byte[] bytes =
            new byte
                [random.nextInt(5) == 0 ? BLOCK * (1 + random.nextInt(2)) : random.nextInt(5000)];
        random.nextBytes(bytes);
        out.write(bytes);
        if (random.nextBoolean()) out.hflush();
      }
    }
  }
}
