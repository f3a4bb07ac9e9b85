import type { Type, Value } from "../codec/index.js";
import { BoundedArray, encodePayload, Op, Timestamp, toValue } from "../codec/index.js";
import { isRange } from "../codec/types.js";
import { DataError, WeirError } from "../errors.js";
import type { Input } from "../values.js";

/** A row to write: an object with a property for each column. */
export type InputRow = Readonly<Record<string, Input | undefined>>;

export interface TargetColumn {
  name: string;
  type: Type;
  notNull: boolean;
  /** What SQL gives the column if a row omits it. It is unknown if the node does not say. */
  omitted: "null" | "default" | "generated" | "unknown";
  /** The labels of a stream's enum, which validators check only in tables. */
  labels?: Set<unknown>;
  watermark: boolean;
  key: boolean;
}

/** A relation, as a writer needs to know it. */
export interface Description {
  id: number;
  name: string;
  kind: string;
  version: number;
  columns: TargetColumn[];
}

export interface PendingRow {
  op: number;
  values: Value[];
  /** The least event time among this row and the later ones of its call. */
  hold?: bigint | undefined;
}

/** Converts and encodes the rows for a stream or a table. */
export class Target {
  readonly id: number;
  readonly version: number;
  readonly isTable: boolean;
  readonly hasWatermark: boolean;
  readonly #name: string;
  readonly #columns: TargetColumn[];
  readonly #names: Set<string>;
  readonly #checksNulls: boolean;

  /** With `divert`, a stream decides about rows that lack a value. */
  constructor({ id, name, kind, version, columns }: Description, divert: boolean) {
    if (kind !== "stream" && kind !== "table") {
      throw new WeirError("42809", `${JSON.stringify(name)} is neither a stream nor a table`);
    }
    this.id = id;
    this.version = version;
    this.isTable = kind === "table";
    this.hasWatermark = columns.some((column) => column.watermark);
    this.#name = name;
    this.#columns = columns;
    this.#names = new Set(columns.map((column) => column.name));
    this.#checksNulls = this.isTable || !divert;
  }

  /** Converts all rows or throws, so that a call with an invalid row writes nothing. */
  convert(op: number, input: InputRow | Iterable<InputRow>): PendingRow[] {
    if (op !== Op.Insert && !this.#columns.some((column) => column.key)) {
      throw new WeirError(
        "42809",
        `${JSON.stringify(this.#name)} is not a table with a primary key`,
      );
    }
    if (Symbol.asyncIterator in Object(input) || input instanceof Promise) {
      throw new DataError("42804", "the rows must be an object or a synchronous iterable", {
        hint: "Await them, or pass each to Writer.write in a for await loop.",
      });
    }
    const objects = Symbol.iterator in Object(input) ? (input as Iterable<InputRow>) : [input];
    const rows = Array.from(objects, (row, i): PendingRow => ({
      op,
      values: this.#row(op, row, i),
    }));
    const times = this.#columns.flatMap((column, i) => (column.watermark ? [i] : []));
    let hold: bigint | undefined;
    for (let i = rows.length - 1; i >= 0; i--) {
      for (const column of times) {
        const time = rows[i].values[column];
        if (time instanceof Timestamp && (hold === undefined || time.micros < hold))
          hold = time.micros;
      }
      rows[i].hold = hold === 0n ? -1n : hold; // a hold of 0 would mean none
    }
    return rows;
  }

  encode(rows: readonly PendingRow[]): Uint8Array {
    return encodePayload(
      this.#columns.map((column) => column.type),
      {
        format: 2,
        rows: rows.map((row) => row.values),
        ops: this.isTable ? rows.map((row) => row.op) : undefined,
      },
    );
  }

  #row(op: number, input: unknown, index: number): Value[] {
    if (typeof input !== "object" || input === null || Symbol.iterator in input) {
      throw new DataError(
        "42804",
        `row ${index + 1} is not an object with a property for each column`,
      );
    }
    const row = input as InputRow;
    for (const name of Object.keys(row)) {
      if (this.#names.has(name)) continue;
      const message = `row ${index + 1}: ${JSON.stringify(this.#name)} has no column ${JSON.stringify(name)}`;
      throw new DataError("42703", message);
    }
    return this.#columns.map((column) => {
      if (op === Op.Delete && !column.key) return null;
      // Getters of a class count, but not what every object inherits, such as its constructor.
      const inherited = column.name in Object.prototype && !Object.hasOwn(row, column.name);
      try {
        return this.#value(column, inherited ? undefined : row[column.name]);
      } catch (cause) {
        if (!(cause instanceof WeirError)) throw cause;
        const message = `row ${index + 1}, column ${JSON.stringify(column.name)}: ${cause.message}`;
        throw new DataError(cause.sqlstate, message, { hint: cause.hint });
      }
    });
  }

  #value(column: TargetColumn, input: Input | undefined): Value {
    if (this.isTable && column.omitted === "generated") return null; // validators compute it
    if (input === undefined && column.omitted !== "null") {
      const has = column.omitted === "unknown" ? "may have" : "has";
      throw new WeirError(
        "0A000",
        `it ${has} a default or generated value, which signed rows do not get`,
        {
          hint: `Supply the value${this.isTable ? ", or use execute with INSERT" : " in every row"}.`,
        },
      );
    }
    const value = toValue(column.type, input);
    if (value === null && this.#checksNulls && (column.notNull || column.watermark || column.key)) {
      throw new WeirError("23502", "it cannot be null");
    }
    if (value !== null && isRange({ kind: column.type.element ?? column.type.kind, modifier: 0 })) {
      throw new WeirError("0A000", "signed rows of this package cannot contain ranges", {
        hint: "Use execute with INSERT.",
      });
    }
    if (column.labels) checkLabels(column.labels, value);
    return value;
  }
}

function checkLabels(labels: Set<unknown>, value: Value): void {
  if (value instanceof BoundedArray) value = value.values;
  if (Array.isArray(value)) {
    for (const element of value) checkLabels(labels, element);
  } else if (value !== null && !labels.has(value)) {
    throw new WeirError("22P02", `${JSON.stringify(value)} is not a label of its enum`);
  }
}
