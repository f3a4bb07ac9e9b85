// The row encoding: docs/spec/rows.md#row. Encoders expect values as toValue returns them.
import { bitAt, decodeAll, fromHex, fromUtf8, type Reader, toUtf8, Writer } from "./bytes.js";
import { Decimal } from "./decimal.js";
import { MalformedError, ValueError, wellFormed } from "./errors.js";
import { formatJsonb, isNarrow, Json, parseJson } from "./json.js";
import { Interval } from "./time.js";
import { elementType, isJsonText, isPadded, isRange, Kind, MAX_NUMERIC_DIGITS, type Type } from "./types.js";
import {
  type BoundedArray,
  fitsInterval,
  fitsType,
  flatten,
  floatBits,
  floatFromBits,
  floatSize,
  formatUuid,
  fromInteger,
  hasValidShape,
  inRange,
  isPlain,
  MAX_ELEMENTS,
  nest,
  type Numeric,
  padded,
  parseNumeric,
  toInteger,
  trimSpaces,
  type Value,
} from "./value.js";

/** Added to the element kind of an array whose dimensions follow. */
const SHAPED = 64;
/** Stands in place of the scale of a numeric that is not narrow, whose text follows. */
const WIDE = 0xff;

export function encodeRow(types: readonly Type[], values: readonly Value[]): Uint8Array {
  const writer = new Writer().bitmap(values.map((value) => value === null));
  values.forEach((value, i) => {
    if (value !== null) writeValue(writer, types[i], value);
  });
  return writer.finish();
}

export function decodeRow(types: readonly Type[], bytes: Uint8Array): Value[] {
  return decodeAll(bytes, (reader) => {
    const nulls = reader.bitmap(types.length);
    return types.map((type, i) => (bitAt(nulls, i) ? null : readValue(reader, type)));
  });
}

/** Reports whether the values of a type are encoded as bytes with a length. */
export function hasLength(type: Type): boolean {
  const kinds: number[] = [Kind.Text, Kind.Bytea, Kind.Jsonb, Kind.Array];
  return kinds.includes(type.kind) || isRange(type);
}

export function writeValue(writer: Writer, type: Type, value: Value): void {
  if (hasLength(type)) writer.bytes(contentOf(type, value));
  else if (type.kind === Kind.Numeric) writeNumeric(writer, value as Numeric);
  else if (value instanceof Interval) {
    writer.zigzag(BigInt(value.months)).zigzag(BigInt(value.days)).zigzag(value.micros);
  } else if (type.kind === Kind.Uuid) writer.raw(fromHex((value as string).replaceAll("-", "")));
  else if (type.kind === Kind.Real || type.kind === Kind.Double) {
    writer.littleEndian(floatBits(value as number, floatSize(type)), floatSize(type));
  } else writer.zigzag(toInteger(value));
}

function writeNumeric(writer: Writer, n: Numeric): void {
  if (n instanceof Decimal && isNarrow(n)) writer.u8(n.scale).zigzag(n.coefficient);
  else writer.u8(WIDE).bytes(toUtf8(n.toString()));
}

function readWideNumeric(reader: Reader, type: Type): Numeric {
  const bytes = reader.bytes();
  wellFormed(bytes.length <= 2 * MAX_NUMERIC_DIGITS + 2, "a numeric has too many digits");
  const text = fromUtf8(bytes);
  wellFormed(/^(NaN|-?Infinity|-?\d+(\.\d+)?)$/.test(text), "a numeric is invalid");
  const n = parseNumeric(text);
  wellFormed(!isNarrow(n) && n.toString() === text, "a numeric is not canonical");
  wellFormed(fitsType(type, n), "a numeric does not fit its type");
  return n;
}

