import assert from "node:assert/strict";
import test from "node:test";

import { typesAt, widen } from "../dist/codec/catalog.js";
import { decodeConversions } from "../dist/codec/conversion.js";
import { Decimal, fromHex, parseType, typeName } from "../dist/codec/index.js";

// Version 2 has dropped column 0 and widened columns 5 and 6. Version 3 has renamed the label a.
const CONVERSIONS = decodeConversions(
  fromHex(
    "050200080000010000020505040100000002060300000000000302088001000161017a030311800108000161017a",
  ),
);

test("the rows of an older schema version of a stream are converted", () => {
  const types = ["text", "integer", "text", "text[]", "integer", "numeric(9,3)", "bigint"];
  const columns = types.map((type, i) => ({
    type: parseType(type),
    since: 0,
    conversions: CONVERSIONS.filter(({ column }) => column === i),
  }));
  const stream = { version: 3, columns };
  assert.deepEqual(typesAt(stream, 1).slice(5).map(typeName), ["numeric(4,1)", "integer"]);
  assert.equal(typesAt(stream, 2).length, 6);
  const converted = [1, "z", ["z", "b"], 2, new Decimal(1500n, 3), 3n];
  const first = ["x", 1, "a", ["a", "b"], 2, new Decimal(15n, 1), 3];
  assert.deepEqual(widen(stream, 1, first), ["x", ...converted]);
  assert.deepEqual(widen(stream, 2, converted.with(1, "a")), [null, ...converted]);
  assert.equal(widen(stream, 3, converted.with(1, "a"))[2], "a");
});
