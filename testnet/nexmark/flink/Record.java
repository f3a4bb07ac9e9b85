import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.types.Row;

/**
 * Record FILE evaluates the expression before the tab on each line of FILE in Flink, in the time zone
 * Europe/Berlin, and writes its result after the tab.
 */
public final class Record {
    public static void main(String[] args) throws Exception {
        Path file = Path.of(args[0]);
        List<String> expressions = Files.readAllLines(file).stream().map(line -> line.split("\t")[0]).toList();
        TableEnvironment tables = TableEnvironment.create(Configuration.fromMap(Map.of(
                "parallelism.default", "1", "table.local-time-zone", "Europe/Berlin")));
        List<String> lines = new ArrayList<>();
        for (int from = 0; from < expressions.size(); from += 100) {
            List<String> some = expressions.subList(from, Math.min(from + 100, expressions.size()));
            String list = some.stream().map(e -> "CAST(" + e + " AS STRING)").collect(Collectors.joining(", "));
            Row row = tables.executeSql("SELECT " + list).collect().next();
            for (int i = 0; i < some.size(); i++) {
                lines.add(some.get(i) + "\t" + (row.getField(i) == null ? "NULL" : "'" + row.getField(i) + "'"));
            }
        }
        Files.write(file, lines);
        System.exit(0);
    }
}
