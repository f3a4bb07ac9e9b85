package weir.proof;

import static weir.error.VerificationException.Reason.CHAIN;
import static weir.error.VerificationException.Reason.CLOCK;
import static weir.error.VerificationException.Reason.EXPIRED;
import static weir.error.VerificationException.Reason.FORK;
import static weir.error.VerificationException.Reason.STALE;

import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;
import weir.codec.Bytes;
import weir.codec.In;
import weir.error.NodeException;
import weir.error.RejectedException;
import weir.error.VerificationException;
import weir.error.WeirException;

/** Tracks the verified headers of a network: docs/spec/ranges.md#headers. It is thread-safe. */
public final class LightClient {
  private static final int WITNESSES = 2;
  private static final int MAX_STATES = 64;
  private static final int NO_NEW_HEADER = 504;
  private static final Duration MAX_DRIFT = Duration.ofMinutes(1);
  /** The age of the network's header beyond which it no longer shows who is in a database. */
  private static final Duration MAX_MEMBERSHIP_AGE = Duration.ofMinutes(1);

  private final Nodes nodes;
  private final Root root;
  /** The client of the network if this is that of a private database, or null. */
  private final LightClient network;
  private final Duration maxAge;
  private final Duration trustPeriod;
  private final Clock clock;
  /** The newest verified states, by height. */
  private final ConcurrentSkipListMap<Long, State> states = new ConcurrentSkipListMap<>();
  /** Once two signed headers have conflicted, nothing is trusted any more. */
  private volatile String fork;
  /** That of the first certificate. Others can take the name of a database that is dropped. */
  private String chainId;

  public LightClient(Nodes nodes, Root root, Duration maxAge, Duration trustPeriod, Clock clock) {
    this(nodes, root, null, maxAge, trustPeriod, clock);
  }

  private LightClient(Nodes nodes, Root root, LightClient network, Duration maxAge, Duration trustPeriod, Clock clock) {
    this.network = network;
    this.nodes = nodes;
    this.root = root;
    this.maxAge = maxAge;
    this.trustPeriod = trustPeriod;
    this.clock = clock;
  }

  /**
   * Returns the client of a private database. It never trusts a header because of an earlier one, whose signers may
   * have been replaced. Each has a certificate, which must rest on a header that this client has verified.
   */
  public LightClient ofDatabase(Nodes addressed, String name) {
    Root named = new Root(0, null, null, null, name);
    LightClient database = new LightClient(addressed, named, this, maxAge, trustPeriod, clock);
    addressed.requireMembers(database::verifyMembership);
    return database;
  }

  /**
   * Identifies the blocks of a private database, and is empty for the shared one. Its name can be taken again, and a
   * successor network may have lost its last blocks.
   */
  public String history() {
    return network == null ? "" : Bytes.hex(Bytes.head(Bytes.sha256(Bytes.utf8(network.known().header().chainId()),
        Bytes.utf8(known().header().chainId())), 8));
  }

  /** Verifies a node's proof that its address is that of a member or an observer. */
  private void verifyMembership(byte[] answer, String address) {
    requireSame(In.all(answer, in -> {
      Certificate certificate = Certificate.read(in);
      CHAIN.require(certificate.database().equals(root.database()), "the certificate is another database's");
      Header top = confirm(certificate);
      STALE.require(!top.time().plus(MAX_MEMBERSHIP_AGE).isBefore(clock.instant()), "its newest block is too old");
      return certificate.verifyAddress(address, in.shortText(), in.take(64), top, network.root);
    }));
  }

  /** What a node says about a database. */
  private static final class Status {
    private long height;
  }

  /** Returns the newest state that has been verified, or null. */
  public State known() {
    return value(states.lastEntry());
  }

  private static State value(Map.Entry<Long, State> entry) {
    return entry == null ? null : entry.getValue();
  }

  /** Returns the newest state, once it includes a block. */
  public State newest(long minHeight) {
    Nodes.Backoff backoff = nodes.backoff();
    do {
      State state = poll(minHeight);
      if (state != null) {
        return state;
      }
    } while (!backoff.isOver());
    throw new NodeException("57014", "no node has proven height " + minHeight + " within retryFor",
        "Check that the network makes blocks, or use another node.");
  }

  /** Returns the newest state if it includes a block, or else null. A node waits a few seconds for a new one. */
  public State poll(long minHeight) {
    for (int attempt = 1; ; attempt++) {
      State known = known();
      State state = fetchNewest(known, minHeight);
      boolean behind = known != null && state.height() < known.height();
      boolean old = state != null && state.header().time().plus(maxAge).isBefore(clock.instant());
      if (!behind && !old) {
        return state != null && state.height() >= minHeight ? state : null;
      }
      nodes.next();
      STALE.require(attempt < nodes.count(), behind ? "the node's newest header is below one that was verified"
          : "the newest header is of " + state.header().time() + ", which is more than maxAge ago");
    }
  }

