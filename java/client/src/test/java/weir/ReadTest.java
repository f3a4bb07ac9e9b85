package weir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import weir.error.AuthorizationException;
import weir.error.NodeException;
import weir.error.SchemaChangedException;
import weir.error.UnsupportedException;
import weir.error.VerificationException;
import weir.error.WeirException;
import weir.testing.Proxy;
import weir.testing.TestNetwork;
import weir.value.Row;

class ReadTest extends NetworkTest {
  @Test
  void rangesEqualQueries() {
    execute("CREATE TABLE grid (a int, b numeric, c text, PRIMARY KEY (a, b))",
        "INSERT INTO grid SELECT a, b / 2.0, nullif(repeat('x', 1030) || b % 7, repeat('x', 1030) || 0) "
            + "FROM generate_series(-1, 2) a, generate_series(-9, 9) b",
        "CREATE INDEX by_c ON grid (c DESC, a, b)");
    String x = "x".repeat(1030);
    Map.of(
        KeyRange.prefix(1).above("-1.5").atMost(2), "WHERE a = 1 AND b > -1.5 AND b <= 2 ORDER BY b",
        KeyRange.all().atLeast(0).below(2).limit(25), "WHERE a >= 0 AND a < 2 ORDER BY a, b LIMIT 25",
        KeyRange.prefix(1).above(3).below(1), "WHERE false",
        KeyRange.all().index("by_c").above(x + 2).limit(9), "WHERE c > '" + x + "2' ORDER BY c DESC, a, b LIMIT 9",
        KeyRange.prefix((Object) null).index("by_c"), "WHERE c IS NULL ORDER BY a, b")
        .forEach((range, sql) ->
            assertEquals(query("SELECT * FROM grid " + sql), client.range("grid", range).rows(), sql));
    assertTrue(client.get("GRID", 1, 2).row().isPresent());
    assertTrue(client.get("public.\"grid\"", 1, 20).row().isEmpty());
    refused(WeirException.class, "22023", "(a, b)", () -> client.get("grid", 1));
    refused(WeirException.class, "42P01", "", () -> client.get("\"GRID\"", 1, 2));
  }

  @Test
  void sqlIsRefusedWithoutALightNode() throws Exception {
    execute("CREATE VIEW plain AS SELECT 1 AS n");
    refused(UnsupportedException.class, "0A000", "weir light", () -> client.query("SELECT 1"));
    refused(UnsupportedException.class, "0A000", "light node", () -> client.get("plain", 1));
    String address = "127.0.0.1:" + TestNetwork.freePort();
    Process light = new ProcessBuilder(TestNetwork.BINARY, "light", "--home", network.dir + "/light", "--trust",
        network.genesis().toString(), "--node", network.urls.get(0), "--http", address, "--pg",
        "127.0.0.1:" + TestNetwork.freePort()).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start();
    try (Client verified = network.builder().lightNode("http://" + address).build()) {
      assertEquals(3, verified.query("SELECT n + $1 FROM plain", 2).rows().get(0).get(0));
    } finally {
      light.destroyForcibly().waitFor();
    }
  }

  /** Applies a feed's pages to a multiset until a height, and returns the last cursor. */
  private static String follow(Changefeed feed, Map<Row, Long> rows, long height) {
    for (; ; ) {
      Changes page = feed.poll().orElse(null);
      for (Changes.Change change : page == null ? List.<Changes.Change>of() : page.changes()) {
        rows.merge(change.before(), -change.count(), Long::sum);
        rows.merge(change.after(), change.count(), Long::sum);
      }
      rows.remove(null);
      rows.values().removeIf(count -> count == 0);
      if (page != null && (height == 0 || page.complete() && page.height() >= height)) {
        return page.cursor();
      }
    }
  }

  private Map<Row, Long> multiset(String sql) {
    Map<Row, Long> rows = new HashMap<>();
    query(sql).forEach(row -> rows.merge(row, 1L, Long::sum));
    return rows;
  }

