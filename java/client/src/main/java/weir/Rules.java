package weir;

import static weir.error.VerificationException.Reason.RULES;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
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

/**
 * The definitions behind an answer, with who controls and who has approved them: docs/spec/joint.md#proof-files.
 *
 * @param hash identifies their meaning, as in the output of weir verify
 * @param objects the definitions, by id
 */
public record Rules(String hash, List<Rule> objects) {
  /**
   * A definition.
   *
   * @param name its name
   * @param owner the role that owns it
   * @param sql its text
   * @param members the members of the owner, if that is a joint role
   * @param proposals those that have changed it since it got its text or its owner
   * @param approvers the organisations that approved all of these; none if any change had no proposal
   * @param deciding whether it bears on the answer beyond supplying one party's own rows
   */
  public record Rule(String name, String owner, String sql, List<String> members, List<Long> proposals,
      List<String> approvers, boolean deciding) {}

  /**
   * What a reader requires of the rules.
   *
   * @param approvers organisations that must each own, or have approved, every deciding definition
   * @param hashes the acceptable hashes, or none for any
   */
  public record Demand(List<String> approvers, List<String> hashes) {
    /** Accepts all rules. */
    public static final Demand NONE = new Demand(List.of(), List.of());

    /** Demands the approval of organisations. */
    public static Demand approvedBy(String first, String... others) {
      return new Demand(Stream.concat(List.of(first).stream(), List.of(others).stream()).toList(),
          List.of());
    }

    /** Demands exactly the rules with a hash. */
    public static Demand hash(String hash) {
      return new Demand(List.of(), List.of(hash));
    }

    /** Reports whether all rules are accepted. */
    public boolean isEmpty() {
      return approvers.isEmpty() && hashes.isEmpty();
    }
  }

  /** Throws a VerificationException unless the rules meet a demand. */
  public void require(Demand demand) {
    if (demand.hashes.stream().anyMatch(h -> h.contains("/"))
        || demand.approvers.stream().anyMatch(org -> org.contains("/"))) {
      throw new UnsupportedException("the rules behind a link cannot be checked", "Use weir prove --deep.");
    }
    RULES.require(demand.hashes.isEmpty() || demand.hashes.stream().anyMatch(hash::equalsIgnoreCase),
        "the answer rests on other definitions, with the hash " + hash);
    for (String org : demand.approvers) {
      RULES.require(objects.stream().anyMatch(Rule::deciding), "the answer rests on nothing that " + org + " approved");
      for (Rule rule : objects) {
        RULES.require(!rule.deciding || rule.owner.equals(org) || rule.approvers.contains(org),
            org + " has not approved \"" + rule.name + "\"");
      }
    }
  }

  // The columns of weir_definitions.
  private static final int OWNER = 6;
  private static final int CHANGE = 7;
  private static final int MEANING = 9;
  private static final int PROPOSAL = 12;
  private static final int APPROVERS = 13;

  /** Reads the rules behind objects. A proof file has the proofs for exactly this sequence of reads. */
  static Rules read(Catalog catalog, Collection<Integer> named) {
    Definition history = systemTable(catalog, "weir_definitions");
    Definition roles = systemTable(catalog, "weir_joint_roles");
    Map<Integer, CatalogObject> seen = new TreeMap<>();
    List<Integer> queue = new ArrayList<>(named.stream().sorted().toList());
    for (int i = 0; i < queue.size(); i++) {
      if (!seen.containsKey(queue.get(i))) {
        CatalogObject object = catalog.object(queue.get(i));
        seen.put(queue.get(i), object);
        queue.addAll(object == null ? List.of() : object.dependencies());
      }
    }
    List<CatalogObject> objects = seen.values().stream().filter(o -> o != null && parentOf(o) == 0).toList();
    Set<Integer> indirect = new HashSet<>();
    objects.forEach(o -> o.dependencies().forEach(id -> indirect.addAll(List.of(id, parentOf(seen.get(id))))));
    Map<String, List<String>> members = new HashMap<>();
    Out meanings = new Out().raw(Bytes.utf8("weir/rules/1"));
    List<Rule> rules = new ArrayList<>();
    for (CatalogObject o : objects) {
      List<String> joint = members.computeIfAbsent(o.owner(), owner -> rows(catalog, roles, Kind.TEXT, owner).stream()
          .flatMap(role -> texts(role[1]).stream()).toList());
      List<Object[]> changes = lastChanges(o, rows(catalog, history, Kind.BIGINT, (long) o.id()));
      List<Long> proposals = changes.stream().map(c -> (Long) c[PROPOSAL]).filter(Objects::nonNull).distinct().toList();
      List<String> approvers = new ArrayList<>(changes.isEmpty() ? List.of() : texts(changes.get(0)[APPROVERS]));
      changes.forEach(change -> approvers.retainAll(texts(change[APPROVERS])));
      // The network also gets what a member leaves behind, which no vote has approved.
      boolean agreed = (!joint.isEmpty() || o.owner().equals(history.owner())) && !proposals.isEmpty();
      meanings.raw(o.meaning(!agreed));
      rules.add(new Rule(o.name(), o.owner(), o.sql(), joint, proposals, approvers,
          !(o instanceof Definition d) || isDeciding(d, agreed, !indirect.contains(o.id()))));
    }
    return new Rules(Bytes.hex(Bytes.sha256(meanings.finish())), rules);
  }

  private static boolean isDeciding(Definition d, boolean agreed, boolean direct) {
    boolean holdsRows = d.kind() == Definition.STREAM || d.kind() == Definition.TABLE;
    return !d.isSystem() && (agreed || (holdsRows ? direct : d.kind() != Definition.TYPE));
  }

  private static int parentOf(CatalogObject object) {
    return object instanceof Definition d ? d.parent() : 0;
  }

  /** Returns the rows of an object's history since it got its present text and owner. */
  private static List<Object[]> lastChanges(CatalogObject object, List<Object[]> rows) {
    int end = rows.size();
    // The last rows can be about a query that has not replaced the view's yet.
    while (end > 0 && object instanceof Definition d && d.kind() == Definition.VIEW
        && !rows.get(end - 1)[MEANING].equals(Bytes.hex(d.meaning(false)))) {
      end--;
    }
    int start = Math.max(end - 1, 0);
    while (start > 0 && rows.get(start)[CHANGE].equals("alter")
        && rows.get(start)[OWNER].equals(rows.get(start - 1)[OWNER])) {
      start--;
    }
    return rows.subList(start, end);
  }

  private static List<String> texts(Object array) {
    return array == null ? List.of() : ((List<?>) array).stream().map(String.class::cast).toList();
  }

  private static Definition systemTable(Catalog catalog, String name) {
    Integer id = catalog.lookUp(0, Catalog.RELATION_NAMES, name);
    if (id != null && catalog.object(id) instanceof Definition table) {
      return table;
    }
    throw new UnsupportedException("the network does not record approvals", "It needs protocol version 4.");
  }

  /** Returns the rows of a table whose key begins with a value. */
  private static List<Object[]> rows(Catalog catalog, Definition table, Kind kind, Object first) {
    byte[] lo = Keys.encode(List.of(Type.of(kind)), first);
    Range range = new Range(Range.unit(Range.ROWS, table.storage(), 0), lo, Bytes.concat(lo, Bytes.of(0xff)));
    return catalog.read().apply(range).stream().map(entry -> table.decodeEntry(entry.value()).values()).toList();
  }
}
