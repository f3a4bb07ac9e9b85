import type { Attested } from "./attested.js";
import { isAttested, verifyAttested } from "./attested.js";
import { databaseOf, type DatabaseOption } from "./database.js";
import type { Demand, Lists, Rules } from "./demand.js";
import { demandOf } from "./demand.js";
import { WeirError } from "./errors.js";
import type { ProvenObject, VerifierOptions } from "./go-verifier.js";
import { verifyWithGo } from "./go-verifier.js";
import type { Column, Row } from "./results.js";
import { count, malformed } from "./transport.js";
import { readColumns, rowReader } from "./values.js";
import type { ModelUse, Trust } from "./verify/index.js";
import { VerificationError } from "./verify/index.js";
import { parseTrust } from "./verify/trust.js";

/** The answer to a query. */
export interface Result<R = Row> {
  columns: Column[];
  rows: R[];
  /** The block as of which the rows are given. */
  height: number;
  /** Whether a proof was checked in this process. */
  verified: boolean;
  /** Notices, and the views that omit failed rows or that lack expired ones. */
  warnings: string[];
  /** The definitions behind a verified query, and who controls them, from protocol version 4 on. */
  rules?: Rules;
}

/** What a proof file proves. */
export interface Proven<R = Row> extends Result<R> {
  sql: string;
  /** The schemas in which the query's unqualified names were looked up. */
  searchPath: string[];
  /** What the names in the query refer to. */
  objects: ProvenObject[];
  /** When the answer was signed, even if the file was renewed later. */
  time: Date;
  /** The prover's choices that may have changed the answer. They are among the warnings too. */
  ambiguities: string[];
  /** Says which link was too far behind its source, unless the query names its height. */
  stale?: string;
  /** The newest header in the proof, or the one that signs an attested answer, as HEIGHT:HASH. */
  header: string;
  /** The assumptions, as `weir verify` prints them. */
  reliedOn: string[];
  /** The models and modules on which the result depends. Check that they are those you expect. */
  models: ModelUse[];
  /** Set if the validators have executed the query for a role, whose rows alone it then has. */
  attested?: Attested;
}

export interface VerifyOptions extends VerifierOptions, Demand, DatabaseOption {
  trust: Trust;
  /** Accepts a file with `ambiguities`, as earlier releases have made some. */
  allowAmbiguous?: boolean;
}

/** Returns the bytes of a genesis file, or the text of a header. */
export function trustRoot(trust: Trust | undefined): Uint8Array | string {
  if (trust instanceof Uint8Array) return trust;
  if (typeof trust === "string") {
    if (/^\s*\d+:[0-9a-f]{64}\s*$/i.test(trust)) return trust.trim();
    if (trust.trimStart().startsWith("{")) return new TextEncoder().encode(trust);
  }
  throw new WeirError("22023", "trust is neither a genesis file nor HEIGHT:HASH", {
    hint: "Pass the contents of genesis.json as text or bytes, not its path, and do not parse it.",
  });
}

/** Converts an answer in the JSON form of the HTTP API. */
export function readResult(answer: Record<string, unknown>, verified: boolean): Result {
  const columns = readColumns(answer.columns ?? []);
  if (!Array.isArray(answer.rows)) throw malformed("the rows are missing");
  return {
    columns,
    rows: answer.rows.map(rowReader(columns)),
    height: count(answer.height, "height"),
    verified,
    warnings: Array.isArray(answer.notices) ? answer.notices.map(String) : [],
  };
}

/**
 * Verifies a proof file, including its SQL, without contacting a node. Check that `sql`,
 * `searchPath` and `attested` are the question that you mean. The first self-contained file loads
 * the Go verifier.
 */
export async function verifyProof<R = Row>(
  file: Uint8Array,
  options: VerifyOptions,
): Promise<Proven<R>> {
  if (!(file instanceof Uint8Array))
    throw new WeirError("22023", "a proof file must be a Uint8Array");
  const root = trustRoot(options.trust);
  const proven = await verifyFile(file, root, options, demandOf(options));
  if (proven.ambiguities.length > 0 && !options.allowAmbiguous) {
    throw new VerificationError("proof", `the file is ambiguous: ${proven.ambiguities[0]}`, {
      hint: "Get a new proof, or, if an earlier release made it, accept it with allowAmbiguous.",
    });
  }
  return proven as Proven<R>;
}

export async function verifyFile(
  file: Uint8Array,
  root: Uint8Array | string,
  options: VerifierOptions & DatabaseOption,
  demand: Lists,
): Promise<Proven> {
  const database = databaseOf(options);
  if (isAttested(file)) return verifyAttested(file, parseTrust(root, database), demand);
  const verdict = await verifyWithGo(file, root, options, demand, database);
  const { rules } = verdict;
  if (verdict.consistency) {
    throw new VerificationError(
      "malformed",
      "the file proves a stream's consistency, not an answer",
      {
        hint: "Check it with weir verify.",
      },
    );
  }
  return {
    ...readResult(verdict.answer, true),
    warnings: [...(verdict.warnings ?? []), ...(verdict.complete_from ?? [])],
    sql: verdict.sql,
    searchPath: verdict.search_path ?? ["public"],
    objects: verdict.objects ?? [],
    time: new Date(verdict.state_header.time),
    ambiguities: verdict.ambiguities ?? [],
    ...(verdict.stale && !verdict.as_of && { stale: verdict.stale }),
    header: `${verdict.header.height}:${verdict.header.hash}`,
    reliedOn: verdict.relied_on,
    models: verdict.models ?? [],
    ...(rules && { rules: { ...rules, objects: rules.objects ?? [], sole: rules.sole ?? [] } }),
  };
}
