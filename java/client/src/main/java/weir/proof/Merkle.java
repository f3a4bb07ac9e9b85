package weir.proof;

import java.util.List;
import weir.codec.Bytes;
import weir.codec.In;
import weir.codec.Proto;

/** The hashes of RFC 6962. */
public final class Merkle {
  private static final byte[] LEAF = {0};
  private static final byte[] INNER = {1};

  private Merkle() {}

  public static byte[] leaf(byte[] bytes) {
    return Bytes.sha256(LEAF, bytes);
  }

  public static byte[] inner(byte[] left, byte[] right) {
    return Bytes.sha256(INNER, left, right);
  }

  /** Reads a path, and returns the root of a block's results to which it leads from one of them. */
  public static byte[] resultsRoot(int code, byte[] data, In path) {
    byte[] hash = leaf(new Proto().number(1, Integer.toUnsignedLong(code)).bytes(2, data).finish());
    for (int i = path.u8(); i > 0; i--) {
      hash = path.bool() ? inner(path.take(32), hash) : inner(hash, path.take(32));
    }
    return hash;
  }

  /** Returns the number of leaves in the left subtree of a tree with more than one. */
  static long split(long size) {
    return Long.highestOneBit(size - 1);
  }

  public static byte[] root(List<byte[]> leaves) {
    if (leaves.size() <= 1) {
      return leaves.isEmpty() ? Bytes.sha256() : leaf(leaves.get(0));
    }
    int left = (int) split(leaves.size());
    return inner(root(leaves.subList(0, left)), root(leaves.subList(left, leaves.size())));
  }
}
