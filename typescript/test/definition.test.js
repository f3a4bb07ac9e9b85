import assert from "node:assert/strict";
import test from "node:test";

import { decodeDefinition, fromHex } from "../dist/codec/index.js";

// The bytes are those of TestExclusionAndNotValidAreEncoded in stream/catalog.
test("a definition can have EXCLUDE and NOT VALID constraints", () => {
  const definition = decodeDefinition(
    fromHex(
      "040000040002000000000101740000010161030000000000000000000000000000000000" +
        "000000000000000000000000000000000000000000000000000000000101630001010000" +
        "0000000000000000000100000000280001000004010178010000a0010000000467697374" +
        "010100000402016601000000000001000000000000000000000000010001016f0176",
    ),
  );
  assert.deepEqual([...definition.options.keys()], ["o"]);
});
