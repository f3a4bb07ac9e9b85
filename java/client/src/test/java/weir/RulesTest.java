package weir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import weir.AttestedAnswer.Question;
import weir.error.VerificationException;

class RulesTest extends NetworkTest {
  @Test
  void rulesEqualThoseOfGoAndAreDemanded() throws Exception {
    SigningKey key = SigningKey.generate();
    client.call("propose", "CREATE ROLE beta ADMIN '" + key.publicKey() + "'");
    Client beta = network.builder().signAs("beta", key).build();
    String token = network.weir("token", "create", "--role", "weir").lines().filter(line -> line.startsWith("weir_"))
        .findFirst().orElseThrow();
    client = network.builder().token(() -> token).build(); // each organisation now has a schema
    execute("CREATE TYPE plan AS ENUM ('home')",
        "CREATE TABLE sessions (id serial PRIMARY KEY, kwh numeric(50,3) DEFAULT 0 CHECK (kwh >= 0), p plan, "
            + "during tstzrange, twice int GENERATED ALWAYS AS (2 * id) STORED, UNIQUE (p, id), "
            + "EXCLUDE USING gist (id WITH =, during WITH &&))",
        "ALTER TABLE sessions ADD CHECK (id > 0) NOT VALID", "COMMENT ON TABLE sessions IS 'private'",
        "INSERT INTO sessions (kwh) VALUES (10)",
            "CREATE MATERIALIZED VIEW mine AS SELECT id, 2 * kwh AS eur FROM sessions");
    proposeJointRole();
    beta.call("vote", 2, true);
    await("due");
    await("mine");
    await("bills");
    await("bills_adjustments");
    client.call("propose", """
        CALL close_period('bills', '2027-01-02');
        CREATE OR REPLACE FUNCTION fee(n int) RETURNS int IMMUTABLE RETURN 3 * n;
        CREATE OR REPLACE MATERIALIZED VIEW monthly AS
          SELECT date '2027-01-01' + id AS day, sum(2 * eur) AS eur FROM due GROUP BY 1""", "clearing");
    beta.call("vote", 3, true);
    while (client.rules("clearing.bills").objects().stream()
        .noneMatch(rule -> rule.name().equals("monthly") && !rule.earlier().isEmpty())) {
      Thread.sleep(50);
    }

    for (String view : List.of("clearing.due", "mine", "sessions", "clearing.tariff", "clearing.bills_closed",
        "clearing.bills_settled")) {
      checkSameRules(view);
    }
    Rules.Rule due = client.rules("clearing.due").objects().stream().filter(r -> r.name().equals("due")).findAny()
        .get();
    assertEquals(List.of("clearing", List.of("beta", "weir"), List.of(2L), List.of("beta", "weir")),
        List.of(due.owner(), due.members(), due.proposals(), due.approvers()));
    assertEquals(List.of("positive 0", "fee 1", "usual 0"), client.rules("clearing.tariff").objects().stream()
        .filter(r -> r.sql().contains("FUNCTION")).map(r -> r.name() + " " + r.earlier().size()).toList());
    AttestedAnswer own = client.prove("SELECT 2 * rate FROM clearing.tariff");
    assertTrue(own.computes());
    assertEquals(List.of("beta"), own.rules().objects().stream().flatMap(rule -> own.writers(rule).stream()).toList());

    Client strict = network.builder().token(() -> token).require(Rules.Demand.approvedBy("beta")).build();
    assertEquals(1, strict.range("clearing.due", KeyRange.all()).rows().size());
    refused(VerificationException.class, "XX001", "beta has not approved", () -> strict.get("mine", 1));
    refused(VerificationException.class, "XX001", "beta has not approved", () -> strict.prove("TABLE mine"));
    checkAttestedFile(strict.prove("TABLE clearing.due").file());
    checkGaps(beta, strict);
    Changefeed feed = network.builder().require(Rules.Demand.hash(client.rules("mine").hash())).build().changes("mine")
        .open();
    execute("CREATE OR REPLACE MATERIALIZED VIEW mine AS SELECT id, 9 * kwh AS eur FROM sessions");
    refused(VerificationException.class, "XX001", "other definitions", () -> {
      while (true) {
        feed.poll().ifPresent(page -> assertEquals(List.of(), page.changes()));
      }
    });
  }

