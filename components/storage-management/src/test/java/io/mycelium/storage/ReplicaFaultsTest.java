package io.mycelium.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.api.json.Json;
import io.mycelium.kit.harness.HarnessTask;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A volume with copies on two nodes, whose files and record are changed behind its back. */
@Tag("storage")
class ReplicaFaultsTest extends TwoCopies {
  /** As if the file had been damaged before it had checksums. */
  private void damageWithoutChecksums(NodeId node) throws IOException {
    overwrite(file(node), SIZE - 1, 1, 0);
    Files.delete(files(node, ".sums").getFirst());
  }

  private void restore(List<KeyValueStore.Entry> backup) {
    backup.forEach(entry -> fleet.store().set(entry.key(), entry.value()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"short", "foreign", "older", "missing"})
  void primary_whoseFileIsBad_getsTheOtherCopy(String damage) throws Exception {
    byte[] older = Files.readAllBytes(file(A));
    assertThat(io(A, "write -P 2 0 2M")).isTrue();
    stop(A, B);
    switch (damage) {
      case "short" -> Files.write(file(A), Arrays.copyOf(older, SIZE / 2));
      case "foreign" -> Files.write(file(A), new byte[SIZE]);
      case "older" -> Files.write(file(A), older);
      default -> Files.delete(file(A));
    }

    start(A, B);

    assertThat(io(A, "read -P 2 0 2M")).isTrue();
    awaitList("healthy", "the copy on %s is up to date".formatted(A));
    assertHolds(file(A), 2);
    assertHolds(file(B), 2);
    assertThat(files(A, ".aside")).hasSize(List.of("short", "foreign").contains(damage) ? 1 : 0);
  }

  @Test
  void copies_thatDifferUnderOneLabel_areBothKeptUntilOneIsChosen() throws Exception {
    stop(A, B);
    damageWithoutChecksums(A);
    start(B, A);
    awaitList("degraded", "differ in 1 blocks of 1 MiB, first at byte 1048576");
    assertHolds(file(B), 1);
    assertThat(run(A, "verify", "{'name':'data'}")).contains("\"difference\":\"the copies");

    assertThat(run(B, "recover", "{'name':'data','from':'%s'}".formatted(B.value())))
        .contains("healthy");
    assertHolds(file(A), 1);
    assertThat(files(A, ".aside")).hasSize(1);
    assertThat(run(B, "verify", "{'name':'data'}")).contains("\"difference\":\"\"");
  }

  @Test
  void rebuild_fromADamagedFile_keepsTheGoodBlocks() throws Exception {
    stop(A, B);
    damageWithoutChecksums(A);
    start(A);
    assertThat(io(A, "write -P 2 0 1M")).isTrue();
    start(B);
    awaitList("healthy", "--put-back' with the numbers [1]", "--put-back 1' undoes that");

    assertThat(run(A, "recover", "{'name':'data','from':'%s','put-back':1}".formatted(A.value())))
        .contains("healthy")
        .doesNotContain("undoes that");
    assertThat(io(B, "read -P 2 0 1M")).isTrue();
    assertThat(io(B, "read -P 1 1M 1M")).isTrue();
  }

  @Test
  void rebuild_fromBlocksThatMatchTheirChecksums_raisesNoDoubt() throws Exception {
    stop(B);
    assertThat(io(A, "write -P 2 0 1M")).isTrue();
    stop(A);
    start(A, B);

    awaitList("healthy", "--put-back' with the numbers [1]");
    assertThat(run(A, "list", "")).doesNotContain("undoes that");
  }

  @Test
  void scrub_findsADifferenceWhileTheVolumeIsServed() throws Exception {
    stop(A, B);
    fleet.settings().set("scrub-interval", "1s");
    start(B, A);
    awaitList("healthy");
    // The checksums go with the data, so neither copy can be told to be the damaged one.
    Path sums = files(B, ".sums").getFirst();
    overwrite(sums, 4096, 4, 0);
    overwrite(sums, Files.size(sums) / 2 + 4096, 4, 0);
    overwrite(file(B), 0, 4096, 0);
    awaitList("degraded", "first at byte 0");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restore_keepsTheWritesAfterTheBackup(boolean oldCopyIsWrittenFirst) throws Exception {
    List<KeyValueStore.Entry> backup = fleet.store().list("volumes/");
    stop(A);
    assertThat(io(B, "write -P 2 0 2M")).isTrue();
    stop(B);
    restore(backup);

    start(A);
    assertThat(io(A, oldCopyIsWrittenFirst ? "write -P 3 0 2M" : "read -P 1 0 2M")).isTrue();
    start(B);

    awaitList(
        "healthy", oldCopyIsWrittenFirst ? "has set aside" : "the copy on %s is up".formatted(A));
    assertHolds(oldCopyIsWrittenFirst ? files(B, ".aside").getFirst() : file(A), 2);
    assertHolds(file(B), oldCopyIsWrittenFirst ? 3 : 2);
  }

  @Test
  void restore_ofAMarkForDeletion_keepsTheOnlyFile() throws Exception {
    run(A, "create", "{'name':'one','size':'1MiB'}");
    run(A, "snapshot", "{'name':'one','snapshot':'s'}");
    List<KeyValueStore.Entry> backup = fleet.store().list("");
    start(C);
    run(A, "move", "{'name':'one','to':'%s'}".formatted(C.value()));
    String move = "{'name':'s','snapshot':true,'to':'%s'}".formatted(C.value());
    run(C, "move", move);
    await().atMost(Duration.ofSeconds(10)).until(() -> files(A, "").size() == 2);
    List<String> ids =
        files(C, "").stream().map(it -> it.toFile().getName().substring(0, 32)).distinct().toList();
    stop(A, B, C);

    restore(backup);
    fleet.store().set("trash/" + C, Json.bytes(Map.of("ids", ids)));
    start(A, B, C);
    run(C, "forwarded", "{'operation':'empty-trash'}");

    assertThat(run(C, "move", move)).contains(C.value());
    assertThat(run(C, "recover", "{'name':'one','from':'%s'}".formatted(C.value())))
        .contains("healthy");
    assertThat(run(C, "create", "{'name':'two','from-snapshot':'s'}")).contains("healthy");
  }

  @Test
  void file_fromTheMiddleOfARunOfWrites_isOlderAfterAStop() throws Exception {
    Process client = client(A).start();
    try (Writer commands = client.outputWriter(UTF_8);
        BufferedReader answers = client.inputReader(UTF_8)) {
      commands.append("write -P 2 0 2M\n").flush();
      assertThat(answers.readLine() + answers.readLine()).contains("wrote");
      byte[] older = Files.readAllBytes(file(A));
      commands.append("write -P 3 0 2M\n").flush();
      assertThat(answers.readLine()).contains("wrote");
      stop(A);
      stop(B);
      Files.write(file(A), older);
    }

    start(B, A);

    awaitList("healthy", "the copy on %s is up to date".formatted(A));
    assertHolds(file(A), 3);
  }

  @Test
  void copy_thatMissedNoWrite_takesOver_andOneThatDid_needsARecovery() throws Exception {
    stop(B);
    awaitList("degraded", "serves no volumes");
    stop(A);
    awaitList("unavailable");
    start(B);
    assertThat(io(B, "write -P 2 0 2M")).isTrue();

    stop(B);
    start(A);
    awaitList("unavailable");
    stop(A);
    start(A);
    HarnessTask recovery =
        slot(A).submit("recover", "{\"name\":\"data\",\"from\":\"%s\"}".formatted(A.value()));
    awaitList("degraded");
    start(B);
    assertThat(recovery.result()).contains("healthy");
    assertHolds(file(B), 1);
    assertHolds(files(B, ".aside").getFirst(), 2);
  }

  @Test
  void client_withoutAName_keepsItsVolumeThroughMovesAndAFailover() throws Exception {
    start(C);
    Process client = client(C).start();
    try (Writer commands = client.outputWriter(UTF_8);
        BufferedReader answers = client.inputReader(UTF_8)) {
      awaitList("an NBD client on " + C);
      String toC = "{'name':'data','to':'%s'}".formatted(C.value());
      assertThat(run(A, "move", toC)).doesNotContain(A.value());
      assertThat(run(A, "move", toC)).contains("\"replicas\":2");
      await().atMost(Duration.ofSeconds(10)).until(() -> files(A, "").isEmpty());
      run(A, "replicate", "{'name':'data','replicas':3}");
      run(A, "move", "{'name':'data','to':'%s'}".formatted(A.value()));
      stop(A);
      awaitList("degraded");
      assertThat(client(C, "-c", "write -P 9 0 2M").start().waitFor()).isNotZero();

      commands.write("write -P 2 0 2M\n");
      commands.flush();
      assertThat(answers.readLine()).contains("wrote");
    } finally {
      client.waitFor();
    }
    assertThat(run(B, "replicate", "{'name':'data','replicas':1}")).contains("healthy");
    assertThat(io(B, "read -P 2 0 2M")).isTrue();
  }

  @Test
  void drain_movesOnlyLastCopies_andARemovalReplacesTheRest() throws Exception {
    start(C);
    run(A, "create", "{'name':'single','size':'1MiB'}");
    String step = "{'node':'" + A.value() + "','step':'%s'}";

    assertThat(run(B, "mycelium.drain", step.formatted("drain")))
        .contains("\"last\":[\"volume single\"]");
    assertThat(run(B, "mycelium.drain", step.formatted("move"))).contains("\"last\":[]");
    await().atMost(Duration.ofSeconds(10)).until(() -> files(A, ".raw").size() == 1);
    stop(A);
    run(B, "mycelium.drain", step.formatted("removed"));

    await()
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(
            () ->
                assertThat(fleet.run("list", ""))
                    .doesNotContain("degraded", "unavailable", A.value()));
    assertThat(io(C, "read -P 1 0 2M")).isTrue();
  }

  @Test
  void node_servesMoreThanAHundredCopies() {
    List<HarnessTask> creations =
        Stream.iterate(0, it -> it + 1)
            .limit(101)
            .map(
                it ->
                    slot(A)
                        .submit(
                            "create",
                            "{\"name\":\"v%d\",\"size\":\"1MiB\",\"replicas\":2}".formatted(it)))
            .toList();

    assertThat(creations).allSatisfy(it -> assertThat(it.result()).contains("healthy"));
  }
}
