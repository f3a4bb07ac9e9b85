// How JavaScript represents the values of each SQL type.
import { toHex } from "./bytes.js";
import { Decimal } from "./decimal.js";
import { fitsNumeric, type Json } from "./json.js";
import {
  CalendarDate,
  DAY,
  type Interval,
  MAX_DATE,
  MAX_TIMESTAMP,
  MIN_DATE,
  MIN_TIMESTAMP,
  Time,
  Timestamp,
} from "./time.js";
import { isPadded, Kind, maxLength, numericModifier, type Type } from "./types.js";

/**
 * A value of a column. smallint, integer, real and double precision are numbers; bigint is a
 * bigint; uuid, enums and types such as inet are strings; arrays of several dimensions are nested.
 * A numeric is a Decimal, but a number if it is NaN or infinite. Ranges are strings.
 */
export type Value =
  | null
  | boolean
  | number
  | bigint
  | string
  | Uint8Array
  | Decimal
  | CalendarDate
  | Time
  | Timestamp
  | Interval
  | Json
  | Value[]
  | BoundedArray;

export const MAX_DIMENSIONS = 6;
export const MAX_ELEMENTS = 262_144;

/** An array in which some dimension does not begin at 1, such as '[0:1]={7,8}'. */
export class BoundedArray {
  readonly values: Value[];
  readonly lowerBounds: number[];

  constructor(values: Value[], lowerBounds: number[]) {
    this.values = values;
    this.lowerBounds = lowerBounds;
  }
}

/** An array as the encodings store it. An empty array has one dimension. */
export interface FlatArray {
  elements: Value[];
  lengths: number[];
  lowerBounds: number[];
}

export function flatten(array: Value[] | BoundedArray): FlatArray {
  let elements = Array.isArray(array) ? array : array.values;
  const lengths = [elements.length];
  while (Array.isArray(elements[0])) {
    lengths.push(elements[0].length);
    elements = elements.flat();
  }
  const lowerBounds = Array.isArray(array) ? lengths.map(() => 1) : array.lowerBounds;
  return { elements, lengths, lowerBounds };
}

/** Reports whether an array has one dimension, which begins at 1. */
export function isPlain({ lowerBounds }: FlatArray): boolean {
  return lowerBounds.length === 1 && lowerBounds[0] === 1;
}

/** Reports whether the dimensions of an array that is not plain are valid. */
export function hasValidShape({ elements, lengths, lowerBounds }: FlatArray): boolean {
  return (
    elements.length > 0 &&
    lengths.length > 0 &&
    lengths.length <= MAX_DIMENSIONS &&
    lengths.length === lowerBounds.length &&
    lengths.reduce((a, b) => a * b) === elements.length &&
    lowerBounds.every((bound, i) => bound === (bound | 0) && bound + lengths[i] <= 2 ** 31)
  );
}

export function nest({ elements, lengths, lowerBounds }: FlatArray): Value[] | BoundedArray {
  let values = elements;
  for (const n of lengths.slice(1).reverse()) {
    const inner = values;
    values = Array.from({ length: inner.length / n }, (_, i) => inner.slice(i * n, (i + 1) * n));
  }
  return lowerBounds.every((bound) => bound === 1) ? values : new BoundedArray(values, lowerBounds);
}

const signed = (bits: bigint) => [-(1n << (bits - 1n)), (1n << (bits - 1n)) - 1n] as const;

/** The kinds that have an underlying integer, with its range, including the infinities. */
const INTEGER_RANGES = new Map<number, readonly [bigint, bigint]>([
  [Kind.Boolean, [0n, 1n]],
  [Kind.Smallint, signed(16n)],
  [Kind.Integer, signed(32n)],
  [Kind.Bigint, signed(64n)],
  [Kind.Date, [MIN_DATE - 1n, MAX_DATE + 1n]],
  [Kind.Time, [0n, DAY]],
  [Kind.Timestamp, [MIN_TIMESTAMP - 1n, MAX_TIMESTAMP + 1n]],
  [Kind.Timestamptz, [MIN_TIMESTAMP - 1n, MAX_TIMESTAMP + 1n]],
]);

