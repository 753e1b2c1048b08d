package io.mycelium.security.certificate;

import io.mycelium.api.Audit;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.json.Json;
import io.mycelium.security.request.RefusedException;
import io.mycelium.support.Fields;
import io.mycelium.support.StoredValue;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The state of the authority, shared by all nodes. Certificates are audit records, because the
 * key-value store never frees a key. Revocation is by public key, so it also covers renewals and a
 * certificate that another node issues at the same moment.
 */
final class CertificateStore {

  private static final String AUTHORITY = "certificate/authority";
  private static final String GRANTS = "certificate/grants";
  private static final String REVOKED = "certificate/revoked/";
  private static final String EXPIRED_UP_TO = "certificate/expired-up-to";
  private static final int MAX_WRITES = 16;

  /** Older records describe expired certificates, even if a clock was a day off. */
  private static final Duration RELEVANT = CertificateManager.MAX_LIFETIME.plusDays(1);

  private final KeyValueStore store;
  private final Audit audit;
  private final List<Issued> issued = new ArrayList<>();
  private long readUpTo = -1;

  CertificateStore(KeyValueStore store, Audit audit) {
    this.store = store;
    this.audit = audit;
  }

  Optional<Authority> authority() {
    return store.get(AUTHORITY).map(entry -> Authority.decode(entry.value()));
  }

  /** Stores an authority; returns false if there is one that may not be replaced. */
  boolean create(Authority authority, boolean replace) {
    long version = replace ? store.get(AUTHORITY).map(KeyValueStore.Entry::version).orElse(0L) : 0;
    return store.put(AUTHORITY, authority.encode(), version)
        instanceof KeyValueStore.WriteResult.Written;
  }

  /** The patterns of each token that has any. */
  Map<String, List<String>> grants() {
    Fields all = Fields.of(object(store.get(GRANTS)));
    Map<String, List<String>> grants = new TreeMap<>();
    for (Object token : all.values().keySet()) {
      String name = String.valueOf(token);
      grants.put(name, all.list(name).stream().map(String::valueOf).toList());
    }
    return grants;
  }

  void grant(String token, List<String> patterns) {
    update(
        GRANTS,
        all -> {
          all.put(token, patterns);
          all.remove(token, List.of());
        });
  }

  boolean isRevoked(String key) {
    return object(store.get(shard(key))).containsKey(key);
  }

  void revoke(String key, Instant now) {
    update(shard(key), keys -> keys.putIfAbsent(key, now.toString()));
  }

  /** When each key was revoked. */
  Map<String, Instant> revoked() {
    Map<String, Instant> all = new TreeMap<>();
    for (KeyValueStore.Entry shard : store.list(REVOKED)) {
      Json.object(shard.value())
          .forEach((key, time) -> all.put(key, Instant.parse(String.valueOf(time))));
    }
    return all;
  }

  private static String shard(String key) {
    return REVOKED + key.substring(0, 2);
  }

  void record(String type, Map<String, Object> fields) {
    var _ = audit.append(type, 1, Json.bytes(fields));
  }

  /** The authority's certificates that a client may still take as valid, oldest first. */
  synchronized List<Issued> unexpired(Authority authority, Instant now) {
    if (readUpTo < 0) {
      readUpTo = object(store.get(EXPIRED_UP_TO)).get("cursor") instanceof Long saved ? saved : 0;
    }
    long expiredUpTo = 0;
    boolean onlyOld = issued.isEmpty();
    for (var page = audit.read(readUpTo); !page.isEmpty(); page = audit.read(readUpTo)) {
      for (Audit.Entry entry : page) {
        onlyOld &= entry.time().isBefore(now.minus(RELEVANT));
        if (onlyOld) {
          expiredUpTo = entry.cursor();
        } else if (entry.type().equals(Issued.TYPE)) {
          issued.add(Issued.of(Fields.of(entry.event())));
        }
        readUpTo = entry.cursor();
      }
    }
    long skipped = expiredUpTo;
    if (skipped > 0) {
      update(EXPIRED_UP_TO, saved -> saved.put("cursor", skipped));
    }
    issued.removeIf(each -> each.expires().isBefore(now.minus(Issuer.CLOCK_MARGIN)));
    String id = authority.id();
    return issued.stream().filter(each -> each.authority().equals(id)).toList();
  }

  private void update(String key, Consumer<Map<String, @Nullable Object>> change) {
    UnaryOperator<byte[]> changed =
        stored -> {
          Map<String, @Nullable Object> value = new LinkedHashMap<>(Json.object(stored));
          change.accept(value);
          return Json.bytes(value);
        };
    if (new StoredValue(store, key).update(MAX_WRITES, changed).isEmpty()) {
      throw RefusedException.conflict("others keep changing %s; try again".formatted(key));
    }
  }

  private static Map<String, @Nullable Object> object(Optional<KeyValueStore.Entry> entry) {
    return Json.object(entry.map(KeyValueStore.Entry::value).orElse(new byte[0]));
  }
}
