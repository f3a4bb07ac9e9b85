// Proof files and consistency files: docs/spec/evidence.md.
import {
  compare,
  concat,
  decodeAll,
  equal,
  fromUtf8,
  type Reader,
  toHex,
  toUtf8,
  Writer,
} from "../codec/bytes.js";
import { decodeEntry, decodeIndex, type Definition, isStored } from "../codec/catalog.js";
import { UnsupportedError, WeirError, wellFormed } from "../codec/errors.js";
import { databaseOf, type DatabaseOption } from "../database.js";
import { refuseDemand } from "../demand.js";
import { blindedUnit, unblind } from "./blinded.js";
import {
  CATALOG,
  CatalogLeaf,
  checkLive,
  decodeRelation,
  type Failure,
  failuresOf,
  indexRange,
  leafRange,
  modelsOf,
  type ModelUse,
  NameClass,
  namedId,
  nameRange,
  option,
  type Relation,
  type RelationName,
  relationRange,
  splitName,
} from "./catalog.js";
import { type Chain, checkAge, fitsRoot, isLong, isRoot, readChain, verifyChain } from "./chain.js";
import { sha256, verifySignature } from "./crypto.js";
import { ensure, refusing } from "./errors.js";
import { type Header, nameOf, readChainId, readHeader, readList } from "./header.js";
import {
  decodeRun,
  type Leaf,
  leavesOf,
  type LogRow,
  logRoot,
  type LogState,
  rowsOf,
  verifyConsistency,
} from "./log.js";
import type { Weighted } from "./rows.js";
import {
  decodeRange,
  type Entry,
  type KeyRange,
  UnitKind,
  unitName,
  verifyHeaderPath,
  verifyKey,
  verifyRange,
  verifyUnits,
} from "./tree.js";
import { parseTrust, type Trust, type TrustRoot } from "./trust.js";
import { contentSize, isFrame } from "./zstd.js";

export const MAX_FILE_BYTES = 16 << 20;
export const ATTESTED_MAGIC = toUtf8("WEIRATST");

/** The flags of a file's format. Those of its further bytes are shifted left by 8 and 16. */
const Flag = {
  Indexes: 1,
  Logs: 2,
  Names: 4,
  Views: 8,
  LongLinks: 16,
  OldHeader: 32,
  More: 128,
  Functions: 1 << 8,
  Blobs: 2 << 8,
  Lineage: 4 << 8,
  ViewsBelow: 8 << 8,
  ExtendedRanges: 16 << 8,
  Blinded: 32 << 8,
  Third: 128 << 8,
  Retention: 1 << 16,
  Rules: 2 << 16,
};

export interface FileOptions extends DatabaseOption {
  /** The age beyond which the file's header is refused. By default, any age is accepted. */
  maxAgeMs?: number;
  /** The clock, in milliseconds since 1970. */
  now?: () => number;
}

export interface InputsOptions extends FileOptions {
  /** The tables, streams and views that the file must be about. The default schema is public. */
  relations: readonly RelationName[];
}

/** The rows that a proof file contains as the inputs of its query. */
export interface ProvenInputs {
  height: number;
  /** HEIGHT:HASH of the header that signs the state. */
  header: string;
  relations: Relation[];
  failures: Failure[];
  /** The names of the views, read or below those, that have left late rows out of closed results. */
  late: string[];
  /** The models and modules that the validators have run for these views, and for those below. */
  models: ModelUse[];
  /** All rows whose keys, in the relation or in one of its indexes, lie between two others. */
  ranges: {
    relation: number;
    index: number;
    after: Uint8Array;
    before: Uint8Array;
    rows: Weighted[];
  }[];
  /** The rows of the batches whose payloads the file has. */
  logs: { relation: number; rows: LogRow[] }[];
}

interface Identity {
  chainId: string;
  genesisHash: Uint8Array;
}

/** A catalog object with the range proof of its leaves. */
interface Item {
  id: number;
  proof: Uint8Array;
}

function readStart(reader: Reader, magic: string): void {
  if (reader.remaining > MAX_FILE_BYTES) {
    throw new WeirError("54000", `the file exceeds the limit of ${MAX_FILE_BYTES} bytes`);
  }
  const start = reader.take(8);
  if (equal(start, ATTESTED_MAGIC))
    throw new UnsupportedError("the file is an attested answer", "Use verifyProof.");
  wellFormed(equal(start, toUtf8(magic)), `the file does not begin with ${magic}`);
}

