// Proven rows of tables, views and streams.
import { compare, equal, Reader, Writer } from "../codec/bytes.js";
import { decodeEntry, type Definition, isStored, type RelationKind } from "../codec/catalog.js";
import { toValue } from "../codec/convert.js";
import { UnsupportedError, WeirError } from "../codec/errors.js";
import { Kind, type Type } from "../codec/types.js";
import type { Value } from "../codec/value.js";
import { type AccessPath, fullKey, type KeyConditions, rangeOf, storedRange } from "./access.js";
import { blindedUnit, inOneGroup } from "./blinded.js";
import {
  type Catalog,
  checkLive,
  type Failure,
  failuresOf,
  lateViewsOf,
  option,
  type Relation,
} from "./catalog.js";
import { MAX_I64, type Span } from "./log.js";
import type { State } from "./state.js";
import { contains, UnitKind, unitName } from "./tree.js";

export type Row = Record<string, Value>;

export interface Column {
  name: string;
  type: Type;
}

/** A relation at one height. */
export interface RelationInfo {
  id: number;
  name: string;
  kind: RelationKind;
  columns: Column[];
  /** The views, among this one and those that it depends on, that omit failed rows. */
  failures: Failure[];
  /** The names of those views that have left late rows out of closed results. */
  late: string[];
  /**
   * Empty if no rows are missing. For a stream, the offset after the last expired or erased
   * row. For a view, that offset for each of its inputs when the view was filled.
   */
  completeFrom: bigint[];
  /** Set if rows come from other networks: their names, and why the rows may be incomplete. */
  links?: { servers: string[]; problems: string[] };
}

/** A row with all its columns, and the number of times that it occurs. */
export interface Weighted {
  values: Value[];
  weight: bigint;
}

/** The columns that follow a stream's own. */
export const STREAM_COLUMNS: Column[] = [
  { name: "weir_offset", type: { kind: Kind.Bigint, modifier: 0 } },
  { name: "weir_height", type: { kind: Kind.Bigint, modifier: 0 } },
  { name: "weir_time", type: { kind: Kind.Timestamptz, modifier: 0 } },
  { name: "weir_producer", type: { kind: Kind.Text, modifier: 0 } },
];

/** The column that follows those in a stream with the option lineage. */
const SIGNING_KEY: Column = { name: "weir_signing_key", type: { kind: Kind.Text, modifier: 0 } };

/** A relation whose rows can be read in a state. */
export interface Source {
  state: State;
  definition: Definition;
  /** The stream whose log has the rows, or undefined if they are in a tree. */
  stream?: Definition;
  /** The position of each of info's columns among a row's values. */
  positions: number[];
  info: RelationInfo;
  /** Says which link is too far behind its source, if any. */
  stale?: string | undefined;
}

/** Checks that a relation can be read. metadata adds STREAM_COLUMNS to those of a stream. */
export async function openSource(
  state: State,
  catalog: Catalog,
  relation: Relation,
  metadata = false,
): Promise<Source> {
  const { definition } = relation;
  const { id, name, kind } = definition;
  const inLog = kind === "stream" || kind === "on-time rows";
  const hint = "Use a query, or a materialized view.";
  if (!inLog && !isStored(definition))
    throw new UnsupportedError(`the ${kind} "${name}" cannot be read by key`, hint);
  const [base] = kind === "on-time rows" ? await catalog.all([definition.parent]) : [relation];
  if (inLog && option(base.definition, "corrections")) {
    throw new UnsupportedError(`the log of "${name}" includes rows that were retracted`, hint);
  }
  checkLive(relation);
  const failures = await failuresOf([relation], (view) => catalog.all(view.inputs));
  const late = await lateViewsOf([relation], (view) => catalog.all(view.inputs));
  const own = base.definition.columns;
  const signer = option(base.definition, "lineage") ? [SIGNING_KEY] : [];
  const all: Column[] = inLog && metadata ? [...own, ...STREAM_COLUMNS, ...signer] : own;
  const positions = [...all.keys()].filter((i) => !own.at(i)?.hidden);
  const columns = positions.map((i) => ({ name: all[i].name, type: all[i].type }));
  const { completeFrom, reason } = base.status;
  const info: RelationInfo = { id, name, kind, columns, failures, late, completeFrom };
  const [summary, ...problems] = new Set(reason.split("; "));
  const servers = /^level \d+: (.*?)(?: \(stale\))?$/.exec(summary)?.[1].split(", ");
  const stale = summary.endsWith(" (stale)") && kind !== "view errors" ? problems[0] : undefined;
  if (servers) info.links = { servers, problems };
  return { state, definition, stream: inLog ? base.definition : undefined, positions, info, stale };
}

export function toRow(
  { info, positions }: Pick<Source, "info" | "positions">,
  values: Value[],
): Row {
  return Object.fromEntries(info.columns.map(({ name }, i) => [name, values[positions[i]]]));
}

