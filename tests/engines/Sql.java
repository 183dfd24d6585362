import java.sql.DriverManager;

/** The client of test_hive.py: Sql URL STATEMENT... Prints the first column of each result. */
public final class Sql {
  public static void main(String[] arguments) throws Exception {
    try (var connection = DriverManager.getConnection(arguments[0], "alice", "");
        var statement = connection.createStatement()) {
      for (int i = 1; i < arguments.length; i++) {
        if (!statement.execute(arguments[i])) continue;
        for (var rows = statement.getResultSet(); rows.next(); ) {
          System.out.println(rows.getString(1));
        }
      }
    }
  }
}
