// The columnar encoding of a batch of rows: docs/spec/payload.md.
import { bitAt, decodeAll, equal, type Reader, Writer } from "./bytes.js";
import type { Decimal } from "./decimal.js";
import { UnsupportedError, wellFormed } from "./errors.js";
import { isNarrow } from "./json.js";
import {
  contentOf,
  decodedInteger,
  decodedInterval,
  decodedNumeric,
  fromContent,
  hasLength,
  readValue,
  writeValue,
} from "./row.js";
import type { Interval } from "./time.js";
import { Kind, type Type } from "./types.js";
import { inRange, toInteger, type Numeric, type Value } from "./value.js";

/** What a row of a change does to its table. */
export const Op = { Insert: 1, Upsert: 2, Delete: 3 } as const;

export interface Payload {
  /** Writers use format 2. Batches from protocol version 1 have format 1. */
  format: 1 | 2;
  /** The values of each row, as toValue returns them. */
  rows: readonly (readonly Value[])[];
  /** The Op of each row of a change. An append has none. */
  ops?: readonly number[];
}

const Codec = {
  Frame: 1,
  Bits: 2,
  Numeric: 3,
  Float: 4,
  Bytes: 5,
  Uuid: 6,
  Interval: 7,
  Ops: 8,
  Delta: 9,
};

/** The form of a numeric column in which some value is not narrow. */
const WIDE_FORM = 2;

/** The upper limit of the parameter batch_rows. */
const MAX_ROWS = 1 << 20;

function codecOf(type: Type, format: number): number {
  switch (type.kind) {
    case Kind.Boolean:
      return Codec.Bits;
    case Kind.Numeric:
      return Codec.Numeric;
    case Kind.Real:
    case Kind.Double:
      return Codec.Float;
    case Kind.Uuid:
      return Codec.Uuid;
    case Kind.Interval:
      return Codec.Interval;
    case Kind.Timestamp:
    case Kind.Timestamptz:
      return format === 2 ? Codec.Delta : Codec.Frame;
    default:
      return hasLength(type) ? Codec.Bytes : Codec.Frame;
  }
}

export function encodePayload(types: readonly Type[], { format, rows, ops }: Payload): Uint8Array {
  const writer = new Writer().u8(2 * format - (ops ? 0 : 1)).varint(rows.length);
  if (ops) writer.u8(Codec.Ops).bitmap(ops.flatMap((op) => [(op & 1) !== 0, (op & 2) !== 0]));
  writer.varint(types.length);
  types.forEach((type, i) => {
    const column = format === 2 ? new Writer() : writer;
    const codec = codecOf(type, format);
    const values = rows.map((row) => row[i]).filter((value) => value !== null);
    column.u8(codec).u8(Number(values.length < rows.length));
    if (values.length < rows.length) column.bitmap(rows.map((row) => row[i] === null));
    if (values.length > 0) writeValues(column, type, codec, values);
    if (format === 2) writer.bytes(column.finish());
  });
  return writer.finish();
}

/** Decodes a payload that is not compressed. */
export function decodePayload(types: readonly Type[], bytes: Uint8Array): Payload {
  const payload = decodeAll(bytes, (reader): Payload => {
    const tag = reader.u8();
    if (tag < 1 || tag > 4) throw new UnsupportedError(`a payload has the unknown format ${tag}`);
    const format = tag > 2 ? 2 : 1;
    const count = reader.varint();
    wellFormed(count <= MAX_ROWS, "a payload has too many rows");
    const ops = tag % 2 === 0 ? readOps(reader, count) : undefined;
    wellFormed(reader.varint() === types.length, "a payload has the wrong number of columns");
    const columns = types.map((type) => {
      const read = (from: Reader) => readColumn(from, type, codecOf(type, format), count);
      return format === 2 ? decodeAll(reader.bytes(), read) : read(reader);
    });
    const rows = Array.from({ length: count }, (_, i) => columns.map((column) => column[i]));
    return ops ? { format, rows, ops } : { format, rows };
  });
  wellFormed(equal(encodePayload(types, payload), bytes), "a payload is not canonical");
  return payload;
}

function readOps(reader: Reader, count: number): number[] {
  wellFormed(reader.u8() === Codec.Ops, "a change has no operations");
  const bits = reader.bitmap(2 * count);
  const ops = Array.from({ length: count }, (_, i) => (bits[i >> 2] >> (2 * (i & 3))) & 3);
  wellFormed(!ops.includes(0), "a change has an unknown operation");
  return ops;
}

