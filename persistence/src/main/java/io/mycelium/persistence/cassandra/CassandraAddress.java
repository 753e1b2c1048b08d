package io.mycelium.persistence.cassandra;

import io.mycelium.persistence.ContactPoints;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a journal: {@code cassandra://[USER@]HOST[:PORT][,HOST[:PORT]]/KEYSPACE}.
 *
 * @param user empty if the address names none
 * @param contactPoints each as {@code HOST:PORT}
 */
public record CassandraAddress(String user, List<String> contactPoints, String keyspace) {
  private static final String FORM =
      "cassandra://HOST:PORT/KEYSPACE or postgresql://USER@HOST:PORT/DATABASE";
  private static final int DEFAULT_PORT = 9042;
  private static final Pattern WHOLE =
      Pattern.compile("(?i)cassandra://(?:([\\w.-]+)@)?([^/@]+)/([^/]+)/?");
  private static final Pattern KEYSPACE = Pattern.compile("[a-z][a-z0-9_]{0,47}");

  /** Checks the parts, and adds the default port where none is given. */
  public CassandraAddress {
    contactPoints =
        contactPoints.stream()
            .map(point -> ContactPoints.withPort(point, DEFAULT_PORT))
            .distinct()
            .toList();
    keyspace = keyspace.toLowerCase(Locale.ROOT);
    if (!KEYSPACE.matcher(keyspace).matches() || keyspace.matches("system(_.*)?")) {
      throw new IllegalArgumentException(
          ("'%s' can't be the keyspace: use up to 48 letters, digits and '_', begin with a letter,"
                  + " and avoid 'system'")
              .formatted(keyspace));
    }
  }

  /** Parses an address. Errors never repeat a password. */
  public static CassandraAddress parse(String text) {
    if (text.replaceFirst("://", "").matches("(?is).*:.*@.*|.*([?&;]password|password\\s*=).*")) {
      throw new IllegalArgumentException(
          "a journal address must not contain a password; put it into %s or the file named by %s"
              .formatted(
                  CassandraSettings.PASSWORD_VARIABLE, "mycelium.journal.cassandra.password-file"));
    }
    Matcher whole = WHOLE.matcher(text.strip());
    if (!whole.matches()) {
      throw new IllegalArgumentException(
          "'%s' is not a journal address; write %s".formatted(text, FORM));
    }
    return new CassandraAddress(
        Objects.requireNonNullElse(whole.group(1), ""),
        List.of(whole.group(2).split(",", -1)),
        whole.group(3));
  }

  @Override
  public String toString() {
    return "cassandra://%s%s/%s"
        .formatted(user.isEmpty() ? "" : user + "@", String.join(",", contactPoints), keyspace);
  }
}
