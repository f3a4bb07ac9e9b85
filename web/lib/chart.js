// Draws charts: values over time with uPlot, and categories as bars. Only positions are computed from JavaScript
// numbers. Every value that is shown as text is the original text of its row.
import uPlot from "../packages/uplot-1.6.32/uPlot.esm.js";
import { grouped } from "./decimal.js";
import { Component, html } from "./html.js";
import { Part } from "./parts.js";
import { curvesOf, defaultMeasure, labelOf, rolesOf, SERIES } from "./series.js";
import { brief, codes, count, plain } from "./text.js";

/** @typedef {import("./series.js").Curves} Curves */

const BARS = 12; // maximum bars in the chart of a result
const DAY = 86_400;

const tick = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 6 });
const dark = globalThis.matchMedia?.("(prefers-color-scheme: dark)");

/**
 * Returns the time zone of an axis: the browser's for absolute times, and otherwise UTC, which shows them as written.
 * @type {(type: string) => string}
 */
export const zoneOf = (type) => (type.includes("with time zone") && new Intl.DateTimeFormat("en").resolvedOptions().timeZone) || "UTC";

/**
 * Labels the ticks of a time axis, with the date below the first tick of each day.
 * @param {number[]} splits seconds since 1970
 * @param {number} step seconds between ticks
 * @param {string} timeZone
 * @returns {string[]}
 */
function timeLabels(splits, step, timeZone) {
  const format = (options) => {
    const formatter = new Intl.DateTimeFormat("en-GB", { ...options, timeZone });
    return splits.map((at) => formatter.format(at * 1000));
  };
  const date = { day: "numeric", month: "short" };
  const upper = format(step >= DAY ? date
    : { hour: "2-digit", minute: "2-digit", second: step < 60 ? "2-digit" : undefined, fractionalSecondDigits: step < 1 ? 3 : undefined });
  const lower = format(step >= DAY ? { year: "numeric" } : date);
  return upper.map((text, i) => (lower[i] === lower[i - 1] ? text : `${text}\n${lower[i]}`));
}

/**
 * Returns the options of uPlot, with the font and colours that the style sheet gives to the element.
 * @param {HTMLElement} element
 * @param {Curves} curves
 * @param {string} zone
 * @param {(index: number | null) => void} onCursor
 * @returns {object}
 */
function optionsOf(element, { series, scattered }, zone, onCursor) {
  const css = getComputedStyle(element), em = Math.round(parseFloat(css.fontSize));
  const colour = (name) => () => css.getPropertyValue(name).trim();
  const axis = { font: `${em}px system-ui, sans-serif`, stroke: colour("--soft"), ticks: { show: false } };
  const widest = (labels) => Math.max(1, ...(labels ?? []).map((label) => label.length));
  return {
    width: element.clientWidth, height: element.clientHeight, padding: [em, Math.round(2.5 * em), 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false } },
    hooks: { setCursor: [(plot) => onCursor(plot.cursor.idx)] },
    tzDate: (at) => uPlot.tzDate(new Date(at * 1000), zone),
    scales: {
      x: { range: (_, min, max) => (min === max ? [min - 60, max + 60] : [min, max]) },
      y: { range: (_, min, max) => uPlot.rangeNum(Math.min(0, min), Math.max(0, max) || (min < 0 ? 0 : 1), 0.1, true) },
    },
    axes: [
      { ...axis, grid: { show: false }, space: (_, i, min, max) => (max - min < 60 ? 9 : 6) * em, // wider for fractions of seconds
        size: 3.6 * em, gap: 0.6 * em, values: (_, splits, i, space, step) => timeLabels(splits, step, zone) },
      { ...axis, grid: { stroke: colour("--line"), width: 1 }, space: 3 * em,
        size: (_, labels) => Math.ceil((0.7 * widest(labels) + 1) * em), values: (_, splits) => splits.map((n) => tick.format(n)) },
    ],
    series: [{}, ...series.map((_, i) => ({
      stroke: colour(`--series-${i}`), width: em / 7, spanGaps: true,
      fill: series.length === 1 && !scattered ? colour("--area") : undefined,
      points: { size: em / (scattered ? 4 : 2.5), fill: colour(`--series-${i}`), ...(scattered && { show: true }) },
      ...(scattered && { paths: () => null }),
    }))],
  };
}

/**
 * A chart over time. The line above it shows the exact values at the pointer, or else the latest ones.
 * @extends {Component<{curves: Curves, name: string, zone: string}>}
 */
export class TimeChart extends Component {
  componentDidMount() {
    this.observer = new ResizeObserver(this.draw);
    this.observer.observe(this.element);
    dark.addEventListener("change", this.draw);
  }
  componentDidUpdate(old) { if (old.curves !== this.props.curves) this.draw(); }
  componentWillUnmount() {
    this.observer?.disconnect();
    dark.removeEventListener("change", this.draw);
    this.plot?.destroy();
  }

