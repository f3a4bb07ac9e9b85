import io.debezium.embedded.Connect;
import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import java.io.FileInputStream;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.Converter;

/**
 * Runs Debezium with the properties in args[0], and prints each event as three converters encode
 * it: a line with the topic, the key and the value in base64. args[1] is the URL of Apicurio
 * Registry. It exits at the first event of the table named stop.
 */
public class Record {
  public static void main(String[] args) throws Exception {
    Properties props = new Properties();
    props.load(new FileInputStream(args[0]));
    Map<String, Converter[]> converters = new TreeMap<>();
    for (String name : new String[] {"avro", "connect", "schemaless"}) {
      Map<String, Object> config = new HashMap<>();
      config.put("schemas.enable", String.valueOf(name.equals("connect")));
      config.put("replace.null.with.default", "false");
      config.put("apicurio.registry.url", args[1] + "/apis/registry/v2");
      config.put("apicurio.registry.auto-register", "true");
      config.put("apicurio.registry.as-confluent", "true");
      config.put("apicurio.registry.headers.enabled", "false");
      config.put("apicurio.registry.use-id", "contentId");
      Converter[] pair = new Converter[2];
      for (int i = 0; i < 2; i++) {
        pair[i] =
            name.equals("avro")
                ? new io.apicurio.registry.utils.converter.AvroConverter<Object>()
                : new JsonConverter();
        pair[i].configure(config, i == 0);
      }
      converters.put(name, pair);
    }
    DebeziumEngine.create(Connect.class)
        .using(props)
        .notifying((ChangeEvent<SourceRecord, SourceRecord> e) -> print(converters, e.value()))
        .build()
        .run();
    System.exit(1);
  }

  static void print(Map<String, Converter[]> converters, SourceRecord r) {
    if (r.topic().endsWith(".stop")) {
      Runtime.getRuntime().halt(0);
    }
    converters.forEach(
        (name, pair) ->
            System.out.println(
                name + "." + r.topic()
                    + " " + base64(pair[0].fromConnectData(r.topic(), r.keySchema(), r.key()))
                    + " " + base64(pair[1].fromConnectData(r.topic(), r.valueSchema(), r.value()))));
  }

  static String base64(byte[] b) {
    return b == null ? "-" : Base64.getEncoder().encodeToString(b);
  }
}
