// Shows which database the page addresses, and who is in a private one.
import { html, Component } from "./html.js";
import { Part, Table } from "./parts.js";
import { count, listed, plain } from "./text.js";
import * as node from "./node.js";

const SHARED = "weir";
const SINCE = 5; // the first protocol version with private databases
const OFTEN = 5_000; // milliseconds between polls of the members

/** Names the database, and offers the others that the user can open on this node. */
export class Switch extends Component {
  componentDidMount() { this.list(); }
  componentDidUpdate(old) { if (old.world !== this.props.world) this.list(); }

  list = async () => {
    const { world } = this.props;
    if (!world || world.light || world.status.protocol_version < SINCE) return;
    try {
      const { rows } = await node.query("SELECT database FROM weir_databases WHERE own AND epoch > 0");
      this.setState({ others: rows.flat() });
    } catch { /* the present name is still shown */ }
  };

  /** Loads the other console anew, so that no key, query or row passes from one database to another. */
  go = ({ target }) => {
    const chosen = target.value;
    target.value = node.database || SHARED; // the browser may restore this page later
    location.assign(chosen === SHARED ? "/" : `/db/${chosen}/`);
  };

  render(_, { others = [] }) {
    const names = [...new Set([node.database, ...others])].filter(Boolean).sort();
    return names.length > 0 && html`<select class="database" aria-label="Database" value=${node.database || SHARED}
        onFocus=${this.list} onChange=${this.go}>
      <option value=${SHARED}>${SHARED} (shared)</option>
      ${names.map((name) => html`<option value=${name}>${name}</option>`)}</select>`;
  }
}

/** Lists the organisations of this private database. */
export class Members extends Component {
  componentDidMount() { this.ask(); this.timer = setInterval(() => { if (!document.hidden) this.ask(); }, OFTEN); }
  componentWillUnmount() { clearInterval(this.timer); }
  async ask() {
    try {
      this.setState(await node.query(`SELECT org, CASE WHEN observer THEN 'observer' ELSE 'member' END, unsigned_headers
        FROM weir_databases WHERE database = '${node.database}' ORDER BY org`));
    } catch { /* the page header reports it */ }
  }
  render(_, { rows = [] }) {
    const unsigned = "Unsigned headers";
    return html`<${Part} title="Members" note="Only their nodes can read it. A proof needs more than two thirds of the members.">
      <${Table} caption="Table of members" numbers=${[unsigned]} titles=${["Organisation", "Status", unsigned]}>
        ${rows.map(([org, status, behind]) => html`<tr key=${org}><th scope="row">${plain(org)}</th><td>${status}</td>
          <td class="number">${behind === null ? "" : count(Number(behind))}</td></tr>`)}<//><//>`;
  }
}

/** Says from which private database a verdict is. Anybody can take the name of a dropped one, so it lists the members. */
export const Origin = ({ proof: { database } }) => database && html`<p class="origin">
  This is from the private database <code>${plain(database.name)}</code> of ${plain(listed(database.members))}.</p>`;
