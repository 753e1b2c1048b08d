package io.mycelium.simulation;

import io.mycelium.testbed.LoggedEvent;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The invariants of the entities that only store: each write that was acknowledged is in the log at
 * the place that the client was told, and none is applied twice.
 */
final class StoreChecks {
  private final World world;

  /** The place of each write in its entity: a version, an index or a sequence number. */
  private final Map<Write, Long> places = new HashMap<>();

  private final Map<String, Map<String, String>> contents = new TreeMap<>();

  /** A copy may offer these tokens again, and a clock that is behind takes them. */
  private final Set<String> expired = new HashSet<>();

  private record Write(String type, String name) {}

  StoreChecks(World world) {
    this.world = world;
  }

  /** Bytes in the form that a logged event gives them. */
  static String text(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  /** The keys, valid tokens or statements of an entity, as its events give them. */
  Map<String, String> contents(String entity) {
    return Map.copyOf(contents.getOrDefault(entity, Map.of()));
  }

  void stored(LoggedEvent event) {
    String hash = event.text("sha256");
    switch (event.type()) {
      case "key-value.put" -> {
        if (!SecretRotation.isOfSecrets(event)) {
          once(event, event.text("value"), event.number("version"));
          of(event).put(event.text("key"), event.text("value"));
        }
      }
      case "key-value.deleted" -> of(event).remove(event.text("key"));
      case "token.created" -> {
        world.safety.require(
            expired.contains(hash) || !places.containsKey(new Write("token.revoked", hash)),
            TokenCopies.INVARIANT,
            () -> event.text("name") + " is valid again");
        once(event, hash, 0);
        of(event).put(hash, event.text("name"));
      }
      case "token.revoked" -> {
        once(event, hash, 0);
        of(event).remove(hash);
      }
      case "token.expired" -> {
        world.tokens.dropped(event.text("name"));
        expired.add(hash);
        of(event).remove(hash);
      }
      case "release-log.appended" -> {
        once(event, event.text("statement"), event.number());
        of(event).put(event.text("index"), event.text("statement"));
      }
      case "release.evidence-seen" -> once(event, event.text("signed"), 0);
      case "release.rollout-started" -> places.put(new Write(event.type(), event.text("to")), 0L);
      case "job.item-page" -> once(event, event.entity(), 0);
      // An append has no id, so a repeated one is another event.
      case "component-audit.recorded" ->
          places.put(new Write(event.type(), event.text("type") + " " + event.number()), 0L);
      default -> {}
    }
  }

  /** The same items can be stored again once their page is removed. */
  void pageRemoved(String entity) {
    places.remove(new Write("job.item-page", entity));
  }

  /** A client was told that the write is stored at this place; 0 for one without a place. */
  void acknowledged(String type, String name, long place) {
    require(
        places.getOrDefault(new Write(type, name), -1L) == place,
        "%s of %.40s is acknowledged, but not in the log".formatted(type, name));
  }

  private void once(LoggedEvent event, String name, long place) {
    require(
        places.putIfAbsent(new Write(event.type(), name), place) == null || expired.contains(name),
        "%s of %.40s is stored twice".formatted(event.type(), name));
  }

  private Map<String, String> of(LoggedEvent event) {
    return contents.computeIfAbsent(event.entity(), _ -> new HashMap<>());
  }

  private void require(boolean holds, String detail) {
    if (!holds) {
      world.safety.broken(new Violation("STORED_ONCE", detail));
    }
  }
}
