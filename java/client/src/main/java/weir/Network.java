package weir;

import static weir.error.VerificationException.Reason.CHAIN;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import weir.codec.Envelope;
import weir.proof.Catalog;
import weir.proof.Chain;
import weir.proof.Header;
import weir.proof.LightClient;
import weir.proof.Nodes;
import weir.proof.Range;
import weir.proof.Root;
import weir.proof.State;

/** What the parts of a client share. */
final class Network {
  private static final int MAX_SUBJECTS = 256;

  private final Nodes nodes;
  private final LightClient headers;
  private final Root root;
  private final Rules.Demand demand;
  private final List<String> searchPath;
  private final Envelope.Domain domain;
  private final boolean allowStale;
  /** The height of this client's last proven write. */
  private final AtomicLong written = new AtomicLong();
  /** The small ranges that each recent read needed, so that the next fetches them in one request. */
  private final Map<Object, List<Range>> likely = new ConcurrentHashMap<>();

  Network(Nodes nodes, LightClient headers, Root root, Rules.Demand demand, List<String> searchPath, String role,
      boolean allowStale) {
    this.allowStale = allowStale;
    this.nodes = nodes;
    this.headers = headers;
    this.root = root;
    this.demand = demand;
    State state = newest();
    domain = new Envelope.Domain(state.header().chainId(), read(state, "", Catalog::genesisHash));
    this.searchPath = searchPath != null ? searchPath
        : role == null ? List.of("public") : read(state, "", catalog -> catalog.searchPathOf(role));
  }

  Nodes nodes() {
    return nodes;
  }

  LightClient headers() {
    return headers;
  }

  boolean allowsStale() {
    return allowStale;
  }

  Rules.Demand demand() {
    return demand;
  }

  List<String> searchPath() {
    return searchPath;
  }

  Envelope.Domain domain() {
    return domain;
  }

  State newest() {
    return headers.newest(written.get());
  }

  /** Returns the final header of a chain, after checking that it is among the verified ones. */
  Header confirm(Chain chain) {
    Header header = headers.at(chain.last().header().height() - 1).header();
    CHAIN.require(Arrays.equals(header.hash(), chain.last().header().hash()), "a proof ends in an unknown header");
    return header;
  }

  void noteWrite(long height) {
    written.accumulateAndGet(height, Math::max);
  }

  Catalog.Relation find(Catalog catalog, String name) {
    return catalog.find(name, searchPath);
  }

  /** Reads small ranges of a state. Reads with equal subjects are expected to need the same ranges. */
  <T> T read(State state, Object subject, Function<Catalog, T> use) {
    state.prefetch(likely.getOrDefault(subject, List.of()));
    Set<Range> used = new LinkedHashSet<>();
    Catalog catalog = new Catalog(range -> {
      used.add(range);
      return state.cached(range);
    });
    catalog.requireNetwork(root);
    if (likely.size() >= MAX_SUBJECTS) {
      likely.clear();
    }
    // A range that is no longer served, such as that of a dropped relation, must not fail the next read too.
    likely.remove(subject);
    T result = use.apply(catalog);
    likely.put(subject, new ArrayList<>(used));
    return result;
  }
}
