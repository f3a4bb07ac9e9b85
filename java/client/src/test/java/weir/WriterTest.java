package weir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import weir.codec.Bytes;
import weir.error.AuthorizationException;
import weir.error.ConflictException;
import weir.error.DataException;
import weir.error.RejectedException;
import weir.error.SchemaChangedException;
import weir.error.UnsupportedException;
import weir.error.VerificationException;
import weir.error.WeirException;
import weir.testing.Proxy;
import weir.value.Interval;
import weir.value.ShapedArray;
import weir.value.Texts;
import weir.value.Type;
import weir.value.Values;

class WriterTest extends NetworkTest {
  private static final Object[][] VALUES = {
    {"boolean", true}, {"smallint", (short) -7}, {"integer", Integer.MIN_VALUE}, {"bigint", Long.MAX_VALUE},
    {"numeric", new BigDecimal("1.50")}, {"numeric", Double.NaN}, {"numeric(10,2)", new BigDecimal("-0.10")},
    {"numeric(78,0)", BigDecimal.valueOf(2).pow(255)}, {"numeric(38,0)", new BigDecimal("-" + "9".repeat(38))},
    {"real", 1.5f}, {"float8", -0.0}, {"text", "a'\\\"\r\n\t😀"}, {"varchar(2)", "😀😀"}, {"bytea", new byte[] {0, -1}},
    {"date", LocalDate.of(-43, 3, 15)}, {"date", LocalDate.MAX}, {"time", LocalTime.MAX},
    {"timestamp", LocalDateTime.of(12_026, 1, 2, 3, 4, 0, 5000)}, {"timestamptz", Instant.ofEpochSecond(-1, 1000)},
    {"timestamptz", Instant.MIN}, {"interval", new Interval(-14, 3, -1)}, {"uuid", new UUID(-1, 2)},
    {"jsonb", "{\"b\": 1.50, \"aa\": [null, \"\\n\"]}"}, {"json", "{ \"a\":1 }"}, {"inet", "10.0.0.1"},
    {"text[]", Arrays.asList("NULL", null, "a,\"}")}, {"daterange", "[2026-01-01,2026-02-01)"},
    {"integer[]", new ShapedArray(List.of(1, 2, 3, 4), List.of(2, 2), List.of(0, 1))},
  };

  @Test
  void valuesEqualThoseThatSqlStores() {
    Object[] row = Arrays.stream(VALUES).map(pair -> pair[1]).toArray();
    List<String> columns = new ArrayList<>();
    List<String> names = new ArrayList<>();
    for (int i = 0; i < row.length; i++) {
      columns.add("c" + i + " " + VALUES[i][0]);
      names.add("c" + i);
    }
    String list = String.join(", ", columns);
    execute("CREATE STREAM typed_stream (" + list + ")", "CREATE TABLE typed_table (" + list + ")",
        "CREATE PROCEDURE add_typed(" + list + ") LANGUAGE sql AS 'INSERT INTO typed_table VALUES ("
            + String.join(", ", names) + ")'");
    client.call("add_typed", row);
    for (String relation : List.of("typed_stream", "typed_table")) {
      try (Writer writer = client.writer(relation).open()) {
        writer.write(row);
        writer.write(new Object[row.length]);
      }
      assertEquals(query("TABLE " + relation), client.range(relation, KeyRange.all()).rows());
      assertEquals(new weir.value.Row(List.of(), row), query("TABLE " + relation).get(0));
    }
    assertEquals(query("TABLE typed_table").get(0), query("TABLE typed_table").get(1));
  }

  @Test
  void valuesThatDoNotFitFailOnlyTheirRow() {
    execute("CREATE TYPE mood AS ENUM ('ok')",
        "CREATE STREAM strict (i smallint, n numeric(4,2), v varchar(2), m mood, t timestamptz, r int4range)");
    Object[][] cases = {
      {0, 32_768, "22003"}, {0, 1.0, "42804"}, {1, new BigDecimal("0.001"), "22003"}, {1, 100, "22003"},
      {1, 0.5, "42804"}, {1, new BigDecimal("1e999999999"), "22003"}, {2, "abc", "22001"}, {2, "\ud800", "22021"},
      {3, "bad", "22P02"}, {4, LocalDateTime.MIN, "42804"}, {4, "2026-01-01 00:00:00", "22P02"},
      {4, Instant.ofEpochSecond(0, 1), "22008"}, {5, "[1,2]", "22P02"},
    };
    try (Writer writer = client.writer("strict").open()) {
      for (Object[] c : cases) {
        Object[] row = new Object[6];
        row[(int) c[0]] = c[1];
        refused(DataException.class, (String) c[2], "column \"", () -> writer.write(row));
      }
      writer.write(32_767, 99, "ab  ", "ok", null, "[1,3)");
    }
    assertEquals("[32767, 99.00, ab, ok, null, [1,3)]", text("TABLE strict"));
    execute("CREATE TABLE defaults (id int PRIMARY KEY, n int DEFAULT 1, "
        + "twice int GENERATED ALWAYS AS (2 * id) STORED)");
    refused(UnsupportedException.class, "0A000", "default", () -> client.writer("defaults").columns("id").open());
    try (Writer other = client.writer("defaults").columns("n", "id").open()) {
      other.write(5, 1);
      other.upsert(6, 1);
      other.write(7, 2);
      other.delete(2);
    }
    assertEquals("[{id=1, n=6, twice=2}]", query("TABLE defaults").toString());
  }

