package weir.flink;

import java.io.Serializable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommitterInitContext;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.StatefulSinkWriter;
import org.apache.flink.api.connector.sink2.SupportsCommitter;
import org.apache.flink.api.connector.sink2.SupportsWriterState;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.configuration.MemorySize;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.apache.flink.util.TimeUtils;

/**
 * Writes signed rows to a stream or a table, exactly once.
 *
 * <p>Rows wait in Flink's checkpoints, and are sent when their checkpoint is complete. Each transaction also stores
 * how far its subtask has come, in weir_positions. So a restored job continues behind the last batch that the network
 * has, at any parallelism, and notices if the network is ahead of the checkpoint.
 *
 * @param <T> the type of the records
 */
public final class WeirSink<T> implements Sink<T>, SupportsWriterState<T, String>, SupportsCommitter<Commit> {
  private static final long serialVersionUID = 1;

  interface Accessor<T, R> extends Function<T, R>, Serializable {}

  final ArrayList<Settings> parts;
  final String[] columns;
  /** Whether an insertion replaces the row with its key. */
  final boolean upserts;
  final Accessor<T, RowKind> kind;
  final Accessor<T, Object[]> values;
  final boolean divert;
  final boolean keepsLate;
  final Duration idleTimeout;
  final long bufferBytes;
  /** Tells this object from other sinks, also in jobs that have the same id. */
  final String token = UUID.randomUUID().toString();

  WeirSink(List<Settings> parts, List<String> columns, boolean upserts, Accessor<T, RowKind> kind,
      Accessor<T, Object[]> values) {
    this.parts = new ArrayList<>(parts);
    this.columns = columns.toArray(String[]::new);
    this.upserts = upserts;
    this.kind = kind;
    this.values = values;
    Settings first = parts.get(0);
    first.require("relation");
    parts.forEach(part -> part.require("role"));
    if (first.get("sink.name") != null && !first.get("sink.name").matches("[\\w.-]{1,40}")) {
      throw first.invalid("sink.name", "1 to 40 letters, digits, dots, hyphens and underscores");
    }
    divert = first.chooses("sink.on-invalid", "divert", "fail");
    keepsLate = first.chooses("sink.on-late", "keep", "fail");
    idleTimeout = first.get("sink.idle-timeout", Duration.ofMinutes(10), "a duration such as '30 s'",
        TimeUtils::parseDuration);
    bufferBytes = first.get("sink.buffer-size", 128L << 20, "a size such as '128 mb'", MemorySize::parseBytes);
  }

  /**
   * Returns a sink that appends rows to a stream, or inserts them into a table.
   *
   * @param options those of a table in SQL
   * @param columns the columns of the rows' fields, by position. Their classes are those of {@link weir.value.Kind}
   */
  public static WeirSink<Row> inserting(Map<String, String> options, String... columns) {
    return new WeirSink<>(Settings.of(options), List.of(columns), false, Row::getKind, WeirSink::fields);
  }

  /**
   * Is like {@link #inserting} for a changelog of a table with a primary key. All changes of one key must reach the
   * same subtask, as after keyBy. The rows must have all columns of the table.
   */
  public static WeirSink<Row> upserting(Map<String, String> options, String... columns) {
    return new WeirSink<>(Settings.of(options), List.of(columns), true, Row::getKind, WeirSink::fields);
  }

  private static Object[] fields(Row row) {
    Object[] fields = new Object[row.getArity()];
    Arrays.setAll(fields, row::getField);
    return fields;
  }

  @Override
  public SinkWriter<T> createWriter(WriterInitContext context) {
    return restoreWriter(context, List.of());
  }

  @Override
  public StatefulSinkWriter<T, String> restoreWriter(WriterInitContext context, Collection<String> names) {
    return new BatchWriter<>(this, context, names);
  }

  @Override
  public SimpleVersionedSerializer<String> getWriterStateSerializer() {
    return new Serializer<>((name, out) -> out.writeUTF(name), in -> in.readUTF());
  }

  @Override
  public Committer<Commit> createCommitter(CommitterInitContext context) {
    return new BatchCommitter(this, context);
  }

  @Override
  public SimpleVersionedSerializer<Commit> getCommittableSerializer() {
    return new Serializer<>(Commit::write, Commit::read);
  }
}
