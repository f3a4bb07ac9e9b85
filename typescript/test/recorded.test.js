// Networks of the versions that take no writes any more, from the homes that releases have left.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { after, before, describe, test } from "node:test";

import { DatabaseError, verifyProof } from "../dist/index.js";
import { verifyInputs } from "../dist/verify/index.js";
import { collect, recordedFile, rejects, TestNode } from "./support/node.js";
import { Reference, texts } from "./support/verifier.js";

/** For each version, relations with the order in which a range returns their rows. */
const RELATIONS = {
  1: { meters: "meter", bills: "city, meter", readings: "weir_offset" },
  2: {
    meters: "meter",
    bills: "city, meter",
    readings: "weir_offset",
    readings_on_time: "weir_offset",
    cities: "id",
    "grid.notes": "at",
  },
  3: {
    meters: "meter",
    bills: "city, meter",
    readings: "weir_offset",
    charges: "weir_offset",
    letters: "id",
    predicted: "day",
  },
};

for (const protocol of [1, 2, 3]) {
  describe(`a recorded network of protocol version ${protocol}`, () => {
    const env = {};
    before(async () => {
      env.node = await TestNode.startRecorded(protocol);
      env.sql = new Reference(env.node);
      // The genesis file gets older with every day.
      env.verifier = env.sql.verifier({ trustPeriodMs: Infinity, maxAgeMs: Infinity });
      env.plain = await env.node.connect();
      const { trust } = env.node;
      env.trusting = await env.node.connect({ trust, trustPeriod: Infinity, maxAge: Infinity });
    });
    after(() => env.node?.remove());
    testReads(env, protocol);
    testProofs(env, protocol);
    testWrites(env, protocol);
  });
}

function testReads(env, protocol) {
  test("has the same rows as in SQL", async () => {
    const { sql, verifier } = env;
    assert.equal((await verifier.network()).protocol, protocol);
    for (const [name, order] of Object.entries(RELATIONS[protocol])) {
      await sql.assertSame(await verifier.range(name), `SELECT * FROM ${name} ORDER BY ${order}`);
    }
    await sql.assertSame(
      await verifier.range("meters_history"),
      "SELECT * FROM meters_history ORDER BY meter, weir_valid_from",
    );
    await sql.assertSame(
      await verifier.range("readings", { gte: 250, lt: 290, metadata: true }),
      `SELECT *, weir_offset, weir_height, weir_time, weir_producer FROM readings
      WHERE weir_offset >= 250 AND weir_offset < 290 ORDER BY weir_offset`,
    );
    const [name, index, column] =
      protocol === 1 ? ["meters", "meters_city", "city"] : ["cities", "cities_name_key", "name"];
    await sql.assertSame(
      await verifier.range(name, { index, prefix: ["Bergen"] }),
      `SELECT * FROM ${name} WHERE ${column} = 'Bergen'`,
    );
    assert.equal(String((await verifier.get("meters", "m1")).row.price), "0.2500");
    assert.equal((await verifier.get("meters", "m4")).row, null);
    await assert.rejects(verifier.range("absent"), { sqlstate: "42P01" });
  });

  test("has changes that add up to its rows", async () => {
    const { verifier } = env;
    const [[after]] = (await env.sql.query("SELECT min(weir_height) FROM readings")).rows;
    for (const name of ["meters", "bills", "readings"]) {
      const { rows, height } = await verifier.range(name);
      const options = { after: Number(after), snapshot: true, until: height, coalesce: true };
      const parts = await collect(verifier.changes(name, options));
      const { relation } = parts[0]; // a feed keeps the columns that it began with
      const weights = new Map();
      const add = (row, weight) => {
        const text = String(texts(relation, [row]));
        weights.set(text, (weights.get(text) ?? 0n) + weight);
      };
      for (const { row, weight } of parts.flatMap(({ changes }) => changes)) add(row, weight);
      for (const row of rows) add(row, -1n);
      assert.deepEqual(new Set(weights.values()), new Set([0n]), name);
    }
  });
}

function testProofs(env, protocol) {
  test("proves queries", async () => {
    const query = "SELECT * FROM city_totals ORDER BY city";
    const { rows, verified } = await env.trusting.query(query);
    assert.deepEqual([rows, verified], [(await env.plain.query(query)).rows, true]);
    const file = await env.sql.prove("TABLE bills_errors");
    const { ranges } = await verifyInputs(file, env.node.trust, { relations: ["bills_errors"] });
    assert.deepEqual(ranges[0].rows, []);
  });

  test("is the trust root of the proof files that were recorded with it", async () => {
    const names = readdirSync(recordedFile(protocol, "")).filter((name) => name.endsWith(".weir"));
    assert.ok(names.length > 0);
    for (const name of names) {
      const file = readFileSync(recordedFile(protocol, name));
      assert.ok((await verifyProof(file, { trust: env.node.trust })).rows.length > 0, name);
    }
    const file = readFileSync(recordedFile(protocol, protocol === 1 ? "bills.weir" : "view.weir"));
    const { ranges } = await verifyInputs(file, env.node.trust, { relations: ["bills"] });
    const { rows } = await verifyProof(file, { trust: env.node.trust });
    assert.equal(ranges[0].rows.length, rows.length);
  });
}

function testWrites(env, protocol) {
  test("refuses rows and calls as its node does statements, before any row is read", async () => {
    const advice = /protocol version \d.*run weir upgrade/;
    const unread = { [Symbol.iterator]: () => assert.fail("a row was read") };
    for (const db of [env.plain, env.trusting]) {
      const statement = db.execute("DELETE FROM meters");
      await rejects(statement, DatabaseError, "25006", advice);
      const { sqlstate, message, hint } = await statement.catch((error) => error);
      const same = { sqlstate, message, hint };
      await assert.rejects(db.writer("meters"), same);
      await assert.rejects(db.write("readings", unread, { onInvalid: "divert" }), same);
      await assert.rejects(db.call("supports", [4]), same);
    }
  });

  test("takes the statements of an upgrade", async () => {
    const statement =
      protocol === 1
        ? "CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text)"
        : "CREATE SCHEMA IF NOT EXISTS public";
    assert.equal((await env.trusting.execute(statement)).verified, true);
  });

  if (protocol !== 3) return;
  test("takes rows after its upgrade, from a connection that precedes it", async () => {
    const { plain, trusting, verifier } = env;
    const { height } = await plain.execute("CREATE SCHEMA IF NOT EXISTS public");
    await plain.execute(`CALL propose('CALL upgrade(4, ${height + 20})')`);
    while ((await verifier.network()).protocol < 4) {
      await plain.execute("CREATE SCHEMA IF NOT EXISTS public");
    }
    await trusting.write("charges", { meter: "m3", kwh: "1e40" });
    assert.equal(String((await trusting.range("charges")).rows.at(-1).kwh), String(10n ** 40n));
  });
}
