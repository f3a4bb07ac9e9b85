import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import weir.Client;
import weir.Trust;

/**
 * Runs the queries of weir bench wide through the Java library.
 *
 * <pre>weir bench wide --driver "java -cp weir-client.jar testnet/wide/drivers/Wide.java"</pre>
 */
public final class Wide {
  private Wide() {}

  public static void main(String[] args) {
    var queries = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    Trust trust = Trust.genesis(Path.of(System.getenv("WEIR_GENESIS")));
    try (Client client = Client.builder(args[0]).trust(trust).role("weir").build()) {
      queries.lines().forEach(q -> System.out.println(client.queryUnverified(q).rows().size()));
    }
  }
}
