package io.mycelium.node.problem;

import io.mycelium.actors.resident.ResidentEvent;
import io.mycelium.actors.resident.ResidentReply;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.ProblemCode;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds the problems of residents.
 *
 * @param limit how long work may be held up
 */
public record ResidentProblems(Duration limit, Instant now) {
  /** An update is due a moment before its first event, and may wait for a task to be steady. */
  private static final Duration FIRST_EVENT_GRACE = Duration.ofSeconds(20);

  /** A task that keeps crashing is among the newest, so only so many are looked up. */
  private static final int MAX_RESTARTED = 4;

  /** The problem of a resident. */
  public Optional<Finding> of(ResidentReply.Description resident, History<ResidentEvent> history) {
    List<ResidentReply.NodeLine> lines =
        resident.nodes().stream().filter(line -> line.status() == resident.status()).toList();
    String where = "%d of %d nodes".formatted(lines.size(), resident.nodes().size());
    Function<String, Finding> finding =
        says ->
            Finding.of(
                    ProblemCode.RESIDENT_FAILING,
                    "resident/" + resident.name(),
                    says,
                    "'mycelium describe resident %s' gives the reason for each node; publish a version that works, or change or remove the resident"
                        .formatted(resident.name()))
                .of(resident.rule().component());
    if (resident.status() != ResidentReply.Status.FAILING && keepsCrashing(resident, history)) {
      return Optional.of(finding.apply("its tasks keep failing after their start"));
    }
    return switch (resident.status()) {
      case FAILING ->
          Optional.of(finding.apply("it fails on " + where).since(firstFailure(lines, history)));
      case STARTING -> Optional.of(finding.apply("it does not start on " + where).after(limit));
      case WAITING -> Optional.of(withoutProgress(finding.apply("it runs on no node"), history));
      case UPDATING ->
          Optional.of(withoutProgress(finding.apply("its update is held up on " + where), history));
      case STOPPING, REMOVING ->
          Optional.of(withoutProgress(finding.apply("its tasks do not stop"), history));
      case RUNNING -> Optional.empty();
    };
  }

  /** The first failure in a row on the node that has had the most. */
  private static Optional<Instant> firstFailure(
      List<ResidentReply.NodeLine> failing, History<ResidentEvent> history) {
    return failing.stream()
        .max(
            Comparator.comparingInt(ResidentReply.NodeLine::failures)
                .thenComparing(ResidentReply.NodeLine::node))
        .map(ResidentReply.NodeLine::node)
        .flatMap(
            node ->
                history.start(
                    node.value(),
                    event ->
                        event instanceof ResidentEvent.TaskEnded ended
                                && ended.node().equals(node)
                                && ended.failures() == 1
                            ? Onsets.Mark.FIRST
                            : Onsets.Mark.NONE));
  }

  private boolean keepsCrashing(
      ResidentReply.Description resident, History<ResidentEvent> history) {
    Comparator<String> byNumber =
        Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());
    return resident.nodes().stream()
        .filter(line -> line.failures() > 0)
        .sorted(Comparator.comparing(line -> String.valueOf(line.task()), byNumber.reversed()))
        .limit(MAX_RESTARTED)
        .map(ResidentReply.NodeLine::node)
        .anyMatch(node -> history.isCrashLoop(node.value(), event -> crash(node, event), now));
  }

  /** A task is stopped on purpose when its version or its rule is replaced. */
  private static Onsets.Mark crash(NodeId node, ResidentEvent event) {
    return switch (event) {
      case ResidentEvent.TaskEnded ended when ended.node().equals(node) ->
          ended.failures() > 0 ? Onsets.Mark.FAULT : Onsets.Mark.CURE;
      case ResidentEvent.TaskStopping stopping when stopping.node().equals(node) ->
          Onsets.Mark.CURE;
      default -> Onsets.Mark.NONE;
    };
  }

  private Finding withoutProgress(Finding finding, History<ResidentEvent> history) {
    boolean progresses =
        history
            .lastEvent()
            .filter(time -> Duration.between(time, now).abs().compareTo(limit) < 0)
            .isPresent();
    return progresses ? finding.ifListed() : finding.after(FIRST_EVENT_GRACE);
  }
}
