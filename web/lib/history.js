// Shows the history of definitions, from weir_definitions.
import { html, Component } from "./html.js";
import { Diff } from "./diff.js";
import { recordsIfAny } from "./polled.js";
import { Sql } from "./sql.js";
import { count, listed, plain, some, upper } from "./text.js";

const FEW = 5; // versions shown initially

const changes = { existing: "existed already", create: "created", replace: "replaced", alter: "altered", drop: "dropped",
  detach: "parted from its closing view" };

/** An SQL expression for a timestamptz as text, whatever the node's time zone is. */
export const utc = (column) => `to_char(${column} AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI') || ' UTC' AS ${column}`;

export const COLUMNS = `object, height, step, kind, schema, name, owner, change, ${utc("changed_at")}, role, proposal`;

export const objectName = ({ schema, name }) => (schema && schema !== "public" ? `${schema}.${name}` : name);
export const changeOf = (version) => changes[version.change] ?? version.change;
export const historyLink = ({ object }) => `#/changes/definition/${object}`;
export const ProposalLink = ({ id }) => html`<a href="#/changes/${id}">proposal ${id}</a>`;

/** Returns the versions of the objects that meet a condition, oldest first, each with the definition `before` it. */
export async function versions(condition, signal) {
  const all = await recordsIfAny(`SELECT ${COLUMNS}, text, to_json(approvers) AS approvers FROM weir_definitions
    WHERE ${condition} ORDER BY object, height, step`, signal, ["approvers"]), current = new Map();
  for (const version of all) {
    version.before = current.get(version.object) ?? "";
    if (!["alter", "drop", "detach"].includes(version.change)) current.set(version.object, version.text);
  }
  return all;
}

/** Shows what a version changed. An alteration is recorded as its statement, not as a new definition. */
export function Change({ version: { change, before, text } }) {
  if (["alter", "existing", "detach"].includes(change)) return html`<${Sql} text=${text} />`;
  return html`<${Diff} before=${before} after=${change === "drop" ? "" : text} />`;
}

function Version({ version: v }) {
  return html`<li><h3>${upper(changeOf(v))}${v.change !== "existing" && html` <span class="soft">in block ${count(v.height)}, ${v.changed_at}</span>`}</h3>
    <p class="soft">${v.role && html`By ${plain(v.role)}${v.proposal && html` in <${ProposalLink} id=${v.proposal} />`}. `}
      ${v.approvers?.length > 0 && html`Approved by ${plain(listed(v.approvers))}. `}
      ${v.change !== "drop" && html`Owned by ${plain(v.owner)}.`}</p>
    <${Change} version=${v} /></li>`;
}

/** Lists the versions of one object, newest first. */
export class History extends Component {
  render({ all }, { more }) {
    if (!all.length) return html`<p class="soft">No change has been recorded. Networks record them from protocol version 4 on.</p>`;
    return html`<ol class="versions">${all.toReversed().slice(0, more ? all.length : FEW).map((v) => html`
      <${Version} key="${v.height} ${v.step}" version=${v} />`)}</ol>
      ${!more && all.length > FEW && html`<button class="quiet" onClick=${() => this.setState({ more: true })}>
        Show ${some(all.length - FEW, "older version")}</button>`}`;
  }
}
