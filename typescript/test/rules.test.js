import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";

import { connect, Key, verifyProof, WeirError } from "../dist/index.js";
import { Verifier, verifyInputs } from "../dist/verify/index.js";
import { collect, rejects, TestNode } from "./support/node.js";

const DUE = "SELECT * FROM clearing.due";
const OTHER_HASH = "0".repeat(64);

const unmet = (promise, message) => assert.rejects(promise, { reason: "rules", message });

describe("demands on the rules", () => {
  let node, db, trust, file, attested, hash;
  const betaKey = Key.generate();

  /** Returns an attested answer, even if its relations are public. */
  async function attest(sql) {
    const token = node.weir("token", "create", "--role", "weir").trim();
    const response = await fetch(`${node.url}/v1/prove?form=attested&search_path=weir,public`, {
      method: "POST",
      headers: { Authorization: `Bearer ${token}` },
      body: JSON.stringify({ sql }),
    });
    return new Uint8Array(await response.arrayBuffer());
  }

  before(async () => {
    node = await TestNode.start();
    trust = node.trust;
    const [founder, key] = [await node.connect(), betaKey];
    await founder.execute(`CALL propose($$CREATE ROLE beta ADMIN '${key.publicKey}'$$)`);
    db = await node.connect({ trust }); // each organisation now has a schema
    await db.execute(`CREATE TABLE sessions (id int PRIMARY KEY, kwh int);
      INSERT INTO sessions VALUES (1, 10);
      CREATE VIEW mine AS SELECT 2 * kwh AS eur FROM sessions`);
    await db.execute(`CALL propose($$CREATE ROLE clearing JOINT (weir, beta);
      GRANT SELECT ON weir.sessions TO clearing;
      CREATE MATERIALIZED VIEW due AS SELECT id, 3 * kwh AS eur FROM weir.sessions$$)`);
    await (await node.connect({ key, role: "beta" })).execute("CALL vote(2, true)");
    await db.waitForView("clearing.due");
    file = await db.prove(DUE, [], { selfContained: true });
    attested = await attest(DUE);
    hash = (await verifyProof(file, { trust })).rules.hash;
  });
  after(() => node?.remove());

  test("a result says who controls and has approved its definitions", async () => {
    const { rules } = await db.query(DUE);
    const { owner, members, approvals, approvers, proposals, sql } = rules.objects.at(-1);
    const both = ["beta", "weir"];
    assert.deepEqual(
      [rules.hash, rules.sole, owner, members, approvals, approvers, proposals],
      [hash, [], "clearing", both, 2, both, [2]],
    );
    assert.match(sql, /3 \* kwh/);
    assert.deepEqual((await db.query("TABLE mine")).rules.sole, ["weir"]);
  });

  test("a file is refused unless it meets the demand", () => checkDemands(file));

  test("an attested answer has the same rules, and meets the same demands", async () => {
    const [{ rules, objects }, proven] = await Promise.all(
      [file, attested].map((proof) => verifyProof(proof, { trust })),
    );
    assert.deepEqual([proven.attested.role, proven.rules, proven.objects], ["weir", rules, objects]);
    const mine = await verifyProof(await attest("TABLE mine"), { trust });
    assert.deepEqual(mine.rules, (await db.query("TABLE mine")).rules);
    await checkDemands(attested);
  });

  test("both forms name writers, earlier formulas, their functions and a query that computes", async () => {
    const beta = await node.connect({ key: betaKey, role: "beta" });
    const view = (clause, rate) =>
      `CREATE OR REPLACE MATERIALIZED VIEW daily ${clause} AS SELECT day, ${rate} * eur AS eur FROM tariff`;
    await db.execute(`CALL propose($$CREATE TABLE tariff (day date PRIMARY KEY, eur int);
      GRANT UPDATE ON tariff TO beta; CREATE FUNCTION rate() RETURNS int RETURN 9;
      ${view("", "rate()")}$$, role => 'clearing')`);
    await beta.execute("CALL vote(3, true)");
    await db.waitForView("clearing.daily");
    await db.execute(
      `CALL propose($$${view("FROM WINDOW day = '2027-01-01'", 3)}$$, role => 'clearing')`,
    );
    await beta.execute("CALL vote(4, true)");
    const sql = "SELECT 2 * eur FROM clearing.daily";
    let rules;
    do ({ rules } = await db.query(sql));
    while (!rules.objects.at(-1).earlier);
    assert.deepEqual([rules.objects[0].writers, rules.computes], [["beta"], true]);
    assert.deepEqual([rules.objects[1].name, rules.objects[1].former], ["clearing.rate", true]);
    assert.deepEqual((await verifyProof(await attest(sql), { trust })).rules, rules);
  });

  async function checkDemands(proof) {
    const verify = (demand) => verifyProof(proof, { trust, ...demand });
    const { rows } = await verify({ rules: [OTHER_HASH, hash], approvedBy: ["weir", "beta"] });
    assert.deepEqual(rows, [{ id: 1, eur: 30 }]);
    await unmet(verify({ rules: OTHER_HASH }), new RegExp(`other definitions.*${hash}`));
    await unmet(verify({ approvedBy: ["beta", "gamma"] }), /gamma has not approved/);
    await unmet(verify({ rules: [hash, `north/${OTHER_HASH}`] }), /the link to "north"/);
    await unmet(verify({ rules: "" }), /other definitions/);
  }

  test("the demand of a connection holds for each query, unless a call replaces it", async () => {
    const strict = await node.connect({ trust, approvedBy: "beta" });
    assert.equal((await strict.query(DUE)).rows.length, 1);
    await unmet(strict.query("TABLE mine"), /beta has not approved view weir.mine/);
    await unmet(strict.prove("TABLE mine"), /beta has not approved/);
    await unmet(strict.query(DUE, [], { rules: OTHER_HASH }), /other definitions/);
    assert.equal((await strict.query("TABLE mine", [], { approvedBy: "weir" })).rows.length, 1);
    await strict.write("sessions", { id: 2, kwh: 1 });
    assert.equal((await strict.query(DUE, [], { rules: hash })).rows.length, 2);
  });

  test("a demand is never ignored", async () => {
    const demand = { rules: hash };
    const [strict, plain] = [await node.connect({ trust, ...demand }), await node.connect()];
    const native = new Verifier({ url: node.url, trust });
    for (const call of [
      () => strict.get("clearing.due", 1),
      () => strict.range("sessions"),
      () => collect(strict.subscribe("clearing.due")),
      () => db.get("sessions", 1, demand),
      () => collect(plain.subscribe("clearing.due", demand)),
      () => verifyInputs(file, trust, demand),
      () => native.range("sessions", demand),
      () => collect(native.changes("sessions", demand)),
      async () => new Verifier({ url: node.url, trust, ...demand }),
    ])
      await rejects(call(), WeirError, "0A000", /rules and approvedBy/);
    for (const call of [
      () => connect(node.url, demand),
      () => plain.query(DUE, [], demand),
      () => plain.prove(DUE, [], demand),
      () => connect(node.url, { trust, approvedBy: [] }),
      () => verifyProof(file, { trust, rules: undefined }),
      () => db.query(DUE, [], { approvedBy: [7] }),
    ])
      await rejects(call(), WeirError, "22023", /rules|approvedBy/);
  });

  test("the inputs of a file are those that were asked for", async () => {
    const inputs = (proof, ...relations) => verifyInputs(proof, trust, { relations });
    assert.equal((await inputs(file, "Clearing.due")).relations.length, 1);
    await rejects(verifyInputs(file, trust), WeirError, "22023", /needs the option relations/);
    await assert.rejects(inputs(file, "due"), /is not about "due"/);
    await assert.rejects(inputs(attested, "clearing.due"), /is an attested answer/);
    const mine = await db.prove("TABLE mine", [], { selfContained: true });
    await inputs(mine, "weir.mine", { schema: "weir", name: "sessions" });
    await assert.rejects(inputs(mine, "weir.sessions"), /also about "mine"/);
  });
});
