// Shows the input rows behind a row of a view.
import { html, Component } from "./html.js";
import { Failure, Note, Table } from "./parts.js";
import { qualified, quoted } from "./sql.js";
import { count, plain, short, some } from "./text.js";

const FEW = 50, MORE = 1_000; // rows shown initially, and added by each click
const DEEPEST = 8; // levels that are indented
const ASKED = 100; // rows that one query may select

/** Returns a query for one displayed row of a view: by its key if that is visible, and otherwise by its values. */
export function rowQuery(relation, row) {
  const { key, columns } = relation, keyed = key.length > 0 && key.every((k) => k < columns.length);
  const by = keyed ? key : relation.rows === 1 ? [] : [...columns.keys()].filter((i) => !/^json(\[\])?$/.test(columns[i].type));
  const tests = by.map((i) => `${quoted(columns[i].name)} ${row[i] === null ? "IS NULL" : `= '${row[i].replaceAll("'", "''")}'`}`);
  return `SELECT * FROM ${qualified(relation)}${tests.length ? ` WHERE ${tests.join(" AND ")}` : ""}${keyed ? "" : ` LIMIT ${ASKED}`}`;
}

const values = ({ columns, values: list }) => list.map((v, i) => html`${i > 0 && ", "}<span class="soft">${plain(columns[i])}</span>
  ${" "}${v === null ? html`<span class="soft">NULL</span>` : plain(v)}`);

/** The rows of a lineage, each indented below the row that was computed from it. */
export class Inputs extends Component {
  render({ lineage: { rows, notices = [], checked = [] } }, { more = 0 }) {
    if (!rows.length) return html`<p>The view no longer has this row.</p>`;
    const limit = FEW + more;
    return html`${notices.map((n) => html`<${Note} tone="wait" title=${plain(n)} />`)}
      <${Table} caption="Input rows" titles=${["relation", "row", "producer", "signing key", "offset", "height"]}
        numbers=${["offset", "height"]}>
        ${rows.slice(0, limit).map((r) => html`<tr>
          <th scope="row">${"\u2003".repeat(Math.min(r.depth, DEEPEST))}${r.depth > 0 && html`<span class="soft">↳ </span>`}${plain(r.relation)}</th>
          <td class="prose">${values(r)}${r.count !== 1 && html` <span class="soft">(${count(r.count)} times)</span>`}
            ${r.repeated && html` <span class="soft">(inputs above)</span>`}</td>
          <td>${plain(r.producer ?? "")}</td>
          <td title=${r.signing_key}>${r.kind === "stream" && (short(r.signing_key) || "unknown")}</td>
          <td class="number">${r.offset !== undefined && count(r.offset)}</td>
          <td class="number">${r.height !== undefined && count(r.height)}</td></tr>`)}<//>
      ${rows.length > limit && html`<button class="quiet" onClick=${() => this.setState({ more: more + MORE })}>
        Show more (${some(rows.length - limit, "row")} remaining)</button>`}
      ${checked.length > 0 && html`<ul class="checked">${checked.map((s) => html`<li>${plain(s)}</li>`)}</ul>`}`;
  }
}

/** Fetches and shows the lineage of a query. Its children follow the rows. */
export class Lineage extends Component {
  componentDidMount() { this.trace(); }
  trace = () => {
    const { signal } = (this.gone = new AbortController());
    this.setState({ error: null });
    this.props.fetch(signal).then((lineage) => this.setState({ lineage }), (error) => signal.aborted || this.setState({ error }));
  };
  componentWillUnmount() { this.gone.abort(); }
  render({ children }, { lineage, error }) {
    if (error) return html`<${Failure} error=${error} onRetry=${this.trace} />`;
    if (!lineage) return html`<p class="soft" role="status">Tracing the row.</p>`;
    return html`<${Inputs} lineage=${lineage} />${lineage.rows.length > 0 && children}`;
  }
}
