package io.mycelium.cli.bundle;

import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.stream.Collectors;

/** A key that must have signed a bundle, regardless of other signers and of any fleet's trust. */
public final class SignedBy {
  private final Path file;
  private final PublicKeySet key;

  /** This key, read from this file. */
  public SignedBy(Path file, PublicKeySet key) {
    this.file = file;
    this.key = key;
  }

  /** Reads the public key. */
  static SignedBy read(Path file) {
    try {
      return new SignedBy(file, KeyFiles.readPublic(file));
    } catch (IOException e) {
      throw new RefusedException(
          "key %s can't be read: %s".formatted(file, RefusedException.reason(e)), e);
    }
  }

  /** The manifest, of which this key's signatures are checked; its content is not. */
  public VerifiedManifest verified(Path bundle, BundleReader reader) {
    SortedSet<KeyId> signers = ComponentSignatureVerifier.claimedSigners(reader.envelope());
    if (!signers.contains(key.id())) {
      throw new RefusedException(
          "%s is signed by key %s, not by %s of %s"
              .formatted(
                  bundle,
                  signers.stream().map(KeyId::hex).collect(Collectors.joining(" and ")),
                  key.id(),
                  file));
    }
    return ComponentSignatureVerifier.verify(reader.envelope(), key);
  }
}
