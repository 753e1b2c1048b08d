package io.mycelium.node.api.drain;

import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.DataSteps;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.DrainWork;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.fleet.routes.ReleasesApi.AppendedStatementFacts;
import io.mycelium.fleet.routes.RemovalApi;
import io.mycelium.fleet.routes.RemovalApi.RemovalOrder;
import io.mycelium.node.api.DrainOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The work of one removal: the checks, the removal itself, and telling the components. */
final class Removal {
  private static final String FORCE =
      "%s. Nothing was changed; --force removes the node all the same";

  /** A worker hands a finished log over within seconds, unless no member has room. */
  private static final Duration LOG_PATIENCE = Duration.ofSeconds(10);

  private static final int MAX_NAMED = 5;

  private final RemovalPorts ports;
  private final NodeId node;
  private final RemovalOrder order;
  private final Principal who;
  private final DrainRun run;
  private volatile @Nullable AppendedStatementFacts appended;
  private volatile boolean removed;

  Removal(RemovalPorts ports, NodeId node, RemovalOrder order, Principal who) {
    this.ports = ports;
    this.node = node;
    this.order = order;
    this.who = who;
    this.run = new DrainRun(ports.fleet(), DrainOrder.of(node, true, ""), who, false);
  }

  DrainRun progress() {
    return run;
  }

  /** The facts when the work has ended, or after the limit. */
  RemovalApi.RemovalFacts await(Duration limit) {
    DrainWork work = run.await(limit);
    return new RemovalApi.RemovalFacts(node.value(), removed, appended, work);
  }

  /** Carries out the whole order. */
  void run() {
    run.perform(
        () -> {
          if (ports.workers().isWorker(node)) {
            removeWorker();
          } else {
            removeMember();
          }
          return true;
        });
  }

  private void removeWorker() {
    List<String> losses =
        ports.workers().isRemoved(node)
            ? List.of("%s was removed already".formatted(node))
            : lostLogs();
    if (order.dryRun()) {
      return;
    }
    if (!order.statementBase64().isEmpty()) {
      revoke();
      removed = true;
    }
    List<String> notes = ports.workers().remove(node, who);
    removed = true;
    run.note(Stream.concat(losses.stream(), notes.stream()).toList());
    // The periodic sweep of workers drops a revoked one.
    if (appended == null
        && !await(
            () -> ports.workers().forget(node),
            DataSteps.LIMIT,
            "waiting for the end of its lease")) {
      run.note(
          List.of("%s stays listed until the fleet knows that it has stopped".formatted(node)));
    }
  }

  /** Refuses to lose finished logs, and returns notes on the other possible losses. */
  private List<String> lostLogs() {
    Duration patience = order.force() ? Duration.ZERO : LOG_PATIENCE;
    var _ =
        await(
            () -> ports.workers().uncopiedLogs(node).orElse(0) == 0,
            patience,
            "waiting for its logs");
    OptionalInt uncopied = ports.workers().uncopiedLogs(node);
    List<String> losses = new ArrayList<>();
    if (uncopied.isEmpty()) {
      losses.add(
          "%s could not be asked for its logs; any that it had not handed over are only in attempt-logs in its directory"
              .formatted(node));
    } else if (uncopied.getAsInt() > 0) {
      String loss = "%s has the only copy of %d finished logs".formatted(node, uncopied.getAsInt());
      if (!order.force()) {
        throw new RefusedException(
            FORCE.formatted(
                loss
                    + "; they are copied once a member has free space for them (mycelium.files.max-bytes)"));
      }
      losses.add(loss);
    }
    lostAttempts().ifPresent(losses::add);
    return losses;
  }

