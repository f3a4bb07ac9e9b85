package weir;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weir.codec.Bytes.hex;
import static weir.codec.Bytes.unhex;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import weir.codec.Bytes;
import weir.codec.Envelope;
import weir.codec.In;
import weir.codec.Index;
import weir.codec.Keys;
import weir.codec.Payload;
import weir.codec.Rows;
import weir.codec.Zstd;
import weir.error.VerificationException;
import weir.error.WeirException;
import weir.proof.AccessPath;
import weir.proof.Difference;
import weir.proof.Leaf;
import weir.proof.Log;
import weir.proof.Merkle;
import weir.proof.Range;
import weir.proof.Root;
import weir.proof.Signatures;
import weir.proof.SignedHeader;
import weir.proof.Trees;
import weir.proof.Validators;
import weir.value.Integers;
import weir.value.Type;
import weir.value.Values;

/** The vectors of docs/spec. */
class VectorsTest {
  private static final Path DIRECTORY = Path.of("../../docs/spec/vectors");

  @Test
  void everyFileIsCheckedOrConcernsNoClient() throws IOException {
    String checked = "row key payload payload2 numerics tree range difference log leaves log-leaf headertree frames "
        + "index envelope header evidence attestation routing";
    // Validators apply lanes, store pages and state, and meter work. Sealed values are read as bytes.
    String others = "lane pages bounded-leaves state snapshot work sealed";
    try (Stream<Path> files = Files.list(DIRECTORY)) {
      assertEquals(Set.of((checked + " " + others).split(" ")),
          files.map(file -> file.getFileName().toString().replaceAll("\\..*", "")).collect(Collectors.toSet()));
    }
  }

  private static JsonElement file(String name) throws IOException {
    return JsonParser.parseString(Files.readString(DIRECTORY.resolve(name + ".json")));
  }

  private static List<JsonElement> list(JsonElement array) {
    return array == null || array.isJsonNull() ? List.of() : array.getAsJsonArray().asList();
  }

  private static List<JsonObject> objects(JsonElement array) {
    return list(array).stream().map(JsonElement::getAsJsonObject).toList();
  }

  private static String text(JsonElement value) {
    return value == null || value.isJsonNull() ? null : value.getAsString();
  }

  private static List<String> texts(JsonElement array) {
    return list(array).stream().map(VectorsTest::text).toList();
  }

  private static byte[] bytes(JsonObject object, String member) {
    return unhex(object.has(member) ? text(object.get(member)) : "");
  }

  private static long[] numbers(String text) {
    return Pattern.compile("\\d+").matcher(text).results().mapToLong(n -> Long.parseLong(n.group())).toArray();
  }

  private static Object[] parse(List<Type> types, JsonElement row) {
    return IntStream.range(0, list(row).size()).mapToObj(i -> Values.convert(types.get(i), texts(row).get(i)))
        .toArray();
  }

  /** Asserts that a proof is accepted, but not with a byte changed, removed or added. */
  private static void assertUnique(byte[] proof, Consumer<byte[]> verify) {
    verify.accept(proof);
    for (int i = -2; i < proof.length; i += i < 0 ? 1 : 1 + proof.length / 200) {
      byte[] mutant = Arrays.copyOf(proof, proof.length + (i == -2 ? -1 : i == -1 ? 1 : 0));
      if (i >= 0) {
        mutant[i] ^= (byte) (1 << i % 8);
      }
      assertThrows(WeirException.class, () -> verify.accept(mutant), "byte " + i);
    }
  }

  @Test
  void rowsKeysAndPayloads() throws IOException {
    for (String name : List.of("row", "key", "payload", "payload2", "numerics")) {
      for (JsonObject v : objects(file(name))) {
        List<Type> types = texts(v.get("types")).stream().map(Type::parse).toList();
        List<Object[]> rows = list(v.get("rows")).stream().map(row -> parse(types, row)).toList();
        String encoding = name.equals("numerics") ? text(v.get("name")) : name;
        if (encoding.equals("row")) {
          assertEquals(text(v.get("hex")), hex(Rows.encode(types, rows.get(0))), v.toString());
          assertArrayEquals(rows.get(0), Rows.decode(types, bytes(v, "hex")), v.toString());
        } else if (encoding.equals("key")) {
          assertEquals(text(v.get("hex")), hex(Keys.encode(types, rows.get(0))), v.toString());
        } else if (encoding.startsWith("payload")) {
          byte[] ops = v.has("ops") ? new Gson().fromJson(v.get("ops"), byte[].class) : null;
          assertEquals(text(v.get("hex")), hex(new Payload(rows, ops).encode(types, name.endsWith("2") ? 2 : 1)));
          assertArrayEquals(rows.toArray(), Payload.decode(types, bytes(v, "hex")).rows().toArray(), v.toString());
          assertArrayEquals(ops, Payload.decode(types, bytes(v, "hex")).ops());
        }
      }
    }
  }

