// Conversions between values, the data that callers supply, and PostgreSQL's text format.
import { fromHex, toHex } from "./bytes.js";
import { Decimal } from "./decimal.js";
import { ValueError } from "./errors.js";
import { checkText, formatJsonb, Json, parseJson } from "./json.js";
import {
  CalendarDate,
  DAY,
  Interval,
  MAX_TIMESTAMP,
  MIN_TIMESTAMP,
  Time,
  Timestamp,
} from "./time.js";
import {
  elementType,
  isJsonText,
  isPadded,
  isRange,
  Kind,
  maxLength,
  type Type,
  typeName,
} from "./types.js";
import {
  BoundedArray,
  fitsInterval,
  fitsType,
  flatten,
  formatUuid,
  fromInteger,
  hasValidShape,
  inRange,
  MAX_DIMENSIONS,
  MAX_ELEMENTS,
  nest,
  padded,
  shortestReal,
  toInteger,
  parseNumeric,
  trimSpaces,
  type Value,
  withScaleOf,
} from "./value.js";

/**
 * Converts input to a value of a type, or throws a ValueError. Only floats are ever rounded.
 *
 * null and undefined are NULL. A string is read in PostgreSQL's text format, so that for jsonb it
 * is JSON text; Json.from("a") makes a JSON string. A Date is read in UTC.
 */
export function toValue(type: Type, input: unknown): Value {
  if (input === null || input === undefined) return null;
  const value = convert(type, input);
  if (value !== undefined) return value;
  const given =
    typeof input === "string" ? JSON.stringify(input.slice(0, 100)) : `this ${typeof input}`;
  const sqlstate = typeof input === "string" ? "22P02" : "42804";
  throw new ValueError(sqlstate, `${given} is not a value of type ${typeName(type)}`);
}

function convert(type: Type, input: unknown): Value | undefined {
  const text = typeof input === "string" ? input : undefined;
  if (isRange(type)) return text;
  switch (type.kind) {
    case Kind.Boolean:
      if (text !== undefined && /^(t|true|f|false)$/i.test(text)) return /^t/i.test(text);
      return typeof input === "boolean" ? input : undefined;
    case Kind.Smallint:
    case Kind.Integer:
    case Kind.Bigint:
      return toWholeNumber(type, input);
    case Kind.Numeric:
      return toNumeric(type, input);
    case Kind.Real:
    case Kind.Double:
      return toFloat(type, input);
    case Kind.Text:
      if (isJsonText(type)) return toJson(input, (json) => (parseJson(json), json));
      return text === undefined ? undefined : fitText(type, text);
    case Kind.Bytea:
      if (text?.startsWith("\\x") && text.length % 2 === 0 && !/[^0-9a-f]/i.test(text.slice(2))) {
        return fromHex(text.slice(2));
      }
      return input instanceof Uint8Array ? input : undefined;
    case Kind.Uuid:
      if (text === undefined || !/^([0-9a-f]{4}-?){7}[0-9a-f]{4}$/i.test(text)) return undefined;
      return formatUuid(fromHex(text.replaceAll("-", "")));
    case Kind.Jsonb:
      return toJson(input, (json) => formatJsonb(parseJson(json)));
    case Kind.Array:
      return toArray(type, text === undefined ? input : parseArray(text));
    case Kind.Interval:
      return toInterval(type, text === undefined ? input : Interval.parse(text));
    default:
      return toTime(type, input);
  }
}

function outOfRange(type: Type, sqlstate = "22003"): ValueError {
  return new ValueError(sqlstate, `a value is out of range for type ${typeName(type)}`);
}

function wouldRound(type: Type, sqlstate = "22003"): ValueError {
  return new ValueError(sqlstate, `a value has more digits than type ${typeName(type)} keeps`, {
    hint: "Round it first.",
  });
}

function toDecimal(input: unknown): Decimal | undefined {
  if (input instanceof Decimal) return input;
  if (typeof input === "bigint") return new Decimal(input);
  if (typeof input === "string") return Decimal.parse(input);
  if (typeof input !== "number") return undefined;
  if (Math.abs(input) > Number.MAX_SAFE_INTEGER) {
    throw new ValueError("22003", `the number ${input} may already have been rounded`, {
      hint: "Pass a bigint, a Decimal or a string.",
    });
  }
  return Decimal.parse(String(input));
}

