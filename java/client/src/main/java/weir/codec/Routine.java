package weir.codec;

import java.util.List;
import weir.error.UnsupportedException;
import weir.value.Kind;

/** The definition of a function, a procedure or a model: docs/spec/catalog.md#functions-indexes-and-schemas. */
public final class Routine extends CatalogObject {
  private static final int LEAF = 4;

  /** The encoding from the arguments to the version of the function library. */
  private final byte[] content;
  private boolean hasBody;

  private Routine(In in) {
    int format = in.u8();
    if (format != 1 && format != 2 && format != 4) {
      throw UnsupportedException.unknown("the function format", format);
    }
    id = in.u32();
    name = in.text();
    owner = in.text();
    sql = in.text();
    content = in.span(() -> {
      in.list(() -> readArgument(in, in.text()));
      readArgument(in, "");
      in.bool();
      hasBody = in.bytes().length > 0;
      in.varint();
    });
    in.take(format == 1 ? 0 : 4); // the schema
    if (format == 4) {
      readOptions(in);
    }
    if (options.containsKey("weir.columns")) {
      In columns = new In(options.get("weir.columns"));
      columns.list(() -> readArgument(columns, columns.text()));
    }
  }

  public static Routine decode(byte[] leaf) {
    return In.all(leaf, Routine::new);
  }

  /** Reports whether a call needs a transaction to run in, so that no expression has a copy of it. */
  public boolean isInterpreted() {
    return !hasBody && options.containsKey("weir.routine");
  }

  private String readArgument(In in, String argument) {
    if (readTypeHead(in).kind() == Kind.RECORD) {
      in.bool();
      readFields(new In(in.bytes()), dependencies);
    }
    return argument;
  }

  @Override
  public byte[] meaning(boolean toReaders) {
    List<String> kept = optionNames(option -> !option.equals("weir.comment"));
    Out out = new Out().u8(LEAF).u8(kept.isEmpty() ? 1 : 4).u32(id).text("").text("").text(sql).raw(content);
    if (!kept.isEmpty()) {
      writeOptions(out.u32(0), kept);
    }
    return Bytes.sha256(out.finish());
  }
}
