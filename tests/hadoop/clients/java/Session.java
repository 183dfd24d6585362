import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Arrays;
import java.util.Objects;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.DistributedFileSystem;

/**
 * A session of Hadoop's own Java client, for every version since 2.8; ../README.md says what it prints.
 *
 * <p>Usage: {@code java Session.java ADDRESSES DIRECTORY}
 */
public final class Session {
  /** The servers refuse smaller blocks. */
  private static final int BLOCK = 1 << 20;

  private static final byte[] LINES = lines(400000);

  /** What `hadoop fs -checksum` of Hadoop 3.5.0 says for LINES in such blocks. */
  private static final String CHECKSUM = "MD5-of-2048MD5-of-512CRC32C:f3cf6c0d15be93d29e2af84d62b057b4";

  private static boolean failed = false;

  private final DistributedFileSystem files;
  private final String when;
  private final Path directory;

  private Session(DistributedFileSystem files, String when, Path directory) {
    this.files = files;
    this.when = when;
    this.directory = directory;
  }

  private interface Action {
    Object run() throws Exception;
  }

  /** Makes one step: the action must give what is wanted. */
  private void step(String what, Object wanted, Action action) {
    String problem;
    try {
      Object found = action.run();
      problem = Objects.equals(found, wanted) ? null : "is " + found + ", not " + wanted;
    } catch (Exception | LinkageError e) {
      e.printStackTrace();
      problem = String.valueOf(e).split("\n", 2)[0];
    }
    failed |= problem != null;
    System.out.println(problem == null ? "ok " + when + ": " + what : "FAILED " + when + ": " + what + ": " + problem);
  }

  private static byte[] lines(int last) {
    StringBuilder text = new StringBuilder();
    for (int i = 1; i <= last; i++) {
      text.append(i).append('\n');
    }
    return text.toString().getBytes();
  }

  private FSDataOutputStream create(String name) throws IOException {
    return files.create(new Path(directory, name), new FsPermission((short) 0644), false, 4096, (short) 2, BLOCK, null);
  }

  /** Opens a file whose first 1000 bytes are on disk. */
  private FSDataOutputStream begin(String name) throws IOException {
    FSDataOutputStream out = create(name);
    out.write(LINES, 0, 1000);
    out.hsync();
    return out;
  }

  /** Compares the file with the first bytes of LINES. */
  private String contents(String name, int length) throws IOException {
    byte[] found = new byte[length + 1];
    int count = 0;
    try (FSDataInputStream in = files.open(new Path(directory, name))) {
      for (int n = 0; n >= 0 && count < found.length; count += Math.max(n, 0)) {
        n = in.read(found, count, found.length - count);
      }
    }
    boolean same = Arrays.equals(Arrays.copyOf(found, count), Arrays.copyOf(LINES, count));
    return (count > length ? "more than " + length : count) + (same ? " right bytes" : " bytes, some of them wrong");
  }

  private void reads(String name, int length) {
    step("read " + length + " bytes of " + name, length + " right bytes", () -> contents(name, length));
  }

  /** Reads what `writes` has written. */
  private void reads() {
    reads("small", 1000);
    reads("long", LINES.length);
    step("read across the end of a block", true, () -> {
      byte[] found = new byte[1000];
      try (FSDataInputStream in = files.open(new Path(directory, "long"))) {
        in.readFully(BLOCK - 500, found);
      }
      return Arrays.equals(found, Arrays.copyOfRange(LINES, BLOCK - 500, BLOCK + 500));
    });
    step("checksum", CHECKSUM, () -> files.getFileChecksum(new Path(directory, "long")).toString());
  }

