package weir;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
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

  private final Catalog catalog;
  private final Definition history;
  private final Definition roles;
  private final Map<Integer, CatalogObject> seen = new HashMap<>();
  private final Map<String, List<String>> members = new HashMap<>();
  private final List<CatalogObject> found = new ArrayList<>();
  private final Map<Integer, Approvals> changes = new HashMap<>();

  RulesReader(Catalog catalog, Collection<Integer> named, long protocol) {
    this.catalog = catalog;
    history = systemTable("weir_definitions");
    roles = systemTable("weir_joint_roles");
    reach(named);
    for (int i = 0; protocol >= EXTENDED && i < found.size(); i++) {
      reachSource(found.get(i));
    }
    found.sort((a, b) -> Integer.compare(a.id(), b.id()));
  }

  /** Returns the rules behind a relation. */
  static Rules read(Catalog catalog, int relation) {
    return new RulesReader(catalog, List.of(relation), catalog.protocol()).rules(List.of());
  }

  boolean hasJointTable() {
    return found.stream().anyMatch(this::isJointTable);
  }

  /** Returns the rules of a query that reads some relations itself, and not only through views. */
  Rules rules(Collection<Integer> scanned) {
    Set<Integer> indirect = new HashSet<>();
    found.forEach(o -> o.dependencies().forEach(id -> indirect.addAll(List.of(id, parentOf(seen.get(id))))));
    Map<Integer, Long> since = copiedSince();
    Out meanings = new Out().raw(Bytes.utf8("weir/rules/1"));
    List<Rules.Rule> rules = new ArrayList<>();
    List<Integer> readPastViews = new ArrayList<>();
    for (CatalogObject o : found) {
      Approvals.Result past = changes.get(o.id()).since(since.getOrDefault(o.id(), 0L));
      // The network also gets what a member leaves behind, which no vote has approved.
      boolean agreed = isCollective(o) && !past.proposals().isEmpty();
      meanings.raw(o.meaning(!agreed)).raw(Bytes.utf8(past.superseded()));
      boolean deciding = isDeciding(o, agreed, !indirect.contains(o.id()));
      if (!deciding && isDeciding(o, agreed, scanned.stream().anyMatch(id -> id == o.id()
          || parentOf(seen.get(id)) == o.id()))) {
        deciding = readPastViews.add(rules.size());
      }
      rules.add(new Rules.Rule(o.name(), o.owner(), o.sql(), members.get(o.owner()), past.proposals(),
          past.approvers(), deciding, past.earlier(), !o.option("append_only").isEmpty()));
    }
    byte[] hash = Bytes.sha256(meanings.finish());
    for (int position : readPastViews) {
      hash = Bytes.sha256(new Out().raw(hash).u32(position).finish());
    }
    return new Rules(Bytes.hex(hash), rules);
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

  /** Adds the closing view, and so its source, if an object holds closed periods. */
  private void reachSource(CatalogObject o) {
    if (holdsClosedPeriods(o) && closingView(o) == null) {
      Integer id = catalog.lookUp(((Definition) o).schema(), Catalog.RELATION_NAMES, closingName(o));
      if (id != null && readsOwnTable(catalog.object(id), o)) {
        reach(List.of(id));
      }
    }
  }

  private boolean holdsClosedPeriods(CatalogObject o) {
    return isJointTable(o) && o.name().endsWith(CLOSED);
  }

  private static String closingName(CatalogObject closed) {
    return closed.name().substring(0, closed.name().length() - CLOSED.length());
  }

  private static boolean readsOwnTable(CatalogObject view, CatalogObject table) {
    return view instanceof Definition d && d.kind() == Definition.VIEW && d.inputs().contains(table.id())
        && d.owner().equals(table.owner());
  }

  /** Returns a view among the rules that compares closed periods with their source, or null. */
  private CatalogObject closingView(CatalogObject closed) {
    List<String> names = List.of(closingName(closed), closingName(closed) + "_adjustments");
    return found.stream().filter(o -> readsOwnTable(o, closed) && names.contains(o.name())
        && ((Definition) o).schema() == ((Definition) closed).schema()).findFirst().orElse(null);
  }

  /** Returns the objects whose earlier formulas live on in others, each with the height from which that is so. */
  private Map<Integer, Long> copiedSince() {
    Map<Integer, Long> since = new HashMap<>();
    for (CatalogObject o : found) {
      if (holdsClosedPeriods(o) && closingView(o) != null) {
        mark(since, closingView(o), changes.get(o.id()).firstHeight(), below -> true);
      }
    }
    for (CatalogObject o : found) {
      mark(since, o, changes.get(o.id()).since(since.getOrDefault(o.id(), 0L)).firstCutover(), Approvals::isInlined);
    }
    return since;
  }

  private void mark(Map<Integer, Long> since, CatalogObject from, long height, Predicate<CatalogObject> keeps) {
    Set<Integer> marked = new HashSet<>();
    List<Integer> queue = new ArrayList<>(from.dependencies());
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
