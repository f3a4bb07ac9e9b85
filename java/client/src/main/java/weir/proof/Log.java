package weir.proof;

import static weir.error.VerificationException.Reason.MALFORMED;
import static weir.error.VerificationException.Reason.PROOF;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import weir.codec.Bytes;
import weir.codec.Definition;
import weir.codec.In;
import weir.codec.Out;

/**
 * The state of a stream's log, and proofs about it: docs/spec/log.md, proof.md#logs, evidence.md#rows-of-streams.
 *
 * @param size the number of leaves
 * @param next the next offset
 * @param hash the Merkle tree hash of the leaves
 */
public record Log(long size, long next, byte[] hash) {
  private static final int MAX_HASHES = 128;

  /** Returns the root of the unit. */
  public byte[] root() {
    return Bytes.sha256(new Out().u8(2).i64(size).i64(next).raw(hash).finish());
  }

  private static byte[] readHashes(In in) {
    int count = in.u8();
    MALFORMED.require(count <= MAX_HASHES, "a proof has too many hashes");
    return in.take(32 * count);
  }

  /**
   * Selects the rows of a stream that are not rejected. All bounds are inclusive.
   *
   * @param minOffset the least offset
   * @param maxOffset the greatest offset
   * @param minHeight the least height
   * @param late whether late rows are selected
   */
  public record Span(long minOffset, long maxOffset, long minHeight, boolean late) {
    public Span offsets(long min, long max) {
      return new Span(min, max, minHeight, late);
    }

    private boolean selects(Leaf leaf, int i) {
      return leaf.height() >= minHeight && leaf.first() + i >= minOffset && leaf.first() + i <= maxOffset
          && !Bytes.bit(leaf.rejected(), i) && (late || !Bytes.bit(leaf.late(), i));
    }
  }

  /**
   * Consecutive leaves of a log.
   *
   * @param log the log that has them
   * @param first the index of the first
   * @param leaves their bytes
   */
  public record Run(Log log, long first, List<byte[]> leaves) {
    /** Decodes a leaves proof. The caller must check the root of the result's log. */
    public static Run decode(byte[] proof) {
      return In.all(proof, in -> {
        long size = in.count64();
        long next = in.count64();
        Run run = new Run(null, in.count64(), in.repeat(in.u32(), in::bytes));
        MALFORMED.require(run.leaves.isEmpty() ? run.first == size : run.first <= size - run.leaves.size(),
            "a run of leaves is invalid");
        byte[] hash = In.all(readHashes(in), hashes -> size == 0 ? Bytes.sha256() : run.subtree(0, size, hashes));
        return new Run(new Log(size, next, hash), run.first, run.leaves);
      });
    }

    private byte[] subtree(long lo, long hi, In hashes) {
      if (hi <= first || lo >= first + leaves.size()) {
        return hashes.take(32);
      } else if (hi - lo == 1) {
        return Merkle.leaf(leaves.get((int) (lo - first)));
      }
      long middle = lo + Merkle.split(hi - lo);
      return Merkle.inner(subtree(lo, middle, hashes), subtree(middle, hi, hashes));
    }

    /** Reports whether the leaves from one index to below another include all that a span needs. */
    private boolean covers(List<Leaf> all, int from, int to, Span span) {
      if (from >= to) {
        return log.size == 0 || log.next <= span.minOffset;
      }
      Leaf start = all.get(from);
      return (first + from == 0 || start.first() <= span.minOffset || start.height() < span.minHeight)
          && (first + to == log.size || all.get(to - 1).end() > span.maxOffset);
    }

    /** Verifies that this run and the payloads have all rows of a span, and returns those rows. */
    public List<Object[]> rows(Definition stream, List<byte[]> payloads, Span span) {
      List<Leaf> all = leaves.stream().map(Leaf::decode).toList();
      int n = all.size();
      PROOF.require(covers(all, 0, n, span), "rows of the stream are missing");
      MALFORMED.require(n == 0 || !covers(all, 1, n, span) && !covers(all, 0, n - 1, span), "a run is not minimal");
      Iterator<byte[]> next = payloads.iterator();
      List<Object[]> rows = new ArrayList<>();
      for (Leaf leaf : all) {
        int[] selected = IntStream.range(0, leaf.rows()).filter(i -> span.selects(leaf, i)).toArray();
        if (selected.length > 0) {
          PROOF.require(next.hasNext(), "a payload is missing");
          List<Object[]> batch = leaf.decodeRows(stream, next.next());
          Arrays.stream(selected).forEach(i -> rows.add(batch.get(i)));
        }
      }
      PROOF.require(!next.hasNext(), "a payload is not needed");
      return rows;
    }
  }

  /** Verifies that one log extends another, by RFC 6962, section 2.1.2, and returns both. */
  public static List<Log> verifyConsistency(byte[] proof, byte[] oldRoot, byte[] newRoot) {
    return In.all(proof, in -> {
      List<Log> logs = in.repeat(2, () -> new Log(in.count64(), in.count64(), in.take(32)));
      Log old = logs.get(0);
      Log now = logs.get(1);
      PROOF.require(Arrays.equals(old.root(), oldRoot) && Arrays.equals(now.root(), newRoot),
          "the logs do not belong to the signed states");
      PROOF.require(old.size == now.size ? old.next == now.next : old.size < now.size && old.next <= now.next,
          "the log has shrunk");
      byte[][] hashes = In.all(readHashes(in),
          path -> old.size == 0 ? new byte[][] {Bytes.sha256(), now.hash} : old.prefix(old.size, now.size, true, path));
      PROOF.require(Arrays.deepEquals(hashes, new byte[][] {old.hash, now.hash}), "the log was rewritten");
      return logs;
    });
  }

  /** Returns the hashes of the first m and of all n leaves of a subtree of a log that extends this one. */
  private byte[][] prefix(long m, long n, boolean leftmost, In path) {
    if (m == n) {
      byte[] whole = leftmost ? hash : path.take(32);
      return new byte[][] {whole, whole};
    }
    long k = Merkle.split(n);
    byte[][] below = m <= k ? prefix(m, k, leftmost, path) : prefix(m - k, n - k, false, path);
    byte[] sibling = path.take(32);
    return m <= k ? new byte[][] {below[0], Merkle.inner(below[1], sibling)}
        : new byte[][] {Merkle.inner(sibling, below[0]), Merkle.inner(sibling, below[1])};
  }
}
