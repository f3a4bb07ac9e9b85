package weir;

import java.io.Serializable;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import weir.codec.Bytes;
import weir.codec.In;
import weir.codec.Keys;
import weir.codec.Out;
import weir.error.DataException;
import weir.error.UnsupportedException;
import weir.error.WeirException;
import weir.value.Integers;
import weir.value.Kind;
import weir.value.Texts;
import weir.value.Type;
import weir.value.Values;

/**
 * Assigns rows to the parts of a split application, as all other clients do: docs/spec/routing.md. Without values and
 * bounds, it hashes the key. Keys in the rule are texts in PostgreSQL's output format.
 *
 * @param column the name of the key column
 * @param parts the names of the parts
 * @param values the keys that each part has
 * @param bounds the least key of each part after the first
 * @param defaultPart the part for NULL and for keys that no part lists, or null
 */
public record Routing(String column, List<String> parts, Map<String, List<String>> values, List<String> bounds,
    String defaultPart) implements Serializable {
  /** Returns the routing by hash. */
  public static Routing hash(String column, String... parts) {
    return new Routing(column, List.of(parts), Map.of(), List.of(), null);
  }

  /** Validates the routing for the type of its column. */
  public Router router(Type type) {
    return new Router(this, type);
  }

  /** A routing for a type. */
  public static final class Router {
    private final Routing routing;
    private final Type type;
    private final long[] seeds;
    private final Map<String, Integer> listed = new HashMap<>();
    private final List<byte[]> bounds = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();

    private Router(Routing r, Type type) {
      routing = r;
      this.type = type;
      check(!r.parts.isEmpty() && new HashSet<>(r.parts).size() == r.parts.size(), "its parts must be distinct");
      check(r.parts.containsAll(r.values.keySet()) && (r.defaultPart == null || r.parts.contains(r.defaultPart)),
          "it names an unknown part");
      check(r.bounds.isEmpty() || r.values.isEmpty() && r.bounds.size() == r.parts.size() - 1,
          "it needs a bound for each part after the first, and then no values");
      seeds = r.parts.stream().mapToLong(part -> hash(Bytes.utf8(part))).toArray();
      for (int i = 0; i < seeds.length; i++) {
        String name = Bytes.hex(Bytes.utf8(r.parts.get(i)));
        lines.add("part " + name);
        for (String text : r.values.getOrDefault(r.parts.get(i), List.of())) {
          String key = Bytes.hex(encode(Values.convert(type, text)));
          check(listed.put(key, i) == null, "it lists a value twice");
          lines.add("value " + name + " " + key);
        }
        if (i > 0 && !r.bounds.isEmpty()) {
          Object bound = Values.convert(type, r.bounds.get(i - 1));
          bounds.add(Keys.column(type, bound));
          check(i == 1 || Bytes.less(bounds.get(i - 2), bounds.get(i - 1)), "its bounds must ascend");
          lines.add("bound " + name + " " + Bytes.hex(encode(bound)));
        }
      }
      lines.sort(null);
      lines.addAll(0, List.of(Bytes.hex(Bytes.utf8(r.column)),
          r.defaultPart == null ? "" : Bytes.hex(Bytes.utf8(r.defaultPart))));
    }

    private static void check(boolean valid, String problem) {
      if (!valid) {
        throw new WeirException("22023", "the routing is invalid: " + problem, "");
      }
    }

    private static long hash(byte[] bytes) {
      return new In(Bytes.sha256(bytes)).i64();
    }

    private byte[] encode(Object key) {
      if (key == null) {
        return new byte[1];
      }
      return Bytes.concat(Bytes.of(1), switch (type.isOpaqueText() ? Kind.NULL : type.kind()) {
        case BOOLEAN, SMALLINT, INTEGER, BIGINT, DATE, TIMESTAMP, TIMESTAMPTZ -> Bytes.utf8("" + Integers.of(key));
        case NUMERIC -> Bytes.utf8(Texts.format(key instanceof BigDecimal d ? d.stripTrailingZeros() : key));
        case TEXT -> Bytes.utf8((String) key);
        case BYTEA -> (byte[]) key;
        case UUID -> new Out().i64(((UUID) key).getMostSignificantBits()).i64(((UUID) key).getLeastSignificantBits())
            .finish();
        default -> throw new UnsupportedException("rows cannot be routed by a column of type " + type,
            "Route them by a number, a text, a date, a timestamp or a uuid.");
      });
    }

    /** Returns the index of the part that has a key. */
    public int route(Object value) {
      Object key = Values.convert(type, value);
      byte[] encoded = encode(key);
      if (listed.isEmpty() && bounds.isEmpty()) {
        return rendezvous(hash(encoded));
      } else if (key != null && !bounds.isEmpty()) {
        byte[] ordered = Keys.column(type, key);
        return (int) bounds.stream().filter(bound -> Arrays.compareUnsigned(bound, ordered) <= 0).count();
      } else if (routing.defaultPart == null && !listed.containsKey(Bytes.hex(encoded))) {
        throw new DataException("22023", "no part has the key " + Texts.format(key), "Name a default part.");
      }
      return listed.getOrDefault(Bytes.hex(encoded), routing.parts.indexOf("" + routing.defaultPart));
    }

    private int rendezvous(long key) {
      int best = 0;
      for (int i = 1; i < seeds.length; i++) {
        best = Long.compareUnsigned(mix(key ^ seeds[i]), mix(key ^ seeds[best])) > 0 ? i : best;
      }
      return best;
    }

    /** The finaliser of SplitMix64. */
    private static long mix(long n) {
      long x = (n ^ n >>> 30) * 0xbf58476d1ce4e5b9L;
      x = (x ^ x >>> 27) * 0x94d049bb133111ebL;
      return x ^ x >>> 31;
    }

    /** Returns the end of the names of all sources in the positions of a part, by which a changed routing shows. */
    public String suffix(int part) {
      byte[] summary = Bytes.utf8(String.join("\n", lines) + "\n" + routing.parts.get(part));
      return "@route:" + Bytes.hex(Bytes.head(Bytes.sha256(summary), 8));
    }
  }
}
