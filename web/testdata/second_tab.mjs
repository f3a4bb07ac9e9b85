// Loads the console's state while another browser tab broadcasts new blocks, and prints the result.
// The list of past blocks must be complete, and a tab whose request was refused must render
// nothing.
import { follow } from "../lib/live.js";

const block = (height) => ({ height, time: new Date().toISOString(), txs: 0, rows: 0, signed: [] });
const wait = (ms) => new Promise((done) => setTimeout(done, ms));
const other = new BroadcastChannel("weir blocks"); // simulates the other tab
let refuses = true;

globalThis.document = { hidden: true };
const answers = {
  "/v1/status": { height: 50 },
  "/v1/network": { now: new Date().toISOString(), validators: [] },
  "/v1/relations": { height: 50, block_time: new Date().toISOString(), relations: [] },
};
globalThis.fetch = async (path) => {
  if (path === "/v1/status") {
    other.postMessage(block(50));
    await wait(50); // let the broadcast arrive before the response
  }
  if (refuses && path === "/v1/relations") return new Response("{}", { status: 401 });
  if (answers[path]) return Response.json(answers[path]);
  const sent = [46, 47, 48, 49, 50].map((h) => `event: block\ndata: ${JSON.stringify(block(h))}\n\n`);
  return new Response(sent.join(""));
};

let drawn = 0;
await follow(() => drawn++).catch((error) => console.log(`refused with ${error.status}`));
other.postMessage(block(51));
await wait(50);
console.log(`drawn ${drawn} times`);
refuses = false;
const world = await follow(() => drawn++);
console.log(`${world.blocks.length} blocks, drawn ${drawn} times`);
process.exit();
