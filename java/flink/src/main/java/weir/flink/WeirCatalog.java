package weir.flink;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.catalog.CatalogBaseTable;
import org.apache.flink.table.catalog.CatalogDatabase;
import org.apache.flink.table.catalog.CatalogDatabaseImpl;
import org.apache.flink.table.catalog.CatalogTable;
import org.apache.flink.table.catalog.ObjectPath;
import org.apache.flink.table.catalog.exceptions.DatabaseNotExistException;
import org.apache.flink.table.catalog.exceptions.TableNotExistException;
import org.apache.flink.table.types.DataType;
import weir.Client;
import weir.Relation;
import weir.error.WeirException;
import weir.value.Column;
import weir.value.Kind;

/** Shows the verified relations of a network as tables, and its schemas as databases. */
public final class WeirCatalog extends ReadOnlyCatalog {
  private final String defaultDatabase;
  private final Map<String, String> options;
  private final Settings settings;
  private Client client;

  /** The options are those of a table in SQL, without the relation. */
  public WeirCatalog(String name, String defaultDatabase, Map<String, String> options) {
    super(name);
    this.defaultDatabase = defaultDatabase;
    this.options = Map.copyOf(options);
    settings = Settings.single(options);
  }

  @Override
  public void open() {
    client = settings.connect(false);
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
    }
  }

  @Override
  public String getDefaultDatabase() {
    return defaultDatabase;
  }

  @Override
  public List<String> listDatabases() {
    return Stream.concat(Stream.of("public"), client.relations().stream().map(Relation::schema)).distinct().toList();
  }

  @Override
  public boolean databaseExists(String database) {
    return listDatabases().contains(database);
  }

  @Override
  public CatalogDatabase getDatabase(String database) throws DatabaseNotExistException {
    if (!databaseExists(database)) {
      throw new DatabaseNotExistException(name, database);
    }
    return new CatalogDatabaseImpl(Map.of(), null);
  }

  @Override
  public List<String> listTables(String database) throws DatabaseNotExistException {
    getDatabase(database);
    return client.relations().stream().filter(r -> r.schema().equals(database)).map(Relation::name).toList();
  }

  /** Returns the relation at a path, or null. */
  private Relation find(ObjectPath path) {
    try {
      return client.describe(Relation.quote(path.getDatabaseName(), path.getObjectName()));
    } catch (WeirException e) {
      if (e.sqlState().equals("42P01")) {
        return null;
      }
      throw e;
    }
  }

  @Override
  public boolean tableExists(ObjectPath path) {
    return find(path) != null;
  }

  @Override
  public CatalogBaseTable getTable(ObjectPath path) throws TableNotExistException {
    Relation relation = find(path);
    if (relation == null) {
      throw new TableNotExistException(name, path);
    }
    // The key of a view can be null, which Flink's cannot.
    boolean keyed = relation.kind().equals("table") && !relation.key().isEmpty();
    Schema.Builder schema = Schema.newBuilder();
    for (Column column : relation.columns()) {
      DataType type = Columns.typeOf(column.type());
      schema.column(column.name(), keyed && relation.key().contains(column.name()) ? type.notNull() : type);
      // A time attribute has at most three digits, and the modifier is one more than the digits.
      if (column.name().equals(relation.watermark()) && column.type().kind() != Kind.DATE
          && column.type().modifier() > 0 && column.type().modifier() <= 3 + 1) {
        schema.watermark(column.name(), "SOURCE_WATERMARK()");
      }
    }
    Map<String, String> own = new HashMap<>(options);
    own.putIfAbsent("sink.on-conflict", "fail"); // the user has not declared this key, and so asked for no upserts
    own.put("connector", WeirTableFactory.IDENTIFIER);
    own.put("relation", Relation.quote(relation.schema(), relation.name()));
    return CatalogTable.newBuilder().schema((keyed ? schema.primaryKey(relation.key()) : schema).build()).options(own)
        .build();
  }
}
