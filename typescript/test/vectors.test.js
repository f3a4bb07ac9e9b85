import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import test from "node:test";
import { gzipSync } from "node:zlib";

import { build } from "esbuild";

import { concat, decodeAll, fromHex, toHex, toUtf8, Writer } from "../dist/codec/bytes.js";
import { encodeKey, parseType, toValue, WeirError } from "../dist/codec/index.js";
import { Timestamp, verifyProof } from "../dist/index.js";
import { fullKey, keyRange, storedRange } from "../dist/verify/access.js";
import { merkleRoot, sha256, verifySignature } from "../dist/verify/crypto.js";
import { diffEntries, verifyDifference } from "../dist/verify/difference.js";
import {
  checkBelow,
  checkCurrent,
  verifyConsistencyFrom,
  verifyInputsFrom,
} from "../dist/verify/file.js";
import { readSignedHeader, readValidatorSet, verifyCommit } from "../dist/verify/header.js";
import { decodeLeaf, decodeRun, logRoot, verifyConsistency } from "../dist/verify/log.js";
import { ALL_KEYS, contains, verifyHeaderPath, verifyRange } from "../dist/verify/tree.js";
import { decompress } from "../dist/verify/zstd.js";
import { vectorDirectory, vectors } from "./support/vectors.js";

/** The vector files that no test in this file reads. */
const elsewhere = {
  "row.json": "checked in codec.test.js",
  "numerics.json": "checked in codec.test.js",
  "key.json": "checked in codec.test.js",
  "payload.json": "checked in codec.test.js",
  "payload2.json": "checked in codec.test.js",
  "header.json": "only validators decode the headers of transactions",
  "lane.json": "only validators apply batches to lanes",
  "pages.json": "no proof contains the pages of a tree",
  "bounded-leaves.json": "no proof contains the pages of a tree",
  "state.json": "no proof contains operator state",
  "snapshot.json": "only nodes exchange snapshots",
  "routing.json": "this package does not route rows to parts",
  "sealed.json": "this package returns sealed values as bytes, without opening them",
  "work.txt": "only validators meter work",
};

const checked = [];

function vectorTest(file, check) {
  checked.push(file);
  test(file, () => check(vectors(file)));
}

/** Asserts that verify accepts a proof, but not with a byte changed, removed or added. */
function assertUnique(proof, verify) {
  verify(proof);
  const mutants = [proof.subarray(0, -1), concat(proof, [0])];
  const step = Math.ceil(proof.length / 150);
  for (let i = 0; i < proof.length; i += step)
    mutants.push(proof.with(i, proof[i] ^ (1 << (i % 3))));
  for (const mutant of mutants) assert.throws(() => verify(mutant), WeirError);
}

const keyOf = (name) => concat([0x10], toUtf8(name));

function rangeIn(text) {
  const [lo, hi] = (text.match(/k\d+/g) ?? []).map(keyOf);
  return { lo: lo ?? ALL_KEYS.lo, hi: hi ?? ALL_KEYS.hi };
}

/** Returns the root and the entries of the tree before and after each step of tree.json. */
function treeSteps() {
  const content = new Map();
  const steps = new Map();
  let before;
  for (const { Step, Hex } of vectors("tree.json")) {
    const [from, to, by, value] = Step.match(/\d+/g).map(Number);
    for (let i = from; i < to; i += by) {
      const name = `k${String(i).padStart(4, "0")}`;
      if (value === 0) content.delete(name);
      else content.set(name, { key: keyOf(name), value: toUtf8(`v${value}`) });
    }
    const after = {
      root: fromHex(Hex),
      entries: [...content.keys()].sort().map((k) => content.get(k)),
    };
    steps.set(Step, { before: before ?? after, after });
    before = after;
  }
  return steps;
}

const within = (range, { entries }) => entries.filter(({ key }) => contains(range, key));
const plain = (entries) => entries.map(({ key, value }) => ({ key, value }));

checked.push("tree.json"); // its roots are those of the next two files

