import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, describe, test } from "node:test";

import { OutcomeUnknownError, VerificationError, verifyCall, WeirError } from "../dist/index.js";
import { rejects, TestNode } from "./support/node.js";
import { startProxy } from "./support/proxy.js";

const guide = readFileSync(new URL("../../docs/guides/clearing.md", import.meta.url), "utf8");
const block = (language) => new RegExp("```" + language + "\n(.*?)```", "s").exec(guide)[1];

describe("calls of procedures", () => {
  let node, db, trust;
  const count = async () => Number((await db.query("SELECT count(*) FROM calls")).rows[0].count);

  before(async () => {
    node = await TestNode.start();
    [db, trust] = [await node.connect(), node.trust];
    const rules = block("sql").replace(/GRANT EXECUTE .*/, ""); // the banks are no roles here
    await db.execute(`CREATE SCHEMA clearing; ${rules}`);
    await db.execute(`INSERT INTO clearing.accounts VALUES ('weir', 100), ('birch', 0);
      CREATE TABLE calls (n serial PRIMARY KEY);
      CREATE PROCEDURE echo(INOUT s text, OUT n int) LANGUAGE plpgsql AS $$ BEGIN
        INSERT INTO calls DEFAULT VALUES;
        SELECT count(*) INTO n FROM calls;
        RAISE NOTICE 'called';
        IF s = 'fail' THEN RAISE 'no' USING DETAIL = 'why', HINT = 'how'; END IF;
      END $$`);
  });
  after(() => node?.remove());

  test("the guide", async () => {
    const AsyncFunction = (async () => {}).constructor;
    const code = `${block("js")}; return [remaining, proven.values.remaining].map(String);`;
    const run = new AsyncFunction("db", "verifyCall", "genesis", code);
    assert.deepEqual(await run(db, verifyCall, trust), ["87.50", "87.50"]);
  });

  test("arguments stay data, with and without a trust root", async () => {
    const s = "'); DROP TABLE calls; -- \\ $1 é";
    for (const options of [{}, { trust }]) {
      const outcome = await (await node.connect(options)).call("echo(text, int)", [s, null]);
      assert.deepEqual(outcome.values, { s, n: await count() });
      assert.deepEqual(
        [outcome.verified, outcome.notices[0].message],
        ["trust" in options, "called"],
      );
    }
    await rejects(db.call("echo(); DROP TABLE calls"), WeirError, "42602");
  });

  test("a rejection has its fields and a proof, no byte of which can be changed", async () => {
    const error = await db.call("echo", ["fail", null], { proof: true }).catch((e) => e);
    assert.deepEqual([error.sqlstate, error.detail, error.hint], ["P0001", "why", "how"]);
    assert.match(error.context, /line 5/);
    const { proof, height } = error.outcome;
    const proven = await verifyCall(proof, { trust });
    assert.deepEqual(
      [proven.applied, proven.sqlstate, proven.height, proven.signer],
      [false, "P0001", height, node.key.publicKey],
    );
    for (let i = 0; i < proof.length; i += 3) {
      await assert.rejects(verifyCall(proof.with(i, proof[i] ^ 1), { trust }), WeirError);
    }
  });

  test("a request applies once, after lost responses and a killed node", async (t) => {
    const proxy = await startProxy(t, node.url);
    proxy.routes["/v1/call"] = async ({ forward, response, nth }) => {
      const answer = await forward();
      return nth % 2 === 0 ? answer : response.destroy();
    };
    const [flaky, n] = [await node.connect({ url: proxy.url, trust }), (await count()) + 1];
    const request = await flaky.prepareCall("echo", [null, null], { work: 1 });
    const first = await flaky.submitCall(request);
    await node.kill();
    await node.run();
    const again = await db.submitCall(request);
    assert.deepEqual([first.values.n, again.values.n, await count()], [n, n, n]);
    await rejects(db.submitCall(request.with(5, request[5] ^ 1)), WeirError, "22023");
  });

  test("a trust root detects another call's proof, and a false expiry", async (t) => {
    const proxy = await startProxy(t, node.url);
    const other = await db.prepareCall("echo", ["other", null]);
    const careful = await node.connect({ url: proxy.url, trust });
    proxy.routes["/v1/call"] = ({ forward }) => forward(other);
    await rejects(careful.call("echo", ["mine", null]), VerificationError, "XX001");
    proxy.routes["/v1/call"] = ({ response }) => {
      response.statusCode = 422;
      return { code: 11, sqlstate: "WE001", message: "expired" };
    };
    await rejects(careful.call("echo", ["mine", null]), OutcomeUnknownError, "08007");
  });
});
