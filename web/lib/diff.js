// Shows the difference between two SQL texts, by lines and within changed lines by words.
import { html, Component } from "./html.js";
import { broken, indented, linesOf } from "./sql.js";
import { plain, some } from "./text.js";

const MAX_CELLS = 2_000_000; // of the table of common subsequences; beyond it, the whole middle counts as replaced
const CONTEXT = 6; // unchanged lines that are shown beside a change

/**
 * Returns a shortest edit script, in which deletions precede insertions.
 * @type {(a: string[], b: string[]) => {sign: " " | "-" | "+", text: string}[]}
 */
export function edits(a, b) {
  const signed = (sign, list) => list.map((text) => ({ sign, text }));
  let head = 0, tail = 0;
  while (head < Math.min(a.length, b.length) && a[head] === b[head]) head++;
  while (tail < Math.min(a.length, b.length) - head && a.at(-1 - tail) === b.at(-1 - tail)) tail++;
  const x = a.slice(head, a.length - tail), y = b.slice(head, b.length - tail), out = signed(" ", a.slice(0, head));
  let i = 0, j = 0;
  if (x.length * y.length <= MAX_CELLS) {
    const width = y.length + 1, common = new Uint16Array((x.length + 1) * width); // of x from i on, and y from j on
    for (let at = x.length * width - 1; at >= 0; at--) {
      const row = Math.floor(at / width), column = at % width;
      if (column < y.length) common[at] = x[row] === y[column] ? common[at + width + 1] + 1 : Math.max(common[at + width], common[at + 1]);
    }
    while (i < x.length && j < y.length) {
      const sign = x[i] === y[j] ? " " : common[(i + 1) * width + j] >= common[i * width + j + 1] ? "-" : "+";
      out.push({ sign, text: sign === "+" ? y[j] : x[i] });
      if (sign !== "+") i++;
      if (sign !== "-") j++;
    }
  }
  return [...out, ...signed("-", x.slice(i)), ...signed("+", y.slice(j)), ...signed(" ", a.slice(a.length - tail))];
}

/** Groups consecutive lines into those that are unchanged, and those that are deleted and inserted in one place. */
function hunks(before, after) {
  const out = [], lines = (text) => (text ? linesOf(broken(text.trimEnd().replace(/^CREATE OR REPLACE /, "CREATE "))) : []);
  for (const { sign, text } of edits(lines(before), lines(after))) {
    if (out.at(-1)?.same !== (sign === " ")) out.push({ same: sign === " ", " ": [], "-": [], "+": [] });
    out.at(-1)[sign].push(text);
  }
  return out;
}

function Changed({ hunk }) {
  const words = (sign) => hunk[sign].join("\n").match(/[\p{L}\p{N}_.]+|[^]/gu) ?? [];
  const compared = hunk["-"].length > 0 && hunk["+"].length > 0 && edits(words("-"), words("+"));
  return [["-", "del"], ["+", "ins"]].map(([side, Tag]) => {
    if (!compared) return hunk[side].map((line) => html`<${Tag}>${indented(line)}<//>`);
    const lines = [[]];
    for (const { sign, text } of compared.filter((e) => e.sign === " " || e.sign === side)) {
      const shown = text === "\t" ? text : plain(text);
      if (text === "\n") lines.push([]);
      else lines.at(-1).push(sign === side ? html`<b>${shown}</b>` : shown);
    }
    return lines.map((line) => html`<${Tag}>${line}<//>`);
  });
}

export class Diff extends Component {
  shouldComponentUpdate({ before, after }, { all }) {
    return before !== this.props.before || after !== this.props.after || all !== this.state.all;
  }
  render({ before, after }, { all }) {
    const same = (lines) => lines.map((line) => html`<span>${indented(line)}</span>`);
    return html`<pre class="sql diff">${hunks(before, after).map((hunk) => {
      const lines = hunk[" "], folded = lines.length - 2 * CONTEXT;
      if (!hunk.same) return html`<${Changed} hunk=${hunk} />`;
      return all || folded < 2 ? same(lines) : [same(lines.slice(0, CONTEXT)), html`<span><button class="quiet"
        onClick=${() => this.setState({ all: true })}>Show ${some(folded, "unchanged line")}</button></span>`, same(lines.slice(-CONTEXT))];
    })}</pre>`;
  }
}