function readItems(r: Reader, min: number, max: number): Item[] {
  const items = readList(r, min, max, () => ({ id: r.u32(), proof: r.blob() }));
  wellFormed(
    items.every(({ id }, i) => i === 0 || items[i - 1].id < id),
    "ids do not ascend",
  );
  return items;
}

function readSchema(r: Reader) {
  return { name: r.short(), proof: r.blob() };
}

export function readOldHeader(r: Reader) {
  return {
    header: readHeader(r),
    units: r.blob(),
    tree: r.blob(),
    path: r.repeat(r.u8(), () => r.take(32)),
  };
}

function readFlags(r: Reader): number {
  let flags = r.u8();
  if (flags & Flag.More) {
    flags |= r.u8() << 8;
    wellFormed(flags > 0xff, "a file has an empty second byte of flags");
  }
  if (flags & Flag.Third) {
    flags |= r.u8() << 16;
    wellFormed(flags > 0xffff, "a file has an empty third byte of flags");
  }
  if (flags & Flag.Lineage) {
    throw new UnsupportedError(
      "the file proves a lineage, which takes a SQL engine to recompute: use `weir verify`",
    );
  }
  if (flags & Flag.Blobs) {
    throw new UnsupportedError(
      "the file's query calls a model or module, which takes a SQL engine to run: use `weir verify`",
    );
  }
  const second = Flag.Functions | Flag.ViewsBelow | Flag.ExtendedRanges | Flag.Blinded | Flag.Third;
  if (flags & ~(0xff | second | Flag.Retention | Flag.Rules))
    throw new UnsupportedError("the file has an unknown format");
  return flags;
}

function readProofFile(r: Reader) {
  readStart(r, "WEIREVID");
  const flags = readFlags(r);
  const optional = <T>(flag: number, read: () => T) => (flags & flag ? read() : undefined);
  const named = () => ({ schema: r.u32(), name: r.short(), proof: r.blob() });
  return {
    longLinks: (flags & Flag.LongLinks) !== 0,
    chainId: readChainId(r),
    genesisHash: r.take(32),
    query: [r.blob(), r.u32(), r.u32(), r.blob()], // the SQL, its versions and the plan
    height: r.count64(),
    units: r.blob(),
    relations: readItems(r, 0, 256),
    blinded: optional(Flag.Blinded, () => readList(r, 1, 256, () => r.u32())) ?? [],
    indexes: optional(Flag.Indexes, () => readItems(r, 1, 256)) ?? [],
    ranges: readList(r, 0, 1024, () => ({
      index: optional(Flag.Indexes, () => r.u32()) ?? 0,
      proof: r.blob(),
    })),
    logs:
      optional(Flag.Logs, () =>
        readList(r, 1, 1024, () => ({
          proof: r.blob(),
          payloads: r.repeat(r.u32(), () => r.blob()),
        })),
      ) ?? [],
    names: optional(Flag.Names, () => ({
      path: readList(r, 1, 16, () => fromUtf8(r.short())),
      schemas: readList(r, 0, 256, () => readSchema(r)),
      absent: readList(r, 0, 1024, named),
    })),
    views: optional(Flag.Views, () => readItems(r, 1, 256)) ?? [],
    functions:
      optional(Flag.Functions, () =>
        readList(r, 1, 1024, () => ({ ...named(), leaves: readList(r, 0, 256, () => r.blob()) })),
      ) ?? [],
    viewsBelow: optional(Flag.ViewsBelow, () => readItems(r, 1, 0xffff)) ?? [],
    retention: optional(Flag.Retention, () => ({
      units: r.blob(),
      streams: readList(r, 1, 256, () => ({ id: r.u32(), oldest: r.blob(), erasures: r.blob() })),
    })),
    rules: optional(Flag.Rules, () => ({
      units: r.blob(),
      ranges: readList(r, 0, 8192, () => r.blob()),
    })),
    chain: readChain(r),
    old: optional(Flag.OldHeader, () => readOldHeader(r)),
    witnesses: readList(r, 0, 64, () => ({ key: r.take(32), signature: r.take(64) })),
  };
}

type ProofFile = ReturnType<typeof readProofFile>;
type SchemaProof = ReturnType<typeof readSchema>;
type RootOf = (unit: Uint8Array) => Uint8Array;
type ReadCatalog = (proof: Uint8Array, range: KeyRange) => Entry[];

