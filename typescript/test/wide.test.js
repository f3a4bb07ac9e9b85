// Numerics beyond 38 digits, and ranges, against a node.
import assert from "node:assert/strict";
import test from "node:test";

import { Decimal } from "../dist/index.js";
import { parseType, toValue } from "../dist/codec/index.js";
import { TestNode } from "./support/node.js";

const long = "123456789".repeat(111);
const keys = ["-Infinity", `-${long}.5`, `0.${"0".repeat(900)}1`, "1.5", long, "Infinity", "NaN"];
const valueOf = (text) => (/\d/.test(text) ? Decimal.parse(text) : Number(text));

test("wide numerics are exact in signed rows, results and verified ranges", async (t) => {
  const node = await TestNode.start();
  t.after(() => node.remove());
  const db = await node.connect({ trust: node.trust });
  await db.execute(`CREATE TABLE t (k numeric PRIMARY KEY, p numeric(65,30), h numeric(2,5),
    a numeric(78,0)[], j jsonb, r int4multirange)`);
  const p = Decimal.parse(`${"9".repeat(35)}.${"1".repeat(30)}`);
  const j = `[1.${"0".repeat(50)}]`;
  const rows = keys.map((k) => ({ k, p, h: 0.00012, a: [2n ** 256n, "NaN"], j, r: null }));
  await db.write("t", rows);
  await db.execute("UPDATE t SET r = '{[1,2], [5,7)}'");
  for (const result of [await db.query("SELECT * FROM t ORDER BY k"), await db.range("t")]) {
    assert.deepEqual(
      result.rows.map((row) => ({ ...row, j: row.j.text })),
      keys.map((k) => ({
        ...{ k: valueOf(k), p, h: new Decimal(12n, 5), a: [new Decimal(2n ** 256n), NaN] },
        ...{ j, r: "{[1,3),[5,7)}" },
      })),
    );
  }
  for (const k of keys) {
    assert.deepEqual((await db.range("t", { prefix: [k] })).rows[0].k, valueOf(k));
  }
  await assert.rejects(db.write("t", { ...rows[0], h: 0.000125 }), { sqlstate: "22003" });
  await assert.rejects(db.write("t", { ...rows[0], r: "{}" }), { sqlstate: "0A000" });
  await db.execute("CREATE TABLE periods (r daterange PRIMARY KEY)");
  await db.execute("INSERT INTO periods VALUES ('[2026-01-01,)')");
  assert.deepEqual((await db.query("TABLE periods")).rows, [{ r: "[2026-01-01,)" }]);
  await assert.rejects(db.range("periods", { prefix: ["[2026-01-01,)"] }), { sqlstate: "0A000" });
});

test("a numeric has at most 4,000 digits on each side of its point", () => {
  const numeric = parseType("numeric");
  for (const text of ["9".repeat(4000), `0.${"9".repeat(4000)}`]) {
    assert.equal(String(toValue(numeric, text)), text);
    assert.throws(() => toValue(numeric, `${text}9`), { sqlstate: "22003" });
  }
  assert.equal(String(toValue(parseType("numeric(2,-2)"), 9900)), "9900");
  for (const n of [9950, 10_000]) {
    assert.throws(() => toValue(parseType("numeric(2,-2)"), n), { sqlstate: "22003" });
  }
});
