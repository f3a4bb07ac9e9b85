import { sha256 } from "@noble/hashes/sha2.js";

import { Op } from "../codec/index.js";
import { integerOption, WeirError, WriterConflictError } from "../errors.js";
import type { LaneHead } from "../network.js";
import type { Batch } from "./envelope.js";
import type { Receipt, Signer } from "./signer.js";
import type { InputRow, PendingRow, Target } from "./target.js";

export interface WriterOptions {
  /**
   * The producer's name within its role. The network counts the rows of each name, so that a
   * program can resume after a crash. Use a name in one program at a time. The default is random
   * if the key allows any name.
   */
  name?: string;
  /** Skips the first `position` rows that are written: the program replays its input from the start. */
  resume?: boolean;
  /**
   * What a stream does with a row that violates a constraint: "fail" (the default) rejects its batch
   * and stops the writer; "divert" puts the row into `<stream>_rejected`.
   */
  onInvalid?: "fail" | "divert";
  /** Rows in a transaction, at most 8,192. The default is that, or what the node advises. */
  batchRows?: number;
  /** Transactions that may be unacknowledged at once, at most 16. The default is 8. */
  inFlight?: number;
}

/** What a writer has committed so far. */
export interface WriteResult extends Receipt {
  rows: number;
  /** Rows that came after the watermark, as the node reports them. They are in `<stream>_late`. */
  late: number;
  /** Rows that were diverted to `<stream>_rejected`, as the node reports them. */
  rejected: number;
}

const maxBatchRows = 8192;
/** A node holds this many batches that arrive ahead of their turn. */
const maxInFlight = 16;
/** The largest payload that leaves room for the header in a transaction. */
const maxPayloadBytes = 480 << 10;

/**
 * Writes signed rows to a stream or table, in order and exactly once. A row that does not fit its
 * columns fails only its call; an error from the network is final for the writer.
 */
export class Writer {
  readonly name: string;
  readonly #signer: Signer;
  readonly #target: Target;
  readonly #whole: boolean;
  readonly #shared: boolean;
  readonly #batchRows: number;
  readonly #maxInFlight: number;
  readonly #result: WriteResult;
  readonly #start: number;
  readonly #failure = new AbortController();

  #skip: number;
  /** Rows that are in no batch yet begin at #next. */
  #queue: PendingRow[] = [];
  #next = 0;
  #accepted = 0;
  /** The lane as it will be when all batches in flight are applied. */
  #head: LaneHead;
  /** How many rows like the latest ones fit into a payload. */
  #fitting = maxBatchRows;
  #inFlight = 0;
  #last: Promise<void> = Promise.resolve();
  #waiting: (() => void)[] = [];
  #scheduled = false;
  #closed = false;
  /** Whether the stream's watermark waits for this producer. */
  #open = false;

