import { getPublicKey, hashes, sign } from "@noble/ed25519";
import { sha512 } from "@noble/hashes/sha2.js";
import { bytesToHex, hexToBytes, randomBytes } from "@noble/hashes/utils.js";

import { AuthorizationError } from "./errors.js";

/** Signs with an Ed25519 key. Implement it to keep the key in WebCrypto or in a key service. */
export interface SigningKey {
  /** The public key, as 64 hexadecimal digits. */
  readonly publicKey: string;
  sign(message: Uint8Array): Uint8Array | Promise<Uint8Array>;
}

/** The fields that a key file can have in place of the private key. */
const PROTECTIONS = {
  encrypted: "is encrypted with a passphrase",
  pkcs11: "is in a PKCS#11 token",
  command: "is behind a signing command",
};

/** An Ed25519 key in memory. Printing or serialising it shows only the public key. */
export class Key implements SigningKey {
  readonly publicKey: string;
  readonly #seed: Uint8Array;

  /** Takes the 32-byte private key of RFC 8032. */
  constructor(seed: Uint8Array) {
    if (!(seed instanceof Uint8Array) || seed.length !== 32) {
      throw new AuthorizationError("28000", "a private key must be 32 bytes");
    }
    hashes.sha512 ??= sha512;
    this.#seed = Uint8Array.from(seed);
    this.publicKey = bytesToHex(getPublicKey(this.#seed));
  }

  static generate(): Key {
    return new Key(randomBytes(32));
  }

  /** Reads the contents of a key file, as `weir keys add` writes it. */
  static parse(file: string | Uint8Array): Key {
    let key: Key | undefined;
    let protection: string | undefined;
    try {
      const text = typeof file === "string" ? file : new TextDecoder().decode(file);
      const fields = JSON.parse(text) as Record<string, string>;
      protection = Object.entries(PROTECTIONS).find(([field]) => field in fields)?.[1];
      key = new Key(hexToBytes(fields.private));
      if (fields.type !== "ed25519" || fields.public !== key.publicKey) key = undefined;
    } catch {
      // The cause is dropped, because it may quote the private key.
    }
    if (key) return key;
    if (protection) {
      throw new AuthorizationError("28000", `this key ${protection}, which Key does not support`, {
        hint: "Implement SigningKey for your key store, or write through weir light --key.",
      });
    }
    throw new AuthorizationError("28000", "this is not a valid Ed25519 key file", {
      hint: "Pass the contents of a file in the keys directory of a Weir home, not its path.",
    });
  }

  /** Returns the contents of a key file, including the private key. */
  export(): string {
    const fields = { type: "ed25519", public: this.publicKey, private: bytesToHex(this.#seed) };
    return `${JSON.stringify(fields, null, 2)}\n`;
  }

  sign(message: Uint8Array): Uint8Array {
    return sign(message, this.#seed);
  }
}
