package weir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static weir.error.VerificationException.Reason.CHAIN;
import static weir.error.VerificationException.Reason.MALFORMED;
import static weir.error.VerificationException.Reason.PROOF;
import static weir.error.VerificationException.Reason.SIGNATURE;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import weir.codec.Bytes;
import weir.codec.Definition;
import weir.codec.In;
import weir.codec.Index;
import weir.error.UnsupportedException;
import weir.error.VerificationException;
import weir.proof.Blinding;
import weir.proof.Catalog;
import weir.proof.Chain;
import weir.proof.Header;
import weir.proof.Leaf;
import weir.proof.Log;
import weir.proof.Range;
import weir.proof.Root;
import weir.proof.Signatures;
import weir.proof.Trees;
import weir.value.Column;
import weir.value.Row;

/**
 * What this library can verify in a file of {@code weir prove}, offline: that its rows and definitions were in the
 * signed state. It verifies neither the SQL nor its result, nor that these are all the rows that the query reads.
 * That takes a SQL engine, as in {@code weir verify}, or an {@link AttestedAnswer}. The format is that of
 * docs/spec/evidence.md.
 */
public final class ProofFile {
  static final int MAX_BYTES = 16 << 20;
  private static final int INDEXES = 1;
  private static final int LOGS = 2;
  private static final int NAMES = 4;
  private static final int VIEWS = 8;
  private static final int LONG_LINKS = 16;
  private static final int OLD_HEADER = 32;
  private static final int FUNCTIONS = 1 << 8;
  private static final int VIEWS_BELOW = 8 << 8;
  private static final int BLINDED = 32 << 8;
  private static final int RETENTION = 1 << 16;
  private static final int RULES = 2 << 16;
  /** All but blobs, lineage and predecessors. */
  private static final int SUPPORTED = 0x03_b9_ff;

  private record Item(int id, byte[] proof) {}

  private record Batches(byte[] proof, List<byte[]> payloads) {}

  private record Schema(String name, Range range, byte[] proof) {
    static Schema read(In in) {
      byte[] name = in.shortBytes();
      return new Schema(new String(name, UTF_8), Catalog.names(0, Catalog.SCHEMA_NAMES, name), in.blob());
    }

    /** Verifies the proof, and returns the id of the schema if it exists. */
    Optional<Integer> id(UnaryOperator<byte[]> rootOf) {
      return Trees.decodeRange(proof).of(range, rootOf.apply(range.unit())).stream().map(Catalog::idOf).findFirst();
    }
  }

  private final In in;
  private final int flags;
  /** The checks that must wait until the header at the end of the file is verified. */
  private final List<Runnable> checks = new ArrayList<>();
  private final Map<Integer, Catalog.Relation> relations = new LinkedHashMap<>();
  private final Map<Integer, Catalog.Relation> below = new LinkedHashMap<>();
  private final List<Definition> definitions = new ArrayList<>();
  private final Map<String, Integer> schemas = new HashMap<>(Map.of("public", 0));
  private final List<Integer> named = new ArrayList<>();
  private final Map<String, List<Row>> rows = new LinkedHashMap<>();
  private final Header header;
  private final UnaryOperator<byte[]> rootOf;
  private final List<String> warnings;
  private Rules rules;

  private ProofFile(In in, Root root) {
    this.in = in;
    flags = readFlags(in, "WEIREVID");
    String chainId = Header.readChainId(in);
    byte[] genesisHash = in.take(32);
    in.blob(); // the SQL, its versions and the plan
    in.take(8);
    in.blob();
    long height = in.count64();
    byte[] units = in.blob();
    items(0, 0, 256).forEach(item -> checks.add(() -> relations.put(item.id, relation(item, true))));
    readRows();
    readBindings();
    items(VIEWS_BELOW, 1, 0xffff).forEach(item -> checks.add(() -> below.put(item.id, relation(item, false))));
    if ((flags & RETENTION) != 0) {
      throw new UnsupportedException("the file is about a stream that has lost rows", "Use weir verify.");
    }
    readRules();
    header = readHeader(root);
    requireState(header, height, chainId, genesisHash, root);
    rootOf = Trees.verifyUnits(units, header.appHash());
    checks.forEach(Runnable::run);
    below.putAll(relations);
    below.values().forEach(view -> PROOF.require(Arrays.stream(view.definition().option("weir.input_views").split(" "))
        .allMatch(id -> id.isEmpty() || below.containsKey(Integer.valueOf(id))), "an input of a view is not proven"));
    warnings = Catalog.warnings(List.copyOf(relations.values()), below::get);
  }

