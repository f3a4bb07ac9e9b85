// The tests of the client against an honest node.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";

import * as weir from "../../dist/index.js";
import { collect, holdsNumbers, numbers, rejects, TestNode } from "./node.js";

const { AuthorizationError, DataError, Decimal, Json, Key, Timestamp, WeirError } = weir;

/** A value of each type: its column type, its SQL constant, and its JavaScript value. */
const samples = [
  ["boolean", "true", true],
  ["smallint", "-32768", -32768],
  ["bigint", "9223372036854775807", 2n ** 63n - 1n],
  [
    "numeric(38,2)",
    "123456789012345678901234567890.10",
    Decimal.parse("123456789012345678901234567890.10"),
  ],
  ["real", "0.1", 0.1],
  ["float8", "'-Infinity'", -Infinity],
  ["text", "'it''s \\ $1 \"é😀\"'", 'it\'s \\ $1 "é😀"'],
  ["char(3)", "'a'", "a  "],
  ["bytea", "'\\x00ff'", Uint8Array.of(0, 255)],
  ["date", "'0044-03-15 BC'", weir.CalendarDate.parse("0044-03-15 BC")],
  ["time", "'23:59:59.999999'", new weir.Time(86_399_999_999n)],
  ["timestamp", "'1969-12-31 23:59:59.999999'", new Timestamp(-1n, false)],
  ["timestamptz", "'1970-01-01 01:00:00.000001+01'", new Timestamp(1n)],
  ["interval", "'1 mon -2 days 3 us'", new weir.Interval(1, -2, 3n)],
  ["uuid", "'A0EEBC999C0B4EF8BB6D6BB9BD380A11'", "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"],
  ["jsonb", `'{"b":9007199254740993,"a":[]}'`, new Json('{"a": [], "b": 9007199254740993}')],
  ["inet", "'192.0.2.1'", "192.0.2.1"],
  ["text[]", `ARRAY['a,"b\\', NULL, 'NULL', '']`, ['a,"b\\', null, "NULL", ""]],
  [
    "int[]",
    "'{{1,2},{3,4}}'",
    [
      [1, 2],
      [3, 4],
    ],
  ],
];

export function testClient(protocol, verified) {
  describe(
    `protocol ${protocol}, ${verified ? "with" : "without"} trust`,
    { concurrency: true },
    () => {
      const env = {};
      before(async () => {
        env.node = await TestNode.start(protocol);
        env.connect = (options) =>
          env.node.connect({ ...(verified && { trust: env.node.trust }), ...options });
        env.db = await env.connect();
      });
      after(() => env.node.remove());
      testValues(env, verified);
      testWrites(env);
      testRefusals(env);
      testFeeds(env, verified);
      if (verified) testVerifiedReads(env);
    },
  );
}

