package weir.codec;

import static weir.error.VerificationException.Reason.MALFORMED;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import weir.error.UnsupportedException;
import weir.value.Column;
import weir.value.Kind;
import weir.value.ShapedArray;
import weir.value.Type;
import weir.value.Values;

/** The definition of a relation or a type: docs/spec/catalog.md#definitions. */
public final class Definition extends CatalogObject {
  public static final int STREAM = 1;
  public static final int TABLE = 2;
  public static final int VIEW = 3;
  public static final int ERRORS = 6;
  public static final int HISTORY = 7;
  public static final int PLAIN_VIEW = 8;
  public static final int ON_TIME = 10;
  public static final int TYPE = 12;
  public static final int CORRECTIONS = 13;
  private static final List<String> KIND_NAMES = List.of("", "stream", "table", "materialized view", "late rows",
      "rejected rows", "view errors", "history", "view", "successor", "on-time rows", "sequence", "type",
      "corrections");
  private static final int LEAF = 1;
  private static final int SHOWS_LATE = 1;
  private static final int OPTIONS = 8;
  private static final int FORMER_SHAPES = 16;
  private static final int NOT_VALID = 32;
  private static final int STORED = 3;
  private static final String DEFAULT = "weir.default.";
  private static final Set<String> BOOKKEEPING = Set.of("history_since", "history_gap", "erased_height", "blinded",
      "weir.link.level", "weir.former_backlog_retention", "weir.states", "weir.hands_over", "weir.inherits");

  /**
   * A column as it is stored.
   *
   * @param column its name and type
   * @param hidden whether it is dropped or internal
   * @param domain the id of its domain, or 0
   * @param domainDefault whether the default is that of the domain
   * @param type the encoding of the type
   * @param defaultValue the encoding of the default
   * @param since the schema version that added it
   * @param fill its value in older rows, as a row
   */
  public record Field(Column column, boolean hidden, int domain, boolean domainDefault, byte[] type,
      byte[] defaultValue, int since, byte[] fill) {}

  private record Conversion(int version, Type from, boolean drops, String label, String newLabel) {}

  private final int kind;
  private final int parent;
  private final int version;
  private final List<Field> fields;
  private final List<Integer> key;
  private final List<Integer> inputs;
  private final Map<Integer, List<Conversion>> conversions = new HashMap<>();
  private final Map<Integer, Integer> generated = new TreeMap<>();
  private boolean emitsOnClose;
  private List<Integer> frozen;
  private List<Integer> watermarks;
  private long storage;
  private int schema;
  private int bits;
  private int number;
  private int primaryIndex;

  // Parts of the encoding that only the digests need.
  private final byte[] shape;
  private final byte[] checks;
  private final byte[] limits;
  private List<byte[]> uniques = List.of();
  private byte[] references = {0};
  private long stateEntries;
  private List<Integer> uses = List.of();
  private byte[] sequence = {};
  private byte[] validity = {};

  private Definition(In in) {
    int format = in.u8();
    if (format != 3 && format != 4) {
      throw UnsupportedException.unknown("the definition format", format);
    }
    id = in.u32();
    kind = in.u8();
    if (kind >= KIND_NAMES.size()) {
      throw UnsupportedException.unknown("the kind of relation", kind);
    }
    parent = in.u32();
    version = in.count();
    name = in.text();
    owner = in.text();
    sql = in.text();
    fields = in.list(() -> readField(in));
    key = in.list(in::count);
    inputs = in.list(in::u32);
    shape = in.span(() -> {
      in.take(32 + 1); // the hash of the plan, and how rows change
      emitsOnClose = in.bool();
      frozen = in.list(in::count);
      watermarks = in.list(() -> first(in.count(), in.zigzag(), in.bool()));
    });
    checks = in.span(() -> in.list(() -> in.repeat(3, in::bytes)));
    limits = in.span(() -> in.repeat(4, in::varint));
    if (format == 4) {
      readFormat4(in);
    }
    // A proof file has them in this order: inputs, uses, the parent, bindings and types.
    if (parent != 0) {
      dependencies.add(0, parent);
    }
    dependencies.addAll(0, uses);
    dependencies.addAll(0, inputs);
  }

  public static Definition decode(byte[] leaf) {
    return In.all(leaf, Definition::new);
  }

  /** Returns the functions that its generated columns call, and with all also its defaults and checks. */
  public List<Integer> storedCalls(boolean all) {
    List<Integer> ids = new ArrayList<>();
    options.forEach((option, value) -> {
      boolean isDefault = option.startsWith(DEFAULT);
      if (all ? isDefault || option.startsWith("weir.check.")
          : isDefault && generated.getOrDefault(Integer.valueOf(option.substring(DEFAULT.length())), 0) == STORED) {
        In template = new In(Bytes.tail(value, 32));
        ids.addAll(template.list(() -> first(template.u32(), template.list(template::bytes))));
      }
    });
    return ids;
  }

  /** Returns its first argument. The others are read only to be skipped. */
  private static <T> T first(T value, Object... skipped) {
    return value;
  }

