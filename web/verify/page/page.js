// A standalone page that verifies a proof without a server. Untrusted text only ever becomes text
// nodes.
"use strict";

const SVG = "http://www.w3.org/2000/svg";
const MOST = { trust: 4 << 20, proof: 64 << 20 }; // bytes
const ROWS = 500; // rows that the table shows initially
const PAUSE = 300; // milliseconds without typing, after which the proof is verified again
const hidden = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]/gu;

/** Creates an element. Strings among its children become text nodes. */
function el(name, kind, ...children) {
  const e = document.createElement(name);
  if (kind) e.className = kind;
  e.append(...children.flat(Infinity));
  return e;
}

/** Renders untrusted text. Invisible and bidirectional control characters appear as their code points. */
function plain(value) {
  const text = String(value), parts = [];
  let from = 0;
  for (const m of text.matchAll(hidden)) {
    if (m[0] === "\n") continue;
    const code = m[0].codePointAt(0).toString(16).toUpperCase().padStart(4, "0");
    parts.push(text.slice(from, m.index), el("span", "code", `U+${code}`));
    from = m.index + m[0].length;
  }
  return [...parts, text.slice(from)];
}

const count = (n) => new Intl.NumberFormat("en").format(n);
const some = (n, one) => `${count(n)} ${one}${n === 1 ? "" : "s"}`;
const short = (hex) => `${hex.slice(0, 4)} ${hex.slice(4, 8)}`;
const when = (at) => new Date(at).toLocaleString("en-GB", { dateStyle: "long", timeStyle: "medium", timeZone: "UTC" }) + " UTC";

const part = (title, note, ...children) => {
  const s = el("section", "part", el("header", "", el("h2", "", title), note ? el("p", "soft", note) : []), el("div", "", children));
  s.ariaLabel = title;
  return s;
};

/** Runs the verifier in a Web Worker; see verify-worker.js. */
const checker = (() => {
  const text = (id) => document.getElementById(id).textContent;
  const source = URL.createObjectURL(new Blob([text("worker")], { type: "text/javascript" }));
  const address = globalThis.trustedTypes
    ? trustedTypes.createPolicy("weir-page", { createScriptURL: () => source }).createScriptURL("")
    : source;
  const worker = new Worker(address), waiting = new Map();
  worker.onmessage = ({ data }) => { waiting.get(data.id)(data); waiting.delete(data.id); };
  worker.onerror = (e) => {
    for (const tell of waiting.values()) tell({ error: { kind: "broken", message: e.message || "the worker did not start" } });
  };
  worker.postMessage({ program: Uint8Array.from(atob(text("program")), (c) => c.charCodeAt(0)) });
  let last = 0;
  return (file, genesis, demand) => new Promise((tell) => {
    waiting.set(++last, tell);
    worker.postMessage({ id: last, file, genesis, ...demand });
  });
})();

/** Maps the verifier's error kinds to a title and advice. */
const reasons = {
  trust: ["This is not a genesis file.", "Get the network’s genesis.json from a member that you trust."],
  chain: ["This proof is from another network.", "It may be valid for that network. To verify it, drop the genesis file of that network."],
  malformed: ["This is not a proof.", "Proofs are files that end in .weir, from the console or from weir prove."],
  sql: ["The query in this file is not the one that was proven.", "Do not rely on it. Run the query yourself."],
  version: ["This verifier is too old for this proof.", "Check the file with weir verify of the release that made it, or a newer one. If you built Weir from source, run make build and use bin/weir, which has a current verifier."],
  rules: ["This proof does not meet your requirements.", "Do not rely on it. To see its rules, clear the requirements."],
  broken: ["The verifier could not be started.", "Try another browser, or check the file with weir verify."],
};
const otherwise = ["This file proves nothing.", "Something in it was changed, or never signed. Ask the sender for it again, or run the query yourself."];

/** Error kinds that a verifier also reports for valid SQL features that are newer than the verifier. */
const maybeNewer = ["catalog", "plan", "row", "evaluation", "sql"];
const ifNewer = " If the query uses recent SQL features, this verifier may be too old: check the file with weir verify.";

function refused({ kind, message }) {
  const [title, todo] = reasons[kind] ?? otherwise;
  return [el("section", "state stop", el("div", "", el("h2", "", title), el("p", "", todo + (maybeNewer.includes(kind) ? ifNewer : "")))),
    part("Verifier message", "", el("p", "soft", plain(message)))];
}

