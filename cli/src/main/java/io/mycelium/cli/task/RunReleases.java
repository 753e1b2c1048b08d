package io.mycelium.cli.task;

import io.mycelium.api.TaskId;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Compares the releases of a run's steps with those that its user expects, as NAME@VERSION. */
public record RunReleases(FleetClient client) {
  private record Choice(String release, String range) {}

  /** Refuses a release that a new step would not get. */
  public void requireChosen(String release) {
    Optional<String> why = ResultVersions.whyNotChosen(release, client);
    if (why.isPresent()) {
      throw new RefusedException(
          "nothing was started, since the run would not use %s: %s".formatted(release, why.get()));
    }
  }

  /** Refuses a run whose steps have only other releases of one of these components. */
  public void requireUsed(TaskId run, List<String> published) {
    List<String> used = published.isEmpty() ? List.of() : releasesOf(run);
    for (String release : published) {
      String component = release.substring(0, release.indexOf('@') + 1);
      List<String> same = used.stream().filter(each -> each.startsWith(component)).toList();
      if (!same.isEmpty() && !same.contains(release)) {
        throw new RefusedException(
            "run %s has used %s instead of %s; check 'versions' of its steps, and give a new run another --id"
                .formatted(run, String.join(" and ", same), release));
      }
    }
  }

  /** The notices for a run of this id, if there is one. Refuses a lost or outdated result. */
  public List<String> ofEarlier(TaskId run, Duration limit, PrintWriter err) {
    Task task = EarlierWork.lookUp(() -> client.await(run, Duration.ZERO), limit, err).orElse(null);
    if (task == null) {
      return List.of();
    }
    Optional<String> why =
        EarlierWork.whyGone(task)
            .or(
                () ->
                    choicesOf(run).stream()
                        .flatMap(
                            is ->
                                EarlierWork.whyOutdated(
                                    client, task, List.of(is.release()), is.range())
                                    .stream())
                        .findFirst());
    if (why.isPresent()) {
      throw new RefusedException(
          "task %s already exists, and %s; for a new run, give another --id"
              .formatted(run, why.get()));
    }
    List<String> notices = new ArrayList<>(List.of(EarlierWork.noticeOfRun(task)));
    choicesOf(run).stream()
        .map(is -> ResultVersions.of(List.of(is.release()), client, is.range()))
        .filter(ResultVersions::isOutdated)
        .distinct()
        .forEach(made -> made.sentence().ifPresent(notices::add));
    return List.copyOf(notices);
  }

  private List<String> releasesOf(TaskId run) {
    return choicesOf(run).stream().map(Choice::release).distinct().toList();
  }

  private List<Choice> choicesOf(TaskId run) {
    // COMPAT(0.6): a node of 0.4.0 names no range.
    return StepReport.steps(client, run).stream()
        .map(step -> new Choice(step.release(), step.versions().isEmpty() ? "*" : step.versions()))
        .distinct()
        .toList();
  }
}
