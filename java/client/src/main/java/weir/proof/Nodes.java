package weir.proof;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import weir.codec.Bytes;
import weir.codec.Out;
import weir.error.AuthorizationException;
import weir.error.NodeException;
import weir.error.RejectedException;
import weir.error.VerificationException;
import weir.error.WeirException;

/** HTTP requests to nodes, bounded in time and size. A request goes to one node, and to the next if that fails. */
public final class Nodes {
  /** The largest response. The proofs of a node have about a quarter of this. */
  public static final int MAX_RESPONSE_BYTES = 16 << 20;

  private static final Gson GSON = new Gson();
  private static final int MAX_MESSAGE = 1000;
  /** How long a node is used before it must prove its membership again. */
  private static final Duration MEMBERSHIP_TERM = Duration.ofMinutes(1);

  private final HttpClient http;
  private final List<URI> urls;
  private final Supplier<String> token;
  private final Duration timeout;
  private final Duration retryFor;
  /** When each node has last proven its membership, by System.nanoTime. */
  private final Map<Integer, Long> admitted = new ConcurrentHashMap<>();
  /** Verifies the proof of membership of an address, or is null for the shared database. */
  private volatile BiConsumer<byte[], String> members;
  private volatile int current;

  /** The supplier of the token returns null if there is none. */
  public Nodes(HttpClient http, List<URI> urls, Supplier<String> token, Duration timeout, Duration retryFor) {
    this.http = http;
    this.urls = urls;
    this.token = token;
    this.timeout = timeout;
    this.retryFor = retryFor;
  }

  /** The members of an error or a receipt. None of them is proven. */
  private static final class Report {
    private int code;
    private String sqlstate;
    private String message;
    private String detail;
    private String hint;
  }

  /**
   * The response of a node.
   *
   * @param node its index
   * @param status the HTTP status, or 0 if there was no response
   * @param body the body
   * @param failure why there was no response
   */
  public record Response(int node, int status, byte[] body, IOException failure) {
    private static final int POOL_FULL = 40;
    private static final int WAITING_FULL = 41;

    public <T> T json(Class<T> type) {
      try {
        T value = GSON.fromJson(new String(body, UTF_8), type);
        VerificationException.Reason.MALFORMED.require(value != null, "a response is empty");
        return value;
      } catch (JsonParseException | NumberFormatException e) {
        throw new VerificationException(VerificationException.Reason.MALFORMED, "a response is invalid").because(e);
      }
    }

    private Report report() {
      try {
        return json(Report.class);
      } catch (VerificationException e) {
        return new Report(); // the error page of a proxy is reported by its status
      }
    }

    /** Returns the result code of a rejected transaction, or 0. */
    public int code() {
      return report().code;
    }

    /** Reports whether a transaction may have been applied although the node has not said so. */
    public boolean isInDoubt() {
      return status == 0 || status >= 500 || status == 410;
    }

    public boolean isTransient() {
      return status == 0 || status >= 500 || status == 429
          || status == 422 && (code() == POOL_FULL || code() == WAITING_FULL);
    }

    public WeirException error() {
      if (status == 0) {
        return new NodeException("08006", "no node has answered: " + failure,
            "Check the addresses, and that the nodes are running.").because(failure);
      }
      Report r = report();
      return error(r.code, r.sqlstate != null && r.sqlstate.matches("[0-9A-Z]{5}") ? r.sqlstate : "08P01");
    }

    /** Returns an error with the node's texts, but with a result code and an SQLSTATE that may be proven. */
    public WeirException error(int code, String sqlState) {
      Report r = report();
      String problem = r.message == null ? "the node has responded with HTTP status " + status
          : printable(r.message) + (r.detail == null ? "" : ": " + printable(r.detail));
      String hint = r.hint == null ? "" : printable(r.hint);
      if (sqlState.startsWith("28") || sqlState.equals("42501") || status == 401 || status == 403) {
        return new AuthorizationException(sqlState, problem, !hint.isEmpty() ? hint
            : "Check the role, the key and the token. weir_keys lists the keys of roles, and GRANT gives privileges.");
      }
      return isTransient() ? new NodeException(sqlState, problem, hint.isEmpty() ? "Try again later." : hint)
          : new RejectedException(code, sqlState, problem, hint);
    }
  }

  /** Control characters in a node's text could take over a terminal. */
  public static String printable(String text) {
    return text.substring(0, Math.min(text.length(), MAX_MESSAGE)).replaceAll("\\p{C}", "?");
  }

  public int count() {
    return urls.size();
  }

  /** Restricts requests to the nodes whose proof of membership a check accepts. */
  void requireMembers(BiConsumer<byte[], String> check) {
    members = check;
  }

  /** Sends a request once to the current node. It passes over nodes that are not proven to be members'. */
  public Response send(String path, byte[] body) {
    Response reason = null;
    for (int i = 0, first = current; i < urls.size(); i++) {
      int node = (first + i) % urls.size();
      Response refusal = admit(node);
      if (refusal == null) {
        return exchange(node, path, body, token.get());
      }
      reason = reason != null && reason.isTransient() ? reason : refusal;
      leave(node);
    }
    return reason;
  }

