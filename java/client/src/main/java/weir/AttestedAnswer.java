package weir;

import static weir.error.VerificationException.Reason.CHAIN;
import static weir.error.VerificationException.Reason.MALFORMED;
import static weir.error.VerificationException.Reason.PROOF;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import weir.codec.Bytes;
import weir.codec.In;
import weir.error.UnsupportedException;
import weir.proof.Chain;
import weir.proof.Header;
import weir.proof.Merkle;
import weir.value.Column;
import weir.value.Row;
import weir.value.Type;

/**
 * The answer to a query, as the validators have attested it: docs/spec/attestations.md. It has only the rows that its
 * role and subject may see.
 */
public final class AttestedAnswer {
  private static final byte[] MAGIC = Bytes.utf8("WEIRATST");
  private static final int MAX_DOCUMENT_BYTES = 8 << 20;
  /** The tags of a document, with the least number of texts that follow each. */
  private static final Map<String, Integer> TAGS = Map.ofEntries(Map.entry("query", 1), Map.entry("role", 2),
      Map.entry("path", 0), Map.entry("setting", 2), Map.entry("policy", 3), Map.entry("uses", 4),
      Map.entry("failed", 3), Map.entry("late", 3), Map.entry("expired", 3), Map.entry("link", 1),
      Map.entry("link_problem", 1), Map.entry("model", 2), Map.entry("rules", 1), Map.entry("rule", 10),
      Map.entry("members", 0), Map.entry("proposals", 0), Map.entry("approvers", 0), Map.entry("columns", 0),
      Map.entry("row", 0), Map.entry("earlier", 3), Map.entry("writer", 3), Map.entry("final", 1),
      Map.entry("former", 1), Map.entry("unknown", 1), Map.entry("computes", 0));

  /**
   * What a reader expects an answer to be about. A valid file can answer any question.
   *
   * @param sql the exact text of the query
   * @param searchPath the schemas in which it looks up names
   * @param role the role for which it was executed, or null to accept any role and subject
   * @param subject the customer of that role, or null if there is none
   */
  public record Question(String sql, List<String> searchPath, String role, String subject) {
    /** Returns the question of any role, with the search path public. */
    public static Question of(String sql) {
      return new Question(sql, List.of("public"), null, null);
    }

    /** Returns this question with another search path. */
    public Question along(String... schemas) {
      return new Question(sql, List.of(schemas), role, subject);
    }

    /** Returns this question of a role, and of one of its customers unless that is null. */
    public Question askedBy(String reader, String customer) {
      return new Question(sql, searchPath, Objects.requireNonNull(reader), customer);
    }
  }

  private final byte[] file;
  private final byte[] genesisHash;
  private final Header header;
  private final Map<String, List<List<String>>> records = new HashMap<>();

  /** trusted verifies a chain and the rest of the file, and returns the header that signs the answer. */
  private AttestedAnswer(byte[] file, In in, Function<Chain, Header> trusted) {
    this.file = file;
    MALFORMED.require(file.length <= ProofFile.MAX_BYTES && isAttested(in.take(MAGIC.length)),
        "the file is not an attested answer, or exceeds 16 MiB");
    int format = in.u8();
    if (format != 0) {
      throw UnsupportedException.unknown("the format of an attested answer", format);
    }
    String chainId = Header.readChainId(in);
    genesisHash = in.take(32);
    byte[] salt = in.take(32);
    byte[] document = in.blob();
    MALFORMED.require(document.length <= MAX_DOCUMENT_BYTES, "the answer is too large");
    byte[] results = Merkle.resultsRoot(0, Bytes.sha256(Bytes.utf8("weir/attestation/1"), salt, document), in);
    Chain chain = Chain.read(in);
    header = trusted.apply(chain);
    CHAIN.require(header.chainId().equals(chainId) && chain.last().header().chainId().equals(chainId),
        "the answer is from another network");
    PROOF.require(Arrays.equals(results, header.results()), "the answer is not among the results of its block");
    for (In texts = new In(document); texts.remaining() > 0; ) {
      add(texts.repeat(texts.u32(), () -> Outcome.readText(texts)));
    }
  }

  /** Reports whether a file says that it is an attested answer. */
  public static boolean isAttested(byte[] file) {
    return Arrays.equals(Arrays.copyOf(file, MAGIC.length), MAGIC);
  }

  /** Verifies a file offline, and that it answers a question under acceptable rules. Its age is not checked. */
  public static AttestedAnswer verify(byte[] file, Trust trust, Question question, Rules.Demand demand) {
    AttestedAnswer answer = In.all(file, in -> new AttestedAnswer(file, in,
        chain -> in.bool() ? chain.verifyOld(in, trust.root()) : chain.verify(trust.root())));
    CHAIN.require(trust.root().fits(answer.header.chainId(), answer.genesisHash),
        "the answer is from another network");
    return answer.require(question, demand);
  }

  /** Asks a node for an attested answer that is at least as recent as the newest verified state. */
  static AttestedAnswer fetch(Network network, Question question) {
    long known = network.newest().height();
    byte[] file = network.nodes().read("/v1/prove?form=attested&" + Result.pathParameter(question.searchPath),
        Result.request(question.sql)).body();
    AttestedAnswer answer = In.all(file, in -> new AttestedAnswer(file, in, chain -> {
      MALFORMED.require(!in.bool(), "a new answer has an old header");
      return network.confirm(chain);
    }));
    CHAIN.require(Arrays.equals(answer.genesisHash, network.domain().genesisHash()),
        "the answer is from another network");
    PROOF.require(answer.height() >= known, "the answer is of height " + answer.height() + ", but " + known
        + " is known");
    return answer.require(question, network.demand());
  }

