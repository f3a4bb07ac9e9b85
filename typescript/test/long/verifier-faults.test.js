import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";

import { concat, Reader, toHex } from "../../dist/codec/bytes.js";
import { readChain } from "../../dist/verify/chain.js";
import {
  Verifier,
  verifyConsistencyFile,
  verifyInputs,
  WeirError,
} from "../../dist/verify/index.js";
import { MAX_RESPONSE_BYTES } from "../../dist/verify/transport.js";
import { encodeChain, genesisOf, newValidator, sha256, signedHeader } from "../support/chain.js";
import { recordedFile, TestNode } from "../support/node.js";
import { mutate, Reference, seeded } from "../support/verifier.js";

/** Multiplies the number of mutations. */
const effort = Number(process.env.WEIR_MUTATIONS ?? 1);

let node, sql, early, late;
before(async () => {
  node = await TestNode.start();
  sql = new Reference(node);
  early = await sql.execute(`
    CREATE TABLE t (k int PRIMARY KEY, v text); CREATE INDEX by_v ON t (v); CREATE STREAM s (n int);
    CREATE MATERIALIZED VIEW sums AS SELECT n % 2 AS odd, sum(n) FROM s GROUP BY 1;
    INSERT INTO t SELECT n, 'v' || n FROM generate_series(1, 200) n; INSERT INTO s VALUES (1), (2);`);
  late = await sql.execute(`
    BEGIN; UPDATE t SET v = 'new' WHERE k = 50; DELETE FROM t WHERE k = 120; COMMIT;
    INSERT INTO s VALUES (3); INSERT INTO s VALUES (4);`);
  await sql.verifier().network({ minHeight: late });
});
after(() => node.remove());

const bytesOf = async (response) => new Uint8Array(await response.arrayBuffer());

/** Returns a fetch function that passes each request and each successful answer through edit. */
function editing({ request = (url, init) => [url, init], answer = (bytes) => bytes }) {
  return async (url, init) => {
    const response = await fetch(...request(url, init));
    return response.ok ? new Response(answer(await bytesOf(response), url)) : response;
  };
}

async function feed(verifier, name) {
  const parts = [];
  for await (const part of verifier.changes(name, { after: early, until: late, coalesce: true }))
    parts.push(part);
  return parts;
}

for (const [name, read] of Object.entries({
  "a row": (verifier) => verifier.get("sums", 1),
  "an absent row": (verifier) => verifier.get("t", 120),
  "a range of an index": (verifier) =>
    verifier.range("t", { index: "by_v", gt: "v10", lt: "v104" }),
  "a stream": (verifier) => verifier.range("s", { gte: 1, lte: 2, metadata: true }),
  "the changes of a table": (verifier) => feed(verifier, "t"),
  "the changes of a stream": (verifier) => feed(verifier, "s"),
})) {
  test(`mutated answers for ${name} are refused or change nothing`, async (t) => {
    const answers = [];
    const record = (bytes) => (answers.push(bytes), bytes);
    const expected = await read(sql.verifier({ fetch: editing({ answer: record }) }));
    const random = seeded(name);
    let [refused, total] = [0, 0];
    for (const [target, bytes] of answers.entries()) {
      const step = Math.ceil(bytes.length / (16 * effort));
      for (let at = random(step); at < bytes.length; at += step, total++) {
        const replies = answers.with(target, mutate(bytes, at, random));
        const replay = async () => new Response(replies.shift());
        const result = await read(sql.verifier({ fetch: replay, maxAgeMs: Infinity })).catch(
          (error) => error,
        );
        if (result instanceof WeirError) refused++;
        else assert.deepEqual(result, expected, `answer ${target}, byte ${at}`);
      }
    }
    t.diagnostic(`${refused} of ${total} refused`);
    assert.ok(refused > 0.9 * total);
  });
}

/** Returns a verifier whose node answers, with valid proofs, requests that edit has changed. */
function misled(edit) {
  const request = (url, init) => [
    url,
    { ...init, body: init.body && edit(Buffer.from(init.body)) },
  ];
  return sql.verifier({ fetch: editing({ request }) });
}

const replacing = (from, to) => (body) =>
  Buffer.from(body.toString("hex").replace(from, to), "hex");
