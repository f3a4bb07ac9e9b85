import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { after, before, describe, test } from "node:test";

import { connect, VerificationError, verifyCall, verifyProof, WeirError } from "../dist/index.js";
import { Verifier } from "../dist/verify/index.js";
import { collect, rejects, TestNode } from "./support/node.js";

describe("private databases", () => {
  let node, db, trust;

  before(async () => {
    node = await TestNode.start();
    trust = node.trust;
    node.weir("sql", "--key", "weir", "-c", "CREATE DATABASE ab");
    node.weir(
      ...["sql", "--database", "ab", "--key", "weir", "-c"],
      `CREATE TABLE t (k int PRIMARY KEY);
      CREATE TABLE secret (k int PRIMARY KEY);
      REVOKE SELECT ON secret FROM PUBLIC;
      CREATE PROCEDURE add(n int) LANGUAGE sql AS 'INSERT INTO t VALUES (n)'`,
    );
    db = await connect(node.url, { database: "ab", trust, key: node.key, role: "weir" });
  });
  after(() => node?.remove());

  const refused = (promise) =>
    assert.rejects(promise, (e) => e instanceof VerificationError && /database/.test(e.message));

  test("a connection writes, calls and follows in its database alone", async () => {
    await db.write("t", [{ k: 1 }]);
    const { proof, height } = await db.call("add", [2], { proof: true });
    assert.deepEqual((await db.range("t")).rows, [{ k: 1 }, { k: 2 }]);
    const feed = await collect(db.subscribe("t", { after: height - 1, upTo: height }));
    assert.deepEqual(feed.at(-1).changes, [{ diff: 1, row: { k: 2 } }]);
    assert.ok((await verifyCall(proof, { trust, database: "ab" })).applied);
    await refused(verifyCall(proof, { trust }));
    await assert.rejects((await connect(node.url)).query("TABLE t"), { sqlstate: "42P01" });
  });

  test("an attested answer is accepted only by its database's name", async () => {
    const token = node.weir("token", "create", "--role", "weir");
    const owner = await connect(`${node.url}/db/ab`, { trust, token });
    const file = await owner.prove("TABLE secret");
    assert.ok((await verifyProof(file, { trust, database: "ab" })).attested);
    await refused(verifyProof(file, { trust }));
    await refused(verifyProof(file, { trust, database: "cd" }));
    const forged = Buffer.from(file);
    forged.write("cd", forged.indexOf("\0\0\0\x01\x02ab") + 5);
    await refused(verifyProof(forged, { trust, database: "cd" }));
  });

  test("the Go verifier gets the name", async () => {
    assert.equal((await db.query("SELECT k FROM t WHERE k = 0")).verified, true);
  });

  test("a node that relays a member's proof sees nothing of the user's", async (t) => {
    const seen = [];
    const relay = createServer(async (request, response) => {
      seen.push(request.url.split("?")[0] + (request.headers.authorization ?? ""));
      const path = request.url.replace(/address=.*/, `address=${new URL(node.url).host}`);
      const answer = await fetch(node.url + path);
      response.writeHead(answer.status).end(Buffer.from(await answer.arrayBuffer()));
    });
    await once(relay.listen(0, "127.0.0.1"), "listening");
    t.after(() => relay.close().closeAllConnections());
    const url = `http://127.0.0.1:${relay.address().port}/db/ab`;
    await refused(connect(url, { trust, token: "weir_secret" }));
    await refused(new Verifier({ url, trust }).range("t"));
    assert.deepEqual(new Set(seen), new Set(["/db/ab/v1/membership", "/v1/way"]));
  });

  test("an old certificate proves no membership", async () => {
    const now = () => Date.now() + 120_000;
    const late = new Verifier({ url: node.url, database: "ab", trust, now });
    await assert.rejects(late.admit(), /too old/);
  });

  test("a feed does not resume in a later database of the same name", async () => {
    const create = () => {
      node.weir("sql", "--key", "weir", "-c", "CREATE DATABASE again");
      node.weir("sql", "-d", "again", "--key", "weir", "-c", "CREATE TABLE t (k int PRIMARY KEY)");
    };
    create();
    const first = await connect(node.url, { database: "again" });
    const feed = first.subscribe("t");
    await feed.next();
    await feed.return();
    node.weir("sql", "--key", "weir", "-c", "DROP DATABASE again");
    create();
    await rejects(first.subscribe("t").next(), WeirError, "55000");
  });

  test("a database belongs to the successors of its network, and to no other", async () => {
    const owner = await connect(`${node.url}/db/ab`, {
      token: node.weir("token", "create", "--role", "weir"),
    });
    const file = await owner.prove("TABLE secret");
    // These files have the validators of the real one, so they verify the same headers.
    const real = Buffer.from(trust);
    const later = (genesis) =>
      Buffer.from(
        JSON.stringify({
          ...JSON.parse(real),
          app_state: { predecessor: genesis && { genesis: genesis.toString("base64") } },
        }),
      );
    assert.ok((await verifyProof(file, { trust: later(later(real)), database: "ab" })).attested);
    await refused(verifyProof(file, { trust: later(later()), database: "ab" }));
  });

  test("a missing or second name is refused", async () => {
    await rejects(connect(node.url, { database: undefined }), WeirError, "22023");
    await rejects(connect(`${node.url}/db/ab`, { database: "cd" }), WeirError, "22023");
  });
});