vectorTest("range.json", (cases) => {
  const steps = treeSteps();
  for (const { Step, Name, Hex } of cases) {
    const [{ after }, range] = [steps.get(Step), rangeIn(Name)];
    assert.deepEqual(plain(verifyRange(fromHex(Hex), after.root, range)), within(range, after));
    assertUnique(fromHex(Hex), (proof) => verifyRange(proof, after.root, range));
    if (after.entries.length === 0) continue;
    assert.throws(() => verifyRange(fromHex(Hex), after.root, ALL_KEYS), { reason: "proof" });
  }
});

vectorTest("difference.json", (cases) => {
  const steps = treeSteps();
  for (const { Step, Name, Hex } of cases) {
    const [{ before, after }, range] = [steps.get(Step), rangeIn(Name)];
    const verify = (proof) => verifyDifference(proof, before.root, after.root, range);
    assert.deepEqual(
      verify(fromHex(Hex)),
      diffEntries(within(range, before), within(range, after)),
    );
    assertUnique(fromHex(Hex), verify);
  }
});

const logLeaves = (n) => Array.from({ length: n }, (_, i) => toUtf8(`leaf ${i}`));

function rootOfLog(size) {
  const hash = size > 0 ? merkleRoot(logLeaves(size)) : sha256(new Uint8Array());
  return toHex(logRoot({ size, nextOffset: BigInt(2 * size), hash }));
}

vectorTest("log.json", (cases) => {
  for (const { Step, Hex } of cases) assert.equal(rootOfLog(parseInt(Step)), Hex);
});

vectorTest("leaves.json", (cases) => {
  for (const { Step, Name, Hex } of cases) {
    const [size, count, first] = `${parseInt(Step)} ${Name}`.match(/\d+/g).map(Number);
    assert.deepEqual(decodeRun(fromHex(Hex)).leaves, logLeaves(size).slice(first, first + count));
    assertUnique(fromHex(Hex), (proof) => {
      if (toHex(logRoot(decodeRun(proof))) !== rootOfLog(size)) throw new WeirError("XX001", "");
    });
  }
});

vectorTest("log-leaf.json", (cases) => {
  const bitmap = (base64) => (base64 ? new Uint8Array(Buffer.from(base64, "base64")) : undefined);
  for (const { leaf, hex } of cases) {
    assert.deepEqual(decodeLeaf(fromHex(hex)), {
      relation: leaf.Relation,
      schemaVersion: leaf.Schema,
      role: leaf.Role,
      writer: leaf.Writer,
      height: BigInt(leaf.Height),
      time: BigInt(leaf.TimeMicros),
      firstOffset: BigInt(leaf.FirstOffset),
      rows: leaf.Rows,
      late: bitmap(leaf.Late),
      rejected: bitmap(leaf.Rejected),
      payloadHash: Uint8Array.from(leaf.PayloadHash),
    });
  }
});

vectorTest("headertree.json", (cases) => {
  for (const { first, headers, leaf, height, path } of cases) {
    const [tree, header] = [fromHex(leaf), fromHex(headers[height - first])];
    const hashes = (path ?? []).map(fromHex);
    verifyHeaderPath(tree, height, header, hashes);
    for (const other of [first - 1, height + 1, first + headers.length]) {
      assert.throws(() => verifyHeaderPath(tree, other, header, hashes), { reason: "chain" });
    }
    assert.throws(() => verifyHeaderPath(tree, height, header, [...hashes, header]), WeirError);
  }
});

vectorTest("frames.json", (cases) => {
  for (const { name, frame, sha256: expected } of cases) {
    if (expected) assert.equal(toHex(sha256(decompress(fromHex(frame)))), expected, name);
    else assert.throws(() => decompress(fromHex(frame)), { name: "MalformedError" }, name);
  }
});

