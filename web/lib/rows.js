// Shows the rows of a relation and updates them live. After each block, the page fetches the changes
// since the previous one, which include the old values, and then the rows to display. These requests
// end immediately; an open changefeed would occupy one of the browser's six connections to the node.
import { Component, html } from "./html.js";
import * as node from "./node.js";
import { Chart, drawable } from "./chart.js";
import { identifies, rolesOf } from "./series.js";
import { qualified, quoted } from "./sql.js";
import { Failure, Part, Rows } from "./parts.js";
import { count, some } from "./text.js";

const SHOWN = 12, MOST = 200; // rows shown initially, and at most
const WHOLE = 1_000; // largest relation that a proof may include in full
const OFTEN = 1_000; // milliseconds between polls
const REST = 10; // a plain view is read again after this many times as long as its query took
const LATEST = 8, NOTED = 2_000; // changes that are listed, and that are fetched at once
const FRESH = 4_000; // milliseconds for which a change is highlighted
const SORTED = 20_000; // largest view that is sorted by its measure
const TIMED = 1_000_000; // largest view that is sorted by its time
const DRAWN = 2_000; // rows in a chart over time

/** Returns the visible key columns of a relation. */
const keyOf = (relation) => relation.key.filter((k) => k < relation.columns.length);

/** Returns the index of an integer column by which a view's groups can be ranked, or -1. */
export function measure(relation) {
  const { kind, columns } = relation, key = keyOf(relation);
  if (kind !== "view" || relation.of || !key.length || key.some((k) => columns[k].type.startsWith("timestamp"))) return -1;
  return columns.findIndex((c, i) => !key.includes(i) && !identifies(c) && (c.type === "bigint" || c.type === "integer"));
}

/** Returns a query for the most interesting rows: the newest, the largest, or the first by key. */
export function question(relation, limit = MOST) {
  if (relation.kind === "stream") {
    return `SELECT weir_offset, * FROM ${qualified(relation)} WHERE weir_offset >= ${Math.max(0, (relation.next ?? 0) - limit)} ORDER BY weir_offset DESC LIMIT ${limit}`;
  }
  const timed = (relation.plain || relation.rows <= TIMED) && relation.columns[rolesOf(relation.columns).time]; // newest first, like late rows
  const by = relation.columns.some((c) => c.name === "weir_offset") ? "weir_offset"
    : (timed || (relation.rows <= SORTED && relation.columns[measure(relation)]))?.name;
  const order = by ? ` ORDER BY ${quoted(by)} DESC${relation.columns.some((c) => c.name === by && c.not_null) ? "" : " NULLS LAST"}` : "";
  return `SELECT * FROM ${qualified(relation)}${order} LIMIT ${limit}`;
}

/**
 * Like question, but for a proof. In key order a proof needs only the displayed rows; in any other order it
 * needs all.
 */
export function provable(relation, limit) {
  const { key, columns, rows, kind } = relation;
  if (kind === "stream" || !key.length || rows <= WHOLE) return question(relation, limit);
  return `SELECT * FROM ${qualified(relation)} ORDER BY ${key.map((k) => quoted(columns[k].name)).join(", ")} LIMIT ${limit}`;
}

/**
 * Pairs the changes of each key into `before` and `now`, which are null for an insertion and a deletion
 * respectively.
 */
function paired(list, keyOf) {
  const out = new Map();
  for (const { height, diff, row } of list) {
    const key = keyOf(row), one = out.get(key) ?? { key, before: diff < 0 ? row : null };
    out.delete(key); // move the key to the end
    out.set(key, { ...one, height, now: diff > 0 ? row : null });
  }
  return [...out.values()];
}

export class Live extends Component {
  marks = new Map(); // key of a row -> { at, before }
  latest = []; // recent changes, newest first

  constructor({ relation }) {
    super();
    const key = relation.kind === "stream" ? [0] : keyOf(relation);
    this.keyOf = (row) => JSON.stringify(key.length ? key.map((k) => row[k]) : row);
  }
  componentDidMount() { this.look(); }
  componentDidUpdate() { this.look(); }
  componentWillUnmount() { this.gone = true; clearTimeout(this.timer); }

