import assert from "node:assert/strict";
import test from "node:test";

import { concat } from "../dist/codec/bytes.js";
import { NodeError } from "../dist/verify/errors.js";
import { LightClient } from "../dist/verify/light-client.js";
import { parseTrust } from "../dist/verify/trust.js";
import { encodeChain, genesisOf, newValidator, sha256, signedHeader } from "./support/chain.js";

const chainId = "test";
const founded = Math.floor(Date.now() / 1000);
const founders = [newValidator()];
const genesis = parseTrust(genesisOf(chainId, founders));
const pruned = new NodeError("55000", "the header was pruned");

/** Returns a signed header, with its predecessor as last. */
function header(height, fields) {
  const base = { chainId, set: founders, appHash: sha256(""), ...fields };
  const seconds = founded + height;
  const last = signedHeader({ ...base, next: base.set, height: height - 1, seconds: seconds - 1 });
  return { ...signedHeader({ ...base, height, seconds, last }), last };
}

const way = (final, anchor, links = []) =>
  concat(encodeChain(links, final, anchor), final.last.header);

/** Returns a node that gives these replies in order. */
function replying(...replies) {
  const request = async () => {
    const reply = replies.shift() ?? new NodeError("08006", "the node is down");
    if (reply instanceof Error) throw reply;
    return reply;
  };
  return { request };
}

/** Returns a client that has verified the first reply of its node. */
async function following(node, options) {
  const defaults = { root: genesis, witnesses: [], maxAgeMs: Infinity, trustPeriodMs: 1e9 };
  const client = new LightClient({ ...defaults, now: Date.now, node, ...options });
  await client.newest(0, 0);
  return client;
}

test("a node that claims to have pruned a header cannot roll the state back", async () => {
  const client = await following(
    replying(way(header(9)), pruned, way(header(5)), pruned, way(header(12))),
  );
  await assert.rejects(client.newest(0, 0), { reason: "stale" });
  assert.equal((await client.newest(0, 0)).header.height, 12);
});

test("replaced validators cannot sign the headers after a verified change", async () => {
  const successors = [newValidator()];
  const change = header(5, { next: successors });
  const [forged, honest] = [header(9), header(9, { set: successors })];
  const misled = await following(
    replying(way(change), way(forged, change.last), way(forged, change)),
  );
  await assert.rejects(misled.newest(0, 0), { reason: "chain" });

  const client = await following(replying(way(change), way(honest, change.last, [change])));
  assert.equal((await client.newest(0, 0)).header.height, 9);
});

test("a node that claims to have pruned a header cannot revive replaced validators", async () => {
  const successors = [newValidator()];
  const root = header(2);
  const honest = way(header(9, { set: successors }), root, [header(5, { next: successors })]);
  const client = await following(replying(honest, pruned, way(header(12), root), pruned), { root });
  await assert.rejects(client.at(11), { sqlstate: "55000" });
});

test("a node that claims to have pruned a header cannot extend the trust period", async () => {
  const root = header(2);
  let time = Date.now();
  const node = replying(way(header(5), root), pruned, way(header(9), root));
  const client = await following(node, { root, now: () => time });
  time += 2e9;
  await assert.rejects(client.newest(0, 0), { reason: "expired" });
});

test("a witness reveals a fork that began while it was down", async () => {
  const first = header(5);
  const [other, later] = [5, 9].map((height) => header(height, { appHash: sha256("other") }));
  const witness = replying(new NodeError("08006", "down"), way(later, other), way(later));
  const node = replying(way(first), way(header(9), first));
  const client = await following(node, { witnesses: [witness] });
  await assert.rejects(client.at(8), { reason: "fork" });
});

test("a header that arrives after a fork was detected is refused", async () => {
  const first = header(5);
  let deliver;
  const delayed = new Promise((resolve) => (deliver = resolve));
  const conflicting = way(header(4, { appHash: sha256("other") }));
  const client = await following(replying(way(first), delayed, conflicting));
  const pending = client.at(8);
  await assert.rejects(client.at(3), { reason: "fork" });
  deliver(way(header(9), first));
  await assert.rejects(pending, { reason: "fork" });
});
