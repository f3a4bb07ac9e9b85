// The definitions and statuses of relations: docs/spec/catalog.md. Only validators write them, so
// there are no encoders. Expressions and plans remain opaque.
import { decodeAll, Reader } from "./bytes.js";
import { type Conversion, convert, decodeConversions } from "./conversion.js";
import { UnsupportedError, wellFormed } from "./errors.js";
import { decodeRow } from "./row.js";
import { readType, type Type } from "./types.js";
import type { Value } from "./value.js";

/** The kinds of relations, from the number 1 on. */
const KINDS = [
  "stream",
  "table",
  "materialized view",
  "late rows",
  "rejected rows",
  "view errors",
  "history",
  "view",
  "successor",
  "on-time rows",
  "sequence",
  "enum",
  "corrections",
] as const;

export type RelationKind = (typeof KINDS)[number];

export interface ColumnDefinition {
  name: string;
  type: Type;
  notNull: boolean;
  /** Set for dropped columns, and others that SELECT * omits. */
  hidden: boolean;
  hasDefault: boolean;
  generated?: "always identity" | "default identity" | "stored";
  /** The schema version that added the column, or 0 for the first. */
  since: number;
  /** The column's value in rows of earlier schema versions. */
  fill: Value;
  /** The later changes of a stream's column, the oldest first. Absent if there are none. */
  conversions?: Conversion[];
}

export interface Definition {
  id: number;
  kind: RelationKind;
  /** The relation from which this one is derived, or 0. */
  parent: number;
  /** The schema version. */
  version: number;
  name: string;
  /** The id of the schema; 0 is public. */
  schema: number;
  owner: string;
  sql: string;
  columns: ColumnDefinition[];
  /** The columns by which rows are stored. If there are none, all columns form the key. */
  key: number[];
  /** The index of the primary key of a table that is stored by row number. */
  primaryIndex?: number;
  inputs: number[];
  /** The columns of a stream's WATERMARK FOR clauses. */
  watermarks: number[];
  /** The id of the unit that holds the rows. */
  storage: bigint;
  showsLateRows: boolean;
  /** The oldest schema version with which clients may write, or 0 for all. */
  oldestWritable: number;
  /** Values are bytes, since some options are not text. */
  options: Map<string, Uint8Array>;
}

export interface Status {
  state: "live" | "backfilling" | "suspended";
  /** Why a view is suspended. */
  reason: string;
  /** The offset from which a stream, or each input of a view, is complete. Empty if all are. */
  completeFrom: bigint[];
  /** The number of rows that a view omits because they failed. */
  failedRows: bigint;
  /** Whether the view lacks failed rows that their view's owner has not chosen to skip. */
  unreadable: boolean;
  /** Whether a view has left late rows out of closed results. */
  late: boolean;
}

export interface IndexColumn {
  column: number;
  descending: boolean;
  nullsFirst: boolean;
  /** Set if this is an expression, in which case column is meaningless. */
  expression?: boolean;
}

export interface IndexDefinition {
  id: number;
  relation: number;
  name: string;
  columns: IndexColumn[];
}

const SHOWS_LATE_ROWS = 1;
const HAS_OPTIONS = 8;
const HAS_FORMER_SHAPES = 16;
const HAS_NOT_VALID = 32;

function unknown(what: string, n: number): never {
  throw new UnsupportedError(`the catalog has the unknown ${what} ${n}`);
}

function readColumn(reader: Reader): ColumnDefinition {
  const [name, type] = [reader.text(), readType(reader)];
  const [notNull, hidden, hasDefault] = [reader.bool(), reader.bool(), reader.bytes().length > 0];
  const [since, older] = [reader.varint(), reader.bytes()];
  const fill = older.length > 0 ? decodeRow([type], older)[0] : null;
  return { name, type, notNull, hidden, hasDefault, since, fill };
}

