package weir;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.annotations.SerializedName;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import weir.codec.Definition;
import weir.codec.Payload;
import weir.codec.Rows;
import weir.codec.Zstd;
import weir.error.DataException;
import weir.error.SchemaChangedException;
import weir.error.UnsupportedException;
import weir.error.WeirException;
import weir.proof.Catalog;
import weir.proof.Nodes;
import weir.proof.State;
import weir.value.Column;
import weir.value.Integers;
import weir.value.Kind;
import weir.value.Type;
import weir.value.Values;

/**
 * Validates rows for a stream or a table, and encodes them in batches. A {@link Writer} has its own. Use one directly
 * to store batches before they are sent. It is not thread-safe.
 */
public final class Encoder {
  /** What to do with a row. The ordinals are one below the numbers of docs/spec/payload.md. */
  public enum Op {
    /** Appends to a stream, or inserts a row with a new key. */
    INSERT,
    /** Inserts a row, or replaces all columns of the one with its key. */
    UPSERT,
    /** Deletes the row with a key. The other values are ignored. */
    DELETE
  }

  /** A loss of data that is refused unless a program allows it. */
  public enum Loss {
    /** Numbers and times are rounded to the digits of their columns. */
    ROUND,
    /** An upsert sets the columns that rows do not have to NULL. */
    CLEAR_OMITTED_COLUMNS
  }

  private static final int MAX_ROWS = 8192;
  /** Leaves room for the header in a transaction. */
  private static final int MAX_PAYLOAD_BYTES = 480 << 10;
  private static final int MAX_RAW_BYTES = 2 << 20;
  private static final int MIN_COMPRESSED_BYTES = 1024;

  private final Definition definition;
  private final Relation relation;
  private final List<Type> types;
  /** The position of each supplied value among the relation's columns. */
  private final List<Integer> supplied;
  private final boolean[] isKey;
  private final boolean[] isComputed;
  private final List<Integer> eventTimes;
  /** The labels of a stream's enums, which validators check only in tables, by the enum's number. */
  private final Map<Integer, Set<String>> labels = new HashMap<>();
  /** The stored columns for which rows have no values. */
  private final List<String> omitted = new ArrayList<>();
  private Set<Loss> allowed = Set.of();
  private int maxRows = MAX_ROWS;

  private final List<Object[]> rows = new ArrayList<>();
  private final byte[] ops = new byte[MAX_ROWS];
  private long bytes;

  private Encoder(Catalog catalog, Definition d, List<String> names) {
    if (d.kind() != Definition.STREAM && d.kind() != Definition.TABLE) {
      throw new WeirException("42809", "\"" + d.name() + "\" is neither a stream nor a table", "Write to its inputs.");
    }
    definition = d;
    relation = Relation.of(catalog, d);
    types = relation.columns().stream().map(Column::type).toList();
    List<String> all = relation.columns().stream().map(Column::name).toList();
    supplied = (names.isEmpty() ? all : names).stream().map(all::indexOf).toList();
    if (supplied.contains(-1) || new HashSet<>(supplied).size() < supplied.size()) {
      throw new DataException("42703", "\"" + d.name() + "\" has the columns " + all + ", not " + names, "");
    }
    isKey = new boolean[all.size()];
    isComputed = new boolean[all.size()];
    List<Integer> visible = d.visible();
    for (int i = 0; i < all.size(); i++) {
      isKey[i] = relation.key().contains(all.get(i));
      isComputed[i] = d.isComputed(visible.get(i));
      if (!supplied.contains(i) && !isComputed[i] && d.hasDefault(visible.get(i))) {
        throw new UnsupportedException("column \"" + all.get(i) + "\" has a default, which signed rows do not get",
            "Supply its value.");
      } else if (!supplied.contains(i) && !isComputed[i]) {
        omitted.add(all.get(i));
      }
    }
    eventTimes = d.kind() == Definition.STREAM ? d.watermarks().stream().map(visible::indexOf).toList() : List.of();
    if (d.kind() == Definition.STREAM && types.stream().anyMatch(type -> type.scalar().enumNumber() > 0)) {
      Relation.definitions(catalog).forEach(type -> labels.put(type.enumNumber(),
          new HashSet<>(type.fields().stream().map(label -> label.column().name()).toList())));
    }
  }

