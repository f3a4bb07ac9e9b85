package weir;

import java.net.URI;
import java.net.http.HttpClient;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import weir.error.UnsupportedException;
import weir.error.WeirException;
import weir.proof.LightClient;
import weir.proof.Nodes;
import weir.proof.Root;

/**
 * A connection to a network. It trusts no node: every read follows from the trust root, and every write is proven
 * before it is reported. It is thread-safe, and its reads include its earlier writes.
 *
 * <p>A relation is named as in SQL: with an optional schema, and in double quotes to keep capital letters.
 *
 * <pre>{@code
 * try (Client client = Client.builder("http://localhost:9348")
 *     .trust(Trust.genesis(Path.of("genesis.json")))
 *     .signAs("alice", SigningKey.load(Path.of("alice.json")))
 *     .build()) {
 *   try (Writer writer = client.writer("readings").open()) {
 *     writer.write(7, Instant.now().truncatedTo(MICROS), new BigDecimal("1.250"));
 *   }
 *   Optional<Row> total = client.get("totals", 7).row();
 * }
 * }</pre>
 */
public final class Client implements AutoCloseable {
  private final Network network;
  private final Nodes lightNode;
  private final Signer signer;

  private Client(Builder b) {
    HttpClient http = b.http != null ? b.http : HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(b.timeout).executor(Runnable::run).build();
    String database = Addresses.databaseOf(b.urls, b.database, b.trust.root().database());
    Root root = b.trust.root().in(database);
    Nodes nodes = new Nodes(http, Addresses.in(database, b.urls), b.token, b.timeout, b.retryFor);
    lightNode = b.lightNode == null ? null
        : new Nodes(http, Addresses.in(database, List.of(b.lightNode)), () -> b.lightPassword, b.timeout, b.retryFor);
    Duration maxAge = b.maxAge != null ? b.maxAge : b.allowStale ? b.trustPeriod : Duration.ofMinutes(1);
    // Headers need no token, and come from nodes that need not be members'.
    Nodes shared = database == null ? nodes
        : new Nodes(http, Addresses.in(null, b.urls), () -> null, b.timeout, b.retryFor);
    LightClient headers = new LightClient(shared, root.in(null), maxAge, b.trustPeriod, b.clock);
    network = new Network(nodes, database == null ? headers : headers.ofDatabase(nodes, database), root,
        b.demand, b.searchPath, b.role, b.allowStale);
    signer = b.key == null ? null : new Signer(network, b.key, b.role);
  }

  /** Starts to configure a client for the HTTP addresses of one or more nodes, among which it fails over. */
  public static Builder builder(String... urls) {
    return new Builder(urls);
  }

  /** Returns the newest height whose state is verified. */
  public long height() {
    return network.newest().height();
  }

  /** Returns the verified names of all tables, streams and materialized views, without the system tables. */
  public List<Relation> relations() {
    return network.read(network.newest(), "", Relation::all);
  }

  /** Returns the verified definition of a relation. */
  public Relation describe(String relation) {
    return network.read(network.newest(), relation, c -> Relation.of(c, network.find(c, relation).definition()));
  }

  /** Returns the definitions behind a relation, with their verified approvals. */
  public Rules rules(String relation) {
    return network.read(network.newest(), List.of("rules", relation),
        catalog -> RulesReader.read(catalog, network.find(catalog, relation).definition().id()));
  }

  /** Returns the row with a key, or proves that there is none. The key of a stream is the offset. */
  public Answer get(String relation, Object... key) {
    return Source.newest(network, relation).read(KeyRange.prefix(key), true);
  }

  /** Returns all rows in a range of keys, in key order, and proves that there are no others. */
  public Answer range(String relation, KeyRange range) {
    return Source.newest(network, relation).read(range, false);
  }

  /** Is like {@link #range(String, KeyRange)} for the state after a block, if a node still has that. */
  public Answer range(String relation, KeyRange range, long height) {
    return Source.open(network, network.headers().at(height), relation).read(range, false);
  }

  /** Starts to configure a verified changefeed. */
  public Changefeed.Builder changes(String relation) {
    return new Changefeed.Builder(network, relation);
  }

  /**
   * Runs a query on the light node, which verifies it. Parameters are $1, $2 and so on.
   *
   * @throws UnsupportedException without {@link Builder#lightNode}
   */
  public Result query(String sql, Object... parameters) {
    if (lightNode == null) {
      throw new UnsupportedException("this library cannot verify SQL",
          "Run weir light, and pass its address to lightNode. Or use get, range or changes, or queryUnverified.");
    } else if (!network.demand().isEmpty()) {
      throw new UnsupportedException("this library cannot check the rules behind SQL",
          "Query through a client without them, and give them to weir light.");
    }
    return Result.query(lightNode, network, sql, parameters);
  }

  /**
   * Has the validators execute a query for the role of the token, and returns their verified answer, whose file can be
   * handed on. It takes a transaction, and protocol version 5. Check the answer's role, which the node could choose.
   */
  public AttestedAnswer prove(String sql) {
    return prove(new AttestedAnswer.Question(sql, network.searchPath(), null, null));
  }

  /** Is like {@link #prove(String)}, and refuses an answer for another role or customer than the question names. */
  public AttestedAnswer prove(AttestedAnswer.Question question) {
    return AttestedAnswer.fetch(network, question);
  }

  /** Runs a query on a node, and believes its answer. */
  public Result queryUnverified(String sql, Object... parameters) {
    return Result.query(network.nodes(), network, sql, parameters);
  }

  /** Starts to configure a writer of signed rows for a stream or a table. */
  public Writer.Builder writer(String relation) {
    return new Writer.Builder(signer(), relation);
  }

