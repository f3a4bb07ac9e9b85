// Reads the key files of `weir keys add`. Errors never quote a file, since it may hold a private key.

const MAX_WORK_FACTOR = 18; // log2 of scrypt's cost, as in client/keys: 256 MiB
const PKCS8_PREFIX = "302e020100300506032b657004220420"; // precedes an Ed25519 seed (RFC 8410)
const AGE_HEADER = /^(age-encryption\.org\/v1\n-> scrypt (\S+) (\d+)\n(\S+)\n---) (\S+)\n/;

export const utf8 = (text) => new TextEncoder().encode(text);
export const hex = (bytes) => Array.from(bytes, (b) => b.toString(16).padStart(2, "0")).join("");
export const fromHex = (text) => Uint8Array.from(text.match(/../g), (pair) => parseInt(pair, 16));
export const concat = (...parts) => Uint8Array.from(parts.flatMap((part) => [...part]));

const latin1 = (text) => Uint8Array.from(text, (c) => c.charCodeAt(0));
const isKey = (text) => typeof text === "string" && /^[0-9a-f]{64}$/i.test(text);
const damaged = () => new Error("This key file is damaged.");

/** @type {(text: string) => {public: string, private?: string, encrypted?: string}} */
export function parse(text) {
  let file;
  try { file = JSON.parse(text); } catch { /* reported below */ }
  if (file?.pkcs11 || file?.command) throw new Error("A browser cannot use a key in a token or behind a command. Sign with the weir command.");
  if (file?.type !== "ed25519" || !isKey(file.public) || !(isKey(file.private) || typeof file.encrypted === "string")) {
    throw new Error("This is not a key file. Choose one from the keys directory of a Weir home.");
  }
  return file;
}

/** Returns the plain key file inside an encrypted one, which is in the age format with a single chunk. */
export async function decrypt(file, passphrase) {
  let bytes;
  try { bytes = atob(file.encrypted.replace(/-----[A-Z ]+-----/g, "")); } catch { throw damaged(); }
  const [header, signed, salt, workFactor, wrapped, mac] = bytes.match(AGE_HEADER) ?? [];
  if (!header || workFactor > MAX_WORK_FACTOR) throw damaged();
  // Web Crypto has neither scrypt nor ChaCha20.
  const [{ scryptAsync }, { hkdf }, { hmac }, { sha256 }, { chacha20poly1305 }] = await Promise.all([
    ...["scrypt", "hkdf", "hmac", "sha2"].map((name) => import(`../packages/noble.hashes-2.5.1/${name}.js`)),
    import("../packages/noble.ciphers-2.5.0/chacha.js")]);
  const wrapping = await scryptAsync(utf8(passphrase), latin1(`age-encryption.org/v1/scrypt${atob(salt)}`), { N: 2 ** workFactor, r: 8, p: 1 });
  const nonce = new Uint8Array(12), body = latin1(bytes.slice(header.length));
  let fileKey, text;
  try { fileKey = chacha20poly1305(wrapping, nonce).decrypt(latin1(atob(wrapped))); } catch { throw new Error("The passphrase is wrong."); }
  const derive = (context, purpose) => hkdf(sha256, fileKey, context, utf8(purpose), 32);
  if (hex(hmac(sha256, derive(undefined, "header"), latin1(signed))) !== hex(latin1(atob(mac)))) throw damaged();
  nonce[11] = 1; // marks the last chunk
  try { text = chacha20poly1305(derive(body.slice(0, 16), "payload"), nonce).decrypt(body.slice(16)); } catch { throw damaged(); }
  return { public: file.public, private: parse(new TextDecoder().decode(text)).private };
}

/** Returns the private key of a plain file, in a form that scripts can use but not read. */
export async function privateKey(file) {
  const { subtle } = crypto, probe = utf8("weir/console/probe");
  const key = await subtle.importKey("pkcs8", fromHex(PKCS8_PREFIX + file.private), "Ed25519", false, ["sign"]).catch(() => {
    throw new Error("This browser cannot sign with Ed25519. Update it, or sign with the weir command.");
  });
  const half = await subtle.importKey("raw", fromHex(file.public), "Ed25519", false, ["verify"]);
  if (!await subtle.verify("Ed25519", half, await subtle.sign("Ed25519", key, probe), probe)) throw damaged();
  return key;
}