  /** Use Connection.writer. A `shared` name is a default that other programs may use too. */
  constructor(
    signer: Signer,
    target: Target,
    name: string,
    head: LaneHead,
    options: WriterOptions,
    advisedRows = maxBatchRows,
    shared = false,
  ) {
    this.name = name;
    this.#signer = signer;
    this.#target = target;
    this.#shared = shared;
    this.#head = head;
    this.#start = head.lastSeq;
    this.#skip = options.resume ? head.lastSeq : 0;
    this.#whole = options.onInvalid !== "divert";
    this.#batchRows = integerOption(
      "batchRows",
      options.batchRows ?? Math.min(advisedRows, maxBatchRows),
      1,
      maxBatchRows,
    );
    const inFlight = integerOption("inFlight", options.inFlight ?? 8, 1, maxInFlight);
    // A later batch could otherwise be applied after another program's copy of an earlier one.
    this.#maxInFlight = shared ? 1 : inFlight;
    const verified = signer.network.trusted !== undefined;
    this.#result = { rows: 0, late: 0, rejected: 0, height: head.height, verified };
  }

  /** The number of rows that are committed under this name, including those of earlier runs. */
  get position(): number {
    return this.#start + this.#result.rows;
  }

  /**
   * Appends rows to a stream, or inserts them into a table. It resolves when the writer has room
   * for more, which is before they are committed: await it for back-pressure, and then flush.
   */
  write(rows: InputRow | Iterable<InputRow>): Promise<void> {
    return this.#add(Op.Insert, rows);
  }

  /** Is like write, but replaces the rows of a table that have the same primary keys. */
  upsert(rows: InputRow | Iterable<InputRow>): Promise<void> {
    return this.#add(Op.Upsert, rows);
  }

  /** Deletes the rows of a table that have these primary keys. */
  delete(keys: InputRow | Iterable<InputRow>): Promise<void> {
    return this.#add(Op.Delete, keys);
  }

  /** Waits until all rows written so far are committed. */
  async flush(): Promise<WriteResult> {
    const accepted = this.#accepted;
    this.#pump(true);
    await this.#until(() => this.#result.rows >= accepted);
    return { ...this.#result };
  }

  /** Flushes, and tells a stream that its windows need no longer wait for this producer. */
  async close(): Promise<WriteResult> {
    this.#closed = true;
    this.#pump(true);
    await this.#until(() => this.#inFlight === 0);
    return { ...this.#result };
  }

  get #queued(): number {
    return this.#queue.length - this.#next;
  }

  async #add(op: number, input: InputRow | Iterable<InputRow>): Promise<void> {
    this.#failure.signal.throwIfAborted();
    if (this.#closed) throw new WeirError("55000", "the writer is closed");
    const rows = this.#target.convert(op, input);
    const skipped = Math.min(this.#skip, rows.length);
    this.#skip -= skipped;
    for (let i = skipped; i < rows.length; i++) this.#queue.push(rows[i]);
    this.#accepted += rows.length - skipped;
    this.#pump(false);
    // Rows that are written in the same turn of the event loop share a transaction.
    if (!this.#scheduled) {
      this.#scheduled = true;
      setTimeout(() => {
        this.#scheduled = false;
        this.#pump(this.#inFlight === 0);
      });
    }
    await this.#until(() => this.#queued < this.#batchRows);
  }

  async #until(condition: () => boolean): Promise<void> {
    for (;;) {
      this.#failure.signal.throwIfAborted();
      if (condition()) return;
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    }
  }

  /** Starts as many batches as may be in flight. Only with `partial` may one have fewer rows. */
  #pump(partial: boolean): void {
    try {
      while (this.#inFlight < this.#maxInFlight && !this.#failure.signal.aborted) {
        const full = this.#queued >= Math.min(this.#batchRows, this.#fitting);
        if (!full && !(partial && (this.#queued > 0 || (this.#closed && this.#open)))) break;
        this.#send(...this.#cut());
      }
    } catch (error) {
      this.#failure.abort(error);
    }
    for (const wake of this.#waiting.splice(0)) wake();
  }

  /** Takes the next batch from the queue. */
  #cut(): [Batch, Uint8Array] {
    const target = this.#target;
    let rows = Math.min(this.#queued, this.#batchRows, this.#fitting);
    let payload: Uint8Array = new Uint8Array();
    while (rows > 0) {
      payload = target.encode(this.#queue.slice(this.#next, this.#next + rows));
      this.#fitting = Math.max(1, Math.floor((0.85 * maxPayloadBytes * rows) / payload.length));
      if (payload.length <= maxPayloadBytes || rows === 1) break;
      rows = this.#fitting;
    }
    this.#next += rows;
    if (this.#next >= this.#queued) {
      this.#queue = this.#queue.slice(this.#next);
      this.#next = 0;
    }
    // Closing a shared producer could make the rows of other programs late.
    const closes = target.hasWatermark && !this.#shared;
    const close = closes && this.#closed && this.#queued === 0;
    this.#open = closes && !close;
    const batch: Batch = {
      kind: target.isTable ? "change" : "append",
      relation: target.id,
      schemaVersion: target.version,
      writer: this.name,
      firstSeq: this.#head.lastSeq + 1,
      rows,
      previous: this.#head.lastPayloadHash,
      payloadHash: sha256(payload),
      payloadLength: payload.length,
      close,
      whole: this.#whole,
      // Rows of one call must not make one another late just because they take several batches.
      hold: this.#queue.at(this.#next)?.hold ?? 0n,
    };
    this.#head = {
      ...this.#head,
      lastSeq: this.#head.lastSeq + rows,
      lastPayloadHash: batch.payloadHash,
    };
    return [batch, payload];
  }

  /** Sends a batch. Batches are counted in order, so that `position` never skips a row. */
  #send(batch: Batch, payload: Uint8Array): void {
    const preceding = this.#last;
    const { signal } = this.#failure;
    const result = this.#result;
    this.#inFlight++;
    this.#last = (async () => {
      try {
        const receipt = await this.#signer
          .sendBatch(batch, payload, preceding, signal)
          .finally(() => preceding);
        signal.throwIfAborted();
        if (receipt.foreign && this.#shared) {
          const message = `another program has just written the same rows as ${this.name}`;
          throw new WriterConflictError("40001", message, {
            hint: "They are stored only once. Give each program a writer name of its own.",
          });
        }
        result.rows += batch.rows;
        result.late += receipt.late;
        result.rejected += receipt.rejected;
        result.height = Math.max(result.height, receipt.height);
      } catch (error) {
        this.#failure.abort(error);
      }
      this.#inFlight--;
      this.#pump(true);
    })();
  }
}
