// Waits for the backfill of materialized views. The states are the node's word, which is enough to
// choose the moment of a verified read.
import { DatabaseError, WeirError } from "./errors.js";
import { readResult } from "./proof.js";
import type { Row } from "./results.js";
import { sleep } from "./retry.js";
import type { Transport } from "./transport.js";

type Query = (sql: string, ...params: string[]) => Promise<Row[]>;

const pollMilliseconds = 50;

/** As in a write, an exact name precedes a name in SQL's syntax. */
const findQuery =
  "SELECT coalesce(to_regclass(quote_ident($1))::text, to_regclass($1)::text) AS name";
const statesQuery = `SELECT to_regclass(format('%I.%I', schema, name)) = to_regclass($1) AS target,
  state = 'backfilling' OR coalesce(reason = 'REPLACED', false) AS busy, next FROM weir_views`;

/** The error of a view over a link that has not yet imported its rows. */
const firstImport = / is stale: .* is (waiting|copying)\b/;

/** Resolves once a view can be read with its newest query. */
export async function waitForView(
  transport: Transport,
  view: string,
  signal?: AbortSignal,
): Promise<void> {
  const query: Query = async (sql, ...params) => {
    const body = { sql, params: params.length > 0 ? params : undefined };
    return readResult(await transport.json("/v1/query", { body, signal }), false).rows;
  };
  const name = (await query(findQuery, view)).at(0)?.name;
  if (typeof name !== "string") {
    throw new DatabaseError("42P01", `relation ${JSON.stringify(view)} does not exist`);
  }
  while (!(await isReady(query, name))) await sleep(pollMilliseconds, signal);
}

async function isReady(query: Query, name: string): Promise<boolean> {
  const views = await query(statesQuery, name);
  const own = views.find((view) => view.target);
  if (typeof own?.next === "string" && own.next.startsWith("suspended")) {
    throw new DatabaseError("55000", `the new query of ${name} is ${own.next}: see weir_views`);
  }
  if (own && (own.busy || own.next !== null)) return false;
  try {
    await query(`SELECT 1 FROM ${name} LIMIT 1`); // a suspended view fails with its reason
    return true;
  } catch (error) {
    if (error instanceof WeirError && error.sqlstate === "57P03" && firstImport.test(error.message))
      return false;
    // A plain view is not listed, but fails while one of its inputs is being backfilled.
    const notReady = error instanceof DatabaseError && error.sqlstate === "55000";
    if (notReady && !own && views.some((view) => view.busy)) return false;
    throw error;
  }
}
