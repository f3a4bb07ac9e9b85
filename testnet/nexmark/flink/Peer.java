import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.connector.datagen.source.GeneratorFunction;
import org.apache.flink.table.api.TableDescriptor;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.connector.source.SourceProvider;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.factories.DynamicTableSourceFactory;
import org.apache.flink.table.functions.ScalarFunction;
import org.apache.flink.table.types.DataType;

/**
 * Peer EVENTS_FILE QUERIES_FILE QUERY N RUNS runs a Nexmark query in a single-process Flink with one slot and
 * heap state. For each run, it prints the CPU microseconds per event from event N to event 3N, which excludes
 * start-up, planning and compilation. The cost of building the rows is subtracted.
 */
public final class Peer {
    static final OperatingSystemMXBean SYSTEM = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

    // Flink's tasks run in this process, so they share these fields.
    static Path file;
    static volatile long warm, began; // N, and the CPU time at that event
    static volatile double measured;
    static Object kept;

    public static void main(String[] args) throws Exception {
        file = Path.of(args[0]);
        String text = Files.readString(Path.of(args[1]));
        warm = Long.parseLong(args[3]);
        for (int run = Integer.parseInt(args[4]); run > 0; run--) {
            double before = read();
            System.gc();
            run(text, args[2]);
            double whole = measured;
            System.gc();
            System.out.println("us " + (whole - Math.min(before, read())));
        }
        System.exit(0);
    }

    /** Measures the cost of building the rows, without Flink. */
    static double read() throws IOException {
        Reader reader = new Reader();
        for (long i = 0; i < 3 * warm; i++) kept = reader.map(i);
        return measured;
    }

    /** Uses the settings of the benchmark's authors, except for heap state, which is faster. */
    static void run(String text, String query) throws Exception {
        TableEnvironment tables = TableEnvironment.create(Configuration.fromMap(Map.of(
                "parallelism.default", "1",
                "state.backend.type", "hashmap",
                "pipeline.object-reuse", "true",
                "table.exec.mini-batch.enabled", "true",
                "table.exec.mini-batch.allow-latency", "2s",
                "table.exec.mini-batch.size", "50000",
                "table.optimizer.distinct-agg.split.enabled", "true",
                "taskmanager.memory.network.max", "256m",
                "taskmanager.memory.managed.size", "512m")));
        tables.createTemporarySystemFunction("count_char", CountChar.class);
        for (String statement : part(text, "schema").split(";")) {
            if (!statement.isBlank()) tables.executeSql(statement);
        }
        tables.sqlQuery(part(text, query)).executeInsert(TableDescriptor.forConnector("blackhole").build()).await();
    }

    /** Returns the lines between "-- NAME" and the next such line. */
    static String part(String text, String name) {
        return text.split("(?m)^-- " + name + "\n")[1].split("(?m)^-- q\\d+\n")[0];
    }

    public static final class CountChar extends ScalarFunction {
        public long eval(String text, String letter) {
            long n = 0;
            for (int at = text.indexOf(letter); at >= 0; at = text.indexOf(letter, at + 1)) n++;
            return n;
        }
    }

    /** Converts each event to a row: its kind, then a person, an auction and a bid, two of which are NULL. */
    static final class Reader implements GeneratorFunction<Long, RowData> {
        static final String[] COLUMNS = {"nsssssts", "nssnnttnns", "nnnssts"}; // number, string, time

        transient FileChannel channel;
        transient ByteBuffer in;

        @Override
        public RowData map(Long number) throws IOException {
            if (number == warm) began = SYSTEM.getProcessCpuTime();
            if (number == 3 * warm - 1) measured = (SYSTEM.getProcessCpuTime() - began) / 1e3 / (2 * warm);
            if (in == null) {
                channel = FileChannel.open(file);
                in = ByteBuffer.allocate(1 << 18).flip();
            }
            if (in.remaining() < 1 << 12) {
                channel.read(in.compact());
                in.flip();
            }
            int kind = in.get();
            String columns = COLUMNS[kind];
            GenericRowData event = new GenericRowData(4), row = new GenericRowData(columns.length());
            for (int i = 0; i < columns.length(); i++) {
                row.setField(i, switch (columns.charAt(i)) {
                    case 'n' -> in.getLong();
                    case 't' -> TimestampData.fromEpochMillis(in.getLong() / 1000);
                    default -> text(in.getShort());
                });
            }
            event.setField(0, kind);
            event.setField(1 + kind, row);
            return event;
        }

        StringData text(int length) {
            String text = new String(in.array(), in.position(), length, StandardCharsets.ISO_8859_1);
            in.position(in.position() + length);
            return StringData.fromString(text);
        }
    }

    /** The connector "events". */
    public static final class Events implements DynamicTableSourceFactory {
        public String factoryIdentifier() { return "events"; }
        public Set<ConfigOption<?>> requiredOptions() { return Set.of(); }
        public Set<ConfigOption<?>> optionalOptions() { return Set.of(); }
        public DynamicTableSource createDynamicTableSource(Context c) { return new Table(c.getPhysicalRowDataType()); }
    }

    record Table(DataType row) implements ScanTableSource {
        public ChangelogMode getChangelogMode() { return ChangelogMode.insertOnly(); }
        public DynamicTableSource copy() { return this; }
        public String asSummaryString() { return "events"; }

        public ScanRuntimeProvider getScanRuntimeProvider(ScanContext c) {
            TypeInformation<RowData> type = c.createTypeInformation(row);
            return SourceProvider.of(new DataGeneratorSource<>(new Reader(), 3 * warm, type));
        }
    }
}
