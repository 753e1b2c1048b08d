package io.mycelium.cli.task;

import java.nio.file.Path;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The flags that say what a fetch does about the files in its output folder. */
final class FetchOptions {
  @Option(
      names = "--overwrite",
      description = "Replaces files in the output folder that have other content.")
  private boolean overwrite;

  @Option(
      names = "--prune",
      description =
          "Deletes the unchanged outputs of earlier fetches that are no part of this result.")
  private boolean prune;

  @Option(
      names = "--keep-others",
      description = "Leaves the outputs of earlier fetches that are no part of this result.")
  private boolean keepOthers;

  /** The flags of a command that an extension declares. */
  static FetchOptions of(ParseResult given) {
    FetchOptions options = new FetchOptions();
    options.overwrite = given.matchedOptionValue("--overwrite", false);
    options.prune = given.matchedOptionValue("--prune", false);
    options.keepOthers = given.matchedOptionValue("--keep-others", false);
    return options;
  }

  /** The folder that the user has named. */
  OutputFolder into(Path root, CommandLine command) {
    if (prune && keepOthers) {
      throw new ParameterException(command, "give either --prune or --keep-others");
    }
    EarlierOutputs.Rule rule =
        prune
            ? EarlierOutputs.Rule.PRUNE
            : keepOthers ? EarlierOutputs.Rule.KEEP : EarlierOutputs.Rule.REFUSE;
    return new OutputFolder(root, overwrite, rule, new FetchRecord(root));
  }

  /** Refuses the flags that mean nothing if the user has named no folder. */
  void requireNoRule(CommandLine command) {
    if (prune || keepOthers) {
      throw new ParameterException(command, "--prune and --keep-others need --output-dir");
    }
  }

  boolean overwrites() {
    return overwrite;
  }
}
