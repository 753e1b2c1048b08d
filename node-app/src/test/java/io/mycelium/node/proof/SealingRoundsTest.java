package io.mycelium.node.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.audit.proof.FleetProof;
import io.mycelium.audit.proof.H2Log;
import io.mycelium.audit.proof.LogSealer;
import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.audit.proof.SignedLog;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cache.FreeSpace;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.machine.settings.ProblemSettings;
import io.mycelium.machine.settings.RetentionSettings;
import io.mycelium.persistence.EventRemoval;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A removal goes on after the loss of a file, and deletes no last copy unasked. */
final class SealingRoundsTest {
  private H2Log h2;
  private SignedLog log;
  private SealedWatch watch;
  private Supplier<SealedWatch> newWatch;
  private SealingRounds rounds;
  private Set<String> ignored = Set.of();
  private long nanos;
  private final Set<Digest> backedUp = new HashSet<>();
  private RetentionSettings settings;
  private boolean journalIsElsewhere = true;
  private boolean twoMachines;
  private boolean hasHolders = true;
  private boolean holdersAreMembers;

  @BeforeEach
  void start(@TempDir Path journal, @TempDir Path node) throws IOException {
    open(journal, node);
    for (String task : List.of("a", "b", "c")) {
      log.run(task);
    }
    log.seal(LogSealer.FILE_BYTES);
  }

  private void open(Path journal, Path node) throws IOException {
    h2 = new H2Log(journal);
    log = new SignedLog(h2.store(), node);
    Path archive = node.resolve("archive");
    FileLimits limits = new FileLimits(1 << 30, 0, Duration.ofDays(1), Duration.ZERO);
    FileFolder own =
        new FileFolder(node.resolve("files"), limits, FreeSpace.ofFileSystem(), log::now);
    settings = new RetentionSettings(Duration.ofDays(90), Optional.of(archive));
    SealedFileKeeper files =
        new SealedFileKeeper(
            archive,
            node.resolve("draft"),
            own,
            new SealedFileKeeperTest.TwoHolders(own, () -> hasHolders, () -> holdersAreMembers),
            () -> settings);
    SecondCopies copies =
        new SecondCopies(
            files,
            () -> journalIsElsewhere,
            () -> backedUp::contains,
            holder -> Optional.of(twoMachines ? holder.value() : "host"));
    newWatch =
        () ->
            new SealedWatch(
                log.proof(),
                files,
                copies,
                node.resolve("single"),
                () -> new ProblemSettings(ignored, Duration.ZERO));
    watch = newWatch.get();
    rounds =
        new SealingRounds(
            new SealingRounds.Ports(
                log.proof(),
                h2.store(),
                files,
                copies,
                _ -> Stream.empty(),
                () -> Optional.of(settings.retention()),
                watch::isGivenUp,
                log::now,
                () -> nanos),
            LogSealer.FILE_BYTES);
  }

  @AfterEach
  void stop() {
    h2.close();
  }

  @Test
  void damagedFile_isWrittenAgain_whileTheJournalHasItsEvents() throws IOException {
    Files.writeString(file(), "damaged");

    runRounds();

    assertThat(rounds.failure()).isEmpty();
    assertThat(tasks()).isEmpty();
    assertThat(log.proof().verdict(false, _ -> {}).fault()).isNull();
  }

  @Test
  void fileLostDuringItsRemoval_stopsIt_untilThatFileIsGivenUp() throws IOException {
    Path file = file();
    String word = "sealed-file-lost:" + file.getFileName();
    var _ =
        h2.store()
            .removal()
            .remove(
                List.of(EventRemoval.Last.of(h2.store().reader().last("Task|a").orElseThrow())));
    Files.writeString(file, "damaged");
    ignored = Set.of("sealed-file-lost");

    runRounds();
    watch.check();

    assertThat(rounds.failure().orElseThrow().problem().toString())
        .contains("no longer has all its events", word);
    assertThat(tasks()).containsExactly("Task|b", "Task|c");
    assertThat(watch.findings("node-1")).hasSize(1);

    ignored = Set.of(word);
    Files.delete(file);
    runRounds();
    watch.tend();

    assertThat(rounds.failure()).isEmpty();
    assertThat(tasks()).isEmpty();
    assertThat(watch.findings("node-1")).isEmpty();

    log.run("later");
    log.seal(LogSealer.FILE_BYTES);
    runRounds();
    assertThat(tasks()).isEmpty();
    assertThat(log.proof().verdict(true, _ -> {}).fault()).isNull();
  }

  @Test
  void lostFile_isWrittenAgainAtOnce_evenIfItIsGivenUp() throws IOException {
    ignored = Set.of("sealed-file-lost:" + file().getFileName());
    Files.delete(file());

    rounds.round();

    assertThat(log.proof().verdict(false, _ -> {}).fault()).isNull();
  }

  @Test
  void lostFile_whoseEventsAreInTheJournal_isListedOnlyIfItIsNotWrittenAgain() throws IOException {
    hasHolders = false;

    Files.delete(file());
    watch.tend();
    assertThat(watch.findings("node-1")).isEmpty();

    IntStream.range(0, 3).forEach(_ -> watch.tend());
    assertThat(watch.findings("node-1").toString()).contains("sealed-file-lost");
  }

