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
    new Columns(row).check(settings.get("relation"), WeirSource.columnsOf(settings, row.getFieldNames()));
    boolean batch = context.getConfiguration().get(ExecutionOptions.RUNTIME_MODE) == RuntimeExecutionMode.BATCH;
    return new TableSource(settings, settings.describe(), context.getPhysicalRowDataType(), batch);
  }

  private record TableSource(Settings settings, Relation relation, DataType type, boolean batch)
      implements ScanTableSource, SupportsSourceWatermark {
    private WeirSource<RowData> source(TypeInformation<RowData> produced) {
      RowType row = (RowType) type.getLogicalType();
      return new WeirSource<>(settings, row.getFieldNames(), batch, produced, new Columns(row)::toFlink);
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
    Columns columns = new Columns(row);
    List<String> key = context.getCatalogTable().getResolvedSchema().getPrimaryKey().map(UniqueConstraint::getColumns)
        .orElse(List.of());
    for (Settings part : parts) {
      Relation relation = part.describe();
      columns.check(part.get("relation"), relation.columns());
      if (!key.isEmpty() && !new HashSet<>(key).equals(new HashSet<>(relation.key()))) {
        throw new DataException("42P10", "the primary key is " + key + " in Flink, but " + relation.key() + " in Weir",
            "Declare the same one. A stream has none.");
      }
    }
    Integer parallelism = parts.get(0).get("sink.parallelism", null, "a number", Integer::valueOf);
    return new TableSink(parts, row, !key.isEmpty(), parallelism);
  }

  private record TableSink(List<Settings> parts, RowType row, boolean upserts, Integer parallelism)
      implements DynamicTableSink {
    @Override
    public ChangelogMode getChangelogMode(ChangelogMode requested) {
      return upserts ? ChangelogMode.upsert() : ChangelogMode.insertOnly();
    }

    @Override
    public SinkRuntimeProvider getSinkRuntimeProvider(DynamicTableSink.Context context) {
      return SinkV2Provider.of(
          new WeirSink<RowData>(parts, row.getFieldNames(), upserts, RowData::getRowKind, new Columns(row)::toWeir),
          parallelism);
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
