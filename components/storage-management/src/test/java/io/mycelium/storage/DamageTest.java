package io.mycelium.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.api.NodeId;
import io.mycelium.api.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Blocks and checksums change on disk behind the component's back. */
@Tag("storage")
class DamageTest extends TwoCopies {
  private static final String DATA = "{'name':'data'}";
  private static final int LAST = SIZE - 4096;
  private static final String LOST =
      "1 damaged blocks of 4 KiB have no good copy, the first at byte " + LAST;

  private String refusal(NodeId node, String operation, String input) {
    return slot(node).submit(operation, input.replace('\'', '"')).failure();
  }

  private void keepOneCopy() {
    assertThat(run(A, "replicate", "{'name':'data','replicas':1}")).contains("healthy");
  }

  private static String on(NodeId node, String input) {
    return input.formatted(node.value());
  }

  @Test
  void read_ofADamagedBlock_getsTheOtherCopy_whichRepairsIt() throws Exception {
    overwrite(file(A), LAST + 9, 1, 7);
    overwrite(file(A), 0, 3 * 4096, 0);
    overwrite(file(B), 1 << 20, 1, 7);

    assertThat(io(B, "read -P 1 5 2097000")).isTrue();
    assertHolds(file(A), 1);
    awaitList("healthy", "4 damaged blocks or checksums were repaired, the last on " + A);
    assertThat(run(A, "verify", DATA)).contains("\"repaired\":\"5 damaged", "\"difference\":\"\"");
    assertHolds(file(B), 1);
  }

  @Test
  void block_thatIsDamagedInBothCopies_failsUntilItIsWrittenWhole() throws Exception {
    overwrite(file(A), LAST, 1, 7);
    overwrite(file(B), LAST, 1, 8);

    assertThat(io(A, "read 0 2M")).isFalse();
    assertThat(io(A, "read -P 1 0 " + LAST)).isTrue();
    awaitList("degraded", LOST);
    assertThat(run(A, "verify", DATA)).contains(LOST, "\"difference\":\"\"");
    assertThat(refusal(A, "snapshot", "{'name':'data','snapshot':'s'}"))
        .contains(LOST, "--accept-damage");
    assertThat(refusal(A, "create", "{'name':'clone','from-volume':'data'}")).contains(LOST);
    assertThat(io(A, "write -P 2 %d 512".formatted(LAST + 512))).isTrue();
    assertThat(io(A, "read %d 512".formatted(LAST))).isFalse();
    assertThat(io(A, "write -P 1 %d 4096".formatted(LAST))).isTrue();
    assertThat(io(A, "read -P 1 0 2M")).isTrue();
    awaitList("healthy");
  }

  @Test
  void scrub_repairsAReplica_andFindsDamageInAnIdleVolumeWithOneCopy() throws Exception {
    run(A, "snapshot", "{'name':'data','snapshot':'s'}");
    Path first = file(A);
    run(A, "create", "{'name':'idle','from-snapshot':'s'}");
    stop(A, B);
    overwrite(
        files(A, ".raw").stream().filter(it -> !it.equals(first)).findAny().orElseThrow(),
        LAST,
        1,
        7);
    fleet.settings().set("scrub-interval", "1s");
    start(B, A);
    awaitList(LOST);

    overwrite(file(B), 0, 1, 7);
    awaitList("were repaired, the last on " + B);
    assertHolds(file(B), 1);
  }

  @Test
  void scrub_findsADamagedSnapshot() throws Exception {
    run(A, "snapshot", "{'name':'data','snapshot':'s'}");
    overwrite(files(A, ".blocks").getFirst(), LAST, 1, 7);
    stop(A);
    fleet.settings().set("scrub-interval", "1s");
    start(A);
    await()
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(
            () ->
                assertThat(new String(fleet.store().list("snapshots/").getFirst().value(), UTF_8))
                    .contains("\"lost\":\"snapshot s", "wrong checksum"));
  }

