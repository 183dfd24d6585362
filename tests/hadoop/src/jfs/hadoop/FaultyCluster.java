package jfs.hadoop;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** The processes and disks of a cluster that tools/cluster has started, and the faults that they can get. */
final class FaultyCluster {
  private static final int TIMEOUT_SECONDS = 120;

  final List<Server> masters = new ArrayList<>();
  final List<Server> dataServers = new ArrayList<>();
  private final String tool;
  private final String bin;
  private final Path directory;

  FaultyCluster(String tool, String bin, Path directory) {
    this.tool = tool;
    this.bin = bin;
    this.directory = directory;
    for (int n = 1; n <= 3; n++) masters.add(new Server("master-" + n));
    for (int n = 1; n <= 4; n++) dataServers.add(new Server("data-" + n));
  }

  /** Starts every server that does not run, and waits until all of them serve. */
  void start() throws Exception {
    run(true, tool, "start", "--dir", directory.toString(), "--bin", bin);
  }

  /** A server that has crashed by itself must not pass for one that was killed. */
  void requireAllRunning() throws IOException {
    for (Server server : Stream.concat(masters.stream(), dataServers.stream()).toList()) {
      if (!server.isRunning()) throw new IOException(server + " has ended by itself");
    }
  }

  /** The leader, or any master during an election. */
  Server leader() throws Exception {
    String status = run(false, bin + "/jindo", "jfs", "-metaStatus", "--conf", masters.get(0).configuration().toString());
    Matcher leader = Pattern.compile("(?m)^LEADER \\S+:(\\d+)").matcher(status);
    // Each master has ten ports in a row, from a multiple of a hundred.
    return masters.get(leader.find() ? Integer.parseInt(leader.group(1)) % 100 / 10 : 0);
  }

  Server dataServerAt(int port) throws IOException {
    for (Server server : dataServers) {
      if (Files.readString(server.configuration()).contains("port=" + port + "\n")) return server;
    }
    throw new IOException("no data server has port " + port);
  }

  private static String run(boolean mustSucceed, String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes());
    if (process.waitFor() != 0 && mustSucceed) throw new IOException(String.join(" ", command) + ": " + output);
    return output;
  }

  private static void await(String what, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    while (!condition.call()) {
      if (System.nanoTime() > deadline) throw new IOException(what + " within " + TIMEOUT_SECONDS + " s");
      Thread.sleep(20);
    }
  }

  private static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    }
  }

  /** What the marks of a replica say is durable (docs/internals/formats/objects.md). */
  private static long syncedLength(Path replica) throws IOException {
    Path sums = Path.of(replica.toString().replaceFirst("\\.data$", ".sums"));
    byte[] header = Files.exists(sums) ? Files.readAllBytes(sums) : new byte[0];
    long length = 0;
    for (int mark = 40; mark <= 56 && mark + 16 <= header.length; mark += 16) {
      CRC32C crc = new CRC32C();
      crc.update(header, mark, 12);
      ByteBuffer fields = ByteBuffer.wrap(header);
      if ((int) crc.getValue() == fields.getInt(mark + 12)) length = Math.max(length, fields.getLong(mark));
    }
    return length;
  }

  final class Server {
    /** When it last came back from a restart, by DataFaults.now(). In the future while it is away. */
    volatile long restartedAt = -1;
    /** The same for the last time that its disk was corrupted or emptied. */
    volatile long corruptAt = -1;
    private final String name;

    private Server(String name) {
      this.name = name;
    }

    @Override
    public String toString() {
      return name;
    }

    void signal(String signal) throws Exception {
      run(true, "sh", "-c", "kill -" + signal + " " + pid());
    }

    void awaitEnd() throws Exception {
      await(name + " has not ended", () -> !isRunning());
    }

    /** Drops some or all of the unsynced bytes of each replica, as a power cut does. The server must have ended. */
    void cutUnsyncedTails(Random random) throws IOException {
      for (Path replica : replicas()) {
        try (RandomAccessFile file = new RandomAccessFile(replica.toFile(), "rw")) {
          long synced = syncedLength(replica);
          long tail = file.length() - synced;
          if (tail > 0) file.setLength(synced + (random.nextBoolean() ? 0 : random.nextLong(tail)));
        }
      }
    }

    /** The server must have ended. */
    void emptyDisk() throws IOException {
      Path staging = directory.resolve(name);
      try (Stream<Path> files = Files.walk(staging)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          if (!file.equals(staging)) Files.delete(file);
        }
      }
    }

    /** Flips one bit in the replica of a block. Returns false if the server has no such byte. */
    synchronized boolean flipBit(long block, long offset, int bit) throws Exception {
      signal("STOP");
      try {
        await(name + " has not stopped", () -> threadStates().matches("[Tt]+"));
        for (Path replica : replicas()) {
          if (!replica.getFileName().toString().startsWith("%016x".formatted(block))) continue;
          try (RandomAccessFile file = new RandomAccessFile(replica.toFile(), "rw")) {
            if (offset >= file.length()) continue;
            file.seek(offset);
            int old = file.read();
            file.seek(offset);
            file.write(old ^ (1 << bit));
            return true;
          }
        }
        return false;
      } finally {
        signal("CONT");
      }
    }

    /** A staged file with a second link is also an object of the store, and the store gets no faults. */
    private List<Path> replicas() throws IOException {
      List<Path> replicas = new ArrayList<>();
      for (Path file : list(directory.resolve(name))) {
        if (file.toString().endsWith(".data") && Files.getAttribute(file, "unix:nlink").equals(1)) replicas.add(file);
      }
      return replicas;
    }

    private Path configuration() {
      return directory.resolve("conf/" + name + ".cfg");
    }

    private String pid() throws IOException {
      return Files.readString(directory.resolve("run/" + name + ".pid")).split(" ")[0];
    }

    private boolean isRunning() throws IOException {
      return !threadStates().matches("[ZX]?");
    }

    /** One letter for each thread, as in `ps`. */
    private String threadStates() throws IOException {
      String[] threads = Path.of("/proc", pid(), "task").toFile().list();
      StringBuilder states = new StringBuilder();
      for (String thread : threads == null ? new String[0] : threads) {
        try {
          String stat = Files.readString(Path.of("/proc", pid(), "task", thread, "stat"));
          states.append(stat.charAt(stat.lastIndexOf(')') + 2));
        } catch (IOException e) {
          // The thread has just ended.
        }
      }
      return states.toString();
    }
  }
}