  /**
   * Verifies a file, which must be about exactly the given tables, streams and views. They are written as in SQL, and
   * their default schema is public. The age of the file is not checked.
   */
  public static ProofFile verify(byte[] file, Trust trust, String relation, String... others) {
    if (AttestedAnswer.isAttested(file)) {
      throw new UnsupportedException("the file is an attested answer, which has no inputs",
          "Use AttestedAnswer.verify.");
    }
    ProofFile proof = In.all(file, in -> new ProofFile(in, trust.root()));
    List<Definition> asked = Stream.concat(Stream.of(relation), Stream.of(others)).map(proof::find).toList();
    // With a further, approved view over it, a table would count as a mere input, and need no approval itself.
    for (Definition d : proof.definitions) {
      PROOF.require(d.kind() == Definition.TYPE || asked.stream().anyMatch(a -> a == d || a.parent() == d.id()),
          "the file is also about \"" + d.name() + "\", which was not asked for");
    }
    return proof;
  }

  private Definition find(String name) {
    Catalog.Name parts = Catalog.Name.parse(name);
    int schema = schemas.getOrDefault(Objects.requireNonNullElse(parts.schema(), "public"), -1);
    return definitions.stream().filter(d -> d.schema() == schema && d.name().equals(parts.name())).findFirst()
        .orElseThrow(() -> new VerificationException(PROOF, "the file is not about " + name));
  }

  /** Returns the last block that the rows reflect. */
  public long height() {
    return header.height() - 1;
  }

  /** Returns the time of the header that signs them. */
  public Instant time() {
    return header.time();
  }

  /** Returns the rows that the file has, by the name of their relation. */
  public Map<String, List<Row>> rows() {
    return rows;
  }

  /** Returns why rows may be missing, as in {@link Answer}. */
  public List<String> warnings() {
    return warnings;
  }

  /**
   * Returns the definitions behind the rows, which files have from protocol version 4 on. They say nothing about who
   * can write a joint table.
   */
  public Optional<Rules> rules() {
    return Optional.ofNullable(rules);
  }

  private static int readFlags(In in, String magic) {
    MALFORMED.require(in.remaining() <= MAX_BYTES && Arrays.equals(in.take(8), Bytes.utf8(magic)),
        "the file does not begin with " + magic + ", or exceeds 16 MiB");
    int flags = in.u8();
    for (int shift = 8; shift <= 16 && (flags >> shift - 1 & 1) != 0; shift += 8) {
      MALFORMED.require(in.peek() != 0, "a file has an empty byte of flags");
      flags |= in.u8() << shift;
    }
    if ((flags & ~SUPPORTED) != 0) {
      throw new UnsupportedException("the file has a lineage, a model, a predecessor network or an unknown format",
          "Use weir verify.");
    }
    return flags;
  }

  private <T> List<T> list(int flag, int min, int max, Supplier<T> item) {
    return (flags & flag) == flag ? in.list(min, max, item) : List.of();
  }

  private List<Item> items(int flag, int min, int max) {
    List<Item> items = list(flag, min, max, () -> new Item(in.u32(), in.blob()));
    for (int i = 0; i < items.size(); i++) {
      // Negative ids are those of successors, which have the names of the relations that they will replace.
      MALFORMED.require(items.get(i).id > (i == 0 ? 0 : items.get(i - 1).id), "the ids of a file do not ascend");
    }
    return items;
  }

  private List<Trees.Entry> catalog(byte[] proof, Range range) {
    return Trees.decodeRange(proof).of(range, rootOf.apply(range.unit()));
  }

  private Catalog.Relation relation(Item item, boolean isRead) {
    Catalog.Relation relation = Catalog.Relation.of(
        catalog(item.proof, Catalog.leaves(item.id, Catalog.DEFINITION, Catalog.STATUS)));
    if (isRead) {
      relation.requireLive();
      named.add(item.id);
      definitions.add(relation.definition());
    }
    return relation;
  }

  private void readRows() {
    List<Integer> blinded = list(BLINDED, 1, 256, in::u32);
    List<Item> indexes = items(INDEXES, 1, 256);
    List<Item> ranges = in.list(0, 1024, () -> new Item(indexes.isEmpty() ? 0 : in.u32(), in.blob()));
    List<Batches> logs = list(LOGS, 1, 1024, () -> new Batches(in.blob(), in.repeat(in.u32(), in::blob)));
    checks.add(() -> {
      PROOF.require(relations.keySet().containsAll(blinded), "a blinded relation is not in the file");
      ranges.stream().filter(range -> range.proof.length > 0 || blinded.isEmpty()) // an empty one can have no key
          .forEach(range -> verifyRange(range, indexes, blinded));
      logs.forEach(this::verifyLog);
    });
  }

