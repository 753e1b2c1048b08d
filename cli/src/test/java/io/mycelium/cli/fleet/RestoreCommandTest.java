package io.mycelium.cli.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.cli.RootCommand;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.BundleWriter;
import io.mycelium.distribution.bundle.ConfidentialFiles;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.trust.GroupKey;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.machine.backup.FleetBackup;
import io.mycelium.machine.backup.NewestBackup;
import io.mycelium.machine.identity.DirectoryOwner;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.journal.RestoreHold;
import io.mycelium.machine.source.FleetSource;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.runtime.event.Openness;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RestoreCommandTest {

  @Test
  void encryptedRelease_withoutAKeyOfItsGroups_isANote(@TempDir Path temp) throws IOException {
    FleetDirectory fleet = found(temp);
    SecureRandom random = new SecureRandom();
    GroupKey edge = GroupKey.generate(random);
    Program program =
        new Program(
            Map.of("main", new Program.Operation(List.of("a"))),
            Map.of(),
            false,
            Set.of(),
            Map.of());
    Path file = temp.resolve("app.bundle");
    Manifest bundle =
        BundleWriter.write(
            Declaration.ofProgram(
                new ComponentId("app"),
                Version.parse("1.0.0"),
                "linux-x86_64",
                0,
                Map.of(),
                program),
            ConfidentialFiles.encrypt(
                Map.of("A", Files.writeString(temp.resolve("plain"), "text")),
                List.of(edge.publicKey(), GroupKey.generate(random).publicKey()),
                temp,
                random),
            SigningKey.generate(random),
            file);
    var _ = new FleetSource(fleet.source()).put(file, bundle.root());

    List<RestoreGaps.Gap> gaps = GroupKeyGaps.of(fleet, List.of(bundle));
    assertThat(RestoreGaps.lines(gaps)).contains("app@1.0.0", edge.publicKey().id().hex());
    assertThat(gaps).noneMatch(RestoreGaps.Gap::failsCheck);

    Path groups = Files.createDirectories(fleet.node("node-1").resolve("groups"));
    KeyFiles.writeGroup(groups.resolve("edge.key"), temp.resolve("edge.pub"), edge);
    assertThat(GroupKeyGaps.of(fleet, List.of(bundle))).isEmpty();
  }

  @Test
  void restore_ofABackupWithoutASealedFile_namesTheSealedFolder(@TempDir Path temp)
      throws IOException {
    FleetDirectory fleet = found(temp);
    byte[] none = new byte[0];
    Seal seal = new Seal(Digest.of(none), 0, 0, 1, 1, none, Instant.EPOCH, none, none);
    try (FleetStore store = FleetStore.open(fleet.root())) {
      SealLog log = new SealLog(store.reader());
      var _ = log.append(log.current(), seal, store.events(), Instant.EPOCH);
    }

    assertThat(restored(fleet, temp.resolve("without")))
        .contains("lacks 1 archives or sealed files", seal.name(), "journal.sealed-folder");

    assertThat(run(1, "backup", temp + "/lacking.backup", "--data", fleet.root().toString()))
        .contains("1 sealed files");

    Files.write(Files.createDirectories(fleet.archives()).resolve(seal.name()), none);
    assertThat(restored(fleet, temp.resolve("with"))).doesNotContain("sealed");
  }

  /** Run as root, the fleet is another user's. */
  @Test
  void backup_ofAStoppedFleet_findsItsGaps_andLeavesItToItsOwner(@TempDir Path temp)
      throws IOException {
    FleetDirectory fleet = found(temp);
    byte[] none = new byte[0];
    Seal seal = new Seal(Digest.of(none), 0, 0, 1, 1, none, Instant.EPOCH, none, none);
    try (FleetStore store = FleetStore.open(fleet.root())) {
      SealLog log = new SealLog(store.reader());
      var _ = log.append(log.current(), seal, store.events(), Instant.EPOCH);
    }
    if (DirectoryOwner.currentUser().equals(DirectoryOwner.ROOT)) {
      for (Path file : filesOf(fleet)) {
        Files.setAttribute(file, "unix:uid", 65_534);
      }
    }

    assertThat(run(1, "backup", temp + "/lacking.backup", "--data", fleet.root().toString()))
        .contains("1 sealed files");
    assertThat(filesOf(fleet))
        .allMatch(file -> DirectoryOwner.ownerOf(file).equals(DirectoryOwner.of(fleet.root())));
  }

  private static List<Path> filesOf(FleetDirectory fleet) throws IOException {
    try (Stream<Path> all = Files.walk(fleet.root())) {
      return all.toList();
    }
  }

  @Test
  void restore_saysThatEarlierCheckpointsAreGone(@TempDir Path temp) {
    assertThat(restored(found(temp), temp.resolve("new"))).contains("checkpoints", "audit verify");
  }

  @Test
  void restore_saysToRepeatTheChangesOfSecrets(@TempDir Path temp) {
    assertThat(restored(found(temp), temp.resolve("new"))).contains("secret set", "secret remove");
  }

  @Test
  void restoreAndCheck_nameTheStateThatTheBackupLeftOut(@TempDir Path temp) throws IOException {
    FleetDirectory fleet = found(temp);
    Path data = fleet.node("node-1").resolve("data");
    for (String folder : List.of("watch", "app@db/%2Fdata", "app/mycelium-backup")) {
      Files.createFile(Files.createDirectories(data.resolve(folder)).resolve("rows"));
    }
    Files.createDirectories(data.resolve("empty"));
    String backup = temp + "/fleet.backup";
    run(0, "backup", backup, "--data", fleet.root().toString());

    String clauses =
        "; with the files of app on node-1; with the files of app@db on node-1; without the files of watch on node-1;";
    assertThat(run(0, "restore", "--check", backup)).contains(clauses);
    assertThat(run(0, "restore", backup, "--data", temp + "/new")).contains(clauses);
  }

  @Test
  void restore_holdsTheFleet_untilItsOwnerEndsThat(@TempDir Path temp) {
    FleetDirectory fleet = found(temp);
    Path target = temp.resolve("new");

    assertThat(restored(fleet, target)).contains(RestoreHold.COMMAND);

    assertThat(run(0, "journal", "end-hold", "--data", fleet.root().toString()))
        .contains("not held");
    assertThat(run(0, "journal", "end-hold", "--data", target.toString())).contains("has ended");
    assertThat(run(0, "journal", "end-hold", "--data", target.toString())).contains("not held");
    var _ = restored(FleetDirectory.open(target).orElseThrow(), temp.resolve("again"));
    assertThat(run(0, "journal", "end-hold", "--data", temp + "/again")).contains("has ended");
  }

  @Test
  void heldDirectory_hasALayoutThatOlderVersionsRefuse_andKeepsItsOwnForAfterTheHold(
      @TempDir Path temp) {
    Path target = temp.resolve("new");
    Path file = target.resolve("fleet.json");
    var _ = restored(found(temp), target);
    FleetDirectory held = FleetDirectory.open(target).orElseThrow();
    assertThat(file).content().contains("\"layout\":1001,");
    assertThat(held.oldestVersion()).as("older workers may connect").hasToString("0.1.0");

    held.setOldestVersion(Version.parse("0.4.0"));
    assertThat(file).content().contains("\"layout\":1002,");

    run(0, "journal", "end-hold", "--data", target.toString());
    assertThat(file).content().contains("\"layout\":2,");
  }

  @Test
  void backups_haveTheStoredFilesByDefault_andExitWithOneIfTheyLackAny(@TempDir Path temp)
      throws IOException {
    FleetDirectory fleet = found(temp);
    String data = fleet.root().toString();
    String hex = Digest.of(new byte[1]).hex();
    Path group =
        Files.createDirectories(fleet.node("node-1").resolve("files/" + hex.substring(0, 2)));
    Files.write(group.resolve(hex), new byte[1]);
    String folder = Files.createDirectory(temp.resolve("folder")).toString();

    run(0, "backup", temp + "/whole.backup", "--data", data);
    run(0, "backup-schedule", "set", folder, "--data", data);
    for (String backup : List.of(temp + "/whole.backup", folder)) {
      assertThat(run(0, "restore", "--check", backup)).contains("1 copies of stored files");
    }

    Files.write(group.resolve(hex.substring(0, 2) + "0".repeat(62)), new byte[1]);
    assertThat(run(1, "backup", temp + "/lacking.backup", "--data", data))
        .contains("1 damaged files", "is incomplete");
    Path alone = Files.createDirectory(temp.resolve("alone"));
    Files.move(temp.resolve("lacking.backup"), alone.resolve("moved.backup"));
    assertThat(run(1, "restore", "--check", alone.toString())).contains("lacks files");
    run(0, "restore", "--check", alone + "/moved.backup");
    Files.copy(temp.resolve("whole.backup"), alone.resolve("unverified.backup"));
    Files.delete(alone.resolve("moved.backup"));
    assertThat(run(1, "restore", "--check", alone.toString())).contains("failed its trial");
    run(0, "backup", temp + "/bare.backup", "--no-files", "--data", data);
    assertThat(run(1, "backup-schedule", "run", "--data", data)).contains("is incomplete");
    assertThat(run(1, "restore", "--check", folder)).contains("000002-", "lacks files");
  }

  @Test
  void backup_ofAStoppedMachine_isCompleteIfNoOtherTakesPublications(@TempDir Path temp) {
    Path root = found(temp).root();
    Machine machine = new Machine("127.0.0.1", "", "", "");

    machine.withEmbedded(true).write(root);
    run(0, "backup", temp + "/only.backup", "--data", root.toString());

    machine.write(root);
    assertThat(run(1, "backup", temp + "/shared.backup", "--data", root.toString()))
        .contains("published through other machines", "is incomplete");
  }

  @Test
  void restore_ofAFolder_takesTheNewest_butNeverChoosesAMachineOrAnOlderBackup(@TempDir Path temp)
      throws IOException {
    FleetDirectory own = found(temp.resolve("own"));
    FleetDirectory other = found(temp.resolve("other"));
    Path folder = Files.createDirectory(temp.resolve("folder"));
    assertThat(run(1, "restore", "--check", folder.toString())).contains("*.backup");
    FleetBackup.ofStopped(own.root(), folder.resolve("z.backup"), _ -> {});
    Path newest = folder.resolve("a.backup");
    FleetBackup.ofStopped(own.root(), newest, _ -> {});
    assertThat(run(0, "restore", folder.toString(), "--data", temp + "/new"))
        .contains("the newest backup is " + newest);

    Path foreign = Files.createDirectory(folder.resolve("zz")).resolve("other.backup");
    FleetBackup.ofStopped(other.root(), foreign, _ -> {});
    assertThat(run(1, "restore", folder.toString(), "--data", temp + "/none"))
        .contains("2 machines", newest.toString(), foreign.toString())
        .doesNotContain("z.backup");
    assertThat(temp.resolve("none")).doesNotExist();
    assertThat(NewestBackup.ofFleet(folder, own.fleet())).isEqualTo(newest);

    Files.delete(foreign);
    Files.writeString(newest, "cut off");
    assertThat(run(1, "restore", "--check", folder.toString()))
        .contains(newest + " may be the newest");
  }

  private static String restored(FleetDirectory fleet, Path target) {
    Path backup = Path.of(target + ".backup");
    FleetBackup.ofStopped(fleet.root(), backup, _ -> {});
    return run(0, "restore", backup.toString(), "--data", target.toString());
  }

  private static String run(int expectedCode, String... words) {
    StringWriter output = new StringWriter();
    PrintWriter both = new PrintWriter(output, true);
    int code = RootCommand.commandLineFor(words).setOut(both).setErr(both).execute(words);
    assertThat(code).as(output.toString()).isEqualTo(expectedCode);
    return output.toString();
  }

  @Test
  void check_ofABackupWithoutTheKeyOfASecret_namesBoth(@TempDir Path temp) throws IOException {
    FleetDirectory fleet = found(temp);
    byte[] key = new byte[32];
    byte[] encrypted = Arrays.copyOf(Digest.of(key).bytes(), 64);
    Audited<String> head = Audited.empty(KeyValueActor.KEY.name() + "|core:secrets", "");
    Envelope put =
        head.seal(
            KeyValueActor.EVENTS.encode(new KeyValueEvent.Put("app/word", encrypted, 1)),
            HybridTime.next(Instant.EPOCH, head.time()),
            1,
            Cause.of("olga", "test"));
    try (FleetStore store = FleetStore.open(fleet.root())) {
      store.events().append(List.of(NewEvent.sealed(put, "envelope")), Openness.UNCHANGED).join();
    }

    assertThat(restored(fleet, temp.resolve("without"))).contains("secret app/word", "revocation");
    assertThat(run(1, "restore", "--check", temp + "/without.backup"))
        .contains(Digest.of(key).hex().substring(0, 12), "secret app/word", "--allow-missing");

    Files.write(fleet.node("node-1").resolve(FleetDirectory.SECRET_KEYS), key);
    assertThat(restored(fleet, temp.resolve("with"))).doesNotContain("lacks");
  }

  private static FleetDirectory found(Path temp) {
    SecureRandom random = new SecureRandom();
    FleetDirectory fleet =
        FleetDirectory.openOrFound(temp.resolve("fleet"), InstantSource.system(), random);
    fleet.admit("node-1", InstantSource.system(), random);
    JournalServer.start(fleet.journal(), 0).close();
    return fleet;
  }
}
