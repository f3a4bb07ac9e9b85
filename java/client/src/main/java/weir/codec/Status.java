package weir.codec;

import java.util.List;
import weir.error.UnsupportedException;

/**
 * The status of a relation: docs/spec/catalog.md#status.
 *
 * @param state LIVE, BACKFILLING or SUSPENDED
 * @param reason why it is suspended, or a summary of its links
 * @param completeFrom empty if no rows are missing
 * @param failedRows the number of rows that a view omits
 * @param unreadable whether it lacks failed rows that their view's owner has not chosen to skip
 * @param late whether a view has left late rows out of closed results
 */
public record Status(
    int state, String reason, List<Long> completeFrom, long failedRows, boolean unreadable, boolean late) {
  public static final int LIVE = 1;
  public static final int BACKFILLING = 2;
  public static final int SUSPENDED = 3;
  private static final int LATE = 2;
  private static final int UNREADABLE = 2;

  public static Status decode(byte[] leaf) {
    In in = new In(leaf);
    int format = in.u8();
    if (format != 2) {
      throw UnsupportedException.unknown("the status format", format);
    }
    return new Status(
        in.u8(), in.text(), in.list(in::varint), in.varint(), in.varint() == UNREADABLE, (in.u8() & LATE) != 0);
  }
}
