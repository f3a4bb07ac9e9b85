import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, hexToBytes, randomBytes } from "@noble/hashes/utils.js";

import { Code, DatabaseError, isTransient, OutcomeUnknownError, WeirError } from "../errors.js";
import type { SigningKey } from "../key.js";
import type { Network } from "../network.js";
import { Backoff, sleep } from "../retry.js";
import { count, malformed, parseObject, responseOf } from "../transport.js";
import type { Batch, Header } from "./envelope.js";
import { encodeHeader, signEnvelope, signingDigest } from "./envelope.js";

/** The acknowledgement of a transaction. */
export interface Receipt {
  /** The block that contains the transaction. */
  height: number;
  /** Whether a proof shows that the transaction was applied. */
  verified: boolean;
}

/** Signatures expire this many blocks ahead. The limit is 1,000, and nodes may lag. */
const validBlocks = 800;
/** The work of statements that declare none, and the most that a block has room for. */
export const undeclaredWork = 1000;
export const maxWork = 1_999_999;
/** The SQLSTATE of a transaction that others in its block left no work for. */
const crowded = "53000";

const randomNonce = () => BigInt(`0x${bytesToHex(randomBytes(8))}`) | 1n;

/** Signs transactions for a role, and sends them until the network has decided. */
export class Signer {
  #stampBits = 0;

  constructor(
    readonly network: Network,
    readonly key: SigningKey,
    readonly role: string,
  ) {}

  /**
   * Applies statements atomically, and at most once. Every signature of them has the same nonce
   * and expiry, so a node that falsely reports a rejection cannot get a second one applied.
   */
  async execute(statements: string[], signal?: AbortSignal): Promise<Receipt> {
    const { network } = this;
    await network.refresh(signal);
    // The statements that upgrade version 1 can have neither a search path nor declared work.
    const path = network.protocol >= 2 ? network.searchPath : undefined;
    const header = this.header(statements.map((sql) => ({ kind: "statement", sql, path })));
    const bodies: Uint8Array[] = [];
    const backoff = new Backoff(network.transport.retryFor);
    const attempts = new Attempts(network, backoff, signal);
    let height: number | undefined;
    while (height === undefined) {
      const encoded = encodeHeader(header);
      bodies.push(sha256(encoded));
      const envelope = await signEnvelope(this.key, network.domain, encoded, []);
      try {
        ({ height } = await attempts.submit(envelope));
      } catch (error) {
        if (!(error instanceof DatabaseError)) throw error;
        const work = header.quota ?? undeclaredWork;
        const canDeclare = network.protocol >= 2 && work < maxWork;
        if (error.code === Code.nonceUsed && (attempts.doubtful || bodies.length > 1)) {
          // Only an earlier attempt can have used this random nonce.
          await network.refresh(signal);
          height = network.height;
        } else if (error.code === Code.expired && attempts.doubtful) {
          throw new OutcomeUnknownError("the statement expired before its outcome was known");
        } else if (error.code === Code.blockWork && canDeclare) {
          header.quota = Math.min(16 * work, maxWork);
        } else if (isRepeatable(error) && canDeclare && (await backoff.wait(signal))) {
          header.quota = work + 1; // a rejected body stays rejected, so this must be another
        } else {
          throw error;
        }
      }
    }
    if (!network.trusted) return { height: network.acknowledged(height), verified: false };
    const proven = await network.trusted.confirmStatement(header, bodies, height, signal);
    return { height: network.acknowledged(proven), verified: true };
  }

