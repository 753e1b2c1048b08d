package io.mycelium.consensus.raft;

import static io.mycelium.consensus.api.Coordination.MAX_VALUE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.NodeId;
import io.mycelium.consensus.raft.Outcome.Status;
import io.mycelium.consensus.raft.Roster.Charter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CoordinationStateTest {
  private static final Duration TTL = Duration.ofSeconds(10);

  private CoordinationState state = new CoordinationState();
  private long requests;
  private long term = 1;
  private long leaderMs;

  @Test
  void compareAndSet_changesOnlyTheExpectedValue() {
    assertThat(apply(Command.replace(next(), "k", "", "a")).yes()).isFalse();
    assertThat(apply(Command.create(next(), "k", "a")).yes()).isTrue();
    assertThat(apply(Command.create(next(), "k", "b")).yes()).isFalse();
    assertThat(apply(Command.replace(next(), "k", "b", "c")).yes()).isFalse();
    assertThat(apply(Command.replace(next(), "k", "a", "d")).yes()).isTrue();
    assertThat(apply(Command.get("k")).text()).isEqualTo("d");
    assertThat(apply(Command.delete(next(), "k")).yes()).isTrue();
    assertThat(apply(Command.get("k")).yes()).isFalse();
  }

  @Test
  void write_repeatedAfterASnapshot_takesEffectOnce() throws IOException {
    Command first = Command.put(next(), "k", "first");
    Command failed = Command.replace(next(), "k", "sécond", "never");
    apply(first);
    apply(failed);
    apply(Command.put(next(), "k", "sécond"));

    state = CoordinationState.read(input(snapshot()));

    assertThat(apply(first).yes()).isTrue();
    assertThat(apply(failed).yes()).isFalse();
    assertThat(apply(Command.get("k")).text()).isEqualTo("sécond");
  }

  @Test
  void lock_keepsItsTokenWhenRenewed_andGivesTheNextHolderAGreaterOne() {
    assertThat(lock("a")).isEqualTo(held("a", 1));
    leaderMs += 9_000;
    assertThat(lock("a")).isEqualTo(held("a", 1));
    leaderMs += 10_000;
    assertThat(lock("b")).isEqualTo(held("a", 1));
    leaderMs += 1;
    assertThat(lock("b")).isEqualTo(held("b", 2));
    assertThat(apply(Command.unlock(next(), "l", 1)).yes()).isFalse();
    assertThat(apply(Command.unlock(next(), "l", 2)).yes()).isTrue();
    assertThat(lock("a")).isEqualTo(held("a", 3));
  }

  @Test
  void lock_underALeaderWithAnotherClock_doesNotExpireEarly() {
    lock("a");
    term++;
    leaderMs += Duration.ofDays(1).toMillis();
    assertThat(lock("b")).isEqualTo(held("a", 1));
    leaderMs += 10_001;
    apply(Command.tick());
    assertThat(state.hasLocks()).isFalse();
  }

  @Test
  void lock_repeatedAfterItHasExpired_namesTheNewHolder() {
    Command first = Command.lock(next(), "l", "a", TTL);
    apply(first);
    leaderMs += 10_001;
    lock("b");
    assertThat(apply(first)).isEqualTo(held("b", 2));
  }

  @Test
  void token_afterARecovery_exceedsThoseThatWereLost() {
    state.beginGroup(1_000);
    assertThat(lock("a").token()).isEqualTo(1_001);
  }

  @Test
  void lock_thatIsHeldAtARecovery_keepsItsOwnerUnderANewToken() {
    var _ = lock("a");
    state.beginGroup(1_000);
    assertThat(lock("b")).isEqualTo(held("a", 1_001));
  }

  @Test
  void tokenFloor_growsAcrossRestores_andAcrossARecoveryWithAClockThatWentBack() {
    Peer seed = new Peer("a".repeat(NodeId.LENGTH) + "-1", "host:1");
    long now = 1_800_000_000_000L;
    Charter backedUp = Charter.first(List.of(seed), now);
    Charter restored = backedUp.next(seed, now + 1_000);

    assertThat(
            List.of(
                backedUp,
                restored,
                backedUp.next(seed, now + 2_000),
                Charter.first(List.of(seed), now + 3_000),
                restored.next(seed, 0)))
        .map(Charter::lowestToken)
        .isSorted()
        .doesNotHaveDuplicates()
        .allMatch(token -> token < 1L << 53);
  }

  @Test
  void store_whenFull_refusesUntilAKeyIsRemoved() {
    String value = "x".repeat(MAX_VALUE_BYTES);
    int keys = 0;
    while (keys < 2000 && apply(Command.put(next(), "k" + keys, value)).yes()) {
      keys++;
    }
    assertThat(apply(Command.put(next(), "more", value)).text()).contains("limit is 16777216");
    assertThat(apply(Command.get("more")).yes()).isFalse();
    assertThat(apply(Command.put(next(), "k0", value)).yes()).isTrue();
    apply(Command.delete(next(), "k0"));
    assertThat(apply(Command.put(next(), "more", value)).yes()).isTrue();
  }

  @Test
  void command_beyondALimit_isRefusedWithTheLimit() {
    assertThatThrownBy(() -> Command.put(next(), "k", "é".repeat(MAX_VALUE_BYTES / 2 + 1)))
        .hasMessageContaining("'value' has 32770 bytes, but the limit is 32768");
    assertThatThrownBy(() -> Command.get("k".repeat(257))).hasMessageContaining("limit is 256");
    assertThatThrownBy(() -> Command.get("")).hasMessageContaining("'key' is empty");
    assertThatThrownBy(() -> Command.get("\ud800")).hasMessageContaining("surrogate");
    assertThatThrownBy(() -> Command.lock(next(), "l", "a", Duration.ZERO))
        .hasMessageContaining("from 1 to 86400 s");
  }

  @Test
  void storedForms_stayReadable() throws IOException {
    String request = "0".repeat(31) + "1";
    String ttl = "0000000000002710";
    String one = "0000000000000001";
    String zero = "0".repeat(16);
    String command = "01" + "00044c4f434b" + request + "00016c" + "0000" + "000161" + ttl;
    String snapshot =
        ("01" + one + zero + one + zero)
            + ("00000001" + "00016b" + "000176")
            + ("00000001" + "00016c" + "000161" + one + ttl)
            + ("00000001" + request + "0003594553" + "0000" + zero);

    Command read = Command.read(input(command));
    apply(read);
    apply(Command.put(read.request(), "k", "v"));

    assertThat(read).isEqualTo(Command.lock(next(), "l", "a", TTL));
    assertThat(snapshot()).isEqualTo(snapshot);
    state = CoordinationState.read(input(snapshot));
    assertThat(lock("b")).isEqualTo(held("a", 1));
  }

  private String snapshot() throws IOException {
    var bytes = new ByteArrayOutputStream();
    state.write(new DataOutputStream(bytes));
    return HexFormat.of().formatHex(bytes.toByteArray());
  }

  private static DataInputStream input(String hex) {
    return new DataInputStream(new ByteArrayInputStream(HexFormat.of().parseHex(hex)));
  }

  private Outcome lock(String owner) {
    return apply(Command.lock(next(), "l", owner, TTL));
  }

  private static Outcome held(String owner, long token) {
    return new Outcome(Status.YES, owner, token);
  }

  private Outcome apply(Command command) {
    return state.apply(command, term, leaderMs);
  }

  private UUID next() {
    return new UUID(0, ++requests);
  }
}
