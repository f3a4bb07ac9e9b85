// The Graph page: how rows flow between streams, tables, views and links, and where they do not.
import { html, Component } from "../lib/html.js";
import { Graph as Dag, layout } from "../packages/dagre-3.1.4/dagre.esm.js";
import { Begin } from "../lib/begin.js";
import { fit } from "../lib/circuit.js";
import { components, figures, reach, vertices } from "../lib/flow.js";
import { link } from "../lib/intake.js";
import { Note, Part, sentence } from "../lib/parts.js";
import { Polled, recordsIfAny } from "../lib/polled.js";
import { narrow } from "../lib/tape.js";
import { byName, codes, count, plain, some } from "../lib/text.js";

const WIDTH = 216, HEIGHT = 62, INSET = 10; // of a box
const MAX_DRAWN = 400; // vertices; the layout of more would block the page for seconds
const MAX_ON_PHONE = 12; // vertices that a narrow screen shows with their edges, unless one is selected
const FEW = 8; // problems that are listed initially
const MIN_SCALE = 0.75; // a drawing that is still too wide scrolls
const NOTABLE = 0.05; // fraction of its allowance of work from which a view has a bar

const compact = new Intl.NumberFormat("en", { notation: "compact" }).format;
const focusOn = (vertex) => `#/graph/${encodeURIComponent(vertex.id)}`;
const severity = ({ tone }) => ["", "wait", "stop"].indexOf(tone);
const around = (list) => new Set([...reach(list, "inputs"), ...reach(list, "readers")]);

async function load(tables, signal) {
  const [views, links] = await Promise.all([
    recordsIfAny("SELECT schema, name, debt, step_rows, step_debt, next, warning FROM weir_views", signal),
    recordsIfAny(`SELECT schema, name, server, state, detail, relay_error, source_schema, source_name,
      (extract(epoch FROM source_time) * 1000)::bigint AS source_time FROM weir_links`, signal)]);
  return vertices(tables, views, links);
}

export function Graph({ about, world }) {
  const { tables } = world;
  if (tables.empty) return html`<h1>Graph</h1><${Begin} world=${world} />`;
  return html`<${Polled} version=${tables.height} load=${(signal) => load(tables, signal)} show=${(all) => html`<${Flow} all=${all} about=${about} light=${world.light} />`} />`;
}

class Flow extends Component {
  state = { wanted: "", owner: "", troubled: false, ...history.state };
  /** The entry of the browser's history keeps the filter, for Back and for a reload. */
  filter(change) { this.setState(change, () => history.replaceState(this.state, "")); }
  shouldComponentUpdate({ all }, state) { return all !== this.props.all || state !== this.state; }

