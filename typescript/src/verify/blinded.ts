// Range proofs in blinded trees: docs/spec/blinding.md#range-proofs.
import { compare, concat, equal } from "../codec/bytes.js";
import type { Definition } from "../codec/catalog.js";
import { KEY_PREFIX, NOT_NULL, prefixEnd } from "../codec/key.js";
import { Kind } from "../codec/types.js";
import { option } from "./catalog.js";
import { ensure } from "./errors.js";
import { type Entry, type KeyRange, type ProvenRange, UnitKind, unitName } from "./tree.js";

/** A key of a blinded tree has a prefix, a tag and a position before that of its relation. */
const TAG_END = 17;
const HEADER = TAG_END + 1;
const ROW_POSITION = 1;

const GROUP_BYTES = new Map<number, number>([
  [Kind.Smallint, 2],
  [Kind.Integer, 4],
  [Kind.Bigint, 8],
  [Kind.Uuid, 16],
]);

/** Returns the unit of a relation's blinded tree, or undefined if it has none. */
export function blindedUnit(definition: Definition): Uint8Array | undefined {
  const generation = Number(option(definition, "blinded") ?? 0);
  return generation ? unitName(UnitKind.Blinded, definition.storage, generation) : undefined;
}

/** Returns a key up to the end of its first column, unless that is NULL or cut off. */
function groupOf({ columns, key: [first] }: Definition, key: Uint8Array): Uint8Array | undefined {
  if (first === undefined || key[0] !== KEY_PREFIX || key[1] !== NOT_NULL) return undefined;
  const { kind } = columns[first].type;
  const end =
    kind === Kind.Text
      ? key.findIndex((byte, i) => byte === 1 && key[i - 1] === 0) + 1
      : 2 + (GROUP_BYTES.get(kind) ?? Infinity);
  return end > 0 && end <= key.length ? key.subarray(0, end) : undefined;
}

/** Reports whether a range lies within one group, so that a blinded tree can prove it. */
export function inOneGroup(definition: Definition, { lo, hi }: KeyRange): boolean {
  const group = groupOf(definition, lo);
  return group !== undefined && compare(hi, prefixEnd(group)) <= 0;
}

/** Returns a byte string below a group and above the keys of all earlier groups. */
function justBelow(group: Uint8Array): Uint8Array {
  const below = concat(group, [0xff]); // no column begins with this byte
  let i = group.length - 1;
  while (below[i] === 0) below[i--] = 0xff;
  below[i]--;
  return below;
}

/**
 * Converts a range of a blinded tree to the keys of its relation. It holds only within one group,
 * since the tree has the groups in the order of their tags, and may not have all of them yet.
 */
export function unblind(definition: Definition, proven: ProvenRange): ProvenRange {
  const { root, after, before } = proven;
  const [left, right] = [after.subarray(HEADER), before.subarray(HEADER)];
  const group = groupOf(definition, left);
  const inside =
    group !== undefined &&
    equal(right.subarray(0, group.length), group) &&
    equal(after.subarray(0, TAG_END), before.subarray(0, TAG_END));
  ensure(inside, "proof", "the boundaries of a blinded range do not have one leading key");
  return {
    root,
    after: after[TAG_END] === ROW_POSITION ? left : justBelow(group),
    before: before[TAG_END] === ROW_POSITION ? right : prefixEnd(group),
    entries: proven.entries.map(({ key, value }): Entry => ({ key: key.subarray(HEADER), value })),
  };
}
