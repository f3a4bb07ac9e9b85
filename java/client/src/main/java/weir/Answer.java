package weir;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import weir.value.Row;

/**
 * Verified rows.
 *
 * @param rows the rows, in key order
 * @param height the last block that they reflect
 * @param time the time of that block
 * @param header HEIGHT:HASH of the header that signs them, which can serve as a later trust root
 * @param warnings why rows may be missing, such as views that omit rows for which an expression has failed
 */
public record Answer(List<Row> rows, long height, Instant time, String header, List<String> warnings) {
  /** Returns the first row, if there is one. */
  public Optional<Row> row() {
    return rows.stream().findFirst();
  }
}
