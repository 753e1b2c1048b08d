package io.mycelium.distribution.release;

import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.VerifiedManifest;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** The manifests that this process has used last, so that they are not read for each task. */
final class RecentManifests {
  /** In bytes of their statements. */
  private static final long MAX_BYTES = 8 << 20;

  private static final SequencedMap<LogEntry, VerifiedManifest> RECENT =
      new LinkedHashMap<>(16, 0.75f, true);
  private static long bytes;

  private RecentManifests() {}

  /** The manifest of a publication. Blocks unless it is recent. */
  static VerifiedManifest of(LogEntry entry) {
    VerifiedManifest manifest = recent(entry);
    if (manifest == null) {
      byte[] envelope = ((ReleaseStatement.Publish) entry.statement()).envelope();
      manifest = ComponentSignatureVerifier.verifiedBefore(envelope);
      remember(entry, manifest);
    }
    return manifest;
  }

  private static synchronized @Nullable VerifiedManifest recent(LogEntry entry) {
    return RECENT.get(entry);
  }

  private static synchronized void remember(LogEntry entry, VerifiedManifest manifest) {
    if (RECENT.put(entry, manifest) == null) {
      bytes += entry.length();
    }
    while (bytes > MAX_BYTES) {
      bytes -= RECENT.pollFirstEntry().getKey().length();
    }
  }
}