function testValues(env, verified) {
  test("every type is exact in signed rows, parameters, results and changefeeds", async () => {
    const { db } = env;
    const each = (f) => samples.map(f).join(", ");
    const row = Object.fromEntries(samples.map(([, , value], i) => [`c${i}`, value]));
    await db.execute(
      `CREATE TABLE samples (id int PRIMARY KEY, ${each(([type], i) => `c${i} ${type}`)})`,
    );
    await db.execute(`INSERT INTO samples VALUES (1, ${each(([, constant]) => constant)})`);
    await db.execute(
      `INSERT INTO samples VALUES (2, ${each((_, i) => `$${i + 1}`)})`,
      Object.values(row),
    );
    const want = [1, 2, 3].map((id) => ({ id, ...row }));
    const { height } = await db.write("samples", want[2]);
    const result = await db.query("SELECT * FROM samples ORDER BY id");
    assert.deepEqual([result.rows, result.verified], [want, verified]);
    const casts = each(([type], i) => `$${i + 1}::${type} AS c${i}`);
    assert.deepEqual((await db.query(`SELECT ${casts}`, Object.values(row))).rows, [row]);
    const [snapshot] = await collect(
      db.subscribe("samples", { after: height, snapshot: true, upTo: height }),
    );
    assert.deepEqual(
      snapshot.changes.map((change) => change.row),
      want,
    );
    if (verified) assert.deepEqual((await db.range("samples")).rows, want);
  });

  test("comparisons of exact values are right or throw, and texts stay texts", async () => {
    const { rows } = await env.db.query(`SELECT 9.50 AS a, 10.50 AS b, -2.0 AS c, 1 / 3.0 AS third,
      9007199254740993.0 AS big, '9'::jsonb AS j, '10'::jsonb AS k, '"x"'::jsonb AS text,
      timestamptz '2026-01-01Z' AS t, date '2026-01-01' AS d, time '09:00' AS clock,
      interval '10 days' AS i`);
    const { a, b, c, third, big, j, k, text, t, d, clock, i } = rows[0];
    const comparisons = [a < b, b > a, c < -1, b > 10n, b > "9", a <= a, j < k, a < k];
    assert.deepEqual(comparisons, Array(8).fill(true));
    assert.deepEqual(
      [Number(a), `${a}`, a + " EUR", String(third)[3]],
      [9.5, "9.50", "9.50 EUR", "3"],
    );
    const close = weir.Decimal.parse("0.33333333333333333334");
    assert.deepEqual([Number(third), third < a, third <= third], [1 / 3, true, true]);
    assert.throws(() => third < close, TypeError);
    assert.throws(() => close > third, TypeError);
    assert.throws(() => weir.Decimal.parse("1.00000000000000000001") > 1n, TypeError);
    for (const value of [big, text, t, d, clock, i]) {
      assert.throws(() => value < a, TypeError);
      assert.deepEqual([`${value}`, value + ""], [value.toString(), value.toString()]);
    }
    const orders = [
      third.compare(a),
      t.compare(new Date(0)),
      t.compare(new Timestamp(t.micros + 1n)),
      d.compare(weir.CalendarDate.parse("10000-01-01")),
      clock.compare(weir.Time.parse("09:00")),
      i.compare(weir.Interval.parse("9 days")),
      i.compare(weir.Interval.parse("1 mon -20 days")),
    ];
    assert.deepEqual(orders, [-1, 1, -1, -1, 0, 1, 0]);
  });

  test("Json.from serialises rows that JSON.stringify refuses", async () => {
    const { rows } = await env.db.query("SELECT count(*), 9.50 AS price");
    assert.equal(Json.from(rows).text, '[{"count":1,"price":9.50}]');
  });

  test("a query can read the clock", async () => {
    const { db } = env;
    await db.execute(`CREATE TABLE due (at timestamptz PRIMARY KEY);
      INSERT INTO due VALUES ('2000-01-01'), ('2999-01-01')`);
    const result = await db.query(`SELECT NOW(), at IS DISTINCT FROM pg_catalog.now() AS other,
      current_date, current_time, CAST(localtimestamp(0) AS date), 'now()' AS "now()" -- now()
      FROM due WHERE at < current_timestamp - interval '1 day'`);
    const [{ now, ...rest }, ...others] = result.rows;
    const today = weir.CalendarDate.parse(`${now}`.slice(0, 10));
    assert.deepEqual([others, result.verified], [[], verified]);
    assert.deepEqual(Object.keys(rest), [
      "other",
      "current_date",
      "current_time",
      "localtimestamp",
      "now()",
    ]);
    assert.deepEqual([rest.other, rest.current_date, rest["now()"]], [true, today, "now()"]);
    assert.ok(Math.abs(now.toDate() - Date.now()) < 3_600_000);
  });

  test("no column hides another", async () => {
    const { rows } = await env.db.query('SELECT 1 AS a, 2 AS a, 3 AS a_2, 4 AS "__proto__"');
    assert.deepEqual(Object.entries(rows[0]), [
      ["a", 1],
      ["a_3", 2],
      ["a_2", 3],
      ["__proto__", 4],
    ]);
  });
}

