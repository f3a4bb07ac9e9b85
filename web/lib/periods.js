// Shows the closed periods of a closing view.
import { html } from "./html.js";
import { utc } from "./history.js";
import { link } from "./intake.js";
import { Part, Table } from "./parts.js";
import { Polled, records } from "./polled.js";
import { qualified, quoted } from "./sql.js";
import { count, plain, some } from "./text.js";
import * as node from "./node.js";

const SHOWN = 24; // periods

/** Renders nothing unless the view has the relations that create_closing_view makes. */
export function Periods({ relation, tables }) {
  const [periods, closed, adjustments] = ["periods", "closed", "adjustments"].map((part) =>
    tables.all.find((r) => r.schema === relation.schema && r.owner === relation.owner && r.name === `${relation.name}_${part}`));
  if (relation.kind !== "view" || !periods || !closed || !adjustments) return null;
  const load = (signal) => records(`SELECT ${quoted(periods.columns[0].name)} AS period, ${utc("closed_at")}, height, row_count, failed_rows
    FROM ${qualified(periods)} ORDER BY 1 DESC LIMIT ${SHOWN}`, signal);
  const numbers = ["block", "rows", "failed rows"];
  return html`<${Part} title="Closed periods" note="Their rows are final. Later changes appear as adjustments.">
    <${Polled} version=${tables.height} load=${load} show=${(all) => (!all.length ? html`<p>No period has been closed.</p>` : html`
      <${Table} caption="Table of closed periods" titles=${["period", "closed", ...numbers]} numbers=${numbers}>
        ${all.map((p) => html`<tr><th scope="row">${plain(p.period)}</th><td>${p.closed_at}</td>
          ${[p.height, p.row_count, p.failed_rows].map((n) => html`<td class="number">${n === null ? "" : count(n)}</td>`)}</tr>`)}<//>
      <div class="actions"><a href=${link(closed)}>Closed rows</a><a href=${link(periods)}>All periods</a>
        <a href=${link(adjustments)}>${adjustments.rows === undefined ? "Open adjustments" : some(adjustments.rows, "open adjustment")}</a></div>
      <div class="offline"><p>This writes your statement for a period, which anybody can <a href="#/check">check</a>:</p>
        <pre class="sql">weir statement ${plain(word(qualified(relation)))} ${plain(word(all[0].period))} -o statement.html${node.flag}</pre></div>`)} /><//>`;
}

/**
 * Quotes a text for a shell.
 * @type {(text: string) => string}
 */
const word = (text) => (/^\w[\w.-]*$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);
