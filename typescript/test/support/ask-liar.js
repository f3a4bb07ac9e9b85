// Answers the questions of testnet/liar on standard input, with verification.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { createInterface } from "node:readline";

import * as weir from "../../dist/index.js";
import { verifyInputs } from "../../dist/verify/index.js";

/**
 * Checks that the native verifier returns no erased row.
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
  const { logs } = await verifyInputs(file, trust, { relations: ["clicks"] }).catch((error) => {
    assert.match(error.message, /may have expired or been erased/);
    return {};
  });
  if (!logs) return;
  const urls = logs.flatMap(({ rows }) => rows.map(({ values }) => values[0]));
  assert.deepEqual(urls, ["/bob"], sql);
}

/**
 * Calls a procedure. Without a trust root for the connection, the program verifies the file.
 * @param {weir.Connection} connection
 * @param {string} procedure
 * @param {Uint8Array} trust
 */
async function call(connection, procedure, trust) {
  const outcome = await connection.call(procedure, [null], { proof: true }).catch((error) => {
    if (error.outcome) return error.outcome;
    throw error;
  });
  const proven = outcome.verified ? outcome : await weir.verifyCall(outcome.proof, { trust });
  return proven.applied ? proven.values.n : proven.sqlstate;
}

/**
 * @param {{kind: string, url: string, genesis: string, subject: string, from: number, to: number,
 *   rules: string, approved_by: string, key: string, customer: string, token: string,
 *   attested: boolean}} question
 * @returns {Promise<unknown>}
 */
async function answer(question) {
  const { kind, url, genesis, subject, from, to, rules, approved_by, key, customer } = question;
  const trust = await readFile(genesis);
  if (subject.includes("FROM clicks")) await checkInputs(url, trust, subject);
  const connection = await weir.connect(url, {
    ...(!process.argv.includes("--untrusted") && { trust }),
    ...(key && { key: weir.Key.parse(await readFile(key)), role: "weir" }),
    ...(kind === "subject" && { token: await readFile(question.token, "utf8") }),
  });
  try {
    if (kind === "call") return await call(connection, subject, trust);
    let sum = 0;
    if (kind === "rows" || kind === "group") {
      const range = kind === "group" ? { prefix: [customer] } : {};
      for (const { n } of (await connection.range(subject, range)).rows) sum += Number(n);
      return sum;
    }
    if (kind === "feed") {
      for await (const { changes } of connection.subscribe(subject, { after: from, upTo: to }))
        for (const { diff, row } of changes) sum += diff * Number(row.n);
      return sum;
    }
    const demand = { agreed: { rules }, approved: { approvedBy: approved_by } }[kind];
    const { rows } =
      question.attested && kind !== "self-contained"
        ? await weir.verifyProof(await connection.prove(subject, [], demand), { trust })
        : await connection.query(subject, [], demand);
    return Object.values(rows[0])[0];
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
