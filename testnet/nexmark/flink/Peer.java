import com.sun.management.OperatingSystemMXBean;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.connector.datagen.source.GeneratorFunction;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.runtime.minicluster.MiniCluster;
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
 * Peer EVENTS_FILE QUERIES_FILE N CHECKPOINT_DIRECTORY runs Nexmark queries in a single-process Flink with one slot
 * and heap state. Each line of its input names a query and the number of events between two checkpoints, 0 for none.
 * It answers with the CPU microseconds per event from event N to event 3N, and the number of completed checkpoints.
 * That excludes start-up and planning. The costs of building the rows and of JIT compilation are subtracted.
 */
public final class Peer {
    static final OperatingSystemMXBean SYSTEM = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

    // Flink's tasks run in this process, so they share these fields.
    static Path file;
    static volatile long warm, began; // N, and the CPU time at that event
    static volatile double measured;
    static Object kept;
    static volatile long interval; // events between two checkpoints
    static volatile CompletableFuture<JobClient> job;
    static CompletableFuture<?> checkpoint; // the latest
    static volatile int checkpoints;
    static volatile CompletableFuture<Void> ended = new CompletableFuture<>(); // at event 3N

    public static void main(String[] args) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            System.exit(1); // Flink's threads would keep the process alive
        });
        file = Path.of(args[0]);
        String text = Files.readString(Path.of(args[1]));
        warm = Long.parseLong(args[2]);
        double rows = Math.min(read(), Math.min(read(), read()));
        for (Scanner in = new Scanner(System.in); in.hasNext(); ) {
            String query = in.next();
            interval = in.nextLong();
            run(text, query, Path.of(args[3]));
            System.gc();
            System.out.println("us " + (measured - rows) + " " + checkpoints);
        }
        System.exit(0);
    }

    /** Returns the CPU nanoseconds of the process, on Linux without those of the JIT compilers. */
    static long cpuTime() {
        long time = SYSTEM.getProcessCpuTime();
        File[] threads = new File("/proc/self/task").listFiles();
        for (File thread : threads == null ? new File[0] : threads) {
            try {
                String stat = Files.readString(thread.toPath().resolve("stat"));
                if (!stat.contains(" CompilerThre")) continue;
                String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
                time -= 10_000_000 * (Long.parseLong(fields[11]) + Long.parseLong(fields[12])); // utime, stime
            } catch (IOException ended) {
                // The thread has ended, which those of the compilers never do.
            }
        }
        return time;
    }

    /** Measures the cost of building the rows, without Flink. */
    static double read() throws Exception {
        Reader reader = new Reader();
        for (long i = 0; i < 3 * warm; i++) kept = reader.map(i);
        return measured;
    }

    /** Starts a checkpoint after the previous one. Flink's own trigger counts time, not events. */
    static void triggerCheckpoint() throws Exception {
        JobClient client = job.get();
        Field field = client.getClass().getDeclaredField("miniCluster");
        field.setAccessible(true);
        MiniCluster cluster = (MiniCluster) field.get(client);
        checkpoint = checkpoint.exceptionally(failure -> null)
                .thenCompose(previous -> cluster.triggerCheckpoint(client.getJobID())).thenRun(() -> checkpoints++);
    }

    /** Uses the settings of the benchmark's authors, except for heap state, which is faster. */
    static void run(String text, String query, Path directory) throws Exception {
        Configuration settings = Configuration.fromMap(Map.of(
                "parallelism.default", "1",
                "state.backend.type", "hashmap",
                "pipeline.object-reuse", "true",
                "table.exec.mini-batch.enabled", "true",
                "table.exec.mini-batch.allow-latency", "2s",
                "table.exec.mini-batch.size", "50000",
                "table.optimizer.distinct-agg.split.enabled", "true",
                "taskmanager.memory.network.max", "256m",
                "taskmanager.memory.managed.size", "512m",
                "restart-strategy.type", "none"));
        if (interval > 0) {
            settings.setString("execution.checkpointing.interval", "1000 d");
            settings.setString("execution.checkpointing.dir", directory.toUri().toString());
        }
        job = new CompletableFuture<>();
        checkpoint = CompletableFuture.completedFuture(null);
        checkpoints = 0;
        ended = new CompletableFuture<>();
        TableEnvironment tables = TableEnvironment.create(settings);
        tables.createTemporarySystemFunction("count_char", CountChar.class);
        for (String statement : part(text, "schema").split(";")) {
            if (!statement.isBlank()) tables.executeSql(statement);
        }
        var result = tables.sqlQuery(part(text, query))
                .executeInsert(TableDescriptor.forConnector("blackhole").build());
        job.complete(result.getJobClient().get());
        var outcome = job.get().getJobExecutionResult();
        CompletableFuture.anyOf(ended, outcome).get();
        try {
            job.get().cancel(); // a job that finishes would take one more checkpoint, which is not measured
        } catch (IllegalStateException finished) {
            // The job has already ended, and its cluster with it.
        }
        outcome.exceptionally(cancelled -> null).get();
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

        long due = warm; // the event of the next checkpoint
        transient FileChannel channel;
        transient ByteBuffer in;

        @Override
        public RowData map(Long number) throws Exception {
            if (number == warm) began = cpuTime();
            if (interval > 0 && number == due) {
                triggerCheckpoint();
                due += interval;
            }
            if (number == 3 * warm - 1) {
                measured = (cpuTime() - began) / 1e3 / (2 * warm);
                ended.complete(null);
            }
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
