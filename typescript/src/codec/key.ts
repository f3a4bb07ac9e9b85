// The order-preserving key encoding: docs/spec/rows.md#key.
import { concat, decodeAll, equal, fromUtf8, type Reader, toUtf8, Writer } from "./bytes.js";
import { Decimal } from "./decimal.js";
import { MalformedError, UnsupportedError, wellFormed } from "./errors.js";
import { formatJsonb, Json, type JsonTree, MAX_JSON_DEPTH } from "./json.js";
import {
  contentOf,
  decodedInteger,
  decodedInterval,
  fromContent,
  readValue,
  writeValue,
} from "./row.js";
import { DAY, Interval } from "./time.js";
import { elementType, isRange, Kind, MAX_NUMERIC_DIGITS, type Type, typeName } from "./types.js";
import {
  type BoundedArray,
  fitsType,
  flatten,
  floatBits,
  floatFromBits,
  floatSize,
  hasValidShape,
  isPlain,
  nest,
  type Numeric,
  toInteger,
  type Value,
  withScaleOf,
} from "./value.js";

/** The first byte of every key. */
export const KEY_PREFIX = 0x10;
/** The first byte of a column that is not NULL. */
export const NOT_NULL = 0x20;
export const NULL_LAST = 0xf0;

const JsonTag = {
  EmptyDocument: 1,
  Null: 2,
  String: 3,
  Number: 4,
  False: 5,
  True: 6,
  Array: 7,
  Object: 8,
};
const EXPONENT_BIAS = 1 << 14;
/** The single bytes that stand for the numerics that are not finite. */
const NON_FINITE = new Map([
  [0x10, -Infinity],
  [0xe0, Infinity],
  [0xe1, NaN],
]);

export function encodeKey(types: readonly Type[], values: readonly Value[]): Uint8Array {
  return concat([KEY_PREFIX], ...values.map((value, i) => encodeKeyColumn(types[i], value)));
}

/** Returns one column of a key, beginning with its NULL marker. */
export function encodeKeyColumn(type: Type, value: Value): Uint8Array {
  const writer = new Writer();
  writeColumn(writer, type, value);
  return writer.finish();
}

/** Returns the canonical values that have this key. */
export function decodeKey(types: readonly Type[], key: Uint8Array): Value[] {
  const values = decodeAll(key, (reader) => {
    reader.u8();
    return types.map((type) => readColumn(reader, type));
  });
  wellFormed(equal(encodeKey(types, values), key), "a key is not canonical");
  return values;
}

/** Returns the smallest byte string above all that begin with prefix, which is not all ff. */
export function prefixEnd(prefix: Uint8Array): Uint8Array {
  const end = concat(prefix.subarray(0, prefix.findLastIndex((byte) => byte !== 0xff) + 1));
  end[end.length - 1]++;
  return end;
}

export function complement(bytes: Uint8Array): Uint8Array {
  return bytes.map((byte) => ~byte);
}

function integerSize({ kind }: Type): number {
  return kind === Kind.Smallint ? 2 : kind === Kind.Integer || kind === Kind.Date ? 4 : 8;
}

const signBit = (size: number) => 1n << BigInt(8 * size - 1);

function writeSigned(writer: Writer, n: bigint, size: number): void {
  writer.bigEndian(n + signBit(size), size);
}

function readSigned(reader: Reader, size: number): bigint {
  return reader.bigEndian(size) - signBit(size);
}

function checkKeyType(type: Type): void {
  if (!isRange(type)) return;
  throw new UnsupportedError(
    `keys of type ${typeName(type)} are not supported`,
    "Use a query instead.",
  );
}

