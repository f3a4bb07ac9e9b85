package weir.flink;

import java.io.Serializable;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.types.RowKind;
import weir.error.DataException;
import weir.value.Column;
import weir.value.Kind;
import weir.value.Row;
import weir.value.Texts;
import weir.value.Type;

/** Converts between Weir's values and those of Flink's tables. It must never round unasked. */
final class Columns implements Serializable {
  private static final long serialVersionUID = 1;
  private static final Set<Kind> EXACT = Set.of(Kind.SMALLINT, Kind.INTEGER, Kind.BIGINT, Kind.NUMERIC);
  /** The scale of a numeric without one, as in Flink's JDBC catalogs. */
  private static final int DEFAULT_SCALE = 18;

  private final RowType row;
  private final boolean round;
  private final RowData.FieldGetter[] getters;

  Columns(RowType row, boolean round) {
    this.row = row;
    this.round = round;
    getters = IntStream.range(0, row.getFieldCount())
        .mapToObj(i -> RowData.createFieldGetter(row.getTypeAt(i).copy(true), i))
        .toArray(RowData.FieldGetter[]::new);
  }

  /** Returns the type that a column has in the catalog. */
  static DataType typeOf(Type type) {
    int digits = type.modifier() == 0 ? 6 : type.modifier() - 1;
    return switch (type.kind()) {
      case BOOLEAN -> DataTypes.BOOLEAN();
      case SMALLINT -> DataTypes.SMALLINT();
      case INTEGER -> DataTypes.INT();
      case BIGINT -> DataTypes.BIGINT();
      case NUMERIC -> type.modifier() == 0 ? DataTypes.DECIMAL(DecimalType.MAX_PRECISION, DEFAULT_SCALE)
          : type.modifier() <= DecimalType.MAX_PRECISION && type.scale() >= 0 && type.scale() <= type.modifier()
          ? DataTypes.DECIMAL(type.modifier(), type.scale()) : DataTypes.STRING();
      case REAL -> DataTypes.FLOAT();
      case DOUBLE -> DataTypes.DOUBLE();
      case BYTEA -> DataTypes.BYTES();
      case DATE -> DataTypes.DATE();
      case TIME -> DataTypes.TIME(3);
      case TIMESTAMP -> DataTypes.TIMESTAMP(digits);
      case TIMESTAMPTZ -> DataTypes.TIMESTAMP_LTZ(digits);
      case ARRAY -> DataTypes.ARRAY(typeOf(type.scalar()));
      default -> DataTypes.STRING();
    };
  }

  /** Checks that each of Flink's columns exists in Weir, with a type that can have its values. */
  void check(String relation, List<Column> columns) {
    for (RowType.RowField field : row.getFields()) {
      Column column = columns.stream().filter(c -> c.name().equals(field.getName())).findFirst()
          .orElseThrow(() -> new DataException("42703", relation + " has no column \"" + field.getName() + "\"",
              "Its columns are " + columns.stream().map(Column::name).toList() + "."));
      if (!fits(field.getType(), column.type())) {
        throw new DataException("42804", "column \"" + column.name() + "\" is " + field.getType() + " in Flink, but "
            + column.type() + " in Weir", "Declare it as " + typeOf(column.type()) + " or STRING.");
      }
    }
  }

  private static boolean fits(LogicalType flink, Type weir) {
    return switch (flink.getTypeRoot()) {
      case CHAR, VARCHAR -> true;
      case TINYINT, SMALLINT, INTEGER, BIGINT, DECIMAL -> EXACT.contains(weir.kind());
      case BINARY -> weir.kind() == Kind.BYTEA;
      case ARRAY -> weir.kind() == Kind.ARRAY && fits(((ArrayType) flink).getElementType(), weir.scalar());
      default -> flink.getTypeRoot() == typeOf(weir).getLogicalType().getTypeRoot();
    };
  }

  Object[] toWeir(RowData data) {
    Object[] values = new Object[getters.length];
    Arrays.setAll(values, i -> toWeir(row.getTypeAt(i), getters[i].getFieldOrNull(data)));
    return values;
  }

