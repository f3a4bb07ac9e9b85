package weir.value;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import weir.error.DataException;
import weir.error.UnsupportedException;

/** Converts a program's objects to the values that a column stores. */
public final class Values {
  /** The most digits of a numeric on each side of the point. */
  public static final int MAX_NUMERIC_DIGITS = 4000;

  /** PostgreSQL rounds times away from the start of 2000, here in microseconds since 1970. */
  private static final long POSTGRES_EPOCH = 946_684_800_000_000L;

  /** Times that are less far from 1970 are in range. */
  private static final long SAFE_SECONDS = 1L << 37;

  private static final String ROUND = "Round it, widen the column, or ask for rounding with the option round.";
  private static final Pattern NONZERO_DECIMAL = Pattern.compile("[-+]?(?=[.0]*[1-9])\\d*\\.?\\d*([eE][-+]?\\d+)?");

  private Values() {}

  /**
   * Returns the value of a type that equals the input, in the class that {@link Kind} lists. A string is parsed in
   * PostgreSQL's output format.
   *
   * @throws DataException if the type has no such value
   */
  public static Object convert(Type type, Object input) {
    return convert(type, input, false);
  }

  /** Is like {@link #convert(Type, Object)}, but can round fractions to the digits of the type, as SQL does. */
  public static Object convert(Type type, Object input, boolean round) {
    if (input == null || isStoredAsItIs(type, input)) {
      return input;
    }
    if (type.kind() == Kind.TEXT && input instanceof String text) {
      return text(type, text);
    }
    Object in = input instanceof String text ? parse(type, text) : input;
    Object value;
    try {
      value = convertOrNull(type, in, round);
    } catch (ArithmeticException e) {
      throw new DataException("22003", "the value does not fit into " + type, ROUND);
    }
    if (value == null) {
      throw new DataException("42804", "a " + in.getClass().getSimpleName() + " cannot be stored as " + type,
          "The documentation of weir.value.Kind lists the class of each type.");
    }
    return value;
  }

  /** Keeps all digits of a float, so that it is known whether it fits. */
  private static Object parse(Type type, String text) {
    Kind kind = type.scalar().kind();
    if (kind != Kind.REAL && kind != Kind.DOUBLE) {
      return Texts.parse(type, text);
    } else if (type.kind() == Kind.ARRAY) {
      return Texts.parse(new Type(Kind.ARRAY, Kind.TEXT, 0, 0), text);
    }
    return Texts.parse(NONZERO_DECIMAL.matcher(text.strip()).matches() ? Type.of(Kind.NUMERIC) : type, text);
  }

  /** Recognises the most common inputs that need no conversion. */
  private static boolean isStoredAsItIs(Type type, Object in) {
    return switch (type.kind()) {
      case INTEGER -> in instanceof Integer;
      case BIGINT -> in instanceof Long;
      case DOUBLE -> in instanceof Double;
      case NUMERIC -> in instanceof BigDecimal d && d.scale() == type.scale() && d.scale() >= 0
          && d.precision() <= type.modifier();
      case TIMESTAMPTZ -> in instanceof Instant t && type.modifier() == 0 && t.getNano() % 1000 == 0
          && Math.abs(t.getEpochSecond()) < SAFE_SECONDS;
      default -> false;
    };
  }

