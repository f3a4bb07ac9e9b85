package weir.proof;

import static weir.error.VerificationException.Reason.CHAIN;
import static weir.error.VerificationException.Reason.MALFORMED;
import static weir.error.VerificationException.Reason.SIGNATURE;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import weir.codec.Bytes;
import weir.codec.In;
import weir.codec.Out;
import weir.codec.Proto;

/**
 * A header with its commit: docs/spec/consensus.md#commits.
 *
 * @param header the header
 * @param matches whether the commit names this header
 * @param votes one for each validator, or null where it is absent
 */
public record SignedHeader(Header header, boolean matches, List<Vote> votes) {
  private static final int PRECOMMIT = 2;
  private static final int ABSENT = 1;
  private static final int FOR_BLOCK = 2;
  private static final int FOR_NIL = 3;

  /**
   * A precommit.
   *
   * @param forBlock false for a vote for nil
   * @param address the address of the validator
   * @param message the bytes that it has signed
   * @param signature its signature
   */
  public record Vote(boolean forBlock, byte[] address, byte[] message, byte[] signature) {}

  public static SignedHeader read(In in) {
    Header header = Header.read(in);
    long height = in.count64();
    int round = in.u32();
    MALFORMED.require(round >= 0, "a round is out of range");
    Header.BlockId block = Header.BlockId.read(in);
    List<Vote> votes = in.list(0, Validators.MAX, () -> {
      int flag = in.u8();
      MALFORMED.require(flag >= ABSENT && flag <= FOR_NIL, "a vote has an unknown flag");
      if (flag == ABSENT) {
        return null;
      }
      byte[] address = in.take(20);
      byte[] vote = new Proto().number(1, PRECOMMIT).fixed(2, height).fixed(3, round)
          .message(4, flag == FOR_BLOCK ? block.encoded() : null).message(5, Header.encode(Header.readTime(in)))
          .text(6, header.chainId()).finish();
      return new Vote(flag == FOR_BLOCK, address, new Out().bytes(vote).finish(), in.take(64));
    });
    return new SignedHeader(header, height == header.height() && Arrays.equals(block.hash(), header.hash()), votes);
  }

  /**
   * Verifies that the header names a set, and that those of it who have signed have more than two thirds of its power
   * and of the power in the trusted set. The two differ only in a long link.
   */
  public void verify(Validators set, Validators trusted) {
    CHAIN.require(Arrays.equals(header.validators(), set.hash()), "a header has validators that are not trusted");
    SIGNATURE.require(matches && votes.size() == set.members().size(), "a commit is for another block");
    Set<String> signers = new HashSet<>();
    for (int i = 0; i < votes.size(); i++) {
      Vote vote = votes.get(i);
      Validators.Member member = set.members().get(i);
      SIGNATURE.require(vote == null || Arrays.equals(vote.address, member.address())
          && Signatures.verify(member.key(), vote.message, vote.signature), "the signature of a validator is wrong");
      if (vote != null && vote.forBlock) {
        signers.add(Bytes.hex(member.key()));
      }
    }
    for (Validators each : List.of(set, trusted)) {
      long power = each.members().stream().filter(m -> signers.contains(Bytes.hex(m.key())))
          .mapToLong(Validators.Member::power).sum();
      SIGNATURE.require(3 * power > 2 * each.power(), "no more than two thirds of the power have signed a header");
    }
  }
}
