package io.mycelium.node.api.task;

import io.mycelium.actors.resident.ResidentName;
import io.mycelium.actors.resident.Selector;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.extension.Extension;
import io.mycelium.distribution.extension.Resident;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.routes.TasksApi.ResidentBody;
import io.mycelium.node.api.ResidentOrder;
import io.mycelium.node.api.drain.DrainedFleet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Adds the residents that a component declares, before the first task that needs them. */
public final class NeededResidents {
  /** Clients give a request up after 60 s. */
  private static final Duration START_LIMIT = Duration.ofSeconds(20);

  /** How long a resident may take to choose its nodes. */
  private static final Duration CHOICE_LIMIT = Duration.ofSeconds(2);

  private static final Duration POLL = Duration.ofMillis(100);

  private final Residents residents;
  private final DrainedFleet.Clock clock;

  /** The residents that did not start in time. They delay no further submission. */
  private final Set<String> late = ConcurrentHashMap.newKeySet();

  /** The residents of the fleet. */
  public record Residents(
      Function<ResidentName, Optional<Resource>> named,
      Supplier<List<Resource>> all,
      BiFunction<ResidentOrder, Principal, Outcome> add) {}

  public NeededResidents(Residents residents, DrainedFleet.Clock clock) {
    this.residents = residents;
    this.clock = clock;
  }

  /** Adds the residents that an operation needs; returns the refusal if that is not possible. */
  public Optional<Outcome> ensure(Extension extension, String operation, Principal who) {
    Duration end = clock.now().plus(START_LIMIT);
    for (Resident needed : extension.residents()) {
      if (!needed.isNeededBy(operation)) {
        continue;
      }
      Optional<Resource> found = find(extension.component(), needed);
      if (found.isEmpty()) {
        late.remove(needed.name());
        Outcome added = add(extension.component(), needed, who);
        // Another submission may have added it meanwhile.
        found =
            added instanceof Outcome.Done(var resident)
                ? Optional.of(resident)
                : find(extension.component(), needed);
        if (found.isEmpty() && added instanceof Outcome.Refused(var reason, String why)) {
          return Optional.of(
              new Outcome.Refused(
                  reason,
                  "%s needs the resident '%s', which can't be added: %s"
                      .formatted(extension.component(), needed.name(), why)));
        }
      }
      if (needed.awaited()) {
        found.ifPresent(resident -> awaitStart(resident, end));
      }
    }
    return Optional.empty();
  }

  private Optional<Resource> find(ComponentId component, Resident needed) {
    return residents
        .named()
        .apply(new ResidentName(needed.name()))
        .filter(each -> each.text("component").equals(component.value()))
        .or(
            () ->
                residents.all().get().stream()
                    .filter(each -> each.text("component").equals(component.value()))
                    .filter(each -> each.text("operation").equals(needed.operation()))
                    .findFirst());
  }

  private Outcome add(ComponentId component, Resident needed, Principal who) {
    Map<String, Object> rule =
        Map.of(
            "name",
            needed.name(),
            "component",
            component.value(),
            "operation",
            needed.operation(),
            "options",
            needed.options());
    try {
      TaskSubmission task = Records.read(Json.MAPPER.valueToTree(rule), ResidentBody.class).task();
      Selector on = Selector.parse(needed.on(), NodeId::new);
      return residents
          .add()
          .apply(new ResidentOrder(new ResidentName(needed.name()), on, task, false), who);
    } catch (IllegalArgumentException e) {
      return new Outcome.Refused(Outcome.Reason.INVALID, String.valueOf(e.getMessage()));
    }
  }

  private void awaitStart(Resource resident, Duration end) {
    ResidentName name = new ResidentName(resident.name());
    Duration chosen = clock.now().plus(CHOICE_LIMIT);
    String state = resident.text("state");
    while (!state.equals("running")) {
      Duration now = clock.now();
      if (late.contains(name.value())
          || now.compareTo(end) > 0
          || (!state.equals("starting") && now.compareTo(chosen) > 0)) {
        late.add(name.value());
        return;
      }
      clock.pause(POLL);
      state = residents.named().apply(name).map(each -> each.text("state")).orElse("");
    }
    late.remove(name.value());
  }
}
