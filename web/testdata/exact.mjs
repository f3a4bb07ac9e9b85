// Checks exact arithmetic, and which columns of a view get a total.
import assert from "node:assert/strict";
import { abridged, add, compare, grouped, subtract } from "../lib/decimal.js";
import { curvesOf, defaultMeasure, rolesOf, seconds } from "../lib/series.js";
import { delimited } from "../lib/download.js";
import { cell, codes, plain } from "../lib/text.js";
import { curve, ranking, summarise } from "../lib/totals.js";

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

// Hopping windows count each event twice, so only one of them makes the total.
const columns = [["from", "date", "key"], ["to", "date", "window"], ["k", "text", "key"], ["n", "bigint", "sum"]]
  .map(([name, type, role]) => ({ name, type, role }));
const rows = [["2026-01-01", "2026-01-03", "a", "5"], ["2026-01-02", "2026-01-04", "a", "2"], ["2026-01-02", "2026-01-04", "b", "10"]];
const hopping = summarise({ columns, rows }), [n] = hopping.measures;
assert.equal(n.total, "12");
assert.deepEqual(curve(hopping, n).map((p) => p.value), ["5", "12"]);
assert.deepEqual(ranking(hopping, n).items, [{ label: "b", value: "10" }, { label: "a", value: "2" }]);

// Every aggregate of a view with one row is a total, even an integer in the first column.
const sums = ["kwh", "readings"].map((name) => ({ name, type: "bigint", role: "sum" }));
const single = summarise({ columns: sums, rows: [["7", "2"]] });
assert.deepEqual(single.measures.map((m) => m.total), ["7", "2"]);

// Without a role that says so, no name makes a column additive. A key is no measure, and an aggregate is no time axis.
const hourly = [["hour", "numeric", "key"], ["last", "date", "max"], ["total", "bigint", "value"], ["sum", "bigint", ""]]
  .map(([name, type, role]) => ({ name, type, role }));
assert.deepEqual(rolesOf(hourly), { time: -1, categories: [0], measures: [2, 3] });
assert.deepEqual(summarise({ columns: hourly, rows: [["1", null, "2", "3"], ["4", null, "5", "6"]] }).measures.map((m) => m.total), [null, null]);

// Joiners stay within words and emoji, and are shown elsewhere. Right-to-left words are isolated.
for (const text of ["می\u200cخواهم", "👩\u200d👧", "❤\ufe0f"]) assert.equal(codes(text), text);
assert.equal(codes("a\u200db\u202e ש\u061c"), "aU+200DbU+202E שU+061C");
assert.deepEqual(plain("{שלום לך,-45}").map((part) => part.type ?? part), ["{", "bdi", ",-45}"]);

assert.equal(delimited({ columns: [{ name: "=a", type: "text" }, { name: "n", type: "bigint" }], rows: [[' +1,"', "-1"], ["", null]] }, ","),
  `"'=a","n"\r\n"' +1,""",-1\r\n"",\r\n`);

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
