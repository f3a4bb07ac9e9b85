import { ConnectionError, isTransient, WeirError } from "./errors.js";
import type { Column, Row } from "./results.js";
import { Backoff } from "./retry.js";
import type { Transport } from "./transport.js";
import { count, malformed, nodeError, parseObject } from "./transport.js";
import { readColumns, rowReader } from "./values.js";
import type { ChangesResult } from "./verify/index.js";

export interface FeedOptions {
  /** Resumes after this height: that of the last block that the program has processed. */
  after?: number;
  /** Begins with all rows as of the starting height. The default is true unless `after` is given. */
  snapshot?: boolean;
  /** Ends after this height. */
  upTo?: number;
  /** Without `trust`, also yields some blocks without changes, to keep a stored height recent. */
  progress?: boolean;
  /** Ends the feed with the signal's reason. */
  signal?: AbortSignal;
}

/** A row that was inserted (diff > 0) or retracted (diff < 0) that many times. */
export interface Change<R = Row> {
  diff: number;
  row: R;
}

/** All changes of one block, or all rows as of that block if `snapshot` is set. */
export interface ChangeBlock<R = Row> {
  height: number;
  snapshot: boolean;
  columns: Column[];
  changes: Change<R>[];
  /** Names the views that omit failed rows. */
  warnings: string[];
  verified: boolean;
}

/** The point at which a feed continues. It advances only by whole blocks. */
export interface Cursor {
  after: number | undefined;
  snapshot: boolean;
  /** The columns with which an unverified feed began, and the names under which it resumes. */
  columns?: Column[];
  renamed?: { relation: string; columns: string[] };
  /** Set once the relation has other columns too. A long list would not fit in every URL. */
  selects?: boolean;
  /** The last result of a verified feed. */
  verified?: ChangesResult;
}

/**
 * Yields the blocks of successive connections, each of which starts at the cursor. It reconnects
 * until none has made progress for `retryFor`.
 */
export async function* follow(
  transport: Transport,
  options: FeedOptions,
  open: (cursor: Cursor) => AsyncIterable<ChangeBlock>,
): AsyncGenerator<ChangeBlock, void> {
  const cursor: Cursor = {
    after: options.after,
    snapshot: options.snapshot ?? options.after === undefined,
  };
  const done = () => !cursor.snapshot && (cursor.after ?? -1) >= (options.upTo ?? Infinity);
  const backoff = new Backoff(transport.retryFor);
  while (!done()) {
    const began = performance.now();
    try {
      for await (const block of open(cursor)) {
        const advanced = block.snapshot || block.height > (cursor.after ?? -1);
        if (block.snapshot !== cursor.snapshot || (!advanced && block.changes.length > 0)) {
          throw malformed(`block ${block.height} of the changefeed is out of order`);
        }
        backoff.reset();
        if (!advanced) continue;
        cursor.after = block.height;
        cursor.snapshot = false;
        const news = block.snapshot || block.changes.length > 0 || block.warnings.length > 0;
        if (news || options.progress) yield block;
        if (done()) return;
      }
      throw new ConnectionError("08006", "the node has ended the changefeed");
    } catch (error) {
      // A connection that has outlived the timeout was working, even if nothing changed.
      if (performance.now() - began > 2 * transport.timeout) backoff.reset();
      const stale = error instanceof WeirError && error.sqlstate === "57P03";
      if (!(stale || isTransient(error)) || !(await backoff.wait(options.signal))) throw error;
    }
  }
}

/** Yields the blocks of one connection to the node's unverified changefeed. */
export async function* readChanges(
  transport: Transport,
  source: { relation: string } | { query: string },
  cursor: Cursor,
  { upTo, signal }: FeedOptions,
): AsyncGenerator<ChangeBlock> {
  const { after, renamed } = cursor;
  const names = JSON.stringify(renamed?.columns ?? cursor.columns?.map(({ name }) => name));
  const params = {
    ...(renamed ? { relation: renamed.relation } : source),
    after,
    snapshot: +cursor.snapshot,
    upto: upTo,
    select: cursor.selects ? names : undefined,
  };
  let columns: Column[] | undefined;
  let read = rowReader([]);
  let changes: Change[] = [];
  let warnings: string[] = [];
  let size = 0;
  let differs = false;
  for await (const line of transport.lines("/v1/changes", {
    params,
    accept: "application/x-ndjson",
    signal,
  })) {
    if (line.length === 0) continue;
    transport.checkSize((size += line.length));
    const event = parseObject(line);
    if (event.error) {
      const error = event.error as Record<string, unknown>;
      // These concern the node, which may be restarting.
      throw nodeError(error, error.sqlstate === "58000" || error.sqlstate === "57P01" ? 503 : 422);
    }
    const height = count(event.height, "height");
    if (!columns) {
      const sent = readColumns(event.columns);
      if (cursor.columns && JSON.stringify(sent.map(({ name }) => name)) !== names) {
        differs = true;
        if (!cursor.selects) break;
        throw new WeirError("55000", "the columns have changed", {
          hint: "Start a new changefeed.",
        });
      }
      columns = cursor.columns ??= sent;
      read = rowReader(columns);
      cursor.after ??= height;
      continue;
    }
    if (Array.isArray(event.warnings)) warnings = event.warnings.map(String);
    if (!Array.isArray(event.changes ?? [])) throw malformed("the changes are not a list");
    for (const change of (event.changes ?? []) as ({ diff?: number; row?: unknown } | null)[]) {
      if (!change?.diff || !Number.isSafeInteger(change.diff))
        throw malformed("a change has no diff");
      changes.push({ diff: change.diff, row: read(change.row) });
    }
    if (!event.whole) continue;
    if (event.renamed) cursor.renamed = event.renamed as Cursor["renamed"];
    yield {
      height,
      snapshot: event.snapshot === true,
      columns,
      changes,
      warnings,
      verified: false,
    };
    [changes, warnings, size] = [[], [], 0];
  }
  if (differs) {
    cursor.selects = true;
    yield* readChanges(transport, source, cursor, { upTo, signal });
  }
}
