package io.mycelium.node.secret;

import io.mycelium.api.ComponentId;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.Registration;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.routes.SecurityApi.SecretFacts;
import io.mycelium.node.api.SecretControl;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.runtime.port.SecretPort;
import io.mycelium.runtime.port.SecretVersions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All secrets of the fleet, in one key-value store under the keys {@code COMPONENT/NAME}. */
public final class FleetSecrets implements SecretControl {
  private static final Logger LOG = LoggerFactory.getLogger(FleetSecrets.class);
  private static final String CORE = "core:secrets";
  private static final int MAX_WRITES = 8;

  private final Function<String, KeyValueStore> store;
  private final ActiveKey active;
  private final SecretKeys keys;
  private final SecureRandom random;
  private final Runnable checkJournal;
  private final StoredCredentials credentials;
  private final SecretVersions versions = new SecretVersions();

  /** The key that each secret needs, as far as the watch has told. */
  private final Map<String, Digest> needed = new ConcurrentHashMap<>();

  private final Map<ComponentId, Set<String>> listed = new ConcurrentHashMap<>();
  private final Semaphore fetching = new Semaphore(1);

  /**
   * @param store the store, written in the name of a principal
   * @param checkJournal throws while the journal is down, which the store would notice only slowly
   */
  public FleetSecrets(
      Function<String, KeyValueStore> store,
      ActiveKey active,
      SecretKeys keys,
      SecureRandom random,
      Runnable checkJournal) {
    this.checkJournal = checkJournal;
    this.store = store;
    this.active = active;
    this.keys = keys;
    this.random = random;
    this.credentials = new StoredCredentials(keys);
  }

  /**
   * Follows the store from now on: tells slots of changes, and fetches keys on {@code blocking}.
   */
  public Registration watch(Executor blocking) {
    return store
        .apply(CORE)
        .watch(
            "",
            entry -> {
              credentials.heard(entry);
              if (entry.deleted()) {
                needed.remove(entry.key());
                versions.removed(component(entry), name(entry), entry.version());
              } else {
                needed.put(entry.key(), SecretCipher.keyOf(entry.value()));
                versions.changed(component(entry), name(entry), entry.version());
              }
              fetchMissingKeys(blocking);
            });
  }

  /** Starts to fetch the keys that this node lacks, unless that is being done. */
  public void fetchMissingKeys(Executor blocking) {
    if (missing().findAny().isPresent() && fetching.tryAcquire()) {
      blocking.execute(
          () -> {
            try {
              missing().forEach(keys::obtain);
            } catch (UncheckedIOException e) {
              LOG.warn("the fleet key for secrets can't be kept: {}", e.getMessage());
            } finally {
              fetching.release();
            }
          });
    }
  }

  private Stream<Digest> missing() {
    return needed.values().stream().distinct().filter(digest -> keys.held(digest).isEmpty());
  }

  /** The port of a component, which reaches only its own secrets. */
  public SecretPort port(ComponentId component) {
    return versions.port(
        component, name -> live(component + "/" + name).map(this::decrypt), () -> names(component));
  }

  /** While the store does not answer, the names that this node has seen will do, if it has any. */
  private Set<String> names(ComponentId component) {
    try {
      Set<String> names =
          store.apply(CORE).list(component + "/").stream()
              .map(FleetSecrets::name)
              .collect(Collectors.toSet());
      listed.put(component, names);
      return names;
    } catch (UncheckedIOException unanswered) {
      Set<String> before = listed.get(component);
      if (before == null) {
        throw unanswered;
      }
      return Stream.concat(
              before.stream(), versions.port(component, _ -> Optional.empty()).names().stream())
          .collect(Collectors.toSet());
    }
  }

  private Optional<KeyValueStore.Entry> live(String path) {
    return store.apply(CORE).get(path).filter(entry -> !entry.deleted());
  }

