import { equal } from "../codec/bytes.js";
import type { Definition, Status } from "../codec/catalog.js";
import { WeirError } from "../codec/errors.js";
import { Timestamp } from "../codec/time.js";
import { addressOf, type DatabaseOption } from "../database.js";
import { refuseDemand } from "../demand.js";
import { type AccessPath, accessPath, checkOrdered, type KeyConditions } from "./access.js";
import { CATALOG, Catalog, type RelationName } from "./catalog.js";
import { changesBetween, continued, type Position } from "./changes.js";
import { asRefusal, ensure, refusing } from "./errors.js";
import { nameOf } from "./header.js";
import { type Head, LightClient } from "./light-client.js";
import {
  openSource,
  type RelationInfo,
  type Row,
  type Source,
  streamRange,
  toRow,
  treeRows,
  type Weighted,
} from "./rows.js";
import { RangeCache, State, type TreeRange } from "./state.js";
import { type Fetch, Transport } from "./transport.js";
import { singleKey, UnitKind, unitName } from "./tree.js";
import { DatabaseClient } from "./database-client.js";
import { isGenesis, parseTrust, type Trust } from "./trust.js";

export interface VerifierOptions extends DatabaseOption {
  /** The HTTP address of a node, which need not be trusted. */
  url: string;
  trust: Trust;
  /** Sends the requests, and may add credentials. The default is the global fetch. */
  fetch?: Fetch;
  /** The schemas in which names without one are looked up. The default is ["public"]. */
  searchPath?: readonly string[];
  /** The age beyond which the newest header is refused. The default is one minute. */
  maxAgeMs?: number;
  /** Accepts the rows of links that are behind, and by default a header of any age. */
  allowStale?: boolean;
  /** For how long a header's validators remain trusted. The default is 14 days. */
  trustPeriodMs?: number;
  /** The addresses of other nodes, with which each header is compared to detect a fork. */
  witnesses?: readonly string[];
  /** Limits each request, and the wait for minHeight. The default is 30 seconds. */
  timeoutMs?: number;
  /** The most rows that range collects. The default is 1,000,000. */
  maxRows?: number;
  /** The clock, in milliseconds since 1970. */
  now?: () => number;
}

export interface ReadOptions {
  /** Reads the state after this block instead of the newest, however old it is. */
  height?: number;
  /** Waits until the state includes this block, such as that of a write. */
  minHeight?: number;
  signal?: AbortSignal;
}

export interface RowOptions extends ReadOptions {
  /** Adds the hidden columns of a stream, such as weir_offset and weir_producer, to its rows. */
  metadata?: boolean;
}

export interface RangeOptions extends RowOptions, KeyConditions {
  /** The name of an index, whose columns and order replace those of the key. */
  index?: string;
  /** Returns only this many of the first rows. */
  limit?: number;
}

export interface ChangesOptions extends Pick<RowOptions, "metadata" | "minHeight" | "signal"> {
  /**
   * The height or the header of the last complete block received. The default is the newest. Given
   * the result itself, the feed also keeps its columns.
   */
  after?: number | string | ChangesResult;
  /** Begins with all rows at that height. */
  snapshot?: boolean;
  /** Ends after this height. */
  until?: number;
  /** Catches up with the net change of several blocks, instead of block by block. */
  coalesce?: boolean;
}

/** A state that the validators have signed. */
export interface Verified {
  /** The last block that the state includes. */
  height: number;
  /** The time of that block. */
  time: Timestamp;
  /** HEIGHT:HASH of the header that signs the state. It can serve as a later trust root. */
  header: string;
}

export interface Network extends Verified {
  chainId: string;
  genesisHash: Uint8Array;
  appHash: Uint8Array;
  protocol: number;
}

export interface RowsResult extends Verified {
  relation: RelationInfo;
  rows: Row[];
}

export interface RowResult extends Verified {
  relation: RelationInfo;
  /** null if it is proven that no row has the key. */
  row: Row | null;
}