vectorTest("index.json", (cases) => {
  const types = ["bigint", "integer", "text"].map(parseType);
  const cut = (given) => given && { part: fromHex(given.Part), past: given.Past };
  for (const { Columns, Values, Key, Points = [], From, To, Lo, Hi } of cases) {
    const columns = Columns.map((c) => ({
      column: c.Column,
      descending: c.Desc,
      nullsFirst: c.NullsFirst,
    }));
    if (Values) {
      const values = Values.map((text, i) => toValue(types[i], text));
      const own = encodeKey(types, values.slice(0, 1)).subarray(1);
      assert.equal(toHex(concat(fullKey(columns, types, values).subarray(0, 1025), own)), Key);
    } else {
      const { lo, hi } = storedRange(
        keyRange(columns, Points.map(fromHex), cut(From), cut(To)),
        1025,
      );
      assert.deepEqual([toHex(lo), toHex(hi)], [Lo, Hi]);
    }
  }
});

// A verifier sees no transactions, but votes are signed under the same rules.
vectorTest("envelope.json", async ({ chain_id, genesis_hash, accepted, refused }) => {
  const domain = concat(
    toUtf8("weir/tx/1"),
    [1, chain_id.length],
    toUtf8(chain_id),
    fromHex(genesis_hash),
  );
  for (const { name, envelope, reason } of [...accepted, ...refused]) {
    if (reason && reason !== "BAD_SIGNATURE") continue;
    const bytes = Buffer.from(envelope, "hex");
    const header = bytes.subarray(70, 70 + bytes.readUInt32BE(66));
    const valid = await verifySignature(
      header.subarray(2, 34),
      sha256(concat(domain, header)),
      bytes.subarray(2, 66),
    );
    assert.equal(valid, !reason, name);
  }
});

vectorTest("evidence.json", async ({ Header, Evidence, Consistency }) => {
  const signed = decodeAll(fromHex(Header.Encoded), readSignedHeader);
  const set = decodeAll(fromHex(Header.Set), readValidatorSet);
  assert.equal(toHex(signed.header.hash), Header.Hash);
  assert.equal(toHex(signed.votes[0].message), Header.SignBytes);
  assert.equal(toHex(set.hash), Header.SetHash);
  await verifyCommit(signed, set);

  const root = {
    hash: fromHex(Consistency.Root.slice(8)),
    chainId: "weir-test",
    initialHeight: 1,
    set,
  };
  // The plans of the files, which this verifier does not evaluate.
  const all = () => true;
  const plans = [
    all,
    all,
    all,
    (r) => r.offset >= 4n && r.offset <= 6n && !r.late && !r.rejected,
    (r) => r.rejected,
    all,
  ];
  assert.equal(Evidence.length, plans.length);
  for (const [i, { File, Rows }] of Evidence.entries()) {
    const relations = [{ 3: "events", 4: "events_rejected" }[i] ?? "totals"];
    const { ranges, logs } = await verifyInputsFrom(fromHex(File), root, { relations });
    const rows = [...ranges, ...logs].flatMap((part) => part.rows.filter(plans[i]));
    const repeated = rows.flatMap(({ values, weight = 1n }) => Array(Number(weight)).fill(values));
    const datum = ({ Kind, I, S }) => (Kind === 0 ? null : Kind === 8 ? S : BigInt(I));
    const width = logs.length > 0 ? 3 : 2;
    const expected = JSON.parse(Rows).map((row) => String(row.slice(0, width).map(datum)));
    const actual = repeated.map((row) => String(row.slice(0, width).map((v) => v?.micros ?? v)));
    assert.deepEqual(actual.sort(), expected.sort());
  }

  const lineage = Uint8Array.of(...fromHex(Evidence[0].File).subarray(0, 8), 128, 4);
  const refused = verifyInputsFrom(lineage, root, { relations: ["totals"] });
  await assert.rejects(refused, /proves a lineage.*weir verify/);

  const { stream, logs } = await verifyConsistencyFrom(fromHex(Consistency.File), root);
  assert.deepEqual(stream.status.completeFrom, [4n]);
  for (const { height, nextOffset, size, hash } of logs) {
    const claim = `Height ${height}, .*: ${nextOffset} rows in ${size} batches, tree hash ${toHex(hash)}`;
    assert.match(Consistency.Claim, new RegExp(claim));
  }
});

