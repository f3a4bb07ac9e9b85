// The page of one proposal: its text, what it changes, its votes, and the user's own vote.
import { html, Component } from "../lib/html.js";
import { errorName } from "../lib/codes.js";
import { Change, changeOf, historyLink, objectName, utc, versions } from "../lib/history.js";
import { concat, hex, utf8 } from "../lib/keyfile.js";
import { Note, Part, sentence, Table } from "../lib/parts.js";
import { Polled, recordsIfAny } from "../lib/polled.js";
import { Preview } from "../lib/preview.js";
import { Sign, uint32 } from "../lib/signer.js";
import { Script } from "../lib/sql.js";
import { recurrence } from "../lib/statements.js";
import { listed, plain } from "../lib/text.js";
import * as node from "../lib/node.js";

/** @typedef {{text: string, role: string, at: bigint, parties: string[]}} Terms all that a vote approves; `at` is in microseconds, or 0 */

export const isPending = ({ state }) => state === "open" || state === "approved";

export const State = ({ proposal: { state, code } }) => html`<strong class=${isPending({ state }) ? "wait" : state === "failed" ? "stop" : null}>
  ${plain(state)}${code && state !== "lapsed" && html`${state === "approved" ? ", last attempt failed" : ""}: ${plain(errorName(code))}`}</strong>`;

/**
 * Adds to a script why it has lapsed, if it has. Before protocol version 5, its state says so only after the next vote.
 * @type {(proposal: object, signal: AbortSignal) => Promise<object>}
 */
export async function withLapse(p, signal) {
  if (!p.role || (!isPending(p) && p.state !== "lapsed")) return p;
  const error = await node.preview({ proposal: Number(p.id), uses_only: true }, signal).then(() => null, (refusal) => refusal);
  return /^proposal \d+ has lapsed/.test(error?.message) ? { ...p, state: "lapsed", lapse: `${sentence(error.message)} ${error.hint}` } : p;
}

/**
 * Computes the digest of docs/spec/joint.md. It does not use Web Crypto, which pages without https lack.
 * @type {(terms: Terms) => Promise<string>}
 */
async function digestOf({ text, role, at, parties }) {
  const { sha256 } = await import("../packages/noble.hashes-2.5.1/sha2.js"), time = new Uint8Array(8);
  new DataView(time.buffer).setBigInt64(0, at);
  return hex(sha256(concat(utf8("weir/script/1"), time, ...[role, text, ...parties].map(utf8).flatMap((part) => [uint32(part.length), part]))));
}

/** Formats a time in microseconds with all the digits that the digest covers. */
const exactTime = (at) => `${new Date(Number(at / 1000n)).toISOString().slice(0, 19).replace("T", " ")}${
  `.${String(at % 1_000_000n).padStart(6, "0")}`.replace(/\.?0*$/, "")} UTC`;

export class Proposal extends Component {
  load = async (signal) => {
    const { id } = this.props, read = (sql, json) => recordsIfAny(sql, signal, json);
    const [[proposal], [script], votes, orgs, joint] = await Promise.all([
      read(`SELECT org, statement, state, code, yes, needed, ${utc("ends_at")} FROM weir_proposals WHERE id = ${id}`),
      read(`SELECT role, ${this.terms ? "" : "script,"} (extract(epoch FROM run_at) * 1000000)::bigint AS at, to_json(parties) AS parties,
        to_json(missing) AS missing FROM weir_scripts WHERE proposal = ${id}`, ["parties", "missing"]),
      read(`SELECT org, to_json(yes) AS yes FROM weir_votes WHERE proposal = ${id}`, ["yes"]),
      read("SELECT org FROM weir_orgs WHERE state = 'member'"),
      read("SELECT role, to_json(members) AS members, approvals FROM weir_joint_roles", ["members"])]);
    if (!proposal) return null;
    if (!this.terms) { // they are read once, so that a vote is for the text that the user has been reading
      const terms = { text: script?.script ?? proposal.statement, role: script?.role ?? "", at: BigInt(script?.at ?? 0), parties: script?.parties ?? [] };
      this.terms = { ...terms, digest: await digestOf(terms) };
    }
    return withLapse({ ...proposal, ...this.terms, id, votes, joint, missing: script?.missing ?? orgs.map((o) => o.org) }, signal);
  };
  render({ id, world }) {
    return html`<${Polled} version=${world.tables.height} load=${this.load} show=${(p) => (!p
      ? html`<h1>Proposal ${id}</h1><${Part} title="Not found"><${Note} title="There is no proposal with this number.">
        <a href="#/changes">See all proposals</a>.<//><//>`
      : html`<h1>Proposal ${id} <span class="soft">by ${plain(p.org)}:</span> <${State} proposal=${p} /></h1>
        ${p.lapse && html`<${Part} title="State"><${Note} tone="stop" title="It can no longer run.">${plain(p.lapse)}<//><//>`}
        <${Text} proposal=${p} />
        ${p.role && isPending(p) && html`<${Preview} key=${world.tables.versions} request=${{ proposal: Number(id) }} />`}
        ${p.role && p.state === "passed" && html`<${Applied} id=${id} />`}
        <${Votes} proposal=${p} />
        ${(this.votable ||= isPending(p)) && html`<${Vote} proposal=${p} world=${world} />`}`)} />`;
  }
}

