package io.mycelium.pipelines;

import io.mycelium.api.Steps;
import io.mycelium.sheet.Sheet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A checked pipeline.
 *
 * @param steps each after those that it reads
 * @param outputs the files of the run
 * @param warnings about values that may not mean what they seem to, each with its line and a remedy
 * @param unsafe the warnings about values that may be lost
 * @param keepGoing whether work that does not depend on a failure goes on
 */
record Pipeline(
    String name,
    List<Step> steps,
    List<Source> outputs,
    List<String> warnings,
    List<String> unsafe,
    Strictness strictness,
    boolean keepGoing) {
  /**
   * A step.
   *
   * @param each the sources of its items; none if it has one task
   * @param newKeys the keys of {@code --set} that are not in {@code with}, and have no plus sign
   * @param itemAs the argument that gets an item's name
   * @param files the sources of files for each of its tasks
   * @param parallel the most open tasks; 0 to follow the fleet
   */
  record Step(
      Steps.Step work,
      List<ItemSource> each,
      List<String> newKeys,
      @Nullable String itemAs,
      List<Source> files,
      int parallel,
      Field at) {
    String name() {
      return work.name();
    }

    List<Source> sources() {
      return Stream.concat(each.stream().map(ItemSource::source), files.stream()).toList();
    }

    /** Whether {@code each} and {@code files} read the same step. */
    boolean needsTwice() {
      return each.stream()
          .anyMatch(own -> files.stream().anyMatch(all -> all.step().equals(own.source().step())));
    }

    /** The variables of the arguments that all its tasks get. */
    List<String> variables() {
      return work.arguments().stream().map(StepArguments::keyOf).map(Sheet::variable).toList();
    }

    /** The steps that it reads. */
    List<String> needs() {
      return sources().stream()
          .map(Source::step)
          .filter(step -> !step.equals(Source.INPUT))
          .distinct()
          .toList();
    }
  }
}