function testWrites(env) {
  test("a writer resumes where its name stands", async () => {
    const { db } = env;
    await db.execute("CREATE STREAM resumed (n int)");
    const options = { name: "import", resume: true, batchRows: 7 };
    assert.equal((await db.write("resumed", numbers(1, 30), options)).rows, 30);
    const writer = await db.writer("resumed", options);
    assert.equal(writer.position, 30);
    for (const row of numbers(1, 100)) await writer.write(row);
    assert.equal((await writer.close()).rows, 70);
    await holdsNumbers(db, "resumed", 100);
  });

  test("equal rows of concurrent calls are all written", async () => {
    const { db } = env;
    await db.execute("CREATE STREAM clicks (n int)");
    await db.write("clicks", { n: 1 });
    await Promise.all(numbers(1, 4).map(() => db.write("clicks", { n: 1 })));
    assert.deepEqual((await db.query("SELECT count(*) FROM clicks")).rows, [{ count: 5n }]);
  });

  test("rows that exceed a transaction are split", async () => {
    await env.db.execute("CREATE STREAM wide (n int, pad text)");
    await env.db.write(
      "wide",
      numbers(1, 30).map(({ n }) => ({ n, pad: "x".repeat(40_000) })),
    );
    await holdsNumbers(env.db, "wide", 30);
  });

  test("a table takes inserts, upserts and deletes in order", async () => {
    const { db } = env;
    await db.execute('CREATE TABLE "Stock" (item text PRIMARY KEY, n int NOT NULL, note text)');
    const writer = await db.writer("Stock");
    await writer.write([
      { item: "a", n: 1 },
      { item: "b", n: 2 },
    ]);
    await writer.upsert({ item: "a", n: 3 });
    await writer.delete({ item: "b" });
    await writer.close();
    await rejects(db.write("Stock", { item: "a", n: 4 }), DataError, "23505");
    assert.deepEqual((await db.query('TABLE "Stock"')).rows, [{ item: "a", n: 3, note: null }]);
  });

  test("a statement declares as much work as it needs", async () => {
    await env.db.execute("CREATE TABLE many (n int PRIMARY KEY)");
    await env.db.execute("INSERT INTO many SELECT generate_series(1, 3000)");
    assert.deepEqual((await env.db.query("SELECT count(*) FROM many")).rows, [{ count: 3000n }]);
  });

  test("a script is one transaction", async () => {
    const { db } = env;
    await db.execute(
      `CREATE TABLE script (t text PRIMARY KEY); /* ; /* ; */ */ INSERT INTO script VALUES ($1);;
       INSERT INTO script VALUES ('b;'), ($$c;$$), (E'd\\';') -- ;
       ; -- the end`,
      ["a;"],
    );
    await rejects(db.execute("DELETE FROM script; SELECT 1 / 0 FROM absent"), WeirError, ".....");
    await rejects(db.execute("DELETE FROM script; /* open"), WeirError, "42601");
    await rejects(db.execute(" ; -- nothing"), WeirError, "42601");
    const { rows } = await db.query("SELECT string_agg(t, ' ' ORDER BY t) AS all FROM script");
    assert.deepEqual(rows, [{ all: "a; b; c; d';" }]);
  });

  test("the password of a connector is never sent", async () => {
    const bodies = [];
    const db = await env.connect({
      fetch: (url, init) => (bodies.push(Buffer.from(init.body ?? "")), fetch(url, init)),
    });
    for (const sql of [
      "CREATE TABLE k (n int) WITH ('password' = 'hunter2', 'connector' = 'jdbc')",
      "CREATE TABLE ok (n int); CREATE SOURCE k (n int) WITH (connector = 'x', password = 'hunter2')",
      "CREATE SECRET s WITH (backend = 'meta') AS 'hunter2'",
    ]) {
      await rejects(db.execute(sql), WeirError, "0A000");
    }
    assert.ok(!bodies.some((body) => body.includes("hunter2")));
    await db.execute("CREATE TABLE plugs (connector text CHECK (connector = 'usb'))");
  });

  test("a key that is registered for Python writes without a name", async () => {
    const { db } = env;
    const [key, named] = [Key.generate(), Key.generate()];
    await db.execute(
      `CREATE STREAM air (n int); CREATE ROLE sensors; GRANT INSERT ON air TO sensors;
       CALL add_key('sensors', $1, 'python,roof'); CALL add_key('sensors', $2, 'cellar')`,
      [key.publicKey, named.publicKey],
    );
    const sensors = await env.connect({ key, role: "sensors" });
    await Promise.all(numbers(1, 3).map(() => sensors.write("air", { n: 1 })));
    const overtaken = await sensors.writer("air");
    await sensors.write("air", { n: 1 });
    await overtaken.write({ n: 1 });
    await rejects(overtaken.close(), weir.WriterConflictError, "40001");
    const { rows } = await db.query("SELECT weir_producer AS by, count(*) FROM air GROUP BY 1");
    assert.deepEqual(rows, [{ by: "sensors/python", count: 4n }]);
    const cellar = await env.connect({ key: named, role: "sensors" });
    await assert.rejects(cellar.write("air", { n: 1 }), { sqlstate: "42501", hint: /option name/ });
    assert.equal((await cellar.write("air", { n: 1 }, { name: "cellar" })).rows, 1);
  });

  test("a view can be read after waiting for it", async () => {
    const { db } = env;
    await db.execute("CREATE STREAM backlog (n int)");
    await db.write("backlog", numbers(1, 110_000)); // a backfill takes 100,000 rows in a block
    await db.execute('CREATE MATERIALIZED VIEW "Awaited" AS SELECT count(*) AS n FROM backlog');
    await db.waitForView("Awaited");
    assert.deepEqual((await db.query('TABLE "Awaited"')).rows, [{ n: 110_000n }]);
    await db.execute('ALTER MATERIALIZED VIEW "Awaited" SUSPEND');
    await rejects(db.waitForView("Awaited"), WeirError, "55000", /suspended/);
    await rejects(db.waitForView("absent"), WeirError, "42P01");
  });

  test("a visitor stamps its rows", async () => {
    const { db } = env;
    await db.execute("CREATE STREAM notes (n int)");
    await db.execute("CREATE ROLE visitors");
    await db.execute("ALTER ROLE visitors SET stamp_bits = 8");
    await db.execute("GRANT INSERT ON notes TO visitors");
    const key = Key.generate();
    const visitor = await env.connect({ key, role: "visitors" });
    await visitor.write("notes", numbers(1, 2));
    await holdsNumbers(db, "notes", 2);
  });
}

