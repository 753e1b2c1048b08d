package io.mycelium.node.secret;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.KeyValueStore;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.mask.Credentials;
import io.mycelium.runtime.mask.SecretMask;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Recognizes the stored secrets that this node has heard of, without asking their store. */
final class StoredCredentials {
  /** A shorter value may be in an argument by chance. */
  private static final int MIN_LENGTH = 8;

  /** Any caller can test guesses of these values, so they must be too hard to guess. */
  private static final int MIN_LENGTH_OF_OTHERS = 16;

  /** The masks by component, that for all work, and the keys which this node lacked for them. */
  private record Masks(Map<String, SecretMask> own, SecretMask ofAll, Set<Digest> lacked) {}

  private final SecretKeys keys;
  private final Map<String, KeyValueStore.Entry> entries = new HashMap<>();

  /** Null after a change, until the next question. */
  private @Nullable Masks masks;

  StoredCredentials(SecretKeys keys) {
    this.keys = keys;
  }

  synchronized void heard(KeyValueStore.Entry entry) {
    entries.compute(entry.key(), (_, _) -> entry.deleted() ? null : entry);
    masks = null;
  }

  /** Whether a text has a credential of this component, or a generated one of any other. */
  boolean areIn(String component, String text) {
    Masks current = masks();
    byte[] bytes = text.getBytes(UTF_8);
    return current.own().getOrDefault(component, SecretMask.NONE).isIn(bytes)
        || current.ofAll().isIn(bytes);
  }

  private synchronized Masks masks() {
    if (masks == null || masks.lacked().stream().anyMatch(key -> keys.held(key).isPresent())) {
      masks = read();
    }
    return masks;
  }

  private Masks read() {
    Map<String, List<String>> values = new HashMap<>();
    Set<Digest> lacked = new HashSet<>();
    for (KeyValueStore.Entry entry : entries.values()) {
      Digest digest = SecretCipher.keyOf(entry.value());
      keys.held(digest)
          .ifPresentOrElse(
              key ->
                  values
                      .computeIfAbsent(
                          FleetSecrets.component(entry).value(), _ -> new ArrayList<>())
                      .addAll(open(key, entry).map(Credentials::in).orElse(List.of())),
              () -> lacked.add(digest));
    }
    Map<String, SecretMask> own = new HashMap<>();
    values.forEach((component, texts) -> own.put(component, mask(texts, MIN_LENGTH)));
    List<String> generated =
        values.values().stream().flatMap(List::stream).filter(Credentials::looksGenerated).toList();
    return new Masks(own, mask(generated, MIN_LENGTH_OF_OTHERS), lacked);
  }

  /** A damaged secret fails the tasks that read it, and must not stop all other work. */
  private static Optional<byte[]> open(byte[] key, KeyValueStore.Entry entry) {
    try {
      return Optional.of(SecretCipher.open(key, entry.key(), entry.value()));
    } catch (IllegalStateException damaged) {
      return Optional.empty();
    }
  }

  private static SecretMask mask(List<String> texts, int minLength) {
    return SecretMask.ofWhole(
        texts.stream()
            .filter(text -> text.length() >= minLength)
            .map(text -> text.getBytes(UTF_8))
            .toList());
  }
}
