package io.mycelium.testbed.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.HostInternals;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.support.DeployFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The unit of a fleet directory, its copies, other users and wrong clocks. It enables no unit. */
@Tag("machine")
final class MachineEndToEnd {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final String HOST = "127.0.64.1";
  private static final String MYCELIUM = DeployFiles.HOME.resolve("mycelium").toString();

  /** The name has characters that a unit must quote. */
  private static final String FLEET = "the fleet's 100%";

  @TempDir private Path temp;

  @AfterEach
  void stop() {
    for (String data : List.of("worker", "copy", FLEET)) {
      var _ = TestPrograms.run(shell("m down --data \"$1\"", data));
    }
  }

  /** A script in the test's folder, in which {@code m} is the program. */
  private ProcessBuilder shell(String script, Object... arguments) {
    ProcessBuilder builder =
        TestPrograms.builder(TestPrograms.script("m() { \"$M\" \"$@\"; }\n" + script, arguments));
    builder.environment().put("M", MYCELIUM);
    builder.environment().put("MYCELIUM_SKIP_BUILD", "1");
    builder.environment().put("MYCELIUM_DATA", temp.resolve(FLEET).toString());
    return builder.directory(temp.toFile());
  }

  private String done(String script, Object... arguments) {
    return TestPrograms.done(shell(script, arguments));
  }

  private Verbs.Ended under(HostInternals.SteppedClock clock, String script) {
    return TestPrograms.run(shell("\"$@\" " + script, clock.around(MYCELIUM).toArray()));
  }

  private void publishNap() {
    done(
        """
        mkdir nap
        printf 'component: nap\\noperations:\\n  main:\\n    command: [sleep, 600]\\n' >nap/component.yaml
        m publish nap
        """);
  }

  @Test
  void unitsCommand_startsTheFleet_whoseProgramOutlivesACopy() throws Exception {
    done("mkdir \"$MYCELIUM_DATA\"; m up --nodes 1 --detach; m down");
    String unit = done("m autostart enable --print | tee test.service");
    assertThat(done("systemd-analyze verify --man=no test.service")).doesNotContain("test.service");

    // A shell reads these quotes as systemd does.
    String command =
        unit.lines().filter(line -> line.startsWith("ExecStart=")).findFirst().orElseThrow();
    Process service =
        shell("unset MYCELIUM_DATA; exec " + command.replace("ExecStart=", "").replace("%%", "%"))
            .redirectOutput(temp.resolve("service.log").toFile())
            .start();
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> Files.readString(temp.resolve("service.log")).contains("READY"));
    publishNap();
    done(
        """
        m task submit --id nap --component nap --operation main
        m wait task nap --for state=running
        cp -a "$MYCELIUM_DATA" copy
        m task submit --id later --component nap --operation main
        """);

    assertThat(done("m audit export copy.jsonl --format jsonl --data copy; cat copy.jsonl"))
        .as("the stopped copy reads its own journal")
        .contains("|nap")
        .doesNotContain("|later");
    assertThat(done("m up --detach --data copy; m down --data copy")).doesNotContain("in use");
    assertThat(done("m describe task nap"))
        .containsPattern("state: +running")
        .containsPattern("attempt: +1\n");

    service.destroy();
    assertThat(service.waitFor(LIMIT)).isTrue();
    assertThat(unit).contains("SuccessExitStatus=" + service.exitValue());
  }

  @Test
  void fleet_foundedYearsAhead_needsOnlyTheRightTime() {
    HostInternals.SteppedClock clock = new HostInternals.SteppedClock(temp);
    clock.step(Duration.ofDays(900));
    assertThat(under(clock, "up --detach --advertise " + HOST).code()).isZero();
    done("m down; m up --detach");
    publishNap();
    done(
        """
        m join-token create --worker >token 2>/dev/null
        m join "https://$1:7480" --token-file token --name worker-1 --detach --data worker
        m task submit --id nap --component nap --operation main --on worker-1
        m wait task nap --for state=running
        m down --data worker
        m down
        """,
        HOST);

    clock.step(Duration.ofDays(900));
    assertThat(under(clock, "up --detach").output()).contains("more than 365 days after");
  }

  @Test
  void commands_ofAnotherUser_areRefusedBeforeTheyWrite_orHandTheirFilesOver() throws IOException {
    done("m up --nodes 1 --detach; m down; chown -R 65534 \"$MYCELIUM_DATA\"");
    List<Path> before = files();

    for (String command :
        List.of(
            "up --detach", "join https://" + HOST + ":7480", "keys renew node-1", "audit verify")) {
      Verbs.Ended ended = TestPrograms.run(shell("m " + command));
      assertThat(ended.code()).as(command).isEqualTo(1);
      assertThat(ended.output()).as(command).contains("belongs to the user", "chown -R root");
    }

    assertThat(files()).isEqualTo(before);
    done("m backup file; m token create other --role viewer");
    assertThat(done("find \"$MYCELIUM_DATA\" -user 0")).isEmpty();
    assertThat(done("m autostart enable --print")).containsPattern("\nUser=(nobody|65534)\n");
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(temp.resolve(FLEET))) {
      return all.sorted().toList();
    }
  }
}