  /** Updates the data. It creates the plot anew if anything else has changed. */
  draw = () => {
    const { element, props: { curves, zone } } = this;
    const finite = (point) => (point?.value && Number.isFinite(Number(point.value)) ? Number(point.value) : null);
    const data = [curves.x, ...curves.series.map(({ points }) => points.map(finite))];
    const shape = [element.clientWidth, element.clientHeight, data.length, curves.scattered, zone, dark.matches].join();
    if (shape === this.shape) {
      this.plot.setData(data);
      return;
    }
    this.shape = shape;
    this.plot?.destroy();
    this.plot = new uPlot(optionsOf(element, curves, zone, (index) => this.setState({ index })), data, element);
  };

  render({ curves: { times, series }, name }, { index }) {
    const at = Math.min(index ?? Infinity, times.length - 1);
    return html`<figure class="chart">
      <figcaption><span class="soft">${times[at]}</span>${series.map(({ label, points }, i) => html`
        <span class="key series-${i}">${plain(points[at]?.label || label || name)}${" "}
          <b>${points[at] ? brief(grouped(points[at].value ?? "NULL")) : "no row"}</b></span>`)}</figcaption>
      <div class="plot" role="img" aria-label="${codes(name)} over time" ref=${(e) => { this.element = e; }} />
    </figure>`;
  }
}

/**
 * Draws one labelled bar for each item. Negative values extend to the left of zero.
 * @param {{items: import("./series.js").Item[], name: string}} props
 */
export function Bars({ items, name }) {
  const lengths = items.map(({ value }) => (Number.isFinite(Number(value)) ? Number(value) : 0));
  const least = Math.min(0, ...lengths), range = Math.max(0, ...lengths) - least || 1;
  const x = (length) => (100 * ((length - least) / range)).toFixed(2);
  return html`<ol class="bars" aria-label=${codes(name)}>${items.map(({ label, value }, i) => html`<li>
    <span title=${codes(label)}>${plain(label)}</span><b>${brief(grouped(value ?? "NULL"))}</b>
    <svg viewBox="0 0 100 1" preserveAspectRatio="none" aria-hidden="true"><path d="M${x(0)} 0H${x(lengths[i])}V1H${x(0)}Z" /></svg>
  </li>`)}</ol>`;
}

/**
 * Whether a result can be drawn: it needs a measure, and a time or several categories.
 * @param {{columns: import("./series.js").Column[], rows: import("./series.js").Row[]}} answer
 * @returns {boolean}
 */
export function drawable({ columns, rows }) {
  const { time, categories, measures } = rolesOf(columns);
  return measures.length > 0 && (time >= 0 ? rows.length > 0 : categories.length > 0 && rows.length > 1);
}

/**
 * The section with the chart of a drawable result, and a choice of its measures.
 * @extends {Component<{answer: object, first?: number, note?: unknown}>}
 */
export class Chart extends Component {
  /** @returns {Curves} the same object until the rows or the measure change */
  curves(rows, { time, categories }, column) {
    if (this.cache?.rows !== rows || this.cache.column !== column) {
      const points = rows.map((row) => ({ time: row[time], label: labelOf(row, categories), value: row[column] }));
      this.cache = { rows, column, curves: curvesOf(points) };
    }
    return this.cache.curves;
  }

  render({ answer: { columns, rows }, first, note }, { chosen = first }) {
    const roles = rolesOf(columns), { time, categories, measures } = roles;
    const column = measures.includes(chosen) ? chosen : defaultMeasure(columns, measures), { name } = columns[column];
    const curves = time >= 0 && this.curves(rows, roles, column), zone = curves && zoneOf(columns[time].type);
    const scope = !curves ? rows.length > BARS && `The first ${BARS} rows.`
      : [curves.omitted > 0 && `The ${SERIES} largest of ${count(SERIES + curves.omitted)} series. `,
        columns[time].type.includes("with time zone") && `The axis is in ${zone}.`];
    return html`<${Part} title="Chart" note=${html`<p>${scope}</p>${note}`}>
      <div class="measures" role="group" aria-label="Measure">${measures.map((i) => html`<button class="quiet"
        aria-pressed=${i === column} onClick=${() => this.setState({ chosen: i })}>${plain(columns[i].name)}</button>`)}</div>
      ${curves ? html`<${TimeChart} curves=${curves} name=${name} zone=${zone} />`
        : html`<${Bars} name=${name} items=${rows.slice(0, BARS).map((row) => ({ label: labelOf(row, categories), value: row[column] }))} />`}
    <//>`;
  }
}
