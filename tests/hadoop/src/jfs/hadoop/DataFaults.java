package jfs.hadoop;

import java.io.IOException;
import java.io.InputStream;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.SynchronousQueue;
import java.util.zip.CRC32C;
import jfs.hadoop.FaultyCluster.Server;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DistributedFileSystem;

/**
 * Writers and readers under faults; test_data_faults.py starts it.
 *
 * <p>Faults come in rounds. A round ends when all servers are back and every change that it has touched is closed. So the
 * faults of two rounds never add up on one block, and each error can be held against one round.
 */
public final class DataFaults {
  static final int BLOCK_SIZE = 256 * 1024;
  static final long FUTURE = Long.MAX_VALUE;
  /** Far more than a recovery needs, and far less than the time after which a silent server is given up. */
  private static final long CLOSE_TIMEOUT_MS = 150_000;
  /** Also storage.pipeline.timeout-seconds in test_data_faults.py. */
  private static final int PIPELINE_TIMEOUT_MS = 10_000;
  private static final long START = System.nanoTime();

  enum Check {
    NO_WRONG_BYTE, NO_SHORT_READ, NO_LOST_BYTE, WRITES_SUCCEED, READS_SUCCEED, PIPELINES_ARE_REPAIRED, FILES_GET_CLOSED,
    ENOUGH_WORK, RUNS_TO_THE_END
  }

  /** What is counted, and how much of it each minute of the test must have. */
  enum Work {
    ROUNDS(6), FLUSHES(40), SYNCS(20), CLOSES(10), APPENDS(10), TRUNCATIONS(2), RECOVERIES(4), READS(60), SLOW_READS(2),
    FLIPPED_BITS(0), ALLOWED_ERRORS(0);

    final int perMinute;

    Work(int perMinute) {
      this.perMinute = perMinute;
    }
  }

  private enum Fault {
    KILL_LEADER, RESTART_MASTERS, PAUSE_LEADER, KILL, KILL_FOR_LONG, TERMINATE, PAUSE, POWER_CUT, POWER_CUT_OF_ALL,
    FLIP_BITS, FLIP_BITS_AND_POWER_CUT, EMPTY_DISK
  }

  final FaultyCluster cluster;
  final DistributedFileSystem fs;
  final List<FaultWriter> writers = new ArrayList<>();
  final Map<Path, String> closedFiles = new ConcurrentHashMap<>();
  /** Calls a waiting reader to a file whose last block is about to be set up, stored or recovered. */
  final SynchronousQueue<FileVersion> changing = new SynchronousQueue<>();
  /** Guards `corrupting`: the server on which writers flip bits, or null. */
  final Object corruption = new Object();
  Server corrupting;
  volatile boolean stopping;

  private final Configuration conf;
  private final Random random;
  private final Map<Check, Integer> failures = new ConcurrentHashMap<>();
  private final Map<Work, Integer> work = new ConcurrentHashMap<>();
  /** A write that began before this time may have met a fault of a data server, and may fail. */
  private volatile long dataFaultsEnded = -1;
  /** The same for reads. It is later: a block whose replicas have all restarted has no length until it is recovered. */
  private volatile long dataFaultsSettled = -1;

  private DataFaults(FaultyCluster cluster, String masters, long seed) throws IOException {
    this.cluster = cluster;
    random = new Random(seed);
    conf = Binding.configuration("jfs", "test", masters);
    // Only times differ from the defaults: short steps, and enough of them for a slow machine.
    conf.setInt("dfs.client.socket-timeout", PIPELINE_TIMEOUT_MS);
    conf.setInt("dfs.client.retry.window.base", 300);
    conf.setInt("dfs.client.failover.sleep.base.millis", 50);
    conf.setInt("dfs.client.failover.sleep.max.millis", 1000);
    conf.setInt("dfs.client.failover.max.attempts", 200);
    conf.setInt("dfs.client.retry.max.attempts", 200);
    conf.setInt("dfs.client.block.write.locateFollowingBlock.initial.delay.ms", 50);
    conf.setInt("dfs.client.block.write.locateFollowingBlock.max.delay.ms", 1000);
    conf.setInt("dfs.client.block.write.locateFollowingBlock.retries", 60);
    fs = newClient();
  }

