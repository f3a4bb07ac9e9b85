import { bytesToHex, randomBytes } from "@noble/hashes/utils.js";

import { callText } from "./call.js";
import type { Demand } from "./demand.js";
import { demandOf, hasDemand, refuseDemand } from "./demand.js";
import { AuthorizationError, integerOption, WeirError } from "./errors.js";
import type { ChangeBlock, FeedOptions } from "./feed.js";
import { follow, readChanges } from "./feed.js";
import type { SigningKey } from "./key.js";
import { Network, readStatus } from "./network.js";
import { inlineParameters } from "./parameters.js";
import type { Result } from "./proof.js";
import { readResult } from "./proof.js";
import type { Outcome, Row } from "./results.js";
import { splitStatements } from "./statements.js";
import type { Identity, TransportOptions } from "./transport.js";
import { Transport } from "./transport.js";
import type { KeyRange, TrustOptions } from "./trusted.js";
import { Trusted } from "./trusted.js";
import type { Input } from "./values.js";
import { checkText, toText } from "./values.js";
import { waitForView } from "./views.js";
import { defaultCallWork, prepareCall, submitCall } from "./write/caller.js";
import type { Receipt } from "./write/signer.js";
import { Signer } from "./write/signer.js";
import type { InputRow } from "./write/target.js";
import { Target } from "./write/target.js";
import type { WriteResult, WriterOptions } from "./write/writer.js";
import { Writer } from "./write/writer.js";

export interface ConnectOptions extends TransportOptions, TrustOptions {
  /** The key that signs writes. */
  key?: SigningKey;
  /** The role for which the key signs. */
  role?: string;
}

export interface CallOptions {
  /** Abandons the call. A statement that was already sent fails with OutcomeUnknownError. */
  signal?: AbortSignal;
}

/** `rules` and `approvedBy` each replace the connection's option of that name. */
export interface QueryOptions extends CallOptions, Demand {}

export interface ProveOptions extends QueryOptions {
  /** Asks for a file with the rows that the query reads, and their neighbours, even if private. */
  selfContained?: boolean;
  /** With `trust`, refuses an answer that is attested for others. A customer's token implies it. */
  reader?: Identity;
}

export interface ProcedureOptions extends CallOptions {
  /** Adds a proof file to the outcome. */
  proof?: boolean;
  /** The work that the call declares at first. If it needs more, it takes a further block. */
  work?: number;
}

/** Refuses a demand where no answer is verified. */
function checkUnverified(options: Demand): void {
  if (hasDemand(options))
    throw new WeirError("22023", "rules and approvedBy need the option trust");
}

/** Connects to a node's HTTP API, such as http://127.0.0.1:9348. */
export async function connect(
  url: string | URL,
  options: ConnectOptions = {},
): Promise<Connection> {
  const { key, role } = options;
  const transport = new Transport(url, options);
  if (key && !(typeof key.sign === "function" && /^[0-9a-f]{64}$/i.test(key.publicKey))) {
    throw new AuthorizationError("28000", "key is not a signing key", { hint: "Use Key.parse." });
  }
  if (!("trust" in options)) checkUnverified(options);
  // `trust: undefined`, as from an unset variable, must not turn verification off.
  const trusted = "trust" in options ? new Trusted(transport, options) : undefined;
  const status = await readStatus(transport);
  await trusted?.open(status, options.searchPath ? undefined : role);
  const searchPath = trusted?.searchPath ?? options.searchPath;
  const quoted = searchPath?.map((schema) => `"${schema.replaceAll('"', '""')}"`);
  transport.naming = quoted ? { search_path: quoted.join() } : { search_path_of: role };
  const network = new Network(transport, status, trusted, searchPath);
  return new Connection(network, key && role ? new Signer(network, key, role) : undefined);
}

/** The default writer name of the Python package. Its programs take turns with others. */
const pythonName = "python";

function inline(sql: string, params: readonly Input[]): string {
  return inlineParameters(checkText(sql), Array.from(params, toText));
}

/** A client of one node. Its methods may be called concurrently. */
export class Connection {
  readonly #network: Network;
  readonly #signer: Signer | undefined;
  /** Random producer names that no call is using. Reusing them keeps the network's state small. */
  readonly #idleNames: string[] = [];
  /** Whether the key is known to allow any producer name. */
  #anyName = false;
  /** Settles after the last call of write under a shared name. */
  #turn: Promise<unknown> = Promise.resolve();

