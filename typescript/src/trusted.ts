// What a connection with a trust root reads: rows, changes and lanes through the native verifier,
// and queries through the Go verifier.
import { sha256 } from "@noble/hashes/sha2.js";

import { isAttested } from "./attested.js";
import { checkProofOf } from "./call.js";
import type { Timestamp } from "./codec/index.js";
import { equal, toHex, Reader, toUtf8, typeName, Writer } from "./codec/index.js";
import type { DatabaseOption } from "./database.js";
import type { Demand, Lists } from "./demand.js";
import { demandOf } from "./demand.js";
import {
  classify,
  ConnectionError,
  isTransient,
  OutcomeUnknownError,
  WeirError,
} from "./errors.js";
import type { ChangeBlock, Cursor, FeedOptions } from "./feed.js";
import type { VerifierOptions } from "./go-verifier.js";
import { memoryLimit } from "./go-verifier.js";
import type { LaneHead, Status } from "./network.js";
import type { Proven, Result } from "./proof.js";
import { trustRoot, verifyFile } from "./proof.js";
import type { Column, Outcome, Row } from "./results.js";
import { Backoff } from "./retry.js";
import { inlineClock } from "./statements.js";
import type { Identity, Transport } from "./transport.js";
import type { KeyConditions, RelationInfo, Trust } from "./verify/index.js";
import { NodeError, VerificationError, Verifier } from "./verify/index.js";
import type { Batch, Domain, Header } from "./write/envelope.js";
import type { Description, TargetColumn } from "./write/target.js";

export interface TrustOptions extends VerifierOptions, Demand {
  /** With a trust root, every answer and every acknowledgement is verified, or the call throws. */
  trust?: Trust;
  /** The schemas in which unqualified names are looked up. The default is the path of the role. */
  searchPath?: readonly string[];
  /** Milliseconds by which the node may lag behind the local clock. The default is 60,000. */
  maxAge?: number;
  /** Milliseconds for which a header's validators remain trusted. The default is 14 days. */
  trustPeriod?: number;
  /** The addresses of other nodes, with which headers are compared. They get no token. */
  witnesses?: readonly string[];
}

export interface KeyRange extends KeyConditions {
  /** The name of an index, whose columns and order replace those of the key. */
  index?: string;
  /** Returns only this many of the first rows. */
  limit?: number;
}

interface ProofRequest {
  form: "self-contained" | "with-failed-rows" | "auto";
  reader?: Identity | undefined;
  demand: Lists;
  signal?: AbortSignal | undefined;
}

/** The first bytes of keys in the unit of lanes: docs/spec/lanes.md#state. */
const LaneKey = { head: 0x10, receipt: 0x11, nonce: 0x12 };

function laneKey(kind: number, role: string, writer: string, relation: number): Writer {
  return new Writer().u8(kind).short(toUtf8(role)).short(toUtf8(writer)).u32(relation);
}

/** Gives the native verifier's errors the classes that the same failures have elsewhere. */
function translate(error: unknown): unknown {
  if (!(error instanceof NodeError)) return error;
  if (error.cause instanceof WeirError) return error.cause; // from the connection's own transport
  const { sqlstate, message, status, hint } = error;
  if (sqlstate === "57014" && !status) return new ConnectionError("08006", message, { hint });
  return classify(sqlstate, message, { status, hint });
}

function columnsOf(relation: RelationInfo): Column[] {
  return relation.columns.map(({ name, type }) => ({ name, type: typeName(type) }));
}

function warningsOf({ name, failures, late, completeFrom, links }: RelationInfo): string[] {
  const warnings = failures.map(({ view, rows }) => `view "${view}" omits ${rows} failed rows`);
  warnings.push(...late.map((view) => `view "${view}" omits rows that came late`));
  if (completeFrom.length > 0)
    warnings.push(`"${name}" lacks rows that have expired or been erased`);
  return [...warnings, ...(links?.problems ?? [])];
}

