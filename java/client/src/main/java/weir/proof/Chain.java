package weir.proof;

import static weir.error.VerificationException.Reason.CHAIN;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import weir.codec.Bytes;
import weir.codec.In;

/**
 * A chain of trust: docs/spec/evidence.md#verification, rule 1, and #long-links.
 *
 * @param anchor the header at which it starts, or null for the genesis file
 * @param links the headers that change the validators
 * @param last the final header
 * @param certificate what replaces the anchor and the links for a private database, or null
 */
public record Chain(Link anchor, List<Link> links, SignedHeader last, Certificate certificate) {
  private static final int MAX_LINKS = 10_000;
  private static final int CERTIFIED = 2;

  /**
   * A header with the validators that follow it.
   *
   * @param signed the header, which has no votes in an anchor
   * @param next the validators
   */
  public record Link(SignedHeader signed, Validators next) {
    public boolean isLong() {
      return Arrays.equals(signed.header().validators(), signed.header().nextValidators());
    }
  }

  /** What the headers so far require of the next one. */
  private record Position(String chainId, Validators set, long minHeight, Instant time) {
    static Position after(Link link) {
      Header header = link.signed.header();
      CHAIN.require(Arrays.equals(link.next.hash(), header.nextValidators()), "a header names other validators");
      return new Position(header.chainId(), link.next, header.height() + 1, header.time());
    }

    void verify(SignedHeader signed, Validators signers) {
      Header header = signed.header();
      CHAIN.require(header.chainId().equals(chainId), "a header is from the network " + header.chainId()
          + ", not " + chainId);
      CHAIN.require(header.height() >= minHeight && header.time().isAfter(time), "the headers are out of order");
      signed.verify(signers, set);
    }
  }

  public static Chain read(In in) {
    if (in.peek() != CERTIFIED) {
      return readNetwork(in);
    }
    in.u8();
    Certificate certificate = Certificate.read(in);
    return new Chain(null, List.of(), SignedHeader.read(in), certificate);
  }

  static Chain readNetwork(In in) {
    Link anchor = in.bool() ? new Link(new SignedHeader(Header.read(in), false, List.of()), Validators.read(in)) : null;
    return new Chain(anchor, in.list(0, MAX_LINKS, () -> new Link(SignedHeader.read(in), Validators.read(in))),
        SignedHeader.read(in), null);
  }

  /** Any member can create a database that imitates another, so the reader must have named it. */
  void requireDatabase(Root root) {
    String sent = certificate == null ? null : certificate.database();
    CHAIN.require(Objects.equals(sent, root.database()),
        "the proof is from " + describe(sent) + ", not " + describe(root.database()));
  }

  private static String describe(String database) {
    return database == null ? "the shared database" : "the private database " + Nodes.printable(database);
  }

  /** Verifies the chain from a trust root, and returns its final header. */
  public Header verify(Root root) {
    requireDatabase(root);
    if (certificate != null) {
      certificate.verify(last, certificate.network().verify(root.in(null)), root);
      return last.header();
    } else if (root.is(last.header())) {
      return last.header();
    }
    int next = links.size(); // the first link after the trusted header
    while (next > 0 && !root.is(links.get(next - 1).signed.header())) {
      next--;
    }
    Position at;
    if (root.genesis() != null) {
      CHAIN.require(anchor == null, "the headers do not start at the genesis file");
      Root.Genesis genesis = root.genesis();
      at = new Position(genesis.chainId(), genesis.validators(), genesis.initialHeight(), Instant.MIN);
    } else {
      Link start = next > 0 ? links.get(next - 1) : anchor;
      CHAIN.require(start != null && root.is(start.signed.header()), "the headers do not include the trusted one");
      at = Position.after(start);
    }
    for (Link link : links.subList(next, links.size())) {
      CHAIN.require(!Arrays.equals(link.next.hash(), at.set.hash()), "a link changes no validators");
      at.verify(link.signed, link.isLong() ? link.next : at.set);
      at = Position.after(link);
    }
    at.verify(last, at.set);
    return last.header();
  }

  /** Reads the old header of a renewed file, and verifies it by this chain: docs/spec/evidence.md#old-headers. */
  public Header verifyOld(In in, Root root) {
    requireDatabase(root);
    CHAIN.require(certificate == null, "the proof of a private database cannot be renewed");
    Header old = Header.read(in);
    byte[] units = in.blob();
    byte[] tree = in.blob();
    List<byte[]> path = in.repeat(in.u8(), () -> in.take(32));
    if (!root.is(old)) {
      byte[] chainRoot = Trees.verifyUnits(units, verify(root).appHash()).apply(Range.unit(Range.CHAIN));
      Trees.verifyHeaderPath(Trees.verifyKey(tree, chainRoot, Bytes.of(0x10, 0x0b)), old.height(), old.hash(), path);
    }
    return old;
  }
}