  @Test
  void roundingIsAskedFor() {
    Object[][] cases = {
      {"timestamp(3)", LocalDateTime.of(2026, 1, 1, 0, 0, 0, 1_500_000), "'2026-01-01 00:00:00.002'"},
      {"timestamptz", Instant.ofEpochSecond(0, 1500), "'1970-01-01 00:00:00.000002Z'"},
      {"time(0)", "01:02:03.5", "'01:02:04'"}, {"interval", Duration.ofNanos(1), "'0'"},
      {"interval(0)", new Interval(0, 0, 1), "'0'"}, {"numeric(4,2)", new BigDecimal("0.005"), "0.01"},
      {"int", new BigDecimal("1.5"), "2"}, {"real", 16_777_217, "16777216"}, {"real", 0.1 + 0.2, "0.3"},
      {"float8", (1L << 53) + 1, "9007199254740992"}, {"real", "0.123456789", "0.12345679"},
      {"real[]", "{0.123456789}", "'{0.12345679}'"},
    };
    for (Object[] c : cases) {
      execute("DROP TABLE IF EXISTS rounded", "CREATE TABLE rounded (v " + c[0] + ")");
      assertTrue(assertThrows(DataException.class, () -> client.encoder("rounded").add(Encoder.Op.INSERT, c[1]))
          .hint().contains("option round"));
      try (Writer writer = client.writer("rounded").allow(Set.of(Encoder.Loss.ROUND)).open()) {
        writer.write(c[1]);
      }
      assertEquals("[true]", text("SELECT v = " + c[2] + "::" + c[0] + " FROM rounded"));
    }
    assertEquals(19.99f, Values.convert(Type.parse("real"), 19.99));
    assertThrows(DataException.class, () -> Values.convert(Type.parse("real"), "1e99", true));
  }

  @Test
  void anUpsertClearsNoColumnUnasked() {
    execute("CREATE TABLE players (id int PRIMARY KEY, score int, name text)",
        "INSERT INTO players VALUES (1, 0, 'A')");
    try (Writer writer = client.writer("players").columns("id", "score").open()) {
      refused(DataException.class, "22023", "[name]", () -> writer.upsert(1, 5));
    }
    Encoder encoder = client.encoder("players");
    encoder.add(Encoder.Op.UPSERT, 1, 5, "B");
    List<Batch> batches = encoder.finish();
    execute("ALTER TABLE players ADD team text", "UPDATE players SET team = 'red'");
    refused(SchemaChangedException.class, "55000", "[team]", () -> client.writer("players").open().send(batches, null));
    assertEquals("[1, 0, A, red]", text("TABLE players"));
    try (Writer writer = client.writer("players").allow(Set.of(Encoder.Loss.CLEAR_OMITTED_COLUMNS)).open()) {
      writer.send(batches, null);
    }
    assertEquals("[1, 5, B, null]", text("TABLE players"));
    Encoder whole = client.encoder("players");
    whole.add(Encoder.Op.INSERT, 1, 6, "C", "blue");
    try (Writer writer = client.writer("players").open()) {
      writer.send(List.of(whole.finish().get(0).asUpserts()), null);
    }
    assertEquals("[1, 6, C, blue]", text("TABLE players"));
  }

  @Test
  void compressedBatchesOfAnyShapeAreAccepted() {
    execute("CREATE STREAM blobs (b bytea)");
    Random random = new Random(1);
    long total = 0;
    try (Writer writer = client.writer("blobs").open()) {
      for (int i = 0; i < 150; i++) {
        byte[] value = new byte[1000 + random.nextInt(i % 10 == 0 ? 400_000 : 5000)];
        int symbols = 1 + random.nextInt(i % 3 == 0 ? 3 : 255);
        int period = 1 + random.nextInt(i % 2 == 0 ? 50 : value.length);
        for (int k = 0; k < value.length; k++) {
          value[k] = k >= period && random.nextInt(20) > 0 ? value[k - period] : (byte) random.nextInt(symbols);
        }
        total += value.length;
        Encoder encoder = client.encoder("blobs");
        encoder.add(Encoder.Op.INSERT, (Object) value);
        writer.send(encoder.finish(), null);
      }
    }
    assertEquals("[" + total + "]", text("SELECT sum(length(b)) FROM blobs"));
  }

