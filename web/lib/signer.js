// Signs statements with a key that the user has loaded, as docs/spec/envelope.md and header.md specify. The key is
// only in the memory of this page. A node accepts no unsigned write, so another site cannot make the browser write.
import { html, Component } from "./html.js";
import { concat, decrypt, fromHex, parse, privateKey, utf8 } from "./keyfile.js";
import { Failure, sentence } from "./parts.js";
import { codes, count, plain, short, some } from "./text.js";
import * as node from "./node.js";

const MAX_FILE = 100_000; // bytes of a key file
const VALID_BLOCKS = 800; // the limit is 1,000, and nodes may lag
const UNDECLARED_WORK = 1_000, MAX_WORK = 1_999_999;
const PATIENCE = 30_000, PAUSE = 1_000; // milliseconds for which, and after which, a transaction is sent again
const NONCE_USED = 13, POOL_FULL = 40, WAITING_FULL = 41, BLOCK_WORK = 44; // result codes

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

/** Sends the same bytes until the network has applied or rejected them. */
async function decide(bytes) {
  for (let doubtful = false, end = Date.now() + PATIENCE; ; await new Promise((done) => setTimeout(done, PAUSE))) {
    try {
      return await node.submit(bytes);
    } catch (error) {
      if (doubtful && error.code === NONCE_USED) return {}; // only an earlier attempt can have used this random nonce
      const full = error.code === POOL_FULL || error.code === WAITING_FULL, lost = !error.code && !(error.status >= 400 && error.status < 500);
      if (error.code && !full) throw error;
      doubtful ||= lost;
      if ((full || lost) && Date.now() < end) continue;
      throw doubtful ? Object.assign(new Error("It is not known whether the transaction was applied."),
        { hint: "Running it again can apply it twice. Look at the data first." }) : error;
    }
  }
}

/**
 * Applies statements atomically, and at most once: all signatures of them have the same nonce and expiry.
 * @param {string[]} statements
 * @returns {Promise<object>} the receipt, which is empty if the first one was lost
 */
async function execute(statements) {
  const body = { signer: loaded, status: await node.status(), nonce: crypto.getRandomValues(new BigUint64Array(1))[0] | 1n, quota: 0, statements };
  for (;;) {
    try {
      return await decide(await envelope(body));
    } catch (error) {
      if (/by an append operation/.test(error.message)) error.hint ||= "The console cannot do that. Use weir sql, psql or weir load.";
      if (error.code !== BLOCK_WORK || body.quota === MAX_WORK) throw error;
      body.quota = Math.min(16 * (body.quota || UNDECLARED_WORK), MAX_WORK);
    }
  }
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

/**
 * Asks for a key, and then offers `choices`, each with a `title` and the `statements` that it signs. Only a click signs.
 * With `once`, the choices disappear after a success.
 */
export class Sign extends Component {
  async sign(statements) {
    if (this.busy) return; // a second click can precede the render that disables the button
    this.busy = true;
    this.setState({ receipt: null, error: null });
    const outcome = await execute(statements).then((receipt) => ({ receipt }), (error) => ({ error }));
    this.busy = false;
    this.setState(outcome);
    if (outcome.receipt) this.props.onApplied?.();
  }
  render({ world, choices, once }, { receipt, error }) {
    return html`<div class="signing">
      ${loaded && choices.length > 0 && !(once && receipt) && html`<div class="actions">${choices.map((c, i) => html`
        <button class=${i ? null : "main"} disabled=${this.busy} onClick=${() => this.sign(c.statements)}>${c.title} as ${codes(loaded.role)}</button>`)}</div>`}
      ${this.busy && html`<p class="soft" role="status">Waiting for a block.</p>`}
      ${error && html`<div role="alert"><${Failure} error=${error} /></div>`}
      ${receipt && html`<${Receipt} ...${receipt} />`}
      ${choices.length > 0 && html`<${KeyChooser} world=${world} onChange=${() => this.setState({})} />`}</div>`;
  }
}

const Receipt = ({ height, late, rejected, notices = [] }) => html`<div class="note" role="status">
  <strong>Committed${height > 0 && ` in block ${count(height)}`}.</strong>
  ${late > 0 && html`<p>${some(late, "row")} arrived late.</p>`}
  ${rejected > 0 && html`<p><strong class="wait">The stream rejected ${some(rejected, "row")}.</strong></p>`}
  ${notices.map((n) => html`<p>${plain(sentence(n.message))} ${plain(n.hint ?? "")}</p>`)}</div>`;