  private byte[] decrypt(KeyValueStore.Entry entry) {
    return open(entry.key(), entry.value())
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "no reachable node has the key of secret %s: start one that had it, or set the secret again"
                        .formatted(entry.key())));
  }

  @Override
  public List<Resource> list() {
    return available(() -> store.apply(CORE).list("")).stream().map(FleetSecrets::shown).toList();
  }

  @Override
  public Outcome set(ComponentId component, String name, byte[] value, Principal who) {
    String path = component + "/" + name;
    return available(
        () -> {
          byte[] sealed = SecretCipher.seal(currentKey(), path, value, random);
          Outcome written =
              write(path, version -> store.apply(who.name()).put(path, sealed, version));
          // A replacement of the key may have passed this secret meanwhile.
          if (active.get().filter(key -> !key.equals(SecretCipher.keyOf(sealed))).isPresent()) {
            live(path).ifPresent(entry -> encryptAgain(entry, who));
          }
          return written;
        });
  }

  /** Encrypts a secret that the core stores elsewhere; it opens only under the same path. */
  public byte[] seal(String path, byte[] value) {
    return available(() -> SecretCipher.seal(currentKey(), path, value, random));
  }

  /** Decrypts the result of {@link #seal}; empty if no reachable node has its key. */
  public Optional<byte[]> open(String path, byte[] sealed) {
    return keys.obtain(SecretCipher.keyOf(sealed)).map(key -> SecretCipher.open(key, path, sealed));
  }

  /** The result of {@link #seal} under the current key; unchanged if its own can't be had. */
  public byte[] sealAgain(String path, byte[] sealed) {
    return open(path, sealed).map(value -> seal(path, value)).orElse(sealed);
  }

  /** The secrets of components, for a replacement of the key. */
  public List<Encrypted> encrypted() {
    return available(() -> store.apply(CORE).list("")).stream()
        .map(
            entry ->
                Encrypted.of(
                    "secret " + entry.key(), entry.value(), who -> encryptAgain(entry, who)))
        .toList();
  }

  StoredCredentials credentials() {
    return credentials;
  }

  /** The keys that the secrets need, as far as the watch has told. */
  Set<Digest> neededKeys() {
    return Set.copyOf(needed.values());
  }

  /** A conflict means a newer value, which must stay. */
  private void encryptAgain(KeyValueStore.Entry entry, Principal who) {
    byte[] sealed = sealAgain(entry.key(), entry.value());
    var _ = available(() -> store.apply(who.name()).put(entry.key(), sealed, entry.version()));
  }

  /** The replacement of the key; {@code others} lists what else it encrypts. */
  public SecretsKeyReplacement replacement(Supplier<List<Encrypted>> others) {
    return new SecretsKeyReplacement(this, others, active, keys, random);
  }

  /** INVARIANT: after a replacement, no earlier key encrypts anything. */
  private byte[] currentKey() {
    return active
        .get()
        .map(
            digest ->
                keys.obtain(digest)
                    .orElseThrow(
                        () ->
                            new UncheckedIOException(
                                "no reachable member has the key for secrets: start one that had it, or run 'mycelium keys replace secrets'",
                                new IOException())))
        .orElseGet(this::firstKey);
  }

  /** The key of the other secrets if it can be had, so that a fleet keeps one key. */
  private byte[] firstKey() {
    return store.apply(CORE).list("").stream()
        .map(entry -> SecretCipher.keyOf(entry.value()))
        .distinct()
        .flatMap(digest -> keys.obtain(digest).stream())
        .findFirst()
        .orElseGet(() -> keys.own(random));
  }

  @Override
  public Outcome remove(ComponentId component, String name, Principal who) {
    String path = component + "/" + name;
    return available(
        () ->
            live(path).isPresent()
                ? write(path, version -> store.apply(who.name()).delete(path, version))
                : new Outcome.Refused(
                    Outcome.Reason.NOT_FOUND,
                    "%s has no secret '%s'; 'mycelium secret list' shows all"
                        .formatted(component, name)));
  }

  private static Outcome write(String path, Function<Long, KeyValueStore.WriteResult> write) {
    long expected = 0;
    for (int i = 0; i < MAX_WRITES; i++) {
      switch (write.apply(expected)) {
        case KeyValueStore.WriteResult.Conflict(long actual) -> expected = actual;
        case KeyValueStore.WriteResult.Written(long version) -> {
          return new Outcome.Done(
              shown(new KeyValueStore.Entry(path, new byte[0], version, false)));
        }
      }
    }
    return new Outcome.Refused(
        Outcome.Reason.CONFLICT, "others keep changing secret %s; try again".formatted(path));
  }

  <T> T available(Supplier<T> call) {
    try {
      checkJournal.run();
      return call.get();
    } catch (UncheckedIOException | JournalUnavailableException e) {
      throw new UnavailableException(String.valueOf(e.getMessage()), e);
    }
  }

  private static Resource shown(KeyValueStore.Entry entry) {
    return Resource.of(
        entry.key(), new SecretFacts(component(entry).value(), name(entry), entry.version()));
  }

  private static ComponentId component(KeyValueStore.Entry entry) {
    return new ComponentId(entry.key().substring(0, entry.key().indexOf('/')));
  }

  private static String name(KeyValueStore.Entry entry) {
    return entry.key().substring(entry.key().indexOf('/') + 1);
  }
}
