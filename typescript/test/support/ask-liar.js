// Answers the questions of testnet/liar on standard input, with verification.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { createInterface } from "node:readline";

import * as weir from "../../dist/index.js";
import { verifyInputs } from "../../dist/verify/index.js";

/**
 * Checks that the native verifier returns no row that a file shows to be erased.
 * @param {string} url
 * @param {Uint8Array} trust
 * @param {string} sql
 */
async function checkInputs(url, trust, sql) {
  const response = await fetch(`${url}/v1/prove`, {
    method: "POST",
    body: JSON.stringify({ sql }),
  });
  if (!response.ok) return;
  const file = new Uint8Array(await response.arrayBuffer());
  const provesErasures = file[8] & file[9] & 128;
  const { logs } = await verifyInputs(file, trust);
  const urls = logs.flatMap(({ rows }) => rows.map(({ values }) => values[0]));
  const expected = { 0: provesErasures ? [] : ["/ada"], 1: ["/bob"], 2: [] }[sql.at(-1)];
  assert.deepEqual(urls, expected, sql);
}

/**
 * @param {{kind: string, url: string, genesis: string, subject: string}} question
 * @returns {Promise<unknown>}
 */
async function answer({ url, genesis, subject }) {
  const trust = await readFile(genesis);
  if (subject.includes("FROM clicks")) await checkInputs(url, trust, subject);
  const connection = await weir.connect(url, { trust });
  try {
    return Object.values((await connection.query(subject)).rows[0])[0];
  } finally {
    connection.close();
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  const reply = await answer(JSON.parse(line)).then(
    (value) => ({ answer: String(value) }),
    (error) => {
      if (!(error instanceof weir.WeirError)) throw error;
      return { error: error.message };
    },
  );
  console.log(JSON.stringify(reply));
}
