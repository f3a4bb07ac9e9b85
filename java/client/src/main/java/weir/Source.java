package weir;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import weir.codec.Bytes;
import weir.codec.Definition;
import weir.codec.Definition.Weighted;
import weir.codec.Index;
import weir.codec.Keys;
import weir.error.UnsupportedException;
import weir.error.WeirException;
import weir.proof.AccessPath;
import weir.proof.Blinding;
import weir.proof.Catalog;
import weir.proof.Leaf;
import weir.proof.Log;
import weir.proof.Range;
import weir.proof.State;
import weir.proof.Trees;
import weir.value.Column;
import weir.value.Kind;
import weir.value.Row;
import weir.value.Type;
import weir.value.Values;

/**
 * A relation whose rows can be read in a state.
 *
 * @param stream the stream whose log has the rows, or null if they are in a tree
 * @param lossy whether rows of that stream have expired or been erased
 * @param stale which link is too far behind its source, or null if none is or the client accepts that
 */
record Source(Network network, State state, Definition definition, Definition stream, boolean lossy,
    String stale, List<String> warnings) {
  private static final String USE_SQL = "Read a materialized view, or query a light node.";

  static Source newest(Network network, String name) {
    return open(network, network.newest(), name).requireFresh();
  }

  static Source open(Network network, State state, String name) {
    return network.read(state, name, catalog -> of(network, state, catalog, network.find(catalog, name)));
  }

  static Source of(Network network, State state, Catalog catalog, Catalog.Relation relation) {
    Definition d = relation.definition();
    Catalog.Relation base = d.kind() == Definition.ON_TIME ? catalog.relation(d.parent()) : relation;
    boolean inLog = base.definition().kind() == Definition.STREAM;
    if (!inLog && !d.isStored()) {
      throw new UnsupportedException("the " + d.kindName() + " \"" + d.name() + "\" cannot be verified by key",
          USE_SQL);
    }
    relation.requireLive();
    if (d.kind() == Definition.ERRORS) {
      catalog.relation(d.parent()).requireLive();
    }
    String[] links = relation.status().reason().split("; ");
    boolean stale = links.length > 1 && links[0].endsWith(" (stale)") && d.kind() != Definition.ERRORS
        && !network.allowsStale();
    if (!network.demand().isEmpty()) {
      RulesReader.read(catalog, d.id()).require(network.demand());
    }
    List<String> warnings = new ArrayList<>(Catalog.warnings(List.of(relation), catalog::relation));
    boolean lossy = base.status().completeFrom().stream().anyMatch(offset -> offset > 0);
    if (lossy) {
      warnings.add("\"" + d.name() + "\" lacks rows that have expired or been erased");
    }
    return new Source(network, state, d, inLog ? base.definition() : null, lossy, stale ? links[1] : null, warnings);
  }

  Source requireFresh() {
    if (stale != null) {
      throw new WeirException("57P03", "\"" + definition.name() + "\" is stale: " + stale,
          "See weir_links, or accept stale rows with allowStale.");
    }
    return this;
  }

  /** Returns the columns of the rows that are read, including hidden ones. */
  List<Column> allColumns() {
    Stream<Column> own = (stream == null ? definition : stream).fields().stream().map(Definition.Field::column);
    return Stream.concat(own, stream == null ? Stream.of() : Leaf.COLUMNS.stream()).toList();
  }

  /** Returns the positions in allColumns of the named columns, or of those that * shows. -1 stands for none. */
  List<Integer> positions(List<String> names) {
    List<Integer> visible = (stream == null ? definition : stream).visible();
    List<Column> all = allColumns();
    return names.isEmpty() ? visible : names.stream().map(name -> IntStream.range(0, all.size())
        .filter(i -> all.get(i).name().equals(name) && (visible.contains(i) || Leaf.COLUMNS.contains(all.get(i))))
        .findFirst().orElse(-1)).toList();
  }

  static Row project(List<Column> columns, List<Integer> positions, Object[] row) {
    Object[] values = new Object[positions.size()];
    Arrays.setAll(values, i -> row[positions.get(i)]);
    return new Row(columns, values);
  }

  Log.Span span(long minOffset, long maxOffset, long minHeight) {
    return new Log.Span(minOffset, maxOffset, minHeight, definition == stream && stream.showsLateRows());
  }

  Answer read(KeyRange range, boolean single) {
    List<Weighted> found = stream == null ? readTree(range, single) : readLog(range, single);
    List<Integer> positions = positions(List.of());
    List<Column> columns = positions.stream().map(allColumns()::get).toList();
    List<Row> rows = new ArrayList<>();
    for (Weighted row : found) {
      for (long i = 0; i < row.weight() && rows.size() < most(range); i++) {
        rows.add(project(columns, positions, row.values()));
      }
    }
    if (range.limit == 0 && rows.size() > KeyRange.MAX_ROWS) {
      throw new WeirException("54000", "the range has more than " + KeyRange.MAX_ROWS + " rows",
          "Narrow it, set a limit, or read a snapshot with changes.");
    }
    return new Answer(rows, state.height(), state.block().time(), state.header().name(), warnings);
  }

  private static int most(KeyRange range) {
    return range.limit > 0 ? range.limit : KeyRange.MAX_ROWS + 1;
  }

  private void checkColumns(KeyRange range, List<String> key, boolean single) {
    int given = range.prefix.size() + (range.lower != null || range.upper != null ? 1 : 0);
    if (given > key.size() || single && given < key.size()) {
      throw new WeirException("22023", "\"" + definition.name() + "\" has the key (" + String.join(", ", key) + ")",
          "Pass a value for each key column, or read a range.");
    }
  }

  private List<Weighted> readLog(KeyRange range, boolean single) {
    checkColumns(range, List.of("weir_offset"), single);
    KeyRange.Bound point = range.prefix.isEmpty() ? null : new KeyRange.Bound(range.prefix.get(0), true);
    KeyRange.Bound lower = point != null ? point : range.lower;
    KeyRange.Bound upper = point != null ? point : range.upper;
    long min = lower == null ? 0 : Math.max(0, offset(lower) + (lower.inclusive() ? 0 : 1));
    long max = upper == null ? Long.MAX_VALUE : offset(upper) - (upper.inclusive() ? 0 : 1);
    List<Weighted> rows = new ArrayList<>();
    while (min >= 0 && min <= max && rows.size() < most(range)) { // min overflows behind the last page
      // Without a lower bound, the rows that are lost are skipped.
      Log.Span span = lossy && lower == null ? state.retained(stream, span(min, max, 0)) : span(min, max, 0);
      if (span == null) {
        break;
      }
      State.LogPage page = state.logPage(stream, span);
      page.rows().forEach(row -> rows.add(new Weighted(row, 1)));
      min = page.last() + 1;
    }
    return rows;
  }

  private static long offset(KeyRange.Bound bound) {
    Long offset = (Long) Values.convert(Type.of(Kind.BIGINT), bound.value());
    return offset == null ? -1 : Math.max(-1, Math.min(offset, Long.MAX_VALUE - 1));
  }

  private AccessPath path(String index) {
    if (index == null && definition.primaryIndex() == 0) {
      return AccessPath.of(definition);
    }
    return network.read(state, Arrays.asList(definition.id(), index), catalog -> AccessPath.of(catalog.index(definition,
        index == null ? (Integer) definition.primaryIndex()
            : catalog.lookUp(definition.schema(), Catalog.RELATION_NAMES, index))));
  }

  private List<Weighted> readTree(KeyRange range, boolean single) {
    AccessPath path = path(range.index);
    List<Column> key = path.parts().stream().map(part -> definition.column(part.column())).toList();
    checkColumns(range, key.stream().map(Column::name).toList(), single);
    int fixed = range.prefix.size();
    if (range.limit > 0) {
      key.subList(fixed, key.size()).forEach(column -> checkComparable(column, true));
    }
    Range wanted = path.range(IntStream.range(0, fixed).mapToObj(i -> operand(key.get(i), range.prefix.get(i), false))
        .toList(), range.lower == null ? null
            : new AccessPath.Cut(operand(key.get(fixed), range.lower.value(), true), !range.lower.inclusive()),
        range.upper == null ? null
            : new AccessPath.Cut(operand(key.get(fixed), range.upper.value(), true), range.upper.inclusive()));
    Range stored = path.stored(wanted);
    Definition blinded = path.unit()[0] == Range.ROWS && Blinding.canProve(definition, stored) ? definition : null;
    List<Weighted> rows = new ArrayList<>();
    // Keys that were truncated to the same bytes are in no order, so all of them must be read, filtered and sorted.
    boolean truncated = false;
    for (Range rest = stored; !rest.isEmpty() && (rows.size() < most(range) || truncated); ) {
      State.Page page = state.page(new State.Request(rest, truncated ? 0 : range.limit, 0, null, blinded));
      for (Trees.Entry entry : page.entries()) {
        Weighted row = definition.decodeEntry(entry.value());
        truncated |= entry.key().length > path.keyBytes();
        if (!truncated || wanted.contains(fullKey(path, row))) {
          rows.add(row);
        }
      }
      rest = rest.from(page.end());
    }
    if (truncated) {
      rows.sort(Comparator.comparing(row -> fullKey(path, row), Arrays::compareUnsigned));
    }
    return rows;
  }

  private byte[] fullKey(AccessPath path, Weighted row) {
    List<byte[]> columns = new ArrayList<>();
    for (Index.Part part : path.parts()) {
      Type type = definition.column(part.column()).type();
      boolean encodable = type.scalar().kind() != Kind.RECORD && !type.scalar().kind().isRange();
      columns.add(encodable ? Keys.column(type, row.values()[part.column()]) : Bytes.of(Keys.NOT_NULL));
    }
    return path.key(columns);
  }

  /** Checks that the keys of a column compare as its values do: for equality, or also for their order. */
  private static void checkComparable(Column column, boolean ordering) {
    Type scalar = column.type().scalar();
    if (scalar.isOpaqueText() || scalar.kind() == Kind.RECORD || ordering && scalar.enumNumber() > 0) {
      throw new UnsupportedException("a key range cannot compare the values of \"" + column.name() + "\"", USE_SQL);
    }
  }

  /** Encodes a value that a column is compared with, and that need not fit the column's modifier. */
  private static byte[] operand(Column column, Object value, boolean ordering) {
    checkComparable(column, ordering);
    Type loose = column.type().unbounded();
    return Keys.column(loose, Values.convert(loose, value, true));
  }
}
