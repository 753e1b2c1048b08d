package io.mycelium.services.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.support.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.XECPrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** This node's WireGuard keys, one file for each overlay. Private keys never leave the node. */
record OverlayKeys(Path folder, InstantSource clock) {
  private static final int KEY_BYTES = 32;

  /** A key pair in Base64, and the request for new keys that it answers. */
  record Key(String secret, String publicKey, String rotation, Instant made) {
    @Override
    public String toString() {
      return publicKey;
    }
  }

  /** The key of an overlay; a new one if there is none, it is too old, or a rotation asks. */
  Key current(Overlay overlay) throws IOException {
    Instant oldest = clock.instant().minus(Duration.ofDays(overlay.rotateDays()));
    Optional<Key> valid =
        stored(overlay.name())
            .filter(key -> key.rotation().equals(overlay.rotation()) && key.made().isAfter(oldest));
    if (valid.isPresent()) {
      return valid.get();
    }
    Key key = generate(overlay.rotation());
    String lines =
        String.join("\n", key.secret(), key.publicKey(), key.rotation(), key.made() + "\n");
    AtomicFile.replace(
        file(overlay.name()), Files.createTempFile(folder, "key", ".tmp"), lines.getBytes(UTF_8));
    return key;
  }

  /** Empty also for a file that a power loss has cut short, since a new key does as well. */
  Optional<Key> stored(String overlay) throws IOException {
    Path file = file(overlay);
    String[] lines =
        Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8).split("\n", -1) : null;
    return lines != null && lines.length == 5
        ? Optional.of(new Key(lines[0], lines[1], lines[2], Instant.parse(lines[3])))
        : Optional.empty();
  }

  /** Deletes the keys of all other overlays. */
  void retain(Set<String> overlays) throws IOException {
    List<Path> kept = overlays.stream().map(this::file).toList();
    try (var files = Files.newDirectoryStream(folder, "*.key")) {
      for (Path file : files) {
        if (!kept.contains(file)) {
          Files.delete(file);
        }
      }
    }
  }

  private Path file(String overlay) {
    return folder.resolve(overlay + ".key");
  }

  private Key generate(String rotation) {
    try {
      KeyPair pair = KeyPairGenerator.getInstance("X25519").generateKeyPair();
      // The X.509 form ends with the raw key (RFC 8410).
      byte[] encoded = pair.getPublic().getEncoded();
      Base64.Encoder base64 = Base64.getEncoder();
      return new Key(
          base64.encodeToString(((XECPrivateKey) pair.getPrivate()).getScalar().orElseThrow()),
          base64.encodeToString(
              Arrays.copyOfRange(encoded, encoded.length - KEY_BYTES, encoded.length)),
          rotation,
          clock.instant());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM can't make X25519 keys", e);
    }
  }
}
