// Tracks the verified headers of a network: docs/spec/ranges.md#headers.
import { decodeAll, equal } from "../codec/bytes.js";
import { WeirError } from "../codec/errors.js";
import { checkAge, readChain, verifyChain } from "./chain.js";
import { ensure, NodeError, VerificationError } from "./errors.js";
import { type Header, millisOf, nameOf, readHeader } from "./header.js";
import type { Transport } from "./transport.js";
import { isGenesis, type TrustRoot } from "./trust.js";

/** The number of other nodes whose confirmation renews an expired trust root. */
const WITNESSES = 2;
const MAX_CACHED_HEADS = 256;
const DAY_MS = 86_400_000;
/** The least time between two polls, in case a node does not wait before it responds. */
const POLL_INTERVAL_MS = 200;

/** A verified header, which signs the state after the preceding block. */
export interface Head {
  header: Header;
  /** The header of that block. */
  block: Header;
}

export interface LightClientOptions {
  node: Transport;
  witnesses: Transport[];
  root: TrustRoot;
  maxAgeMs: number;
  trustPeriodMs: number;
  now: () => number;
}

/** Where a chain of trust starts: at the trust root, or at a header that follows from it. */
type Start = TrustRoot | Header;

export class LightClient {
  private readonly options: LightClientOptions;
  /** In ascending order of height. */
  private readonly heads: Head[] = [];
  /** Once two signed headers have conflicted, nothing is trusted any more. */
  private fork?: VerificationError;

  constructor(options: LightClientOptions) {
    this.options = options;
  }

  /**
   * Returns the node's newest head, once that signs the state of minHeight or a later one. It waits
   * for at most waitMs, and only while the newest head is not too old.
   */
  async newest(minHeight: number, waitMs: number, signal?: AbortSignal): Promise<Head> {
    const { root, now, maxAgeMs } = this.options;
    const deadline = performance.now() + waitMs;
    for (let polling = false; ; polling = true) {
      const began = performance.now();
      const known = this.heads.at(-1);
      // A node answers at once if it has a header above the start, and otherwise waits for one.
      const wait = known && known.block.height < minHeight;
      const atRoot = known && !isGenesis(root) && known.block.height < root.height;
      const start = !known || atRoot ? root : wait ? known.header : known.block;
      let head = await this.poll(start, signal);
      if (!head && !known && !isGenesis(root)) head = await this.advance(root, root.height, signal);
      if (head && known) {
        const [sent, seen] = [head.header.height, known.header.height];
        ensure(sent >= seen, "stale", `the node's newest header, ${sent}, is below ${seen}`);
      }
      if (head) checkAge(head.header, now(), maxAgeMs);
      else if (known) checkAge(known.header, now(), maxAgeMs);
      if (head && head.block.height >= minHeight) return head;
      if (polling && performance.now() > deadline) {
        throw new NodeError(
          "57014",
          `the node has not proven height ${minHeight} within timeoutMs, ${waitMs}`,
        );
      }
      const pause = head ? 0 : began + POLL_INTERVAL_MS - performance.now();
      if (pause > 0) await new Promise((resolve) => setTimeout(resolve, pause));
    }
  }

  /** Returns the newest head above start, or undefined if the node has none yet. */
  private async poll(start: Start, signal?: AbortSignal): Promise<Head | undefined> {
    try {
      return await this.advance(start, 0, signal);
    } catch (error) {
      if (error instanceof NodeError && error.status === 504) return undefined;
      throw error;
    }
  }

  /** Returns the head that signs the state of a height. earlier is a head at or below it. */
  async at(height: number, signal?: AbortSignal, earlier?: Head): Promise<Head> {
    if (this.fork) throw this.fork;
    const { root } = this.options;
    const below = this.heads.findLast((head) => head.block.height <= height);
    const known =
      earlier && (!below || earlier.block.height > below.block.height) ? earlier : below;
    if (known?.block.height === height) return known;
    if (!isGenesis(root) && height + 1 < root.height) {
      throw new WeirError("22023", `height ${height} precedes the trusted header ${root.height}`, {
        hint: "Trust an earlier header, or the genesis file.",
      });
    }
    return this.advance(known?.header ?? root, height + 1, signal);
  }

  /** Reports whether a verified head shows that a height has been reached. */
  hasReached(height: number): boolean {
    return (this.heads.at(-1)?.block.height ?? 0) >= height;
  }