/** Yields the rows of a tree that satisfy conditions, in key order and in pages. */
export async function* treeRows(
  { state, definition }: Source,
  path: AccessPath,
  conditions: KeyConditions,
  most = 0,
): AsyncGenerator<Weighted[]> {
  const range = rangeOf(definition, path, conditions);
  const types = definition.columns.map(({ type }) => type);
  const { unit, keyBytes } = path;
  // Rows whose keys were truncated to the same bytes wait here until all of them can be sorted.
  let ties: { row: Weighted; key: Uint8Array }[] = [];
  const sortedTies = () => {
    const sorted = ties
      .filter(({ key }) => contains(range, key))
      .sort((a, b) => compare(a.key, b.key));
    ties = [];
    return sorted.map(({ row }) => row);
  };
  const stored = storedRange(range, keyBytes);
  const blinds = unit[0] === UnitKind.Rows && blindedUnit(definition);
  const blinded = blinds && inOneGroup(definition, stored) ? definition : undefined;
  for await (const { entries } of state.pages({ unit, ...stored, most, blinded })) {
    const rows: Weighted[] = [];
    for (const entry of entries) {
      const row = decodeEntry(definition, entry.value);
      const tied =
        ties.length > 0 &&
        equal(ties[0].key.subarray(0, keyBytes), entry.key.subarray(0, keyBytes));
      if (ties.length > 0 && !tied) for (const earlier of sortedTies()) rows.push(earlier);
      if (entry.key.length > keyBytes)
        ties.push({ row, key: fullKey(path.columns, types, row.values) });
      else rows.push(row);
    }
    yield rows;
  }
  yield sortedTies();
}

/** Returns the span of a stream's offsets that conditions select. */
export function spanOf({ definition }: Source, conditions: KeyConditions): Span {
  const { prefix = [], gt, gte, lt, lte } = conditions;
  const bounded = [gt, gte, lt, lte].some((bound) => bound !== undefined);
  if (prefix.length + Number(bounded) > 1)
    throw new WeirError("22023", "the key of a stream is its offset");
  const offsets = (inputs: readonly unknown[], shift = 0n) =>
    Array.from(inputs, (input) => {
      const offset = toValue(STREAM_COLUMNS[0].type, input) as bigint | null;
      if (offset === null) throw new WeirError("22023", "an offset is null");
      return offset + shift;
    });
  const given = (input: unknown) => (input === undefined ? [] : [input]);
  const lower = [...offsets(prefix), ...offsets(given(gte)), ...offsets(given(gt), 1n)];
  const upper = [...offsets(prefix), ...offsets(given(lte)), ...offsets(given(lt), -1n)];
  return {
    minOffset: lower.reduce((a, b) => (b > a ? b : a), 0n),
    maxOffset: upper.reduce((a, b) => (b < a ? b : a), MAX_I64),
    minHeight: 0n,
    maxHeight: MAX_I64,
    withLateRows: definition.kind === "stream" && definition.showsLateRows,
  };
}

/** Yields the rows of a stream within a span, in offset order and in pages. */
export async function* streamRows(
  state: State,
  stream: Definition,
  span: Span,
): AsyncGenerator<Weighted[]> {
  for await (const rows of state.logRows(stream, span))
    yield rows.map(({ values }) => ({ values, weight: 1n }));
}

/**
 * Yields the rows of a stream that satisfy conditions. Without a lower bound, it skips those that
 * have expired or been erased.
 */
export async function* streamRange(
  source: Source,
  conditions: KeyConditions,
): AsyncGenerator<Weighted[]> {
  const { state, info, stream = source.definition } = source;
  const { prefix = [], gt, gte } = conditions;
  const span = spanOf(source, conditions);
  const bounded = prefix.length > 0 || gt !== undefined || gte !== undefined;
  const spans =
    bounded || info.completeFrom.length === 0 ? [span] : retainedSpans(state, stream, span);
  for await (const part of spans) yield* streamRows(state, stream, part);
}

const RetentionKey = { Segment: 0, Erasure: 1 } as const;

/** Yields the retained parts of a span that starts at 0: docs/spec/units.md#stream-retention. */
async function* retainedSpans(state: State, stream: Definition, span: Span): AsyncGenerator<Span> {
  const unit = unitName(UnitKind.Retention);
  const key = (kind: number) => new Writer().u8(0x10).u32(stream.id).u8(kind).finish();
  const range = (kind: number) => ({ unit, lo: key(kind), hi: key(kind + 1) });
  const offsetsOf = (value: Uint8Array) => new Reader(value.subarray(8)); // skips the end leaf
  const [segments] = await state.firstPages([{ ...range(RetentionKey.Segment), most: 1 }]);
  if (segments.entries.length === 0) return;
  let minOffset = offsetsOf(segments.entries[0].value).i64();
  for await (const { entries } of state.pages(range(RetentionKey.Erasure))) {
    for (const { value } of entries) {
      const offsets = offsetsOf(value);
      const [first, end] = [offsets.i64(), offsets.i64()];
      if (first > span.maxOffset) break;
      yield { ...span, minOffset, maxOffset: first - 1n };
      if (end > minOffset) minOffset = end;
    }
  }
  yield { ...span, minOffset };
}
