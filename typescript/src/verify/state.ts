// Proven reads of the state at one height: docs/spec/ranges.md#ranges.
import { compare, decodeAll, equal, type Reader, toHex, Writer } from "../codec/bytes.js";
import type { Definition } from "../codec/catalog.js";
import { MalformedError } from "../codec/errors.js";
import { blindedUnit, unblind } from "./blinded.js";
import { type EntryChange, verifyDifference } from "./difference.js";
import { ensure, NodeError } from "./errors.js";
import { readList } from "./header.js";
import type { Head } from "./light-client.js";
import { decodeRun, type LogRow, logRoot, MAX_I64, type Span, verifySpan } from "./log.js";
import type { Transport } from "./transport.js";
import {
  decodeRange,
  entriesOf,
  type Entry,
  type KeyRange,
  UnitKind,
  unitName,
  verifyAbsent,
  verifyRange,
  verifyUnits,
} from "./tree.js";

export const MAX_RANGES = 256;

export interface TreeRange extends KeyRange {
  unit: Uint8Array;
  /** The most entries that one answer should have, or 0 for all. */
  most?: number;
  /** An earlier state of the unit, from which the node may send a difference. */
  known?: { height: number; root: Uint8Array };
  /** The relation, if its blinded tree can prove the range too. The node chooses the tree. */
  blinded?: Definition;
}

/** The proven entries of a range below the key end. */
export interface Page {
  entries: Entry[];
  end: Uint8Array;
  /** The root of the unit, or undefined if it does not exist or its blinded tree was read. */
  root?: Uint8Array;
  /** Replaces the entries if the node has proven the changes since the known state. */
  changes?: EntryChange[];
}

type Part =
  | { kind: "unchanged" }
  | { kind: "absent" | "difference"; proof: Uint8Array }
  | { kind: "entries" | "blinded"; end: Uint8Array; proof: Uint8Array }
  | { kind: "leaves"; last: bigint; proof: Uint8Array; payloads: Uint8Array[] };

function readPart(r: Reader): Part {
  switch (r.u8()) {
    case 1:
      return { kind: "unchanged" };
    case 2:
      return { kind: "absent", proof: r.blob() };
    case 3:
      return { kind: "entries", end: r.blob(), proof: r.blob() };
    case 4:
      return {
        kind: "leaves",
        last: r.i64(),
        proof: r.blob(),
        payloads: r.repeat(r.u32(), () => r.blob()),
      };
    case 5:
      throw new NodeError("22023", "the node no longer has the rows", {
        hint: "They have expired or been erased, or only other nodes keep them.",
      });
    case 6:
      return { kind: "difference", proof: r.blob() };
    case 7:
      return { kind: "blinded", end: r.blob(), proof: r.blob() };
    default:
      throw new MalformedError("an answer has an unknown kind of part");
  }
}

/** The state that a verified header signs. All that its methods return is proven. */
export class State {
  readonly head: Head;
  private readonly node: Transport;
  private readonly signal?: AbortSignal;

  constructor(node: Transport, head: Head, signal?: AbortSignal) {
    this.node = node;
    this.head = head;
    this.signal = signal;
  }

  get height(): number {
    return this.head.block.height;
  }

  /** Sends the lists of trees and logs, and returns at least one of count parts. */
  private async ask(lists: Writer, count: number) {
    const request = new Writer().i64(this.height).raw(lists.finish()).finish();
    const answer = await this.node.request("/v1/ranges", this.signal, request);
    const [units, parts] = decodeAll(
      answer,
      (r) => [r.blob(), readList(r, 1, count, () => readPart(r))] as const,
    );
    // An answer has no units proof if all of its units are absent.
    const needed = units.length > 0 || parts.some(({ kind }) => kind !== "absent");
    const rootOf = needed ? verifyUnits(units, this.head.header.appHash) : () => units;
    return { parts, rootOf };
  }