  @Test
  void read_withoutRoomForChecksums_isServed_andSaysSo() throws Exception {
    keepOneCopy();
    stop(A);
    Files.delete(files(A, ".sums").getFirst());
    overwrite(Files.createFile(file(A).resolveSibling("filler")), 252 << 20, 1, 0);
    start(A);
    assertThat(io(A, "write -P 2 0 1M")).isTrue();
    assertThat(io(A, "read -P 1 1M 1M")).isTrue();
    awaitList("healthy", "has no room for checksums");
  }

  @Test
  void snapshot_ofADamagedPrimary_hasTheGoodContent() throws Exception {
    overwrite(file(A), LAST, 1, 7);
    run(A, "snapshot", "{'name':'data','snapshot':'s'}");
    run(A, "recover", "{'name':'data','from-snapshot':'s'}");
    assertThat(io(B, "read -P 1 0 2M")).isTrue();
  }

  @Test
  void rebuild_fromADamagedCopy_repairsIt_butNotWithOutdatedBlocks() throws Exception {
    stop(B);
    assertThat(io(A, "write -P 2 1M 1M")).isTrue();
    overwrite(file(A), 0, 1, 7);
    // The damage makes the page equal to its outdated copy.
    overwrite(file(A), LAST, 4096, 1);
    start(B);
    awaitList(
        LOST,
        "1 damaged blocks or checksums were repaired",
        "the copy on %s is up to date".formatted(B));

    run(A, "move", on(B, "{'name':'data','to':'%s'}"));
    assertThat(io(B, "read -P 1 0 1M")).isTrue();
    assertThat(io(B, "read -P 2 1M %d".formatted(LAST - (1 << 20)))).isTrue();
    assertThat(io(B, "read %d 4096".formatted(LAST))).isFalse();
  }

  @Test
  void copy_isGivenUp_onlyAfterItHasRepairedTheOther() throws Exception {
    overwrite(file(A), LAST, 1, 7);
    keepOneCopy();
    assertHolds(file(A), 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"replaced", "given up", "outdated and given up"})
  void absentCopy_withTheOnlyGoodBlock_isKept_andRepairsOnItsReturn(String fate) throws Exception {
    stop(B);
    if (fate.startsWith("outdated")) {
      assertThat(io(A, "write -P 1 0 4096")).isTrue();
    }
    overwrite(file(A), LAST, 1, 7);
    if (fate.equals("replaced")) {
      start(C);
      run(A, "mycelium.drain", on(B, "{'node':'%s','step':'removed'}"));
      awaitList(LOST, "the copy on %s is up to date".formatted(C));
    } else {
      run(A, "replicate", "{'name':'data','replicas':1}");
    }
    start(B);
    fleet.store().set("trash/" + B, Json.bytes(Map.of("ids", List.of(id()))));
    run(B, "forwarded", "{'operation':'empty-trash'}");
    assertThat(files(B, ".raw")).hasSize(1);

    run(A, "replicate", "{'name':'data','replicas':%d}".formatted(fate.equals("replaced") ? 3 : 2));
    assertThat(io(A, "read -P 1 0 2M")).isTrue();
  }

  private String id() throws Exception {
    return file(A).toFile().getName().replace(".raw", "");
  }

  @Test
  void interruptedScrub_goesOnWhereItWas() throws Exception {
    keepOneCopy();
    stop(A);
    overwrite(file(A), 0, 1, 7);
    overwrite(file(A), LAST, 1, 7);
    // A recovery makes a scrub due.
    run(A, "recover", on(A, "{'name':'data','from':'%s'}"));
    Path position = Files.writeString(file(A).resolveSibling(id() + ".scrub"), "1");

    start(A);

    await().atMost(Duration.ofSeconds(5)).until(() -> Files.notExists(position));
    awaitList("at least " + LOST);
    assertThat(run(A, "verify", DATA)).contains("2 damaged blocks");
  }

