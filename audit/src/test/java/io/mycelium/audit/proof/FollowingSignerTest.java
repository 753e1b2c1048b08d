package io.mycelium.audit.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.persistence.JournalReader;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member signs what another has read, and notices changes as one that reads does. */
final class FollowingSignerTest {
  private static final Duration MAX_AGE = Duration.ofSeconds(30);
  private static final int MANY = 50;

  private static H2Log h2;

  @TempDir private Path reading;
  @TempDir private Path following;
  private final AtomicInteger rowsRead = new AtomicInteger();
  private SignedLog log;
  private CheckpointSigner follower;

  @BeforeAll
  static void start(@TempDir Path directory) {
    h2 = new H2Log(directory);
  }

  @AfterAll
  static void stop() {
    h2.close();
  }

  @BeforeEach
  void signTheStart() throws IOException {
    h2.clear();
    log = new SignedLog(h2.store(), reading);
    follower = startFollower();
    log.run("a");
    round();
  }

  /** Starts a signer whose node has no sealed files. */
  private CheckpointSigner startFollower() {
    JournalReader counting =
        (JournalReader)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {JournalReader.class},
                (_, method, arguments) -> {
                  Object read = method.invoke(h2.store().reader(), arguments);
                  if (List.of("eventsAfter", "follow").contains(method.getName())) {
                    rowsRead.addAndGet(((List<?>) read).size());
                  }
                  return read;
                });
    SealedJournal journal =
        new SealedJournal(counting, new SealLog(counting), SealedFiles.in(List.of()), Instant.MAX);
    return new CheckpointSigner(journal, () -> SignedLog.TRUST, following, SignedLog.KEY, log::now);
  }

  private static TreeSource overTheWire(CheckpointSigner source) {
    return leaves ->
        source.asSource(MAX_AGE).stepsFrom(leaves).map(TreeStep::encode).flatMap(TreeStep::decode);
  }

  private void round() throws IOException {
    log.signer().sign();
    rowsRead.set(0);
    follower.sign(overTheWire(log.signer()));
  }

  private void assertSignedAll() throws IOException {
    log.signer().sign();
    assertThat(follower.checkpoints().alarm()).isEmpty();
    assertThat(CheckpointFile.read(following).checkpoints().getLast())
        .usingRecursiveComparison()
        .ignoringFields("time")
        .isEqualTo(CheckpointFile.read(reading).checkpoints().getLast());
  }

  @Test
  void round_signsTheSameRoot_andReadsNoneOfTheEventsBeforeTheLast() throws IOException {
    log.runMany(MANY);
    round();

    // The last event of the round before, and the new last one before and after the force.
    assertThat(rowsRead).hasValue(3);
    assertSignedAll();
  }

  @Test
  void round_afterMissedOnesAndAnOwnRead_findsBackToTheSteps() throws IOException {
    log.begin("b");
    follower.sign();
    log.end("b");
    log.signer().sign();
    log.runMany(MANY);
    log.signer().sign();
    log.run("c");
    round();
    assertSignedAll();

    log.run("d");
    round();
    assertThat(rowsRead).hasValue(3);
    assertSignedAll();
  }

  @Test
  void round_afterAPromotion_readsOnlyNewEvents_andServesOthers() throws IOException {
    log.runMany(MANY);
    round();
    assertThat(follower.asSource(MAX_AGE).stepsFrom(0)).isEmpty();
    log.run("b");
    rowsRead.set(0);

    follower.sign(TreeSource.NONE);

    assertThat(rowsRead).hasValue(5);
    assertSignedAll();
    assertThat(follower.asSource(MAX_AGE).stepsFrom(0)).isPresent();
  }

  @Test
  void round_withASourceThatIsOverdueOrFails_readsTheFeed() throws IOException {
    for (int task = 0; task * 3L <= MAX_AGE.toSeconds(); task++) {
      log.run("t" + task);
    }
    follower.sign(overTheWire(log.signer()));
    assertSignedAll();

    log.run("b");
    Files.createDirectories(reading.resolve("checkpoints.new/in the way"));
    assertThatThrownBy(log.signer()::sign).isInstanceOf(IOException.class);
    follower.sign(overTheWire(log.signer()));
    assertThat(follower.signedEvents()).isEqualTo(log.feed().size());
  }

  @Test
  void round_withStepsOfAnotherHistory_signsOnlyTheFeed() throws IOException {
    log.run("b");
    log.signer().sign();
    TreeStep real = overTheWire(log.signer()).stepsFrom(4).orElseThrow().getFirst();
    TreeStep forked =
        new TreeStep(
            real.subtrees(), real.size(), new byte[32], real.lastIndex(), real.lastDigest());

    follower.sign(_ -> Optional.of(List.of(forked)));

    assertSignedAll();
  }

  @Test
  void rounds_withASourceThatStallsOrTrickles_soonReadTheFeed() throws IOException {
    TreeSource real = overTheWire(log.signer());
    for (int stepsOffered : List.of(0, 1, 2)) {
      for (int task = 0; task < 8; task++) {
        log.run("t" + stepsOffered + task);
        log.signer().sign();
      }
      for (int round = 0; round <= CheckpointSigner.MAX_LATE_ROUNDS; round++) {
        follower.sign(
            leaves -> real.stepsFrom(leaves).map(all -> all.stream().limit(stepsOffered).toList()));
      }
      assertSignedAll();
    }
  }

  @Test
  void decode_ofDamagedSteps_isNoAnswer() {
    assertThat(TreeStep.decode("<html>")).isEmpty();
    assertThat(TreeStep.decode("{\"steps\":[{\"lastIndex\":1,\"root\":7}]}")).isEmpty();
    assertThat(TreeStep.decode("{\"steps\":[{\"lastIndex\":1,\"subtrees\":[{}]}]}")).isEmpty();
  }

  @Test
  void cutTail_raisesTheAlarmInTheNextRound_withoutTheSource() throws IOException {
    log.run("b");
    round();
    log.rows("b").forEach(h2::delete);

    follower.sign(overTheWire(log.signer()));

    assertThat(follower.checkpoints().alarm()).contains("event 3 of Task|b", "missing");
  }

  @Test
  void removedEntity_thatWasNeverRead_raisesTheAlarmAtTheNextStart() throws IOException {
    log.run("b");
    log.run("c");
    round();
    log.rows("b").forEach(h2::delete);
    log.run("d");
    follower = startFollower();

    round();

    assertThat(log.signer().checkpoints().alarm()).isEmpty();
    assertThat(follower.checkpoints().alarm()).contains("does not extend");
    assertThat(follower.signedEvents()).isEqualTo(9);
  }

  @Test
  void sourceWithAnAlarm_offersNothing() throws IOException {
    log.rows("a").forEach(h2::delete);
    log.signer().sign();

    assertThat(overTheWire(log.signer()).stepsFrom(0)).isEmpty();
  }

  @Test
  void sealAndRemoval_needNoFileOnTheFollower_alsoAfterItsRestart() throws IOException {
    log.runMany(MANY);
    round();
    log.seal(LogSealer.FILE_BYTES);
    round();
    assertThat(log.free()).isPositive();
    log.run("b");
    round();
    assertSignedAll();

    follower = startFollower();
    log.run("c");
    round();
    assertSignedAll();
  }
}
