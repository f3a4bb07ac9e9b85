package weir.proof;

import static weir.error.VerificationException.Reason.CHAIN;
import static weir.error.VerificationException.Reason.MALFORMED;
import static weir.error.VerificationException.Reason.PROOF;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import weir.codec.Bytes;
import weir.codec.In;
import weir.error.VerificationException;

/** Proofs in Merkle trees: docs/spec/proof.md and tree.md. */
public final class Trees {
  static final int OPAQUE = 0;
  static final int INNER = 1;
  static final int ROW = 2;
  static final int BOUNDARY = 3;
  static final int UNIT = 4;
  private static final int MAX_DEPTH = 64;
  private static final int MAX_KEY = 4096;
  private static final int MAX_VALUE = 1_376_256;

  private Trees() {}

  /**
   * An entry of a tree.
   *
   * @param key its key
   * @param value its value
   */
  public record Entry(byte[] key, byte[] value) {}

  /** A node of a pruned tree. Only rows, boundaries and units have a key, and only rows and units a value. */
  record Node(int tag, byte[] hash, byte[] key, byte[] value) {}

  private static byte[] leafHash(byte[] key, byte[] valueHash) {
    return Bytes.sha256(Bytes.of(0, 32), Bytes.sha256(key), Bytes.of(32), valueHash);
  }

  /** Reads a node other than an inner one, after its tag. */
  static Node readTip(In in, int tag) {
    if (tag == OPAQUE) {
      return new Node(tag, in.take(32), null, null);
    }
    MALFORMED.require(tag <= UNIT, "a proof has an unknown kind of node");
    byte[] key = tag == UNIT ? in.take(13) : in.bytes();
    byte[] value = tag == ROW ? in.bytes() : in.take(32);
    MALFORMED.require(key.length >= 1 && key.length <= MAX_KEY && value.length >= 1 && value.length <= MAX_VALUE,
        "a proof has an invalid entry");
    return tag == BOUNDARY ? new Node(tag, leafHash(key, value), key, null)
        : new Node(tag, leafHash(key, Bytes.sha256(value)), key, value);
  }

  /** Reads a pruned tree, and passes the children of each inner node to siblings. */
  static Node readPruned(In in, int depth, IntFunction<Node> tip, BiConsumer<Node, Node> siblings) {
    int tag = in.u8();
    if (tag != INNER) {
      return tip.apply(tag);
    }
    MALFORMED.require(depth < MAX_DEPTH, "a proof is too deep");
    Node left = readPruned(in, depth + 1, tip, siblings);
    Node right = readPruned(in, depth + 1, tip, siblings);
    MALFORMED.require(left.tag != OPAQUE || right.tag != OPAQUE, "a proof is not minimal");
    siblings.accept(left, right);
    return new Node(INNER, Merkle.inner(left.hash, right.hash), null, null);
  }

  static void requireAscending(List<Node> tips) {
    byte[] last = Bytes.EMPTY;
    for (Node tip : tips) {
      PROOF.require(tip.key == null || Bytes.less(last, tip.key), "the keys of a proof do not ascend");
      last = tip.key == null ? last : tip.key;
    }
  }

  /** Returns the root of a pruned tree, and adds its tips to a list. */
  private static byte[] readTips(byte[] proof, List<Node> tips) {
    byte[] root = In.all(proof, in -> readPruned(in, 0, tag -> {
      tips.add(readTip(in, tag));
      return tips.get(tips.size() - 1);
    }, (left, right) -> { })).hash;
    requireAscending(tips);
    return root;
  }

  /**
   * All entries between two keys of the tree that has a root.
   *
   * @param root the root
   * @param after the key before the entries
   * @param before the key behind them
   * @param entries the entries
   */
  public record Proven(byte[] root, byte[] after, byte[] before, List<Entry> entries) {
    /** Returns the entries if they are exactly those of a range in the tree with the expected root. */
    public List<Entry> of(Range range, byte[] expected) {
      PROOF.require(Arrays.equals(root, expected), "a range does not belong to the signed state");
      PROOF.require(!Bytes.less(range.hi(), range.lo()) && Bytes.less(after, range.lo())
          && !Bytes.less(before, range.hi()) && entries.stream().allMatch(e -> range.contains(e.key)),
          "the proven keys are not those that were requested");
      return entries;
    }
  }

