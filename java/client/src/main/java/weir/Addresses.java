package weir;

import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weir.error.WeirException;

/** The names of private databases, and the URLs that address them by ending in /db/NAME. */
final class Addresses {
  private static final Pattern DATABASE = Pattern.compile("([^/]*//[^/]+.*)/db/([^/]+)");

  private Addresses() {}

  /** Checks the name of a database, and returns null for the shared one. */
  static String privateName(String name) {
    if (name == null || !name.matches("[\\w-]{1,63}")) {
      throw new WeirException("22023", "\"" + name + "\" is not the name of a database",
          "It has 1 to 63 letters, digits, hyphens and underscores.");
    }
    return name.equals("weir") || name.equals("postgres") ? null : name;
  }

  /** Returns the one private database that URLs and names address, or null. A null name says nothing. */
  static String databaseOf(List<URI> urls, String... names) {
    Set<String> found = new HashSet<>();
    for (String name : names) {
      if (name != null) {
        found.add(privateName(name));
      }
    }
    boolean named = !found.isEmpty();
    for (URI url : urls) {
      Matcher m = DATABASE.matcher(url.toString());
      if (m.matches()) {
        found.add(privateName(m.group(2)));
      } else if (!named) {
        found.add(null);
      }
    }
    if (found.size() > 1) {
      throw new WeirException("22023", "the client is given several databases", "Name one, with database.");
    }
    return found.iterator().next();
  }

  /** Returns the URLs of a database at some nodes. null names the shared one. */
  static List<URI> in(String database, List<URI> urls) {
    return urls.stream().map(url -> DATABASE.matcher(url.toString()).replaceFirst("$1"))
        .map(node -> URI.create(database == null ? node : node + "/db/" + database)).distinct().toList();
  }
}
