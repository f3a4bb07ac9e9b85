package weir.flink;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import weir.Batch;
import weir.Encoder;
import weir.value.Column;
import weir.value.Values;

/**
 * The changes of one relation since the last checkpoint, in their order. Flink writes an update as a retraction and an
 * addition, which need not be adjacent. So a deletion is dropped if its key comes back, or it would fire the actions
 * of foreign keys.
 */
final class Changelog {
  private final Encoder encoder;
  private final List<Column> columns;
  private final int[] keyColumns;
  private final List<Batch> batches = new ArrayList<>();
  /** The index of the deletion of each key that has not come back. */
  private final Map<List<Object>, Integer> deleted = new HashMap<>();
  private final BitSet dropped = new BitSet();
  private int rows;

  Changelog(Encoder encoder) {
    this.encoder = encoder;
    columns = encoder.columns();
    keyColumns = IntStream.range(0, columns.size())
        .filter(i -> encoder.relation().key().contains(columns.get(i).name())).toArray();
  }

  /** Adds a change, and returns the bytes of the batches that it has filled. */
  long add(Encoder.Op op, Object[] values) {
    List<Batch> full = encoder.add(op, values);
    if (op == Encoder.Op.DELETE && deleted.putIfAbsent(key(values), rows) != null) {
      dropped.set(rows);
    } else if (op == Encoder.Op.UPSERT && !deleted.isEmpty()) {
      Integer deletion = deleted.remove(key(values));
      if (deletion != null) {
        dropped.set(deletion);
      }
    }
    rows++;
    return keep(full);
  }

  /** Encodes the remaining rows, and returns their bytes. */
  long finish() {
    return keep(encoder.finish());
  }

  private long keep(List<Batch> full) {
    batches.addAll(full);
    return full.stream().mapToLong(Batch::bytes).sum();
  }

  /** Returns the finished batches, and begins anew. */
  List<Batch> take() {
    List<Batch> kept = new ArrayList<>();
    int first = 0;
    for (Batch batch : batches) {
      BitSet gone = dropped.get(first, first + batch.rows());
      kept.addAll(gone.isEmpty() ? List.of(batch) : encoder.filter(batch, i -> !gone.get(i)));
      first += batch.rows();
    }
    batches.clear();
    deleted.clear();
    dropped.clear();
    rows = 0;
    return kept;
  }

  /** Returns the key as it is stored. The encoder has already refused any rounding that is not allowed. */
  private List<Object> key(Object[] values) {
    return IntStream.of(keyColumns).mapToObj(i -> comparable(Values.convert(columns.get(i).type(), values[i], true)))
        .toList();
  }

  private static Object comparable(Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(Changelog::comparable).toList();
    } else if (value instanceof BigDecimal number) {
      return number.stripTrailingZeros();
    }
    return value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : value;
  }
}
