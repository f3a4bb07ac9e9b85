import java.io.IOException;
import java.math.BigDecimal;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import weir.Client;
import weir.SigningKey;
import weir.Trust;
import weir.Writer;
import weir.error.WeirException;

/** Sends the rows of testnet/intake with the library. */
public final class Intake {
  private static final List<Function<String, Object>> COLUMNS = List.of(text -> text, Integer::valueOf,
      Integer::valueOf, BigDecimal::new, Double::valueOf, text -> LocalDateTime.parse(text.replace(' ', 'T')),
      text -> text);

  /** Writes the lines of one piece. */
  interface Sender {
    void send(String label, List<String> lines) throws Exception;
  }

  private Intake() {}

  public static void main(String[] arguments) throws IOException {
    Path home = Path.of(arguments[1]);
    try (Client client = Client.builder(arguments[0]).trust(Trust.genesis(home.resolve("config/genesis.json")))
        .signAs("weir", SigningKey.load(home.resolve("keys/weir.json"))).build()) {
      sendAll(arguments[3], (label, lines) -> {
        try (Writer writer = client.writer(arguments[2]).name(label).resume().open()) {
          lines.forEach(line -> writer.write(parse(line)));
        }
      });
    }
  }

  static Object[] parse(String line) {
    String[] fields = line.split(",", -1);
    Object[] values = new Object[fields.length];
    Arrays.setAll(values, i -> fields[i].isEmpty() ? null
        : COLUMNS.get(i).apply(URLDecoder.decode(fields[i], StandardCharsets.UTF_8)));
    return values;
  }

  static void sendAll(String path, Sender sender) throws IOException {
    for (String piece : Files.readString(Path.of(path)).split("\n\n")) {
      String label = piece.substring(0, piece.indexOf(','));
      try {
        sender.send(label, piece.lines().toList());
      } catch (Exception e) {
        if (!isAboutData(e)) {
          throw new IllegalStateException(label, e);
        }
        System.out.println("refused " + label);
      }
    }
    System.out.println("finished");
  }

  private static boolean isAboutData(Throwable e) {
    return e instanceof WeirException weir && weir.sqlState().matches("2[23].*")
        || e != null && isAboutData(e.getCause());
  }
}
