package jfs.hadoop;

import java.io.IOException;
import java.net.URI;
import java.security.PrivilegedExceptionAction;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.ipc.RemoteException;
import org.apache.hadoop.security.Credentials;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.security.token.Token;

/**
 * Uses delegation tokens as YARN does: a client fetches them, the resource manager renews and
 * cancels them, and tasks have nothing else. Prints the outcome of each step, for test_kerberos.py.
 *
 * <p>Arguments: the URI of the file system, and the directory with the keytabs.
 */
public final class TokenScenario {
  private interface Step {
    Object run(FileSystem fs) throws Exception;
  }

  private final Configuration conf = new HdfsConfiguration();
  private final URI uri;
  private final String keytabs;
  private int directories;

  private TokenScenario(String uri, String keytabs) {
    this.uri = URI.create(uri);
    this.keytabs = keytabs;
    conf.set("fs.defaultFS", uri);
    conf.setInt("ipc.client.connect.max.retries.on.sasl", 0);
  }

  public static void main(String[] arguments) throws Exception {
    new TokenScenario(arguments[0], arguments[1]).run();
  }

  private UserGroupInformation logIn(String user) throws IOException {
    return UserGroupInformation.loginUserFromKeytabAndReturnUGI(
        user + "@JFS.TEST", keytabs + "/" + user + ".keytab");
  }

  private static UserGroupInformation startTask(Token<?> token) {
    UserGroupInformation task = UserGroupInformation.createRemoteUser("container");
    task.addToken(token);
    return task;
  }

  private Object call(UserGroupInformation user, Step step) throws Exception {
    PrivilegedExceptionAction<Object> action = () -> step.run(FileSystem.get(uri, conf));
    return user.doAs(action);
  }

  private Token<?> fetch(UserGroupInformation user, String renewer) throws Exception {
    return (Token<?>) call(user, fs -> fs.addDelegationTokens(renewer, new Credentials())[0]);
  }

  private void show(String name, UserGroupInformation user, Step step) {
    Object outcome;
    try {
      outcome = call(user, step);
    } catch (Exception failure) {
      String kind =
          failure instanceof RemoteException remote
              ? remote.getClassName()
              : failure.getClass().getName();
      // The two sides describe a token in different words.
      String text = failure.getMessage().split("\n")[0].replaceAll("\\(.*\\)", "(...)");
      outcome = kind.replaceAll(".*[.$]", "") + ": " + text;
    }
    System.out.println(name + " => " + outcome);
  }

  private Object findOwnName(FileSystem fs) throws IOException {
    Path path = new Path("/user/alice/" + uri.getScheme() + "-task-" + ++directories);
    fs.mkdirs(path);
    return fs.getFileStatus(path).getOwner();
  }

  private Object renew(Token<?> token) throws Exception {
    return Math.round((token.renew(conf) - System.currentTimeMillis()) / 3600e3) + " hours";
  }

  private Object cancel(Token<?> token) throws Exception {
    token.cancel(conf);
    return "done";
  }

  private void run() throws Exception {
    UserGroupInformation.setConfiguration(conf);
    UserGroupInformation alice = logIn("alice");
    UserGroupInformation bob = logIn("bob");
    UserGroupInformation yarn = logIn("yarn");
    Token<?> token = fetch(alice, "yarn@JFS.TEST");
    show("the user of a token", alice, fs -> token.decodeIdentifier().getUser());
    show("a task", startTask(token), this::findOwnName);
    show("a task without the permission", startTask(token), fs -> fs.mkdirs(new Path("/not-hers")));
    show("the renewer renews", yarn, fs -> renew(token));
    show("the owner renews", alice, fs -> renew(token));
    Token<?> fixed = fetch(alice, "");
    if (uri.getScheme().equals("hdfs")) {
      show("a renewal without a renewer", yarn, fs -> renew(fixed));
      show("a task fetches a token", startTask(token), fs -> fs.getDelegationToken("yarn"));
      show("a task renews", startTask(token), fs -> renew(token));
    }
    Token<?> guessed = token.copyToken();
    guessed.setPassword(new byte[20]);
    show("a task with a wrong password", startTask(guessed), this::findOwnName);
    show("a renewal with a wrong password", yarn, fs -> renew(guessed));
    show("another user cancels", bob, fs -> cancel(token));
    show("the renewer cancels", yarn, fs -> cancel(token));
    show("the owner cancels", alice, fs -> cancel(fixed));
    show("a task with a cancelled token", startTask(token), this::findOwnName);
    Token<?> proxied = fetch(UserGroupInformation.createProxyUser("alice", logIn("hive")), "yarn");
    show("the user of a proxy user's token", alice, fs -> proxied.decodeIdentifier().getUser());
    show("a task of a proxy user", startTask(proxied), this::findOwnName);
  }
}