  /** Decodes a range proof, whose tips are opaque*, L, rows, R, opaque*. */
  public static Proven decodeRange(byte[] proof) {
    List<Node> tips = new ArrayList<>();
    byte[] root = readTips(proof, tips);
    List<byte[]> bounds = new ArrayList<>();
    List<Entry> entries = new ArrayList<>();
    for (Node tip : tips) {
      PROOF.require(tip.tag == BOUNDARY || tip.tag == (bounds.size() == 1 ? ROW : OPAQUE), "a range has a gap");
      if (tip.tag == BOUNDARY) {
        bounds.add(tip.key);
      } else if (tip.tag == ROW) {
        entries.add(new Entry(tip.key, tip.value));
      }
    }
    PROOF.require(bounds.size() == 2, "a range does not have two boundaries");
    return new Proven(root, bounds.get(0), bounds.get(1), entries);
  }

  /** Verifies a units proof, and returns a function from the name of a unit to its root. */
  public static UnaryOperator<byte[]> verifyUnits(byte[] proof, byte[] appHash) {
    List<Node> tips = new ArrayList<>();
    PROOF.require(Arrays.equals(readTips(proof, tips), appHash), "the units do not belong to the signed state");
    tips.removeIf(tip -> tip.tag == OPAQUE);
    MALFORMED.require(!tips.isEmpty() && tips.stream().allMatch(t -> t.tag == UNIT && t.key[0] != 0 && t.key[0] != -1),
        "a proof of units has other nodes");
    return unit -> tips.stream().filter(tip -> Arrays.equals(tip.key, unit)).findFirst()
        .orElseThrow(() -> new VerificationException(PROOF, "the root of a unit is not proven")).value;
  }

  /** Verifies that a tree has no such key. */
  static void verifyAbsent(byte[] proof, byte[] root, byte[] key) {
    PROOF.require(decodeRange(proof).of(Range.key(Bytes.EMPTY, key), root).isEmpty(), "an absent key exists");
  }

  /** Verifies the key proof of a key that is present, and returns its value. */
  public static byte[] verifyKey(byte[] proof, byte[] root, byte[] key) {
    return In.all(proof, in -> {
      PROOF.require(in.bool(), "a key is absent");
      byte[] value = in.bytes();
      int depth = in.u8();
      byte[] sides = in.bitmap(depth);
      MALFORMED.require(depth <= MAX_DEPTH && (depth % 8 == 0 || (sides[depth / 8] & 0xff) >> depth % 8 == 0),
          "a path is invalid");
      byte[] hash = leafHash(key, Bytes.sha256(value));
      for (int i = 0; i < depth; i++) {
        hash = Bytes.bit(sides, i) ? Merkle.inner(hash, in.take(32)) : Merkle.inner(in.take(32), hash);
      }
      PROOF.require(Arrays.equals(hash, root), "a key does not belong to the signed state");
      return value;
    });
  }

  /** Verifies that a header tree has a header at a height: docs/spec/headertree.md. */
  public static void verifyHeaderPath(byte[] tree, long height, byte[] header, List<byte[]> path) {
    In in = new In(tree);
    long index = height - in.count64();
    long size = in.count64();
    CHAIN.require(index >= 0 && index < size, "the header tree does not reach the header");
    int levels = 63 - Long.numberOfLeadingZeros(index ^ size); // the highest bit in which they differ is its peak
    CHAIN.require(path.size() == levels, "the path to a header has the wrong length");
    byte[] hash = Merkle.leaf(header);
    for (int i = 0; i < levels; i++) {
      hash = (index >> i & 1) != 0 ? Merkle.inner(path.get(i), hash) : Merkle.inner(hash, path.get(i));
    }
    in.take(32 * Long.bitCount(size >> levels + 1));
    CHAIN.require(Arrays.equals(hash, in.take(32)), "the header is not in the header tree");
  }
}
