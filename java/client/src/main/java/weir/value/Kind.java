package weir.value;

import weir.error.UnsupportedException;

/** The kinds of type. Their ordinals are the numbers of docs/spec/rows.md. SQL's NULL is null. */
public enum Kind {
  /** The kind of a NULL field of a record. */
  NULL("unknown"),
  /** {@link Boolean}. */
  BOOLEAN("boolean"),
  /** {@link Short}. */
  SMALLINT("smallint"),
  /** {@link Integer}. */
  INTEGER("integer"),
  /** {@link Long}. */
  BIGINT("bigint"),
  /** {@link java.math.BigDecimal}. NaN and the infinities are {@link Double}. */
  NUMERIC("numeric"),
  /** {@link Float}. */
  REAL("real"),
  /** {@link Double}. */
  DOUBLE("double precision"),
  /** {@link String}, also for varchar, char, json, enums, inet and the other types that are stored as text. */
  TEXT("text"),
  /** {@code byte[]}. */
  BYTEA("bytea"),
  /** {@link java.time.LocalDate}, whose MIN and MAX are the infinities. */
  DATE("date"),
  /** {@link java.time.LocalTime}, whose MAX is 24:00. */
  TIME("time without time zone"),
  /** {@link java.time.LocalDateTime}, whose MIN and MAX are the infinities. */
  TIMESTAMP("timestamp without time zone"),
  /** {@link java.time.Instant}, whose MIN and MAX are the infinities. */
  TIMESTAMPTZ("timestamp with time zone"),
  /** {@link Interval}. */
  INTERVAL("interval"),
  /** {@link java.util.UUID}. */
  UUID("uuid"),
  /** {@link String}. */
  JSONB("jsonb"),
  /** {@link java.util.List}, or {@link ShapedArray} unless it has one dimension that starts at 1. */
  ARRAY("array"),
  /** A {@link java.util.List} of the fields. */
  RECORD("record"),
  /** This and all other ranges and multiranges are a {@link String}, as Weir prints them in UTC. */
  INT4RANGE("int4range"),
  INT8RANGE("int8range"),
  NUMRANGE("numrange"),
  DATERANGE("daterange"),
  TSRANGE("tsrange"),
  TSTZRANGE("tstzrange"),
  INT4MULTIRANGE("int4multirange"),
  INT8MULTIRANGE("int8multirange"),
  NUMMULTIRANGE("nummultirange"),
  DATEMULTIRANGE("datemultirange"),
  TSMULTIRANGE("tsmultirange"),
  TSTZMULTIRANGE("tstzmultirange");

  private static final Kind[] ALL = values();

  private final String sql;

  Kind(String sql) {
    this.sql = sql;
  }

  /** Returns the kind with a number. */
  public static Kind of(int number) {
    if (number >= ALL.length) {
      throw UnsupportedException.unknown("the kind of type", number);
    }
    return ALL[number];
  }

  /** Reports whether this is a range or a multirange. */
  public boolean isRange() {
    return compareTo(INT4RANGE) >= 0;
  }

  @Override
  public String toString() {
    return sql;
  }
}
