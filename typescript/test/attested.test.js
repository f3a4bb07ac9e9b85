import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";

import { connect, VerificationError, verifyProof } from "../dist/index.js";
import { rejects, TestNode } from "./support/node.js";

const SCRIPT = `
  CREATE ROLE customers;
  CREATE TABLE bills (customer text PRIMARY KEY, eur int, note text);
  INSERT INTO bills VALUES ('weir/ann', 12, 'unselected'), ('weir/bob', 0, 'neighbour');
  CREATE MATERIALIZED VIEW "Shares é" WITH (on_error = 'warn') AS SELECT 24 / eur AS n FROM bills;
  REVOKE SELECT ON "Shares é" FROM PUBLIC;
  GRANT SELECT ON bills TO customers;
  ALTER TABLE bills ENABLE ROW LEVEL SECURITY;
  CREATE POLICY own ON bills USING (customer = current_subject())`;

const BILL = "SELECT eur, NULL::text AS nothing FROM bills";

describe("attested answers", () => {
  let node, ann, trust, path;

  // The Go verifier cannot be loaded from this address, and is not needed.
  const verifierUrl = "file:///missing";
  const verify = (file) => verifyProof(file, { trust, verifierUrl });

  before(async () => {
    node = await TestNode.start();
    [trust, path] = [node.trust, join(node.home, "answer.weir")];
    node.weir("sql", "--key", "weir", "-c", SCRIPT);
    const token = node.weir("token", "create", "--role", "customers", "--subject", "weir/ann");
    ann = await connect(node.url, { trust, token, verifierUrl });
  });
  after(() => node?.remove());

  function verifyInGo(file) {
    writeFileSync(path, file);
    const genesis = join(node.home, "config/genesis.json");
    return JSON.parse(node.weir("verify", path, "--trust", genesis, "--output", "json"));
  }

  test("a customer's file has her answer and nothing else", async () => {
    const file = await ann.prove(BILL);
    for (const secret of ["bob", "neighbour", "unselected"])
      assert.ok(!Buffer.from(file).includes(secret), secret);
    const { sql, rows, height, attested } = await verify(file);
    assert.deepEqual([sql, rows], [BILL, [{ eur: 12, nothing: null }]]);
    const go = verifyInGo(file);
    const { time_zone: timeZone, ...rest } = go.attested;
    assert.deepEqual([height, attested], [go.answer.height, { ...rest, timeZone }]);
    assert.equal(attested.subject, "weir/ann");
  });

  test("a connection refuses the answer of another reader", async () => {
    const reader = { role: "customers", subject: "weir/bob" };
    await rejects(ann.prove(BILL, [], { reader }), VerificationError, "XX001", /another reader/);
  });

  test("a file has its caveats, and quotes names as Go does", async () => {
    const token = node.weir("token", "create", "--role", "weir");
    const owner = await node.connect({ trust, token, verifierUrl });
    await owner.waitForView('"Shares é"');
    const file = await owner.prove('TABLE "Shares é"');
    const { warnings, objects, rules } = await verify(file);
    assert.deepEqual(warnings, [String.raw`view public."Shares \u00e9" omits 1 failed rows`]);
    const go = verifyInGo(file);
    assert.deepEqual([objects, rules], [go.objects, go.rules]);
  });
});