  @Test
  void file_whoseHoldersDoNotAnswer_isNeitherLostNorFound() throws IOException {
    hasHolders = false;
    Files.delete(file());
    List<Integer> listed = new ArrayList<>();

    for (boolean areMembers : List.of(true, false, true)) {
      holdersAreMembers = areMembers;
      IntStream.range(0, 4).forEach(_ -> watch.tend());
      listed.add(watch.findings("node-1").size());
    }

    assertThat(listed).containsExactly(0, 1, 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"backup", "machine", "folder"})
  void events_stay_untilTheirFileHasASecondPlace(String place) {
    settings = new RetentionSettings(Duration.ofSeconds(10), Optional.empty());
    runRounds();
    assertThat(tasks()).hasSize(3);
    assertThat(rounds.failure()).as("after a short wait").isEmpty();

    List.of("w", "x", "y", "z").forEach(log::run);
    runRounds();
    assertThat(rounds.failure().orElseThrow().problem().says()).contains("in no backup");

    switch (place) {
      case "backup" -> backedUp.add(firstSeal().digest());
      case "machine" -> twoMachines = true;
      default ->
          settings =
              new RetentionSettings(settings.retention(), Optional.of(log.proof().archives()));
    }
    rounds.round();
    assertThat(tasks()).containsExactly("Task|w", "Task|x", "Task|y", "Task|z");
    assertThat(rounds.failure()).isEmpty();
  }

  @Test
  void longWait_isListedByTheFirstRoundAfterARestart() {
    settings = new RetentionSettings(Duration.ofSeconds(10), Optional.empty());
    List.of("w", "x", "y", "z").forEach(log::run);

    rounds.round();

    assertThat(rounds.failure().orElseThrow().problem().says()).contains("in no backup");
  }

  @Test
  void fileOnTheJournalsDisk_needsNoCopy_untilTheJournalMoves() {
    settings = new RetentionSettings(settings.retention(), Optional.empty());
    journalIsElsewhere = false;
    runRounds();
    assertThat(tasks()).isEmpty();

    journalIsElsewhere = true;
    IntStream.range(0, 15).forEach(_ -> watch.tend());
    assertThat(watch.findings("node-1").toString()).contains("backup-incomplete");

    watch = newWatch.get();
    watch.tend();
    assertThat(watch.findings("node-1").toString()).as("restarted").contains("backup-incomplete");

    backedUp.add(firstSeal().digest());
    watch.tend();
    assertThat(watch.findings("node-1")).isEmpty();

    backedUp.clear();
    watch = newWatch.get();
    watch.tend();
    assertThat(watch.findings("node-1")).as("another member may be starting too").isEmpty();
  }

  @Test
  void lostFile_isWrittenAgain_alsoWithoutARetention() throws IOException {
    settings = new RetentionSettings(Duration.ZERO, settings.folder());
    Files.delete(file());

    runRounds();

    assertThat(file()).exists();
    assertThat(tasks()).hasSize(3);
  }

  @Test
  void retention_setBeforeAnyEventIsOld_sealsAsSoonAsOneIs(
      @TempDir Path journal, @TempDir Path node) throws IOException {
    h2.close();
    Files.createDirectory(node.resolve("archive"));
    open(journal, node);
    settings = new RetentionSettings(Duration.ZERO, settings.folder());
    rounds.round();
    settings = new RetentionSettings(Duration.ofSeconds(10), settings.folder());
    rounds.round();

    for (int task = 0; task < 10; task++) {
      log.run("later-" + task);
      log.signer().sign();
    }
    rounds.round();

    assertThat(log.proof().seals().current().seals()).hasSize(1);
  }

  @Test
  void verification_withoutALostFile_namesTheGap_andStillChecksTheOthers() throws IOException {
    for (String task : List.of("lost", "later")) {
      log.run(task);
      log.seal(LogSealer.FILE_BYTES);
    }
    runRounds();
    Seal lost = log.proof().seals().current().seals().get(1);
    Files.delete(log.proof().sealed().require(lost));

    assertThatThrownBy(() -> log.proof().verify(FleetProof.FileUse.ALL, _ -> {}))
        .hasMessageContaining("--allow-missing");
    assertThat(log.proof().verify(FleetProof.FileUse.AVAILABLE, _ -> {}).toString())
        .contains("intact=true", "NOT THE WHOLE LOG", lost.name() + " is missing");

    Files.writeString(file(), "damaged");
    assertThat(log.proof().verify(FleetProof.FileUse.AVAILABLE, _ -> {}))
        .containsEntry("intact", false);
  }

  private Seal firstSeal() {
    return log.proof().seals().current().seals().getFirst();
  }

  private Path file() {
    return log.proof().sealed().require(firstSeal());
  }

  private List<String> tasks() {
    return h2.store().reader().persistenceIds("Task|", "", 9);
  }

  private void runRounds() {
    for (int round = 0; round < 3; round++) {
      nanos += Duration.ofHours(1).toNanos();
      rounds.round();
    }
  }
}
