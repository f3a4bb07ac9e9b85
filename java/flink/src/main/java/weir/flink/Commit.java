package weir.flink;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;
import weir.Batch;
import weir.Position;

/**
 * The rows that one subtask has written to one part between two checkpoints.
 *
 * @param part the name of the part, or an empty string
 * @param writer the name of the subtask's writer
 * @param source the source of its positions
 * @param run identifies the sink in one run of its job
 * @param epoch one more than the id of the checkpoint before the rows
 * @param batches the rows. Without any, the subtask is idle or has ended
 * @param last whether the input has ended
 */
public record Commit(String part, String writer, String source, UUID run, long epoch, List<Batch> batches,
    boolean last) {
  /** The length of the run and the hash in a mark. */
  private static final int IDENTITY_BYTES = 16 + 32;

  /**
   * Returns the position after each batch. Its mark is the run, a hash of this and the earlier batches, and any height
   * after which a retry is to look for late rows.
   */
  List<Position> positions(OptionalLong height) {
    List<Position> positions = new ArrayList<>();
    byte[] hash = {};
    for (Batch batch : batches) {
      try {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        digest.update(hash);
        hash = digest.digest(batch.serialize());
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException(e);
      }
      ByteBuffer mark = ByteBuffer.allocate(IDENTITY_BYTES + (height.isPresent() ? Long.BYTES : 0));
      mark.put(bytes(run)).put(hash);
      height.ifPresent(mark::putLong);
      positions.add(new Position(writer, source, epoch, positions.size() + 1, mark.array()));
    }
    return positions;
  }

  /** Reports whether two positions follow the same batch. */
  static boolean isSame(Position a, Position b) {
    return a.next() == b.next()
        && Arrays.equals(Arrays.copyOf(a.mark(), IDENTITY_BYTES), Arrays.copyOf(b.mark(), IDENTITY_BYTES));
  }

  /** Returns the height in the mark of a position. */
  static OptionalLong heightOf(Position position) {
    return position.mark().length < IDENTITY_BYTES + Long.BYTES ? OptionalLong.empty()
        : OptionalLong.of(ByteBuffer.wrap(position.mark()).getLong(IDENTITY_BYTES));
  }

  /** Returns a note about this subtask and run, which is stored as the position of another source. */
  Position note(String kind, long rows) {
    return new Position(writer, kind, epoch, rows, bytes(run));
  }

  private static byte[] bytes(UUID run) {
    return ByteBuffer.allocate(16).putLong(run.getMostSignificantBits()).putLong(run.getLeastSignificantBits()).array();
  }

  static boolean isOf(Position position, UUID run) {
    return Arrays.equals(Arrays.copyOf(position.mark(), 16), bytes(run));
  }

  void write(DataOutputView out) throws IOException {
    for (String text : List.of(part, writer, source, run.toString())) {
      out.writeUTF(text);
    }
    out.writeLong(epoch);
    out.writeInt(batches.size());
    for (Batch batch : batches) {
      byte[] bytes = batch.serialize();
      out.writeInt(bytes.length);
      out.write(bytes);
    }
    out.writeBoolean(last);
  }

  static Commit read(DataInputView in) throws IOException {
    return new Commit(in.readUTF(), in.readUTF(), in.readUTF(), UUID.fromString(in.readUTF()), in.readLong(),
        readBatches(in), in.readBoolean());
  }

  private static List<Batch> readBatches(DataInputView in) throws IOException {
    List<Batch> batches = new ArrayList<>();
    for (int i = in.readInt(); i > 0; i--) {
      byte[] bytes = new byte[in.readInt()];
      in.readFully(bytes);
      batches.add(Batch.deserialize(bytes));
    }
    return batches;
  }
}
