package weir;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weir.Changes.Change;
import weir.codec.Bytes;
import weir.codec.Definition;
import weir.codec.In;
import weir.codec.Out;
import weir.codec.Status;
import weir.error.SchemaChangedException;
import weir.error.WeirException;
import weir.proof.AccessPath;
import weir.proof.Catalog;
import weir.proof.Difference;
import weir.proof.Log;
import weir.proof.Range;
import weir.proof.State;
import weir.proof.Trees;
import weir.value.Column;
import weir.value.Integers;
import weir.value.Row;

/**
 * The verified changes of a table, a stream or a materialized view. It proves that none is missing. After an
 * exception, it is where it was before. It is not thread-safe, and holds no resources.
 */
public final class Changefeed {
  private static final int SNAPSHOT_PAGE = 8192;
  private static final String START_AGAIN = "Start again with a snapshot, and discard the rows that you have.";

  /**
   * The place of a feed. It has delivered the state at the height from, or nothing if that is 0. If next is not
   * empty, it has also delivered the changes up to the height to, below that key or offset.
   *
   * @param shape a digest of the columns, which must remain the same
   */
  private record Cursor(int relation, long from, long to, byte[] next, String shape, List<String> columns) {
    /** The last part is the history of a private database. */
    private static final Pattern TEXT = Pattern.compile(
        "(\\d{1,9})-(\\d{1,18})-(\\d{1,18})-((?:\\p{XDigit}{2})*+)-(\\p{XDigit}{16})-(\\d{1,4})(|-\\p{XDigit}{16})");

    @Override
    public String toString() {
      return relation + "-" + from + "-" + to + "-" + Bytes.hex(next) + "-" + shape + "-" + columns.size();
    }
  }

  /** A relation at one height, with the feed's columns. */
  private record Side(Source source, List<Integer> positions, List<Column> columns, String shape, Instant watermark) {
    Range all() {
      return Range.all(AccessPath.of(source.definition()).unit());
    }

    Row row(Object[] values) {
      return Source.project(columns, positions, values);
    }
  }

  private final Network network;
  private final String name;
  private final long until;
  private final boolean coalesce;
  /** What follows the text of each cursor. */
  private final String suffix;
  private Cursor cursor;
  /** The relation at cursor.from and at cursor.to, or null if it has not been opened yet. */
  private Side older;
  private Side newer;
  /** The root of older's tree, or null if it is not known. */
  private byte[] olderRoot;
  private final List<Column> columns;

  private Changefeed(Builder b) {
    network = b.network;
    name = b.name;
    until = b.until;
    coalesce = b.coalesce;
    Matcher stored = Cursor.TEXT.matcher(b.cursor == null ? "" : b.cursor);
    if (b.cursor != null && !stored.matches()) {
      throw new WeirException("22023", "the cursor is invalid", "Pass the unchanged cursor of a page.");
    }
    State state = network.newest();
    String history = network.headers().history();
    suffix = history.isEmpty() ? "" : "-" + history;
    if (b.cursor != null && !stored.group(7).equals(suffix)) {
      throw new SchemaChangedException("the cursor is from another database, or from before this one was created "
          + "again or recovered", START_AGAIN);
    }
    state = until < state.height() ? network.headers().at(until) : state;
    Catalog.Relation relation = network.read(state, name, catalog -> network.find(catalog, name));
    List<String> names = b.columns.isEmpty() ? relation.definition().visible().stream()
        .map(i -> relation.definition().column(i).name()).toList() : b.columns;
    if (b.cursor == null) {
      cursor = new Cursor(relation.definition().id(), 0, 0, Bytes.EMPTY, null, names);
      Side first = open(state, false);
      long from = b.snapshot ? 0 : b.after > 0 ? b.after : state.height();
      cursor = new Cursor(cursor.relation, from, from, Bytes.EMPTY, first.shape, names);
      columns = first.columns;
    } else {
      // Columns that were added since are not part of the feed.
      int count = b.columns.isEmpty() ? Math.min(names.size(), Integer.parseInt(stored.group(6))) : names.size();
      cursor = new Cursor(Integer.parseInt(stored.group(1)), Long.parseLong(stored.group(2)),
          Long.parseLong(stored.group(3)), Bytes.unhex(stored.group(4)), stored.group(5), names.subList(0, count));
      columns = open(state, false).columns;
    }
  }

  /** Returns the columns of the rows. */
  public List<Column> columns() {
    return columns;
  }

  /** Reports whether the feed has reached the height given to {@link Builder#until}. */
  public boolean isFinished() {
    return cursor.next.length == 0 && cursor.from >= until;
  }

