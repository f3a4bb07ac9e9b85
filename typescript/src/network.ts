import { fromHex, Kind, parseType } from "./codec/index.js";
import { DatabaseError, isTransient, WeirError } from "./errors.js";
import { inlineParameters } from "./parameters.js";
import type { Transport } from "./transport.js";
import { count, malformed } from "./transport.js";
import type { Trusted } from "./trusted.js";
import { readColumns } from "./values.js";
import type { Domain } from "./write/envelope.js";
import type { Description, TargetColumn } from "./write/target.js";

/** Where a producer's lane stands, as of a height. */
export interface LaneHead {
  lastSeq: number;
  lastPayloadHash: Uint8Array;
  height: number;
}

/** What a node says about its network. */
export interface Status {
  domain: Domain;
  /** Identifies the blocks in which heights count. */
  history: string;
  height: number;
  /** In hexadecimal, after the block of that height. */
  appHash: string;
  protocol: number;
}

/** The oldest protocol version on which this release writes. */
const OLDEST_WRITABLE = 4;

const defaultsQuery = `SELECT attname, CASE WHEN attgenerated <> '' THEN 'generated'
  WHEN atthasdef OR attidentity <> '' THEN 'default' ELSE 'null' END FROM pg_catalog.pg_attribute`;

const labelsQuery = `SELECT attname, enumlabel FROM pg_catalog.pg_attribute
  JOIN pg_catalog.pg_type t ON t.oid = atttypid
  JOIN pg_catalog.pg_enum ON enumtypid IN (t.oid, t.typelem)`;

function hash(value: unknown, name: string): Uint8Array {
  if (typeof value === "string" && /^[0-9a-f]{64}$/.test(value)) return fromHex(value);
  throw malformed(`${name} is not a hash`);
}

export async function readStatus(transport: Transport, signal?: AbortSignal): Promise<Status> {
  const status = await transport.json("/v1/status", { signal });
  if (typeof status.chain_id !== "string") throw malformed("the status has no chain_id");
  // What is signed for the domain of a network would apply to its shared database.
  if (transport.database && !status.chain_id.startsWith("db-"))
    throw malformed("the status is not that of a private database");
  return {
    domain: { chainId: status.chain_id, genesisHash: hash(status.genesis_hash, "genesis_hash") },
    history: JSON.stringify([status.genesis_hash, status.network]),
    height: count(status.height, "height"),
    appHash: String(status.app_hash),
    protocol: count(status.protocol_version, "protocol_version"),
  };
}

/** What a writer needs to know of the network: proven if there is a trust root, or else reported. */
export class Network {
  readonly domain: Domain;
  /** The greatest height that the node has reported. It determines only when signatures expire. */
  height: number;
  protocol: number;
  readonly #history: string;

  constructor(
    readonly transport: Transport,
    status: Status,
    readonly trusted: Trusted | undefined,
    readonly searchPath: readonly string[] | undefined,
  ) {
    this.domain = trusted?.domain ?? status.domain;
    this.height = status.height;
    this.protocol = status.protocol;
    this.#history = status.history;
  }