/** Checks that a proof answers what was asked, for the reader if that is known. */
function checkQuestion(proven: Proven, sql: string, path: readonly string[], reader?: Identity): void {
  const { attested, ambiguities } = proven;
  if (proven.sql !== sql) {
    throw new VerificationError("proof", "the node has proven another query", {
      hint: "If a policy restricts you, select your own value of the leading key column.",
    });
  }
  const [used, wanted] = [proven.searchPath, path].map((list) => JSON.stringify(list));
  if (used !== wanted) {
    const message = `the node has used the search path ${used}, not ${wanted}`;
    throw new VerificationError("proof", message);
  }
  if (attested && reader && (attested.role !== reader.role || attested.subject !== reader.subject))
    throw new VerificationError("proof", `the answer is another reader's: it has ${attested.scope}`);
  if (ambiguities.length > 0) {
    throw new VerificationError("proof", `the proof is inconclusive: ${ambiguities[0]}`, {
      hint: "Ask a node of the newest release.",
    });
  }
}

export class Trusted {
  /** What the connection demands of every answer. */
  readonly demand: Lists;
  readonly #transport: Transport;
  readonly #verifier: Verifier;
  readonly #goOptions: VerifierOptions & DatabaseOption;
  #domain!: Domain;
  #genesis: Uint8Array | undefined;
  /** The greatest height that was verified. No later answer may be older. */
  #height = 0;

  /** Verifies the state that a node has reported. `role` is the one whose search path applies. */
  async open(status: Status, role?: string): Promise<void> {
    // Names must not resolve as before a statement that has returned.
    // A halted network, however, never signs its last state.
    const height = this.#transport.allowStale ? 0 : status.height;
    this.#domain = await this.catchUp({ ...status, height });
    if (role !== undefined) {
      const { searchPath } = await this.#read((verifier) => verifier.searchPathOf(role));
      this.#verifier.searchPath = searchPath;
    }
  }

