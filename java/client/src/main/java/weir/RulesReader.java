package weir;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import weir.codec.Bytes;
import weir.codec.CatalogObject;
import weir.codec.Definition;
import weir.codec.Keys;
import weir.codec.Out;
import weir.codec.Routine;
import weir.error.UnsupportedException;
import weir.proof.Catalog;
import weir.proof.Range;
import weir.value.Kind;
import weir.value.Type;

/** Reads the rules behind objects. A proof file has the proofs for exactly this sequence of reads. */
final class RulesReader {
  /** The protocol version from which proofs have the sources of closed periods, and then the writers. */
  static final int EXTENDED = 5;
  private static final String CLOSED = "_closed";
  private static final String ASK = ", which takes an attested answer or weir verify to check";

  private final Catalog catalog;
  private final Definition history;
  private final Definition roles;
  private final Map<Integer, CatalogObject> seen = new HashMap<>();
  private final Map<String, List<String>> members = new HashMap<>();
  private final List<CatalogObject> found = new ArrayList<>();
  private final Map<Integer, Approvals> changes = new HashMap<>();
  /** The closing view of each table that has one. */
  private final Map<Integer, Integer> closers = new HashMap<>();
  private final Map<Integer, Approvals.Result> pasts = new HashMap<>();
  /** The functions that only stored expressions reach, and of which those have a copy. */
  private final Set<Integer> embedded = new HashSet<>();
  /** The functions of the generated columns of each agreed table or stream. */
  private final Map<Integer, List<Integer>> generators = new HashMap<>();
  private final Set<String> gaps = new LinkedHashSet<>();

  RulesReader(Catalog catalog, Collection<Integer> named, long protocol) {
    this.catalog = catalog;
    history = systemTable("weir_definitions");
    roles = systemTable("weir_joint_roles");
    reach(named);
    for (int i = 0; i < found.size(); i++) {
      findCloser(found.get(i), protocol);
    }
    if (protocol >= EXTENDED) {
      reachStored();
    }
    found.sort((a, b) -> Integer.compare(a.id(), b.id()));
    Map<Integer, Long> since = copiedSince();
    for (CatalogObject o : found) {
      pasts.put(o.id(), changes.get(o.id()).since(since.getOrDefault(o.id(), 0L)));
      checkEarlier(o, pasts.get(o.id()));
    }
    // After a gap, the proofs of a file are those of other reads.
    for (int i = 0; gaps.isEmpty() && i < found.size(); i++) {
      if (lostSource(found.get(i), protocol)) {
        gaps.add(Rules.unknownHistory(found.get(i).name()));
      }
    }
  }

  /** Returns the rules behind a relation. */
  static Rules read(Catalog catalog, int relation) {
    return new RulesReader(catalog, List.of(relation), catalog.protocol()).rules(List.of(), false);
  }

  /** Reports whether a file has further proofs: of writers, or of what only earlier formulas use. */
  boolean leavesProofs() {
    return !gaps.isEmpty() || found.stream().anyMatch(this::isJointTable);
  }

  /**
   * Returns the rules of a query that scans some relations. If it inlines a plain view or a function, only its SQL
   * says whether it reads them past the views.
   */
  Rules rules(Collection<Integer> scanned, boolean inlines) {
    Set<Integer> indirect = new HashSet<>();
    found.forEach(o -> o.dependencies().forEach(id -> indirect.addAll(List.of(id, parentOf(seen.get(id))))));
    Out meanings = new Out().raw(Bytes.utf8("weir/rules/1"));
    List<Rules.Rule> rules = new ArrayList<>();
    List<Integer> readPastViews = new ArrayList<>();
    for (CatalogObject o : found) {
      Approvals.Result past = pasts.get(o.id());
      boolean agreed = changes.get(o.id()).isAgreed();
      meanings.raw(embedded.contains(o.id()) ? Bytes.EMPTY : o.meaning(!agreed)).raw(Bytes.utf8(past.superseded()));
      boolean deciding = isDeciding(o, agreed, !indirect.contains(o.id()));
      if (!deciding && isDeciding(o, agreed, scanned.stream().anyMatch(id -> id == o.id()
          || parentOf(seen.get(id)) == o.id()))) {
        deciding = readPastViews.add(rules.size());
        if (inlines) {
          gaps.add("the query may read \"" + o.name() + "\" past its views" + ASK);
        }
      }
      rules.add(new Rules.Rule(o.name(), o.owner(), o.sql(), members.get(o.owner()), past.proposals(),
          past.approvers(), deciding, past.earlier(), !o.option("append_only").isEmpty()));
    }
    byte[] hash = Bytes.sha256(meanings.finish());
    for (int position : readPastViews) {
      hash = Bytes.sha256(new Out().raw(hash).u32(position).finish());
    }
    return new Rules(gaps.isEmpty() ? Bytes.hex(hash) : "", rules, List.copyOf(gaps));
  }

