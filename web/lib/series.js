// Derives the data of charts from rows: which columns are the time, the categories and the measures, and the
// points and bars that follow. It renders nothing.
import { compare } from "./decimal.js";
import { isNumber, isTime } from "./text.js";

/** @typedef {{name: string, type: string, role?: string}} Column see the roles of POST /v1/query */
/** @typedef {(string | null)[]} Row values in PostgreSQL's text format */
/** @typedef {{time: number, categories: number[], measures: number[]}} Roles column indexes; time is -1 if absent */
/** @typedef {{label: string, value: string | null}} Item */
/** @typedef {{time: string, label: string, value: string | null}} Point */
/**
 * @typedef {object} Curves
 * @property {number[]} x seconds since 1970, ascending
 * @property {string[]} times the text of each x
 * @property {{label: string, points: (Point | undefined)[]}[]} series with one entry for each x
 * @property {number} omitted the number of series above the limit
 * @property {boolean} scattered whether the points are single events, which no line should join
 */

export const SERIES = 6; // maximum lines in a chart

const IDENTIFIER = /(^|_)id$|^weir_/;
const INTEGER_IDENTIFIER = /(^|_)(key|code|no|nr|number|seq|zip|postcode|phone|sku|version|year)$/;
const QUANTITY = /(^|_)(n|num|count|sum|total|max|min|amount|qty|quantity|units|cents|price|value)(_|$)/;
const TIME = /^(\d{4}-\d\d-\d\d)(?: (\d\d:\d\d:\d\d)(\.\d+)?(?:([+-]\d\d)(:\d\d)?)?)?$/;

/**
 * Returns the seconds since 1970 of a date or timestamp, or NaN if it has no place on an axis, like infinity. A
 * value without a time zone counts as UTC.
 * @param {string | null} text
 * @returns {number}
 */
export function seconds(text) {
  const [, date, time = "00:00:00", fraction = "0", hours = "+00", minutes = ":00"] = TIME.exec(text ?? "") ?? [];
  return date ? Date.parse(`${date}T${time}${hours}${minutes}`) / 1000 + Number(fraction) : NaN;
}

/** @type {(column: Column) => boolean} */
const isInteger = ({ type }) => /^(bigint|integer|smallint)$/.test(type);

/** @type {(pattern: RegExp, column: Column) => boolean} */
const isNamed = (pattern, { name }) => pattern.test(name.replace(/([a-z])([A-Z])|[ -]/g, "$1_$2").toLowerCase());

/** @type {(column: Column) => boolean} */
export const identifies = (column) => isNamed(IDENTIFIER, column) || (isInteger(column) && isNamed(INTEGER_IDENTIFIER, column));

/** @type {(column: Column) => boolean} */
const isQuantity = (column) => !isInteger(column) || isNamed(QUANTITY, column);

/**
 * Returns the measure that a chart shows first. Among integers, references to other rows tend to precede quantities.
 * @type {(columns: Column[], measures: number[]) => number}
 */
export const defaultMeasure = (columns, measures) => measures.find((i) => isQuantity(columns[i])) ?? measures.at(-1);

/**
 * Assigns the columns of a result to their roles in a chart. Names matter only for columns of which the plan says
 * nothing, and those are never added up.
 * @param {Column[]} columns
 * @returns {Roles}
 */
export function rolesOf(columns) {
  const all = [...columns.keys()].filter((i) => !columns[i].name.startsWith("weir_"));
  const having = (role) => all.filter((i) => (columns[i].role ?? "") === role), timed = (i) => isTime(columns[i].type);
  const keys = [...having("window"), ...having("key")], plain = having("");
  const time = [...keys, ...plain].find(timed) ?? -1;
  const measures = all.filter((i) => isNumber(columns[i].type) && !keys.includes(i) && (columns[i].role || !identifies(columns[i])));
  // In plain rows such as (meter, at, kwh), the leading integer is a category.
  if (!keys.length && measures.length > 1 && measures[0] === all[0] && plain[0] === all[0] && !isQuantity(columns[all[0]])) measures.shift();
  const labels = (list) => list.filter((i) => !timed(i) && !measures.includes(i));
  return { time, measures, categories: labels(labels(keys).length ? keys : plain) };
}

/** @type {(row: Row, categories: number[]) => string} */
export const labelOf = (row, categories) => categories.map((i) => row[i] ?? "NULL").join(" · ");

/**
 * Sorts items by value, largest first and NULL last.
 * @type {(items: Item[]) => Item[]}
 */
export const ranked = (items) => items.toSorted((a, b) =>
  (a.value === null || b.value === null ? (a.value === null) - (b.value === null) : compare(b.value, a.value)));

/**
 * Arranges points as one series for each label. Points with the same time and label are all kept, never added.
 * @param {Point[]} points
 * @returns {Curves}
 */
export function curvesOf(points) {
  const placed = points.map((point) => ({ point, x: seconds(point.time) }))
    .filter(({ x }) => Number.isFinite(x)).sort((a, b) => a.x - b.x);
  const sizes = new Map();
  for (const { point: { label, value } } of placed) sizes.set(label, (sizes.get(label) ?? 0) + Math.abs(Number(value) || 0));
  // Many labels, of which few occur at any one time, indicate single events.
  const scattered = sizes.size > SERIES && 3 * placed.length < sizes.size * new Set(placed.map(({ x }) => x)).size;
  const labels = scattered ? [""] : [...sizes.keys()].sort((a, b) => sizes.get(b) - sizes.get(a)).slice(0, SERIES).sort();
  const series = new Map(labels.map((label) => [label, []])), xs = [], times = [];
  let first = 0; // the index of the first entry with the current time
  for (const { point, x } of placed) {
    const list = series.get(scattered ? "" : point.label);
    if (!list) continue;
    if (xs.at(-1) !== x) first = xs.length;
    const at = Math.max(first, list.length);
    [xs[at], times[at], list[at]] = [x, point.time, point];
  }
  return {
    x: xs, times, scattered, omitted: scattered ? 0 : sizes.size - labels.length,
    series: [...series].map(([label, list]) => ({ label, points: Array.from(xs, (_, i) => list[i]) })),
  };
}
