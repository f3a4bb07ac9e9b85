// Caches the relations with their definitions and statistics. Definitions are fetched again only when
// they change.
import { byName } from "./text.js";
import * as node from "./node.js";

const OFTEN = 2_000; // milliseconds between polls

export class Tables {
  height = -1;
  time = 0; // block time of the statistics
  all = [];
  known = false;
  #by = new Map();
  #listed = new Map();
  #asked = 0;

  get empty() { return this.known && this.all.every((r) => r.system); }
  /** Returns the relation with a name. The schema may be omitted if no other relation has that name. */
  named(text) {
    if (this.#by.has(text)) return this.#by.get(text);
    const all = this.all.filter((r) => r.name === text);
    return all.length === 1 ? all[0] : undefined;
  }
  /** Returns a companion of a relation, such as its late, rejected or failed rows. */
  part = (of, part) => this.all.find((r) => r.of === of.id && r.part === part);
  get views() { return this.all.filter((r) => r.kind === "view" && !r.of); }
  get streams() { return this.all.filter((r) => r.kind === "stream"); }
  get tables() { return this.all.filter((r) => r.kind === "table" && !r.system); }
  get system() { return this.all.filter((r) => r.system && !r.of); }
  /** Changes whenever a definition does. */
  get versions() { return this.all.map((r) => `${r.id}.${r.version}`).join(); }
  get parts() { return this.all.filter((r) => r.of); }

  /** Refreshes the relations if a block may have changed them. */
  async refresh(last) {
    const counting = this.all.some((r) => r.rows === undefined && !r.plain && !r.private);
    if (this.known && ((last?.height ?? 0) <= this.height && !counting || Date.now() - this.#asked < OFTEN)) return;
    this.#asked = Date.now();
    let answer = await node.relations(this.known);
    const same = (r) => this.#old(r)?.version === r.version;
    const brief = this.known && answer.relations.every(same);
    if (this.known && !brief) answer = await node.relations(false);
    const listed = answer.relations.map((r) => {
      const { columns, key, sql } = brief ? this.#old(r) : r;
      return { ...r, columns: (columns ?? []).map((c, i) => (key.includes(i) ? { ...c, role: "key" } : c)), key, sql };
    });
    // A plain view has no state, and stores no rows that could be counted.
    for (const r of listed) if (r.kind === "view" && !r.of && !r.state) Object.assign(r, { plain: true, rows: undefined });
    // The node lists sequences as plain views too.
    this.all = listed.filter((r) => !r.plain || /^CREATE [A-Z ]*VIEW/.test(r.sql));
    this.#listed = new Map(listed.map((r) => [r.text, r]));
    Object.assign(this, { known: true, height: answer.height, time: Date.parse(answer.block_time) });
    this.all.sort((a, b) => byName(a.schema ?? "", b.schema ?? "") || byName(a.name, b.name));
    this.#by = new Map(this.all.map((r) => [r.text, r]));
  }

  #old(r) {
    const old = this.#listed.get(r.text);
    return old?.id === r.id ? old : undefined;
  }
}
