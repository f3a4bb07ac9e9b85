import assert from "node:assert/strict";
import { createHash } from "node:crypto";

import { formatValue, typeName, Verifier } from "../../dist/verify/index.js";

/** Gives a TestNode's SQL, as something to compare a Verifier with. */
export class Reference {
  constructor(node) {
    this.node = node;
  }

  verifier(options) {
    return new Verifier({ url: this.node.url, trust: this.node.trust, ...options });
  }

  /** Runs statements, and returns a height that includes them. */
  async execute(sql) {
    this.node.weir("sql", "--node", this.node.url, "-c", sql);
    return (await this.query("SELECT 1")).height;
  }

  async post(path, sql) {
    const headers = { "Content-Type": "application/json" };
    const init = { method: "POST", headers, body: JSON.stringify({ sql }) };
    // A connection may have timed out while execute was blocking this process.
    const send = () => fetch(this.node.url + path, init);
    const response = await send().catch(send);
    assert.ok(response.ok, response.ok || `${sql}: ${await response.text()}`);
    return response;
  }

  async query(sql) {
    return (await this.post("/v1/query", sql)).json();
  }

  async prove(sql) {
    return new Uint8Array(await (await this.post("/v1/prove", sql)).arrayBuffer());
  }

  /** Asserts that a verified result has the columns and rows of a query. */
  async assertSame({ relation, rows }, sql) {
    const expected = await this.query(sql);
    const columns = relation.columns.map(({ name, type }) => ({ name, type: typeName(type) }));
    assert.deepEqual(
      columns,
      expected.columns.map(({ name, type }) => ({ name, type })),
      sql,
    );
    // The HTTP API sends a char(n) without its padding.
    const width = columns.map(({ type }) => Number(/^character\((\d+)/.exec(type)?.[1] ?? 0));
    const padded = (row) => row.map((text, i) => text?.padEnd(width[i]) ?? null);
    assert.deepEqual(texts(relation, rows), (expected.rows ?? []).map(padded), sql);
  }
}

export function texts({ columns }, rows) {
  return rows.map((row) => columns.map(({ name, type }) => formatValue(type, row[name])));
}

/** Returns a function that gives repeatable pseudo-random integers below its argument. */
export function seeded(seed) {
  let count = 0;
  return (n) => createHash("sha256").update(`${seed} ${count++}`).digest().readUInt32BE() % n;
}

/** Returns bytes that differ at or from an offset. */
export function mutate(bytes, at, random) {
  const list = [...bytes];
  const mutations = [
    () => (list[at] ^= 1 << random(8)),
    () => (list[at] ^= 1 << random(2)),
    () => (list[at] = list[at] === 0xff ? 0 : 0xff),
    () => list.splice(at, 1 + random(33)),
    () => list.splice(at, 0, random(7)),
  ];
  mutations[random(8) % mutations.length]();
  return Uint8Array.from(list);
}
