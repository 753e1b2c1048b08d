package io.mycelium.machine.warden;

import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.lease.LeaseWatch;
import io.mycelium.machine.warden.ControlLine.Prepared;
import io.mycelium.machine.warden.ControlLine.Step;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Carries out {@code mycelium restart}, on the threads of its calls. All nodes finish a step before
 * any takes the next, since they host the entities of each other's tasks.
 */
final class WardenRestart {
  private static final Duration STEP_LIMIT = Duration.ofSeconds(20);

  private record Question(String node, Step step) {}

  private final Warden warden;
  private final WardenPlan plan;
  private final Map<Question, CompletableFuture<Optional<Prepared>>> answers =
      new ConcurrentHashMap<>();
  private volatile boolean begun;

  WardenRestart(Warden warden, WardenPlan plan) {
    this.warden = warden;
    this.plan = plan;
  }

  /** Whether the next warden is certain to start. */
  boolean hasBegun() {
    return begun;
  }

  void requireNotBegun() {
    if (begun) {
      throw new WardenException(
          "a restart is under way; try again when 'mycelium status' shows the nodes as ready");
    }
  }

  synchronized RestartPlan describe() {
    Map<String, Optional<Prepared>> listed = begun ? Map.of() : ask(Step.LIST);
    List<Prepared> reports = reports(listed);
    return new RestartPlan(
        plan.successor().mode(),
        System.getenv().getOrDefault("MYCELIUM_HOME", ""),
        System.getenv().getOrDefault("MYCELIUM_MAIN_COMMAND", ""),
        Stream.concat(
                Stream.of(ProgramVersion.CURRENT.toString()),
                reports.stream().flatMap(report -> report.versions().stream()))
            .distinct()
            .toList(),
        (int) programs().filter(SupervisedFolder::hasProcesses).count(),
        TaskNames.in(reports),
        silent(listed));
  }

  /**
   * Begins to stop, and returns the process that starts the next warden. A refusal stops nothing.
   */
  synchronized ProcessMark begin(RestartOrder order) {
    requireNotBegun();
    Set<String> kept =
        programs().map(folder -> folder.record().token()).collect(Collectors.toSet());
    Map<String, Optional<Prepared>> announced = ask(Step.ANNOUNCE);
    if (!order.force()) {
      requireConfirmed(announced);
    }
    ProcessMark next = plan.successor().arrange(order);
    begun = true;
    try {
      Files.write(RestartOrder.mark(plan.fleet().root()), new byte[0]);
    } catch (IOException _) {
      // A full disk must not stop a restart; the mark only chooses the words of other commands.
    }
    Thread.ofPlatform().start(() -> stop(kept));
    return next;
  }

  private void stop(Set<String> kept) {
    if (kept.isEmpty()) {
      warden.close();
    } else {
      var _ = ask(Step.RECORD);
      warden.closeKeeping(kept);
    }
  }

  private static void requireConfirmed(Map<String, Optional<Prepared>> announced) {
    TaskNames unconfirmed = TaskNames.in(reports(announced));
    if (unconfirmed.count() > 0 || !silent(announced).isEmpty()) {
      throw new WardenException(
          "the fleet has not confirmed that it keeps the programs of %s. That needs its members and its journal; see 'mycelium status' on a member. Try again later, or add --force, with which they may start again"
              .formatted(
                  unconfirmed.count() > 0
                      ? unconfirmed.text()
                      : String.join(", ", silent(announced))));
    }
  }

  private Stream<SupervisedFolder> programs() {
    return plan.names().stream()
        .flatMap(name -> LeaseWatch.supervised(plan.fleet().node(name)).stream())
        .filter(SupervisedFolder::isAdoptable);
  }

  /** The answer of each ready node; empty if it gave none in time. */
  private Map<String, Optional<Prepared>> ask(Step step) {
    Map<String, CompletableFuture<Optional<Prepared>>> open = new TreeMap<>();
    warden
        .readyLines()
        .forEach(
            (name, line) -> {
              CompletableFuture<Optional<Prepared>> answer = new CompletableFuture<>();
              answers.put(new Question(name, step), answer);
              open.put(
                  name,
                  answer.completeOnTimeout(
                      Optional.empty(), STEP_LIMIT.toSeconds(), TimeUnit.SECONDS));
              line.ifPresentOrElse(
                  to -> to.order(new ControlLine.Prepare(step)),
                  () -> answer.complete(Optional.empty()));
            });
    Map<String, Optional<Prepared>> given = new TreeMap<>();
    open.forEach((name, answer) -> given.put(name, answer.join()));
    return given;
  }

  void answered(String node, Prepared report) {
    Optional.ofNullable(answers.remove(new Question(node, report.step())))
        .ifPresent(answer -> answer.complete(Optional.of(report)));
  }

  private static List<Prepared> reports(Map<String, Optional<Prepared>> given) {
    return given.values().stream().flatMap(Optional::stream).toList();
  }

  private static List<String> silent(Map<String, Optional<Prepared>> given) {
    return given.entrySet().stream()
        .filter(entry -> entry.getValue().isEmpty())
        .map(Map.Entry::getKey)
        .toList();
  }
}
