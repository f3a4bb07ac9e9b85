import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.io.disk.iomanager.IOManager;
import org.apache.flink.runtime.io.disk.iomanager.IOManagerAsync;
import org.apache.flink.runtime.memory.MemoryManager;
import org.apache.flink.runtime.operators.testutils.MockEnvironmentBuilder;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.graph.StreamEdge;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.operators.TwoInputStreamOperator;
import org.apache.flink.streaming.api.watermark.Watermark;
import org.apache.flink.streaming.runtime.partitioner.ForwardPartitioner;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.streaming.util.AbstractStreamOperatorTestHarness;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.ProviderContext;
import org.apache.flink.table.connector.source.DataStreamScanProvider;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.connector.source.abilities.SupportsWatermarkPushDown;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.factories.DynamicTableSourceFactory;
import org.apache.flink.table.runtime.typeutils.InternalTypeInfo;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.apache.flink.util.ExceptionUtils;
import org.apache.flink.util.InstantiationUtil;

/**
 * Runs programs in Flink. Each line of the input is a request, and is answered by one line; flink.go defines both.
 *
 * <p>Flink plans the query as for a job, and its operators run in Flink's test harness, on one thread. A cluster would
 * interleave the inputs differently in every run, and compile the generated code again for every script.
 */
public final class Replay {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final IOManager FILES = new IOManagerAsync();
    private static final MemoryManager MEMORY = MemoryManager.create(256 << 20, MemoryManager.DEFAULT_PAGE_SIZE);

    /** The tables that the current query reads, by the id of their source's node. */
    private static final Map<Integer, String> SOURCES = new HashMap<>();

    private final StreamExecutionEnvironment streams = new StreamExecutionEnvironment(
            Configuration.fromMap(Map.of(
                    "parallelism.default", "1",
                    "table.exec.sink.rowtime-inserter", "DISABLED"))); // the sink would fail on a NULL time
    private final StreamTableEnvironment tables = StreamTableEnvironment.create(streams);
    private final Map<String, String> definitions = new HashMap<>();

    // The latest query, its graph, and the id of the node that returns its result.
    private JsonNode query;
    private StreamGraph graph;
    private int root;

