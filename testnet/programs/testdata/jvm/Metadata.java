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

  public static void main(String[] args) throws SQLException {
    try (var c = DriverManager.getConnection(args[0])) {
      for (String statement : SCHEMA.split(";")) {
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
      print("procedure", m.getProcedures(null, "public", "%"));
      rows(m.getTypeInfo()).stream()
          .filter(t -> t.matches("_?(bool|int[248]|float[48]|numeric|text|varchar|bpchar|bytea|date"
              + "|time(stamp)?(tz)?|interval|uuid|jsonb?)\\|.*|mood\\|.*"))
          .sorted().forEach(t -> System.out.println("type: " + t));
    }
  }
}
