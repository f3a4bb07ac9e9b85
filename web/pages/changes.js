// The Changes page: proposals, and the history of definitions.
import { html, Component } from "../lib/html.js";
import { changeOf, COLUMNS, History, historyLink, objectName, ProposalLink, utc, versions } from "../lib/history.js";
import { link } from "../lib/intake.js";
import { Note, Part, Table } from "../lib/parts.js";
import { Polled, recordsIfAny } from "../lib/polled.js";
import { recurrence } from "../lib/statements.js";
import { beginning, count, listed, plain } from "../lib/text.js";
import { isPending, Proposal, State, withLapse } from "./proposal.js";

const PAGE = 20; // entries of a list that are shown initially
const LAPSES_SHOWN = 5; // the first protocol version in which a proposal's state tells at once that it has lapsed
const EXCERPT = 160; // characters of a proposal in the list

export function Changes({ about, world }) {
  const [, definition, id] = about.match(/^(definition\/)?(\d{1,18})$/) ?? [];
  if (id) return html`<${definition ? Definition : Proposal} id=${id} world=${world} />`;
  return html`<h1>Changes <span class="soft">that members have proposed and made.</span></h1>
    <${Part} title="Proposals" note="Those that are still to be decided or to run come first.">
      <${Paged} world=${world} load=${(limit, signal) => proposals(limit, signal, world)} List=${Proposals} none="Nothing has been proposed." /><//>
    <${Part} title="Definitions" note="Every change of a relation, type or function, newest first">
      <${Paged} world=${world} load=${definitions} List=${Definitions} none="No change has been recorded." /><//>`;
}

/** Shows the first entries that `load(limit, signal)` returns, and more on request. */
class Paged extends Component {
  render({ world, load, List, none }, { limit = PAGE }) {
    return html`<${Polled} version="${world.tables.height} ${limit}" load=${(signal) => load(limit + 1, signal)} show=${(all) => html`
      ${all.length ? html`<${List} all=${all.slice(0, limit)} />` : html`<p>${none}</p>`}
      ${all.length > limit && html`<button class="quiet" onClick=${() => this.setState({ limit: 5 * limit })}>Show more</button>`}`} />`;
  }
}

async function proposals(limit, signal, world) {
  const all = await recordsIfAny(`SELECT id, org, left(statement, ${EXCERPT + 1}) AS text, state, code, yes, needed, ${utc("ends_at")}
    FROM weir_proposals ORDER BY state IN ('open', 'approved') DESC, id DESC LIMIT ${limit}`, signal);
  const scripts = !all.length ? [] : await recordsIfAny(`SELECT proposal, role, left(script, ${EXCERPT + 1}) AS text, to_json(missing) AS missing
    FROM weir_scripts WHERE proposal IN (${all.map((p) => p.id)})`, signal, ["missing"]);
  const joined = all.map((p) => ({ ...p, ...scripts.find((s) => s.proposal === p.id) }));
  if (world.status.protocol_version >= LAPSES_SHOWN) return joined;
  for (const [i, p] of joined.entries()) if (isPending(p)) joined[i] = await withLapse(p, signal);
  return joined;
}

const Proposals = ({ all }) => html`<ul class="proposals">${all.map((p) => html`<li key=${p.id} class=${isPending(p) ? "pending" : null}>
  <a href="#/changes/${p.id}">Proposal ${p.id}</a>
  <span class="soft">by ${plain(p.org)}${p.role && html`, for ${plain(p.role)}`}</span>
  <span><${State} proposal=${p} />${p.state === "open" && (!p.missing ? `, ${p.yes} of ${p.needed} votes`
    : p.missing.length ? html`, waiting for ${plain(listed(p.missing))}` : ", with a vote against")}
    ${p.state === "approved" && `, next run ${p.ends_at}`}${isPending(p) && recurrence(p.text) && html`, every ${plain(recurrence(p.text))}`}</span>
  <code>${plain(beginning(p.text, EXCERPT).replace(/[\t\n\r ]+/g, " "))}${p.text.length > EXCERPT && "…"}</code></li>`)}</ul>`;

const definitions = (limit, signal) => recordsIfAny(`SELECT ${COLUMNS} FROM weir_definitions WHERE change <> 'existing'
  ORDER BY height DESC, object DESC, step DESC LIMIT ${limit}`, signal);

const Definitions = ({ all }) => html`<${Table} caption="Changes of definitions" titles=${["name", "change", "by", "time", "block"]} numbers=${["block"]}>
  ${all.map((v) => html`<tr><th scope="row" class="prose"><a href=${historyLink(v)}>${plain(objectName(v))}</a></th>
    <td>${plain(v.kind)} ${changeOf(v)}</td><td>${plain(v.role ?? "")}${v.proposal && html`, <${ProposalLink} id=${v.proposal} />`}</td>
    <td>${v.changed_at}</td><td class="number">${count(v.height)}</td></tr>`)}<//>`;

/** The history of one object, which may be a type or a function, or have been dropped. */
const Definition = ({ id, world }) => html`<${Polled} version=${world.tables.height} load=${(signal) => versions(`object = ${id}`, signal)} show=${(all) => {
  const last = all.at(-1), relation = world.tables.all.find((r) => String(r.id) === id);
  if (!last) return html`<h1>Definition ${id}</h1><${Part} title="Not found"><${Note} title="No change of this object has been recorded." /><//>`;
  return html`<div class="title"><h1>${plain(objectName(last))} <span class="soft">${plain(last.kind)}${last.change === "drop" && ", dropped"}</span></h1>
      ${relation && html`<div class="actions"><a href=${link(relation)}>See its rows</a></div>`}</div>
    <${Part} title="History" note="Newest first"><${History} all=${all} /><//>`;
}} />`;