/** A row that was added weight times, or removed if weight is negative. */
export interface Change {
  row: Row;
  weight: bigint;
}

/** Changes up to a height. Large ones come in several parts. */
export interface ChangesResult extends Verified {
  relation: RelationInfo;
  changes: Change[];
  snapshot: boolean;
  /** Set in the last part of a height, after which a feed can be resumed from it. */
  complete: boolean;
}

/** The positions after the complete results of feeds. */
const positions = new WeakMap<ChangesResult, Position>();

const WITNESS_TIMEOUT_MS = 2000;
const MAX_REMEMBERED_NAMES = 256;

function checkNumbers(options: Record<string, number | undefined>): void {
  for (const [name, n] of Object.entries(options)) {
    const unlimited = n === Infinity && name !== "timeoutMs" && !/height|after/i.test(name);
    const max = name === "timeoutMs" ? 2 ** 31 - 1 : Number.MAX_SAFE_INTEGER;
    if (n === undefined || unlimited || (Number.isInteger(n) && n >= 0 && n <= max)) continue;
    throw new WeirError("22023", `${name} must be an integer from 0 to ${max}, not ${n}`);
  }
}

function verified({ header, block }: Head): Verified {
  return { height: block.height, time: new Timestamp(block.time / 1000n), header: nameOf(header) };
}

/**
 * Reads rows and changes from an untrusted node, and returns only what follows from a trust root.
 * Its methods throw a VerificationError if the node lies, a NodeError if it does not answer, and
 * an UnsupportedError for anything that this release cannot interpret.
 */
export class Verifier {
  /** The schemas in which names without one are looked up. */
  searchPath: readonly string[];
  private readonly node: Transport;
  private readonly headers: LightClient | DatabaseClient;
  private readonly genesisHash?: Uint8Array;
  private readonly maxRows: number;
  private readonly allowStale: boolean;
  /** The catalog ranges that each recent read needed, so that the next takes one request. */
  private readonly likelyRanges = new Map<string, TreeRange[]>();

  constructor(options: VerifierOptions) {
    const {
      allowStale = false,
      maxAgeMs = allowStale ? Infinity : 60_000,
      trustPeriodMs = 14 * 86_400_000,
      timeoutMs = 30_000,
      maxRows = 1_000_000,
    } = options;
    refuseDemand(options);
    checkNumbers({ maxAgeMs, trustPeriodMs, timeoutMs, maxRows });
    const send = options.fetch ?? fetch;
    const root = parseTrust(options.trust);
    const { url, database, node: networkUrl } = addressOf(options.url, options);
    const node = new Transport(networkUrl, send, timeoutMs);
    const witnesses = (options.witnesses ?? [])
      .map((url) => new Transport(addressOf(url).node, send, WITNESS_TIMEOUT_MS))
      .filter(({ url }, i, all) => url !== node.url && all.findIndex((w) => w.url === url) === i);
    const now = options.now ?? Date.now;
    const settings = { node, witnesses, root, maxAgeMs, trustPeriodMs, now };
    const network = new LightClient(settings);
    this.node = new Transport(url, send, timeoutMs);
    this.headers = database
      ? new DatabaseClient({ ...settings, node: this.node, root: { ...root, database } }, network)
      : network;
    if (database) this.node.admit = (signal) => this.admit(signal);
    this.genesisHash = isGenesis(root) && !database ? root.hash : undefined;
    this.searchPath = options.searchPath ?? ["public"];
    this.maxRows = maxRows;
    this.allowStale = allowStale;
  }

  /** Throws unless the node belongs to the private database. Every read begins with this. */
  admit(signal?: AbortSignal): Promise<void> {
    return refusing(async () => {
      if (this.headers instanceof DatabaseClient) await this.headers.admit(signal);
    });
  }

