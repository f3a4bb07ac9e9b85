// Proofs in Merkle trees: docs/spec/proof.md and headertree.md.
import {
  bitAt,
  compare,
  concat,
  decodeAll,
  equal,
  type Reader,
  toHex,
  Writer,
} from "../codec/bytes.js";
import { wellFormed } from "../codec/errors.js";
import { innerHash, leafHash, sha256 } from "./crypto.js";
import { ensure } from "./errors.js";

export const MAX_DEPTH = 64;
export const MAX_KEY_BYTES = 4096;
const MAX_VALUE_BYTES = 1344 << 10;

export const Tag = {
  Opaque: 0,
  Inner: 1,
  Row: 2,
  Boundary: 3,
  Unit: 4,
  Same: 5,
  Reference: 6,
} as const;

export interface Entry {
  key: Uint8Array;
  value: Uint8Array;
}

/** The keys with lo <= key < hi. */
export interface KeyRange {
  lo: Uint8Array;
  hi: Uint8Array;
}

/** All keys between the sentinels. */
export const ALL_KEYS: KeyRange = { lo: Uint8Array.of(1), hi: Uint8Array.of(0xff) };

export function singleKey(key: ArrayLike<number>): KeyRange {
  return { lo: concat(key), hi: concat(key, [0]) };
}

export function contains({ lo, hi }: KeyRange, key: Uint8Array): boolean {
  return compare(key, lo) >= 0 && compare(key, hi) < 0;
}

export const UnitKind = {
  Chain: 1,
  Roles: 2,
  Lanes: 3,
  Catalog: 5,
  Retention: 7,
  Rows: 0x10,
  Index: 0x11,
  Blinded: 0x13,
  Log: 0x40,
} as const;

export function unitName(kind: number, id: bigint | number = 0, part = 0): Uint8Array {
  return new Writer().u8(kind).i64(id).u32(part).finish();
}

/** A node of a pruned tree. Only leaves have a key, and only rows and units a value. */
export interface TreeNode extends Entry {
  tag: number;
  hash: Uint8Array;
}

const NOTHING = new Uint8Array();

export function keyless(tag: number, hash: Uint8Array): TreeNode {
  return { tag, hash, key: NOTHING, value: NOTHING };
}

export function entryHash(key: Uint8Array, valueHash: Uint8Array): Uint8Array {
  return leafHash(concat([0x20], sha256(key), [0x20], valueHash));
}

function readSized(reader: Reader, max: number): Uint8Array {
  const bytes = reader.bytes();
  wellFormed(bytes.length > 0 && bytes.length <= max, "a key or a value has an invalid length");
  return bytes;
}

/** Reads an opaque node, a row, a boundary or a unit, after its tag. */
export function readTip(reader: Reader, tag: number): TreeNode {
  if (tag === Tag.Opaque) return keyless(tag, reader.take(32));
  wellFormed(tag >= Tag.Row && tag <= Tag.Unit, "a proof has an unknown kind of node");
  const key = tag === Tag.Unit ? reader.take(13) : readSized(reader, MAX_KEY_BYTES);
  if (tag === Tag.Boundary)
    return { tag, key, value: NOTHING, hash: entryHash(key, reader.take(32)) };
  const value = tag === Tag.Unit ? reader.take(32) : readSized(reader, MAX_VALUE_BYTES);
  return { tag, key, value, hash: entryHash(key, sha256(value)) };
}

/** Reads a pruned tree. It calls tip for each node without children, and inner for the others. */
export function readPruned(
  reader: Reader,
  tip: (tag: number) => TreeNode,
  inner: (left: TreeNode, right: TreeNode) => void,
): Uint8Array {
  const read = (depth: number): TreeNode => {
    const tag = reader.u8();
    if (tag !== Tag.Inner) return tip(tag);
    wellFormed(depth < MAX_DEPTH, `a proof is more than ${MAX_DEPTH} nodes deep`);
    const [left, right] = [read(depth + 1), read(depth + 1)];
    inner(left, right);
    return keyless(tag, innerHash(left.hash, right.hash));
  };
  return read(0).hash;
}

export function checkAscending(nodes: TreeNode[]): void {
  const keys = nodes.map(({ key }) => key).filter((key) => key.length > 0);
  const ascending = keys.every((key, i) => i === 0 || compare(keys[i - 1], key) < 0);
  wellFormed(ascending, "the keys of a proof do not ascend");
}

function decodePruned(proof: Uint8Array): { root: Uint8Array; tips: TreeNode[] } {
  const tips: TreeNode[] = [];
  const root = decodeAll(proof, (reader) =>
    readPruned(
      reader,
      (tag) => tips[tips.push(readTip(reader, tag)) - 1],
      (a, b) => wellFormed(a.tag !== Tag.Opaque || b.tag !== Tag.Opaque, "a proof is not minimal"),
    ),
  );
  checkAscending(tips);
  return { root, tips };
}

