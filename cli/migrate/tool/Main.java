package nameraft.migrate;

import java.io.BufferedReader;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.channels.FileLock;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import org.apache.commons.lang3.exception.ExceptionUtils;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.security.SecurityUtil;
import org.apache.hadoop.security.ShellBasedUnixGroupsMapping;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.util.Time;
import org.apache.log4j.BasicConfigurator;
import org.apache.log4j.ConsoleAppender;
import org.apache.log4j.LogManager;
import org.apache.log4j.PatternLayout;

/**
 * The side of `nameraft migrate` that faces HDFS. That command checks the flags, and passes COMMAND
 * KEY=VALUE..., with its own flags as the keys nameraft.FLAG.
 */
public final class Main {
  private static final List<FileLock> LOCKS = new ArrayList<>();
  private static long nextProgress = Time.monotonicNow() + 5000;

  private Main() {}

  public static void main(String[] arguments) {
    Locale.setDefault(Locale.ROOT);
    boolean verbose = List.of(arguments).contains("nameraft.verbose=true");
    System.setProperty("log4j.defaultInitOverride", "true");
    BasicConfigurator.configure(
        new ConsoleAppender(new PatternLayout("%d %p %c{1}: %m%n"), "System.err"));
    LogManager.getRootLogger()
        .setLevel(verbose ? org.apache.log4j.Level.INFO : org.apache.log4j.Level.OFF);
    int code = 1;
    try {
      Configuration conf = new HdfsConfiguration();
      // All connections of a process share this setting.
      conf.setInt("ipc.client.connect.timeout", Source.STANDBY_TIMEOUT_MILLIS);
      Arrays.stream(arguments)
          .skip(1)
          .map(pair -> pair.split("=", 2))
          .forEach(pair -> conf.set(pair[0], pair[1]));
      useStockFileSystems(conf);
      logIn(conf);
      code = run(arguments[0], conf);
    } catch (Throwable e) {
      if (verbose) e.printStackTrace();
      System.err.println("migrate " + arguments[0] + ": " + describe(e));
    }
    // Every step may be killed, so nothing has to be closed.
    System.out.flush();
    Runtime.getRuntime().halt(code);
  }

  /** Returns the exit code. */
  private static int run(String command, Configuration conf) throws IOException {
    if (command.equals("check")) return check(conf) ? 0 : 2;
    if (command.equals("verify")) conf.set("dfs.checksum.combine.mode", "COMPOSITE_CRC");
    Masters masters = new Masters(conf);
    switch (command) {
      case "start" -> new Follower(conf, masters).run();
      case "abort" -> abort(conf, masters);
      case "cutover" -> cutOver(conf, masters);
      default -> {
        return new Verifier(conf, masters).run();
      }
    }
    return 0;
  }

  /** Returns the paths of --leave-out. */
  static Collection<String> leftOut(Configuration conf) {
    return conf.getPropsWithPrefix("nameraft.leave-out.").values();
  }

  /** A site may name subclasses that only its own machines have. Source relies on the cache. */
  private static void useStockFileSystems(Configuration conf) {
    conf.set("fs.file.impl", LocalFileSystem.class.getName());
    conf.set("fs.hdfs.impl", DistributedFileSystem.class.getName());
    conf.setBoolean("fs.hdfs.impl.disable.cache", false);
  }

  private static void logIn(Configuration conf) throws IOException {
    // Unlike the other commands, Java ignores this variable. It takes only one file.
    Arrays.stream(variable("KRB5_CONFIG").split(":"))
        .filter(name -> new File(name).isFile())
        .findFirst()
        .ifPresent(name -> System.getProperties().putIfAbsent("java.security.krb5.conf", name));
    String key = "hadoop.security.authentication", source = conf.getTrimmed(key);
    if (!conf.get(Masters.OVERRIDE + key, source).equalsIgnoreCase(source)) {
      conf.set(key, "kerberos");
      conf.setBoolean("ipc.client.fallback-to-simple-auth-allowed", true);
    }
    // The tool needs no groups, and a NameNode's mapping may need files or code of its machine.
    Configuration login = new Configuration(conf);
    login.set("hadoop.security.group.mapping", ShellBasedUnixGroupsMapping.class.getName());
    UserGroupInformation.setConfiguration(login);
    if (conf.get("nameraft.keytab") != null)
      SecurityUtil.login(conf, "nameraft.keytab", "nameraft.principal");
  }

  private static boolean check(Configuration conf) throws IOException {
    String name = conf.get("nameraft.source");
    File scratch = workDirectory(conf, "check"),
        file = new File(name.replaceFirst("^file://", "")),
        download = new File(scratch, "fsimage");
    lock(scratch, "check");
    try {
      if (file.isDirectory()) throw new Refusal("%s is a directory: name a file fsimage_N", name);
      if (file.exists()) {
        boolean clean = Survey.print(new Image(file), scratch);
        System.out.printf("%nNot compared: configuration and groups. They need hdfs://NAME.%n");
        return clean;
      }
      if (!name.startsWith("hdfs://"))
        throw new Refusal("%s is neither a file nor a URI such as hdfs://prod", name);
      Source source = new Source(name, conf);
      source.fetchLatestImage(download);
      Image image = new Image(download);
      boolean clean = Survey.print(image, scratch);
      Masters masters = conf.get("nameraft.masters") == null ? null : new Masters(conf);
      clean &= SiteComparison.of(source, masters, image.users()).print();
      long behind = source.txid() - image.header.getTransactionId() - 1;
      if (behind > 0)
        System.out.printf(
            "%nNot counted: %,d transactions since that checkpoint. For a new one, run 'hdfs"
                + " dfsadmin -saveNamespace' in safe mode.%n",
            behind);
      return clean;
    } finally {
      download.delete();
    }
  }

