// Reads a view with as many rows as the wall accepts, and one with a row more.
import { read, WALL_ROWS } from "../lib/reading.js";

for (const rows of [WALL_ROWS, WALL_ROWS + 1]) {
  globalThis.fetch = async (path, { body }) =>
    Response.json({ rows: Array(Math.min(rows, Number(/LIMIT (\d+)/.exec(body)[1]))).fill(["1"]) });
  const view = { name: "v", columns: [{ name: "n", type: "bigint" }], key: [], rows };
  console.log(await read(view, null).then(({ answer }) => `${answer.rows.length} rows`, (error) => error.message));
}
