package io.mycelium.benchmarks.program;

import io.mycelium.cli.bundle.ProgramFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;

/**
 * The work of {@link PipelineBench}: the checksum of each part of the text in {@code in}, merged
 * into {@code out/sums}. Both sides run the same scripts.
 *
 * @param splits whether the input is one file that a first step splits, or a file for each part
 */
record PipelineWork(Path folder, int items, boolean splits) {
  static final String PIPELINE = "pipeline.yaml";
  private static final int PART_LINES = 100;

  private static final String COMPONENT =
      """
      component: bench-sums
      operations:
        split: {command: [sh, split.sh, $MYCELIUM_INPUTS/in/text, $MYCELIUM_OUTPUTS]}
        sum: {command: [sh, -c, 'exec sh sum.sh "$MYCELIUM_INPUTS"/* "$MYCELIUM_OUTPUTS/sum"']}
        merge: {command: [sh, merge.sh, $MYCELIUM_INPUTS, $MYCELIUM_OUTPUTS/sums]}
      """;

  private static final String STEPS =
      """
      pipeline: %s
      steps:
        sum: {run: bench-sums/sum, each: %s/*}
        merge: {run: bench-sums/merge, files: [sum]}
      """;

  private static final String SPLIT_STEP = "  split: {run: bench-sums/split, files: [input]}\n";

  private static final String RULES =
      """
      def sums(wildcards):
          return expand("sums/p{n}/sum", n=glob_wildcards(%s + "/p{n}").n)

      rule merge:
          input: sums
          output: "out/sums"
          shell: "sh program/merge.sh sums {output}"

      rule sum:
          input: "%s/{part}"
          output: "sums/{part}/sum"
          shell: "sh program/sum.sh {input} {output}"
      """;

  /** After a checkpoint, Snakemake compares checksums; after a rule, it would repeat all items. */
  private static final String SPLIT_RULE =
      """

      checkpoint split:
          input: "in/text"
          output: directory("parts")
          shell: "mkdir {output} && sh program/split.sh {input} {output}"
      """;

  String name() {
    return splits ? "split" : "files";
  }

  /** The tasks besides the items. */
  int otherTasks() {
    return splits ? 2 : 1;
  }

  Path program() {
    return folder.resolve("program");
  }

  Path result() {
    return folder.resolve("out/sums");
  }

  /** Writes the program, the files of both sides, and the input, whose parts all differ. */
  void write() throws IOException {
    Path program = Files.createDirectories(program());
    Files.writeString(program.resolve(ProgramFolder.FILE), COMPONENT);
    Files.writeString(
        program.resolve("split.sh"), "split -l %d -d -a 5 \"$1\" \"$2/p\"\n".formatted(PART_LINES));
    Files.writeString(program.resolve("sum.sh"), "cksum <\"$1\" >\"$2\"\n");
    Files.writeString(program.resolve("merge.sh"), "(cd \"$1\" && cat p*/sum) >\"$2\"\n");
    Files.writeString(
        folder.resolve(PIPELINE),
        splits
            ? STEPS.formatted(name(), "split") + SPLIT_STEP
            : STEPS.formatted(name(), "input/in"));
    Files.writeString(
        folder.resolve("Snakefile"),
        splits
            ? RULES.formatted("checkpoints.split.get().output[0]", "parts") + SPLIT_RULE
            : RULES.formatted("'in'", "in"));
    Files.createDirectory(folder.resolve("in"));
    SplittableRandom random = new SplittableRandom(items);
    for (int part = 0; part < items; part++) {
      StringBuilder text = new StringBuilder();
      for (int line = 0; line < PART_LINES; line++) {
        text.append("%s %d: %d\n".formatted(name(), part, random.nextInt(100_000)));
      }
      Files.writeString(input(part), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
  }

  /** Changes the part in the middle, but not its number of lines. */
  void edit() throws IOException {
    int part = items / 2;
    Files.writeString(
        input(part), Files.readString(input(part)).replace(" " + part + ":", " edited:"));
  }

  private Path input(int part) {
    return folder.resolve(splits ? "in/text" : "in/p%05d".formatted(part));
  }
}
