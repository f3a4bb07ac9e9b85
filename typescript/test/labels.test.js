import assert from "node:assert/strict";
import { test } from "node:test";

import { WeirError } from "../dist/index.js";
import { rejects, TestNode } from "./support/node.js";

test("a verified feed never has both names of a renamed label", async (t) => {
  const node = await TestNode.start();
  t.after(() => node.remove());
  const db = await node.connect({ trust: node.trust });
  await db.execute("CREATE TYPE mood AS ENUM ('old')");
  await db.execute("CREATE STREAM moods (m mood); CREATE TABLE felt (m mood)");
  const { height: after } = await db.execute("INSERT INTO felt VALUES ('old')");
  const { height: upTo } = await db.execute("ALTER TYPE mood RENAME VALUE 'old' TO 'new'");
  const follow = async (relation) => {
    const seen = [];
    for await (const { changes } of db.subscribe(relation, { after, upTo }))
      seen.push(...changes.map(({ diff, row }) => `${diff} ${row.m}`));
    return seen;
  };
  await rejects(follow("moods"), WeirError, "55000", /label/);
  assert.deepEqual(await follow("felt"), ["-1 old", "1 new"]);
});