  /** Refreshes the rows if there has been a block since the last refresh. */
  async look() {
    const { relation, world: { tables: { height } } } = this.props;
    if (this.asking || this.gone || height === this.height || Date.now() - (this.asked ?? 0) < OFTEN) return;
    Object.assign(this, { asking: true, asked: Date.now() });
    try {
      if (await this.changed(relation, height) || this.state.error || relation.errors !== this.errors) {
        const answer = await node.query(question(relation, rolesOf(relation.columns).time >= 0 ? DRAWN : MOST));
        if (!this.gone) this.setState({ answer, error: null });
        if (relation.plain) this.asked += REST * (Date.now() - this.asked);
        clearTimeout(this.timer);
        this.timer = setTimeout(() => this.setState({}), FRESH + 50); // remove the highlights
      }
      Object.assign(this, { height, errors: relation.errors });
    } catch (error) {
      if (!this.gone) this.setState({ error });
    }
    this.asking = false;
  }

  /** Returns whether the rows may have changed since the last refresh, and records the changes. */
  async changed(relation, height) {
    const now = Date.now(), first = this.height === undefined;
    for (const [key, { at }] of this.marks) if (now - at > FRESH) this.marks.delete(key);
    if (relation.kind === "stream") {
      const seen = this.next;
      this.next = relation.next;
      for (let i = Math.max(seen, relation.next - MOST); !first && i < relation.next; i++) {
        this.marks.set(JSON.stringify([String(i)]), { at: now, before: null });
      }
      return true; // rows can also be retracted, erased or expire
    }
    if (first || relation.of || relation.plain) return true;
    // If the changes are too many or no longer available, the rows are refreshed without highlights.
    const list = await node.changes(qualified(relation), this.height, height, NOTED).catch(() => null);
    const pairs = paired(list ?? [], this.keyOf);
    for (const { key, before } of pairs) this.marks.set(key, { at: now, before: this.marks.get(key)?.before ?? before });
    this.latest = [...pairs.reverse(), ...this.latest].slice(0, LATEST);
    return !list || list.length > 0;
  }

  /** Returns the previous value of a cell: undefined if it is unchanged, and null if its row is new. */
  was = (row, i) => {
    const mark = this.marks.get(this.keyOf(row));
    if (!mark || Date.now() - mark.at > FRESH) return undefined;
    if (mark.before === null) return i === 0 ? null : undefined;
    return mark.before[i] === row[i] ? undefined : mark.before[i];
  };

  render({ relation, onWhy }, { answer, error, all }) {
    if (error) return html`<${Part} title="Rows"><${Failure} error=${error} /><//>`;
    if (!answer) return html`<${Part} title="Rows"><p class="soft" role="status">Loading.</p><//>`;
    const { columns } = answer, rows = answer.rows.slice(0, MOST), stream = relation.kind === "stream";
    const partial = answer.rows.length === DRAWN && (relation.plain || relation.rows > DRAWN);
    const note = stream ? "Newest first. New rows are highlighted."
      : relation.of || relation.plain ? "" : "Recent changes are highlighted, with the previous value.";
    const rest = (relation.plain || relation.private ? rows.length === MOST : rows.length < (relation.rows ?? 0)) ? `the ${stream ? "last" : "first"} ${some(rows.length, "row")}` : `all ${rows.length}`;
    return html`${!relation.of && !relation.system && drawable(answer) && html`<${Chart} answer=${answer}
        first=${measure(relation)} note=${partial && `Of ${count(DRAWN)} ${relation.plain ? "" : `of the ${count(relation.rows)} `}rows.`} />`}
      <${Part} title="Rows" note=${note}>
      ${rows.length ? html`<${Rows} caption="Rows" columns=${columns} rows=${all ? rows : rows.slice(0, SHOWN)} keyOf=${this.keyOf}
        was=${this.was} onWhy=${onWhy} />` : html`<p>There are no rows.</p>`}
      ${rows.length > SHOWN && html`<button class="quiet" onClick=${() => this.setState({ all: !all })}>
        ${all ? "Show fewer" : `Show ${rest}`}</button>`}<//>
      ${this.latest.length > 0 && relation.rows > MOST && html`<${Latest} columns=${columns} latest=${this.latest} />`}`;
  }
}

/** Lists the latest changes of a relation that has too many rows to display. */
const Latest = ({ columns, latest }) => html`<${Part} title="Latest changes" note="Since this page was opened">
  <${Rows} caption="Latest changes" columns=${[{ name: "block", type: "text" }, { name: "row", type: "text" }, ...columns]}
    rows=${latest.map(({ height, before, now }) => [count(height), !before ? "inserted" : now ? "updated" : "deleted", ...(now ?? before)])} /><//>`;
