package weir.value;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An SQL type. A domain is its base type.
 *
 * @param kind its kind
 * @param element the kind of an array's elements, or null
 * @param modifier the precision of a numeric, or the modifier of docs/spec/plans.md; 0 for none
 * @param scale the scale of a numeric with a precision
 */
public record Type(Kind kind, Kind element, int modifier, int scale) {
  private static final int CHAR = 0x4000;
  static final int JSON = 0x8000;
  static final int SPELLED = 0xff00;
  private static final int BPCHAR = 0xff3f;
  private static final int COLLATED = 0xff40;
  private static final Pattern MODIFIER = Pattern.compile("\\((\\d{1,5})(?:,(-?\\d{1,4}))?\\)");

  /** Returns the type of a kind, without a modifier. */
  public static Type of(Kind kind) {
    return new Type(kind, null, 0, 0);
  }

  /** Parses a name as PostgreSQL prints it. Any unknown name, such as an enum's, is text. */
  public static Type parse(String name) {
    if (name.endsWith("[]")) {
      Type element = parse(name.substring(0, name.length() - 2));
      return new Type(Kind.ARRAY, element.kind, element.modifier, element.scale);
    }
    Matcher numbers = MODIFIER.matcher(name);
    boolean modified = numbers.find();
    int n = modified ? Integer.parseInt(numbers.group(1)) : 0;
    int scale = modified && numbers.group(2) != null ? Integer.parseInt(numbers.group(2)) : 0;
    String bare = numbers.replaceFirst("");
    for (Kind kind : Kind.values()) {
      if (kind.toString().equals(bare) && kind != Kind.NULL && kind != Kind.ARRAY && kind != Kind.RECORD) {
        return new Type(kind, null, modified && kind != Kind.NUMERIC ? n + 1 : n, scale);
      }
    }
    int modifier = bare.equals("character varying") ? n : bare.equals("character") ? CHAR + n : 0;
    return new Type(Kind.TEXT, null, modifier, 0);
  }

  /** Returns the type of an array's elements, or else this type. */
  public Type scalar() {
    return kind == Kind.ARRAY ? new Type(element, null, modifier, scale) : this;
  }

  /** Returns this type without the limits of its modifier. */
  public Type unbounded() {
    return new Type(kind, element, scalar().isPadded() ? BPCHAR : 0, 0);
  }

  /** Reports whether this is char(n), whose trailing spaces are not stored. */
  public boolean isPadded() {
    return kind == Kind.TEXT && (modifier > CHAR && modifier < JSON || modifier == BPCHAR);
  }

  /** Returns the n of varchar(n) or char(n), or 0. */
  public int maxLength() {
    return kind == Kind.TEXT && modifier < JSON ? modifier % CHAR : 0;
  }

  /** Returns the number of an enum, or 0. */
  public int enumNumber() {
    return kind == Kind.TEXT && modifier > JSON && modifier < SPELLED ? modifier - JSON : 0;
  }

  /** Reports whether values are texts that do not compare as texts do: json, inet, ranges and the like. */
  public boolean isOpaqueText() {
    boolean spelled = modifier >= SPELLED && modifier != BPCHAR && modifier != COLLATED;
    return kind.isRange() || kind == Kind.TEXT && (modifier == JSON || spelled);
  }

  @Override
  public String toString() {
    if (kind == Kind.ARRAY) {
      return scalar() + "[]";
    } else if (kind == Kind.NUMERIC && modifier > 0) {
      return "numeric(" + modifier + "," + scale + ")";
    } else if (maxLength() > 0) {
      return (isPadded() ? "character(" : "character varying(") + maxLength() + ")";
    }
    return enumNumber() > 0 ? "enum" : kind == Kind.TEXT && modifier == JSON ? "json" : kind.toString();
  }
}
