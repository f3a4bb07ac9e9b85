package weir.proof;

import static weir.error.VerificationException.Reason.CHAIN;
import static weir.error.VerificationException.Reason.PROOF;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import weir.codec.Bytes;
import weir.codec.In;
import weir.codec.Out;

/**
 * Proves from the state of a network who signs for a private database: docs/spec/databases.md.
 *
 * @param network the chain to a header of the network
 * @param record the encoding of an epoch
 * @param units the proof of the unit with the record
 * @param key the proof of the record in that unit
 */
public record Certificate(Chain network, byte[] record, byte[] units, byte[] key) {
  private static final int MAX_MEMBERS = 128;
  private static final int EPOCH_KEY = 0x40;
  /** How many microseconds the time of a database may be ahead of the network's. */
  private static final long MAX_SKEW = 1_000_000;

  private record Member(String org, byte[] key, boolean observer) {}

  /** A database while its members and their keys stay the same. The times are in microseconds. */
  private record Epoch(int id, int number, String name, byte[] hash, long height, long since, long until,
      List<Member> members) {
    static Epoch read(In in) {
      return new Epoch(in.u32(), in.u32(), in.shortText(), in.take(32), in.i64(), in.i64(), in.i64(),
          in.list(1, MAX_MEMBERS, () -> new Member(in.shortText(), in.take(32), in.bool())));
    }

    /** Reports whether the database was created in the network of a genesis file, or in a predecessor. */
    boolean belongsTo(Root file) {
      return file != null && (Arrays.equals(hash, Bytes.sha256(Bytes.utf8("weir/database/1"), file.hash(),
          new Out().u32(id).finish(), Bytes.utf8(name))) || belongsTo(file.genesis().predecessor()));
    }
  }

  static Certificate read(In in) {
    in.take(32); // the hash of the network's genesis file, which the database's hash covers
    return new Certificate(Chain.readNetwork(in), in.span(() -> Epoch.read(in)), in.blob(), in.blob());
  }

  static String chainId(byte[] databaseHash) {
    return "db-" + Bytes.hex(Bytes.head(databaseHash, 16));
  }

  String database() {
    return In.all(record, Epoch::read).name;
  }

  /** Returns the epoch, given the trusted header in which the network's chain ends. */
  private Epoch verifyEpoch(Header top, Root root) {
    Epoch epoch = In.all(record, Epoch::read);
    byte[] roles = Trees.verifyUnits(units, top.appHash()).apply(Range.unit(Range.ROLES));
    byte[] proven = Trees.verifyKey(key, roles, new Out().u8(EPOCH_KEY).u32(epoch.id).u32(epoch.number).finish());
    PROOF.require(Arrays.equals(proven, record), "the network does not prove the members of the database");
    CHAIN.require(root.genesis() == null || epoch.belongsTo(root),
        "the database was not created in the network of the trusted genesis file");
    return epoch;
  }

  /** Verifies that a present member or observer has signed the address of a node, and returns the chain id. */
  String verifyAddress(String address, String org, byte[] signature, Header top, Root root) {
    Epoch epoch = verifyEpoch(top, root);
    byte[] claim = new Out().raw(Bytes.utf8("weir/database/address/1")).raw(epoch.hash).raw(Bytes.utf8(address))
        .finish();
    PROOF.require(epoch.until == 0 && epoch.members.stream()
        .anyMatch(m -> m.org.equals(org) && Signatures.verify(m.key, claim, signature)),
        "no member of the database has signed the address " + address);
    return chainId(epoch.hash);
  }

  /** Verifies a header of the database, given the trusted header in which the network's chain ends. */
  void verify(SignedHeader signed, Header top, Root root) {
    Epoch epoch = verifyEpoch(top, root);
    // A key that has been replaced can sign nothing that claims to be later than its replacement.
    Instant time = signed.header().time();
    Instant until = epoch.until == 0 ? top.time() : instant(epoch.until);
    CHAIN.require(!time.isBefore(instant(epoch.since)) && !time.isAfter(until.plus(MAX_SKEW, ChronoUnit.MICROS)),
        "the network does not prove who signed for the database at the time of the header");
    CHAIN.require(signed.header().chainId().equals(chainId(epoch.hash)), "the header is another database's");
    Validators signers = Validators.of(epoch.members.stream().filter(m -> !m.observer)
        .map(m -> new Validators.Member(m.key, epoch.height)).sorted(Validators.ORDER).toList());
    signed.verify(signers, signers);
  }

  private static Instant instant(long micros) {
    return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
  }
}