function writeColumn(writer: Writer, type: Type, value: Value): void {
  checkKeyType(type);
  writer.u8(value === null ? NULL_LAST : NOT_NULL);
  if (value === null) return;
  switch (type.kind) {
    case Kind.Boolean:
      writer.u8(Number(value));
      return;
    case Kind.Numeric:
      return writeNumber(writer, value as Numeric);
    case Kind.Real:
    case Kind.Double: {
      const size = floatSize(type);
      const bits = floatBits((value as number) + 0, size); // -0 + 0 is 0
      writer.bigEndian(bits >= signBit(size) ? ~bits : bits + signBit(size), size);
      return;
    }
    case Kind.Text:
    case Kind.Bytea:
      return writeEscaped(writer, contentOf(type, value));
    case Kind.Uuid:
      return writeValue(writer, type, value);
    case Kind.Interval: {
      const { months, days, micros } = value as Interval;
      return writeSigned(writer, BigInt(months * 30 + days) * DAY + micros, 16);
    }
    case Kind.Jsonb:
      if ((value as Json).text === "[]") writer.u8(JsonTag.EmptyDocument);
      else writeJson(writer, (value as Json).parseExact());
      return;
    case Kind.Array:
      return writeArray(writer, elementType(type), value as Value[] | BoundedArray);
    default:
      return writeSigned(writer, toInteger(value), integerSize(type));
  }
}

function readColumn(reader: Reader, type: Type): Value {
  checkKeyType(type);
  if (reader.u8() === NULL_LAST) return null;
  switch (type.kind) {
    case Kind.Boolean:
      return reader.bool();
    case Kind.Numeric: {
      const special = NON_FINITE.get(reader.data[reader.position]);
      if (special !== undefined) reader.u8();
      const n = withScaleOf(type, special ?? readNumber(reader));
      if (n !== undefined && fitsType(type, n)) return n;
      throw new MalformedError("a numeric does not fit its type");
    }
    case Kind.Real:
    case Kind.Double: {
      const size = floatSize(type);
      const bits = reader.bigEndian(size);
      return floatFromBits(bits >= signBit(size) ? bits - signBit(size) : ~bits, size);
    }
    case Kind.Text:
    case Kind.Bytea:
      return fromContent(type, readEscaped(reader));
    case Kind.Uuid:
      return readValue(reader, type);
    case Kind.Interval:
      return canonicalInterval(readSigned(reader, 16));
    case Kind.Jsonb:
      return new Json(formatJsonb(readJson(reader, 0)));
    case Kind.Array:
      return readArray(reader, elementType(type));
    default:
      return decodedInteger(type, readSigned(reader, integerSize(type)));
  }
}

function canonicalInterval(total: bigint): Interval {
  const clamp = (n: bigint) =>
    n < -(2n ** 31n) ? -(2n ** 31n) : n < 2n ** 31n ? n : 2n ** 31n - 1n;
  const months = clamp(total / (30n * DAY));
  const days = clamp((total - months * 30n * DAY) / DAY);
  return decodedInterval(months, days, total - (months * 30n + days) * DAY);
}

function writeEscaped(writer: Writer, bytes: Uint8Array): void {
  for (const byte of bytes) {
    writer.u8(byte);
    if (byte === 0) writer.u8(0xff);
  }
  writer.u8(0).u8(1);
}

function readEscaped(reader: Reader): Uint8Array {
  const writer = new Writer();
  for (;;) {
    const byte = reader.u8();
    if (byte === 0 && reader.u8() !== 0xff) return writer.finish();
    writer.u8(byte);
  }
}

function writeNumber(writer: Writer, n: Numeric): void {
  if (typeof n === "number") {
    for (const [byte, special] of NON_FINITE) if (Object.is(n, special)) writer.u8(byte);
    return;
  }
  if (n.coefficient === 0n) {
    writer.u8(0x80);
    return;
  }
  const exponent = n.digits.length - n.scale;
  const body = new Writer();
  let first = 0xa6 + exponent;
  if (exponent > 38 || exponent < -37) {
    first = exponent > 0 ? 0xcd : 0x81;
    if (exponent < 0) body.u8(1);
    body.u16(exponent + EXPONENT_BIAS);
  }
  for (const pair of n.digits.replace(/0+$/, "").match(/..?/g) ?? []) {
    body.u8(Number(pair.padEnd(2, "0")) + 1);
  }
  const bytes = body.u8(0).finish();
  if (n.coefficient > 0n) writer.u8(first).raw(bytes);
  else writer.u8(0x100 - first).raw(complement(bytes));
}