  private static Object convertOrNull(Type type, Object in, boolean round) {
    return switch (type.kind()) {
      case BOOLEAN -> as(Boolean.class, in);
      case SMALLINT, INTEGER, BIGINT -> integer(type.kind(), round ? rounded(in, 0) : in);
      case NUMERIC -> in instanceof Double d && !Double.isFinite(d) ? special(type, d)
          : numeric(type, decimal(round && type.modifier() > 0 ? rounded(in, type.scale()) : in));
      case REAL -> in instanceof Number n ? checkFloat(n, n.floatValue(), round) : null;
      case DOUBLE -> in instanceof Number n ? checkFloat(n, n.doubleValue(), round) : null;
      case BYTEA -> in instanceof byte[] bytes ? bytes.clone() : null; // the caller may reuse its buffer
      case DATE -> time(type, as(LocalDate.class, in), round);
      case TIME -> time(type, as(LocalTime.class, in), round);
      case TIMESTAMP -> time(type, as(LocalDateTime.class, in), round);
      case TIMESTAMPTZ -> time(type, in instanceof OffsetDateTime t ? t.toInstant()
          : in instanceof ZonedDateTime t ? t.toInstant() : as(Instant.class, in), round);
      case INTERVAL -> interval(type, in, round);
      case UUID -> as(UUID.class, in);
      case JSONB -> in instanceof String text ? Json.normalize(text) : null;
      case ARRAY -> array(type.scalar(), in, round);
      case RECORD -> throw new UnsupportedException("signed rows cannot have composite values", "Use execute.");
      default -> in instanceof CharSequence || in instanceof Character ? text(type, in.toString()) : null;
    };
  }

  private static Object as(Class<?> type, Object in) {
    return type.isInstance(in) ? in : null;
  }

  private static boolean isInteger(Object in) {
    return in instanceof Long || in instanceof Integer || in instanceof Short || in instanceof Byte;
  }

  private static BigDecimal decimal(Object in) {
    return isInteger(in) ? BigDecimal.valueOf(((Number) in).longValue())
        : in instanceof BigInteger n ? new BigDecimal(n) : (BigDecimal) as(BigDecimal.class, in);
  }

  private static Object integer(Kind kind, Object in) {
    if (!isInteger(in) && decimal(in) == null) {
      return null;
    }
    long n = isInteger(in) ? ((Number) in).longValue() : decimal(in).longValueExact();
    Object value = Integers.toValue(kind, n);
    if (((Number) value).longValue() != n) {
      throw new ArithmeticException();
    }
    return value;
  }

  /** Rounds an exact number half away from zero, and returns anything else as it is. */
  private static Object rounded(Object in, int scale) {
    BigDecimal d = numeric(Type.of(Kind.NUMERIC), decimal(in));
    return d == null ? in : d.setScale(scale, RoundingMode.HALF_UP);
  }

  /** Returns the nearest float of a number, if that prints as all the digits of the number, or rounding is wanted. */
  private static Number checkFloat(Number in, Number nearest, boolean round) {
    boolean binary = in instanceof Double || in instanceof Float;
    if (binary && Double.compare(in.doubleValue(), nearest.doubleValue()) == 0) {
      return nearest;
    }
    BigDecimal given = binary ? new BigDecimal(in.toString()) : decimal(in);
    if (given == null) {
      return null;
    } else if (Double.isInfinite(nearest.doubleValue()) || nearest.doubleValue() == 0 && given.signum() != 0) {
      throw new ArithmeticException();
    }
    MathContext digits = new MathContext(given.stripTrailingZeros().precision());
    if (!round && new BigDecimal(nearest.doubleValue()).round(digits).compareTo(given) != 0
        && new BigDecimal(nearest.toString()).compareTo(given) != 0) {
      throw new ArithmeticException();
    }
    return nearest;
  }

  private static Double special(Type type, Double d) {
    if (type.modifier() > 0 && d.isInfinite()) {
      throw new ArithmeticException();
    }
    return d;
  }

  /** Applies the modifier of a numeric, which may be null. */
  static BigDecimal numeric(Type type, BigDecimal d) {
    if (d == null) {
      return null;
    }
    // The limits come first, since rescaling 1e999999999 would take all memory.
    long whole = d.signum() == 0 ? Integer.MIN_VALUE : (long) d.precision() - d.scale();
    if (whole > MAX_NUMERIC_DIGITS || d.scale() > MAX_NUMERIC_DIGITS) {
      throw new DataException("22003", "a numeric has at most " + MAX_NUMERIC_DIGITS + " digits on each side", "");
    }
    if (type.modifier() > 0 && whole > type.modifier() - type.scale()) {
      throw new ArithmeticException();
    }
    BigDecimal fitted = type.modifier() > 0 ? d.setScale(type.scale()) : d;
    return fitted.scale() < 0 ? fitted.setScale(0) : fitted;
  }

