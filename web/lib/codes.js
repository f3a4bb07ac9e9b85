// Puts the codes of the database into words.

const suspensions = {
  GOVERNED: "Its owner suspended it.", VOTED: "A vote of the network suspended it.", REVOKED: "Its owner may no longer read an input.",
  BUDGET: "It exceeded its budget of work.", ENTRY: "A row was too long for it.", STATE: "It has too much state.",
  INPUT: "A view that it reads is suspended.", REPLACED: "Its new query is backfilling.", INTERNAL: "It met a bug in Weir.",
  ERASED: "It may show rows that were erased.", FAILED_ROWS: "Its new query lacks a row on which the old one failed.",
};

/**
 * Explains why a view is suspended. A reason is a code, which a sentence may follow, or the text of its owner.
 * @type {(reason?: string) => string}
 */
export const whySuspended = (reason = "") => reason.replace(/^[A-Z_]+\b/, (code) => suspensions[code] ?? code);

const remedies = {
  VOTED: "Only another vote can resume it.", REVOKED: "It catches up by itself if the privilege returns in time.",
  INPUT: "It catches up by itself once that is resumed.", REPLACED: "It can be read once that has finished.",
};

/** @type {(reason?: string) => string} */
export const remedy = (reason) => remedies[reason]
  ?? "Its owner can restart it with ALTER MATERIALIZED VIEW … RESUME, or change its query with CREATE OR REPLACE.";

/** SQLSTATEs, and their classes. */
const errors = {
  22003: "number out of range", 22012: "division by zero", "22P02": "invalid input for the type", 22000: "rows have failed", 22: "invalid value",
  23502: "missing value", 23503: "violated foreign key", 23505: "duplicate key", 23514: "violated check", 23: "violated constraint",
  42501: "permission denied", "42P01": "missing relation", "42P07": "name in use", 42: "invalid statement", "2B": "dependent objects",
  "0A": "unsupported feature", 21: "too many rows", 40: "conflict", 53: "exhausted resource", 54: "exceeded limit",
  55: "object not ready", "57P03": "stale link", P0: "error raised by a routine", XX: "bug in Weir",
};

/** @type {(sqlstate: string) => string} */
export const errorName = (sqlstate) => `${errors[sqlstate] ?? errors[sqlstate.slice(0, 2)] ?? "error"} (${sqlstate})`;
