package weir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import weir.error.DataException;
import weir.error.WeirException;
import weir.value.Type;
import weir.value.Values;

/** Compares the library's check of json, addresses, figures and ranges with that of a node. */
class LiteralsTest extends NetworkTest {
  private static final int MUTANTS = 40;
  /** Each type with texts, whether valid or not. */
  private static final String[][] TEXTS = {
    {"json", "{\"a\": [1.5, null, \"\\n\"]}", " 1e2 ", "{\"a\": ", "", "\ufeff1", "TRUE", "\"\t\"", "[1,]"},
    {"inet", "10.0.0.1", "10.1.0.0/16", "10.0.0.1/32", "::", "::1", "::2", "::0.0.0.2", "::ffff:1.2.3.4",
      "1:0:0:2::3/64", "1:0:2:3:4:5:6:7", "fe80::", "300.0.0.1", "FE80::1"},
    {"cidr", "10.0.0.0/8", "10.0.0.1/8", "10.0.0.1", "0.0.0.0/0", "2001:db8::/32"},
    {"macaddr", "08:00:2b:01:02:03", "08-00-2b-01-02-03"},
    {"varbit", "", "0110", "x1"}, {"varbit(3)", "011", "0110"},
    {"timetz", "01:02:03.5+05:30", "24:00:00-15:00:01", "01:02:03+00", "01:02:03-00", "01:02:03+01:00"},
    {"point", "(1,-0)", "(1.0,2)", "(1e+15,1e-05)", "(0.0001,NaN)", "(1e+23,1)", "(9.999999999999999e+22,-Infinity)"},
    {"lseg", "[(1,2),(3,4)]"}, {"path", "[(1,2),(3,4)]", "((1,2))"}, {"box", "(3,4),(1,2)", "(1,2),(3,4)"},
    {"polygon", "((1,2),(3,4),(0.5,6))"}, {"line", "{0,1,2}", "{0,0,2}"}, {"circle", "<(1,2),3>", "<(1,2),-3>"},
    {"int4range", "[1,3)", "[1,2]", "empty", "(,)", "[,3)", "[3,3)", "[1,2147483648)"},
    {"numrange", "[1.50,1.5]", "(1,1]", "(-Infinity,NaN]", "[1e1,20)", "[-0,1)"},
    {"daterange", "[2026-01-01,2026-01-31]", "[\"0044-03-15 BC\",infinity]", "(-infinity,2026-02-28)"},
    {"tsrange", "[\"2026-01-01 00:00:00\",\"2026-01-01 00:00:00.5\"]", "[\"2026-01-01 00:00\",)"},
    {"tstzrange", "(\"2026-01-01 10:00:00+00\",infinity)", "[\"2026-01-01 10:00:00+01\",)"},
    {"int8multirange", "{}", "{[1,3),[4,6)}", "{[1,3),[3,6)}", "{empty}", "{(,3),[5,)}"},
    {"nummultirange", "{[1,2),(2,3]}", "{[1,2],(2,3]}"},
  };

  @Test
  void exactlyTheTextsThatANodePrintsAreAccepted() {
    Random random = new Random(1);
    List<String> differences = new ArrayList<>();
    for (String[] texts : TEXTS) {
      execute("DROP STREAM IF EXISTS literals", "CREATE STREAM literals (v " + texts[0] + ")");
      Type type = client.describe("literals").columns().get(0).type();
      try (Writer writer = client.writer("literals").open()) {
        for (int i = 1; i < texts.length + MUTANTS; i++) {
          String text = i < texts.length ? texts[i] : mutate(texts[1 + random.nextInt(texts.length - 1)], random);
          if (accepts(type, text) != isPrinted(texts[0], text)) {
            differences.add(texts[0] + " " + text);
          } else if (accepts(type, text)) {
            writer.write(text);
          }
        }
      }
    }
    assertEquals(List.of(), differences);
  }

  @Test
  void multirangesHaveTheirLimit() {
    assertTrue(accepts(Type.parse("int4multirange"), multirange(10_000)));
    assertFalse(accepts(Type.parse("int4multirange"), multirange(10_001)));
  }

  private static String multirange(int ranges) {
    return IntStream.range(0, ranges).mapToObj(i -> "[" + 2 * i + "," + (2 * i + 1) + ")")
        .collect(Collectors.joining(",", "{", "}"));
  }

  private static String mutate(String text, Random random) {
    String symbols = "0012359 -+.:,/()[]\"";
    int at = random.nextInt(text.length() + 1);
    String inserted = random.nextInt(4) == 0 ? "" : "" + symbols.charAt(random.nextInt(symbols.length()));
    return text.substring(0, at) + inserted + text.substring(Math.min(text.length(), at + random.nextInt(2)));
  }

  private static boolean accepts(Type type, String text) {
    try {
      return Values.convert(type, text).equals(text);
    } catch (DataException e) {
      return false;
    }
  }

  private boolean isPrinted(String type, String text) {
    try {
      return text.equals(query("SELECT concat($text$" + text + "$text$::" + type + ")").get(0).get(0));
    } catch (WeirException e) {
      return false;
    }
  }
}
