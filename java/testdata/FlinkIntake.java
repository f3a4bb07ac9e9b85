import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.types.Row;
import weir.flink.WeirSink;

/** Sends the rows of testnet/intake with parallel Flink jobs, whose tasks fail once in between. */
public final class FlinkIntake {
  private static final Set<String> FAILED_JOBS = ConcurrentHashMap.newKeySet();

  private FlinkIntake() {}

  public static void main(String[] arguments) throws IOException {
    Map<String, String> options = Map.of("url", arguments[0], "trust", arguments[1] + "/config/genesis.json",
        "role", "weir", "key", arguments[1] + "/keys/weir.json", "relation", arguments[2]);
    Configuration settings = Configuration.fromMap(Map.of("execution.checkpointing.interval", "100 ms",
        "restart-strategy.type", "fixed-delay", "restart-strategy.fixed-delay.attempts", "2",
        "restart-strategy.fixed-delay.delay", "10 ms"));
    Intake.sendAll(arguments[3], (label, lines) -> {
      StreamExecutionEnvironment env = StreamExecutionEnvironment.createLocalEnvironment(2, settings);
      String fatal = lines.get(lines.size() * 2 / 3);
      env.fromData(lines).map(line -> {
        Thread.sleep(20); // lets checkpoints fall between the rows
        if (line.equals(fatal) && FAILED_JOBS.add(label)) {
          throw new IllegalStateException("the task is killed");
        }
        return Row.of(Intake.parse(line));
      }, Types.ROW(Types.STRING, Types.INT, Types.INT, Types.BIG_DEC, Types.DOUBLE, Types.LOCAL_DATE_TIME,
          Types.STRING)).sinkTo(WeirSink.inserting(options, "label", "id", "units", "amount", "ratio", "at", "note"));
      env.execute();
    });
  }
}