  /** Returns the node's newest state, or the known one if it has none above that. */
  private State fetchNewest(State known, long minHeight) {
    if (network != null) {
      long height = nodes.read("/v1/status?wake=1", null).json(Status.class).height;
      if (height < minHeight) {
        nodes.backoff().pause();
      }
      return at(Math.max(height, 1));
    }
    // A node answers at once if it has a header above the start, and otherwise waits for one.
    Root start = known == null || known.height() < root.height() ? root
        : Root.of(known.height() < minHeight ? known.header() : known.block());
    Nodes.Response response;
    try {
      response = nodes.read(path(0, start), null, NO_NEW_HEADER);
    } catch (RejectedException e) {
      if (start == root) {
        throw e;
      }
      // The nodes have pruned the known header. A chain that skips it must not evade its validators.
      response = nodes.read(path(0, root), null);
      CHAIN.require(Arrays.equals(verify(response.body(), root, 0).header().validators(),
          known.header().nextValidators()), "the validators have changed, and no node has the headers since");
      return accept(response, root, 0);
    }
    if (response.status() == 200) {
      return accept(response, start, 0);
    }
    nodes.leave(response.node());
    nodes.backoff().pause(); // in case the node has not waited
    return known == null && root.genesis() == null ? at(root.height() - 1) : known;
  }

  /** Returns the state after a block, however old it is. */
  public State at(long height) {
    FORK.require(fork == null, fork);
    State below = value(states.floorEntry(height));
    if (below != null && below.height() == height) {
      return below;
    } else if (height + 1 < root.height()) {
      throw new WeirException("22023", "height " + height + " precedes the trusted header " + root.height(),
          "Trust an earlier header, or the genesis file.");
    }
    Root start = below == null || network != null ? root : Root.of(below.header());
    try {
      return accept(nodes.read(path(height + 1, start), null), start, height + 1);
    } catch (RejectedException e) {
      throw State.gone(height, e);
    }
  }

  private static String path(long height, Root start) {
    return "/v1/way?height=" + height + "&trust=" + start.height();
  }

  /** Verifies a chain to the header of a height, or to any above the start if that is 0. */
  private State verify(byte[] way, Root start, long height) {
    return In.all(way, in -> {
      Chain chain = Chain.read(in);
      Header block = Header.read(in);
      Header header = chain.last().header();
      CHAIN.require(height == 0 ? header.height() > start.height() : header.height() == height,
          "the node has sent another header than was requested");
      State known = states.get(header.height() - 1);
      if (known != null && Arrays.equals(known.header().hash(), header.hash())) {
        return known;
      }
      if (network == null) {
        chain.verify(start);
      } else {
        verifyCertified(chain);
      }
      CHAIN.require(block.height() + 1 == header.height() && Arrays.equals(block.hash(), header.lastBlock()),
          "a header does not follow the block that came with it");
      CLOCK.require(!header.time().minus(MAX_DRIFT).isAfter(clock.instant()), "a header is ahead of the clock");
      return new State(nodes, header, block);
    });
  }

  private void verifyCertified(Chain chain) {
    chain.requireDatabase(root);
    chain.certificate().verify(chain.last(), confirm(chain.certificate()), network.root);
    requireSame(chain.last().header().chainId());
  }

  /** Returns the verified header of the network in which a certificate ends. */
  private Header confirm(Certificate certificate) {
    Header claimed = certificate.network().last().header();
    Header top = network.at(claimed.height() - 1).header();
    CHAIN.require(Arrays.equals(top.hash(), claimed.hash()), "a certificate ends in an unknown header");
    return top;
  }

  private synchronized void requireSame(String proven) {
    CHAIN.require(chainId == null || chainId.equals(proven), "the database has been dropped and created again");
    chainId = proven;
  }

  private State accept(Nodes.Response response, Root start, long height) {
    State state = verify(response.body(), start, height);
    State newest = known();
    boolean expired = start.since() != null && start.since().plus(trustPeriod).isBefore(clock.instant());
    if (expired && states.get(state.height()) != state) {
      // The keys of former validators may have leaked, but those of the current ones have not.
      boolean current = newest != null && newest.header().time().plus(trustPeriod).isAfter(clock.instant())
          && Arrays.equals(newest.header().validators(), state.header().validators());
      EXPIRED.require(current || witnesses(response.node(), start, state) >= WITNESSES,
          "the trusted validators are those of " + start.since() + ", which is more than trustPeriod ago");
    }
    return record(state);
  }

  /** Returns the number of other nodes that send the same header. */
  private long witnesses(int sender, Root start, State state) {
    long height = state.header().height();
    return IntStream.range(0, nodes.count()).filter(node -> node != sender).filter(node -> {
      try {
        Nodes.Response response = nodes.send(node, path(height, start), null);
        return response.status() == 200 && agree(verify(response.body(), start, height).header(), state.header());
      } catch (VerificationException e) {
        return false;
      }
    }).count();
  }

  private boolean agree(Header a, Header b) {
    if (a.height() == b.height() && !Arrays.equals(a.hash(), b.hash())) {
      fork = "validators have signed both " + a.name() + " and " + b.name();
    }
    return fork == null;
  }

  private synchronized State record(State state) {
    for (State other : states.subMap(state.height() - 1, true, state.height() + 1, true).values()) {
      agree(other.header(), state.header());
      agree(other.header(), state.block());
      agree(other.block(), state.header());
    }
    FORK.require(fork == null, fork);
    State recorded = states.computeIfAbsent(state.height(), height -> state);
    if (states.size() > MAX_STATES) {
      // A feed that catches up needs the state that it has just added.
      states.remove(states.firstKey() == state.height() ? states.higherKey(state.height()) : states.firstKey());
    }
    return recorded;
  }
}
