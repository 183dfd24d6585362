package suite;

import java.io.*;
import java.net.*;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.crypto.key.KeyProviderCryptoExtension;
import org.apache.hadoop.hdfs.DFSUtil;

/** One master and its data servers, with a directory as the block store. Every stop is a SIGKILL. */
final class NameRaftServers extends Servers {
  private static final Pattern SERVER_KEY = Pattern.compile(
      "dfs\\.(?!client|namenode\\.(rpc|http)-address).*|fs\\.protected.*|hadoop\\.security\\.(key|group).*");
  /** One permit for each server that dfsadmin has shut down. */
  static final Semaphore shutdowns = new Semaphore(0);
  private static Pattern masterKey;
  private final Path directory;
  private KeyProviderCryptoExtension keys;

  NameRaftServers(File directory) { this.directory = directory.toPath(); }

  @Override public Closeable startMaster(Configuration conf, int port) throws IOException {
    Map<String, Object> settings = settingsOfTest(conf);
    settings.put("dfs.replication", Math.max(1, conf.getInt("dfs.replication", 3)));
    settings.put("dfs.blocksize", conf.getLongBytes("dfs.blocksize", 128 << 20));
    settings.putAll(Map.of("namespace.bind-host", "127.0.0.1", "namespace.rpc.port", port, "namespace.http.port", port + 1,
        "jfs.namespace.server.rpc-address", "127.0.0.1:" + port, "namespace.meta-dir", folder("master"),
        "namespace.log.segment-bytes", 1 << 20, "dfs.webhdfs.enabled", true, "namespace.backend.raft.election-timeout-ms", 300));
    if (!settings.containsKey("net.topology.script.file.name")) settings.putIfAbsent("net.topology.table.file.name", addRack(""));
    Daemon master = start("namespaced", "master", settings, Accounts.environment());
    try {
      await("the master", () -> !master.process.isAlive() || isHealthy(port));
      if (!master.process.isAlive()) throw new IOException("the master does not start");
    } catch (IOException error) {
      master.close();
      throw error;
    }
    return master;
  }

  @Override public Closeable startData(Configuration conf, int master, int number, int port, String host, String rack) throws IOException {
    if (rack != null) addRack(host + " " + rack + "\n");
    return start("storaged", "data-" + number, Map.of("storage.namespace.rpc.address", "127.0.0.1:" + master,
        "storage.bind-host", "127.0.0.1", "storage.advertised-hostname", host, "storage.rpc.port", port,
        "storage.http.port", port + 1, "storage.ipc.port", port + 2,
        "storage.temp-data-dirs", folder("data-" + number + "/a") + "," + folder("data-" + number + "/b"),
        "jfs.namespaces.test.oss.uri", "file://" + folder("blocks")), Map.of());
  }

  @Override public boolean isDataReady(int port) { return isHealthy(port); }

  @Override public KeyProviderCryptoExtension keyProvider(Configuration conf) throws IOException {
    return keys != null ? keys : (keys = DFSUtil.createKeyProviderCryptoExtension(conf));
  }

  /** Returns the keys that the test has set and the master's --help lists, so a new key needs no change here. */
  private static Map<String, Object> settingsOfTest(Configuration conf) throws IOException {
    if (masterKey == null) {
      String help = new String(new ProcessBuilder(System.getenv("BIN") + "/namespaced", "--help").start().getInputStream().readAllBytes());
      masterKey = Pattern.compile(Pattern.compile("(?m)^  --((?:dfs|fs|hadoop|net|security)\\.[\\w.-]+)").matcher(help).results()
          .map(row -> row.group(1).replace(".", "\\.").replace("NAME", ".+")).collect(Collectors.joining("|")));
    }
    Map<String, Object> settings = new TreeMap<>();
    Case.ignoredKeys.clear();
    for (Map.Entry<String, String> entry : conf) {
      String key = entry.getKey();
      String[] sources = conf.getPropertySources(key);
      if (sources == null || sources[0].endsWith("-default.xml") || Configuration.isDeprecated(key)) continue;
      if (masterKey.matcher(key).matches()) settings.put(key, conf.get(key).replaceAll("\\s+", " "));
      else if (SERVER_KEY.matcher(key).matches()) Case.ignoredKeys.add(key + "=" + entry.getValue());
    }
    return settings;
  }

  private Path folder(String name) throws IOException { return Files.createDirectories(directory.resolve(name)); }

  private Path addRack(String line) throws IOException {
    return Files.writeString(directory.resolve("racks"), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  private Daemon start(String program, String name, Map<String, Object> settings, Map<String, String> environment) throws IOException {
    Path conf = Files.write(directory.resolve(name + ".cfg"), settings.entrySet().stream().map(Object::toString).toList());
    Path log = directory.resolve(name + ".log");
    ProcessBuilder command = new ProcessBuilder(System.getenv("BIN") + "/" + program, "--conf", conf.toString());
    command.environment().putAll(environment);
    synchronized (Case.class) {
      Process process = command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
      process.onExit().thenRun(() -> { if (process.exitValue() == 0) shutdowns.release(); });
      return new Daemon(process, log);
    }
  }

  private static boolean isHealthy(int port) {
    try (Socket socket = new Socket("127.0.0.1", port + 1)) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write("GET /health HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n".getBytes());
      return new String(socket.getInputStream().readNBytes(12)).endsWith("200");
    } catch (IOException notYet) {
      return false;
    }
  }

  private record Daemon(Process process, Path log) implements Closeable {
    @Override public void close() throws IOException {
      boolean exited = !process.isAlive() && process.exitValue() != 0;
      process.destroyForcibly().onExit().join();
      String text = Files.exists(log) ? new String(Files.readAllBytes(log)) : "";
      if (exited) Case.crash = text.substring(Math.max(0, text.length() - 400));
      System.out.println("---- " + log.getFileName() + "\n" + text.substring(Math.max(0, text.length() - 5000)));
    }
  }
}
