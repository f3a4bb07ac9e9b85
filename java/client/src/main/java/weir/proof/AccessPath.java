package weir.proof;

import java.util.List;
import java.util.stream.IntStream;
import weir.codec.Bytes;
import weir.codec.Definition;
import weir.codec.Index;
import weir.codec.Keys;
import weir.codec.Out;
import weir.error.UnsupportedException;

/**
 * A tree that holds the rows of a relation, its own or an index: docs/spec/rows.md#index-key and #long-keys.
 *
 * @param unit the name of the tree
 * @param parts the columns of its keys
 * @param keyBytes the length up to which keys are in the order of their columns
 */
public record AccessPath(byte[] unit, List<Index.Part> parts, int keyBytes) {
  private static final int LONG_KEY_BYTES = 2048;
  private static final int INDEX_KEY_BYTES = 1025;

  public static AccessPath of(Definition relation) {
    List<Integer> key = relation.key().isEmpty() ? IntStream.range(0, relation.fields().size()).boxed().toList()
        : relation.key();
    return new AccessPath(Range.unit(Range.ROWS, relation.storage(), 0),
        key.stream().map(column -> new Index.Part(column, false, false, false)).toList(), LONG_KEY_BYTES);
  }

  public static AccessPath of(Index index) {
    if (index.parts().stream().anyMatch(Index.Part::expression)) {
      throw new UnsupportedException("index \"" + index.name() + "\" is on expressions", "Query a light node.");
    }
    return new AccessPath(Range.unit(Range.INDEX, index.id(), 0), index.parts(), INDEX_KEY_BYTES);
  }

  /**
   * A position just before an encoded value, or just past it.
   *
   * @param column the value in the key encoding
   * @param past whether the position follows it
   */
  public record Cut(byte[] column, boolean past) {}

  /** Returns the untruncated key that has these encoded leading columns. */
  public byte[] key(List<byte[]> columns) {
    Out key = new Out().u8(Keys.PREFIX);
    for (int i = 0; i < columns.size(); i++) {
      key.raw(parts.get(i).ordered(columns.get(i)));
    }
    return key.finish();
  }

  /** Returns the untruncated keys with these leading columns, whose next column is between two cuts or null. */
  public Range range(List<byte[]> columns, Cut from, Cut to) {
    byte[] prefix = key(columns);
    if (from == null && to == null) {
      return Range.prefix(unit, prefix);
    }
    Index.Part next = parts.get(columns.size());
    byte[] notNull = Bytes.of(Keys.NOT_NULL);
    List<byte[]> ends = List.of(from == null ? new Cut(notNull, false) : from, to == null ? new Cut(notNull, true) : to)
        .stream().map(cut -> {
          byte[] key = Bytes.concat(prefix, next.ordered(cut.column));
          return cut.past == next.descending() ? key : Bytes.prefixEnd(key);
        }).toList();
    byte[] lo = ends.get(next.descending() ? 1 : 0);
    byte[] hi = ends.get(next.descending() ? 0 : 1);
    return new Range(unit, lo, Bytes.less(hi, lo) ? lo : hi);
  }

  /** Widens a range to the stored keys, which are truncated. */
  public Range stored(Range range) {
    return new Range(unit, Bytes.head(range.lo(), keyBytes),
        range.hi().length > keyBytes ? Bytes.prefixEnd(Bytes.head(range.hi(), keyBytes)) : range.hi());
  }
}
