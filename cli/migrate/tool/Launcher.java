package nameraft.migrate;

/** The only class that Java 8 can load, to which JAVA_HOME points at many Hadoop sites. */
public final class Launcher {
  private Launcher() {}

  public static void main(String[] arguments) {
    try {
      Main.main(arguments);
    } catch (UnsupportedClassVersionError e) {
      System.err.printf(
          "migrate: needs Java 17 or later, but %s is Java %s: set JAVA_HOME to a newer one%n",
          System.getProperty("java.home"), System.getProperty("java.version"));
    } catch (NoClassDefFoundError e) {
      System.err.printf("migrate: a library is missing: reinstall the migration tool (%s)%n", e);
    }
    // Main does not return.
    System.exit(1);
  }
}
