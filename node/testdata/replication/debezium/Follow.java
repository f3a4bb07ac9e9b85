import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import java.io.FileInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Properties;

/**
 * Runs Debezium's PostgreSQL connector, configured by a properties file. It prints each event as a
 * line of JSON, and prints "kept" once the offset after a batch is saved in the offset file. It
 * then waits for a line on stdin, and exits if stdin is closed.
 */
public class Follow {
  public static void main(String[] args) throws Exception {
    Properties props = new Properties();
    try (FileInputStream in = new FileInputStream(args[0])) {
      props.load(in);
    }
    DebeziumEngine.create(Json.class)
        .using(props)
        .using((ok, message, error) -> System.err.println("ended: " + message))
        .notifying(Follow::take)
        .build()
        .run();
    System.exit(1);
  }

  static void take(
      List<ChangeEvent<String, String>> events,
      DebeziumEngine.RecordCommitter<ChangeEvent<String, String>> committer)
      throws InterruptedException {
    for (ChangeEvent<String, String> event : events) {
      System.out.println("{\"key\":" + event.key() + ",\"value\":" + event.value() + "}");
      committer.markProcessed(event);
    }
    committer.markBatchFinished();
    System.out.println("kept");
    try {
      if (System.in.read() < 0) {
        System.exit(0);
      }
    } catch (IOException gone) {
      System.exit(0);
    }
  }
}
