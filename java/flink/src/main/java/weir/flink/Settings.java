package weir.flink;

import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.flink.util.TimeUtils;
import weir.Client;
import weir.Encoder;
import weir.Relation;
import weir.Routing;
import weir.Rules;
import weir.SigningKey;
import weir.Trust;
import weir.error.AuthorizationException;
import weir.error.WeirException;

/**
 * The options of a table for one network. Genesis files are read where the job is built, and travel with it. Keys
 * and tokens are read only where they are used.
 */
final class Settings implements Serializable {
  /** The options that a part of a split application can override, behind part.NAME. */
  static final List<String> NETWORK = List.of("url", "trust", "role", "key", "key-store", "key-store.alias",
      "key-store.password", "token-file", "approved-by", "rules", "timeout", "retry-for", "max-age", "trust-period");
  static final List<String> TABLE = List.of("connector", "relation", "scan.after-height", "scan.until-height",
      "scan.buffer-rows", "round", "sink.name", "sink.on-invalid", "sink.on-late", "sink.on-conflict",
      "sink.omitted-columns", "sink.idle-timeout", "sink.buffer-size", "sink.parallelism", "parts", "route.column",
      "route.bounds", "route.default");
  private static final long serialVersionUID = 1;

  private final TreeMap<String, String> options;
  private final String part;
  /** Null if the trust root is a header. */
  private final byte[] genesis;

  private Settings(Map<String, String> all, String part) {
    this.part = part;
    options = new TreeMap<>(all);
    NETWORK.forEach(name ->
        options.compute(name, (key, value) -> all.getOrDefault("part." + part + "." + name, value)));
    require("url");
    String trust = require("trust");
    try {
      genesis = Trust.isHeader(trust) ? null : Files.readAllBytes(Path.of(trust));
    } catch (IOException e) {
      throw invalid("trust", "the path of genesis.json, or HEIGHT:HASH of a header").because(e);
    }
  }

  /** Validates the names of options, and returns the settings of each part, or of the only network. */
  static List<Settings> of(Map<String, String> options) {
    List<String> parts = split(options.get("parts"));
    for (String name : options.keySet()) {
      if (!NETWORK.contains(name) && !TABLE.contains(name) && parts.stream().noneMatch(p ->
          name.equals("route.values." + p) || NETWORK.stream().anyMatch(n -> name.equals("part." + p + "." + n)))) {
        throw new WeirException("22023", "the option '" + name + "' is unknown",
            "The options are " + String.join(", ", NETWORK) + ", " + String.join(", ", TABLE) + ".");
      }
    }
    return (parts.isEmpty() ? List.of("") : parts).stream().map(part -> new Settings(options, part)).toList();
  }

  /** Is like {@link #of} for what reads one network. */
  static Settings single(Map<String, String> options) {
    if (options.containsKey("parts")) {
      throw new WeirException("0A000", "only a sink can have parts", "Read the parent network, or each part.");
    }
    return of(options).get(0);
  }

  /** Splits a list, which Flink separates by semicolons. */
  private static List<String> split(String text) {
    return text == null ? List.of() : Arrays.stream(text.split(";")).map(String::strip).toList();
  }

  String part() {
    return part;
  }

  String get(String name) {
    return options.get(name);
  }

  String require(String name) {
    if (get(name) == null) {
      throw new WeirException("22023", "the option '" + name + "' is missing", "");
    }
    return get(name);
  }

  <T> T get(String name, T absent, String expected, Function<String, T> parse) {
    try {
      return get(name) == null ? absent : parse.apply(get(name).strip());
    } catch (IllegalArgumentException e) {
      throw invalid(name, expected).because(e);
    }
  }

  /** Reports whether an option with two values has the one that is not its default. */
  boolean chooses(String name, String other, String standard) {
    if (get(name) != null && !List.of(standard, other).contains(get(name).strip())) {
      throw invalid(name, "'" + standard + "' or '" + other + "'");
    }
    return get(name) != null && get(name).strip().equals(other);
  }

  boolean rounds() {
    return chooses("round", "true", "false");
  }

  Set<Encoder.Loss> losses() {
    Set<Encoder.Loss> losses = EnumSet.noneOf(Encoder.Loss.class);
    if (rounds()) {
      losses.add(Encoder.Loss.ROUND);
    }
    if (chooses("sink.omitted-columns", "clear", "fail")) {
      losses.add(Encoder.Loss.CLEAR_OMITTED_COLUMNS);
    }
    return losses;
  }

  WeirException invalid(String name, String expected) {
    return new WeirException("22023", "the option '" + name + "' is '" + get(name) + "'",
        "It must be " + expected + ".");
  }

  /** Returns the routing, or null if there are no parts. */
  Routing routing() {
    List<String> parts = split(get("parts"));
    Map<String, List<String>> values = new HashMap<>();
    parts.stream().filter(p -> get("route.values." + p) != null)
        .forEach(p -> values.put(p, split(get("route.values." + p))));
    return parts.isEmpty() ? null
        : new Routing(require("route.column"), parts, values, split(get("route.bounds")), get("route.default"));
  }

  Relation describe() {
    try (Client client = connect(false)) {
      return client.describe(require("relation"));
    }
  }

  Client connect(boolean signs) {
    Client.Builder builder = Client.builder(split(get("url")).toArray(String[]::new))
        .trust(genesis == null ? Trust.header(get("trust")) : Trust.genesis(genesis))
        .require(new Rules.Demand(split(get("approved-by")), split(get("rules"))));
    Map<String, Function<Duration, Client.Builder>> limits = Map.of("timeout", builder::timeout,
        "retry-for", builder::retryFor, "max-age", builder::maxAge, "trust-period", builder::trustPeriod);
    limits.forEach((name, set) ->
        get(name, builder, "a duration such as '30 s'", set.compose(TimeUtils::parseDuration)));
    if (get("token-file") != null) {
      builder.token(this::token);
    }
    return (signs ? builder.signAs(require("role"), key()) : builder.role(get("role"))).build();
  }

  /** Reads the token for each request, so that it can be rotated. */
  private String token() {
    try {
      return Files.readString(Path.of(get("token-file"))).replace("\ufeff", "").strip();
    } catch (IOException e) {
      throw new AuthorizationException("28000", "cannot read the token file " + get("token-file"),
          "It must exist where the job is built, and on all of the cluster's machines.").because(e);
    }
  }

  private SigningKey key() {
    if (get("key-store") == null) {
      return SigningKey.load(Path.of(require("key")));
    }
    char[] password = require("key-store.password").toCharArray();
    try (InputStream in = Files.newInputStream(Path.of(get("key-store")))) {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(in, password);
      return SigningKey.load(store, require("key-store.alias"), password);
    } catch (IOException | GeneralSecurityException e) {
      throw new AuthorizationException("28000", "cannot open the key store " + get("key-store"),
          "Check its password, and that each task manager has the file.").because(e);
    }
  }
}
