package io.mycelium.node.cli.release;

import io.mycelium.distribution.source.SourceSettings;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What else a trusted source needs; the same as in {@code mycelium.sources}. */
public final class SourceOptions {
  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description = "CA certificates for verifying the server, in PEM (default: the system's).")
  private @Nullable Path ca;

  @Option(names = "--login", paramLabel = "FILE", description = "A file with USER:PASSWORD.")
  private @Nullable Path login;

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description = "Another host that the server may redirect to; may be repeated.")
  private @Nullable Set<String> hosts;

  public SourceSettings of(URI address) {
    return new SourceSettings(
        address,
        Optional.ofNullable(ca),
        Optional.ofNullable(login),
        hosts == null ? Set.of() : hosts,
        Optional.empty());
  }
}
