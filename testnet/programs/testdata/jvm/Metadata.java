import java.sql.*;
import java.util.*;

/** Creates a schema and prints what JDBC's DatabaseMetaData says about it. */
public class Metadata {
  static final String SCHEMA = """
      CREATE TYPE mood AS ENUM ('glad', 'sad');
      CREATE TABLE parent (id serial PRIMARY KEY, a int NOT NULL, b varchar(9) DEFAULT 'x', UNIQUE (b, a));
      CREATE TABLE child (
        id bigint GENERATED ALWAYS AS IDENTITY, n smallint, PRIMARY KEY (n, id),
        parent int REFERENCES parent ON DELETE CASCADE DEFERRABLE, a int, b varchar(9), code text,
        price numeric(8,2) DEFAULT 0.50, at timestamptz(3), seen timestamptz DEFAULT now(),
        day date, flag bool, c char(2),
        tags text[], doc jsonb, u uuid, bytes bytea, f real, m mood, span interval, t time,
        FOREIGN KEY (a, b) REFERENCES parent (a, b) ON UPDATE SET NULL);
      CREATE UNIQUE INDEX child_code ON child (code);
      CREATE INDEX child_day ON child (day DESC, n);
      CREATE TABLE note (code text REFERENCES child (code));
      CREATE VIEW names AS SELECT b FROM parent;
      CREATE MATERIALIZED VIEW counts AS SELECT a, count(*) FROM parent GROUP BY a;
      CREATE FUNCTION twice(n int) RETURNS int LANGUAGE sql RETURN n * 2;
      CREATE FUNCTION split(n int, OUT tens int, OUT ones int) LANGUAGE sql AS 'SELECT n / 10, n % 10';
      CREATE PROCEDURE add(n int, INOUT total bigint) LANGUAGE plpgsql AS $$ BEGIN
        INSERT INTO parent (a) VALUES (n); total := total + n; END $$;
      COMMENT ON PROCEDURE add IS 'Adds a parent';
      COMMENT ON TABLE parent IS 'Parents';
      COMMENT ON COLUMN parent.a IS 'A number'""";

  static List<String> rows(ResultSet r, String... omitted) throws SQLException {
    var out = new ArrayList<String>();
    while (r.next()) {
      var line = new StringJoiner("|");
      for (int i = 1; i <= r.getMetaData().getColumnCount(); i++) {
        if (!List.of(omitted).contains(r.getMetaData().getColumnLabel(i).toUpperCase())) {
          line.add(r.getString(i));
        }
      }
      out.add(line.toString());
    }
    return out;
  }

  static void print(String title, ResultSet r, String... omitted) throws SQLException {
    rows(r, omitted).forEach(line -> System.out.println(title + ": " + line));
  }

  /** Calls routines through CallableStatement. */
  static void call(Connection c) throws SQLException {
    var twice = c.prepareCall("{? = call twice(?)}");
    twice.registerOutParameter(1, Types.INTEGER);
    twice.setInt(2, 21);
    twice.execute();
    var split = c.prepareCall("{call split(?, ?, ?)}");
    split.setInt(1, twice.getInt(1));
    split.registerOutParameter(2, Types.INTEGER);
    split.registerOutParameter(3, Types.INTEGER);
    split.execute();
    var add = c.prepareCall("CALL add(?, ?)");
    add.setInt(1, split.getInt(2));
    add.setLong(2, split.getInt(3));
    add.registerOutParameter(2, Types.BIGINT);
    add.execute();
    System.out.println("called: " + add.getLong(2));
  }

  public static void main(String[] args) throws SQLException {
    try (var c = DriverManager.getConnection(args[0])) {
      for (String statement : SCHEMA.split(";\n")) {
        c.createStatement().execute(statement);
      }
      var m = c.getMetaData();
      System.out.println(m.getSQLKeywords().replace(',', '\n'));
      System.out.println(m.getMaxColumnNameLength() + " " + m.getDefaultTransactionIsolation());
      print("schema", m.getSchemas());
      String[] kinds = {"TABLE", "VIEW", "MATERIALIZED VIEW", "INDEX", "SEQUENCE"};
      print("table", m.getTables(null, "public", "%", kinds));
      for (String table : List.of("parent", "child", "note", "names", "counts")) {
        print("column", m.getColumns(null, "public", table, "%"));
      }
      for (String table : List.of("parent", "child", "note")) {
        print("key", m.getPrimaryKeys(null, "public", table));
        print("imported", m.getImportedKeys(null, "public", table));
        print("exported", m.getExportedKeys(null, "public", table));
        print("index", m.getIndexInfo(null, "public", table, false, true), "CARDINALITY", "PAGES");
        print("identifier", m.getBestRowIdentifier(null, "public", table, 0, true));
      }
      print("cross", m.getCrossReference(null, "public", "parent", null, "public", "child"));
      print("function", m.getFunctions(null, "public", "%"), "SPECIFIC_NAME");
      print("argument", m.getFunctionColumns(null, "public", "%", "%"), "SPECIFIC_NAME");
      print("procedure", m.getProcedures(null, "public", "%"), "SPECIFIC_NAME");
      print("parameter", m.getProcedureColumns(null, "public", "add", "%"), "SPECIFIC_NAME");
      call(c);
      rows(m.getTypeInfo()).stream()
          .filter(t -> t.matches("_?(bool|int[248]|float[48]|numeric|text|varchar|bpchar|bytea|date"
              + "|time(stamp)?(tz)?|interval|uuid|jsonb?)\\|.*|mood\\|.*"))
          .sorted().forEach(t -> System.out.println("type: " + t));
    }
  }
}