  private static Object toWeir(LogicalType type, Object value) {
    return value == null ? null : switch (type.getTypeRoot()) {
      case CHAR, VARCHAR -> value.toString();
      case DECIMAL -> ((DecimalData) value).toBigDecimal();
      case DATE -> LocalDate.ofEpochDay((Integer) value);
      case TIME_WITHOUT_TIME_ZONE -> LocalTime.ofNanoOfDay((Integer) value * 1_000_000L);
      case TIMESTAMP_WITHOUT_TIME_ZONE -> ((TimestampData) value).toLocalDateTime();
      case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> ((TimestampData) value).toInstant();
      case ARRAY -> {
        LogicalType element = ((ArrayType) type).getElementType();
        ArrayData.ElementGetter getter = ArrayData.createElementGetter(element.copy(true));
        yield IntStream.range(0, ((ArrayData) value).size())
            .mapToObj(i -> toWeir(element, getter.getElementOrNull((ArrayData) value, i))).toList();
      }
      default -> value;
    };
  }

  RowData toFlink(RowKind kind, Row values) {
    GenericRowData data = new GenericRowData(kind, getters.length);
    for (int i = 0; i < getters.length; i++) {
      try {
        data.setField(i, toFlink(row.getTypeAt(i), values.get(i)));
      } catch (ArithmeticException | ClassCastException e) {
        throw new DataException("22003", "a value of column \"" + row.getFieldNames().get(i) + "\" does not fit into "
            + row.getTypeAt(i), "Declare the column as a nullable STRING, round it in a view, or set the option round.")
            .because(e);
      }
    }
    return data;
  }

  /** Throws ArithmeticException or ClassCastException unless the type has the value. */
  private Object toFlink(LogicalType type, Object value) {
    if (value == null) {
      return exactIf(type.isNullable(), null);
    }
    return switch (type.getTypeRoot()) {
      case CHAR, VARCHAR -> StringData.fromString(Texts.format(value));
      case TINYINT -> decimal(value, 0).byteValueExact();
      case SMALLINT -> decimal(value, 0).shortValueExact();
      case INTEGER -> value instanceof Integer ? value : decimal(value, 0).intValueExact();
      case BIGINT -> value instanceof Long ? value : decimal(value, 0).longValueExact();
      case DECIMAL -> {
        DecimalType d = (DecimalType) type;
        DecimalData data = DecimalData.fromBigDecimal(decimal(value, d.getScale()), d.getPrecision(), d.getScale());
        yield exactIf(data != null, data);
      }
      case DATE -> Math.toIntExact(((LocalDate) value).toEpochDay());
      case TIME_WITHOUT_TIME_ZONE -> {
        long nanos = ((LocalTime) value).toNanoOfDay();
        yield exactIf(round || nanos % 1_000_000 == 0, (int) (nanos / 1_000_000));
      }
      case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE -> {
        // Truncation, as by Flink's CAST, keeps a row in its window.
        Instant time = instant(value);
        int unit = (int) Math.pow(10, 9 - LogicalTypeChecks.getPrecision(type));
        exactIf(round || time.getNano() % unit == 0, time);
        time = time.minusNanos(time.getNano() % unit);
        yield TimestampData.fromEpochMillis(time.toEpochMilli(), time.getNano() % 1_000_000);
      }
      case ARRAY -> new GenericArrayData(
          ((List<?>) value).stream().map(e -> toFlink(((ArrayType) type).getElementType(), e)).toArray());
      default -> value;
    };
  }

  static Instant instant(Object timestamp) {
    return timestamp instanceof LocalDateTime t ? t.toInstant(ZoneOffset.UTC) : (Instant) timestamp;
  }

  private BigDecimal decimal(Object value, int scale) {
    BigDecimal number = value instanceof BigDecimal || value instanceof Double ? (BigDecimal) value // NaN is a Double
        : BigDecimal.valueOf(((Number) value).longValue());
    return number.setScale(scale, round ? RoundingMode.HALF_UP : RoundingMode.UNNECESSARY);
  }

  private static Object exactIf(boolean exact, Object value) {
    if (!exact) {
      throw new ArithmeticException();
    }
    return value;
  }
}
