package weir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import weir.error.WeirException;
import weir.testing.TestNetwork;
import weir.value.Row;

/** The base of tests that share a network of one validator. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(600)
abstract class NetworkTest {
  static final String NOTHING = "DO $$ BEGIN END $$";

  TestNetwork network;
  Client client;

  @BeforeAll
  void start() {
    assumeTrue(TestNetwork.BINARY != null, "set WEIR_BINARY to the program weir");
    network = new TestNetwork(1, "--profile", "local");
    client = network.builder().build();
  }

  @AfterAll
  void stop() throws IOException {
    if (network != null) {
      client.close();
      network.close();
    }
  }

  void execute(String... statements) {
    Arrays.stream(statements).forEach(client::execute);
  }

  /** Waits until a view is filled. */
  void await(String view) throws InterruptedException {
    while (!client.queryUnverified("SELECT state FROM weir_views WHERE name = $1", view).rows().get(0).get(0)
        .equals("live")) {
      Thread.sleep(20);
    }
    client.execute(NOTHING); // so that later reads are at least as new
  }

  List<Row> query(String sql) {
    return client.queryUnverified(sql).rows();
  }

  String text(String sql) {
    return query(sql).get(0).values().toString();
  }

  static <T extends WeirException> T refused(Class<T> type, String sqlState, String message, Executable action) {
    T e = assertThrows(type, action);
    assertEquals(sqlState, e.sqlState(), e.getMessage());
    assertTrue(e.getMessage().contains(message), e.getMessage());
    return e;
  }
}