vectorTest("attestation.json", async ({ genesis, file, renewed, renewed_trust, verdict }) => {
  const { time_zone: timeZone, ...attested } = verdict.attested;
  for (const [hex, trust] of [
    [file, genesis],
    [renewed, renewed_trust],
  ]) {
    const proven = await verifyProof(fromHex(hex), { trust });
    assert.deepEqual(
      [proven.sql, proven.height, proven.columns, proven.objects, proven.rules, proven.attested],
      [
        verdict.sql,
        verdict.answer.height,
        verdict.answer.columns,
        verdict.objects,
        verdict.rules,
        { ...attested, timeZone },
      ],
    );
    const since = Timestamp.fromDate(new Date("2026-01-01T00:00:00Z"));
    assert.deepEqual(proven.rows, [{ customer: "weir/ann", kwh: 5n, since, note: null }]);
    assert.deepEqual(proven.warnings, ["view public.bills omits 1 failed rows"]);
  }
  const altered = fromHex(renewed);
  altered[altered.length - 1] ^= 1; // in the path to the old header
  await assert.rejects(verifyProof(altered, { trust: renewed_trust }), { sqlstate: "XX001" });
});

test("every vector file is checked, or does not concern a client", () => {
  assert.deepEqual(
    [...checked, ...Object.keys(elsewhere)].sort(),
    readdirSync(vectorDirectory).sort(),
  );
});

test("signatures that only ZIP-215 allows are accepted", async () => {
  // Points of small order, some in non-canonical encodings. With S = 0, each pair is valid.
  const points = [
    `01${"00".repeat(31)}`,
    `01${"00".repeat(30)}80`,
    `ec${"ff".repeat(30)}7f`,
    `ee${"ff".repeat(31)}`,
  ];
  for (const key of points) {
    for (const r of points) {
      assert.ok(await verifySignature(fromHex(key), toUtf8("Zcash"), fromHex(r + "00".repeat(32))));
    }
  }
});

test("the minified verifier has at most 100 KB compressed", async (t) => {
  const entry = new URL("../dist/verify/index.js", import.meta.url).pathname;
  const options = { bundle: true, minify: true, write: false, format: "esm", platform: "browser" };
  const [{ contents }] = (await build({ entryPoints: [entry], ...options })).outputFiles;
  const { length } = gzipSync(contents);
  t.diagnostic(`${contents.length} bytes, ${length} with gzip`);
  assert.ok(length <= 100_000, `${length} bytes`);
});

test("a file cannot show the errors of a successor or of a suspended view", () => {
  const check = (id, state) => () => {
    const errors = { definition: { id, kind: "view errors", parent: 7 }, status: {} };
    const below = state ? [{ definition: { id: 7 }, status: { state } }] : [];
    checkCurrent([errors], below, { appVersion: 3n });
  };
  check(8, "live")();
  assert.throws(check(2 ** 31 + 8, "live"), /replacement/);
  assert.throws(check(8, "suspended"), /not proven live/);
  assert.throws(check(8), /not proven live/);
});

test("a file cannot add a view on which its query does not depend", () => {
  const view = (id, ...inputs) => ({ definition: { id, kind: "materialized view", inputs } });
  checkBelow([view(3, 2)], [view(1), view(2, 1)]);
  assert.throws(() => checkBelow([view(3, 2)], [view(1), view(2)]), /does not depend/);
  assert.throws(() => checkBelow([view(3, 2), view(2)], [view(2)]), /does not depend/);
});

test("a log cannot gain rows without gaining leaves", () => {
  const logs = [1n, 2n].map((nextOffset) => ({ size: 1, nextOffset, hash: new Uint8Array(32) }));
  const proof = new Writer();
  for (const { size, nextOffset, hash } of logs) proof.i64(size).i64(nextOffset).raw(hash);
  assert.throws(() => verifyConsistency(proof.u8(0).finish(), ...logs.map(logRoot)), /outside/);
});
