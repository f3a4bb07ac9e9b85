// What a stream takes in: up to when it is complete, and what it had to set aside.
import { html } from "./html.js";
import { Rolling } from "./parts.js";
import { count, plain, span, stamp } from "./text.js";

export const Figure = ({ title, value, children }) => html`<div class="figure">
  <h3>${title}</h3><p class="value"><${Rolling} text=${value} /></p><p class="soft">${children}</p></div>`;

export const link = (relation) => `#/data/${encodeURIComponent(relation.text)}`;

/** How far a watermark is behind the block that it stands in. */
export function behind(mark, tables) {
  const late = tables.time - Date.parse(mark.upto);
  return late > 0 ? `${span(late)} behind.` : "Nothing is behind.";
}

export function Intake({ relation, tables }) {
  const mark = relation.watermarks?.[0], late = tables.part(relation, "late"), bad = tables.part(relation, "rejected");
  return html`<div class="figures">
    ${mark?.upto ? html`<${Figure} title="Complete up to" value=${stamp(mark.upto, tables.time)}>
        By ${plain(mark.column)}. ${behind(mark, tables)}
        ${mark.waits > 0 && ` The stream waits ${span(mark.waits * 1000)} for slow senders.`}<//>`
      : html`<${Figure} title="Rows" value=${count(relation.rows ?? 0)}>
        ${mark ? "No row has come yet." : "Without a watermark, no row is late."}<//>`}
    <${Figure} title="Came too late" value=${count(relation.late ?? 0)}>
      ${relation.late ? html`Windows that had closed leave them out. ${late && html`<a href=${link(late)}>See them</a>`}`
        : "All rows came in time."}<//>
    <${Figure} title="Rejected" value=${count(relation.rejected ?? 0)}>
      ${relation.rejected ? html`They break a rule of the stream. ${bad && html`<a href=${link(bad)}>See them</a>`}`
        : "All rows fit the stream."}<//>
  </div>`;
}
