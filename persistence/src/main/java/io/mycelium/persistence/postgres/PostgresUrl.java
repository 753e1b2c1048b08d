package io.mycelium.persistence.postgres;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a URL of PostgreSQL, and completes it from the environment as its own clients do. */
public final class PostgresUrl {
  /** The environment variable with the password. */
  public static final String PASSWORD_VARIABLE = "PGPASSWORD";

  private static final String MODE_VARIABLE = "PGSSLMODE";
  private static final Pattern SCHEME = Pattern.compile("(?i)\\s*(?:jdbc:)?postgres(?:ql)?:");
  private static final Pattern WHOLE =
      Pattern.compile(
          SCHEME
              + "//(?:(?<user>[^:/?]*)(?::(?<password>[^/?]*))?@)?(?<hosts>[^/?@]+)"
              + "(?:/(?<database>[^/?@]*))?(?:\\?(?<query>.*))?");

  /**
   * Matches a list of hosts in which each colon is inside an IPv6 address in brackets, or begins a
   * port. Any other text after a colon may be part of a password, which errors must not show.
   */
  private static final String HOSTS = "(?:\\[[^]]*]|[^:]|:\\d+(?=,|$))*+";

  private static final Map<String, String> VARIABLES =
      Map.of(
          "user",
          "PGUSER",
          PostgresAddress.SSL_MODE,
          MODE_VARIABLE,
          PostgresAddress.AUTHORITIES,
          "PGSSLROOTCERT",
          PostgresAddress.CHANNEL_BINDING,
          "PGCHANNELBINDING");

  /** The fleet always looks for the primary, and has its own name and time limits. */
  private static final Set<String> IGNORED =
      Set.of("target_session_attrs", "application_name", "connect_timeout", "pgbouncer");

  private PostgresUrl() {}

  /** Whether the text is meant as an address of PostgreSQL. */
  public static boolean matches(String text) {
    return SCHEME.matcher(text).lookingAt();
  }

  /**
   * Parses a URL that no fleet has stored yet: beyond loopback, it verifies its server by default.
   */
  public static PostgresSettings parseNew(String text, Map<String, String> environment) {
    PostgresSettings plain = parse(text, environment);
    if (!plain.address().lacksSslMode()) {
      return plain;
    }
    Map<String, String> verifying = new HashMap<>(environment);
    verifying.put(MODE_VARIABLE, "verify-full");
    return parse(text, verifying);
  }

  /** Parses a URL. Errors never repeat a password. */
  public static PostgresSettings parse(String text, Map<String, String> environment) {
    Matcher url = WHOLE.matcher(text.strip());
    if (!url.matches() || !url.group("hosts").matches(HOSTS)) {
      throw malformed();
    }
    Map<String, String> given = new TreeMap<>();
    VARIABLES.forEach((name, variable) -> put(given, name, environment.get(variable)));
    put(given, "password", firstLine(environment.getOrDefault(PASSWORD_VARIABLE, "")));
    Stream.of("user", "password").forEach(part -> put(given, part, decoded(url.group(part))));
    for (String pair : Objects.requireNonNullElse(url.group("query"), "").split("&", -1)) {
      String[] parts = pair.split("=", 2);
      if (parts.length == 2 && parts[0].matches("\\w+")) {
        put(given, parts[0], decoded(parts[1]));
      } else if (!pair.isEmpty()) {
        throw malformed();
      }
    }
    given.keySet().removeAll(IGNORED);
    String user = Objects.requireNonNullElse(given.remove("user"), System.getProperty("user.name"));
    String password = given.remove("password");
    String database = decoded(url.group("database"));
    PostgresAddress address =
        withTrust(
            new PostgresAddress(
                user,
                List.of(url.group("hosts").split(",", -1)),
                database.isEmpty() ? user : database,
                given),
            environment);
    return new PostgresSettings(
        address, password != null ? password : PasswordFile.find(address, environment).orElse(""));
  }

  /** Makes the file of the authorities absolute, and takes libpq's default if one is needed. */
  private static PostgresAddress withTrust(
      PostgresAddress address, Map<String, String> environment) {
    if (address.authorities().isPresent()) {
      return address.withAuthorities(Path.of(address.authorities().get()));
    }
    String mode = address.parameters().getOrDefault(PostgresAddress.SSL_MODE, "");
    boolean system = address.parameters().containsKey(PostgresAddress.AUTHORITIES);
    Optional<Path> usual =
        Optional.ofNullable(environment.get("HOME"))
            .map(home -> Path.of(home, ".postgresql", "root.crt"))
            .filter(file -> !system && mode.matches("require|verify-.*") && Files.exists(file));
    if (usual.isEmpty()
        && !mode.equals("verify-full")
        && (mode.equals("verify-ca") || (system && !mode.isEmpty()))) {
      throw new IllegalArgumentException(
          "sslmode=%s does not check the server's name, so it can't trust the system's authorities; use verify-full, or name a file with sslrootcert"
              .formatted(mode));
    }
    return usual.map(address::withAuthorities).orElse(address);
  }

  private static void put(Map<String, String> given, String name, @Nullable String value) {
    if (value != null && !value.isEmpty()) {
      given.put(name, value);
    }
  }

  /** A variable often holds the content of a file, as when Kubernetes fills it from a Secret. */
  private static String firstLine(String text) {
    return text.replaceFirst("^\uFEFF", "").lines().findFirst().orElse("");
  }

  private static String decoded(@Nullable String part) {
    try {
      return part == null
          ? ""
          : URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException quotesThePart) {
      throw malformed();
    }
  }

  private static IllegalArgumentException malformed() {
    return new IllegalArgumentException(
        "the journal's address is not of the form %s; write '%%', '/', '?' and '&' in a password as %%25, %%2F, %%3F and %%26, or put it into %s"
            .formatted(PostgresAddress.FORM, PASSWORD_VARIABLE));
  }
}
