// The query editor: a text area with name completion, and a marker for the position of an error.
import { html, Component } from "./html.js";
import { keywords, quoted } from "./sql.js";
import { unquoted } from "./statements.js";
import { codes, plain, nameOf } from "./text.js";

const OFFERED = 8;
const word = /[\p{L}_][\p{L}\p{N}_$]*$/u;

const identifier = String.raw`(?:"(?:[^"]|"")+"|[\p{L}_][\p{L}\p{N}_$]*)`;
const qualifier = new RegExp(String.raw`(${identifier})\.$`, "u");
const aliased = new RegExp(String.raw`(?:(${identifier})\.)?(${identifier})(?=\s+(?:AS\s+)?(${identifier}))`, "giu");
const LOOKED_AT = 200; // characters before the caret that can belong to a name

const columnsOf = (r) => r.columns.map((c) => ({ text: quoted(c.name), of: nameOf(r) }));

/** Returns what can follow `name.`: the relations of a schema, or the columns of a relation or of its alias. */
function members(name, text, relations) {
  const aliases = [...text.matchAll(aliased)].filter((m) => unquoted(m[3]) === name);
  const meant = (r) => r.name === name || aliases.some((m) => unquoted(m[2]) === r.name && (!m[1] || unquoted(m[1]) === (r.schema || "public")));
  return [...relations.filter((r) => (r.schema || "public") === name).map((r) => ({ text: quoted(r.name), of: r.kind })),
    ...relations.filter(meant).flatMap(columnsOf)];
}

/** Returns what can begin a name: columns of the relations in the text, relations, roles that own some, and keywords. */
function unqualified(text, relations) {
  const words = new Set(text.toLowerCase().match(/[\p{L}_][\p{L}\p{N}_$]*/gu));
  return [
    ...relations.filter((r) => words.has(r.name.toLowerCase())).flatMap(columnsOf),
    ...keywords.map((text) => ({ text, of: "" })),
    ...relations.filter((r) => r.owner).map((r) => ({ text: quoted(r.owner), of: "role" })),
    ...relations.flatMap((r) => [{ text: r.text, of: r.kind }, { text: r.text, name: r.name, of: r.kind }]), // also found without its schema
  ];
}

/** Returns completions for the word before the caret. */
export function offers(text, at, tables) {
  const before = text.slice(Math.max(0, at - LOOKED_AT), at), typed = before.match(word)?.[0] ?? "", begun = typed.toLowerCase();
  const owner = before.slice(0, before.length - typed.length).match(qualifier)?.[1], relations = tables.all.filter((r) => !r.of || r.rows);
  if ((!begun && !owner) || /^[\p{L}\p{N}_$]/u.test(text.slice(at))) return { begun: "", list: [] };
  const names = (owner ? members(unquoted(owner), text, relations) : unqualified(text, relations))
    .filter((o) => (o.name ?? o.text.replace(/^"/, "")).toLowerCase().startsWith(begun) && o.text.toLowerCase() !== begun);
  return { begun: typed, list: [...new Map(names.map((o) => [o.text, o])).values()].slice(0, OFFERED) };
}

export class Editor extends Component {
  state = { list: [], begun: "", chosen: -1 };
  field = null;

  /** Typing updates the completions; moving the caret closes them. */
  input = (e) => {
    this.props.onText(e.target.value);
    this.setState({ ...offers(e.target.value, e.target.selectionStart, this.props.tables), chosen: -1 });
  };
  close = () => this.setState({ list: [], chosen: -1 });

  take = (offer) => {
    const { text, onText } = this.props, at = this.field.selectionStart, from = at - this.state.begun.length;
    onText(text.slice(0, from) + offer.text + text.slice(at));
    this.close();
    requestAnimationFrame(() => {
      this.field.focus();
      this.field.selectionStart = this.field.selectionEnd = from + offer.text.length;
    });
  };

  key = (e) => {
    const { list, chosen } = this.state;
    if (e.key === "Enter" && (e.ctrlKey || e.metaKey)) {
      e.preventDefault();
      this.close();
      return this.props.onRun();
    }
    if (!list.length || e.altKey || e.ctrlKey || e.metaKey) return undefined;
    if (e.key === "Escape") this.close();
    else if (e.key === "ArrowDown") this.setState({ chosen: (chosen + 1) % list.length });
    else if (e.key === "ArrowUp" && chosen >= 0) this.setState({ chosen: chosen - 1 });
    else if ((e.key === "Tab" && !e.shiftKey) || (e.key === "Enter" && chosen >= 0)) this.take(list[Math.max(0, chosen)]);
    else return undefined;
    return e.preventDefault();
  };

  render({ text }, { list, chosen }) {
    return html`<div class="editor">
      <textarea class="sql" aria-label="SQL query" ref=${(e) => { this.field = e; }} rows=${Math.max(4, text.split("\n").length)}
        spellcheck="false" autocapitalize="off" autocomplete="off" value=${text} aria-autocomplete="list" aria-controls="offers"
        aria-activedescendant=${chosen >= 0 ? `offer-${chosen}` : null}
        onInput=${this.input} onKeyDown=${this.key} onClick=${this.close} onBlur=${() => setTimeout(this.close, 200)}></textarea>
      <ul id="offers" class="offers" role="listbox" aria-label="Completions">${list.map((o, i) => html`
        <li id="offer-${i}" role="option" aria-selected=${i === chosen} onMouseDown=${(e) => { e.preventDefault(); this.take(o); }}>
          <code>${codes(o.text)}</code>${o.of && html` <span class="soft">${plain(o.of)}</span>`}</li>`)}</ul>
      <span class="unseen" role="status">${list.length > 0 && `Tab completes to ${codes(list[Math.max(0, chosen)].text)}.`}</span>
    </div>`;
  }
}

/** Shows the line that contains an error, and marks its position. Positions count characters from 1. */
export function Place({ text, position }) {
  const all = [...text];
  if (!position || position > all.length) return null;
  let from = position - 1, to = from;
  while (from > 0 && all[from - 1] !== "\n") from--;
  while (to < all.length && all[to] !== "\n") to++;
  const at = position - 1, rest = all.slice(at, to).join(""), wrong = rest.match(/^("[^"]*"|[\p{L}\p{N}_$.]+|.)/u)?.[0] ?? "";
  const line = all.slice(0, at).filter((c) => c === "\n").length + 1;
  return html`<pre class="sql place" aria-label="Line ${line}">${plain(all.slice(from, at).join(""))}<mark>${plain(wrong)}</mark>${plain(rest.slice(wrong.length))}</pre>`;
}
