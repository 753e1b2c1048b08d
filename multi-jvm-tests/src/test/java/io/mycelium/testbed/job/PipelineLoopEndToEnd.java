package io.mycelium.testbed.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.support.Guide;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The commands that edit, run and debug a pipeline, on one node. */
@Tag("pipelines")
final class PipelineLoopEndToEnd {
  @RegisterExtension
  static final FleetExtension FLEET = FleetExtension.of(FleetPlan.aFleet().withNodes(1));

  private final Fleet fleet = FLEET.fleet();
  private final Verbs verbs = fleet.verbs();
  private final Path work = fleet.work();

  @BeforeAll
  static void install() {
    String home = FLEET.fleet().projectHome().toString();
    FLEET.fleet().verbs().done("release", "install-bundled", "pipelines", "--home", home);
  }

  @Test
  void guide_doesWhatItSays() throws Exception {
    new Guide(fleet).run("docs/operating/pipeline-loop.md");

    assertThat(work.resolve("partial/scale/c/value")).hasContent("6");
  }

  @Test
  void publish_makesTheRunUseTheFolderAsItIs_orFails() throws IOException {
    String run =
        "pipelines run WORK/edited.yaml --publish WORK/edited --output-dir WORK/edited-out --overwrite";
    Files.writeString(work.resolve("edited.yaml"), "steps: {a: {run: edited/main}}");
    program("edited", "echo one");
    assertThat(verbs.done(words(run + " --id edit"))).contains("edited@0.1.0 is published");
    assertThat(verbs.done(words(run + " --id edit"))).contains("is unchanged", "had already ended");
    assertThat(verbs.refused(words(run + " --id edit --set a.n=1"))).contains("edit");
    verbs.done(words("run edited main --id single"));
    verbs.done(words("config set edited:mode other"));
    for (String again : List.of(run + " --id edit", "run edited main --id single")) {
      assertThat(verbs.refused(words(again))).contains("the setting edited:mode", "another --id");
    }

    program("edited", "echo two");
    assertThat(verbs.refused(words(run + " --id edit"))).contains("edited@0.1.0; 0.1.1 is newer");
    assertThat(verbs.done(words(run))).contains("a: 1 ran");
    assertThat(work.resolve("edited-out/stdout")).hasContent("two");

    verbs.done(words("release pin edited 0.1.0"));
    assertThat(verbs.refused(words(run))).contains("nothing was started", "0.1.0 is pinned");
  }

  @Test
  void limitedToken_listsAndFetchesItsOwnFailedRun_butNoOther() throws IOException {
    program("halves", "echo >\"$MYCELIUM_OUTPUTS/file\"; exit $MYCELIUM_INPUT_CODE");
    Files.writeString(
        work.resolve("halves.yaml"),
        "steps: {a: {run: halves/main, with: {code: 0}}, b: {run: halves/main, files: a, with: {code: 3}}}");
    verbs.refused(words("pipelines run WORK/halves.yaml --publish WORK/halves --id theirs"));
    Verbs team =
        verbs.withToken(
            verbs
                .done(words("token create team --role operator --components pipelines,halves"))
                .strip());

    assertThat(team.refused(words("pipelines run WORK/halves.yaml --id ours")))
        .contains("task output ours --all-steps");
    assertThat(team.done(words("pipelines items ours")))
        .contains("a  reused   step.", "b  failed   step.");
    team.refused(words("task output ours --all-steps --output-dir WORK/ours"));
    assertThat(work.resolve("ours/a/file")).exists();
    assertThat(work.resolve("ours/b")).doesNotExist();
    assertThat(team.refused(words("pipelines items theirs"))).contains("is limited to");
  }