  private void reach(Collection<Integer> named) {
    Map<Integer, CatalogObject> added = new TreeMap<>();
    List<Integer> queue = new ArrayList<>(named.stream().sorted().toList());
    for (int i = 0; i < queue.size(); i++) {
      if (!seen.containsKey(queue.get(i))) {
        CatalogObject object = catalog.object(queue.get(i));
        seen.put(queue.get(i), object);
        added.put(queue.get(i), object);
        queue.addAll(object == null ? List.of() : object.dependencies());
      }
    }
    for (CatalogObject o : added.values().stream().filter(o -> o != null && parentOf(o) == 0).toList()) {
      members.computeIfAbsent(o.owner(), owner -> rows(roles, Kind.TEXT, owner).stream()
          .flatMap(role -> Approvals.texts(role[1]).stream()).toList());
      changes.put(o.id(), new Approvals(o, isCollective(o), rows(history, Kind.BIGINT, (long) o.id())));
      found.add(o);
    }
  }

  /** Adds the functions that the generated columns, defaults and checks of agreed objects call. */
  private void reachStored() {
    for (int i = 0, first = found.size(); i < found.size(); i++) {
      CatalogObject o = found.get(i);
      if (i >= first) {
        if (o instanceof Routine f && !f.isInterpreted()) {
          embedded.add(o.id());
        }
        findCloser(o, EXTENDED);
      }
      if (o instanceof Definition d && (holdsRows(d) || d.kind() == Definition.TYPE)
          && changes.get(o.id()).isAgreed()) {
        generators.put(o.id(), d.storedCalls(false));
        reach(d.storedCalls(true));
      }
    }
  }

  private void findCloser(CatalogObject o, long protocol) {
    if (protocol >= EXTENDED) {
      reachSource(o);
    }
    if (closingView(o) != null) {
      closers.put(o.id(), closingView(o).id());
    }
  }

  /** Adds the closing view, and so its source, if an object holds closed or settled rows. */
  private void reachSource(CatalogObject o) {
    if (!closingNames(o).isEmpty() && closingView(o) == null) {
      Integer id = catalog.lookUp(((Definition) o).schema(), Catalog.RELATION_NAMES, closingNames(o).get(0));
      if (id != null && closes(catalog.object(id), o)) {
        reach(List.of(id));
      }
    }
  }

  /** Returns the names of the views that can show the closed or settled rows in a table. */
  private List<String> closingNames(CatalogObject o) {
    if (!isCollective(o) || !(o instanceof Definition d) || d.kind() != Definition.TABLE) {
      return List.of();
    }
    String stem = o.name().substring(0, Math.max(0, o.name().lastIndexOf('_')));
    if (o.name().endsWith(CLOSED)) {
      return List.of(stem, stem + "_adjustments");
    }
    return o.name().endsWith("_settled") ? List.of(stem + "_adjustments") : List.of();
  }

  private boolean closes(CatalogObject view, CatalogObject table) {
    return view instanceof Definition d && d.kind() == Definition.VIEW && closingNames(table).contains(d.name())
        && d.schema() == ((Definition) table).schema() && d.inputs().contains(table.id())
        && d.owner().equals(table.owner());
  }

  /** Returns a view among the rules that compares closed or settled rows with their source, or null. */
  private CatalogObject closingView(CatalogObject table) {
    return found.stream().filter(o -> closes(o, table)).findFirst().orElse(null);
  }

  /** Notes a gap unless the earlier formulas of an object have read only what its present one does. */
  private void checkEarlier(CatalogObject o, Approvals.Result past) {
    Set<Integer> present = new HashSet<>();
    o.dependencies().forEach(id -> present.addAll(List.of(id, parentOf(seen.get(id)))));
    if (closers.containsKey(o.id())) {
      present.add(closers.get(o.id()));
    }
    if (past.detached()) {
      gaps.add("\"" + o.name() + "\" keeps copies of other objects" + ASK);
    } else if (o instanceof Definition d && d.kind() == Definition.VIEW
        && o.dependencies().stream().anyMatch(id -> seen.get(id) == null)) {
      gaps.add(Rules.unknownHistory(o.name()));
    }
    for (Object[] end : past.ends()) {
      List<Integer> reads = Approvals.endedReads(end);
      if (reads == null) {
        gaps.add(Rules.unknownHistory(o.name()));
      } else if (!present.containsAll(reads)) {
        gaps.add("earlier rows of \"" + o.name() + "\" come from other objects" + ASK);
      }
    }
  }

