package weir.flink;

import java.io.IOException;
import org.apache.flink.api.connector.source.SourceSplit;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;

/**
 * The only split of a source.
 *
 * @param after the height after which it begins, or 0 for a snapshot
 * @param until the height at which it ends, or 0
 * @param cursor the cursor of the last page that was emitted, or an empty string
 */
public record Feed(long after, long until, String cursor) implements SourceSplit {
  @Override
  public String splitId() {
    return "feed";
  }

  void write(DataOutputView out) throws IOException {
    out.writeLong(after);
    out.writeLong(until);
    out.writeUTF(cursor);
  }

  static Feed read(DataInputView in) throws IOException {
    return new Feed(in.readLong(), in.readLong(), in.readUTF());
  }
}
