package weir.proof;

import java.util.Arrays;
import weir.codec.Bytes;
import weir.codec.Out;

/**
 * The keys of a tree from lo to below hi.
 *
 * @param unit the name of the tree: docs/spec/units.md
 * @param lo the least key
 * @param hi the end
 */
public record Range(byte[] unit, byte[] lo, byte[] hi) {
  public static final int CHAIN = 0x01;
  public static final int ROLES = 0x02;
  public static final int LANES = 0x03;
  public static final int CATALOG = 0x05;
  public static final int WATERMARKS = 0x06;
  public static final int RETENTION = 0x07;
  public static final int ROWS = 0x10;
  public static final int INDEX = 0x11;
  public static final int BLINDED = 0x13;
  public static final int LOG = 0x40;

  public static byte[] unit(int kind, long id, int sub) {
    return new Out().u8(kind).i64(id).u32(sub).finish();
  }

  /** Returns the name of a unit of which there is only one. */
  public static byte[] unit(int kind) {
    return unit(kind, 0, 0);
  }

  public static Range all(byte[] unit) {
    return new Range(unit, Bytes.of(0x01), Bytes.of(0xff));
  }

  public static Range key(byte[] unit, byte[] key) {
    return new Range(unit, key, Bytes.concat(key, new byte[1]));
  }

  public static Range prefix(byte[] unit, byte[] prefix) {
    return new Range(unit, prefix, Bytes.prefixEnd(prefix));
  }

  public boolean contains(byte[] key) {
    return !Bytes.less(key, lo) && Bytes.less(key, hi);
  }

  public boolean isEmpty() {
    return !Bytes.less(lo, hi);
  }

  public Range from(byte[] key) {
    return new Range(unit, key, hi);
  }

  public Range upTo(byte[] key) {
    return new Range(unit, lo, key);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Range r && Arrays.equals(unit, r.unit) && Arrays.equals(lo, r.lo)
        && Arrays.equals(hi, r.hi);
  }

  @Override
  public int hashCode() {
    return Arrays.deepHashCode(new Object[] {unit, lo, hi});
  }
}