    public static void main(String[] args) throws Exception {
        Replay replay = new Replay();
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            System.out.println(JSON.writeValueAsString(replay.answer(JSON.readTree(line))));
        }
    }

    private Object answer(JsonNode request) {
        try {
            if (!request.get("query").equals(query)) {
                plan(request.get("query"));
            }
            return Map.of("rows", run(request.get("steps")));
        } catch (Exception | AssertionError failure) {
            Throwable cause = ExceptionUtils.findThrowable(failure, t -> t.getCause() == null).orElse(failure);
            return Map.of("error", cause.toString());
        }
    }

    private void plan(JsonNode next) {
        query = null;
        SOURCES.clear();
        tables.getConfig().set("table.local-time-zone", next.get("zone").asText());
        next.get("tables").fields().forEachRemaining(table -> define(table.getKey(), table.getValue().asText()));
        root = tables.toChangelogStream(
                tables.sqlQuery(next.get("sql").asText()), Schema.derived(), ChangelogMode.all()).getId();
        graph = streams.getStreamGraph();
        query = next;
    }

    private void define(String table, String definition) {
        if (!definition.equals(definitions.remove(table))) {
            tables.executeSql("DROP TABLE IF EXISTS " + table);
            tables.executeSql(definition + " WITH ('connector' = 'replay')");
        }
        definitions.put(table, definition);
    }

    /** Returns the rows of the result after the last step. */
    private List<String> run(JsonNode steps) throws Exception {
        List<String> rows = new ArrayList<>();
        Node result = open(root);
        try {
            for (JsonNode step : steps) {
                for (Object element : result.step(step)) {
                    if (element instanceof StreamRecord<?> record) {
                        apply((Row) record.getValue(), rows);
                    }
                }
            }
        } finally {
            result.close();
        }
        return rows;
    }

    private static void apply(Row change, List<String> rows) {
        List<String> values = new ArrayList<>();
        for (int i = 0; i < change.getArity(); i++) {
            values.add(change.getField(i) == null ? "NULL" : change.getField(i).toString());
        }
        String row = String.join(" | ", values);
        if (change.getKind() == RowKind.INSERT || change.getKind() == RowKind.UPDATE_AFTER) {
            rows.add(row);
        } else if (!rows.remove(row)) {
            throw new IllegalStateException("the query retracts a row that it has not emitted: " + row);
        }
    }

    private Node open(int id) throws Exception {
        if (SOURCES.containsKey(id)) {
            return new Input(SOURCES.get(id));
        }
        StreamNode node = graph.getStreamNode(id);
        List<Channel> channels = new ArrayList<>();
        for (StreamEdge edge : node.getInEdges()) {
            channels.add(new Channel(open(edge.getSourceId()), edge.getTypeNumber(),
                    edge.getPartitioner() instanceof ForwardPartitioner ? null
                            : graph.getSourceVertex(edge).getTypeSerializerOut()));
        }
        return new Operator(node, channels);
    }

    /** A running node of the graph, with all nodes that feed it. */
    private interface Node {
        /** Returns the records and watermarks that the node emits for one step of the script. */
        List<Object> step(JsonNode step) throws Exception;

        default void close() throws Exception {
        }
    }

    private record Input(String table) implements Node {
        @Override
        public List<Object> step(JsonNode step) {
            List<Object> out = new ArrayList<>();
            if (step.get("table").asText().equals(table)) {
                for (JsonNode row : step.path("rows")) {
                    out.add(new StreamRecord<>(GenericRowData.of(
                            row.get(0).isNull() ? null : StringData.fromString(row.get(0).asText()),
                            row.get(1).isNull() ? null : row.get(1).asLong(),
                            row.get(2).asLong(),
                            TimestampData.fromEpochMillis(row.get(3).asLong()))));
                }
                out.add(new Watermark(step.get("watermark").asLong()));
            }
            return out;
        }
    }

    /**
     * An edge of the graph. The input is 1 or 2 for an operator with two inputs, and otherwise 0. An edge between tasks
     * has a serializer, and some operators rely on the binary rows that it returns.
     */
    private record Channel(Node from, int input, TypeSerializer<?> serializer) {
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static final class Operator implements Node {
        private final AbstractStreamOperatorTestHarness harness;
        private final List<Channel> channels;
        private final Map<Channel, Long> watermarks = new HashMap<>();

        Operator(StreamNode node, List<Channel> channels) throws Exception {
            this.channels = channels;
            harness = new AbstractStreamOperatorTestHarness(InstantiationUtil.clone(node.getOperatorFactory()),
                    new MockEnvironmentBuilder().setIOManager(FILES).setMemoryManager(MEMORY).build());
            for (int i = 0; i < node.getStatePartitioners().length; i++) {
                harness.getStreamConfig().setStatePartitioner(i, node.getStatePartitioners()[i]);
            }
            harness.getStreamConfig().setStateKeySerializer(node.getStateKeySerializer());
            harness.getStreamConfig().setupNetworkInputs(node.getTypeSerializersIn());
            harness.getStreamConfig().serializeAllConfigs();
            harness.setup(node.getTypeSerializerOut());
            harness.open();
        }

        @Override
        public List<Object> step(JsonNode step) throws Exception {
            for (Channel channel : channels) {
                for (Object element : channel.from.step(step)) {
                    if (element instanceof StreamRecord record) {
                        process(channel, record);
                    } else if (element instanceof Watermark watermark) {
                        advance(channel, watermark.getTimestamp());
                    }
                }
            }
            List<Object> out = new ArrayList<>(harness.getOutput());
            harness.getOutput().clear();
            return out;
        }

        private void process(Channel channel, StreamRecord record) throws Exception {
            TypeSerializer serializer = channel.serializer;
            if (serializer != null) {
                record.replace(InstantiationUtil.deserializeFromByteArray(serializer,
                        InstantiationUtil.serializeToByteArray(serializer, record.getValue())));
            }
            if (harness.getOperator() instanceof OneInputStreamOperator one) {
                one.setKeyContextElement(record);
                one.processElement(record);
            } else if (channel.input == 1) {
                harness.getOperator().setKeyContextElement1(record);
                ((TwoInputStreamOperator) harness.getOperator()).processElement1(record);
            } else {
                harness.getOperator().setKeyContextElement2(record);
                ((TwoInputStreamOperator) harness.getOperator()).processElement2(record);
            }
        }

        /** As in a task, the watermark of an input is the least among its channels, and is passed on when it rises. */
        private void advance(Channel channel, long time) throws Exception {
            long before = watermark(channel.input);
            watermarks.merge(channel, time, Math::max);
            Watermark now = new Watermark(watermark(channel.input));
            if (now.getTimestamp() > before) {
                switch (channel.input) {
                    case 1 -> harness.getOperator().processWatermark1(now);
                    case 2 -> harness.getOperator().processWatermark2(now);
                    default -> harness.getOperator().processWatermark(now);
                }
            }
        }

        private long watermark(int input) {
            return Collections.min(channels.stream().filter(channel -> channel.input == input)
                    .map(channel -> watermarks.getOrDefault(channel, Long.MIN_VALUE)).toList());
        }

        @Override
        public void close() throws Exception {
            harness.close();
            for (Channel channel : channels) {
                channel.from.close();
            }
        }
    }

    /** The connector "replay". */
    public static final class Connector implements DynamicTableSourceFactory {
        @Override
        public String factoryIdentifier() {
            return "replay";
        }

        @Override
        public Set<ConfigOption<?>> requiredOptions() {
            return Set.of();
        }

        @Override
        public Set<ConfigOption<?>> optionalOptions() {
            return Set.of();
        }

        @Override
        public DynamicTableSource createDynamicTableSource(Context context) {
            LogicalType row = context.getPhysicalRowDataType().getLogicalType();
            return new Source(context.getObjectIdentifier().getObjectName(), row);
        }
    }

    /** Marks the place of a table in the graph. It never runs, because an Input replaces it. */
    private record Source(String table, LogicalType row)
            implements ScanTableSource, SupportsWatermarkPushDown, DataStreamScanProvider {
        @Override
        public ChangelogMode getChangelogMode() {
            return ChangelogMode.insertOnly();
        }

        @Override
        public DynamicTableSource copy() {
            return new Source(table, row);
        }

        @Override
        public String asSummaryString() {
            return table;
        }

        @Override
        public void applyWatermark(WatermarkStrategy<RowData> strategy) {
            // The script has the watermarks. Flink's own generator emits them by the wall clock.
        }

        @Override
        public ScanRuntimeProvider getScanRuntimeProvider(ScanContext context) {
            return this;
        }

        @Override
        public boolean isBounded() {
            return false;
        }

        @Override
        public DataStream<RowData> produceDataStream(ProviderContext context, StreamExecutionEnvironment streams) {
            DataStream<RowData> source = streams.fromSequence(0, 0).map(n -> null, InternalTypeInfo.of(row));
            SOURCES.put(source.getId(), table);
            return source;
        }
    }
}
