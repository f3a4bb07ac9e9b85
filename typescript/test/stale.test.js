import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";

import { TestNode } from "./support/node.js";

const SCRIPT = `
  CREATE SERVER north FOREIGN DATA WRAPPER weir OPTIONS (trust '1:${"AB".repeat(32)}');
  CREATE TABLE rates (network text, eur int) FROM NETWORK north TABLE rates;
  CREATE TABLE invoice (id int PRIMARY KEY, customer text, amount text);
  CREATE MATERIALIZED VIEW owed AS
    SELECT customer, sum(amount::int)::int AS eur FROM invoice GROUP BY 1;
  CREATE MATERIALIZED VIEW healthy AS SELECT * FROM owed WHERE customer <> 'a';
  GRANT SELECT ON rates, owed, healthy TO PUBLIC;
  REVOKE SELECT ON invoice FROM PUBLIC`;

describe("stale and failed rows", () => {
  let node, trust;

  before(async () => {
    node = await TestNode.start();
    trust = node.trust;
    node.weir("sql", "--key", "weir", "-c", SCRIPT);
  });
  after(() => node?.remove());

  test("a stale link is read only with allowStale", async () => {
    for (const options of [{}, { trust }]) {
      const strict = await node.connect({ ...options, retryFor: 0 });
      const lenient = await node.connect({ ...options, allowStale: true });
      const reads = [
        (c) => c.query("TABLE rates"),
        (c) => c.prove("TABLE rates"),
        (c) => c.subscribe("rates").next(),
        ...(options.trust ? [(c) => c.range("rates")] : []),
      ];
      for (const read of reads) {
        await assert.rejects(read(strict), { sqlstate: "57P03" });
        await read(lenient);
      }
    }
  });

  test("other groups are verified, and a feed resumes after the correction", async () => {
    const token = node.weir("token", "create", "--role", "weir");
    const c = await node.connect({ trust, token });
    const { height } = await c.execute("INSERT INTO invoice VALUES (1, 'b', '5')");
    await c.execute("INSERT INTO invoice VALUES (2, 'a', 'x')");
    const other = await c.query("SELECT eur FROM owed WHERE customer = 'b'");
    assert.deepEqual(other.rows, [{ eur: 5 }]);
    const { rows, warnings } = await c.range("healthy");
    assert.deepEqual([rows, warnings], [[{ customer: "b", eur: 5 }], []]);
    await assert.rejects(c.query("TABLE owed"), { sqlstate: "22000" });
    await assert.rejects(c.subscribe("owed", { after: height }).next(), { sqlstate: "22000" });

    await c.execute("UPDATE invoice SET amount = '2' WHERE id = 2");
    const { value } = await c.subscribe("owed", { after: height }).next();
    assert.deepEqual(value.changes, [{ diff: 1, row: { customer: "a", eur: 2 } }]);
  });
});