  private record Tree(byte[] root, List<Trees.Entry> entries) {
    List<Trees.Entry> within(Range range) {
      return entries.stream().filter(entry -> range.contains(entry.key())).toList();
    }
  }

  private static byte[] keyOf(long n) {
    return Bytes.utf8(String.format("\u0010k%04d", n));
  }

  /** Returns the trees before and after each step. */
  private static Map<String, Tree[]> steps() throws IOException {
    Map<Long, Trees.Entry> content = new TreeMap<>();
    Map<String, Tree[]> steps = new HashMap<>();
    Tree before = null;
    for (JsonObject v : objects(file("tree"))) {
      long[] n = numbers(text(v.get("Step")));
      for (long i = n[0]; i < n[1]; i += n[2]) {
        content.compute(i, (key, old) -> n[3] == 0 ? null : new Trees.Entry(keyOf(key), Bytes.utf8("v" + n[3])));
      }
      Tree after = new Tree(bytes(v, "Hex"), List.copyOf(content.values()));
      steps.put(text(v.get("Step")), new Tree[] {before == null ? after : before, after});
      before = after;
    }
    return steps;
  }

  private static Range rangeOf(JsonObject v) {
    long[] n = Pattern.compile("k(\\d+)").matcher(text(v.get("Name"))).results()
        .mapToLong(key -> Long.parseLong(key.group(1))).toArray();
    Range all = Range.all(Bytes.EMPTY);
    return new Range(Bytes.EMPTY, n.length > 0 ? keyOf(n[0]) : all.lo(), n.length > 1 ? keyOf(n[1]) : all.hi());
  }

  private static String json(Object value) {
    return new Gson().toJson(value);
  }

  @Test
  void rangesAndDifferences() throws IOException {
    Map<String, Tree[]> steps = steps();
    for (JsonObject v : objects(file("range"))) {
      Tree tree = steps.get(text(v.get("Step")))[1];
      assertUnique(bytes(v, "Hex"), proof ->
          assertEquals(json(tree.within(rangeOf(v))), json(Trees.decodeRange(proof).of(rangeOf(v), tree.root))));
    }
    for (JsonObject v : objects(file("difference"))) {
      Tree[] trees = steps.get(text(v.get("Step")));
      List<Difference.Change> changes = Difference.join(trees[0].within(rangeOf(v)), trees[1].within(rangeOf(v)));
      changes.removeIf(change -> Arrays.equals(change.before(), change.after()));
      assertUnique(bytes(v, "Hex"), proof ->
          assertEquals(json(changes), json(Difference.verify(proof, trees[0].root, trees[1].root, rangeOf(v)))));
    }
  }

  private static byte[] logRoot(long size) {
    List<byte[]> leaves = IntStream.range(0, (int) size).mapToObj(i -> Bytes.utf8("leaf " + i)).toList();
    return new Log(size, 2 * size, Merkle.root(leaves)).root();
  }

  @Test
  void logs() throws IOException {
    for (JsonObject v : objects(file("log"))) {
      assertEquals(text(v.get("Hex")), hex(logRoot(numbers(text(v.get("Step")))[0])));
    }
    for (JsonObject v : objects(file("leaves"))) {
      assertEquals(numbers(text(v.get("Name")))[0], Log.Run.decode(bytes(v, "Hex")).leaves().size());
      assertUnique(bytes(v, "Hex"), proof -> VerificationException.Reason.PROOF.require(
          Arrays.equals(Log.Run.decode(proof).log().root(), logRoot(numbers(text(v.get("Step")))[0])), ""));
    }
    for (JsonObject v : objects(file("log-leaf"))) {
      JsonObject l = v.getAsJsonObject("leaf");
      List<byte[]> bitmaps = Stream.of("Late", "Rejected").map(name -> text(l.get(name)))
          .map(bitmap -> bitmap == null ? null : Base64.getDecoder().decode(bitmap)).toList();
      assertEquals(json(new Leaf(l.get("Relation").getAsInt(), l.get("Schema").getAsInt(),
          text(l.get("Role")) + "/" + text(l.get("Writer")), l.get("Height").getAsLong(),
              l.get("TimeMicros").getAsLong(),
          l.get("FirstOffset").getAsLong(), l.get("Rows").getAsInt(), bitmaps.get(0), bitmaps.get(1),
          new Gson().fromJson(l.get("PayloadHash"), byte[].class))), json(Leaf.decode(bytes(v, "hex"))));
    }
  }

