package io.mycelium.node.secret;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.DurableFile;
import io.mycelium.machine.identity.SecretKeyFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The fleet keys that this node holds, in one file. There is usually one, and one more for each
 * replacement; two nodes that store the first secrets at the same moment make one each.
 */
public final class SecretKeys {
  private final Path file;
  private final Function<Digest, Stream<byte[]>> peers;
  private final Consumer<Digest> spread;
  private final Map<Digest, byte[]> keys = new LinkedHashMap<>();

  /**
   * Reads the file, if there is one.
   *
   * @param peers asks the other nodes for a key, lazily
   * @param spread offers a key to the other running members, and throws if none of them takes it
   */
  public SecretKeys(Path file, Function<Digest, Stream<byte[]>> peers, Consumer<Digest> spread) {
    this.spread = spread;
    this.file = file;
    this.peers = peers;
    keys.putAll(SecretKeyFile.read(file));
  }

  /** A key that this node has. */
  public synchronized Optional<byte[]> held(Digest digest) {
    return Optional.ofNullable(keys.get(digest));
  }

  /** A key that this node has, or gets from another now. */
  Optional<byte[]> obtain(Digest digest) {
    return held(digest)
        .or(
            () ->
                peers
                    .apply(digest)
                    .filter(key -> Digest.of(key).equals(digest))
                    .findFirst()
                    .map(this::keep));
  }

  /** The oldest key of this node, or a new one, once that no longer depends on this machine. */
  byte[] own(SecureRandom random) {
    byte[] key = oldestOrNew(random);
    spread.accept(Digest.of(key));
    return key;
  }

  private synchronized byte[] oldestOrNew(SecureRandom random) {
    if (!keys.isEmpty()) {
      return keys.values().iterator().next();
    }
    return create(random);
  }

  /** A new key. The earlier ones stay, for a journal that is restored. */
  byte[] create(SecureRandom random) {
    byte[] key = new byte[SecretCipher.KEY_BYTES];
    random.nextBytes(key);
    return keep(key);
  }

  private synchronized byte[] keep(byte[] key) {
    if (!keys.containsKey(Digest.of(key))) {
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      keys.values().forEach(all::writeBytes);
      all.writeBytes(key);
      try {
        DurableFile.replace(file, all.toByteArray(), DurableFile.OWNER_ONLY);
      } catch (IOException e) {
        throw new UncheckedIOException("%s can't be written: %s".formatted(file, e), e);
      }
      keys.put(Digest.of(key), key);
    }
    return key;
  }
}