  /** Returns the identity and the protocol version of the network. */
  network(options: ReadOptions = {}): Promise<Network> {
    return refusing(async () => {
      const head = await this.head(options);
      const [chainId, appHash] = [head.header.chainId, Uint8Array.from(head.header.appHash)];
      return this.withCatalog(head, "", options.signal, ({ genesisHash, protocol }) =>
        Promise.resolve({ ...verified(head), chainId, appHash, genesisHash, protocol }),
      );
    });
  }

  /** Returns HEIGHT:HASH of the header after a block, whose state need not be retained. */
  headerAfter(height: number, signal?: AbortSignal): Promise<string> {
    return refusing(async () => nameOf((await this.head({ height, signal })).header));
  }

  /** Returns the default search path of a role: the schema of its organisation, then public. */
  searchPathOf(role: string): Promise<Verified & { searchPath: string[] }> {
    return refusing(async () => {
      const head = await this.head({});
      return this.withCatalog(head, "", undefined, async (catalog) => ({
        ...verified(head),
        searchPath: await catalog.searchPathOf(role),
      }));
    });
  }

  /** Returns the definition and the status of any relation, even of a view that is suspended. */
  describe(
    name: RelationName,
    options: ReadOptions = {},
  ): Promise<Verified & { definition: Definition; status: Status }> {
    return refusing(async () => {
      const head = await this.head(options);
      return this.withCatalog(head, name, options.signal, async (catalog) => ({
        ...verified(head),
        ...(await catalog.find(name, this.searchPath)),
      }));
    });
  }

  /**
   * Returns the row with a key, or proves that there is none. The key is an array with a value for
   * each key column, or just the value if there is one column. The key of a stream is the offset.
   */
  get(name: RelationName, key: unknown, options: RowOptions = {}): Promise<RowResult> {
    return refusing(async () => {
      const prefix: unknown[] = Array.isArray(key) ? key : [key];
      const { source, path } = await this.open(name, options);
      const columns = path?.columns.map(({ column }) => source.definition.columns[column]);
      if (columns && (columns.length !== prefix.length || source.definition.key.length === 0)) {
        const names = columns.map((column) => column.name).join(", ");
        const problem = source.definition.key.length > 0 ? `has the key (${names})` : "has no key";
        throw new WeirError("22023", `"${source.info.name}" ${problem}`, {
          hint: "Pass a value for each key column, or read a range.",
        });
      }
      const { rows, ...result } = await this.collect(source, path, { prefix });
      if (rows.length > 1)
        throw new WeirError("21000", `several rows of "${source.info.name}" have this key`);
      return { ...result, row: rows.at(0) ?? null };
    });
  }

  /** Returns all rows whose keys satisfy the conditions, in key order. */
  range(name: RelationName, options: RangeOptions = {}): Promise<RowsResult> {
    return refusing(async () => {
      checkNumbers({ limit: options.limit });
      const { source, path } = await this.open(name, options);
      return this.collect(source, path, options);
    });
  }

