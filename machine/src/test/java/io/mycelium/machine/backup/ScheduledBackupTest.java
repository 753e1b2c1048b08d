package io.mycelium.machine.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.schedule.CronLine;
import io.mycelium.audit.proof.SealEvent;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FinishedFiles;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.persistence.h2.server.JournalServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScheduledBackupTest {
  private static final Instant NOW = Instant.parse("2027-01-04T02:30:00Z");

  @TempDir
  @SuppressWarnings("NullAway.Init")
  private static Path founded;

  private final Path temp;
  private final Path disk;
  private final FleetDirectory fleet;
  private final List<String> missingBundles = new ArrayList<>();
  private final List<Path> absentArchives = new ArrayList<>();
  private long freeBytes = Long.MAX_VALUE;
  private Consumer<Path> verifyLog = _ -> {};
  private Consumer<String> progress = _ -> {};

  @BeforeAll
  static void found() {
    SecureRandom random = new SecureRandom();
    FleetDirectory fleet =
        FleetDirectory.openOrFound(founded.resolve("fleet"), InstantSource.system(), random);
    fleet.admit("node-1", InstantSource.system(), random);
    fleet.admit("node-2", InstantSource.system(), random);
    try (JournalServer server = JournalServer.start(founded.resolve("journal"), 0)) {
      server.backup(founded.resolve("journal.zip"));
    }
  }

  ScheduledBackupTest(@TempDir Path temp) throws IOException {
    this.temp = temp;
    this.disk = Files.createDirectory(temp.resolve("disk"));
    this.fleet = open(copy(founded.resolve("fleet"), temp.resolve("fleet")));
  }

  private static FleetDirectory open(Path root) {
    return FleetDirectory.open(root).orElseThrow();
  }

  private static Path copy(Path from, Path to) {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path each : all.toList()) {
        Files.copy(each, to.resolve(from.relativize(each)), StandardCopyOption.COPY_ATTRIBUTES);
      }
      return to;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private BackupPlan set(FleetDirectory of, int keep, boolean takeOver) {
    BackupPlan plan = BackupPlan.of(of, disk, CronLine.parse("@daily", "UTC"), keep, true);
    try (BackupSchedule schedule = BackupSchedule.open(of)) {
      schedule.set(plan, takeOver);
    }
    return plan;
  }

  private ScheduledBackup.Taken run(FleetDirectory of) throws InterruptedException {
    ComponentBackup.Nodes stopped =
        new ComponentBackup.Nodes() {
          @Override
          public boolean isRunning(String node) {
            return false;
          }

          @Override
          public Map<ComponentBackup.Instance, String> runOperation(
              List<ComponentBackup.Instance> instances) {
            return Map.of();
          }
        };
    try (BackupSchedule schedule = BackupSchedule.open(of)) {
      return schedule.run(
          new ScheduledBackup.Ports(
              stopped,
              () -> ScheduledBackup.copyJournal(of, to -> copy(founded.resolve("journal.zip"), to)),
              () -> missingBundles,
              () -> absentArchives,
              verifyLog,
              folder -> folder.startsWith(disk) ? freeBytes : Long.MAX_VALUE,
              InstantSource.fixed(NOW),
              progress));
    }
  }

  private Path write(String name, String text) throws IOException {
    Path file = fleet.root().resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, text);
  }

  private Path store(String node, String text) throws IOException {
    String hex = digest(text).hex();
    return write("nodes/%s/files/%s/%s".formatted(node, hex.substring(0, 2), hex), text);
  }

  private FileFolder filesOf(String node) {
    return new FileFolder(
        fleet.node(node).resolve("files"),
        new FileLimits(1 << 20, 0, Duration.ofDays(14), Duration.ZERO),
        _ -> Long.MAX_VALUE,
        InstantSource.fixed(NOW));
  }

  private void erase(String node, String text) {
    filesOf(node).erase(digest(text), Long.MAX_VALUE);
  }

  private static Digest digest(String text) {
    return Digest.of(text.getBytes(StandardCharsets.UTF_8));
  }

  private static Path shared(BackupPlan plan, String text) {
    return SharedFolder.in(plan.place()).path(digest(text));
  }

  private List<Path> backups(BackupPlan plan) {
    return new BackupFolder(plan.place(), fleet.fleet()).backups();
  }

  private static BackupHealth health(FleetDirectory of) {
    return BackupHealth.of(of, NOW).orElseThrow();
  }

  @Test
  void backupsForNewKeys_displaceOnlyEachOther_andLeaveWithTheOlderOnes() throws Exception {
    BackupPlan plan = set(fleet, 1, false);
    Path regular = run(fleet).file();
    write("publishing.key", "first");
    var _ = run(fleet);
    write("publishing.key", "second");
    Path forKey = run(fleet).file();
    assertThat(backups(plan)).containsExactly(forKey, regular);
    assertThat(List.of(run(fleet).file())).isEqualTo(backups(plan));
  }

  @Test
  void unchangingFiles_areCopiedOnce_andComeBackWithWholeFolders() throws Exception {
    FileTime kept = FileTime.from(NOW.minus(Duration.ofDays(3)));
    List<Path> files =
        List.of(
            Files.setLastModifiedTime(store("node-1", "input"), kept),
            store("node-2", "input"),
            write("archive/2027/a.sealed", "events"),
            write("source/ab.bundle", "bundle"),
            write("authority/next/authority.key", "key"),
            write("nodes/node-1/secrets.retired", "keys"));
    write("archive/b.export.17.partial", "draft");
    Files.delete(fleet.authority().resolve("authority.key"));
    Files.createSymbolicLink(fleet.authority().resolve("authority.key"), temp.resolve("unplugged"));
    set(fleet, 7, false);

    assertThat(run(fleet).holds()).contains("4 more files", "of which 3 with");
    Path output = store("node-2", "output");
    ScheduledBackup.Taken second = run(fleet);
    assertThat(second.holds()).contains("5 more files", "of which 1 with");

    Path restored = temp.resolve("restored");
    assertThat(FleetRestore.into(second.file(), restored, _ -> {}))
        .contains("with 3 copies of stored files");
    for (Path file : Stream.concat(files.stream(), Stream.of(output)).toList()) {
      assertThat(restored.resolve(fleet.root().relativize(file))).hasSameBinaryContentAs(file);
    }
    assertThat(restored.resolve("archive").toFile().list()).containsExactly("2027");
    assertThat(
            Files.getLastModifiedTime(restored.resolve(fleet.root().relativize(files.getFirst()))))
        .isEqualTo(kept);
  }

  @Test
  void oldBackups_leaveWithTheirFiles_butNothingThatIsTheOperators() throws Exception {
    BackupPlan plan = set(fleet, 1, false);
    store("node-1", "wanted");
    Path pinned = Files.copy(run(fleet).file(), plan.place().resolve("before-upgrade"));
    erase("node-1", "wanted");
    store("node-1", "erased");
    Path lost = write("archive/lost", "still in the log");
    Path expired = write("archive/expired", "no longer in the log");
    run(fleet);
    Files.delete(lost);
    absentArchives.add(lost);
    Files.delete(expired);
    List<Path> foreign =
        List.of(
            Files.writeString(plan.place().resolve("mine.backup"), "mine"),
            Files.writeString(shared(plan, "erased").resolveSibling("notes"), "mine"),
            pinned);
    erase("node-1", "erased");

    Path last = run(fleet).file();

    assertThat(backups(plan)).containsExactly(last);
    assertThat(shared(plan, "erased")).doesNotExist();
    assertThat(shared(plan, "no longer in the log")).doesNotExist();
    assertThat(shared(plan, "still in the log")).exists();
    assertThat(shared(plan, "wanted")).exists();
    assertThat(foreign).allMatch(Files::exists);
  }

  @Test
  void storedFiles_thatVanish_stayInEachBackup_untilTheyReturnAreErasedOrExpire() throws Exception {
    BackupPlan plan = set(fleet, 1, false);
    List<String> texts = List.of("returns", "erased", "expires", "on another node");
    for (String text : texts) {
      Files.setLastModifiedTime(store("node-1", text), FileTime.from(NOW));
    }
    store("node-2", "on another node");
    run(fleet);
    FileTree.delete(fleet.node("node-1").resolve("files"));
    filesOf("node-1").noteExpiry(NOW.minusSeconds(1).toEpochMilli());

    run(fleet);
    ScheduledBackup.Taken third = run(fleet);

    assertThat(backups(plan)).containsExactly(third.file());
    Path restored = temp.resolve("restored");
    FleetRestore.into(third.file(), restored, _ -> {});
    assertThat(FinishedFiles.below(restored.resolve("nodes/node-1/files")))
        .map(Files::readString)
        .containsExactlyInAnyOrder("returns", "erased", "expires");
    assertThat(health(fleet).lacks()).contains("3 stored files that this machine has lost");

    store("node-1", "returns");
    erase("node-1", "erased");
    assertThat(run(fleet).lacks())
        .singleElement()
        .asString()
        .contains("1 stored files", "restore that new backup");
    FleetRestore.into(backups(plan).getFirst(), temp.resolve("new"), _ -> {});
    assertThat(FinishedFiles.below(temp.resolve("new/nodes/node-1/files")))
        .map(Files::readString)
        .containsExactlyInAnyOrder("returns", "expires");

    filesOf("node-1").noteExpiry(NOW.toEpochMilli());
    assertThat(run(fleet).lacks()).isEmpty();
    assertThat(texts)
        .filteredOn(text -> Files.exists(shared(plan, text)))
        .containsExactly("returns", "on another node");
  }

  @Test
  void lastGoodBackup_outlivesDamagedIncompleteAndUnverifiedOnes() throws Exception {
    BackupPlan plan = set(fleet, 1, false);
    Path good = run(fleet).file();
    Files.writeString(plan.place().resolve("000002-20270104T023000Z.backup"), "cut off");
    missingBundles.add("a bundle");
    Path incomplete = run(fleet).file();
    assertThat(health(fleet).lacks()).isEqualTo("a bundle");
    verifyLog =
        _ -> {
          throw new WardenException("a chain is broken");
        };

    assertThatThrownBy(() -> run(fleet)).hasMessageContaining("unverified.backup");

    assertThat(health(fleet).failure()).contains("a chain is broken");
    assertThat(backups(plan)).containsExactly(incomplete, good);
    assertThat(plan.place().resolve("unverified.backup")).exists();
  }

  @Test
  void folder_thatIsMissingUnmountedOrFull_isRefused_andTheBackupStaysDue() throws Exception {
    Files.delete(disk);
    assertThatThrownBy(() -> set(fleet, 1, false)).hasMessageContaining("create or mount it");
    Files.createSymbolicLink(disk, fleet.source());
    assertThatThrownBy(() -> set(fleet, 1, false)).hasMessageContaining("in the fleet directory");
    Files.delete(disk);
    Files.createDirectory(disk);
    BackupPlan plan = set(fleet, 1, false);

    Path unmounted = Files.move(plan.place(), temp.resolve("unmounted"));
    assertThatThrownBy(() -> run(fleet)).hasMessageContaining("mount their disk");
    assertThat(disk).isEmptyDirectory();
    Files.move(unmounted, plan.place());

    write("archive/a", "fits");
    write("archive/b", "x".repeat(2 << 20));
    freeBytes = BackupRoom.KEEP_FREE_BYTES + (1 << 20);
    assertThatThrownBy(() -> run(fleet)).hasMessageContaining("needs 2 MiB more");
    assertThat(FinishedFiles.below(plan.place()))
        .containsExactly(plan.place().resolve("owner.json"));
    assertThat(health(fleet).due()).isTrue();
    assertThat(LastBackup.of(fleet.root())).isEmpty();

    freeBytes = Long.MAX_VALUE;
    run(fleet);
    assertThat(health(fleet)).isEqualTo(new BackupHealth("node-1", false, "", ""));
    assertThat(LastBackup.of(fleet.root())).contains(NOW);
  }

  @Test
  void restoredOrCopiedDirectory_leavesTheFolderAlone_untilItTakesItOver() throws Exception {
    BackupPlan plan = set(fleet, 1, false);
    Path original = run(fleet).file();
    assertThat(FleetRestore.into(original, temp.resolve("drill"), _ -> {})).contains("is paused");
    FleetDirectory drill = open(temp.resolve("drill"));

    for (FleetDirectory other : List.of(drill, open(copy(fleet.root(), temp.resolve("copy"))))) {
      assertThat(health(other).failure()).contains(plan.command() + " --take-over");
      assertThatThrownBy(() -> run(other)).hasMessageContaining("is paused");
      assertThatThrownBy(() -> set(other, 1, false)).hasMessageContaining("--take-over");
    }

    set(drill, 2, true);
    assertThat(List.of(run(drill).file(), original)).isEqualTo(backups(plan));
    assertThatThrownBy(() -> run(fleet)).hasMessageContaining("another copy of this fleet");
  }

  @Test
  void clonedMachine_withTheSamePath_isRefusedOnceTheOtherHasRun() throws Exception {
    set(fleet, 1, false);
    BackupRuns cloned = BackupRuns.read(fleet.root()).orElseThrow();
    run(fleet);
    cloned.write(fleet.root());

    assertThatThrownBy(() -> run(fleet)).hasMessageContaining("another copy of this fleet");
  }

  @Test
  void kill_inTheMiddle_leavesWhatTheNextBackupCleansUpOrUses() throws Exception {
    BackupPlan plan = set(fleet, 1, false);
    write("archive/a", "copied before the kill");
    write("archive/b", "copied after it");
    Path killed = temp.resolve("killed");
    progress =
        text -> {
          if (text.endsWith("now archive/b")) {
            copy(plan.place(), killed);
          }
        };
    run(fleet);
    FileTree.delete(plan.place());
    Files.move(killed, plan.place());
    progress = _ -> {};
    assertThat(backups(plan)).isEmpty();

    Path next = run(fleet).file();

    assertThat(FinishedFiles.below(plan.place()))
        .containsExactlyInAnyOrder(
            next,
            plan.place().resolve("owner.json"),
            shared(plan, "copied before the kill"),
            shared(plan, "copied after it"));
  }

  @Test
  void damage_isRefusedByARestore_andMendedOrNamedByLaterBackups() throws Exception {
    BackupPlan plan = set(fleet, 2, false);
    String text =
        IntStream.range(0, 1_000)
            .mapToObj(Integer::toString)
            .filter(each -> (digest(each).bytes()[0] & 0xff) % SharedCopy.SCRUB_PARTS == 2)
            .findFirst()
            .orElseThrow();
    store("node-1", text);
    Files.writeString(store("node-1", "twice"), "rotten");
    store("node-2", "twice");
    Path first = run(fleet).file();
    assertThat(health(fleet).lacks()).isEmpty();
    FileTime checked = Files.getLastModifiedTime(shared(plan, text));
    Files.writeString(shared(plan, text), "x".repeat(text.length()));
    Files.setLastModifiedTime(shared(plan, text), checked);

    for (SharedRestore strict : List.of(SharedRestore.ALL, SharedRestore.LINKS)) {
      assertThatThrownBy(() -> FleetRestore.into(first, temp.resolve("a"), strict, _ -> {}))
          .hasMessageContainingAll(shared(plan, text).toString(), "--allow-missing");
    }
    assertThat(
            FleetRestore.into(first, temp.resolve("a"), SharedRestore.AVAILABLE, _ -> {}).shared())
        .contains("with 1 copies", "1 of its 2 shared files");

    Path rotten = Files.writeString(store("node-1", "once"), "rotten");
    assertThat(run(fleet).lacks()).containsExactly("1 damaged files, such as " + rotten);
    assertThat(shared(plan, text)).hasContent(text);
  }

  @Test
  void sharedFiles_thatWereWrittenTo_areMendedOrNamedByTheNextBackup() throws Exception {
    BackupPlan plan = set(fleet, 1, false);
    store("node-1", "input");
    Path lost = seal("lost");
    run(fleet);
    Files.delete(lost);
    absentArchives.add(lost);
    Files.writeString(shared(plan, "input"), "INPUT");
    Files.writeString(shared(plan, "lost"), "LOST");

    assertThat(run(fleet).lacks()).containsExactly("1 damaged files, such as " + lost);
    assertThat(shared(plan, "input")).hasContent("input");
  }

  @Test
  void sealedFile_thatHasNotReachedItsFolder_isTakenFromTheStoredFiles_orNamed() throws Exception {
    set(fleet, 1, false);
    Path stored = seal("stored");
    Path distant = seal("distant");
    for (Path sealed : List.of(stored, distant)) {
      Files.delete(sealed);
      absentArchives.add(sealed);
    }
    store("node-2", "stored");

    ScheduledBackup.Taken taken = run(fleet);

    Path restored = temp.resolve("restored");
    var _ = FleetRestore.into(taken.file(), restored, SharedRestore.ALL, _ -> {});
    assertThat(restored.resolve(fleet.root().relativize(stored))).hasContent("stored");
    assertThat(taken.leftOut())
        .anyMatch(line -> line.startsWith("1 sealed") && line.contains(distant.toFile().getName()));
  }

  private Path seal(String text) throws IOException {
    String digits = digest(text).hex().substring(0, SealEvent.Seal.NAME_DIGITS);
    return write("archive/sealed-000000000000007-%s.export".formatted(digits), text);
  }

  @Test
  void truncatedFiles_areNamed_andTheirEarlierCopiesStayInEachBackup() throws Exception {
    BackupPlan plan = set(fleet, 1, false);
    List<Path> files =
        List.of(store("node-1", "input"), seal("events"), write("source/a.bundle", "bundle"));
    run(fleet);
    for (Path file : files) {
      Files.writeString(file, Files.readString(file).substring(0, 2));
    }

    run(fleet);
    FleetRestore.into(run(fleet).file(), temp.resolve("restored"), _ -> {});

    assertThat(health(fleet).lacks())
        .contains("3 damaged files", files.get(1) + " with " + shared(plan, "events"));
    assertThat(files)
        .map(
            file ->
                Files.readString(temp.resolve("restored").resolve(fleet.root().relativize(file))))
        .containsExactly("input", "events", "bundle");
  }

  @Test
  void sealedFiles_areCopiedOnce_keptWhenLost_andNeverTakenDamaged() throws Exception {
    BackupPlan plan = set(fleet, 1, false);
    Path linked = seal("linked");
    Files.delete(linked);
    Files.createLink(linked, store("node-1", "linked"));
    Path lost = seal("lost");
    Path rotten = Files.writeString(seal("rotten"), "ROTTEN");
    assertThat(run(fleet).lacks()).containsExactly("1 damaged files, such as " + rotten);
    seal("rotten");
    Files.setLastModifiedTime(linked, FileTime.from(NOW));
    Files.delete(lost);
    absentArchives.add(lost);

    ScheduledBackup.Taken second = run(fleet);
    FleetRestore.into(second.file(), temp.resolve("restored"), _ -> {});

    assertThat(second.lacks()).isEmpty();
    assertThat(second.holds()).contains("4 more files", "of which 1 with");
    assertThat(shared(plan, "ROTTEN")).doesNotExist();
    assertThat(FinishedFiles.below(temp.resolve("restored/archive")))
        .map(Files::readString)
        .containsExactlyInAnyOrder("linked", "lost", "rotten");
  }
}