function readNumber(reader: Reader): Decimal {
  const sign = reader.u8();
  if (sign === 0x80) return new Decimal(0n);
  const first = sign > 0x80 ? sign : 0x100 - sign;
  const next = () => reader.u8() ^ (sign > 0x80 ? 0 : 0xff);
  let exponent = first - 0xa6;
  let byte = next();
  if (first === 0xcd || (first === 0x81 && byte === 1)) {
    exponent = (first === 0xcd ? byte : next()) * 256 + next() - EXPONENT_BIAS;
    byte = next();
  }
  let digits = "";
  for (; byte !== 0; byte = next()) digits += String(byte - 1).padStart(2, "0");
  const longest = Math.max(exponent, digits.replace(/0$/, "").length - exponent);
  wellFormed(longest <= MAX_NUMERIC_DIGITS, "a number has too many digits");
  return Decimal.parse(`${sign > 0x80 ? "" : "-"}0.${digits}e${exponent}`).normalize();
}

function writeJson(writer: Writer, tree: JsonTree): void {
  if (tree === null) writer.u8(JsonTag.Null);
  else if (typeof tree === "boolean") writer.u8(tree ? JsonTag.True : JsonTag.False);
  else if (typeof tree === "string") writeEscaped(writer.u8(JsonTag.String), toUtf8(tree));
  else if (tree instanceof Decimal) writeNumber(writer.u8(JsonTag.Number), tree);
  else if (Array.isArray(tree)) {
    writer.u8(JsonTag.Array).u32(tree.length);
    for (const item of tree) writeJson(writer, item);
  } else {
    writer.u8(JsonTag.Object).u32(tree.size);
    for (const [name, member] of tree) {
      writeEscaped(writer, toUtf8(name));
      writeJson(writer, member);
    }
  }
}

function readJson(reader: Reader, depth: number): JsonTree {
  wellFormed(depth <= MAX_JSON_DEPTH, "a jsonb is nested too deeply");
  const member = () => readJson(reader, depth + 1);
  switch (reader.u8()) {
    case JsonTag.EmptyDocument:
      return [];
    case JsonTag.Null:
      return null;
    case JsonTag.String:
      return fromUtf8(readEscaped(reader));
    case JsonTag.Number:
      return readNumber(reader);
    case JsonTag.False:
      return false;
    case JsonTag.True:
      return true;
    case JsonTag.Array:
      return reader.repeat(reader.u32(), member);
    case JsonTag.Object:
      return new Map(reader.repeat(reader.u32(), () => [fromUtf8(readEscaped(reader)), member()]));
    default:
      throw new MalformedError("a jsonb has an unknown tag");
  }
}

function writeArray(writer: Writer, element: Type, value: Value[] | BoundedArray): void {
  const array = flatten(value);
  for (const item of array.elements) writeColumn(writer, element, item);
  writer.u8(isPlain(array) ? 1 : 2);
  if (isPlain(array)) return;
  writer.u8(array.lengths.length);
  for (const length of array.lengths) writer.u32(length);
  for (const bound of array.lowerBounds) writeSigned(writer, BigInt(bound), 4);
}

function readArray(reader: Reader, element: Type): Value {
  const elements: Value[] = [];
  while (reader.data[reader.position] > 2) elements.push(readColumn(reader, element));
  if (reader.u8() === 1) return elements;
  const lengths = reader.repeat(reader.u8(), () => reader.u32());
  const lowerBounds = lengths.map(() => Number(readSigned(reader, 4)));
  const array = { elements, lengths, lowerBounds };
  wellFormed(hasValidShape(array), "the dimensions of an array are invalid");
  return nest(array);
}
