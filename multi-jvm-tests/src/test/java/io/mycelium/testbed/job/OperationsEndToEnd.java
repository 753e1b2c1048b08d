package io.mycelium.testbed.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The sources, memory, scratch folder and outputs of operations, from their file to their reuse.
 */
@Tag("pipelines")
final class OperationsEndToEnd {
  private static final String FILE =
      """
      operations:
        upper:
          command: [sh, upper.sh]
          sources: [upper.sh]
          memory: SIZE
          workdir: scratch
          outputs: ['*.txt']
        share:
          command: [sh, share.sh]
          sources: [share.sh]
          memory: 24 MiB
          outputs: [share]
        hold:
          command: [bash, -c, 'echo $MYCELIUM_MEMORY_BYTES; x=$(head -c 30000000 /dev/zero | tr "\\0" x); sleep $MYCELIUM_INPUT_SECONDS']
      """;

  @RegisterExtension static final FleetExtension FLEET = FleetExtension.of(FleetPlan.aFleet());

  private final Fleet fleet = FLEET.fleet();
  private final Path work = fleet.work();

  @Test
  void edit_repeatsOnlyItsOperation_andAWithdrawalRepeatsWhatItsReleaseMade() throws IOException {
    publish("edited", 16, "");
    write("in.txt", "text");
    String run = "run edited upper --file WORK/in.txt --reuse --output-dir WORK/upper --overwrite";
    String reused = "so nothing ran";
    assertThat(done(run)).doesNotContain(reused);
    assertThat(work.resolve("upper/out.txt")).hasContent("TEXT");
    assertThat(work.resolve("upper/in.txt")).doesNotExist();
    done("run edited share --reuse");

    publish("edited", 32, "# a comment");
    assertThat(done(run)).contains(reused);
    assertThat(done("run edited share --reuse")).doesNotContain(reused);

    done("release yank edited 0.1.0 --reason test");
    assertThat(done(run)).doesNotContain(reused);
  }

  @Test
  void itemsOfAJob_getTheirShare_andEachAScratchFolderOfItsOwn() throws IOException {
    publish("batched", 16, "");
    write("in.txt", "text");
    write("lines", "1\n2\n3\n");
    String each = " --each-line WORK/lines --batch 3 --output-dir WORK/";
    done("run batched share --cpus 1" + each + "shares");
    done("run batched upper --file WORK/in.txt" + each + "uppers");

    for (int line = 1; line <= 3; line++) {
      assertThat(work.resolve("shares/line-%d/share".formatted(line)))
          .hasContent("1 25165824 share.sh");
      assertThat(work.resolve("uppers/line-%d/out.txt".formatted(line))).hasContent("TEXT");
    }
  }

  @Test
  void memoryOption_isTheLimitOfTheAttempt_withinThoseOfOperationAndNode() throws IOException {
    publish("sized", 16, "");
    write("lines", "1\n2\n");

    assertThat(done("run sized hold seconds=0 --memory 300M")).contains("314572800");
    assertThat(refused("run sized hold seconds=100 --memory 8M"))
        .contains("memory-limit", "the limit is 8 MiB");
    done("run sized share --memory 20M --each-line WORK/lines --output-dir WORK/sized-items");
    assertThat(work.resolve("sized-items/line-2/share")).hasContent("1 20971520 share.sh");
    assertThat(refused("run sized share --memory 25M")).contains("is 25MiB", "allows 24MiB");
  }

  private void publish(String component, int mebibytes, String comment) throws IOException {
    write(
        component + "/component.yaml",
        FILE.replace("SIZE", mebibytes + " MiB") + "component: " + component);
    write(component + "/upper.sh", "tr a-z A-Z <in.txt >>out.txt");
    write(
        component + "/share.sh",
        "echo $MYCELIUM_CPUS $MYCELIUM_MEMORY_BYTES * >$MYCELIUM_OUTPUTS/share\n" + comment);
    done("publish WORK/" + component);
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(work.resolve(name).resolveSibling(""));
    Files.writeString(work.resolve(name), text);
  }

  private String done(String command) {
    return fleet.verbs().done(words(command));
  }

  private String refused(String command) {
    return fleet.verbs().refused(words(command));
  }

  private String[] words(String command) {
    return Stream.of(command.split(" "))
        .map(word -> word.replace("WORK", work.toString()))
        .toArray(String[]::new);
  }
}