  private Field readField(In in) {
    String column = in.text();
    int mark = in.peek();
    int domain = mark == 0x80 || mark == 0x81 ? new In(Bytes.tail(in.take(5), 1)).u32() : 0;
    List<Integer> types = new ArrayList<>(domain == 0 ? List.of() : List.of(domain));
    byte[] type = in.span(() -> readType(in, types));
    Column named = new Column(column, readType(new In(type), new ArrayList<>()), in.bool());
    boolean hidden = in.bool();
    if (!hidden || !column.startsWith("........pg.dropped.")) {
      dependencies.addAll(types);
    }
    return new Field(named, hidden, domain, mark == 0x81, type, in.bytes(), in.count(), in.bytes());
  }

  private void readFormat4(In in) {
    storage = in.i64();
    schema = in.u32();
    bits = in.u8();
    if ((bits & ~(SHOWS_LATE | OPTIONS | FORMER_SHAPES | NOT_VALID)) != 0) {
      throw UnsupportedException.unknown("the combination of a definition's bits", bits);
    }
    in.bytes(); // the name of the primary key
    uniques = in.list(() -> readUnique(in));
    references = in.span(() -> in.list(() -> first(in.u32(), in.bytes(), in.list(in::count), in.u32(),
        in.list(in::count), in.take(2), in.list(in::count), in.take(2))));
    stateEntries = in.varint();
    in.varint(); // the oldest version that clients may write
    number = in.count();
    uses = in.list(in::u32);
    in.list(() -> first(in.take(5), in.bytes(), in.bytes())); // the comments
    in.list(() -> generated.put(in.count(), in.u8()));
    if (kind == 11) {
      sequence = in.span(() -> first(in.u8(), in.repeat(4, in::zigzag), in.take(5), in.varint()));
    }
    if ((bits & NOT_VALID) != 0) {
      validity = in.take(new In(checks).count() + new In(references).count());
    }
    if ((bits & OPTIONS) != 0) {
      readOptions(in);
    }
    if (options.containsKey("weir.conversions")) {
      In list = new In(options.get("weir.conversions"));
      list.list(() -> {
        int since = list.count();
        return conversions.computeIfAbsent(list.count(), column -> new ArrayList<>())
            .add(new Conversion(since, readType(list, new ArrayList<>()), list.bool(), list.text(), list.text()));
      });
    }
  }

  /** Returns the encoding of a unique constraint behind its name. */
  private byte[] readUnique(In in) {
    int index = first(in.u32(), in.bytes());
    return in.span(() -> {
      first(in.list(in::count), in.u8());
      int flags = in.u8();
      primaryIndex = (flags & 1) != 0 ? index : primaryIndex;
      in.take((flags & 8) != 0 ? 4 : 0);
      if ((flags & 16) != 0) {
        in.bytes();
      }
      if ((flags & 32) != 0) {
        first(in.list(() -> Index.Part.read(in)), in.list(in::u32));
      }
      if ((flags & 128) != 0) {
        first(in.bytes(), in.varint());
      }
    });
  }

  @Override
  public byte[] meaning(boolean toReaders) {
    boolean all = !toReaders || kind != STREAM && kind != TABLE;
    Out out = new Out().u8(LEAF).u8(4).u32(id).u8(kind).u32(parent).varint(1).text("").text("").text(all ? sql : "");
    out.list(fields, f -> {
      out.text(f.column.name());
      if (f.domain != 0) {
        out.u8(all && f.domainDefault ? 0x81 : 0x80).u32(f.domain);
      }
      out.raw(f.type).bool(f.column.notNull()).bool(f.hidden).bytes(all ? f.defaultValue : Bytes.EMPTY)
          .varint(f.since).bytes(f.fill);
    });
    out.list(key, column -> out.varint(column)).list(inputs, out::u32).raw(shape);
    out.raw(all ? checks : new byte[1]).raw(all ? limits : new byte[4]);
    List<String> kept = optionNames(option -> !BOOKKEEPING.contains(option)
        && (all || !option.startsWith("weir.") || option.equals("weir.row_security")));
    out.i64(1).u32(0).u8(bits & (all ? ~OPTIONS : SHOWS_LATE) | (kept.isEmpty() ? 0 : OPTIONS)).text("");
    out.list(uniques, unique -> out.u32(0).text("").raw(unique)).raw(all ? references : new byte[1]);
    out.varint(stateEntries).varint(0).varint(number).list(all ? uses : List.of(), out::u32).varint(0);
    out.list(all ? generated.keySet() : List.of(), column -> out.varint(column).u8(generated.get(column)));
    writeOptions(out.raw(sequence).raw(all ? validity : Bytes.EMPTY), kept);
    return Bytes.sha256(out.finish());
  }

  public int kind() {
    return kind;
  }

  public String kindName() {
    return KIND_NAMES.get(kind);
  }

  public int parent() {
    return parent;
  }

  public int schema() {
    return schema;
  }

  public int version() {
    return version;
  }

  public List<Field> fields() {
    return fields;
  }

