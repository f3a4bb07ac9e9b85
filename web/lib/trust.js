// Manages the trust root, which is the genesis file of the user's network. The user chooses it, and the
// browser remembers it. It is never taken from a node without confirmation.
import { html, Component } from "./html.js";
import { hex } from "./keyfile.js";
import { Note } from "./parts.js";
import { codes, plain } from "./text.js";
import * as node from "./node.js";

const KEY = "weir genesis", MOST = 2_000_000; // maximum bytes of a genesis file

const remembered = () => { try { return localStorage.getItem(KEY); } catch { return null; } };

let root = null; // { text, chain, from }

/** Parses a genesis file into a trust root, or throws an error that explains the problem. */
function read(text, from) {
  let chain;
  try { chain = JSON.parse(text).chain_id; } catch { /* reported below */ }
  if (typeof chain !== "string") throw new Error("This is not a genesis file. Choose the genesis.json of the network.");
  return { text, chain, from };
}

const old = remembered();
if (old) try { root = read(old, "remembered"); } catch { /* the user is asked again */ }

export const trusted = () => root;
export const genesisBytes = () => new TextEncoder().encode(root.text);

/** Returns the SHA-256 of a text, or "" outside a secure context, where Web Crypto is unavailable. */
export async function hashOf(text) {
  if (!crypto.subtle) return "";
  return hex(new Uint8Array(await crypto.subtle.digest("SHA-256", new TextEncoder().encode(text))));
}

export function trust(text, from) {
  root = read(text, from);
  try { localStorage.setItem(KEY, text); } catch { /* the user is asked again next time */ }
}

export function forget() {
  root = null;
  try { localStorage.removeItem(KEY); } catch { /* nothing was stored */ }
}

/** Asks the user for a trust root, and then calls `onTrust`. */
export class Choose extends Component {
  file = async (file) => {
    if (!file) return;
    try {
      if (file.size > MOST) throw new Error("This file is too large for a genesis file.");
      trust(await file.text(), "file");
      this.props.onTrust();
    } catch (error) { this.setState({ error }); }
  };
  offer = async () => {
    try {
      const text = new TextDecoder("utf-8", { ignoreBOM: true }).decode(await node.genesis());
      this.setState({ offered: text, hash: await hashOf(text) });
    } catch (error) { this.setState({ error }); }
  };
  accept = () => { trust(this.state.offered, "node"); this.props.onTrust(); };

  render({ served }, { error, offered, hash }) {
    return html`<div class="choose">
      <${Note} title="Which network do you trust?">A proof is verified against the network’s genesis file.
        Choose the <code>genesis.json</code> that a member gave you; <code>weir dev</code> keeps it in${" "}
        <code>~/.weir/dev/config</code>. This browser remembers it.<//>
      <div class="actions">
        <label class="button file"><input type="file" accept=".json" onChange=${(e) => this.file(e.target.files[0])} />
          Choose genesis.json</label>
        ${served && !offered && html`<button class="quiet" onClick=${this.offer}>I don’t have one</button>`}</div>
      ${offered && html`<${Note} title="You can use this node’s copy.">A dishonest node could supply a false one,
        so compare its hash with one that you get from another member:
        <p class="hash">${hash ? hash.match(/.{8}/g).join(" ") : "your browser cannot compute it here; use https"}</p>
        <div class="actions"><button onClick=${this.accept}>The hashes match: trust it</button></div><//>`}
      ${error && html`<${Note} tone="stop" title=${plain(error.message)} />`}
    </div>`;
  }
}

/** Shows the current trust root, with a button to forget it. */
export const Trusted = ({ onForget }) => root && html`<p class="soft">
  You trust the network ${codes(root.chain)}. <button class="quiet" onClick=${() => { forget(); onForget(); }}>Trust another</button></p>`;
