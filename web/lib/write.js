// The one write of this tab, as a state machine: signing, pending, and then committed, refused or unknown. It renders
// nothing. A pending write is kept across reloads, and only its signed bytes are ever sent again.
import { fromHex, hex } from "./keyfile.js";
import * as node from "./node.js";
import { OUTCOME } from "./statements.js";

const STORED = `weir write${node.base}`;
const PAUSE = 1_000; // milliseconds after which a transaction is sent again
const UNDECLARED_WORK = 1_000, MAX_WORK = 1_999_999;
const POOL_FULL = 40, WAITING_FULL = 41, BLOCK_WORK = 44; // result codes
/** Rejections that an applied transaction can meet later: EXPIRED, NONCE_USED, UNKNOWN_ROLE and KEY_NOT_IN_ROLE. */
const INCONCLUSIVE = [11, 13, 15, 16];

/**
 * @typedef {object} Write
 * @property {string} topic identifies what was offered for signing
 * @property {string[]} statements
 * @property {"signing" | "pending" | "committed" | "refused" | "unknown"} state
 * @property {string} [delay] why a pending write is being sent again
 * @property {object} [receipt]
 * @property {object | Error} [returned] the columns and rows that a committed call has returned, or why they are missing
 * @property {Error} [error]
 */

/** @type {Write | null} */
let write = null;

/** Called after each change of the write. */
export const hooks = { changed() {} };

export const current = () => write;

/** Whether a write is undecided. No other one can be signed meanwhile. */
export const undecided = () => write?.state === "signing" || write?.state === "pending";

/** @param {Partial<Write> | null} change */
function update(change) {
  write = change && { ...write, ...change };
  hooks.changed();
}

/** Forgets a decided write. */
export function dismiss() { if (!undecided()) update(null); }

/**
 * Sends the same bytes until the network has applied or rejected them.
 * @param {Uint8Array} bytes
 * @param {boolean} doubtful whether they may have reached the network before
 * @returns {Promise<Partial<Write>>}
 */
async function decide(bytes, doubtful) {
  update({ state: "pending" });
  for (; ; await new Promise((done) => setTimeout(done, PAUSE))) {
    try {
      const receipt = await node.submit(bytes);
      return { state: "committed", receipt, returned: write.statements[0].startsWith(OUTCOME) && await node.outcome(bytes).catch((error) => error) };
    } catch (error) {
      const full = error.code === POOL_FULL || error.code === WAITING_FULL;
      if (error.code && !full) return { state: doubtful && INCONCLUSIVE.includes(error.code) ? "unknown" : "refused", error };
      const unsent = !full && error.status >= 400 && error.status < 500; // the request itself was refused
      if (unsent && !doubtful) return { state: "refused", error };
      doubtful ||= !full;
      update({ delay: error.status ? error.message : "This node has not answered." });
    }
  }
}

/** Ends the write with the outcome of `work`. It throws only before anything that could apply has been sent. */
async function finish(work) {
  const outcome = await work().catch((error) => ({ state: "refused", error }));
  try { sessionStorage.removeItem(STORED); } catch { /* nothing was stored */ }
  update(outcome);
}

/**
 * Applies statements at most once.
 * @param {string} topic
 * @param {string[]} statements
 * @param {(quota: number) => Promise<Uint8Array>} sign all of its results must have the same nonce and expiry
 */
export async function begin(topic, statements, sign) {
  if (undecided()) return; // a second click can precede the render that removes the button
  write = null;
  update({ topic, statements, state: "signing" });
  await finish(async () => {
    for (let quota = 0; ; quota = Math.min(16 * (quota || UNDECLARED_WORK), MAX_WORK)) {
      const bytes = await sign(quota);
      // Without storage, a reload would forget a write that can still apply, so that error refuses it.
      sessionStorage.setItem(STORED, JSON.stringify({ topic, statements, bytes: hex(bytes) }));
      const outcome = await decide(bytes, false);
      if (outcome.error?.code !== BLOCK_WORK || quota === MAX_WORK) return outcome;
    }
  });
}

/** Follows the write that was pending when the page was last loaded, if there is one. */
export async function resume() {
  let stored;
  try { stored = JSON.parse(sessionStorage.getItem(STORED)); } catch { /* nothing was stored */ }
  if (!stored) return;
  write = { topic: stored.topic, statements: stored.statements };
  await finish(() => decide(fromHex(stored.bytes), true));
}
