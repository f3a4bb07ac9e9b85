// Checks exact arithmetic, and which columns of a view get a total.
import assert from "node:assert/strict";
import { abridged, add, compare, grouped, subtract } from "../lib/decimal.js";
import { curvesOf, defaultMeasure, rolesOf, seconds } from "../lib/series.js";
import { cell } from "../lib/text.js";
import { curve, mergesOf, ranking, summarise } from "../lib/totals.js";

for (const text of ["316.08", "9.4778761061946903", "1.23456e+20", "9223372036854775807"]) assert.equal(cell(text, "numeric"), text);
for (const [a, b, sum] of [
  ["0.1", "0.2", "0.3"], ["9223372036854775807", "2", "9223372036854775809"], ["-0.05", "0.010", "-0.040"],
  ["1.5e+20", "1e-02", "150000000000000000000.01"], ["NaN", "1", "NaN"], ["Infinity", "-Infinity", "NaN"], ["-Infinity", "1", "-Infinity"],
]) assert.equal(add(a, b), sum);
assert.equal(subtract("1.00", "-0.5"), "1.50");
assert.deepEqual(["NaN", "9007199254740993", "-Infinity", "9007199254740992", "Infinity", "-0.5"].sort(compare),
  ["-Infinity", "-0.5", "9007199254740992", "9007199254740993", "Infinity", "NaN"]);
assert.deepEqual(["-1234567.12345", "316.08", "1e+1000", "NaN"].map(grouped), ["-1,234,567.12345", "316.08", "1e+1000", "NaN"]);
assert.deepEqual(["1970-01-02", "1970-01-01 06:00:00.5+05:30", "infinity", null].map(seconds), [86400, 1800.5, NaN, NaN]);

for (const [item, merge] of Object.entries({
  "sum(a * b) AS x": "sum", "count(*) FILTER (WHERE a > 1 - b) x": "sum", "round(sum(a), 2)": "sum", "sum(cents) / 100.0": "sum",
  "sum(a)::numeric(12, 2)": "sum", "max(a)": "max", "coalesce(min(a), 0)": "min", "amount": "sum",
  "avg(a)": null, "count(DISTINCT a)": null, "sum(a) / count(*)": null, "sum(a) + 1": null, "sum(a) OVER (ORDER BY t)": null,
  "max(a) - min(a)": null, "a / b": null, "row_number() OVER w": null,
})) assert.equal(mergesOf(`CREATE VIEW "select" AS SELECT 'a,b', ${item} FROM s`, [{ name: "k" }, { name: "x" }])[1], merge, item);
assert.deepEqual(mergesOf("SELECT x FROM (SELECT avg(a) AS x FROM s GROUP BY k) t", [{ name: "x" }]), [null]);
assert.deepEqual(mergesOf("SELECT sum(a) FROM s GROUP BY ROLLUP (k)", [{ name: "x" }]), [null]);

// Hopping windows count each event twice, so only one of them makes the total.
const columns = [["window_start", "date"], ["window_end", "date"], ["k", "text"], ["n", "bigint"]].map(([name, type]) => ({ name, type }));
const rows = [["2026-01-01", "2026-01-03", "a", "5"], ["2026-01-02", "2026-01-04", "a", "2"], ["2026-01-02", "2026-01-04", "b", "10"]];
const hopping = summarise({ sql: "SELECT * FROM other", key: [0, 1, 2] }, { columns, rows }), [n] = hopping.measures;
assert.equal(n.total, "12");
assert.deepEqual(curve(hopping, n).map((p) => p.value), ["5", "12"]);
assert.deepEqual(ranking(hopping, n).items, [{ label: "b", value: "10" }, { label: "a", value: "2" }]);

// Every aggregate of a view with one row is a total, even an integer in the first column.
const sums = [{ name: "kwh", type: "bigint" }, { name: "readings", type: "bigint" }];
const single = summarise({ sql: "SELECT sum(kwh) AS kwh, count(*) AS readings FROM s", key: [] }, { columns: sums, rows: [["7", "2"]] });
assert.deepEqual(single.measures.map((m) => m.total), ["7", "2"]);

// Rows with equal times are all drawn.
const twice = curvesOf(["1", "2"].map((value) => ({ time: "2026-01-01", label: "", value })));
assert.deepEqual(twice.series[0].points.map((p) => p.value), ["1", "2"]);

// Only long fractions are abridged, and no digit is lost.
for (const [head, tail] of [
  ["0.1333", "3333333333333333"], ["-1,234.5000", "000000"], ["0.000001234", "56789"], ["0.0000", "000000000000"],
  ["1.123456789", ""], ["1.2345678901234e-07", ""], ["12345678901234567.89", ""], ["NaN", ""],
]) assert.deepEqual(abridged(head + tail), [head, tail]);

// A chart begins with a quantity, not with an identifier.
for (const [definition, want] of Object.entries({
  "meter integer, at date, kwh integer": "kwh", "at date, sensor integer, celsius real": "celsius",
  "city text, customerId bigint, zip integer, visits integer, year integer": "visits",
  "item text, store integer, qty integer, shelf integer": "qty", "hour integer, orders bigint": "orders",
  "count bigint, city text, mean numeric": "count", "name text, order_no bigint": undefined,
})) {
  const list = definition.split(", ").map((text) => text.split(" ")).map(([name, type]) => ({ name, type }));
  assert.equal(list[defaultMeasure(list, rolesOf(list).measures)]?.name, want, definition);
}
console.log("ok");