/** Shows all that the digest covers. */
const Text = ({ proposal: { text, role, at, parties, digest, state, ends_at: next } }) => html`<${Part} title=${role ? "Script" : "Statement"} note="A vote approves exactly this.">
  <${Script} text=${text} />
  <dl class="facts terms">${role && html`<dt>Runs as</dt><dd>${plain(role)}</dd>
      <dt>Runs</dt><dd>${at ? `at ${exactTime(at)}` : "once it is approved"}${recurrence(text) && html`, and then every ${plain(recurrence(text))}`}</dd>
      ${state === "approved" && html`<dt>Next run</dt><dd>${next}</dd>`}
      <dt>Parties</dt><dd>${plain(listed(parties))} <span class="soft">must approve. The script can change what belongs to them.</span></dd>`}
    <dt>Digest</dt><dd><code>${digest}</code><br /><span class="soft">This page computed it from what it shows here.</span></dd></dl><//>`;

const Applied = ({ id }) => html`<${Part} title="Difference" note="Of the definitions, as the network recorded it">
  <${Polled} version="" load=${(signal) => versions(`object IN (SELECT object FROM weir_definitions WHERE proposal = ${id})`, signal)} show=${(all) => {
    const own = all.filter((v) => v.proposal === String(BigInt(id)));
    return !own.length ? html`<p>It changed no definition.</p>` : html`<ol class="versions">${own.map((v) => html`<li>
      <h3><a href=${historyLink(v)}>${plain(objectName(v))}</a> <span class="soft">${plain(v.kind)}, ${changeOf(v)}</span></h3>
      <${Change} version=${v} /></li>`)}</ol>`;
  }} /><//>`;

function Votes({ proposal: { state, role, parties, joint, votes, missing, yes, needed, ends_at: end } }) {
  const open = state === "open", cast = new Map(votes.map((v) => [v.org, v.yes]));
  const rules = role ? joint.filter((j) => parties.includes(j.role)).map((j) => `${j.role} needs ${j.approvals} of ${listed(j.members)}.`)
    : [`It has ${yes} of the ${needed} votes that it needs.`];
  const orgs = [...new Set([...cast.keys(), ...open ? missing : []])].sort();
  return html`<${Part} title="Approvals" note=${open && `Voting ends on ${end}.`}>
    ${open && rules.map((rule) => html`<p class="asked">${plain(rule)}</p>`)}
    ${!orgs.length ? html`<p>It has no votes.</p>` : html`<div class="sums"><${Table} caption="Votes" titles=${["organisation", "vote"]}>
      ${orgs.map((org) => html`<tr key=${org}><th scope="row">${plain(org)}</th><td>${!cast.has(org) ? html`<strong class="wait">has not voted</strong>`
        : cast.get(org) ? "approves" : html`<strong class="stop">is against</strong>`}</td></tr>`)}<//></div>`}<//>`;
}

/** Stays on the page after a deciding vote, because its receipt has the warnings of the script. */
function Vote({ proposal, world }) {
  const { id, digest } = proposal, pending = isPending(proposal);
  const choice = (title, yes, question) => ({ title, question, statements: [`CALL vote(${id}, ${yes}, digest => '${digest}')`] });
  return html`<${Part} title="Your vote" note=${pending && "Sign with your organisation’s admin key, or for a script with a key that may approve."}>
    <${Sign} world=${world} topic="proposal ${id}" choices=${!pending ? [] : [
      choice("Approve", true, `Approve proposal ${id}? If yours is the deciding vote, it cannot be taken back.`),
      choice("Vote against", false, `Vote against proposal ${id}? That can end it for good.`)]} />
    ${pending ? html`<div class="offline"><p>If the key is offline or in a token, or you do not trust this node, read the proposal
      with <code>weir vote list${node.flag}</code> and run one of these where the key is:</p>
      ${["yes", "no"].map((word) => html`<pre class="sql">weir vote ${word} ${id} --digest ${digest}${node.flag}</pre>`)}</div>` : html`<p class="soft">Voting has ended.</p>`}<//>`;
}
