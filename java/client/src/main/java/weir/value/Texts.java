package weir.value;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weir.error.DataException;

/** PostgreSQL's text format of values, with ISO dates. */
public final class Texts {
  private static final Pattern TIMESTAMP =
      Pattern.compile("(\\d{4,7})-(\\d\\d)-(\\d\\d)(?:[ T]([\\d:.]+)(Z|[-+][\\d:]+)?)?( BC)?");
  private static final Pattern INTERVAL = Pattern.compile("(?:([-+]?\\d+) years? ?)?(?:([-+]?\\d+) mons? ?)?"
      + "(?:([-+]?\\d+) days? ?)?(?:([-+]?)(\\d+):(\\d\\d):(\\d\\d(?:\\.\\d{1,6})?))?");
  private static final Pattern UUID_TEXT = Pattern.compile("\\{?((?:\\p{XDigit}{4}-?){8})}?");

  private Texts() {}

  /** Parses what PostgreSQL outputs for a type. It does not apply the type's modifier. */
  public static Object parse(Type type, String text) {
    try {
      boolean keepsSpaces = type.kind() == Kind.TEXT || type.kind() == Kind.BYTEA;
      return text == null ? null : parseOrThrow(type, keepsSpaces ? text : text.strip());
    } catch (IllegalArgumentException | IndexOutOfBoundsException | ArithmeticException | DateTimeException e) {
      throw new DataException("22P02", "invalid input syntax for type " + type,
          "Write the value as PostgreSQL prints it, or pass an object of the type's class.").because(e);
    }
  }

  private static Object parseOrThrow(Type type, String text) {
    return switch (type.kind()) {
      case BOOLEAN -> List.of(false, true).get(
          List.of("f", "t", "false", "true", "0", "1").indexOf(text.toLowerCase(Locale.ROOT)) % 2);
      case SMALLINT -> Short.valueOf(text);
      case INTEGER -> Integer.valueOf(text);
      case BIGINT -> Long.valueOf(text);
      case NUMERIC -> text.equals("NaN") || text.endsWith("Infinity") ? Double.valueOf(text) : new BigDecimal(text);
      case REAL -> Float.valueOf(text);
      case DOUBLE -> Double.valueOf(text);
      case BYTEA -> HexFormat.of().parseHex(match(Pattern.compile("\\\\x(.*)"), text).group(1));
      case TIME -> text.equals("24:00:00") ? LocalTime.MAX : LocalTime.parse(text);
      case DATE, TIMESTAMP, TIMESTAMPTZ -> parseTimestamp(type.kind(), text);
      case INTERVAL -> parseInterval(match(INTERVAL, text));
      case UUID -> {
        String digits = match(UUID_TEXT, text).group(1).replace("-", "");
        yield new UUID(HexFormat.fromHexDigitsToLong(digits, 0, 16), HexFormat.fromHexDigitsToLong(digits, 16, 32));
      }
      case ARRAY -> parseArray(type.scalar(), text);
      default -> text;
    };
  }

  private static Matcher match(Pattern pattern, String text) {
    Matcher matcher = pattern.matcher(text);
    if (text.isEmpty() || !matcher.matches()) {
      throw new IllegalArgumentException();
    }
    return matcher;
  }

  private static Object parseTimestamp(Kind kind, String text) {
    if (text.equals("infinity") || text.equals("-infinity")) {
      return Integers.toValue(kind, text.startsWith("-") ? Long.MIN_VALUE : Long.MAX_VALUE);
    }
    Matcher m = match(TIMESTAMP, text);
    // A zone is never guessed, and neither a zone nor a time of day is dropped.
    if ((m.group(5) != null) != (kind == Kind.TIMESTAMPTZ) || kind == Kind.DATE && m.group(4) != null) {
      throw new IllegalArgumentException();
    }
    int year = number(m, 1);
    LocalDate date = LocalDate.of(m.group(6) == null ? year : 1 - year, number(m, 2), number(m, 3));
    LocalDateTime time = date.atTime(m.group(4) == null ? LocalTime.MIN : LocalTime.parse(m.group(4)));
    return kind == Kind.DATE ? date : kind == Kind.TIMESTAMP ? time : time.toInstant(ZoneOffset.of(m.group(5)));
  }

  private static int number(Matcher m, int group) {
    return m.group(group) == null ? 0 : Integer.parseInt(m.group(group));
  }

  private static Interval parseInterval(Matcher m) {
    BigDecimal seconds = m.group(5) == null ? BigDecimal.ZERO : new BigDecimal(m.group(5))
        .multiply(BigDecimal.valueOf(3600)).add(BigDecimal.valueOf(60L * number(m, 6))).add(new BigDecimal(m.group(7)));
    long micros = ("-".equals(m.group(4)) ? seconds.negate() : seconds).movePointRight(6).longValueExact();
    return new Interval(Math.toIntExact(12L * number(m, 1) + number(m, 2)), number(m, 3), micros);
  }

