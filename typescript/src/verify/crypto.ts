// The hashes of RFC 6962, and Ed25519 under ZIP-215.
import * as ed25519 from "@noble/ed25519";
import { sha256, sha512 } from "@noble/hashes/sha2.js";

import { concat, Reader } from "../codec/bytes.js";

export { sha256 };

export function leafHash(leaf: Uint8Array): Uint8Array {
  return sha256(concat([0], leaf));
}

export function innerHash(left: Uint8Array, right: Uint8Array): Uint8Array {
  return sha256(concat([1], left, right));
}

/** Returns the number of leaves in the left subtree of a tree with size > 1 leaves. */
export function leftSize(size: number): number {
  let left = 1;
  while (2 * left < size) left *= 2;
  return left;
}

/** Returns the Merkle tree hash of at least one leaf. */
export function merkleRoot(leaves: Uint8Array[]): Uint8Array {
  if (leaves.length === 1) return leafHash(leaves[0]);
  const left = leftSize(leaves.length);
  return innerHash(merkleRoot(leaves.slice(0, left)), merkleRoot(leaves.slice(left)));
}

const GROUP_ORDER = 2n ** 252n + 27742317777372353535851937790883648493n;

/**
 * Verifies a signature under ZIP-215. Web Crypto is much faster but stricter: with S below the
 * group order, its equation implies the cofactored one. So only its acceptance is final.
 */
export async function verifySignature(
  key: Uint8Array,
  message: Uint8Array,
  signature: Uint8Array,
): Promise<boolean> {
  if (new Reader(signature.subarray(32)).littleEndian(32) >= GROUP_ORDER) return false;
  try {
    const imported = await crypto.subtle.importKey("raw", concat(key), "Ed25519", false, [
      "verify",
    ]);
    if (await crypto.subtle.verify("Ed25519", imported, concat(signature), concat(message)))
      return true;
  } catch {
    // Older browsers and pages without HTTPS have no Ed25519.
  }
  ed25519.hashes.sha512 ??= sha512;
  return ed25519.verify(signature, message, key, { zip215: true });
}