  /** Returns an encoder of batches for {@link Writer#send}. Without columns, rows have all of them. */
  public Encoder encoder(String relation, String... columns) {
    return Encoder.open(network, network.newest(), relation, List.of(columns));
  }

  /** Returns the verified positions that this role's writers with a prefix in their names have stored. */
  public List<Position> positions(String relation, String writerPrefix) {
    return Position.read(network, network.newest(), signer().role(), relation, writerPrefix);
  }

  /** Signs and submits a call of a procedure, and returns its proven outcome. */
  public Outcome call(String procedure, Object... arguments) {
    return submit(prepareCall(procedure, arguments));
  }

  /** Is like {@link #call} for a definition, or a statement that changes tables. */
  public Outcome execute(String sql) {
    return submit(Calls.prepare(signer(), sql));
  }

  /** Signs a call for {@link #submit}. To survive a crash, store the result before you submit it. */
  public byte[] prepareCall(String procedure, Object... arguments) {
    return Calls.prepare(signer(), Calls.text(procedure, arguments));
  }

  /** Submits a prepared call. However often that is repeated, it is applied once, and has the same outcome. */
  public Outcome submit(byte[] request) {
    return Calls.submit(signer(), request);
  }

  private Signer signer() {
    if (signer == null) {
      throw SigningKey.invalid("the client has no key", "Call signAs on its builder.");
    }
    return signer;
  }

  /** Stops the writes that are still in flight. Close writers first. */
  @Override
  public void close() {
    if (signer != null) {
      signer.close();
    }
  }

  /** The configuration of a client. Only the trust root is required. */
  public static final class Builder {
    private final List<URI> urls;
    private Trust trust;
    private String database;
    private String role;
    private SigningKey key;
    private Supplier<String> token = () -> null;
    private List<String> searchPath;
    private Rules.Demand demand = Rules.Demand.NONE;
    private URI lightNode;
    private String lightPassword;
    private HttpClient http;
    private Duration timeout = Duration.ofSeconds(30);
    private Duration retryFor = Duration.ofMinutes(2);
    private Duration maxAge;
    private boolean allowStale;
    private Duration trustPeriod = Duration.ofDays(14);
    private Clock clock = Clock.systemUTC();

    private Builder(String... urls) {
      this.urls = Arrays.stream(urls.length == 0 ? new String[] {""} : urls).map(Builder::url).distinct().toList();
    }

    private static URI url(String text) {
      if (!text.strip().matches("https?://[\\w.:\\[\\]-]+(/[\\w./-]*)?")) {
        throw new WeirException("22023", "\"" + text + "\" is not the address of a node",
            "Write it like http://localhost:9348.");
      }
      return URI.create(text.strip().replaceAll("/+$", ""));
    }

    /** Sets the trust root. */
    public Builder trust(Trust root) {
      trust = root;
      return this;
    }

    /** Sets the name of a private database. The default is the shared one. */
    public Builder database(String name) {
      database = Objects.requireNonNull(name);
      return this;
    }

    /** Sets the role for which writes are signed, and one of its keys. */
    public Builder signAs(String name, SigningKey signingKey) {
      role = Objects.requireNonNull(name);
      key = Objects.requireNonNull(signingKey);
      return this;
    }

    /** Sets a role without a key, only for its search path. */
    public Builder role(String name) {
      role = name;
      return this;
    }

    /** Sets the source of the bearer token, for nodes with access control. It is asked for each request. */
    public Builder token(Supplier<String> supplier) {
      token = supplier;
      return this;
    }

    /** Sets the schemas in which names are looked up. The default is that of the role's organisation, and public. */
    public Builder searchPath(String... schemas) {
      searchPath = List.of(schemas);
      return this;
    }

    /** Makes every verified read fail unless the definitions behind it meet a demand. */
    public Builder require(Rules.Demand rules) {
      demand = rules;
      return this;
    }

    /** Sets the address of your own light node, for {@link Client#query}. */
    public Builder lightNode(String url) {
      lightNode = url(url);
      return this;
    }

    /** Is like {@link #lightNode(String)} for a light node that has a token or a key, and so a password. */
    public Builder lightNode(String url, String password) {
      lightPassword = password.strip();
      return lightNode(url);
    }

    /** Sets the HTTP client, for a proxy, a private authority or a client certificate. */
    public Builder httpClient(HttpClient client) {
      http = client;
      return this;
    }

    /** Limits each request. The default is 30 seconds. */
    public Builder timeout(Duration limit) {
      timeout = limit;
      return this;
    }

    /** Limits the time for which a failed request is repeated. The default is 2 minutes. */
    public Builder retryFor(Duration limit) {
      retryFor = limit;
      return this;
    }

    /** Accepts the rows of a node that lags or has halted, and of links that are behind. */
    public Builder allowStale() {
      allowStale = true;
      return this;
    }

    /** Limits the age of the newest header. The default is 1 minute. */
    public Builder maxAge(Duration limit) {
      maxAge = limit;
      return this;
    }

    /** Limits for how long validators remain trusted, unless three nodes agree. The default is 14 days. */
    public Builder trustPeriod(Duration limit) {
      trustPeriod = limit;
      return this;
    }

    /** Sets the clock by which the age of headers is measured. */
    public Builder clock(Clock time) {
      clock = time;
      return this;
    }

    /** Connects, and verifies that the nodes belong to the trusted network. */
    public Client build() {
      if (trust == null) {
        throw new WeirException("22023", "the client has no trust root", "Call trust on its builder.");
      }
      if (lightNode != null) {
        Addresses.databaseOf(List.of(lightNode),
            Objects.requireNonNullElse(Addresses.databaseOf(urls, database, trust.root().database()), "weir"));
      }
      return new Client(this);
    }
  }
}
