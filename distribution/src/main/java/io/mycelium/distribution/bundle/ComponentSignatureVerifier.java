package io.mycelium.distribution.bundle;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cose.CoseSign;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.TrustView;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.distribution.trust.VerificationException.Reason;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Decides whether a bundle is genuine. */
public final class ComponentSignatureVerifier {
  private ComponentSignatureVerifier() {}

  /**
   * Decodes an envelope's manifest without verifying signatures. Only for a bundle that was
   * verified before it was stored, while the trusted keys are not known yet; a load verifies it
   * again.
   *
   * @throws VerificationException if the envelope is malformed
   */
  public static Manifest claim(byte[] envelope) {
    return ManifestCodec.decode(parse(envelope).payload());
  }

  /** The keys that claim to have signed an envelope. */
  public static SortedSet<KeyId> claimedSigners(byte[] envelope) {
    return parse(envelope).claimedSigners();
  }

  /**
   * Checks an envelope: its shape, its keys, all signatures, the manifest, and whether the keys may
   * sign for the name and are enough. The signatures come before the manifest, so that only bytes
   * of a known publisher are parsed.
   *
   * @throws VerificationException if any of this fails
   */
  public static VerifiedManifest verify(byte[] envelope, TrustView trust) {
    CoseSign message = parse(envelope);
    SortedSet<KeyId> signers = message.verify(trust::requireKey);
    VerifiedManifest verified = verified(envelope, message, signers);
    trust.requireEnough(signers, verified.manifest().component());
    return verified;
  }

  /**
   * Verifies one key's signature, regardless of other signers and of a fleet's trust. For users who
   * have a bundle but no release log.
   *
   * @throws VerificationException if the key has not signed it
   */
  public static VerifiedManifest verify(byte[] envelope, PublicKeySet key) {
    CoseSign message = parse(envelope);
    message.verify(key);
    return verified(envelope, message, new TreeSet<>(Set.of(key.id())));
  }

  /**
   * Opens an envelope without checking its signatures. Only for bytes whose digest shows that they
   * are those of a release which was verified before.
   */
  public static VerifiedManifest verifiedBefore(byte[] envelope) {
    CoseSign message = parse(envelope);
    return verified(envelope, message, message.claimedSigners());
  }

  private static CoseSign parse(byte[] envelope) {
    return CoseSign.parse(envelope, ManifestCodec.CONTENT_TYPE, BundleLimits.MAX_MANIFEST_BYTES);
  }

  private static VerifiedManifest verified(
      byte[] envelope, CoseSign message, SortedSet<KeyId> signers) {
    byte[] payload = message.payload();
    Manifest manifest = ManifestCodec.decode(payload);
    if (!message.claimedSigners().contains(manifest.publisher())) {
      throw new VerificationException(
          Reason.WRONG_PUBLISHER,
          "the manifest names publisher %s, but it was signed by %s"
              .formatted(manifest.publisher(), message.claimedSigners()));
    }
    return new VerifiedManifest(manifest, signers, envelope, Digest.of(payload));
  }
}