  /**
   * Applies a batch. Its lane identifies it whatever its signature is, so it can be signed again
   * freely. `preceding` settles when the lane's earlier batches have been applied.
   */
  async sendBatch(
    batch: Batch,
    payload: Uint8Array,
    preceding: Promise<unknown>,
    signal: AbortSignal,
  ): Promise<Receipt & Reply> {
    const { network } = this;
    const backoff = new Backoff(network.transport.retryFor);
    const attempts = new Attempts(network, backoff, signal);
    let reply: Reply | undefined;
    for (let first = false; !reply;) {
      const header = await this.#stamped(this.header([batch]), signal);
      try {
        reply = await attempts.submit(
          await signEnvelope(this.key, network.domain, header, [payload]),
        );
      } catch (error) {
        if (!(error instanceof DatabaseError) || error instanceof OutcomeUnknownError) throw error;
        const outOfTurn = error.code === Code.seqGap || error.code === Code.previousMismatch;
        const bits = error.code === Code.stamp ? Number(responseOf.get(error)?.expected) : 0;
        if (outOfTurn && !first) {
          await preceding;
          first = true;
        } else if (bits > this.#stampBits || (bits > 0 && (await backoff.wait(signal)))) {
          this.#stampBits = Math.min(bits, 48);
        } else if ((isRepeatable(error) || isSpent(error)) && (await backoff.wait(signal))) {
          await network.refresh(signal).catch(() => undefined); // the next attempt will tell
        } else {
          throw error;
        }
      }
    }
    const { trusted } = network;
    const height = await trusted?.confirmBatch(this.role, batch, reply.height, signal);
    return { ...reply, height: network.acknowledged(height ?? reply.height), verified: !!trusted };
  }

  /** Returns a header with a new nonce. */
  header(operations: Header["operations"]): Header {
    return {
      signer: hexToBytes(this.key.publicKey),
      role: this.role,
      validUntil: this.network.height + validBlocks,
      nonce: randomNonce(),
      operations,
    };
  }

  /** Encodes a header, with a nonce that proves the work that the role asks of visitors. */
  async #stamped(header: Header, signal: AbortSignal): Promise<Uint8Array> {
    const deadline = performance.now() + this.network.transport.retryFor;
    for (let tries = 1; ; tries++) {
      const encoded = encodeHeader(header);
      if (this.#stampBits === 0) return encoded;
      const digest = new DataView(signingDigest(this.network.domain, encoded).buffer);
      if (digest.getBigUint64(0) >> BigInt(64 - this.#stampBits) === 0n) return encoded;
      header.nonce = BigInt.asUintN(64, header.nonce + 2n);
      if (tries % 1024 > 0) continue;
      await sleep(0, signal);
      if (performance.now() > deadline) {
        throw new WeirError("57014", `found no stamp of ${this.#stampBits} bits within retryFor`);
      }
    }
  }
}

/** Reports whether a rejection says nothing about another signature of the same operation. */
function isRepeatable(error: DatabaseError): boolean {
  return error.code === Code.alreadyRejected || (error.code > 0 && error.sqlstate === crowded);
}

function isSpent({ code }: DatabaseError): boolean {
  return code === Code.expired || code === Code.validUntilTooFar || code === Code.nonceUsed;
}

interface Reply {
  height: number;
  late: number;
  rejected: number;
  /** Whether the lane had the same rows at the same place before this call could have sent them. */
  foreign: boolean;
}

/** The attempts to get one operation decided. */
class Attempts {
  /** Whether an earlier attempt may have been applied. */
  doubtful = false;

  constructor(
    private readonly network: Network,
    private readonly backoff: Backoff,
    private readonly signal: AbortSignal | undefined,
  ) {}

  /** Sends the same bytes until they are applied or rejected. */
  async submit(envelope: Uint8Array): Promise<Reply> {
    const { signal } = this;
    signal?.throwIfAborted();
    for (;;) {
      try {
        const receipt = parseObject(
          await this.network.transport.send("/v1/tx", { body: envelope, signal }),
        );
        if (receipt.code !== 0) throw malformed("a successful receipt has no code 0");
        return {
          height: count(receipt.height, "height"),
          late: count(receipt.late ?? 0, "late"),
          rejected: count(receipt.rejected ?? 0, "rejected"),
          foreign: receipt.resend === true && !this.doubtful,
        };
      } catch (error) {
        // Only a result code is the network's decision. Any other refusal, such as that of an
        // expired token, says nothing about earlier attempts.
        const decided = error instanceof DatabaseError && error.code > 0;
        const refused = error instanceof DatabaseError && (error.status ?? 500) < 500;
        this.doubtful ||= !decided && !refused;
        if (isTransient(error) && (await this.backoff.wait(signal).catch(() => false))) continue;
        if (!this.doubtful || (decided && !isTransient(error))) throw error;
        throw new OutcomeUnknownError("it is not known whether the write was applied", {
          cause: signal?.aborted ? signal.reason : error,
          hint: "Repeating it can duplicate it. Look at the data first, or resume with a writer of the same name.",
        });
      }
    }
  }
}
