// Shows what a script would change, as this node computes it: see POST /v1/preview.
import { html, Component } from "./html.js";
import { whySuspended } from "./codes.js";
import { Diff } from "./diff.js";
import { Failure, Note, Part, sentence, Table } from "./parts.js";
import { cell, codes, count, isNumber, listed, plain } from "./text.js";
import * as node from "./node.js";

const MOST = 10_000; // rows of each relation that a node returns

/** @param request the body of the request */
export class Preview extends Component {
  componentDidMount() { this.compute(); }
  componentWillUnmount() { this.gone.abort(); }
  compute = async () => {
    const { limit } = this;
    this.gone?.abort();
    const { signal } = (this.gone = new AbortController());
    this.setState({ preview: null, error: null });
    const update = await node.preview({ ...this.props.request, limit }, signal).then((preview) => ({ preview }), (error) => ({ error }));
    if (!signal.aborted) this.setState(update);
  };
  more = () => { this.limit = MOST; this.compute(); };
  render(_, { preview, error }) {
    const again = html`<p><button class="quiet" onClick=${this.compute}>Compute it again</button></p>`;
    if (!preview) return html`<${Part} title="Preview" note=${error && again}>
      ${!error ? html`<p class="soft" role="status">This node is computing what would change.</p>`
        : /no such route/.test(error.message) ? html`<${Note} title="This node computes no previews.">Open this page on a full node.<//>`
        : html`<${Failure} error=${error} />`}<//>`;
    const { height, definitions = [], relations = [], effects = [], uses = [], cancels = [], partial = [] } = preview;
    const named = (change) => relations.filter((r) => r.change === change).map((r) => r.name), same = named("unchanged"), hidden = named("hidden");
    const changed = relations.filter((r) => r.change !== "unchanged" && r.change !== "hidden");
    return html`<${Part} title="Difference" note="Of the definitions, before and after">
        ${!definitions.length && html`<p>No definition would change.</p>`}
        <ol class="versions">${definitions.map((d) => html`<li>
          <h3>${plain(d.name)} <span class="soft">${plain(d.kind)}, ${!d.before ? "created" : d.after ? "changed" : "dropped"}</span></h3>
          <${Diff} before=${d.before} after=${d.after} /></li>`)}</ol>
        ${effects.map((e) => html`<p>${plain(`${e.kind} ${e.name}: ${e.effect}.`)}</p>`)}
        ${cancels.map((c) => html`<p><strong class="stop">It would cancel proposal ${c.proposal}: ${plain(c.cause)}.</strong></p>`)}
        ${uses.length > 0 && html`<p class="soft">It uses ${plain(listed(uses.map((u) => `${u.kind} ${u.name} of ${u.owner}`)))}.</p>`}<//>
      <${Part} title="Preview" note=${html`What would change in the rows of block ${count(height)}. This node computed it, without a proof.${again}`}>
        ${partial.length > 0 && html`<p><strong class="wait">This is computed as if the rows that you may not read did not exist in ${plain(listed(partial))}.</strong></p>`}
        <ol class="versions effects">${changed.map((r) => html`<${Effect} ...${r} onMore=${!this.limit && this.more} />`)}
          ${!changed.length && !effects.length && html`<li>No row ${hidden.length > 0 && "that you may read "}would change.</li>`}
          ${hidden.length > 0 && html`<li><strong class="wait">You may not read ${plain(listed(hidden))}, which could change too.</strong></li>`}
          ${same.length > 0 && html`<li class="soft">Unchanged: ${plain(listed(same))}.</li>`}</ol><//>`;
  }
}

