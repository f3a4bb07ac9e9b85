package weir;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** Selects rows by their key: values of the leading columns, and bounds on the next. It is immutable. */
public final class KeyRange {
  /** The default of {@link #limit}, which is an error to exceed. Read more rows with a changefeed. */
  public static final int MAX_ROWS = 1_000_000;

  record Bound(Object value, boolean inclusive) {}

  final List<Object> prefix;
  final Bound lower;
  final Bound upper;
  final String index;
  /** 0 for all rows. */
  final int limit;

  private KeyRange(List<Object> prefix, Bound lower, Bound upper, String index, int limit) {
    this.prefix = prefix;
    this.lower = lower;
    this.upper = upper;
    this.index = index;
    this.limit = limit;
  }

  /** Selects all rows. */
  public static KeyRange all() {
    return prefix();
  }

  /** Selects the rows whose leading key columns have these values. */
  public static KeyRange prefix(Object... values) {
    return new KeyRange(Arrays.asList(values.clone()), null, null, null, 0);
  }

  /** Requires that the next column is at least a value. */
  public KeyRange atLeast(Object value) {
    return new KeyRange(prefix, new Bound(Objects.requireNonNull(value), true), upper, index, limit);
  }

  /** Requires that the next column is above a value. */
  public KeyRange above(Object value) {
    return new KeyRange(prefix, new Bound(Objects.requireNonNull(value), false), upper, index, limit);
  }

  /** Requires that the next column is at most a value. */
  public KeyRange atMost(Object value) {
    return new KeyRange(prefix, lower, new Bound(Objects.requireNonNull(value), true), index, limit);
  }

  /** Requires that the next column is below a value. */
  public KeyRange below(Object value) {
    return new KeyRange(prefix, lower, new Bound(Objects.requireNonNull(value), false), index, limit);
  }

  /** Uses the columns and the order of an index, given by its exact name, in place of the key. */
  public KeyRange index(String name) {
    return new KeyRange(prefix, lower, upper, name, limit);
  }

  /** Selects only this many of the first rows. */
  public KeyRange limit(int rows) {
    if (rows < 1) {
      throw new IllegalArgumentException("a limit must be at least 1");
    }
    return new KeyRange(prefix, lower, upper, index, rows);
  }
}
