package weir.proof;

import static weir.error.VerificationException.Reason.MALFORMED;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import weir.codec.Bytes;
import weir.codec.In;
import weir.codec.Proto;
import weir.error.UnsupportedException;

/**
 * A block header: docs/spec/consensus.md.
 *
 * @param hash its hash
 * @param protocol the version of Weir's protocol
 * @param chainId the name of the network
 * @param height its height
 * @param time its time
 * @param lastBlock the hash of the preceding header
 * @param validators the hash of the set that signs it
 * @param nextValidators the hash of the set that signs the next
 * @param appHash the root of the state after the preceding block
 * @param results the root of the results of the preceding block
 */
public record Header(byte[] hash, long protocol, String chainId, long height, Instant time, byte[] lastBlock,
    byte[] validators, byte[] nextValidators, byte[] appHash, byte[] results) {
  private static final int BLOCK_PROTOCOL = 11;

  public static Header read(In in) {
    long block = in.i64();
    if (block != BLOCK_PROTOCOL) {
      throw UnsupportedException.unknown("the block protocol", block);
    }
    long protocol = in.i64();
    String chainId = readChainId(in);
    long height = in.count64();
    Instant time = readTime(in);
    BlockId last = BlockId.read(in);
    List<byte[]> hashes = in.repeat(8, () -> readHash(in));
    MALFORMED.require(height > 0 && hashes.get(2).length > 0 && hashes.get(3).length > 0, "a header is invalid");
    List<byte[]> leaves = new ArrayList<>(List.of(new Proto().number(1, block).number(2, protocol).finish(),
        new Proto().text(1, chainId).finish(), new Proto().number(1, height).finish(), encode(time), last.encoded));
    hashes.add(in.take(20)); // the proposer
    hashes.forEach(hash -> leaves.add(new Proto().bytes(1, hash).finish()));
    return new Header(Merkle.root(leaves), protocol, chainId, height, time, last.hash, hashes.get(2), hashes.get(3),
        hashes.get(5), hashes.get(6));
  }

  /** Returns HEIGHT:HASH, which can serve as a trust root. */
  public String name() {
    return height + ":" + Bytes.hex(hash).toUpperCase(Locale.ROOT);
  }

  public static String readChainId(In in) {
    String id = in.shortText();
    MALFORMED.require(id.matches("[ -~]{1,50}"), "a chain id is invalid");
    return id;
  }

  private static byte[] readHash(In in) {
    byte[] hash = in.shortBytes();
    MALFORMED.require(hash.length == 0 || hash.length == 32, "a hash has the wrong length");
    return hash;
  }

  static Instant readTime(In in) {
    long seconds = in.i64();
    int nanos = in.u32();
    MALFORMED.require(seconds >= -62_135_596_800L && seconds < 253_402_300_800L && nanos >= 0 && nanos < 1_000_000_000,
        "a time is outside the years 1 to 9999");
    return Instant.ofEpochSecond(seconds, nanos);
  }

  static byte[] encode(Instant time) {
    return new Proto().number(1, time.getEpochSecond()).number(2, time.getNano()).finish();
  }

  record BlockId(byte[] hash, byte[] encoded) {
    static BlockId read(In in) {
      byte[] hash = readHash(in);
      byte[] parts = new Proto().number(1, Integer.toUnsignedLong(in.u32())).bytes(2, readHash(in)).finish();
      return new BlockId(hash, new Proto().bytes(1, hash).message(2, parts).finish());
    }
  }
}