  @Test
  void rerun_thatFails_isFinishedByTheNextRun_alsoForAStepThatItHasNotReached() throws IOException {
    // The state folder stands for software on the node, which reuse does not notice.
    program(
        "mixed",
        """
        cd "$MYCELIUM_STATE"
        if [ -n "$MYCELIUM_INPUT_TOOL" ]; then echo "$MYCELIUM_INPUT_TOOL" >tool; exit; fi
        [ "$(cat tool "$MYCELIUM_INPUTS"/*)" != "$(printf 'broken\\nb')" ] && cat tool
        """);
    Files.writeString(
        work.resolve("mixed.yaml"),
        """
        steps:
          s: {run: mixed/main, each: input/*, parallel: 1, reuse: true}
          t: {run: after/main, files: s, reuse: true}
        """);
    program("after", "echo done");
    Files.writeString(work.resolve("a"), "a");
    Files.writeString(work.resolve("b"), "b");
    String onlyA = "pipelines run WORK/mixed.yaml --file WORK/a";
    String both = onlyA + " --file WORK/b";
    verbs.done(words("publish WORK/mixed"));
    verbs.done(words("publish WORK/after"));
    verbs.done(words("run mixed main tool=old"));
    verbs.done(words(both));
    verbs.done(words(onlyA + " --rerun s"));
    verbs.done(words(both + " --rerun s --dry-run"));
    assertThat(verbs.done(words(both))).contains("s: 2 reused", "t: 1 reused");

    verbs.done(words("run mixed main tool=broken"));
    verbs.refused(words(both + " --rerun s"));
    verbs.done(words("run mixed main tool=new"));
    assertThat(verbs.done(words(both))).contains("s: 1 ran, 1 reused");
    assertThat(verbs.done(words(both))).contains("s: 2 reused", "t: 1 reused");

    verbs.done(words("run mixed main tool=broken"));
    verbs.refused(words(both + " --rerun s --rerun t"));
    verbs.done(words("run mixed main tool=new"));
    assertThat(verbs.done(words(both))).contains("t: 1 ran", "unfinished --rerun");
  }

  @Test
  void result_ofAProgramWithState_isReusedOnlyOnRequest() throws IOException {
    program("counter", "cd \"$MYCELIUM_STATE\"; echo >>calls; wc -l <calls");
    String step = "steps: {a: {run: counter/main%s}}";
    Files.writeString(work.resolve("counter.yaml"), step.formatted(""));
    String run = "pipelines run WORK/counter.yaml --output-dir WORK/counted --overwrite";
    verbs.done(words(run + " --publish WORK/counter"));

    assertThat(verbs.done(words(run)))
        .contains("a: 1 ran", "state folder; 'reuse: true' allows it");
    assertThat(work.resolve("counted/stdout")).hasContent("2");

    Files.writeString(work.resolve("counter.yaml"), step.formatted(", reuse: true"));
    assertThat(verbs.done(words(run))).contains("a: 1 reused");
  }

  @Test
  void result_isOutdated_byStateThatAFailedTaskHasLeft() throws IOException {
    program(
        "notes",
        "cd \"$MYCELIUM_STATE\"; [ -z \"$MYCELIUM_INPUT_ADD\" ] || { touch new; exit 1; }; ls");
    Files.writeString(work.resolve("notes.yaml"), "steps: {a: {run: notes/main}}");
    String run = "pipelines run WORK/notes.yaml --output-dir WORK/noted --overwrite";
    verbs.done(words(run + " --publish WORK/notes"));
    assertThat(verbs.done(words(run))).contains("a: 1 reused");

    verbs.refused(words("run notes main add=yes"));

    assertThat(verbs.done(words(run))).contains("a: 1 ran", "state folder");
    assertThat(work.resolve("noted/stdout")).hasContent("new");
  }

  @Test
  void schedule_ofAWrongPipeline_isRefused() throws IOException {
    Files.writeString(work.resolve("wrong.yaml"), "steps: {a: {run: absent/main}}");

    assertThat(
            verbs.refused(
                words(
                    "schedule add wrong --cron @yearly --component pipelines --operation run --input-file WORK/wrong.yaml")))
        .contains("the schedule was not added", "line 1", "absent");
    assertThat(verbs.done(words("get schedules"))).doesNotContain("wrong");
  }

  private void program(String component, String script) throws IOException {
    Path folder = Files.createDirectories(work.resolve(component));
    Files.writeString(folder.resolve("main.sh"), script);
    Files.writeString(
        folder.resolve("component.yaml"),
        "{component: %s, memory: 16 MiB, operations: {main: {command: [sh, main.sh]}}}"
            .formatted(component));
  }

  private String[] words(String command) {
    return Stream.of(command.split(" "))
        .map(word -> word.replace("WORK", work.toString()))
        .toArray(String[]::new);
  }
}