  /** Writes files with contents, and reads them, also while they are open. */
  private void writes() {
    step("mkdirs", true, () -> files.mkdirs(directory));
    step("write", null, () -> write(create("small"), 0, 1000));
    step("write three blocks", null, () -> write(create("long"), 0, LINES.length));
    reads();
    step("write, flush and read", null, () -> {
      try (FSDataOutputStream out = create("growing")) {
        out.write(LINES, 0, 1000);
        out.hflush();
        reads("growing", 1000);
        out.write(LINES, 1000, 700);
        out.hsync();
        reads("growing", 1700);
      }
      return null;
    });
    Path growing = new Path(directory, "growing");
    step("append and read", null, () -> {
      try (FSDataOutputStream out = files.append(growing)) {
        reads("growing", 1700);
        out.write(LINES, 1700, BLOCK);
        out.hflush();
        reads("growing", 1700 + BLOCK);
      }
      return null;
    });
    step("append until the block is full", null, () -> write(files.append(growing), 1700 + BLOCK, BLOCK - 1700));
    step("append after a full block", null, () -> write(files.append(growing), 2 * BLOCK, 1000));
    reads("growing", 2 * BLOCK + 1000);
    // HDFS cuts inside a block in the background.
    step("truncate", true, () -> {
      boolean closed = files.truncate(growing, 1500000);
      for (int i = 0; i < 600 && !closed; i++) {
        Thread.sleep(100);
        closed = files.isFileClosed(growing);
      }
      return closed;
    });
    reads("growing", 1500000);
    step("append after the cut", null, () -> write(files.append(growing), 1500000, 1000));
    reads("growing", 1501000);
    step("length", 1501000L, () -> files.getFileStatus(growing).getLen());
  }

  private static Object write(FSDataOutputStream out, int from, int length) throws IOException {
    try (FSDataOutputStream open = out) {
      open.write(LINES, from, length);
    }
    return null;
  }

  private String names() throws IOException {
    StringBuilder names = new StringBuilder();
    for (FileStatus status : files.listStatus(directory)) {
      names.append(status.getPath().getName()).append(' ');
    }
    return names.toString().trim();
  }

  /** Asks test_clients.py for something, and waits until it is done. */
  private static void ask(BufferedReader answers, String what) throws IOException {
    System.out.println(what);
    answers.readLine();
  }

  private static Configuration configuration(String[] addresses) {
    Configuration conf = new Configuration();
    conf.set("dfs.nameservices", "test");
    String[] members = new String[addresses.length];
    for (int i = 0; i < addresses.length; i++) {
      members[i] = "m" + i;
      conf.set("dfs.namenode.rpc-address.test.m" + i, addresses[i]);
    }
    conf.setStrings("dfs.ha.namenodes.test", members);
    conf.set(
        "dfs.client.failover.proxy.provider.test",
        "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider");
    conf.set("fs.jfs.impl", "org.apache.hadoop.hdfs.DistributedFileSystem");
    return conf;
  }

  public static void main(String[] arguments) throws Exception {
    Configuration conf = configuration(arguments[0].split(","));
    DistributedFileSystem files = (DistributedFileSystem) FileSystem.get(new Path("jfs://test/").toUri(), conf);
    BufferedReader answers = new BufferedReader(new InputStreamReader(System.in));
    Session before = new Session(files, "before", new Path(arguments[1], "before"));
    before.writes();

    // This client also goes on where it was with files that are open.
    FSDataOutputStream open = before.begin("open");
    ask(answers, "fail over now");
    Session then = new Session(files, "after the failover", before.directory);
    then.step("list", "growing long open small", then::names);
    then.step("write on", null, () -> write(open, 1000, BLOCK));
    then.reads("open", 1000 + BLOCK);
    then.reads();
    Session after = new Session(files, "after", new Path(arguments[1], "after"));
    after.writes();

    FSDataOutputStream stillOpen = before.begin("still-open");
    ask(answers, "restart a data server now");
    Session restarted = new Session(files, "after the restart", before.directory);
    restarted.step("write on", null, () -> write(stillOpen, 1000, BLOCK));
    restarted.reads("still-open", 1000 + BLOCK);
    restarted.reads();
    new Session(files, "after the restart, too", after.directory).reads();
    new Session(files, "restarted", new Path(arguments[1], "restarted")).writes();
    files.close();
    System.exit(failed ? 1 : 0);
  }
}
