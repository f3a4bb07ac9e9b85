// Runs the queries of weir bench wide through the npm package, after npm run build.
//
//   weir bench wide --driver "node testnet/wide/drivers/wide.mjs"
import { argv, stdin, stdout } from "node:process";
import { createInterface } from "node:readline";

import { connect } from "../../../typescript/dist/index.js";

const [url, database] = argv[2].split("/db/");
const db = await connect(url, database ? { database } : {});
for await (const query of createInterface({ input: stdin })) {
  stdout.write(`${(await db.query(query)).rows.length}\n`);
}
db.close();
