package io.mycelium.node.problem;

import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.ProblemCode;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Joins the results of all checks to the list of problems. Thread-safe. */
public final class ProblemBoard implements Problems {
  /** How long the result of a cheap check is used. */
  public static final Duration FRESH = Duration.ofSeconds(1);

  private static final Comparator<Problem> ORDER =
      Comparator.<Problem>comparingInt(
              problem -> ProblemCode.named(problem.code()).map(Enum::ordinal).orElse(-1))
          .thenComparing(Problem::subject);

  private final Ports ports;
  private final List<Check> checks = new CopyOnWriteArrayList<>();

  /**
   * The dependencies of the board.
   *
   * @param nanos a monotonic clock
   * @param blocking runs the checks
   * @param ignored whether the operator does not want a problem listed
   */
  public record Ports(
      InstantSource clock, LongSupplier nanos, Executor blocking, Predicate<Problem> ignored) {}

  /** A board without checks. */
  public ProblemBoard(Ports ports) {
    this.ports = ports;
  }

  /** Adds a check of some facts, whose result is used for at least {@code keep}. */
  public void add(String facts, Duration keep, Supplier<List<Finding>> check) {
    checks.add(new Check(facts, keep, check, ports));
  }

  @Override
  public void include(String facts, Supplier<List<Problem>> check) {
    add(
        facts,
        FRESH,
        () -> check.get().stream().map(each -> new Finding(each, true, Duration.ZERO)).toList());
  }

  @Override
  public Listing current() {
    checks.stream().map(Check::refresh).toList().forEach(CompletableFuture::join);
    return last();
  }

  /** The list from the last results; runs no check and never blocks. */
  public Listing last() {
    List<Check.Result> results = checks.stream().map(Check::result).toList();
    Map<String, Problem> all = new HashMap<>();
    results.stream()
        .flatMap(result -> result.findings().listed().stream())
        .filter(ports.ignored().negate())
        .forEach(problem -> all.putIfAbsent(problem.id(), problem));
    Optional<Problem> incomplete = incomplete(results);
    return new Listing(
        Stream.concat(incomplete.stream(), all.values().stream()).sorted(ORDER).toList(),
        incomplete.isEmpty() && results.stream().allMatch(each -> each.findings().settled()));
  }

  /** The reasons stay in the log, because they may name work that the caller must not see. */
  private static Optional<Problem> incomplete(List<Check.Result> results) {
    String facts =
        results.stream()
            .filter(each -> each.unreadSince() != null)
            .map(Check.Result::facts)
            .collect(Collectors.joining(", "));
    return results.stream()
        .flatMap(each -> Stream.ofNullable(each.unreadSince()))
        .min(Comparator.naturalOrder())
        .map(
            since ->
                ProblemCode.LIST_INCOMPLETE.of(
                    "fleet",
                    since,
                    "these can't be read now, so their problems are missing or outdated: " + facts,
                    "ask again; if it lasts, run 'mycelium doctor' on the member that answered"));
  }
}
