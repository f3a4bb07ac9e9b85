package weir;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import weir.codec.Bytes;
import weir.codec.CatalogObject;
import weir.codec.Definition;

/**
 * The history of an object: docs/spec/joint.md#approvals.
 *
 * @param collective whether its owner acts only by vote
 * @param changes its rows of weir_definitions
 */
record Approvals(CatalogObject object, boolean collective, List<Object[]> changes) {
  // The columns of weir_definitions.
  private static final int HEIGHT = 1;
  private static final int NAME = 5;
  private static final int OWNER = 6;
  private static final int CHANGE = 7;
  private static final int TEXT = 8;
  private static final int MEANING = 9;
  private static final int ROLE = 11;
  private static final int PROPOSAL = 12;
  private static final int APPROVERS = 13;

  /**
   * The formulas in effect.
   *
   * @param firstCutover the height of the oldest FROM WINDOW or FROM HEIGHT among them, or 0
   * @param superseded the meanings of those that no later one contains, in hexadecimal
   * @param ends the changes that have replaced the earlier ones, or have parted the object from its closing view
   * @param detached whether one of them keeps a copy of an object that it no longer follows
   */
  record Result(List<Long> proposals, List<String> approvers, List<String> earlier, long firstCutover,
      String superseded, List<Object[]> ends, boolean detached) {}

  /** Returns the height of the first change, which is at least 1, or 0 if there is none. */
  long firstHeight() {
    return changes.isEmpty() ? 0 : Math.max(1, (Long) changes.get(0)[HEIGHT]);
  }

  /** Reports whether a collective owns the object by a vote, and not because a member has left it behind. */
  boolean isAgreed() {
    if (!collective || since(0).proposals().isEmpty()) {
      return false;
    }
    Object recorded = changes.get(changes.size() - 1)[OWNER];
    return recorded.equals(object.owner()) || changes.stream()
        .anyMatch(change -> !detaches(change) && change[PROPOSAL] != null && recorded.equals(change[ROLE]));
  }

  /** Returns the height from which the object has had its owner, or 0 if that is not recorded. */
  long ownedSince() {
    List<Object[]> rows = effectiveChanges();
    long since = 0;
    for (int i = rows.size() - 1; i >= 0 && object.owner().equals(rows.get(i)[OWNER]); i--) {
      since = Math.max(1, (Long) rows.get(i)[HEIGHT]);
    }
    return since;
  }

  /** Returns the name under which a script has created the object, or "". */
  String scriptedName() {
    return changes.isEmpty() || changes.get(0)[PROPOSAL] == null ? "" : (String) changes.get(0)[NAME];
  }

  /** Returns the ids of what the formula that a change ends has read, or null if they are not recorded. */
  static List<Integer> endedReads(Object[] change) {
    String[] parts = ((String) change[MEANING]).split("/", -1);
    return parts.length < 2 ? null
        : Stream.of(parts[1].split(" ")).filter(id -> !id.isEmpty()).map(Integer::valueOf).toList();
  }

  private static String meaningOf(Object[] change) {
    return ((String) change[MEANING]).split("/")[0];
  }

  private static boolean detaches(Object[] change) {
    return change[CHANGE].equals("detach");
  }

  /** Finds the formulas in effect, and unless the height is 0 also those that were at any time from then on. */
  Result since(long since) {
    List<Object[]> rows = effectiveChanges();
    List<Long> proposals = new ArrayList<>();
    List<String> approvers = new ArrayList<>(rows.isEmpty() ? List.of() : texts(rows.get(rows.size() - 1)[APPROVERS]));
    List<String> formulas = new ArrayList<>();
    StringBuilder superseded = new StringBuilder();
    List<Object[]> ends = new ArrayList<>(changes.stream().filter(Approvals::detaches).toList());
    long firstCutover = 0;
    // The text of a table or a type grows with each ALTER, which leaves the earlier statements valid.
    boolean grows = collective && !rows.isEmpty() && rows.get(rows.size() - 1)[OWNER].equals(object.owner())
        && object instanceof Definition d && (RulesReader.holdsRows(d) || d.kind() == Definition.TYPE);
    boolean handedOver = false;
    boolean detached = false;
    boolean rebound = false; // a later change has ended the copies of this formula
    for (int i = rows.size() - 1; i >= 0; i--) {
      Object[] change = rows.get(i);
      if (!handedOver) {
        approvers.retainAll(texts(change[APPROVERS]));
        if (change[PROPOSAL] instanceof Long proposal && !proposals.contains(proposal)) {
          proposals.add(0, proposal);
        }
        handedOver = i > 0 && !rows.get(i - 1)[OWNER].equals(change[OWNER]);
      }
      if (grows || change[CHANGE].equals("alter")) {
        List<Integer> copied = grows ? null : endedReads(change);
        rebound |= copied != null && copied.isEmpty();
        detached |= copied != null && !rebound;
        continue;
      }
      rebound = false;
      formulas.add((String) change[TEXT]);
      // Version 4 does not record whether a query of the same block took effect.
      if (i > 0 && (isView() && hasCutover((String) change[TEXT]) || (Long) change[HEIGHT] == firstCutover)) {
        firstCutover = (Long) change[HEIGHT];
      } else if (i > 0 && since > 0 && (Long) change[HEIGHT] >= since && (isView() || isInlined(object))) {
        superseded.append(meaningOf(rows.get(i - 1)));
        handedOver = false;
      } else {
        break;
      }
      ends.add(change);
    }
    return new Result(proposals, approvers, formulas.stream().skip(1).toList(), firstCutover, superseded.toString(),
        ends, detached);
  }

  private boolean isView() {
    return object instanceof Definition d && d.kind() == Definition.VIEW;
  }

  /** Reports whether the plans that use an object contain a copy of its formula. */
  static boolean isInlined(CatalogObject object) {
    return !(object instanceof Definition d) || d.kind() == Definition.PLAIN_VIEW;
  }

  /** Omits the changes of a materialized view that are about a query which has not replaced its own. */
  private List<Object[]> effectiveChanges() {
    if (!isView()) {
      return changes.stream().filter(change -> !detaches(change)).toList();
    }
    List<Object[]> rows = new ArrayList<>();
    for (Object[] change : changes) {
      if (change[CHANGE].equals("cancel")) {
        revertTo(rows, meaningOf(change));
      } else {
        rows.add(change);
      }
    }
    revertTo(rows, Bytes.hex(object.meaning(false)));
    return rows;
  }

  private static void revertTo(List<Object[]> rows, String meaning) {
    while (!rows.isEmpty() && !meaningOf(rows.get(rows.size() - 1)).equals(meaning)) {
      rows.remove(rows.size() - 1);
    }
  }

  /** Reports whether a canonical text has FROM WINDOW or FROM HEIGHT, or ends before its query. */
  private static boolean hasCutover(String text) {
    String bare = text.replaceAll("'[^']*+'?|\"[^\"]*+\"?", "_").toUpperCase(Locale.ROOT);
    int query = bare.indexOf(" AS ");
    return query < 0 || List.of(" FROM WINDOW ", " FROM HEIGHT ").stream()
        .anyMatch(bare.substring(0, query + 1)::contains);
  }

  static List<String> texts(Object array) {
    return array == null ? List.of() : ((List<?>) array).stream().map(String.class::cast).toList();
  }
}