  /** Returns the first page of one or more of the leading ranges. */
  async firstPages(ranges: TreeRange[]): Promise<Page[]> {
    const lists = new Writer().u16(ranges.length);
    for (const { unit, lo, hi, most = 0, known, blinded } of ranges) {
      lists
        .raw((blinded && blindedUnit(blinded)) ?? unit)
        .blob(lo)
        .blob(hi)
        .u32(most)
        .u8(known ? 1 : 0);
      if (known) lists.i64(known.height).raw(known.root);
    }
    const { parts, rootOf } = await this.ask(lists.u16(0), ranges.length);
    return parts.map((part, i): Page => {
      const { unit, lo, hi, known, blinded } = ranges[i];
      if (part.kind === "absent") {
        verifyAbsent(part.proof, this.head.header.appHash, unit);
        return { entries: [], end: hi };
      }
      const page = (end: Uint8Array, entries: Entry[]) => {
        const advances = equal(end, hi) || (compare(end, hi) < 0 && entries.length > 0);
        ensure(advances, "proof", "the proven keys are not those that were requested");
        return { entries, end };
      };
      if (part.kind === "blinded") {
        const tree = blinded && blindedUnit(blinded);
        ensure(!!blinded && !!tree, "proof", "an answer does not match its request");
        const proven = unblind(blinded, decodeRange(part.proof));
        return page(part.end, entriesOf(proven, rootOf(tree), { lo, hi: part.end }));
      }
      const root = rootOf(unit);
      if (part.kind === "entries")
        return { ...page(part.end, verifyRange(part.proof, root, { lo, hi: part.end })), root };
      ensure(
        known !== undefined && part.kind !== "leaves",
        "proof",
        "an answer does not match its request",
      );
      if (part.kind !== "unchanged") {
        return {
          entries: [],
          end: hi,
          root,
          changes: verifyDifference(part.proof, known.root, root, { lo, hi }),
        };
      }
      ensure(equal(root, known.root), "proof", "the node withholds changes");
      return { entries: [], end: hi, root, changes: [] };
    });
  }

  /** Yields the pages of a range in key order. */
  async *pages(range: TreeRange): AsyncGenerator<Page> {
    for (let { lo } = range; compare(lo, range.hi) < 0;) {
      const [page] = await this.firstPages([{ ...range, lo }]);
      yield page;
      lo = page.end;
    }
  }

  /** Yields the rows of a stream within a span, in pages. */
  async *logRows(stream: Definition, span: Span): AsyncGenerator<LogRow[]> {
    const unit = unitName(UnitKind.Log, stream.id);
    for (let { minOffset } = span; minOffset <= span.maxOffset;) {
      const lists = new Writer()
        .u16(0)
        .u16(1)
        .u32(stream.id)
        .u8(span.withLateRows ? 1 : 10);
      const bounds = [minOffset, span.maxOffset, span.minHeight, span.maxHeight, ~MAX_I64, MAX_I64];
      for (const bound of bounds) lists.i64(bound);
      const {
        parts: [part],
        rootOf,
      } = await this.ask(lists.u8(0), 1);
      if (part.kind === "absent") return verifyAbsent(part.proof, this.head.header.appHash, unit);
      ensure(part.kind === "leaves", "proof", "an answer does not match its request");
      const { last } = part;
      const run = decodeRun(part.proof);
      ensure(
        equal(logRoot(run), rootOf(unit)),
        "proof",
        "the leaves do not belong to the signed state",
      );
      const advances =
        last === span.maxOffset ||
        (last >= minOffset && last < span.maxOffset && last < run.nextOffset);
      ensure(advances, "proof", "the proven offsets are not those that were requested");
      yield verifySpan(run, part.payloads, stream, { ...span, minOffset, maxOffset: last });
      minOffset = last + 1n;
    }
  }
}

/** Reads small ranges of one state, each at most once, and records which ones are used. */
export class RangeCache {
  readonly state: State;
  readonly used = new Map<string, TreeRange>();
  private readonly entries = new Map<string, Entry[]>();

  constructor(state: State) {
    this.state = state;
  }

  /** Fetches ranges in as few requests as possible. */
  async prefetch(ranges: TreeRange[]): Promise<void> {
    const missing = ranges.filter((range) => !this.entries.has(idOf(range)));
    while (missing.length > 0) {
      for (const first of await this.state.firstPages(missing.slice(0, MAX_RANGES))) {
        const [range] = missing.splice(0, 1);
        const pages = [first.entries];
        for await (const page of this.state.pages({ ...range, lo: first.end }))
          pages.push(page.entries);
        this.entries.set(idOf(range), pages.flat());
      }
    }
  }

  async read(range: TreeRange): Promise<Entry[]> {
    await this.prefetch([range]);
    this.used.set(idOf(range), range);
    return this.entries.get(idOf(range)) ?? [];
  }
}

function idOf({ unit, lo, hi }: TreeRange): string {
  return [unit, lo, hi].map(toHex).join();
}
