import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";

import { AuthorizationError, connect, VerificationError, verifyProof } from "../dist/index.js";
import { compare, Reader, Writer } from "../dist/codec/bytes.js";
import { encodeKey } from "../dist/codec/key.js";
import { verifyInputs } from "../dist/verify/index.js";
import { rejects, TestNode } from "./support/node.js";
import { startProxy } from "./support/proxy.js";
import { mutate, seeded } from "./support/verifier.js";

/** For each type of leading column, the role's own value and those of its neighbours. */
const GROUPS = {
  smallint: ["255", "254", "256"],
  integer: ["256", "255", "257"],
  bigint: ["-1", "-2", "0"],
  uuid: ["ff", "fe", "00"].map((end) => `123e4567-e89b-12d3-a456-4266141740${end}`),
};

const tableOf = ([type, values]) => `
  CREATE TABLE by_${type} (k ${type}, n int, PRIMARY KEY (k, n));
  ALTER TABLE by_${type} ENABLE ROW LEVEL SECURITY, SET (blinded = true);
  CREATE POLICY own ON by_${type} USING (k = '${values[0]}');
  GRANT SELECT ON by_${type} TO PUBLIC;
  INSERT INTO by_${type} SELECT k, 1 FROM unnest('{${values}}'::${type}[]) k`;

const SCRIPT = `
  CREATE ROLE alice; CREATE ROLE bob; CREATE ROLE carol;
  CREATE TABLE bills (customer text, month int, note text, PRIMARY KEY (customer, month));
  ALTER TABLE bills ENABLE ROW LEVEL SECURITY, SET (blinded = true);
  CREATE POLICY own ON bills USING (customer = current_user);
  INSERT INTO bills SELECT c, m, c || m FROM unnest('{alice,bob,zoe}'::text[]) c, generate_series(1, 4) m;
  CREATE MATERIALIZED VIEW totals AS SELECT customer, count(*) AS n FROM bills GROUP BY 1;
  ALTER MATERIALIZED VIEW totals ENABLE ROW LEVEL SECURITY, SET (blinded = true);
  CREATE POLICY own ON totals USING (customer = current_user);
  GRANT SELECT ON bills, totals TO PUBLIC;
  ${Object.entries(GROUPS).map(tableOf).join(";")}`;

const selfContained = { selfContained: true };

const notes = ({ rows }) => rows.map(({ note }) => note).join();

/** Returns a request for the bills of bob in place of one for those of alice. */
function forBob(request) {
  const r = new Reader(request);
  const head = r.take(8 + 2 + 13);
  const swap = (key) =>
    Buffer.from(Buffer.from(key).toString("latin1").replace("alice", "bob"), "latin1");
  const [lo, hi] = [r.blob(), r.blob()].map(swap);
  return new Writer().raw(head).blob(lo).blob(hi).raw(r.take(r.remaining)).finish();
}

const isBlinded = (request) => request[10] === 0x13;

