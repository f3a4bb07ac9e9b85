import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";

import { Decimal, Timestamp, verifyInputs } from "../dist/verify/index.js";
import { LATEST_PROTOCOL, TestNode } from "./support/node.js";
import { Reference, seeded, texts } from "./support/verifier.js";

/** Values of each type. */
const VALUES = [
  ["boolean", "t", "f"],
  ["smallint", "-32768", "32767"],
  ["integer", "-2147483648", "7"],
  ["bigint", "-9223372036854775808", "9223372036854775807"],
  ["numeric", "-0.00000000000000000000000000000000000001", "316.080"],
  ["numeric(10,2)", "316.08", "-1"],
  ["real", "0.1", "-Infinity", "1234567", "1e-45", "NaN"],
  ["double precision", "0.30000000000000004", "1e15", "-0", "0.00001", "123456789012345"],
  ["text", "", "日本 😀", "\ufeffa"],
  ["varchar(3)", "a ", "äöü"],
  ["bytea", "\\x", "\\x00ff00"],
  ["date", "4714-11-24 BC", "5874897-12-31", "2024-02-29"],
  ["time", "24:00", "01:02:03.004"],
  ["timestamp", "0001-12-31 23:59:59.5 BC", "294246-12-31 23:59:59.999999"],
  ["timestamptz", "1969-12-31 23:59:59.999999Z", "2026-03-01 00:00:00.000001+05:30"],
  ["interval", "-1 year -2 mons 3 days -100:05:06.7", "1 day", "-1 days +00:00:01"],
  ["uuid", "123e4567-e89b-12d3-a456-426614174000"],
  [
    "jsonb",
    '{"b": [1.5, null], "aa": "\\u0001\\n\\"é\u2028\u007f", "c": 12345678901234567890}',
    "[]",
  ],
  ["integer[]", "{}", "{1,NULL}"],
  ["text[]", '{"a b","","NULL"}'],
  ["timestamptz[]", '{"2026-01-01 00:00Z"}'],
  ["numeric(4,1)[]", "{1.5,-2}"],
  ["bigint[]", "{{1,2},{3,NULL}}", "[-1:0]={7,8}"],
  ["jsonb", "1e60"],
  ["char(4)", "é", "abcd"],
  ["time(3)", "01:02:03.004"],
  ["json", '{"a":  1}'],
  ["inet", "10.0.0.1/32", "::1"],
  ["date", "infinity"],
  ["timestamptz", "-infinity"],
  ["jsonb", "[1.50]"],
  ["varchar", "a"],
];