  @Test
  void feedsEqualQueriesAcrossResumptions() throws Exception {
    execute("CREATE TABLE item (id int PRIMARY KEY, g int)",
        "INSERT INTO item SELECT i, i % 5 FROM generate_series(1, 20000) i", "CREATE STREAM tick (id int, g int)",
        "CREATE MATERIALIZED VIEW sums AS SELECT g, sum(id) AS id FROM item GROUP BY g",
        "CREATE MATERIALIZED VIEW copies AS SELECT id % 3 AS id, g FROM item");
    await("sums");
    await("copies");
    List<String> names = List.of("item", "tick", "sums", "copies");
    Map<String, Map<Row, Long>> models = new HashMap<>();
    Map<String, String> cursors = new HashMap<>();
    for (String name : names) { // only the first page of the snapshot
      models.put(name, new HashMap<>());
      cursors.put(name, follow(client.changes(name).columns("id", "g").snapshot().open(), models.get(name), 0));
    }
    Random random = new Random(1);
    for (String change : List.of("UPDATE item SET g = g + 1 WHERE id % 1000 = 0", "ALTER TABLE item ADD extra int",
        "DELETE FROM item WHERE id > 50", "TRUNCATE item", "INSERT INTO item VALUES (1, NULL), (4, NULL)",
        "CREATE OR REPLACE MATERIALIZED VIEW sums AS SELECT g, 2 * sum(id) AS id FROM item GROUP BY g")) {
      execute(change, "DO $$ BEGIN INSERT INTO tick VALUES (1, " + random.nextInt(2) + "); END $$");
      await("sums");
      await("copies");
      long height = client.execute(NOTHING).height();
      for (String name : names) {
        Changefeed.Builder builder = client.changes(name).columns("id", "g").resume(cursors.get(name));
        cursors.put(name,
            follow((random.nextBoolean() ? builder.coalesce() : builder).open(), models.get(name), height));
        assertEquals(multiset("SELECT id, g FROM " + name), models.get(name), name + " after " + change);
      }
    }
  }

  @Test
  void aFeedEndsWhenItsColumnsChange() {
    for (String change : List.of("ALTER TABLE shaped DROP b", "ALTER TABLE shaped ALTER a TYPE bigint",
        "DO $$ BEGIN ALTER TABLE shaped RENAME a TO c; ALTER TABLE shaped RENAME b TO a; "
            + "ALTER TABLE shaped RENAME c TO b; END $$",
        "DO $$ BEGIN DROP TABLE shaped; CREATE TABLE shaped (id int PRIMARY KEY, a int, b int); END $$")) {
      execute("DROP TABLE IF EXISTS shaped", "CREATE TABLE shaped (id int PRIMARY KEY, a int, b int)");
      Changefeed feed = client.changes("shaped").snapshot().open();
      String cursor = feed.poll().orElseThrow().cursor();
      long height = client.execute(change).height();
      refused(SchemaChangedException.class, "55000", "snapshot", () -> follow(feed, new HashMap<>(), height));
      refused(SchemaChangedException.class, "55000", "snapshot", () -> client.changes("shaped").resume(cursor).open());
    }
  }

  @Test
  void aFeedNeverHasBothNamesOfARenamedLabel() {
    execute("CREATE TYPE mood AS ENUM ('old')", "CREATE STREAM moods (m mood)", "CREATE TABLE felt (m mood)",
        "INSERT INTO felt VALUES ('old')");
    Changefeed stream = client.changes("moods").snapshot().open();
    Changefeed table = client.changes("felt").snapshot().open();
    String cursor = stream.poll().orElseThrow().cursor();
    table.poll().orElseThrow();
    long height = client.execute("ALTER TYPE mood RENAME VALUE 'old' TO 'new'").height();
    refused(SchemaChangedException.class, "55000", "snapshot", () -> follow(stream, new HashMap<>(), height));
    refused(SchemaChangedException.class, "55000", "snapshot", () -> client.changes("moods").resume(cursor).open());
    Changes.Change change = Stream.generate(table::poll).flatMap(Optional::stream)
        .flatMap(page -> page.changes().stream()).findFirst().orElseThrow();
    assertEquals(List.of("old", "new"), List.of(change.before().get("m"), change.after().get("m")));
  }

