package io.mycelium.machine.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.routes.MachinesApi.JoinTokenOrder;
import io.mycelium.machine.journal.RecordCopies;
import io.mycelium.persistence.MemoryRecords;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class JoinTokensTest {
  @Test
  void giveBack_repeatedLateByTheStore_freesNoLaterUse() {
    MemoryRecords store = new MemoryRecords();
    JoinTokens tokens = new JoinTokens(store, () -> Instant.EPOCH);
    String id = JoinTokens.idOf("secret");
    String ofAnEarlierRelease =
        """
        {"sha256": "%s", "expires": "2000-01-01T00:00:00Z", "uses": 1, "zone": "", "authority": false,
         "creator": "admin", "usedBy": [], "promotable": false, "enlists": false}"""
            .formatted(ApiToken.hash("secret"));
    store.swap(RecordCopies.JOIN_TOKENS, id, "", ofAnEarlierRelease);
    tokens.use("secret", "node");
    String used = store.get(RecordCopies.JOIN_TOKENS, id);
    tokens.giveBack("secret", "node");
    String free = store.get(RecordCopies.JOIN_TOKENS, id);
    tokens.use("secret", "node");

    store.swap(RecordCopies.JOIN_TOKENS, id, used, free);

    assertThat(tokens.all().getFirst().usedBy()).containsExactly("node");
  }

  @Test
  void create_atTheLimit_replacesTheOldestUsedUpToken() {
    AtomicLong seconds = new AtomicLong();
    JoinTokens tokens =
        new JoinTokens(new MemoryRecords(), () -> Instant.ofEpochSecond(seconds.get()));
    JoinTokenOrder order = new JoinTokenOrder(3_600, 1, "", false, null, null, null);
    for (int i = 0; i < JoinTokens.MAX_TOKENS; i++) {
      seconds.incrementAndGet();
      tokens.create("secret" + i, order, "admin");
    }
    assertThatThrownBy(() -> tokens.create("new", order, "admin")).hasMessageContaining("256");
    tokens.use("secret9", "a");
    tokens.use("secret5", "b");

    tokens.create("new", order, "admin");

    assertThat(tokens.named("secret5")).isEmpty();
    assertThat(tokens.all()).hasSize(JoinTokens.MAX_TOKENS);
  }
}
