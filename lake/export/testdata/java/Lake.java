import jakarta.servlet.ServletException;
import jakarta.servlet.http.*;
import java.io.*;
import java.net.InetSocketAddress;
import java.util.*;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.*;
import org.apache.iceberg.catalog.*;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetReaders;
import org.apache.iceberg.hadoop.*;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.rest.*;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.servlet.*;

/**
 * Runs Iceberg's REST server and prints its address. Then it answers each line "COMMAND TABLE
 * [SNAPSHOT]" with one line. TABLE is a location, or a name in the catalog.
 */
public class Lake {
  public static void main(String[] args) throws Exception {
    String address = serve(args[0]);
    RESTCatalog catalog = new RESTCatalog();
    catalog.setConf(new Configuration());
    catalog.initialize("rest", Map.of(
        "uri", address, "credential", "java:secret", "io-impl", HadoopFileIO.class.getName()));
    System.out.println(address);
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = in.readLine()) != null; ) {
      String[] words = line.split(" ");
      try {
        Table table = words[1].startsWith("file:")
            ? new HadoopTables(new Configuration()).load(words[1])
            : catalog.loadTable(TableIdentifier.parse(words[1]));
        System.out.println(answer(words[0], table, words.length > 2 ? Long.parseLong(words[2]) : 0));
      } catch (Exception e) {
        System.out.println("error: " + e.toString().replace('\n', ' '));
      }
    }
    System.exit(0);
  }

  static String serve(String warehouse) throws Exception {
    Catalog backend = new HadoopCatalog(new Configuration(), warehouse);
    ServletContextHandler context = new ServletContextHandler();
    context.addServlet(new ServletHolder(new RESTCatalogServlet(new RESTCatalogAdapter(backend)) {
      @Override
      protected void service(HttpServletRequest request, HttpServletResponse response)
          throws ServletException, IOException {
        String token = String.valueOf(request.getHeader("Authorization"));
        if (request.getRequestURI().endsWith("/tokens") || token.startsWith("Bearer client-credentials")) {
          super.service(request, response);
        } else {
          response.setStatus(401);
        }
      }
    }), "/*");
    Server server = new Server(new InetSocketAddress("127.0.0.1", 0));
    server.setHandler(context);
    server.start();
    return "http://127.0.0.1:" + ((ServerConnector) server.getConnectors()[0]).getLocalPort();
  }

  /** Returns rows as VALUE,VALUE=COUNT, where deletions count negatively. */
  static String answer(String command, Table table, long from) throws IOException {
    Map<String, Integer> rows = new TreeMap<>();
    switch (command) {
      case "rows" -> {
        for (FileScanTask task : table.newScan().planFiles()) read(table, task.file(), 1, rows);
      }
      case "appends" -> {
        for (FileScanTask task : table.newIncrementalAppendScan().fromSnapshotExclusive(from).planFiles()) {
          read(table, task.file(), 1, rows);
        }
      }
      case "changelog" -> {
        for (ChangelogScanTask task : table.newIncrementalChangelogScan().fromSnapshotExclusive(from).planFiles()) {
          int sign = task.operation() == ChangelogOperation.INSERT ? 1 : -1;
          read(table, ((ContentScanTask<?>) task).file(), sign, rows);
        }
      }
      case "fields" -> table.schema().columns().forEach(f -> rows.put(f.name(), f.fieldId()));
      case "snapshots" -> table.snapshots().forEach(s -> rows.merge(s.operation(), 1, Integer::sum));
      case "write" -> table.newAppend().commit();
      default -> throw new IllegalArgumentException(command);
    }
    return rows.toString().replaceAll("[{}]|,(?= )", "");
  }

  static void read(Table table, ContentFile<?> file, int sign, Map<String, Integer> rows) throws IOException {
    Schema schema = new Schema(table.schema().columns().stream()
        .filter(f -> !f.name().startsWith("weir_")).toList());
    try (CloseableIterable<Record> records = Parquet.read(table.io().newInputFile(file.location()))
        .project(schema).createReaderFunc(type -> GenericParquetReaders.buildReader(schema, type)).build()) {
      for (Record record : records) {
        StringJoiner text = new StringJoiner(",");
        for (int i = 0; i < record.size(); i++) text.add(String.valueOf(record.get(i)).replace(" ", ""));
        rows.merge(text.toString(), sign, Integer::sum);
      }
    }
  }
}