  @Test
  void headerTrees() throws IOException {
    for (JsonObject v : objects(file("headertree"))) {
      long height = v.get("height").getAsLong();
      byte[] header = unhex(texts(v.get("headers")).get((int) (height - v.get("first").getAsLong())));
      List<byte[]> path = texts(v.get("path")).stream().map(Bytes::unhex).toList();
      Trees.verifyHeaderPath(bytes(v, "leaf"), height, header, path);
      assertThrows(WeirException.class, () -> Trees.verifyHeaderPath(bytes(v, "leaf"), height + 1, header, path));
    }
  }

  /** Only valid frames reach the decoder, since their hashes are proven first. */
  @Test
  void validFrames() throws IOException {
    for (JsonObject v : objects(file("frames"))) {
      if (v.has("sha256")) {
        assertEquals(text(v.get("sha256")), hex(Bytes.sha256(org.junit.jupiter.api.Assertions.assertDoesNotThrow(
            () -> Zstd.decompress(bytes(v, "frame")), text(v.get("name"))))), text(v.get("name")));
      }
    }
  }

  private static AccessPath.Cut cut(JsonElement given) {
    return given == null || given.isJsonNull() ? null
        : new AccessPath.Cut(bytes(given.getAsJsonObject(), "Part"),
            given.getAsJsonObject().get("Past").getAsBoolean());
  }

  @Test
  void indexes() throws IOException {
    List<Type> types = Stream.of("bigint", "integer", "text").map(Type::parse).toList();
    for (JsonObject v : objects(file("index"))) {
      AccessPath path = AccessPath.of(new Index(0, 0, "", objects(v.get("Columns")).stream().map(c -> new Index.Part(
          c.get("Column").getAsInt(), c.get("Desc").getAsBoolean(), c.get("NullsFirst").getAsBoolean(), false))
              .toList()));
      if (v.has("Values")) {
        Object[] row = parse(types, v.get("Values"));
        byte[] key =
            path.key(path.parts().stream().map(p -> Keys.column(types.get(p.column()), row[p.column()])).toList());
        assertEquals(text(v.get("Key")),
            hex(Bytes.head(key, path.keyBytes())) + hex(Keys.column(types.get(0), row[0])));
      } else {
        Range range = path.stored(
            path.range(texts(v.get("Points")).stream().map(Bytes::unhex).toList(), cut(v.get("From")),
                cut(v.get("To"))));
        assertEquals(text(v.get("Lo")) + text(v.get("Hi")), hex(range.lo()) + hex(range.hi()));
      }
    }
  }

  @Test
  void envelopesAndHeaders() throws IOException {
    JsonObject all = file("envelope").getAsJsonObject();
    Envelope.Domain domain = new Envelope.Domain(text(all.get("chain_id")), bytes(all, "genesis_hash"));
    for (JsonObject v : Stream.of("accepted", "refused").flatMap(name -> objects(all.get(name)).stream()).toList()) {
      if (!v.has("reason") || text(v.get("reason")).equals("BAD_SIGNATURE")) {
        Envelope.Signed signed = Envelope.Signed.decode(bytes(v, "envelope"));
        assertEquals(!v.has("reason"), Signatures.verify(Envelope.of(signed.header()).signer(),
            domain.digest(signed.header()), signed.signature()), text(v.get("name")));
        assertArrayEquals(bytes(v, "envelope"), signed.encode());
      }
    }
    JsonObject first = objects(all.get("accepted")).get(0);
    assertEquals(text(first.get("signature")),
        hex(SigningKey.ofSeed(bytes(all, "private_key_seed")).sign(bytes(first, "digest"))));
    byte[] payload = Bytes.utf8("row");
    byte[] append = new Envelope.Part(1024, 1, "w1", 1, 1, Bytes.EMPTY, Bytes.sha256(payload), payload)
        .append(false, false, 0);
    List<JsonObject> headers = objects(file("header").getAsJsonObject().get("accepted"));
    assertArrayEquals(append, Envelope.of(bytes(headers.get(0), "header")).operations().get(0));
    headers.forEach(v -> assertEquals(text(v.get("header")), hex(Envelope.of(bytes(v, "header")).header())));
  }

  @Test
  void signaturesThatOnlyZip215Allows() {
    // Points of small order, some in non-canonical encodings. With S = 0, each pair is valid.
    List<String> points = List.of("01" + "00".repeat(31), "01" + "00".repeat(30) + "80", "ec" + "ff".repeat(30) + "7f",
        "ee" + "ff".repeat(31), "00".repeat(32), "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a");
    for (String key : points) {
      points.forEach(r -> assertTrue(Signatures.verify(unhex(key), Bytes.utf8("Zcash"), unhex(r + "00".repeat(32)))));
      // S is the order of the group.
      assertTrue(!Signatures.verify(unhex(key), Bytes.EMPTY,
          unhex(key + "edd3f55c1a631258d69cf7a2def9de14" + "00".repeat(15) + "10")));
    }
  }