  @Test
  void aBoundedFeedHasTheRowsAndTheWatermarkOfItsHeight() {
    execute("CREATE STREAM timed (n int, at timestamptz, WATERMARK FOR at AS at - interval '1 s')",
        "CREATE MATERIALIZED VIEW closed AS SELECT window_end, count(*) FROM tumble(timed, at, interval '10 s') "
            + "GROUP BY window_end EMIT ON WINDOW CLOSE");
    Writer writer = client.writer("timed").open();
    writer.write(1, Instant.ofEpochSecond(1));
    writer.write(2, Instant.ofEpochSecond(31));
    long height = writer.flush().height();
    writer.write(3, Instant.ofEpochSecond(99));
    writer.flush();
    Changefeed feed = client.changes("timed").columns("n", "weir_offset").snapshot().until(height).open();
    Changes page = feed.poll().orElseThrow();
    assertEquals("[{n=1, weir_offset=0}, {n=2, weir_offset=1}]",
        page.changes().stream().map(Changes.Change::after).toList().toString());
    assertEquals(Instant.ofEpochSecond(30), page.watermark());
    assertTrue(feed.isFinished());
    assertEquals(1, client.changes("timed").after(height).open().poll().orElseThrow().changes().size());
    assertEquals("window_end", client.describe("closed").watermark());
    assertTrue(client.changes("closed").snapshot().open().poll().orElseThrow().watermark().getEpochSecond() > 30);
  }

  @Test
  void erasedRowsAreSkippedOnlyWithAWarning() {
    execute("CREATE STREAM visits (n int)");
    long before = client.height();
    try (Writer writer = client.writer("visits").open()) {
      for (int n = 0; n < 3; n++) {
        writer.write(n);
        writer.flush();
      }
    }
    execute("ERASE FROM visits WHERE weir_offset = 1", "ALTER STREAM visits ALTER n TYPE bigint",
        "ALTER STREAM visits ADD m int DEFAULT 4");
    Answer answer = client.range("visits", KeyRange.all());
    assertEquals("[{n=0, m=4}, {n=2, m=4}]", answer.rows().toString());
    assertEquals(query("TABLE visits"), answer.rows());
    assertEquals(1, answer.warnings().size());
    Map<Row, Long> snapshot = new HashMap<>();
    follow(client.changes("visits").snapshot().open(), snapshot, answer.height());
    assertEquals(multiset("TABLE visits"), snapshot);
    refused(NodeException.class, "22023", "erased", () -> client.get("visits", 1));
    refused(NodeException.class, "22023", "erased", () -> client.changes("visits").after(before).open().poll());
  }

  @Test
  void aRestrictedRoleReadsOnlyItsOwnRows() {
    execute("CREATE ROLE alice", "CREATE TABLE bills (customer text, month int, PRIMARY KEY (customer, month))",
        "ALTER TABLE bills ENABLE ROW LEVEL SECURITY, SET (blinded = true)",
        "CREATE POLICY own ON bills USING (customer = current_user)", "GRANT SELECT ON bills TO alice",
        "INSERT INTO bills SELECT c, m FROM unnest('{a,alice,bob}'::text[]) c, generate_series(1, 3) m");
    String token = network.weir("token", "create", "--role", "alice").strip();
    Client alice = network.builder().token(() -> token).build();
    assertEquals(3, alice.range("bills", KeyRange.prefix("alice")).rows().size());
    assertEquals(2, alice.range("bills", KeyRange.prefix("alice").above(1)).rows().size());
    assertTrue(alice.get("bills", "alice", 9).row().isEmpty());
    refused(AuthorizationException.class, "42501", "", () -> alice.get("bills", "bob", 1));
  }

  @Test
  void failedRowsAreReported() throws Exception {
    execute("CREATE TABLE divisor (n int PRIMARY KEY)",
        "CREATE MATERIALIZED VIEW lax WITH (on_error = 'warn') AS SELECT n, 1 / n AS q FROM divisor",
        "CREATE MATERIALIZED VIEW exact WITH (on_error = 'fail') AS SELECT n FROM lax",
            "INSERT INTO divisor VALUES (0)");
    await("exact");
    assertEquals(List.of("view \"lax\" omits 1 failed rows"), client.get("lax", 1).warnings());
    refused(WeirException.class, "22000", "lax_errors", () -> client.get("exact", 1));
  }