function testRefusals(env) {
  test("a call with a row that does not fit writes nothing", async () => {
    const { db } = env;
    await db.execute(
      "CREATE STREAM typed (n int NOT NULL CHECK (n > 0), price numeric(4,2), s varchar(2), big bigint)",
    );
    for (const [row, sqlstate] of [
      [{ n: 1.5 }, "22003"],
      [{ n: 2 ** 31 }, "22003"],
      [{ n: "one" }, "22P02"],
      [{ n: true }, "42804"],
      [{}, "23502"],
      [{ n: 1, typo: 1 }, "42703"],
      [{ n: 1, price: 0.1 + 0.2 }, "22003"],
      [{ n: 1, s: "abc" }, "22001"],
      [{ n: 1, s: "\ud800" }, "22..."],
      [{ n: 1, big: 2 ** 60 }, "22003"],
      [[1], "42804"],
      [null, "42804"],
    ]) {
      await rejects(
        db.write("typed", [{ n: 1 }, row], { batchRows: 1 }),
        DataError,
        sqlstate,
        /^row 2/,
      );
    }
    await rejects(db.write("typed", [{ n: 1 }, { n: -1 }]), DataError, "23514");
    await holdsNumbers(db, "typed", 0);
    const { rejected } = await db.write("typed", [{ n: 1 }, { n: -1 }, {}], {
      onInvalid: "divert",
    });
    assert.equal(rejected, 2);
    await holdsNumbers(db, "typed", 1);
  });

  test("a default or generated value is never replaced by NULL or a wrong value", async () => {
    const { db } = env;
    const columns = "d int DEFAULT 7, g int NOT NULL GENERATED ALWAYS AS (n * 2) STORED";
    await db.execute(`CREATE STREAM computed (n int, ${columns})`);
    await db.execute(`CREATE TABLE recomputed (n int PRIMARY KEY, ${columns})`);
    await rejects(db.write("computed", { n: 1, d: 7 }), DataError, "0A000", /"g"/);
    await rejects(db.write("computed", { n: 1, d: 7, g: 3 }), DataError, "23514");
    await db.write("computed", { n: 1, d: null, g: 2 });
    await db.write("recomputed", { n: 1, d: null });
    for (const name of ["computed", "recomputed"]) {
      await rejects(db.write(name, { n: 2, g: 4 }), DataError, "0A000", /"d"/);
      assert.deepEqual((await db.query(`TABLE ${name}`)).rows, [{ n: 1, d: null, g: 2 }]);
    }
  });

  test("a stream takes only the labels of an enum", async () => {
    const { db } = env;
    await db.execute("CREATE TYPE mood AS ENUM ('calm')");
    await db.execute("CREATE STREAM moods (m mood, note text)");
    await rejects(db.write("moods", { m: "angry" }), DataError, "22P02");
    assert.equal((await db.write("moods", { m: "calm", note: "angry" })).rows, 1);
  });

  test("the batches of one call do not make one another late", async () => {
    await env.db.execute(
      "CREATE STREAM timed (ts timestamptz, WATERMARK FOR ts AS ts - INTERVAL '1 s')",
    );
    const rows = [9, 5, 1].map((day) => ({ ts: `2020-01-0${day}T00:00:00Z` }));
    assert.equal((await env.db.write("timed", rows, { batchRows: 1 })).late, 0);
    assert.equal((await env.db.write("timed", rows[2])).late, 1);
  });

  test("a wrong key, role or token is refused", async () => {
    await env.db.execute("CREATE STREAM guarded (n int)");
    for (const options of [{ key: Key.generate() }, { role: "nobody" }, { key: undefined }]) {
      const db = await env.connect(options);
      await rejects(db.write("guarded", { n: 1 }), AuthorizationError, "28000");
      await rejects(db.execute("DROP STREAM guarded"), AuthorizationError, "28000");
    }
    await rejects(env.connect({ token: "wrong" }), AuthorizationError, "28000");
    await holdsNumbers(env.db, "guarded", 0);
  });

  test("two writers of one name conflict", async () => {
    const { db } = env;
    await db.execute("CREATE STREAM shared (n int)");
    const slow = await db.writer("shared", { name: "w", batchRows: 1 });
    await db.write("shared", { n: 1 }, { name: "w" });
    await slow.write(numbers(5, 7));
    await rejects(slow.close(), weir.WriterConflictError, ".....");
    await holdsNumbers(db, "shared", 1);
  });

  test("batches for a table with indexes have the advised size", async () => {
    const { db } = env;
    await db.execute("CREATE TABLE advised (n int PRIMARY KEY, a int UNIQUE, b int UNIQUE)");
    const writer = await db.writer("advised", { inFlight: 1 });
    const rows = Array.from({ length: 8191 }, (_, n) => ({ n }));
    const all = writer.write([...rows, rows[0]]).then(() => writer.flush());
    await rejects(all, WeirError, "23505");
    assert.ok(writer.position > 0, "only the last of several batches fails");
  });

  test("errors of SQL and of options have their SQLSTATE", async () => {
    const { db } = env;
    await rejects(db.query("SELECT * FROM absent"), weir.DatabaseError, "42P01");
    await rejects(db.write("absent", {}), WeirError, "42P01");
    await rejects(collect(db.subscribe("absent")), WeirError, "42P01");
    await rejects(db.query("SELECT $1::int", [undefined]), DataError, "42804");
    await db.execute("CREATE STREAM limits (n int)");
    await db.writer("limits", { batchRows: 8192, inFlight: 16 });
    await rejects(db.writer("limits", { batchRows: 8193 }), WeirError, "22023", /8192/);
    await rejects(db.writer("limits", { inFlight: 17 }), WeirError, "22023", /16/);
  });
}

