package weir;

import static weir.error.VerificationException.Reason.PROOF;

import java.util.Arrays;
import java.util.List;
import weir.codec.Bytes;
import weir.codec.Envelope;
import weir.codec.In;
import weir.codec.Out;
import weir.proof.Range;
import weir.proof.State;
import weir.proof.Trees;

/** Numbers the batches of one writer for one relation: docs/spec/lanes.md. */
final class Lane {
  private static final int HEAD = 0x10;
  private static final int RECEIPT = 0x11;

  private final String writer;
  private final int relation;
  private final byte[] id;
  /** The head as it will be when all numbered batches are applied. */
  private long lastSeq;
  private byte[] lastHash = Bytes.EMPTY;

  /** Reads the proven head. */
  Lane(State state, String role, String writer, int relation) {
    this.writer = writer;
    this.relation = relation;
    id = new Out().shortText(role).shortText(writer).u32(relation).finish();
    for (Trees.Entry head : state.entries(Range.key(Range.unit(Range.LANES), Bytes.concat(Bytes.of(HEAD), id)))) {
      In in = new In(head.value());
      lastSeq = in.count64();
      lastHash = in.take(32);
    }
  }

  long lastSeq() {
    return lastSeq;
  }

  /** Reports whether the last batch was a close without rows. */
  boolean isClosed() {
    return Arrays.equals(lastHash, Bytes.sha256());
  }

  Envelope.Part next(int version, int rows, byte[] payload) {
    Envelope.Part part =
        new Envelope.Part(relation, version, writer, lastSeq + 1, rows, lastHash, Bytes.sha256(payload), payload);
    lastSeq += rows;
    lastHash = part.payloadHash();
    return part;
  }

  /** Verifies the receipt of a batch, and returns the height at which it was applied, after all before it. */
  long confirm(State state, Envelope.Part part) {
    byte[] key = new Out().u8(RECEIPT).raw(id).i64(part.firstSeq()).bool(part.rows() > 0).finish();
    List<Trees.Entry> entries = state.entries(Range.key(Range.unit(Range.LANES), key));
    In receipt = new In(entries.isEmpty() ? new byte[4 + 32] : entries.get(0).value());
    PROOF.require(receipt.u32() == part.rows() && Arrays.equals(receipt.take(32), part.payloadHash()),
        "the node has acknowledged rows that the state lacks; resume the writer by its name");
    return receipt.count64();
  }
}
