// Shows which database the page addresses, and who can read it.
import { html } from "./html.js";
import { Part, Table } from "./parts.js";
import { count, listed, plain } from "./text.js";
import * as node from "./node.js";

const SHARED = "weir";

/** The private databases that the user can open on this node. */
const choices = (world) => [...new Set([node.database, ...(world?.databases ?? []).filter((d) => d.open).map((d) => d.database)])].filter(Boolean).sort();

const orgsOf = (world) => world.databases.filter((d) => d.database === node.database);

/** Loads the other console anew, so that no key, query or row passes from one database to another. */
function go({ target }) {
  const chosen = target.value;
  target.value = node.database || SHARED; // the browser may restore this page later
  location.assign(chosen === SHARED ? "/" : `/db/${chosen}/`);
}

/** Names the database, and offers the others. */
export const Switch = ({ world }) => choices(world).length > 0 && html`<select class="database" aria-label="Database"
    value=${node.database || SHARED} onChange=${go}>
  <option value=${SHARED}>${SHARED} (shared)</option>
  ${choices(world).map((name) => html`<option value=${name}>${name}</option>`)}</select>`;

/** Says whose nodes store the database, unless the shared one is the only choice. */
export function Readers({ world }) {
  if (!choices(world).length) return null;
  const orgs = orgsOf(world).map((d) => (d.observer ? `${d.org} (observer)` : d.org));
  return html`<p class="readers">${!node.database ? html`<strong>Shared database.</strong> Every node of the network can read it.`
    : html`<strong>Private database ${node.database}.</strong> Only the nodes of ${plain(listed(orgs)) || "its members and observers"} can read it.`}</p>`;
}

/** Lists the organisations of this private database. */
export function Members({ world }) {
  const unsigned = "Unsigned headers";
  return html`<${Part} title="Members" note="A proof needs more than two thirds of the members.">
    <${Table} caption="Table of members" numbers=${[unsigned]} titles=${["Organisation", "Status", unsigned]}>
      ${orgsOf(world).map(({ org, observer, behind }) => html`<tr key=${org}><th scope="row">${plain(org)}</th>
        <td>${observer ? "observer" : "member"}</td><td class="number">${behind === null ? "" : count(Number(behind))}</td></tr>`)}<//><//>`;
}

/** Says from which private database a verdict is. Anybody can take the name of a dropped one, so it lists the members. */
export const Origin = ({ proof: { database } }) => database && html`<p class="origin">
  This is from the private database <code>${plain(database.name)}</code> of ${plain(listed(database.members))}.</p>`;