  private void proposeJointRole() {
    client.call("propose", """
        CREATE ROLE clearing JOINT (weir, beta);
        GRANT SELECT ON weir.sessions TO clearing;
        CREATE FUNCTION positive(n numeric) RETURNS bool IMMUTABLE RETURN n > 0;
        CREATE FUNCTION fee(n int) RETURNS int IMMUTABLE RETURN 2 * n;
        CREATE FUNCTION usual() RETURNS int LANGUAGE plpgsql AS 'BEGIN DELETE FROM zone WHERE z < 0; RETURN NULL; END';
        CREATE DOMAIN price AS numeric(6,2) DEFAULT 1 CHECK (positive(VALUE));
        CREATE TYPE pair AS (a int, b text);
        CREATE TABLE zone (z int PRIMARY KEY);
        CREATE TABLE tariff (id serial PRIMARY KEY, rate price, note pair, z int DEFAULT usual() REFERENCES zone,
          fixed int GENERATED ALWAYS AS (fee(id)) STORED);
        INSERT INTO tariff (rate) VALUES (3);
        CREATE FUNCTION gross(n numeric, tags text[] DEFAULT '{}') RETURNS numeric RETURN n * 1.2;
        CREATE MATERIALIZED VIEW due AS
          SELECT id, gross(rate * kwh) AS eur FROM weir.sessions JOIN tariff USING (id);
        CREATE MATERIALIZED VIEW monthly AS SELECT date '2027-01-01' + id AS day, sum(eur) AS eur FROM due GROUP BY 1;
        CALL create_closing_view('bills', source => 'monthly', period => 'day');
        GRANT UPDATE ON tariff TO beta""");
  }

  /** What this library cannot follow in a self-contained file meets no demand, unlike its attested answer. */
  private void checkGaps(Client beta, Client strict) throws Exception {
    client.call("propose", """
        CREATE VIEW plain AS SELECT id, 2 * kwh AS eur FROM weir.sessions;
        ALTER MATERIALIZED VIEW bills RENAME TO invoices""", "clearing");
    beta.call("vote", 4, true);
    Trust trust = Trust.genesis(network.genesis());
    Rules.Demand demand = Rules.Demand.approvedBy("beta");
    String past = "SELECT s.kwh FROM clearing.plain, sessions s";
    Rules direct = ProofFile.verify(Files.readAllBytes(prove(past)), trust, "clearing.plain", "weir.sessions").rules()
        .orElseThrow();
    refused(VerificationException.class, "XX001", "past its views", () -> direct.require(demand));
    refused(VerificationException.class, "XX001", "beta has not approved", () -> strict.prove(past));

    String closed = "TABLE clearing.bills_closed";
    Rules parted = ProofFile.verify(Files.readAllBytes(prove(closed)), trust, "clearing.bills_closed").rules()
        .orElseThrow();
    refused(VerificationException.class, "XX001", "come from other objects", () -> parted.require(demand));
    assertEquals(parted, client.rules("clearing.bills_closed"));
    assertTrue(strict.prove(closed).rules().objects().stream().anyMatch(rule -> rule.name().equals("monthly")));
  }

  private Path prove(String sql) throws Exception {
    Path file = network.dir.resolve(sql.replaceAll("\\W", "_") + ".weir");
    Files.deleteIfExists(file);
    network.weir("prove", "--self-contained", "--node", network.urls.get(0), sql, "-o", file.toString());
    return file;
  }

  private void checkSameRules(String view) throws Exception {
    Path file = prove("TABLE " + view);
    Rules rules = client.rules(view);
    assertTrue(network.weir("verify", "--trust", network.genesis().toString(), "--output", "json", file.toString())
        .contains(rules.hash()), view);
    byte[] bytes = Files.readAllBytes(file);
    Trust trust = Trust.genesis(network.genesis());
    ProofFile proof = ProofFile.verify(bytes, trust, view.contains(".") ? view : "weir." + view);
    refused(VerificationException.class, "XX001", "not about", () -> ProofFile.verify(bytes, trust, "mine"));
    assertEquals(rules, proof.rules().orElseThrow());
    assertEquals(client.range(view, KeyRange.all()).rows(),
        proof.rows().values().stream().flatMap(List::stream).toList());

    AttestedAnswer attested = client.prove("TABLE " + view);
    assertEquals(List.of("weir", rules), List.of(attested.role(), attested.rules()));
    assertEquals(client.queryUnverified("TABLE " + view).rows(), attested.rows());
  }

  private void checkAttestedFile(byte[] file) {
    Question due = Question.of("TABLE clearing.due").along("weir", "public").askedBy("weir", null);
    Trust trust = Trust.genesis(network.genesis());
    assertEquals(1, AttestedAnswer.verify(file, trust, due, Rules.Demand.approvedBy("beta")).rows().size());
    Map.of("another query", Question.of("TABLE mine"), "another search path", due.along("public"),
        "another role", due.askedBy("weir", "weir/ann")).forEach((problem, question) ->
        refused(VerificationException.class, "XX001", problem,
            () -> AttestedAnswer.verify(file, trust, question, Rules.Demand.NONE)));
    refused(VerificationException.class, "XX001", "other definitions",
        () -> AttestedAnswer.verify(file, trust, due, Rules.Demand.hash("00")));
  }
}
