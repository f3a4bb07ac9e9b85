// A proxy in front of a real node loses connections, stalls and lies.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";

import * as weir from "../../dist/index.js";
import { collect, holdsNumbers, numbers, rejects, TestNode } from "../support/node.js";
import { startProxy } from "../support/proxy.js";

const { ConnectionError, OutcomeUnknownError, VerificationError } = weir;

describe("faults", { concurrency: true }, () => {
  const env = {};
  before(async () => {
    env.node = await TestNode.start();
    env.direct = await env.node.connect();
    env.proxied = async (t, options) => {
      const { url, routes } = await startProxy(t, env.node.url);
      return { routes, url, db: await env.node.connect({ url, ...options }) };
    };
  });
  after(() => env.node.remove());
  testLostConnections(env);
  testStalls(env);
  testFalseReceipts(env);
  testFalseAnswers(env);
  testCrash();
});

/** Loses every third request, and the response to every third. */
async function flaky({ forward, response, nth }) {
  if (nth % 3 === 1) return response.destroy();
  const answer = await forward();
  return nth % 3 === 2 ? response.destroy() : answer;
}

function testLostConnections(env) {
  test("lost requests and responses neither lose nor double anything", async (t) => {
    const { db, routes } = await env.proxied(t);
    routes["/v1/tx"] = flaky;
    await db.execute("CREATE STREAM flaky (n int)");
    await db.write("flaky", numbers(1, 40), { batchRows: 10 });
    await holdsNumbers(db, "flaky", 40);
    await db.execute("CREATE TABLE flaky_table (n int)");
    await db.execute("INSERT INTO flaky_table VALUES (1)");
    assert.deepEqual((await db.query("TABLE flaky_table")).rows, [{ n: 1 }]);
  });

  test("after an unknown outcome, a writer of the same name resumes", async (t) => {
    const { db, routes } = await env.proxied(t, { retryFor: 0 });
    await env.direct.execute("CREATE STREAM cut (n int)");
    routes["/v1/tx"] = async ({ forward, response, nth }) => {
      const answer = await forward();
      return nth < 3 ? answer : response.destroy();
    };
    const options = { name: "job", resume: true, inFlight: 1 };
    await rejects(
      db.write("cut", numbers(1, 50), { ...options, batchRows: 10 }),
      OutcomeUnknownError,
      "08007",
    );
    assert.equal((await env.direct.write("cut", numbers(1, 50), options)).rows, 20);
    await rejects(db.execute("CREATE TABLE cut_table (n int)"), OutcomeUnknownError, "08007");
    await holdsNumbers(db, "cut", 50);
  });

  test("a changefeed that breaks within a block yields each change once", async (t) => {
    const { db, routes } = await env.proxied(t);
    const { height: after } = await db.execute("CREATE STREAM broken (n int)");
    const { height: upTo } = await db.write("broken", numbers(1, 30), {
      batchRows: 10,
      inFlight: 1,
    });
    routes["/v1/changes"] = async ({ forward, response, nth }) => {
      const all = await forward();
      if (nth > 3) return all;
      response.write(all.subarray(0, all.length * 0.6), () => response.destroy());
    };
    const blocks = await collect(db.subscribe("broken", { after, upTo }));
    assert.deepEqual(
      blocks.flatMap((block) => block.changes.map((change) => change.row)),
      numbers(1, 30),
    );
  });
}

