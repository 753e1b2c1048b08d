package io.mycelium.consensus.raft;

import io.mycelium.api.Identity;
import io.mycelium.consensus.raft.MembershipDecisions.Change;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;

/** This node's Ratis server. For use by one thread. */
final class MemberServer implements Closeable {
  private static final long CHANGE_LIMIT_MS = 10_000;

  private final CoordinationStateMachine machine = new CoordinationStateMachine();
  private final Map<String, String> addresses = new HashMap<>();
  private final RaftGroupId group;
  private final RaftServer server;

  /**
   * @param founders the members until the log names others; none for a node that joins later
   */
  MemberServer(
      String id, String group, List<Peer> founders, RaftProperties properties, Identity.Tls tls)
      throws IOException {
    this.group = RaftGroupId.valueOf(UUID.fromString(group));
    Parameters parameters = RatisSettings.tls(tls);
    GrpcConfigKeys.Server.setServicesCustomizer(
        parameters, (builder, _) -> builder.intercept(new RecipientCheck(id)));
    server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(id))
            .setGroup(RaftGroup.valueOf(this.group, ratis(founders)))
            .setStateMachine(machine)
            .setOption(RaftStorage.StartupOption.RECOVER)
            .setProperties(properties)
            .setParameters(parameters)
            .build();
  }

  void start() throws IOException {
    server.start();
  }

  /**
   * Tells Ratis the peers' addresses, and returns false if one has changed. Ratis keeps the first
   * address of an id, so those given before {@link #start} override the ones in the log.
   */
  boolean locate(List<Peer> peers) {
    server.getServerRpc().addRaftPeers(ratis(peers));
    peers.forEach(peer -> addresses.putIfAbsent(peer.id(), peer.address()));
    return peers.stream().allMatch(peer -> peer.address().equals(addresses.get(peer.id())));
  }

  CoordinationStateMachine machine() {
    return machine;
  }

  /** Ratis closes a member by itself after its removal, a long pause or a storage failure. */
  boolean isAlive() throws IOException {
    return !server.getLifeCycleState().isClosingOrClosed() && division().getInfo().isAlive();
  }

  boolean isMember() throws IOException {
    return division().getRaftConf().getPeer(server.getId()) != null;
  }

  /** The members, if this one leads and no change is under way. */
  Optional<List<Peer>> membersIfLeader() throws IOException {
    RaftConfiguration configuration = division().getRaftConf();
    return division().getInfo().isLeaderReady() && configuration.getPreviousPeers().isEmpty()
        ? Optional.of(configuration.getCurrentPeers().stream().map(Peer::of).toList())
        : Optional.empty();
  }

  /** Makes a change unless the members have changed meanwhile. */
  void apply(Change change, List<Peer> members) throws IOException, InterruptedException {
    List<Peer> next = new ArrayList<>(members);
    Future<RaftClientReply> done =
        switch (change) {
          case Change.Add(Peer peer) -> {
            next.add(peer);
            yield reconfigure(members, next);
          }
          case Change.Remove(Peer peer) -> {
            next.remove(peer);
            yield reconfigure(members, next);
          }
          case Change.HandOver(Peer peer) ->
              server.transferLeadershipAsync(
                  new TransferLeadershipRequest(
                      ClientId.randomId(), server.getId(), group, 0, peer.ratisId(), 3000));
        };
    try {
      RaftClientReply reply = done.get(CHANGE_LIMIT_MS, TimeUnit.MILLISECONDS);
      if (!reply.isSuccess()) {
        throw new IOException(change + " has failed", reply.getException());
      }
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException(change + " is not done yet", e);
    }
  }

  private Future<RaftClientReply> reconfigure(List<Peer> from, List<Peer> to) throws IOException {
    SetConfigurationRequest.Arguments arguments =
        SetConfigurationRequest.Arguments.newBuilder()
            .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
            .setServersInCurrentConf(ratis(from))
            .setServersInNewConf(ratis(to))
            .build();
    return server.setConfigurationAsync(
        new SetConfigurationRequest(ClientId.randomId(), server.getId(), group, 0, arguments));
  }

  private RaftServer.Division division() throws IOException {
    return server.getDivision(group);
  }

  private static List<RaftPeer> ratis(List<Peer> peers) {
    return peers.stream().map(Peer::ratis).toList();
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