  /** Fetches, verifies and records the header of a height, or the newest if height is 0. */
  private async advance(from: Start, height: number, signal?: AbortSignal): Promise<Head> {
    if (this.fork) throw this.fork;
    const { node, root } = this.options;
    let start = from;
    let head = await this.fetch(node, start, height, signal).catch((error: unknown) => {
      const pruned = error instanceof NodeError && error.sqlstate === "55000";
      if (!pruned || start === root) throw error;
      return this.fetch(node, (start = root), height, signal);
    });
    // A chain that skips a verified header must not evade its validators or its trust period.
    // A chain from the genesis file is limited by the trust period of that file.
    const last = this.heads.findLast(({ header }) => header.height < head.header.height)?.header;
    if (last && !isGenesis(start) && last.height > start.height) {
      start = last;
      if (!equal(last.nextValidatorsHash, head.header.validatorsHash))
        head = await this.fetch(node, last, head.header.height, signal);
    }
    const confirmations = await this.confirm(start, head, signal);
    if (confirmations < WITNESSES) this.checkTrustPeriod(start, head);
    this.record(head);
    return head;
  }

  private async fetch(
    node: Transport,
    start: Start,
    height: number,
    signal?: AbortSignal,
  ): Promise<Head> {
    const from = isGenesis(start) ? 0 : start.height;
    const way = await node.request(`/v1/way?height=${height}&trust=${from}`, signal);
    const [chain, block] = decodeAll(
      way,
      (reader) => [readChain(reader), readHeader(reader)] as const,
    );
    const sent = chain.final.header.height;
    if (height === 0)
      ensure(sent > from, "stale", `the node's newest header, ${sent}, is not above ${from}`);
    else ensure(sent === height, "chain", `the node has sent header ${sent} instead of ${height}`);
    const header = await verifyChain(chain, start);
    const follows = block.height + 1 === header.height && equal(block.hash, header.lastBlockHash);
    ensure(follows, "chain", `header ${header.height} does not follow the block that came with it`);
    checkAge(header, this.options.now(), Infinity);
    return { header, block };
  }

  /** Returns the number of witnesses that have the same header. Those that fail do not count. */
  private async confirm(start: Start, head: Head, signal?: AbortSignal): Promise<number> {
    if (this.heads.some(({ header }) => equal(header.hash, head.header.hash))) return WITNESSES;
    const { witnesses, root } = this.options;
    const asked = witnesses.map((node) =>
      this.fetch(node, start, head.header.height, signal).catch((error: unknown) => {
        // A witness on the other side of a fork may not share the start.
        if (!(error instanceof VerificationError) || start === root) throw error;
        return this.fetch(node, root, head.header.height, signal);
      }),
    );
    const others = (await Promise.allSettled(asked)).filter(
      (other) => other.status === "fulfilled",
    );
    signal?.throwIfAborted();
    for (const other of others) this.checkAgree(head.header, other.value.header);
    return others.length;
  }

  /** The keys of former validators may have leaked, which would allow a long-range attack. */
  private checkTrustPeriod(start: Start, head: Head): void {
    const { now, trustPeriodMs } = this.options;
    if (!("time" in start)) return; // the caller vouches for a header that it names
    const since = isGenesis(start) ? start.time : millisOf(start);
    if (now() - since <= trustPeriodMs) return;
    const message = `the trusted validators are those of ${new Date(since).toISOString()}, and trustPeriodMs is ${trustPeriodMs}`;
    throw new VerificationError("expired", message, {
      hint:
        `Compare header ${nameOf(head.header)} with an organisation that you know and pass it ` +
        `as trust, or name ${WITNESSES} other nodes as witnesses.`,
    });
  }

  private checkAgree(a: Header, b: Header): void {
    if (a.height !== b.height || equal(a.hash, b.hash)) return;
    this.fork = new VerificationError(
      "fork",
      `validators have signed both ${nameOf(a)} and ${nameOf(b)}`,
      {
        hint: "Ask the network's organisations which header is valid.",
      },
    );
    throw this.fork;
  }

  private record(head: Head): void {
    if (this.fork) throw this.fork;
    const { heads } = this;
    for (const known of heads) {
      for (const a of [known.header, known.block]) {
        for (const b of [head.header, head.block]) this.checkAgree(a, b);
      }
    }
    const before = heads.findLastIndex(({ header }) => header.height <= head.header.height);
    if (heads[before]?.header.height === head.header.height) return;
    heads.splice(before + 1, 0, head);
    if (heads.length <= MAX_CACHED_HEADS) return;
    // One head a day remains, so that past heights have a start within the trust period.
    const time = (i: number) => millisOf(heads[i].header);
    const close = heads.findIndex(
      (_, i) => i > 0 && i + 1 < heads.length && time(i + 1) - time(i - 1) < DAY_MS,
    );
    heads.splice(Math.max(close, 0), 1);
  }
}
