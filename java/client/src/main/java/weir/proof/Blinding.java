package weir.proof;

import static weir.error.VerificationException.Reason.PROOF;

import java.util.Arrays;
import weir.codec.Bytes;
import weir.codec.Definition;
import weir.codec.Keys;
import weir.proof.Trees.Entry;

/** Range proofs in the blinded trees of relations with policies: docs/spec/blinding.md#range-proofs. */
public final class Blinding {
  /** A key of a blinded tree has a prefix, a tag and a position before the key of its relation. */
  private static final int TAG_END = 17;
  private static final int HEADER = TAG_END + 1;
  private static final int ROW_POSITION = 1;

  private Blinding() {}

  /** Returns the unit of a relation's blinded tree, or null if it has none. */
  public static byte[] unit(Definition relation) {
    String generation = relation.option("blinded");
    return generation.isEmpty() ? null : Range.unit(Range.BLINDED, relation.storage(), Integer.parseInt(generation));
  }

  /** Returns a key up to the end of its first column, or null if that is NULL or cut off. */
  private static byte[] groupOf(Definition relation, byte[] key) {
    if (relation.key().isEmpty() || key.length < 2 || key[0] != Keys.PREFIX || key[1] != Keys.NOT_NULL) {
      return null;
    }
    int end = switch (relation.column(relation.key().get(0)).type().kind()) {
      case SMALLINT -> 2 + 2;
      case INTEGER -> 2 + 4;
      case BIGINT -> 2 + 8;
      case UUID -> 2 + 16;
      case TEXT -> {
        int i = 2;
        while (i < key.length && key[i] != 0) {
          i++;
        }
        yield i + 2;
      }
      default -> Integer.MAX_VALUE;
    };
    return end <= key.length ? Bytes.head(key, end) : null;
  }

  /** Reports whether a relation has a blinded tree, and a range lies within one of its groups. */
  public static boolean canProve(Definition relation, Range range) {
    byte[] group = unit(relation) == null ? null : groupOf(relation, range.lo());
    return group != null && !Bytes.less(Bytes.prefixEnd(group), range.hi());
  }

  /** Converts a proven range to the keys of the relation. It holds only within one group. */
  public static Trees.Proven unblind(Definition relation, Trees.Proven proven) {
    byte[] left = Bytes.tail(proven.after(), HEADER);
    byte[] right = Bytes.tail(proven.before(), HEADER);
    byte[] group = groupOf(relation, left);
    PROOF.require(group != null && Arrays.equals(Bytes.head(right, group.length), group)
        && Arrays.equals(proven.after(), 0, TAG_END, proven.before(), 0, TAG_END),
        "the boundaries of a blinded range do not have one leading key");
    // Below the group and above all earlier ones, since no column begins with ff.
    byte[] below = Bytes.concat(group, Bytes.of(0xff));
    int i = group.length - 1;
    while (below[i]-- == 0) {
      i--;
    }
    return new Trees.Proven(proven.root(), proven.after()[TAG_END] == ROW_POSITION ? left : below,
        proven.before()[TAG_END] == ROW_POSITION ? right : Bytes.prefixEnd(group),
        proven.entries().stream().map(e -> new Entry(Bytes.tail(e.key(), HEADER), e.value())).toList());
  }
}