function checkSigns(header: Header, height: number): void {
  ensure(
    header.height === height + 1,
    "chain",
    `header ${header.height} does not sign height ${height}`,
  );
}

function checkLongLinks(flagged: boolean, ...chains: Chain[]): void {
  wellFormed(
    flagged === chains.some(({ links }) => links.some(isLong)),
    "the flag for long links is wrong",
  );
}

/** Verifies the headers of a file, and returns the old one if it is renewed, or else the last. */
export async function verifySigningHeader(
  file: Identity & { chain: Chain; old?: ReturnType<typeof readOldHeader> },
  root: TrustRoot,
): Promise<Header> {
  const { chain, old } = file;
  const header = old?.header ?? chain.final.header;
  ensure(chain.final.header.chainId === file.chainId, "chain", "the file is from another network");
  const isPrivate = chain.certificate !== undefined || root.database !== undefined;
  ensure(!(isPrivate && old), "chain", "the proof of a private database cannot be renewed");
  if (isPrivate || !isRoot(root, header)) {
    const final = await verifyChain(chain, root);
    if (old) {
      const chainRoot = verifyUnits(old.units, final.appHash)(unitName(UnitKind.Chain));
      const tree = verifyKey(old.tree, chainRoot, Uint8Array.of(0x10, 0x0b));
      ensure(
        tree !== undefined && header.height < final.height,
        "chain",
        "the old header is not older",
      );
      verifyHeaderPath(tree, header.height, header.hash, old.path);
    }
  }
  const expected =
    file.chainId === header.chainId && fitsRoot(root, file.chainId, file.genesisHash);
  ensure(expected, "chain", "the file is from another network");
  return header;
}

/** Applies rules 1, 2 and 13, and returns the header that signs the state. */
async function verifyStateHeader(file: ProofFile, root: TrustRoot): Promise<Header> {
  const { chain, witnesses } = file;
  checkLongLinks(file.longLinks, chain);
  const header = await verifySigningHeader(file, root);
  checkSigns(header, file.height);
  for (const [i, { key, signature }] of witnesses.entries()) {
    wellFormed(i === 0 || compare(witnesses[i - 1].key, key) < 0, "the witnesses do not ascend");
    const signed = await verifySignature(
      key,
      concat(toUtf8("weir/witness/1"), header.hash),
      signature,
    );
    ensure(signed, "signature", "the signature of a witness is wrong");
  }
  return header;
}

/** Returns the names of the schemas that a file proves, by id. */
function verifySchemas(schemas: SchemaProof[], read: ReadCatalog): Map<number, string> {
  const names = new Map([[0, "public"]]);
  for (const { name, proof } of schemas) {
    for (const entry of read(proof, nameRange(0, NameClass.Schema, name)))
      names.set(namedId(entry), fromUtf8(name));
  }
  return names;
}

/** Checks that a file has the relations that were asked for, and others only as their parents. */
function checkAsked(
  asked: readonly RelationName[],
  proven: Definition[],
  schemas: Map<number, string>,
): void {
  const found = asked.map((given) => {
    const parts = typeof given === "string" ? splitName(given) : [given.schema, given.name];
    const [name, schema = "public"] = parts.reverse();
    const definition = proven.find((d) => d.name === name && schemas.get(d.schema) === schema);
    ensure(definition !== undefined, "proof", `the file is not about ${JSON.stringify(given)}`);
    return definition;
  });
  for (const { id, name, kind } of proven) {
    const expected = kind === "enum" || found.some((d) => d.id === id || d.parent === id);
    ensure(expected, "proof", `the file is also about "${name}", which was not asked for`);
  }
}

/** Verifies the catalog entries with which the SQL text is bound, and returns the plain views. */
function verifyBindings({ names, views, functions }: ProofFile, read: ReadCatalog): Relation[] {
  for (const { schema, name, proof } of names?.absent ?? []) {
    ensure(
      read(proof, nameRange(schema, NameClass.Relation, name)).length === 0,
      "proof",
      "an absent name exists",
    );
  }
  for (const { schema, name, proof, leaves } of functions) {
    const ids = read(proof, nameRange(schema, NameClass.Function, name)).map(namedId);
    ensure(ids.length === leaves.length, "proof", "the definition of a function is missing");
    ids.forEach((id, i) =>
      read(leaves[i], leafRange(id, CatalogLeaf.Function, CatalogLeaf.Function)),
    );
  }
  return views.map(({ id, proof }) =>
    decodeRelation(read(proof, leafRange(id, CatalogLeaf.Definition, CatalogLeaf.Plan))),
  );
}