  private Optional<String> lostAttempts() {
    List<String> open = run.open(List.of()).stream().map(Resource::name).toList();
    return open.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the attempts of %s end with %s, and their logs stay in its directory; 'mycelium node drain NODE --move' before a removal keeps them"
                .formatted(named(open), node));
  }

  private static String named(List<String> all) {
    return all.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
        + (all.size() > MAX_NAMED ? " and %d more".formatted(all.size() - MAX_NAMED) : "");
  }

  /** Notes on the losses that do not stop the removal of a member. */
  private List<String> acceptedLosses() {
    List<String> losses = new ArrayList<>();
    try {
      if (isListedAs(Set.of("lost", "unreachable")::contains)) {
        losses.add(
            "%s could not be asked for its files; outputs and logs of finished tasks that had no second copy are only in its directory"
                .formatted(node));
      }
      if (order.force()) {
        lostCopies(ports.lastCopies().apply(node)).ifPresent(losses::add);
      }
      lostAttempts().ifPresent(losses::add);
    } catch (ApiException | UnavailableException e) {
      losses.add(
          "it is not known what is lost with %s, so keep its directory: %s"
              .formatted(node, e.getMessage()));
    }
    return losses;
  }

  private Optional<String> lostCopies(NodesApi.LastCopiesFacts last) {
    List<String> lost = new ArrayList<>();
    if (last.authorityKey()) {
      lost.add("the authority's key");
    }
    if (!last.bundles().isEmpty()) {
      lost.add("the bundles of " + named(last.bundles()));
    }
    if (last.files() > 0) {
      lost.add("%d files of tasks".formatted(last.files()));
    }
    return lost.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "without %s, no running member has %s; keep its directory or a backup of it"
                .formatted(node, String.join(", or ", lost)));
  }

  private void removeMember() {
    requireAnotherMember();
    if (!order.force()) {
      requireNoLastCopy();
    }
    if (order.dryRun()) {
      return;
    }
    // The list is read first, since entities do not answer while they move off the node.
    List<String> keepers = keepers();
    List<String> losses = acceptedLosses();
    revoke();
    removed = true;
    run.note(losses);
    if (!keepers.isEmpty()) {
      var _ = await(this::hasLeft, DataSteps.LIMIT, "waiting until it has left the cluster");
      run.note(run.tell(keepers, "removed", DataSteps.LIMIT));
    }
  }

  private List<String> keepers() {
    try {
      return ports.fleet().nodes().keepersOfData();
    } catch (UnavailableException e) {
      if (!order.force()) {
        throw e;
      }
      run.note(
          List.of(
              "the components that keep data were not told: %s; repeat it with 'mycelium node remove %s --force'"
                  .formatted(e.getMessage(), node)));
      return List.of();
    }
  }

  private void requireAnotherMember() {
    if (RemovalApi.survivors(ports.list().apply(ResourceKind.NODES), node).findAny().isEmpty()) {
      throw new RefusedException(RemovalApi.onlyMember(node));
    }
  }

  private void requireNoLastCopy() {
    List<String> problems = new ArrayList<>();
    try {
      RemovalApi.objection(node.value(), ports.lastCopies().apply(node)).ifPresent(problems::add);
      if (problems.isEmpty()) {
        problems.addAll(run.check(ports.fleet().nodes().possibleKeepersOfData()));
      }
    } catch (ApiException | UnavailableException e) {
      problems.add(
          "it is not known whether %s has a last copy: %s".formatted(node, e.getMessage()));
    }
    if (!problems.isEmpty()) {
      throw new RefusedException(
          FORCE.formatted(String.join(". ", problems)) + ", and its data is lost");
    }
  }

  private void revoke() {
    byte[] statement = Base64.getDecoder().decode(order.statementBase64());
    appended =
        switch (ports.release().apply(statement, who)) {
          case Outcome.Done(var answer) -> answer.as(AppendedStatementFacts.class);
          case Outcome.Refused refused -> throw new RefusedException(refused.message());
        };
  }

  private boolean hasLeft() {
    return !isListedAs(state -> !state.equals("lost"));
  }

  private boolean isListedAs(Predicate<String> state) {
    return ports.list().apply(ResourceKind.NODES).stream()
        .anyMatch(each -> each.name().equals(node.value()) && state.test(each.text("state")));
  }

  /** Whether the condition has come to hold within the limit. */
  private boolean await(BooleanSupplier condition, Duration limit, String progress) {
    DrainedFleet.Clock clock = ports.fleet().clock();
    Duration end = clock.now().plus(limit);
    for (int tries = 0; !holds(condition); tries++) {
      if (clock.now().compareTo(end) >= 0) {
        return false;
      }
      if (tries > 0) {
        run.say(progress);
      }
      clock.pause(StepTasks.POLL);
    }
    return true;
  }

  private static boolean holds(BooleanSupplier condition) {
    try {
      return condition.getAsBoolean();
    } catch (UnavailableException notYet) {
      return false;
    }
  }
}