for (const protocol of [4, LATEST_PROTOCOL]) {
  describe(`a verifier on protocol version ${protocol}`, () => {
    let node, sql, verifier;
    const inputsOf = (file, ...relations) => verifyInputs(file, node.trust, { relations });
    before(async () => {
      node = await TestNode.start(protocol);
      sql = new Reference(node);
      verifier = sql.verifier();
    });
    after(() => node.remove());

    test("returns values of every type as SQL does, and finds them as keys", async () => {
      const columns = VALUES.map(([type], i) => `c${i} ${type}`);
      const rows = [1, 2, 3, 4, 5, 6].map((n) => {
        return `(${n}, ${VALUES.map((values) => (n in values ? `'${values[n]}'` : "NULL"))})`;
      });
      const keyed = [...VALUES.keys()].filter((i) => !["json", "inet"].includes(VALUES[i][0]));
      const minHeight = await sql.execute(`
        CREATE TABLE typed (id int PRIMARY KEY, ${columns}); CREATE STREAM logged (id int, ${columns});
        INSERT INTO typed VALUES ${rows}; INSERT INTO logged VALUES ${rows};
        CREATE INDEX by_all ON typed (${keyed.slice(0, 16).map((i) => `c${i}`)});
        CREATE MATERIALIZED VIEW grouped AS SELECT ${keyed.map((i) => `c${i}`)}, count(*) FROM typed GROUP BY ${keyed.map((i) => `c${i}`)};`);
      const table = await verifier.range("typed", { minHeight });
      await sql.assertSame(table, "SELECT * FROM typed ORDER BY id");
      const metadata = "weir_offset, weir_height, weir_time, weir_producer";
      await sql.assertSame(
        await verifier.range("logged", { metadata: true }),
        `SELECT *, ${metadata} FROM logged ORDER BY id`,
      );
      assert.deepEqual(table.rows[0].c5, new Decimal(31608n, 2));
      assert.deepEqual(table.rows[0].c14, new Timestamp(-1n));
      assert.equal(table.rows[1].c3, 2n ** 63n - 1n);
      for (const row of table.rows) {
        const key = keyed.map((i) => row[`c${i}`]);
        assert.equal((await verifier.get("grouped", key)).row.count, 1n);
        const found = await verifier.range("typed", { index: "by_all", prefix: key.slice(0, 16) });
        assert.deepEqual(found.rows, [row]);
      }
    });

    test("returns the same ranges as SQL", async () => {
      const minHeight = await sql.execute(`
        CREATE TABLE t (a int, b numeric(6,1), c int, d text, PRIMARY KEY (a, b));
        INSERT INTO t SELECT n % 5, n * 0.5, nullif(n % 7, 3), repeat('x', 1100) || (n * 7 % 11) FROM generate_series(1, 120) n;
        CREATE INDEX down ON t (c DESC); CREATE INDEX long ON t (d);`);
      const random = seeded(protocol);
      const operators = { gt: ">", gte: ">=", lt: "<", lte: "<=" };
      const paths = [
        [{}, "a", "a, b", () => random(7) - 1],
        [{ prefix: [2] }, "b", "a, b", () => random(250) / 4],
        [{ index: "down" }, "c", "c DESC, a, b", () => random(8)],
        [{ index: "long" }, "d", "d, a, b", () => "x".repeat(1100) + random(11)],
      ];
      for (let i = 0; i < 24; i++) {
        const [path, column, order, value] = paths[i % 4];
        const names = [["gt", "gte"][random(3)], ["lt", "lte"][random(3)]].filter(Boolean);
        const bounds = Object.fromEntries(names.map((name) => [name, value()]));
        const where = names
          .map((name) => `AND ${column} ${operators[name]} '${bounds[name]}'`)
          .join(" ");
        const limit = [0, 1, 7, 1000, 1000][random(5)];
        await sql.assertSame(
          await verifier.range("t", { ...path, ...bounds, limit, minHeight }),
          `SELECT * FROM t WHERE ${path.prefix ? "a = 2" : "true"} ${where} ORDER BY ${order} LIMIT ${limit}`,
        );
      }
      assert.equal((await verifier.get("public.T", [1, "0.50"])).row.c, 1);
      assert.equal((await verifier.get('"t"', [1, "0.51"])).row, null);
      assert.equal((await sql.verifier({ maxRows: 120 }).range("t")).rows.length, 120);
      await assert.rejects(sql.verifier({ maxRows: 119 }).range("t"), { sqlstate: "54000" });
      await assert.rejects(verifier.get("t", 1), { sqlstate: "22023", message: /\(a, b\)/ });
      await assert.rejects(verifier.get("t", ["x", 1]), { name: "ValueError" });
      await assert.rejects(verifier.get("t", [1, undefined]), { sqlstate: "22023" });
      await assert.rejects(verifier.range("nothing"), { sqlstate: "42P01" });
      await assert.rejects(verifier.range("t", { index: "by_all" }), { sqlstate: "42704" });
    });

    test("reports the failed rows and the status of views", async () => {
      const height = await sql.execute(`
        CREATE TABLE d (k int PRIMARY KEY, n int); INSERT INTO d VALUES (1, 0), (2, 5), (3, 5);
        CREATE MATERIALIZED VIEW quotients WITH (on_error = 'warn') AS SELECT 10 / n AS q FROM d;
        CREATE MATERIALIZED VIEW total AS SELECT sum(q) FROM quotients;`);
      const total = await verifier.range("total", { minHeight: height });
      assert.deepEqual(
        [total.rows, total.relation.failures],
        [[{ sum: 4n }], [{ view: "quotients", rows: 1n }]],
      );
      await sql.assertSame(await verifier.range("quotients"), "SELECT * FROM quotients");
      await sql.assertSame(
        await verifier.range("quotients_errors"),
        "SELECT * FROM quotients_errors",
      );
      await inputsOf(await sql.prove("TABLE total_errors"), "total_errors");
      const created = await sql.execute(`
        CREATE MATERIALIZED VIEW exact WITH (on_error = 'fail') AS SELECT count(*) FROM quotients`);
      await assert.rejects(verifier.range("exact", { minHeight: created }), { sqlstate: "22000" });
      if (protocol > 4) {
        const reset = await sql.execute("ALTER MATERIALIZED VIEW quotients RESET (on_error)");
        await assert.rejects(verifier.range("total", { minHeight: reset }), { sqlstate: "22000" });
      }
      const minHeight = await sql.execute("ALTER MATERIALIZED VIEW total SUSPEND");
      await assert.rejects(verifier.range("total", { minHeight }), { sqlstate: "55000" });
      assert.equal((await verifier.describe("total")).status.state, "suspended");
      assert.deepEqual((await sql.verifier().range("total", { height })).rows, total.rows);
    });

    test("reads the signing keys of a stream that keeps them", async () => {
      const minHeight = await sql.execute(`
        CREATE STREAM signed (n int) WITH (lineage = true); INSERT INTO signed VALUES (1)`);
      await sql.assertSame(
        await verifier.range("signed", { metadata: true, minHeight }),
        "SELECT *, weir_offset, weir_height, weir_time, weir_producer, weir_signing_key FROM signed",
      );
    });

    test("reads views that call a model, and names it", async () => {
      await sql.execute(`
        CREATE TABLE points (x int PRIMARY KEY, y int); INSERT INTO points VALUES (1, 2), (2, 4);
        CREATE MODEL line WITH (kind = 'linear', label = 'y') AS SELECT x, y FROM points`);
      node.weir("model", "wait", "line", "--node", node.url);
      const minHeight = await sql.execute(`
        CREATE MATERIALIZED VIEW fitted AS SELECT x, predict(line, x) AS y FROM points;
        CREATE MATERIALIZED VIEW top AS SELECT max(y) FROM fitted`);
      await sql.assertSame(await verifier.range("top", { minHeight }), "SELECT * FROM top");
      const [[version]] = (await sql.query("SELECT version FROM weir_models")).rows;
      for (const view of ["fitted", "top"]) {
        const { models } = await inputsOf(await sql.prove(`TABLE ${view}`), view);
        assert.deepEqual(models, [{ version, view: "fitted", recomputed: false }]);
      }
      const called = await sql.prove("SELECT predict(line, 3)");
      await assert.rejects(inputsOf(called), /calls a model.*weir verify/);
    });

    test("reads a file with several ranges for a scan", async () => {
      await sql.execute(`
        CREATE TABLE hundred (n int PRIMARY KEY);
        INSERT INTO hundred SELECT generate_series(1, 100)`);
      const file = await sql.prove("SELECT min(n), max(n) FROM hundred");
      const { ranges } = await inputsOf(file, "hundred");
      assert.deepEqual(
        ranges.map(({ rows }) => rows.length),
        [1, 1],
      );
    });

    test("loses no batch that equals the one before it", async () => {
      await sql.execute(`
        CREATE STREAM twice (n int); INSERT INTO twice VALUES (1); INSERT INTO twice VALUES (1)`);
      const [[height]] = (await sql.query("SELECT max(weir_height) FROM twice")).rows;
      const file = await sql.prove(`SELECT n FROM twice WHERE weir_height = ${height}`);
      const { logs } = await inputsOf(file, "twice");
      assert.equal(logs[0].rows.at(-1).offset, 1n);
    });

    test("ends a feed when another relation takes its name", async () => {
      const after = await sql.execute("CREATE TABLE swapped (n int)");
      const until = await sql.execute(`
        ALTER TABLE swapped RENAME TO retired; CREATE TABLE swapped (n int)`);
      const feed = verifier.changes("swapped", { after, until });
      await feed.next();
      await assert.rejects(feed.next(), { sqlstate: "55000", message: /replaced/ });
    });

    test("keeps the rows that precede an erasure", async () => {
      const minHeight = await sql.execute(`
        CREATE STREAM erased (n int);
        ${[0, 1, 2, 3, 4].map((n) => `INSERT INTO erased VALUES (${n}), (${n});`).join("")}
        ERASE FROM erased WHERE weir_offset BETWEEN 6 AND 7 WITHIN '1 day';
        ERASE FROM erased WHERE weir_offset BETWEEN 2 AND 3`);
      for (const lt of [1, 3, 5, 99]) {
        await sql.assertSame(
          await verifier.range("erased", { lt, minHeight }),
          `SELECT * FROM erased WHERE weir_offset < ${lt} ORDER BY weir_offset`,
        );
      }
      const numbers = [];
      for await (const part of verifier.changes("erased", { snapshot: true, until: minHeight }))
        numbers.push(...part.changes.map(({ row }) => row.n));
      assert.deepEqual(numbers, [0, 0, 2, 2, 4, 4]);
    });

    test("refuses a limit that would select the wrong rows", async () => {
      const minHeight = await sql.execute(`
        CREATE TYPE level AS ENUM ('low', 'high');
        CREATE TABLE alerts (l level, n int, host inet, PRIMARY KEY (l, n));
        CREATE INDEX by_host ON alerts (host);
        INSERT INTO alerts VALUES ('low', 1, '9.0.0.1'), ('high', 2, '10.0.0.1')`);
      const first = (options) => verifier.range("alerts", { limit: 1, minHeight, ...options });
      await assert.rejects(first(), { name: "UnsupportedError" });
      await assert.rejects(first({ index: "by_host" }), { name: "UnsupportedError" });
      assert.equal((await first({ prefix: ["low"] })).rows[0].n, 1);
      assert.equal((await verifier.range("alerts")).rows.length, 2);
    });

    test("refuses the lanes of another network with the same validators", async () => {
      const key = Uint8Array.of(0x10);
      assert.equal((await verifier.laneEntry(key)).value, undefined);
      const other = sql.verifier({ trust: `${node.trust} ` });
      await assert.rejects(other.laneEntry(key), { reason: "chain" });
    });

    test("reads the log of a stream, and follows it", async () => {
      const start = await sql.execute(`
        CREATE STREAM s (n int CHECK (n <> 4), ts timestamptz, WATERMARK FOR ts AS ts)`);
      const minHeight = await sql.execute(`
        INSERT INTO s VALUES (1, '2020-01-01 10:00Z'), (2, '2020-01-01 11:00Z');
        INSERT INTO s VALUES (3, '2020-01-01 09:00Z'), (5, '2020-01-01 12:00Z');
        ALTER STREAM s ADD COLUMN note text DEFAULT 'old';
        INSERT INTO s SELECT n, '2020-01-02', repeat('new', 50) FROM generate_series(6, 300) n;`);
      for (const [gte, lt] of [
        [0, 999],
        [1, 3],
        [2, 3],
        [2, 4],
        [4, 4],
        [298, 299],
        [299, 400],
      ]) {
        const where = `weir_offset >= ${gte} AND weir_offset < ${lt} ORDER BY weir_offset`;
        for (const name of ["s", "s_on_time"]) {
          await sql.assertSame(
            await verifier.range(name, { gte, lt, minHeight }),
            `SELECT * FROM ${name} WHERE ${where}`,
          );
        }
      }
      assert.equal((await verifier.get("s", 1)).row.n, 2);
      await assert.rejects(verifier.range("s_rejected"), { name: "UnsupportedError" });
      const all = (await verifier.range("s", { metadata: true })).rows.map((row) => [
        row.n,
        row.weir_height,
      ]);
      for (const coalesce of [false, true]) {
        const seen = [];
        for await (const { changes } of verifier.changes("s", {
          after: start,
          until: minHeight,
          metadata: true,
          coalesce,
        })) {
          seen.push(...changes.map(({ row }) => [row.n, row.weir_height]));
        }
        assert.deepEqual(seen, all);
      }
    });

    test("follows the changes of a table and a view", async () => {
      const minHeight = await sql.execute(`
        CREATE TABLE f (k int PRIMARY KEY, v int); INSERT INTO f SELECT n, n % 3 FROM generate_series(1, 500) n;
        CREATE MATERIALIZED VIEW counts AS SELECT v, count(*) FROM f GROUP BY v;`);
      const feeds = ["f", "counts"].map((name) =>
        verifier.changes(name, { snapshot: true, minHeight }),
      );
      const received = await Promise.all(feeds.map(async (feed) => [(await feed.next()).value]));
      const waiting = feeds.map((feed) => feed.next());
      const until = await sql.execute(`
        UPDATE f SET v = 7 WHERE k IN (1, 250); DELETE FROM f WHERE k BETWEEN 40 AND 90;
        ALTER TABLE f ADD COLUMN w int DEFAULT 1; UPDATE f SET w = 2 WHERE k = 2;
        DELETE FROM f WHERE k > 3; TRUNCATE f; INSERT INTO f VALUES (9, 9);`);
      for (const [i, query] of ["SELECT k, v FROM f", "SELECT * FROM counts"].entries()) {
        const parts = received[i];
        parts.push((await waiting[i]).value);
        await feeds[i].return();
        // TRUNCATE rebuilds the view in the same unit.
        const { header, relation } = parts[1];
        for await (const part of sql.verifier().changes(relation.name, { after: header, until }))
          parts.push(part);
        assert.equal(parts[1].changes.length, i === 0 ? 4 : 3);
        const weights = new Map();
        for (const { row, weight } of parts.flatMap(({ changes }) => changes)) {
          const text = String(texts(relation, [row]));
          weights.set(text, (weights.get(text) ?? 0n) + weight);
        }
        const expected = (await sql.query(query)).rows.map((row) => [String(row), 1n]);
        assert.deepEqual(
          [...weights].filter(([, weight]) => weight !== 0n).sort(),
          expected.sort(),
        );
      }
      const dropped = verifier.changes("counts", { minHeight: until });
      await dropped.next();
      await sql.execute("DROP MATERIALIZED VIEW counts");
      await assert.rejects(dropped.next(), { sqlstate: "42P01", message: /dropped/ });
    });

    test("resolves schemas, and reads altered tables", async () => {
      const minHeight = await sql.execute(`
        CREATE SCHEMA "Sales"; CREATE TYPE mood AS ENUM ('sad', 'ok'); CREATE SEQUENCE numbers;
        CREATE TABLE "Sales".d (id serial, gone text, m mood, u int UNIQUE REFERENCES d, CHECK (id > 0)) WITH (history = true);
        INSERT INTO "Sales".d (gone, m) VALUES ('x', 'ok'); COMMENT ON TABLE "Sales".d IS 'comment';
        ALTER TABLE "Sales".d DROP COLUMN gone, ADD COLUMN p numeric DEFAULT 1.50;
        INSERT INTO "Sales".d (m, u) VALUES ('sad', 1); CREATE VIEW plain AS SELECT 1 AS one;
        CREATE TABLE bag (n int); INSERT INTO bag VALUES (2), (1); ALTER TABLE bag ADD PRIMARY KEY (n);`);
      const query = 'SELECT * FROM "Sales".d ORDER BY id';
      await sql.assertSame(await verifier.range('"Sales".d', { minHeight }), query);
      await sql.assertSame(await verifier.range({ schema: "Sales", name: "d" }), query);
      await sql.assertSame(
        await sql.verifier({ searchPath: ["none", "Sales", "public"] }).range("d"),
        query,
      );
      await sql.assertSame(
        await verifier.range('"Sales".d_history'),
        'SELECT * FROM "Sales".d_history ORDER BY id',
      );
      await sql.assertSame(
        await verifier.range("pg_catalog.weir_orgs"),
        "SELECT * FROM pg_catalog.weir_orgs",
      );
      assert.deepEqual((await verifier.get("bag", 1)).row, { n: 1 });
      assert.equal((await verifier.describe("numbers")).definition.kind, "sequence");
      await assert.rejects(verifier.range("plain"), { name: "UnsupportedError" });
      assert.equal((await verifier.network()).protocol, protocol);
    });
  });
}
