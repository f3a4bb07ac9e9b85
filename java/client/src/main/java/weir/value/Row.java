package weir.value;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import weir.error.DataException;

/** A row, with a value for each of its columns. {@link Kind} lists their classes. */
public final class Row {
  private final List<Column> columns;
  private final Object[] values;

  public Row(List<Column> columns, Object[] values) {
    this.columns = columns;
    this.values = values;
  }

  /** Returns the columns. */
  public List<Column> columns() {
    return columns;
  }

  /** Returns the values, in the order of the columns. */
  public List<Object> values() {
    return Collections.unmodifiableList(Arrays.asList(values));
  }

  /** Returns the value at a position, counted from 0. */
  public Object get(int position) {
    return values[position];
  }

  /** Returns the value of the first column with a name. */
  public Object get(String name) {
    for (int i = 0; i < values.length; i++) {
      if (columns.get(i).name().equals(name)) {
        return values[i];
      }
    }
    throw new DataException("42703", "the row has no column \"" + name + "\"", "");
  }

  /** Returns the value of a column, which must be null or of the given class. */
  public <T> T get(String name, Class<T> type) {
    Object value = get(name);
    if (value != null && !type.isInstance(value)) {
      throw new DataException("42804", "column \"" + name + "\" has a " + value.getClass().getSimpleName()
          + ", not a " + type.getSimpleName(), "");
    }
    return type.cast(value);
  }

  /** Compares the values by their representation, so that 1.0 differs from 1.00. */
  @Override
  public boolean equals(Object other) {
    return other instanceof Row row && Arrays.deepEquals(values, row.values);
  }

  @Override
  public int hashCode() {
    return Arrays.deepHashCode(values);
  }

  @Override
  public String toString() {
    StringJoiner text = new StringJoiner(", ", "{", "}");
    for (int i = 0; i < values.length; i++) {
      text.add(columns.get(i).name() + "=" + Texts.format(values[i]));
    }
    return text.toString();
  }
}
