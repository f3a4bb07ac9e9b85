// Computes the figures of the Wall page from the rows of one view: totals, a curve and a ranking. It renders
// nothing. Values are combined only where the result is meaningful: sums are added, but averages never are.
import { add, compare } from "./decimal.js";
import { labelOf, ranked, rolesOf, seconds } from "./series.js";

/** @typedef {import("./series.js").Row} Row */
/** @typedef {"sum" | "max" | "min" | null} Merge how the values of several rows combine; null if they do not */
/** @typedef {{column: number, name: string, merge: Merge, total: string | null}} Measure */
/**
 * @typedef {object} Summary
 * @property {import("./series.js").Column[]} columns
 * @property {import("./series.js").Roles} roles
 * @property {Row[]} rows
 * @property {Row[]} counted the rows in the totals: all, or those of the latest window if windows overlap
 * @property {string} window the bounds of that window, or ""
 * @property {Measure[]} measures those that have a total come first
 */

const QUOTED = /'(?:[^']|'')*'|"(?:[^"]|"")*"|--.*|\/\*[^]*?\*\//g;
const NOT_ADDITIVE = /(^|_)(avg|average|mean|median|rate|ratio|share|pct|percent|rank|price|min|max|distinct|unique|running)(_|$)/i;

/**
 * Returns the select list of a view's definition in lower case, with placeholders for quoted text.
 * @param {string} sql
 * @returns {string[]}
 */
