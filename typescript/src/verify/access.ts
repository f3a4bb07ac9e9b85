// Turns conditions on key columns into ranges of keys: docs/spec/rows.md#index-key and #long-keys.
import { compare, concat } from "../codec/bytes.js";
import type { Definition, IndexColumn, IndexDefinition } from "../codec/catalog.js";
import { toValue } from "../codec/convert.js";
import { UnsupportedError, WeirError } from "../codec/errors.js";
import {
  complement,
  encodeKeyColumn,
  KEY_PREFIX,
  NOT_NULL,
  NULL_LAST,
  prefixEnd,
} from "../codec/key.js";
import {
  elementType,
  isEnum,
  isJsonText,
  isPadded,
  isTextBacked,
  Kind,
  type Type,
  typeName,
} from "../codec/types.js";
import { trimSpaces, type Value } from "../codec/value.js";
import { type KeyRange, UnitKind, unitName } from "./tree.js";

/** An index stores this many bytes of its key's prefix and columns. */
const INDEX_KEY_BYTES = 1025;
/** A view with long keys stores this many bytes of a key, and its hash. */
const LONG_KEY_BYTES = 2048;
const NULL_FIRST = 0x0f;

/** A tree that holds a relation's rows: its own, or an index. */
export interface AccessPath {
  unit: Uint8Array;
  columns: IndexColumn[];
  /** Keys are in the order of their columns only up to this length. */
  keyBytes: number;
}

export function accessPath(definition: Definition, index?: IndexDefinition): AccessPath {
  if (index) {
    if (index.columns.some(({ expression }) => expression)) {
      throw new UnsupportedError(`index "${index.name}" is on expressions`, "Use a query instead.");
    }
    return {
      unit: unitName(UnitKind.Index, index.id),
      columns: index.columns,
      keyBytes: INDEX_KEY_BYTES,
    };
  }
  const key = definition.key.length > 0 ? definition.key : [...definition.columns.keys()];
  return {
    unit: unitName(UnitKind.Rows, definition.storage),
    columns: key.map((column) => ({ column, descending: false, nullsFirst: false })),
    keyBytes: LONG_KEY_BYTES,
  };
}

/** Applies the order of an index to one encoded column. */
export function ordered(part: Uint8Array, { descending, nullsFirst }: IndexColumn): Uint8Array {
  if (part[0] === NULL_LAST) return Uint8Array.of(nullsFirst ? NULL_FIRST : NULL_LAST);
  return descending ? complement(part) : part;
}

/** Returns the key of a row's values in a path, before any truncation. */
export function fullKey(
  columns: IndexColumn[],
  types: readonly Type[],
  values: Value[],
): Uint8Array {
  const parts = columns.map((c) => ordered(encodeKeyColumn(types[c.column], values[c.column]), c));
  return concat([KEY_PREFIX], ...parts);
}

/** A position just before an encoded value, or just past it. */
export interface Cut {
  part: Uint8Array;
  past: boolean;
}

/** Returns the keys that begin with the encoded values points, and continue between two cuts. */
export function keyRange(
  columns: IndexColumn[],
  points: Uint8Array[],
  from?: Cut,
  to?: Cut,
): KeyRange {
  const prefix = concat([KEY_PREFIX], ...points.map((part, i) => ordered(part, columns[i])));
  if (!from && !to) return { lo: prefix, hi: prefixEnd(prefix) };
  const next = columns[points.length];
  const part = Uint8Array.of(NOT_NULL);
  const cuts = [from ?? { part, past: false }, to ?? { part, past: true }].map((cut) => {
    const key = concat(prefix, ordered(cut.part, next));
    return cut.past === next.descending ? key : prefixEnd(key);
  });
  const [lo, hi] = next.descending ? cuts.reverse() : cuts;
  return { lo, hi: compare(hi, lo) < 0 ? lo : hi };
}

/** Widens a range to the stored keys, which are truncated after keyBytes. */
export function storedRange({ lo, hi }: KeyRange, keyBytes: number): KeyRange {
  return {
    lo: lo.subarray(0, keyBytes),
    hi: hi.length > keyBytes ? prefixEnd(hi.subarray(0, keyBytes)) : hi,
  };
}

/** Selects rows by their key: fixed leading columns, then bounds on the next column. */
export interface KeyConditions {
  /** The values of the leading key columns. null selects the rows with NULL. */
  prefix?: readonly unknown[];
  gt?: unknown;
  gte?: unknown;
  lt?: unknown;
  lte?: unknown;
}

function invalid(message: string): WeirError {
  return new WeirError("22023", message);
}

/** Checks that keys of a type compare as its values do: for equality, or also for their order. */
function checkComparable(type: Type, ordering: boolean): void {
  const scalar = type.kind === Kind.Array ? elementType(type) : type;
  // Their keys depend on a normalised text, or are not in the order of their values.
  if (isTextBacked(scalar) || isJsonText(scalar) || (ordering && isEnum(scalar))) {
    const name = isEnum(scalar) ? "an enum" : typeName(scalar);
    throw new UnsupportedError(
      `a key range cannot compare values of ${name}`,
      "Use a query instead.",
    );
  }
}

/** Checks that the first keys of a range are those of the first rows in SQL's order. */
export function checkOrdered(
  definition: Definition,
  { columns }: AccessPath,
  { prefix = [] }: KeyConditions,
): void {
  for (const { column } of columns.slice(prefix.length))
    checkComparable(definition.columns[column].type, true);
}

/** Encodes a value that a column is compared with, and that need not fit the column's modifier. */
function operand(type: Type, input: unknown, ordering: boolean): Uint8Array {
  checkComparable(type, ordering);
  const scalar = type.kind === Kind.Array ? elementType(type) : type;
  if (input === undefined || (ordering && input === null))
    throw invalid(`a key condition is ${input}`);
  const loose = { ...type, modifier: isPadded(scalar) && scalar !== type ? type.modifier : 0 };
  const trimmed = isPadded(type) && typeof input === "string" ? trimSpaces(input) : input;
  return encodeKeyColumn(loose, toValue(loose, trimmed));
}

/** Returns the untruncated keys of the rows that satisfy conditions. */
export function rangeOf(
  definition: Definition,
  { columns }: AccessPath,
  conditions: KeyConditions,
): KeyRange {
  const { prefix = [] } = conditions;
  const bounds = (["gt", "gte", "lt", "lte"] as const).filter(
    (name) => conditions[name] !== undefined,
  );
  if (prefix.length + Math.min(bounds.length, 1) > columns.length) {
    throw invalid(`the key of "${definition.name}" has only ${columns.length} columns`);
  }
  const typeOf = (i: number) => definition.columns[columns[i].column].type;
  const [from, to] = ["g", "l"].map((side): Cut | undefined => {
    const [name, other] = bounds.filter((bound) => bound[0] === side);
    if (other) throw invalid(`${name} and ${other} exclude each other`);
    return (
      name && {
        part: operand(typeOf(prefix.length), conditions[name], true),
        past: name === "gt" || name === "lte",
      }
    );
  });
  const points = Array.from(prefix, (input, i) => operand(typeOf(i), input, false));
  return keyRange(columns, points, from, to);
}
