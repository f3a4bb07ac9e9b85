package weir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static weir.NetworkTest.refused;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import weir.error.NodeException;
import weir.error.RejectedException;
import weir.testing.TestNetwork;

/** A network of a version that takes no writes any more, from the home that a release has left. */
@Timeout(600)
class RecordedTest {
  private static final Duration CENTURY = Duration.ofDays(36_500);

  @TempDir
  Path home;

  @Test
  void isReadAndRefusesWrites() throws IOException, InterruptedException {
    assumeTrue(TestNetwork.BINARY != null, "set WEIR_BINARY to the program weir");
    String url = unpack("v3");
    Process node = new ProcessBuilder(TestNetwork.BINARY, "start", "--stop-at-eof", "--home", home.toString())
        .redirectErrorStream(true).redirectOutput(home.resolve("log").toFile()).start();
    try (Client client = connect(url, node)) {
      assertEquals(List.of("m1", "m2", "m3"),
          client.range("meters", KeyRange.all()).rows().stream().map(row -> row.get(0)).toList());
      for (Executable write : List.<Executable>of(() -> client.writer("readings").divertInvalidRows().open(),
          () -> client.encoder("meters"), () -> client.execute("DELETE FROM meters"))) {
        refused(RejectedException.class, "25006", "run weir upgrade", write);
      }
    } finally {
      node.getOutputStream().close();
      node.waitFor();
    }
  }

  /** Copies a recorded home, gives it free ports, and returns the address of its HTTP API. */
  private String unpack(String version) throws IOException {
    TestNetwork.run("tar", "-xf", "../../node/testdata/" + version + "/home.tar.zst", "-C", home.toString());
    Path config = home.resolve("config/weir.toml");
    for (Path file : List.of(config, config.resolveSibling("config.toml"))) {
      Matcher address = Pattern.compile("127\\.0\\.0\\.1:\\d+").matcher(Files.readString(file));
      StringBuilder text = new StringBuilder();
      while (address.find()) {
        address.appendReplacement(text, "127.0.0.1:" + TestNetwork.freePort());
      }
      Files.writeString(file, address.appendTail(text));
    }
    Files.writeString(config,
        Files.readString(config).replace("trust_local = true", "trust_local = true\nreviewed = true"));
    return "http://" + Pattern.compile("(?m)^http = \"(.*)\"").matcher(Files.readString(config)).results()
        .findFirst().orElseThrow().group(1);
  }

  /** Waits until the node is ready. */
  private Client connect(String url, Process node) throws IOException, InterruptedException {
    Client.Builder builder = Client.builder(url).trust(Trust.genesis(home.resolve("config/genesis.json")))
        .trustPeriod(CENTURY).maxAge(CENTURY).signAs("weir", SigningKey.load(home.resolve("keys/weir.json")));
    for (; ; Thread.sleep(50)) {
      try {
        return builder.build();
      } catch (NodeException e) {
        assertTrue(node.isAlive(), Files.readString(home.resolve("log")));
      }
    }
  }
}
