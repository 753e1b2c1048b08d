package io.mycelium.node.api.service;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.resident.ResidentActor;
import io.mycelium.actors.resident.ResidentCommand;
import io.mycelium.actors.resident.ResidentName;
import io.mycelium.actors.resident.ResidentReply;
import io.mycelium.actors.resident.ResidentRule;
import io.mycelium.actors.resident.Selector;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.routes.FleetFile.ResidentEntry;
import io.mycelium.fleet.routes.ResidentStatusFacts;
import io.mycelium.node.api.ResidentOrder;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.KnownLog;
import io.mycelium.node.api.entity.Listing;
import io.mycelium.node.api.task.TaskBodies;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/** Adds, removes and shows residents. Calls block, and may throw {@link UnavailableException}. */
public final class ResidentOrders implements Listing {
  private final EntityClient asking;
  private final ComponentRegistry registry;

  public ResidentOrders(EntityClient asking, ComponentRegistry registry) {
    this.asking = asking;
    this.registry = registry;
  }

  @Override
  public List<Resource> list() {
    return Listing.ofOpen(
        asking,
        ResidentActor.KEY,
        ResidentCommand.Describe::new,
        ResidentOrders::shown,
        ResidentView::silent);
  }

  @Override
  public Optional<Resource> describe(String name) {
    return describe(new ResidentName(name));
  }

  public Optional<Resource> describe(ResidentName name) {
    return shown(
        asking.untilAnswered(ResidentActor.KEY, name.value(), ResidentCommand.Describe::new));
  }

  private static Optional<Resource> shown(ResidentReply reply) {
    return reply instanceof ResidentReply.Description resident
        ? Optional.of(ResidentView.of(resident))
        : Optional.empty();
  }

  /** The order of a request or a file. */
  public static ResidentOrder order(
      String name, ResidentEntry entry, boolean replace, EntryFields fields) {
    return new ResidentOrder(
        new ResidentName(name),
        fields.selector(entry.on()),
        fields.template(entry, List.of()).submission("resident"),
        replace,
        entry.batch());
  }

  /** The rule of an order; throws {@link IllegalArgumentException} if it is not valid. */
  public static ResidentRule rule(ResidentOrder order) {
    return rule("resident", order.task(), order.selector(), order.batch());
  }

  static ResidentRule rule(String kind, TaskSubmission task, Selector selector, int batch) {
    NetworkTask body = kind.equals("resident") ? TaskBodies.ofResident(task) : TaskBodies.of(task);
    if (body.work().onCutOff() instanceof Work.OnCutOff.Continue) {
      throw new IllegalArgumentException(
          "a "
              + kind
              + " can't continue when it is cut off, because its next task would run beside the old one; remove the option 'on-cut-off'");
    }
    if (body.work().scheduling() != null) {
      throw new IllegalArgumentException(
          "a "
              + kind
              + " starts and restarts its tasks by itself, on the nodes of its selector; remove the option "
              + String.join(" and ", body.work().options().options().keySet()));
    }
    NetworkTask.Need need = body.loads().getFirst();
    return new ResidentRule(need.component(), need.range(), body.work(), selector, batch);
  }

  public Outcome add(ResidentOrder order, Cause cause) {
    ResidentRule rule;
    try {
      rule = rule(order);
    } catch (IllegalArgumentException e) {
      return new Outcome.Refused(Outcome.Reason.INVALID, String.valueOf(e.getMessage()));
    }
    Optional<Outcome> unreleased = unreleased(rule);
    if (unreleased.isPresent()) {
      return unreleased.get();
    }
    List<String> names = asking.names(ResidentActor.KEY).open();
    if (names.size() >= ResidentActor.MAX_RESIDENTS && !names.contains(order.name().value())) {
      return new Outcome.Refused(
          Outcome.Reason.CONFLICT,
          "the fleet has %d residents, the limit is %d; remove one"
              .formatted(names.size(), ResidentActor.MAX_RESIDENTS));
    }
    Outcome added =
        send(
            order.name(),
            replyTo -> new ResidentCommand.Add(rule, order.replace(), cause, replyTo));
    List<String> volumes = release(rule).map(Manifest::volumes).orElse(List.of());
    return added instanceof Outcome.Done(var resident) && !volumes.isEmpty()
        ? new Outcome.Done(resident.with(new ResidentStatusFacts.Volumes(volumes)))
        : added;
  }

  /** The release that a new task of the rule would run. */
  Optional<Manifest> release(ResidentRule rule) {
    return newest(rule)
        .flatMap(version -> registry.manifest(rule.component(), version))
        .map(VerifiedManifest::manifest);
  }

  /** The refusal of a rule that has no release. */
  Optional<Outcome> unreleased(ResidentRule rule) {
    // The release may have been published a moment ago, through another node.
    if (newest(rule).isEmpty() && !(KnownLog.await(registry, asking) && newest(rule).isPresent())) {
      return Optional.of(
          new Outcome.Refused(
              Outcome.Reason.NOT_FOUND,
              "component %s has no release in %s; %s"
                  .formatted(
                      rule.component(),
                      rule.range(),
                      registry
                          .whyNone(rule.component(), rule.range())
                          .orElse("'mycelium get releases' lists them"))));
    }
    return Optional.empty();
  }

  private Optional<Version> newest(ResidentRule rule) {
    VersionRange range =
        ComponentVersionRegistry.of(registry.log()).rangeForTask(rule.component(), rule.range());
    return registry.resolve(rule.component(), range).map(FleetView.ReleaseFacts::version);
  }

  /** Begins to replace a resident's tasks. */
  public Outcome restart(ResidentName name, RuleChecks checks, Principal who) {
    if (asking.untilAnswered(ResidentActor.KEY, name.value(), ResidentCommand.Describe::new)
        instanceof ResidentReply.Description resident) {
      checks.checkAllowed(TaskOrigin.Resident.idOf(name.value()), resident.rule(), who);
    }
    Cause cause = Cause.of(who.name(), "restart-resident");
    return send(name, replyTo -> new ResidentCommand.Restart(cause, replyTo));
  }

  public Outcome remove(ResidentName name, Cause cause) {
    return send(name, replyTo -> new ResidentCommand.Remove(cause, replyTo));
  }

  private Outcome send(
      ResidentName name, Function<ActorRef<ResidentReply>, ResidentCommand> command) {
    return switch (asking.order(ResidentActor.KEY, name.value(), command)) {
      case ResidentReply.Description resident -> new Outcome.Done(ResidentView.of(resident));
      case ResidentReply.Unknown() ->
          new Outcome.Refused(
              Outcome.Reason.NOT_FOUND,
              "there is no resident '%s'; 'mycelium get residents' lists them".formatted(name));
      case ResidentReply.OtherRule() ->
          new Outcome.Refused(
              Outcome.Reason.CONFLICT,
              "resident '%s' exists with another rule; give --replace, or choose another name"
                  .formatted(name));
    };
  }
}
