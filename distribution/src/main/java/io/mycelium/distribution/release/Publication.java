package io.mycelium.distribution.release;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.trust.KeyId;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The part of a publication that stays in memory.
 *
 * @param bundleVersion see {@link Declaration#bundleVersion}
 * @param root the Merkle root of the content
 * @param signers the keys that signed the manifest
 * @param replaces the version that the publication yanks
 */
public record Publication(
    ComponentId component,
    Version version,
    Version bundleVersion,
    Digest root,
    Digest envelopeDigest,
    SortedSet<KeyId> signers,
    Traits traits,
    @Nullable Version replaces) {
  static Publication of(VerifiedManifest verified, @Nullable Version replaces) {
    Manifest manifest = verified.manifest();
    return new Publication(
        manifest.component(),
        manifest.version(),
        manifest.declaration().bundleVersion(),
        manifest.root(),
        verified.envelopeDigest(),
        verified.signers(),
        Traits.of(manifest),
        replaces);
  }

  /** See {@link Declaration#versionOn}. */
  public Version versionOn(String platform) {
    return traits.runsOn(platform) ? version : bundleVersion;
  }
}
