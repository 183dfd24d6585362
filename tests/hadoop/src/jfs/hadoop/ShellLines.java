package jfs.hadoop;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivilegedExceptionAction;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FsShell;
import org.apache.hadoop.hdfs.tools.DFSAdmin;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.util.ToolRunner;

/**
 * Runs lines of {@code hadoop fs} through Hadoop's own shell on two sides and compares what they print, how they end and what
 * they do to local files. One JVM for all lines: starting one for each would take most of the time.
 */
public final class ShellLines {
  private static final Pattern DATE = Pattern.compile("\\b20[0-9]{2}-[0-9]{2}-[0-9]{2} [0-9]{2}:[0-9]{2}(:[0-9]{2})?\\b");
  private static final Pattern MILLISECONDS = Pattern.compile("(?<![0-9])[0-9]{13}(?![0-9])");

  /** What a line printed, its exit status, and the local files that it changed. */
  private record Result(int status, String out, String err, String files) {
    @Override
    public String toString() {
      return "exit " + status + "\n" + out + (err.isEmpty() ? "" : "--- standard error\n" + err)
          + (files.isEmpty() ? "" : "--- local files\n" + files);
    }
  }

  /** A side: its name, its configuration, its root and its local directory. */
  private record Target(String name, Configuration conf, LocalFiles files) {
    String root() {
      return conf.get("fs.defaultFS");
    }
  }

  private final Target reference;
  private final Target ours;
  private final AllowedDifferences allowed;

  private ShellLines(Target reference, Target ours, AllowedDifferences allowed) {
    this.reference = reference;
    this.ours = ours;
    this.allowed = allowed;
  }

  public static void main(String[] arguments) throws Exception {
    if (arguments.length != 8) {
      System.err.println("usage: ShellLines REFERENCE SCHEME NAME ADDRESSES LINES ALLOWED LOCAL_DIRECTORY TRANSCRIPT");
      System.exit(2);
    }
    // As long as "jfs://test": the shell makes its columns as wide as the longest name.
    Path local = Path.of(arguments[6]);
    Target reference = target("reference", Binding.configuration("hdfs", "one", arguments[0]), local);
    Target ours = target(arguments[2], Binding.configuration(arguments[1], arguments[2], arguments[3]), local);
    SampleFiles.write(reference.files().directory());
    SampleFiles.copy(reference.files().directory(), ours.files().directory());
    AllowedDifferences allowed = new AllowedDifferences(Path.of(arguments[5]));
    ShellLines lines = new ShellLines(reference, ours, allowed);
    int failed;
    try (PrintStream transcript = new PrintStream(arguments[7], StandardCharsets.UTF_8)) {
      failed = lines.run(Path.of(arguments[4]), arguments[1].equals("jfs"), transcript);
    }
    System.out.flush();
    Runtime.getRuntime().halt(failed == 0 ? 0 : 1);
  }

  private static Target target(String name, Configuration conf, Path local) throws IOException {
    // Each line has a client of its own, which asks the masters in turn for the leader. It need not sleep in between.
    conf.setInt("dfs.client.failover.sleep.base.millis", 1);
    return new Target(name, conf, new LocalFiles(local.resolve(name)));
  }

  /** @param transcript gets all that the reference answered */
  private int run(Path file, boolean wantStale, PrintStream transcript) throws Exception {
    reference.files().changes();
    ours.files().changes();
    int passed = 0;
    int failed = 0;
    int number = 0;
    for (String line : Files.readAllLines(file)) {
      number++;
      if (line.isBlank() || line.startsWith("#")) {
        continue;
      }
      Result expected = run(reference, line);
      Result found = run(ours, line);
      transcript.println("$ " + line + "\n" + expected);
      if (expected.equals(found) || allowed.allows(line, expected.toString(), found.toString())) {
        passed++;
        continue;
      }
      failed++;
      System.out.println(file.getFileName() + ":" + number + ": " + line + "\n" + marked("reference", expected, found)
          + marked(ours.name(), found, expected));
    }
    System.out.println("differences on purpose:\n" + allowed.summary());
    if (wantStale) {
      for (String row : allowed.stale()) {
        System.out.println("STALE: no difference needed " + row);
        failed++;
      }
    }
    System.out.println(passed + " passed, " + failed + " failed");
    return failed;
  }

