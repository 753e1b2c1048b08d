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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Recognizes the stored secrets that this node has heard of, without asking their store. */
final class StoredCredentials {
  /** Any caller can test guesses of these values, so they must be too hard to guess. */
  private static final int MIN_LENGTH = 16;

  /** The values to look for, and the keys which this node lacked for further ones. */
  private record Known(SecretMask values, Set<Digest> lacked) {}

  private final SecretKeys keys;
  private final Map<String, KeyValueStore.Entry> entries = new HashMap<>();

  /** Null after a change, until the next question. */
  private @Nullable Known known;

  StoredCredentials(SecretKeys keys) {
    this.keys = keys;
  }

  synchronized void heard(KeyValueStore.Entry entry) {
    entries.compute(entry.key(), (_, _) -> entry.deleted() ? null : entry);
    known = null;
  }

  /** Whether a text has a long, generated credential of any component. */
  boolean areIn(String text) {
    return known().values().isIn(text.getBytes(UTF_8));
  }

  /** Whether one of some components has a secret of this name. */
  synchronized boolean hasName(String name, Predicate<String> components) {
    return entries.keySet().stream()
        .filter(key -> key.endsWith("/" + name))
        .anyMatch(key -> components.test(key.substring(0, key.indexOf('/'))));
  }

  private synchronized Known known() {
    if (known == null || known.lacked().stream().anyMatch(key -> keys.held(key).isPresent())) {
      known = read();
    }
    return known;
  }

  private Known read() {
    List<String> values = new ArrayList<>();
    Set<Digest> lacked = new HashSet<>();
    for (KeyValueStore.Entry entry : entries.values()) {
      Digest digest = SecretCipher.keyOf(entry.value());
      keys.held(digest)
          .ifPresentOrElse(
              key -> open(key, entry).map(Credentials::in).ifPresent(values::addAll),
              () -> lacked.add(digest));
    }
    return new Known(
        SecretMask.ofWhole(
            values.stream()
                .filter(text -> text.length() >= MIN_LENGTH && Credentials.looksGenerated(text))
                .map(text -> text.getBytes(UTF_8))
                .toList()),
        lacked);
  }

  /** A damaged secret fails the tasks that read it, and must not stop all other work. */
  private static Optional<byte[]> open(byte[] key, KeyValueStore.Entry entry) {
    try {
      return Optional.of(SecretCipher.open(key, entry.key(), entry.value()));
    } catch (IllegalStateException damaged) {
      return Optional.empty();
    }
  }
}
