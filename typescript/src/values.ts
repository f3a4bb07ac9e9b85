// Converts between JavaScript values and PostgreSQL's text format, which the HTTP API uses.
import type { Type, Value } from "./codec/index.js";
import { BoundedArray, CalendarDate, Decimal, Interval, Json, Kind } from "./codec/index.js";
import { parseType, Time, Timestamp, toHex, toValue } from "./codec/index.js";
import { parseNumeric } from "./codec/value.js";
import { DataError } from "./errors.js";
import type { Column, Row } from "./results.js";
import { malformed } from "./transport.js";

/** A value for a parameter or a column. Other objects are JSON. */
export type Input = Value | Date | readonly Input[] | { readonly [name: string]: unknown };

function parserOf(name: string): (text: string) => Value {
  let type: Type;
  try {
    type = parseType(name);
  } catch {
    return (text) => text; // a type that no column can have, such as record
  }
  // box[] separates its elements with semicolons, and a result's numeric may exceed a column's.
  if (name === "box[]") return (text) => text;
  if (type.kind === Kind.Numeric) return parseNumeric;
  if (type.kind === Kind.Jsonb || name === "json") return (text) => new Json(text);
  // toValue pads a char(n), as PostgreSQL does and the HTTP API does not.
  if (type.kind === Kind.Text && !name.startsWith("character(")) return (text) => text;
  return (text) => toValue(type, text);
}

export function readColumns(columns: unknown): Column[] {
  if (!Array.isArray(columns)) throw malformed("the columns are missing");
  return (columns as Partial<Column>[]).map((column) => {
    const { name, type } = column ?? {};
    if (typeof name !== "string" || typeof type !== "string")
      throw malformed("a column is invalid");
    return { name, type };
  });
}

/** Returns a function that converts a row of texts into an object. */
export function rowReader(columns: readonly Column[]): (texts: unknown) => Row {
  const parsers = columns.map((column) => parserOf(column.type));
  const names = propertyNames(columns);
  return (texts) => {
    if (!Array.isArray(texts) || texts.length !== names.length) {
      throw malformed("a row does not match the columns");
    }
    const entry = (text: unknown, i: number): [string, Value] => {
      try {
        if (text === null) return [names[i], null];
        if (typeof text === "string") return [names[i], parsers[i](text)];
      } catch {
        // reported below
      }
      throw malformed(`a value of column ${JSON.stringify(names[i])} is not ${columns[i].type}`);
    };
    // Unlike an assignment, fromEntries also works for a column named __proto__.
    return Object.fromEntries(texts.map(entry));
  };
}

/** Numbers repeated column names, as in id, id_2, so that no value hides another. */
function propertyNames(columns: readonly Column[]): string[] {
  const given = new Set(columns.map((column) => column.name));
  const used = new Set<string>();
  return columns.map(({ name }) => {
    let unique = name;
    for (let n = 2; used.has(unique) || (unique !== name && given.has(unique)); n++) {
      unique = `${name}_${n}`;
    }
    used.add(unique);
    return unique;
  });
}

/** Refuses a string that UTF-8 encoding would alter, or that SQL cannot hold. */
export function checkText(text: string): string {
  if (/\p{Surrogate}/u.test(text) || text.includes("\0")) {
    throw new DataError("22021", "text cannot contain U+0000 or an unpaired surrogate");
  }
  return text;
}

/** The classes whose toString returns PostgreSQL's text format. */
const printable = [Decimal, Timestamp, CalendarDate, Time, Interval, Json];

/** Returns a parameter in PostgreSQL's text format, or null. */
export function toText(value: unknown): string | null {
  if (value === null) return null;
  if (typeof value === "string") return checkText(value);
  if (typeof value === "number") return Object.is(value, -0) ? "-0" : String(value);
  if (typeof value === "bigint" || typeof value === "boolean") return String(value);
  if (printable.some((type) => value instanceof type)) return checkText((value as Json).toString());
  if (value instanceof Date) return Timestamp.fromDate(value).toString();
  if (value instanceof Uint8Array) return `\\x${toHex(value)}`;
  if (Array.isArray(value)) return `{${Array.from(value, elementText).join(",")}}`;
  if (value instanceof BoundedArray) return boundsText(value) + toText(value.values);
  if (typeof value === "object" && !(value instanceof Promise)) return Json.from(value).text;
  throw new DataError(
    "42804",
    `a parameter cannot be ${value ? `this ${typeof value}` : "undefined"}`,
    {
      hint: value ? undefined : "Use null for NULL.",
    },
  );
}

function elementText(value: unknown): string {
  const text = toText(value);
  if (text === null || Array.isArray(value)) return text ?? "NULL";
  return `"${text.replace(/["\\]/g, "\\$&")}"`;
}

function boundsText({ values, lowerBounds }: BoundedArray): string {
  let text = "";
  for (const lower of lowerBounds) {
    text += `[${lower}:${lower + values.length - 1}]`;
    values = values[0] as Value[];
  }
  return `${text}=`;
}
