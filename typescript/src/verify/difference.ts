// Difference proofs: docs/spec/difference.md, whose rules the comments cite.
import { compare, concat, decodeAll, equal, type Reader, toHex } from "../codec/bytes.js";
import { wellFormed } from "../codec/errors.js";
import { ensure } from "./errors.js";
import {
  ALL_KEYS,
  checkAscending,
  contains,
  type Entry,
  keyless,
  type KeyRange,
  readPruned,
  readTip,
  Tag,
  type TreeNode,
} from "./tree.js";

/** A key with its old and its new value, which differ. An absent value is undefined. */
export interface EntryChange {
  key: Uint8Array;
  before?: Uint8Array;
  after?: Uint8Array;
}

/**
 * Returns the changes between two lists of entries in key order, by a merge join. If the columns
 * have moved, equal entries count as changes too.
 */
export function diffEntries(before: Entry[], after: Entry[], moved = false): EntryChange[] {
  const changes: EntryChange[] = [];
  for (let i = 0, j = 0; i < before.length || j < after.length;) {
    const order =
      i === before.length ? 1 : j === after.length ? -1 : compare(before[i].key, after[j].key);
    const key = order < 0 ? before[i].key : after[j].key;
    const old = order <= 0 ? before[i++].value : undefined;
    const now = order >= 0 ? after[j++].value : undefined;
    if (moved || !old || !now || !equal(old, now)) changes.push({ key, before: old, after: now });
  }
  return changes;
}

/** One of the two trees of a proof. */
interface Side {
  root: Uint8Array;
  rows: Entry[];
  /** The opaque subtrees inside the range. */
  inside: TreeNode[];
  /** The opaque subtrees outside the range, and the boundaries. */
  outside: TreeNode[];
  /** The opaque subtrees inside the range whose right sibling is one too. */
  paired: Set<TreeNode>;
}

/** Reads the old tree, or the new one if old is given. */
function readSide(reader: Reader, range: KeyRange, bounds: number, old?: Side): Side {
  const [tips, rows, inside, outside]: TreeNode[][] = [[], [], [], []];
  const paired = new Set<TreeNode>();
  const shared = new Set(old?.outside.map(({ tag, hash }) => tag + toHex(hash)));
  let zone = bounds & 1 ? "below" : "inside";
  const resolve = (tag: number): TreeNode => {
    if (old && tag === Tag.Same) {
      const same = old.inside.at(inside.length);
      ensure(same !== undefined && zone === "inside", "proof", "a difference has a stray subtree");
      return same;
    }
    if (old && tag === Tag.Reference) {
      const node = old.outside.at(reader.u8());
      const valid = node !== undefined && (zone !== "inside" || node.tag === Tag.Boundary);
      ensure(valid, "proof", "a difference has an invalid reference");
      return node;
    }
    wellFormed(tag !== Tag.Unit, "a proof has an unknown kind of node");
    const node = readTip(reader, tag);
    wellFormed(!shared.has(tag + toHex(node.hash)), "a difference repeats a node"); // rule 7
    if (tag !== Tag.Opaque || zone !== "inside") return node;
    ensure(!old, "proof", "a difference hides a change");
    return keyless(Tag.Same, node.hash);
  };
  const tip = (tag: number): TreeNode => {
    const node = resolve(tag);
    if (node.tag === Tag.Boundary) {
      const lower = zone === "below" && compare(node.key, range.lo) < 0;
      const upper = zone === "inside" && (bounds & 2) !== 0 && compare(node.key, range.hi) >= 0;
      ensure(lower || upper, "proof", "a difference has a boundary in the wrong place"); // rule 2
      zone = lower ? "inside" : "above";
    } else if (node.tag === Tag.Row) {
      ensure(zone === "inside" && contains(range, node.key), "proof", "a row is outside the range");
    }
    (node.tag === Tag.Row ? rows : node.tag === Tag.Same ? inside : outside).push(node);
    tips.push(node);
    return node;
  };
  const root = readPruned(reader, tip, (left, right) => {
    const bothSame = left.tag === Tag.Same && right.tag === Tag.Same;
    const bothOpaque = left.tag === Tag.Opaque && right.tag === Tag.Opaque;
    wellFormed(!bothOpaque && !(bothSame && old?.paired.has(left)), "a difference is not minimal"); // rules 5, 6
    if (bothSame) paired.add(left);
  });
  checkAscending(tips);
  ensure(zone === (bounds & 2 ? "above" : "inside"), "proof", "a difference lacks a boundary");
  return { root, rows, inside, outside, paired };
}

/** Returns all changes within a range between the trees with two roots, in key order. */
export function verifyDifference(
  proof: Uint8Array,
  oldRoot: Uint8Array,
  newRoot: Uint8Array,
  range: KeyRange,
): EntryChange[] {
  if (equal(oldRoot, newRoot)) {
    const valid = equal(proof, concat([0, Tag.Opaque], oldRoot, [Tag.Same]));
    ensure(valid, "proof", "a difference between equal trees is not empty");
    return [];
  }
  const bounds = (equal(range.lo, ALL_KEYS.lo) ? 0 : 1) + (equal(range.hi, ALL_KEYS.hi) ? 0 : 2);
  const [old, now] = decodeAll(proof, (reader) => {
    ensure(reader.u8() === bounds, "proof", "a difference is for another range");
    const first = readSide(reader, range, bounds);
    return [first, readSide(reader, range, bounds, first)];
  });
  const signed = equal(old.root, oldRoot) && equal(now.root, newRoot);
  ensure(signed, "proof", "a difference does not belong to the signed states"); // rule 1
  ensure(old.inside.length === now.inside.length, "proof", "a difference hides a change"); // rule 3
  const changes = diffEntries(old.rows, now.rows);
  wellFormed(
    changes.filter(({ before }) => before).length === old.rows.length,
    "a difference has an unchanged row",
  ); // rule 4
  return changes;
}
