// Maintains `world`, the page's model of the network, and triggers a render when it changes. A browser
// opens only six connections to a node, so one tab reads the event stream of blocks and broadcasts them
// to the others.
import * as node from "./node.js";
import { records } from "./polled.js";
import { byName } from "./text.js";
import { Tables } from "./tables.js";

const PAST = 180; // past blocks loaded first; on a busy network they do not cover the timeline
const TIMELINE = 65_000; // milliseconds
const CLOCK_STEP = 5_000; // change of the clock offset, in milliseconds, that is no longer taken for latency
const FRESH = 5_000; // maximum age in milliseconds of a block that counts as new
const KEPT = 2_400; // blocks kept in memory: two minutes of a busy network
const DRAWS = 250; // minimum milliseconds between renders
const CALM = 1_000; // milliseconds between polls while blocks arrive
const WORRY = 2_000; // milliseconds between polls without blocks, to find the silent validators
const SURVEY = 5_000; // milliseconds between polls of the proposals and databases, unless there are blocks
const DATABASES = 5; // the first protocol version that has private ones
const BLOCKS = `weir blocks${node.base}`; // names the channel and the lock of the tabs that show this database

const wait = (ms) => new Promise((done) => setTimeout(done, ms));

class World {
  connection = "open";
  heard = Date.now(); // when the node last responded
  skew = 0; // offset of the local clock from the node's, in milliseconds
  measured = false; // whether skew is known
  blocks = [];
  validators = [];
  problem = "";
  tables = new Tables();
  proposals = 0; // that are open
  databases = []; // an entry for each organisation of each private database

  /** Appends a block, unless it is already known. Its signers arrive with the next block. */
  add(b) {
    const last = this.blocks.at(-1), time = Date.parse(b.time) + this.skew;
    const fresh = Date.now() - time < FRESH; // otherwise the node or this page was offline
    if (last && b.height <= last.height) return false;
    if (last?.height === b.height - 1) {
      if (b.signed) last.signers = new Set(b.signed);
      last.at = time; // a block's time is the median time of the votes for its predecessor
    }
    // A light node reports the signers of the header that proves the block.
    this.blocks.push({ ...b, rows: b.rows ?? 0, signers: b.proven ? new Set(b.proven) : null, at: fresh ? Date.now() : time });
    if (this.blocks.length > KEPT) this.blocks.splice(0, this.blocks.length - KEPT);
    return true;
  }

  /** Whether a light node serves this page. It is not a validator, and it has verified its data. */
  get light() { return !this.status.validator; }

  /** The newest block, and the newest block whose signers are known. */
  get last() { return this.blocks.at(-1); }
  get sealed() { return this.blocks.findLast((b) => b.signers) ?? this.last; }

  /** Returns, for each validator, whether it signed a block. */
  signed(block) { return this.validators.map((v) => !!block?.signers?.has(v.address)); }

  ask({ now, problem = "", validators, said_by: saidBy = "" }) {
    // Latency only adds to the measured offset, so the smallest one is the most accurate.
    const skew = Date.now() - Date.parse(now), change = skew - this.skew;
    if (!this.measured || change < 0 || change > CLOCK_STEP) {
      for (const b of this.blocks.slice(0, -1)) b.at += change;
      [this.skew, this.measured] = [skew, true];
    }
    this.saidBy = saidBy; // on a light node, the node that supplied these unverified values
    this.problem = problem;
    if (node.database) return; // the network's validators sign none of its blocks
    this.validators = validators.map((v) => ({
      ...v, name: v.name || v.address.slice(0, 8), last_seen: v.last_seen && Date.parse(v.last_seen) + this.skew,
    })).sort((a, b) => byName(a.name, b.name) || (a.address < b.address ? -1 : 1));
  }
}

/** Starts following the node. `draw` is called with the world, at most a few times per second. */
export async function follow(draw) {
  const world = new World(), channel = new BroadcastChannel(BLOCKS), early = [];
  let drawn, timer;
  const change = () => {
    timer ??= setTimeout(() => { timer = null; drawn = Date.now(); draw(world); }, DRAWS - (Date.now() - drawn));
  };
  const take = (b) => { if (world.add(b)) change(); };
  channel.onmessage = (e) => early.push(e.data); // buffer another tab's blocks until the earlier ones are loaded

  try {
    [world.status] = await Promise.all([node.status(), look(world)]);
    await Promise.all([past(world), world.tables.refresh()]);
  } catch (error) {
    channel.close();
    throw error;
  }
  early.forEach((b) => world.add(b));
  channel.onmessage = (e) => take(e.data);
  drawn = Date.now();
  draw(world);
  lead(world, (b) => { channel.postMessage(b); take(b); }, change);
  watch(world, change);
  return world;
}

