import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.types.Row;
import org.apache.flink.util.CloseableIterator;
import weir.Client;
import weir.KeyRange;
import weir.Routing;
import weir.SigningKey;
import weir.Writer;
import weir.flink.WeirSink;
import weir.flink.WeirSource;
import weir.testing.Proxy;
import weir.testing.TestNetwork;
import weir.value.Type;

/** Runs jobs between a Flink cluster and four validators. Its arguments are a directory, and the guide. */
public final class FlinkCheck {
  private static final int ROWS = 6000;

  private final Cluster cluster;
  private final TestNetwork network;
  private final Client client;

  private FlinkCheck(Cluster cluster, TestNetwork network) {
    this.cluster = cluster;
    this.network = network;
    client = network.builder().build();
  }

  public static void main(String[] arguments) throws Exception {
    try (Cluster cluster = new Cluster(Path.of(arguments[0])); TestNetwork network = new TestNetwork(4)) {
      FlinkCheck check = new FlinkCheck(cluster, network);
      check.guide(Files.readString(Path.of(arguments[1])));
      check.types();
      check.badInput();
      check.losses();
      check.compiledPlans();
      check.sinkUsedTwice();
      check.updates();
      check.parallelWindows();
      check.lateRows();
      check.lostReplies();
      check.watermarks();
      check.parts();
      check.exactlyOnce();
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      System.exit(1);
    }
    System.exit(0); // Flink's client leaves threads behind
  }

  private static Map<String, String> options(TestNetwork target, String... more) {
    Map<String, String> options = new HashMap<>(Map.of("url", String.join(";", target.urls), "role", "weir",
        "trust", target.genesis().toString(), "key", target.keyFile().toString()));
    for (int i = 0; i < more.length; i += 2) {
      options.put(more[i], more[i + 1]);
    }
    return options;
  }

  private String with(String... more) {
    return options(network, more).entrySet().stream().map(o -> "'" + o.getKey() + "' = '" + o.getValue() + "'")
        .collect(Collectors.joining(", ", " WITH (", ")"));
  }

  private TableEnvironment environment(String... settings) {
    TableEnvironment flink = TableEnvironment.create(cluster.job(settings));
    flink.executeSql("CREATE CATALOG weir" + with("type", "weir"));
    flink.useCatalog("weir");
    return flink;
  }

  private void define(String... statements) {
    List.of(statements).forEach(client::execute);
  }

  private String query(String sql) {
    return client.queryUnverified(sql).rows().stream().map(row -> row.values().toString()).toList().toString();
  }