  /**
   * Returns the next page. If there is no new block, it waits for a few seconds, and returns nothing.
   *
   * @throws SchemaChangedException if the relation was replaced, or its key or one of the feed's columns has changed
   */
  public Optional<Changes> poll() {
    if (isFinished() || newer == null && !advance()) {
      return Optional.empty();
    }
    List<Change> changes = new ArrayList<>();
    byte[] next = newer.source.stream() != null ? readLog(changes) : readTree(changes);
    Side side = newer;
    boolean snapshot = cursor.from == 0;
    long height = side.source.state().height();
    cursor = new Cursor(cursor.relation, next == null ? height : cursor.from, height, next == null ? Bytes.EMPTY : next,
        cursor.shape, cursor.columns);
    if (next == null) {
      older = newer;
      newer = null;
    }
    return Optional.of(new Changes(changes, height, snapshot, next == null, next == null ? side.watermark : null,
        side.source.warnings(), cursor + suffix));
  }

  /** Chooses the next height, and opens the relation there. */
  private boolean advance() {
    // A bounded snapshot is of the last height itself.
    long least = cursor.from == 0 && until < Long.MAX_VALUE ? until : Math.max(cursor.from + 1, cursor.to);
    State known = network.headers().known();
    State newest = !coalesce && cursor.from > 0 && known.height() >= least ? known : network.headers().poll(least);
    if (newest == null) {
      return false;
    }
    long last = Math.min(newest.height(), until);
    // A log has all its rows at any later height, so it needs no older state.
    boolean isLog = network.read(newest, List.of("kind", name), catalog -> {
      Catalog.Relation now = catalog.relation(cursor.relation);
      return now != null && !now.definition().isStored();
    });
    long height = isLog ? last : cursor.next.length > 0 ? cursor.to : coalesce || cursor.from == 0 ? last : least;
    // A view that is being refilled has no rows to compare.
    for (; newer == null && height <= last; height++) {
      newer = openNext(height);
    }
    if (newer == null) {
      network.headers().poll(last + 1);
    }
    return newer != null;
  }

  /**
   * Opens the relation at a later height, or returns null to pass over that. Failed rows and stale links stop the feed
   * only for as long as the newest state has them.
   */
  private Side openNext(long height) {
    Side side = null;
    try {
      side = open(network.headers().at(height), height < until);
    } catch (WeirException e) {
      if (!e.sqlState().equals("22000") || height >= until) {
        throw e;
      }
      open(network.newest(), false);
    }
    if (side != null && side.source.stale() != null) {
      State now = network.newest();
      if (now.height() < until) {
        open(now, false).source.requireFresh();
      }
    }
    return side;
  }

  private Side open(State state, boolean mayBeFilling) {
    return network.read(state, List.of("feed", name), catalog -> {
      Integer named = catalog.resolve(name, network.searchPath());
      Catalog.Relation relation = catalog.relation(cursor.relation);
      if (relation == null || named != null && named != cursor.relation) {
        throw new SchemaChangedException("at height " + state.height() + ", " + name
            + " is not the relation that the feed began with", START_AGAIN);
      } else if (mayBeFilling && relation.status().state() == Status.BACKFILLING) {
        return null;
      }
      Source source = Source.of(network, state, catalog, relation);
      List<Integer> positions = source.positions(cursor.columns);
      if (positions.contains(-1)) {
        String problem = name + " has no column \"" + cursor.columns.get(positions.indexOf(-1)) + "\"";
        throw cursor.shape == null ? new WeirException("42703", problem, "")
            : new SchemaChangedException(problem + " at height " + state.height(), START_AGAIN);
      }
      String shape = shapeOf(source, positions);
      if (cursor.shape != null && !shape.equals(cursor.shape)) {
        throw new SchemaChangedException("at height " + state.height() + ", the key or the columns of " + name
            + " are not those that the feed began with", START_AGAIN);
      }
      return new Side(source, positions, positions.stream().map(source.allColumns()::get).toList(), shape,
          watermark(catalog, source));
    });
  }

  /** The columns of a view correspond by name. Others keep their positions, so that two cannot swap their names. */
  private static String shapeOf(Source source, List<Integer> positions) {
    Definition d = source.definition();
    List<Column> all = source.allColumns();
    Out out = new Out();
    for (int i : positions) {
      Column column = all.get(i);
      out.text(column.name()).text(column.type().toString()).varint(column.type().modifier())
          .varint(d.kind() == Definition.VIEW || i >= d.fields().size() ? 0 : i);
      // A log retracts no row that has an old label. Other relations are rewritten, and their rows replaced.
      if (source.stream() != null && source.stream().relabelings(i) > 0) {
        out.i64(source.stream().relabelings(i));
      }
    }
    d.key().forEach(i -> out.text(d.kind() == Definition.VIEW ? d.column(i).name() : i.toString()));
    return Bytes.hex(Bytes.head(Bytes.sha256(out.finish()), 8));
  }

  private static Instant watermark(Catalog catalog, Source source) {
    Definition d = source.stream() != null ? source.stream() : source.definition();
    byte[] value = Relation.watermarkOf(d) == null ? null : catalog.value(Range.WATERMARKS,
        new Out().u8(0x10).u32(d.id()).u8(source.stream() != null ? 0 : 0x20).finish());
    long micros = value == null ? Long.MIN_VALUE : new In(value).i64();
    return micros <= Long.MIN_VALUE + 1 ? null : Integers.instant(micros);
  }

