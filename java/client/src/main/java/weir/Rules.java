package weir;

import static weir.error.VerificationException.Reason.RULES;

import java.util.List;
import java.util.stream.Stream;
import weir.error.UnsupportedException;

/**
 * The definitions behind an answer, with who controls and who has approved them: docs/spec/joint.md#proof-files.
 *
 * @param hash identifies their meaning, as in the output of weir verify
 * @param objects the definitions, by id
 * @param gaps what is not known about them. If there are any, the rules meet no demand, and the hash may be empty
 */
public record Rules(String hash, List<Rule> objects, List<String> gaps) {
  /** Describes the gap of an object whose history the network lacks. */
  static String unknownHistory(String name) {
    return "it is not known what has computed the earlier rows of \"" + name + "\"";
  }

  /**
   * A definition.
   *
   * @param name its name
   * @param owner the role that owns it
   * @param sql its text
   * @param members the members of the owner, if that is a joint role
   * @param proposals those that have given it and its earlier formulas their text or their owner, or changed them since
   * @param approvers the organisations that approved all of these; none if any change had no proposal
   * @param deciding whether it bears on the answer beyond supplying one party's own rows
   * @param earlier the formulas besides sql from which rows can come, the newest first
   * @param appendOnly whether its rows are final
   */
  public record Rule(String name, String owner, String sql, List<String> members, List<Long> proposals,
      List<String> approvers, boolean deciding, List<String> earlier, boolean appendOnly) {}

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
    RULES.require(demand.isEmpty() || gaps.isEmpty(), String.join("; ", gaps));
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
}