  @Test
  void lostBlock_staysLostThroughAMoveAndARecovery_untilItIsAccepted() throws Exception {
    keepOneCopy();
    overwrite(file(A), LAST, 4096, 0);
    start(C);
    run(A, "move", on(C, "{'name':'data','to':'%s'}"));
    assertThat(io(C, "read 0 2M")).isFalse();
    run(C, "recover", on(C, "{'name':'data','from':'%s'}"));
    assertThat(io(C, "read 0 2M")).isFalse();
    assertThat(refusal(C, "attach", "{'user':'a'}")).contains(LOST);

    assertThat(run(C, "recover", on(C, "{'name':'data','from':'%s','accept-damage':true}")))
        .contains("healthy");
    assertThat(io(C, "read -P 0 %d 4096".formatted(LAST))).isTrue();
    assertThat(io(C, "read -P 1 0 " + LAST)).isTrue();
  }

  @Test
  void lostBlock_staysLost_whenCopiesLoseTheirChecksums() throws Exception {
    overwrite(file(A), LAST, 1, 7);
    overwrite(file(B), LAST, 1, 8);
    assertThat(run(A, "verify", DATA)).contains(LOST);
    stop(A, B);
    Files.delete(files(A, ".sums").getFirst());
    start(B, A);
    awaitList(LOST, "the copy on %s is up to date".formatted(A));
    assertThat(io(A, "read %d 4096".formatted(LAST))).isFalse();

    stop(A, B);
    Files.delete(files(A, ".sums").getFirst());
    Files.write(files(B, ".sums").getFirst(), new byte[100]);
    start(A, B);
    awaitList("unavailable", "has lost blocks and no checksums");
    assertThat(refusal(A, "recover", on(A, "{'name':'data','from':'%s'}")))
        .contains("--accept-damage");
    assertThat(run(A, "recover", on(A, "{'name':'data','from':'%s','accept-damage':true}")))
        .contains("healthy");
    assertThat(io(A, "read -P 1 0 " + LAST)).isTrue();
  }

  @Test
  void verify_afterDirectUseWithoutAResident_claimsNoChecksums() throws Exception {
    keepOneCopy();
    stop(A, B);
    run(A, "attach", "{'user':'a'}");
    assertThat(run(A, "verify", DATA)).contains("\"checksums\":false");
    run(A, "detach", "{'user':'a'}");

    assertThat(run(A, "verify", DATA)).contains("\"checksums\":false");
  }

  @ParameterizedTest
  @ValueSource(strings = {"one", "all", "cut"})
  void checksums_thatAreDamaged_areMadeAnew(String damage) throws Exception {
    keepOneCopy();
    Path sums = files(A, ".sums").getFirst();
    switch (damage) {
      case "one" -> overwrite(sums, 4096, 1, 7);
      case "all" -> overwrite(sums, 0, (int) Files.size(sums), 7);
      default -> Files.write(sums, new byte[100]);
    }
    assertThat(io(A, "read -P 1 0 2M")).isTrue();
    assertThat(run(A, "verify", DATA))
        .contains("healthy", "1 damaged blocks or checksums were repaired");

    overwrite(file(A), LAST, 1, 7);
    assertThat(io(A, "read 0 2M")).isFalse();
  }

  @Test
  void checksums_surviveAnExpansion_andReturnAfterDirectUse() throws Exception {
    keepOneCopy();
    overwrite(file(A), LAST, 1, 7);
    run(A, "expand", "{'name':'data','size':'40MiB'}");
    assertThat(run(A, "verify", DATA)).contains(LOST);
    stop(A);
    // A crash has interrupted the renaming of the larger file.
    Path sums = files(A, ".sums").getFirst();
    Files.move(sums, Path.of(sums.toString().replace(".sums", ".draft-sums")));
    start(A);
    assertThat(io(A, "read -P 0 2M 30M")).isTrue();
    assertThat(run(A, "verify", DATA)).contains(LOST);
    assertThat(io(A, "write -P 1 0 2M")).isTrue();
    awaitList("healthy");

    overwrite(Path.of(run(A, "attach", "{'user':'a'}")), 0, SIZE, 3);
    run(A, "detach", "{'user':'a'}");
    await().atMost(Duration.ofSeconds(20)).until(() -> files(A, ".sums").size() == 1);
    assertThat(run(A, "verify", DATA)).contains("healthy");
    assertThat(io(A, "read -P 3 0 2M")).isTrue();
    overwrite(file(A), LAST, 1, 7);
    assertThat(io(A, "read 0 2M")).isFalse();
  }
}
