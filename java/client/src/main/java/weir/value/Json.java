package weir.value;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import weir.error.DataException;

/** JSON as jsonb stores it. Used by the encodings. */
public final class Json {
  private static final int MAX_DEPTH = 64;
  private static final Comparator<String> MEMBER_ORDER = Comparator.comparing(
      name -> name.getBytes(UTF_8),
      Comparator.<byte[]>comparingInt(bytes -> bytes.length).thenComparing(Arrays::compareUnsigned));

  private Json() {}

  /**
   * Parses a document into null, Boolean, BigDecimal, String, List, and Map in the order of jsonb.
   *
   * @param text the document
   * @param unique whether a repeated name is an error; otherwise its last value counts
   */
  public static Object parse(String text, boolean unique) {
    JsonReader reader = new JsonReader(new StringReader(text));
    reader.setStrictness(Strictness.STRICT);
    reader.setNestingLimit(MAX_DEPTH);
    try {
      Object value = read(reader, unique);
      if (reader.peek() == JsonToken.END_DOCUMENT) {
        return value;
      }
      throw new IOException("text follows the document");
    } catch (IOException | NumberFormatException e) {
      throw new DataException("22P02", "invalid JSON, or more than " + MAX_DEPTH + " levels of it", "").because(e);
    }
  }

  private static Object read(JsonReader reader, boolean unique) throws IOException {
    switch (reader.peek()) {
      case BEGIN_ARRAY:
        List<Object> list = new ArrayList<>();
        for (reader.beginArray(); reader.hasNext(); ) {
          list.add(read(reader, unique));
        }
        reader.endArray();
        return list;
      case BEGIN_OBJECT:
        Map<String, Object> members = new TreeMap<>(MEMBER_ORDER);
        for (reader.beginObject(); reader.hasNext(); ) {
          String name = Values.checkText(reader.nextName());
          if (unique && members.containsKey(name)) {
            throw new IOException("a name is repeated");
          }
          members.put(name, read(reader, unique));
        }
        reader.endObject();
        return members;
      case STRING:
        return Values.checkText(reader.nextString());
      case NUMBER:
        return Values.numeric(Type.of(Kind.NUMERIC), new BigDecimal(reader.nextString()));
      case BOOLEAN:
        return reader.nextBoolean();
      default:
        reader.nextNull();
        return null;
    }
  }

  /** Returns the text that jsonb stores for a document. */
  public static String normalize(String text) {
    return format(parse(text, false));
  }

  private static String format(Object value) {
    if (value instanceof Map<?, ?> members) {
      return members.entrySet().stream().map(m -> format(m.getKey()) + ": " + format(m.getValue()))
          .collect(Collectors.joining(", ", "{", "}"));
    } else if (value instanceof List<?> list) {
      return list.stream().map(Json::format).collect(Collectors.joining(", ", "[", "]"));
    } else if (value instanceof String text) {
      StringBuilder out = new StringBuilder("\"");
      for (char c : text.toCharArray()) {
        int escape = "\"\\\b\f\n\r\t".indexOf(c);
        if (escape >= 0) {
          out.append('\\').append("\"\\bfnrt".charAt(escape));
        } else {
          out.append(c < ' ' ? String.format("\\u%04x", (int) c) : c);
        }
      }
      return out.append('"').toString();
    }
    return value instanceof BigDecimal d ? d.toPlainString() : String.valueOf(value);
  }
}
