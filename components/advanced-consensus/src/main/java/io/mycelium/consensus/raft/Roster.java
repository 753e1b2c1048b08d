package io.mycelium.consensus.raft;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.KeyValueStore.Entry;
import io.mycelium.api.NodeId;
import io.mycelium.api.json.Json;
import io.mycelium.support.Fields;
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
   * @param tokenFloor all fencing tokens of the group are greater; 0 if version 0.1.0 founded it
   */
  record Charter(String group, long epoch, List<Peer> founders, String seed, long tokenFloor) {
    /** More tokens than a group can grant. The tokens stay below 2^53, which JSON can hold. */
    private static final long TOKENS_PER_MILLISECOND = 1000;

    private static final long TOKENS_PER_GROUP = 1_000_000_000_000L;

    /** A restore forgets groups and their tokens, so only the clock can give the floor. */
    static Charter first(List<Peer> founders, long nowMs) {
      return new Charter(
          UUID.randomUUID().toString(), 0, founders, "", nowMs * TOKENS_PER_MILLISECOND);
    }

    /** The charter of a recovery. Its tokens are greater even if the clock has gone back. */
    Charter next(Peer from, long nowMs) {
      long known = lowestToken();
      long byClock = nowMs * TOKENS_PER_MILLISECOND;
      return new Charter(
          UUID.randomUUID().toString(),
          epoch + 1,
          List.of(new Peer(Peer.newId(from.node()), from.address())),
          from.id(),
          byClock > known ? byClock : known + TOKENS_PER_GROUP);
    }

    /** The floor, also of a recovery by version 0.1.0. */
    long lowestToken() {
      return Math.max(tokenFloor, epoch * TOKENS_PER_GROUP);
    }

    RaftGroupId ratisId() {
      return RaftGroupId.valueOf(UUID.fromString(group));
    }
  }

  /** A node's own statement that it wants to be a member, or no longer. */
  record Candidate(Peer peer, boolean leaving, Condition condition) {
    Candidate(Peer peer, boolean leaving) {
      this(peer, leaving, Condition.SOUND);
    }
  }

  /**
   * A candidate's report while it is no working member.
   *
   * @param problem why it is none
   * @param restored whether the reason is a restore of the fleet
   * @param setAside the most that a recovery could read from the files that it has set aside
   */
  record Condition(String problem, boolean restored, Position setAside) {
    static final Condition SOUND = new Condition("", false, Position.NONE);

    /**
     * Stands for the report that version 0.1.0 does not write. That version ignores token floors.
     */
    static final Condition FIRST_VERSION =
        new Condition(
            "it runs advanced-consensus 0.1.0, which would repeat fencing tokens; update it there",
            false,
            Position.NONE);
  }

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
    next.founders().forEach(this::requireTokenFloors);
    Optional<Entry> stored = store.get(CHARTER);
    stored.ifPresent(this::accept);
    if (stored.map(Roster::readCharter).equals(expected)) {
      Map<String, String> founders = new LinkedHashMap<>();
      next.founders().forEach(peer -> founders.put(peer.id(), peer.address()));
      put(
          CHARTER,
          Map.of(
              "group",
              next.group(),
              "epoch",
              next.epoch(),
              "founders",
              founders,
              "seed",
              next.seed(),
              "tokenFloor",
              next.tokenFloor()),
          stored);
    }
  }

  private void requireTokenFloors(Peer founder) {
    if (live(CANDIDATES + founder.node().value())
        .filter(entry -> readCandidate(entry).condition().equals(Condition.FIRST_VERSION))
        .isPresent()) {
      throw new IllegalStateException(
          "node %s can't found or recover the group, because %s"
              .formatted(founder.node(), Condition.FIRST_VERSION.problem()));
    }
  }

  /** Writes this node's record if the roster has another one, or none. */
  void announce(Candidate self) {
    String key = CANDIDATES + self.peer().node().value();
    if (!live(key).map(Roster::readCandidate).equals(Optional.of(self))) {
      Condition condition = self.condition();
      put(
          key,
          Map.of(
              "id",
              self.peer().id(),
              "address",
              self.peer().address(),
              "leaving",
              self.leaving(),
              "problem",
              condition.problem(),
              "restored",
              condition.restored(),
              "current",
              condition.setAside().current(),
              "term",
              condition.setAside().term(),
              "index",
              condition.setAside().index(),
              "group",
              condition.setAside().group(),
              "lastToken",
              condition.setAside().lastToken()),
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
        fields.text("seed"),
        fields.has("tokenFloor") ? fields.number("tokenFloor") : 0);
  }

  private static Candidate readCandidate(Entry entry) {
    Fields fields = Fields.of(entry.value());
    Condition condition =
        fields.has("problem")
            ? new Condition(
                fields.text("problem"),
                fields.flag("restored"),
                new Position(
                    fields.flag("current"),
                    fields.number("term"),
                    fields.number("index"),
                    fields.text("group"),
                    fields.number("lastToken")))
            : Condition.FIRST_VERSION;
    return new Candidate(
        new Peer(fields.text("id"), fields.text("address")), fields.flag("leaving"), condition);
  }
}
