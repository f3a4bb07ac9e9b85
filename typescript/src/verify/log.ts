// The logs of streams: docs/spec/log.md, log-leaf.md, proof.md#logs, evidence.md#rows-of-streams.
import { bitAt, decodeAll, equal, fromUtf8, type Reader, toHex, Writer } from "../codec/bytes.js";
import { type Definition, typesAt, widen } from "../codec/catalog.js";
import { UnsupportedError, wellFormed } from "../codec/errors.js";
import { decodePayload } from "../codec/payload.js";
import { Timestamp } from "../codec/time.js";
import type { Value } from "../codec/value.js";
import { innerHash, leafHash, leftSize, sha256 } from "./crypto.js";
import { ensure } from "./errors.js";
import { decompress, isFrame } from "./zstd.js";

const MAX_LEAF_BYTES = 65_536;
const MAX_HASHES = 128;
export const MAX_I64 = 2n ** 63n - 1n;

export interface Leaf {
  relation: number;
  schemaVersion: number;
  role: string;
  writer: string;
  height: bigint;
  /** The block time, in microseconds. */
  time: bigint;
  firstOffset: bigint;
  rows: number;
  late?: Uint8Array;
  rejected?: Uint8Array;
  payloadHash: Uint8Array;
  /** The signing key, in a stream with the option lineage. */
  signer?: Uint8Array;
}

/** The bit of a leaf's version that says that a signing key and a header follow. */
const WITH_SIGNER = 4;

export function decodeLeaf(bytes: Uint8Array): Leaf {
  return decodeAll(bytes, (r) => {
    const first = r.u8();
    const version = first & ~WITH_SIGNER;
    if (version !== 1 && version !== 2)
      throw new UnsupportedError(`a log leaf has the unknown version ${first}`);
    const [relation, schemaVersion, role, writer] = [r.u32(), r.u32(), r.short(), r.short()];
    const [height, , time] = [r.i64(), r.take(4 + 1), r.i64()]; // skips the transaction's position
    const [firstOffset, rows] = [r.i64(), r.u32()];
    r.take(16); // the watermarks
    const further = version === 2 ? r.u8() : 0;
    r.take(16 * further);
    const [late, rejected] = r.repeat(2, () => (r.bool() ? r.bitmap(rows) : undefined));
    r.take(32 + 64); // the transaction's header hash and signature
    const payloadHash = r.take(32);
    const [signer, header] = first & WITH_SIGNER ? [r.take(32), r.blob()] : [];
    const valid =
      (header?.length ?? 0) <= 1024 &&
      Math.max(role.length, writer.length) <= 64 &&
      rows <= 1 << 20 &&
      (version === 1 || (further >= 1 && further <= 7)) &&
      [late, rejected].every((bitmap) => !bitmap || bitmap.some(Boolean));
    wellFormed(valid, "a log leaf is invalid");
    const names = { role: fromUtf8(role), writer: fromUtf8(writer) };
    return {
      relation,
      schemaVersion,
      ...names,
      height,
      time,
      firstOffset,
      rows,
      late,
      rejected,
      payloadHash,
      ...(signer && { signer }),
    };
  });
}

export interface LogState {
  /** The number of leaves. */
  size: number;
  nextOffset: bigint;
  /** The Merkle tree hash of the leaves. */
  hash: Uint8Array;
}

export function logRoot({ size, nextOffset, hash }: LogState): Uint8Array {
  return sha256(new Writer().u8(2).i64(size).i64(nextOffset).raw(hash).finish());
}

/** Consecutive leaves of a log, from the index first on. */
export interface Run extends LogState {
  first: number;
  leaves: Uint8Array[];
}

/** Reads the hashes of a proof, and passes them to use, which must take all of them. */
function withHashes<T>(reader: Reader, use: (next: () => Uint8Array) => T): T {
  const count = reader.u8();
  wellFormed(count <= MAX_HASHES, "a proof has too many hashes");
  return decodeAll(reader.take(32 * count), (hashes) => use(() => hashes.take(32)));
}

/** Decodes a leaves proof. It holds for the log whose unit root is logRoot of the result. */
export function decodeRun(proof: Uint8Array): Run {
  return decodeAll(proof, (reader) => {
    const [size, nextOffset, first] = [reader.count64(), reader.i64(), reader.count64()];
    const leaves = reader.repeat(reader.u32(), () => reader.bytes());
    const end = first + leaves.length;
    const valid =
      (leaves.length > 0 ? end <= size : first === size) &&
      leaves.every(({ length }) => length > 0 && length <= MAX_LEAF_BYTES);
    wellFormed(valid, "a run of leaves is invalid");
    const hash = withHashes(reader, (next) => {
      const subtree = (lo: number, hi: number): Uint8Array => {
        if (hi <= first || lo >= end) return next();
        if (hi - lo === 1) return leafHash(leaves[lo - first]);
        const middle = lo + leftSize(hi - lo);
        return innerHash(subtree(lo, middle), subtree(middle, hi));
      };
      return size === 0 ? sha256(new Uint8Array()) : subtree(0, size);
    });
    return { size, nextOffset, hash, first, leaves };
  });
}