function selectList(sql) {
  const text = sql.replace(QUOTED, (s) => (/^['"]/.test(s) ? "_" : " ")).toLowerCase(), items = [];
  let depth = 0, from = -1;
  for (const { 0: token, index } of text.matchAll(/[()[\],]|\b(?:select|from)\b/g)) {
    if ("([".includes(token)) depth++;
    else if (")]".includes(token)) depth--;
    else if (depth === 0 && (from >= 0 || token === "select")) {
      if (from >= 0) items.push(text.slice(from, index).trim());
      if (token === "from") break;
      from = index + token.length;
    }
  }
  return items;
}

/**
 * Recognises sum, count, max and min in an item of a select list, also within a cast, round or coalesce.
 * @param {string} item
 * @returns {Merge}
 */
function aggregateOf(item) {
  const [start, name] = /^(?:(?:round|coalesce|cast)?\s*\(\s*)*(sum|count|max|min)\s*\((?!\s*distinct\b)/.exec(item) ?? [];
  if (!name) return null;
  let depth = 1, rest = "";
  for (const c of item.slice(start.length).replace(/\)\s*filter\s*\(/, " ")) {
    if (depth === 0) rest += c;
    else depth += Number(c === "(") - Number(c === ")");
  }
  // Only a constant factor, as in sum(cents) / 100.0, keeps the values additive.
  if (/[-+*/%^|]|\bover\b|[a-z]\s*\((?![\d, ]*\))/.test(rest.replace(/\*\s*[\d.]+|\/\s*\d+\.\d+/g, ""))) return null;
  return name === "count" ? "sum" : name;
}

/**
 * Determines how each column of a relation combines across rows.
 * @param {string} sql the relation's definition
 * @param {import("./series.js").Column[]} columns
 * @returns {Merge[]}
 */
export function mergesOf(sql, columns) {
  const items = selectList(sql), bare = sql.replace(QUOTED, "_");
  if (/\b(rollup|cube|grouping\s+sets)\s*\(/i.test(bare)) return columns.map(() => null); // it has subtotals
  const opaque = /\b(avg|stddev\w*|var_\w+|variance|percentile_\w+|max|min)\s*\(|\bover\b|\(\s*distinct\b/i.test(bare);
  return columns.map(({ name }, i) => {
    const item = items.length === columns.length ? items[i] : null;
    if (item && /\b(sum|count|max|min)\s*\(/.test(item)) return aggregateOf(item);
    if (NOT_ADDITIVE.test(name)) return null;
    // A plain column may come from a subquery, and is added only if nothing there could forbid it.
    return !opaque && !item?.includes("/") ? "sum" : null;
  });
}

/**
 * Combines a column of several rows. Like an aggregate function, it ignores NULL.
 * @param {Row[]} rows
 * @param {number} column
 * @param {Merge} merge
 * @returns {string | null}
 */
function combine(rows, column, merge) {
  const values = rows.map((row) => row[column]).filter((value) => value !== null);
  if (!values.length || (!merge && rows.length > 1)) return null;
  return values.reduce((a, b) => (merge === "sum" ? add(a, b) : (compare(a, b) > 0) === (merge === "max") ? a : b));
}

/** @type {(rows: Row[], keyOf: (row: Row) => string) => Row[][]} */
function groups(rows, keyOf) {
  const out = new Map();
  for (const row of rows) {
    const key = keyOf(row);
    if (!out.has(key)) out.set(key, []);
    out.get(key).push(row);
  }
  return [...out.values()];
}

/** @type {(rows: Row[], time: number) => Row[]} */
function latest(rows, time) {
  const last = rows.reduce((most, row) => Math.max(most, seconds(row[time]) || -Infinity), -Infinity);
  return rows.filter((row) => seconds(row[time]) === last);
}

/** @type {(rows: Row[], start: number, end: number) => boolean} */
function overlap(rows, start, end) {
  const windows = groups(rows, (row) => `${row[start]} ${row[end]}`)
    .map(([row]) => [seconds(row[start]), seconds(row[end])]).sort((a, b) => a[0] - b[0]);
  return windows.some(([from], i) => i > 0 && from < windows[i - 1][1]);
}

/**
 * @param {{sql?: string, key: number[]}} relation
 * @param {{columns: import("./series.js").Column[], rows: Row[]}} answer all columns of the relation
 * @returns {Summary}
 */
export function summarise({ sql = "", key }, { columns, rows }) {
  const aggregates = selectList(sql).map((item) => aggregateOf(item) !== null);
  const roles = rolesOf(columns, key, aggregates), merges = mergesOf(sql, columns);
  const [start, end] = ["window_start", "window_end"].map((name) => columns.findIndex((c) => c.name === name));
  // Hopping and cumulating windows count each event several times. Sessions overlap, but share no events.
  const repeats = roles.time >= 0 && (/\b(hop|cumulate)\s*\(/i.test(sql)
    || (start >= 0 && end >= 0 && !/\bsession\s*\(/i.test(sql) && overlap(rows, start, end)));
  if (repeats && end >= 0) roles.time = end;
  const counted = repeats ? latest(rows, roles.time) : rows;
  const window = repeats && counted.length ? `the window ${end >= 0 ? "that ends" : "of"} ${counted[0][roles.time]}` : "";
  // Amounts of money are more interesting than counts.
  const rank = ({ merge, column }) => (merge === "sum" ? Number(/int/.test(columns[column].type)) : merge ? 2 : 3);
  const measures = roles.measures.map((column) => ({
    column, name: columns[column].name, merge: merges[column], total: combine(counted, column, merges[column]),
  })).sort((a, b) => rank(a) - rank(b));
  return { columns, roles, rows, counted, window, measures };
}

/**
 * Returns a measure over time: combined across the categories if possible, and otherwise for each of them.
 * @param {Summary} summary of a relation with a time column
 * @param {Measure} measure
 * @returns {import("./series.js").Point[]}
 */
export function curve({ rows, roles: { time, categories } }, { column, merge }) {
  if (!merge) return rows.map((row) => ({ time: row[time], label: labelOf(row, categories), value: row[column] }));
  return groups(rows, (row) => row[time]).map((list) => ({ time: list[0][time], label: "", value: combine(list, column, merge) }));
}

/**
 * Ranks the categories by a measure, or the periods if there are no categories. A measure that cannot be combined
 * is ranked at the latest time, which `at` then names.
 * @param {Summary} summary
 * @param {Measure} measure
 * @returns {{by: number[], at: string, items: import("./series.js").Item[]}}
 */
export function ranking({ rows, counted, roles: { time, categories } }, { column, merge }) {
  const by = categories.length ? categories : time >= 0 ? [time] : [];
  const snapshot = !merge && time >= 0 && categories.length > 0;
  const used = !by.length ? [] : snapshot ? latest(rows, time) : categories.length ? counted : rows;
  const lists = merge ? groups(used, (row) => JSON.stringify(by.map((i) => row[i]))) : used.map((row) => [row]);
  const items = lists.map((list) => ({ label: labelOf(list[0], by), value: combine(list, column, merge) }));
  return { by, at: snapshot ? used[0]?.[time] ?? "" : "", items: ranked(items) };
}