  /** Use connect. */
  constructor(network: Network, signer: Signer | undefined) {
    this.#network = network;
    this.#signer = signer;
  }

  /** Runs a query with values for $1, $2 and so on. With `trust`, the Go verifier checks its proof. */
  async query<R = Row>(
    sql: string,
    params: readonly Input[] = [],
    { signal, ...demand }: QueryOptions = {},
  ): Promise<Result<R>> {
    const { transport, trusted } = this.#network;
    if (trusted)
      return (await trusted.query(inline(sql, params), demandOf(demand), signal)) as Result<R>;
    checkUnverified(demand);
    const body = {
      sql: checkText(sql),
      params: params.length ? Array.from(params, toText) : undefined,
    };
    return readResult(await transport.json("/v1/query", { body, signal }), false) as Result<R>;
  }

  /**
   * Returns a proof file of a query's answer, which others can verify offline. If the query reads
   * anything private, the validators attest the answer, and the file has nothing else.
   */
  async prove(
    sql: string,
    params: readonly Input[] = [],
    { signal, selfContained = false, reader, ...demand }: ProveOptions = {},
  ): Promise<Uint8Array> {
    const { transport, trusted } = this.#network;
    const [text, form] = [inline(sql, params), selfContained ? "self-contained" : "auto"] as const;
    if (trusted) return trusted.prove(text, { form, reader, demand: demandOf(demand), signal });
    checkUnverified(demand);
    if (reader) throw new WeirError("22023", "reader needs the option trust");
    return transport.read("/v1/prove", { params: { form }, body: { sql: text }, signal });
  }

