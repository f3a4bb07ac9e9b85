import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import weir.Client;
import weir.SigningKey;
import weir.Trust;
import weir.Writer;

/** Prints the rows that it writes in a second, and the median microseconds of a verified row. */
public final class Speed {
  private Speed() {}

  public static void main(String[] arguments) {
    int rows = Integer.parseInt(arguments[3]);
    try (Client client = Client.builder(arguments[0]).trust(Trust.genesis(Path.of(arguments[1])))
        .signAs("weir", SigningKey.load(Path.of(arguments[2]))).build()) {
      write(client, rows / 2); // warms up the compiler
      long start = System.nanoTime();
      write(client, rows);
      double rate = rows * 1e9 / (System.nanoTime() - start);
      long[] times = new long[6000];
      for (int i = 0; i < times.length; i++) {
        start = System.nanoTime();
        client.get("tariffs", 1 + i * 13 % 100_000).row().orElseThrow();
        times[i] = System.nanoTime() - start;
      }
      Arrays.sort(times, times.length / 2, times.length);
      System.out.println(Math.round(rate) + " " + times[times.length * 3 / 4] / 1000);
    }
  }

  private static void write(Client client, int rows) {
    String[] sites = {"north", "south", "east"};
    try (Writer writer = client.writer("readings").open()) {
      for (long i = 0; i < rows; i++) {
        writer.write(i * 7919 % 100_003, Instant.ofEpochMilli(i), BigDecimal.valueOf(i * i % 99_991, 3),
            sites[(int) (i % 3)]);
      }
    }
  }
}
