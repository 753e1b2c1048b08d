package io.mycelium.actors.service;

import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.api.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a service has learned about the revisions that it has run.
 *
 * @param template the number of the present rule's template
 * @param proven the last revision that all endpoints ran; null before the first endpoint
 * @param failing the latest failures in a row; null for none
 * @param rejected the failures that have caused a rollback; null for none
 * @param replaced whether a replica of the failing revision has become healthy since its last
 *     failure
 */
public record Revisions(
    long template,
    @Nullable Proven proven,
    @Nullable Failures failing,
    @Nullable Failures rejected,
    boolean replaced) {

  /** A revision with its template. */
  public record Proven(Revision revision, ResidentRule tasks) {}

  /**
   * The failures in a row of one revision.
   *
   * @param faults those of them in which the replica did more than wait
   * @param nodes where a replica did not become healthy, the latest last
   * @param reason of the last failure
   */
  public record Failures(
      Revision revision, int count, int faults, List<NodeId> nodes, String reason) {}

  /** After a new rule; {@code unused} is a number that no template has had. */
  Revisions ruleSet(@Nullable ServiceRule last, ServiceRule next, long unused) {
    if (last != null && last.tasks().hasTasksOf(next.tasks())) {
      return new Revisions(template, proven, null, null, false);
    }
    long number =
        proven != null && proven.tasks().hasTasksOf(next.tasks())
            ? proven.revision().template()
            : unused;
    return new Revisions(number, proven, null, null, false);
  }

  Revisions failed(Replica replica, ServiceEvent.Failed event) {
    Failures last = event.failures() > 1 ? failing : null;
    int faults = (last == null ? 0 : last.faults()) + (event.waited() ? 0 : 1);
    List<NodeId> nodes = new ArrayList<>(last == null ? List.of() : last.nodes());
    if (replica.stage() == Replica.Stage.STARTING) {
      nodes.remove(replica.node());
      nodes.add(replica.node());
    }
    return new Revisions(
        template,
        proven,
        new Failures(
            replica.revision(), event.failures(), faults, List.copyOf(nodes), event.reason()),
        rejected,
        false);
  }

  Revisions healthy(Revision revision) {
    return failing != null && failing.revision().equals(revision)
        ? new Revisions(template, proven, failing, rejected, true)
        : this;
  }

  Revisions rolledBack() {
    return new Revisions(template, proven, null, failing, false);
  }

  Revisions serving(List<Replica> endpoints, ServiceRule rule) {
    List<Revision> all = endpoints.stream().map(Replica::revision).distinct().toList();
    return all.size() == 1 && all.getFirst().template() == template && !isRejected(all.getFirst())
        ? new Revisions(
            template, new Proven(all.getFirst(), rule.tasks()), failing, rejected, replaced)
        : this;
  }

  boolean isProven(Revision revision) {
    return proven != null && proven.revision().equals(revision);
  }

  boolean isRejected(Revision revision) {
    return rejected != null && rejected.revision().equals(revision);
  }
}
