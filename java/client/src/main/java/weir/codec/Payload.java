package weir.codec;

import static weir.error.VerificationException.Reason.MALFORMED;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import weir.value.Integers;
import weir.value.Interval;
import weir.value.Kind;
import weir.value.Type;

/**
 * Rows in columnar form: docs/spec/payload.md.
 *
 * @param rows the rows
 * @param ops the operation of each row of a table, or null for a stream
 */
public record Payload(List<Object[]> rows, byte[] ops) {
  private static final int MAX_ROWS = 1 << 20;
  private static final int INTEGERS = 1;
  private static final int BITS = 2;
  private static final int NUMERICS = 3;
  private static final int FLOATS = 4;
  private static final int STRINGS = 5;
  private static final int UUIDS = 6;
  private static final int INTERVALS = 7;
  private static final int OPS = 8;
  private static final int DELTAS = 9;

  private static int codec(Kind kind, int format) {
    return switch (kind) {
      case SMALLINT, INTEGER, BIGINT, DATE, TIME -> INTEGERS;
      case TIMESTAMP, TIMESTAMPTZ -> format == 1 ? INTEGERS : DELTAS;
      case BOOLEAN -> BITS;
      case NUMERIC -> NUMERICS;
      case REAL, DOUBLE -> FLOATS;
      case UUID -> UUIDS;
      case INTERVAL -> INTERVALS;
      default -> STRINGS;
    };
  }

  public byte[] encode(List<Type> types, int format) {
    Out out = new Out().u8(2 * format - (ops == null ? 1 : 0)).varint(rows.size());
    if (ops != null) {
      out.u8(OPS).bitmap(2 * rows.size(), i -> (ops[i / 2] >> i % 2 & 1) != 0);
    }
    out.varint(types.size());
    for (int i = 0; i < types.size(); i++) {
      int at = i;
      List<Object> values = new ArrayList<>(rows.size());
      for (Object[] row : rows) {
        if (row[at] != null) {
          values.add(row[at]);
        }
      }
      int codec = codec(types.get(at).kind(), format);
      Out column = new Out().u8(codec).bool(values.size() < rows.size());
      if (values.size() < rows.size()) {
        column.bitmap(rows.size(), row -> rows.get(row)[at] == null);
      }
      if (!values.isEmpty()) {
        writeValues(column, codec, types.get(at), values);
      }
      if (format == 1) {
        out.raw(column.finish());
      } else {
        out.bytes(column.finish());
      }
    }
    return out.finish();
  }

  private static void writeValues(Out out, int codec, Type type, List<Object> values) {
    switch (codec) {
      case INTEGERS -> writeFrame(out, longs(values, Integers::of));
      case DELTAS -> {
        long[] times = longs(values, Integers::of);
        long[] deltas = new long[times.length - 1];
        Arrays.setAll(deltas, i -> times[i + 1] - times[i]);
        writeFrame(out.zigzag(times[0]), deltas);
      }
      case BITS -> out.bitmap(values.size(), i -> (Boolean) values.get(i));
      case NUMERICS -> writeNumerics(out, type, values);
      case INTERVALS -> {
        writeFrame(out, longs(values, v -> ((Interval) v).months()));
        writeFrame(out, longs(values, v -> ((Interval) v).days()));
        writeFrame(out, longs(values, v -> ((Interval) v).micros()));
      }
      case STRINGS -> {
        Out contents = new Out();
        writeFrame(out, longs(values, v -> {
          byte[] content = Rows.content(type, v);
          contents.raw(content);
          return content.length;
        }));
        out.raw(contents.finish());
      }
      default -> values.forEach(v -> Rows.write(out, type, v));
    }
  }

  private static <T> long[] longs(List<T> values, ToLongFunction<T> number) {
    long[] numbers = new long[values.size()];
    for (int i = 0; i < numbers.length; i++) {
      numbers[i] = number.applyAsLong(values.get(i));
    }
    return numbers;
  }

  /** Writes numbers in frame-of-reference encoding. Distances are unsigned. */
  private static void writeFrame(Out out, long[] numbers) {
    if (numbers.length == 0) {
      return;
    }
    long least = Long.MAX_VALUE;
    long greatest = Long.MIN_VALUE;
    for (long n : numbers) {
      least = Math.min(least, n);
      greatest = Math.max(greatest, n);
    }
    long span = greatest - least;
    int width = span >>> 8 == 0 ? 1 : span >>> 16 == 0 ? 2 : span >>> 32 == 0 ? 4 : 8;
    out.zigzag(least).u8(width);
    for (long n : numbers) {
      out.littleEndian(n - least, width);
    }
  }

