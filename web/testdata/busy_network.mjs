// Opens the console on a network that commits 20 blocks per second, and prints whether the timeline is covered.
import { follow } from "../lib/live.js";

const HEIGHT = 10_000, now = Date.now();
const block = (height) => ({ height, time: new Date(now - 50 * (HEIGHT - height)).toISOString(), signed: [] });

globalThis.document = { hidden: true };
globalThis.fetch = async (path) => {
  const after = Number(path.split("after=")[1]);
  if (Number.isNaN(after)) return Response.json({ height: HEIGHT, now: new Date().toISOString(), validators: [], relations: [] });
  if (after < HEIGHT - 2_000) return new Response("{}", { status: 410 });
  return new Response(Array.from({ length: HEIGHT - after }, (_, i) =>
    `event: block\ndata: ${JSON.stringify(block(after + 1 + i))}\n\n`).join(""));
};

const times = (await follow(() => {})).blocks.filter((b) => b.signers).map((b) => b.at);
const widest = Math.max(...times.slice(1).map((at, i) => at - times[i]));
console.log(`${Math.round((times.at(-1) - times[0]) / 1000)} s, at most ${widest} ms apart`);
process.exit();