/** The ids from here on have the names of the relations that they will replace. */
const FIRST_SUCCESSOR = 2 ** 31;

/** Checks that each relation is the one that its name means, and that its rows are complete. */
export function checkCurrent(relations: Relation[], below: Relation[], header: Header): void {
  for (const relation of relations) {
    const { id, name, kind, parent } = relation.definition;
    ensure(id < FIRST_SUCCESSOR, "proof", `"${name}" belongs to a replacement in progress`);
    checkLive(relation);
    if (kind !== "view errors" || header.appVersion < 3n) continue;
    const view = [...relations, ...below].find(({ definition }) => definition.id === parent);
    ensure(view?.status.state === "live", "proof", `the view of "${name}" is not proven live`);
  }
}

/** Checks that the relations depend on each view below, whose models are reported as theirs. */
export function checkBelow(relations: Relation[], below: Relation[]): void {
  const unused = new Map(below.map(({ definition }) => [definition.id, definition]));
  const reached = relations.map(({ definition }) => definition);
  const valid =
    below.every(({ definition }) => definition.kind === "materialized view") &&
    !reached.some(({ id }) => unused.has(id));
  for (const { kind, inputs } of reached) {
    for (const id of kind === "materialized view" ? inputs : []) {
      const view = unused.get(id);
      if (view) reached.push(view);
      unused.delete(id);
    }
  }
  for (const { kind, parent } of reached) if (kind === "view errors") unused.delete(parent);
  ensure(valid && unused.size === 0, "proof", "the query does not depend on a view in the file");
}

async function verifyFailures(relations: Relation[], below: Relation[]): Promise<Failure[]> {
  const views = new Map([...relations, ...below].map((view) => [view.definition.id, view]));
  const inputsOf = (view: Definition) => {
    const required = option(view, "weir.input_views")?.split(" ").map(Number) ?? [];
    ensure(
      required.every((id) => views.has(id)),
      "proof",
      `an input of "${view.name}" is not proven`,
    );
    return Promise.resolve(view.inputs.flatMap((id) => views.get(id) ?? []));
  };
  return failuresOf(relations, inputsOf);
}

function verifyRanges(
  file: ProofFile,
  stored: Definition[],
  read: ReadCatalog,
  rootOf: RootOf,
): ProvenInputs["ranges"] {
  const blinds = ({ id }: Definition) => file.blinded.includes(id);
  const listed = stored.filter(blinds).map(({ id }) => id);
  wellFormed(
    listed.join() === file.blinded.join(),
    "the blinded relations are not relations of the file, in order",
  );
  const trees = stored.map((definition) => {
    const { name, storage } = definition;
    const unit = blinds(definition) ? blindedUnit(definition) : unitName(UnitKind.Rows, storage);
    ensure(unit !== undefined, "proof", `"${name}" has no blinded tree`);
    return { definition, index: 0, root: rootOf(unit) };
  });
  for (const { id, proof } of file.indexes) {
    const entries = read(proof, indexRange(id));
    const relation = entries.length === 1 ? decodeIndex(entries[0].value).relation : 0;
    const definition = stored.find((d) => d.id === relation && !blinds(d));
    const used = file.ranges.some(({ index }) => index === id);
    ensure(definition !== undefined && used, "proof", `index ${id} is incomplete or is not used`);
    trees.push({ definition, index: id, root: rootOf(unitName(UnitKind.Index, id)) });
  }
  // Only the plan says which relation a range is for. It holds for each tree that has its root.
  return file.ranges.flatMap(({ index, proof }) => {
    if (proof.length === 0 && index === 0 && listed.length > 0) return []; // it can have no key
    const proven = decodeRange(proof);
    const matching = trees.filter((tree) => tree.index === index && equal(tree.root, proven.root));
    ensure(matching.length > 0, "proof", "a range does not belong to the signed state");
    return matching.map(({ definition }) => {
      const { after, before, entries } = blinds(definition) ? unblind(definition, proven) : proven;
      const rows = entries.map(({ value }) => decodeEntry(definition, value));
      return { relation: definition.id, index, after, before, rows };
    });
  });
}