  constructor(transport: Transport, options: TrustOptions) {
    const root = trustRoot(options.trust);
    this.demand = demandOf(options);
    this.#transport = transport;
    this.#genesis = typeof root === "string" ? undefined : root;
    this.#goOptions = { verifierUrl: options.verifierUrl, maxMemoryMiB: memoryLimit(options) };
    if (transport.database) this.#goOptions.database = transport.database;
    this.#verifier = new Verifier({
      url: transport.url,
      fetch: (url, init) => transport.relay(url, init),
      timeoutMs: transport.timeout,
      trust: root,
      searchPath: options.searchPath,
      maxAgeMs: options.maxAge,
      allowStale: transport.allowStale,
      trustPeriodMs: options.trustPeriod,
      witnesses: options.witnesses,
    });
    transport.admit = (signal) =>
      this.#verifier.admit(signal).catch((error: unknown) => {
        throw translate(error);
      });
  }

  get searchPath(): readonly string[] {
    return this.#verifier.searchPath;
  }

  get domain(): Domain {
    return this.#domain;
  }

  /** Waits until the state that a node has reported is proven. Headers lag one block behind. */
  async catchUp({ height, appHash }: Status, signal?: AbortSignal): Promise<Domain> {
    const network = await this.#read((v, minHeight) => v.network({ minHeight, signal }));
    if (network.height >= height || toHex(network.appHash) === appHash) return network;
    return this.#read((v) => v.network({ minHeight: height, signal }));
  }

  async #read<T extends { height: number }>(
    read: (verifier: Verifier, minHeight: number) => Promise<T>,
  ): Promise<T> {
    try {
      const result = await read(this.#verifier, this.#height);
      this.#height = Math.max(this.#height, result.height);
      return result;
    } catch (error) {
      throw translate(error);
    }
  }

  async get(relation: string, key: unknown, signal?: AbortSignal): Promise<Row | null> {
    return (await this.#read((v, minHeight) => v.get(relation, key, { minHeight, signal }))).row;
  }

  async range(name: string, range: KeyRange, signal?: AbortSignal): Promise<Result> {
    const known = ["prefix", "gt", "gte", "lt", "lte", "index", "limit"];
    const unknown = Object.keys(range).find((option) => !known.includes(option));
    if (unknown)
      throw new WeirError("22023", `a range has no option ${unknown}: use ${known.join(", ")}`);
    const { relation, rows, height } = await this.#read((v, minHeight) =>
      v.range(name, { ...range, minHeight, signal }),
    );
    return {
      columns: columnsOf(relation),
      rows,
      height,
      verified: true,
      warnings: warningsOf(relation),
    };
  }

  /** Returns a verified answer, in which now() is the time of the newest verified block. */
  async query(sql: string, demand: Lists, signal?: AbortSignal): Promise<Result> {
    const prove = (form: ProofRequest["form"]) =>
      this.#prove((now) => inlineClock(sql, now), { form, demand, signal });
    // The file goes to nobody else. Only nodes that refuse failed rows know the second form.
    const proven = await prove("self-contained").catch((error: unknown) => {
      if (!(error instanceof WeirError) || error.sqlstate !== "22000") throw error;
      return prove("with-failed-rows");
    });
    return proven.answer;
  }

  async prove(sql: string, request: ProofRequest): Promise<Uint8Array> {
    return (await this.#prove(() => sql, request)).file;
  }

  /** Fetches a proof of a query, and checks that it answers this query, and is current. */
  async #prove(
    sqlAt: (now: Timestamp) => string,
    { form, reader, demand, signal }: ProofRequest,
  ): Promise<{ file: Uint8Array; answer: Result }> {
    const current = await this.#read((v, minHeight) => v.network({ minHeight, signal }));
    const sql = sqlAt(current.time);
    const request = { params: { form }, body: { sql }, signal };
    const file = await this.#transport.read("/v1/prove", request);
    if (form !== "auto" && isAttested(file))
      throw new VerificationError("proof", "the node has sent an attested answer instead");
    const genesis = await this.#genesisFile(signal);
    const proven = await verifyFile(file, genesis, this.#goOptions, { ...this.demand, ...demand });
    const { columns, rows, height, warnings, rules } = proven;
    checkQuestion(proven, sql, this.searchPath, reader ?? this.#transport.customer);
    if (proven.stale && !this.#transport.allowStale)
      throw new VerificationError("stale", `the answer is stale: ${proven.stale}`);
    if (height < current.height) {
      throw new VerificationError(
        "stale",
        `the proof is of height ${height}, but ${current.height} is known`,
      );
    }
    // The file starts at genesis. The trust root, its period and the witnesses apply as well.
    const signed = proven.attested ? height + 1 : height;
    const state =
      signed === current.height
        ? current
        : await this.#read((v) => v.network({ height: signed, signal }));
    if (state.header.toLowerCase() !== proven.header.toLowerCase()) {
      throw new VerificationError(
        "chain",
        `the proof ends in header ${proven.header}, not ${state.header}`,
      );
    }
    const answer = { columns, rows, height, verified: true, warnings, ...(rules && { rules }) };
    return { file, answer };
  }

  async #genesisFile(signal?: AbortSignal): Promise<Uint8Array> {
    if (this.#genesis) return this.#genesis;
    const file = await this.#transport.read("/v1/genesis", { signal });
    if (this.#transport.database) return file; // the proof's header is compared with a verified one
    if (equal(sha256(file), this.#domain.genesisHash)) return (this.#genesis = file);
    throw new VerificationError("chain", "the node has sent the genesis file of another network");
  }

  /** Yields whole blocks from a cursor on. */
  async *changes(
    name: string,
    cursor: Cursor,
    { upTo, signal }: FeedOptions,
  ): AsyncGenerator<ChangeBlock> {
    const { after, snapshot } = cursor;
    const minHeight = after === undefined ? this.#height : 0;
    let changes: ChangeBlock["changes"] = [];
    let columns: Column[] = [];
    let warned = "";
    try {
      for await (const part of this.#verifier.changes(name, {
        after: cursor.verified ?? after,
        snapshot,
        until: upTo,
        minHeight,
        signal,
      })) {
        const { height } = part;
        for (const { row, weight } of part.changes) changes.push({ diff: Number(weight), row });
        if (!part.complete) continue;
        cursor.verified = part;
        columns = columnsOf(part.relation);
        this.#height = Math.max(this.#height, height);
        if (height === (cursor.after ??= height) && !part.snapshot) continue; // only the starting point
        const all = warningsOf(part.relation);
        const warnings = all.join() === warned ? [] : all;
        warned = all.join();
        yield { height, snapshot: part.snapshot, columns, changes, warnings, verified: true };
        changes = [];
      }
    } catch (error) {
      throw translate(error);
    }
    // The verifier ends only at upTo.
    yield { height: upTo ?? 0, snapshot: false, columns, changes, warnings: [], verified: true };
  }

  async describe(name: string): Promise<Description> {
    const { definition } = await this.#read((v, minHeight) => v.describe(name, { minHeight }));
    const { id, kind, version, key, watermarks } = definition;
    const keyed = key.every((i) => !definition.columns[i].hidden);
    const columns = definition.columns.flatMap(
      ({ hidden, hasDefault, generated, ...column }, i): TargetColumn[] => {
        if (hidden) return [];
        const omitted =
          generated === "stored" ? "generated" : hasDefault || generated ? "default" : "null";
        return [
          { ...column, omitted, watermark: watermarks.includes(i), key: keyed && key.includes(i) },
        ];
      },
    );
    return { id, name, kind, version, columns };
  }

  async laneHead(role: string, writer: string, relation: number): Promise<LaneHead> {
    const key = laneKey(LaneKey.head, role, writer, relation).finish();
    const { value, height } = await this.#read((v, minHeight) => v.laneEntry(key, { minHeight }));
    if (!value) return { lastSeq: 0, lastPayloadHash: new Uint8Array(), height };
    return { lastSeq: new Reader(value).count64(), lastPayloadHash: value.slice(8, 40), height };
  }

  /** Proves that a batch was applied, by its receipt in the lane, and returns its height. */
  confirmBatch(role: string, batch: Batch, height: number, signal: AbortSignal): Promise<number> {
    const key = laneKey(LaneKey.receipt, role, batch.writer, batch.relation)
      .i64(batch.firstSeq)
      .u8(batch.rows > 0 ? 1 : 0);
    return this.#confirm(
      key,
      height,
      signal,
      (r) => r.u32() === batch.rows && equal(r.take(32), batch.payloadHash),
    );
  }

  /** Proves that one of a statement's bodies was applied, by its nonce, and returns its height. */
  confirmStatement(
    header: Header,
    bodies: Uint8Array[],
    height: number,
    signal?: AbortSignal,
  ): Promise<number> {
    const key = new Writer().u8(LaneKey.nonce).raw(header.signer).bigEndian(header.nonce, 8);
    return this.#confirm(key, height, signal, (record) => {
      const body = record.take(40).subarray(8);
      return bodies.some((sent) => equal(sent, body));
    });
  }

  /** Returns what the proof in a reported outcome proves about a call, with the node's notices. */
  async confirmCall(request: Uint8Array, reported: Outcome, signal?: AbortSignal): Promise<Outcome> {
    const call = await checkProofOf(request, reported);
    const { header } = await this.#read(async (verifier) => ({
      header: await verifier.headerAfter(call.height, signal),
      height: call.height,
    }));
    if (header !== call.header) {
      throw new VerificationError("chain", `the proof ends in header ${call.header}, not ${header}`);
    }
    return { ...call, notices: reported.notices };
  }

  /** Reports whether the state at which a call has expired proves that its nonce was never used. */
  async confirmExpiry(header: Header, signal?: AbortSignal): Promise<boolean> {
    const key = new Writer().u8(LaneKey.nonce).raw(header.signer).bigEndian(header.nonce, 8);
    const height = Number(header.validUntil);
    try {
      const newest = await this.#read((v) => v.network({ signal }));
      if (newest.height + 1 < height) return false; // headers lag one block behind
      return !(await this.#read((v) => v.laneEntry(key.finish(), { height, signal }))).value;
    } catch {
      return false;
    }
  }

  /** `matches` reads a record up to the height at which it was written. */
  async #confirm(
    key: Writer,
    claimed: number,
    signal: AbortSignal | undefined,
    matches: (record: Reader) => boolean,
  ): Promise<number> {
    const bytes = key.finish();
    const backoff = new Backoff(this.#transport.retryFor);
    let entry;
    while (!entry) {
      try {
        entry = await this.#read((v, known) =>
          v.laneEntry(bytes, { minHeight: Math.max(known, claimed), signal }),
        );
      } catch (cause) {
        if (isTransient(cause) && (await backoff.wait(signal).catch(() => false))) continue;
        if (cause instanceof VerificationError) throw cause;
        throw new OutcomeUnknownError(
          "the node has acknowledged the write, but has not proven it",
          { cause },
        );
      }
    }
    const record = entry.value && new Reader(entry.value);
    if (record && matches(record)) return record.count64();
    throw new VerificationError(
      "proof",
      `the node has acknowledged a write that block ${entry.height} does not reflect`,
      {
        hint: "It may still be applied, so repeating it can duplicate it. Resume on another node, with a writer of the same name.",
      },
    );
  }
}
