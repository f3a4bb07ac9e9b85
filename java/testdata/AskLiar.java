import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weir.AttestedAnswer;
import weir.Changefeed;
import weir.Changes;
import weir.Client;
import weir.KeyRange;
import weir.Rules;
import weir.SigningKey;
import weir.Trust;
import weir.error.WeirException;
import weir.value.Row;

/** Answers the questions of testnet/liar on standard input, with verification. */
public final class AskLiar {
  private AskLiar() {}

  public static void main(String[] arguments) throws Exception {
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String question; (question = in.readLine()) != null; ) {
      try (Client client = Client.builder(field(question, "url")).retryFor(Duration.ofSeconds(5))
          .trust(Trust.genesis(Path.of(field(question, "genesis"))))
          .require(demand(question)).signAs("weir", SigningKey.load(Path.of(field(question, "key")))).build()) {
        System.out.println("{\"answer\": \"" + answer(client, question) + "\"}");
      } catch (WeirException e) {
        String kind = e.sqlState().equals("P0001") ? "answer" : "error";
        System.out.println("{\"" + kind + "\": \"" + e.sqlState() + "\"}");
      }
    }
  }

  private static Rules.Demand demand(String question) {
    return switch (field(question, "kind")) {
      case "agreed" -> Rules.Demand.hash(field(question, "rules"));
      case "approved" -> Rules.Demand.approvedBy(field(question, "approved_by"));
      default -> Rules.Demand.NONE;
    };
  }

  private static long answer(Client client, String question) {
    String subject = field(question, "subject");
    if (field(question, "attested").equals("true")) {
      AttestedAnswer answer = !field(question, "kind").equals("subject") ? client.prove(subject)
          : client.prove(AttestedAnswer.Question.of(subject).askedBy("customers", field(question, "customer")));
      return ((Number) answer.rows().get(0).values().get(0)).longValue();
    } else if (field(question, "kind").equals("call")) {
      return n(client.call(subject, (Object) null).rows().get(0));
    } else if (field(question, "kind").equals("rows")) {
      return client.range(subject, KeyRange.all()).rows().stream().mapToLong(AskLiar::n).sum();
    } else if (field(question, "kind").equals("group")) {
      KeyRange group = KeyRange.prefix(field(question, "customer"));
      return client.range(subject, group).rows().stream().mapToLong(AskLiar::n).sum();
    }
    Changefeed feed = client.changes(subject).after(Long.parseLong(field(question, "from")))
        .until(Long.parseLong(field(question, "to"))).open();
    long sum = 0;
    while (!feed.isFinished()) {
      sum += feed.poll().stream().map(Changes::changes).flatMap(changes -> changes.stream())
          .mapToLong(change -> change.count() * (n(change.after()) - n(change.before()))).sum();
    }
    return sum;
  }

  private static long n(Row row) {
    return row == null ? 0 : ((Number) row.get("n")).longValue();
  }

  /** Returns a number or a text without escapes. */
  private static String field(String json, String name) {
    Matcher value = Pattern.compile("\"" + name + "\":\"?([^\",}]*)").matcher(json);
    if (!value.find()) {
      throw new IllegalArgumentException(json + " has no " + name);
    }
    return value.group(1);
  }
}