/** Returns a test for the leaves of a stream that may have expired or been erased. */
function lostLeaves(
  { retention }: ProofFile,
  { definition: { id }, status }: Relation,
  appHash: Uint8Array,
): (leaf: Leaf, index: number) => boolean {
  const lastLost = (status.completeFrom.at(0) ?? 0n) - 1n;
  const lost: [bigint, bigint][] = [];
  const proofs = retention?.streams.find((stream) => stream.id === id);
  if (retention && proofs) {
    const root = verifyUnits(retention.units, appHash)(unitName(UnitKind.Retention));
    const key = (kind: number, leaf: bigint) =>
      new Writer().u8(0x10).u32(id).u8(kind).bigEndian(leaf, 8).finish();
    const number = (bytes: Uint8Array) => BigInt(`0x${toHex(bytes.subarray(0, 8))}`);
    const [all, claimed] = [2n ** 64n - 1n, decodeRange(proofs.oldest).entries.at(0)];
    const kept = claimed ? number(claimed.key.subarray(6)) : all;
    verifyRange(proofs.oldest, root, { lo: key(0, 0n), hi: key(0, claimed ? kept + 1n : all) });
    lost.push([0n, kept]);
    for (const entry of verifyRange(proofs.erasures, root, { lo: key(1, 0n), hi: key(1, all) }))
      lost.push([number(entry.key.subarray(6)), number(entry.value)]);
  } else {
    return ({ firstOffset }) => firstOffset <= lastLost;
  }
  return ({ firstOffset, rows }, index) =>
    (firstOffset <= lastLost && lastLost < firstOffset + BigInt(rows)) ||
    lost.some(([from, end]) => from <= index && index < end);
}

function verifyLogs(
  file: ProofFile,
  streams: Relation[],
  rootOf: RootOf,
  appHash: Uint8Array,
): ProvenInputs["logs"] {
  const sizeOf = (bytes: Uint8Array) =>
    Math.max(bytes.length, isFrame(bytes) ? contentSize(bytes) : 0);
  const parts = file.logs.flatMap(({ proof, payloads }) => [proof, ...payloads]);
  wellFormed(
    parts.reduce((sum, part) => sum + sizeOf(part), 0) <= MAX_FILE_BYTES,
    "the payloads are too large",
  );
  // Only the plan says which leaf a payload is for. It holds for each leaf that has its hash, which
  // may include the two that bound the run.
  let budget = 3 * MAX_FILE_BYTES;
  return file.logs.flatMap(({ proof, payloads }) => {
    const run = decodeRun(proof);
    const root = logRoot(run); // all empty logs have the same one
    const matching = streams.filter(({ definition: { id } }) =>
      equal(rootOf(unitName(UnitKind.Log, id)), root),
    );
    ensure(matching.length > 0, "proof", "the leaves do not belong to the signed state");
    const hashes = payloads.map((payload) => toHex(sha256(payload)));
    const byHash = new Map(hashes.map((hash, i) => [hash, payloads[i]]));
    return matching.map((relation) => {
      const [stream, isLost] = [relation.definition, lostLeaves(file, relation, appHash)];
      const retained = new Set<string>();
      let next = 0;
      const rows = leavesOf(run, stream.id).flatMap((leaf, i) => {
        const hash = toHex(leaf.payloadHash);
        if (hash === hashes[next]) next++;
        const payload = byHash.get(hash);
        if (!payload || isLost(leaf, run.first + i)) return [];
        retained.add(hash);
        wellFormed((budget -= sizeOf(payload)) >= 0, "the payloads are too large");
        return rowsOf(stream, leaf, payload);
      });
      ensure(next === payloads.length, "proof", "a payload is not in the log");
      const problem = `the file has rows of "${stream.name}" that may have expired or been erased`;
      ensure(retained.size === byHash.size, "proof", problem);
      return { relation: stream.id, rows };
    });
  });
}

/**
 * Verifies the headers, definitions and rows in a proof file about some relations, and returns them.
 * This proves neither the file's SQL text nor its result: that takes a SQL engine, such as the Go
 * verifier's. Check that the ranges cover the keys that you need.
 */
export function verifyInputs(
  bytes: Uint8Array,
  trust: Trust,
  options: InputsOptions,
): Promise<ProvenInputs> {
  return verifyInputsFrom(bytes, parseTrust(trust, databaseOf(options)), options);
}

