package weir.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static weir.error.VerificationException.Reason.MALFORMED;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import weir.value.Integers;
import weir.value.Interval;
import weir.value.Kind;
import weir.value.ShapedArray;
import weir.value.Texts;
import weir.value.Type;

/**
 * The row encoding: docs/spec/rows.md#row. The decoder does not validate values, since it reads only bytes that are
 * proven to be in the state.
 */
public final class Rows {
  private static final int NARROW_DIGITS = 38;
  private static final int WIDE = 0xff;
  private static final int SHAPED = 64;

  private Rows() {}

  public static byte[] encode(List<Type> types, Object[] row) {
    Out out = new Out().bitmap(row.length, i -> row[i] == null);
    for (int i = 0; i < row.length; i++) {
      if (row[i] != null) {
        write(out, types.get(i), row[i]);
      }
    }
    return out.finish();
  }

  public static Object[] decode(List<Type> types, byte[] bytes) {
    return In.all(bytes, in -> {
      byte[] nulls = in.bitmap(types.size());
      Object[] row = new Object[types.size()];
      for (int i = 0; i < row.length; i++) {
        row[i] = Bytes.bit(nulls, i) ? null : read(in, types.get(i).kind());
      }
      return row;
    });
  }

  /** Reports whether a numeric has the encodings of docs/spec/numerics.md. */
  public static boolean isWide(Object numeric) {
    return !(numeric instanceof BigDecimal d) || d.scale() > NARROW_DIGITS || d.precision() > NARROW_DIGITS;
  }

  static void write(Out out, Type type, Object value) {
    switch (type.kind()) {
      case BOOLEAN, SMALLINT, INTEGER, BIGINT, DATE, TIME, TIMESTAMP, TIMESTAMPTZ -> out.zigzag(Integers.of(value));
      case NUMERIC -> {
        if (isWide(value)) {
          out.u8(WIDE).text(Texts.format(value));
        } else {
          out.u8(((BigDecimal) value).scale()).zigzag(((BigDecimal) value).unscaledValue());
        }
      }
      case REAL -> out.littleEndian(Float.floatToIntBits((Float) value), 4);
      case DOUBLE -> out.littleEndian(Double.doubleToLongBits((Double) value), 8);
      case UUID -> out.i64(((UUID) value).getMostSignificantBits()).i64(((UUID) value).getLeastSignificantBits());
      case INTERVAL -> {
        Interval v = (Interval) value;
        out.zigzag(v.months()).zigzag(v.days()).zigzag(v.micros());
      }
      default -> out.bytes(content(type, value));
    }
  }

  /** Returns the bytes that follow the length of a value. */
  static byte[] content(Type type, Object value) {
    if (type.kind() != Kind.ARRAY) {
      return value instanceof byte[] bytes ? bytes : Bytes.utf8((String) value);
    }
    Out out = new Out().u8(type.element().ordinal() + (value instanceof ShapedArray ? SHAPED : 0));
    if (value instanceof ShapedArray a) {
      out.varint(a.lengths().size());
      for (int i = 0; i < a.lengths().size(); i++) {
        out.varint(a.lengths().get(i)).zigzag(a.lowerBounds().get(i));
      }
    }
    List<?> elements = elements(value);
    boolean nulls = elements.stream().anyMatch(Objects::isNull);
    out.varint(2L * elements.size() + (nulls ? 1 : 0));
    if (nulls) {
      out.bitmap(elements.size(), i -> elements.get(i) == null);
    }
    elements.stream().filter(Objects::nonNull).forEach(e -> write(out, type.scalar(), e));
    return out.finish();
  }

  /** Returns the elements of an array of either class. */
  public static List<?> elements(Object array) {
    return array instanceof ShapedArray a ? a.elements() : (List<?>) array;
  }

  static Object read(In in, Kind kind) {
    return switch (kind) {
      case NULL -> null;
      case BOOLEAN, SMALLINT, INTEGER, BIGINT, DATE, TIME, TIMESTAMP, TIMESTAMPTZ ->
          Integers.toValue(kind, in.zigzag());
      case NUMERIC -> {
        int scale = in.u8();
        yield scale == WIDE ? Texts.parse(Type.of(kind), in.text()) : new BigDecimal(in.bigZigzag(), scale);
      }
      case REAL -> Float.intBitsToFloat((int) in.littleEndian(4));
      case DOUBLE -> Double.longBitsToDouble(in.littleEndian(8));
      case UUID -> new UUID(in.i64(), in.i64());
      case INTERVAL -> new Interval((int) in.zigzag(), (int) in.zigzag(), in.zigzag());
      default -> fromContent(kind, in.bytes());
    };
  }

  static Object fromContent(Kind kind, byte[] content) {
    return switch (kind) {
      case BYTEA -> content;
      case ARRAY -> In.all(content, Rows::readArray);
      case RECORD -> In.all(content, in -> in.list(() -> read(in, Kind.of(in.u8()))));
      default -> new String(content, UTF_8);
    };
  }

  private static Object readArray(In in) {
    int head = in.u8();
    List<Integer> lengths = new ArrayList<>();
    List<Integer> bounds = new ArrayList<>();
    for (int i = head >= SHAPED ? in.count() : 0; i > 0; i--) {
      lengths.add(in.count());
      bounds.add((int) in.zigzag());
    }
    int count = in.count();
    byte[] nulls = count % 2 == 1 ? in.bitmap(count / 2) : null;
    MALFORMED.require(head % SHAPED != 0, "an array has no kind");
    List<Object> elements = new ArrayList<>();
    for (int i = 0; i < count / 2; i++) {
      elements.add(Bytes.bit(nulls, i) ? null : read(in, Kind.of(head % SHAPED)));
    }
    return lengths.isEmpty() ? elements : new ShapedArray(elements, lengths, bounds);
  }
}