export function inRange(kind: number, n: bigint): boolean {
  const range = INTEGER_RANGES.get(kind);
  return range !== undefined && n >= range[0] && n <= range[1];
}

/** Returns the underlying integer of a boolean, an integer, a date, a time or a timestamp. */
export function toInteger(value: Value): bigint {
  if (value instanceof CalendarDate) return BigInt(value.days);
  if (value instanceof Time || value instanceof Timestamp) return value.micros;
  return BigInt(value as boolean | number | bigint);
}

export function fromInteger(kind: number, n: bigint): Value {
  switch (kind) {
    case Kind.Boolean:
      return n === 1n;
    case Kind.Bigint:
      return n;
    case Kind.Date:
      return new CalendarDate(Number(n));
    case Kind.Time:
      return new Time(n);
    case Kind.Timestamp:
    case Kind.Timestamptz:
      return new Timestamp(n, kind === Kind.Timestamptz);
    default:
      return Number(n);
  }
}

/** A value of type numeric. NaN and the infinities are numbers. */
export type Numeric = Decimal | number;

/** Parses the text of a numeric. */
export function parseNumeric(text: string): Numeric {
  return /^(NaN|-?Infinity)$/.test(text) ? Number(text) : Decimal.parse(text);
}

/** Gives a number the scale of a numeric type. Returns undefined if that would round it. */
export function withScaleOf(type: Type, n: Numeric): Numeric | undefined {
  if (type.modifier === 0 || typeof n === "number") return n;
  const [, scale] = numericModifier(type);
  const scaled = n.withScale(Math.max(scale, 0));
  return scale < 0 && scaled && scaled.coefficient % 10n ** BigInt(-scale) !== 0n ? undefined : scaled;
}

export function fitsType(type: Type, n: Numeric): boolean {
  if (typeof n === "number") return type.modifier === 0 || Number.isNaN(n);
  if (type.modifier === 0) return fitsNumeric(n);
  const [precision, scale] = numericModifier(type);
  const whole = n.coefficient === 0n ? -Infinity : n.digits.length - n.scale;
  return withScaleOf(type, n) === n && whole <= precision - scale;
}

export function fitsInterval(months: bigint, days: bigint, micros: bigint): boolean {
  return (
    inRange(Kind.Integer, months) && inRange(Kind.Integer, days) && inRange(Kind.Bigint, micros)
  );
}

const scratch = new DataView(new ArrayBuffer(8));

/** Returns the IEEE 754 bits of a float of 4 or 8 bytes, with the one NaN that is valid. */
export function floatBits(n: number, size: number): bigint {
  if (Number.isNaN(n)) return size === 4 ? 0x7fc00000n : 0x7ff8000000000000n;
  if (size === 4) scratch.setFloat32(0, n);
  else scratch.setFloat64(0, n);
  return size === 4 ? BigInt(scratch.getUint32(0)) : scratch.getBigUint64(0);
}

/** The inverse of floatBits. A real becomes the number that it prints as: 0.1, not 0.100000001. */
export function floatFromBits(bits: bigint, size: number): number {
  scratch.setBigUint64(0, bits);
  return size === 4 ? shortestReal(scratch.getFloat32(4)) : scratch.getFloat64(0);
}

export function shortestReal(real: number): number {
  if (real === 0) return real;
  for (let digits = 1; digits <= 9; digits++) {
    const n = Number(real.toPrecision(digits));
    if (Math.fround(n) === real) return n;
  }
  return real;
}

export function floatSize(type: Type): number {
  return type.kind === Kind.Real ? 4 : 8;
}

export function formatUuid(bytes: Uint8Array): string {
  return toHex(bytes).replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

export function trimSpaces(text: string): string {
  let end = text.length;
  while (text[end - 1] === " ") end--;
  return text.slice(0, end);
}

/** Adds the spaces that a char(n) has on output. */
export function padded(type: Type, text: string): string {
  if (!isPadded(type)) return text;
  return text + " ".repeat(Math.max(maxLength(type) - [...text].length, 0));
}
