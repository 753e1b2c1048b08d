package io.mycelium.testbed.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Jobs with {@code --each-row}. */
@Tag("jobs")
final class RowsEndToEnd {
  private static final String RUN = "run rows main --name-column sample --file-column l,r";

  @RegisterExtension
  static final FleetExtension FLEET = FleetExtension.of(FleetPlan.aFleet().withNodes(1));

  @BeforeAll
  static void publish() throws IOException {
    write(
        "rows/component.yaml",
        "{component: rows, memory: 32 MiB, operations: {main: {command: [sh, main.sh]}}}");
    write(
        "rows/main.sh",
        """
        set -eu
        [ "$MYCELIUM_INPUT_NOTE $MYCELIUM_ATTEMPT" != "flaky 1" ] || exit 1
        cd "$MYCELIUM_INPUTS"
        cat "$MYCELIUM_INPUT_L" ${MYCELIUM_INPUT_R:+"$MYCELIUM_INPUT_R"}
        printf ' %s %s' "$MYCELIUM_INPUT_SAMPLE" "$MYCELIUM_INPUT_NOTE"
        """);
    write("left/x.fq", "L");
    write("right/x.fq", "R");
    done("publish WORK/rows");
  }

  @Test
  void cells_stayText_aloneAndInGroups() throws IOException {
    String note = "'; exit 1; ' $(exit 1) `x` \\\n$MYCELIUM_TASK";
    write(
        "sheets/text.csv",
        "sample,l,r,note\n007,../left/x.fq,../right/x.fq,\"%s\"\nb c,../right/x.fq,,\n"
            .formatted(note));

    for (String batch : List.of("", " --batch 5")) {
      String job = batch.isEmpty() ? "alone" : "batched";
      done(
          "%s --each-row WORK/sheets/text.csv --job %s --output-dir WORK/%s%s"
              .formatted(RUN, job, job, batch));

      assertThat(work(job + "/007/stdout")).content().isEqualTo("LR 007 " + note);
      assertThat(work(job + "/b c/stdout")).content().isEqualTo("R b c ");
      assertThat(done("job items " + job)).contains("007", "b c");
    }
  }

  @Test
  void lanes_getAFolderInThatOfTheirSample_inJobsAndSchedules() throws IOException {
    write(
        "lanes.csv",
        "[Data]\nsample,note,l,r\na,1,left/x.fq,\n#a,3,,\na,2,right/x.fq,\n[Settings]\ntrim,0\n");
    String rows =
        " --each-row WORK/lanes.csv --name-column sample --name-column note --file-column l,r --hash-rows skip";

    done("run rows main --output-dir WORK/lanes" + rows);
    done("schedule add lanes --cron @yearly --component rows --operation main" + rows);
    done("schedule trigger lanes");
    done("job status lanes.manual-1 --wait");
    done("job output lanes.manual-1 --output-dir WORK/scheduled");

    for (String folder : List.of("lanes", "scheduled")) {
      assertThat(work(folder + "/a").toFile().list()).containsExactlyInAnyOrder("1", "2");
      assertThat(work(folder + "/a/1/stdout")).hasContent("L a 1");
      assertThat(work(folder + "/a/2/stdout")).hasContent("R a 2");
    }
  }

  @Test
  void reuse_runsOnlyTheNewRow_inAnySpelling() throws IOException {
    write("first.csv", "sample,l,r,note\na,left/x.fq,,1\nb,right/x.fq,,2\n");
    write("second.csv", "Note;Sample;L;R\r\n3;c;left/x.fq;\r\n2;b;right\\x.fq;\r\n1;a;left/x.fq;");
    done(RUN + " --each-row WORK/first.csv --reuse");

    assertThat(done(RUN + " --each-row WORK/second.csv --reuse")).contains("(1 ran, 2 reused)");
  }

  @Test
  void missingFile_startsNoJob_andAFailedRowIsRetried() throws IOException {
    String run = RUN + " --each-row WORK/flaky.csv --job flaky";
    write("flaky.csv", "sample,l,r,note\na,left/x.fq,,\nb,later.fq,,flaky\n");

    assertThat(refused(run)).contains("line 3", "later.fq", "does not exist");
    assertThat(done("get jobs")).doesNotContain("flaky");
    write("later.fq", "N");
    assertThat(refused(run)).contains("1 of 2 succeeded", "b (task job.flaky.2)");
    done("job retry flaky --wait");
    done("job output flaky --output-dir WORK/retried");
    assertThat(work("retried/b/stdout")).hasContent("N b flaky");
  }

  private static Path work(String name) {
    return FLEET.fleet().work().resolve(name);
  }

  private static void write(String name, String text) throws IOException {
    Files.createDirectories(work(name).resolveSibling(""));
    Files.writeString(work(name), text);
  }

  private static String done(String command) {
    return FLEET.fleet().verbs().done(words(command));
  }

  private static String refused(String command) {
    return FLEET.fleet().verbs().refused(words(command));
  }

  private static String[] words(String command) {
    return Stream.of(command.split(" "))
        .map(word -> word.replace("WORK", work("").toString()))
        .toArray(String[]::new);
  }
}