  /** Throws if the heights of a private database no longer count as they did on connecting. */
  async requireSameDatabase(signal?: AbortSignal): Promise<void> {
    if (!this.transport.database) return;
    if ((await readStatus(this.transport, signal)).history === this.#history) return;
    throw new WeirError(
      "55000",
      "the database has been dropped and created again, or its network has a successor",
      { hint: "Connect again, start with a snapshot, and discard the rows that you have." },
    );
  }

  async refresh(signal?: AbortSignal): Promise<void> {
    ({ height: this.height, protocol: this.protocol } = await readStatus(this.transport, signal));
  }

  /** Throws as a node would, but before any row is converted, if the network needs an upgrade. */
  async requireWritable(signal?: AbortSignal): Promise<void> {
    if (this.protocol < OLDEST_WRITABLE) await this.refresh(signal);
    if (this.protocol >= OLDEST_WRITABLE) return;
    throw new DatabaseError(
      "25006",
      `the network runs protocol version ${this.protocol}, on which this release accepts no ` +
        "writes: run weir upgrade",
      { hint: "Each organisation runs it with its admin key. Queries and proofs work meanwhile." },
    );
  }

  /** Notes the height of a receipt, and returns it. */
  acknowledged(height: number): number {
    this.height = Math.max(this.height, height);
    return height;
  }

  async describe(name: string): Promise<Description> {
    const description = await (this.trusted?.describe(name) ?? this.#reported(name));
    const { kind, columns } = description;
    const isText = ({ type }: TargetColumn) => (type.element ?? type.kind) === Kind.Text;
    if (kind !== "stream" || !columns.some(isText)) return description;
    // Labels serve only to refuse rows, so they need no proof.
    for (const [attribute, label] of await this.#attributes(name, labelsQuery)) {
      const column = columns.find((column) => column.name === attribute);
      if (column) (column.labels ??= new Set()).add(label);
    }
    return description;
  }

  async #reported(name: string): Promise<Description> {
    const [relation, defaults] = await Promise.all([
      this.transport.json("/v1/relation", { params: { name } }),
      this.#attributes(name, defaultsQuery),
    ]);
    const key: unknown[] = Array.isArray(relation.key) ? relation.key : [];
    const columns = readColumns(relation.columns).map((column, i): TargetColumn => {
      const flags = (relation.columns as Record<string, unknown>[])[i];
      const omitted = defaults.find(([attribute]) => attribute === column.name)?.[1] ?? "unknown";
      return {
        name: column.name,
        type: parseType(column.type),
        notNull: flags.not_null === true,
        omitted: omitted as TargetColumn["omitted"],
        watermark: flags.watermark === true,
        key: key.includes(i),
      };
    });
    const [id, version] = [count(relation.id, "id"), count(relation.version, "version")];
    return { id, name, kind: String(relation.kind), version, columns };
  }

  /**
   * Returns the number of rows beyond which a batch may need more work than a block has, or
   * Infinity. It affects no result, so it needs no proof.
   */
  async advisedBatchRows({ name, kind }: Description): Promise<number> {
    if (kind !== "table") return Infinity;
    const relation = await this.transport.json("/v1/relation", { params: { name } });
    return count(relation.batch_rows ?? 0, "batch_rows") || Infinity;
  }

  /** Queries the columns of a relation. It returns no rows to a producer that may not run queries. */
  async #attributes(relation: string, select: string): Promise<unknown[][]> {
    const where = "WHERE attrelid = coalesce(to_regclass(quote_ident($1)), to_regclass($1))";
    return (await this.#optionalQuery(`${select} ${where}`, [relation])) ?? [];
  }

  /** Returns undefined if the node refuses the query. */
  async #optionalQuery(text: string, values: string[]): Promise<unknown[][] | undefined> {
    const sql = inlineParameters(text, values);
    try {
      const { rows } = await this.transport.json("/v1/query", { body: { sql } });
      return Array.isArray(rows) ? (rows.filter(Array.isArray) as unknown[][]) : [];
    } catch (error) {
      if (error instanceof DatabaseError && !isTransient(error)) return undefined;
      throw error;
    }
  }

  /**
   * Returns the writer names that a key may use, "visitor" if the role has no such key, or
   * undefined if the node does not say. Validators check the name, so this needs no proof.
   */
  async writersOf(role: string, key: string): Promise<string[] | "visitor" | undefined> {
    const sql = "SELECT writers FROM weir_keys WHERE role = $1 AND key = $2";
    const rows = await this.#optionalQuery(sql, [role, key.toLowerCase()]);
    if (!rows?.length) return rows && "visitor";
    return String(rows[0][0]).split(",").filter(Boolean);
  }

  async laneHead(role: string, writer: string, relation: Description): Promise<LaneHead> {
    if (this.trusted) return this.trusted.laneHead(role, writer, relation.id);
    const params = { role, writer, relation: relation.name };
    const lane = await this.transport.json("/v1/lane", { params });
    const last = lane.last_payload_hash;
    return {
      lastSeq: count(lane.last_seq, "last_seq"),
      lastPayloadHash: last ? hash(last, "last_payload_hash") : new Uint8Array(),
      height: count(lane.height ?? 0, "height"),
    };
  }
}