  private static void expect(Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new AssertionError("expected " + expected + ", but got " + actual);
    }
    System.out.println(LocalTime.now() + " ok: " + actual);
  }

  /** Waits for a result, for as long as the jobs run. */
  private void await(String sql, String expected, JobClient... jobs) throws Exception {
    while (!query(sql).equals(expected)) {
      for (JobClient job : jobs) {
        if (job.getJobStatus().get().isGloballyTerminalState()) {
          job.getJobExecutionResult().get();
          expect(expected, query(sql));
        }
      }
      Thread.sleep(200);
    }
    expect(expected, expected);
  }

  private static void refused(String exception, String remedy, Callable<?> action) {
    StringWriter trace = new StringWriter();
    try {
      action.call();
    } catch (Exception e) {
      e.printStackTrace(new PrintWriter(trace));
    }
    expect(exception + ": " + remedy, trace.toString().lines().anyMatch(
        line -> line.contains("weir.error." + exception) && line.contains(remedy)) ? exception + ": " + remedy : trace);
  }

  private static Object run(TableEnvironment flink, String sql) throws Exception {
    flink.executeSql(sql).await();
    return null;
  }

  private static List<String> collect(TableEnvironment flink, String sql, int most) throws Exception {
    List<String> rows = new ArrayList<>();
    try (CloseableIterator<Row> result = flink.executeSql(sql).collect()) {
      while (rows.size() < most && result.hasNext()) {
        rows.add(result.next().toString());
      }
    }
    return rows;
  }

  /** Runs the statements of the guide's first two SQL blocks: those for Weir, and those for Flink. */
  private void guide(String page) throws Exception {
    String[] blocks = page.replace("http://localhost:9348", network.urls.get(0))
        .replace("/etc/weir/genesis.json", network.genesis().toString())
        .replace("/etc/weir/weir.json", network.keyFile().toString()).split("```sql\n");
    define(blocks[1].substring(0, blocks[1].indexOf(";\n```")).split(";\n"));
    TableEnvironment flink = TableEnvironment.create(cluster.job("execution.runtime-mode", "batch"));
    List<String> last = List.of();
    for (String statement : blocks[2].substring(0, blocks[2].indexOf(";\n```")).split(";\n")) {
      last = collect(flink, statement, 9);
    }
    expect("[+I[7, 3.750]]", last.toString());
  }

  private void types() throws Exception {
    String columns = "(b bool, s smallint, i int, l bigint, n numeric, m numeric(10,2), w numeric(78,0), r real, "
        + "d float8, t text, x bytea, day date, clock time, ts timestamp, tz timestamptz, iv interval, u uuid, "
        + "j jsonb, a int[], p daterange)";
    define("CREATE TABLE typed " + columns, "CREATE STREAM retyped " + columns,
        "INSERT INTO typed VALUES (true, 1, 2, 3, 0.125, 1.5, 1e70, 1.5, 'NaN', 'é', '\\x00', '0044-03-15 BC', "
            + "'01:02:03.004', '1969-12-31 23:59:59.000001', '2026-01-01 00:00:00.123456Z', '1 mon -2 days 00:00:03', "
            + "gen_random_uuid(), '{\"a\": 1.0}', '{1,NULL}', '[2026-01-01,)')", "INSERT INTO typed DEFAULT VALUES");
    long height = client.height();
    define("INSERT INTO typed (i) VALUES (9)");
    TableEnvironment flink = environment("execution.runtime-mode", "batch");
    expect(true, List.of(flink.listTables()).containsAll(List.of("typed", "retyped")));
    run(flink, "INSERT INTO retyped SELECT * FROM typed /*+ OPTIONS('scan.until-height' = '" + height + "') */");
    expect("[[2, 0]]",
        query("SELECT (SELECT count(*) FROM retyped), count(*) FROM (TABLE retyped EXCEPT TABLE typed) t"));
  }

  private void badInput() throws Exception {
    define("CREATE TABLE amounts (id int PRIMARY KEY, eur numeric(6,2))", "INSERT INTO amounts VALUES (1, 1.25)");
    TableEnvironment flink = environment("execution.runtime-mode", "batch");
    String amounts = with("connector", "weir", "relation", "amounts");
    flink.executeSql("CREATE TEMPORARY TABLE floats (id INT, eur DOUBLE)" + amounts);
    flink.executeSql("CREATE TEMPORARY TABLE coarse (id INT, eur DECIMAL(6, 1))" + amounts);
    flink.executeSql("CREATE TEMPORARY TABLE fine (id INT, eur DECIMAL(9, 3))" + amounts);
    refused("DataException", "Declare it as DECIMAL(6, 2)", () -> run(flink, "INSERT INTO floats VALUES (2, 0.1)"));
    refused("DataException", "round it in a view", () -> collect(flink, "SELECT * FROM coarse", 1));
    refused("DataException", "Round it", () -> run(flink, "INSERT INTO fine VALUES (2, 0.125)"));
    refused("WeirException", "The options are", () -> run(flink, "SELECT * FROM amounts /*+ OPTIONS('urls' = '') */"));
    refused("VerificationException", "Review the definitions",
        () -> run(flink, "SELECT * FROM amounts /*+ OPTIONS('approved-by' = 'beta') */"));
    network.weir("keys", "add", "stranger");
    Path stranger = network.dir.resolve("node0/keys/stranger.json");
    refused("AuthorizationException", SigningKey.load(stranger).publicKey(),
        () -> run(flink, "INSERT INTO amounts /*+ OPTIONS('key' = '" + stranger + "') */ VALUES (2, 1)"));
    refused("WeirException", "sink.buffer-size, 20 bytes", () -> run(flink, "INSERT INTO retyped "
        + "/*+ OPTIONS('sink.buffer-size' = '20') */ (t) VALUES (UUID())"));
    String named = "INSERT INTO amounts /*+ OPTIONS('sink.name' = 'once') */ VALUES (2, 1)";
    run(flink, named);
    refused("ConflictException", "another sink.name", () -> run(flink, named));
    expect("[[1, 1.25], [2, 1.00]]", query("TABLE amounts"));
  }

  private void losses() throws Exception {
    define("CREATE TABLE players (id int PRIMARY KEY, score int, name text)", "INSERT INTO players VALUES (1, 0, 'A')",
        "CREATE STREAM notes (at timestamp(3), j json)");
    TableEnvironment flink = environment("execution.runtime-mode", "batch");
    flink.executeSql("CREATE TEMPORARY TABLE scores (id INT PRIMARY KEY NOT ENFORCED, score INT)"
        + with("connector", "weir", "relation", "players"));
    String replacing = "INSERT INTO players /*+ OPTIONS('sink.on-conflict' = 'replace') */ ";
    refused("DataException", "would set [name]", () -> run(flink, "INSERT INTO scores VALUES (1, 5)"));
    refused("DataException", "would set [name]", () -> run(flink, replacing + "(id, score) VALUES (1, 5)"));
    refused("RejectedException", "sink.on-conflict",
        () -> run(environment(), "INSERT INTO players VALUES (1, 5, 'B')"));
    expect("[[1, 0, A]]", query("TABLE players"));
    run(flink, replacing + "VALUES (1, 5, 'B')");
    expect("[[1, 5, B]]", query("TABLE players"));

    String notes = with("connector", "weir", "relation", "notes");
    flink.executeSql("CREATE TEMPORARY TABLE micros (`at` TIMESTAMP(6))" + notes);
    flink.executeSql("CREATE TEMPORARY TABLE seconds (`at` TIMESTAMP(0))" + notes);
    String rounding = " /*+ OPTIONS('round' = 'true') */ ";
    String time = "VALUES (TIMESTAMP '2026-01-01 00:00:00.001500')";
    refused("DataException", "column \"j\": invalid JSON", () -> run(flink, "INSERT INTO notes (j) VALUES ('{')"));
    refused("DataException", "option round", () -> run(flink, "INSERT INTO micros " + time));
    run(flink, "INSERT INTO micros" + rounding + time);
    expect("[[2026-01-01T00:00:00.002, null]]", query("TABLE notes"));
    refused("DataException", "option round", () -> collect(flink, "SELECT * FROM seconds", 1));
    expect("[+I[2026-01-01T00:00]]", collect(flink, "SELECT * FROM seconds" + rounding, 1).toString());
  }

  private void compiledPlans() throws Exception {
    define("CREATE TABLE planned (id int PRIMARY KEY, n bigint)", "INSERT INTO planned VALUES (1, 0)");
    String replacing = "INSERT INTO planned /*+ OPTIONS('sink.on-conflict' = 'replace') */ ";
    String counting = "SELECT id, count(*) FROM (VALUES (2), (2)) t (id) GROUP BY id";
    refused("RejectedException", "sink.on-conflict", () -> compileAndRun("INSERT INTO planned VALUES (1, 5)"));
    refused("WeirException", "compiled plan", () -> compileAndRun("INSERT INTO planned " + counting));
    compileAndRun("INSERT INTO planned VALUES (3, 5)");
    expect("[[1, 0], [3, 5]]", query("TABLE planned"));
    compileAndRun(replacing + counting);
    expect("[[1, 0], [2, 2], [3, 5]]", query("TABLE planned"));
  }

  private Object compileAndRun(String insert) throws Exception {
    Path plan = Files.createTempDirectory(cluster.dir, "plan").resolve("plan.json");
    environment().executeSql("COMPILE PLAN '" + plan + "' FOR " + insert);
    return run(environment("parallelism.default", "2"), "EXECUTE PLAN '" + plan + "'");
  }

  private void sinkUsedTwice() throws Exception {
    define("CREATE STREAM twice (n bigint)");
    refused("ConflictException", "its own sink.name", () -> writeTwice("relation", "twice", "sink.name", "shared"));
    writeTwice("relation", "twice");
    expect("[[6, 12]]", query("SELECT count(*), sum(n) FROM twice"));
  }

  private Object writeTwice(String... options) throws Exception {
    StreamExecutionEnvironment flink = new StreamExecutionEnvironment(cluster.job("execution.attached", "true",
        "execution.checkpointing.interval", "1s", "parallelism.default", "2"));
    WeirSink<Row> sink = WeirSink.inserting(options(network, options), "n");
    for (int use = 0; use < 2; use++) {
      flink.fromSequence(1, 3).map(Row::of, Types.ROW(Types.LONG)).sinkTo(sink);
    }
    return flink.execute();
  }

  /** Copies updates in pairs, and as deletions and insertions that are pages apart, to tables with children. */
  private void updates() throws Exception {
    int meters = 9000;
    define("CREATE TABLE accounts (meter int PRIMARY KEY, kwh int)",
        "CREATE MATERIALIZED VIEW used AS SELECT kwh, meter + 0 AS meter FROM accounts",
        "INSERT INTO accounts SELECT g, 20 FROM generate_series(1, " + meters + ") g");
    StreamExecutionEnvironment flink = new StreamExecutionEnvironment(
        cluster.job("execution.checkpointing.interval", "1s", "parallelism.default", "2"));
    List<String> sources = List.of("accounts", "used");
    for (String from : sources) {
      define("CREATE TABLE " + from + "_copy (meter int PRIMARY KEY, kwh int)",
          "CREATE TABLE " + from + "_bills (meter int PRIMARY KEY REFERENCES " + from + "_copy ON DELETE CASCADE)");
      flink.fromSource(WeirSource.of(options(network, "relation", from), "meter", "kwh"),
          WatermarkStrategy.noWatermarks(), from).keyBy(row -> (Integer) row.getField(0), Types.INT)
          .sinkTo(WeirSink.upserting(options(network, "relation", from + "_copy"), "meter", "kwh"));
    }
    JobClient job = flink.executeAsync();
    for (String from : sources) {
      await("SELECT count(*) FROM " + from + "_copy", "[[" + meters + "]]", job);
      define("INSERT INTO " + from + "_bills VALUES (1), (2), (3)");
    }
    define("UPDATE accounts SET kwh = 10");
    long updated = client.height();
    define("DELETE FROM accounts WHERE meter = 3");
    for (String from : sources) {
      await("SELECT count(*), max(kwh) FROM " + from + "_copy", "[[" + (meters - 1) + ", 10]]", job);
      expect("[[1], [2]]", query("TABLE " + from + "_bills"));
    }
    job.cancel().get();

    TableEnvironment sql = environment();
    sql.executeSql("CREATE TEMPORARY TABLE keyed (meter INT PRIMARY KEY NOT ENFORCED, kwh INT)"
        + with("connector", "weir", "relation", "used"));
    refused("DataException", "Declare the same one, or none", () -> run(sql, "SELECT * FROM keyed"));
    String deletion = "SELECT * FROM accounts /*+ OPTIONS('scan.after-height' = '" + updated
        + "', 'scan.until-height' = 'latest', 'scan.buffer-rows' = '%d') */";
    expect("[-D[3, 10]]", collect(sql, deletion.formatted(1), 2).toString());
    refused("WeirException", "scan.buffer-rows, 0", () -> collect(sql, deletion.formatted(0), 2));
  }

  /** Each subtask has rows of all ten minutes, in order. */
  private void parallelWindows() throws Exception {
    for (String mode : List.of("batch", "streaming", "idle")) {
      define("CREATE STREAM " + mode + "_ticks (at timestamp(3), WATERMARK FOR at AS at)",
          "CREATE MATERIALIZED VIEW " + mode + "_minutes AS SELECT window_start, count(*) AS c FROM TUMBLE(" + mode
              + "_ticks, at, INTERVAL '1 minute') GROUP BY window_start EMIT ON WINDOW CLOSE");
      boolean idle = mode.equals("idle");
      StreamExecutionEnvironment flink = new StreamExecutionEnvironment(cluster.job("parallelism.default", "3",
          "execution.runtime-mode", idle ? "streaming" : mode, "execution.checkpointing.interval", "1s"));
      // Without an end of the input, a subtask that gets no rows holds the watermark until it is idle.
      int busy = idle ? 1 : 3;
      Map<String, String> sink = options(network, "relation", mode + "_ticks", "sink.idle-timeout", idle ? "1s" : "1h");
      flink.fromSequence(0, idle ? Long.MAX_VALUE - 1 : 599).setParallelism(1).filter(FlinkCheck::isTick)
          .setParallelism(1).partitionCustom((Long n, int all) -> (int) (n % busy), n -> n)
          .map(n -> Row.of(LocalDateTime.ofEpochSecond(n, 0, ZoneOffset.UTC)), Types.ROW(Types.LOCAL_DATE_TIME))
          .sinkTo(WeirSink.inserting(sink, "at"));
      JobClient job = flink.executeAsync();
      if (!idle) {
        job.getJobExecutionResult().get();
      }
      await("SELECT count(*), sum(c) FROM " + mode + "_minutes", "[[9, 540]]", job);
      if (idle) {
        job.cancel().get();
      }
    }
  }

  private static boolean isTick(long n) throws InterruptedException {
    Thread.sleep(n < 600 ? 0 : 10);
    return n < 600;
  }

  private void lateRows() throws Exception {
    String insert = "INSERT INTO batch_ticks %s VALUES (TIMESTAMP '1970-01-01 00:00:00')";
    TableEnvironment flink = environment("execution.checkpointing.interval", "1s",
        "restart-strategy.type", "fixed-delay", "restart-strategy.fixed-delay.attempts", "1");
    refused("DataException", "closed windows lack them", () -> run(flink, insert.formatted("")));
    run(flink, insert.formatted("/*+ OPTIONS('sink.on-late' = 'keep') */"));
    expect("[[2]]", query("SELECT count(*) FROM batch_ticks_late"));
  }

  /** Loses the reply that counts late rows. After status 400 the job restarts, and after 502 it sends them again. */
  private void lostReplies() throws Exception {
    define("CREATE STREAM lossy (at timestamp(3), WATERMARK FOR at AS at)");
    try (Writer writer = client.writer("lossy").open()) {
      writer.write(LocalDateTime.of(2000, 1, 1, 0, 0));
    }
    String late = "1 rows of";
    refused("DataException", late, () -> writeAndLose(1999, "\"late\"", 400));
    refused("DataException", late, () -> writeAndLose(1999, "\"late\"", 502));
    writeAndLose(2001, "\"first_offset\"", 400);
    define("ALTER STREAM lossy ENABLE ROW LEVEL SECURITY");
    refused("DataException", "not known whether", () -> writeAndLose(1999, "\"late\"", 400));
    refused("DataException", late, () -> writeAndLose(1999, "no reply has this", 400));
    expect("[[6, 4]]", query("SELECT count(*), (SELECT count(*) FROM lossy_late) FROM lossy"));
  }

  /** Writes a row through a proxy, which replaces the first receipt that has some text by an error. */
  private Object writeAndLose(int year, String text, int status) throws Exception {
    try (Proxy proxy = new Proxy(network.urls.get(0))) {
      AtomicInteger matches = new AtomicInteger();
      proxy.behaviour = (path, honest) -> {
        Proxy.Reply reply = honest.call();
        boolean lost = path.equals("/v1/tx") && new String(reply.body()).contains(text) && matches.addAndGet(1) == 1;
        return lost ? new Proxy.Reply(status, new byte[0]) : reply;
      };
      StreamExecutionEnvironment flink = new StreamExecutionEnvironment(cluster.job("parallelism.default", "2",
          "execution.checkpointing.interval", "1s", "restart-strategy.type", "fixed-delay"));
      flink.fromData(year).map(y -> Row.of(LocalDateTime.of(y, 1, 1, 0, 0)), Types.ROW(Types.LOCAL_DATE_TIME))
          .sinkTo(WeirSink.inserting(options(network, "relation", "lossy", "url", proxy.url()), "at"));
      flink.executeAsync().getJobExecutionResult().get();
      expect(true, matches.get() > 0);
      return null;
    }
  }

  private void watermarks() throws Exception {
    define("CREATE STREAM timed (at timestamp(3), WATERMARK FOR at AS at)");
    try (Writer writer = client.writer("timed").open()) {
      for (int second : new int[] {1, 2, 11, 20}) {
        writer.write(LocalDateTime.ofInstant(Instant.ofEpochSecond(second), ZoneOffset.UTC));
      }
    }
    expect("[+I[1970-01-01T00:00:10, 2], +I[1970-01-01T00:00:20, 1]]", collect(environment("parallelism.default", "1"),
        "SELECT window_end, count(*) FROM TUMBLE(TABLE timed, DESCRIPTOR(`at`), INTERVAL '10' SECOND) "
            + "GROUP BY window_start, window_end", 2).toString());
  }

  /** Copies a table into two parts, with the DataStream API. */
  private void parts() throws Exception {
    try (TestNetwork south = new TestNetwork(1); Client other = south.builder().build()) {
      define("CREATE TABLE whole AS SELECT g AS id, 'x' AS v FROM generate_series(1, 100) g");
      List.of(client, other).forEach(each -> each.execute("CREATE TABLE part (id int PRIMARY KEY, v text)"));
      Map<String, String> sink = options(network, "relation", "part", "parts", "north;south", "route.column", "id");
      options(south).forEach((name, value) -> sink.put("part.south." + name, value));
      StreamExecutionEnvironment flink = new StreamExecutionEnvironment(cluster.job("execution.attached", "true"));
      flink.fromSource(WeirSource.of(options(network, "relation", "whole", "scan.until-height", "latest")),
          WatermarkStrategy.noWatermarks(), "whole").sinkTo(WeirSink.upserting(sink, "id", "v"));
      flink.execute();
      Routing.Router router = Routing.hash("id", "north", "south").router(Type.parse("integer"));
      List<Integer> found = new ArrayList<>();
      for (Client each : List.of(client, other)) {
        each.execute("DO $$ BEGIN END $$"); // so that the read is at least as new as the job's writes
        each.range("part", KeyRange.all()).rows().stream()
            .filter(row -> router.route(row.get("id")) == (each == client ? 0 : 1))
                .forEach(row -> found.add((Integer) row.get(0)));
      }
      expect(List.of(100, 5050), List.of(found.size(), found.stream().mapToInt(id -> id).sum()));
    }
  }

  private JobClient start(String statements, String... settings) {
    List<String> all = new ArrayList<>(List.of("execution.checkpointing.interval", "1s", "parallelism.default", "2",
        "restart-strategy.type", "fixed-delay", "restart-strategy.fixed-delay.attempts", "20"));
    all.addAll(List.of(settings));
    TableEnvironment flink = environment(all.toArray(String[]::new));
    flink.executeSql(
        "CREATE TEMPORARY TABLE numbers (n BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '200', "
        + "'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '" + ROWS + "')");
    return flink.executeSql("EXECUTE STATEMENT SET BEGIN " + statements + " END").getJobClient().orElseThrow();
  }

  /** Stops a job with a savepoint. Flink declines one while tasks are starting, and the job then goes on. */
  private String stop(JobClient job) throws Exception {
    while (true) {
      try {
        return job.stopWithSavepoint(false, cluster.dir.toUri().toString(), SavepointFormatType.CANONICAL).get();
      } catch (ExecutionException e) {
        if (!e.toString().contains("CheckpointException") || job.getJobStatus().get().isGloballyTerminalState()) {
          throw e;
        }
        System.out.println(LocalTime.now() + " no savepoint yet: " + e.getMessage());
        Thread.sleep(1000);
      }
    }
  }

  private void exactlyOnce() throws Exception {
    define("CREATE STREAM events (n bigint)", "CREATE STREAM echoes (n bigint)",
        "CREATE MATERIALIZED VIEW totals AS SELECT n % 7 AS g, count(*) AS c FROM events GROUP BY 1",
        "CREATE TABLE echoed_totals (g bigint PRIMARY KEY, c bigint)",
            "CREATE TABLE counts (g bigint PRIMARY KEY, c bigint)");
    JobClient in = start("INSERT INTO events SELECT n FROM numbers; "
        + "INSERT INTO counts SELECT MOD(n, 7), count(*) FROM numbers GROUP BY MOD(n, 7);");
    String echo = "INSERT INTO echoes SELECT n FROM events; "
        + "INSERT INTO echoed_totals /*+ OPTIONS('sink.name' = 'totals') */ SELECT g, c FROM totals;";
    JobClient out = start(echo);
    await("SELECT count(*) > 0 FROM echoes", "[[true]]", in, out);
    // A finished subtask would let Flink drop the other one's position from a checkpoint during the restart.
    expect(false, Files.readString(cluster.dir.resolve("0.log")).lines()
        .anyMatch(line -> line.matches(".*Source: (events|totals).* to FINISHED.*")));
    network.testnet("kill", "0"); // the one that all clients use first
    cluster.killTaskManager();
    expect(true, query("SELECT count(*) < " + ROWS + " FROM events").equals("[[true]]"));
    await("SELECT count(*) > " + ROWS / 2 + " FROM echoes", "[[true]]", out);
    network.testnet("restart", "0");
    expect(true, Files.readString(cluster.dir.resolve("0.log")).contains("RUNNING to RESTARTING"));

    String savepoint = stop(out);
    out = start(echo, "execution.state-recovery.path", savepoint, "parallelism.default", "3");
    in.getJobExecutionResult().get();
    String once = "[[" + ROWS + ", " + ROWS + "]]";
    expect(once, query("SELECT count(*), count(DISTINCT n) FROM events"));
    await("SELECT count(*), count(DISTINCT n) FROM echoes", once, out);

    String newer = stop(out);
    try (Writer writer = client.writer("events").open()) {
      writer.write(0);
    }
    out = start(echo, "execution.state-recovery.path", newer, "parallelism.default", "1");
    await("SELECT sum(c) FROM echoed_totals", "[[" + (ROWS + 1) + "]]", out);
    await("SELECT count(*), count(DISTINCT n) FROM echoes", once.replace("" + ROWS, "" + (ROWS + 1)), out);
    expect(query("SELECT g, c FROM totals ORDER BY g"), query("TABLE echoed_totals"));
    expect(query("SELECT n % 7, count(*) FROM events WHERE n > 0 GROUP BY 1 ORDER BY 1"), query("TABLE counts"));

    String latest = stop(out);
    refused("ConflictException", "latest checkpoint or savepoint", () ->
        start(echo, "execution.state-recovery.path", newer, "restart-strategy.type", "none").getJobExecutionResult()
            .get());
    JobClient last = start(echo, "execution.state-recovery.path", latest, "restart-strategy.type", "none");
    define("CREATE OR REPLACE MATERIALIZED VIEW totals AS "
        + "SELECT n % 7 AS g, count(*)::int AS c FROM events GROUP BY 1");
    refused("SchemaChangedException", "Start again with a snapshot", () -> last.getJobExecutionResult().get());
    expect("[[" + (ROWS + 1) + "]]", query("SELECT count(*) FROM echoes"));
  }
}