  render({ all, about, light }, { wanted, owner, troubled }) {
    const focus = all.find((v) => v.id === about), text = wanted.trim().toLowerCase();
    if (about && !focus) return html`<h1>${plain(about)}</h1><${Part} title="Not found">
      <${Note} title="The graph has nothing with this name."><a href="#/graph">See the whole graph</a>.<//><//>`;
    const matching = focus ? [focus] : all.filter((v) => v.name.toLowerCase().includes(text) && (!owner || v.owner === owner) && (!troubled || v.tone));
    const kept = around(matching), shown = all.filter((v) => kept.has(v)), marked = new Set(shown.length > matching.length ? matching : []);
    const causes = [...new Set((focus ? shown : all).filter((v) => v.tone).map((v) => (v.tone === "wait" && v.detail ? v : v.cause ?? v)))];
    return html`${focus ? html`<${Focus} vertex=${focus} />` : html`<h1>Graph <span class="soft">of how rows flow.</span></h1>`}
      <${Problems} causes=${causes.sort((a, b) => severity(b) - severity(a))} light=${light} focused=${!!focus} />
      <section class="flow" aria-label="Graph">
        ${!focus && html`<div class="actions">
          <label>Find <input type="search" value=${wanted} spellcheck="false" autocapitalize="off" onInput=${(e) => this.filter({ wanted: e.target.value })} /></label>
          <label>Owner <select value=${owner} onChange=${(e) => this.filter({ owner: e.target.value })}><option value="">any</option>
            ${[...new Set(all.map((v) => v.owner))].sort(byName).map((name) => html`<option value=${name}>${codes(name)}</option>`)}</select></label>
          <label><input type="checkbox" checked=${troubled} onChange=${() => this.filter({ troubled: !troubled })} /> Only problems</label>
          <span class="soft" role="status">${shown.length < all.length && `${count(shown.length)} of `}${count(all.length)} shown. Select one to see only its inputs and readers.</span></div>`}
        ${shown.length > MAX_DRAWN ? html`<${Note} title="The graph draws at most ${MAX_DRAWN} relations and links.">Narrow them down by name or owner.<//>`
          : narrow.matches && !focus && shown.length > MAX_ON_PHONE ? html`<${Tiles} shown=${shown} />` : html`<${Drawings} shown=${shown} marked=${marked} />`}</section>`;
  }
}

const Focus = ({ vertex: v }) => html`<div class="title">
  <h1>${plain(v.name)} <span class="soft">${v.kind} of ${plain(v.owner)}${figures(v).map((text) => `, ${text}`)}</span></h1>
  <div class="actions">${v.relation && html`<a href=${link(v.relation)}>See its rows and definition</a>`}<a href="#/graph">See the whole graph</a></div></div>`;

/** Lists the causes of trouble. What merely depends on a stopped view or link is counted with that. */
class Problems extends Component {
  render({ causes, light, focused }, { more }) {
    return html`<${Part} title="State" note=${light && "A light node does not know links and work. Ask a full node for those."}>
      ${!causes.length && html`<p>${light ? "No view" : "Nothing"}${focused && " shown here"} is suspended${!light && ", paused or slow"}.</p>`}
      <ul class="problems">${causes.slice(0, more ? causes.length : FEW).map((v) => {
        const affected = v.tone === "stop" ? reach(v.readers, "readers").size : 0;
        return html`<li key=${v.id}><a href=${focusOn(v)}>${v.kind === "link" && "link "}${plain(v.name)}</a> <strong class=${v.tone}>${plain(v.state)}</strong>${" "}
          <span class="soft">${v.detail.trim() && plain(sentence(v.detail.trim()))}${affected > 0 && ` It holds up ${some(affected, "relation")}.`}</span></li>`;
      })}</ul>
      ${!more && causes.length > FEW && html`<button class="quiet" onClick=${() => this.setState({ more: true })}>Show ${count(causes.length - FEW)} more</button>`}<//>`;
  }
}

/** Draws each connected group by itself, those with problems first, so that the page grows downwards. */
function Drawings({ shown, marked }) {
  const worst = (group) => Math.max(...group.map((v) => (v.tone === "stop" ? 1 : 0))); // slow views come and go, and must not move the drawings
  return html`<div class="drawings">${components(shown).sort((a, b) => worst(b) - worst(a) || b.length - a.length).map((group) => html`
    <${Drawing} key=${group[0].id} group=${group} marked=${marked} />`)}</div>`;
}

/** Shows boxes without edges, those with problems first. */
const Tiles = ({ shown }) => html`<div class="drawings tiles">${shown.toSorted((a, b) => severity(b) - severity(a)).map((v) => html`
  <svg key=${v.id} class="circuit" viewBox="-3 -3 ${WIDTH + 6} ${HEIGHT + 6}"><${Box} vertex=${v} at=${{ x: WIDTH / 2, y: HEIGHT / 2 }} /></svg>`)}</div>`;

function arrange(group, edges, rankdir) {
  const g = new Dag().setDefaultEdgeLabel(() => ({}));
  g.setGraph({ rankdir, nodesep: 12, edgesep: 6, ranksep: rankdir === "LR" ? 44 : 28, marginx: 3, marginy: 3 });
  group.forEach((_, i) => g.setNode(String(i), { width: WIDTH, height: HEIGHT }));
  for (const [from, to] of edges) g.setEdge(String(from), String(to));
  // The layout does not move a box without inputs, so its edges would cross many others. An edge that is not drawn
  // keeps it beside the other inputs of its reader.
  const drawn = (v) => group.includes(v);
  for (const source of group.filter((v) => !v.inputs.some(drawn))) {
    const below = reach([source], "readers"), siblings = source.readers.find(drawn)?.inputs ?? [];
    const anchor = siblings.flatMap((v) => v.inputs).find((v) => drawn(v) && !below.has(v) && v.inputs.some(drawn));
    if (anchor) g.setEdge(String(group.indexOf(anchor)), String(group.indexOf(source)));
  }
  layout(g);
  return g;
}

