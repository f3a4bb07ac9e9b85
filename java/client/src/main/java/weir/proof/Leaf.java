package weir.proof;

import static weir.error.VerificationException.Reason.MALFORMED;
import static weir.error.VerificationException.Reason.PROOF;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import weir.codec.Bytes;
import weir.codec.Definition;
import weir.codec.In;
import weir.codec.Payload;
import weir.error.UnsupportedException;
import weir.value.Column;
import weir.value.Integers;
import weir.value.Kind;
import weir.value.Type;

/**
 * A batch in the log of a stream: docs/spec/log-leaf.md.
 *
 * @param relation the id of the stream
 * @param version the schema version of the payload
 * @param producer role/writer
 * @param height the height of its block
 * @param time the time of that block, in microseconds
 * @param first the offset of the first row
 * @param rows the number of rows
 * @param late the bitmap of late rows, or null
 * @param rejected the bitmap of rejected rows, or null
 * @param payloadHash the SHA-256 of the payload
 */
public record Leaf(int relation, int version, String producer, long height, long time, long first, int rows,
    byte[] late, byte[] rejected, byte[] payloadHash) {
  /** The columns that {@link #decodeRows} adds to those of a stream. */
  public static final List<Column> COLUMNS = List.of(
      new Column("weir_offset", Type.of(Kind.BIGINT), true), new Column("weir_height", Type.of(Kind.BIGINT), true),
      new Column("weir_time", Type.of(Kind.TIMESTAMPTZ), true), new Column("weir_producer", Type.of(Kind.TEXT), true));

  private static final int WITH_SIGNER = 4;

  public static Leaf decode(byte[] bytes) {
    return In.all(bytes, in -> {
      int format = in.u8();
      if ((format & ~WITH_SIGNER) != 1 && (format & ~WITH_SIGNER) != 2) {
        throw UnsupportedException.unknown("the format of log leaves", format);
      }
      int relation = in.u32();
      int version = in.u32();
      String producer = in.shortText() + "/" + in.shortText();
      long height = in.count64();
      in.take(4 + 1); // the position in the block
      long time = in.i64();
      long first = in.count64();
      int rows = in.u32();
      in.take(16); // the watermarks
      in.take(format % 2 == 0 ? 16 * in.u8() : 0);
      byte[] late = in.bool() ? in.bitmap(rows) : null;
      byte[] rejected = in.bool() ? in.bitmap(rows) : null;
      in.take(32 + 64); // the hash of the header, and the signature
      byte[] payloadHash = in.take(32);
      if ((format & WITH_SIGNER) != 0) {
        in.take(32);
        in.blob();
      }
      return new Leaf(relation, version, producer, height, time, first, rows, late, rejected, payloadHash);
    });
  }

  /** Returns the offset after the last row. */
  public long end() {
    return first + rows;
  }

  /** Verifies the payload, and returns all its rows in the present columns of the stream and in COLUMNS. */
  public List<Object[]> decodeRows(Definition stream, byte[] payload) {
    PROOF.require(Arrays.equals(Bytes.sha256(payload), payloadHash), "a payload is not the one in the log");
    List<Object[]> sent = Payload.decode(stream.typesAt(version), payload).rows();
    MALFORMED.require(sent.size() == rows, "a payload does not have the rows of its leaf");
    List<Object[]> out = new ArrayList<>(rows);
    Object[] origin = {null, height, Integers.instant(time), producer};
    for (Object[] row : sent) {
      int own = stream.fields().size();
      Object[] values = Arrays.copyOf(stream.widen(version, row), own + origin.length);
      System.arraycopy(origin, 0, values, own, origin.length);
      values[own] = first + out.size();
      out.add(values);
    }
    return out;
  }
}
