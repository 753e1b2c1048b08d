package io.mycelium.node.link;

import io.mycelium.actors.agent.file.FileEndpoint;
import io.mycelium.actors.agent.peer.PeerEndpoint;
import io.mycelium.actors.fleet.RoleReply;
import io.mycelium.actors.instance.AttemptOffer;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.actors.keyvalue.KeyValueReply;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.node.NodeReply;
import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.actors.release.ReleaseCommand;
import io.mycelium.actors.release.ReleaseLogCommand;
import io.mycelium.actors.release.ReleaseLogReply;
import io.mycelium.actors.task.OfflineRun;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.Version;
import io.mycelium.node.attempt.LateLogs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The recipients of a {@link Frame.Request}, each with the types of its requests and replies. */
public enum Recipient {
  /** The worker's instance of the component that the id names. */
  INSTANCE(ComponentCommand.class, Void.class),
  /** The task that the report names. */
  TASK(RunnerReport.class, Void.class),
  /** The worker's own entity. */
  NODE(NodeCommand.class, NodeReply.class),
  /** The key-value store of the component that the id names. */
  STORE(KeyValueCommand.class, KeyValueReply.class),
  /** The release log. */
  RELEASE_LOG(ReleaseLogCommand.class, ReleaseLogReply.class),
  /** The rollouts of the component that the id names. */
  RELEASE(ReleaseCommand.class, Void.class),
  /** The grants that follow a set of witnesses. */
  WITNESSES(WitnessSet.class, RoleReply.class),
  /** The bundles of the member that the id names. */
  PEER(PeerEndpoint.Command.class, PeerReply.class),
  /** The files of the member that the id names. */
  FILES(FileEndpoint.Command.class, FileEndpoint.Reply.class),
  /** A facility of the component that the id names. */
  FACILITY(FacilityCall.class, byte[].class),
  /** The security policy. */
  POLICY(PolicyChecks.class, PolicyVerdict.class),
  /** The log of an attempt of the task that the id names. */
  LOG(LateLog.class, LateLogs.Need.class),
  /** The resident of the task that the run names. */
  RESIDENT(OfflineRun.class, Boolean.class),
  /** The API of a worker; the only recipient on that side. */
  RELAY(RelayEndpoint.Request.class, RelayEndpoint.Answer.class),
  /** The task that the offer names, which answers whether it wants the attempt. */
  OFFER(AttemptOffer.class, Boolean.class);

  /** One of the replies of a {@link PeerEndpoint}. */
  public record PeerReply(
      PeerEndpoint.@Nullable Holding holding, PeerEndpoint.@Nullable Noted note) {}

  /** A call as {@code PortCalls} encodes it, from a slot of this version. */
  public record FacilityCall(Version version, Facility facility, String method, byte[] arguments) {}

  /** The actions to judge; none to ask only for the policy's version. */
  public record PolicyChecks(List<Map<String, String>> checks) {}

  /** The version in force, and why it denies an action. */
  public record PolicyVerdict(long version, Optional<String> denial) {}

  /** Records the stored log of an attempt; without one, asks whether the task needs it. */
  public record LateLog(long attempt, @Nullable TaskFile log) {}

  private final Class<?> request;
  private final Class<?> reply;

  Recipient(Class<?> request, Class<?> reply) {
    this.request = request;
    this.reply = reply;
  }

  /** The type of the requests. */
  public Class<?> request() {
    return request;
  }

  /** The type of the replies. */
  public Class<?> reply() {
    return reply;
  }
}
