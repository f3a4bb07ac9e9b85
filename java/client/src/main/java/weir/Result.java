package weir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static weir.error.VerificationException.Reason.MALFORMED;

import com.google.gson.Gson;
import java.net.URLEncoder;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import weir.codec.Bytes;
import weir.proof.Nodes;
import weir.value.Column;
import weir.value.Row;
import weir.value.Texts;
import weir.value.Type;

/**
 * The result of a query, which this library has not verified.
 *
 * @param columns the columns
 * @param rows the rows
 * @param height the last block that they reflect
 * @param notices the node's warnings
 */
public record Result(List<Column> columns, List<Row> rows, long height, List<String> notices) {
  private record Named(String name, String type) {}

  private record Body(List<Named> columns, List<List<String>> rows, long height, List<String> notices) {}

  static Result query(Nodes nodes, Network network, String sql, Object[] parameters) {
    String freshness = network.allowsStale() ? "max_lag=0" : "linearizable=true";
    Body body = nodes.read("/v1/query?" + freshness + "&" + pathParameter(network.searchPath()),
        request(sql, parameters)).json(Body.class);
    MALFORMED.require(body.columns != null && body.rows != null && !body.rows.contains(null)
        && body.columns.stream().allMatch(c -> c != null && c.name != null && c.type != null), "a result is invalid");
    List<Column> columns = body.columns.stream().map(c -> new Column(c.name, Type.parse(c.type), false)).toList();
    return new Result(columns, body.rows.stream().map(texts -> parse(columns, texts)).toList(), body.height,
        body.notices == null ? List.of() : body.notices);
  }

  static String pathParameter(List<String> searchPath) {
    return "search_path=" + URLEncoder.encode(searchPath.stream()
        .map(schema -> '"' + schema.replace("\"", "\"\"") + '"').collect(Collectors.joining(",")), UTF_8);
  }

  static byte[] request(String sql, Object... parameters) {
    return Bytes.utf8(new Gson().toJson(
        Map.of("sql", sql, "params", Arrays.stream(parameters).map(Texts::format).toList())));
  }

  static Row parse(List<Column> columns, List<String> texts) {
    MALFORMED.require(texts.size() == columns.size(), "a row has other columns than its result");
    Object[] values = new Object[texts.size()];
    Arrays.setAll(values, i -> Texts.parse(columns.get(i).type(), texts.get(i)));
    return new Row(columns, values);
  }
}
