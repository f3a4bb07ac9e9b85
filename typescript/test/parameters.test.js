import assert from "node:assert/strict";
import test from "node:test";

import { inlineParameters } from "../dist/parameters.js";

test("$1 is a parameter only outside strings, names and comments", () => {
  for (const other of [
    "'$1'",
    "'it''s $1'",
    "'\\'",
    "E'\\'$1'",
    "E'a'\n'\\'$1'",
    "E'a' -- b\n'\\'$1'",
    "date'\\'",
    '"$1"',
    '"a""$1"',
    "a$1",
    "é$1",
    "$$ $1 $$",
    "$a$ $$ $1 $a$",
    "-- '$1\n",
    "/* /* ' */ $1 */",
  ]) {
    assert.equal(inlineParameters(`${other} + $1`, ["x"]), `${other} + ('x')`);
  }
});

test("values stay values", () => {
  assert.equal(
    inlineParameters("$1,$2,$3,$1", ["'; --$2", "\\'", null]),
    String.raw`('''; --$2'),(E'\\'''),(NULL),('''; --$2')`,
  );
});

test("too few or too many values are refused", () => {
  assert.throws(() => inlineParameters("$2", ["a"]), { sqlstate: "42P02" });
  assert.throws(() => inlineParameters("$0", ["a"]), { sqlstate: "42P02" });
  assert.throws(() => inlineParameters("$1", ["a", "b"]), { sqlstate: "42P02" });
});