  private record Advice(@SerializedName("batch_rows") int batchRows) {}

  static Encoder open(Network network, State state, String name, List<String> columns) {
    Encoder encoder = network.read(state, List.of("write", name),
        catalog -> new Encoder(catalog.requireWritable(), network.find(catalog, name).definition(), columns));
    if (encoder.isTable() && !encoder.definition.isSystem()) {
      // Constraints and triggers can make a large batch exceed a block. The advice changes no result.
      String quoted = Relation.quote(encoder.relation.schema(), encoder.relation.name());
      Nodes.Response response = network.nodes().send("/v1/relation?name=" + URLEncoder.encode(quoted, UTF_8), null);
      int advised = response.status() == 200 ? response.json(Advice.class).batchRows : 0;
      encoder.maxRows = advised > 0 ? Math.min(advised, MAX_ROWS) : MAX_ROWS;
    }
    return encoder;
  }

  /** Sets the losses that later rows may have, and returns this encoder. */
  public Encoder allow(Set<Loss> losses) {
    allowed = Set.copyOf(losses);
    return this;
  }

  /** Throws a DataException if an upsert would clear columns, and that is not allowed. */
  public void checkUpserts() {
    if (!omitted.isEmpty() && !allowed.contains(Loss.CLEAR_OMITTED_COLUMNS)) {
      throw new DataException("22023", "an upsert would set " + omitted + " of \"" + relation.name() + "\" to NULL",
          "Supply all columns, or move these to another table. To erase their values, allow CLEAR_OMITTED_COLUMNS, "
              + "or in Flink set sink.omitted-columns to 'clear'.");
    }
  }

  /** Returns the relation. */
  public Relation relation() {
    return relation;
  }

  /** Returns the columns for which a row has values. */
  public List<Column> columns() {
    return supplied.stream().map(relation.columns()::get).toList();
  }

  Definition definition() {
    return definition;
  }

  boolean isTable() {
    return definition.kind() == Definition.TABLE;
  }

  /**
   * Adds a row, and returns the batches that are full as a result.
   *
   * @throws DataException if a value does not fit its column. The row is then not added
   */
  public List<Batch> add(Op op, Object... values) {
    Object[] row = validate(op, values);
    for (int i = 0; i < row.length; i++) {
      bytes += row[i] == null ? 0 : sizeOf(types.get(i), row[i]);
    }
    ops[rows.size()] = (byte) (op.ordinal() + 1);
    rows.add(row);
    return rows.size() >= maxRows || bytes >= MAX_RAW_BYTES ? finish() : List.of();
  }

  /** Returns the row that the relation would store. */
  Object[] validate(Op op, Object[] values) {
    if (op != Op.INSERT && (!isTable() || relation.key().isEmpty())) {
      throw new WeirException("42809", "\"" + relation.name() + "\" is not a table with a primary key", "Only insert.");
    } else if (values.length != supplied.size()) {
      throw new DataException("42601", "the row has " + values.length + " values for " + supplied.size() + " columns",
          "Name the columns when you open the writer.");
    } else if (op == Op.UPSERT) {
      checkUpserts();
    }
    Object[] row = new Object[types.size()];
    for (int i = 0; i < values.length; i++) {
      int at = supplied.get(i);
      row[at] = isComputed[at] || op == Op.DELETE && !isKey[at] ? null : convert(at, values[i]);
    }
    // A stream can divert a row that lacks a value, so it decides itself.
    for (int i = 0; i < row.length && isTable(); i++) {
      if (row[i] == null && !isComputed[i] && (isKey[i] || op != Op.DELETE && relation.columns().get(i).notNull())) {
        throw new DataException("23502", "column \"" + relation.columns().get(i).name() + "\" cannot be null", "");
      }
    }
    return row;
  }

  /** Estimates the size of a value, which only decides when a batch is full. */
  private static long sizeOf(Type type, Object value) {
    if (type.kind() == Kind.ARRAY) {
      return Rows.elements(value).stream().mapToLong(e -> e == null ? 0 : sizeOf(type.scalar(), e)).sum();
    }
    return value instanceof String text ? 2L * text.length() : value instanceof byte[] bytes ? bytes.length : 8;
  }