export function readValue(reader: Reader, type: Type): Value {
  if (hasLength(type)) return fromContent(type, reader.bytes());
  switch (type.kind) {
    case Kind.Numeric: {
      const scale = reader.u8();
      if (scale === WIDE) return readWideNumeric(reader, type);
      return decodedNumeric(type, reader.zigzag(), scale);
    }
    case Kind.Interval:
      return decodedInterval(reader.zigzag(), reader.zigzag(), reader.zigzag());
    case Kind.Uuid:
      return formatUuid(reader.take(16));
    case Kind.Real:
    case Kind.Double: {
      const bits = reader.littleEndian(floatSize(type));
      const n = floatFromBits(bits, floatSize(type));
      wellFormed(!Number.isNaN(n) || bits === floatBits(n, floatSize(type)), "a NaN is invalid");
      return n;
    }
    default:
      return decodedInteger(type, reader.zigzag());
  }
}

export function decodedInteger(type: Type, n: bigint): Value {
  wellFormed(inRange(type.kind, n), "a value is out of range");
  return fromInteger(type.kind, n);
}

export function decodedNumeric(type: Type, coefficient: bigint, scale: number): Decimal {
  const n = new Decimal(coefficient, scale);
  wellFormed(isNarrow(n) && fitsType(type, n), "a numeric does not fit its type");
  return n;
}

export function decodedInterval(months: bigint, days: bigint, micros: bigint): Interval {
  wellFormed(fitsInterval(months, days, micros), "an interval is out of range");
  return new Interval(Number(months), Number(days), micros);
}

/** Returns the bytes of a text, bytea, jsonb or array, without their length. */
export function contentOf(type: Type, value: Value): Uint8Array {
  if (value instanceof Uint8Array) return value;
  if (value instanceof Json) return toUtf8(value.text);
  if (typeof value === "string") return toUtf8(isPadded(type) ? trimSpaces(value) : value);
  const array = flatten(value as Value[] | BoundedArray);
  const element = elementType(type);
  const writer = new Writer().u8(element.kind + (isPlain(array) ? 0 : SHAPED));
  if (!isPlain(array)) {
    writer.varint(array.lengths.length);
    array.lengths.forEach((length, i) =>
      writer.varint(length).zigzag(BigInt(array.lowerBounds[i])),
    );
  }
  const nulls = array.elements.map((item) => item === null);
  writer.varint(2 * nulls.length + Number(nulls.includes(true)));
  if (nulls.includes(true)) writer.bitmap(nulls);
  for (const item of array.elements) if (item !== null) writeValue(writer, element, item);
  return writer.finish();
}

/** The inverse of contentOf. */
export function fromContent(type: Type, bytes: Uint8Array): Value {
  if (type.kind === Kind.Bytea) return new Uint8Array(bytes);
  if (type.kind === Kind.Array) return decodeAll(bytes, (r) => readArray(r, elementType(type)));
  wellFormed(!bytes.includes(0), "a text contains NUL");
  const text = fromUtf8(bytes);
  if (type.kind === Kind.Text) return isJsonText(type) ? new Json(text) : padded(type, text);
  if (isRange(type)) return text; // validators have checked its form
  try {
    if (formatJsonb(parseJson(text)) === text) return new Json(text);
  } catch (error) {
    if (!(error instanceof ValueError)) throw error;
  }
  throw new MalformedError("a jsonb is not canonical");
}

function readArray(reader: Reader, element: Type): Value {
  const kind = reader.u8();
  const shaped = kind === element.kind + SHAPED;
  wellFormed(shaped || kind === element.kind, "an array has elements of another type");
  const dimensions = shaped ? reader.list(() => [reader.varint(), Number(reader.zigzag())]) : [];
  const word = reader.varint();
  const count = Math.floor(word / 2);
  wellFormed(count <= MAX_ELEMENTS, "an array has too many elements");
  const nulls = word % 2 === 1 ? reader.bitmap(count) : undefined;
  wellFormed(!nulls || nulls.some(Boolean), "an array has NULL bits but no NULL");
  const elements = Array.from({ length: count }, (_, i) =>
    nulls && bitAt(nulls, i) ? null : readValue(reader, element),
  );
  if (!shaped) return elements;
  const array = {
    elements,
    lengths: dimensions.map(([length]) => length),
    lowerBounds: dimensions.map(([, bound]) => bound),
  };
  wellFormed(hasValidShape(array) && !isPlain(array), "the dimensions of an array are invalid");
  return nest(array);
}
