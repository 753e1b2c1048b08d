package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.operator.Durations;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings in {@code mycelium.oidc}.
 *
 * @param secretFile null for a public client
 * @param groups the groups that give each role
 */
public record OidcSettings(
    URI issuer,
    String clientId,
    @Nullable Path secretFile,
    List<String> scopes,
    String nameClaim,
    String groupsClaim,
    Map<Role, List<String>> groups,
    Duration loginTtl) {
  private static final String PREFIX = "mycelium.oidc.";
  private static final int MAX_NAME_LENGTH = 128;
  private static final int SHOWN_GROUPS = 5;

  /**
   * Reads and checks the settings; empty without an issuer. Files are relative to {@code
   * directory}.
   */
  public static Optional<OidcSettings> from(Config all, Path directory) {
    Config config = all.getConfig("mycelium.oidc");
    String issuer = config.getString("issuer");
    if (issuer.isEmpty()) {
      return Optional.empty();
    }
    require(
        issuer.matches("https://[^\\s?#]+|http://(localhost|127\\.[0-9.]+)([:/][^\\s?#@]*)?"),
        "issuer is '%s'; give the provider's https: address".formatted(issuer));
    require(
        !config.getString("client-id").isBlank(),
        "client-id is empty; give the id that the provider has for this fleet");
    Map<Role, List<String>> groups =
        Stream.of(Role.values())
            .collect(
                Collectors.toMap(
                    role -> role,
                    role -> config.getStringList("roles." + role.name().toLowerCase(Locale.ROOT))));
    require(
        groups.values().stream().anyMatch(each -> !each.isEmpty()),
        "roles has no group; name one for viewer, operator or admin");
    Duration ttl = config.getDuration("login-ttl");
    require(
        ttl.toSeconds() >= 1 && ttl.toDays() <= 30,
        "login-ttl is %s; give 1s to 30d".formatted(Durations.text(ttl)));
    String secret = config.getString("client-secret-file");
    return Optional.of(
        new OidcSettings(
            URI.create(issuer),
            config.getString("client-id"),
            secret.isEmpty() ? null : directory.resolve(secret),
            config.getStringList("scopes"),
            config.getString("name-claim"),
            config.getString("groups-claim"),
            groups,
            ttl));
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(PREFIX + otherwise);
    }
  }

  /** The person whom verified claims describe, with the highest role of their groups. */
  public Principal person(Map<String, Object> claims, Instant now) {
    if (!(claims.get(nameClaim) instanceof String name)
        || !name.matches("[^\\p{C}]{1,%d}".formatted(MAX_NAME_LENGTH))) {
      throw refusal(
          "the provider's ID token has no name of 1 to %d characters in the claim '%s'; see %sname-claim and scopes"
              .formatted(MAX_NAME_LENGTH, nameClaim, PREFIX));
    }
    if (nameClaim.equals("email") && String.valueOf(claims.get("email_verified")).equals("false")) {
      throw refusal(
          "the provider has not verified the address %s; verify it there".formatted(name));
    }
    Object claimed = claims.get(groupsClaim);
    List<?> own = claimed instanceof List<?> list ? list : Stream.ofNullable(claimed).toList();
    Role role =
        groups.entrySet().stream()
            .filter(each -> each.getValue().stream().anyMatch(own::contains))
            .map(Map.Entry::getKey)
            .max(Comparator.naturalOrder())
            .orElseThrow(() -> refusal(whyNoRole(name, own, claims)));
    return new Principal(
        Principal.PERSON + name,
        role,
        List.of(),
        now.plus(loginTtl).truncatedTo(ChronoUnit.MILLIS).toString());
  }

  private String whyNoRole(String name, List<?> own, Map<String, Object> claims) {
    if (claims.get("_claim_names") instanceof Map<?, ?> elsewhere
        && elsewhere.containsKey(groupsClaim)) {
      return "the provider has left the groups of %s out of the ID token, as Entra does above 200; have it send only the groups that are assigned to this application"
          .formatted(name);
    }
    if (own.isEmpty()) {
      return "%s has no groups in the claim '%s' of the ID token; have the provider send them, or set %sgroups-claim"
          .formatted(name, groupsClaim, PREFIX);
    }
    String shown =
        own.stream()
            .limit(SHOWN_GROUPS)
            .map(
                group ->
                    ("'%." + MAX_NAME_LENGTH + "s'").formatted(group).replaceAll("\\p{C}", "?"))
            .collect(Collectors.joining(", "));
    int more = own.size() - SHOWN_GROUPS;
    return "%s has groups in the claim '%s' (%s%s), and none has a role; add one to %sroles in that spelling"
        .formatted(name, groupsClaim, shown, more > 0 ? " and " + more + " more" : "", PREFIX);
  }

  private static ApiException refusal(String why) {
    return new ApiException(ApiError.FORBIDDEN, why);
  }
}