/** Returns a smooth path from one box to another, through the bends that the layout has chosen to avoid other boxes. */
function pathOf(g, from, to) {
  const across = g.graph().rankdir === "LR", [dx, dy] = across ? [WIDTH / 2, 0] : [0, HEIGHT / 2], a = g.node(from), b = g.node(to);
  const passed = g.edge(from, to).points.slice(1, -1).filter((_, i) => i % 2); // the others lie between two ranks
  const stops = [a, ...passed, b];
  return `M${a.x + dx} ${a.y + dy}${stops.slice(1).map((p, i) => {
    const q = stops[i], x = (q.x + p.x) / 2, y = (q.y + p.y) / 2;
    return `C${across ? `${x} ${q.y} ${x} ${p.y}` : `${q.x} ${y} ${p.x} ${y}`} ${p.x - dx} ${p.y - dy}${p === b ? "" : `L${p.x + dx} ${p.y + dy}`}`;
  }).join("")}${across ? "m-6 -4l6 4l-6 4" : "m-4 -6l4 6l4 -6"}`;
}

/** Returns the scale at which a drawing follows the size of the text, and if possible fits the page. */
function scaleFor(width) {
  const main = document.getElementById("main"), { fontSize, paddingLeft } = getComputedStyle(main), usual = parseFloat(fontSize) / 16;
  return Math.max(MIN_SCALE * usual, Math.min(usual, (main.clientWidth - 2 * parseFloat(paddingLeft) - 1) / width));
}

class Drawing extends Component {
  render({ group, marked }) {
    const index = new Map(group.map((v, i) => [v, i]));
    const edges = group.flatMap((v, to) => v.inputs.filter((input) => index.has(input)).map((input) => [index.get(input), to]));
    const shape = JSON.stringify([group.length, edges, narrow.matches]);
    if (shape !== this.shape) { // the figures change with every block, but the layout is costly
      const layouts = (narrow.matches ? ["TB", "LR"] : ["LR"]).map((direction) => arrange(group, edges, direction));
      Object.assign(this, { shape, g: layouts.sort((a, b) => a.graph().width - b.graph().width)[0] });
    }
    const { g } = this, { width, height } = g.graph(), stopped = ([from]) => group[from].tone === "stop" || !!group[from].cause;
    return html`<div class="scroll"><svg class="circuit" viewBox="0 0 ${width} ${height}" width=${width * scaleFor(width)} role="group" aria-label=${codes(group[0].name)}>
      ${edges.sort((a, b) => stopped(a) - stopped(b)).map((edge) => html`<path class="pipe ${stopped(edge) ? "stop" : ""}" d=${pathOf(g, ...edge.map(String))} />`)}
      ${group.map((v, i) => html`<${Box} key=${v.id} vertex=${v} at=${g.node(String(i))} marked=${marked.has(v)} />`)}</svg></div>`;
  }
}

function Box({ vertex: v, at, marked }) {
  const room = WIDTH - 2 * INSET, what = `${v.kind} of ${v.owner}`, numbers = figures(v, compact).join(" · ");
  const state = v.tone || v.kind === "link" ? v.state : "", stateWidth = state ? 7 * state.length + 4 : 0;
  return html`<a href=${focusOn(v)} class="box ${v.tone} ${marked ? "marked" : ""}">
    <title>${codes([v.name, what, v.state, ...figures(v), v.detail].filter(Boolean).join(". "))}</title>
    <g transform="translate(${at.x - WIDTH / 2} ${at.y - HEIGHT / 2})">
      <rect width=${WIDTH} height=${HEIGHT} rx=${v.kind === "link" ? 16 : v.relation.kind === "view" ? 6 : 0} />
      <text class="name" x=${INSET} y="19">${fit(v.name, room)}</text>
      <text x=${INSET} y="35">${fit(what, room - stateWidth, "12px")}</text>
      <text class="condition" x=${WIDTH - INSET} y="35">${codes(state)}</text>
      <text x=${INSET} y="51">${fit(numbers, room, "12px")}</text>
      ${v.load >= NOTABLE && html`<path class="load" d="M${INSET} ${HEIGHT - 5}h${room * Math.min(1, v.load)}" />`}</g></a>`;
}