  @Test
  void proofFiles() throws IOException {
    JsonObject all = file("evidence").getAsJsonObject();
    JsonObject header = all.getAsJsonObject("Header");
    SignedHeader signed = In.all(bytes(header, "Encoded"), SignedHeader::read);
    Validators set = In.all(bytes(header, "Set"), Validators::read);
    assertEquals(Stream.of("Hash", "SignBytes", "SetHash").map(name -> text(header.get(name))).toList(),
        Stream.of(signed.header().hash(), signed.votes().get(0).message(), set.hash()).map(Bytes::hex).toList());
    JsonObject grown = all.getAsJsonObject("Consistency");
    Trust trust = new Trust(new Root(0, unhex(text(grown.get("Root")).substring(8)), Instant.EPOCH,
        new Root.Genesis("weir-test", 1, set, null)));
    int checked = 0;
    Iterator<String> asked = List.of("totals", "totals", "totals", "events", "events_rejected", "totals").iterator();
    for (JsonObject v : objects(all.get("Evidence"))) {
      List<String> proven = new ArrayList<>();
      ProofFile proof = ProofFile.verify(bytes(v, "File"), trust, asked.next());
      proof.rows().values().forEach(rows -> rows.forEach(row -> proven.add(
          row.values().stream().limit(2).map(x -> x == null || x instanceof String ? x : Integers.of(x)).toList()
              .toString())));
      for (JsonElement row : list(JsonParser.parseString(text(v.get("Rows"))))) {
        String expected = objects(row).stream().limit(2).map(d -> d.get("Kind").getAsInt() == 0 ? null
            : text(d.get(d.get("Kind").getAsInt() == 8 ? "S" : "I"))).toList().toString();
        boolean rejected = list(row).size() == 4 && text(objects(row).get(3).get("S")).matches("[A-Z_]+");
        assertTrue(rejected || proven.contains(expected), expected + " in " + proven);
        checked++;
      }
    }
    assertTrue(checked > 5);
    ProofFile.Consistency claim = ProofFile.Consistency.verify(bytes(grown, "File"), trust);
    assertTrue(text(grown.get("Claim")).matches("(?s).*Height " + claim.fromHeight() + ", .*: " + claim.fromRows()
        + " rows.*Height " + claim.toHeight() + ", .*: " + claim.toRows() + " rows.*"), claim.toString());
    assertUnique(bytes(grown, "File"), proof -> ProofFile.Consistency.verify(proof, trust));
  }

  @Test
  void attestedAnswers() throws IOException {
    JsonObject all = file("attestation").getAsJsonObject();
    JsonObject verdict = all.getAsJsonObject("verdict");
    AttestedAnswer.Question question =
        AttestedAnswer.Question.of(text(verdict.get("sql"))).askedBy("customers", "weir/ann");
    Rules.Demand demand = Rules.Demand.hash(text(verdict.getAsJsonObject("rules").get("hash")));
    Trust genesis = Trust.genesis(Bytes.utf8(text(all.get("genesis"))));
    Trust later = Trust.header(text(all.get("renewed_trust")));
    for (AttestedAnswer answer : List.of(AttestedAnswer.verify(bytes(all, "file"), genesis, question, demand),
        AttestedAnswer.verify(bytes(all, "renewed"), later, question, demand))) {
      assertEquals(verdict.getAsJsonObject("answer").get("height").getAsLong(), answer.height());
      assertEquals(Arrays.asList("weir/ann", 5L, Instant.parse("2026-01-01T00:00:00Z"), null),
          answer.rows().get(0).values());
      assertEquals(List.of("view public.bills omits 1 failed rows"), answer.warnings());
      assertEquals(List.of("public.bills"), answer.restricted());
      assertEquals(Map.of("timezone", "Europe/Oslo"), answer.settings());
    }
    assertUnique(bytes(all, "file"), proof -> AttestedAnswer.verify(proof, genesis, question, demand));
  }

  @Test
  void routing() throws IOException {
    for (JsonObject v : objects(file("routing"))) {
      Map<String, List<String>> values = new HashMap<>();
      if (v.has("values")) {
        v.getAsJsonObject("values").asMap().forEach((part, keys) -> values.put(part, texts(keys)));
      }
      List<String> parts = texts(v.get("parts"));
      Routing.Router router = new Routing(text(v.get("column")), parts, values, texts(v.get("bounds")),
          text(v.get("default"))).router(Type.parse(text(v.get("type"))));
      assertEquals(text(v.get("suffix")), router.suffix(0));
      for (JsonElement pair : list(v.get("keys"))) {
        String part;
        try {
          part = parts.get(router.route(texts(pair).get(0)));
        } catch (WeirException e) {
          part = null;
        }
        assertEquals(texts(pair).get(1), part, v.get("type") + " " + pair);
      }
    }
  }
}
