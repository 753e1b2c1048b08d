package io.mycelium.consensus.raft;

import io.mycelium.api.ComponentContext;
import io.mycelium.consensus.raft.Roster.Candidate;
import io.mycelium.consensus.raft.Roster.Charter;
import io.mycelium.support.Deadline;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.GroupInfoRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/** Sends commands to the leader, from any node. Each attempt times out after 3 s. */
final class GroupClient {
  static final Duration QUORUM_LIMIT = Duration.ofSeconds(15);
  private static final Duration FORMATION_LIMIT = Duration.ofSeconds(40);
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final ComponentContext context;
  private final Roster roster;
  private final GrpcFactory transport;
  private final Map<Peer, RaftClientRpc> connections = new ConcurrentHashMap<>();
  private final Set<String> answering = ConcurrentHashMap.newKeySet();
  private final ClientId id = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private final AtomicInteger turn = new AtomicInteger();
  private volatile @Nullable Peer leader;
  private volatile Deadline recentlyCommitted = Deadline.after(Duration.ZERO);

  GroupClient(ComponentContext context, Roster roster) {
    this.context = context;
    this.roster = roster;
    transport = new GrpcFactory(RatisSettings.tls(context.identity().tls()));
  }

  /** Commits a command, or throws with the reason. */
  Outcome call(Command command) throws InterruptedException {
    var _ = awaitCharter();
    boolean writes = command.kind().writes();
    // A leader that has just lost its quorum would append the write, and might commit it later.
    if (writes && recentlyCommitted.isOver() && !hasQuorum(QUORUM_LIMIT)) {
      throw noQuorum("this call changed nothing");
    }
    Outcome outcome = send(command, QUORUM_LIMIT).orElse(null);
    if (outcome == null) {
      throw noQuorum(writes ? "the write may or may not take effect" : "this call changed nothing");
    }
    if (outcome.status() == Outcome.Status.REFUSED) {
      throw new IllegalStateException(outcome.text());
    }
    return outcome;
  }

  boolean hasQuorum(Duration limit) throws InterruptedException {
    return send(Command.tick(), limit).isPresent();
  }