  private static Object parseArray(Type element, String text) {
    int start = text.indexOf('{');
    List<Object> elements = new ArrayList<>();
    List<Integer> lengths = new ArrayList<>();
    int[] counts = new int[7]; // the items of the open list at each depth
    int depth = 0;
    for (int i = start; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '{') {
        counts[depth++]++;
        counts[depth] = 0;
      } else if (c == '}') {
        while (lengths.size() < depth) {
          lengths.add(0);
        }
        lengths.set(depth - 1, counts[depth--]);
      } else if (c != ',') {
        StringBuilder item = new StringBuilder();
        boolean quoted = c == '"';
        for (i += quoted ? 1 : 0; (quoted ? "\"" : ",}").indexOf(text.charAt(i)) < 0; i++) {
          item.append(text.charAt(text.charAt(i) == '\\' ? ++i : i));
        }
        i -= quoted ? 0 : 1;
        String value = quoted ? item.toString() : item.toString().strip();
        elements.add(!quoted && value.equalsIgnoreCase("NULL") ? null : parse(element, value));
        counts[depth]++;
      }
    }
    if (depth != 0 || counts[0] != 1 || lengths.stream().reduce(1, Math::multiplyExact) != elements.size()) {
      throw new IllegalArgumentException();
    }
    List<Integer> bounds = start == 0 ? lengths.stream().map(n -> 1).toList() : Pattern.compile("\\[(-?\\d+):")
        .matcher(text.substring(0, start)).results().map(m -> Integer.valueOf(m.group(1))).toList();
    return bounds.equals(List.of(1)) ? elements : new ShapedArray(elements, lengths, bounds);
  }

  /** Returns a text that PostgreSQL reads as the value, or null for null. */
  public static String format(Object value) {
    if (value instanceof BigDecimal d) {
      return Values.numeric(Type.of(Kind.NUMERIC), d).toPlainString();
    } else if (value instanceof byte[] bytes) {
      return "\\x" + HexFormat.of().formatHex(bytes);
    } else if (value instanceof LocalTime t) {
      return t.equals(LocalTime.MAX) ? "24:00:00" : t.toString();
    } else if (value instanceof LocalDate d) {
      return formatDate(d, "");
    } else if (value instanceof LocalDateTime t) {
      return formatDate(t.toLocalDate(), " " + t.toLocalTime());
    } else if (value instanceof Instant t) {
      LocalDateTime utc = (LocalDateTime) Integers.toValue(Kind.TIMESTAMP, Integers.of(t));
      return formatDate(utc.toLocalDate(), " " + utc.toLocalTime() + "+00");
    } else if (value instanceof OffsetDateTime || value instanceof ZonedDateTime) {
      return format(Values.convert(Type.of(Kind.TIMESTAMPTZ), value, true));
    } else if (value instanceof Interval v) {
      return String.format(Locale.ROOT, "%+d mons %+d days %s%02d:%02d:%09.6f", v.months(), v.days(),
          v.micros() < 0 ? "-" : "+", Math.abs(v.micros() / 3_600_000_000L), Math.abs(v.micros() / 60_000_000 % 60),
          BigDecimal.valueOf(Math.abs(v.micros() % 60_000_000), 6));
    } else if (value instanceof Duration || value instanceof Period) {
      return format(Values.convert(Type.of(Kind.INTERVAL), value, true));
    } else if (value instanceof Object[] array) {
      return format(Arrays.asList(array));
    } else if (value instanceof List<?> list) {
      return formatArray(list, List.of(list.size()));
    } else if (value instanceof ShapedArray a) {
      StringBuilder bounds = new StringBuilder();
      for (int i = 0; i < a.lengths().size(); i++) {
        int first = a.lowerBounds().get(i);
        bounds.append('[').append(first).append(':').append(first + a.lengths().get(i) - 1).append(']');
      }
      return bounds + "=" + formatArray(a.elements(), a.lengths());
    } else if (value instanceof CharSequence || value instanceof Number || value instanceof Boolean
        || value instanceof Character || value instanceof UUID) {
      return Values.checkText(value.toString());
    } else if (value != null) {
      throw new DataException("42804", "a " + value.getClass().getSimpleName() + " has no SQL type",
          "The documentation of weir.value.Kind lists the class of each type.");
    }
    return null;
  }

  private static String formatDate(LocalDate d, String time) {
    if (d.equals(LocalDate.MIN) || d.equals(LocalDate.MAX)) {
      return d.getYear() < 0 ? "-infinity" : "infinity";
    }
    int year = d.getYear();
    return String.format(Locale.ROOT, "%04d-%02d-%02d%s%s", year > 0 ? year : 1 - year, d.getMonthValue(),
        d.getDayOfMonth(), time, year > 0 ? "" : " BC");
  }

  private static String formatArray(List<?> elements, List<Integer> lengths) {
    StringJoiner out = new StringJoiner(",", "{", "}");
    for (int i = 0; i < lengths.get(0); i++) {
      int step = elements.size() / lengths.get(0);
      if (lengths.size() > 1) {
        out.add(formatArray(elements.subList(i * step, (i + 1) * step), lengths.subList(1, lengths.size())));
      } else if (elements.get(i) instanceof List<?> inner) {
        out.add(format(inner));
      } else {
        String text = format(elements.get(i));
        out.add(text == null ? "NULL" : '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"');
      }
    }
    return out.toString();
  }
}
