package weir;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import weir.error.WeirException;

class StaleTest extends NetworkTest {
  @Test
  void staleRowsAreReadOnlyOnRequest() {
    execute("CREATE SERVER north FOREIGN DATA WRAPPER weir OPTIONS (trust '1:" + "AB".repeat(32) + "')",
        "CREATE TABLE rates (network text, eur int) FROM NETWORK north TABLE rates");
    List<Consumer<Client>> reads = List.of(c -> c.range("rates", KeyRange.all()),
        c -> c.queryUnverified("TABLE rates"), c -> c.changes("rates").open().poll());
    try (Client strict = network.builder().retryFor(Duration.ofSeconds(1)).build();
        Client lenient = network.builder().allowStale().build()) {
      for (Consumer<Client> read : reads) {
        refused(WeirException.class, "57P03", "is stale", () -> read.accept(strict));
        read.accept(lenient);
      }
    }
  }

  @Test
  void failedRowsStopOnlyTheViewsThatTheyAffect() throws Exception {
    execute("CREATE TABLE invoice (id int PRIMARY KEY, customer text, amount text)",
        "CREATE MATERIALIZED VIEW owed AS SELECT customer, sum(amount::int) FROM invoice GROUP BY 1",
        "CREATE MATERIALIZED VIEW healthy AS SELECT * FROM owed WHERE customer <> 'a'");
    await("healthy");
    Changefeed feed = client.changes("owed").after(client.height()).open();
    execute("INSERT INTO invoice VALUES (1, 'a', 'x'), (2, 'b', '5')");
    Answer healthy = client.range("healthy", KeyRange.all());
    assertEquals(List.of(1, List.of()), List.of(healthy.rows().size(), healthy.warnings()));
    refused(WeirException.class, "22000", "owed_errors", () -> nextChanges(feed));
    execute("UPDATE invoice SET amount = '2' WHERE id = 1");
    assertEquals(2, nextChanges(feed).size());
  }

  private static List<Changes.Change> nextChanges(Changefeed feed) {
    List<Changes.Change> changes = List.of();
    while (changes.isEmpty()) {
      changes = feed.poll().map(Changes::changes).orElse(changes);
    }
    return changes;
  }
}
