package io.mycelium.storage;

import static io.mycelium.storage.volume.VolumeException.FIELDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.api.NodeId;
import io.mycelium.api.json.Json;
import io.mycelium.kit.harness.HarnessSlot;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node changes between this version and the released one, which keeps no checksums. */
@Tag("storage")
class ReleasedVersionTest extends TwoCopies {
  private static final String RELEASE_COMMIT = "0f72e24b";
  private static final String DATA = "{'name':'data'}";

  private HarnessSlot loaded;
  private Path folder;
  private Path released;

  private NodeId node() {
    return fleet.members().self().node();
  }

  @BeforeEach
  void prepare(@TempDir Path temp) throws Exception {
    released = temp;
    copyRelease();
    loaded = fleet.slot();
    folder = Path.of(loaded.run("folder", ""));
  }

  private void replace(Supplier<HarnessSlot> next) {
    stop(node());
    var _ = loaded.unload();
    loaded = next.get();
    use(node(), loaded);
  }

  private void runCurrent() {
    replace(fleet::load);
  }

  private void runReleased() {
    replace(() -> fleet.loadBeside(released));
  }

  /** Streams connect only components of one name, so the copy gets the test's, and no commands. */
  private void copyRelease() throws Exception {
    Process build =
        new ProcessBuilder("../../compatibility/build-release", RELEASE_COMMIT)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String release = new String(build.getInputStream().readAllBytes(), UTF_8).strip();
    assertThat(build.waitFor()).isZero();
    Path bundle = Path.of(release, "components/storage-management/target/bundle");
    try (Stream<Path> files = Files.walk(bundle)) {
      for (Path file : files.skip(1).toList()) {
        Files.copy(file, released.resolve(bundle.relativize(file)));
      }
    }
    Path declaration = released.resolve("declaration.json");
    Map<String, Object> fields = new HashMap<>(Json.object(Files.readAllBytes(declaration)));
    fields.put("component", "component-under-test");
    fields.remove("extension");
    Files.write(declaration, Json.bytes(fields));
  }

  private Path ownFile() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(it -> it.toString().endsWith(".raw")).findAny().orElseThrow();
    }
  }

  private void serveOn(NodeId primary) {
    run(A, "move", "{'name':'data','to':'%s'}".formatted(primary.value()));
  }

  @Test
  void releasedVersion_besideThisOne_sharesAVolume_andSuppliesOnlyGoodBlocks() throws Exception {
    runReleased();
    run(A, "move", "{'name':'data','from':'%s','to':'%s'}".formatted(B.value(), node().value()));
    overwrite(file(A), 0, 1, 7);
    assertThat(io(A, "read -P 1 0 2M")).isTrue();
    overwrite(file(A), 0, 1, 7);
    overwrite(ownFile(), 0, 1, 8);
    assertThat(io(A, "read 0 2M")).isFalse();
    assertThat(io(A, "write -P 2 0 2M")).isTrue();
    awaitList("healthy");

    serveOn(node());
    assertThat(io(node(), "write -P 3 0 2M")).isTrue();
    serveOn(A);
    assertThat(io(A, "read -P 3 0 2M")).isTrue();
    assertThat(run(A, "verify", DATA)).contains("healthy", "\"repaired\":\"\"");
    overwrite(file(A), 0, 1, 7);
    assertThat(io(A, "read -P 3 0 2M")).isTrue();
  }

  @Test
  void volume_ofTheReleasedVersion_gainsChecksums_alsoAfterARollback() throws Exception {
    runReleased();
    stop(A, B);
    fleet.store().list("volumes/").forEach(it -> fleet.store().set(it.key(), "{}".getBytes(UTF_8)));
    run(node(), "create", "{'name':'data','size':'2MiB'}");
    for (int round = 1; round <= 2; round++) {
      runReleased();
      assertThat(io(node(), "write -P %d 0 2M".formatted(round))).isTrue();
      runCurrent();
      await().atMost(Duration.ofSeconds(20)).until(this::isScrubbed);
      assertThat(io(node(), "read -P %d 0 2M".formatted(round))).isTrue();
      overwrite(ownFile(), 0, 1, 7);
      assertThat(io(node(), "read 0 2M")).isFalse();
    }
  }

  private boolean isScrubbed() {
    return fleet.store().list("volumes/").stream()
        .map(entry -> FIELDS.read(entry.value()).object("data").object("copies").object("damage"))
        .anyMatch(damage -> damage.number("scrubbed-at") > 0);
  }

  @Test
  void releasedVersion_thatWritesUnderAnUnchangedLabel_causesNoFalseAlarm() throws Exception {
    runCurrent();
    run(A, "move", "{'name':'data','from':'%s','to':'%s'}".formatted(B.value(), node().value()));
    Process client = client(A).start();
    try (Writer commands = client.outputWriter(UTF_8);
        BufferedReader answers = client.inputReader(UTF_8)) {
      commands.append("write -P 2 0 2M\n").flush();
      assertThat(answers.readLine()).contains("wrote");
      // A replica that stops keeps its writable label, under which the next version may go on.
      stop(node());
      stop(A);
    }
    byte[] file = Files.readAllBytes(ownFile());
    runReleased();
    stop(node());
    Arrays.fill(file, 0, SIZE, (byte) 3);
    Files.write(ownFile(), file);

    runCurrent();
    run(node(), "release", DATA);
    assertThat(io(node(), "read -P 3 0 2M")).isTrue();
  }
}
