// Resolves names through the proven catalog: docs/spec/catalog.md and units.md.
import { decodeAll, equal, fromUtf8, Reader, toHex, toUtf8, Writer } from "../codec/bytes.js";
import {
  decodeDefinition,
  decodeIndex,
  decodeStatus,
  type Definition,
  type IndexDefinition,
  type Status,
} from "../codec/catalog.js";
import { UnsupportedError, WeirError } from "../codec/errors.js";
import { prefixEnd } from "../codec/key.js";
import { ensure } from "./errors.js";
import type { RangeCache, TreeRange } from "./state.js";
import { type Entry, singleKey, UnitKind, unitName } from "./tree.js";

/** A relation's name: "orders", "sales.orders", or its exact parts. */
export type RelationName = string | { schema: string; name: string };

export const NameClass = { Relation: 1, Function: 2, Schema: 5 } as const;
export const CatalogLeaf = {
  Definition: 1,
  Status: 2,
  Plan: 3,
  Function: 4,
  Index: 5,
  Backfill: 6,
} as const;
export const CATALOG = unitName(UnitKind.Catalog);

/** The newest protocol version that this release knows. */
export const LATEST_PROTOCOL = 5;

const GENESIS_HASH = { unit: unitName(UnitKind.Chain), ...singleKey([0x10, 0x02]) };
const PROTOCOL_VERSION = { unit: unitName(UnitKind.Roles), ...singleKey([0x25]) };
const ALL_OBJECTS = { unit: CATALOG, lo: Uint8Array.of(0x10), hi: Uint8Array.of(0x11) };

/** Returns the range of an object's leaves, from first to last. */
export function leafRange(id: number, first: number, last: number): TreeRange {
  const key = (leaf: number) => new Writer().u8(0x10).u32(id).u8(leaf).finish();
  return { unit: CATALOG, lo: key(first), hi: key(last + 1) };
}

export function relationRange(id: number): TreeRange {
  return leafRange(id, CatalogLeaf.Definition, CatalogLeaf.Status);
}

export function indexRange(id: number): TreeRange {
  return leafRange(id, CatalogLeaf.Index, CatalogLeaf.Backfill);
}

export function nameRange(schema: number, nameClass: number, name: Uint8Array): TreeRange {
  const lo = new Writer().u8(0x11).u32(schema).u8(nameClass).short(name).finish();
  return { unit: CATALOG, lo, hi: prefixEnd(lo) };
}

/** Returns the id at the end of a name key. */
export function namedId({ key }: Entry): number {
  return new Reader(key.subarray(-4)).u32();
}

export interface Relation {
  definition: Definition;
  status: Status;
}

export function decodeRelation(entries: Entry[]): Relation {
  ensure(entries.length >= 2, "proof", "a relation lacks its definition or its status");
  return { definition: decodeDefinition(entries[0].value), status: decodeStatus(entries[1].value) };
}

/** Checks that the rows of a relation reflect its inputs. */
export function checkLive({ definition: { name, kind }, status }: Relation): void {
  if (status.state === "live" || kind === "view errors") return;
  const suspended = status.state === "suspended";
  const state = suspended ? `suspended: ${status.reason}` : "still being filled";
  throw new WeirError("55000", `${kind} "${name}" is ${state}`, {
    hint: suspended
      ? "Resume it with ALTER MATERIALIZED VIEW."
      : "Try again when the backfill has finished.",
  });
}

export function option({ options }: Definition, name: string): string | undefined {
  const value = options.get(name);
  return value && fromUtf8(value);
}

/** A model or a WebAssembly module on which a result depends. */
export interface ModelUse {
  /** Its SHA-256, in hexadecimal. */
  version: string;
  /** The materialized view that calls it. Absent for the query itself. */
  view?: string;
  /** Whether the verifier has run it. Otherwise only the validators have. */
  recomputed: boolean;
}

/** Returns the models and modules that a view calls itself. */
export function modelsOf({ name, options }: Definition): ModelUse[] {
  const versions = toHex(options.get("weir.blobs") ?? new Uint8Array()).match(/.{64}/g) ?? [];
  return versions.map((version) => ({ version, view: name, recomputed: false }));
}

/** A view that omits rows because an expression has failed for them. */
export interface Failure {
  view: string;
  rows: bigint;
}

