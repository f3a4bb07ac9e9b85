// The definitions behind an answer, and what a reader demands of them: docs/guides/agreed-rules.md.
import { UnsupportedError, WeirError } from "./codec/errors.js";

/** Only the proofs of queries meet these. All other calls refuse them, and so does `undefined`. */
export interface Demand {
  /** Refuses an answer unless `rules.hash` is this, or one of these. */
  rules?: string | readonly string[];
  /** Refuses an answer unless each of these organisations owns or has approved its definitions. */
  approvedBy?: string | readonly string[];
}

/** A definition behind an answer. Unusual names are quoted and escaped, but `sql` is not. */
export interface Rule {
  kind: string;
  name: string;
  owner: string;
  /** Set for views, functions and models, and not for what holds rows. */
  formula: boolean;
  /** The members of a joint owner, of which `approvals` can change the object. */
  members?: string[];
  approvals?: number;
  /** Whether only a vote of the network can change it. */
  network?: boolean;
  /** The height of its last change. */
  height?: number;
  /** The proposals behind it and its earlier formulas, and who has approved them all. */
  proposals?: number[];
  approvers?: string[];
  sql: string;
  /** The formulas besides `sql` from which rows can come, the newest first. */
  earlier?: { sql: string; height: number; approvers?: string[] }[];
  /** Who can change the rows of a joint table without a script, and through what. */
  writers?: string[];
  /** Whether rows can only be added. */
  final?: boolean;
  /** Whether only earlier formulas, copies or closed rows use it. It may have been dropped. */
  former?: boolean;
  /** Whether the history lacks what has computed its earlier rows. No demand is then met. */
  unknown?: boolean;
  /** Says in a phrase who can change it, and who has approved it. */
  text: string;
}

/** The definitions that a query names, and all that they read or call. */
export interface Rules {
  /** Identifies their meaning. It does not change with names, owners or rows. */
  hash: string;
  objects: Rule[];
  /** The roles that can change a formula without anybody's approval. */
  sole: string[];
  /** Set if the query does more than to filter, project and order one relation. */
  computes?: boolean;
  /** Says in sentences who controls the answer, and what a vote of the network can still do. */
  summary: string[];
}

/** A demand whose lists are checked. */
export type Lists = { [name in keyof Demand]?: string[] };

const NAMES = ["rules", "approvedBy"] as const;

/** Returns the demands among some options. */
export function demandOf(options: Demand): Lists {
  const lists: Lists = {};
  for (const name of NAMES.filter((name) => name in options)) {
    const list: unknown[] = [options[name]].flat();
    // An unset variable or an empty list must not turn the check off.
    if (list.length === 0 || !list.every((entry) => typeof entry === "string"))
      throw new WeirError("22023", `${name} must be a string, or a list of at least one`);
    lists[name] = list;
  }
  return lists;
}

export function hasDemand(options: object): boolean {
  return NAMES.some((name) => name in options);
}

/** Throws if there is a demand, which the caller could only ignore. */
export function refuseDemand(...options: object[]): void {
  if (!options.some(hasDemand)) return;
  throw new UnsupportedError(
    "rules and approvedBy cannot be checked for rows by key, ranges, changes or inputs",
    "Use query or prove on a connection with trust, or verifyProof.",
  );
}
