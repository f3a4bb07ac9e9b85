package weir.flink;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.SourceEvent;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.core.io.InputStatus;
import org.apache.flink.types.RowKind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import weir.Changefeed;
import weir.Changes;
import weir.Client;
import weir.Relation;
import weir.error.WeirException;
import weir.value.Row;

/**
 * Emits the pages of a changefeed, while another thread fetches the next. A page is emitted in one call, so no
 * checkpoint falls between its rows and its cursor.
 *
 * <p>Changes come in the order of Weir's keys, so a row can come before the deletion of the one that it replaces. All
 * changes up to a height are therefore joined into one page, whose deletions are emitted first.
 */
final class FeedReader<T> implements SourceReader<T, Feed> {
  private static final Logger LOG = LoggerFactory.getLogger(FeedReader.class);

  private final WeirSource<T> source;
  private final SourceReaderContext context;
  private final ExecutorService fetcher = Executors.newSingleThreadExecutor(task -> new Thread(task, "weir-source"));
  /** Null before the split has arrived, and after its end. */
  private Feed split;
  private boolean noMoreSplits;
  private boolean becomesIdle;
  /** The next page, or nothing at the end. Without a split, it completes when there is news of one. */
  private CompletableFuture<Optional<Changes>> next = new CompletableFuture<>();
  private List<String> warned = List.of();
  private volatile long height;

  // The fetcher sets these before it completes the first page.
  private Changefeed feed;
  private int eventTime;
  private boolean isStream;
  /** The positions of the key among the columns. Empty if there is none, or if a part of it is not read. */
  private List<Integer> key;

  FeedReader(WeirSource<T> source, SourceReaderContext context) {
    this.source = source;
    this.context = context;
    context.metricGroup().gauge("weirHeight", () -> height);
  }

  @Override
  public void start() {
    if (split == null) {
      context.sendSplitRequest();
    }
  }

  @Override
  public void addSplits(List<Feed> splits) {
    Feed start = splits.get(0);
    split = start;
    CompletableFuture<?> waiting = next;
    next = CompletableFuture.supplyAsync(() -> {
      open(start);
      return fetch();
    }, fetcher);
    waiting.complete(null);
  }

  private void open(Feed start) {
    Client client = source.settings.connect(false); // without a key, it has nothing to close
    String relation = source.settings.get("relation");
    Changefeed.Builder builder = client.changes(relation).columns(source.columns).coalesce()
        .resume(start.cursor().isEmpty() ? null : start.cursor());
    builder = start.after() == 0 ? builder.snapshot() : builder.after(start.after());
    feed = (start.until() == 0 ? builder : builder.until(start.until())).open();
    Relation described = client.describe(relation);
    List<String> columns = Arrays.asList(source.columns);
    eventTime = columns.indexOf(described.watermark());
    isStream = described.isStream();
    key = columns.containsAll(described.key()) ? described.key().stream().map(columns::indexOf).toList() : List.of();
  }

  private Optional<Changes> fetch() {
    List<Changes.Change> changes = new ArrayList<>();
    while (!feed.isFinished()) {
      Changes page = feed.poll().orElse(null);
      if (page == null) {
        continue;
      } else if (isStream || page.snapshot()) {
        return Optional.of(page);
      }
      changes.addAll(page.changes());
      if (changes.size() > source.bufferRows) {
        throw new WeirException("54000", "the changes up to height " + page.height() + " exceed scan.buffer-rows, "
            + source.bufferRows, "Raise the option. The task manager keeps that many rows in memory.");
      } else if (page.complete()) {
        return Optional.of(
            new Changes(changes, page.height(), false, true, page.watermark(), page.warnings(), page.cursor()));
      }
    }
    return Optional.empty();
  }

  @Override
  public void notifyNoMoreSplits() {
    noMoreSplits = true;
    if (split == null) {
      next.complete(null);
    }
  }

  /** The only event is {@link WeirSource.Idle}. */
  @Override
  public void handleSourceEvents(SourceEvent event) {
    becomesIdle = true;
    next.complete(null);
  }

  @Override
  public CompletableFuture<Void> isAvailable() {
    return next.handle((page, failure) -> null);
  }

  @Override
  public InputStatus pollNext(ReaderOutput<T> output) throws InterruptedException {
    if (becomesIdle) {
      becomesIdle = false;
      next = new CompletableFuture<>();
      output.markIdle(); // or it would hold back the watermark
    }
    if (split == null || !next.isDone()) {
      return split == null && noMoreSplits ? InputStatus.END_OF_INPUT : InputStatus.NOTHING_AVAILABLE;
    }
    Changes page;
    try {
      page = next.get().orElse(null);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
    }
    if (page == null) {
      split = null;
      return InputStatus.END_OF_INPUT;
    }
    next = CompletableFuture.supplyAsync(this::fetch, fetcher);
    emit(page, output);
    split = new Feed(split.after(), split.until(), page.cursor());
    return InputStatus.MORE_AVAILABLE;
  }

  private void emit(Changes page, ReaderOutput<T> output) {
    for (Changes.Change change : page.changes()) {
      for (long i = 0; i < change.count() && !isUpdate(change); i++) {
        collect(output, RowKind.DELETE, change.before());
      }
    }
    for (Changes.Change change : page.changes()) {
      boolean update = isUpdate(change);
      for (long i = 0; i < change.count(); i++) {
        collect(output, RowKind.UPDATE_BEFORE, update ? change.before() : null);
        collect(output, update ? RowKind.UPDATE_AFTER : RowKind.INSERT, change.after());
      }
    }
    if (page.watermark() != null) {
      // Weir's watermark is the first time that is not late, and Flink's the last that is.
      output.emitWatermark(new Watermark(millis(page.watermark()) - 1));
    }
    if (!page.warnings().equals(warned)) {
      warned = page.warnings();
      warned.forEach(LOG::warn);
    }
    height = page.height();
  }

  /** Reports whether a row keeps its key. Flink may drop the row before an update, so nothing else is one. */
  private boolean isUpdate(Changes.Change change) {
    return change.before() != null && change.after() != null && !key.isEmpty()
        && key.stream().allMatch(i -> Objects.deepEquals(change.before().get(i), change.after().get(i)));
  }

  private void collect(ReaderOutput<T> output, RowKind kind, Row row) {
    if (row != null && eventTime >= 0 && row.get(eventTime) != null) {
      output.collect(source.converter.apply(kind, row), millis(Columns.instant(row.get(eventTime))));
    } else if (row != null) {
      output.collect(source.converter.apply(kind, row));
    }
  }

  /** Returns the milliseconds of a time. The infinities stay within the range of a long, and apart from its ends. */
  private static long millis(Instant time) {
    return Math.abs(time.getEpochSecond()) < Long.MAX_VALUE / 2000 ? time.toEpochMilli()
        : Long.signum(time.getEpochSecond()) * (Long.MAX_VALUE / 2);
  }

  @Override
  public List<Feed> snapshotState(long checkpointId) {
    return split == null ? List.of() : List.of(split);
  }

  @Override
  public void close() {
    fetcher.shutdownNow();
  }
}
