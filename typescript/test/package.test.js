import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";

const read = (path) => readFileSync(new URL(path, import.meta.url), "utf8");

test("the package has the version of the release", () => {
  const [, version] = /^const Version = "(.*)"$/m.exec(read("../../node/backend.go"));
  assert.equal(JSON.parse(read("../package.json")).version, version);
});