  private static void cutOver(Configuration conf, Masters masters) throws IOException {
    File work = workDirectory(conf, masters.status().blockPool);
    lock(work, "cutover");
    boolean cancels = conf.getBoolean("nameraft.cancel", false);
    if (cancels && masters.status().phase == Status.Phase.FOLLOWING)
      say("there is no cutover to cancel");
    new Cutover(conf, masters, work, cancels ? Cutover.Wish.TAKE_OVER : Cutover.Wish.FINISH).run();
  }

  private static void abort(Configuration conf, Masters masters) throws IOException {
    Status status = masters.status();
    if (status.phase == Status.Phase.DONE)
      throw new Refusal("the cutover is done: see 'The way back' in docs/operating/migrate.md");
    if (status.phase != Status.Phase.NONE) {
      confirm(conf, "This deletes all that NameRaft has copied from %s.", status.source);
      File work = workDirectory(conf, status.blockPool);
      lock(work, "cutover");
      status = masters.status();
      if (status.phase == Status.Phase.CUTTING_OVER) {
        try {
          new Cutover(conf, masters, work, Cutover.Wish.ABORT).run();
        } catch (IOException e) {
          if (masters.status().phase != Status.Phase.FOLLOWING) throw e;
          warn("%s", describe(e));
        }
      } else if (status.attempt > 0) {
        say("this does not change the safe mode of %s", status.source);
      }
      for (; masters.status().phase != Status.Phase.NONE; sleep(100)) {
        masters.step(Masters.Step.ABORT);
        progress("deleting");
      }
      cleanUp(conf, masters, work);
    }
    System.out.println("There is no migration now.");
  }

  /** A rehearsal may share the work directory, and thus the YARN job, with production. */
  private static void cleanUp(Configuration conf, Masters masters, File work) throws IOException {
    try {
      masters.checkStoreOwner();
    } catch (IOException e) {
      warn("%s and its YARN job, if any, stay: %s", work, describe(e));
      return;
    }
    new RangeJob(conf, work).kill();
    FileUtil.fullyDelete(work);
  }

  static File workDirectory(Configuration conf, String name) throws IOException {
    String root = conf.get("nameraft.work-dir");
    if (root == null) root = cacheDirectory() + "/nameraft/migration";
    try {
      return Files.createDirectories(Paths.get(root, name.replaceAll("[^\\w-]", "_"))).toFile();
    } catch (IOException e) {
      throw new IOException("cannot write to " + root + " (--work-dir): " + describe(e));
    }
  }

  private static String cacheDirectory() throws Refusal {
    if (!variable("XDG_CACHE_HOME").isEmpty()) return variable("XDG_CACHE_HOME");
    if (variable("HOME").isEmpty()) throw new Refusal("set HOME, or give --work-dir");
    return variable("HOME") + "/.cache";
  }

  private static String variable(String name) {
    return System.getenv().getOrDefault(name, "");
  }

  /** Keeps others from running this command until the process ends. */
  static void lock(File work, String command) throws IOException {
    FileLock lock = new FileOutputStream(new File(work, command + ".lock")).getChannel().tryLock();
    if (lock == null) throw new Refusal("another 'nameraft migrate %s' is running", command);
    LOCKS.add(lock);
  }

  static void confirm(Configuration conf, String format, Object... arguments) throws IOException {
    if (conf.getBoolean("nameraft.force", false)) return;
    System.out.printf(format + "%nType yes to go on: ", arguments).flush();
    String answer = new BufferedReader(new InputStreamReader(System.in)).readLine();
    if (answer == null || !answer.trim().equals("yes"))
      throw new Refusal("not confirmed, so the migration goes on; --force does not ask");
  }

  static void say(String format, Object... arguments) {
    System.err.printf("%tT %s%n", new Date(), format.formatted(arguments));
  }

  static void warn(String format, Object... arguments) {
    say("warning: " + format, arguments);
  }

  /** Prints a line every few seconds, and returns whether this was one. */
  static synchronized boolean progress(String format, Object... arguments) {
    if (Time.monotonicNow() < nextProgress) return false;
    nextProgress = Time.monotonicNow() + 5000;
    say(format, arguments);
    return true;
  }

  /** Returns the message and its root cause, without the stack trace that a NameNode adds. */
  static String describe(Throwable error) {
    String text = messageOf(error), cause = messageOf(ExceptionUtils.getRootCause(error));
    return text.contains(cause) ? text : text + ": " + cause;
  }

  private static String messageOf(Throwable error) {
    // The message of a FileSystemException may be only a path.
    boolean speaks =
        error instanceof IOException
            && !(error instanceof FileSystemException)
            && error.getMessage() != null;
    return (speaks ? error.getMessage() : error.toString())
        .replaceAll("\n\tat .*|; For more details see.*", "")
        .strip();
  }

  // Hadoop's ThreadUtil reads the clock twice, and throws if the thread is preempted in between.
  static void sleep(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      // Every caller polls, and just looks again sooner.
    }
  }
}
