package io.mycelium.actors.fleet;

import static io.mycelium.actors.fleet.RoleFleet.node;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.actors.keyvalue.KeyValueEntry;
import io.mycelium.actors.keyvalue.KeyValueReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.junit.jupiter.api.Test;

class TrustScoresTest {
  /** A store that answers when the test says so. */
  private static final class Store implements Entities {
    final List<String> asked = new ArrayList<>();
    final CompletableFuture<Object> answer = new CompletableFuture<>();

    @Override
    public <M> void tell(EntityTypeKey<M> key, String id, M message) {
      throw new AssertionError(message);
    }

    @Override
    @SuppressWarnings("unchecked")
    public <M, R> CompletionStage<R> ask(
        EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> message, Duration timeout) {
      asked.add(
          id + " " + ((KeyValueCommand.Get) message.apply(TestInbox.<R>create().getRef())).key());
      return (CompletionStage<R>) answer;
    }
  }

  @Test
  void scores_areReadInTheBackground_andOnlyIfTheComponentIsReleased() {
    Store store = new Store();
    assertThat(new TrustScores(store, () -> 0, _ -> false).current()).isEmpty();
    TrustScores scores = new TrustScores(store, () -> 0, _ -> true);
    assertThat(scores.current()).isEmpty();

    byte[] json = "{\"%s\":30}".formatted(node(5)).getBytes(UTF_8);
    store.answer.complete(
        new KeyValueReply.Found(List.of(new KeyValueEntry("", json, 1, 1, false))));
    assertThat(scores.current()).isEqualTo(Map.of(node(5), 30L));
    assertThat(store.asked).containsExactly("advanced-consensus trust/scores");
  }

  private static List<Integer> afterALoss(String scores, String placeOfFifth) {
    RoleFleet fleet = new RoleFleet("a1", "a2", "a3", "a4");
    fleet.start(5, placeOfFifth);
    fleet.trust = TrustScores.parse(scores.formatted(node(5)).getBytes(UTF_8));
    fleet.run(11).lose(1, false);
    return fleet.run(7).sclerotia();
  }

  @Test
  void promotion_prefersTheTrustedNode_butOnlyAmongEquallyPlacedOnes() {
    assertThat(afterALoss("{}", "a5")).containsExactly(2, 3, 5);
    assertThat(afterALoss("{\"%s\": 50}", "a5")).containsExactly(2, 3, 4);
    assertThat(afterALoss("{\"%s\": 0}", "b5")).containsExactly(2, 3, 5);
  }

  @Test
  void promotion_withMalformedScores_goesOnWithoutThem() {
    for (String scores : List.of("{\"%s\": \"low\"}", "{\"%s\": 0, \"node-4\": 1}", "%s")) {
      assertThat(afterALoss(scores, "a5")).containsExactly(2, 3, 5);
    }
  }
}
