package io.mycelium.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.Payload;
import io.mycelium.audit.proof.H2Log;
import io.mycelium.fleet.api.Json;
import io.mycelium.machine.journal.JournalLoss;
import io.mycelium.machine.journal.JournalMove;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.persistence.plugin.JournalStores;
import io.mycelium.persistence.postgres.PostgresServer;
import io.mycelium.runtime.event.Openness;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JournalWatchTest {
  private final List<String> held = new ArrayList<>();
  private final List<String> halted = new ArrayList<>();
  private final Path temp;

  JournalWatchTest(@TempDir Path temp) {
    this.temp = temp;
  }

  private JournalWatch watch(JournalStore store, String node) {
    return new JournalWatch(store, temp.resolve(node), held::add, halted::add);
  }

  private static String append(JournalStore store, String id) {
    Envelope first =
        Audited.empty(id, "")
            .seal(
                new Payload("test.noted", 1, new byte[0]),
                new HybridTime(1, 0),
                1,
                Cause.of("test", "note"));
    List<NewEvent> events = List.of(NewEvent.sealed(first, "E"));
    try {
      store.events().append(events, Openness.OPENED).join();
      return "stored";
    } catch (CompletionException e) {
      return Objects.requireNonNull(e.getCause()).getClass().getSimpleName();
    }
  }

  @Test
  void member_cutOffDuringAMigration_haltsAtItsFirstContact_andIsThenHeld() {
    Path folder = temp.resolve("journal");
    Path connection = folder.resolve(JournalServer.CONNECTION_FILE);
    try (JournalStore member = JournalStores.open(connection)) {
      JournalWatch watch = watch(member, "member");
      try (H2Log _ = new H2Log(folder)) {
        assertThat(watch.check()).isTrue();
        watch.tick();
      }
      // Enough for one check to fall due while the store is away.
      IntStream.range(0, 5).forEach(_ -> watch.tick());
      assertThat(halted).isEmpty();

      try (H2Log left = new H2Log(folder)) {
        String move = Json.write(new JournalMove("1", "cassandra://db/new", "node-2", true, 0));
        assertThat(left.store().records().swap("journal", "move", "", move)).isTrue();
        watch.tick();

        assertThat(halted).singleElement().asString().contains("--to cassandra://db/new");
        assertThatThrownBy(watch::check).hasMessage(halted.getFirst());
        assertThat(held).isEqualTo(halted);
      }
    }
  }

  @Test
  @Tag("postgresql")
  void loss_thatOneRunningMemberFinds_stopsAll_untilItIsAccepted() {
    PostgresServer server = PostgresServer.shared();
    String address = server.newJournal();
    try (JournalStore witness = PostgresServer.open(address);
        JournalStore unaware = PostgresServer.open(address)) {
      JournalWatch ofWitness = watch(witness, "witness");
      JournalWatch ofUnaware = watch(unaware, "unaware");
      assertThat(append(witness, "lost")).isEqualTo("stored");
      server.admin(
          "DELETE FROM %s.events".formatted(PostgresServer.settings(address).address().schema()));
      assertThatThrownBy(ofWitness::check).hasMessageContaining("event 1, which this node");
      assertThat(ofUnaware.check()).as("a start announces nothing").isTrue();

      ofWitness.tick();

      assertThat(append(unaware, "refused")).isEqualTo("JournalUnavailableException");
      halted.clear();
      ofUnaware.tick();
      assertThat(halted).singleElement().asString().contains("event 1, which another member");
      assertThatThrownBy(ofUnaware::check).hasMessageContaining("journal accept-restore");

      JournalLoss.accept(unaware.records());
      assertThat(ofUnaware.check()).isTrue();
      assertThat(append(unaware, "next")).isEqualTo("stored");
      assertThatThrownBy(ofWitness::check).hasMessageContaining("event 1, which this node");
    }
  }
}
