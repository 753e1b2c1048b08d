package io.mycelium.cli.keys;

import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.PublicKeySet;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name the external witnesses, who sign the release log's head. */
final class WitnessOptions {
  private static final String THRESHOLD = "--witness-threshold";

  @Option(
      names = "--witness",
      paramLabel = "PUB",
      description =
          "The public key of an external witness. Replaces the current witnesses; may be"
              + " repeated.")
  private @Nullable List<Path> witnesses;

  @Option(
      names = THRESHOLD,
      paramLabel = "N",
      description = "How many external witnesses must sign (default: unchanged, or 1).")
  private @Nullable Integer threshold;

  @Option(names = "--no-witness", description = "Removes all external witnesses.")
  private boolean none;

  /**
   * The external witnesses of the next root.
   *
   * @param now the witnesses of the current root; null for none
   * @param keys reads a public key
   */
  @Nullable KeyGroup next(@Nullable KeyGroup now, Function<Path, PublicKeySet> keys) {
    if (none) {
      return null;
    }
    if (witnesses != null) {
      return NextGroup.of(
          THRESHOLD,
          threshold,
          now == null ? 1 : now.threshold(),
          witnesses.stream().map(keys).toList());
    }
    if (threshold == null) {
      return now;
    }
    if (now == null) {
      throw new IllegalArgumentException(
          "the fleet has no external witnesses; name them with --witness");
    }
    return KeyGroup.of(threshold, now.keys());
  }
}
