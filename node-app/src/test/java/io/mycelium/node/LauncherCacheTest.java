package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When the launcher makes, uses and deletes start-up caches. */
@Tag("slow")
final class LauncherCacheTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String MODE = "MYCELIUM_STARTUP_CACHE";
  private static final String FLAG = "-XX:AOTCache";
  private static final String CACHE = FLAG + "=(.*\\.aot)";

  @TempDir private Path temp;

  @SuppressWarnings("NullAway.Init")
  private FakeCheckout checkout;

  @BeforeEach
  void create() throws Exception {
    checkout = new FakeCheckout(temp);
    checkout.environment().put(MODE, "wait");
  }

  @Test
  void up_byDefault_makesOneCacheLaterInTheBackground_atLowPriorityAndWithoutSecrets()
      throws Exception {
    checkout.environment().remove(MODE);
    checkout.environment().put("MYCELIUM_TOKEN", "secret");
    Path hold = Files.createFile(temp.resolve("hold"));
    Path begun = delay();
    // The pipeline ends only when no process has the pipe, which is also on descriptor 7.
    FakeCheckout.script(temp.resolve("piped"), "\"$1/mycelium\" up 2>&1 7>&1 | cat");
    try {
      assertThat(checkout.through(temp.resolve("piped"))).doesNotContain(FLAG, "making");
      await().atMost(LIMIT).until(() -> Files.exists(begun));
      checkout.done("join");
      assertThat(trainings()).isEmpty();
      Files.delete(begun);
      await().atMost(LIMIT).until(() -> !trainings().isEmpty());
      assertThat(checkout.done("demo")).doesNotContain(FLAG);
    } finally {
      Files.delete(hold);
    }

    await().atMost(LIMIT).until(() -> checkout.done("doctor").contains(FLAG));
    assertThat(trainings()).containsExactly("nice=19 token=");
    assertThat(caches()).singleElement().matches(it -> it.startsWith(temp.resolve("home/.cache")));
  }

  @Test
  void eachKindOfProcess_hasItsOwnCache_andOnlyShortCommandsLackC2() throws Exception {
    String c1 = "-XX:TieredStopAtLevel=1";

    assertThat(checkout.done("up")).contains("/warden.aot").doesNotContain(c1);
    assertThat(checkout.done("up", "--detach")).contains("/command.aot", c1);
    assertThat(checkout.done("get", "nodes")).contains("/command.aot", c1);
    assertThat(checkout.done("audit", "verify")).contains("/command.aot").doesNotContain(c1);
  }

  @Test
  void worker_neitherMakesNorMapsACache_andItsWardenHasASmallHeapAndNoC2() throws Exception {
    Path data = Files.createDirectory(temp.resolve("a worker"));
    Files.writeString(data.resolve("machine.json"), "{\"peer\":\"127.0.0.1\"}");
    assertThat(checkout.done("join", "host", "--worker")).contains("-Xms8m", "TieredStopAtLevel");
    assertThat(checkout.done("up", "--data", data.toString()))
        .contains("-Xms8m", "TieredStopAtLevel");
    assertThat(trainings()).isEmpty();

    assertThat(checkout.done("up")).contains(FLAG);

    assertThat(checkout.done("join", "host", "--worker")).doesNotContain(".aot");
    assertThat(checkout.done("up", "--data=" + data, "--detach")).doesNotContain(".aot");
    checkout.environment().put("MYCELIUM_DATA", data.toString());
    assertThat(checkout.done("up")).doesNotContain(".aot");
  }

  @Test
  void join_inTheBackground_makesACacheOnlyIfTheMachineHasBecomeAMember() throws Exception {
    checkout.environment().remove(MODE);
    Path begun = delay();
    Path data = temp.resolve("joined");
    checkout.done("join", "host", "--data", data.toString());
    await().atMost(LIMIT).until(() -> Files.deleteIfExists(begun));
    await().atMost(LIMIT).until(() -> !isTrainerRunning());
    assertThat(trainings()).isEmpty();

    checkout.done("join", "host", "--data", data.toString());
    Files.createDirectories(data.resolve("journal"));
    await().atMost(LIMIT).until(() -> Files.deleteIfExists(begun));
    await().atMost(LIMIT).until(() -> checkout.done("doctor").contains(FLAG));
  }

  @Test
  void warden_ofAMemberOnADatabase_mapsNoCache_butNamesThatOfItsNode() throws Exception {
    Path data = temp.resolve("member");
    Path connection =
        Files.createDirectories(data.resolve("journal")).resolve("journal.connection");
    Files.writeString(data.resolve("machine.json"), "{\"peer\":\"127.0.0.1\"}");
    Files.writeString(connection, "password=\npostgresql=postgresql\\://fleet@host/fleet\n");

    assertThat(
            List.of(
                checkout.done("join", "host"),
                checkout.done("up", "--journal", "cassandra://host/fleet"),
                checkout.done("up", "--data", data.toString())))
        .allSatisfy(
            flags ->
                assertThat(flags)
                    .contains("-Xms8m", "/startup.aot")
                    .doesNotContain(FLAG, "TieredStopAtLevel"));
  }

  @Test
  void cache_hasAFixedAddress_onlyInCommands() throws Exception {
    String fixed = "-XX:ArchiveRelocationMode=0";

    assertThat(checkout.done("up")).contains(FLAG).doesNotContain(fixed);
    assertThat(checkout.done("get", "nodes")).contains(fixed);
  }

  @Test
  void cache_thatLacksAFile_isNotUsed_andIsMadeAgain() throws Exception {
    Files.delete(FakeCheckout.pathIn(checkout.done("up"), CACHE));

    assertThat(checkout.done("doctor")).doesNotContain(FLAG);
    assertThat(FakeCheckout.pathIn(checkout.done("up"), CACHE)).exists();
  }

  @Test
  void demo_byDefault_makesNoCache() throws Exception {
    checkout.environment().remove(MODE);

    assertThat(checkout.done("demo")).contains("this is 25");
    assertThat(temp.resolve("home")).isEmptyDirectory();
  }

  @Test
  void caches_inDifferentFolders_areMadeOneAfterTheOther() throws Exception {
    Path hold = Files.createFile(temp.resolve("hold"));
    Process first = checkout.start("up");
    Process second;
    try {
      await().atMost(LIMIT).until(() -> !trainings().isEmpty());
      checkout.environment().put("XDG_CACHE_HOME", temp.resolve("xdg").toString());
      second = checkout.start("up");
      assertThat(second.inputReader().readLine()).startsWith("waiting for another process");
      assertThat(trainings()).hasSize(1);
    } finally {
      Files.delete(hold);
    }

    assertThat(first.waitFor()).isZero();
    assertThat(second.waitFor()).isZero();
    assertThat(trainings()).hasSize(2);
  }

  @Test
  void bench_byDefault_waitsForTheCache() throws Exception {
    checkout.environment().remove(MODE);
    checkout.environment().put("XDG_CACHE_HOME", temp.resolve("xdg").toString());

    assertThat(FakeCheckout.pathIn(checkout.done("bench"), CACHE))
        .startsWith(temp.resolve("xdg/mycelium"));
  }

  @Test
  void cache_turnedOff_isNeitherMadeNorUsed() throws Exception {
    checkout.environment().put(MODE, "off");
    assertThat(checkout.done("bench")).doesNotContain(FLAG);
    assertThat(temp.resolve("home")).isEmptyDirectory();

    checkout.environment().put(MODE, "wait");
    assertThat(checkout.done("up")).contains(FLAG);
    checkout.environment().put(MODE, "off");
    assertThat(checkout.done("up")).doesNotContain(FLAG);
  }

  @Test
  void mode_thatIsUnknown_isRefusedWithTheChoices() throws Exception {
    checkout.environment().put(MODE, "no");

    assertThat(checkout.refused("up")).contains(MODE + " is 'no'", "background, wait or off");
  }

  @Test
  void up_withoutAUsableHome_startsWithoutCacheAndWithoutMessage() throws Exception {
    Files.createFile(temp.resolve("home/.cache"));
    assertThat(checkout.done("up")).startsWith("this is 25").doesNotContain(FLAG);

    checkout.environment().put("HOME", temp.resolve("missing").toString());
    assertThat(checkout.done("up")).startsWith("this is 25").doesNotContain(FLAG);
    assertThat(temp.resolve("missing")).doesNotExist();

    checkout.environment().remove("HOME");
    assertThat(checkout.done("up")).startsWith("this is 25").doesNotContain(FLAG);
  }

  @Test
  void training_thatFails_isNotRepeatedAtOnce_andTheProgramStarts() throws Exception {
    Files.createFile(temp.resolve("broken"));

    assertThat(checkout.done("up")).contains("could not be made", "this is 25");
    assertThat(checkout.done("up")).contains("this is 25").doesNotContain(FLAG);
    assertThat(trainings()).hasSize(1);
  }

  @Test
  void training_thatFailsInTheBackground_isRepeatedWhenTheMachineIsIdle() throws Exception {
    checkout.environment().remove(MODE);
    Path broken = Files.createFile(temp.resolve("broken"));
    Path load = Files.writeString(temp.resolve("load"), "9999");
    Path pausing = delay();
    Files.deleteIfExists(temp.resolve("tools/cut"));
    FakeCheckout.script(
        temp.resolve("tools/cut"),
        "[ \"$3\" = /proc/loadavg ] && exec cat '%s'; exec '%s' \"$@\""
            .formatted(load, BareShell.find("cut")));
    checkout.done("up");
    // The first pause precedes the training, and the second ends on a busy machine.
    for (int pause = 0; pause < 2; pause++) {
      await().atMost(LIMIT).until(() -> Files.deleteIfExists(pausing));
    }
    await().atMost(LIMIT).until(() -> Files.exists(pausing));
    assertThat(trainings()).hasSize(1);

    Files.delete(broken);
    Files.writeString(load, "0");
    Files.delete(pausing);

    await().atMost(LIMIT).until(() -> checkout.done("doctor").contains(FLAG));
    assertThat(trainings()).hasSize(2);
  }

  @Test
  void launcher_inAFolderThatWasMoved_makesAStartUpCacheOfItsOwn() throws Exception {
    assertThat(checkout.done("up")).contains(FLAG);
    assertThat(checkout.done("doctor")).contains(FLAG);

    checkout.moveTo(temp.resolve("moved"));

    assertThat(checkout.done("doctor")).contains("doctor").doesNotContain(FLAG);
    assertThat(checkout.done("up")).contains(FLAG);
    assertThat(caches()).hasSize(1);
  }

  @Test
  void caches_beyondTheLastThree_areDeletedUnlessInUse() throws Exception {
    checkout.done("up");
    Process running = checkout.stay();
    try {
      Path inUse = FakeCheckout.pathIn(running.inputReader().readLine(), CACHE);
      for (int update = 2; update <= 6; update++) {
        Files.writeString(
            temp.resolve("jdks/jdk-25/release"), "JAVA_VERSION=\"25.0.%d\"\n".formatted(update));
        assertThat(checkout.done("up")).contains(FLAG);
      }

      assertThat(caches()).hasSize(4).contains(inUse);
    } finally {
      running.getOutputStream().close();
      running.waitFor();
    }
  }

  /** Has the delay of a training run create the returned file, and last until it is deleted. */
  private Path delay() throws IOException {
    Path begun = temp.resolve("delayed");
    Files.delete(temp.resolve("tools/sleep"));
    FakeCheckout.script(
        temp.resolve("tools/sleep"),
        """
        [ "$1" = 120 ] || exec '%1$s' "$1"
        touch '%2$s'
        while [ -e '%2$s' ]; do '%1$s' 0.05; done
        """
            .formatted(BareShell.find("sleep"), begun));
    return begun;
  }

  private boolean isTrainerRunning() {
    return ProcessHandle.allProcesses()
        .flatMap(process -> process.info().commandLine().stream())
        .anyMatch(line -> line.contains("startup-cache background " + temp));
  }

  private List<String> trainings() throws IOException {
    Path file = temp.resolve("trainings");
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  private List<Path> caches() throws IOException {
    try (Stream<Path> files = Files.walk(temp.resolve("home"))) {
      return files.filter(file -> file.endsWith("command.aot")).toList();
    }
  }
}