/**
 * Returns the failed rows of views and of the views that they depend on. It throws if one of these
 * has on_error = 'fail' and is affected. inputsOf returns the views that a view reads.
 */
export async function failuresOf(
  relations: Relation[],
  inputsOf: (view: Definition) => Promise<Relation[]>,
): Promise<Failure[]> {
  const failures = new Map<number, Failure>();
  const seen = new Set<string>();
  const unreadable = relations.some(({ status }) => status.unreadable);
  const queue = relations.map((relation): [Relation, string?] => [relation]);
  for (const [{ definition, status }, inherited] of queue) {
    const { id, name, kind } = definition;
    const onError = option(definition, "on_error");
    const strict = inherited ?? (onError === "fail" ? name : undefined);
    const visit = `${id} ${strict === undefined}`;
    if (kind !== "materialized view" || seen.has(visit)) continue;
    seen.add(visit);
    // The validators have found that these rows do not affect the views above.
    const excluded = !unreadable && status.unreadable && (!onError || onError === "fail");
    const failed = status.failedRows > 0n && !excluded;
    if (failed) failures.set(id, { view: name, rows: status.failedRows });
    if (failed && (strict !== undefined || (status.unreadable && !onError))) {
      const message = `view "${name}" omits ${status.failedRows} failed rows, and "${strict ?? name}" has on_error = 'fail'`;
      throw new WeirError("22000", message, { hint: `See "${name}_errors".` });
    }
    for (const input of await inputsOf(definition)) queue.push([input, strict]);
  }
  return [...failures.values()];
}

/** Returns the names of the views, among these and those that they depend on, that omit late rows. */
export async function lateViewsOf(
  relations: Relation[],
  inputsOf: (view: Definition) => Promise<Relation[]>,
): Promise<string[]> {
  const all = new Map(relations.map((relation) => [relation.definition.id, relation]));
  for (const { definition } of all.values()) {
    if (definition.kind !== "materialized view") continue;
    for (const input of await inputsOf(definition)) all.set(input.definition.id, input);
  }
  return [...all.values()].filter(({ status }) => status.late).map((view) => view.definition.name);
}

/** The first byte of a role's membership key. */
const MEMBERSHIP = 0x27;

/** Splits name or schema.name. As in SQL, the parts are folded to lower case unless they are quoted. */
export function splitName(text: string): string[] {
  const match = /^(?:("(?:[^"]|"")+"|[^".]+)\.)?("(?:[^"]|"")+"|[^".]+)$/.exec(text);
  const parts = match?.slice(match[1] ? 1 : 2) ?? [];
  return parts.map((part) =>
    part[0] === '"'
      ? part.slice(1, -1).replaceAll('""', '"')
      : part.replace(/[A-Z]/g, (c) => c.toLowerCase()),
  );
}

/** The catalog at one height. */
export class Catalog {
  readonly protocol: number;
  readonly genesisHash: Uint8Array;
  private readonly cache: RangeCache;

  private constructor(cache: RangeCache, protocol: number, genesisHash: Uint8Array) {
    this.cache = cache;
    this.protocol = protocol;
    this.genesisHash = genesisHash;
  }

  /**
   * Checks that the state has a known protocol version, and the genesis hash if one is given: two
   * networks can share a chain id and validators. likely are ranges to fetch in the same request.
   */
  static async open(
    cache: RangeCache,
    likely: TreeRange[],
    genesisHash?: Uint8Array,
  ): Promise<Catalog> {
    await cache.prefetch([GENESIS_HASH, PROTOCOL_VERSION, ...likely]);
    const hash = (await cache.read(GENESIS_HASH)).at(0)?.value;
    const version = (await cache.read(PROTOCOL_VERSION)).at(0)?.value;
    const expected =
      hash !== undefined && version !== undefined && equal(hash, genesisHash ?? hash);
    ensure(expected, "chain", "the network was not founded with the trusted genesis file");
    const protocol = decodeAll(version, (reader) => reader.u32());
    if (protocol > LATEST_PROTOCOL) {
      throw new UnsupportedError(`the network has the unknown protocol version ${protocol}`);
    }
    return new Catalog(cache, protocol, hash);
  }

