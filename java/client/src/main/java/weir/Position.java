package weir;

import java.util.List;
import weir.codec.Definition;
import weir.proof.State;
import weir.value.Row;

/**
 * How far a writer has read a source, committed atomically with its rows: docs/spec/system-tables.md#weir_positions.
 *
 * @param writer the name of the writer
 * @param source the name of the source
 * @param next where reading resumes, in the program's own terms
 * @param rows a number of rows, in the program's own terms
 * @param mark a fingerprint of the source
 */
public record Position(String writer, String source, long next, long rows, byte[] mark) {
  static final String TABLE = "public.weir_positions";

  static List<Position> read(Network network, State state, String role, String relation, String writerPrefix) {
    Definition target = network.read(state, relation, catalog -> network.find(catalog, relation).definition());
    KeyRange writers = KeyRange.prefix(role).atLeast(writerPrefix).below(writerPrefix + Character.toString(0x10ffff));
    // A demand on the rules concerns answers, not this bookkeeping.
    Source table = network.read(state, TABLE,
        catalog -> new Source(network, state, network.find(catalog, TABLE).definition(), null, false, null, List.of()));
    return table.read(writers, false).rows().stream().filter(row -> row.get("relation").equals((long) target.id()))
        .map(Position::of).toList();
  }

  private static Position of(Row row) {
    return new Position(row.get("writer", String.class), row.get("source", String.class),
        row.get("next") instanceof Long n ? n : 0, row.get("rows") instanceof Long n ? n : 0,
        row.get("mark") instanceof byte[] mark ? mark : new byte[0]);
  }
}
