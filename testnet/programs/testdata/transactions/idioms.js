// The transaction idioms of node-postgres or Postgres.js. See transactions_test.go.
const { pathToFileURL } = require("node:url");

const [driver, url] = process.argv.slice(2);
const report = (e) => console.log(e.code);

async function nodePostgres() {
  const { Client } = require("pg");
  const Cursor = require("pg-cursor");
  const c = new Client(url);
  await c.connect();
  const add = "INSERT INTO purchase (item) VALUES ($1) RETURNING item";
  const pair = "INSERT INTO purchase (item) VALUES ($1), ($2) RETURNING item";
  const readOne = async (text, values) => {
    const cursor = c.query(new Cursor(text, values));
    console.log(await cursor.read(1));
    await cursor.close();
  };
  await readOne(pair, ["kept: cursor alone", "kept: beyond the cursor"]);
  await c.query("BEGIN");
  console.log((await c.query({ name: "add", text: add, values: ["kept: named"] })).rows);
  await readOne("SELECT item FROM purchase ORDER BY item");
  await readOne(pair, ["kept: cursor 1", "kept: cursor 2"]);
  await c.query("SAVEPOINT s");
  await c.query(pair, ["undone: savepoint", null]).catch(report);
  await c.query("ROLLBACK TO s");
  console.log((await c.query("COMMIT")).command);
  await c.query("BEGIN");
  await c.query(add, ["undone: rollback"]);
  await c.query("ROLLBACK");
  await c.end();
}

async function postgresJS() {
  const { default: postgres } = await import(pathToFileURL(require.resolve("postgres")));
  const sql = postgres(url, { max: 1 });
  const add = (to, item) => to`INSERT INTO purchase (item) VALUES (${item}) RETURNING item`;
  await sql.begin(async (tx) => {
    console.log(...(await add(tx, "kept: begin")), ...(await add(tx, "kept: again")));
    await tx.savepoint((sp) => [add(sp, "undone: savepoint"), add(sp, null)]).catch(report);
    await tx`SELECT item FROM purchase`.cursor(1, () => sql.CLOSE);
  });
  await sql.begin((tx) => [add(tx, "kept: pipelined 1"), add(tx, "kept: pipelined 2")]);
  await sql.begin((tx) => [add(tx, "undone: pipelined"), add(tx, null)]).catch(report);
  await sql.end();
}

(driver === "pg" ? nodePostgres : postgresJS)();
