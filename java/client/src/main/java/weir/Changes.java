package weir;

import java.time.Instant;
import java.util.List;
import weir.value.Row;

/**
 * A page of a changefeed. It can be empty.
 *
 * @param changes the changes, in the order of keys or offsets
 * @param height the block up to which they lead
 * @param snapshot whether they are part of the rows with which the feed begins
 * @param complete whether this is the last page of the height, after which the rows are consistent
 * @param watermark in a complete page, the watermark of {@link Relation#watermark}, if it has one; otherwise null
 * @param warnings as in {@link Answer}
 * @param cursor resumes the feed behind this page. Store it atomically with the effects of the page
 */
public record Changes(List<Change> changes, long height, boolean snapshot, boolean complete, Instant watermark,
    List<String> warnings, String cursor) {
  /**
   * An insertion, an update or a deletion.
   *
   * @param before the row that is removed, or null
   * @param after the row that is added, or null
   * @param count how many copies are affected. It is 1 unless a view has equal rows
   */
  public record Change(Row before, Row after, long count) {}
}