function testStalls(env) {
  test("a new connection waits for the header that signs the last statement", async (t) => {
    const { url, routes } = await startProxy(t, env.node.url);
    await env.direct.execute("CREATE TABLE lagging (n int PRIMARY KEY)");
    const { height } = await env.direct.execute("INSERT INTO lagging VALUES (1)");
    routes["/v1/way"] = ({ url, forward }) => {
      if (Number(url.searchParams.get("trust")) < height) url.searchParams.set("height", height);
      return forward();
    };
    const db = await env.node.connect({ url, trust: env.node.trust });
    assert.deepEqual(await db.get("lagging", [1]), { n: 1 });
  });

  test("a stalled node raises an error", async (t) => {
    const { url, routes } = await env.proxied(t);
    // Only stalled requests may time out, however slow the machine is.
    const status = await (await fetch(`${url}/v1/status`)).text();
    const answer = (target, init) =>
      target.pathname === "/v1/status"
        ? Promise.resolve(new Response(status))
        : fetch(target, init);
    const db = await env.node.connect({ url, fetch: answer, timeout: 100, retryFor: 100 });
    routes["/v1/tx"] = () => undefined;
    routes["/v1/query"] = routes["/v1/changes"] = ({ response }) => void response.write("{");
    await rejects(db.query("SELECT 1"), ConnectionError, "08006");
    await rejects(collect(db.subscribe("any")), ConnectionError, "08006");
    await rejects(db.execute("CREATE TABLE never (n int)"), OutcomeUnknownError, "08007");
  });

  test("a writer waits while the node does not acknowledge", async (t) => {
    const { db, routes } = await env.proxied(t);
    await db.execute("CREATE STREAM slow (n int)");
    const writer = await db.writer("slow", { batchRows: 5, inFlight: 2 });
    let release,
      taken = 0;
    const released = new Promise((resolve) => (release = resolve));
    const full = new Promise((resolve) => {
      routes["/v1/tx"] = ({ forward, nth }) => (
        nth === 2 && resolve(),
        released.then(() => forward())
      );
    });
    const producing = (async () => {
      for (const row of numbers(1, 40)) await writer.write(row).then(() => taken++);
    })();
    await full;
    assert.equal(taken, 14); // two batches in flight, and the row that fills the third waits
    release();
    await producing;
    await writer.close();
    await holdsNumbers(db, "slow", 40);
  });

  test("responses that are not the API's are typed errors", async (t) => {
    const limit = 1 << 16;
    const { db, routes } = await env.proxied(t, { maxResponseBytes: limit });
    const columns = [{ name: "n", type: "integer" }];
    for (const answer of [
      Buffer.from("<html>"),
      {},
      { columns, rows: [["x"]], height: 1 },
      { columns, rows: [[]], height: 1 },
    ]) {
      routes["/v1/query"] = () => answer;
      await rejects(db.query("SELECT 1"), ConnectionError, "08P01");
    }
    const padded = (size) =>
      Buffer.from(JSON.stringify({ columns, rows: [], height: 1 }).padEnd(size));
    routes["/v1/query"] = () => padded(limit);
    assert.deepEqual((await db.query("SELECT 1")).rows, []);
    routes["/v1/query"] = () => padded(limit + 1);
    await rejects(db.query("SELECT 1"), weir.WeirError, "54000", /65536/);
  });
}

function testFalseReceipts(env) {
  test("a receipt for a write that was dropped is refused", async (t) => {
    const { db, routes } = await env.proxied(t, { trust: env.node.trust });
    const { height } = await db.execute("CREATE STREAM dropped (n int)");
    routes["/v1/tx"] = () => ({ code: 0, height });
    await rejects(db.write("dropped", { n: 1 }), VerificationError, "XX001");
    await rejects(db.execute("DROP STREAM dropped"), VerificationError, "XX001");
  });

  test("a false rejection does not get a statement applied twice", async (t) => {
    const { db, routes } = await env.proxied(t, { trust: env.node.trust });
    await db.execute("CREATE TABLE once (n int)");
    routes["/v1/tx"] = async ({ forward, response, nth }) => {
      const answer = await forward();
      if (nth > 1) return answer;
      response.statusCode = 422;
      return { code: 44, sqlstate: "54000", message: "more work" };
    };
    assert.ok((await db.execute("INSERT INTO once VALUES (1)")).verified);
    assert.deepEqual((await db.query("TABLE once")).rows, [{ n: 1 }]);
  });
}

