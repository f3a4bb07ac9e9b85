// Signs statements with a key that the user has loaded, as docs/spec/envelope.md and header.md specify. The key is
// only in the memory of this page. A node accepts no unsigned write, so another site cannot make the browser write.
import { html, Component } from "./html.js";
import { Download } from "./download.js";
import { ProposalLink } from "./history.js";
import { concat, decrypt, fromHex, parse, privateKey, utf8 } from "./keyfile.js";
import { Failure, Note, Rows, sentence } from "./parts.js";
import { Script } from "./sql.js";
import { verbOf } from "./statements.js";
import { codes, count, plain, short, some } from "./text.js";
import * as node from "./node.js";
import * as writing from "./write.js";

const MAX_FILE = 100_000; // bytes of a key file
const VALID_BLOCKS = 800; // the limit is 1,000, and nodes may lag

/** @type {{key: CryptoKey, public: string, roles: string[], role: string} | null} */
let loaded = null;

export const signingRole = () => loaded?.role;

function use(next) {
  loaded = next;
  node.resolveNamesAs(loaded?.role); // so that a query finds what a statement has created
}

function varint(number) {
  const bytes = [];
  for (number = BigInt(number); number >= 0x80n; number >>= 7n) bytes.push(Number(number & 0x7fn) | 0x80);
  return [...bytes, Number(number)];
}

// Protobuf fields. The canonical encoding omits a zero.
const numberField = (tag, number) => (number ? [tag << 3, ...varint(number)] : []);
const bytesField = (tag, bytes) => concat([(tag << 3) | 2], varint(bytes.length), bytes);

export const uint32 = (n) => [24, 16, 8, 0].map((shift) => (n >>> shift) & 0xff);

async function envelope({ signer, status, nonce, quota, statements }) {
  const header = concat(bytesField(1, fromHex(signer.public)), bytesField(2, utf8(signer.role)),
    numberField(3, status.height + VALID_BLOCKS), numberField(4, nonce), numberField(5, quota),
    ...statements.map((sql) => bytesField(6, bytesField(3, bytesField(1, utf8(sql))))));
  const chain = utf8(status.chain_id);
  const digest = await crypto.subtle.digest("SHA-256", concat(utf8("weir/tx/1"), [1, chain.length], chain, fromHex(status.genesis_hash), header));
  return concat([1, 1], new Uint8Array(await crypto.subtle.sign("Ed25519", signer.key, digest)), uint32(header.length), header);
}

/** Starts a write. All signatures of its statements have the same nonce and expiry, so at most one applies. */
function execute(topic, statements) {
  const signer = loaded, nonce = crypto.getRandomValues(new BigUint64Array(1))[0] | 1n;
  let status;
  writing.begin(topic, statements, async (quota) => envelope({ signer, status: (status ??= await node.status()), nonce, quota, statements }));
}

/** Asks for a key file, or shows the loaded key. */
class KeyChooser extends Component {
  /** Runs a step of loading, and shows its error. */
  async attempt(step) {
    this.setState({ busy: true, error: null });
    try { await step(); } catch (error) { this.setState({ error }); }
    this.setState({ busy: false });
    this.props.onChange();
  }
  async load(file) {
    const key = await privateKey(file), { rows } = await node.query(
      `SELECT role FROM weir_keys WHERE key = '${file.public.toLowerCase()}' AND stolen_since IS NULL ORDER BY admin DESC, role`);
    if (!rows.length) throw new Error("This key belongs to no role of this network.");
    use({ key, public: file.public, roles: rows.flat(), role: rows[0][0] });
    this.setState({ encrypted: null });
  }
  choose = ({ target }) => this.attempt(async () => {
    const [chosen] = target.files;
    if (!chosen) return;
    const text = chosen.size > MAX_FILE ? "" : await chosen.text();
    target.value = ""; // the input would keep the file readable
    const file = parse(text);
    this.setState({ encrypted: file.private ? null : file });
    if (file.private) await this.load(file);
  });
  unlock = (e) => {
    e.preventDefault();
    const passphrase = new FormData(e.target).get("passphrase");
    e.target.reset();
    this.attempt(async () => this.load(await decrypt(this.state.encrypted, passphrase)));
  };
  render({ world, onChange }, { encrypted, busy, error }) {
    const change = (next) => { use(next); onChange(); };
    if (loaded) return html`<p class="soft">The key ${short(loaded.public)} signs as${" "}
      ${loaded.roles.length === 1 ? plain(loaded.role) : html`<select aria-label="Role" value=${loaded.role}
        onChange=${(e) => change({ ...loaded, role: e.target.value })}>${loaded.roles.map((r) => html`<option value=${r}>${codes(r)}</option>`)}</select>`}.
      ${" "}<button class="quiet" onClick=${() => change(null)}>Forget it</button></p>`;
    if (!crypto.subtle) return html`<p>A browser signs only on pages that it has loaded with https or from localhost.</p>`;
    return html`<div class="keyfile">
      <p>Your key signs in this page, is sent nowhere, and is forgotten when you reload or close it. But${" "}
        ${world.light ? "the light node" : html`the node ${plain(world.status.moniker)}`} serves the page, and a dishonest one
        could serve a page that steals the key. <strong>Load it only if you trust this node as you do your own machine.</strong></p>
      <div class="actions"><label class="button file"><input type="file" accept=".json" onChange=${this.choose} />Load a key file</label></div>
      ${encrypted && html`<form class="actions" onSubmit=${this.unlock}>
        <label>Passphrase <input type="password" name="passphrase" autocomplete="off" required /></label>
        <button disabled=${busy}>${busy ? "Decrypting" : "Decrypt"}</button></form>`}
      ${error && html`<div role="alert"><${Failure} error=${error} /></div>`}</div>`;
  }
}

