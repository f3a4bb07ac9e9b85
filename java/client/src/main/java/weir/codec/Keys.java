package weir.codec;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import weir.value.Integers;
import weir.value.Interval;
import weir.value.Json;
import weir.value.ShapedArray;
import weir.value.Type;

/** The order-preserving key encoding: docs/spec/rows.md#key. It has neither records nor ranges. */
public final class Keys {
  public static final int PREFIX = 0x10;
  public static final int NOT_NULL = 0x20;
  public static final int NULL_LAST = 0xf0;

  private Keys() {}

  public static byte[] encode(List<Type> types, Object... values) {
    Out out = new Out().u8(PREFIX);
    for (int i = 0; i < values.length; i++) {
      out.raw(column(types.get(i), values[i]));
    }
    return out.finish();
  }

  public static byte[] column(Type type, Object value) {
    if (value == null) {
      return Bytes.of(NULL_LAST);
    }
    Out out = new Out().u8(NOT_NULL);
    switch (type.kind()) {
      case BOOLEAN -> out.bool((Boolean) value);
      case SMALLINT -> out.u16((int) Integers.of(value) ^ 0x8000);
      case INTEGER, DATE -> out.u32((int) Integers.of(value) ^ Integer.MIN_VALUE);
      case BIGINT, TIME, TIMESTAMP, TIMESTAMPTZ -> out.i64(Integers.of(value) ^ Long.MIN_VALUE);
      case REAL -> {
        int bits = Float.floatToIntBits((Float) value + 0f); // adding 0 turns -0 into 0
        out.u32(bits < 0 ? ~bits : bits ^ Integer.MIN_VALUE);
      }
      case DOUBLE -> {
        long bits = Double.doubleToLongBits((Double) value + 0d);
        out.i64(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE);
      }
      case NUMERIC -> out.raw(value instanceof Double d ? Bytes.of(d.isNaN() ? 0xe1 : d > 0 ? 0xe0 : 0x10)
          : numeric((BigDecimal) value));
      case UUID -> out.i64(((UUID) value).getMostSignificantBits()).i64(((UUID) value).getLeastSignificantBits());
      case INTERVAL -> {
        Interval v = (Interval) value;
        BigInteger span = BigInteger.valueOf(30L * v.months() + v.days())
            .multiply(BigInteger.valueOf(86_400_000_000L)).add(BigInteger.valueOf(v.micros()));
        out.i64(span.shiftRight(64).longValue() ^ Long.MIN_VALUE).i64(span.longValue());
      }
      case JSONB -> {
        if (value.equals("[]")) {
          out.u8(1);
        } else {
          json(out, Json.parse((String) value, false));
        }
      }
      case ARRAY -> array(out, type.scalar(), value);
      default -> escaped(out, Rows.content(type, value));
    }
    return out.finish();
  }

  private static void escaped(Out out, byte[] bytes) {
    for (byte b : bytes) {
      out.u8(b);
      if (b == 0) {
        out.u8(0xff);
      }
    }
    out.u8(0).u8(1);
  }

  private static void array(Out out, Type element, Object array) {
    Rows.elements(array).forEach(e -> out.raw(column(element, e)));
    if (array instanceof ShapedArray a) {
      out.u8(2).u8(a.lengths().size());
      a.lengths().forEach(out::u32);
      a.lowerBounds().forEach(bound -> out.u32(bound ^ Integer.MIN_VALUE));
    } else {
      out.u8(1);
    }
  }

  private static byte[] numeric(BigDecimal d) {
    if (d.signum() == 0) {
      return Bytes.of(0x80);
    }
    int exponent = d.precision() - d.scale();
    int first = exponent > 38 ? 0xcd : exponent < -37 ? 0x81 : 0xa6 + exponent;
    Out rest = new Out();
    if (exponent < -37) {
      rest.u8(1);
    }
    if (exponent > 38 || exponent < -37) {
      rest.u16(exponent + (1 << 14));
    }
    String digits = d.stripTrailingZeros().unscaledValue().abs() + "0";
    for (int i = 0; i + 1 < digits.length(); i += 2) {
      rest.u8(Integer.parseInt(digits, i, i + 2, 10) + 1);
    }
    byte[] bytes = rest.u8(0).finish();
    return d.signum() > 0 ? Bytes.concat(Bytes.of(first), bytes)
        : Bytes.concat(Bytes.of(0x100 - first), Bytes.complement(bytes));
  }

  private static void json(Out out, Object value) {
    if (value instanceof String text) {
      escaped(out.u8(3), Bytes.utf8(text));
    } else if (value instanceof BigDecimal d) {
      out.u8(4).raw(numeric(d));
    } else if (value instanceof List<?> list) {
      out.u8(7).u32(list.size());
      list.forEach(element -> json(out, element));
    } else if (value instanceof Map<?, ?> members) {
      out.u8(8).u32(members.size());
      members.forEach((name, member) -> {
        escaped(out, Bytes.utf8((String) name));
        json(out, member);
      });
    } else {
      out.u8(value == null ? 2 : (Boolean) value ? 6 : 5);
    }
  }
}
