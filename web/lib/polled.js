// Keeps the result of some requests up to date.
import { html, Component } from "./html.js";
import { Failure } from "./parts.js";
import * as node from "./node.js";

/** Runs a query, and returns its rows as objects. The columns that `json` names are decoded. */
export async function records(sql, signal, json = []) {
  const { columns, rows } = await node.query(sql, signal);
  return rows.map((row) => Object.fromEntries(columns.map(({ name }, i) => [name, json.includes(name) ? JSON.parse(row[i]) : row[i]])));
}

/** Like records, but returns no rows of a system table that the network's protocol version lacks. */
export const recordsIfAny = (...args) => records(...args).catch((error) => (error.sqlstate === "42P01" ? [] : Promise.reject(error)));

/**
 * Calls `load(signal)` initially and when `version` changes, one call at a time, and renders `show(value)`.
 * After a failure, it keeps the last value below the error.
 */
export class Polled extends Component {
  gone = new AbortController();
  componentDidMount() { this.poll(); }
  componentDidUpdate() { this.poll(); }
  componentWillUnmount() { this.gone.abort(); }
  async poll() {
    const { load, version } = this.props, { signal } = this.gone;
    if (this.busy || this.loaded?.version === version) return;
    Object.assign(this, { busy: true, loaded: { version } });
    const update = await load(signal).then((value) => ({ value, error: null }), (error) => ({ error }));
    this.busy = false;
    if (!signal.aborted) this.setState(update);
  }
  render({ show }, { value, error }) {
    return html`${error && html`<div class="failed" role="alert"><${Failure} error=${error} /></div>`}
      ${value !== undefined ? show(value) : !error && html`<p class="soft" role="status">Loading.</p>`}`;
  }
}
