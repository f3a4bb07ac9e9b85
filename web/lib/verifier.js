// Verifies proofs in the browser. The verifier of `weir verify` runs as WebAssembly in a Web Worker,
// which is loaded for the first proof. It receives only the proof file and the trust root, so no node
// can influence the result.
import { database } from "./node.js";

const WORKER = new URL("../verify/verify-worker.js", import.meta.url);

// Under `require-trusted-types-for 'script'`, a worker cannot be started from a plain string.
const address = globalThis.trustedTypes
  ? trustedTypes.createPolicy("weir-verifier", { createScriptURL: () => WORKER.href }).createScriptURL("")
  : WORKER.href;

let worker, asked = 0;
const waiting = new Map();

function start() {
  worker = new Worker(address);
  worker.onmessage = ({ data }) => {
    waiting.get(data.id)?.(data);
    waiting.delete(data.id);
  };
  worker.onerror = (e) => {
    e.preventDefault();
    for (const answer of waiting.values()) answer({ error: { kind: "broken", message: "The verifier could not be started." } });
    waiting.clear();
    worker = null;
  };
}

/**
 * @param file the bytes of a proof, which must be from the database of this page
 * @param genesis the bytes of the genesis file that the user trusts
 * @param {{rules?: string[], approvedBy?: string[], asked?: string}} expected see verify-worker.js
 * @returns the output of `weir verify --output json`, or { refused: { kind, message } }; both with the elapsed `ms`
 */
export async function verify(file, genesis, expected) {
  if (!worker) start();
  const id = ++asked, began = performance.now();
  const { verdict, error } = await new Promise((done) => {
    waiting.set(id, done);
    worker.postMessage({ id, file, genesis, ...expected, database });
  });
  const ms = performance.now() - began;
  // The verifier that `go build` embeds is that of the last release, which may not know the form.
  if (error?.message === "this is not a proof file" && new TextDecoder().decode(file.subarray(0, 8)) === "WEIRATST")
    return { refused: { kind: "version", message: "It does not know attested answers." }, ms };
  if (verdict && (verdict.database?.name ?? "") !== database) // nor may it know databases
    return { refused: { kind: "version", message: "It does not know private databases." }, ms };
  return error ? { refused: error, ms } : { ...verdict, ms };
}

/**
 * Returns a refusal unless a verdict answers the question that was asked, without ambiguity. A verdict with
 * `own_rows` covers only some rows, so the caller must show its query, and of an attested one its scope.
 * @param {object} verdict
 * @param {{sql: string, path: string[], minHeight?: number, lineage?: boolean, form?: string, stale?: boolean}} question
 * @returns {{kind: string, message: string} | undefined}
 */
export function mismatch(verdict, { sql, path, minHeight = 0, lineage = false, form = "self-contained", stale = false }) {
  const { search_path: used = ["public"], answer: { height }, ambiguities = [] } = verdict;
  const message = (verdict.sql !== sql && !verdict.own_rows) || lineage !== !!verdict.lineage ? "It proves the result of a different query."
    : verdict.attested && form === "self-contained" ? "It is an attested answer, which was not asked for."
    : JSON.stringify(used) !== JSON.stringify(path) ? `It looks up names in ${JSON.stringify(used)}, not in ${JSON.stringify(path)}.`
    : !verdict.as_of && height < minHeight ? `It proves block ${height}, although block ${minHeight} exists.`
    : !verdict.as_of && verdict.stale && !stale ? `It is stale: ${verdict.stale}.`
    : ambiguities.length > 0 && `It is inconclusive: ${ambiguities[0]}.`;
  return message ? { kind: "question", message } : undefined;
}