  /** Reports whether a table was created for closed rows, together with a view that cannot be found. */
  private boolean lostSource(CatalogObject o, long protocol) {
    Approvals own = changes.get(o.id());
    if (!(o instanceof Definition d) || d.kind() != Definition.TABLE || !own.scriptedName().endsWith(CLOSED)
        || closers.containsKey(o.id()) && changes.get(closers.get(o.id())).firstHeight() == own.firstHeight()) {
      return false;
    }
    if (protocol < EXTENDED) {
      return true;
    }
    Approvals next = new Approvals(null, true, rows(history, Kind.BIGINT, o.id() + 1L));
    return next.firstHeight() == own.firstHeight()
        && next.scriptedName().equals(own.scriptedName().replaceFirst(CLOSED + "$", "_periods"));
  }

  /** Returns the objects whose earlier formulas live on in others, each with the height from which that is so. */
  private Map<Integer, Long> copiedSince() {
    Map<Integer, Long> since = new HashMap<>();
    generators.forEach((table, ids) -> mark(since, ids, changes.get(table).ownedSince(), Approvals::isInlined));
    for (CatalogObject o : found) {
      if (closers.containsKey(o.id())) {
        mark(since, List.of(closers.get(o.id())), changes.get(o.id()).firstHeight(), below -> true);
      }
    }
    for (CatalogObject o : found) {
      mark(since, o.dependencies(), changes.get(o.id()).since(since.getOrDefault(o.id(), 0L)).firstCutover(),
          below -> Approvals.isInlined(below) || evaluates(o, below));
    }
    return since;
  }

  /** Reports whether a view evaluates the query of a materialized view itself. */
  private static boolean evaluates(CatalogObject view, CatalogObject inner) {
    return inner instanceof Definition d && d.kind() == Definition.VIEW && d.parent() == 0
        && view.dependencies().contains(d.id()) && !((Definition) view).inputs().contains(d.id());
  }

  private void mark(Map<Integer, Long> since, List<Integer> from, long height, Predicate<CatalogObject> keeps) {
    Set<Integer> marked = new HashSet<>();
    List<Integer> queue = new ArrayList<>(from);
    for (int i = 0; height > 0 && i < queue.size(); i++) {
      CatalogObject o = seen.get(queue.get(i));
      if (o != null && keeps.test(o) && marked.add(o.id())) {
        since.merge(o.id(), height, Math::min);
        queue.addAll(o.dependencies());
      }
    }
  }

  private boolean isCollective(CatalogObject o) {
    return !members.get(o.owner()).isEmpty() || o.owner().equals(history.owner());
  }

  private boolean isJointTable(CatalogObject o) {
    return isCollective(o) && o instanceof Definition d && holdsRows(d) && !d.isSystem();
  }

  static boolean holdsRows(Definition d) {
    return d.kind() == Definition.STREAM || d.kind() == Definition.TABLE;
  }

  private static boolean isDeciding(CatalogObject o, boolean agreed, boolean direct) {
    return !(o instanceof Definition d)
        || !d.isSystem() && (agreed || (holdsRows(d) ? direct : d.kind() != Definition.TYPE));
  }

  private static int parentOf(CatalogObject object) {
    return object instanceof Definition d ? d.parent() : 0;
  }

  private Definition systemTable(String name) {
    Integer id = catalog.lookUp(0, Catalog.RELATION_NAMES, name);
    if (id != null && catalog.object(id) instanceof Definition table) {
      return table;
    }
    throw new UnsupportedException("the network does not record approvals", "It needs protocol version 4.");
  }

  /** Returns the rows of a table whose key begins with a value. */
  private List<Object[]> rows(Definition table, Kind kind, Object first) {
    byte[] lo = Keys.encode(List.of(Type.of(kind)), first);
    Range range = new Range(Range.unit(Range.ROWS, table.storage(), 0), lo, Bytes.concat(lo, Bytes.of(0xff)));
    return catalog.read().apply(range).stream().map(entry -> table.decodeEntry(entry.value()).values()).toList();
  }
}