  /** Waits for the first group to form. */
  Charter awaitCharter() throws InterruptedException {
    Deadline deadline = Deadline.after(FORMATION_LIMIT);
    while (!roster.hasFormed() && !deadline.isOver()) {
      Deadline.pause(PAUSE);
    }
    return roster
        .charter()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    ("no Raft group has formed within %d s; 'mycelium get residents' shows why its members do not run. Without a resident, add"
                            + " one with 'mycelium resident add consensus --component"
                            + " advanced-consensus --operation serve --on sclerotia'")
                        .formatted(FORMATION_LIMIT.toSeconds())));
  }

  /** What a peer says about itself; empty if it does not answer. */
  Optional<GroupInfoReply> ask(Peer peer) {
    return roster
        .charter()
        .flatMap(
            charter ->
                exchange(
                    roster.located(peer),
                    new GroupInfoRequest(
                        id, peer.ratisId(), charter.ratisId(), calls.incrementAndGet())))
        .map(GroupInfoReply.class::cast);
  }

  /** What the member that committed last says about the group. */
  Optional<GroupInfoReply> askLeader() {
    return Optional.ofNullable(leader).flatMap(this::ask);
  }

  /** Tries once more while the group recovers, as it does by itself after a restore. */
  private Optional<Outcome> send(Command command, Duration limit) throws InterruptedException {
    Optional<Charter> before = roster.charter();
    Optional<Outcome> outcome = sendWithin(command, limit);
    boolean recovers =
        outcome.isEmpty()
            && (!roster.charter().equals(before)
                || roster.candidates().stream().anyMatch(each -> each.condition().restored()));
    return recovers ? sendWithin(command, limit) : outcome;
  }

  private Optional<Outcome> sendWithin(Command command, Duration limit)
      throws InterruptedException {
    Deadline deadline = Deadline.after(limit);
    Optional<Peer> target = Optional.ofNullable(leader).or(() -> other(Optional.empty()));
    while (!deadline.isOver()) {
      Optional<RaftClientReply> reply = target.flatMap(peer -> submit(peer, command));
      if (reply.isPresent() && reply.get().isSuccess()) {
        leader = target.orElseThrow();
        recentlyCommitted = Deadline.after(PAUSE);
        return Optional.of(outcome(reply.get()));
      }
      leader = null;
      Optional<Peer> failed = target;
      target =
          reply
              .map(RaftClientReply::getNotLeaderException)
              .map(NotLeaderException::getSuggestedLeader)
              .map(peer -> roster.located(Peer.of(peer)))
              .or(() -> other(failed));
      Deadline.pause(PAUSE);
    }
    return Optional.empty();
  }

  /** The candidates in turn. */
  private Optional<Peer> other(Optional<Peer> failed) {
    List<Peer> peers = roster.candidates().stream().map(Candidate::peer).toList();
    for (int i = 0; i < peers.size(); i++) {
      Peer peer = peers.get(Math.floorMod(turn.getAndIncrement(), peers.size()));
      if (!failed.equals(Optional.of(peer))) {
        return Optional.of(peer);
      }
    }
    return failed;
  }

  private Optional<RaftClientReply> submit(Peer peer, Command command) {
    ByteString.Output bytes = ByteString.newOutput();
    try {
      command.write(new DataOutputStream(bytes));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    return exchange(
        peer,
        RaftClientRequest.newBuilder()
            .setClientId(id)
            .setServerId(peer.ratisId())
            .setGroupId(roster.charter().orElseThrow().ratisId())
            .setCallId(calls.incrementAndGet())
            .setType(RaftClientRequest.writeRequestType())
            .setMessage(Message.valueOf(bytes.toByteString()))
            .build());
  }

  private Optional<RaftClientReply> exchange(Peer peer, RaftClientRequest request) {
    RaftClientRpc connection = connections.computeIfAbsent(peer, this::connect);
    try {
      RaftClientReply reply = connection.sendRequest(request);
      answering.add(peer.id());
      return Optional.of(reply);
    } catch (IOException | StatusRuntimeException e) {
      answering.remove(peer.id());
      context.log().debug("%s did not answer: %s".formatted(peer, e));
      // gRPC would wait for a dead connection, or back off for up to two minutes.
      if (!Thread.currentThread().isInterrupted() && connections.remove(peer, connection)) {
        var _ =
            context
                .executor()
                .submit(
                    () -> {
                      connection.close();
                      return peer;
                    });
      }
      return Optional.empty();
    }
  }

  private RaftClientRpc connect(Peer peer) {
    RaftClientRpc connection = transport.newRaftClientRpc(id, new RaftProperties());
    connection.addRaftPeers(peer.ratis());
    return connection;
  }

  private static Outcome outcome(RaftClientReply reply) {
    try {
      return Outcome.read(new DataInputStream(reply.getMessage().getContent().newInput()));
    } catch (IOException e) {
      throw new IllegalStateException("the leader's reply can't be read", e);
    }
  }

  Diagnosis diagnosis() {
    return new Diagnosis(
        roster.candidates(), context.members().all(), peer -> answering.contains(peer.id()));
  }

  private IllegalStateException noQuorum(String effect) throws InterruptedException {
    // A member that refuses a write for want of a leader is not silent.
    List<Callable<Optional<GroupInfoReply>>> questions = new ArrayList<>();
    roster.candidates().forEach(each -> questions.add(() -> ask(each.peer())));
    var _ = context.executor().invokeAll(questions);
    return new IllegalStateException(
        "no quorum of Raft members within %d s, and %s: %s"
            .formatted(QUORUM_LIMIT.toSeconds(), effect, diagnosis().explain()));
  }
}
