package weir.flink;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.api.common.RuntimeExecutionMode;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.ExecutionOptions;
import org.apache.flink.table.catalog.UniqueConstraint;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.sink.SinkV2Provider;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.connector.source.SourceProvider;
import org.apache.flink.table.connector.source.abilities.SupportsSourceWatermark;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.factories.DynamicTableSourceFactory;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import weir.Client;
import weir.Encoder;
import weir.Relation;
import weir.error.DataException;
import weir.error.WeirException;

/** Creates the tables of {@code 'connector' = 'weir'}, and checks them against the verified definitions. */
public final class WeirTableFactory implements DynamicTableSourceFactory, DynamicTableSinkFactory {
  static final String IDENTIFIER = "weir";

  @Override
  public String factoryIdentifier() {
    return IDENTIFIER;
  }

  @Override
  public Set<ConfigOption<?>> requiredOptions() {
    return Set.of();
  }

  /** Lists the options for tools. {@link Settings} validates them. */
  @Override
  public Set<ConfigOption<?>> optionalOptions() {
    return Stream.concat(Settings.NETWORK.stream(), Settings.TABLE.stream().skip(1))
        .map(name -> ConfigOptions.key(name).stringType().noDefaultValue()).collect(Collectors.toSet());
  }

  private static Map<String, String> options(Context context) {
    Map<String, String> options = new HashMap<>(context.getCatalogTable().getOptions());
    options.putIfAbsent("relation", '"' + context.getObjectIdentifier().getObjectName().replace("\"", "\"\"") + '"');
    return options;
  }

  @Override
  public DynamicTableSource createDynamicTableSource(Context context) {
    Settings settings = Settings.single(options(context));
    RowType row = (RowType) context.getPhysicalRowDataType().getLogicalType();
    new Columns(row, false).check(settings.get("relation"), WeirSource.columnsOf(settings, row.getFieldNames()));
    Relation relation = settings.describe();
    // The planner relies on a declared key. A view whose key is the whole row can have equal rows.
    boolean isBag = !relation.kind().equals("table") && relation.key().size() == relation.columns().size();
    checkKey(context, relation.isStream() ? List.of("weir_offset") : isBag ? List.of() : relation.key());
    return new TableSource(settings, relation, context.getPhysicalRowDataType(), isBatch(context));
  }

  private static boolean isBatch(Context context) {
    return context.getConfiguration().get(ExecutionOptions.RUNTIME_MODE) == RuntimeExecutionMode.BATCH;
  }

  /** Checks that Flink's table has Weir's key or none, and reports whether it has one. */
  private static boolean checkKey(Context context, List<String> actual) {
    List<String> key = context.getCatalogTable().getResolvedSchema().getPrimaryKey().map(UniqueConstraint::getColumns)
        .orElse(List.of());
    if (!key.isEmpty() && !new HashSet<>(key).equals(new HashSet<>(actual))) {
      throw new DataException("42P10", "the primary key is " + key + " in Flink, but " + actual + " in Weir",
          "Declare the same one, or none.");
    }
    return !key.isEmpty();
  }

  private record TableSource(Settings settings, Relation relation, DataType type, boolean batch)
      implements ScanTableSource, SupportsSourceWatermark {
    private WeirSource<RowData> source(TypeInformation<RowData> produced) {
      RowType row = (RowType) type.getLogicalType();
      Columns columns = new Columns(row, settings.rounds());
      return new WeirSource<>(settings, row.getFieldNames(), batch, produced, columns::toFlink);
    }

    @Override
    public ChangelogMode getChangelogMode() {
      return relation.isStream() || source(null).isSnapshot() ? ChangelogMode.insertOnly() : ChangelogMode.all();
    }

    @Override
    public ScanRuntimeProvider getScanRuntimeProvider(ScanContext context) {
      return SourceProvider.of(source(context.createTypeInformation(type)));
    }

    @Override
    public void applySourceWatermark() {
      if (relation.watermark() == null) {
        throw new WeirException("42809", "\"" + relation.name() + "\" has no watermark",
            "Only streams and views with EMIT ON WINDOW CLOSE have one. Declare an expression instead.");
      }
    }

    @Override
    public DynamicTableSource copy() {
      return this;
    }

    @Override
    public String asSummaryString() {
      return "Weir";
    }
  }

  @Override
  public DynamicTableSink createDynamicTableSink(Context context) {
    List<Settings> parts = Settings.of(options(context));
    RowType row = (RowType) context.getPhysicalRowDataType().getLogicalType();
    boolean keyed = false;
    for (Settings part : parts) {
      Relation relation = part.describe();
      new Columns(row, false).check(part.get("relation"), relation.columns());
      keyed = checkKey(context, relation.key());
    }
    return new TableSink(parts, row, keyed, isBatch(context));
  }

  private static final class TableSink implements DynamicTableSink {
    private final List<Settings> parts;
    private final RowType row;
    private final boolean keyed;
    /** Whether the query is known to have only insertions. */
    private boolean insertOnly;
    /** Whether the planner has described the query. It does not for a compiled plan, which is taken to only insert. */
    private boolean planned;

    TableSink(List<Settings> parts, RowType row, boolean keyed, boolean batch) {
      this.parts = parts;
      this.row = row;
      this.keyed = keyed;
      insertOnly = batch;
    }

    @Override
    public ChangelogMode getChangelogMode(ChangelogMode requested) {
      // The planner also asks with all kinds of change, to learn what the sink can take.
      planned = true;
      insertOnly |= requested.containsOnly(RowKind.INSERT);
      return keyed ? ChangelogMode.upsert() : ChangelogMode.insertOnly();
    }

    @Override
    public SinkRuntimeProvider getSinkRuntimeProvider(DynamicTableSink.Context context) {
      Settings first = parts.get(0);
      boolean upserts = keyed && !(first.chooses("sink.on-conflict", "fail", "replace") && (insertOnly || !planned));
      // Flink fills the columns that an INSERT does not list with NULL, so only here can they be told from values.
      String[] listed = context.getTargetColumns().stream().flatMap(Stream::of)
          .map(path -> row.getFieldNames().get(path[0])).toArray(String[]::new);
      for (Settings part : parts) {
        try (Client client = part.connect(false)) {
          Encoder encoder = client.encoder(part.get("relation"),
              listed.length > 0 ? listed : row.getFieldNames().toArray(String[]::new));
          if (upserts) {
            encoder.allow(part.losses()).checkUpserts();
          }
        }
      }
      Columns columns = new Columns(row, false);
      return SinkV2Provider.of(
          new WeirSink<RowData>(parts, row.getFieldNames(), upserts, RowData::getRowKind, columns::toWeir),
          first.get("sink.parallelism", null, "a number", Integer::valueOf));
    }

    @Override
    public DynamicTableSink copy() {
      return this;
    }

    @Override
    public String asSummaryString() {
      return "Weir";
    }
  }
}