  /** Arguments: tools/cluster, the programs, the cluster's directory, the masters, seconds, seed. */
  public static void main(String[] args) throws Exception {
    FaultyCluster cluster = new FaultyCluster(args[0], args[1], java.nio.file.Path.of(args[2]));
    DataFaults test = new DataFaults(cluster, args[3], Long.parseLong(args[5]));
    test.guarded(() -> test.run(Integer.parseInt(args[4])));
    log("work: " + new TreeMap<>(test.work));
    for (Check check : Check.values()) {
      Integer count = test.failures.get(check);
      System.out.println(count == null ? "ok      " + check : "FAILED  " + check + " (" + count + ")");
    }
    // Without the hooks by which clients would try to close their files.
    Runtime.getRuntime().halt(test.failures.isEmpty() ? 0 : 1);
  }

  /** Milliseconds since the start. */
  static long now() {
    return (System.nanoTime() - START) / 1_000_000;
  }

  static void log(String text) {
    System.out.println(LocalTime.now().truncatedTo(ChronoUnit.MILLIS) + " " + text);
  }

  static String digest(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return bytes.length + " bytes with CRC " + crc.getValue();
  }

  DistributedFileSystem newClient() throws IOException {
    return (DistributedFileSystem) FileSystem.newInstance(conf);
  }

  void count(Work what) {
    work.merge(what, 1, Integer::sum);
  }

  void fail(Check check, String text) {
    // One defect can show hundreds of times, and would hide the others.
    if (failures.merge(check, 1, Integer::sum) <= 20) log("violates " + check + ": " + text);
  }

  /** An operation that began at `began` has failed. Only a fault of a data server allows that. */
  void error(Check check, long began, FileVersion version, Exception error) {
    if (began <= (check == Check.WRITES_SUCCEED ? dataFaultsEnded : dataFaultsSettled)) {
      count(Work.ALLOWED_ERRORS);
      log("allowed: " + version + ": " + "%.200s".formatted(error.toString().lines().findFirst().orElse("")));
    } else {
      fail(check, version + ": " + error);
      error.printStackTrace();
    }
  }

  private void guarded(Callable<Void> task) {
    try {
      task.call();
    } catch (Exception | Error e) {
      fail(Check.RUNS_TO_THE_END, e.toString());
      e.printStackTrace();
      stopping = true;
    }
  }

  private Void run(int seconds) throws Exception {
    for (int n = 0; n < 5; n++) writers.add(new FaultWriter(this, "writer" + n, random.nextLong()));
    List<Callable<Void>> workers = new ArrayList<>(writers);
    for (int n = 0; n < 4; n++) workers.add(new FaultReader(this, n < 2, random.nextLong()));
    List<Thread> threads = workers.stream().map(worker -> new Thread(() -> guarded(worker))).toList();
    threads.forEach(Thread::start);
    runRounds(seconds);
    stopping = true;
    long deadline = now() + CLOSE_TIMEOUT_MS;
    awaitChanges();
    for (Thread thread : threads) {
      thread.join(Math.max(1, deadline - now()));
      if (thread.isAlive()) throw new IOException("a worker hangs in " + List.of(thread.getStackTrace()));
    }
    for (Map.Entry<Path, String> file : closedFiles.entrySet()) {
      try (InputStream in = fs.open(file.getKey())) {
        String found = digest(in.readAllBytes());
        if (!found.equals(file.getValue())) fail(Check.NO_WRONG_BYTE, file + " has " + found + " in the end");
      } catch (IOException e) {
        fail(Check.NO_LOST_BYTE, file + " cannot be read in the end: " + e);
      }
    }
    cluster.requireAllRunning();
    return null;
  }

  /** A slow machine gets more time for the same work. */
  private void runRounds(int seconds) throws Exception {
    long began = now();
    List<Fault> deck = new ArrayList<>();
    while (!stopping && (now() - began < seconds * 1000L || !missingWork(seconds).isEmpty())) {
      if (now() - began > (3L * seconds + 300) * 1000) break;
      if (deck.isEmpty()) {
        deck.addAll(List.of(Fault.values()));
        Collections.shuffle(deck, random);
      }
      Thread.sleep(500 + random.nextInt(1500));
      runRound(deck.remove(0));
    }
    if (!missingWork(seconds).isEmpty()) fail(Check.ENOUGH_WORK, "too few " + missingWork(seconds));
  }

  private List<Work> missingWork(int seconds) {
    List<Work> missing = new ArrayList<>();
    for (Work what : Work.values()) {
      if (work.getOrDefault(what, 0) < what.perMinute * seconds / 60) missing.add(what);
    }
    return missing;
  }

