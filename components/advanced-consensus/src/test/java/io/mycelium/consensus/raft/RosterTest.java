package io.mycelium.consensus.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import io.mycelium.consensus.raft.Roster.Candidate;
import io.mycelium.consensus.raft.Roster.Charter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class RosterTest {
  private static final NodeId NODE = new NodeId("a".repeat(NodeId.LENGTH));

  @Test
  void candidate_ofTheFirstVersion_foundsAndRecoversNoGroup_untilItIsUpdated() {
    Peer peer = new Peer(Peer.newId(NODE), "host:1");
    Store store = new Store();
    String old =
        "{\"id\": \"%s\", \"address\": \"host:1\", \"leaving\": false}".formatted(peer.id());
    var _ = store.put("raft/candidates/" + NODE.value(), old.getBytes(UTF_8), 0);
    Roster roster = new Roster(store);
    Charter first = Charter.first(List.of(peer), 1);

    for (Charter charter : List.of(first, first.next(peer, 2))) {
      assertThatThrownBy(() -> roster.replace(Optional.empty(), charter))
          .hasMessageContainingAll(NODE.toString(), "advanced-consensus 0.1.0", "update it");
    }
    assertThat(roster.charter()).isEmpty();

    roster.announce(new Candidate(peer, false));
    roster.replace(Optional.empty(), first);

    assertThat(roster.charter()).contains(first);
  }

  /** A store with one writer. A watch hears only the entries that exist at its start. */
  private static final class Store implements KeyValueStore {
    private final Map<String, Entry> entries = new HashMap<>();

    @Override
    public Optional<Entry> get(String key) {
      return Optional.ofNullable(entries.get(key));
    }

    @Override
    public List<Entry> list(String prefix) {
      return entries.values().stream().filter(entry -> entry.key().startsWith(prefix)).toList();
    }

    @Override
    public WriteResult put(String key, byte[] value, long expectedVersion) {
      entries.put(key, new Entry(key, value, expectedVersion + 1, false));
      return new WriteResult.Written(expectedVersion + 1);
    }

    @Override
    public WriteResult delete(String key, long expectedVersion) {
      entries.remove(key);
      return new WriteResult.Written(expectedVersion + 1);
    }

    @Override
    public Registration watch(String prefix, Consumer<Entry> listener) {
      list(prefix).forEach(listener);
      return () -> {};
    }
  }
}