  /** Only the plan says which relation a range is for. It holds for each tree that has its root. */
  private void verifyRange(Item range, List<Item> indexes, List<Integer> blinded) {
    Trees.Proven proven = Trees.decodeRange(range.proof);
    int indexed = range.id == 0 ? 0 : indexes.stream().filter(index -> index.id == range.id)
        .map(index -> catalog(index.proof, Catalog.leaves(index.id, Catalog.INDEX, Catalog.BACKFILL)))
        .filter(leaves -> leaves.size() == 1).map(leaves -> Index.decode(leaves.get(0).value()).relation()).findFirst()
        .orElse(-1);
    List<Definition> matching = relations.values().stream().map(Catalog.Relation::definition)
        .filter(d -> d.isStored() && (indexed == 0 || d.id() == indexed))
        .filter(d -> Arrays.equals(proven.root(), rootOf.apply(indexed != 0 ? Range.unit(Range.INDEX, range.id, 0)
            : blinded.contains(d.id()) ? Blinding.unit(d) : Range.unit(Range.ROWS, d.storage(), 0)))).toList();
    PROOF.require(!matching.isEmpty(), "a range does not belong to the signed state");
    for (Definition d : matching) {
      for (Trees.Entry entry : (blinded.contains(d.id()) ? Blinding.unblind(d, proven) : proven).entries()) {
        add(d, d.decodeEntry(entry.value()).values());
      }
    }
  }

  private void verifyLog(Batches batches) {
    Log.Run run = Log.Run.decode(batches.proof);
    Catalog.Relation stream = relations.values().stream().filter(r -> r.definition().kind() == Definition.STREAM
        && Arrays.equals(run.log().root(), rootOf.apply(Range.unit(Range.LOG, r.definition().id(), 0)))).findFirst()
        .orElseThrow(() -> new VerificationException(PROOF, "the leaves do not belong to the signed state"));
    long lost = stream.status().completeFrom().stream().findFirst().orElse(0L);
    int next = 0;
    for (Leaf leaf : run.leaves().stream().map(Leaf::decode).toList()) {
      if (next < batches.payloads.size()
          && Arrays.equals(Bytes.sha256(batches.payloads.get(next)), leaf.payloadHash())) {
        PROOF.require(leaf.first() >= lost, "the file has rows that may have expired or been erased");
        List<Object[]> batch = leaf.decodeRows(stream.definition(), batches.payloads.get(next++));
        for (int i = 0; i < batch.size(); i++) {
          if (!Bytes.bit(leaf.rejected(), i) && (stream.definition().showsLateRows() || !Bytes.bit(leaf.late(), i))) {
            add(stream.definition(), batch.get(i));
          }
        }
      }
    }
    PROOF.require(next == batches.payloads.size(), "a payload is not in the log");
  }

  private void add(Definition d, Object[] values) {
    List<Row> list = rows.computeIfAbsent(d.name(), name -> new ArrayList<>());
    List<Column> columns = d.visible().stream().map(d::column).toList();
    list.add(Source.project(columns, d.visible(), values));
  }

  /** Reads the catalog entries with which the SQL is bound: names, plain views and functions. */
  private void readBindings() {
    list(NAMES, 1, 16, in::shortBytes);
    for (Schema schema : list(NAMES, 0, 256, () -> Schema.read(in))) {
      checks.add(() -> schema.id(rootOf).ifPresent(id -> schemas.put(schema.name, id)));
    }
    for (Supplier<List<Trees.Entry>> name : list(NAMES, 0, 1024, () -> readName(in.u32(), Catalog.RELATION_NAMES))) {
      checks.add(() -> PROOF.require(name.get().isEmpty(), "an absent name exists"));
    }
    for (Item view : items(VIEWS, 1, 256)) {
      named.add(view.id);
      Range leaves = Catalog.leaves(view.id, Catalog.DEFINITION, Catalog.PLAN);
      checks.add(() -> definitions.add(Catalog.Relation.of(catalog(view.proof, leaves)).definition()));
    }
    list(FUNCTIONS, 1, 1024, () -> {
      Supplier<List<Trees.Entry>> name = readName(in.u32(), Catalog.FUNCTION_NAMES);
      List<byte[]> leaves = in.list(0, 256, in::blob);
      return checks.add(() -> {
        List<Integer> ids = name.get().stream().map(Catalog::idOf).toList();
        PROOF.require(ids.size() == leaves.size(), "the definition of a function is missing");
        for (int i = 0; i < ids.size(); i++) {
          catalog(leaves.get(i), Catalog.leaves(ids.get(i), Catalog.FUNCTION, Catalog.FUNCTION));
        }
        named.addAll(ids);
      });
    });
  }

  private Supplier<List<Trees.Entry>> readName(int schema, int nameClass) {
    Range range = Catalog.names(schema, nameClass, in.shortBytes());
    byte[] proof = in.blob();
    checks.add(() -> catalog(proof, range));
    return () -> catalog(proof, range);
  }

