package io.mycelium.testbed.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.support.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The script of {@code task reproduce} gives what the node gave. */
@Tag("programs")
final class ReproduceEndToEnd {
  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(FleetPlan.aFleet().withNodes(1).publishing("network-services", "10m"));

  private final Verbs verbs = FLEET.fleet().verbs();
  private final Path work = FLEET.fleet().work();

  @BeforeAll
  static void publish() throws IOException {
    write(
        "app/component.yaml",
        """
        component: app
        operations:
          main:
            command: [bash, main.sh]
            sources: [main.sh]
            memory: 32 MiB
            workdir: scratch
            outputs: ['*.txt']
        """);
    write(
        "app/main.sh",
        """
        { ls; cat *.dat; cksum; env | grep -E '^MYCELIUM_(TASK|ATTEMPT|NODE|CPUS|MEMORY_BYTES|INPUT_.*)=' | sort; } >"$TMPDIR/seen"
        cp "$TMPDIR/seen" seen.txt
        exit "${MYCELIUM_INPUT_STATUS:-0}"
        """);
    write("a.dat", "first\n");
    write("b.dat", "second\n");
    FLEET.fleet().verbs().done(words("publish WORK/app"));
  }

  @Test
  void failedTask_withALongInput_runsTheSameHere_forThoseWhoMayReadIt() throws Exception {
    String text = "text='$(false)" + "x".repeat(5_000);
    verbs.refused(words("run app main status=3 %s --id failed --file WORK/a.dat".formatted(text)));
    verbs.refused(words("task output failed --output-dir WORK/failed-node"));

    for (String rights : new String[] {"viewer", "operator --components other"}) {
      withToken(rights).refused(words("task reproduce failed --dir WORK/failed"));
      assertThat(work.resolve("failed")).doesNotExist();
    }
    withToken("operator --components app").done(words("task reproduce failed --dir WORK/failed"));

    assertSameOutput("failed", 3);
  }

  @Test
  void itemOfAJob_runsTheSameHere() throws Exception {
    verbs.done(words("run app main --each WORK/*.dat --job items --batch 2 --output-dir WORK/all"));
    String item = "job.items.1";
    verbs.done(words("task output %s --output-dir WORK/item-node".formatted(item)));

    assertThat(
            TestJson.parse(
                    verbs.done(words("task reproduce %s --dir WORK/item -o json".formatted(item))))
                .at("/facts/release")
                .asText())
        .isEqualTo("app@0.1.0");
    assertSameOutput("item", 0);
  }

  @Test
  void javaTask_isRefused() {
    verbs.done(words("run network-services monitor.sample --id java"));

    assertThat(verbs.refused(words("task reproduce java --dir WORK/java")))
        .contains("Java or WebAssembly");
  }

  private void assertSameOutput(String folder, int status) throws Exception {
    Shell.Ended ended = new Shell(work, work, work).run("sh %s/run.sh".formatted(folder));
    assertThat(ended.code()).as(ended.output()).isEqualTo(status);
    assertThat(work.resolve(folder + "/run-1/outputs/seen.txt"))
        .hasSameTextualContentAs(work.resolve(folder + "-node/seen.txt"));
  }

  private Verbs withToken(String rights) {
    String command = "token create t%d --role %s".formatted(rights.length(), rights);
    return verbs.withToken(verbs.done(words(command)).strip());
  }

  private static String[] words(String command) {
    return Stream.of(command.split(" ", -1))
        .map(word -> word.replace("WORK", FLEET.fleet().work().toString()))
        .toArray(String[]::new);
  }

  private static void write(String name, String text) throws IOException {
    Path file = FLEET.fleet().work().resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, text);
  }
}