const intKey = (n) => `1020${(2 ** 31 + n).toString(16)}`;
const refusal = (reason) => ({ name: "VerificationError", sqlstate: "XX001", reason });

test("a node that omits a row is caught", async () => {
  const bounds = { gte: 5, lt: 9 };
  await assert.rejects(
    misled(replacing(intKey(5), intKey(6))).range("t", bounds),
    refusal("proof"),
  );
  await assert.rejects(misled(replacing(intKey(5), intKey(6))).get("t", 5), refusal("proof"));
  const offsets = (from) => `${from.toString(16).padStart(16, "0")}7fffffffffffffff`;
  await assert.rejects(misled(replacing(offsets(0), offsets(2))).range("s"), refusal("proof"));
  await assert.rejects(
    misled(replacing(intKey(9), intKey(8))).range("t", bounds),
    refusal("proof"),
  );
});

test("a node that answers in small pages gives the same results", async () => {
  const paging = misled((body) => {
    if (body.readUInt16BE(8) !== 1) return body;
    const reader = new Reader(body);
    reader.take(8 + 2 + 13);
    reader.repeat(2, () => reader.blob());
    // Three entries at most, and no known state from which to send a difference.
    return concat(body.subarray(0, reader.position), [0, 0, 0, 3, 0, 0, 0]);
  });
  await sql.assertSame(
    await paging.range("t", { lt: 20 }),
    "SELECT * FROM t WHERE k < 20 ORDER BY k",
  );
  const changes = async (verifier) => (await feed(verifier, "t")).flatMap((part) => part.changes);
  assert.deepEqual(await changes(paging), await changes(sql.verifier()));
});

test("a node that replays an old state is caught", async () => {
  const oldRows = misled((body) => (body.writeBigInt64BE(BigInt(early)), body));
  await assert.rejects(oldRows.get("t", 120), refusal("proof"));

  let replaying = false;
  const request = (url, init) => [
    replaying ? url.replace(/height=0.*/, `height=${early + 1}`) : url,
    init,
  ];
  const options = { fetch: editing({ request }) };
  const experienced = sql.verifier(options);
  await experienced.get("t", 120);
  replaying = true;
  await assert.rejects(experienced.get("t", 120), refusal("stale"));
  await assert.rejects(sql.verifier(options).get("t", 120, { minHeight: late }), refusal("stale"));
  await assert.rejects(
    sql.verifier({ ...options, now: () => Date.now() + 61_000 }).get("t", 120),
    refusal("stale"),
  );
});

test("a node of another network is caught", async () => {
  const otherValidators = genesisOf(node.chainId, [newValidator()]);
  for (const trust of [
    otherValidators,
    node.trust.replace(node.chainId, "other"),
    `${node.trust} `,
    `${early}:${"0".repeat(64)}`,
  ]) {
    await assert.rejects(sql.verifier({ trust }).get("t", 1), refusal("chain"));
  }
  const cursor = `${early + 1}:${"0".repeat(64)}`;
  await assert.rejects(sql.verifier().changes("t", { after: cursor }).next(), refusal("chain"));
  for (const trust of ["genesis.json", "{}", node.trust.replace("{", '{"chain_id": "twice",')]) {
    assert.throws(() => sql.verifier({ trust }), { sqlstate: "22023" });
  }
});

test("trust expires, unless a header or two witnesses renew it", async () => {
  const founded = Date.parse(JSON.parse(node.trust).genesis_time);
  const at = (ms, options) =>
    sql.verifier({ now: () => founded + 14 * 86_400_000 + ms, maxAgeMs: Infinity, ...options });
  const { header } = await at(0).network({ height: early });
  await assert.rejects(at(1).get("t", 1), refusal("expired"));
  assert.equal((await at(1, { trust: header }).get("t", 1)).row.v, "v1");
  await assert.rejects(at(1, { trust: header }).network({ height: early - 1 }), {
    sqlstate: "22023",
  });
  const mirrored = (url, init) => fetch(url.replace(/^mirror\d/, node.url), init);
  await assert.rejects(
    at(1, { fetch: mirrored, witnesses: ["mirror1", "mirror1/", node.url] }).network(),
    refusal("expired"),
  );
  await at(1, { fetch: mirrored, witnesses: ["mirror1", "mirror2"] }).network();
  await assert.rejects(sql.verifier({ now: () => founded - 61_000 }).network(), refusal("clock"));
});

