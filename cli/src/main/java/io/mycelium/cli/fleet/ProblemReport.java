package io.mycelium.cli.fleet;

import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.Durations;
import io.mycelium.fleet.routes.ResourcesApi;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The fleet's list of problems as {@code status} and {@code doctor} show it. */
final class ProblemReport {
  /** The most problems that are shown to people. */
  static final int MAX_SHOWN = 10;

  private ProblemReport() {}

  /** Asks for the problems. */
  static List<Problem> ask(ApiClient client) {
    return client.send(ResourcesApi.all(ResourceKind.PROBLEMS)).items().stream()
        .map(item -> item.as(Problem.class))
        .toList();
  }

  /** The first problems, each with its remedy in a line of its own. */
  static List<String> lines(List<Problem> problems, Instant now) {
    return Stream.concat(
            problems.stream()
                .limit(MAX_SHOWN)
                .flatMap(each -> Stream.of(headline(each, now), "  -> " + each.remedy())),
            rest(problems).stream())
        .toList();
  }

  /** A problem without its remedy. */
  static String headline(Problem problem, Instant now) {
    return "%s: %s (%s, for %s)"
        .formatted(
            problem.subject(), problem.says(), problem.code(), Durations.age(problem.since(), now));
  }

  /** The line that counts the problems that are not shown, if there are any. */
  static Optional<String> rest(List<Problem> problems) {
    return Optional.of(problems.size() - MAX_SHOWN)
        .filter(more -> more > 0)
        .map("and %d more; 'mycelium get problems' lists all"::formatted);
  }
}