  private void readRules() {
    if ((flags & RULES) != 0) {
      byte[] units = in.blob();
      Iterator<byte[]> proofs = in.list(0, 8192, in::blob).iterator();
      checks.add(() -> {
        UnaryOperator<byte[]> roots = Trees.verifyUnits(units, header.appHash());
        RulesReader reader = new RulesReader(new Catalog(range -> {
          PROOF.require(proofs.hasNext(), "a proof of the rules is missing");
          return Trees.decodeRange(proofs.next()).of(range, roots.apply(range.unit()));
        }), named, header.protocol());
        PROOF.require(!proofs.hasNext() || header.protocol() >= RulesReader.EXTENDED && reader.leavesProofs(),
            "a proof of the rules is not needed");
        boolean inlines = named.size() > definitions.size() || definitions.stream().anyMatch(Approvals::isInlined);
        rules = reader.rules(relations.keySet(), inlines);
      });
    }
  }

  /** Applies rules 1, 2 and 14, and returns the header that signs the state. */
  private Header readHeader(Root root) {
    Chain chain = Chain.read(in);
    MALFORMED.require(((flags & LONG_LINKS) != 0) == chain.links().stream().anyMatch(Chain.Link::isLong),
        "the flag for long links is wrong");
    Header state = (flags & OLD_HEADER) == 0 ? chain.verify(root) : chain.verifyOld(in, root);
    byte[] message = Bytes.concat(Bytes.utf8("weir/witness/1"), state.hash());
    for (boolean valid : in.list(0, 64, () -> Signatures.verify(in.take(32), message, in.take(64)))) {
      SIGNATURE.require(valid, "the signature of a witness is wrong");
    }
    return state;
  }

  private static void requireState(Header header, long height, String chainId, byte[] genesisHash, Root root) {
    CHAIN.require(header.height() == height + 1, "the header of the file does not sign its height");
    CHAIN.require(header.chainId()
        .equals(chainId) && root.fits(chainId, genesisHash),
        "the file is from another network");
  }

  /**
   * The proof that a stream has only been appended to between two heights.
   *
   * @param schema the name of its schema, or null if the file does not prove it, as before protocol version 5
   * @param stream its name
   * @param fromHeight the earlier height
   * @param fromRows its rows then
   * @param toHeight the later height
   * @param toRows its rows then
   */
  public record Consistency(String schema, String stream, long fromHeight, long fromRows, long toHeight, long toRows) {
    /** Verifies a file of {@code weir prove --consistency}. */
    public static Consistency verify(byte[] file, Trust trust) {
      record Side(long height, UnaryOperator<byte[]> rootOf, boolean hasLongLink, long protocol) {}
      return In.all(file, in -> {
        int flags = readFlags(in, "WEIRCONS");
        String chainId = Header.readChainId(in);
        byte[] genesisHash = in.take(32);
        int id = in.u32();
        byte[] leaves = in.blob();
        Schema schema = (flags & NAMES) == 0 ? null : Schema.read(in);
        List<Side> sides = in.repeat(2, () -> {
          long height = in.count64();
          byte[] units = in.blob();
          Chain chain = Chain.read(in);
          requireState(chain.verify(trust.root()), height, chainId, genesisHash, trust.root());
          return new Side(height, Trees.verifyUnits(units, chain.last().header().appHash()),
              chain.links().stream().anyMatch(Chain.Link::isLong), chain.last().header().protocol());
        });
        MALFORMED.require((flags & ~NAMES) == (sides.stream().anyMatch(Side::hasLongLink) ? LONG_LINKS : 0)
            && sides.get(0).height <= sides.get(1).height, "the flags or the heights of the file are invalid");
        Range range = Catalog.leaves(id, Catalog.DEFINITION, Catalog.STATUS);
        Catalog.Relation stream =
            Catalog.Relation.of(Trees.decodeRange(leaves).of(range, sides.get(1).rootOf.apply(range.unit())));
        int schemaId = stream.definition().schema();
        PROOF.require(schema == null ? schemaId == 0 || sides.get(1).protocol < 5
            : schema.id(sides.get(1).rootOf).equals(Optional.of(schemaId)), "the schema of the stream is not proven");
        String schemaName = schema != null ? schema.name : schemaId == 0 ? "public" : null;
        byte[] unit = Range.unit(Range.LOG, id, 0);
        List<Log> logs =
            Log.verifyConsistency(in.blob(), sides.get(0).rootOf.apply(unit), sides.get(1).rootOf.apply(unit));
        return new Consistency(schemaName, stream.definition().name(), sides.get(0).height, logs.get(0).next(),
            sides.get(1).height, logs.get(1).next());
      });
    }
  }
}