  @Test
  void lostRequestsAndRepliesDoubleNothing() throws Exception {
    execute("CREATE STREAM lossy (n int)", "CREATE TABLE counter AS SELECT 0 AS n",
        "CREATE PROCEDURE bump(OUT total int) LANGUAGE sql AS 'UPDATE counter SET n = n + 1 RETURNING n'");
    try (Proxy proxy = new Proxy(network.urls.get(0)); Client faulty = network.builder(proxy.url()).build()) {
      AtomicInteger requests = new AtomicInteger();
      proxy.behaviour = (path, honest) -> {
        int turn = path.equals("/v1/tx") || path.equals("/v1/call") ? requests.incrementAndGet() % 3 : 0;
        Proxy.Reply reply = turn == 1 ? null : honest.call();
        return turn == 2 ? new Proxy.Reply(502, Bytes.utf8("<html>")) : reply;
      };
      try (Writer writer = faulty.writer("lossy").open()) {
        for (int i = 0; i < 100_000; i++) {
          writer.write(i);
        }
        assertEquals(100_000, writer.flush().rows());
      }
      byte[] request = faulty.prepareCall("bump", (Object) null);
      for (Client each : List.of(faulty, client)) {
        assertEquals(1, each.submit(request).rows().get(0).get("total"));
      }
    }
    assertEquals("[100000, 100000]", text("SELECT count(*), count(DISTINCT n) FROM lossy"));
  }

  @Test
  void aWriterResumesAfterACrash() {
    execute("CREATE STREAM resumed (n int, at timestamptz, WATERMARK FOR at AS at)");
    Writer crashed = client.writer("resumed").name("meter").open();
    Writer rival = client.writer("resumed").name("meter").open();
    for (int i = 0; i < 10; i++) {
      crashed.write(i, Instant.ofEpochSecond(i));
      if (i == 6) {
        crashed.flush();
      }
    }
    rival.write(-1, Instant.EPOCH);
    refused(ConflictException.class, "55000", "one program at a time", rival::flush);
    for (int run = 0; run < 2; run++) {
      try (Writer writer = client.writer("resumed").name("meter").resume().open()) {
        assertEquals(run == 0 ? 7 : 10, writer.position());
        refused(DataException.class, "42804", "", () -> writer.write(1.5, Instant.EPOCH));
        for (int i = 0; i < 10; i++) {
          writer.write(i, Instant.ofEpochSecond(i));
        }
      }
    }
    assertEquals("[10, 45]", text("SELECT count(*), sum(n) FROM resumed"));
  }

  @Test
  void storedBatchesDoNotMakeOneAnotherLate() {
    execute("CREATE STREAM unordered (at timestamptz, WATERMARK FOR at AS at)");
    Encoder encoder = client.encoder("unordered");
    List<Batch> batches = new ArrayList<>();
    for (int second : new int[] {9, 0, 5}) {
      encoder.add(Encoder.Op.INSERT, Instant.ofEpochSecond(second));
      batches.addAll(encoder.finish());
    }
    try (Writer writer = client.writer("unordered").divertInvalidRows().open()) {
      writer.send(batches, null);
      assertEquals(0, writer.flush().late());
      writer.write(Instant.EPOCH);
      writer.write((Object) null);
      Writer.Receipt receipt = writer.flush();
      assertEquals(List.of(5L, 1L, 1L), List.of(receipt.rows(), receipt.late(), receipt.rejected()));
    }
    assertEquals(query("SELECT * FROM unordered ORDER BY weir_offset"),
        client.range("unordered", KeyRange.all()).rows());
    assertEquals(3, client.range("unordered_on_time", KeyRange.all()).rows().size());
  }

  @Test
  void lateRowsAreCountedByNameAndHeightIfTheyCanBeRead() {
    execute("CREATE STREAM tardy (at timestamptz, WATERMARK FOR at AS at)", "CREATE ROLE meter",
        "GRANT INSERT ON tardy TO meter");
    for (int second : new int[] {9, 5}) {
      try (Writer other = client.writer("tardy").open()) {
        other.write(Instant.ofEpochSecond(second));
      }
    }
    try (Writer writer = client.writer("tardy").open()) {
      writer.write(Instant.EPOCH);
      long height = writer.flush().height();
      assertEquals(OptionalLong.of(1), writer.lateRowsAfter(0));
      assertEquals(OptionalLong.of(1), writer.lateRowsAfter(height - 1));
      assertEquals(OptionalLong.of(0), writer.lateRowsAfter(height));
    }
    String token = network.weir("token", "create", "--role", "meter").strip();
    SigningKey key = SigningKey.generate();
    client.call("add_key", "meter", key.publicKey(), "*");
    try (Client producer = network.builder().signAs("meter", key).token(() -> token).build()) {
      assertEquals(OptionalLong.empty(), producer.writer("tardy").open().lateRowsAfter(0));
    }
  }

