package io.mycelium.pipelines;

import io.mycelium.api.Steps;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A checked pipeline.
 *
 * @param steps each after those that it reads
 * @param outputs the files of the run
 * @param warnings about values that may not mean what they seem to, each with its line and a remedy
 * @param strict whether a warning fails every run
 */
record Pipeline(
    String name, List<Step> steps, List<Source> outputs, List<String> warnings, boolean strict) {
  /**
   * A step.
   *
   * @param each the source of its items; null if it has one task
   * @param files the sources of files for each of its tasks
   * @param parallel the most open tasks; 0 to follow the fleet
   */
  record Step(Steps.Step work, @Nullable Source each, List<Source> files, int parallel, Field at) {
    String name() {
      return work.name();
    }

    List<Source> sources() {
      return Stream.concat(Stream.ofNullable(each), files.stream()).toList();
    }

    /** Whether {@code each} and {@code files} read the same step. */
    boolean needsTwice() {
      return each != null && files.stream().anyMatch(source -> source.step().equals(each.step()));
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