function testFalseAnswers(env) {
  const replace = (bytes) =>
    Buffer.from(bytes.toString("latin1").replaceAll("honest", "forged"), "latin1");

  test("altered rows are refused", async (t) => {
    const { db, routes } = await env.proxied(t, { trust: env.node.trust });
    const { height: after } = await db.execute("CREATE TABLE facts (n int PRIMARY KEY, s text)");
    await db.write("facts", { n: 1, s: "honest" });
    for (const path of ["ranges", "prove", "query", "changes"]) {
      routes[`/v1/${path}`] = async ({ forward }) => replace(await forward());
    }
    await rejects(db.get("facts", 1), VerificationError, "XX001");
    await rejects(db.range("facts"), VerificationError, "XX001");
    await rejects(db.query("SELECT s FROM facts"), VerificationError, "XX001");
    await rejects(db.subscribe("facts").next(), VerificationError, "XX001");
    await rejects(db.subscribe("facts", { after }).next(), VerificationError, "XX001");
  });

  test("a valid proof of another query, or of the time before a write, is refused", async (t) => {
    const { db, routes } = await env.proxied(t, { trust: env.node.trust });
    await db.execute("CREATE TABLE replayed (n int PRIMARY KEY)");
    const old = await db.prove("SELECT n FROM replayed", [], { selfContained: true });
    routes["/v1/prove"] = () => old;
    await rejects(
      db.query("SELECT n + 1 FROM replayed"),
      VerificationError,
      "XX001",
      /another query/,
    );
    await db.write("replayed", { n: 1 });
    await rejects(db.query("SELECT n FROM replayed"), VerificationError, "XX001", /height/);
    delete routes["/v1/prove"];
    const elsewhere = await env.node.connect({
      fetch: (url, init) => fetch(String(url).replace(/search_path=[^&]*/, ""), init),
      trust: env.node.trust,
      searchPath: ["other", "public"],
    });
    await rejects(
      elsewhere.query("SELECT n FROM replayed"),
      VerificationError,
      "XX001",
      /search path/,
    );
    const merged = `search_path=${encodeURIComponent('"a, b",public')}`;
    const withComma = await env.node.connect({
      fetch: (url, init) => fetch(String(url).replace(/search_path=[^&]*/, merged), init),
      trust: env.node.trust,
      searchPath: ["a", "b", "public"],
    });
    await rejects(withComma.query("SELECT n FROM replayed"), VerificationError, "XX001", /path/);
  });

  test("mutated proof files are refused as weir verify refuses them", async () => {
    const { node, direct } = env;
    await direct.execute("CREATE TABLE mutated (n int PRIMARY KEY)");
    await direct.write("mutated", numbers(1, 3));
    const file = await direct.prove("SELECT sum(n) FROM mutated", [], { selfContained: true });
    const mutants = [file.subarray(0, -1), Uint8Array.of(...file, 0), new Uint8Array()];
    for (let i = 0; i < 60; i++) {
      const at = Math.floor((i * file.length) / 60);
      mutants.push(file.with(at, file[at] ^ (1 << (i % 8))));
    }
    const path = join(node.home, "mutant.weir");
    const trust = join(node.home, "config/genesis.json");
    const verifyInGo = (bytes) => (
      writeFileSync(path, bytes),
      node.weir("verify", path, "--trust", trust)
    );
    verifyInGo(file);
    await weir.verifyProof(file, { trust: node.trust });
    for (const [i, mutant] of mutants.entries()) {
      await rejects(weir.verifyProof(mutant, { trust: node.trust }), VerificationError, "XX001");
      if (i % 10 === 0) assert.throws(() => verifyInGo(mutant), { status: 1 });
    }
  });
}

function testCrash() {
  test("a writer and changefeeds continue across a crash of the node", async (t) => {
    const node = await TestNode.start();
    t.after(() => node.remove());
    const clients = [await node.connect(), await node.connect({ trust: node.trust })];
    const { height: after } = await clients[0].execute("CREATE STREAM crashed (n int)");
    const seen = clients.map(async (db) => {
      const rows = [];
      for await (const { changes } of db.subscribe("crashed", { after })) {
        if (rows.push(...changes.map((change) => change.row)) >= 100) return rows;
      }
    });
    const writer = await clients[1].writer("crashed", { batchRows: 10 });
    await writer.write(numbers(1, 20));
    await writer.flush();
    await writer.write(numbers(21, 70));
    await node.kill();
    await Promise.all([node.run(), writer.write(numbers(71, 100))]);
    await writer.close();
    await holdsNumbers(clients[0], "crashed", 100);
    assert.deepEqual(await Promise.all(seen), [numbers(1, 100), numbers(1, 100)]);
  });
}

test("names resolve as for the role, with and without a trust root", async () => {
  const node = await TestNode.start();
  try {
    const plain = await node.connect();
    await plain.execute("CREATE STREAM notes (n int)");
    await plain.execute("CREATE SCHEMA weir"); // that of the role's organisation
    await plain.execute("CREATE STREAM notes (n int)");
    const trusting = await node.connect({ trust: node.trust });
    await trusting.write("notes", { n: 1 });
    assert.deepEqual((await trusting.query("TABLE notes")).rows, [{ n: 1 }]);
    assert.deepEqual((await plain.query("TABLE weir.notes")).rows, [{ n: 1 }]);
    const inPublic = await node.connect({ searchPath: ["public"] });
    assert.deepEqual((await inPublic.query("TABLE notes")).rows, []);
  } finally {
    await node.remove();
  }
});
