package io.mycelium.cli.publish;

import io.mycelium.api.ComponentId;
import io.mycelium.cli.client.PublicKeys;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.identity.DirectoryOwner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.function.Consumer;

/** A signing key without a passphrase in the fleet's directory, made when it is first needed. */
public final class LocalKey {
  private final Path data;
  private final String name;

  private LocalKey(Path data, String name) {
    this.data = data;
    this.name = name;
  }

  /** The key of {@code dev}. */
  public static LocalKey development(Path data) {
    return new LocalKey(data, "development");
  }

  /** The key of {@code publish}. */
  static LocalKey publishing(Path data) {
    return new LocalKey(data, "publishing");
  }

  /** The file of the private key. */
  public Path file() {
    return data.resolve(name + ".key");
  }

  /** The file of the public key. */
  public Path publicFile() {
    return data.resolve(name + ".pub");
  }

  /** Reads the key, or makes it. */
  public SigningKey key() throws IOException {
    if (Files.notExists(file())) {
      DirectoryOwner.requireOrRoot(data);
      KeyFiles.writePrivate(file(), SigningKey.generate(new SecureRandom()));
      DirectoryOwner.handOver(data, file());
      Files.deleteIfExists(publicFile());
    }
    SigningKey key = KeyFiles.readPrivate(file());
    if (Files.notExists(publicFile())) {
      KeyFiles.writePublic(publicFile(), key.publicKeys());
      DirectoryOwner.handOver(data, publicFile());
    }
    return key;
  }

  /** Whether the key exists and has signed a release. */
  public boolean signed(Release release) {
    return Files.exists(publicFile())
        && release.verified().signers().contains(PublicKeys.read(publicFile()).id());
  }

  /** Refuses a key that was revoked. */
  public void requireNotRevoked(ReleaseLog log, KeyId key) {
    if (log.trust().revokedAt(key).isPresent()) {
      throw new RefusedException(
          "the %s key was revoked: delete %s to get a new one".formatted(name, file()));
    }
  }

  /** Tells the operator of a delegation to this key, and how to end it. */
  public void reportDelegation(ComponentId component, Consumer<String> lines) {
    lines.accept(
        "delegated the name '%s' to the %s key %s, which has no passphrase"
            .formatted(component, name, file()));
    lines.accept(
        "to end that trust: mycelium keys revoke %s --reason TEXT --data %s"
            .formatted(publicFile(), data));
  }
}
