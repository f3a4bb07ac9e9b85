package weir.proof;

import java.util.List;
import weir.codec.Bytes;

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
