// The proven changes of a relation between two heights.
import { compare, equal } from "../codec/bytes.js";
import { decodeEntry, type Definition } from "../codec/catalog.js";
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

/** Returns the position in next of the column at position i of last, or -1. */
function locate(last: Definition, next: Definition, i: number): number {
  const { columns } = last;
  // Added columns come before those that a stream's log supplies.
  if (i >= columns.length) return i + next.columns.length - columns.length;
  if (!isView(next) || next.storage === last.storage) return i;
  // A new query can reorder the columns of a view.
  if (columns[i].hidden) return next.key[last.key.indexOf(i)] ?? -1;
  return next.columns.findIndex(({ name, hidden }) => !hidden && name === columns[i].name);
}

const isView = ({ kind }: Definition) => kind === "materialized view";

/**
 * Counts the labels that were renamed in a column of a stream, whose log retracts no row. Other
 * relations are rewritten, so their feeds replace the rows.
 */
function relabelings({ stream }: Source, position: number): number {
  return stream?.columns.at(position)?.conversions?.filter(({ label }) => label).length ?? 0;
}

/** Returns next with the feed's columns, or throws if its rows no longer continue those of last. */
export function continued(last: Position, next: Source): Position {
  const { info, definition } = last;
  const fail = (subject: string, change: string) => {
    throw new WeirError("55000", `${subject} ${change} after height ${last.state.height}`, {
      hint: "Start again with a snapshot, and discard the rows that you have.",
    });
  };
  const move = (i: number) => locate(definition, next.definition, i);
  const positions = last.positions.map(move);
  for (const [i, { name, type }] of info.columns.entries()) {
    const subject = `column "${name}" of "${info.name}"`;
    const now = next.info.columns[next.positions.indexOf(positions[i])];
    if (!now) fail(subject, "was dropped");
    if (JSON.stringify(now.type) !== JSON.stringify(type)) fail(subject, "changed its type");
    if (relabelings(next, positions[i]) !== relabelings(last, last.positions[i]))
      fail(subject, "had a label renamed");
    if (now.name !== name && next.info.columns.some((other) => other.name === name))
      fail(subject, "gave its name to another column");
  }
  const keyed = isView(definition) && definition.key.length > 0;
  if (keyed && definition.key.map(move).join() !== next.definition.key.join())
    fail(`"${info.name}"`, "changed its key");
  return { ...next, positions, info: { ...next.info, columns: info.columns } };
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
      if (old) {
        const { values } = old;
        old.weight = -old.weight;
        old.values = [];
        for (const [i, at] of next.positions.entries()) old.values[at] = values[last.positions[i]];
      }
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
    yield diffEntries(before, after, last.positions.join() !== next.positions.join());
  }
}
