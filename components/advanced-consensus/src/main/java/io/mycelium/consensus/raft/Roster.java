package io.mycelium.consensus.raft;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.KeyValueStore.Entry;
import io.mycelium.api.NodeId;
import io.mycelium.api.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.ratis.protocol.RaftGroupId;

/**
 * The charter and the candidates, in the fleet's key-value store. Reads use a watched copy, so that
 * a running group does not depend on that store.
 */
final class Roster {
  /**
   * The identity of the group. Only {@code raft.recover} replaces it.
   *
   * @param epoch the number of recoveries
   * @param seed the member whose state the founder of a recovered group takes over; else empty
   */
  record Charter(String group, long epoch, List<Peer> founders, String seed) {
    RaftGroupId ratisId() {
      return RaftGroupId.valueOf(UUID.fromString(group));
    }
  }

  /** A node's own statement that it wants to be a member, or no longer. */
  record Candidate(Peer peer, boolean leaving) {}

  private static final String CHARTER = "raft/charter";
  private static final String FORMED = "raft/formed";
  private static final String CANDIDATES = "raft/candidates/";

  private final KeyValueStore store;
  private final Map<String, Entry> entries = new ConcurrentSkipListMap<>();
  private volatile Optional<Charter> charter = Optional.empty();

  Roster(KeyValueStore store) {
    this.store = store;
    var _ = store.watch("raft/", this::accept);
  }

  private synchronized void accept(Entry entry) {
    entries.merge(entry.key(), entry, (old, now) -> now.version() > old.version() ? now : old);
    charter = live(CHARTER).map(Roster::readCharter);
  }

  private Optional<Entry> live(String key) {
    return Optional.ofNullable(entries.get(key)).filter(entry -> !entry.deleted());
  }

  Optional<Charter> charter() {
    return charter;
  }

  /** Whether a group has ever had a leader. Until then, a missing quorum is no failure. */
  boolean hasFormed() {
    return charter.isPresent() && live(FORMED).isPresent();
  }

  void markFormed() {
    if (!hasFormed()) {
      put(FORMED, Map.of(), Optional.empty());
    }
  }

  List<Candidate> candidates() {
    return entries.values().stream()
        .filter(entry -> entry.key().startsWith(CANDIDATES) && !entry.deleted())
        .map(Roster::readCandidate)
        .toList();
  }

  /** The same peer with the address that it announced last. */
  Peer located(Peer peer) {
    return live(CANDIDATES + peer.node().value())
        .map(entry -> readCandidate(entry).peer())
        .filter(announced -> announced.id().equals(peer.id()))
        .orElse(peer);
  }

  /** Writes the charter unless another node has replaced the expected one first. */
  void replace(Optional<Charter> expected, Charter next) {
    Optional<Entry> stored = store.get(CHARTER);
    stored.ifPresent(this::accept);
    if (stored.map(Roster::readCharter).equals(expected)) {
      Map<String, String> founders = new LinkedHashMap<>();
      next.founders().forEach(peer -> founders.put(peer.id(), peer.address()));
      put(
          CHARTER,
          Map.of(
              "group", next.group(),
              "epoch", next.epoch(),
              "founders", founders,
              "seed", next.seed()),
          stored);
    }
  }

  /** Writes this node's record if the roster has another one, or none. */
  void announce(Candidate self) {
    String key = CANDIDATES + self.peer().node().value();
    if (!live(key).map(Roster::readCandidate).equals(Optional.of(self))) {
      put(
          key,
          Map.of(
              "id", self.peer().id(), "address", self.peer().address(), "leaving", self.leaving()),
          store.get(key));
    }
  }

  /** Removes a node's record, unless the node has just changed it. */
  void forget(NodeId node) {
    live(CANDIDATES + node.value()).ifPresent(entry -> store.delete(entry.key(), entry.version()));
  }

  private void put(String key, Map<String, Object> fields, Optional<Entry> stored) {
    byte[] value = Json.bytes(fields);
    if (store.put(key, value, stored.map(Entry::version).orElse(0L))
        instanceof KeyValueStore.WriteResult.Written(long version)) {
      accept(new Entry(key, value, version, false));
    }
  }

  private static Charter readCharter(Entry entry) {
    Fields fields = Fields.of(entry.value());
    Fields founders = fields.object("founders");
    return new Charter(
        fields.text("group"),
        fields.number("epoch"),
        founders.values().keySet().stream().map(id -> new Peer(id, founders.text(id))).toList(),
        fields.text("seed"));
  }

  private static Candidate readCandidate(Entry entry) {
    Fields fields = Fields.of(entry.value());
    return new Candidate(
        new Peer(fields.text("id"), fields.text("address")), fields.isTrue("leaving"));
  }
}