/** @type {(element: HTMLElement | null) => void} */
const focus = (element) => { element?.focus(); };

/** The topics of the mounted Sign components. */
const offered = new Set();

/**
 * Asks for a key, and then offers `choices`, each with a `title`, the `statements` that it signs, and optionally a
 * `question` that must be confirmed first. Only a click signs. `topic` ties the component to its write.
 */
export class Sign extends Component {
  componentWillMount() { offered.add(this.props.topic); }
  componentWillUnmount() { offered.delete(this.props.topic); }
  sign({ statements }) {
    this.setState({ asking: null });
    execute(this.props.topic, statements);
  }
  buttons(asking) {
    const role = codes(loaded.role);
    if (asking) return html`<div class="note wait" role="alert"><strong>${asking.question}</strong><div class="actions">
      <button ref=${focus} onClick=${() => this.setState({ asking: null })}>Cancel</button>
      <button class="main" onClick=${() => this.sign(asking)}>Yes, sign as ${role}</button></div></div>`;
    return html`<div class="actions">${this.props.choices.map((c, i) => html`<button class=${i ? null : "main"}
      onClick=${() => (c.question ? this.setState({ asking: c }) : this.sign(c))}>${c.title} as ${role}</button>`)}</div>`;
  }
  render({ world, topic, choices }, { asking }) {
    const write = writing.current(), own = write?.topic === topic, done = own && (write.state === "committed" || write.state === "unknown");
    return html`<div class="signing">
      ${loaded && choices.length > 0 && !done && !writing.undecided() && this.buttons(asking)}
      ${own ? html`<${Outcome} ...${write} />` : writing.undecided() && html`<p>Another transaction has to be decided first.</p>`}
      ${done && choices.length > 0 && html`<button class="quiet" onClick=${writing.dismiss}>Prepare another transaction</button>`}
      ${choices.length > 0 && html`<${KeyChooser} world=${world} onChange=${writing.hooks.changed} />`}</div>`;
  }
}

/** Shows the write of this tab on any page that does not show it itself. It must be rendered after the page. */
export function Outstanding() {
  const write = writing.current();
  if (!write || offered.has(write.topic) || seen.has(write)) return null;
  return html`<section class="signing outstanding" aria-label="Your last transaction"><${Script} text=${write.statements.join(";\n")} />
    <${Outcome} ...${write} elsewhere />
    ${!writing.undecided() && html`<button class="quiet" onClick=${writing.dismiss}>Dismiss</button>`}</section>`;
}

/** The decided writes whose outcome has been shown where they were signed. */
const seen = new WeakSet();

/** @param {import("./write.js").Write & {elsewhere?: boolean}} props */
function Outcome({ state, statements, delay, receipt, returned, error, elsewhere }) {
  if (!elsewhere && !writing.undecided()) seen.add(writing.current());
  if (state === "committed") return html`<${Receipt} ...${receipt} statements=${statements} />${returned && html`<${Returned} answer=${returned} />`}`;
  if (state === "refused") return html`<div role="alert"><${Failure} error=${error} /><${Notices} all=${error.notices} />
    ${error.operation > 0 && html`<p>Nothing was applied. Statement ${error.operation} has failed:</p>
      <pre class="sql place"><mark>${plain(statements[error.operation - 1] ?? "")}</mark></pre>`}</div>`;
  if (state === "unknown") return html`<div role="alert"><${Note} tone="stop" title="It is not known whether the transaction was applied.">
    ${plain(sentence(error.message))} It can no longer apply, so the data shows whether it has.<//></div>`;
  return html`<p class="soft" role="status">Waiting for a block.${delay
    && html` ${plain(sentence(delay))} This tab keeps sending the same transaction, even after a reload. It applies at most once.`}</p>`;
}

const Receipt = ({ height, statements, counts = [], notices }) => html`<div class="note" role="status">
  <strong>Committed${height > 0 && ` in block ${count(height)}`}.</strong>
  ${statements.map(verbOf).map((verb, i) => verb && i < counts.length && html`<p>${verb}: ${some(counts[i], "row")}.</p>`)}
  <${Notices} all=${notices} /></div>`;

const Notices = ({ all = [] }) => all.map(({ message, detail, hint }) => {
  const id = message.match(/^this is proposal (\d+)/i)?.[1];
  return html`<p>${plain([sentence(message), detail, hint].filter(Boolean).join(" "))}${id && html` See <${ProposalLink} id=${id} />.`}</p>`;
});

function Returned({ answer }) {
  if (answer instanceof Error) return html`<${Note} tone="wait" title="The rows that it has returned could not be fetched.">${plain(sentence(answer.message))}<//>`;
  const { columns, rows = [] } = answer;
  return columns && html`<${Rows} caption="Returned rows" columns=${columns} rows=${rows} exact /><${Download} answer=${{ ...answer, rows }} />`;
}