function toWholeNumber(type: Type, input: unknown): Value | undefined {
  const decimal = Number.isSafeInteger(input)
    ? new Decimal(BigInt(input as number))
    : toDecimal(input);
  if (!decimal) return undefined;
  const n = decimal.withScale(0)?.coefficient;
  if (n === undefined) throw wouldRound(type);
  if (!inRange(type.kind, n)) throw outOfRange(type);
  return fromInteger(type.kind, n);
}

/** NaN and the infinities must be strings, since such a number is usually a mistake. */
function toNumeric(type: Type, input: unknown): Value | undefined {
  const given = typeof input === "string" ? parseNumeric(input) : toDecimal(input);
  if (given === undefined) return undefined;
  const n = withScaleOf(type, given);
  if (n === undefined) throw wouldRound(type);
  if (!fitsType(type, n)) throw outOfRange(type);
  return n;
}

function toFloat(type: Type, input: unknown): Value | undefined {
  if (typeof input === "string" && /^(NaN|-?Infinity)$/.test(input)) return Number(input);
  const decimal = typeof input === "number" ? undefined : toDecimal(input);
  if (!decimal && typeof input !== "number") return undefined;
  const double = Number(input);
  const n = type.kind === Kind.Real ? shortestReal(Math.fround(double)) : double;
  const overflow = Math.abs(n) === Infinity && (decimal !== undefined || n !== double);
  const underflow = n === 0 && (decimal ? decimal.coefficient !== 0n : double !== 0);
  if (overflow || underflow) throw outOfRange(type);
  return n;
}

function fitText(type: Type, input: string): string {
  const text = isPadded(type) ? trimSpaces(checkText(input)) : checkText(input);
  const limit = maxLength(type);
  if (limit > 0 && text.length > limit && [...text].length > limit) {
    throw new ValueError("22001", `value too long for type ${typeName(type)}`);
  }
  return padded(type, text);
}

function toJson(input: unknown, store: (text: string) => string): Json {
  return new Json(store(typeof input === "string" ? input : Json.from(input).text));
}

/** Checks that microseconds have no more fractional digits than a type keeps. */
function checkPrecision(type: Type, micros: bigint): void {
  if (type.modifier > 0 && micros % 10n ** BigInt(7 - type.modifier) !== 0n) {
    throw wouldRound(type, "22008");
  }
}

function toInterval(type: Type, input: unknown): Value | undefined {
  if (!(input instanceof Interval)) return undefined;
  const { months, days, micros } = input;
  if (!Number.isInteger(months) || !Number.isInteger(days) || typeof micros !== "bigint") {
    return undefined;
  }
  if (!fitsInterval(BigInt(months), BigInt(days), micros)) throw outOfRange(type, "22008");
  checkPrecision(type, micros);
  return input;
}

function toTime(type: Type, input: unknown): Value | undefined {
  const { kind } = type;
  const zoned = kind === Kind.Timestamptz;
  const expected = kind === Kind.Date ? CalendarDate : kind === Kind.Time ? Time : Timestamp;
  let value = typeof input === "string" ? expected.parse(input, zoned) : input;
  if (input instanceof Date && kind !== Kind.Time) {
    const time = Timestamp.fromDate(input, zoned);
    if (kind === Kind.Date && time.micros % DAY !== 0n) {
      throw new ValueError("22008", "a Date for a column of type date must be midnight in UTC");
    }
    value = kind === Kind.Date ? new CalendarDate(Number(time.micros / DAY)) : time;
  }
  if (!(value instanceof expected)) return undefined;
  const valid =
    value instanceof CalendarDate ? Number.isInteger(value.days) : typeof value.micros === "bigint";
  if (!valid) return undefined;
  const n = toInteger(value);
  if (!inRange(kind, n)) throw outOfRange(type, "22008");
  const infinite =
    value instanceof CalendarDate
      ? value.toString().endsWith("infinity")
      : n < MIN_TIMESTAMP || n > MAX_TIMESTAMP;
  if (!infinite) checkPrecision(type, n);
  return fromInteger(kind, n);
}