  /** A result for the reader; of a long one only the lines that the other does not have. */
  private static String marked(String name, Result result, Result other) {
    List<String> lines = new ArrayList<>(result.toString().lines().toList());
    if (lines.size() > 12) {
      lines.removeAll(other.toString().lines().toList());
      lines.add("(and lines that are on both sides)");
    }
    StringBuilder out = new StringBuilder();
    lines.forEach(line -> out.append("  ").append(name).append(" | ").append(line).append('\n'));
    return out.toString();
  }

  private Result run(Target target, String line) throws Exception {
    CommandLine command = CommandLine.parse(line, target.root(), target.files().directory());
    InputStream input = command.openInput();
    PrintStream out = System.out;
    PrintStream err = System.err;
    InputStream in = System.in;
    ByteArrayOutputStream outBytes = new ByteArrayOutputStream();
    ByteArrayOutputStream errBytes = new ByteArrayOutputStream();
    int status;
    System.setOut(new PrintStream(outBytes, true, StandardCharsets.UTF_8));
    System.setErr(new PrintStream(errBytes, true, StandardCharsets.UTF_8));
    System.setIn(input);
    try {
      PrivilegedExceptionAction<Integer> shell =
          () -> {
            // The commands take System.out and System.err as they are when they are made: so a shell for each line.
            FsShell made = command.admin() ? new DFSAdmin(new Configuration(target.conf())) : new FsShell(new Configuration(target.conf()));
            try {
              return ToolRunner.run(made, command.words().toArray(new String[0]));
            } finally {
              made.close();
            }
          };
      status = UserGroupInformation.createRemoteUser(command.user()).doAs(shell);
    } finally {
      System.setOut(out);
      System.setErr(err);
      System.setIn(in);
      input.close();
    }
    return new Result(status, normalize(target, outBytes), normalize(target, errBytes), target.files().changes());
  }

  private String normalize(Target target, ByteArrayOutputStream bytes) {
    String text = textOf(bytes);
    text = text.replace(target.root(), "fs:");
    text = text.replace(target.files().directory().toString(), "<local>");
    text = text.replaceAll("\\b[0-9]+\\.[0-9]+\\.[0-9]+\\.[0-9]+(:[0-9]+)?\\b", "<address>");
    text = text.replaceAll("\\bDS-[0-9a-f-]{32,36}\\b", "<storage>");
    // Checkpoints of the trash are called after the second they were made in.
    text = text.replaceAll("\\b2[0-9]{11}\\b", "<checkpoint>");
    // The shell prints the stack of the server in some errors, and sets an advice behind its last line.
    text = text.replaceAll("(?m)^\\s+at .*\\n", "").replace(". Consider using -skipTrash option", "");
    return withoutPresent(text);
  }

  /** The output as a text. Of bytes that are no text, only a summary is compared. */
  static String textOf(ByteArrayOutputStream bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.toByteArray())).toString();
    } catch (CharacterCodingException e) {
      return LocalFiles.summary(bytes.toByteArray()) + "\n";
    }
  }

  /** Times that a line set are compared; the present is only that. */
  static String withoutPresent(String text) {
    text = DATE.matcher(text).replaceAll(found -> isRecent(found.group()) ? "<now>" : Matcher.quoteReplacement(found.group()));
    return MILLISECONDS.matcher(text).replaceAll(
        found -> isRecent(Instant.ofEpochMilli(Long.parseLong(found.group()))) ? "<now>" : found.group());
  }

  private static boolean isRecent(String date) {
    DateTimeFormatter format = DateTimeFormatter.ofPattern(date.length() > 16 ? "yyyy-MM-dd HH:mm:ss" : "yyyy-MM-dd HH:mm");
    return isRecent(LocalDateTime.parse(date, format).toInstant(ZoneOffset.UTC));
  }

  private static boolean isRecent(Instant time) {
    return time.isAfter(Instant.now().minusSeconds(7200)) && time.isBefore(Instant.now().plusSeconds(60));
  }
}
