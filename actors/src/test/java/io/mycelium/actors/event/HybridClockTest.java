package io.mycelium.actors.event;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class HybridClockTest {
  private static final ActorTestKit SENDER = AuditedKit.system();
  private static final ActorTestKit RECEIVER = AuditedKit.system();
  private static final long NOW_MS = 1_000_000;
  private static final long LIMIT_MS = HybridClock.MAX_AHEAD.toMillis();

  private final AtomicLong wallMs = new AtomicLong(NOW_MS);
  private final HybridClock clock = HybridClock.over(() -> Instant.ofEpochMilli(wallMs.get()));

  @AfterAll
  static void stop() {
    SENDER.shutdownTestKit();
    RECEIVER.shutdownTestKit();
  }

  @Test
  void event_afterAMessageFromAClockThatIsAhead_isLaterThanItsCause() throws IOException {
    HybridClock sender = HybridClock.of(SENDER.system());
    HybridTime cause = sender.next(new HybridTime(sender.millis() + LIMIT_MS - 1_000, 7));
    Tally.Total message = new Tally.Total(1);
    byte[] wire = SerializationExtension.get(SENDER.system()).serialize(message).get();

    Object received =
        SerializationExtension.get(RECEIVER.system())
            .deserialize(wire, 47_002, "tally-total")
            .get();
    Envelope effect =
        AuditedKit.<Tally.Command, Tally.State>run(
                RECEIVER, Tally.create("effect", HybridClock.of(RECEIVER.system())))
            .<Tally.Total>runCommand(to -> new Tally.Command.Add(1, Cause.of("ada", "add"), to))
            .event();

    assertThat(received).isEqualTo(message);
    assertThat(effect.time()).isGreaterThan(cause);
    // As release 0.1.0 reads a message.
    assertThat(
            JacksonObjectMapperProvider.get(RECEIVER.system())
                .getOrCreate("jackson-cbor", Optional.of(new CBORFactory()))
                .readValue(wire, Tally.Total.class))
        .isEqualTo(message);
  }

  @Test
  void next_ofAnotherEntity_followsTheLastReading() {
    clock.merge(new HybridTime(NOW_MS + LIMIT_MS, 3));
    clock.merge(new HybridTime(NOW_MS + 1, 9));

    assertThat(clock.next(HybridTime.ZERO)).isEqualTo(new HybridTime(NOW_MS + LIMIT_MS, 4));
    assertThat(clock.next(HybridTime.ZERO)).isEqualTo(new HybridTime(NOW_MS + LIMIT_MS, 5));
    assertThat(clock.millis()).isEqualTo(NOW_MS);
  }

  @Test
  void readings_farInTheFuture_moveNoOtherEntity() {
    HybridTime future = new HybridTime(NOW_MS + LIMIT_MS + 1, 0);
    clock.merge(new HybridTime(NOW_MS, 1));
    clock.merge(future);
    clock.merge(new HybridTime(NOW_MS, Long.MAX_VALUE));

    assertThat(clock.next(future)).isGreaterThan(future);
    assertThat(clock.next(HybridTime.ZERO)).isEqualTo(new HybridTime(NOW_MS, 2));
  }

  @Test
  void wallClock_setBackFromFarAhead_countsAgain() {
    wallMs.set(NOW_MS + 10 * LIMIT_MS);
    var _ = clock.next(HybridTime.ZERO);
    wallMs.set(NOW_MS);

    assertThat(clock.next(HybridTime.ZERO)).isEqualTo(new HybridTime(NOW_MS, 0));
  }
}
