package weir.value;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import weir.error.DataException;

/** Converts between values and the underlying integers of docs/spec/rows.md. Used by the encodings. */
public final class Integers {
  static final long DAY = 86_400_000_000L;
  private static final long FIRST_DATE = -2_440_588;
  private static final long LAST_DATE = 2_145_042_905;
  private static final long FIRST_TIMESTAMP = FIRST_DATE * DAY;
  private static final long LAST_TIMESTAMP = LocalDate.of(294_247, 1, 1).toEpochDay() * DAY - 1;

  private Integers() {}

  /** Returns the integer of a boolean, an integer, a date, a time or a timestamp. Nanoseconds are rounded. */
  public static long of(Object value) {
    if (value instanceof Number number) {
      return number.longValue();
    } else if (value instanceof Instant t) {
      return t.equals(Instant.MIN) ? FIRST_TIMESTAMP - 1
          : t.equals(Instant.MAX) ? LAST_TIMESTAMP + 1 : micros(t.getEpochSecond(), t.getNano());
    } else if (value instanceof LocalDateTime t) {
      return t.equals(LocalDateTime.MIN) ? FIRST_TIMESTAMP - 1
          : t.equals(LocalDateTime.MAX) ? LAST_TIMESTAMP + 1 : micros(t.toEpochSecond(ZoneOffset.UTC), t.getNano());
    } else if (value instanceof LocalDate d) {
      return d.equals(LocalDate.MIN) ? FIRST_DATE - 1
          : d.equals(LocalDate.MAX) ? LAST_DATE + 1 : within(d.toEpochDay(), FIRST_DATE, LAST_DATE);
    } else if (value instanceof LocalTime t) {
      return (t.toNanoOfDay() + 500) / 1000;
    }
    return (Boolean) value ? 1 : 0;
  }

  private static long micros(long seconds, int nanos) {
    within(seconds, FIRST_TIMESTAMP / 1_000_000, LAST_TIMESTAMP / 1_000_000); // so that the product fits
    return within(seconds * 1_000_000 + (nanos + 500) / 1000, FIRST_TIMESTAMP, LAST_TIMESTAMP);
  }

  private static long within(long n, long first, long last) {
    if (n < first || n > last) {
      throw new DataException("22008", "the date or time is out of range", "");
    }
    return n;
  }

  /** Is the inverse of {@link #of}. */
  public static Object toValue(Kind kind, long n) {
    return switch (kind) {
      case BOOLEAN -> n != 0;
      case SMALLINT -> (short) n;
      case INTEGER -> (int) n;
      case DATE -> n < FIRST_DATE ? LocalDate.MIN : n > LAST_DATE ? LocalDate.MAX : LocalDate.ofEpochDay(n);
      case TIME -> n >= DAY ? LocalTime.MAX : LocalTime.ofNanoOfDay(n * 1000);
      case TIMESTAMP -> n < FIRST_TIMESTAMP ? LocalDateTime.MIN
          : n > LAST_TIMESTAMP ? LocalDateTime.MAX : LocalDateTime.ofInstant(instant(n), ZoneOffset.UTC);
      case TIMESTAMPTZ -> instant(n);
      default -> n;
    };
  }

  /** Returns the instant at a number of microseconds since 1970. */
  public static Instant instant(long micros) {
    return micros < FIRST_TIMESTAMP ? Instant.MIN : micros > LAST_TIMESTAMP ? Instant.MAX
        : Instant.ofEpochSecond(Math.floorDiv(micros, 1_000_000), Math.floorMod(micros, 1_000_000) * 1000L);
  }
}
