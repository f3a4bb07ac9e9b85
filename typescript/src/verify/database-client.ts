// Tracks the verified headers of a private database: docs/spec/databases.md.
import { concat, decodeAll, equal, fromUtf8, toUtf8 } from "../codec/bytes.js";
import { chainIdOf, checkDatabase, verifyCertified, verifyEpoch } from "./certificate.js";
import { checkAge, readCertified, readChain } from "./chain.js";
import { verifySignature } from "./crypto.js";
import { ensure, NodeError } from "./errors.js";
import { type Header, millisOf, readHeader } from "./header.js";
import type { Head, LightClient, LightClientOptions } from "./light-client.js";

/** The time between two polls of an idle database. */
const POLL_INTERVAL_MS = 200;
/** The age of the network's header beyond which it no longer shows who is in a database. */
const MAX_MEMBERSHIP_AGE_MS = 60_000;
/** How long a node is used before it must prove its membership again. */
const MEMBERSHIP_TERM_MS = 60_000;

/** Returns HOST:PORT of a database's URL, followed by the node's path behind a proxy. */
function addressOf(url: string): string {
  const page = "location" in globalThis ? location.href : undefined;
  const { hostname, port, protocol, pathname } = new URL(url, page);
  const path = pathname.replace(/\/db\/[^/]+$/, "");
  return `${hostname}:${port || (protocol === "https:" ? 443 : 80)}${path}`;
}

/**
 * Is like LightClient, but never trusts a header because of an earlier one, whose signers may have
 * been replaced. Each has a certificate, which must rest on a verified header of the network.
 */
export class DatabaseClient {
  private readonly options: LightClientOptions;
  private readonly network: LightClient;
  private last?: Head;
  /** That of the first certificate. Others can take the name of a database that is dropped. */
  private chainId?: string;
  private admittedAt = -Infinity;

  constructor(options: LightClientOptions, network: LightClient) {
    this.options = options;
    this.network = network;
  }

  /** Throws unless the node has recently proven that it belongs to a member or an observer. */
  async admit(signal?: AbortSignal): Promise<void> {
    const { node, root, now } = this.options;
    const asked = now();
    if (Math.abs(asked - this.admittedAt) < MEMBERSHIP_TERM_MS) return;
    const address = addressOf(node.url);
    const answer = await node.ask(`/v1/membership?address=${encodeURIComponent(address)}`, signal);
    const [certificate, org, signature] = decodeAll(
      answer,
      (reader) => [readCertified(reader), fromUtf8(reader.short()), reader.take(64)] as const,
    );
    checkDatabase(certificate, root);
    const top = await this.confirm(certificate.network.final.header, signal);
    verifyEpoch(certificate, top, root);
    if (now() - millisOf(top) > MAX_MEMBERSHIP_AGE_MS) {
      const message = "the node's newest block is too old to prove that it is a member's";
      throw new NodeError("57P03", message, { status: 503 });
    }
    const { hash, members, until } = certificate.epoch;
    const key = until === 0n ? members.find((member) => member.org === org)?.key : undefined;
    const claim = concat(toUtf8("weir/database/address/1"), hash, toUtf8(address));
    const signed = key !== undefined && (await verifySignature(key, claim, signature));
    ensure(signed, "proof", `no member of the database has signed the address ${address}`);
    this.checkSame(chainIdOf(hash));
    this.admittedAt = asked;
  }

  private async confirm(top: Header, signal?: AbortSignal): Promise<Header> {
    const trusted = (await this.network.at(top.height - 1, signal)).header;
    ensure(equal(trusted.hash, top.hash), "chain", "the certificate ends in an unknown header");
    return trusted;
  }

  private checkSame(chainId: string): void {
    this.chainId ??= chainId;
    ensure(chainId === this.chainId, "chain", "the database has been dropped and created again");
  }

  async newest(minHeight: number, waitMs: number, signal?: AbortSignal): Promise<Head> {
    const deadline = performance.now() + waitMs;
    for (;;) {
      const status = fromUtf8(await this.options.node.request("/v1/status?wake=1", signal));
      const height = Number(/"height": ?(\d{1,15})\b/.exec(status)?.[1] ?? 0);
      if (height >= Math.max(minHeight, this.last?.block.height ?? 1)) {
        const head = await this.at(height, signal);
        checkAge(head.header, this.options.now(), this.options.maxAgeMs);
        return head;
      }
      if (performance.now() > deadline) {
        const message = `the node has not proven height ${minHeight} within timeoutMs, ${waitMs}`;
        throw new NodeError("57014", message);
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
    }
  }

  async at(height: number, signal?: AbortSignal): Promise<Head> {
    if (this.last?.block.height === height) return this.last;
    const { node, root, now } = this.options;
    const way = await node.request(`/v1/way?height=${height + 1}&trust=0`, signal);
    const [{ certificate, final }, block] = decodeAll(
      way,
      (reader) => [readChain(reader), readHeader(reader)] as const,
    );
    checkDatabase(certificate, root);
    const { header } = final;
    const follows = header.height === height + 1 && equal(block.hash, header.lastBlockHash);
    ensure(certificate !== undefined && follows, "chain", `header ${height + 1} is missing`);
    const trusted = await this.confirm(certificate.network.final.header, signal);
    await verifyCertified(final, certificate, trusted, root);
    checkAge(header, now(), Infinity);
    this.checkSame(header.chainId);
    if (!this.hasReached(height)) this.last = { header, block };
    return { header, block };
  }

  hasReached(height: number): boolean {
    return (this.last?.block.height ?? 0) >= height;
  }
}