function toArray(type: Type, input: unknown): Value | undefined {
  const values: unknown = input instanceof BoundedArray ? input.values : input;
  if (!Array.isArray(values)) return undefined;
  let items: unknown[] = Array.from(values);
  const lengths = [items.length];
  while (items.some(Array.isArray)) {
    const length = Array.isArray(items[0]) ? items[0].length : -1;
    if (!items.every((item) => Array.isArray(item) && item.length === length)) {
      throw new ValueError("2202E", "the inner arrays of an array differ in length");
    }
    if (lengths.push(length) > MAX_DIMENSIONS) {
      throw new ValueError("54000", `an array has more than ${MAX_DIMENSIONS} dimensions`);
    }
    items = items.flatMap((item) => Array.from(item as unknown[]));
  }
  if (items.length === 0) return [];
  if (items.length > MAX_ELEMENTS) {
    throw new ValueError("54000", `an array has more than ${MAX_ELEMENTS} elements`);
  }
  const array = {
    elements: items.map((item) => toValue(elementType(type), item)),
    lengths,
    lowerBounds: input instanceof BoundedArray ? input.lowerBounds : lengths.map(() => 1),
  };
  if (!hasValidShape(array)) throw new ValueError("2202E", "the bounds of an array are invalid");
  return nest(array);
}

/** Parses an array literal into its elements' texts. It returns undefined for invalid syntax. */
function parseArray(text: string): Value | undefined {
  const [bounds = ""] = /^(?:\[-?\d+:-?\d+\]){1,6}=/.exec(text) ?? [];
  const pattern = /\s*("[^"\\]*(?:\\.[^"\\]*)*"|[{},]|[^{},"\\\s][^{},"\\]*)/sy;
  pattern.lastIndex = bounds.length;
  const next = () => pattern.exec(text)?.[1].replace(/(?<![ \t\n\r])[ \t\n\r]+$/, "") ?? "";
  const parse = (token: string, depth: number): Value | undefined => {
    if (token === "" || token === "," || token === "}" || depth > MAX_DIMENSIONS) return undefined;
    if (token[0] === '"') return token.slice(1, -1).replace(/\\(.)/gs, "$1");
    if (token !== "{") return /^null$/i.test(token) ? null : token;
    const items: Value[] = [];
    if ((token = next()) === "}") return items;
    for (; ; token = next()) {
      const item = parse(token, depth + 1);
      if (item === undefined) return undefined;
      items.push(item);
      if ((token = next()) !== ",") return token === "}" ? items : undefined;
    }
  };
  const array = parse(next(), 0);
  if (!Array.isArray(array) || pattern.lastIndex !== text.length) return undefined;
  if (!bounds) return array;
  const limits = Array.from(bounds.matchAll(/(-?\d+):(-?\d+)/g), (m) => m.slice(1).map(Number));
  const lengths = limits.map(([lower, upper]) => upper - lower + 1);
  if (String(lengths) !== String(flatten(array).lengths)) return undefined;
  return new BoundedArray(
    array,
    limits.map(([lower]) => lower),
  );
}

/** Returns a value in PostgreSQL's text format, or null for NULL. */
export function formatValue(type: Type, value: Value): string | null {
  if (value === null) return null;
  if (typeof value === "boolean") return value ? "t" : "f";
  if (value instanceof Uint8Array) return `\\x${toHex(value)}`;
  if (Array.isArray(value)) return formatArray(elementType(type), value);
  if (value instanceof BoundedArray) {
    const { lengths } = flatten(value);
    const bounds = value.lowerBounds.map((lower, i) => `[${lower}:${lower + lengths[i] - 1}]`);
    return `${bounds.join("")}=${formatArray(elementType(type), value.values)}`;
  }
  if (type.kind !== Kind.Real && type.kind !== Kind.Double) return value.toString();
  const n = value as number;
  if (n === 0) return Object.is(n, -0) ? "-0" : "0";
  const size = Math.abs(n);
  if (size >= 1e-4 && size < (type.kind === Kind.Real ? 1e6 : 1e15)) return String(n);
  return n.toExponential().replace(/([+-])(\d)$/, "$10$2");
}

function formatArray(element: Type, values: Value[]): string {
  const texts = values.map((value) => {
    if (Array.isArray(value)) return formatArray(element, value);
    const text = formatValue(element, value);
    if (text === null) return "NULL";
    return /^(null)?$|[{},"\\ \t-\r]/i.test(text) ? `"${text.replace(/["\\]/g, "\\$&")}"` : text;
  });
  return `{${texts.join(",")}}`;
}