/** Draws one stroke for each validator, struck through because this browser has verified the signatures. */
function tally(signed, of) {
  const n = Math.min(of, 8), full = Math.floor(signed * n / of), x = (i) => n === 1 ? 12 : 4 + 16 * i / (n - 1);
  const svg = document.createElementNS(SVG, "svg");
  svg.setAttribute("viewBox", "0 0 24 24");
  svg.setAttribute("class", "tally");
  svg.setAttribute("aria-hidden", "true");
  const strokes = (from, to, top) => Array.from({ length: to - from }, (_, i) => `M${x(from + i)} ${top}V21`).join("");
  for (const [kind, d] of [["missing", strokes(full, n, 18)], ["signed", strokes(0, full, 3)], ["strike", "M1 17.5L23 6.5"]]) {
    const path = document.createElementNS(SVG, "path");
    path.setAttribute("class", kind);
    path.setAttribute("d", d);
    svg.append(path);
  }
  return svg;
}

function table({ columns, rows }, label = "Result rows") {
  if (!rows.length) return el("p", "", "No row matches, and none is missing.");
  const side = columns.map((c) => /^(bigint|integer|smallint|numeric|real|double)/.test(c.type) ? "number" : "");
  const row = (r) => el("tr", "", r.map((v, i) => el("td", side[i], v === null ? el("span", "soft", "NULL") : plain(v))));
  const body = el("tbody", "", rows.slice(0, ROWS).map(row));
  const scroll = el("div", "scroll", el("table", "",
    el("thead", "", el("tr", "", columns.map((c, i) => el("th", side[i], plain(c.name))))), body));
  scroll.tabIndex = 0;
  scroll.role = "region";
  scroll.ariaLabel = scroll.firstChild.ariaLabel = label;
  if (rows.length <= ROWS) return scroll;
  const more = el("button", "", `Show the other ${some(rows.length - ROWS, "row")}`);
  more.onclick = () => { body.append(...rows.slice(ROWS).map(row)); more.remove(); };
  return el("div", "", scroll, more);
}

/** Returns the rows of a lineage as a result, each indented below the row that was computed from it. */
function inputs({ rows }) {
  const names = ["relation", "row", "producer", "signing key", "offset", "height"];
  return {
    columns: names.map((name, i) => ({ name, type: i < 4 ? "text" : "bigint" })),
    rows: rows.map((r) => ["·\u00a0".repeat(r.depth) + r.relation,
      r.values.map((v, i) => `${r.columns[i]}=${v ?? "NULL"}`).join(", ") + (r.count === 1 ? "" : ` (${r.count} times)`),
      r.producer ?? "", r.signing_key ? short(r.signing_key) : "", String(r.offset ?? ""), String(r.height ?? "")]),
  };
}

/** Describes a model or module on which the result depends. */
const modelUse = ({ version, view, recomputed }) =>
  `${view ? `View ${view}` : "The query"} calls ${version}. ${recomputed ? "It was run again on this machine." : "Only the validators have run it."}`;

/** Shows SQL exactly. Lines are numbered, so that a comment that wraps cannot pass for two lines. */
const numbered = (sql) => el("pre", "", sql.split("\n").map((line) => el("span", "line", plain(line))));

/** Says who controls and has approved each definition, and shows its SQL on request. */
const definitions = ({ hash, objects, summary, sole = [] }, { rules, approvedBy }) => el("div", "rules",
  approvedBy.length ? el("p", "", el("strong", "", "Owned or approved by ", plain(approvedBy.join(" and ")), ", as you require.")) : [],
  rules.length ? el("p", "", el("strong", "", "These are the rules that you require.")) : [],
  summary.map((text, i) => el("p", i < sole.length ? "sole" : "", plain(text))),
  objects.map(({ text, sql }) => el("details", "", el("summary", "", plain(text)), numbered(sql))),
  el("p", "soft", "Open a definition to see its SQL. Together they have the hash ", el("code", "", hash)));

/** Shows what a page of weir statement displays, from its proof. */
const statement = ({ schema, view, column, period, role, subject, owner, tables, formulas, closing }) => [
  el("section", "state", el("h2", "", "This statement is proven. ", el("span", "soft", "Its page displays exactly this."))),
  part("Period", "", el("p", "", plain(`${column} ${period} of ${schema}.${view}, which belongs to ${owner}`)),
    el("p", "soft", plain(`For ${subject || role}. Closed at ${closing.closed_at}, in block ${count(closing.height)}.`))),
  ...(closing.incomplete ? [part("Warnings", "", el("p", "", "The period was closed without some rows that had failed."))] : []),
  ...tables.filter((t) => t.rows.length).map((t) => part(t.title, "", table(t, t.title))),
  part("Rules", "As of the close.", el("div", "rules", formulas.map((f) => el("details", "",
    el("summary", "", plain(`${f.kind} ${f.schema}.${f.name}: owned by ${f.owner}${f.approvers?.length ? `; approved by ${f.approvers.join(", ")}` : ""}`)),
    numbered(f.definition)))))];

