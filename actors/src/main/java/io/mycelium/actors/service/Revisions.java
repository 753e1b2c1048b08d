package io.mycelium.actors.service;

import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.service.Rejections.Rejection;
import io.mycelium.actors.service.Rejections.Standing;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.VersionRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The history of the revisions that a service has run.
 *
 * @param template the number of the present rule's template
 * @param worked the revisions that all endpoints have run, the latest last
 * @param failing the latest failures in a row; null for none
 * @param replaced whether a replica of the failing revision has become healthy since its last
 *     failure
 */
public record Revisions(
    long template,
    List<Proven> worked,
    @Nullable Failures failing,
    Rejections rejections,
    boolean replaced) {
  static final Revisions NONE = new Revisions(0, List.of(), null, Rejections.NONE, false);

  /** Bounds the state, since each has the input of its tasks. */
  private static final int MAX_WORKED = 10;

  /** A revision with its template. */
  public record Proven(Revision revision, ResidentRule tasks) {
    /** The rule of exactly this revision, on the nodes of another rule. */
    public ResidentRule onNodesOf(ResidentRule other) {
      return new ResidentRule(
          tasks.component(),
          VersionRange.exactly(revision.version()),
          tasks.work(),
          other.selector());
    }

    private boolean runsAs(Proven other) {
      return tasks.hasTasksOf(other.tasks) && revision.version().equals(other.revision.version());
    }
  }

  /**
   * The failures in a row of one revision.
   *
   * @param faults the failures in which the replica did more than wait
   * @param nodes where a replica did not become healthy, the latest last
   * @param reason of the last failure
   */
  public record Failures(
      Revision revision, int count, int faults, List<NodeId> nodes, String reason) {}

  /** Copies the list. */
  public Revisions {
    worked = List.copyOf(worked);
  }

  /** The last revision that all endpoints ran, or the one that an operator has returned to. */
  Optional<Proven> proven() {
    return worked.reversed().stream().findFirst();
  }

  /** The proven task in the last usable version that has worked. */
  Optional<Proven> fallback(Predicate<Proven> usable) {
    return proven()
        .flatMap(
            last ->
                worked.reversed().stream()
                    .filter(each -> each.tasks().component().equals(last.tasks().component()))
                    .map(
                        each -> new Revision(last.revision().template(), each.revision().version()))
                    .map(revision -> new Proven(revision, last.tasks()))
                    .filter(each -> !isRejected(each) && usable.test(each))
                    .findFirst());
  }

  /** The template of a revision, if it is the rule's or has worked. */
  Optional<ResidentRule> tasks(Revision revision, ServiceRule rule) {
    return revision.template() == template
        ? Optional.of(rule.tasks())
        : worked.stream()
            .filter(each -> each.revision().template() == revision.template())
            .map(Proven::tasks)
            .findFirst();
  }

  boolean isProven(Revision revision) {
    return proven().filter(last -> last.revision().equals(revision)).isPresent();
  }

  boolean isRejected(Proven earlier) {
    return rejections.of(earlier.tasks().component(), earlier.revision()).isPresent();
  }

  /** Whether setting the present rule again would end a rollback. */
  boolean isRetriedBy(ServiceRule rule) {
    return rejections.all().stream().anyMatch(each -> each.endsWith(rule));
  }

  Optional<Rejection> rejection(Revision revision, ServiceRule rule) {
    return rejections.of(component(revision, rule), revision);
  }

  /**
   * After a new rule; {@code unused} is a number that no template has had. A requested rollback
   * outlasts a rule that changes only where and how often the replicas run.
   */
  Revisions ruleSet(@Nullable ServiceRule last, ServiceRule next, long unused) {
    boolean hasSameTasks = last != null && last.tasks().hasTasksOf(next.tasks());
    boolean onlyMoves =
        last != null
            && hasSameTasks
            && last.tasks().range().equals(next.tasks().range())
            && !last.equals(next);
    long number =
        hasSameTasks
            ? template
            : proven()
                .filter(is -> is.tasks().hasTasksOf(next.tasks()))
                .map(is -> is.revision().template())
                .orElse(unused);
    Rejections left =
        rejections.at(
            Standing.RETRIED, each -> each.endsWith(next) && !(each.requested() && onlyMoves));
    return new Revisions(number, worked, null, left, false);
  }

  Revisions started(Revision revision, ServiceRule rule) {
    return isProven(revision)
        ? this
        : with(rejections.at(Standing.PASSED, covering(revision, rule).negate()));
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
        worked,
        new Failures(
            replica.revision(), event.failures(), faults, List.copyOf(nodes), event.reason()),
        rejections,
        false);
  }

  /** Version 0.2.0 started rejected revisions after a withdrawal; one that got healthy may stay. */
  Revisions healthy(Revision revision, ServiceRule rule) {
    return new Revisions(
        template,
        worked,
        failing,
        rejections.at(Standing.RETRIED, covering(revision, rule)),
        replaced || (failing != null && failing.revision().equals(revision)));
  }

  Revisions rolledBack(ServiceEvent.RolledBack event, ServiceRule rule) {
    return rejecting(event.from(), event.to(), false, event.reason(), rule).withoutFailures();
  }

  Revisions returned(ServiceEvent.RollbackRequested event, ServiceRule rule) {
    Revisions next = this;
    for (Revision from : event.from()) {
      next = next.rejecting(from, event.to(), true, "", rule);
    }
    int kept = worked.stream().map(Proven::revision).toList().indexOf(event.to()) + 1;
    return new Revisions(template, worked.subList(0, kept), null, next.rejections, false);
  }

  Revisions retried(List<Revision> revisions, ServiceRule rule) {
    return with(rejections.at(
            Standing.RETRIED,
            each -> revisions.stream().anyMatch(is -> covering(is, rule).test(each))))
        .withoutFailures();
  }

  Revisions withoutFailures() {
    return new Revisions(template, worked, null, rejections, false);
  }

  Revisions serving(List<Replica> endpoints, ServiceRule rule) {
    List<Revision> all = endpoints.stream().map(Replica::revision).distinct().toList();
    if (all.size() != 1
        || all.getFirst().template() != template
        || rejection(all.getFirst(), rule).isPresent()) {
      return this;
    }
    Proven now = new Proven(all.getFirst(), rule.tasks());
    List<Proven> next = new ArrayList<>(worked);
    next.removeIf(now::runsAs);
    next.add(now);
    return new Revisions(
        template,
        next.subList(Math.max(0, next.size() - MAX_WORKED), next.size()),
        failing,
        rejections.without(covering(now.revision(), rule)),
        replaced);
  }

  private Revisions rejecting(
      Revision from, Revision to, boolean requested, String reason, ServiceRule rule) {
    boolean ofVersion = !from.version().equals(to.version());
    return with(
        rejections.with(
            new Rejection(
                component(from, rule), from, ofVersion, requested, Standing.LATEST, reason)));
  }

  private Predicate<Rejection> covering(Revision revision, ServiceRule rule) {
    return each -> each.covers(component(revision, rule), revision);
  }

  private ComponentId component(Revision revision, ServiceRule rule) {
    return tasks(revision, rule).orElse(rule.tasks()).component();
  }

  private Revisions with(Rejections next) {
    return new Revisions(template, worked, failing, next, replaced);
  }
}
