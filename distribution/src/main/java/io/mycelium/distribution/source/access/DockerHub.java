package io.mycelium.distribution.source.access;

import java.util.Locale;
import java.util.Set;

/** The names of Docker Hub, whose registry is not on the host that people write. */
public final class DockerHub {
  /** The host of its distribution API. */
  public static final String REGISTRY = "registry-1.docker.io";

  /** Docker's own hosts for tokens and blobs. */
  public static final Set<String> HOSTS = Set.of("auth.docker.io", "*.docker.com");

  private static final Set<String> NAMES = Set.of("docker.io", "index.docker.io", REGISTRY);

  private DockerHub() {}

  /** Whether a host without a port means Docker Hub. */
  public static boolean isHub(String host) {
    return NAMES.contains(host.toLowerCase(Locale.ROOT));
  }
}
