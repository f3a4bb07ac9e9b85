import java.sql.*;

/** The transaction idioms of JDBC. See transactions_test.go. */
public class Idioms {
  static final String ADD = "INSERT INTO purchase (item) VALUES (?)";

  static void add(Connection c, String... items) throws SQLException {
    try (var s = c.prepareStatement(ADD)) {
      for (var item : items) {
        s.setString(1, item);
        s.addBatch();
      }
      s.executeBatch();
    } catch (BatchUpdateException e) {
      // The message names the entry that failed.
      System.out.println(e.getSQLState() + " " + e.getMessage().substring(0, 13));
    }
  }

  static void printFirst(PreparedStatement s) throws SQLException {
    try (s; var rows = s.executeQuery()) {
      rows.next();
      System.out.println(rows.getString(1));
    }
  }

  public static void main(String[] args) throws SQLException {
    try (var c = DriverManager.getConnection(args[0])) {
      add(c, "kept: autocommit 1", "kept: autocommit 2");
      add(c, "undone: batch", null);
      c.setAutoCommit(false);
      try (var s = c.prepareStatement(ADD, Statement.RETURN_GENERATED_KEYS)) {
        for (int i = 0; i < 6; i++) { // from the fifth on, the driver uses a named statement
          s.setString(1, "kept: generated key " + i);
          System.out.println(s.executeUpdate() + " " + s.getGeneratedKeys().next());
        }
      }
      var fetched = c.prepareStatement("SELECT item FROM purchase ORDER BY item");
      fetched.setFetchSize(2);
      printFirst(fetched);
      var limited = c.prepareStatement(ADD + ", ('kept: beyond the limit') RETURNING item");
      limited.setString(1, "kept: max rows");
      limited.setMaxRows(1);
      printFirst(limited);
      var savepoint = c.setSavepoint();
      add(c, "undone: savepoint", null);
      c.rollback(savepoint);
      c.commit();
      add(c, "undone: rollback");
      c.rollback();
      add(c, "kept: autocommit turned on");
      c.setAutoCommit(true);
    }
    try (var c = DriverManager.getConnection(args[0] + "&autosave=always&reWriteBatchedInserts=true")) {
      c.setAutoCommit(false);
      add(c, "kept: rewritten 1", "kept: rewritten 2");
      try (var s = c.createStatement()) {
        s.execute("INSERT INTO purchase (item) VALUES ('undone: autosave'), (NULL)");
      } catch (SQLException e) {
        System.out.println(e.getSQLState());
      }
      c.commit();
    }
  }
}