/** Verifies that the log with newRoot extends the one with oldRoot (RFC 6962, 2.1.2). */
export function verifyConsistency(
  proof: Uint8Array,
  oldRoot: Uint8Array,
  newRoot: Uint8Array,
): LogState[] {
  return decodeAll(proof, (reader) => {
    const [old, now] = reader.repeat(2, () => ({
      size: reader.count64(),
      nextOffset: reader.i64(),
      hash: reader.take(32),
    }));
    const signed = equal(logRoot(old), oldRoot) && equal(logRoot(now), newRoot);
    ensure(signed, "proof", "the logs do not belong to the signed states");
    ensure(old.size <= now.size && old.nextOffset <= now.nextOffset, "proof", "the log has shrunk");
    const valid =
      old.size === now.size ? equal(oldRoot, newRoot) : old.size > 0 || old.nextOffset === 0n;
    ensure(valid && old.nextOffset >= 0n, "proof", "the log has rows outside its leaves");
    const [oldHash, newHash] = withHashes(reader, (next) => {
      // Returns the hashes of the first m and of all n leaves of a subtree.
      const subtree = (m: number, n: number, leftmost: boolean): Uint8Array[] => {
        if (m === n) return new Array<Uint8Array>(2).fill(leftmost ? old.hash : next());
        const k = leftSize(n);
        const [part, whole] = m <= k ? subtree(m, k, leftmost) : subtree(m - k, n - k, false);
        const sibling = next();
        return m <= k
          ? [part, innerHash(whole, sibling)]
          : [innerHash(sibling, part), innerHash(sibling, whole)];
      };
      return old.size === 0
        ? [sha256(new Uint8Array()), now.hash]
        : subtree(old.size, now.size, true);
    });
    ensure(equal(oldHash, old.hash) && equal(newHash, now.hash), "proof", "the log was rewritten");
    return [old, now];
  });
}

const endOf = (leaf: Leaf) => leaf.firstOffset + BigInt(leaf.rows);

/** Decodes the leaves of a run, and checks that they are consecutive leaves of a stream. */
export function leavesOf(run: Run, stream: number): Leaf[] {
  const leaves = run.leaves.map(decodeLeaf);
  const atEnd = run.first + leaves.length === run.size;
  const valid = leaves.every((leaf, i) => {
    const next = leaves.at(i + 1)?.firstOffset ?? (atEnd ? run.nextOffset : endOf(leaf));
    const { height, time } = leaves.at(i + 1) ?? leaf;
    const ordered = leaf.height <= height && leaf.time <= time;
    return leaf.relation === stream && endOf(leaf) === next && ordered;
  });
  ensure(valid, "proof", "the leaves are not consecutive leaves of the stream");
  return leaves;
}

/** A row of a stream. */
export interface LogRow {
  /** The stream's columns, then weir_offset, weir_height, weir_time and weir_producer. */
  values: Value[];
  offset: bigint;
  late: boolean;
  rejected: boolean;
}

/** Verifies and decodes the payload of a leaf. */
export function rowsOf(stream: Definition, leaf: Leaf, payload: Uint8Array): LogRow[] {
  ensure(equal(sha256(payload), leaf.payloadHash), "proof", "a payload is not the one in the log");
  const raw = isFrame(payload) ? decompress(payload) : payload;
  const { rows, ops } = decodePayload(typesAt(stream, leaf.schemaVersion), raw);
  wellFormed(!ops && rows.length === leaf.rows, "a payload does not have the rows of its leaf");
  const origin = [leaf.height, new Timestamp(leaf.time), `${leaf.role}/${leaf.writer}`];
  if (leaf.signer) origin.push(toHex(leaf.signer));
  return rows.map((row, i) => {
    const offset = leaf.firstOffset + BigInt(i);
    const values = [...widen(stream, leaf.schemaVersion, row), offset, ...origin];
    return { values, offset, late: isSet(leaf.late, i), rejected: isSet(leaf.rejected, i) };
  });
}

function isSet(bitmap: Uint8Array | undefined, i: number): boolean {
  return bitmap !== undefined && bitAt(bitmap, i);
}

/** Selects rows of a stream. All bounds are inclusive. Rejected rows are never selected. */
export interface Span {
  minOffset: bigint;
  maxOffset: bigint;
  minHeight: bigint;
  maxHeight: bigint;
  withLateRows: boolean;
}

/** Reports whether the leaves from index from up to index to include all that a span needs. */
function covers(run: Run, leaves: Leaf[], from: number, to: number, span: Span): boolean {
  if (from >= to) return run.size === 0 || run.nextOffset <= span.minOffset;
  const [first, last] = [leaves[from], leaves[to - 1]];
  return (
    (run.first + from === 0 ||
      first.firstOffset <= span.minOffset ||
      first.height < span.minHeight) &&
    (run.first + to === run.size || endOf(last) > span.maxOffset || last.height > span.maxHeight)
  );
}

/** Verifies that a run and payloads have all rows of a span, and returns those rows. */
export function verifySpan(
  run: Run,
  payloads: Uint8Array[],
  stream: Definition,
  span: Span,
): LogRow[] {
  const leaves = leavesOf(run, stream.id);
  const n = leaves.length;
  ensure(covers(run, leaves, 0, n, span), "proof", "rows of the stream are missing");
  const minimal =
    n === 0 || !(covers(run, leaves, 1, n, span) || covers(run, leaves, 0, n - 1, span));
  wellFormed(minimal, "a run has more leaves than it needs");
  const selects = (leaf: Leaf, i: number) => {
    const offset = leaf.firstOffset + BigInt(i);
    const hidden = isSet(leaf.rejected, i) || (!span.withLateRows && isSet(leaf.late, i));
    return !hidden && offset >= span.minOffset && offset <= span.maxOffset;
  };
  const needed = leaves.filter((leaf) => {
    if (leaf.height < span.minHeight || leaf.height > span.maxHeight) return false;
    for (let i = 0; i < leaf.rows; i++) if (selects(leaf, i)) return true;
    return false;
  });
  ensure(
    needed.length === payloads.length,
    "proof",
    "the payloads are not those that the rows need",
  );
  return needed.flatMap((leaf, k) =>
    rowsOf(stream, leaf, payloads[k]).filter((_, i) => selects(leaf, i)),
  );
}