function readColumn(reader: Reader, type: Type, codec: number, count: number): Value[] {
  wellFormed(reader.u8() === codec, "a column has the wrong codec");
  if (!reader.bool()) return count > 0 ? readValues(reader, type, codec, count) : [];
  const bitmap = reader.bitmap(count);
  const nulls = Array.from({ length: count }, (_, i) => bitAt(bitmap, i));
  const present = nulls.filter((isNull) => !isNull).length;
  const values = present > 0 ? readValues(reader, type, codec, present) : [];
  let next = 0;
  return nulls.map((isNull) => (isNull ? null : values[next++]));
}

/** Writes integers with frame-of-reference encoding. */
function writeFrame(writer: Writer, numbers: bigint[]): void {
  if (numbers.length === 0) return;
  const least = numbers.reduce((a, b) => (b < a ? b : a));
  const span = numbers.reduce((a, b) => (b > a ? b : a)) - least;
  const width = span < 1n << 8n ? 1 : span < 1n << 16n ? 2 : span < 1n << 32n ? 4 : 8;
  writer.zigzag(least).u8(width);
  for (const n of numbers) writer.littleEndian(n - least, width);
}

function readFrame(reader: Reader, count: number): bigint[] {
  if (count === 0) return [];
  const least = reader.zigzag();
  const width = reader.u8();
  wellFormed([1, 2, 4, 8].includes(width), "a frame has an invalid width");
  return reader.repeat(count, () => least + reader.littleEndian(width));
}

function writeValues(writer: Writer, type: Type, codec: number, values: Value[]): void {
  switch (codec) {
    case Codec.Frame:
      return writeFrame(writer, values.map(toInteger));
    case Codec.Delta: {
      const times = values.map(toInteger);
      const deltas = times.slice(1).map((time, i) => BigInt.asIntN(64, time - times[i]));
      return writeFrame(writer.zigzag(times[0]), deltas);
    }
    case Codec.Bits:
      writer.bitmap(values as boolean[]);
      return;
    case Codec.Numeric:
      return writeNumerics(writer, type, values as Numeric[]);
    case Codec.Bytes: {
      const contents = values.map((value) => contentOf(type, value));
      const lengths = contents.map((content) => BigInt(content.length));
      writeFrame(writer, lengths);
      for (const content of contents) writer.raw(content);
      return;
    }
    case Codec.Interval:
      for (const field of ["months", "days", "micros"] as const) {
        const numbers = (values as Interval[]).map((interval) => BigInt(interval[field]));
        writeFrame(writer, numbers);
      }
      return;
    default:
      for (const value of values) writeValue(writer, type, value);
  }
}

function readValues(reader: Reader, type: Type, codec: number, count: number): Value[] {
  switch (codec) {
    case Codec.Frame:
      return readFrame(reader, count).map((n) => decodedInteger(type, n));
    case Codec.Delta: {
      let time = reader.zigzag();
      const deltas = [0n, ...readFrame(reader, count - 1)];
      return deltas.map((delta) => decodedInteger(type, (time = BigInt.asIntN(64, time + delta))));
    }
    case Codec.Bits: {
      const bits = reader.bitmap(count);
      return Array.from({ length: count }, (_, i) => bitAt(bits, i));
    }
    case Codec.Numeric:
      return readNumerics(reader, type, count);
    case Codec.Bytes:
      return readFrame(reader, count).map((length) => {
        wellFormed(length >= 0n, "a length is negative");
        return fromContent(type, reader.take(Number(length)));
      });
    case Codec.Interval: {
      const [months, days, micros] = [0, 1, 2].map(() => readFrame(reader, count));
      return months.map((_, i) => decodedInterval(months[i], days[i], micros[i]));
    }
    default:
      return reader.repeat(count, () => readValue(reader, type));
  }
}

function writeNumerics(writer: Writer, type: Type, all: Numeric[]): void {
  if (!all.every(isNarrow)) {
    writer.u8(WIDE_FORM);
    for (const value of all) writeValue(writer, type, value);
    return;
  }
  const values = all as Decimal[];
  const scales = values.map((n) => n.scale);
  if (scales.every((scale) => scale === scales[0])) writer.u8(0).u8(scales[0]);
  else writer.u8(1).raw(scales);
  const coefficients = values.map((n) => n.coefficient);
  if (coefficients.every((n) => inRange(Kind.Bigint, n))) writeFrame(writer.u8(0), coefficients);
  else coefficients.reduce((to, n) => to.littleEndian(n, 16), writer.u8(1));
}

function readNumerics(reader: Reader, type: Type, count: number): Value[] {
  const form = reader.u8();
  if (form === WIDE_FORM) return reader.repeat(count, () => readValue(reader, type));
  const scales = form === 1 ? reader.take(count) : new Uint8Array(count).fill(reader.u8());
  const coefficients = reader.bool()
    ? reader.repeat(count, () => BigInt.asIntN(128, reader.littleEndian(16)))
    : readFrame(reader, count);
  return coefficients.map((n, i) => decodedNumeric(type, n, scales[i]));
}