/** All entries of the tree with this root whose keys are strictly between after and before. */
export interface ProvenRange {
  root: Uint8Array;
  after: Uint8Array;
  before: Uint8Array;
  entries: Entry[];
}

export function decodeRange(proof: Uint8Array): ProvenRange {
  const { root, tips } = decodePruned(proof);
  ensure(
    /^0*32*30*$/.test(tips.map(({ tag }) => tag).join("")),
    "proof",
    "a range has a gap or no boundary",
  );
  const leaves = tips.filter(({ tag }) => tag !== Tag.Opaque);
  return {
    root,
    after: leaves[0].key,
    before: leaves[leaves.length - 1].key,
    entries: leaves.slice(1, -1),
  };
}

/** Returns all entries that the tree with this root has in a range. */
export function verifyRange(proof: Uint8Array, root: Uint8Array, range: KeyRange): Entry[] {
  return entriesOf(decodeRange(proof), root, range);
}

/** Is verifyRange for a decoded proof. */
export function entriesOf(proven: ProvenRange, root: Uint8Array, range: KeyRange): Entry[] {
  ensure(equal(proven.root, root), "proof", "a range does not belong to the signed state");
  const exact =
    compare(range.lo, range.hi) <= 0 &&
    compare(proven.after, range.lo) < 0 &&
    compare(proven.before, range.hi) >= 0 &&
    proven.entries.every(({ key }) => contains(range, key));
  ensure(exact, "proof", "the proven keys are not those that were requested");
  return proven.entries;
}

/** Verifies a units proof, and returns a function that gives the root of one of its units. */
export function verifyUnits(
  proof: Uint8Array,
  appHash: Uint8Array,
): (unit: Uint8Array) => Uint8Array {
  const { root, tips } = decodePruned(proof);
  const units = tips.filter(({ tag }) => tag !== Tag.Opaque);
  const valid = units.every(({ tag, key }) => tag === Tag.Unit && key[0] !== 0 && key[0] !== 0xff);
  wellFormed(valid && units.length > 0, "a units proof has no units, or other leaves");
  ensure(equal(root, appHash), "proof", "the units do not belong to the signed state");
  const roots = new Map(units.map(({ key, value }) => [toHex(key), value]));
  return (unit) => {
    const found = roots.get(toHex(unit));
    ensure(found !== undefined, "proof", `the root of unit ${toHex(unit)} is not proven`);
    return found;
  };
}

export function verifyAbsent(proof: Uint8Array, root: Uint8Array, key: Uint8Array): void {
  ensure(verifyRange(proof, root, singleKey(key)).length === 0, "proof", "an absent key exists");
}

/** Verifies a key proof, and returns the value of the key, or undefined if it is absent. */
export function verifyKey(
  proof: Uint8Array,
  root: Uint8Array,
  key: Uint8Array,
): Uint8Array | undefined {
  return decodeAll(proof, (reader) => {
    if (!reader.bool()) return void verifyAbsent(reader.take(reader.remaining), root, key);
    const [value, depth] = [readSized(reader, MAX_VALUE_BYTES), reader.u8()];
    wellFormed(depth <= MAX_DEPTH, `a proof is more than ${MAX_DEPTH} nodes deep`);
    const sides = reader.bitmap(depth);
    let hash = entryHash(key, sha256(value));
    for (let i = 0; i < depth; i++) {
      hash = bitAt(sides, i) ? innerHash(hash, reader.take(32)) : innerHash(reader.take(32), hash);
    }
    ensure(equal(hash, root), "proof", "a key does not belong to the signed state");
    return value;
  });
}

/** Verifies that a header tree, in its stored form, has a header at a height. */
export function verifyHeaderPath(
  tree: Uint8Array,
  height: number,
  header: Uint8Array,
  path: Uint8Array[],
): void {
  const found = decodeAll(tree, (reader) => {
    let index = BigInt(height - reader.count64());
    const size = reader.bigEndian(8);
    let matches = false;
    for (let level = 63n; level >= 0n; level--) {
      if (((size >> level) & 1n) === 0n) continue;
      const peak = reader.take(32);
      if (index >> level === 0n && BigInt(path.length) === level) {
        const climb = (hash: Uint8Array, sibling: Uint8Array, i: number) =>
          (index >> BigInt(i)) & 1n ? innerHash(sibling, hash) : innerHash(hash, sibling);
        matches = equal(path.reduce(climb, leafHash(header)), peak);
      }
      index -= 1n << level;
    }
    return matches;
  });
  ensure(found, "chain", `header ${height} is not in the header tree`);
}
