package io.mycelium.persistence.h2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.mycelium.persistence.Done;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.SecondWriterException;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.runtime.event.Openness;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is particular to H2; {@link H2StoreTest} runs the contract. */
class H2JournalTest {
  @TempDir private Path directory;
  private JournalServer server;
  private JournalReader reader;

  @BeforeEach
  void start() {
    server = JournalServer.start(directory.resolve("journal"), 0);
    reader = H2Reader.open(server.connectionFile());
  }

  @AfterEach
  void stop() {
    reader.close();
    server.close();
  }

  private Config journal() {
    return Ledgers.h2(server.connectionFile());
  }

  @Test
  void globalOrder_readInPages_holdsEveryEventOnceInOrder() {
    JournalContract.enterAtOnce(journal(), "Ledger|at-once");
    long after = 0;
    int events = 0;
    List<StoredRow> page;
    do {
      page = reader.eventsAfter(after, 30);
      assertThat(page).extracting(StoredRow::ordering).isSorted();
      after = page.isEmpty() ? after : page.getLast().ordering();
      events += page.size();
    } while (!page.isEmpty());
    assertThat(events).isEqualTo(JournalContract.ENTITIES * JournalContract.ENTRIES);
    assertThat(reader.persistenceIds("Ledger|", "", 100)).hasSize(JournalContract.ENTITIES);
    assertThat(reader.persistenceIds("Other|", "", 100)).isEmpty();
  }

  @Test
  void forces_areSharedByThoseWhoWait() {
    JournalContract.enterAtOnce(journal(), "Ledger|at-once");
    assertThat(server.forces().performed())
        .isLessThan(JournalContract.ENTITIES * JournalContract.ENTRIES);
  }

  @Test
  void write_whenNoServerAnswers_failsInTimeByName() {
    JournalSettings settings = settings();
    server.close();
    try (H2Store store = new H2Store(settings)) {
      assertThatThrownBy(() -> store.highest("x"))
          .hasRootCauseInstanceOf(ConnectException.class)
          .hasMessageContaining("could not recover x");
    }
    server = JournalServer.start(directory.resolve("journal"), 0);
  }

  @Test
  void time_whileNoServerAnswers_standsStill() {
    reader.check();
    server.close();
    assertThatThrownBy(reader::check).isInstanceOf(JournalUnavailableException.class);
    long stopped = reader.nanos();
    assertThatThrownBy(reader::check).isInstanceOf(JournalUnavailableException.class);
    assertThat(reader.nanos()).isEqualTo(stopped);

    server = JournalServer.start(directory.resolve("journal"), 0);
    reader.check();
    Awaitility.await().until(() -> reader.nanos() > stopped);
  }

  @Test
  void entity_thatWasExpected_recoversByWhatWasReadThen() {
    Config oneReader = ConfigFactory.parseString("mycelium.journal.readers = 1");
    try (Ledgers ledgers = new Ledgers(oneReader.withFallback(journal()))) {
      ledgers.sum(ledgers.open("Ledger|first"));
      ledgers.expect("Ledger|expected");
      // The one reader does one after the other, so what was expected is read when this is.
      ledgers.sum(ledgers.open("Ledger|second"));
      server.close();

      assertThat(ledgers.sum(ledgers.open("Ledger|expected"))).isEqualTo(new Ledger.Sum(0, 0));
    }
    server = JournalServer.start(directory.resolve("journal"), 0);
  }

  private JournalSettings settings() {
    return new JournalSettings(server.connectionFile(), Duration.ofSeconds(5), 1, 1, 1);
  }

  private static List<NewEvent> row(long sequenceNr) {
    return List.of(NewEvent.foreign("Ledger|w", sequenceNr, 1, "m", new byte[] {1}));
  }

  @Test
  void openEntities_areThoseWhoseLastWordWasThatTheyAreOpen() {
    try (H2Store writer = new H2Store(settings())) {
      writer.append(row(1), Openness.OPENED).join();
      writer.append(row(2), Openness.UNCHANGED).join();
      assertThat(reader.openIds("Ledger|", "", 10)).containsExactly("Ledger|w");
      assertThat(reader.openIds("Ledger|", "Ledger|w", 10)).isEmpty();
      assertThat(reader.openIds("Other|", "", 10)).isEmpty();
      writer.append(row(3), Openness.CLOSED).join();
      assertThat(reader.openIds("Ledger|", "", 10)).isEmpty();
    }
  }

  @Test
  void openEntities_whenTheirEventIsRefused_areAsTheyWere() {
    try (H2Store writer = new H2Store(settings())) {
      writer.append(row(1), Openness.UNCHANGED).join();
      assertThatThrownBy(() -> writer.append(row(1), Openness.OPENED).join())
          .hasCauseInstanceOf(SecondWriterException.class);
      assertThat(reader.openIds("", "", 10)).isEmpty();
    }
  }

  @Test
  void append_whileTheServerIsGone_failsAtOnceAndGoesOnWithItsSuccessor() {
    try (H2Store writer = new H2Store(settings())) {
      writer.append(row(1), Openness.UNCHANGED).join();
      server.close();
      long asked = System.nanoTime();
      assertThatThrownBy(() -> writer.append(row(2), Openness.UNCHANGED).join())
          .hasCauseInstanceOf(JournalUnavailableException.class)
          .hasMessageContaining("could not store event 2 of Ledger|w");
      assertThat(Duration.ofNanos(System.nanoTime() - asked)).isLessThan(Duration.ofSeconds(4));
      server = JournalServer.start(directory.resolve("journal"), 0);
      writer.append(row(2), Openness.UNCHANGED).join();
    }
  }

  @Test
  @Tag("slow")
  void append_whileAStrangerHasThePort_isFreeAgainWhenTheJournalIs() throws IOException {
    JournalEndpoint own = JournalEndpoint.read(server.connectionFile());
    try (ServerSocket stranger = new ServerSocket(0, 9, InetAddress.ofLiteral("127.0.0.1"));
        H2Store writer = new H2Store(settings())) {
      new JournalEndpoint(stranger.getLocalPort(), own.user(), own.password())
          .write(server.connectionFile());
      assertThatThrownBy(() -> writer.append(row(1), Openness.UNCHANGED).join())
          .hasMessageContaining("mycelium.journal.timeout");
      own.write(server.connectionFile());
      Awaitility.await()
          .atMost(Duration.ofSeconds(40))
          .ignoreExceptions()
          .until(() -> writer.append(row(1), Openness.UNCHANGED).join() == Done.DONE);
    }
  }

  @Test
  void settings_withoutConnectionFile_areRefusedByKey() {
    assertThatThrownBy(
            () -> JournalSettings.from(ConfigFactory.load().getConfig("mycelium.journal")))
        .hasMessageContaining("connection-file");
  }
}
