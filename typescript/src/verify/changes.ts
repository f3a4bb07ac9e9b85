// The proven changes of a relation between two heights.
import { compare, equal } from "../codec/bytes.js";
import { decodeEntry } from "../codec/catalog.js";
import { WeirError } from "../codec/errors.js";
import { encodeRow } from "../codec/row.js";
import { accessPath } from "./access.js";
import { diffEntries, type EntryChange } from "./difference.js";
import { type Source, spanOf, streamRows, type Weighted } from "./rows.js";
import { ALL_KEYS, type Entry } from "./tree.js";

/** A relation at the height that a feed has reached. */
export interface Position extends Source {
  /** The root of its tree, once that is known. */
  root?: Uint8Array;
}

/** Returns next with the feed's columns, or throws if its rows no longer continue those of last. */
export function continued(last: Position, next: Source): Position {
  const { positions, info } = last;
  const shift = next.definition.columns.length - last.definition.columns.length;
  // Added columns are ignored. They come before those that a stream's log supplies.
  const moved = positions.map((i) => (i < last.definition.columns.length ? i : i + shift));
  const sameColumns = info.columns.every((column, i) => {
    const now = next.info.columns[next.positions.indexOf(moved[i])];
    return JSON.stringify(now) === JSON.stringify(column);
  });
  const replaced =
    !next.stream && info.kind !== "table" && next.definition.storage !== last.definition.storage;
  if (replaced || !sameColumns) {
    const change = replaced ? "was replaced" : "changed its columns";
    throw new WeirError("55000", `"${info.name}" ${change} after height ${last.state.height}`, {
      hint: "Start again with a snapshot.",
    });
  }
  return { ...next, positions: moved, info: { ...next.info, columns: info.columns } };
}

/** Yields the net changes from last to next in pages, and sets next.root. */
export async function* changesBetween(last: Position, next: Position): AsyncGenerator<Weighted[]> {
  if (next.stream) {
    const heights = {
      minHeight: BigInt(last.state.height + 1),
      maxHeight: BigInt(next.state.height),
    };
    yield* streamRows(next.state, next.stream, { ...spanOf(next, { gte: 0 }), ...heights });
    return;
  }
  const types = next.info.columns.map(({ type }) => type);
  const shown = ({ values }: Weighted) =>
    encodeRow(
      types,
      next.positions.map((i) => values[i]),
    );
  for await (const changes of entryChanges(last, next)) {
    yield changes.flatMap(({ before, after }) => {
      const old = before && decodeEntry(last.definition, before);
      const now = after && decodeEntry(next.definition, after);
      if (old) old.weight = -old.weight;
      if (!old || !now || !equal(shown(old), shown(now)))
        return [old, now].filter((row) => row !== undefined);
      const weight = old.weight + now.weight;
      return weight === 0n ? [] : [{ ...now, weight }];
    });
  }
}

async function* entryChanges(last: Position, next: Position): AsyncGenerator<EntryChange[]> {
  const [oldUnit, unit] = [last, next].map(({ definition }) => accessPath(definition).unit);
  last.root ??= (await last.state.firstPages([{ unit: oldUnit, ...ALL_KEYS, most: 1 }]))[0].root;
  const known =
    last.root && equal(oldUnit, unit) ? { height: last.state.height, root: last.root } : undefined;
  const [first] = await next.state.firstPages([{ unit, ...ALL_KEYS, known }]);
  next.root = first.root;
  if (first.changes) {
    yield first.changes;
    return;
  }
  // The rows are shorter than the difference, or are in a new unit, as after TRUNCATE.
  const sides = [
    { state: last.state, unit: oldUnit, entries: [] as Entry[], end: ALL_KEYS.lo },
    { state: next.state, unit, entries: first.entries, end: first.end },
  ];
  for (let end = ALL_KEYS.lo; !equal(end, ALL_KEYS.hi);) {
    for (const side of sides) {
      if (!equal(side.end, end)) continue;
      const [page] = await side.state.firstPages([{ unit: side.unit, lo: end, hi: ALL_KEYS.hi }]);
      [side.entries, side.end] = [page.entries, page.end];
    }
    end = compare(sides[0].end, sides[1].end) < 0 ? sides[0].end : sides[1].end;
    const [before, after] = sides.map(({ entries }) =>
      entries.splice(0, entries.findLastIndex(({ key }) => compare(key, end) < 0) + 1),
    );
    yield diffEntries(before, after);
  }
}
