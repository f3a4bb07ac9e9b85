package weir.codec;

import java.util.List;
import weir.error.UnsupportedException;

/**
 * The definition of an index: docs/spec/catalog.md#functions-indexes-and-schemas.
 *
 * @param id its id
 * @param relation the id of its relation
 * @param name its name
 * @param parts its columns
 */
public record Index(int id, int relation, String name, List<Part> parts) {
  private static final int NULL_FIRST = 0x0f;

  /**
   * A column of an index or of a key.
   *
   * @param column its position in the relation
   * @param descending whether it is descending
   * @param nullsFirst whether NULL sorts first
   * @param expression whether it is an expression instead
   */
  public record Part(int column, boolean descending, boolean nullsFirst, boolean expression) {
    static Part read(In in) {
      int column = in.count();
      int order = in.u8();
      in.repeat((order & 4) != 0 ? 2 : 0, in::bytes);
      return new Part(column, (order & 1) != 0, (order & 2) != 0, (order & 4) != 0);
    }

    /** Applies the order to a column in the key encoding. */
    public byte[] ordered(byte[] encoded) {
      if ((encoded[0] & 0xff) == Keys.NULL_LAST) {
        return nullsFirst ? Bytes.of(NULL_FIRST) : encoded;
      }
      return descending ? Bytes.complement(encoded) : encoded;
    }
  }

  public static Index decode(byte[] leaf) {
    In in = new In(leaf);
    int format = in.u8();
    if (format != 1 && format != 2) {
      throw UnsupportedException.unknown("the index format", format);
    }
    int id = in.u32();
    int relation = in.u32();
    String name = in.text();
    in.bytes(); // the SQL
    return new Index(id, relation, name, in.list(() -> Part.read(in))); // a predicate does not limit the entries
  }
}
