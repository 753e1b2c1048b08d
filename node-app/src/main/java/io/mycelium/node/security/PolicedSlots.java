package io.mycelium.node.security;

import io.mycelium.actors.agent.slot.SlotException;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.node.api.PolicyGate;
import io.mycelium.node.api.task.PolicyFacts;
import io.mycelium.runtime.fetch.Wanted;
import java.util.Optional;

/** Asks the security policy, if one is set, before any code of a component runs. */
public record PolicedSlots(
    Slots slots, PolicyGate gate, PolicyFacts facts, NodeId node, DeniedSlots denied)
    implements Slots {

  @Override
  public Loaded load(Wanted wanted) {
    Optional<String> refusal;
    try {
      refusal =
          PolicyFacts.isPoliced(wanted.component()) && gate.version() != 0
              ? denial(wanted)
              : Optional.empty();
    } catch (UnavailableException e) {
      refusal = Optional.of(String.valueOf(e.getMessage()));
    }
    if (refusal.isPresent()) {
      throw SlotException.notAllowed(refusal.get());
    }
    denied.loading(wanted);
    return slots.load(wanted);
  }

  private Optional<String> denial(Wanted wanted) {
    return facts
        .registry()
        .manifest(wanted.component(), wanted.version())
        .map(release -> gate.denial(facts.ofLoad(release.manifest(), wanted.isolation(), node)))
        .orElse(Optional.of("this node does not know the release yet"));
  }

  @Override
  public Optional<String> refusal(Wanted wanted) {
    return slots.refusal(wanted);
  }

  @Override
  public Demand demand(Wanted wanted) {
    return slots.demand(wanted);
  }
}