  public Column column(int position) {
    return fields.get(position).column;
  }

  /** Returns the positions of the columns that * shows. */
  public List<Integer> visible() {
    return IntStream.range(0, fields.size()).filter(i -> !fields.get(i).hidden).boxed().toList();
  }

  /** Returns the columns by which rows are stored. If there are none, they are stored by all. */
  public List<Integer> key() {
    return key;
  }

  /** Returns the index of a primary key that was added later, or 0. */
  public int primaryIndex() {
    return primaryIndex;
  }

  public List<Integer> inputs() {
    return inputs;
  }

  /** Returns the columns that carry a watermark. */
  public List<Integer> watermarks() {
    return kind == STREAM ? watermarks : frozen;
  }

  public boolean emitsOnClose() {
    return emitsOnClose;
  }

  public boolean isSystem() {
    return name.startsWith("weir_");
  }

  public long storage() {
    return storage == 0 ? id : storage;
  }

  public int enumNumber() {
    return number;
  }

  public boolean showsLateRows() {
    return (bits & SHOWS_LATE) != 0;
  }

  /** Reports whether the rows are in a tree, as opposed to a log or nowhere. */
  public boolean isStored() {
    return kind == TABLE || kind == VIEW || kind == ERRORS || kind == HISTORY || kind == CORRECTIONS;
  }

  /** Reports whether SQL gives a column a value other than NULL if a row omits it. */
  public boolean hasDefault(int column) {
    return fields.get(column).defaultValue.length > 0 || generated.containsKey(column);
  }

  /** Reports whether validators compute a column, whatever a signed row has there. */
  public boolean isComputed(int column) {
    return kind == TABLE && generated.getOrDefault(column, 0) == STORED;
  }

  /** Counts the labels that have been renamed in a column of a stream. */
  public long relabelings(int column) {
    return conversionsOf(column).stream().filter(c -> !c.label.isEmpty()).count();
  }

  private List<Conversion> conversionsOf(int column) {
    return conversions.getOrDefault(column, List.of());
  }

  private boolean isSent(int column, int at) {
    return fields.get(column).since <= at && conversionsOf(column).stream().noneMatch(c -> c.drops && c.version <= at);
  }

  private List<Conversion> conversionsSince(int column, int at) {
    return conversionsOf(column).stream().filter(c -> !c.drops && c.version > at).toList();
  }

  /** Returns the types of the columns that the rows of a schema version have. */
  public List<Type> typesAt(int at) {
    MALFORMED.require(at >= 1 && at <= version, "a row has an unknown schema version");
    List<Type> types = new ArrayList<>();
    for (int i = 0; i < fields.size(); i++) {
      if (conversions.isEmpty() ? fields.get(i).since <= at : isSent(i, at)) {
        boolean converted = conversions.containsKey(i) && !conversionsSince(i, at).isEmpty();
        types.add(converted ? conversionsSince(i, at).get(0).from : column(i).type());
      }
    }
    return types;
  }

  /** Converts a row of a schema version to the present columns. */
  public Object[] widen(int at, Object[] row) {
    if (row.length == fields.size() && conversions.isEmpty()) {
      return row;
    }
    Object[] values = new Object[fields.size()];
    for (int i = 0, next = 0; i < values.length; i++) {
      Field field = fields.get(i);
      if (isSent(i, at)) {
        values[i] = row[next++];
        List<Conversion> steps = conversionsSince(i, at);
        for (int k = 0; k < steps.size(); k++) {
          values[i] = convert(values[i], steps.get(k), k + 1 < steps.size() ? steps.get(k + 1).from : column(i).type());
        }
      } else if (field.since > at && field.fill.length > 0) {
        values[i] = Rows.decode(List.of(field.column.type()), field.fill)[0];
      }
    }
    return values;
  }

  private static Object convert(Object value, Conversion step, Type to) {
    if (value instanceof ShapedArray a) {
      return new ShapedArray((List<?>) convert(a.elements(), step, to), a.lengths(), a.lowerBounds());
    } else if (value instanceof List<?> list && to.kind() == Kind.ARRAY) {
      return list.stream().map(element -> convert(element, step, to.scalar())).toList();
    } else if (!step.label.isEmpty()) {
      return step.label.equals(value) ? step.newLabel : value;
    }
    // A stream's column can only be widened, so this is exact.
    return value instanceof Number ? Values.convert(to, value, true) : value;
  }

  /**
   * A row of a tree.
   *
   * @param values all its columns
   * @param weight the number of times that it occurs
   */
  public record Weighted(Object[] values, long weight) {}

  /** Decodes the value that a tree stores for a row. */
  public Weighted decodeEntry(byte[] entry) {
    In in = new In(entry);
    boolean versioned = kind == TABLE || kind == HISTORY || kind == CORRECTIONS;
    int at = !versioned ? version : in.peek() == 0 ? in.u8() + in.count() : 1;
    long weight = in.varint();
    return new Weighted(widen(at, Rows.decode(typesAt(at), in.rest())), weight);
  }
}
