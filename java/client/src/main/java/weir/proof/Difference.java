package weir.proof;

import static weir.error.VerificationException.Reason.MALFORMED;
import static weir.error.VerificationException.Reason.PROOF;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import weir.codec.Bytes;
import weir.codec.In;
import weir.proof.Trees.Entry;
import weir.proof.Trees.Node;

/** One of the two trees of a difference proof. The comments cite the rules of docs/spec/difference.md. */
public final class Difference {
  private static final int SAME = 5;
  private static final int REFERENCE = 6;
  private static final int LOWER = 1;
  private static final int UPPER = 2;

  /**
   * A key with its old and its new value.
   *
   * @param before the old value, or null
   * @param after the new value, or null
   */
  public record Change(byte[] before, byte[] after) {}

  private enum Zone { BELOW, INSIDE, ABOVE }

  private final In in;
  private final Range range;
  private final int bounds;
  /** Null in the old tree itself. */
  private final Difference old;
  private final List<Node> tips = new ArrayList<>();
  private final List<Entry> rows = new ArrayList<>();
  /** The opaque subtrees inside the range. */
  private final List<Node> inside = new ArrayList<>();
  /** The other opaque subtrees, and the boundaries. */
  private final List<Node> outside = new ArrayList<>();
  private final Set<String> outsideHashes = new HashSet<>();
  /** Those of inside whose right sibling is in it too. */
  private final Set<Node> paired = Collections.newSetFromMap(new IdentityHashMap<>());
  private Zone zone;

  private Difference(In in, Range range, int bounds, Difference old, byte[] root) {
    this.in = in;
    this.range = range;
    this.bounds = bounds;
    this.old = old;
    zone = (bounds & LOWER) != 0 ? Zone.BELOW : Zone.INSIDE;
    Node top = Trees.readPruned(in, 0, this::tip, (left, right) -> {
      if (left.tag() == SAME && right.tag() == SAME) {
        MALFORMED.require(old == null || !old.paired.contains(left), "a difference is not minimal"); // rule 5
        paired.add(left);
      }
    });
    Trees.requireAscending(tips); // rule 1
    PROOF.require(Arrays.equals(top.hash(), root), "a difference does not belong to the signed states");
    PROOF.require(zone == ((bounds & UPPER) != 0 ? Zone.ABOVE : Zone.INSIDE), "a difference lacks a boundary");
  }

  private Node resolve(int tag) {
    if (old != null && tag == SAME) {
      PROOF.require(zone == Zone.INSIDE && inside.size() < old.inside.size(), "a difference has a stray subtree");
      return old.inside.get(inside.size());
    } else if (old != null && tag == REFERENCE) {
      int i = in.u8();
      PROOF.require(i < old.outside.size() && (zone != Zone.INSIDE || old.outside.get(i).tag() == Trees.BOUNDARY),
          "a difference has an invalid reference");
      return old.outside.get(i);
    }
    MALFORMED.require(tag != Trees.UNIT, "a proof has an unknown kind of node");
    Node node = Trees.readTip(in, tag);
    if (tag == Trees.OPAQUE && zone == Zone.INSIDE) {
      PROOF.require(old == null, "a difference hides a change");
      return new Node(SAME, node.hash(), null, null);
    } else if (tag != Trees.ROW) {
      String hash = tag + Bytes.hex(node.hash());
      MALFORMED.require(old == null || !old.outsideHashes.contains(hash), "a difference repeats a node"); // rule 7
      outsideHashes.add(hash);
    }
    return node;
  }

  private Node tip(int tag) {
    Node node = resolve(tag);
    tips.add(node);
    if (node.tag() == Trees.ROW) {
      PROOF.require(zone == Zone.INSIDE && range.contains(node.key()), "a row is outside the range"); // rule 2
      rows.add(new Entry(node.key(), node.value()));
      return node;
    }
    if (node.tag() == Trees.BOUNDARY) {
      boolean lower = zone == Zone.BELOW && Bytes.less(node.key(), range.lo());
      PROOF.require(lower || zone == Zone.INSIDE && (bounds & UPPER) != 0 && !Bytes.less(node.key(), range.hi()),
          "a difference has a boundary in the wrong place"); // rule 2
      zone = lower ? Zone.INSIDE : Zone.ABOVE;
    }
    (node.tag() == SAME ? inside : outside).add(node);
    return node;
  }

  /** Returns all changes within a range between the trees with two roots, in key order. */
  public static List<Change> verify(byte[] proof, byte[] oldRoot, byte[] newRoot, Range range) {
    if (Arrays.equals(oldRoot, newRoot)) {
      PROOF.require(Arrays.equals(proof, Bytes.concat(Bytes.of(0, Trees.OPAQUE), oldRoot, Bytes.of(SAME))),
          "a difference between equal trees is not empty");
      return List.of();
    }
    Range all = Range.all(range.unit());
    int bounds = (Arrays.equals(range.lo(), all.lo()) ? 0 : LOWER) + (Arrays.equals(range.hi(), all.hi()) ? 0 : UPPER);
    Difference now = In.all(proof, in -> {
      PROOF.require(in.u8() == bounds, "a difference is for another range");
      return new Difference(in, range, bounds, new Difference(in, range, bounds, null, oldRoot), newRoot);
    });
    PROOF.require(now.old.inside.size() == now.inside.size(), "a difference hides a change"); // rule 3
    List<Change> changes = join(now.old.rows, now.rows);
    MALFORMED.require(changes.stream().noneMatch(c -> Arrays.equals(c.before, c.after)),
        "a difference has an unchanged row"); // rule 4
    return changes;
  }

  /** Pairs the values of two lists in key order by a merge join. Equal values are included. */
  public static List<Change> join(List<Entry> before, List<Entry> after) {
    List<Change> changes = new ArrayList<>();
    for (int i = 0, j = 0; i < before.size() || j < after.size(); ) {
      int order = i == before.size() ? 1 : j == after.size() ? -1
          : Arrays.compareUnsigned(before.get(i).key(), after.get(j).key());
      changes.add(new Change(order <= 0 ? before.get(i++).value() : null, order >= 0 ? after.get(j++).value() : null));
    }
    return changes;
  }
}
