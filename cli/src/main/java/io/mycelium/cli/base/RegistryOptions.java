package io.mycelium.cli.base;

import io.mycelium.distribution.source.access.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How the author reaches a registry. */
public final class RegistryOptions {
  @Option(
      names = "--registry-login",
      paramLabel = "FILE",
      description =
          "A file with USER:PASSWORD for the registry (default: the logins of Podman, skopeo and Docker).")
  private @Nullable Path login;

  @Option(
      names = "--registry-ca",
      paramLabel = "FILE",
      description = "CA certificates for verifying that registry, in PEM, besides the system's.")
  private @Nullable Path ca;

  private final Environment environment;

  /** Options with the defaults of this process. */
  public RegistryOptions() {
    this(Environment.SYSTEM);
  }

  /** Options with the defaults of an environment. */
  public RegistryOptions(Environment environment) {
    this.environment = environment;
  }

  /** The folder for downloaded images; empty if this user has none. */
  public Optional<Path> cache() {
    return below("XDG_CACHE_HOME", "mycelium/images")
        .filter(Path::isAbsolute)
        .or(() -> below("HOME", ".cache/mycelium/images"));
  }

  /** A PEM file with further authorities. */
  public Optional<Path> ca() {
    return Optional.ofNullable(ca);
  }

  /** The files that may hold a login, in the order of precedence. */
  public List<Path> logins() {
    return login != null
        ? List.of(login)
        : Stream.of(
                below("REGISTRY_AUTH_FILE", ""),
                below("XDG_RUNTIME_DIR", "containers/auth.json")
                    .or(RegistryOptions::withoutSession),
                below("HOME", ".config/containers/auth.json"),
                below("DOCKER_CONFIG", "config.json")
                    .or(() -> below("HOME", ".docker/config.json")))
            .flatMap(Optional::stream)
            .filter(Files::isReadable)
            .toList();
  }

  /** Where Podman and skopeo keep the logins of a user who has no session, as in CI. */
  private static Optional<Path> withoutSession() {
    try {
      Object user = Files.getAttribute(Path.of("/proc/self"), "unix:uid");
      return Optional.of(Path.of("/run/containers", user.toString(), "auth.json"));
    } catch (IOException notLinux) {
      return Optional.empty();
    }
  }

  private Optional<Path> below(String variable, String file) {
    return environment.find(variable).map(folder -> Path.of(folder, file));
  }
}