  private void add(List<String> texts) {
    MALFORMED.require(!texts.isEmpty() && texts.get(0) != null, "a record of the answer has no tag");
    Integer least = TAGS.get(texts.get(0));
    if (least == null) {
      throw new UnsupportedException("the attested answer has a newer format", "Use a newer release.");
    }
    MALFORMED.require(texts.size() > least, "a record of the answer is too short");
    records.computeIfAbsent(texts.get(0), tag -> new ArrayList<>()).add(texts.subList(1, texts.size()));
  }

  private List<List<String>> all(String tag) {
    return records.getOrDefault(tag, List.of());
  }

  private List<String> one(String tag) {
    MALFORMED.require(all(tag).size() == 1, "the answer does not have one record \"" + tag + "\"");
    return all(tag).get(0);
  }

  private AttestedAnswer require(Question question, Rules.Demand demand) {
    PROOF.require(question.sql.equals(one("query").get(0)), "the file answers another query");
    PROOF.require(question.searchPath.equals(one("path")), "the file has another search path");
    PROOF.require(question.role == null || question.role.equals(role())
        && Objects.equals(question.subject, subject().orElse(null)), "the file answers for another role or customer");
    rules().require(demand);
    return this;
  }

  /** Returns the proof file, which can be handed on. */
  public byte[] file() {
    return file.clone();
  }

  /** Returns the last block that the answer reflects. */
  public long height() {
    return header.height() - 2;
  }

  /** Returns the time of the header that signs it. */
  public Instant time() {
    return header.time();
  }

  /** Returns the role with whose privileges and policies the query was executed. */
  public String role() {
    return one("role").get(0);
  }

  /** Returns the customer for whom it was executed, if there is one. */
  public Optional<String> subject() {
    return Optional.ofNullable(one("role").get(1));
  }

  /** Returns the time zone, and the other settings that the query has changed. */
  public Map<String, String> settings() {
    return all("setting").stream().collect(Collectors.toMap(r -> r.get(0), r -> r.get(1)));
  }

  /** Returns the relations whose policies have applied, with their schemas. */
  public List<String> restricted() {
    return all("policy").stream().map(AttestedAnswer::nameOf).distinct().toList();
  }

  /** Returns the SHA-256 of each model and module on which the answer depends. */
  public List<String> models() {
    return all("model").stream().map(r -> r.get(0)).distinct().toList();
  }

  /** Returns the servers of the linked networks, on whose validators the answer relies too. */
  public List<String> links() {
    return all("link").stream().map(r -> r.get(0)).toList();
  }

  /** Returns the columns. */
  public List<Column> columns() {
    List<String> texts = one("columns");
    return IntStream.range(0, texts.size() / 2)
        .mapToObj(i -> new Column(texts.get(2 * i), Type.parse(texts.get(2 * i + 1)), false)).toList();
  }

  /** Returns the rows. */
  public List<Row> rows() {
    List<Column> columns = columns();
    return all("row").stream().map(texts -> Result.parse(columns, texts)).toList();
  }

  /** Returns why rows may be missing: they have failed, were late or have expired, or a link has a problem. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    for (String tag : List.of("failed", "late")) {
      String bound = tag.equals("late") ? "up to " : "";
      all(tag).forEach(r -> warnings.add("view " + nameOf(r) + " omits "
          + (r.get(2) == null ? "some" : bound + r.get(2)) + " " + tag + " rows"));
    }
    all("expired").forEach(r -> warnings.add(nameOf(r) + " lacks rows that have expired or been erased"));
    all("link_problem").forEach(warnings::addAll);
    return warnings;
  }

  private static String nameOf(List<String> texts) {
    return texts.get(0) + "." + texts.get(1);
  }

  /** Returns the definitions behind the answer. */
  public Rules rules() {
    List<List<String>> rules = all("rule");
    MALFORMED.require(List.of("members", "proposals", "approvers").stream()
        .allMatch(tag -> all(tag).size() == rules.size()), "a rule is incomplete");
    return new Rules(one("rules").get(0), IntStream.range(0, rules.size()).mapToObj(i -> {
      List<String> rule = rules.get(i);
      return new Rules.Rule(rule.get(2), rule.get(3), rule.get(4), all("members").get(i),
          all("proposals").get(i).stream().map(Long::valueOf).toList(), all("approvers").get(i),
          "t".equals(rule.get(6)), about(i, "earlier").map(formula -> formula.get(1)).toList(),
          about(i, "final").findAny().isPresent());
    }).toList(), IntStream.range(0, rules.size()).filter(i -> about(i, "unknown").findAny().isPresent())
        .mapToObj(i -> Rules.unknownHistory(rules.get(i).get(2))).toList());
  }

  private Stream<List<String>> about(int rule, String tag) {
    return all(tag).stream().filter(texts -> String.valueOf(rule).equals(texts.get(0)));
  }

  /** Returns the roles that can write one of the rules' objects without a script. An empty name is every role. */
  public List<String> writers(Rules.Rule jointTable) {
    return about(rules().objects().indexOf(jointTable), "writer").map(writer -> writer.get(1)).distinct().toList();
  }

  /** Reports whether the query does more than to filter, project and order one relation. Nobody has approved that. */
  public boolean computes() {
    return !all("computes").isEmpty();
  }
}