export function decodeDefinition(bytes: Uint8Array): Definition {
  const r = new Reader(bytes);
  const format = r.u8();
  if (format !== 3 && format !== 4) unknown("format of a definition", format);
  const [id, kind] = [r.u32(), r.u8()];
  const definition: Definition = {
    id,
    kind: KINDS[kind - 1] ?? unknown("kind of relation", kind),
    parent: r.u32(),
    version: r.varint(),
    name: r.text(),
    owner: r.text(),
    sql: r.text(),
    columns: r.list(() => readColumn(r)),
    key: r.list(() => r.varint()),
    inputs: r.list(() => r.u32()),
    watermarks: [],
    schema: 0,
    storage: BigInt(id),
    showsLateRows: false,
    oldestWritable: 0,
    options: new Map(),
  };
  r.take(32 + 1 + 1); // the plan's hash, append-only, EMIT ON WINDOW CLOSE
  r.list(() => r.varint()); // the columns that carry a watermark
  definition.watermarks = r.list(() => [r.varint(), r.zigzag(), r.bool()] as const).map(([c]) => c);
  const checks = r.list(() => [r.bytes(), r.bytes(), r.bytes()]);
  r.repeat(4, () => r.bigVarint()); // plan codec, function library, retention in time and bytes
  if (format === 4) readFormat4(r, definition, checks.length);
  r.end();
  const exists = (column: number) => column < definition.columns.length;
  wellFormed(definition.key.every(exists), "a key has a column that does not exist");
  return definition;
}

function readFormat4(r: Reader, definition: Definition, checks: number): void {
  const numbers = () => r.list(() => r.varint());
  definition.storage = r.bigEndian(8) || definition.storage;
  definition.schema = r.u32();
  const bits = r.u8();
  const known = SHOWS_LATE_ROWS | HAS_OPTIONS | HAS_FORMER_SHAPES | HAS_NOT_VALID;
  if (bits & ~known) unknown("bits of a definition", bits);
  definition.showsLateRows = (bits & SHOWS_LATE_ROWS) !== 0;
  r.bytes(); // the name of the primary key
  r.list(() => {
    const [index, , , , flags] = [r.u32(), r.bytes(), numbers(), r.u8(), r.u8()];
    if (flags & 1) definition.primaryIndex = index;
    if (flags & 8) r.u32();
    if (flags & 16) r.bytes();
    if (flags & 32) {
      r.list(() => readIndexColumn(r));
      r.list(() => r.u32());
    }
    if (flags & 128) {
      r.bytes(); // the access method of EXCLUDE
      r.varint(); // the position of &&
    }
  });
  const foreignKeys = r.list(() => [
    r.u32(),
    r.bytes(),
    numbers(),
    r.u32(),
    numbers(),
    r.take(2),
    numbers(),
    r.take(2),
  ]);
  r.bigVarint(); // a view's limit on state entries
  definition.oldestWritable = r.varint();
  r.varint(); // the number of an enum
  r.list(() => r.u32()); // uses
  r.list(() => [r.u8(), r.u32(), r.bytes(), r.bytes()]); // comments
  r.list(() => {
    const [column, how] = [definition.columns.at(r.varint()), r.u8()];
    wellFormed(column !== undefined, "a generated column does not exist");
    const kinds = ["always identity", "default identity", "stored"] as const;
    column.generated = kinds[how - 1] ?? unknown("kind of generated column", how);
  });
  if (definition.kind === "sequence") {
    r.u8();
    r.repeat(4, () => r.zigzag());
    r.take(1 + 4);
    r.varint();
  }
  if (bits & HAS_NOT_VALID) r.repeat(checks + foreignKeys.length, () => r.bool());
  if (bits & HAS_OPTIONS) definition.options = new Map(r.list(() => [r.text(), r.bytes()]));
  const conversions = definition.options.get("weir.conversions");
  for (const conversion of conversions ? decodeConversions(conversions) : []) {
    const column = definition.columns.at(conversion.column);
    wellFormed(column !== undefined, "a converted column does not exist");
    (column.conversions ??= []).push(conversion);
  }
}

