package weir.testing;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Stands before a node, and lies or fails on request. */
public final class Proxy implements AutoCloseable {
  public record Reply(int status, byte[] body) {}

  /** Returns the reply to a request, or null to drop the connection. */
  public interface Behaviour {
    Reply reply(String path, Callable<Reply> honest) throws Exception;
  }

  public static final Behaviour HONEST = (path, honest) -> honest.call();

  public volatile Behaviour behaviour = HONEST;
  private final HttpServer server;
  private final HttpClient http = HttpClient.newHttpClient();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  public Proxy(String node) throws IOException {
    System.setProperty("sun.net.httpserver.nodelay", "true");
    server = TestNetwork.localServer();
    server.setExecutor(threads);
    server.createContext("/", exchange -> serve(node, exchange));
    server.start();
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private void serve(String node, HttpExchange exchange) throws IOException {
    HttpRequest request = HttpRequest.newBuilder(URI.create(node + exchange.getRequestURI()))
        .version(HttpClient.Version.HTTP_1_1).header("Content-Type", "application/octet-stream")
        .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(
            exchange.getRequestBody().readAllBytes())).build();
    try (exchange) {
      Reply reply = behaviour.reply(exchange.getRequestURI().getPath(), () -> {
        HttpResponse<byte[]> response = http.send(request, HttpResponse.BodyHandlers.ofByteArray());
        return new Reply(response.statusCode(), response.body());
      });
      if (reply != null) {
        exchange.sendResponseHeaders(reply.status, reply.body.length == 0 ? -1 : reply.body.length);
        exchange.getResponseBody().write(reply.body);
      }
    } catch (Exception e) {
      throw new IOException(e);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
