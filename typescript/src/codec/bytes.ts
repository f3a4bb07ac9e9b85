// Byte strings, and the primitive encodings of docs/spec/README.md#notation.
import { MalformedError, wellFormed } from "./errors.js";

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export function toUtf8(text: string): Uint8Array {
  return encoder.encode(text);
}

export function fromUtf8(bytes: Uint8Array): string {
  try {
    return decoder.decode(bytes);
  } catch {
    throw new MalformedError("a text is not valid UTF-8");
  }
}

export function toHex(bytes: Uint8Array): string {
  let text = "";
  for (const byte of bytes) text += (byte < 16 ? "0" : "") + byte.toString(16);
  return text;
}

export function fromHex(text: string): Uint8Array {
  wellFormed(text.length % 2 === 0 && !/[^0-9a-f]/i.test(text), "a text is not hexadecimal");
  const bytes = new Uint8Array(text.length / 2);
  for (let i = 0; i < bytes.length; i++) bytes[i] = parseInt(text.slice(2 * i, 2 * i + 2), 16);
  return bytes;
}

/** Compares lexicographically. */
export function compare(a: Uint8Array, b: Uint8Array): number {
  const common = Math.min(a.length, b.length);
  for (let i = 0; i < common; i++) if (a[i] !== b[i]) return a[i] - b[i];
  return a.length - b.length;
}

export function equal(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && compare(a, b) === 0;
}

export function concat(...parts: ArrayLike<number>[]): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    bytes.set(part, at);
    at += part.length;
  }
  return bytes;
}

/** Returns bit i of a bitmap whose bit 0 is the least significant bit of the first byte. */
export function bitAt(bitmap: Uint8Array, i: number): boolean {
  return ((bitmap[i >> 3] >> (i & 7)) & 1) === 1;
}

/** The longest varint holds the coefficient of a numeric. */
const MAX_VARINT_BYTES = 19;

/** Reads canonical encodings, and throws a MalformedError for all others. */
export class Reader {
  readonly data: Uint8Array;
  position = 0;

  constructor(data: Uint8Array) {
    this.data = data;
  }

  get remaining(): number {
    return this.data.length - this.position;
  }

  /** Checks that all bytes have been read. */
  end(): void {
    wellFormed(this.remaining === 0, "bytes follow the end of an encoding");
  }

  /** Returns the next n bytes, without copying them. */
  take(n: number): Uint8Array {
    wellFormed(n <= this.remaining, "an encoding ends early");
    return this.data.subarray(this.position, (this.position += n));
  }

  u8(): number {
    wellFormed(this.remaining > 0, "an encoding ends early");
    return this.data[this.position++];
  }

  u16(): number {
    return this.u8() * 256 + this.u8();
  }

  u32(): number {
    return this.u16() * 65536 + this.u16();
  }

  /** Reads an unsigned integer of size bytes, big-endian. */
  bigEndian(size: number): bigint {
    let n = 0n;
    for (const byte of this.take(size)) n = (n << 8n) | BigInt(byte);
    return n;
  }

  littleEndian(size: number): bigint {
    return this.take(size).reduceRight((n, byte) => (n << 8n) | BigInt(byte), 0n);
  }

  i64(): bigint {
    return BigInt.asIntN(64, this.bigEndian(8));
  }

  /** Reads a 64-bit height or count, none of which can reach 2^53. */
  count64(): number {
    const n = this.u32() * 2 ** 32 + this.u32();
    wellFormed(Number.isSafeInteger(n), "a height or count is out of range");
    return n;
  }

  bool(): boolean {
    const byte = this.u8();
    wellFormed(byte < 2, "a flag is neither 0 nor 1");
    return byte === 1;
  }

  bigVarint(): bigint {
    let n = 0n;
    for (let i = 0; i < MAX_VARINT_BYTES; i++) {
      const byte = this.u8();
      n |= BigInt(byte & 0x7f) << BigInt(7 * i);
      if (byte < 0x80) {
        wellFormed(byte !== 0 || i === 0, "a varint is not in its shortest form");
        return n;
      }
    }
    throw new MalformedError("a varint is too long");
  }

