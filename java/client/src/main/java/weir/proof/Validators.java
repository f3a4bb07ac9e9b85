package weir.proof;

import static weir.error.VerificationException.Reason.MALFORMED;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import weir.codec.Bytes;
import weir.codec.In;
import weir.codec.Proto;
import weir.error.UnsupportedException;

/**
 * A validator set: docs/spec/consensus.md#validator-sets.
 *
 * @param members the validators, in the order of their votes
 * @param power their total power
 * @param hash the hash by which headers name the set
 */
public record Validators(List<Member> members, long power, byte[] hash) {
  static final int MAX = 10_000;
  static final Comparator<Member> ORDER =
      Comparator.comparingLong(Member::power).reversed().thenComparing(Member::address, Arrays::compareUnsigned);
  private static final long MAX_POWER = (1L << 60) - 1;

  /**
   * A validator.
   *
   * @param key its Ed25519 key
   * @param power its voting power
   */
  public record Member(byte[] key, long power) {
    byte[] address() {
      return Bytes.head(Bytes.sha256(key), 20);
    }
  }

  static Validators of(List<Member> members) {
    long total = 0;
    for (int i = 0; i < members.size(); i++) {
      Member m = members.get(i);
      MALFORMED.require(m.power > 0 && m.power <= MAX_POWER - total && m.key.length == 32
          && (i == 0 || ORDER.compare(members.get(i - 1), m) < 0), "a validator set is invalid");
      total += m.power;
    }
    MALFORMED.require(total > 0 && members.stream().map(m -> Bytes.hex(m.key)).distinct().count() == members.size(),
        "a validator set is invalid");
    return new Validators(members, total, Merkle.root(members.stream()
        .map(m -> new Proto().message(1, new Proto().bytes(1, m.key).finish()).number(2, m.power).finish()).toList()));
  }

  public static Validators read(In in) {
    return of(in.list(1, MAX, () -> {
      if (in.peek() != 1) {
        throw UnsupportedException.unknown("the type of key", in.peek());
      }
      return new Member(Bytes.tail(in.take(33), 1), in.i64());
    }));
  }
}
