// Checks the parts of the Graph, Changes and Ask pages that need no browser.
import assert from "node:assert/strict";
import { edits } from "../lib/diff.js";
import { offers } from "../lib/editor.js";
import { vertices } from "../lib/flow.js";
import { difference } from "../lib/preview.js";
import { irreversible, parts, recurrence, transaction, writes } from "../lib/statements.js";

// A semicolon ends a statement only outside strings, names and comments.
for (const statement of ["CALL f($x$ a; $$; $x$)", String.raw`CALL f(E'\';', ''';')`, 'DROP TABLE "a;b"', "CALL /* ; /* ; */ ; */ f()",
  "CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; SELECT 2; END"]) {
  assert.deepEqual(transaction(`BEGIN; ${statement}; CALL g(); -- ;\nCOMMIT;`), [statement, "CALL g()"]);
}
assert.deepEqual(["/**/ drop table t", "TABLE t", "DROP TABLE t; TABLE u", "-- drop"].map(writes), [true, false, false, false]);
assert.deepEqual(["/**/ DELETE FROM t", "ALTER TABLE t DROP c", "CALL f()", "CALL propose('DROP TABLE t')", "INSERT INTO t VALUES ('delete')"]
  .map(irreversible), [true, true, true, false, false]);
assert.equal(parts("DELETE FROM t; WITH x AS (SELECT 1) INSERT INTO t TABLE x; TABLE t").length, 2);
assert.throws(() => parts("SET search_path = s; DELETE FROM t"), /SET/);
assert.deepEqual(["CALL repeat_every('1 month'); CALL f()", "CALL repeat_every('1 mon"].map(recurrence), ["1 month", undefined]);
assert.throws(() => transaction("CALL f(); ALTER ROLE a PASSWORD 'b'"), /not signed/);
assert.throws(() => transaction("CREATE TABLE t (n int) WITH ('connector' = 'kafka')"), /not signed/);

// An edit script yields both texts, also beyond the size up to which it is the shortest.
const numbers = (length, step) => Array.from({ length }, (_, i) => String((i * step) % 11));
for (const [a, b] of [[[], ["x"]], [numbers(30, 3), numbers(41, 5)], [numbers(2000, 3), numbers(2001, 5)]]) {
  const without = (sign) => edits(a, b).filter((e) => e.sign !== sign).map((e) => e.text);
  assert.deepEqual([without("+"), without("-")], [a, b]);
}
assert.equal(edits([..."abcd"], [..."xbdy"]).map((e) => e.sign).join(""), "-+ - +");

assert.deepEqual([["9007199254740993.10", "9007199254740993.125"], ["1", "-0.5"], [null, "2"], ["1.0", "1"], ["NaN", "1"]]
  .map((pair) => difference(...pair)), ["+0.025", "−1.5", "+2", "", ""]);

const relation = (id, name, more) => ({ id, name, schema: "s", text: `s.${name}`, kind: "view", state: "live", columns: [{ name: `${name}_id` }], ...more });
const tables = { time: 0, parts: [], all: [relation(1, "rates", { kind: "table", state: undefined }), relation(2, "priced", { inputs: [1] }),
  relation(3, "busy", { work: 80 }), relation(4, "calm", { work: 79 }), relation(5, "owing")] };
const views = ["busy", "calm", "owing"].map((name) => ({ schema: "s", name, step_rows: "100", step_debt: "900", debt: name === "owing" ? "1" : "0" }));
const links = [{ schema: "s", name: "rates", server: "north", source_schema: "public", source_name: "fx", state: "paused" }];
assert.deepEqual(vertices(tables, views, links).map((v) => [v.name, v.state, v.cause?.name].join()), ["s.rates,input stopped,north: fx",
  "s.priced,input stopped,north: fx", "s.busy,slow,", "s.calm,live,", "s.owing,slow,", "north: fx,paused,"]);

const offered = (text) => offers(text, text.length, tables).list.map((o) => o.text).join();
assert.deepEqual(["TABLE s.p", "TABLE pri", "SELECT FROM s.rates r, s.calm AS c WHERE c.", "ALT"].map(offered),
  ["priced", "PRIMARY KEY,s.priced", "calm_id", "ALTER"]);
console.log("ok");
