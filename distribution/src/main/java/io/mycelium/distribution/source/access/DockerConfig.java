package io.mycelium.distribution.source.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.json.Json;
import java.net.URI;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One registry's entry in Docker's {@code config.json}, or in Podman's {@code auth.json}. */
final class DockerConfig {
  /** Docker stores the login for Docker Hub under this name. */
  private static final String HUB_KEY = "https://index.docker.io/v1/";

  private final Path file;
  private final String registry;
  private final String repository;
  private final Map<String, @Nullable Object> config;

  @SuppressWarnings("UnusedException") // The parser's message can quote a secret.
  DockerConfig(Path file, String text, URI address) {
    this.file = file;
    this.registry =
        registry(address.getHost() + (address.getPort() < 0 ? "" : ":" + address.getPort()));
    this.repository = String.valueOf(address.getPath()).replaceFirst("^(/v2)?/", "");
    try {
      this.config = Json.object(text.getBytes(UTF_8));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "the login file %s is not valid JSON; check its commas, quotes and repeated keys"
              .formatted(file));
    }
  }

  /** Asks the registry's helper or the default store first, then looks into {@code auths}. */
  Optional<Credentials> credentials(Environment environment) {
    return entry("credHelpers")
        .flatMap(DockerConfig::text)
        .or(() -> text(config.get("credsStore")))
        .flatMap(helper -> CredentialHelper.get(helper, registry, environment))
        .or(() -> entry("auths").flatMap(this::stored));
  }

  /**
   * A key is a host, a URL, or a host with a namespace. The longest namespace that has the
   * repository wins, and then the plain host.
   */
  private Optional<Object> entry(String section) {
    return config.get(section) instanceof Map<?, ?> entries
        ? entries.keySet().stream()
            .map(String::valueOf)
            .filter(key -> registry(key).equals(registry))
            .min(Comparator.comparingInt(this::match).reversed().thenComparingInt(String::length))
            .map(entries::get)
        : Optional.empty();
  }

  /** The length of a key's namespace; negative if the repository is not in it. */
  private int match(String key) {
    String namespace =
        key.contains("://") ? "" : (key + "/").split("/", 2)[1].replaceFirst("/+$", "/");
    return repository.startsWith(namespace) ? namespace.length() : -1;
  }

  private static String registry(String key) {
    String host = key.toLowerCase(Locale.ROOT).replaceFirst("^https?://", "").split("/", 2)[0];
    return DockerHub.isHub(host) ? HUB_KEY : host;
  }

  private Optional<Credentials> stored(Object entry) {
    if (!(entry instanceof Map<?, ?> fields)) {
      return Optional.empty();
    }
    String password = text(fields.get("password")).orElse("");
    return text(fields.get("identitytoken"))
        .map(token -> new Credentials(Credentials.TOKEN_USER, token))
        .or(() -> text(fields.get("auth")).map(this::decoded))
        .or(() -> text(fields.get("username")).map(user -> new Credentials(user, password)));
  }

  private Credentials decoded(String auth) {
    String problem =
        "'auth' for %s in %s is not USER:PASSWORD in Base64; run 'docker login' again"
            .formatted(registry, file);
    String pair;
    try {
      pair = new String(Base64.getDecoder().decode(auth.replaceAll("\\s", "")), UTF_8);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(problem, e);
    }
    if (!pair.contains(":")) {
      throw new IllegalArgumentException(problem);
    }
    // 'echo USER:PASSWORD | base64' encodes the line break too.
    return Credentials.of(pair.replaceFirst("[\\r\\n]+$", ""));
  }

  private static Optional<String> text(@Nullable Object value) {
    return value instanceof String text && !text.isEmpty() ? Optional.of(text) : Optional.empty();
  }
}