function testFeeds(env, verified) {
  test("a changefeed yields a snapshot and then each block, and resumes", async () => {
    const { db } = env;
    await db.execute("CREATE STREAM events (n int)");
    await db.execute("CREATE MATERIALIZED VIEW total AS SELECT sum(n) AS sum FROM events");
    await db.write("events", { n: 1 });
    const feed = db.subscribe("total");
    const { value: first } = await feed.next();
    assert.deepEqual([first.snapshot, first.changes], [true, [{ diff: 1, row: { sum: 1n } }]]);
    const { height } = await db.write("events", { n: 2 });
    const { value: second } = await feed.next();
    await feed.return();
    assert.deepEqual([second.height, second.snapshot, second.verified], [height, false, verified]);
    assert.deepEqual(second.changes, [
      { diff: -1, row: { sum: 1n } },
      { diff: 1, row: { sum: 3n } },
    ]);
    const range = { after: first.height, upTo: height };
    assert.deepEqual(await collect(db.subscribe("total", range)), [second]);
    const [appended] = await collect(db.subscribe("events", range));
    assert.deepEqual(appended.changes, [{ diff: 1, row: { n: 2 } }]);
    const filtered = collect(
      db.subscribe({ query: "SELECT n FROM events WHERE n > $1", params: [1] }, range),
    );
    if (verified) await rejects(filtered, WeirError, "0A000");
    else assert.deepEqual(await filtered, [appended]);
  });

  test("a changefeed keeps its columns when its view is replaced and renamed", async () => {
    const { db } = env;
    await db.execute("CREATE TABLE prices (id int PRIMARY KEY, n int)");
    await db.execute("INSERT INTO prices VALUES (1, 1), (2, 0)");
    const view = "MATERIALIZED VIEW priced AS SELECT id";
    const { height: after } = await db.execute(`CREATE ${view}, n FROM prices`);
    await db.execute(`CREATE OR REPLACE ${view}, 2 * n AS n, 7 AS extra FROM prices`);
    await db.execute("ALTER MATERIALIZED VIEW priced RENAME COLUMN n TO cents");
    const { height: upTo } = await db.execute("INSERT INTO prices VALUES (3, 3)");
    const blocks = await collect(db.subscribe("priced", { after, upTo }));
    assert.deepEqual(
      blocks.flatMap(({ changes }) => changes),
      [
        { diff: -1, row: { id: 1, n: 1 } },
        { diff: 1, row: { id: 1, n: 2 } },
        { diff: 1, row: { id: 3, n: 6 } },
      ],
    );
  });

  test("a signal or close ends a waiting changefeed", async () => {
    const db = await env.connect();
    await db.execute("CREATE TABLE quiet (n int PRIMARY KEY)");
    const controller = new AbortController();
    const feeds = [db.subscribe("quiet", { signal: controller.signal }), db.subscribe("quiet")];
    await Promise.all(feeds.map((feed) => feed.next()));
    const [aborted, closed] = feeds.map((feed) => feed.next());
    controller.abort();
    await assert.rejects(aborted, { name: "AbortError" });
    db.close();
    await rejects(closed, WeirError, "08003");
  });
}