  private static void writeNumerics(Out out, Type type, List<Object> values) {
    byte[] scales = new byte[values.size()];
    long[] coefficients = new long[values.size()];
    boolean mixed = false;
    boolean large = false;
    for (int i = 0; i < scales.length; i++) {
      if (Rows.isWide(values.get(i))) {
        out.u8(2);
        values.forEach(v -> Rows.write(out, type, v));
        return;
      }
      BigDecimal d = (BigDecimal) values.get(i);
      scales[i] = (byte) d.scale();
      coefficients[i] = d.scaleByPowerOfTen(d.scale()).longValue();
      mixed |= scales[i] != scales[0];
      large |= d.precision() > 18 && d.unscaledValue().bitLength() >= 64;
    }
    out.bool(mixed).raw(mixed ? scales : Bytes.head(scales, 1)).bool(large);
    if (large) {
      values.stream().map(v -> ((BigDecimal) v).unscaledValue())
          .forEach(c -> out.littleEndian(c.longValue(), 8).littleEndian(c.shiftRight(64).longValue(), 8));
    } else {
      writeFrame(out, coefficients);
    }
  }

  /** Decodes a payload of either format, which may be compressed. */
  public static Payload decode(List<Type> types, byte[] transmitted) {
    return In.all(Zstd.isFrame(transmitted) ? Zstd.decompress(transmitted) : transmitted, in -> {
      int first = in.u8();
      int count = in.count();
      MALFORMED.require(first >= 1 && first <= 4 && count <= MAX_ROWS, "a payload is invalid");
      byte[] ops = first % 2 == 0 ? readOps(in, count) : null;
      MALFORMED.require(in.count() == types.size(), "a payload has other columns than its relation");
      Object[][] rows = new Object[count][types.size()];
      for (int i = 0; i < types.size(); i++) {
        In column = first <= 2 ? in : new In(in.bytes());
        Kind kind = types.get(i).kind();
        int codec = column.u8();
        MALFORMED.require(codec == codec(kind, (first + 1) / 2), "a column has the codec of another type");
        byte[] nulls = column.bool() ? column.bitmap(count) : null;
        int[] present = IntStream.range(0, count).filter(row -> !Bytes.bit(nulls, row)).toArray();
        Object[] values = present.length == 0 ? null : readValues(column, codec, kind, present.length);
        for (int k = 0; k < present.length; k++) {
          rows[present[k]][i] = values[k];
        }
      }
      return new Payload(Arrays.asList(rows), ops);
    });
  }

  private static byte[] readOps(In in, int count) {
    MALFORMED.require(in.u8() == OPS, "a payload is invalid");
    byte[] bits = in.bitmap(2 * count);
    byte[] ops = new byte[count];
    for (int i = 0; i < count; i++) {
      ops[i] = (byte) (bits[i / 4] >> 2 * (i % 4) & 3);
    }
    return ops;
  }

  private static Object[] readValues(In in, int codec, Kind kind, int n) {
    Object[] values = new Object[n];
    switch (codec) {
      case INTEGERS -> {
        long[] numbers = readFrame(in, n);
        Arrays.setAll(values, i -> Integers.toValue(kind, numbers[i]));
      }
      case DELTAS -> {
        long time = in.zigzag();
        long[] deltas = readFrame(in, n - 1);
        for (int i = 0; i < n; i++) {
          time += i == 0 ? 0 : deltas[i - 1];
          values[i] = Integers.toValue(kind, time);
        }
      }
      case BITS -> {
        byte[] bits = in.bitmap(n);
        Arrays.setAll(values, i -> Bytes.bit(bits, i));
      }
      case NUMERICS -> readNumerics(in, values);
      case INTERVALS -> {
        long[][] parts = {readFrame(in, n), readFrame(in, n), readFrame(in, n)};
        Arrays.setAll(values, i -> new Interval((int) parts[0][i], (int) parts[1][i], parts[2][i]));
      }
      case STRINGS -> {
        long[] lengths = readFrame(in, n);
        Arrays.setAll(values, i -> Rows.fromContent(kind, in.take((int) lengths[i])));
      }
      default -> Arrays.setAll(values, i -> Rows.read(in, kind));
    }
    return values;
  }

  private static long[] readFrame(In in, int n) {
    long[] numbers = new long[n];
    if (n > 0) {
      long least = in.zigzag();
      int width = in.u8();
      Arrays.setAll(numbers, i -> least + in.littleEndian(width));
    }
    return numbers;
  }

  private static void readNumerics(In in, Object[] values) {
    int form = in.u8();
    if (form == 2) {
      Arrays.setAll(values, i -> Rows.read(in, Kind.NUMERIC));
      return;
    }
    byte[] scales = in.take(form == 0 ? 1 : values.length);
    long[] small = in.bool() ? null : readFrame(in, values.length);
    for (int i = 0; i < values.length; i++) {
      int scale = scales[i % scales.length];
      if (small != null) {
        values[i] = BigDecimal.valueOf(small[i], scale);
      } else {
        long low = in.littleEndian(8);
        values[i] = new BigDecimal(new BigInteger(new Out().i64(in.littleEndian(8)).i64(low).finish()), scale);
      }
    }
  }
}
