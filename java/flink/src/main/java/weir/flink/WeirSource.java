package weir.flink;

import java.io.Serializable;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.Boundedness;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.api.connector.source.SourceEvent;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.api.connector.source.SplitEnumerator;
import org.apache.flink.api.connector.source.SplitEnumeratorContext;
import org.apache.flink.api.java.typeutils.ResultTypeQueryable;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import weir.Client;
import weir.error.DataException;
import weir.error.WeirException;
import weir.value.Column;
import weir.value.Kind;
import weir.value.Texts;
import weir.value.Type;

/**
 * Reads a verified snapshot of a relation, and then its verified changes, with the relation's watermark. One subtask
 * reads, so that the changes stay in order. Its checkpoints have the height that it has reached.
 *
 * @param <T> the type of the records
 */
public final class WeirSource<T> implements Source<T, Feed, List<Feed>>, ResultTypeQueryable<T> {
  private static final long serialVersionUID = 1;
  private static final long LATEST = -1;

  interface Converter<T> extends BiFunction<RowKind, weir.value.Row, T>, Serializable {}

  final Settings settings;
  final String[] columns;
  final Converter<T> converter;
  final int bufferRows;
  private final TypeInformation<T> type;
  /** Each is a height, LATEST or 0 for none. */
  private final long after;
  private final long until;

  WeirSource(Settings settings, List<String> columns, boolean batch, TypeInformation<T> type, Converter<T> converter) {
    this.settings = settings;
    this.columns = columns.toArray(String[]::new);
    this.type = type;
    this.converter = converter;
    bufferRows = settings.get("scan.buffer-rows", 1_000_000, "a number", Integer::valueOf);
    after = height("scan.after-height", 0);
    until = height("scan.until-height", batch ? LATEST : 0);
  }

  private long height(String option, long absent) {
    String text = settings.get(option);
    if (text != null && !text.matches("latest|[1-9]\\d{0,17}")) {
      throw settings.invalid(option, "a height, or 'latest'");
    }
    return text == null ? absent : text.equals("latest") ? LATEST : Long.parseLong(text);
  }

  /**
   * Returns a source of rows, whose kinds tell insertions, updates and deletions. Their fields have the classes of
   * {@link weir.value.Kind}, except that Flink gets a uuid, an interval and a composite value as a string.
   *
   * @param options those of a table in SQL
   * @param columns the columns to read, or none for all
   */
  public static WeirSource<Row> of(Map<String, String> options, String... columns) {
    Settings settings = Settings.single(options);
    List<Column> read = columnsOf(settings, List.of(columns));
    TypeInformation<?>[] types = read.stream().map(c -> typeOf(c.type())).toArray(TypeInformation<?>[]::new);
    List<String> names = read.stream().map(Column::name).toList();
    return new WeirSource<>(settings, names, false, Types.ROW_NAMED(names.toArray(String[]::new), types),
        (kind, row) -> {
      Object[] fields = new Object[row.columns().size()];
      Arrays.setAll(fields, i -> field(row.columns().get(i), row.columns().get(i).type(), row.get(i)));
      return Row.ofKind(kind, fields);
    });
  }

  /** Opens a feed where the job is built, so that what cannot be read fails early. */
  static List<Column> columnsOf(Settings settings, List<String> names) {
    try (Client client = settings.connect(false)) {
      return client.changes(settings.require("relation")).columns(names.toArray(String[]::new)).open().columns();
    }
  }

  private static TypeInformation<?> typeOf(Type type) {
    return switch (type.kind()) {
      case NUMERIC -> Types.BIG_DEC;
      case ARRAY -> Types.LIST(typeOf(type.scalar()));
      default -> TypeInformation.of(Columns.typeOf(type).getConversionClass());
    };
  }