  /** Returns the verified row of a table or view that has a key, or null if it is proven absent. */
  async get<R = Row>(
    relation: string,
    key: Input,
    options: CallOptions = {},
  ): Promise<R | null> {
    return (await this.#native("get", options).get(relation, key, options.signal)) as R | null;
  }

  /** Returns all rows of a table or view within a range of its key, verified, in the key's order. */
  async range<R = Row>(
    relation: string,
    range: KeyRange = {},
    options: CallOptions = {},
  ): Promise<Result<R>> {
    const trusted = this.#native("range", options);
    return (await trusted.range(relation, range, options.signal)) as Result<R>;
  }

  /**
   * Yields the changes of a relation, or of a query that filters one, block by block. It
   * reconnects, and yields each block once. With `trust`, each block is verified first.
   */
  async *subscribe<R = Row>(
    source: string | { query: string; params?: readonly Input[] },
    options: FeedOptions = {},
  ): AsyncGenerator<ChangeBlock<R>, void> {
    const { transport, trusted } = this.#network;
    refuseDemand(options, trusted?.demand ?? {});
    integerOption(
      "upTo",
      options.upTo ?? 2 ** 53 - 1,
      integerOption("after", options.after ?? 0, 0),
    );
    if (trusted && typeof source !== "string") {
      throw new WeirError("0A000", "the changes of a query cannot be verified", {
        hint: "Subscribe to a materialized view of the query.",
      });
    }
    const what =
      typeof source === "string"
        ? { relation: source }
        : { query: inline(source.query, source.params ?? []) };
    const network = this.#network;
    yield* follow(transport, options, async function* (cursor) {
      if (!trusted) await network.requireSameDatabase(options.signal);
      yield* trusted
        ? trusted.changes(source as string, cursor, options)
        : readChanges(transport, what, cursor, options);
    }) as AsyncGenerator<ChangeBlock<R>, void>;
  }

  /** Signs one or more statements as one transaction, and waits until it is committed. */
  async execute(
    sql: string,
    params: readonly Input[] = [],
    { signal }: CallOptions = {},
  ): Promise<Receipt> {
    return this.#signing().execute(splitStatements(inline(sql, params)), signal);
  }

  /**
   * Signs a call of a procedure, and waits until a block has executed it, exactly once. To choose
   * among overloads, add the types to the name, as in "pay(text, numeric)". An OUT parameter takes
   * null. A rejection throws a DatabaseError with an `outcome`.
   */
  async call<R = Row>(
    procedure: string,
    args: readonly Input[] = [],
    { proof = false, work, signal }: ProcedureOptions = {},
  ): Promise<Outcome<R>> {
    const request = await this.prepareCall(procedure, args, { work, signal });
    const outcome = await submitCall(this.#signing(), request, { sent: false, proof, signal });
    return outcome as Outcome<R>;
  }

  /** Signs a call without sending it. Save the request before submitCall, to be able to resume. */
  async prepareCall(
    procedure: string,
    args: readonly Input[] = [],
    { work = defaultCallWork, signal }: Omit<ProcedureOptions, "proof"> = {},
  ): Promise<Uint8Array> {
    const sql = callText(procedure, args);
    return prepareCall(this.#signing(), sql, integerOption("work", work, 1), signal);
  }

  /**
   * Is like call for a request from prepareCall. Submitting it again repeats its outcome. SQLSTATE
   * WE001 means that the request has expired without being applied.
   */
  async submitCall<R = Row>(
    request: Uint8Array,
    { proof = false, signal }: Omit<ProcedureOptions, "work"> = {},
  ): Promise<Outcome<R>> {
    const outcome = await submitCall(this.#signing(), request, { sent: true, proof, signal });
    return outcome as Outcome<R>;
  }

  /**
   * Waits until a view has read its existing inputs, after CREATE, OR REPLACE or RESUME. It throws
   * if the view is suspended.
   */
  async waitForView(view: string, { signal }: CallOptions = {}): Promise<void> {
    const { transport, trusted } = this.#network;
    await waitForView(transport, checkText(view), signal);
    await trusted?.catchUp(await readStatus(transport, signal), signal);
  }

  /** Opens a writer of signed rows for a stream or a table. */
  async writer(relation: string, options: WriterOptions = {}): Promise<Writer> {
    const shared = await this.#sharedName(options);
    return this.#open(relation, options.name ?? shared ?? randomName(), options, !!shared);
  }

  /** Returns the name for a writer that has none, if the key does not allow a random one. */
  async #sharedName({ name, resume }: WriterOptions): Promise<string | undefined> {
    const { role, key } = this.#signing();
    if (name !== undefined) return undefined;
    if (resume) throw new WeirError("22023", "a writer can resume only if it has a name");
    if (this.#anyName) return undefined;
    const allowed = await this.#network.writersOf(role, key.publicKey);
    if (allowed === "visitor") return key.publicKey.slice(0, 16).toLowerCase();
    this.#anyName = allowed?.includes("*") ?? false;
    // Any other name of the key may belong to a program that resumes by the number of its rows.
    return !this.#anyName && allowed?.includes(pythonName) ? pythonName : undefined;
  }

  async #open(
    relation: string,
    name: string,
    options: WriterOptions,
    shared: boolean,
  ): Promise<Writer> {
    const [signer, network] = [this.#signing(), this.#network];
    await network.requireWritable();
    const [description] = await Promise.all([network.describe(relation), network.refresh()]);
    const target = new Target(description, options.onInvalid === "divert");
    return new Writer(
      signer,
      target,
      name,
      await network.laneHead(signer.role, name, description),
      options,
      await network.advisedBatchRows({ ...description, name: relation }),
      shared,
    );
  }

  /** Signs rows, and waits until they are committed. Many rows take several transactions. */
  async write(
    relation: string,
    rows: InputRow | Iterable<InputRow>,
    options: WriterOptions & { upsert?: boolean } = {},
  ): Promise<WriteResult> {
    const shared = await this.#sharedName(options);
    const name = options.name ?? shared ?? this.#idleNames.pop() ?? randomName();
    const write = async () => {
      const writer = await this.#open(relation, name, options, !!shared);
      await (options.upsert ? writer.upsert(rows) : writer.write(rows));
      return writer.close();
    };
    if (shared) return (this.#turn = this.#turn.then(write, write));
    const result = await write();
    // After a failure the name is not reused, since its batches may still be applied.
    if (options.name === undefined) this.#idleNames.push(name);
    return result;
  }

  /** Ends all requests, changefeeds and writers. Flush writers first. */
  close(): void {
    this.#network.transport.close();
  }

  #signing(): Signer {
    if (this.#signer) return this.#signer;
    throw new AuthorizationError("28000", "writing needs a key and a role", {
      hint: "Pass both to connect.",
    });
  }

  /** Returns the reader for a call that the native verifier checks. */
  #native(method: string, options: CallOptions): Trusted {
    const { trusted } = this.#network;
    refuseDemand(options, trusted?.demand ?? {});
    if (trusted) return trusted;
    throw new WeirError("55000", `${method} verifies its answer, so it needs a trust root`, {
      hint: "Pass trust to connect, or use query.",
    });
  }
}

function randomName(): string {
  return `js-${bytesToHex(randomBytes(12))}`;
}
