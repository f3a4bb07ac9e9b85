import { readFileSync } from "node:fs";

export const vectorDirectory = new URL("../../../docs/spec/vectors/", import.meta.url);

/** Reads a vector file. Integers beyond 2^53 become strings. */
export function vectors(file) {
  const text = readFileSync(new URL(file, vectorDirectory), "utf8");
  return JSON.parse(text.replace(/(?<!\\)": (-?\d{16,})/g, '": "$1"'));
}

/** Yields bytes with each single bit flipped in turn, followed by an unchanged tail. */
export function* bitFlips(bytes, tail = []) {
  for (let bit = 0; bit < 8 * bytes.length; bit++) {
    const mutant = Uint8Array.from([...bytes, ...tail]);
    mutant[bit >> 3] ^= 1 << (bit & 7);
    yield mutant;
  }
}
