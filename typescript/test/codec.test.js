import assert from "node:assert/strict";
import test from "node:test";

import * as codec from "../dist/codec/index.js";
import { bitFlips, vectors } from "./support/vectors.js";

const { Decimal, Json, formatValue, fromHex, parseType, toHex, toValue } = codec;

const parse = (types, texts) => texts.map((text, i) => toValue(types[i], text));
const format = (types, values) => values.map((value, i) => formatValue(types[i], value));

/** Checks that each mutation is refused, or is the encoding of what it decodes to. */
function assertCanonical(bytes, roundTrip) {
  for (const mutant of bitFlips(bytes.subarray(0, 48), bytes.subarray(48))) {
    let again;
    try {
      again = roundTrip(mutant);
    } catch (error) {
      assert.ok(error instanceof codec.WeirError, error);
      continue;
    }
    assert.equal(toHex(again), toHex(mutant));
  }
}

test("row.json", () => {
  for (const { types: names, rows, hex } of vectors("row.json")) {
    const types = names.map(parseType);
    assert.equal(toHex(codec.encodeRow(types, parse(types, rows[0]))), hex);
    assert.deepEqual(format(types, codec.decodeRow(types, fromHex(hex))), rows[0]);
    assertCanonical(fromHex(hex), (bytes) => codec.encodeRow(types, codec.decodeRow(types, bytes)));
  }
});

test("key.json", () => {
  for (const { types: names, rows, hex } of vectors("key.json")) {
    const types = names.map(parseType);
    assert.equal(toHex(codec.encodeKey(types, parse(types, rows[0]))), hex);
    assert.equal(toHex(codec.encodeKey(types, codec.decodeKey(types, fromHex(hex)))), hex);
    assertCanonical(fromHex(hex), (bytes) => codec.encodeKey(types, codec.decodeKey(types, bytes)));
  }
});

for (const [file, version] of [
  ["payload.json", 1],
  ["payload2.json", 2],
]) {
  test(file, () => {
    for (const { types: names, rows: given, ops, hex } of vectors(file)) {
      const types = names.map(parseType);
      const rows = (given ?? []).map((row) => parse(types, row));
      assert.equal(toHex(codec.encodePayload(types, { format: version, rows, ops })), hex);
      const decoded = codec.decodePayload(types, fromHex(hex));
      assert.deepEqual([decoded.rows, decoded.ops], [rows, ops]);
      assert.throws(() => codec.decodePayload(types, fromHex(`${hex}00`)), codec.MalformedError);
    }
  });
}

test("numerics.json", () => {
  for (const { name, types: names, rows: given, hex } of vectors("numerics.json")) {
    if (name.startsWith("type")) continue;
    const types = names.map(parseType);
    const rows = given.map((row) => parse(types, row));
    const encode = { row: codec.encodeRow, key: codec.encodeKey }[name];
    const bytes = encode?.(types, rows[0]) ?? codec.encodePayload(types, { format: 1, rows });
    assert.equal(toHex(bytes), hex, `${name} ${given[0]}`);
  }
});

test("JavaScript data converts exactly", () => {
  for (const [type, input, text] of [
    ["bigint", 2n ** 63n - 1n, "9223372036854775807"],
    ["integer", new Decimal(500n, 2), "5"],
    ["numeric(10,2)", 316.08, "316.08"],
    ["numeric(10,2)", 3n, "3.00"],
    ["numeric", "1e-3", "0.001"],
    ["real", 0.1, "0.1"],
    ["double precision", 1e-5, "1e-05"],
    ["character(3)", "é     ", "é  "],
    ["character varying(2)", "😀😀", "😀😀"],
    ["bpchar", "a ", "a "],
    ["uuid", "123E4567E89B12D3A456426614174000", "123e4567-e89b-12d3-a456-426614174000"],
    ["date", new Date("2024-02-29"), "2024-02-29"],
    ["timestamp with time zone", new Date(-1), "1969-12-31 23:59:59.999+00"],
    [
      "timestamp with time zone",
      "2026-03-01T00:30:00.000001+05:30",
      "2026-02-28 19:00:00.000001+00",
    ],
    ["timestamp(0) with time zone", "-infinity", "-infinity"],
    ["interval", "2 weeks -90 minutes", "14 days -01:30:00"],
    [
      "jsonb",
      { bb: 2n ** 64n, é: [null], a: "\n" },
      '{"a": "\\n", "bb": 18446744073709551616, "é": [null]}',
    ],
    ["jsonb", '{"a":1,"a":1.50}', '{"a": 1.50}'],
    ["json", '{"a":1,  "a":2}', '{"a":1,  "a":2}'],
    ["jsonb", Json.from("a"), '"a"'],
    [
      "text[]",
      [
        ["a b", null],
        ["null", '"'],
      ],
      '{{"a b",NULL},{"null","\\""}}',
    ],
    ["integer[]", "[0:1]={ 7 , 8 }", "[0:1]={7,8}"],
  ]) {
    assert.equal(formatValue(parseType(type), toValue(parseType(type), input)), text);
  }
});

test("data that does not fit is refused with its SQLSTATE", () => {
  for (const [type, input, sqlstate] of [
    ["bigint", 2 ** 53, "22003"],
    ["bigint", 2n ** 63n, "22003"],
    ["integer", 1.5, "22003"],
    ["integer", "", "22P02"],
    ["integer", true, "42804"],
    ["numeric(4,2)", 100, "22003"],
    ["numeric(4,2)", "1.005", "22003"],
    ["numeric", NaN, "22P02"],
    ["numeric", "1e999999999", "22003"],
    ["real", 1e39, "22003"],
    ["double precision", "1e-400", "22003"],
    ["text", "a\0", "22021"],
    ["text", "\ud800", "22021"],
    ["text", 1, "42804"],
    ["character varying(2)", "abc", "22001"],
    ["bytea", "abc", "22P02"],
    ["date", "2023-02-29", "22007"],
    ["date", new Date(1), "22008"],
    ["timestamp without time zone", "2026-03-01 00:00+01", "22007"],
    ["timestamp with time zone", "2026-03-01 00:00:00.0000001", "22007"],
    ["timestamp with time zone", new Date(NaN), "22007"],
    ["timestamp(0) with time zone", new Date(1), "22008"],
    ["interval", "3000000000 days", "22008"],
    ["jsonb", "{a}", "22P02"],
    ["jsonb", { a: NaN }, "22P02"],
    ["integer[]", [[1], [2, 3]], "2202E"],
    ["integer[]", "{1,}", "22P02"],
  ]) {
    const expected = { name: "ValueError", sqlstate };
    assert.throws(() => toValue(parseType(type), input), expected, `${type} ${input}`);
  }
});

test("values may reach their limits but not exceed them", () => {
  const nested = (n) => (n === 0 ? 1 : [nested(n - 1)]);
  for (const [type, limit, make] of [
    ["jsonb", 64, nested],
    ["jsonb", 4000, (n) => "9".repeat(n)],
    ["integer[]", 6, nested],
    ["integer[]", 262_144, (n) => Array(n).fill(0)],
    ["numeric", 4000, (n) => "9".repeat(n)],
  ]) {
    const types = [parseType(type)];
    const row = [toValue(types[0], make(limit))];
    assert.deepEqual(codec.decodeRow(types, codec.encodeRow(types, row)), row);
    assert.deepEqual(codec.decodeKey(types, codec.encodeKey(types, row)), row);
    assert.throws(() => toValue(types[0], make(limit + 1)), codec.ValueError);
  }
});
