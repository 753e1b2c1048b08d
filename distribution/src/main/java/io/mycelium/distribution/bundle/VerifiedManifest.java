package io.mycelium.distribution.bundle;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.trust.KeyId;
import java.util.SortedSet;

/**
 * A manifest whose signatures verified under keys that may sign for its name. Only {@link
 * ComponentSignatureVerifier} makes one: the type is the proof.
 */
public final class VerifiedManifest {
  private final Manifest manifest;
  private final SortedSet<KeyId> signers;
  private final byte[] envelope;
  private final Digest envelopeDigest;
  private final Digest manifestDigest;

  VerifiedManifest(
      Manifest manifest, SortedSet<KeyId> signers, byte[] envelope, Digest manifestDigest) {
    this.manifest = manifest;
    this.signers = signers;
    this.envelope = envelope.clone();
    this.envelopeDigest = Digest.of(envelope);
    this.manifestDigest = manifestDigest;
  }

  /** The signed manifest. */
  public Manifest manifest() {
    return manifest;
  }

  /** The keys whose signatures were verified. */
  public SortedSet<KeyId> signers() {
    return signers;
  }

  /** The signed message, so that it can be handed on and checked again. */
  public byte[] envelope() {
    return envelope.clone();
  }

  /** The digest of the signed message. */
  public Digest envelopeDigest() {
    return envelopeDigest;
  }

  /** The digest of the manifest alone: the same for the same release, whoever signed it. */
  public Digest manifestDigest() {
    return manifestDigest;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof VerifiedManifest that && envelopeDigest.equals(that.envelopeDigest);
  }

  @Override
  public int hashCode() {
    return envelopeDigest.hashCode();
  }

  @Override
  public String toString() {
    return "%s %s %s".formatted(manifest.component(), manifest.version(), manifest.root());
  }
}
