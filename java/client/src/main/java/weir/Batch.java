package weir;

import java.util.List;
import weir.codec.In;
import weir.codec.Out;
import weir.codec.Payload;
import weir.error.UnsupportedException;
import weir.value.Column;
import weir.value.Kind;
import weir.value.Type;

/** Encoded rows, which are neither numbered nor signed yet. An {@link Encoder} makes them. */
public final class Batch {
  private static final int FORMAT = 1;

  final int relation;
  final int version;
  final List<Column> columns;
  /** The positions of the columns that the program has supplied. */
  final List<Integer> supplied;
  final int rows;
  /** The least event time in microseconds, or Long.MAX_VALUE. */
  final long earliest;
  final byte[] payload;

  Batch(int relation, int version, List<Column> columns, List<Integer> supplied, int rows, long earliest,
      byte[] payload) {
    this.relation = relation;
    this.version = version;
    this.columns = columns;
    this.supplied = supplied;
    this.rows = rows;
    this.earliest = earliest;
    this.payload = payload;
  }

  /** Returns the number of rows. */
  public int rows() {
    return rows;
  }

  /** Returns the size of the rows as they are transmitted. */
  public int bytes() {
    return payload.length;
  }

  /** Returns this batch with upserts in place of its insertions into a table. */
  public Batch asUpserts() {
    List<Type> types = columns.stream().map(Column::type).toList();
    Payload changes = Payload.decode(types, payload);
    boolean changed = false;
    for (int i = 0; i < rows && changes.ops() != null; i++) {
      if (changes.ops()[i] == Encoder.Op.INSERT.ordinal() + 1) {
        changes.ops()[i] = (byte) (Encoder.Op.UPSERT.ordinal() + 1);
        changed = true;
      }
    }
    return !changed ? this
        : new Batch(relation, version, columns, supplied, rows, earliest, Encoder.pack(changes, types));
  }

  /** Returns bytes that can be stored. Later releases can read them. */
  public byte[] serialize() {
    Out out = new Out().u8(FORMAT).u32(relation).u32(version);
    out.list(columns, c -> out.text(c.name()).u8(c.type().kind().ordinal()).u8(c.type().scalar().kind().ordinal())
        .u32(c.type().modifier()).u32(c.type().scale()));
    return out.list(supplied, i -> out.varint(i)).u32(rows).i64(earliest).blob(payload).finish();
  }

  /** Is the inverse of {@link #serialize}. */
  public static Batch deserialize(byte[] bytes) {
    return In.all(bytes, in -> {
      int format = in.u8();
      if (format != FORMAT) {
        throw UnsupportedException.unknown("the format of a batch", format);
      }
      return new Batch(in.u32(), in.u32(), in.list(() -> {
        String name = in.text();
        Kind kind = Kind.of(in.u8());
        Kind scalar = Kind.of(in.u8());
        return new Column(name, new Type(kind, kind == Kind.ARRAY ? scalar : null, in.u32(), in.u32()), false);
      }), in.list(in::count), in.u32(), in.i64(), in.blob());
    });
  }
}
