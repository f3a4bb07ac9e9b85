// Reads all rows of a relation for the Wall page, with or without a proof. A verified reading contains only rows
// that the verifier has returned for exactly the query that this page wrote.
import * as node from "./node.js";
import { rolesOf, seconds } from "./series.js";
import { qualified, quoted } from "./sql.js";
import { count, isTime, nameOf } from "./text.js";
import { hashOf } from "./trust.js";
import { mismatch, verify } from "./verifier.js";

export const WALL_ROWS = 50_000; // maximum rows in a reading
const TIMEOUT = 60_000; // milliseconds

/**
 * @typedef {object} Reading
 * @property {{columns: import("./series.js").Column[], rows: import("./series.js").Row[], height: number}} answer
 * @property {string} since the condition that selects the latest day, in words, or "" if it has all rows
 * @property {number} errors the number of rows that the view omits because they raised errors
 * @property {object} [proof] the verdict of the verifier; absent if the reading is not verified
 */
/**
 * @typedef {{genesis: Uint8Array, hash?: string, demand: import("./rules.js").Demand}} Root a genesis file, the hash that
 * it must have, and what is required of the rules
 */

/** A proof that the verifier has refused. */
export class Unproven extends Error {
  /** @param {{kind: string, message: string}} refusal */
  constructor({ kind, message }) {
    super(message);
    this.kind = kind;
  }
}

/**
 * Returns the query for a relation. Of a large relation with a time column, it selects only the latest day.
 * @param {object} relation
 * @param {AbortSignal} signal
 * @returns {Promise<{sql: string, since: string}>}
 */
async function queryOf(relation, signal) {
  const { columns, key } = relation, from = qualified(relation), leading = columns[key[0]];
  const time = isTime(leading?.type ?? "") ? leading : columns[rolesOf(columns).time]; // a key range has a short proof
  let since = "";
  if (time && relation.rows > WALL_ROWS) {
    const { rows: [[last]] } = await node.query(`SELECT max(${quoted(time.name)}) FROM ${from}`, signal);
    if (Number.isFinite(seconds(last))) since = last.slice(0, 10);
  }
  const where = since && ` WHERE ${quoted(time.name)} >= '${since}'`;
  return { sql: `SELECT * FROM ${from}${where} LIMIT ${WALL_ROWS + 1}`, since: since && `${time.name} since ${since}` };
}

/**
 * @param {string} sql
 * @param {Root} root
 * @param {AbortSignal} signal
 * @returns {Promise<object>} the verdict
 */
async function proven(sql, root, signal) {
  const path = ["public"], proof = await verify(await node.prove(sql, path, signal), root.genesis, root.demand);
  if (proof.refused) throw new Unproven(proof.refused);
  // The header of a private database has a genesis hash of its own.
  const hash = proof.database ? await hashOf(new TextDecoder("utf-8", { ignoreBOM: true }).decode(root.genesis)) : proof.header.genesis;
  if (root.hash && hash !== root.hash) {
    throw new Unproven({ kind: "chain", message: "Its genesis file does not have the hash in this page’s address." });
  }
  const refusal = mismatch(proof, { sql, path, stale: node.allowsStale() }); // the wall compares the height itself
  if (refusal) throw new Unproven(refusal);
  return proof;
}

/**
 * @param {object} relation
 * @param {Root | null} root null for an unverified reading
 * @returns {Promise<Reading>}
 */
export async function read(relation, root) {
  const signal = AbortSignal.timeout(TIMEOUT), { sql, since } = await queryOf(relation, signal);
  const proof = root ? await proven(sql, root, signal) : undefined;
  // Of a verified reading, only the roles are the node's word. The wall names each operation that it applies.
  const unverified = await node.query(proof ? `SELECT * FROM ${qualified(relation)} LIMIT 0` : sql, signal);
  const answer = proof ? node.withRolesOf(unverified, proof.answer) : unverified;
  if (answer.rows.length > WALL_ROWS) {
    throw new node.Refusal(`${nameOf(relation)} has more than ${count(WALL_ROWS)} rows${since && ` with ${since}`}, the limit of the wall.`,
      { hint: "Choose a view with fewer groups." });
  }
  return { answer, since, proof, errors: (proof ?? relation).errors ?? 0 };
}
