package io.mycelium.cli.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.Openness;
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
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.source.FleetSource;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.h2.server.JournalServer;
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

    Files.write(Files.createDirectories(fleet.archives()).resolve(seal.name()), none);
    assertThat(restored(fleet, temp.resolve("with"))).doesNotContain("sealed");
  }

  @Test
  void restore_saysThatEarlierCheckpointsAreGone(@TempDir Path temp) {
    assertThat(restored(found(temp), temp.resolve("new"))).contains("checkpoints", "audit verify");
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
