// Client for the HTTP API of the node that serves this page. Responses are unverified unless a proof is
// checked.

const TIMEOUT = 5_000; // timeout in milliseconds of small requests; the node limits queries itself

/** The part of the page's path that addresses a private database, or "". Every request for data begins with it. */
export const base = globalThis.location?.pathname.match(/^\/db\/[^/]*/)?.[0] ?? "";

/** The name of that database, or "" for the shared one. */
export const database = base.slice("/db/".length);

/** Who stores and executes that database. */
export const keeper = database ? "member" : "validator";

/** What a command needs to address the same database. */
export const flag = database && ` --database ${database}`;

/** An error response from the node, or a failure to reach it. */
export class Refusal extends Error {
  constructor(message, { sqlstate = "", hint = "", detail = "", context = "", notices = [], position = 0, operation = 0, status = 0, code = 0 } = {}) {
    super(message);
    Object.assign(this, { sqlstate, hint, detail, context, notices, position, operation, status, code });
  }
}

const silent = () => new Refusal("This node is not responding.");

const TOKEN = "weir token";

let token = "";
try { token = sessionStorage.getItem(TOKEN) ?? ""; } catch { /* without storage, ask on every load */ }

const STALE = "weir stale";

let stale = false;
try { stale = sessionStorage.getItem(STALE) !== null; } catch { /* without storage, ask on every load */ }

/** Whether this tab accepts the rows of a node that lags or has halted, and of links that are behind. */
export const allowsStale = () => stale;

/** Changes that for this tab. */
export function allowStale(on) {
  stale = on;
  try { if (on) sessionStorage.setItem(STALE, "1"); else sessionStorage.removeItem(STALE); } catch { /* as above */ }
  hooks.stale();
}

/** Whether an error is an authentication or authorisation failure, which another token may fix. */
export const locked = (error) => error?.status === 401 || error?.status === 403 || error?.sqlstate === "28000";

/** Whether this tab has a token. */
export const known = () => token !== "";

/** Stores the token for this tab. */
export function enter(text) {
  token = text.trim();
  try { sessionStorage.setItem(TOKEN, token); } catch { /* ask again on the next load */ }
}

/** Callbacks: `renew` may replace the token before a request, `refused` learns that it is no longer valid, and
 * `stale` that allowStale was called. */
export const hooks = { renew() {}, refused() {}, stale() {} };

async function call(path, { headers, anonymous, below = base, ...options } = {}) {
  if (token && !anonymous) await hooks.renew();
  const sent = token, who = token && !anonymous && { Authorization: `Bearer ${token}` };
  let response;
  try {
    response = await fetch(below + path, { cache: "no-store", headers: { ...headers, ...who }, ...options });
  } catch (error) {
    if (error.name === "AbortError") throw error;
    throw silent();
  }
  if (response.ok) return response;
  const body = await response.json().catch(() => ({}));
  const refusal = new Refusal(body.message ?? `The node returned status ${response.status}.`, { ...body, status: response.status });
  // A result code concerns the key that has signed a transaction, not the token.
  if (who && sent === token && refusal.sqlstate === "28000" && !refusal.code) hooks.refused(refusal);
  throw refusal;
}

/** Returns the body of a response. One that breaks off counts as none. */
const json = async (response) => (await response).json().catch((error) => Promise.reject(error.name === "AbortError" ? error : silent()));

const get = (path) => json(call(path, { signal: AbortSignal.timeout(TIMEOUT) }));
const post = (path, sql, signal) =>
  call(stale ? `${path}${path.includes("?") ? "&" : "?"}max_lag=0` : path,
    { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ sql }), signal });

/** Describes the node's OpenID provider. The result is empty if there is none. Logins are the network's. */
export const provider = () => call("/v1/signin", { anonymous: true, below: "" })
  .then((response) => response.json(), (error) => error.status === 503 ? { error } : {});

/** Exchanges an authorization code or a refresh token for a token. */
export const redeem = async (grant) => (await call("/v1/signin",
  { anonymous: true, below: "", method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(grant) })).json();

/** Refuses the network's status in place of a database's, as from a proxy that drops the path. */
export async function status() {
  const answer = await get("/v1/status");
  if (database && !answer.chain_id.startsWith("db-")) throw new Refusal("The node answers for the shared database instead.");
  return answer;
}