  varint(): number {
    if (this.data[this.position] < 0x80) return this.u8();
    const n = Number(this.bigVarint());
    wellFormed(Number.isSafeInteger(n), "a number is out of range");
    return n;
  }

  zigzag(): bigint {
    const n = this.bigVarint();
    return (n >> 1n) ^ -(n & 1n);
  }

  /** Reads bytes that are preceded by their length as a varint. */
  bytes(): Uint8Array {
    return this.take(this.varint());
  }

  text(): string {
    return fromUtf8(this.bytes());
  }

  /** Reads bytes that are preceded by their length as a u32. */
  blob(): Uint8Array {
    return this.take(this.u32());
  }

  /** Reads bytes that are preceded by their length as a u8. */
  short(): Uint8Array {
    return this.take(this.u8());
  }

  /** Reads a bitmap of n bits, whose unused bits must be 0. */
  bitmap(n: number): Uint8Array {
    const bytes = this.take(Math.ceil(n / 8));
    wellFormed(n % 8 === 0 || bytes[n >> 3] >> (n % 8) === 0, "a bitmap has an unused bit set");
    return bytes;
  }

  /** Reads count items of at least one byte each. */
  repeat<T>(count: number, item: () => T): T[] {
    wellFormed(count <= this.remaining, "an encoding ends early");
    return Array.from({ length: count }, () => item());
  }

  /** Reads items that are preceded by their count as a varint. */
  list<T>(item: () => T): T[] {
    return this.repeat(this.varint(), item);
  }
}

/** Decodes all of bytes with read. */
export function decodeAll<T>(bytes: Uint8Array, read: (reader: Reader) => T): T {
  const reader = new Reader(bytes);
  const value = read(reader);
  reader.end();
  return value;
}

/** Writes what a Reader reads. */
export class Writer {
  private buffer = new Uint8Array(64);
  private length = 0;

  private reserve(n: number): void {
    if (this.length + n <= this.buffer.length) return;
    const larger = new Uint8Array(2 * (this.length + n));
    larger.set(this.buffer);
    this.buffer = larger;
  }

  finish(): Uint8Array<ArrayBuffer> {
    return this.buffer.slice(0, this.length);
  }

  raw(bytes: ArrayLike<number>): this {
    this.reserve(bytes.length);
    this.buffer.set(bytes, this.length);
    this.length += bytes.length;
    return this;
  }

  u8(byte: number): this {
    this.reserve(1);
    this.buffer[this.length++] = byte;
    return this;
  }

  u16(n: number): this {
    return this.u8(n >>> 8).u8(n);
  }

  u32(n: number): this {
    return this.u16(n >>> 16).u16(n);
  }

  /** Writes the lowest size bytes of n in two's complement. */
  bigEndian(n: bigint, size: number): this {
    for (let i = size - 1; i >= 0; i--) this.u8(Number((n >> BigInt(8 * i)) & 0xffn));
    return this;
  }

  littleEndian(n: bigint, size: number): this {
    for (let i = 0; i < size; i++, n >>= 8n) this.u8(Number(n & 0xffn));
    return this;
  }

  i64(n: bigint | number): this {
    return this.bigEndian(BigInt(n), 8);
  }

  varint(value: bigint | number): this {
    let n = BigInt(value);
    for (; n >= 0x80n; n >>= 7n) this.u8(Number(n & 0x7fn) | 0x80);
    return this.u8(Number(n));
  }

  zigzag(n: bigint): this {
    return this.varint(n < 0n ? -2n * n - 1n : 2n * n);
  }

  bytes(bytes: Uint8Array): this {
    return this.varint(bytes.length).raw(bytes);
  }

  blob(bytes: Uint8Array): this {
    return this.u32(bytes.length).raw(bytes);
  }

  short(bytes: Uint8Array): this {
    return this.u8(bytes.length).raw(bytes);
  }

  bitmap(bits: readonly boolean[]): this {
    const bytes = new Uint8Array(Math.ceil(bits.length / 8));
    bits.forEach((bit, i) => {
      if (bit) bytes[i >> 3] |= 1 << (i & 7);
    });
    return this.raw(bytes);
  }
}
