package io.mycelium.consensus.raft;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.Endpoints;
import io.mycelium.api.TaskContext;
import io.mycelium.consensus.raft.MembershipDecisions.Change;
import io.mycelium.consensus.raft.Roster.Candidate;
import io.mycelium.consensus.raft.Roster.Charter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.GroupInfoReply;
import org.jspecify.annotations.Nullable;

/** Keeps this node in the group while it is a sclerotium. One thread repeats {@link #step}. */
final class GroupMember {
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration FOUNDING_WAIT = Duration.ofSeconds(10);
  private static final Duration QUORUM_CHECK = Duration.ofSeconds(3);
  private static final Duration LEAVE_LIMIT = Duration.ofMinutes(10);
  private static final Duration LEAVE_LIMIT_WITHOUT_QUORUM = Duration.ofMinutes(1);
  private static final long MAX_SNAPSHOT_ENTRIES = 8192;

  private final ComponentContext context;
  private final TaskContext task;
  private final Roster roster;
  private final GroupClient client;
  private final long snapshotEntries;
  private final Endpoints.Address bind;
  private final String address;
  private final MemberFiles files;
  private final Deadline founding = Deadline.after(FOUNDING_WAIT);
  private final CountDownLatch cancelled = new CountDownLatch(1);
  private @Nullable MemberServer server;
  private String reported = "";

  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  GroupMember(ComponentContext context, TaskContext task, Roster roster, GroupClient client)
      throws IOException {
    this.context = context;
    this.task = task;
    this.roster = roster;
    this.client = client;
    snapshotEntries = context.configuration().number("raft.snapshot-entries", MAX_SNAPSHOT_ENTRIES);
    if (snapshotEntries < 1 || snapshotEntries > MAX_SNAPSHOT_ENTRIES) {
      throw new IllegalArgumentException(
          "the setting raft.snapshot-entries is %d; set it from 1 to %d"
              .formatted(snapshotEntries, MAX_SNAPSHOT_ENTRIES));
    }
    bind = context.endpoints().reserve("raft");
    String host = context.endpoints().host(context.node()).orElse(bind.host());
    address =
        (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + bind.port();
    files = new MemberFiles(context.data().path().resolve("raft"), context.node());
  }

  /** Starts the member. Closing the result waits until it has stopped, or left if demoted. */
  AutoCloseable start() {
    Future<?> running =
        context
            .executor()
            .submit(
                () -> {
                  run();
                  return this;
                });
    return () -> stop(running);
  }

  private void stop(Future<?> running) throws ExecutionException {
    cancelled.countDown();
    while (!running.isDone()) {
      try {
        var _ = running.get();
      } catch (InterruptedException _) {
        // The cancellation may be repeated while the member leaves.
      }
    }
  }

  private void run() throws IOException, InterruptedException {
    try (files) {
      try {
        do {
          attempt(this::step);
        } while (!cancelled.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
        attempt(this::leaveIfDemoted);
      } finally {
        closeServer();
      }
    }
  }

  private void attempt(Step step) throws InterruptedException {
    try {
      step.run();
    } catch (IOException | RuntimeException e) {
      report("retrying after " + e + (e.getCause() == null ? "" : ": " + e.getCause()));
    }
  }

  private void step() throws IOException, InterruptedException {
    if (isDemoted()) {
      leaveIfDemoted();
      report("no member, since this node is no sclerotium");
      return;
    }
    if (server != null && !(server.isAlive() && server.locate(peers()) && files.isIntact())) {
      closeServer();
    }
    if (!files.isIntact()) {
      files.become(Peer.newId(context.node()));
    }
    roster.announce(new Candidate(self(), false));
    Optional<Charter> charter = roster.charter();
    if (charter.isEmpty()) {
      found();
      return;
    }
    MemberServer running = server == null ? open(charter.get()) : server;
    if (!files.group().equals(Optional.of(charter.get().group()))) {
      switchTo(charter.get(), running);
      return;
    }
    report(
        running.isMember()
            ? "member of the group, with its data in " + files.storage(files.id())
            : "waiting for the leader to add this node");
    lead();
  }

  private void found() {
    report("waiting for the other sclerotia");
    if (files.group().isPresent()) {
      // The fleet's store is older than this member's data, or its copy has not arrived yet.
      roster.replace(Optional.empty(), new Charter(files.group().get(), 0, List.of(), ""));
      return;
    }
    List<Peer> founders = decisions().founders(founding.hasPassed());
    if (!founders.isEmpty()) {
      roster.replace(Optional.empty(), new Charter(UUID.randomUUID().toString(), 0, founders, ""));
    }
  }

  private MemberServer open(Charter charter) throws IOException, InterruptedException {
    String id = files.id();
    String group = files.group().orElse(charter.group());
    boolean isFounder = charter.founders().stream().anyMatch(peer -> peer.id().equals(id));
    MemberServer opened =
        new MemberServer(
            id,
            group,
            isFounder ? charter.founders().stream().map(roster::located).toList() : List.of(),
            RatisSettings.server(bind, files.storage(id), snapshotEntries),
            context.identity().tls());
    server = opened;
    try {
      var _ = opened.locate(peers());
      opened.start();
      files.started(group);
      return opened;
    } catch (IOException | RuntimeException e) {
      closeServer();
      // Damaged storage. A quorum without this member has all that was committed.
      if (files.group().isPresent() && client.hasQuorum(QUORUM_CHECK)) {
        context.log().error(files.storage(id) + " can't be opened; joining as a new member", e);
        files.become(Peer.newId(context.node()));
      }
      throw e;
    }
  }

  /** Follows a recovery: the seed founds the new group with its state, and all others join it. */
  private void switchTo(Charter charter, MemberServer old) throws IOException {
    closeServer();
    String next = Peer.newId(context.node());
    if (charter.seed().equals(files.id())) {
      next = charter.founders().getFirst().id();
      old.machine().seed(files.storage(next).resolve(charter.group()), charter.epoch());
    }
    files.become(next);
  }

  private void lead() throws IOException, InterruptedException {
    MemberServer running = server;
    Optional<List<Peer>> members = running == null ? Optional.empty() : running.membersIfLeader();
    if (running == null || members.isEmpty()) {
      return;
    }
    roster.markFormed();
    if (running.machine().hasLocks()) {
      // Keeps the group's clock current, since a new leader continues from the last entry.
      var _ = client.hasQuorum(INTERVAL);
    }
    MembershipDecisions decisions = decisions();
    Optional<Change> change =
        decisions.next(files.id(), members.get(), peer -> client.ask(peer).isPresent());
    if (change.isPresent()) {
      running.apply(change.get(), members.get());
      task.log("raft: " + change.get());
    } else {
      decisions.obsolete(members.get()).forEach(roster::forget);
    }
  }

  /** Serves until the group has removed this member, since its vote may be needed for that. */
  private void leaveIfDemoted() throws IOException, InterruptedException {
    Deadline limit = Deadline.after(LEAVE_LIMIT);
    Deadline withoutQuorum = Deadline.after(LEAVE_LIMIT_WITHOUT_QUORUM);
    while (server != null && isDemoted()) {
      report("leaving the group");
      attempt(this::lead);
      boolean hasQuorum = client.hasQuorum(QUORUM_CHECK);
      if (hasQuorum) {
        withoutQuorum = Deadline.after(LEAVE_LIMIT_WITHOUT_QUORUM);
      }
      // The second check commits an entry after the one that removed this member.
      boolean left = hasQuorum && isRemoved() && client.hasQuorum(QUORUM_CHECK);
      if (left || limit.hasPassed() || withoutQuorum.hasPassed()) {
        closeServer();
        report(left ? "left the group" : "stopped before the group could remove this member");
      } else {
        attempt(() -> roster.announce(new Candidate(self(), true)));
        Deadline.pause(INTERVAL);
      }
    }
  }

  private boolean isRemoved() {
    return client
        .askLeader()
        .flatMap(GroupInfoReply::getConf)
        .filter(members -> members.getOldPeersCount() == 0)
        .filter(
            members ->
                members.getPeersList().stream()
                    .noneMatch(peer -> peer.getId().toStringUtf8().equals(files.id())))
        .isPresent();
  }

  private void closeServer() throws IOException {
    MemberServer running = server;
    server = null;
    if (running != null) {
      running.close();
    }
  }

  private Peer self() {
    return new Peer(files.id(), address);
  }

  private List<Peer> peers() {
    return roster.candidates().stream().map(Candidate::peer).toList();
  }

  private boolean isDemoted() {
    return decisions().isDemoted(context.node());
  }

  private MembershipDecisions decisions() {
    return new MembershipDecisions(roster.candidates(), context.members().all());
  }

  private void report(String state) {
    if (!state.equals(reported)) {
      reported = state;
      task.log("raft: " + state);
    }
  }
}
