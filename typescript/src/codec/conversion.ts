// The changes of a stream's columns, which readers apply to older batches: docs/spec/catalog.md.
import { Reader } from "./bytes.js";
import { Decimal } from "./decimal.js";
import { Kind, readType, type Type } from "./types.js";
import { BoundedArray, type Value, withScaleOf } from "./value.js";

export interface Conversion {
  /** The first schema version whose batches do not need it. */
  version: number;
  column: number;
  /** The type that the column had before. */
  from: Type;
  drops: boolean;
  /** An enum's label and its new name, or empty strings. */
  label: string;
  newLabel: string;
}

/** Decodes the option weir.conversions. */
export function decodeConversions(bytes: Uint8Array): Conversion[] {
  const r = new Reader(bytes);
  const list = r.list(() => ({
    version: r.varint(),
    column: r.varint(),
    from: readType(r),
    drops: r.bool(),
    label: r.text(),
    newLabel: r.text(),
  }));
  r.end();
  return list;
}

/** Applies the conversions of a column to a value, which then has the type now. */
export function convert(value: Value, conversions: Conversion[], now: Type): Value {
  return conversions.reduce(
    (v, c, i) => (c.label ? relabel(v, c) : widen(v, conversions.at(i + 1)?.from ?? now)),
    value,
  );
}

function relabel(value: Value, c: Conversion): Value {
  const each = (values: Value[]) => values.map((element) => relabel(element, c));
  if (value instanceof BoundedArray) return new BoundedArray(each(value.values), value.lowerBounds);
  if (Array.isArray(value)) return each(value);
  return value === c.label ? c.newLabel : value;
}

function widen(value: Value, to: Type): Value {
  const integer = Number.isInteger(value) || typeof value === "bigint";
  if (integer && to.kind === Kind.Bigint) return BigInt(value as number);
  const exact = integer && to.kind === Kind.Numeric ? new Decimal(BigInt(value as number)) : value;
  return exact instanceof Decimal ? (withScaleOf(to, exact) ?? exact) : exact;
}