  /**
   * Yields the changes of each block that has any, and waits for new blocks. An update is the
   * removal of a row followed by an addition. The first result gives the height and the columns;
   * it has no changes unless there is a snapshot.
   */
  async *changes(
    name: RelationName,
    options: ChangesOptions = {},
  ): AsyncGenerator<ChangesResult, void> {
    const { until = Infinity, signal, metadata, minHeight } = options;
    const resumed = typeof options.after === "object" ? positions.get(options.after) : undefined;
    const after = typeof options.after === "object" ? options.after.height : options.after;
    const height = typeof after === "string" ? Number(/^(\d+):/.exec(after)?.[1]) - 1 : after;
    // Failed rows and stale links stop a feed only for as long as the newest state has them.
    const checkNewest = () => this.open(name, { signal });
    const checkFresh = async ({ stale }: Source) => {
      if (stale && !this.allowStale && !this.headers.hasReached(until)) await checkNewest();
    };
    try {
      refuseDemand(options);
      checkNumbers({ after: height, until });
      let at: Position = resumed
        ? { ...resumed, state: new State(this.node, await this.head({ height, signal }), signal) }
        : (await this.open(name, { height, minHeight, signal, metadata })).source;
      const same =
        typeof after !== "string" || after.toUpperCase() === nameOf(at.state.head.header);
      ensure(same, "chain", `the feed followed header ${after}, which this network does not have`);
      await checkFresh(at);
      const path = at.stream ? undefined : accessPath(at.definition);
      yield* inParts(at, options.snapshot ? rowsOf(at, path, {}) : [], {
        snapshot: options.snapshot,
        always: true,
      });
      for (let { head } = at.state; head.block.height < until;) {
        head = await this.nextHead(head, options.coalesce ? until : 0, signal);
        if (equal(head.header.appHash, at.state.head.header.appHash)) {
          at.state = new State(this.node, head, signal);
          continue;
        }
        const source = await this.reopen(name, at, head, options).catch(async (error: unknown) => {
          const failed = error instanceof WeirError && error.sqlstate === "22000";
          if (!failed || head.block.height >= until) throw error;
          await checkNewest();
        });
        if (!source) continue;
        await checkFresh(source);
        const next = continued(at, source);
        const changed = failedRows(next) !== failedRows(at);
        yield* inParts(next, changesBetween(at, next), { always: changed });
        at = next;
      }
    } catch (error) {
      throw asRefusal(error);
    }
  }

  /** Returns the value under a key of docs/spec/lanes.md#state, or proves that there is none. */
  laneEntry(
    key: Uint8Array,
    options: ReadOptions = {},
  ): Promise<Verified & { value: Uint8Array | undefined }> {
    return refusing(async () => {
      const head = await this.head(options);
      const cache = new RangeCache(new State(this.node, head, options.signal));
      const range = { unit: unitName(UnitKind.Lanes), ...singleKey(key) };
      await Catalog.open(cache, [range], this.genesisHash);
      const entries = await cache.read(range);
      return { ...verified(head), value: entries.at(0)?.value };
    });
  }

  private async head({ height, minHeight = 0, signal }: ReadOptions): Promise<Head> {
    checkNumbers({ height, minHeight });
    const { headers, node } = this;
    if (height === undefined) return headers.newest(minHeight, node.timeoutMs, signal);
    if (height < minHeight) throw new WeirError("22023", "height is below minHeight");
    return headers.at(height, signal);
  }

  /** Returns the head of the next block, or of the newest up to the height most. */
  private async nextHead(last: Head, most: number, signal?: AbortSignal): Promise<Head> {
    let height = last.block.height + 1;
    if (most > height || !this.headers.hasReached(height)) {
      const newest = await this.headers.newest(height, Infinity, signal);
      height = Math.max(height, Math.min(newest.block.height, most));
    }
    return this.headers.at(height, signal, last);
  }

  private async withCatalog<T>(
    head: Head,
    subject: unknown,
    signal: AbortSignal | undefined,
    use: (catalog: Catalog, state: State) => Promise<T>,
  ): Promise<T> {
    const { likelyRanges } = this;
    const id = JSON.stringify(subject);
    const cache = new RangeCache(new State(this.node, head, signal));
    const catalog = await Catalog.open(cache, likelyRanges.get(id) ?? [], this.genesisHash);
    const result = await use(catalog, cache.state);
    if (likelyRanges.size >= MAX_REMEMBERED_NAMES) likelyRanges.clear();
    const used = [...cache.used.values()].filter(({ unit }) => equal(unit, CATALOG));
    likelyRanges.set(id, used);
    return result;
  }