  @Test
  void numericsHaveTheirLimit() {
    execute("CREATE STREAM wide (n numeric)");
    try (Writer writer = client.writer("wide").open()) {
      writer.write(new BigDecimal("1e3999"));
      writer.write(new BigDecimal("1e-4000"));
      refused(DataException.class, "22003", "4000", () -> writer.write(new BigDecimal("1e4000")));
      refused(DataException.class, "22003", "4000", () -> writer.write(new BigDecimal("1e-4001")));
    }
    assertEquals("[8001]", text("SELECT length(sum(n)::text) FROM wide"));
  }

  @Test
  void aFalseAcknowledgementIsNoticed() throws Exception {
    execute("CREATE STREAM unwritten (n int)");
    try (Proxy proxy = new Proxy(network.urls.get(0)); Client deceived = network.builder(proxy.url()).build()) {
      proxy.behaviour = (path, honest) ->
          path.equals("/v1/tx") ? new Proxy.Reply(200, Bytes.utf8("{\"code\": 0, \"height\": 1}")) : honest.call();
      Writer writer = deceived.writer("unwritten").open();
      writer.write(1);
      refused(VerificationException.class, "XX001", "that the state lacks", writer::flush);
      assertEquals(0, writer.position());
    }
  }

  @Test
  void storedBatchesSurviveAChangeOfTheSchemaOrAreRefused() {
    execute("CREATE TABLE evolving (id int PRIMARY KEY, n int, old text)");
    Encoder encoder = client.encoder("evolving", "id", "n").allow(Set.of(Encoder.Loss.CLEAR_OMITTED_COLUMNS));
    encoder.add(Encoder.Op.UPSERT, 1, 2);
    List<Batch> batches = List.of(Batch.deserialize(encoder.finish().get(0).serialize()));
    Writer stale = client.writer("evolving").open();
    execute("ALTER TABLE evolving DROP old", "ALTER TABLE evolving ALTER n TYPE numeric(5,1)");
    stale.write(2, 2, "x");
    refused(SchemaChangedException.class, "55000", "Open the writer again", stale::flush);
    try (Writer writer = client.writer("evolving").name("w").open()) {
      writer.send(batches, List.of(new Position("", "file", 17, 1, new byte[] {1})));
    }
    assertEquals("[1, 2.0]", text("TABLE evolving"));
    assertEquals(17, client.writer("evolving").name("w").open().position("file").orElseThrow().next());
    execute("ALTER TABLE evolving DROP n");
    refused(SchemaChangedException.class, "55000", "no longer fit",
        () -> client.writer("evolving").open().send(batches, null));
  }

  @Test
  void aWrongKeyIsNamed() {
    execute("CREATE STREAM guarded (n int)");
    SigningKey stranger = SigningKey.generate();
    try (Client other = network.builder().signAs("weir", stranger).build()) {
      Writer writer = other.writer("guarded").open();
      writer.write(1);
      refused(AuthorizationException.class, "28000", stranger.publicKey(), writer::flush);
      refused(AuthorizationException.class, "28000", "weir_keys", () -> other.execute(NOTHING));
      byte[] foreign = client.prepareCall("p");
      refused(WeirException.class, "22023", "this key", () -> other.submit(foreign));
    }
  }

  @Test
  void callsDeclareMoreWorkAndProveTheirOutcomes() {
    execute("CREATE TABLE sums (n numeric)");
    Outcome outcome = client.execute("INSERT INTO sums SELECT sum(g) FROM generate_series(1, 50000) g RETURNING n");
    assertEquals("1250025000", Texts.format(outcome.rows().get(0).get(0)));
    Outcome offline = Outcome.verify(outcome.proof(), Trust.genesis(network.genesis()));
    assertEquals(List.of(outcome.rows(), "weir"), List.of(offline.rows(), offline.role()));
    assertNotEquals(0,
        refused(RejectedException.class, "22012", "", () -> client.execute("UPDATE sums SET n = n / 0")).code());
    refused(WeirException.class, "42602", "", () -> client.call("p(); DROP TABLE t; --"));
  }
}
