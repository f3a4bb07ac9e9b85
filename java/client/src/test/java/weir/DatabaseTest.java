package weir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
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
    refused(WeirException.class, "22023", "several", () -> network.builder(url + "/db/ab").database("cd").build());
  }
}
