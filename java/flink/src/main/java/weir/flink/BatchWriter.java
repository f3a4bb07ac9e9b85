package weir.flink;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.apache.flink.api.connector.sink2.CommittingSinkWriter;
import org.apache.flink.api.connector.sink2.StatefulSinkWriter;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.types.RowKind;
import weir.Batch;
import weir.Client;
import weir.Encoder;
import weir.Position;
import weir.Routing;
import weir.error.ConflictException;
import weir.error.DataException;
import weir.error.WeirException;
import weir.value.Column;
import weir.value.Type;
import weir.value.Values;

/** Encodes the rows of a subtask for the next checkpoint. Its state is the names under which the sink has written. */
final class BatchWriter<T> implements StatefulSinkWriter<T, String>, CommittingSinkWriter<T, Commit> {
  private static final String SOURCE = "flink";

  /** The run of the sink that has each job, relation and writer in this process. */
  private static final Map<List<?>, UUID> IN_USE = new ConcurrentHashMap<>();

  private record Part(String name, String source, Changelog changes) {}

  private final WeirSink<T> sink;
  private final UUID run;
  private final TreeSet<String> names;
  private final String writer;
  private final List<?> claim;
  private final boolean parallel;
  private final List<Part> parts = new ArrayList<>();
  private Routing.Router router;
  private int routed;
  private Type routedType;
  /**
   * One more than the id of the last checkpoint that this subtask has taken or restored. So the rows before a
   * checkpoint have epochs up to its id, and those behind it greater ones.
   */
  private long epoch;
  private long buffered;
  private boolean ended;
  /** When each part that is not yet idle last had a commit with rows, in System.nanoTime. */
  private final Map<String, Long> active = new HashMap<>();

  BatchWriter(WeirSink<T> sink, WriterInitContext context, Collection<String> restored) {
    this.sink = sink;
    // One sink object can serve several operators. Only the metrics tell which this is.
    String operator = context.metricGroup().getAllVariables().get("<operator_id>");
    run = UUID.nameUUIDFromBytes((sink.token + context.getJobInfo().getJobId() + operator).getBytes(UTF_8));
    parallel = context.getTaskInfo().getNumberOfParallelSubtasks() > 1;
    epoch = context.getRestoredCheckpointId().orElse(0) + 1;
    names = new TreeSet<>(restored);
    String name = sink.parts.get(0)
        .get("sink.name", names.isEmpty() ? "flink." + run : names.first(), "", text -> text);
    names.add(name);
    writer = name + "-" + context.getTaskInfo().getIndexOfThisSubtask();
    for (Settings settings : sink.parts) {
      try (Client client = settings.connect(true)) {
        Encoder encoder = client.encoder(settings.get("relation"), sink.columns).allow(settings.losses());
        if (sink.upserts) {
          encoder.checkUpserts();
        }
        if (parts.isEmpty() && settings.routing() != null) {
          route(settings.routing(), encoder);
        }
        String source = router == null ? SOURCE : SOURCE + router.suffix(parts.size());
        names.forEach(each -> client.positions(settings.get("relation"), each + "-").stream()
            .filter(p -> !List.of(BatchCommitter.ANNOUNCEMENT, BatchCommitter.LATE).contains(p.source()))
            .filter(p -> p.writer().matches(Pattern.quote(each) + "-\\d+")).forEach(p -> check(p, source)));
        parts.add(new Part(settings.part(), source, new Changelog(encoder)));
        active.put(settings.part(), System.nanoTime());
      }
    }
    Settings first = sink.parts.get(0);
    claim =
        List.of(context.getJobInfo().getJobId(), first.get("url"), first.get("role"), first.describe().id(), writer);
    if (!IN_USE.computeIfAbsent(claim, key -> run).equals(run)) {
      throw new ConflictException("two sinks of this job write to " + first.get("relation") + " as " + writer,
          "Give each its own sink.name, or unite their inputs.");
    }
  }

  private void route(Routing routing, Encoder encoder) {
    routed = encoder.columns().stream().map(Column::name).toList().indexOf(routing.column());
    if (routed < 0 || sink.upserts && !encoder.relation().key().contains(routing.column())) {
      throw new DataException("42703", "the rows cannot be routed by \"" + routing.column() + "\"",
          "It must be one of the sink's columns, and for upserts part of the primary key.");
    }
    routedType = encoder.columns().get(routed).type();
    router = routing.router(routedType);
  }

  /** Checks that the network has nothing from behind the restored checkpoint, which the job would write again. */
  private void check(Position stored, String source) {
    if (!stored.source().equals(source)) {
      throw new ConflictException("the routing has changed since " + stored.writer() + " wrote, so keys could move",
          "Restore the routing, or start a job without this state and with another sink.name, on new input.");
    }
    // Without checkpoints, subtasks commit as they end, and a retry must produce the same rows.
    boolean retry = epoch == 1 && stored.next() == 1 && Commit.isOf(stored, run);
    if (stored.next() >= epoch && !retry) {
      throw new ConflictException(stored.writer() + " has written rows after checkpoint " + (stored.next() - 1)
          + ", but the job starts " + (epoch == 1 ? "without one" : "from checkpoint " + (epoch - 1))
          + ", so they would be doubled", "Start it from its latest checkpoint or savepoint. For input that was "
          + "never written, start without the sink's state and with another sink.name. No two sinks may share one.");
    }
  }

  @Override
  public void write(T record, Context context) {
    RowKind kind = sink.kind.apply(record);
    if (kind != RowKind.INSERT && !sink.upserts) {
      throw new WeirException("42809", "a sink that only inserts has received " + kind,
          "Write changes to a table, and declare its primary key. A compiled plan also needs sink.on-conflict = "
              + "'replace', which overwrites rows that have the same key.");
    }
    // The row before an update can have another key than the one after it.
    Encoder.Op op = !sink.upserts ? Encoder.Op.INSERT
        : kind == RowKind.DELETE || kind == RowKind.UPDATE_BEFORE ? Encoder.Op.DELETE : Encoder.Op.UPSERT;
    Object[] values = sink.values.apply(record);
    int part = router == null ? 0 : router.route(Values.convert(routedType, values[routed], true));
    buffer(parts.get(part).changes.add(op, values));
  }

  private void buffer(long bytes) {
    buffered += bytes;
    if (buffered > sink.bufferBytes) {
      throw new WeirException("54000", "the rows since the last checkpoint exceed sink.buffer-size, "
          + sink.bufferBytes + " bytes", "Enable checkpoints or shorten their interval, or raise the option.");
    }
  }

  @Override
  public void flush(boolean endOfInput) {
    ended = endOfInput;
  }

  @Override
  public Collection<Commit> prepareCommit() {
    List<Commit> commits = new ArrayList<>();
    for (Part part : parts) {
      buffer(part.changes.finish());
      List<Batch> batches = part.changes.take();
      long now = System.nanoTime();
      if (!batches.isEmpty()) {
        active.put(part.name, now);
      }
      boolean becomesIdle = parallel && now - active.getOrDefault(part.name, now) > sink.idleTimeout.toNanos();
      if (becomesIdle) {
        active.remove(part.name);
      }
      if (!batches.isEmpty() || ended || becomesIdle) {
        commits.add(new Commit(part.name, writer, part.source, run, epoch, batches, ended));
      }
    }
    buffered = 0;
    return commits;
  }

  @Override
  public List<String> snapshotState(long checkpointId) {
    epoch = checkpointId + 1;
    return List.copyOf(names);
  }

  @Override
  public void close() {
    IN_USE.remove(claim, run);
  }
}