  private void runRound(Fault fault) throws Exception {
    cluster.requireAllRunning();
    switch (fault) {
      case KILL_LEADER -> end("KILL", List.of(cluster.leader()));
      case RESTART_MASTERS -> end(random.nextBoolean() ? "KILL" : "TERM", cluster.masters);
      case PAUSE_LEADER -> pause(cluster.leader(), 2000 + random.nextInt(4000));
      default -> {
        dataFaultsEnded = dataFaultsSettled = FUTURE;
        injectIntoDataServers(fault);
      }
    }
    cluster.start();
    // The masters may need another heartbeat to count on a server again.
    if (dataFaultsEnded == FUTURE) Thread.sleep(1000);
    long now = now();
    for (Server server : cluster.dataServers) {
      server.restartedAt = Math.min(server.restartedAt, now);
      server.corruptAt = Math.min(server.corruptAt, now);
    }
    dataFaultsEnded = Math.min(dataFaultsEnded, now);
    log("all servers are back after " + fault);
    awaitChanges();
    dataFaultsSettled = Math.min(dataFaultsSettled, now());
    count(Work.ROUNDS);
  }

  /** Leaves a pipeline of three at least one intact disk; and one running server, except if all lose power. */
  private void injectIntoDataServers(Fault fault) throws Exception {
    List<Server> servers = new ArrayList<>(cluster.dataServers);
    Collections.shuffle(servers, random);
    Server first = servers.get(0);
    List<Server> oneOrTwo = servers.subList(0, 1 + random.nextInt(2));
    switch (fault) {
      case KILL -> end("KILL", oneOrTwo);
      case KILL_FOR_LONG -> {
        end("KILL", List.of(first));
        awaitChanges();
      }
      case TERMINATE -> end("TERM", oneOrTwo);
      case PAUSE -> pause(first, random.nextBoolean() ? 3000 : PIPELINE_TIMEOUT_MS + 7000);
      case POWER_CUT -> cutPower(oneOrTwo);
      case POWER_CUT_OF_ALL -> cutPower(servers);
      case FLIP_BITS -> flipBits(first);
      case FLIP_BITS_AND_POWER_CUT -> {
        flipBits(first);
        cutPower(List.of(servers.get(1)));
      }
      case EMPTY_DISK -> {
        first.corruptAt = FUTURE;
        end("KILL", List.of(first));
        log("empties the disk of " + first);
        first.emptyDisk();
      }
      default -> throw new IllegalArgumentException(fault.toString());
    }
  }

  private void end(String signal, List<Server> servers) throws Exception {
    log("SIG" + signal + " to " + servers);
    for (Server server : servers) server.restartedAt = FUTURE;
    for (Server server : servers) server.signal(signal);
    for (Server server : servers) server.awaitEnd();
  }

  private void pause(Server server, int milliseconds) throws Exception {
    log("pauses " + server + " for " + milliseconds + " ms");
    server.signal("STOP");
    Thread.sleep(milliseconds);
    server.signal("CONT");
  }

  private void cutPower(List<Server> servers) throws Exception {
    end("KILL", servers);
    log("cuts the unsynced tails on " + servers);
    for (Server server : servers) server.cutUnsyncedTails(new Random(random.nextLong()));
  }

  private void flipBits(Server server) throws Exception {
    int wanted = work.getOrDefault(Work.FLIPPED_BITS, 0) + 4;
    long deadline = now() + CLOSE_TIMEOUT_MS;
    server.corruptAt = FUTURE;
    synchronized (corruption) {
      corrupting = server;
    }
    while (work.getOrDefault(Work.FLIPPED_BITS, 0) < wanted && !stopping) {
      if (now() > deadline) throw new IOException("found no replicas to corrupt on " + server);
      Thread.sleep(50);
    }
    synchronized (corruption) {
      corrupting = null;
    }
  }

  /** Waits until every change that has begun is closed. */
  private void awaitChanges() throws Exception {
    long began = now();
    for (FaultWriter writer : writers) {
      while (writer.changeBegan <= began && !failures.containsKey(Check.RUNS_TO_THE_END)) {
        if (now() - began > CLOSE_TIMEOUT_MS) {
          fail(Check.FILES_GET_CLOSED, writer.latest + " is still open after " + CLOSE_TIMEOUT_MS / 1000 + " s");
          throw new IOException("cannot go on with a file that stays open");
        }
        Thread.sleep(50);
      }
    }
  }
}
