package io.mycelium.consensus.raft;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.Endpoints;
import io.mycelium.api.TaskContext;
import io.mycelium.consensus.raft.MemberFiles.SetAside;
import io.mycelium.consensus.raft.MembershipDecisions.Change;
import io.mycelium.consensus.raft.Roster.Candidate;
import io.mycelium.consensus.raft.Roster.Charter;
import io.mycelium.consensus.raft.Roster.Condition;
import io.mycelium.support.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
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
  private String startFailure = "";

  // The files are read once for each id and group.
  private Position setAside = Position.NONE;
  private String setAsideFor = "";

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
    files = new MemberFiles(context.data().path().resolve(RaftCoordinator.FOLDER), context.node());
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
      files.setAsideIncomplete();
    }
    Optional<Charter> charter = roster.charter();
    roster.announce(new Candidate(self(), false, condition(charter)));
    if (charter.isEmpty()) {
      found();
      return;
    }
    MemberServer running = server == null ? open(charter.get()) : server;
    if (!files.group().equals(Optional.of(charter.get().group()))) {
      switchTo(charter.get(), running);
    } else if (running.isMember()) {
      files.joined();
      report("member of the group, with its data in " + files.storage(files.id()));
      lead();
    } else {
      report("waiting for the leader to add this node: " + files.reason());
      if (files.isRestored()) {
        new GroupAdministration(roster, client, context.executor()).resumeRestored(charter.get());
      }
    }
  }

  private Condition condition(Optional<Charter> charter) throws IOException {
    if (files.reason().isEmpty()) {
      return new Condition(startFailure, false, Position.NONE);
    }
    String group = charter.map(Charter::group).orElse("");
    if (!setAsideFor.equals(files.id() + group)) {
      setAside = files.bestSetAside(group).map(SetAside::position).orElse(Position.NONE);
      setAsideFor = files.id() + group;
    }
    return new Condition(
        startFailure.isEmpty() ? files.reason() : startFailure, files.isRestored(), setAside);
  }

  private void found() throws IOException {
    report("waiting for the other sclerotia");
    Optional<String> stored =
        files.group().isPresent()
            ? files.group()
            : files.bestSetAside("").map(each -> String.valueOf(each.directory().getFileName()));
    if (stored.isPresent()) {
      // The fleet's store is older than this member's data, or its copy has not arrived yet.
      roster.replace(Optional.empty(), new Charter(stored.get(), 0, List.of(), "", 0));
      return;
    }
    List<Peer> founders = decisions().founders(founding.isOver());
    if (!founders.isEmpty()) {
      roster.replace(Optional.empty(), Charter.first(founders, InstantSource.system().millis()));
    }
  }

  private MemberServer open(Charter charter) throws IOException, InterruptedException {
    String id = files.id();
    String group = files.group().orElse(charter.group());
    boolean isFounder = charter.founders().stream().anyMatch(peer -> peer.id().equals(id));
    prepare(
        files.storage(id).resolve(group),
        isFounder && charter.seed().isEmpty() ? charter.tokenFloor() : 0);
    try {
      MemberServer opened =
          new MemberServer(
              id,
              group,
              isFounder ? charter.founders().stream().map(roster::located).toList() : List.of(),
              RatisSettings.server(bind, files.storage(id), snapshotEntries),
              context.identity().tls());
      server = opened;
      var _ = opened.locate(peers());
      opened.start();
      files.started(group);
      startFailure = "";
      return opened;
    } catch (IOException | RuntimeException e) {
      closeServer();
      if (startFailure.isEmpty()) {
        startFailure =
            "it can't start (%.200s); if its files are the cause, rename %s"
                .formatted(e, files.storage(id));
      }
      // The cause may pass. But a quorum without this member has all that was committed.
      if (files.group().isPresent() && client.hasQuorum(QUORUM_CHECK)) {
        context.log().error(files.storage(id) + " can't be opened; joining as a new member", e);
        files.setAside("the member could not open " + files.storage(id));
      }
      throw e;
    }
  }

  /** Keeps damaged files away from Ratis, and gives a first group's founder its token floor. */
  private void prepare(Path directory, long tokenFloor) throws IOException {
    StoredState stored = new StoredState(directory);
    Optional<String> damage = stored.damage();
    if (damage.isPresent()) {
      files.setAside(damage.get());
      context.log().warn(damage.get() + "; keeping the files, and joining as a new member");
      throw new IOException(damage.get());
    }
    if (tokenFloor > 0 && stored.isEmpty() && files.group().isEmpty()) {
      CoordinationStateMachine.seed(stored.state(), directory, tokenFloor);
    }
  }

  /** Follows a recovery: the seed founds the new group with its state, and all others join it. */
  private void switchTo(Charter charter, MemberServer old) throws IOException {
    closeServer();
    String next = Peer.newId(context.node());
    if (charter.seed().equals(files.id())) {
      next = charter.founders().getFirst().id();
      CoordinationStateMachine.seed(
          mostData(old.machine()),
          files.storage(next).resolve(charter.group()),
          charter.lowestToken());
    }
    files.become(next, "the member has not yet joined the recovered group");
  }

  private CoordinationState mostData(CoordinationStateMachine applied) throws IOException {
    Optional<SetAside> better =
        files
            .bestSetAside(files.group().orElseThrow())
            .filter(each -> each.position().compareTo(applied.position()) > 0);
    return better.isPresent() ? new StoredState(better.get().directory()).state() : applied.state();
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
      if (left || limit.isOver() || withoutQuorum.isOver()) {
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
