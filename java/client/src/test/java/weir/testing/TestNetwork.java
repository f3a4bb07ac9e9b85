package weir.testing;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import weir.Client;
import weir.SigningKey;
import weir.Trust;

/** A network of processes of the program in WEIR_BINARY. It needs no JUnit, so that other programs can use it. */
public final class TestNetwork implements AutoCloseable {
  public static final String BINARY = System.getenv("WEIR_BINARY");

  public final Path dir;
  public final List<String> urls;

  public TestNetwork(int nodes, String... options) {
    try {
      dir = Files.createTempDirectory("weir-java");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    urls = Pattern.compile("\"http\": (\\d+)").matcher(start(nodes, options)).results()
        .map(port -> "http://127.0.0.1:" + port.group(1)).toList();
  }

  /**
   * Tries random ports in a range that only the Java tests use. Larger networks have a part of their own, since the
   * ports of a validator that a test has killed look free.
   */
  private String start(int nodes, String... options) {
    for (int attempt = 1; ; attempt++) {
      int port = nodes == 1 ? 10_000 + 10 * new Random().nextInt(200) : 12_000 + 50 * new Random().nextInt(18);
      List<String> up = new ArrayList<>(List.of("up", "-n", "" + nodes, "--output", "json", "--base-port", "" + port));
      up.addAll(List.of(options));
      try {
        return testnet(up.toArray(String[]::new));
      } catch (IllegalStateException e) {
        if (attempt == 10 || !e.getMessage().contains("choose other ports")) {
          throw e;
        }
      }
    }
  }

  public static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  public static HttpServer localServer() throws IOException {
    return HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  }

  public static String run(String... command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes());
      if (process.waitFor() != 0) {
        throw new IllegalStateException(List.of(command) + ": " + output);
      }
      return output;
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  public String testnet(String... arguments) {
    return run(Stream.concat(Stream.of(BINARY, "testnet", "--dir", dir.toString()), Stream.of(arguments))
        .toArray(String[]::new));
  }

  /** Runs a command of weir in the home of the first node. */
  public String weir(String... arguments) {
    return run(Stream.concat(Stream.of(BINARY, "--home", dir.resolve("node0").toString()), Stream.of(arguments))
        .toArray(String[]::new));
  }

  public Path genesis() {
    return dir.resolve("node0/config/genesis.json");
  }

  public Path keyFile() {
    return dir.resolve("keys/weir.json");
  }

  public Client.Builder builder(String... addresses) {
    return Client.builder(addresses.length > 0 ? addresses : urls.toArray(String[]::new))
        .trust(Trust.genesis(genesis())).signAs("weir", SigningKey.load(keyFile()));
  }

  @Override
  public void close() throws IOException {
    testnet("down");
    try (Stream<Path> files = Files.walk(dir)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    }
  }
}