export function verifyInputsFrom(
  bytes: Uint8Array,
  root: TrustRoot,
  options: Partial<InputsOptions> = {},
): Promise<ProvenInputs> {
  const { maxAgeMs = Infinity, now = Date.now } = options;
  return refusing(async () => {
    refuseDemand(options);
    if (!options.relations) {
      throw new WeirError("22023", "verifyInputs needs the option relations", {
        hint: "List the tables, streams and views that you expect the file to be about.",
      });
    }
    const file = decodeAll(bytes, readProofFile);
    const header = await verifyStateHeader(file, root);
    checkAge(header, now(), maxAgeMs);
    const rootOf = verifyUnits(file.units, header.appHash);
    const read: ReadCatalog = (proof, range) => verifyRange(proof, rootOf(CATALOG), range);
    const decode = ({ id, proof }: Item) => decodeRelation(read(proof, relationRange(id)));
    const relations = file.relations.map(decode);
    const definitions = relations.map(({ definition }) => definition);
    const below = file.viewsBelow.map(decode);
    checkCurrent(relations, below, header);
    checkBelow(relations, below);
    const views = verifyBindings(file, read).map(({ definition }) => definition);
    const schemas = verifySchemas(file.names?.schemas ?? [], read);
    checkAsked(options.relations, [...definitions, ...views], schemas);
    return {
      height: file.height,
      header: nameOf(header),
      relations,
      failures: await verifyFailures(relations, below),
      late: [...relations, ...below].filter((r) => r.status.late).map((r) => r.definition.name),
      models: [...relations, ...below].flatMap(({ definition }) => modelsOf(definition)),
      ranges: verifyRanges(file, definitions.filter(isStored), read, rootOf),
      logs: verifyLogs(
        file,
        relations.filter(({ definition }) => definition.kind === "stream"),
        rootOf,
        header.appHash,
      ),
    };
  });
}

/** The log of a stream at two heights, the second of which extends the first. */
export interface ProvenConsistency {
  stream: Relation;
  /** The name of its schema. Before protocol version 5, only public is proven. */
  schema?: string;
  logs: (LogState & { height: number })[];
}

/** Verifies a consistency file, which proves that a stream has only grown between two heights. */
export function verifyConsistencyFile(
  bytes: Uint8Array,
  trust: Trust,
  options: FileOptions = {},
): Promise<ProvenConsistency> {
  return verifyConsistencyFrom(bytes, parseTrust(trust, databaseOf(options)), options);
}

export function verifyConsistencyFrom(
  bytes: Uint8Array,
  root: TrustRoot,
  options: FileOptions = {},
): Promise<ProvenConsistency> {
  const { maxAgeMs = Infinity, now = Date.now } = options;
  return refusing(async () => {
    refuseDemand(options);
    const file = decodeAll(bytes, (r) => {
      readStart(r, "WEIRCONS");
      const flags = r.u8();
      if (flags & ~(Flag.LongLinks | Flag.Names))
        throw new UnsupportedError("the file has an unknown format");
      return {
        longLinks: (flags & Flag.LongLinks) !== 0,
        chainId: readChainId(r),
        genesisHash: r.take(32),
        id: r.u32(),
        catalog: r.blob(),
        schemas: flags & Flag.Names ? [readSchema(r)] : [],
        states: r.repeat(2, () => ({ height: r.count64(), units: r.blob(), chain: readChain(r) })),
        proof: r.blob(),
      };
    });
    const [before, after] = file.states;
    checkLongLinks(file.longLinks, before.chain, after.chain);
    ensure(before.height <= after.height, "chain", "the heights are out of order");
    const roots: RootOf[] = [];
    for (const { height, units, chain } of file.states) {
      const header = await verifySigningHeader({ ...file, chain }, root);
      checkSigns(header, height);
      roots.push(verifyUnits(units, header.appHash));
    }
    checkAge(after.chain.final.header, now(), maxAgeMs);
    const read: ReadCatalog = (proof, range) => verifyRange(proof, roots[1](CATALOG), range);
    const stream = decodeRelation(read(file.catalog, relationRange(file.id)));
    const schema = verifySchemas(file.schemas, read).get(stream.definition.schema);
    const required = stream.definition.schema !== 0 && after.chain.final.header.appVersion >= 5n;
    if (required || file.schemas.length > 0)
      ensure((schema ?? "public") !== "public", "proof", "the schema of the stream is not proven");
    ensure(stream.definition.kind === "stream", "proof", "the relation is not a stream");
    const [oldRoot, newRoot] = roots.map((rootOf) => rootOf(unitName(UnitKind.Log, file.id)));
    const logs = verifyConsistency(file.proof, oldRoot, newRoot);
    const dated = logs.map((log, i) => ({ ...log, height: file.states[i].height }));
    return { stream, schema, logs: dated };
  });
}