/** Loads the blocks of the last minute, or as many of them as the node retains. */
async function past(world) {
  const { height } = world.status;
  let many = PAST, list = height ? await recent(height, many) : [];
  if (list?.length === PAST && Date.now() - world.skew - Date.parse(list[0].time) < TIMELINE) list = await recent(height, (many = KEPT));
  while (!list && many > 1) list = await recent(height, (many = Math.floor(Math.min(many, height) / 2)));
  for (const b of list ?? []) world.add(b);
}

/**
 * @param {number} height
 * @param {number} many
 * @returns {Promise<object[] | null>} the blocks up to a height, or null if the node does not retain that many
 */
async function recent(height, many) {
  const enough = new AbortController(), list = [];
  try {
    await node.blocks(Math.max(0, height - many), enough.signal, (b) => {
      if (b.height <= height) list.push(b);
      if (b.height >= height) enough.abort();
    });
  } catch (error) {
    if (error.status === 410) return null;
    if (!enough.signal.aborted) throw error;
  }
  return list;
}

/** Waits until this tab holds the lock, and then reads the event stream of blocks. */
async function lead(world, take, change) {
  const read = async () => {
    for (let pause = 500; ; pause = Math.min(2 * pause, 8_000)) {
      try {
        await node.blocks(world.last?.height ?? world.status.height, undefined, (b) => { pause = 500; take(b); });
      } catch (error) {
        if (error.status === 410) await again(world); // the node no longer retains the next block
        change();
      }
      await wait(pause);
    }
  };
  // Web Locks need a secure context: HTTPS or localhost. Elsewhere, each tab reads its own stream.
  if (navigator.locks) await navigator.locks.request(BLOCKS, read);
  else await read();
}

/** Restarts from the blocks that the node currently retains. */
async function again(world) {
  try {
    world.status = await node.status();
    world.blocks = [];
    await past(world);
  } catch { /* the caller retries */ }
}

/** Fetches the validators, which also shows whether the node responds. */
async function look(world) {
  try {
    world.ask(await node.network());
  } catch (error) {
    if (!error.status || node.locked(error)) throw error;
    world.problem = error.status === 404 ? "" : error.message;
  }
  if (world.status?.catching_up || world.status?.joining) world.status = await node.status();
  world.heard = Date.now();
}

const forbidden = new Set();

/** Fetches what every page shows about proposals and databases. After an error, the previous values stay. */
async function survey(world) {
  const ask = (sql, json) => !forbidden.has(sql) && records(sql, AbortSignal.timeout(SURVEY), json).catch((error) => {
    if (error.sqlstate?.startsWith("42")) forbidden.add(sql); // each refusal would enter the node's audit log
  });
  const [open, databases] = await Promise.all([ask("SELECT count(*) FROM weir_proposals WHERE state = 'open'"),
    !world.light && world.status.protocol_version >= DATABASES && ask(`SELECT database, org, to_json(observer) AS observer,
      to_json(own AND epoch > 0) AS open, unsigned_headers AS behind FROM weir_databases ORDER BY org`, ["observer", "open"])]);
  Object.assign(world, open && { proposals: Number(open[0].count) }, databases && { databases });
}

/** Polls while the page is visible: after new blocks, and during a halt to find its cause. */
async function watch(world, change) {
  let seen = -1, asked = 0, surveyed = {};
  for (; ; await wait(200)) {
    if (document.hidden) continue;
    const height = world.last?.height ?? 0, since = Date.now() - asked;
    if (since < CALM || (height === seen && since < WORRY)) continue;
    seen = height;
    asked = Date.now();
    try {
      await look(world);
      if (world.connection === "lost") await back(world);
      await world.tables.refresh(world.last);
      world.connection = "open";
      if (surveyed.height !== world.tables.height || asked - surveyed.at > SURVEY) {
        surveyed = { height: world.tables.height, at: asked };
        survey(world).then(change);
      }
    } catch (error) {
      if (node.locked(error)) location.reload(); // the token is no longer valid, so ask for another
      world.connection = "lost";
    }
    change();
  }
}

/** Reloads the page if the node belongs to a different network after reconnecting. */
async function back(world) {
  const before = world.status;
  world.status = await node.status();
  if (before.genesis_hash !== world.status.genesis_hash) location.reload();
}