  private static Object time(Type type, Object in, boolean round) {
    if (in == null) {
      return null;
    }
    long n = Integers.of(in);
    long origin = type.kind() == Kind.TIME ? 0 : POSTGRES_EPOCH;
    Instant instant = Integers.instant(n);
    boolean keep = type.modifier() == 0 || instant.equals(Instant.MIN) || instant.equals(Instant.MAX);
    Object value = Integers.toValue(type.kind(), keep ? n : origin + round(type, n - origin));
    checkDigits(round || value.equals(in));
    return value;
  }

  private static void checkDigits(boolean fits) {
    if (!fits) {
      throw new DataException("22008", "the value has more digits of a second than the column", ROUND);
    }
  }

  /** Rounds microseconds to the digits of a time type, half away from zero. */
  private static long round(Type type, long micros) {
    long unit = type.modifier() == 0 ? 1 : (long) Math.pow(10, Math.max(0, 7 - type.modifier()));
    return (micros + Long.signum(micros) * (unit / 2)) / unit * unit;
  }

  private static Interval interval(Type type, Object in, boolean round) {
    if (in instanceof Period p) {
      return new Interval(Math.toIntExact(p.toTotalMonths()), p.getDays(), 0);
    } else if (in instanceof Duration d) {
      long micros = Math.addExact(Math.multiplyExact(d.getSeconds(), 1_000_000), (d.getNano() + 500) / 1000);
      checkDigits(round || d.getNano() % 1000 == 0);
      return interval(type, new Interval(0, 0, micros), round);
    } else if (in instanceof Interval v) {
      checkDigits(round || round(type, v.micros()) == v.micros());
      return new Interval(v.months(), v.days(), round(type, v.micros()));
    }
    return null;
  }

  private static Object array(Type element, Object in, boolean round) {
    if (in instanceof ShapedArray a) {
      return new ShapedArray((List<?>) array(element, a.elements(), round), a.lengths(), a.lowerBounds());
    }
    List<Object> values = new ArrayList<>();
    if (in instanceof List<?> list) {
      list.forEach(e -> values.add(convert(element, e, round)));
    } else if (in.getClass().isArray() && !(in instanceof byte[])) {
      for (int i = 0; i < Array.getLength(in); i++) {
        values.add(convert(element, Array.get(in, i), round));
      }
    } else {
      return null;
    }
    return values;
  }

  private static String text(Type type, String in) {
    checkText(in);
    if (type.isOpaqueText()) {
      return Literals.check(type, in);
    }
    int most = type.maxLength();
    boolean tooLong = most > 0 && in.length() > most && in.codePointCount(0, in.length()) > most;
    // As in SQL, spaces beyond the length are dropped.
    int keep = type.isPadded() ? 0 : tooLong ? in.offsetByCodePoints(0, most) : in.length();
    int end = in.length();
    while (end > keep && in.charAt(end - 1) == ' ') {
      end--;
    }
    if (tooLong && in.codePointCount(0, end) > most) {
      throw new DataException("22001", "the value is too long for " + type, "Shorten it, or widen the column.");
    }
    return in.substring(0, end);
  }

  /** Returns a text, unless UTF-8 cannot represent it or it has a NUL. */
  public static String checkText(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (Character.isHighSurrogate(c) && i + 1 < text.length() && Character.isLowSurrogate(text.charAt(i + 1))) {
        i++;
      } else if (c == 0 || Character.isSurrogate(c)) {
        throw new DataException("22021", "the text has a NUL or half of a surrogate pair", "Store it as bytea.");
      }
    }
    return text;
  }
}