function proven(v, demand) {
  if (v.statement) return statement(v.statement);
  const { answer, header, signers = [], validators = 0, warnings = [], objects = [] } = v;
  const title = v.consistency ? "This is proven." : "This result is proven.";
  const list = (texts) => el("ul", "", texts.map((t) => el("li", "", plain(t))));
  const uses = list(objects.map(({ kind, name, owner }) => `Uses ${kind} ${name}${owner ? `, owned by ${owner}` : ""}`));
  return [
    el("section", "state", validators ? tally(signers.length, validators) : [], el("h2", "", title, " ", el("span", "soft",
      validators ? `${count(signers.length)} of ${some(validators, "validator")} signed it.` : ""))),
    v.attested ? part("Scope", "The validators ran the query. The file contains none of its input.",
      list([`This covers ${v.attested.scope}.`, `Times are in the zone ${v.attested.time_zone}.`,
        ...(v.attested.policies ?? []).map(({ relation, role }) => `Policies on ${relation} restrict ${role}.`)])) : [],
    warnings.length ? part("Warnings", "The result may not mean what it seems to.", list(warnings)) : [],
    v.consistency ? part("Statement", "", list(v.consistency), uses) : [
      part("Query", "Exactly this query was evaluated.", numbered(v.sql), uses),
      part("Result", `${some(answer.rows.length, "row")} as of block ${count(answer.height)}, ${when(v.state_header.time)}`, table(answer))],
    v.rules?.objects ? part("Rules", "Who controls the definitions behind the result.", definitions(v.rules, demand)) : [],
    v.models ? part("Models", "Compare each version with that of the model or module that you expect.", list(v.models.map(modelUse))) : [],
    v.lineage ? [
      part("Inputs", "The result was recomputed from these rows.", table(inputs(v.lineage), "Input rows")),
      part("Checked", "", list([...v.lineage.checked,
        ...new Set(v.lineage.rows.filter((r) => r.signing_key).map((r) => `Signing key of ${r.producer}: ${r.signing_key}`))]))] : [],
    part("Signed", `Block ${count(header.height)}, ${when(header.time)}`,
      signers.length ? el("ul", "signers", signers.map((s) => el("li", "", plain(s.name || "Validator"), " ",
        el("span", "soft", short(s.address))))) : [],
      el("p", "soft", `Hash of the block: ${short(header.hash)}. A proof file contains only as many signatures as are needed.`)),
    part("You trust", "The result is correct if these assumptions hold.",
      list([...v.relied_on, ...(v.complete_from ?? []), ...(v.through ?? []).map((t) => `read through index ${t}`),
        ...(v.errors ? [`${some(v.errors, "row")} raised errors and are not in the result`] : [])])),
  ].flat();
}

const files = { trust: null, proof: null }, show = document.getElementById("verdict");
const fields = [...document.querySelectorAll(".demands input")];
let asked = 0, timer;

async function check() {
  const mine = ++asked;
  if (!files.trust || !files.proof) return;
  show.replaceChildren(part("Verdict", "", el("p", "soft", "Verifying it on this machine.")));
  const demand = Object.fromEntries(fields.map(({ name, value }) => [name, value.split(/[\s,]+/).filter(Boolean)]));
  const { verdict, error } = await checker(files.proof, files.trust, demand);
  if (mine === asked) show.replaceChildren(...(error ? refused(error) : proven(verdict, demand)));
}

async function take(which, file) {
  const label = document.getElementById(which), [title, note] = label.querySelectorAll("strong, span");
  const long = file.size > MOST[which];
  files[which] = long ? null : new Uint8Array(await file.arrayBuffer());
  label.classList.add("taken");
  title.replaceChildren(...plain(file.name));
  note.textContent = long ? "This file is too large." : `${some(file.size, "byte")}. Drop another, or choose one.`;
  show.replaceChildren();
  await check();
}

for (const which of Object.keys(files)) {
  const input = document.querySelector(`#${which} input`);
  input.onchange = () => { if (input.files[0]) take(which, input.files[0]); };
}

// A verdict must not stay next to a demand that it was not checked against.
for (const field of fields) field.oninput = () => {
  asked++;
  show.replaceChildren();
  clearTimeout(timer);
  timer = setTimeout(check, PAUSE);
};

/** Files can be dropped anywhere on the page, including both at once. */
ondragover = (e) => { e.preventDefault(); document.body.classList.add("over"); };
ondragleave = (e) => { if (!e.relatedTarget) document.body.classList.remove("over"); };
ondrop = async (e) => {
  e.preventDefault();
  document.body.classList.remove("over");
  for (const file of e.dataTransfer.files) await take(/\.json$/i.test(file.name) ? "trust" : "proof", file);
};
