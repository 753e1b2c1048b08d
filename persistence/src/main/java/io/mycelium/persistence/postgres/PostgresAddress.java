package io.mycelium.persistence.postgres;

import io.mycelium.persistence.ContactPoints;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The address of a journal, without a password: {@code
 * postgresql://USER@HOST[:PORT][,HOST[:PORT]]/DATABASE[?NAME=VALUE&...]}.
 *
 * @param contactPoints each as {@code HOST:PORT}
 * @param parameters by their names in the URL
 */
public record PostgresAddress(
    String user, List<String> contactPoints, String database, Map<String, String> parameters) {
  static final String FORM = "postgresql://USER@HOST:PORT/DATABASE";
  static final String SCHEMA = "schema";
  static final String SSL_MODE = "sslmode";
  static final String AUTHORITIES = "sslrootcert";
  static final String CHANNEL_BINDING = "channel_binding";
  static final String CONNECTIONS = "connections";

  /** The value of {@link #AUTHORITIES} for those of the system. */
  static final String SYSTEM = "system";

  /** Other names are not resolved, since the answer could change. */
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)(localhost|127(\\.\\d{1,3}){3}|\\[::1]):\\d+");

  private static final int DEFAULT_PORT = 5432;
  private static final Map<String, List<String>> CHOICES =
      Map.of(
          SSL_MODE,
          List.of("disable", "allow", "prefer", "require", "verify-ca", "verify-full"),
          CHANNEL_BINDING,
          List.of("disable", "prefer", "require"));

  /** Checks the parts, and adds the default port where none is given. */
  public PostgresAddress {
    contactPoints =
        contactPoints.stream()
            .map(point -> ContactPoints.withPort(point, DEFAULT_PORT))
            .distinct()
            .toList();
    parameters = Collections.unmodifiableMap(new TreeMap<>(parameters));
    parameters.forEach(PostgresAddress::check);
  }

  private static void check(String name, String value) {
    if (CHOICES.containsKey(name)) {
      if (!CHOICES.get(name).contains(value)) {
        throw new IllegalArgumentException(
            "%s is '%s'; use one of %s"
                .formatted(name, value, String.join(", ", CHOICES.get(name))));
      }
    } else if (name.equals(SCHEMA)) {
      if (!value.matches("(?!pg_)[a-z_][a-z0-9_]{0,62}")) {
        throw new IllegalArgumentException(
            "'%s' can't be the schema: use up to 63 small letters, digits and '_', and begin with neither a digit nor 'pg_'"
                .formatted(value));
      }
    } else if (name.equals(CONNECTIONS)) {
      if (!value.matches("[3-9]|[1-9][0-9]")) {
        throw new IllegalArgumentException(
            "%s is '%s'; use a number from 3 to 99".formatted(name, value));
      }
    } else if (!name.equals(AUTHORITIES)) {
      throw new IllegalArgumentException(
          "a journal address can't have the parameter '%s'; it takes schema, connections, sslmode, sslrootcert, channel_binding, user and password"
              .formatted(name));
    }
  }

  /** The schema with the journal's tables. */
  public String schema() {
    return parameters.getOrDefault(SCHEMA, "mycelium");
  }

  /** The most connections of one node. */
  int connections() {
    return Integer.parseInt(parameters.getOrDefault(CONNECTIONS, "7"));
  }

  /** The PEM file with the authorities that TLS trusts, if the address names one. */
  public Optional<String> authorities() {
    return Optional.ofNullable(parameters.get(AUTHORITIES)).filter(file -> !file.equals(SYSTEM));
  }

  /** Whether a server beyond loopback goes unchecked although nobody has chosen that. */
  public boolean lacksSslMode() {
    return !parameters.containsKey(SSL_MODE)
        && !SYSTEM.equals(parameters.get(AUTHORITIES))
        && !contactPoints.stream().allMatch(LOOPBACK.asMatchPredicate());
  }

  /** The same with the authorities in another file. */
  public PostgresAddress withAuthorities(Path file) {
    Map<String, String> changed = new TreeMap<>(parameters);
    changed.put(AUTHORITIES, file.toAbsolutePath().normalize().toString());
    return new PostgresAddress(user, contactPoints, database, changed);
  }

  static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  @Override
  public String toString() {
    String query =
        parameters.entrySet().stream()
            .map(each -> each.getKey() + "=" + encoded(each.getValue()).replace("%2F", "/"))
            .collect(Collectors.joining("&"));
    return "postgresql://%s@%s/%s%s"
        .formatted(
            encoded(user),
            String.join(",", contactPoints),
            encoded(database),
            query.isEmpty() ? "" : "?" + query);
  }
}