test("a node that stalls, fails or floods gives a typed error", async () => {
  const answering = (reply, options) => sql.verifier({ fetch: reply, ...options }).get("t", 1);
  await assert.rejects(
    answering(() => new Promise(() => {}), { timeoutMs: 20 }),
    { sqlstate: "57014" },
  );
  await assert.rejects(
    answering(async () => new Response("", { status: 504 }), { timeoutMs: 20 }),
    { sqlstate: "57014" },
  );
  await assert.rejects(
    answering(() => Promise.reject(new TypeError())),
    { name: "NodeError", sqlstate: "08006" },
  );
  await assert.rejects(
    answering(async () => new Response("<html>", { status: 502 })),
    { sqlstate: "08P01" },
  );
  const zeros = (n) => async () => new Response(new Uint8Array(n).fill(2));
  await assert.rejects(answering(zeros(MAX_RESPONSE_BYTES)), refusal("malformed"));
  await assert.rejects(answering(zeros(MAX_RESPONSE_BYTES + 1)), { sqlstate: "54000" });

  const controller = new AbortController();
  const changes = sql.verifier().changes("t", { signal: controller.signal });
  await changes.next();
  const waiting = changes.next();
  controller.abort();
  await assert.rejects(waiting, { name: "AbortError" });
});

test("two signed headers of one height stop the verifier", async () => {
  const base = { chainId: "forked", set: [newValidator()], seconds: Math.floor(Date.now() / 1000) };
  const last = signedHeader({ ...base, height: 1, appHash: sha256("") });
  const way = (state) =>
    concat(
      encodeChain([], signedHeader({ ...base, height: 2, last, appHash: sha256(state) })),
      last.header,
    );
  const fetch = async (url) => new Response(way(url.split("/")[0]));
  const verifier = new Verifier({
    url: "a",
    witnesses: ["b"],
    trust: genesisOf("forked", base.set),
    fetch,
  });
  await assert.rejects(verifier.network(), refusal("fork"));
  await assert.rejects(verifier.network({ height: 1 }), refusal("fork"));
});

/** Reports whether weir verify accepts a file. */
function goAccepts(bytes, trust) {
  const [file, genesis] = ["proof.weir", "trusted.json"].map((name) => join(node.home, name));
  writeFileSync(file, bytes);
  writeFileSync(genesis, trust);
  const args = [
    "verify",
    file,
    "--trust",
    trust[0] === "{" ? genesis : trust,
    "--remember=false",
    "--home",
    node.home,
  ];
  const { status, stderr } = spawnSync(process.env.WEIR_BINARY ?? "weir", args);
  assert.ok(status === 0 || status === 1, String(stderr));
  return status === 0;
}

const outcome = (promise) => promise.catch((error) => assert.ok(error instanceof WeirError, error));

/** Returns the offsets of the first parts of a proof file, and a reader at its height. */
function layoutOf(file) {
  const reader = new Reader(file);
  reader.take(file[8] & 128 ? 10 : 9);
  reader.short();
  const genesis = reader.position;
  reader.take(32);
  reader.blob(); // the SQL text
  reader.take(8);
  reader.blob(); // the plan
  const state = reader.position;
  return { genesis, query: genesis + 32, state, reader };
}

// From version 4 on, a file also proves the rules behind its answer, which only Go checks.
test("Go and TypeScript agree about mutated proof files", async (t) => {
  const old = await TestNode.startRecorded(2);
  t.after(() => old.remove());
  const [{ trust }, reference, path] = [old, new Reference(old), join(old.home, "s.weir")];
  const [[from]] = (await reference.query("SELECT min(weir_height) FROM readings")).rows;
  const consistency = ["--consistency", "readings", "--from-height", from];
  old.weir("prove", "--node", old.url, ...consistency, "-o", path);
  const files = [[readFileSync(path), verifyConsistencyFile]];
  for (const query of [
    "SELECT * FROM bills",
    "SELECT * FROM cities WHERE name = 'Oslo'",
    "SELECT kwh FROM readings WHERE weir_offset = 3000",
  ]) {
    const relations = [/FROM (\w+)/.exec(query)[1]];
    files.push([await reference.prove(query), verifyInputs, { relations }]);
  }
  const random = seeded("files");
  for (const [file, verify, options] of files) {
    const expected = await verify(file, trust, options);
    assert.ok(goAccepts(file, trust));
    const { query, state } = verify === verifyInputs ? layoutOf(file) : {};
    const step = Math.ceil(file.length / (12 * effort));
    for (let at = random(step); at < file.length; at += step) {
      const mutant = mutate(file, at, random);
      const result = await outcome(verify(mutant, trust, options));
      if (result) assert.deepEqual(result, expected);
      // Only Go checks the SQL text, its plan, and the flag 64 that says how the plan is applied.
      const inQuery = at === 8 || (at >= query && at < state);
      if (!result || !inQuery)
        assert.equal(result !== undefined, goAccepts(mutant, trust), `byte ${at}`);
    }
  }
});

