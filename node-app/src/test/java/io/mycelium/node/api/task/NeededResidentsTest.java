package io.mycelium.node.api.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.extension.Extension;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.Role;
import io.mycelium.node.api.ResidentOrder;
import io.mycelium.node.api.drain.DrainedFleet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class NeededResidentsTest implements DrainedFleet.Clock {
  private static final Principal WHO = new Principal("test", Role.OPERATOR);
  private static final Extension STORE =
      Extension.parse(
          new ComponentId("store"),
          "{'residents': [{'name': 'keeper', 'run': 'serve', 'on': 'all', 'options': {'requires': 'disk'}, 'awaited': true}]}"
              .replace('\'', '"'));

  private final Map<String, Resource> residents = new HashMap<>();
  private final List<ResidentOrder> added = new ArrayList<>();
  private final NeededResidents needed =
      new NeededResidents(
          new NeededResidents.Residents(
              name -> Optional.ofNullable(residents.get(name.value())),
              () -> List.copyOf(residents.values()),
              this::add),
          this);
  private Duration now = Duration.ZERO;

  @Test
  void ensure_addsOnce_andWaitsForABoundedTime() {
    assertThat(needed.ensure(STORE, "create", WHO)).isEmpty();
    assertThat(needed.ensure(STORE, "create", WHO)).isEmpty();

    assertThat(added).hasSize(1);
    assertThat(added.getFirst().task().options()).isEqualTo(Map.of("requires", "disk"));
    assertThat(now.toSeconds()).isEqualTo(20);
  }

  @Test
  void ensure_forItsOwnOperation_orBesideAnotherName_addsNothing() {
    assertThat(needed.ensure(STORE, "serve", WHO)).isEmpty();
    residents.put(
        "mine",
        new Resource(
            "mine", Map.of("component", "store", "operation", "serve", "state", "running")));
    assertThat(needed.ensure(STORE, "create", WHO)).isEmpty();

    assertThat(added).isEmpty();
    assertThat(now).isZero();
  }

  @Test
  void ensure_deniedByThePolicy_refusesTheTask() {
    assertThat(needed.ensure(STORE, "create", new Principal("guest", Role.OPERATOR)))
        .contains(
            new Outcome.Refused(
                Outcome.Reason.FORBIDDEN,
                "store needs the resident 'keeper', which can't be added: denied"));
  }

  @Test
  void ensure_whenAnotherComponentHasTheName_refusesTheTask() {
    residents.put(
        "keeper", new Resource("keeper", Map.of("component", "other", "state", "running")));

    assertThat(needed.ensure(STORE, "create", WHO))
        .contains(
            new Outcome.Refused(
                Outcome.Reason.CONFLICT,
                "store needs the resident 'keeper', which can't be added: it exists"));
  }

  private Outcome add(ResidentOrder order, Principal who) {
    if (!who.equals(WHO)) {
      return new Outcome.Refused(Outcome.Reason.FORBIDDEN, "denied");
    }
    if (residents.containsKey(order.name().value())) {
      return new Outcome.Refused(Outcome.Reason.CONFLICT, "it exists");
    }
    added.add(order);
    Resource resident =
        new Resource(order.name().value(), Map.of("state", "starting", "component", "store"));
    residents.put(resident.name(), resident);
    return new Outcome.Done(resident);
  }

  @Override
  public Duration now() {
    return now;
  }

  @Override
  public void pause(Duration time) {
    now = now.plus(time);
  }
}