  private Object convert(int column, Object input) {
    Type type = types.get(column);
    try {
      Object value = Values.convert(type, input, allowed.contains(Loss.ROUND));
      if (value != null && !labels.isEmpty()) {
        (type.kind() == Kind.ARRAY ? Rows.elements(value) : List.of(value)).forEach(v -> checkLabel(type.scalar(), v));
      }
      return value;
    } catch (DataException e) {
      throw new DataException(e.sqlState(), "column \"" + relation.columns().get(column).name() + "\": " + e.problem(),
          e.hint()).because(e.getCause());
    }
  }

  private void checkLabel(Type type, Object value) {
    if (value != null && type.enumNumber() > 0 && !labels.get(type.enumNumber()).contains(value)) {
      throw new DataException("22P02", "the value is not a label of its enum", "");
    }
  }

  /** Returns the batches of the rows that no batch has yet. */
  public List<Batch> finish() {
    List<Batch> batches = new ArrayList<>();
    encode(0, rows.size(), batches);
    rows.clear();
    bytes = 0;
    return batches;
  }

  /** Returns the batches of those rows of one of this encoder's batches that pass a test of their index. */
  public List<Batch> filter(Batch batch, IntPredicate keep) {
    if (!rows.isEmpty()) {
      throw new IllegalStateException("call finish first");
    }
    Payload old = Payload.decode(types, batch.payload);
    IntStream.range(0, batch.rows).filter(keep).forEach(i -> {
      ops[rows.size()] = old.ops() == null ? 0 : old.ops()[i];
      rows.add(old.rows().get(i));
    });
    return finish();
  }

  /** Adds the batch of some rows, which it halves until each part fits into a transaction. */
  private void encode(int from, int to, List<Batch> batches) {
    if (from == to) {
      return;
    }
    List<Object[]> part = rows.subList(from, to);
    byte[] payload = pack(new Payload(part, isTable() ? Arrays.copyOfRange(ops, from, to) : null), types);
    if (payload.length > MAX_PAYLOAD_BYTES && part.size() > 1) {
      encode(from, (from + to) / 2, batches);
      encode((from + to) / 2, to, batches);
      return;
    }
    long earliest = Long.MAX_VALUE;
    for (int column : eventTimes) {
      for (Object[] row : part) {
        earliest = row[column] == null ? earliest : Math.min(earliest, Integers.of(row[column]));
      }
    }
    batches.add(new Batch(definition.id(), definition.version(), relation.columns(), supplied, part.size(), earliest,
        payload));
  }

  /** Encodes rows, and compresses them if that makes them smaller. */
  static byte[] pack(Payload payload, List<Type> types) {
    byte[] raw = payload.encode(types, 2);
    byte[] frame = raw.length < MIN_COMPRESSED_BYTES || raw.length > 2 * MAX_RAW_BYTES ? raw : Zstd.compress(raw);
    return frame.length < raw.length ? frame : raw;
  }

  /** Returns a stored batch in the present schema version. Its columns correspond by name. */
  Batch convert(Network network, State state, Batch batch) {
    String name = Relation.quote(relation.schema(), relation.name());
    try {
      Encoder encoder =
          open(network, state, name, batch.supplied.stream().map(i -> batch.columns.get(i).name()).toList());
      encoder.allow(allowed).maxRows = MAX_ROWS;
      Payload old = Payload.decode(batch.columns.stream().map(Column::type).toList(), batch.payload);
      List<Batch> parts = new ArrayList<>();
      for (int i = 0; i < batch.rows; i++) {
        Object[] row = old.rows().get(i);
        parts.addAll(encoder.add(Op.values()[old.ops() == null ? 0 : old.ops()[i] - 1],
            batch.supplied.stream().map(at -> row[at]).toArray()));
      }
      parts.addAll(encoder.finish());
      if (parts.size() > 1) {
        throw new DataException("54000", "they exceed a transaction", "");
      }
      return parts.get(0);
    } catch (DataException | UnsupportedException e) {
      throw new SchemaChangedException("rows that were encoded earlier no longer fit " + name + ": " + e.problem(),
          "Give it those columns again, with their types and without new defaults, and try again. " + e.hint())
          .because(e);
    }
  }
}