function Effect(effect) {
  const { name, kind, change, reason, columns_before: old = [], columns_after: fresh = [], totals = [], rows = [], onMore } = effect;
  const title = html`<h3>${plain(name)} <span class="soft">${plain(kind)}, ${plain(change)}</span></h3>`;
  if (change === "suspended") return html`<li>${title}<p><strong class="stop">It would be suspended.</strong> ${plain(whySuspended(reason))}</p></li>`;
  const counts = ["inserted", "updated", "deleted"].filter((what) => effect[what]), affected = counts.reduce((sum, what) => sum + effect[what], 0);
  const figures = [{ column: html`<span class="soft">rows</span>`, before: String(effect.rows_before ?? 0), after: String(effect.rows_after ?? 0) },
    ...totals.map((t) => ({ ...t, column: html`<span class="soft">sum of</span> ${plain(t.column)}` }))];
  return html`<li>${title}
    <p>${counts.length > 0 && `Rows: ${listed(counts.map((what) => `${count(effect[what])} ${what}`))}. `}${plain(sentence(reason ?? ""))}
      ${change === "changed" && plain(columnChanges(old, fresh))}</p>
    <div class="sums"><${Table} caption="Totals of ${codes(name)}" titles=${["total", "before", "after", "change"]} numbers=${["before", "after", "change"]}>
      ${figures.map(({ column, before, after }) => html`<tr><th scope="row">${column}</th>
        <td class="number">${plain(before ?? "–")}</td><td class="number">${plain(after ?? "–")}</td>
        <td class="number"><strong>${difference(before, after)}</strong></td></tr>`)}<//></div>
    ${rows.length > 0 && html`<${Examples} name=${name} old=${old} fresh=${fresh} rows=${rows} />`}
    ${rows.length > 0 && rows.length < affected && html`<p class="soft">These are ${count(rows.length)} of the ${count(affected)} rows.${" "}
      ${onMore && html`<button class="quiet" onClick=${onMore}>Show ${affected > MOST ? count(MOST) : "all"}</button>`}</p>`}</li>`;
}

function columnChanges(old, fresh) {
  const type = (columns, name) => columns.find((c) => c.name === name)?.type;
  return [
    ...fresh.map((c) => (!type(old, c.name) ? `Column ${c.name} is added.`
      : type(old, c.name) !== c.type && `Column ${c.name} changes from ${type(old, c.name)} to ${c.type}.`)),
    ...old.map((c) => !type(fresh, c.name) && `Column ${c.name} is dropped.`),
  ].filter(Boolean).join(" ");
}

/** Returns the exact change between two decimal texts with its sign, or "" if there is none. */
export function difference(before, after) {
  const parts = [before ?? "0", after ?? "0"].map((text) => text.match(/^(-?\d+)(?:\.(\d+))?$/));
  if (parts.includes(null)) return "";
  const scale = Math.max(...parts.map(([, , fraction = ""]) => fraction.length));
  const [a, b] = parts.map(([, whole, fraction = ""]) => BigInt(whole + fraction.padEnd(scale, "0")));
  if (a === b) return "";
  const digits = String(b > a ? b - a : a - b).padStart(scale + 1, "0"), point = digits.length - scale;
  return `${b > a ? "+" : "−"}${digits.slice(0, point)}${scale ? "." : ""}${digits.slice(point)}`;
}

/** Shows changed rows. Columns are matched by name, and dropped ones come last. */
function Examples({ name, old, fresh, rows }) {
  const index = (columns, column) => columns.findIndex((c) => c.name === column.name);
  const all = [...fresh, ...old.filter((c) => index(fresh, c) < 0)], side = (c) => (isNumber(c.type) ? "number" : "");
  const value = ({ before, after }, c) => {
    const was = before?.[index(old, c)], is = after?.[index(fresh, c)];
    if (was === is) return was !== undefined && cell(was, c.type);
    return [was !== undefined && html`<del>${cell(was, c.type)}</del>`, " ", is !== undefined && html`<ins>${cell(is, c.type)}</ins>`];
  };
  return html`<div class="scroll" tabindex="0" role="region" aria-label="Changed rows of ${codes(name)}"><table>
    <thead><tr><th scope="col">row</th>${all.map((c) => html`<th scope="col" class=${side(c)}>${plain(c.name)}</th>`)}</tr></thead>
    <tbody>${rows.map((row) => html`<tr><td class="soft">${!row.before ? "inserted" : row.after ? "updated" : "deleted"}</td>
      ${all.map((c) => html`<td class=${side(c)}>${value(row, c)}</td>`)}</tr>`)}</tbody></table></div>`;
}
