package io.mycelium.node.gateway;

import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentPort;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.release.ObservationSigner;
import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.node.link.CallbackRef;
import io.mycelium.node.link.Frame;
import io.mycelium.node.link.LinkCodec;
import io.mycelium.runtime.lifecycle.Lease;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The agent of another node than this member, as its instances see it. Orders reach it only while
 * the node is a connected worker.
 */
public record WorkerAgent(NodeId node, WorkerBoard board) implements AgentPort {
  @Override
  public boolean isOn(NodeId other) {
    return node.equals(other) && board.connected(node).isPresent();
  }

  @Override
  public long incarnation() {
    return board.find(node).map(worker -> worker.card().incarnation()).orElse(0L);
  }

  @Override
  public Map<String, String> settings(ComponentId component) {
    return Map.of();
  }

  @Override
  public void tell(AgentCommand order) {
    send(new Frame.Order(order.component(), LinkCodec.write(AgentCommand.class, order)));
  }

  /** Has the worker sign an observation of its instance. */
  public void observe(ObservationSigner.Seen seen) {
    send(new Frame.Observe(seen));
  }

  private void send(Frame frame) {
    board.connected(node).ifPresent(worker -> worker.deliver(LinkCodec.write(frame)));
  }

  /** The grant with a worker's runner, if a gateway has put this placeholder there. */
  public static LeaseReply.Granted withRunner(
      LeaseReply.Granted granted, ActorRef<?> placeholder, WorkerBoard board) {
    Lease lease = granted.lease();
    return granted.runner().equals(placeholder)
        ? new LeaseReply.Granted(
            lease, new WorkerAgent(lease.node(), board).runner(lease, granted.runner()))
        : granted;
  }

  /** The runner is found anew for each command, so it outlives any gateway. */
  @Override
  public ActorRef<RunnerCommand> runner(Lease lease, ActorRef<RunnerCommand> reported) {
    return new CallbackRef<>(
        command -> {
          if (incarnation() == lease.incarnation()) {
            send(
                new Frame.Run(
                    lease.component(),
                    lease.generation(),
                    LinkCodec.write(RunnerCommand.class, command)));
          }
        });
  }
}
