package io.mycelium.actors.instance;

import io.mycelium.api.ComponentId;
import io.mycelium.runtime.lifecycle.LeaseRequest;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Lease requests that arrived before the instance had its registration, the agent's inventory and
 * the update rules.
 */
final class EarlyRequests {
  private final ComponentId component;
  private final List<ComponentCommand.Acquire> requests = new ArrayList<>();

  EarlyRequests(ComponentId component) {
    this.component = component;
  }

  int size() {
    return requests.size();
  }

  /** Keeps a request in place of its holder's earlier one, and tells its sender to wait. */
  void keep(ComponentCommand.Acquire acquire, String phase) {
    requests.removeIf(kept -> kept.holder().equals(acquire.holder()));
    requests.add(acquire);
    acquire.replyTo().tell(LeaseReply.Preparing.of(asked(acquire), phase));
  }

  private LeaseRequest.Asked asked(ComponentCommand.Acquire acquire) {
    return new LeaseRequest.Asked(component, acquire.holder());
  }

  /** Resends all kept requests to the instance, in their order. */
  void takeUp(ActorRef<ComponentCommand> instance) {
    List<ComponentCommand.Acquire> now = List.copyOf(requests);
    requests.clear();
    now.forEach(instance::tell);
  }

  /** Refuses all requests; they may come again. */
  void refuse(String reason) {
    requests.forEach(
        acquire -> acquire.replyTo().tell(new LeaseReply.Refused(asked(acquire), reason, true)));
    requests.clear();
  }
}