  private static Object field(Column column, Type type, Object value) {
    if (value == null || value instanceof BigDecimal) {
      return value;
    } else if (type.kind() == Kind.ARRAY && value instanceof List<?> list && !list.contains(null)) {
      return new ArrayList<>(list.stream().map(element -> field(column, type.scalar(), element)).toList());
    } else if (type.kind() == Kind.ARRAY || type.kind() == Kind.NUMERIC) {
      throw new DataException("22003", "Flink has no such value as column \"" + column.name() + "\"",
          "Cast NaN, infinities and arrays with nulls or several dimensions to text in a view.");
    }
    return List.of(Kind.UUID, Kind.INTERVAL, Kind.RECORD).contains(type.kind()) ? Texts.format(value) : value;
  }

  /** Reports whether the source is the rows of one height. */
  boolean isSnapshot() {
    return until != 0 && after == 0;
  }

  @Override
  public Boundedness getBoundedness() {
    return until == 0 ? Boundedness.CONTINUOUS_UNBOUNDED : Boundedness.BOUNDED;
  }

  @Override
  public TypeInformation<T> getProducedType() {
    return type;
  }

  @Override
  public SourceReader<T, Feed> createReader(SourceReaderContext context) {
    return new FeedReader<>(this, context);
  }

  /** Fixes the heights, so that a subtask that fails before the first checkpoint reads the same ones again. */
  @Override
  public SplitEnumerator<Feed, List<Feed>> createEnumerator(SplitEnumeratorContext<Feed> context) {
    long latest = 0;
    if (after == LATEST || until == LATEST) {
      try (Client client = settings.connect(false)) {
        latest = client.height();
      }
    }
    return restoreEnumerator(context,
        List.of(new Feed(after == LATEST ? latest : after, until == LATEST ? latest : until, "")));
  }

  @Override
  public SplitEnumerator<Feed, List<Feed>> restoreEnumerator(SplitEnumeratorContext<Feed> context, List<Feed> pending) {
    return new Enumerator(context, new ArrayList<>(pending), until != 0, new HashSet<>());
  }

  @Override
  public SimpleVersionedSerializer<Feed> getSplitSerializer() {
    return new Serializer<>(Feed::write, Feed::read);
  }

  @Override
  public SimpleVersionedSerializer<List<Feed>> getEnumeratorCheckpointSerializer() {
    return new Serializer<>((pending, out) -> {
      out.writeBoolean(!pending.isEmpty());
      for (Feed feed : pending) {
        feed.write(out);
      }
    }, in -> in.readBoolean() ? List.of(Feed.read(in)) : List.of());
  }

  /** Tells a reader that another one has the split. */
  record Idle() implements SourceEvent {}

  /**
   * Gives the only split to the first subtask that asks. Without an end, the others stay idle and do not finish: once a
   * job has finished tasks, Flink can complete a checkpoint during a restart, and leave out the cancelled tasks' state.
   */
  private record Enumerator(SplitEnumeratorContext<Feed> context, List<Feed> pending, boolean ends, Set<Integer> idle)
      implements SplitEnumerator<Feed, List<Feed>> {
    @Override
    public void handleSplitRequest(int subtask, String host) {
      if (!pending.isEmpty()) {
        context.assignSplit(pending.remove(0), subtask);
      } else if (!ends) {
        idle.add(subtask);
        if (idle.size() == context.currentParallelism()) {
          throw new WeirException("55000", "the job's checkpoint has lost the position of a source",
              "Start the job from an earlier checkpoint or savepoint.");
        }
        context.sendEventToSourceReader(subtask, new Idle());
      }
      if (ends) {
        context.signalNoMoreSplits(subtask);
      }
    }

    @Override
    public void addSplitsBack(List<Feed> splits, int subtask) {
      pending.addAll(splits);
    }

    @Override
    public List<Feed> snapshotState(long checkpointId) {
      return List.copyOf(pending);
    }

    @Override
    public void start() {}

    @Override
    public void addReader(int subtask) {
      idle.remove(subtask); // it may have been restored with the split
    }

    @Override
    public void close() {}
  }
}