  @Test
  void noChangedByteOfAnAnswerChangesTheResult() throws Exception {
    execute("CREATE TABLE honest (id int PRIMARY KEY, n int)", "CREATE STREAM honest_log (n int)",
        "INSERT INTO honest SELECT i, i FROM generate_series(1, 99) i",
            "DO $$ BEGIN INSERT INTO honest_log VALUES (1), (2); END $$");
    long before = client.height();
    long after = client.execute("UPDATE honest SET n = 0 WHERE id = 7").height();
    Random random = new Random(1);
    try (Proxy proxy = new Proxy(network.urls.get(0))) {
      Supplier<List<Object>> read = () -> {
        Client c = network.builder(proxy.url()).build();
        return List.of(c.get("honest", 7).rows(), c.range("honest_log", KeyRange.all()).rows(),
            c.changes("honest").after(before).until(after).coalesce().open().poll().orElseThrow().changes());
      };
      int[] requests = {0, -1}; // those so far, and the one whose answer is changed
      proxy.behaviour = (path, honest) -> {
        byte[] body = honest.call().body();
        if (requests[0]++ == requests[1]) {
          body[random.nextInt(body.length)] ^= (byte) (1 << random.nextInt(8));
        }
        return new Proxy.Reply(200, body);
      };
      List<Object> truth = read.get();
      int count = requests[0];
      int refusals = 0;
      for (int i = 0; i < 200; i++) {
        requests[0] = 0;
        requests[1] = i % count;
        try {
          assertEquals(truth, read.get()); // such as the signatures of a header that is already verified
        } catch (VerificationException | UnsupportedException | NodeException e) {
          refusals++;
        }
      }
      assertTrue(refusals > 120, refusals + " refusals");
    }
  }

  private static void unverified(VerificationException.Reason reason, Runnable action) {
    assertEquals(reason, assertThrows(VerificationException.class, action::run).reason());
  }

  @Test
  void aStalledNodeIsLeftOrNamed() throws Exception {
    try (Proxy proxy = new Proxy(network.urls.get(0))) {
      List<Proxy.Reply> ways = new ArrayList<>();
      proxy.behaviour = (path, honest) -> {
        Proxy.Reply reply = honest.call();
        ways.addAll(path.equals("/v1/way") ? List.of(reply) : List.of());
        return reply;
      };
      Client watched = network.builder(proxy.url()).timeout(Duration.ofSeconds(2)).retryFor(Duration.ZERO).build();
      watched.execute(NOTHING);
      proxy.behaviour = (path, honest) -> ways.get(0);
      unverified(VerificationException.Reason.CHAIN, watched::height);
      proxy.behaviour = (path, honest) -> {
        Thread.sleep(60_000);
        return null;
      };
      refused(NodeException.class, "08006", "timed out", watched::height);
      assertTrue(network.builder(proxy.url(), network.urls.get(0)).timeout(Duration.ofSeconds(2)).build().height() > 0);
    }
  }

  private static Clock shifted(Duration offset) {
    return Clock.offset(Clock.systemUTC(), offset);
  }

  @Test
  void headersMustBeRecentAndTrusted() throws Exception {
    Duration month = Duration.ofDays(30);
    unverified(VerificationException.Reason.STALE, network.builder().clock(shifted(Duration.ofHours(1)))::build);
    unverified(VerificationException.Reason.CLOCK, network.builder().clock(shifted(Duration.ofHours(-1)))::build);
    unverified(VerificationException.Reason.EXPIRED, network.builder().clock(shifted(month))::build);
    String url = network.urls.get(0);
    try (Proxy a = new Proxy(url); Proxy b = new Proxy(url)) { // witnesses renew the trust
      network.builder(url, a.url(), b.url()).clock(shifted(month)).maxAge(month.plusDays(1)).build().close();
    }
    String header = client.range("weir_orgs", KeyRange.all()).header();
    assertTrue(network.builder().trust(Trust.header(header)).build().height() > 0);
    client.execute(NOTHING);
    unverified(VerificationException.Reason.CHAIN,
        network.builder().trust(Trust.header(header.replaceAll(":.*", ":" + "0".repeat(64))))::build);
    unverified(VerificationException.Reason.CHAIN,
        network.builder().trust(Trust.genesis((Files.readString(network.genesis()) + " ").getBytes()))::build);
  }
}
