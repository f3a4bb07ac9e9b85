// Ingestion figures of a stream: its watermark, and its late and rejected rows.
import { html } from "./html.js";
import { Rolling } from "./parts.js";
import { count, plain, span, stamp } from "./text.js";

export const Figure = ({ title, value, children }) => html`<div class="figure">
  <h3>${title}</h3><p class="value"><${Rolling} text=${value} /></p><p class="soft">${children}</p></div>`;

export const link = (relation) => `#/data/${encodeURIComponent(relation.text)}`;

/** Describes how far a watermark lags behind the block time. */
export function behind(mark, tables) {
  const late = tables.time - Date.parse(mark.upto);
  return late > 0 ? `${span(late)} behind.` : "No lag.";
}

export function Intake({ relation, tables }) {
  if (relation.private) return html`<p class="soft">Only roles that can read all its rows see these figures.</p>`;
  const mark = relation.watermarks?.[0], late = tables.part(relation, "late"), bad = tables.part(relation, "rejected");
  return html`<div class="figures">
    ${mark?.upto ? html`<${Figure} title="Complete up to" value=${upTo(mark, relation, tables)}>
        By ${plain(mark.column)}. ${behind(mark, tables)}
        ${mark.waits > 0 && ` The stream waits ${span(mark.waits * 1000)} for slow producers.`}<//>`
      : html`<${Figure} title=${relation.approximate ? "Rows, at least" : "Rows"} value=${count(relation.rows ?? 0)}>
        ${mark ? "No rows have arrived yet." : "Without a watermark, no row is late."}<//>`}
    <${Figure} title="Late rows" value=${count(relation.late ?? 0)}>
      ${relation.late ? html`Windows that had already closed omit them. ${late && html`<a href=${link(late)}>See them</a>`}`
        : "All rows arrived on time."}<//>
    <${Figure} title="Rejected" value=${count(relation.rejected ?? 0)}>
      ${relation.rejected ? html`They violate a rule of the stream. ${bad && html`<a href=${link(bad)}>See them</a>`}`
        : "No rows were rejected."}<//>
  </div>`;
}

/** Formats a watermark of a relation. Only a timestamptz is in a zone. */
export const upTo = ({ upto, column }, { columns }, tables) =>
  stamp(upto, tables.time) + (columns.some((c) => c.name === column && c.type.endsWith(" with time zone")) ? " UTC" : "");
