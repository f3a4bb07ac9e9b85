package weir.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import weir.value.Kind;
import weir.value.Type;

/** What relations and functions have in common: docs/spec/catalog.md. */
public abstract sealed class CatalogObject permits Definition, Routine {
  int id;
  String name;
  String owner;
  String sql;
  /** In the order of the encoding. */
  final Map<String, byte[]> options = new LinkedHashMap<>();
  final List<Integer> dependencies = new ArrayList<>();

  CatalogObject() {}

  public int id() {
    return id;
  }

  public String name() {
    return name.startsWith("\0") ? name.substring(1) : name; // the prefix of types
  }

  public String owner() {
    return owner;
  }

  public String sql() {
    return sql;
  }

  /** Returns an option, or an empty string. */
  public String option(String option) {
    return new String(options.getOrDefault(option, Bytes.EMPTY), UTF_8);
  }

  /** Returns the ids of the objects that this one reads, names or belongs to. They may repeat. */
  public List<Integer> dependencies() {
    return Collections.unmodifiableList(dependencies);
  }

  /** Returns a digest of docs/spec/joint.md#digests: the meaning, or the meaning to readers. */
  public abstract byte[] meaning(boolean toReaders);

  void readOptions(In in) {
    in.list(() -> options.put(in.text(), in.bytes()));
    if (options.containsKey("weir.bindings")) {
      In bindings = new In(options.get("weir.bindings"));
      dependencies.addAll(0, bindings.list(() -> { // they come before the types
        int kind = bindings.u8();
        bindings.repeat(2, bindings::bytes);
        int bound = bindings.u32();
        bindings.list(bindings::bytes);
        bindings.take(kind >= 128 ? 4 : 0);
        return bound;
      }));
    }
  }

  List<String> optionNames(Predicate<String> keep) {
    return options.keySet().stream().filter(keep).toList();
  }

  void writeOptions(Out out, List<String> names) {
    if (!names.isEmpty()) {
      out.list(names, option -> out.text(option).bytes(options.get(option)));
    }
  }

  /** Reads the kind and the modifier of a type. */
  static Type readTypeHead(In in) {
    int first = in.u8();
    if (first >= 128) {
      return new Type(Kind.of(first - 128), null, in.u16(), (short) in.u16());
    }
    return new Type(Kind.of(first), null, in.u16(), 0);
  }

  /** Reads a type of docs/spec/plans.md#types, and adds the ids of the types that it refers to. */
  static Type readType(In in, List<Integer> ids) {
    boolean wide = in.peek() >= 128;
    Type head = readTypeHead(in);
    Kind element = head.kind() == Kind.ARRAY ? Kind.of(in.u8()) : null;
    Kind scalar = element == null ? head.kind() : element;
    if (scalar == Kind.RECORD) {
      readFields(new In(in.bytes()), ids);
    }
    return scalar == Kind.NUMERIC && !wide ? new Type(head.kind(), element, head.modifier() >> 8, head.modifier() & 255)
        : new Type(head.kind(), element, head.modifier(), head.scale());
  }

  /** Adds the id of a row type. The fields of a stored record that has none refer to nothing. */
  static void readFields(In fields, List<Integer> ids) {
    if (fields.remaining() >= 6 && fields.u16() == 0x8000) {
      ids.add(fields.u32());
    }
  }
}
