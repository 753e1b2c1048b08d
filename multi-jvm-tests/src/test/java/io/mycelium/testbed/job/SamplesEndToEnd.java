package io.mycelium.testbed.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.support.Guide;
import io.mycelium.testbed.support.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Sheets, joins and reruns on one node. */
@Tag("pipelines")
final class SamplesEndToEnd {
  private static final Pattern RAN = Pattern.compile("(?m)\\b(\\w+): (\\d+) ran");

  @RegisterExtension
  static final FleetExtension FLEET = FleetExtension.of(FleetPlan.aFleet().withNodes(1));

  private final Fleet fleet = FLEET.fleet();
  private final Verbs verbs = fleet.verbs();
  private final Path work = fleet.work();

  @BeforeAll
  static void install() {
    Fleet fleet = FLEET.fleet();
    fleet
        .verbs()
        .done("release", "install-bundled", "pipelines", "--home", fleet.projectHome().toString());
  }

  @Test
  void guide_doesWhatItSays() throws Exception {
    new Guide(fleet).run("docs/operating/samples.md");
  }

  @Test
  void variantCalling_hasTheRecordsOfSnakemake_andRepeatsNoMoreWork() throws Exception {
    shell(
        """
        cp -r '%1$s/examples/variants' ours
        mkdir theirs
        cp '%1$s/multi-jvm-tests/src/test/resources/variants/Snakefile' theirs
        python3 ours/generate.py ours/data A B
        cp -r ours/data theirs
        """
            .formatted(fleet.projectHome()));
    assertThat(compared()).hasSize(14);

    shell(
        """
        python3 ours/generate.py ours/data A B C
        cp -r ours/data/reads/C_* theirs/data/reads
        cp ours/data/samples.csv theirs/data
        """);
    assertThat(compared())
        .containsExactlyInAnyOrder("align", "index", "regions", "call", "call", "concat", "merge");

    shell("sed -i 's/ -mv / --ploidy 1 -mv /' ours/program/call.sh theirs/Snakefile");
    assertThat(compared()).hasSize(10).containsOnly("call", "concat", "merge");

    shell("echo '# A comment.' >>ours/program/index.sh");
    assertThat(ourTasks()).containsExactly("index", "index", "index");
  }

  /** Runs both workflows, and returns the step of each task that both have run. */
  private List<String> compared() throws Exception {
    List<String> ran = ourTasks();
    shell("(cd theirs && rm -f ran && snakemake --cores 1)");
    assertThat(records("ours/out/variants.vcf"))
        .hasSizeGreaterThan(20)
        .isEqualTo(records("theirs/variants.vcf"));
    assertThat(ran)
        .containsExactlyInAnyOrderElementsOf(Files.readAllLines(work.resolve("theirs/ran")));
    return ran;
  }

  private List<String> ourTasks() {
    String said =
        verbs.done(
            words(
                "pipelines run WORK/ours/pipeline.yaml --publish WORK/ours/program --strict"
                    + " --file WORK/ours/data --output-dir WORK/ours/out --overwrite"));
    // A slow run also prints its progress, so only the last count of a step is final.
    Map<String, Integer> counts = new LinkedHashMap<>();
    RAN.matcher(said)
        .results()
        .filter(step -> !step.group(1).equals("succeeded"))
        .forEach(step -> counts.put(step.group(1), Integer.valueOf(step.group(2))));
    return counts.entrySet().stream()
        .flatMap(step -> Collections.nCopies(step.getValue(), step.getKey()).stream())
        .toList();
  }

  private List<String> records(String file) throws IOException {
    return Files.readAllLines(work.resolve(file)).stream()
        .filter(line -> !line.startsWith("##"))
        .toList();
  }

  @Test
  void rerun_isReusedLater_andThatOfALimitedTokenOnlyByIt() throws Exception {
    Files.writeString(
        Files.createDirectory(work.resolve("stamps")).resolve("component.yaml"),
        "{component: stamps, operations: {stamp: {command: [sh, -c, 'echo $MYCELIUM_TASK']}}}");
    Files.writeString(work.resolve("stamp.yaml"), "steps: {stamp: {run: stamps/stamp}}");
    verbs.done(words("publish WORK/stamps"));
    Verbs team =
        verbs.withToken(
            verbs
                .done(words("token create team --role operator --components pipelines,stamps"))
                .strip());

    String first = stamp(verbs, "");
    String theirs = stamp(team, " --rerun stamp");
    assertThat(theirs).isNotEqualTo(first).isEqualTo(stamp(team, ""));
    assertThat(stamp(verbs, "")).isEqualTo(first);

    String second = stamp(verbs, " --rerun stamp");
    assertThat(second).isNotIn(first, theirs);
    assertThat(List.of(stamp(verbs, ""), stamp(team, ""))).containsOnly(second);
  }

  private String stamp(Verbs by, String options) throws IOException {
    by.done(words("pipelines run WORK/stamp.yaml --output-dir WORK/stamp --overwrite" + options));
    return Files.readString(work.resolve("stamp/stdout"));
  }

  @Test
  void cells_reachTheProgramAsText() throws Exception {
    Files.writeString(
        Files.createDirectory(work.resolve("cells")).resolve("component.yaml"),
        "{component: cells, operations: {show: {command: [cat]}}}");
    Files.writeString(
        work.resolve("cells.csv"), "\uFEFFID;Rate;note\r\n007;0.20;\"$(touch x); `y`\"\r\n");
    Files.writeString(
        work.resolve("cells.yaml"),
        "steps: {show: {run: cells/show, each: {rows: input, name: id}}}");
    verbs.done(
        words(
            "pipelines run WORK/cells.yaml --publish WORK/cells --file WORK/cells.csv"
                + " --output-dir WORK/read"));

    assertThat(work.resolve("read/007/stdout"))
        .hasContent("{\"id\":\"007\",\"note\":\"$(touch x); `y`\",\"rate\":\"0.20\"}");
  }

  private void shell(String commands) throws IOException, InterruptedException {
    Shell.Ended ended = new Shell(work, work, work).run(commands);
    assertThat(ended.code()).as(ended.output()).isZero();
  }

  private String[] words(String command) {
    return Stream.of(command.split(" ", -1))
        .map(word -> word.replace("WORK", work.toString()))
        .toArray(String[]::new);
  }
}
