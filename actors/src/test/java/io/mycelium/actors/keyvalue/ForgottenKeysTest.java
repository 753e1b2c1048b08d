package io.mycelium.actors.keyvalue;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Payload;
import io.mycelium.api.KeyValueStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

final class ForgottenKeysTest {
  private static final byte[] VALUE = {1};

  /** Full, and the keys end in their numbers. */
  private KeyValueState state =
      new KeyValueState(
          KeyValueStore.MAX_KEYS,
          IntStream.range(0, KeyValueStore.MAX_KEYS)
              .mapToObj(i -> new KeyValueEntry("k%04d".formatted(i), VALUE, 1, i + 1L, false))
              .toList(),
          List.of(),
          List.of(),
          null);

  private KeyValueReply apply(KeyValueDecisions.Outcome outcome) {
    outcome.events().forEach(event -> state = state.after(event));
    return outcome.reply();
  }

  private KeyValueReply put(String key, long expected) {
    return apply(KeyValueDecisions.put(state, key, VALUE, expected));
  }

  private void delete(String key) {
    apply(KeyValueDecisions.delete(state, key, state.entry(key).orElseThrow().version()));
  }

  @Test
  void newKey_inAFullStore_forgetsOnlyTheOldestDeletion() {
    assertThat(put("new", 0))
        .hasToString("Refused[reason=there are 4096 keys, allowed are 4096: delete some first]");
    delete("k0007");
    delete("k0003");

    assertThat(put("new", 5)).isEqualTo(new KeyValueReply.Conflict(0));
    assertThat(put("k0001", 1)).isEqualTo(new KeyValueReply.Written(2));
    assertThat(state.entry("k0007")).isPresent();
    assertThat(put("new", 0)).isEqualTo(new KeyValueReply.Written(3));

    assertThat(state.entry("k0007")).isEmpty();
    assertThat(state.entry("k0003")).isPresent();
    assertThat(((KeyValueReply.Entries) KeyValueDecisions.page(state, "none", "")).usage())
        .isEqualTo(new KeyValueReply.Usage(4095, 4095));
  }

  @Test
  void forgottenKey_thatReturns_reusesNoVersion_andRefusesALateWriter() {
    put("k0000", 1);
    put("k0000", 2);
    delete("k0000");
    delete("k0001");
    put("new", 0);
    KeyValueState forgotten = state;

    assertThat(put("k0000", 0)).isEqualTo(new KeyValueReply.Written(5));
    state = forgotten;
    assertThat(put("k0000", 3)).isEqualTo(new KeyValueReply.Conflict(5));
    assertThat(put("k0000", 3)).isEqualTo(new KeyValueReply.Conflict(5));
  }

  @Test
  void writer_thatRemembersAForgottenDeletion_readsALaterOne_andCanWrite() {
    delete("k0000");
    delete("k0001");
    put("new", 0);

    assertThat(put("k0000", 2)).isEqualTo(new KeyValueReply.Conflict(3));
    assertThat(state.entry("k0000")).get().matches(is -> is.deleted() && is.version() == 3);
    assertThat(state.entries()).hasSize(KeyValueStore.MAX_KEYS);
    assertThat(put("k0000", 3)).isEqualTo(new KeyValueReply.Written(4));
  }

  @Test
  void snapshot_hasWhatWasForgotten() {
    delete("k0000");

    put("new", 0);
    Payload snapshot = KeyValueState.CODEC.encode(state);
    assertThat(snapshot.version()).isEqualTo(3);
    assertThat(KeyValueState.CODEC.decode(snapshot)).isEqualTo(state);
  }

  @Test
  void watcher_thatWasAwayUntilADeletionWasForgotten_seesItOnce() {
    List<KeyValueEntry> heard = new ArrayList<>();
    List<KeyValueCommand> sent = new ArrayList<>();
    BehaviorTestKit<KeyValueWatch.Command> watch =
        BehaviorTestKit.create(KeyValueWatch.create(sent::add, "k000", heard::add));
    watch.getAllEffects().stream()
        .filter(Effect.TimerScheduled.class::isInstance)
        .forEach(timer -> ((Effect.TimerScheduled<?>) timer).send().apply());
    watch.runOne();
    ActorRef<KeyValuePush> watcher = ((KeyValueCommand.Watch) sent.getFirst()).watcher();
    Consumer<KeyValuePush> push =
        changes -> {
          watcher.tell(changes);
          watch.runOne();
        };
    KeyValueDecisions.changes(state, "k000", 0).forEach(push);
    long known = state.revision();
    heard.clear();

    delete("k0002");
    delete("k0004");
    put("new", 0);
    List<KeyValuePush.Changes> late = KeyValueDecisions.changes(state, "k000", known);
    late.forEach(push);
    put("k0002", 0);
    KeyValueDecisions.changes(state, "k000", known).forEach(push);
    late.forEach(push);

    assertThat(heard)
        .extracting(entry -> entry.key() + " " + entry.version() + " " + entry.deleted())
        .containsExactly("k0002 2 true", "k0004 2 true", "k0002 3 false");
  }
}
