package weir.value;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import weir.error.DataException;

/**
 * Checks the types that are stored as text, such as json, inet and ranges. Validators accept only the text that Weir
 * prints, and reject a whole batch for any other. So this class must never accept a text that they do not.
 */
final class Literals {
  /** The types in the order of their modifiers in docs/spec/plans.md. */
  private static final List<String> NAMES = List.of("inet", "cidr", "macaddr", "point", "lseg", "path", "box",
      "polygon", "line", "circle", "bit varying", "time with time zone", "tid");
  /** The modifier of bit varying(n) is n above this. */
  private static final int BITS = 0xff7e;
  private static final Pattern COORDINATE = Pattern.compile("[^,()\\[\\]<>{}]+");
  private static final Pattern TIME_WITH_ZONE = Pattern.compile(
      "(([01]\\d|2[0-3]):[0-5]\\d:[0-5]\\d(\\.\\d{0,5}[1-9])?|24:00:00)"
          + "(?!-00$)[-+](0\\d|1[0-5])(:[0-5]\\d){0,2}(?<!:00)");

  private Literals() {}

  /** Returns the text, if it is the stored form of a value. */
  static String check(Type type, String text) {
    if (type.kind() == Kind.TEXT && type.modifier() == Type.JSON) {
      // The parser would skip a byte order mark at the very start.
      Json.parse(" " + text, false);
      return text;
    }
    String name = type.kind().isRange() ? type.toString()
        : type.modifier() > BITS ? "bit varying" : NAMES.get(type.modifier() - Type.SPELLED);
    boolean valid;
    try {
      valid = type.kind().isRange() ? Ranges.isCanonical(type.kind(), text) : isCanonical(name, type, text);
    } catch (IllegalArgumentException | DataException e) {
      valid = false;
    }
    if (!valid) {
      throw new DataException("22P02", "the text is not a value of type " + name + " as Weir prints it",
          "A cast in SQL shows that form, in the time zone UTC. For example, the range [1,2] is written [1,3).");
    }
    return text;
  }

  private static boolean isCanonical(String name, Type type, String text) {
    return switch (name) {
      case "inet", "cidr" -> isNetwork(text, name.equals("cidr"));
      case "macaddr" -> text.matches("[0-9a-f]{2}(:[0-9a-f]{2}){5}");
      case "bit varying" ->
          text.matches("[01]*") && (type.modifier() < BITS || text.length() <= type.modifier() - BITS);
      case "time with time zone" -> TIME_WITH_ZONE.matcher(text).matches();
      case "tid" -> false; // no column has it
      default -> isFigure(name, text);
    };
  }

  private static boolean isNetwork(String text, boolean cidr) {
    String host = text.replaceFirst("/.*", "");
    int size = host.contains(":") ? 128 : 32;
    BigInteger address = size == 128 ? parseIpv6(host) : parseGroups(host, "\\.", 10, 8);
    int prefix = host.equals(text) ? size : Integer.parseInt(text.substring(host.length() + 1));
    String printed = (size == 128 ? formatIpv6(address) : formatIpv4(address.intValue()))
        + (cidr || prefix < size ? "/" + prefix : "");
    boolean hasHostBits = address.signum() != 0 && address.getLowestSetBit() < size - prefix;
    return text.equals(printed) && prefix >= 0 && prefix <= size && !(cidr && hasHostBits);
  }

  /** Is lenient, because an invalid address does not print as it was written. */
  private static BigInteger parseGroups(String text, String separator, int radix, int bits) {
    BigInteger value = BigInteger.ZERO;
    for (String group : text.isEmpty() ? new String[0] : text.split(separator)) {
      value = radix == 16 && group.contains(".") ? value.shiftLeft(32).add(parseGroups(group, "\\.", 10, 8))
          : value.shiftLeft(bits).add(BigInteger.valueOf(Integer.parseInt(group, radix)));
    }
    return value;
  }

  private static BigInteger parseIpv6(String text) {
    String[] halves = text.split("::", 2);
    BigInteger head = parseGroups(halves[0], ":", 16, 16);
    return halves.length == 1 ? head
        : head.shiftLeft(128 - 16 * halves[0].split(":").length).add(parseGroups(halves[1], ":", 16, 16));
  }

  private static String formatIpv4(int address) {
    return (address >>> 24) + "." + (address >> 16 & 255) + "." + (address >> 8 & 255) + "." + (address & 255);
  }

  /** Abbreviates the first longest run of zeros, and writes an embedded IPv4 address with dots, as PostgreSQL does. */
  private static String formatIpv6(BigInteger address) {
    List<String> words = new ArrayList<>();
    for (int shift = 112; shift >= 0; shift -= 16) {
      words.add(Integer.toHexString(address.shiftRight(shift).intValue() & 0xffff));
    }
    for (int length = 8; length > 1; length--) {
      int from = Collections.indexOfSubList(words, Collections.nCopies(length, "0"));
      boolean mapped = length == 5 && words.get(5).equals("ffff");
      if (from == 0 && (mapped || length == 6 || length == 7 && !words.get(7).equals("1"))) {
        return (mapped ? "::ffff:" : "::") + formatIpv4(address.intValue());
      } else if (from >= 0) {
        return String.join(":", words.subList(0, from)) + "::" + String.join(":", words.subList(from + length, 8));
      }
    }
    return String.join(":", words);
  }

  private static boolean isFigure(String name, String text) {
    String[] numbers = COORDINATE.matcher(text).results().map(MatchResult::group).toArray(String[]::new);
    double[] v = Arrays.stream(numbers).mapToDouble(Double::parseDouble).toArray();
    String shape = COORDINATE.matcher(text).replaceAll("n");
    String points = String.join(",", Collections.nCopies(Math.max(1, v.length / 2), "(n,n)"));
    return Arrays.stream(numbers).allMatch(n -> n.equals(formatFloat(Double.parseDouble(n)))) && switch (name) {
      case "point" -> shape.equals("(n,n)");
      case "lseg" -> shape.equals("[(n,n),(n,n)]");
      case "path" -> shape.equals("[" + points + "]") || shape.equals("(" + points + ")");
      case "box" -> shape.equals("(n,n),(n,n)") && !(v[0] < v[2]) && !(v[1] < v[3]);
      case "polygon" -> shape.equals("(" + points + ")");
      case "line" -> shape.equals("{n,n,n}") && (v[0] != 0 || v[1] != 0);
      default -> shape.equals("<(n,n),n>") && !(v[2] < 0);
    };
  }

  /** Returns the shortest decimal that is nearer to a float than to its neighbours, in PostgreSQL's notation. */
  private static String formatFloat(double f) {
    if (f == 0 || !Double.isFinite(f)) {
      return Double.toString(f).replace(".0", "");
    }
    BigDecimal exact = new BigDecimal(f);
    BigDecimal halfStep = new BigDecimal(Math.ulp(f)).divide(BigDecimal.valueOf(2));
    BigDecimal d = BigDecimal.ZERO;
    for (int digits = 1; d.doubleValue() != f || d.subtract(exact).abs().compareTo(halfStep) >= 0; digits++) {
      d = exact.round(new MathContext(digits, RoundingMode.HALF_EVEN)).stripTrailingZeros();
    }
    int exponent = d.precision() - d.scale() - 1;
    return exponent >= -4 && exponent < 15 ? d.toPlainString()
        : d.scaleByPowerOfTen(-exponent).toPlainString() + String.format(Locale.ROOT, "e%+03d", exponent);
  }
}
