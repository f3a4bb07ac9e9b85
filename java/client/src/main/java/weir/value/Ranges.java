package weir.value;

import java.math.BigDecimal;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognises the canonical text of ranges and multiranges. */
final class Ranges {
  /** The most ranges of a multirange. */
  private static final int MAX_RANGES = 10_000;
  /** The kinds of the bounds, in the order of the kinds of ranges. */
  private static final List<Kind> SUBTYPES =
      List.of(Kind.INTEGER, Kind.BIGINT, Kind.NUMERIC, Kind.DATE, Kind.TIMESTAMP, Kind.TIMESTAMPTZ);
  private static final Pattern RANGE = Pattern.compile("([\\[(])([^,]*),([^,]*)([\\])])");
  private static final Pattern TIME_OF_DAY = Pattern.compile(" \\d\\d:\\d\\d:\\d\\d(\\.\\d{0,5}[1-9])?");

  /** A bound, whose value is null if there is none. */
  private record Bound(Object value, boolean inclusive) {}

  private Ranges() {}

  static boolean isCanonical(Kind kind, String text) {
    int index = kind.ordinal() - Kind.INT4RANGE.ordinal();
    boolean multiple = index >= SUBTYPES.size();
    if (text.equals(multiple ? "{}" : "empty")) {
      return true;
    } else if (multiple && !(text.startsWith("{") && text.endsWith("}"))) {
      return false;
    }
    String[] ranges = multiple ? text.substring(1, text.length() - 1).split("(?<=[\\])]),", -1) : new String[] {text};
    Type subtype = Type.of(SUBTYPES.get(index % SUBTYPES.size()));
    Bound previous = null;
    for (String range : ranges) {
      Matcher m = RANGE.matcher(range);
      if (!m.matches()) {
        return false;
      }
      Bound lower = bound(subtype, m.group(2), m.group(1).equals("["), true);
      Bound upper = bound(subtype, m.group(3), m.group(4).equals("]"), false);
      if (isEmpty(lower, upper) || previous != null && !hasGap(previous, lower)) {
        return false;
      }
      previous = upper;
    }
    return ranges.length <= MAX_RANGES;
  }

  /** Throws IllegalArgumentException or DataException unless the bound is canonical. */
  private static Bound bound(Type subtype, String text, boolean inclusive, boolean isLower) {
    Object value = text.isEmpty() ? null : Values.convert(subtype, text.replace("\"", ""));
    boolean discrete = List.of(Kind.INTEGER, Kind.BIGINT, Kind.DATE).contains(subtype.kind());
    boolean canonical = value == null ? !inclusive
        : text.equals(format(value, text)) && (inclusive == isLower || !discrete || text.endsWith("infinity"));
    if (!canonical) {
      throw new IllegalArgumentException();
    }
    return new Bound(value, inclusive);
  }

  /** Java prints a time of day in its own way, so that is taken from the input if it is canonical there. */
  private static String format(Object value, String input) {
    Matcher time = TIME_OF_DAY.matcher(input);
    String text = Texts.format(value).replaceFirst(" \\d[\\d:.]+", time.find() ? time.group() : " ");
    return text.contains(" ") ? '"' + text + '"' : text;
  }

  private static boolean isEmpty(Bound lower, Bound upper) {
    int order = lower.value == null || upper.value == null ? -1 : compare(lower.value, upper.value);
    return order > 0 || order == 0 && !(lower.inclusive && upper.inclusive);
  }

  private static boolean hasGap(Bound upper, Bound next) {
    int order = upper.value == null || next.value == null ? 1 : compare(upper.value, next.value);
    return order < 0 || order == 0 && !upper.inclusive && !next.inclusive;
  }

  private static int compare(Object a, Object b) {
    if (a instanceof Double || b instanceof Double) { // NaN or an infinity, beyond any finite numeric
      return Double.compare(a instanceof Double x ? x : 0, b instanceof Double y ? y : 0);
    }
    return a instanceof BigDecimal x ? x.compareTo((BigDecimal) b) : Long.compare(Integers.of(a), Integers.of(b));
  }
}