  /** Adds a page of rows, and returns the offset at which the next begins, or null. */
  private byte[] readLog(List<Change> changes) {
    Source source = newer.source;
    Log.Span span = source.span(cursor.next.length == 0 ? 0 : new In(cursor.next).i64(), Long.MAX_VALUE,
        cursor.from + 1);
    span = cursor.from == 0 && source.lossy() ? source.state().retained(source.stream(), span) : span;
    if (span == null) {
      return null;
    }
    State.LogPage page = source.state().logPage(source.stream(), span);
    page.rows().forEach(row -> changes.add(new Change(null, newer.row(row), 1)));
    return page.last() == Long.MAX_VALUE ? null : new Out().i64(page.last() + 1).finish();
  }

  /** Adds a page of changes, and returns the key at which the next begins, or null. */
  private byte[] readTree(List<Change> changes) {
    Range range = cursor.next.length == 0 ? newer.all() : newer.all().from(cursor.next);
    if (cursor.from > 0 && older == null) {
      older = open(network.headers().at(cursor.from), false);
      olderRoot = null;
    }
    // After TRUNCATE or a replacement, the rows are in another unit.
    boolean sameUnit = older != null && Arrays.equals(older.all().unit(), range.unit());
    if (sameUnit && olderRoot == null) {
      olderRoot = older.source.state().page(new State.Request(older.all(), 1)).root();
    }
    State.Page page = newer.source.state().page(
        new State.Request(range, older == null ? SNAPSHOT_PAGE : 0, cursor.from, sameUnit ? olderRoot : null, null));
    byte[] end = page.end();
    List<Difference.Change> entries = page.changes();
    if (entries == null) {
      State.Page old = older == null ? new State.Page(List.of(), end, null, null)
          : older.source.state().page(new State.Request(older.all().from(range.lo()).upTo(end), 0));
      end = old.end();
      entries = Difference.join(old.entries(), below(page.entries(), end));
    }
    entries.stream().filter(e -> !sameUnit || !Arrays.equals(e.before(), e.after())).forEach(e -> add(changes, e));
    if (!Arrays.equals(end, range.hi())) {
      return end;
    }
    olderRoot = page.root();
    return null;
  }

  private static List<Trees.Entry> below(List<Trees.Entry> entries, byte[] end) {
    return entries.stream().filter(entry -> Bytes.less(entry.key(), end)).toList();
  }

  private void add(List<Change> changes, Difference.Change entry) {
    Definition.Weighted old = entry.before() == null ? null : older.source.definition().decodeEntry(entry.before());
    Definition.Weighted now = entry.after() == null ? null : newer.source.definition().decodeEntry(entry.after());
    Row before = old == null ? null : older.row(old.values());
    Row after = now == null ? null : newer.row(now.values());
    long removed = old == null ? 0 : old.weight();
    long added = now == null ? 0 : now.weight();
    long both = Math.min(removed, added);
    if (removed > both) {
      changes.add(new Change(before, null, removed - both));
    }
    if (both > 0 && !before.equals(after)) {
      changes.add(new Change(before, after, both));
    }
    if (added > both) {
      changes.add(new Change(null, after, added - both));
    }
  }

  /** The configuration of a changefeed. By default, it has the changes after the newest block. */
  public static final class Builder {
    private final Network network;
    private final String name;
    private List<String> columns = List.of();
    private boolean snapshot;
    private boolean coalesce;
    private long after;
    private long until = Long.MAX_VALUE;
    private String cursor;

    Builder(Network network, String name) {
      this.network = network;
      this.name = name;
    }

    /** Selects columns by their exact names. A stream also has weir_offset, weir_height, weir_time, weir_producer. */
    public Builder columns(String... names) {
      columns = List.of(names);
      return this;
    }

    /** Begins with all rows: those at the newest height, or at that of {@link #until}. */
    public Builder snapshot() {
      snapshot = true;
      return this;
    }

    /** Begins with the changes after a block. */
    public Builder after(long height) {
      after = positive(height);
      return this;
    }

    /** Continues behind a page, whatever the feed would begin with. A cursor of null is ignored. */
    public Builder resume(String pageCursor) {
      cursor = pageCursor;
      return this;
    }

    /** Ends after a block. */
    public Builder until(long height) {
      until = positive(height);
      return this;
    }

    private static long positive(long height) {
      if (height < 1) {
        throw new IllegalArgumentException("a height must be at least 1");
      }
      return height;
    }

    /** Catches up with the net change of several blocks, instead of block by block. A stream always does. */
    public Builder coalesce() {
      coalesce = true;
      return this;
    }

    /** Opens the feed. */
    public Changefeed open() {
      if (snapshot && after > 0) {
        throw new IllegalArgumentException("a feed begins either with a snapshot or after a height");
      }
      return new Changefeed(this);
    }
  }
}
