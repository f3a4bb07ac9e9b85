package weir.proof;

import static weir.error.VerificationException.Reason.CHAIN;
import static weir.error.VerificationException.Reason.PROOF;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weir.codec.Bytes;
import weir.codec.CatalogObject;
import weir.codec.Definition;
import weir.codec.In;
import weir.codec.Index;
import weir.codec.Out;
import weir.codec.Routine;
import weir.codec.Status;
import weir.error.RejectedException;
import weir.error.UnsupportedException;
import weir.error.WeirException;
import weir.proof.Trees.Entry;

/**
 * Resolves names through the proven catalog, so that a node has no say in what they mean: docs/spec/catalog.md.
 *
 * @param read returns the proven entries of a small range
 */
public record Catalog(Function<Range, List<Entry>> read) {
  public static final int NEWEST_PROTOCOL = 5;
  public static final int RELATION_NAMES = 1;
  public static final int FUNCTION_NAMES = 2;
  public static final int SCHEMA_NAMES = 5;
  public static final int DEFINITION = 1;
  public static final int STATUS = 2;
  public static final int PLAN = 3;
  public static final int FUNCTION = 4;
  public static final int INDEX = 5;
  public static final int BACKFILL = 6;
  public static final int SCHEMA = 7;
  private static final int OLDEST_WRITABLE_PROTOCOL = 4;
  private static final String IDENTIFIER = "(\"(?:[^\"]|\"\")+\"|[^\".]+)";
  private static final Pattern NAME = Pattern.compile("(?:" + IDENTIFIER + "\\.)?" + IDENTIFIER);
  private static final Pattern UPPER = Pattern.compile("[A-Z]");

  /**
   * A relation at one height.
   *
   * @param definition its definition
   * @param status its status
   */
  public record Relation(Definition definition, Status status) {
    /** Decodes the entries of its leaves. */
    public static Relation of(List<Entry> leaves) {
      PROOF.require(leaves.size() >= 2, "a relation lacks its definition or its status");
      return new Relation(Definition.decode(leaves.get(0).value()), Status.decode(leaves.get(1).value()));
    }

    /** Checks that the rows reflect the inputs. */
    public void requireLive() {
      if (status.state() != Status.LIVE && definition.kind() != Definition.ERRORS) {
        boolean filling = status.state() == Status.BACKFILLING;
        throw new WeirException("55000", "view \"" + definition.name() + "\" is "
            + (filling ? "still being filled" : "suspended: " + status.reason()),
            filling ? "Try again when the backfill has finished." : "Resume it with ALTER MATERIALIZED VIEW.");
      }
    }
  }

  /**
   * The name of a relation.
   *
   * @param schema its schema, or null if none is given
   * @param name the name within the schema
   */
  public record Name(String schema, String name) {
    /** Reads a name as SQL does. */
    public static Name parse(String text) {
      Matcher parts = NAME.matcher(text);
      if (!parts.matches()) {
        throw new WeirException("42602", "\"" + text + "\" is not the name of a relation", "Write it as in SQL.");
      }
      return new Name(parts.group(1) == null ? null : identifier(parts.group(1)), identifier(parts.group(2)));
    }
  }

  /** Returns the range of an object's leaves, from the first to the last. */
  public static Range leaves(int id, int first, int last) {
    return new Range(Range.unit(Range.CATALOG), new Out().u8(0x10).u32(id).u8(first).finish(),
        new Out().u8(0x10).u32(id).u8(last + 1).finish());
  }

  public static Range names(int schema, int nameClass, byte[] name) {
    return Range.prefix(Range.unit(Range.CATALOG),
        new Out().u8(0x11).u32(schema).u8(nameClass).u8(name.length).raw(name).finish());
  }

  /** Returns the id at the end of a name key. */
  public static int idOf(Entry name) {
    return new In(Bytes.tail(name.key(), name.key().length - 4)).u32();
  }

  /** Returns the value of a key in a unit of which there is only one, or null. */
  public byte[] value(int unit, byte[] key) {
    return read.apply(Range.key(Range.unit(unit), key)).stream().map(Entry::value).findFirst().orElse(null);
  }

  public byte[] genesisHash() {
    return value(Range.CHAIN, Bytes.of(0x10, 0x02));
  }

  public int protocol() {
    return new In(value(Range.ROLES, Bytes.of(0x25))).u32();
  }

  /** Checks that this library knows the protocol, and the genesis hash: two networks can share their validators. */
  public void requireNetwork(Root root) {
    byte[] hash = genesisHash();
    CHAIN.require(hash != null
        && (root.genesis() == null || root.database() != null || Arrays.equals(hash, root.hash())),
        "the network was not founded with the trusted genesis file");
    if (protocol() > NEWEST_PROTOCOL) {
      throw UnsupportedException.unknown("the protocol version", protocol());
    } else if (protocol() < 2) {
      throw new UnsupportedException("protocol version 1 is not supported", "Run weir upgrade.");
    }
  }

  /** Returns this catalog, or throws as a node would if the network needs an upgrade before it takes writes. */
  public Catalog requireWritable() {
    if (protocol() < OLDEST_WRITABLE_PROTOCOL) {
      throw new RejectedException(0, "25006", "the network runs protocol version " + protocol()
          + ", on which this release accepts no writes: run weir upgrade",
          "Each organisation runs it with its admin key. Queries and proofs work meanwhile.");
    }
    return this;
  }

