// Measures how long the native verifier takes for one row, against a network of four validators.
//
//   weir testnet up --dir /tmp/net
//   node typescript/benchmarks/run.js http://127.0.0.1:9348 /tmp/net
import { readFileSync } from "node:fs";

import { connect, Key } from "../dist/index.js";
import { Verifier } from "../dist/verify/index.js";

const ROWS = 100_000;
const READS = 300;

const [url, dir] = process.argv.slice(2);
const trust = readFileSync(`${dir}/node0/config/genesis.json`);
const key = Key.parse(readFileSync(`${dir}/keys/weir.json`));
const db = await connect(url, { key, role: "weir" });
const table = `points_${Date.now()}`;
await db.execute(`CREATE TABLE ${table} (id int PRIMARY KEY, meter text, value float8)`);
const rows = Array.from({ length: ROWS }, (_, id) => ({ id, meter: `m${id % 999}`, value: id }));
const { height } = await db.write(table, rows);
db.close();

async function report(name, measure) {
  const times = [];
  for (let i = 0; i < READS; i++) times.push(await measure((i * 7919) % ROWS));
  times.sort((a, b) => a - b);
  const at = (share) => times[Math.floor(share * READS)].toFixed(1);
  console.log(`| ${name} | ${at(0.5)} ms, p99 ${at(0.99)} ms |`);
}

async function timedGet(verifier, id) {
  const began = performance.now();
  const { row } = await verifier.get(table, id, { minHeight: height });
  if (row.id !== id) throw new Error(`got row ${row.id} instead of ${id}`);
  return performance.now() - began;
}

console.log("| measurement | result |\n|---|---|");
// A new verifier checks everything from the genesis file on. It replays recorded responses.
await report("one row, verification alone", async (id) => {
  const responses = [];
  const record = async (address, init) => {
    const response = await fetch(address, init);
    responses.push([await response.clone().arrayBuffer(), { status: response.status }]);
    return response;
  };
  await timedGet(new Verifier({ url, trust, fetch: record }), id);
  const replay = async () => new Response(...responses.shift());
  return timedGet(new Verifier({ url, trust, fetch: replay }), id);
});
const verifier = new Verifier({ url, trust });
await report("one row, with the requests", (id) => timedGet(verifier, id));
