// The model behind the Graph page: relations and links as vertices, each with its condition. It renders nothing.
import { whySuspended } from "./codes.js";
import { count, nameOf, some, span, upper } from "./text.js";

/**
 * @typedef {object} Vertex
 * @property {string} id
 * @property {string} name
 * @property {string} kind
 * @property {string} owner
 * @property {object} [relation] absent for a link
 * @property {Vertex[]} inputs
 * @property {Vertex[]} readers
 * @property {"" | "wait" | "stop"} tone
 * @property {string} state a few words
 * @property {string} detail why it needs attention
 * @property {Vertex} [cause] the stopped vertex upstream that keeps this one from being up to date
 * @property {number} [lag] milliseconds by which its watermark, or the source of a link, is behind block time
 * @property {number} [work] the most work in a recent block
 * @property {number} [load] that work as a fraction of the allowance
 */

const BUSY = 0.8; // fraction of its allowance of work from which a view counts as slow

const condition = (tone, state, detail = "") => ({ tone, state, detail });

/** @param status the view's row of weir_views, if the node has one */
function viewCondition({ state, reason, errors, work = 0 }, { debt, step_debt: maxDebt, step_rows: allowance, next, warning } = {}) {
  if (state === "suspended") return condition("stop", "suspended", `${whySuspended(reason)} ${warning ? upper(warning) : ""}`);
  if (state === "backfilling") return condition("wait", "backfilling", "It cannot be read until it has caught up.");
  if (debt > 0) return condition("wait", "slow", `It has a debt of ${count(debt)} units of work, and is suspended above ${count(maxDebt)}.`);
  if (work >= BUSY * allowance) return condition("wait", "slow", `It did ${count(work)} units of work in a recent block, and is allowed ${count(allowance)}.`);
  if (warning) return condition("wait", "at risk", warning);
  if (next) return condition("wait", "being replaced", `Its new query is ${next}.`);
  if (errors) return condition("wait", some(errors, "failed row"), "Rows raised an error. Results that lack them are refused, unless its owner skips them.");
  return condition("", "live");
}

function linkCondition({ state, detail, relay_error: error }) {
  if (state === "paused" || state === "frozen") return condition("stop", state, detail ?? "");
  if (state === "dropped") return condition("", state);
  if (error) return condition("wait", state === "active" ? "not relayed here" : state, error);
  return state === "active" ? condition("", state) : condition("wait", state, detail ?? "");
}

/** Returns the vertices that can be reached from some, including those, along `inputs` or `readers`. */
export function reach(from, along) {
  const found = new Set(from);
  for (const vertex of found) for (const next of vertex[along]) found.add(next);
  return found;
}

/**
 * @param {import("./tables.js").Tables} tables
 * @param {object[]} views the rows of weir_views
 * @param {object[]} links the rows of weir_links
 * @returns {Vertex[]}
 */
export function vertices(tables, views, links) {
  const place = ({ schema, name }) => JSON.stringify([schema || "public", name]), statuses = new Map(views.map((v) => [place(v), v]));
  const byId = new Map(), byPlace = new Map(), lag = (time) => (time ? Math.max(0, tables.time - time) : undefined);
  const connect = (from, to) => { if (from !== to && !to.inputs.includes(from)) { to.inputs.push(from); from.readers.push(to); } };
  const parents = new Map(tables.parts.map((r) => [r.id, r.of])), inputs = (r) => (r.inputs ?? []).map((id) => parents.get(id) ?? id);
  const read = new Set(tables.all.flatMap(inputs));
  for (const r of tables.all) {
    if (r.of || (r.system && !read.has(r.id))) continue;
    const status = statuses.get(place(r)), marks = (r.watermarks ?? []).filter((m) => m.upto).map((m) => Date.parse(m.upto));
    const vertex = {
      id: r.text, name: nameOf(r), kind: r.plain ? "plain view" : r.kind, owner: r.owner ?? "", relation: r, inputs: [], readers: [],
      lag: lag(marks.at(-1)), work: r.work, load: status && r.work && r.work / status.step_rows,
      ...r.state ? viewCondition(r, status) : condition("", ""),
    };
    byId.set(r.id, vertex);
    byPlace.set(place(r), vertex);
  }
  const all = [...byId.values()];
  for (const vertex of all) for (const id of inputs(vertex.relation)) if (byId.has(id)) connect(byId.get(id), vertex);
  for (const link of links) {
    const target = byPlace.get(place(link)), source = nameOf({ schema: link.source_schema === "public" ? "" : link.source_schema, name: link.source_name });
    if (!target) continue; // it is newer than the list of relations
    all.push({ id: `${target.id} from ${link.server}`, name: `${link.server}: ${source}`, kind: "link", owner: target.owner, inputs: [], readers: [],
      lag: lag(Number(link.source_time)), ...linkCondition(link) });
    connect(all.at(-1), target);
  }
  for (const cause of all.filter((v) => v.tone === "stop" && v.relation?.reason !== "INPUT")) {
    for (const vertex of reach(cause.readers, "readers")) {
      if (vertex.tone === "stop" && vertex.relation.reason !== "INPUT") continue; // it has a cause of its own
      vertex.cause ??= cause;
      if (!vertex.tone) Object.assign(vertex, condition("wait", "input stopped"));
    }
  }
  return all;
}

/** Divides vertices into the groups that edges among them connect. */
export function components(all) {
  const left = new Set(all), out = [];
  for (const first of left) {
    const group = [first];
    left.delete(first);
    for (const vertex of group) for (const next of [...vertex.inputs, ...vertex.readers]) if (left.delete(next)) group.push(next);
    out.push(group);
  }
  return out;
}

/** Returns the lag, work and rows of a vertex as short texts. `format` formats a number. */
export const figures = ({ relation, lag, work }, format = count) => [
  lag > 0 && `lag ${span(lag)}`, work > 0 && `work ${format(work)}`,
  relation?.rows !== undefined && `${format(relation.rows)} ${relation.rows === 1 ? "row" : "rows"}`,
].filter(Boolean);