function testVerifiedReads(env) {
  test("get and range return what SQL returns", async () => {
    const { db } = env;
    await db.execute("CREATE SCHEMA shop");
    await db.execute("CREATE TABLE shop.grid (x text, y int, v int, PRIMARY KEY (x, y))");
    await db.write(
      "shop.grid",
      ["a", "ab", "b"].flatMap((x) => [-1, 0, 1].map((y) => ({ x, y, v: y }))),
    );
    assert.deepEqual(await db.get("shop.grid", ["a", 1]), { x: "a", y: 1, v: 1 });
    assert.equal(await db.get("shop.grid", ["a", 2]), null);
    await rejects(db.range("shop.grid", { from: "b" }), WeirError, "22023");
    await rejects(db.get("shop.grid", "a"), WeirError, "22023");
    await rejects(db.get("shop.grid", ["a", "b"]), WeirError, "22P02");
    for (const [range, where] of [
      [{}, "true"],
      [{ gte: "a", lte: "a" }, "x = 'a'"],
      [{ gt: "a", lt: "b" }, "x = 'ab'"],
      [{ prefix: ["a"], gt: -1 }, "x = 'a' AND y > -1"],
      [{ gte: "b", lt: "a" }, "false"],
    ]) {
      const { rows } = await db.query(`SELECT * FROM shop.grid WHERE ${where} ORDER BY x, y`);
      assert.deepEqual((await db.range("shop.grid", range)).rows, rows, where);
    }
  });

  test("a header serves as the trust root", async () => {
    await env.db.execute("CREATE TABLE rooted (n int PRIMARY KEY)");
    const { header } = await (await fetch(`${env.node.url}/v1/status`)).json();
    const db = await env.connect({ trust: header });
    assert.ok((await db.write("rooted", { n: 1 })).verified);
    assert.deepEqual(await db.get("rooted", 1), { n: 1 });
    assert.deepEqual((await db.query("SELECT n FROM rooted")).rows, [{ n: 1 }]);
  });

  test("a proof file is verified offline, as by weir verify", async () => {
    const file = await env.db.prove("SELECT $1::int + 1 AS n", [1]);
    const proven = await weir.verifyProof(file, { trust: env.node.trust });
    assert.deepEqual([proven.sql, proven.rows], ["SELECT ('1')::int + 1 AS n", [{ n: 2 }]]);
  });

  test("the memory limit of the Go verifier can be set", async () => {
    const [sql, { trust }] = ["SELECT count(*) FROM generate_series(1, 20000)", env.node];
    const small = await env.connect({ maxMemoryMiB: 1 });
    await rejects(small.query(sql), weir.VerificationError, "XX001", /1 MiB.*maxMemoryMiB/);
    const file = await env.db.prove(sql);
    const verify = (maxMemoryMiB) => weir.verifyProof(file, { trust, maxMemoryMiB });
    await rejects(verify(1), weir.VerificationError, "XX001", /1 MiB/);
    assert.deepEqual((await verify(4096)).rows, [{ count: 20000n }]);
    await rejects(verify(4097), WeirError, "22023", /4096/);
  });

  test("another trust root, or none, is refused", async () => {
    for (const trust of [`${env.node.trust} `, `2:${"0".repeat(64)}`]) {
      await rejects(env.connect({ trust }), weir.VerificationError, "XX001");
    }
    for (const trust of ["genesis.json", "", undefined]) {
      await rejects(env.connect({ trust }), WeirError, "22023");
    }
  });
}