  Response send(int node, String path, byte[] body) {
    Response refusal = admit(node);
    return refusal != null ? refusal : exchange(node, path, body, token.get());
  }

  /** Returns null if a node may see requests, and otherwise why not. */
  private Response admit(int node) {
    long now = System.nanoTime();
    if (members == null || admitted.containsKey(node) && now - admitted.get(node) < MEMBERSHIP_TERM.toNanos()) {
      return null;
    }
    URI url = urls.get(node);
    int port = url.getPort() >= 0 ? url.getPort() : url.getScheme().equals("https") ? 443 : 80;
    String address = url.getHost().toLowerCase(Locale.ROOT) + ":" + port
        + url.getRawPath().replaceFirst("/db/[^/]+$", "");
    Response answer = exchange(node, "/v1/membership?address=" + URLEncoder.encode(address, UTF_8), null, null);
    if (answer.status != 200) {
      return answer;
    }
    try {
      members.accept(answer.body, address);
    } catch (WeirException e) {
      // A later attempt may succeed, as when the node has caught up.
      String message = url + " has not proven that it is a member's node: " + e.getMessage();
      return new Response(node, 503, Bytes.utf8(GSON.toJson(Map.of("sqlstate", "08004", "message", message))), null);
    }
    admitted.put(node, now);
    return null;
  }

  /** Sends a GET, or a POST if there is a body. */
  private Response exchange(int node, String path, byte[] body, String bearer) {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(urls.get(node) + path)).timeout(timeout);
    if (bearer != null) {
      request.header("Authorization", "Bearer " + bearer);
    }
    if (body != null) {
      boolean isJson = path.startsWith("/v1/query") || path.startsWith("/v1/prove");
      request.POST(HttpRequest.BodyPublishers.ofByteArray(body))
          .header("Content-Type", isJson ? "application/json" : "application/octet-stream");
    }
    try {
      HttpResponse<byte[]> response = http.send(request.build(), info -> new BoundedBody(timeout));
      return new Response(node, response.statusCode(), response.body(), null);
    } catch (IOException e) {
      return new Response(node, 0, new byte[0], e);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  /** Makes the node after the given one current. */
  public void leave(int node) {
    current = (node + 1) % urls.size();
  }

  void next() {
    leave(current);
  }

  /** Sends a request that may be repeated, and returns a response with status 200, or with the other one given. */
  public Response read(String path, byte[] body, int alsoAccepted) {
    Backoff backoff = backoff();
    for (int refusals = 0; ; ) {
      Response response = send(path, body);
      if (response.status == 200 || response.status == alsoAccepted) {
        return response;
      }
      leave(response.node);
      // Another node may have a height that this one has not reached, or has pruned.
      if (response.isTransient() ? !backoff.pause() : ++refusals >= urls.size()) {
        throw response.error();
      }
    }
  }

  public Response read(String path, byte[] body) {
    return read(path, body, 200);
  }

  public Backoff backoff() {
    return new Backoff(System.nanoTime() + retryFor.toNanos());
  }

  /** Exponential backoff with jitter, up to a deadline. */
  public static final class Backoff {
    private final long deadline;
    private long millis = 10;

    private Backoff(long deadline) {
      this.deadline = deadline;
    }

    public boolean isOver() {
      return System.nanoTime() - deadline > 0;
    }

    /** Sleeps, unless the deadline has passed. */
    public boolean pause() {
      if (isOver()) {
        return false;
      }
      try {
        Thread.sleep(ThreadLocalRandom.current().nextLong(millis / 2, millis));
      } catch (InterruptedException e) {
        throw interrupted(e);
      }
      millis = Math.min(2 * millis, 1000);
      return true;
    }
  }

  public static WeirException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new WeirException("57014", "the thread was interrupted", "").because(e);
  }

  /** Collects a body. The timeout of a request covers only its headers. */
  private static final class BoundedBody implements HttpResponse.BodySubscriber<byte[]> {
    private final CompletableFuture<byte[]> body = new CompletableFuture<>();
    private final Out bytes = new Out();
    private final Duration timeout;
    private long size;

    BoundedBody(Duration timeout) {
      this.timeout = timeout;
    }

    @Override
    public CompletionStage<byte[]> getBody() {
      return body;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      body.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).exceptionally(failure -> {
        subscription.cancel();
        return null;
      });
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
      for (ByteBuffer buffer : buffers) {
        size += buffer.remaining();
        if (size > MAX_RESPONSE_BYTES) {
          onError(new IOException("the response exceeds the limit of " + MAX_RESPONSE_BYTES + " bytes"));
          return;
        }
        byte[] part = new byte[buffer.remaining()];
        buffer.get(part);
        bytes.raw(part);
      }
    }

    @Override
    public void onError(Throwable failure) {
      body.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
      body.complete(bytes.finish());
    }
  }
}