export const network = () => get("/v1/network");
/** @param brief omits the definitions, which rarely change */
export const relations = (brief) => get(`/v1/relations${brief ? "?brief=1" : ""}`);
export const genesis = async () => new Uint8Array(await (await call("/v1/genesis")).arrayBuffer());

let pathOfRole = "";

/** Makes queries use the default search path of a role, or without one that of the node. */
export function resolveNamesAs(role) { pathOfRole = role ? `&${new URLSearchParams({ search_path_of: role })}` : ""; }

const send = (path, body) => json(call(path, { method: "POST", headers: { "Content-Type": "application/octet-stream" }, body }));

/** Submits a signed transaction, and returns its receipt. */
export const submit = (body) => send("/v1/tx", body);

/** Returns the columns and rows of a signed call; see docs/spec/calls.md. */
export const outcome = (body) => send("/v1/call", body);

/** Returns what a proposal or a script would change. */
export const preview = (request, signal) =>
  json(call("/v1/preview", { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(request), signal }));

/** Runs a query, and returns its columns with their roles, its rows as text, their height, and the elapsed milliseconds. */
export async function query(sql, signal) {
  const began = performance.now();
  const { columns = [], roles = [], ...answer } = await json(post(`/v1/query?roles=true${pathOfRole}`, sql, signal));
  return { ...answer, columns: columns.map((c, i) => ({ ...c, role: roles[i] })), ms: performance.now() - began };
}

/** Returns a proven answer with the roles of an unverified one, if that has the same columns. */
export function withRolesOf({ columns }, proven) {
  const same = columns.length === proven.columns.length && columns.every((c, i) => c.name === proven.columns[i].name);
  return same ? { ...proven, columns: proven.columns.map((c, i) => ({ ...c, role: columns[i].role })) } : proven;
}

/**
 * Returns the changes of a relation after one height and up to another, as [{ height, diff, row }], or null if
 * there are more than `most`. The request ends at that height, so it does not hold a connection open.
 */
export async function changes(text, after, upto, most) {
  const enough = new AbortController(), out = [];
  const asked = new URLSearchParams({ query: `SELECT * FROM ${text}`, after, upto });
  const response = await call(`/v1/changes?${asked}`, { signal: enough.signal, headers: { Accept: "application/x-ndjson" } });
  for await (const line of lines(response, "\n")) {
    const { height, changes: list = [], error } = JSON.parse(line);
    if (error) throw new Refusal(error.message, error);
    for (const change of list) out.push({ height, ...change });
    if (out.length > most) {
      enough.abort();
      return null;
    }
  }
  return out;
}

/** Yields the parts of a streaming response, split at the delimiter `end`, as they arrive. */
async function* lines(response, end) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  for (let rest = ""; ;) {
    const { value, done } = await reader.read();
    if (done) return;
    const parts = (rest + value).split(end);
    rest = parts.pop();
    yield* parts;
  }
}

/** Returns the schemas in which this node looks up names by default. */
export const searchPath = async (signal) =>
  (await query("SELECT unnest(current_schemas(false))", signal)).rows.map(([schema]) => schema);

const along = (path) => new URLSearchParams({ search_path: path.map((schema) => `"${schema.replaceAll('"', '""')}"`).join() });

/** Returns the proof file of a query under a search path. `form` may also be "attested" or "auto". */
export const prove = async (sql, path, signal, form = "self-contained") =>
  new Uint8Array(await (await post(`/v1/prove?form=${form}&${along(path)}`, sql, signal)).arrayBuffer());

/** Returns the input rows behind the rows of a view that a query selects. */
export const why = (sql, signal) => json(post("/v1/why", sql, signal));

/** Returns the proof file of such a lineage. */
export async function proveWhy(sql, path, signal) {
  const { proof } = await json(post(`/v1/why?proof=1&${along(path)}`, sql, signal));
  return Uint8Array.from(atob(proof), (c) => c.charCodeAt(0));
}

/** Reads the blocks after a height until the caller aborts or the stream ends. Throws on errors. */
export async function blocks(after, signal, take) {
  const response = await call(`/v1/events?after=${after}`, { signal });
  for await (const event of lines(response, "\n\n")) {
    const data = event.match(/^data: (.*)$/m)?.[1], name = event.match(/^event: (.*)$/m)?.[1];
    if (name === "error") throw new Refusal(JSON.parse(data).message);
    if (name === "block") take(JSON.parse(data));
  }
}
