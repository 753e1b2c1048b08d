package io.mycelium.runtime.lifecycle;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.trust.KeyId;
import java.util.List;

/**
 * The evidence on which a bundle was accepted.
 *
 * @param root the root digest of its content
 * @param envelope the digest of its signed manifest
 * @param key the publisher's key
 * @param verdict the verdict of the policy
 * @param sources bytes per source; empty when nothing had to be fetched
 * @param contentBytes the size of the content
 * @param durationMs the time from the command to the verdict
 * @param boundMs the time that all sources together would have needed, see {@link Download}
 * @param duplicateBytes the bytes that were received twice
 */
public record BundleEvidence(
    Digest root,
    Digest envelope,
    KeyId key,
    String verdict,
    List<SourceBytes> sources,
    long contentBytes,
    long durationMs,
    long boundMs,
    long duplicateBytes) {
  /** Copies the list. */
  public BundleEvidence {
    sources = List.copyOf(sources);
  }
}
