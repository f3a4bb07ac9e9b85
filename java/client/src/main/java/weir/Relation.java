package weir;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import weir.codec.Bytes;
import weir.codec.Definition;
import weir.codec.In;
import weir.codec.Index;
import weir.proof.Catalog;
import weir.proof.Range;
import weir.proof.Trees;
import weir.value.Column;

/**
 * The verified definition of a relation.
 *
 * @param id its id, which no other relation ever has
 * @param schema its schema
 * @param name its exact name
 * @param kind such as "stream", "table" or "materialized view"
 * @param columns its columns
 * @param key the names of its key columns; empty if it has no key among its columns
 * @param watermark the name of the column whose watermark a changefeed reports, or null
 */
public record Relation(int id, String schema, String name, String kind, List<Column> columns, List<String> key,
    String watermark) {
  /** Reports whether rows are only ever added. */
  public boolean isStream() {
    return kind.equals("stream") || kind.equals("on-time rows");
  }

  /** Returns a schema and a name as SQL writes them. */
  public static String quote(String schema, String name) {
    return '"' + schema.replace("\"", "\"\"") + "\".\"" + name.replace("\"", "\"\"") + '"';
  }

  static Relation of(Catalog catalog, Definition d) {
    String schema = "public";
    if (d.schema() != 0) {
      In leaf = new In(catalog.read().apply(Catalog.leaves(d.schema(), Catalog.SCHEMA, Catalog.SCHEMA)).get(0).value());
      leaf.take(1 + 4); // the format and the id
      schema = new String(leaf.bytes(), UTF_8);
    }
    Integer watermark = watermarkOf(d.kind() == Definition.ON_TIME ? catalog.relation(d.parent()).definition() : d);
    return new Relation(d.id(), schema, d.name(), d.kindName(), d.visible().stream().map(d::column).toList(),
        keyOf(catalog, d).stream().map(i -> d.column(i).name()).toList(),
        watermark == null ? null : d.column(watermark).name());
  }

  /** Returns the column whose watermark is in the state: docs/spec/units.md#watermarks. */
  static Integer watermarkOf(Definition d) {
    if (d.kind() == Definition.STREAM) {
      return d.watermarks().isEmpty() ? null : d.watermarks().get(0);
    }
    boolean closes = d.kind() == Definition.VIEW && d.emitsOnClose() && !d.key().isEmpty();
    return closes && d.watermarks().contains(d.key().get(0)) && d.visible().contains(d.key().get(0))
        ? d.key().get(0) : null;
  }

  /** Returns the positions of the key columns, unless one of them is hidden. */
  static List<Integer> keyOf(Catalog catalog, Definition d) {
    List<Integer> key = d.primaryIndex() == 0 ? d.key()
        : catalog.index(d, d.primaryIndex()).parts().stream().map(Index.Part::column).toList();
    return d.visible().containsAll(key) ? key : List.of();
  }

  /** Returns the definitions of all relations and types. */
  static List<Definition> definitions(Catalog catalog) {
    List<Definition> all = new ArrayList<>();
    for (Trees.Entry leaf : catalog.read().apply(Range.prefix(Range.unit(Range.CATALOG), Bytes.of(0x10)))) {
      if (leaf.key()[1 + 4] == Catalog.DEFINITION && leaf.key()[1] >= 0) { // successors have the highest bit
        all.add(Definition.decode(leaf.value()));
      }
    }
    return all;
  }

  static List<Relation> all(Catalog catalog) {
    return definitions(catalog).stream().filter(d -> d.kind() <= Definition.VIEW && !d.isSystem())
        .map(d -> of(catalog, d)).toList();
  }
}
