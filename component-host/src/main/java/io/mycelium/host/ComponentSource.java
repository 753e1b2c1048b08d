package io.mycelium.host;

import io.mycelium.distribution.source.SourceSettings;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A place of bundles that needs more than its address. Immutable. */
public final class ComponentSource {
  private final URI address;
  private final Optional<Path> authority;
  private final Optional<Path> login;
  private final Set<String> hosts;

  private ComponentSource(
      URI address, Optional<Path> authority, Optional<Path> login, Set<String> hosts) {
    this.address = address;
    this.authority = authority;
    this.login = login;
    this.hosts = hosts;
  }

  /** A folder ({@code file:}), a web server, an OCI registry or a Maven repository. */
  public static ComponentSource of(URI address) {
    return new ComponentSource(address, Optional.empty(), Optional.empty(), Set.of());
  }

  /** With a login: a file with {@code USER:PASSWORD}, or a Docker {@code config.json}. */
  public ComponentSource withLogin(Path file) {
    return new ComponentSource(address, authority, Optional.of(file), hosts);
  }

  /** With the certificates, in a PEM file, that its server is judged by instead of the JVM's. */
  public ComponentSource withAuthority(Path file) {
    return new ComponentSource(address, Optional.of(file), login, hosts);
  }

  /** With the other hosts to which it may redirect. */
  public ComponentSource withRedirectsTo(String... others) {
    return new ComponentSource(address, authority, login, Set.copyOf(List.of(others)));
  }

  SourceSettings settings() {
    return new SourceSettings(address, authority, login, hosts, Optional.empty());
  }

  /** The address without secrets. */
  @Override
  public String toString() {
    return settings().toString();
  }
}