export function decodeStatus(bytes: Uint8Array): Status {
  return decodeAll(bytes, (r) => {
    const [format, state] = [r.u8(), r.u8()];
    if (format !== 2) unknown("format of a status", format);
    const status: Omit<Status, "late"> = {
      state: (["live", "backfilling", "suspended"] as const)[state - 1] ?? unknown("state", state),
      reason: r.text(),
      completeFrom: r.list(() => r.bigVarint()),
      failedRows: r.bigVarint(),
      unreadable: false,
    };
    const flags = r.u16();
    status.unreadable = (flags & 0x200) !== 0;
    const unused = flags & ~0x303; // 0x100: a view below has failed rows; 2: late rows; 1: a backlog
    if (unused !== 0) unknown("fields of a status", unused);
    if ((flags & 1) !== 0) r.bigVarint(); // the time at which the backlog begins
    r.bigVarint(); // debt
    return { ...status, late: (flags & 2) !== 0 };
  });
}

function readIndexColumn(r: Reader): IndexColumn {
  const [column, order] = [r.varint(), r.u8()];
  if (order > 7) unknown("order of an index", order);
  const expression = (order & 4) !== 0;
  if (expression) r.repeat(2, () => r.bytes());
  return { column, descending: (order & 1) !== 0, nullsFirst: (order & 2) !== 0, expression };
}

export function decodeIndex(bytes: Uint8Array): IndexDefinition {
  return decodeAll(bytes, (r) => {
    const format = r.u8();
    if (format !== 1 && format !== 2) unknown("format of an index", format);
    const [id, relation, name] = [r.u32(), r.u32(), r.text(), r.bytes()];
    const columns = r.list(() => readIndexColumn(r));
    if (r.remaining > 0) r.bytes(); // the predicate, which does not limit the entries
    return { id, relation, name, columns };
  });
}

/** Reports whether a relation's rows are in a tree, as opposed to a log or nowhere. */
export function isStored({ kind }: Definition): boolean {
  return ["table", "materialized view", "view errors", "history", "corrections"].includes(kind);
}

/** Reports whether the rows of a schema version have a column. */
function isSent({ since, conversions }: ColumnDefinition, version: number): boolean {
  return since <= version && !conversions?.some((c) => c.drops && c.version <= version);
}

function conversionsSince({ conversions = [] }: ColumnDefinition, version: number): Conversion[] {
  return conversions.filter((c) => !c.drops && c.version > version);
}

/** Returns the types of the columns that existed at a schema version. */
export function typesAt(definition: Definition, version: number): Type[] {
  wellFormed(version >= 1 && version <= definition.version, "a row has an unknown schema version");
  return definition.columns
    .filter((column) => isSent(column, version))
    .map((column) => conversionsSince(column, version).at(0)?.from ?? column.type);
}

/** Converts a row of a schema version to the columns of the newest one. */
export function widen(definition: Definition, version: number, row: readonly Value[]): Value[] {
  let next = 0;
  return definition.columns.map((column) => {
    if (!isSent(column, version)) return column.since <= version ? null : column.fill;
    const value = row[next++];
    return column.conversions
      ? convert(value, conversionsSince(column, version), column.type)
      : value;
  });
}

/** Decodes the value that a tree stores for a row, and returns all of the row's columns. */
export function decodeEntry(
  definition: Definition,
  entry: Uint8Array,
): { values: Value[]; weight: bigint } {
  const reader = new Reader(entry);
  const versioned = ["table", "history", "corrections"].includes(definition.kind);
  let version = versioned ? 1 : definition.version;
  if (versioned && entry[0] === 0) {
    reader.u8();
    version = reader.varint();
    wellFormed(version >= 2, "an entry names the first schema version");
  }
  const weight = reader.bigVarint();
  wellFormed(weight >= 1n && weight < 1n << 63n, "the weight of a row is out of range");
  const row = decodeRow(typesAt(definition, version), reader.take(reader.remaining));
  return { values: widen(definition, version, row), weight };
}