test("Go and TypeScript agree about changes of validators", async () => {
  // In a file of this version, the chain follows the ranges.
  const file = readFileSync(recordedFile(2, "view.weir"));
  const { genesis: genesisAt, reader } = layoutOf(file);
  reader.take(8);
  reader.blob();
  reader.repeat(reader.u16(), () => [reader.u32(), reader.blob()]);
  reader.repeat(reader.u16(), () => reader.blob());
  const content = file.subarray(0, reader.position);
  const { chainId, height, appHash } = readChain(reader).final.header;

  const [a, b, c, d, e, f] = [10, 10, 10, 11, 10, 10].map((power) => newValidator(power));
  const [first, second, third] = [
    [a, b, c],
    [a, b, c, d],
    [d, e, f],
  ];
  const header = (n, set, more) =>
    signedHeader({ chainId, appHash, height: n, seconds: 1e9 + n, set, ...more });
  const final = (set, more) => header(height, set, more);
  const links = [header(2, first, { next: second }), header(3, second, { next: third })];
  const genesis = genesisOf(chainId, first);
  const nameOf = (trusted) => `${trusted.height}:${toHex(trusted.hash)}`;
  for (const [name, valid, chain, { long = false, trust = genesis } = {}] of [
    ["two links", true, encodeChain(links, final(third))],
    ["a missing link", false, encodeChain(links.slice(1), final(third))],
    ["former validators", false, encodeChain(links, final(second))],
    ["exactly 2/3", false, encodeChain([], final(first, { signers: [a, b] }))],
    ["3/4 and a nil vote", true, encodeChain(links.slice(0, 1), final(second, { nil: [a] }))],
    ["two nil votes", false, encodeChain(links.slice(0, 1), final(second, { nil: [a, b] }))],
    [
      "an unsigned link",
      false,
      encodeChain([header(2, first, { next: third, signers: [a] })], final(third)),
    ],
    [
      "a link to other validators",
      false,
      encodeChain([{ ...links[0], next: links[1].next }], final(third)),
    ],
    ["time that stands still", false, encodeChain(links, final(third, { seconds: 1e9 + 3 }))],
    ["a long link", true, encodeChain([header(3, second)], final(second)), { long: true }],
    ["a long link without its flag", false, encodeChain([header(3, second)], final(second))],
    [
      "a long link with 2/3 of the old power",
      false,
      encodeChain([header(3, second, { signers: [a, b, d] })], final(second)),
      { long: true },
    ],
    [
      "a long link of strangers",
      false,
      encodeChain([header(3, third)], final(third)),
      { long: true },
    ],
    ["a trusted link", true, encodeChain(links, final(third)), { trust: nameOf(links[1]) }],
    [
      "an anchor",
      true,
      encodeChain(links.slice(1), final(third), links[0]),
      { trust: nameOf(links[0]) },
    ],
    ["an anchor that is not trusted", false, encodeChain([], final(third), links[1])],
    [
      "a trusted final header",
      true,
      encodeChain([], final(third, { signers: [] })),
      { trust: nameOf(final(third)) },
    ],
  ]) {
    const forged = concat(content, chain, [0, 0]);
    forged.set(sha256(genesis), genesisAt);
    forged[8] |= long ? 16 : 0;
    const inputs = verifyInputs(forged, trust, { relations: ["bills"] });
    const accepted = (await outcome(inputs)) !== undefined;
    assert.deepEqual([accepted, goAccepts(forged, trust)], [valid, valid], name);
  }
});
