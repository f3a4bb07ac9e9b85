// Computes the figures of the Wall page from the rows of one view: totals, a curve and a ranking. It renders
// nothing. Values are combined only as the role of their column says, which the node derives from the plan.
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
const groups = (rows, keyOf) => [...Map.groupBy(rows, keyOf).values()];

/** @type {(rows: Row[], time: number) => Row[]} */
function latest(rows, time) {
  const last = rows.reduce((most, row) => Math.max(most, seconds(row[time]) || -Infinity), -Infinity);
  return rows.filter((row) => seconds(row[time]) === last);
}

/**
 * @param {{columns: import("./series.js").Column[], rows: Row[]}} answer all columns of a relation
 * @returns {Summary}
 */
export function summarise({ columns, rows }) {
  const roles = rolesOf(columns), merges = columns.map(({ role }) => (["sum", "max", "min"].includes(role) ? role : null));
  const overlap = columns[roles.time]?.role === "window", counted = overlap ? latest(rows, roles.time) : rows;
  const window = overlap && counted.length ? `the window that ends ${counted[0][roles.time]}` : "";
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