  /** Returns the relation with an id, or null. */
  public Relation relation(int id) {
    List<Entry> entries = read.apply(leaves(id, DEFINITION, STATUS));
    return entries.isEmpty() ? null : Relation.of(entries);
  }

  /** Returns the relation, type or function with an id, or null. */
  public CatalogObject object(int id) {
    for (int leaf : List.of(DEFINITION, FUNCTION)) {
      for (Entry entry : read.apply(leaves(id, leaf, leaf))) {
        return leaf == FUNCTION ? Routine.decode(entry.value()) : Definition.decode(entry.value());
      }
    }
    return null;
  }

  /** Returns the id of the first object with a name in a schema, or null. */
  public Integer lookUp(int schema, int nameClass, String name) {
    byte[] bytes = Bytes.utf8(name);
    return bytes.length > 0xff || name.contains("\0") ? null
        : read.apply(names(schema, nameClass, bytes)).stream().map(Catalog::idOf).findFirst().orElse(null);
  }

  /** Returns the id of a schema, or null. */
  public Integer schema(String name) {
    return name.equals("public") ? (Integer) 0 : lookUp(0, SCHEMA_NAMES, name);
  }

  /** Returns the id that a name has in SQL, or null. It may have a schema, and is folded unless it is quoted. */
  public Integer resolve(String name, List<String> searchPath) {
    Name parts = Name.parse(name);
    return (parts.schema == null ? searchPath : List.of(parts.schema)).stream().map(this::schema)
        .filter(Objects::nonNull).map(schema -> lookUp(schema, RELATION_NAMES, parts.name))
        .filter(Objects::nonNull).findFirst().orElse(null);
  }

  private static String identifier(String text) {
    return text.startsWith("\"") ? text.substring(1, text.length() - 1).replace("\"\"", "\"")
        : UPPER.matcher(text).replaceAll(letter -> String.valueOf((char) (letter.group().charAt(0) + 'a' - 'A')));
  }

  public Relation find(String name, List<String> searchPath) {
    Integer id = resolve(name, searchPath);
    Relation relation = id == null ? null : relation(id);
    if (relation == null) {
      throw new WeirException("42P01", "relation \"" + name + "\" does not exist",
          "The search path is " + String.join(", ", searchPath) + ". Write schema.name for another schema.");
    }
    return relation;
  }

  /** Returns an index of a relation, which must be complete. The id may be null. */
  public Index index(Definition relation, Integer id) {
    List<Entry> entries = id == null ? List.of() : read.apply(leaves(id, INDEX, BACKFILL));
    Index index = entries.isEmpty() ? null : Index.decode(entries.get(0).value());
    if (index == null || index.relation() != relation.id()) {
      throw new WeirException("42704", "\"" + relation.name() + "\" has no such index", "");
    } else if (entries.size() > 1) {
      throw new WeirException("55000", "index \"" + index.name() + "\" is still being filled", "Try again later.");
    }
    return index;
  }

  /** Returns the default search path of a role: the schema of its organisation, then public. */
  public List<String> searchPathOf(String role) {
    byte[] membership = value(Range.ROLES, Bytes.concat(Bytes.of(0x27), Bytes.utf8(role)));
    String organisation = membership == null ? ""
        : new String(Bytes.tail(membership, 8 + 1 + 1), StandardCharsets.UTF_8);
    return organisation.isEmpty() ? List.of("public") : List.of(organisation, "public");
  }

  /**
   * Returns why the rows of relations may be incomplete. It throws if a view with on_error = 'fail' has failed rows,
   * or reads a view that has. inputs returns null for a relation that need not be examined.
   */
  public static List<String> warnings(List<Relation> relations, IntFunction<Relation> inputs) {
    record Visit(Relation view, String strict) {}
    Deque<Visit> queue = new ArrayDeque<>(relations.stream().map(r -> new Visit(r, null)).toList());
    Set<List<Object>> seen = new HashSet<>();
    List<String> warnings = new ArrayList<>();
    for (Relation relation : relations) { // the reason of a live relation summarises its links
      Arrays.stream(relation.status.reason().split("; ")).skip(1).distinct().forEach(warnings::add);
    }
    boolean unreadable = relations.stream().anyMatch(r -> r.status.unreadable());
    while (!queue.isEmpty()) {
      Visit visit = queue.remove();
      Definition view = visit.view.definition;
      String strict = visit.strict == null && view.option("on_error").equals("fail") ? view.name() : visit.strict;
      if (view.kind() != Definition.VIEW || !seen.add(List.of(view.id(), strict == null))) {
        continue;
      }
      // The validators have found that these rows do not affect the views above.
      boolean excluded = !unreadable && visit.view.status.unreadable()
          && List.of("", "fail").contains(view.option("on_error"));
      if (visit.view.status.failedRows() > 0 && !excluded) {
        String warning = "view \"" + view.name() + "\" omits " + visit.view.status.failedRows() + " failed rows";
        if (strict != null || visit.view.status.unreadable() && view.option("on_error").isEmpty()) {
          String refusing = strict == null ? view.name() : strict;
          throw new WeirException("22000", warning + ", and \"" + refusing + "\" has on_error = 'fail'",
              "See \"" + view.name() + "_errors\".");
        }
        warnings.add(warning);
      }
      String late = "view \"" + view.name() + "\" omits rows that came late";
      if (visit.view.status.late() && !warnings.contains(late)) {
        warnings.add(late);
      }
      view.inputs().stream().map(inputs::apply).filter(Objects::nonNull).forEach(r -> queue.add(new Visit(r, strict)));
    }
    return warnings;
  }
}
