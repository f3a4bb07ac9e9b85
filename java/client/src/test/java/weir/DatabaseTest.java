package weir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import weir.error.SchemaChangedException;
import weir.error.VerificationException;
import weir.error.WeirException;

class DatabaseTest extends NetworkTest {
  @Test
  void clientAndProofsStayInTheirDatabase() throws Exception {
    execute("CREATE TABLE t (k int PRIMARY KEY)");
    String url = network.urls.get(0);
    network.weir("sql", "--node", url, "--key", network.keyFile().toString(), "-c", "CREATE DATABASE ab");
    try (Client ab = network.builder().database("ab").build()) {
      ab.execute("CREATE TABLE t (k int PRIMARY KEY)");
      Changefeed feed = ab.changes("t").after(ab.height()).open();
      try (Writer writer = ab.writer("t").open()) {
        writer.write(1);
      }
      List<Changes.Change> changes = List.of();
      while (changes.isEmpty()) {
        changes = feed.poll().map(Changes::changes).orElse(changes);
      }
      assertEquals(1, ab.range("t", KeyRange.all()).rows().size());
      assertEquals(0, client.range("t", KeyRange.all()).rows().size());
    }
    Path path = network.dir.resolve("t.weir");
    network.weir("prove", "TABLE t", "--self-contained", "--node", url, "-d", "ab", "-o", path.toString());
    byte[] file = Files.readAllBytes(path);
    Trust trust = Trust.genesis(network.genesis());
    ProofFile.verify(file, trust.database("ab"), "t");
    for (Trust other : List.of(trust, trust.database("cd"))) {
      String message = assertThrows(VerificationException.class, () -> ProofFile.verify(file, other, "t")).getMessage();
      assertTrue(message.contains("from the private database ab"), message);
    }
    // These files have the validators of the real one, so they verify the same headers.
    String real = Files.readString(network.genesis());
    ProofFile.verify(file, Trust.genesis(successor(real, successor(real, real)).getBytes(UTF_8)).database("ab"), "t");
    Trust unrelated = Trust.genesis(successor(real, real + " ").getBytes(UTF_8)).database("ab");
    assertThrows(VerificationException.class, () -> ProofFile.verify(file, unrelated, "t"));
    refused(WeirException.class, "22023", "several", () -> network.builder(url + "/db/ab").database("cd").build());
    passesOverARelay(url);
  }

  private static String successor(String template, String of) {
    return template.replaceFirst("\"app_state\": *\\{",
        "$0\"predecessor\": {\"genesis\": \"" + Base64.getEncoder().encodeToString(of.getBytes(UTF_8)) + "\"},");
  }

  @Test
  void cursorStaysWithItsDatabase() throws Exception {
    String cursor = null;
    for (String statement : List.of("CREATE DATABASE again", "DROP DATABASE again", "CREATE DATABASE again")) {
      network.weir("sql", "--node", network.urls.get(0), "--key", network.keyFile().toString(), "-c", statement);
      if (statement.startsWith("DROP")) {
        continue;
      }
      try (Client again = network.builder().database("again").build()) {
        again.execute("CREATE STREAM s (k int)");
        if (cursor != null) {
          assertThrows(SchemaChangedException.class, again.changes("s").resume(cursor)::open);
        }
        cursor = again.changes("s").snapshot().open().poll().orElseThrow().cursor();
        again.changes("s").resume(cursor).open();
      }
    }
  }

  /** The first node claims to be a member's, with the proof of the real one. */
  private void passesOverARelay(String url) throws Exception {
    Set<String> seen = ConcurrentHashMap.newKeySet();
    HttpServer relay = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    relay.createContext("/", exchange -> {
      seen.add(exchange.getRequestURI().getPath());
      String path = exchange.getRequestURI().toString()
          .replaceFirst("address=.*", "address=" + URI.create(url).getAuthority());
      try (exchange; InputStream answer = URI.create(url + path).toURL().openStream()) {
        exchange.sendResponseHeaders(200, 0);
        answer.transferTo(exchange.getResponseBody());
      }
    });
    relay.start();
    try (Client ab = network.builder("http://127.0.0.1:" + relay.getAddress().getPort(), url).database("ab").build()) {
      ab.execute("INSERT INTO t VALUES (2)");
      assertEquals(2, ab.range("t", KeyRange.all()).rows().size());
    } finally {
      relay.stop(0);
    }
    assertEquals(Set.of("/db/ab/v1/membership", "/v1/way"), seen);
  }
}