  /** Resolves a relation, and the tree in which to read it unless it is a stream. */
  private async open(
    name: RelationName,
    options: RangeOptions,
  ): Promise<{ source: Source; path?: AccessPath }> {
    refuseDemand(options);
    const head = await this.head(options);
    return this.withCatalog(head, [name, options.index], options.signal, async (catalog, state) => {
      const source = await openSource(
        state,
        catalog,
        await catalog.find(name, this.searchPath),
        options.metadata,
      );
      const { definition, stale } = source;
      if (stale && options.height === undefined && !this.allowStale) {
        throw new WeirError("57P03", `"${definition.name}" is stale: ${stale}`, {
          hint: "See weir_links, or accept stale rows with allowStale.",
        });
      }
      const wanted = options.index ?? definition.primaryIndex;
      const index = wanted === undefined ? undefined : await catalog.index(definition, wanted);
      return { source, path: source.stream ? undefined : accessPath(definition, index) };
    });
  }

  /** Resolves a feed's relation at a later head, by its id, unless it is being refilled there. */
  private reopen(
    requested: RelationName,
    last: Position,
    head: Head,
    { signal, metadata, until = Infinity }: ChangesOptions,
  ): Promise<Source | undefined> {
    const { id, name } = last.info;
    return this.withCatalog(head, id, signal, async (catalog, state) => {
      const relation = await catalog.byId(id);
      // A feed is resumed by name, and would then continue with the other relation.
      const named = catalog.protocol >= 2 && (await catalog.resolve(requested, this.searchPath));
      if (relation && named && named !== id) {
        throw new WeirError("55000", `"${name}" was replaced after height ${last.state.height}`, {
          hint: "Start again with a snapshot.",
        });
      }
      if (relation?.status.state === "backfilling" && head.block.height < until) return undefined;
      if (relation) return openSource(state, catalog, relation, metadata);
      throw new WeirError(
        "42P01",
        `relation "${name}" was dropped after height ${last.state.height}`,
      );
    });
  }

  private async collect(
    source: Source,
    path: AccessPath | undefined,
    options: RangeOptions,
  ): Promise<RowsResult> {
    const { limit = Infinity } = options;
    if (path && limit > 0 && limit < Infinity) checkOrdered(source.definition, path, options);
    const rows: Row[] = [];
    for await (const page of rowsOf(
      source,
      path,
      options,
      Math.min(limit || 1, this.maxRows + 1),
    )) {
      for (const { values, weight } of page) {
        for (let i = 0n; i < weight && rows.length < limit; i++) {
          if (rows.push(toRow(source, values)) <= this.maxRows) continue;
          throw new WeirError("54000", `the range has more rows than maxRows, ${this.maxRows}`, {
            hint: "Narrow the range, raise maxRows, or read a snapshot with changes().",
          });
        }
      }
      if (rows.length === limit) break;
    }
    return { ...verified(source.state.head), relation: source.info, rows };
  }
}

function failedRows({ info }: Source): string {
  const failures = info.failures.map(({ view, rows }) => `${rows} ${view}`);
  return [...failures, ...(info.links?.problems ?? [])].join();
}

function rowsOf(
  source: Source,
  path: AccessPath | undefined,
  conditions: KeyConditions,
  most = 0,
): AsyncGenerator<Weighted[]> {
  if (path) return treeRows(source, path, conditions, most < 2 ** 32 ? most : 0);
  return streamRange(source, conditions);
}

/** Yields the pages that have changes, and marks the last. With always, it yields at least one. */
async function* inParts(
  source: Source,
  pages: AsyncIterable<Weighted[]> | Weighted[][],
  { snapshot = false, always = false },
): AsyncGenerator<ChangesResult, void> {
  const result = { ...verified(source.state.head), relation: source.info, snapshot };
  let changes: Change[] = [];
  for await (const page of pages) {
    if (page.length === 0) continue;
    if (changes.length > 0) yield { ...result, changes, complete: false };
    changes = page.map(({ values, weight }) => ({ row: toRow(source, values), weight }));
  }
  if (!always && changes.length === 0) return;
  const last = { ...result, changes, complete: true };
  positions.set(last, source);
  yield last;
}
