import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import java.io.FileInputStream;
import java.util.Properties;

/**
 * Runs one Debezium engine for each file of properties in args, until standard input ends. Prints a
 * line for each event: the topic, the key and the value, separated by tabs.
 */
public class Capture {
  public static void main(String[] args) throws Exception {
    for (String file : args) {
      Properties props = new Properties();
      props.load(new FileInputStream(file));
      var engine =
          DebeziumEngine.create(Json.class)
              .using(props)
              .notifying(e -> System.out.println(e.destination() + "\t" + e.key() + "\t" + e.value()))
              .using(
                  (ok, message, error) -> {
                    System.err.println(file + ": " + message);
                    Runtime.getRuntime().halt(1);
                  })
              .build();
      new Thread(engine).start();
    }
    System.in.readAllBytes();
    Runtime.getRuntime().halt(0);
  }
}
