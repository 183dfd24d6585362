package jfs.hadoop;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DistributedFileSystem;

/**
 * Stock clients that obey lines {@code MASTER COMMAND PATH [HEX]}, and answer each with
 * {@code ok RESULT} or {@code error REASON}. The arguments are settings, as KEY=VALUE.
 */
public final class CommandedWriter {
  private final Map<Path, FSDataOutputStream> streams = new HashMap<>();
  private final DistributedFileSystem files;

  private CommandedWriter(String master, String[] settings) throws IOException {
    // Only a client with several addresses retries while its master restarts.
    Configuration conf =
        Binding.configuration("hdfs", "test", String.join(",", master, master, master));
    for (String setting : settings) {
      conf.set(setting.split("=")[0], setting.split("=")[1]);
    }
    files = (DistributedFileSystem) FileSystem.newInstance(conf);
  }

  public static void main(String[] settings) throws IOException {
    Map<String, CommandedWriter> clients = new HashMap<>();
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = in.readLine()) != null; ) {
      String[] words = line.split(" ");
      if (!clients.containsKey(words[0])) {
        clients.put(words[0], new CommandedWriter(words[0], settings));
      }
      var client = words[1].equals("die") ? clients.remove(words[0]) : clients.get(words[0]);
      try {
        System.out.println("ok " + client.run(words[1], new Path(words[2]), words));
      } catch (IOException e) {
        System.out.println("error " + e.toString().split("\n")[0]);
      }
    }
  }

  private Object run(String command, Path path, String[] words) throws IOException {
    switch (command) {
      case "create" -> streams.put(path, files.create(path));
      case "append" -> streams.put(path, files.append(path));
      case "write" -> streams.get(path).write(HexFormat.of().parseHex(words[3]));
      case "flush" -> streams.get(path).hflush();
      case "hsync" -> streams.get(path).hsync();
      case "mkdir" -> files.mkdirs(path);
      case "exists" -> {
        return files.exists(path);
      }
      case "sync" -> {
        streams.get(path).write(HexFormat.of().parseHex(words[3]));
        streams.get(path).hsync();
      }
      case "move-stream" -> streams.put(new Path(words[3]), streams.remove(path));
      case "close" -> streams.remove(path).close();
      case "delete" -> files.delete(path, true);
      case "die" -> files.getClient().closeAllFilesBeingWritten(true);
      case "recover" -> files.recoverLease(path);
      case "closed" -> {
        return files.isFileClosed(path);
      }
      case "read" -> {
        try (InputStream in = files.open(path)) {
          return HexFormat.of().formatHex(in.readAllBytes());
        }
      }
      case "read-stored" -> {
        var bytes = new java.io.ByteArrayOutputStream();
        try (InputStream in = files.open(path)) {
          in.transferTo(bytes);
        } catch (org.apache.hadoop.hdfs.BlockMissingException expected) {
          // A read-only state fails where the stored bytes of an open file end.
        }
        return HexFormat.of().formatHex(bytes.toByteArray());
      }
      default -> throw new IllegalArgumentException(command);
    }
    return "";
  }
}
