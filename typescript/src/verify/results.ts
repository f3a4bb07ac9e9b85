// The tree of a block's results: docs/spec/calls.md#proof-files.
import { concat, type Reader, Writer } from "../codec/bytes.js";
import { wellFormed } from "../codec/errors.js";
import { innerHash, leafHash } from "./crypto.js";

const MAX_RESULT_PATH = 32;

interface Sibling {
  left: boolean;
  hash: Uint8Array;
}

export function readResultPath(reader: Reader): Sibling[] {
  const count = reader.u8();
  wellFormed(count <= MAX_RESULT_PATH, "the path to the results is too long");
  return reader.repeat(count, () => ({ left: reader.bool(), hash: reader.take(32) }));
}

/** Returns the root to which a path leads from the result of a transaction. */
export function resultsRoot(code: number, data: Uint8Array, path: Sibling[]): Uint8Array {
  const result = concat(
    code === 0 ? [] : new Writer().u8(0x08).varint(code).finish(),
    new Writer().u8(0x12).bytes(data).finish(),
  );
  return path.reduce(
    (below, { left, hash }) => (left ? innerHash(hash, below) : innerHash(below, hash)),
    leafHash(result),
  );
}
