package io.mycelium.cli.demo;

import io.mycelium.cli.bundle.ProgramFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A pipeline runs twice, and its second run reuses all results of the first. A proof shows how the
 * result was made.
 */
final class Reusing {
  private static final List<String> TEXTS = List.of("one", "two three", "four five six");
  private static final String WORDS = "6";

  private static final String COMPONENT =
      """
      component: words
      memory: 16 MiB
      operations:
        count: {command: [bash, -c, 'cat "$MYCELIUM_INPUTS"/* | wc -w']}
        sum: {command: [sh, -c, 'awk "{n += \\$1} END {print n}" "$MYCELIUM_INPUTS"/*/stdout']}
      """;

  /** Without {@code reuse}, a machine that has no sandbox would run its steps again. */
  private static final String PIPELINE =
      """
      pipeline: word-total
      steps:
        count: {run: words/count, each: input/texts/*, reuse: true}
        total: {run: words/sum, files: [count], reuse: true}
      """;

  private final Shell shell;
  private final MainJob.Places places;

  Reusing(Shell shell, MainJob.Places places) {
    this.shell = shell;
    this.places = places;
  }

  Map<String, Object> pipelineTwice() throws IOException {
    Files.writeString(Files.createDirectory(file("words")).resolve(ProgramFolder.FILE), COMPONENT);
    Files.writeString(file("pipeline.yaml"), PIPELINE);
    Path texts = Files.createDirectory(file("texts"));
    for (int i = 0; i < TEXTS.size(); i++) {
      Files.writeString(texts.resolve(i + ".txt"), TEXTS.get(i));
    }
    shell.run("release", "install-bundled", "pipelines", "--home", places.home().toString());
    shell.run("publish", file("words").toString());
    int tasks = TEXTS.size() + 1;
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("first-run-ms", run("first", tasks, 0));
    figures.put("second-run-ms", run("second", 0, tasks));
    figures.put("reused", tasks);
    return figures;
  }

  Map<String, Object> attested() throws IOException {
    String result = file("second").resolve("stdout").toString();
    String proof = file("total.proof").toString();
    shell.run("audit", "attest", result, "--out", proof);
    String root = shell.json("audit", "verify").path("root").asText();
    String said = shell.run("audit", "verify", proof, "--subject", result, "--root", root);
    said.lines().limit(2).forEach(shell::say);
    long steps = said.lines().filter(line -> line.contains(" of words@")).count();
    StepFailedException.require(
        steps == TEXTS.size() + 1, "the proof names %d tasks: %s".formatted(steps, said));
    shell.refused(
        "audit", "verify", proof, "--subject", file("texts/0.txt").toString(), "--root", root);
    return Map.of("proof-bytes", Files.size(Path.of(proof)));
  }

  /** Checks the counts of tasks and the result, and returns the milliseconds of the run. */
  private long run(String outputs, int ran, int reused) throws IOException {
    long begun = System.nanoTime();
    String said =
        shell.run(
            "pipelines",
            "run",
            file("pipeline.yaml").toString(),
            "--file",
            file("texts").toString(),
            "--output-dir",
            file(outputs).toString());
    long millis = Duration.ofNanos(System.nanoTime() - begun).toMillis();
    said.lines().forEach(shell::say);
    String counts = "succeeded: %d ran, %d reused".formatted(ran, reused);
    StepFailedException.require(said.contains(counts), "the run should have " + counts);
    String total = Files.readString(file(outputs).resolve("stdout")).strip();
    StepFailedException.require(
        total.equals(WORDS), "the texts have %s words, not %s".formatted(WORDS, total));
    return millis;
  }

  private Path file(String name) {
    return places.work().resolve(name);
  }
}