  /** Returns the relation with an id, or undefined if there is none. */
  async byId(id: number): Promise<Relation | undefined> {
    const entries = await this.cache.read(relationRange(id));
    return entries.length > 0 ? decodeRelation(entries) : undefined;
  }

  /** Returns relations that a definition refers to. */
  async all(ids: number[]): Promise<Relation[]> {
    await this.cache.prefetch(ids.map(relationRange));
    return Promise.all(
      ids.map(async (id) => decodeRelation(await this.cache.read(relationRange(id)))),
    );
  }

  /** Returns the id of the relation or index with a name, or undefined if there is none. */
  async resolve(name: RelationName, searchPath: readonly string[]): Promise<number | undefined> {
    const dotted = typeof name === "string" ? splitName(name) : [name.schema, name.name];
    const candidates = typeof name === "string" ? searchPath.map((schema) => [schema, name]) : [];
    if (dotted.length === 2) candidates.unshift(dotted);
    else if (dotted.length === 1) candidates.push(...searchPath.map((at) => [at, dotted[0]]));
    for (const [schemaName, relationName] of candidates) {
      const system = schemaName === "pg_catalog" && relationName.startsWith("weir_");
      const schema = system ? 0 : await this.schemaId(schemaName);
      const ids =
        schema === undefined ? [] : await this.named(schema, CatalogLeaf.Definition, relationName);
      if (ids.length > 0) return ids[0];
    }
    return undefined;
  }

  async find(name: RelationName, searchPath: readonly string[]): Promise<Relation> {
    const text = typeof name === "string" ? name : `${name.schema}.${name.name}`;
    const id = await this.resolve(name, searchPath);
    if (id !== undefined) {
      const relation = await this.byId(id);
      if (relation) return relation;
      throw new WeirError("42809", `"${text}" is an index`);
    }
    throw new WeirError(
      "42P01",
      `relation "${text}" does not exist at height ${this.cache.state.height}`,
    );
  }

  /** Returns a complete index of a relation, given its name or its id. */
  async index(relation: Definition, name: string | number): Promise<IndexDefinition> {
    const ids =
      typeof name === "number"
        ? [name]
        : await this.named(relation.schema, CatalogLeaf.Index, name);
    for (const id of ids) {
      const entries = await this.cache.read(indexRange(id));
      const index = entries.length > 0 ? decodeIndex(entries[0].value) : undefined;
      if (index?.relation !== relation.id) continue;
      if (entries.length === 1) return index;
      throw new WeirError("55000", `index "${index.name}" is still being filled`);
    }
    throw new WeirError("42704", `"${relation.name}" has no index "${name}"`);
  }

  /** Returns the default search path of a role: docs/spec/units.md#roles-and-parameters. */
  async searchPathOf(role: string): Promise<string[]> {
    const key = singleKey([MEMBERSHIP, ...toUtf8(role)]);
    const [entry] = await this.cache.read({ unit: unitName(UnitKind.Roles), ...key });
    const organisation = entry && fromUtf8(entry.value.subarray(10));
    return organisation && (await this.schemaId(organisation))
      ? [organisation, "public"]
      : ["public"];
  }

  private async schemaId(name: string): Promise<number | undefined> {
    if (name === "public") return 0;
    return this.protocol < 2 ? undefined : (await this.lookUp(0, NameClass.Schema, name)).at(0);
  }

  /** Returns the ids with a relation's or an index's name. leaf says which of them is sought. */
  private async named(schema: number, leaf: number, name: string): Promise<number[]> {
    if (this.protocol >= 2) return this.lookUp(schema, NameClass.Relation, name);
    // Version 1 has no name keys.
    const decode = leaf === CatalogLeaf.Index ? decodeIndex : decodeDefinition;
    const leaves = (await this.cache.read(ALL_OBJECTS)).filter(({ key }) => key[5] === leaf);
    return leaves
      .map(({ value }) => decode(value))
      .filter((object) => object.name === name)
      .map(({ id }) => id);
  }

  private async lookUp(schema: number, nameClass: number, name: string): Promise<number[]> {
    const bytes = toUtf8(name);
    if (bytes.length > 0xff || bytes.includes(0)) return [];
    return (await this.cache.read(nameRange(schema, nameClass, bytes))).map(namedId);
  }
}
