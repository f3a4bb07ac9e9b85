// Tracks the verified headers of a private database: docs/spec/databases.md.
import { decodeAll, equal, fromUtf8 } from "../codec/bytes.js";
import { checkDatabase, verifyCertified } from "./certificate.js";
import { checkAge, readChain } from "./chain.js";
import { ensure, NodeError } from "./errors.js";
import { readHeader } from "./header.js";
import type { Head, LightClient, LightClientOptions } from "./light-client.js";

/** The time between two polls of an idle database. */
const POLL_INTERVAL_MS = 200;

/**
 * Is like LightClient, but never trusts a header because of an earlier one, whose signers may have
 * been replaced. Each has a certificate, which must rest on a verified header of the network.
 */
export class DatabaseClient {
  private readonly options: LightClientOptions;
  private readonly network: LightClient;
  private last?: Head;

  constructor(options: LightClientOptions, network: LightClient) {
    this.options = options;
    this.network = network;
  }

  async newest(minHeight: number, waitMs: number, signal?: AbortSignal): Promise<Head> {
    const deadline = performance.now() + waitMs;
    for (;;) {
      const status = fromUtf8(await this.options.node.request("/v1/status", signal));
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
    const top = certificate.network.final.header;
    const trusted = (await this.network.at(top.height - 1, signal)).header;
    ensure(equal(trusted.hash, top.hash), "chain", "the certificate ends in an unknown header");
    await verifyCertified(final, certificate, trusted, root);
    checkAge(header, now(), Infinity);
    const same = header.chainId === (this.last?.header ?? header).chainId;
    ensure(same, "chain", "the database has been dropped and created again");
    if (!this.hasReached(height)) this.last = { header, block };
    return { header, block };
  }

  hasReached(height: number): boolean {
    return (this.last?.block.height ?? 0) >= height;
  }
}