describe("blinded relations", () => {
  let node, alice;
  const tokens = {};
  const as = (role, options) =>
    connect(options?.url ?? node.url, { trust: node.trust, token: tokens[role], ...options });

  before(async () => {
    node = await TestNode.start();
    node.weir("sql", "--key", "weir", "-c", SCRIPT);
    for (const role of ["weir", "alice", "bob", "carol"])
      tokens[role] = node.weir("token", "create", "--role", role).trim();
    alice = await as("alice");
  });
  after(() => node?.remove());

  test("a restricted role reads its own rows by key, and no others", async () => {
    assert.equal((await alice.get("bills", ["alice", 2])).note, "alice2");
    assert.equal(await alice.get("bills", ["alice", 9]), null);
    assert.equal((await alice.get("totals", "alice")).n, 4n);
    const range = async (bounds) =>
      notes(await alice.range("bills", { prefix: ["alice"], ...bounds }));
    assert.equal(await range({}), "alice1,alice2,alice3,alice4");
    assert.equal(await range({ gt: 1, lt: 4 }), "alice2,alice3");
    assert.equal(await range({ gte: 3, limit: 1 }), "alice3");
    assert.equal(await range({ gt: 3, lt: 2 }), "");
    for (const [type, [own]] of Object.entries(GROUPS)) {
      const { rows } = await alice.range(`by_${type}`, { prefix: [own] });
      assert.equal(rows.map(({ k }) => k).join(), own, type);
    }
    assert.equal(await (await as("carol")).get("totals", "carol"), null);
    await rejects(alice.get("bills", ["bob", 1]), AuthorizationError, "42501");
    await rejects(alice.range("bills"), AuthorizationError, "42501");
  });

  test("a role that may read all rows gets any key, even one without fences", async () => {
    const owner = await as("weir");
    assert.equal((await owner.get("bills", ["zoe", 1])).note, "zoe1");
    assert.equal(await owner.get("bills", ["nobody", 1]), null);
    assert.equal((await owner.range("bills")).rows.length, 12);
  });

  test("the range of another group does not pass for the role's own", async (t) => {
    const proxy = await startProxy(t, node.url);
    // With bob's token, the node proves his rows. The proxy claims that they end where alice's do.
    const db = await as("bob", { url: proxy.url });
    proxy.routes["/v1/ranges"] = async ({ body, forward }) => {
      if (!isBlinded(body)) return forward();
      const r = new Reader(await forward(forBob(body)));
      const out = new Writer().blob(r.blob()).u16(r.u16()).u8(r.u8());
      const asked = new Reader(body.subarray(23));
      const [, hi] = [asked.blob(), asked.blob(), r.blob()];
      return out.blob(hi).blob(r.blob()).finish();
    };
    const refused = (read) =>
      rejects(read, VerificationError, "XX001", /not those that were requested/);
    await refused(db.range("bills", { prefix: ["alice"] }));
    await refused(db.get("bills", ["alice", 9])); // bob has no such row either
  });

  test("no alteration of a range changes its rows", async (t) => {
    const proxy = await startProxy(t, node.url);
    const db = await as("alice", { url: proxy.url });
    const random = seeded("blinded range");
    proxy.routes["/v1/ranges"] = async ({ body, forward }) => {
      const answer = await forward();
      return isBlinded(body) ? mutate(answer, random(answer.length), random) : answer;
    };
    for (let i = 0; i < 25; i++)
      await rejects(db.range("bills", { prefix: ["alice"], gt: 1 }), VerificationError, "XX001");
  });

  test("both verifiers accept a file, and refuse altered ones", async () => {
    const { trust } = node;
    const sql = "SELECT note FROM bills WHERE customer = 'alice' AND month > 2";
    assert.equal(notes(await alice.query(sql)), "alice3,alice4");
    const file = await alice.prove(sql, [], selfContained);
    assert.ok(!Buffer.from(file).includes("bob"), "the file shows a neighbour");
    assert.equal(notes(await verifyProof(file, { trust })), "alice3,alice4");

    const { ranges, relations } = await verifyInputs(file, trust, { relations: ["bills"] });
    assert.deepEqual(
      ranges.flatMap(({ rows }) => rows.map(({ values }) => values[2])),
      ["alice3", "alice4"],
    );
    const types = relations[0].definition.columns.map(({ type }) => type);
    const covers = (...key) =>
      compare(ranges[0].after, encodeKey(types, key)) < 0 &&
      compare(encodeKey(types, key), ranges[0].before) < 0;
    assert.deepEqual(
      [covers("alice", 2), covers("alice", 3), covers("alice", 99), covers("alicea", 3)],
      [false, true, true, false],
    );

    // These bytes have the left boundary, the rows and the high fence.
    const [random, from] = [seeded("blinded file"), Buffer.from(file).indexOf("alice3") - 100];
    for (let i = 0; i < 25; i++) {
      const altered = mutate(file, from + random(200), random);
      if (i < 8) await assert.rejects(verifyProof(altered, { trust }), VerificationError);
      // An inserted or removed byte can shift a header, whose protocol is then unknown.
      await assert.rejects(verifyInputs(altered, trust, { relations: ["bills"] }), {
        name: /^(Verification|Unsupported)Error$/,
      });
    }
  });

  test("a file proves that a role has no rows, and a condition that no key meets", async () => {
    const carol = await as("carol");
    const { ranges, relations } = await verifyInputs(
      await carol.prove("SELECT * FROM totals WHERE customer = 'carol'", [], selfContained),
      node.trust,
      { relations: ["totals"] },
    );
    const key = encodeKey([relations[0].definition.columns[0].type], ["carol"]);
    assert.deepEqual(ranges[0].rows, []);
    assert.ok(compare(ranges[0].after, key) < 0 && compare(key, ranges[0].before) < 0);
    const never = "SELECT * FROM bills WHERE customer = 'carol' AND month > 2 AND month < 1";
    const none = await carol.prove(never, [], selfContained);
    assert.deepEqual((await verifyInputs(none, node.trust, { relations: ["bills"] })).ranges, []);
  });

  test("a query that the node has narrowed is not taken for the one that was asked", async () => {
    await assert.rejects(alice.query("TABLE bills"), { reason: "proof", hint: /leading key/ });
    const plain = await connect(node.url, { token: tokens.alice });
    const file = await plain.prove("TABLE bills", [], selfContained);
    const { sql, rows } = await verifyProof(file, { trust: node.trust });
    assert.match(sql, /^WITH bills AS .* WHERE customer = 'alice'\) TABLE bills$/);
    assert.equal(rows.length, 4);
  });
});
