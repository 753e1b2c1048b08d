package io.mycelium.actors.instance;

import io.mycelium.actors.event.Decision;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.LeaseRequest;
import io.mycelium.runtime.lifecycle.LeaseVerdict;
import io.mycelium.runtime.lifecycle.PendingEvents;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Keeps an instance in step with its node. The instance registers with the {@code NodeActor}, which
 * reports each restart and loss, and compares its state with the agent's inventory after each
 * recovery and restart. Requests that come before both wait in {@link EarlyRequests}.
 */
final class NodeRegistration {
  private final InstanceId id;
  private final ComponentPorts ports;
  private final ActorRef<ComponentCommand> self;
  private final LongSupplier writer;
  private final InstanceEffects effects;
  private final EarlyRequests early;
  private boolean reconciled;
  private boolean awaitsLoss;

  NodeRegistration(
      InstanceId id,
      ComponentPorts ports,
      ActorRef<ComponentCommand> self,
      LongSupplier writer,
      InstanceEffects effects) {
    this.id = id;
    this.ports = ports;
    this.self = self;
    this.writer = writer;
    this.effects = effects;
    this.early = new EarlyRequests(id.component());
  }

  EarlyRequests early() {
    return early;
  }

  /** Whether the state has been compared with the inventory of the node's current incarnation. */
  boolean isReconciled() {
    return reconciled;
  }

  void recovered(ComponentState state) {
    reconciled = false;
    if (state.registered()) {
      askForInventory();
    }
  }

  /** Asks for the next step towards being ready, even if the last inventory is still valid. */
  void ask(ComponentState state) {
    if (state.registered()) {
      askForInventory();
    } else {
      register();
    }
  }

  /** Repeats the requests that are still open, and lets early requests in once it can. */
  void sweep(ComponentState state) {
    if (!atHome() && (awaitsLoss || !state.liveSlots().isEmpty())) {
      // The reply repeats the node's last start and loss, whose messages may have been lost.
      register();
      awaitsLoss = false;
    }
    reconciled &= ports.hands().incarnation() <= state.incarnation();
    if (state.registered() && !reconciled) {
      askForInventory();
    } else if (early.size() > 0 && !reconciled) {
      register();
    } else if (reconciled) {
      early.takeUp(self);
    }
  }

  /** Whether the entity is on its member, or its worker is connected. */
  boolean atHome() {
    return ports.hands().isOn(id.node());
  }

  /** Refuses while off its node. Only here does a task without a lease learn of a final loss. */
  Decision<ComponentEvent, ComponentState> away(
      ComponentState state, ComponentCommand.Acquire acquire, LeaseRequest.Asked asked) {
    if (!state.registered()) {
      register();
    }
    boolean lost = state.registered() && state.hasEnded(acquire.incarnation());
    awaitsLoss |= !lost;
    String reason =
        lost
            ? "node %s is lost with incarnation %d"
                .formatted(id.node().shortForm(), acquire.incarnation())
            : "node %s is unavailable".formatted(id.node().shortForm());
    LeaseVerdict.Kind kind = lost ? LeaseVerdict.Kind.NODE_ENDED : LeaseVerdict.Kind.OTHER;
    return Decision.reply(
        acquire.replyTo()::tell, new LeaseReply.Refused(asked, reason, !lost, kind));
  }

  /** The reason to refuse a lease for the time being, if there is one. */
  Optional<String> notNow(ComponentState state) {
    if (state.registered() && reconciled && ports.hands().incarnation() != state.incarnation()) {
      return Optional.of(
          "this process is incarnation %d of node %s, known is %d"
              .formatted(ports.hands().incarnation(), id.node().shortForm(), state.incarnation()));
    }
    if (early.size() + effects.waiting().size() >= Waiting.MAX_WAITING) {
      return Optional.of(
          "instance %s has %d requests waiting, allowed are %d"
              .formatted(id, early.size() + effects.waiting().size(), Waiting.MAX_WAITING));
    }
    return Optional.empty();
  }

  Decision<ComponentEvent, ComponentState> registered(PendingEvents draft, long incarnation) {
    if (draft.state().registered()) {
      return incarnated(draft, incarnation);
    }
    draft.add(new ComponentEvent.Registered(incarnation));
    return effects.persist(draft).thenRun(after -> askForInventory());
  }

  Decision<ComponentEvent, ComponentState> stillHere(PendingEvents draft) {
    if (draft.state().present() || early.size() > 0) {
      return Decision.<ComponentEvent, ComponentState>none().thenRun(same -> register());
    }
    if (draft.state().registered()) {
      draft.add(new ComponentEvent.Unregistered());
      reconciled = false;
    }
    return effects
        .persist(draft)
        .thenRun(after -> tellNode(new NodeCommand.Unregister(id.component())));
  }

  /** Off its node, the entity only waits: the node wakes it until the entity is back. */
  Decision<ComponentEvent, ComponentState> reconcile(ComponentState state) {
    if (!state.registered()) {
      register();
    } else if (!reconciled) {
      askForInventory();
    }
    return Decision.none();
  }

  Decision<ComponentEvent, ComponentState> incarnated(PendingEvents draft, long incarnation) {
    if (!draft.state().registered() || incarnation == draft.state().incarnation()) {
      return Decision.none();
    }
    Reconciling.incarnated(draft, incarnation);
    if (incarnation > draft.state().incarnation()) {
      return Decision.none();
    }
    boolean isNew = draft.events().stream().anyMatch(ComponentEvent.Incarnated.class::isInstance);
    return effects
        .persist(draft)
        .thenRun(
            after -> {
              if (isNew) {
                reconciled = false;
                askForInventory();
              }
            });
  }

  Decision<ComponentEvent, ComponentState> lost(PendingEvents draft, long incarnation) {
    if (!draft.state().registered()) {
      return Decision.none();
    }
    Reconciling.lost(draft, incarnation);
    if (draft.events().isEmpty()) {
      return Decision.<ComponentEvent, ComponentState>none().thenRun(effects::tellVoided);
    }
    return effects.persist(draft);
  }

  Decision<ComponentEvent, ComponentState> inventory(
      PendingEvents draft, AgentReport.InventoryIs inventory) {
    long present = ports.hands().incarnation();
    // The answer to an earlier recovery may lack a slot that has been loaded since.
    boolean isOutdated = inventory.writer() != 0 && inventory.writer() != writer.getAsLong();
    if (reconciled || isOutdated || !draft.state().registered() || present < 1) {
      return Decision.none();
    }
    if (present > draft.state().incarnation()) {
      Reconciling.incarnated(draft, present);
    }
    Set<Long> loaded =
        inventory.loaded().stream()
            .map(AgentReport.LoadedSlot::generation)
            .collect(Collectors.toSet());
    Reconciling.inventory(draft, loaded, inventory);
    return effects
        .persist(draft)
        .thenRun(
            after -> {
              reconciled = true;
              inventory.loaded().forEach(slot -> effects.works(slot.generation(), slot.runner()));
              effects.driveAgain(after, loaded, inventory.holdings());
              early.takeUp(self);
            });
  }

  private void register() {
    tellNode(new NodeCommand.Register(id.component()));
  }

  private void tellNode(NodeCommand message) {
    ports.entities().tell(NodeActor.KEY, id.node().value(), message);
  }

  private void askForInventory() {
    if (atHome()) {
      ports
          .hands()
          .tell(new AgentCommand.Inventory(id.component(), writer.getAsLong(), self.narrow()));
    }
  }
}
