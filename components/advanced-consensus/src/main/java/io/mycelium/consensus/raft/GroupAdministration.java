package io.mycelium.consensus.raft;

import io.mycelium.consensus.raft.Roster.Candidate;
import io.mycelium.consensus.raft.Roster.Charter;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.GroupInfoReply;
import org.jspecify.annotations.Nullable;

/** The operations {@code raft.status} and {@code raft.recover}, which need no quorum. */
record GroupAdministration(Roster roster, GroupClient client, ExecutorService executor) {
  private record Answer(Candidate candidate, GroupInfoReply info) {
    Peer peer() {
      return candidate.peer();
    }

    /** The position from which a recovery would continue on this node. */
    Position most() {
      return Position.of(true, info.getLogInfoProto().getApplied().getTerm(), applied())
          .max(candidate.condition().setAside());
    }

    long applied() {
      return info.getLogInfoProto().hasApplied()
          ? info.getLogInfoProto().getApplied().getIndex()
          : -1;
    }

    boolean leads() {
      return info.getRoleInfoProto().getRole() == RaftPeerRole.LEADER;
    }

    long term() {
      return info.getRoleInfoProto().getLeaderInfo().getTerm();
    }
  }

  Map<String, @Nullable Object> status() throws InterruptedException, ExecutionException {
    Charter charter = client.awaitCharter();
    boolean quorum = client.hasQuorum(GroupClient.QUORUM_LIMIT);
    Map<String, Answer> answers = askAll();
    Optional<Answer> newest =
        answers.values().stream()
            .max(Comparator.comparingLong(Answer::term).thenComparingLong(Answer::applied));
    List<Peer> members =
        newest
            .map(answer -> answer.info().getGroup().getPeers().stream().map(Peer::of).toList())
            .filter(peers -> !peers.isEmpty())
            .orElseGet(() -> roster.candidates().stream().map(Candidate::peer).toList());
    Optional<Answer> leader = newest.filter(answer -> quorum && answer.leads());
    Map<String, @Nullable Object> status = new LinkedHashMap<>();
    status.put("quorum", quorum);
    status.put("leader", leader.map(answer -> answer.peer().node().value()).orElse(null));
    status.put("term", leader.map(Answer::term).orElse(null));
    status.put(
        "members",
        members.stream()
            .sorted(Comparator.comparing(Peer::id))
            .map(peer -> describe(roster.located(peer), answers.get(peer.id())))
            .toList());
    status.put("group", charter.group());
    status.put("recoveries", charter.epoch());
    if (!quorum) {
      status.put("problem", client.diagnosis().explain());
    }
    return status;
  }

  /** Founds a new group with the state of the running member that has the most data. */
  Map<String, @Nullable Object> recover(boolean confirmed)
      throws InterruptedException, ExecutionException {
    Charter old = client.awaitCharter();
    if (client.hasQuorum(GroupClient.QUORUM_LIMIT)) {
      throw new IllegalStateException("the group has a quorum, so it needs no recovery");
    }
    Answer seed =
        askAll().values().stream()
            .max(Comparator.comparing(Answer::most))
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "a recovery needs a running Raft member, but none answers: "
                            + client.diagnosis().causes()));
    if (!confirmed) {
      throw new IllegalArgumentException(
          ("a recovery would continue with %s on node %s and lose all later writes; if the missing"
                  + " members can't return, repeat with confirm=true")
              .formatted(seed.most().describe(), seed.peer().node()));
    }
    recover(old, seed);
    var _ = client.hasQuorum(GroupClient.QUORUM_LIMIT);
    return status();
  }

  private void recover(Charter old, Answer seed) {
    roster.replace(Optional.of(old), old.next(seed.peer(), InstantSource.system().millis()));
  }

  /** Recovers once every candidate runs with restored files, since none can have newer ones. */
  void resumeRestored(Charter old) {
    List<Candidate> candidates = roster.candidates();
    if (candidates.stream().allMatch(each -> each.condition().restored())) {
      List<Answer> answers =
          candidates.stream()
              .flatMap(each -> ask(each).stream())
              .filter(answer -> answer.applied() < 0)
              .toList();
      if (answers.size() == candidates.size()) {
        answers.stream()
            .max(Comparator.comparing(Answer::most))
            .ifPresent(seed -> recover(old, seed));
      }
    }
  }

  private Optional<Answer> ask(Candidate candidate) {
    return client.ask(candidate.peer()).map(info -> new Answer(candidate, info));
  }

  private Map<String, Answer> askAll() throws InterruptedException, ExecutionException {
    List<Future<Optional<Answer>>> asked =
        roster.candidates().stream().map(each -> executor.submit(() -> ask(each))).toList();
    Map<String, Answer> answers = new LinkedHashMap<>();
    for (Future<Optional<Answer>> future : asked) {
      future.get().ifPresent(answer -> answers.put(answer.peer().id(), answer));
    }
    return answers;
  }

  private static Map<String, Object> describe(Peer peer, @Nullable Answer answer) {
    Map<String, Object> member = new LinkedHashMap<>();
    member.put("node", peer.node().value());
    member.put("address", peer.address());
    if (answer == null) {
      member.put("role", "unreachable");
    } else {
      member.put(
          "role", answer.info().getRoleInfoProto().getRole().name().toLowerCase(Locale.ROOT));
      member.put("applied", answer.applied());
      member.put("snapshot", answer.info().getLogInfoProto().getLastSnapshot().getIndex());
    }
    return member;
  }
}
