package io.mycelium.actors.token;

import io.mycelium.actors.event.Added;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An API token without its text.
 *
 * @param role the name of the API's role
 * @param sha256 the hash of the text, in lower-case hexadecimal digits
 * @param components the patterns of the only components that it may use; none for all
 * @param expires null for never
 */
public record TokenHash(
    String name,
    String role,
    String sha256,
    @Added List<String> components,
    @Added @Nullable Instant expires) {
  /** Supplies the list that an earlier build omits. */
  public TokenHash {
    components = List.copyOf(Objects.requireNonNullElse(components, List.of()));
  }

  /** A token without limits. */
  public TokenHash(String name, String role, String sha256) {
    this(name, role, sha256, List.of(), null);
  }

  /**
   * Whether it stands for the login of a person, who may have several. No other name has a colon.
   */
  boolean ofPerson() {
    return name.contains(":");
  }

  boolean hasExpired(Instant now) {
    return expires != null && !now.isBefore(expires);
  }
}
