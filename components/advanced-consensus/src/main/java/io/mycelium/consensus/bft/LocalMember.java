package io.mycelium.consensus.bft;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.Members;
import io.mycelium.api.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** This node's part in a group: registers its key, and runs its replica in each epoch. */
final class LocalMember implements AutoCloseable {
  /** How long a value waits for a quorum to be reachable, and then for its commit. */
  static final Duration QUORUM_LIMIT = Duration.ofSeconds(5);

  static final Duration COMMIT_LIMIT = Duration.ofSeconds(20);

  static final String SEE_RESIDENT =
      "'mycelium describe resident consensus' shows why a member does not run";

  private static final Duration REVIEW_EVERY = Duration.ofSeconds(1);
  private static final Duration RESUBMIT_AFTER = Duration.ofSeconds(1);

  /** How many reviews a node takes at most to learn that its resident ended for a demotion. */
  private static final int LEAVING_REVIEWS = 3;

  private final ComponentContext context;
  private final Supplier<GroupStore> configured;
  private final Map<Bytes, CompletableFuture<Receipt>> waiters = new ConcurrentHashMap<>();
  private final MemberChoice choice = new MemberChoice();
  private final ScorePublisher scores;
  private final Runnable whileIdle;
  private final Future<?> thread;
  private final CountDownLatch closing = new CountDownLatch(1);
  private volatile @Nullable ReplicaRunner runner;
  private volatile boolean serving;
  private volatile String problem = "";

  // Only the thread uses these.
  private @Nullable ReplicaFile file;
  private String group = "";
  private int reviewsSinceServing;
  private int reviewsSinceConsent;

  LocalMember(ComponentContext context, Supplier<GroupStore> configured, Runnable whileIdle) {
    this.context = context;
    this.whileIdle = whileIdle;
    this.configured = configured;
    this.scores = new ScorePublisher(context.keyValue());
    this.thread = context.executor().submit(this::run);
  }

  /** Says whether the resident task runs here. */
  void serving(boolean now) {
    serving = now;
  }

  boolean isServing() {
    return serving;
  }

  /** The replica of a group, if one runs here. */
  Optional<ReplicaRunner> runner(String ofGroup) {
    return Optional.ofNullable(runner)
        .filter(each -> each.isRunning() && each.epoch().group().equals(ofGroup));
  }

  /** Why no replica runs here. */
  String whyAbsent() {
    return problem.isEmpty() ? "it runs no replica; " + SEE_RESIDENT : problem;
  }

  void receive(NodeId from, byte[] frame) {
    ReplicaRunner current = runner;
    try {
      if (current != null && current.isRunning()) {
        current.receive(from, frame);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Orders a value through this node's replica; empty if it has none, or no longer. */
  Optional<Receipt> order(String ofGroup, Value value) throws InterruptedException {
    if (!awaitQuorum(ofGroup)) {
      return Optional.empty();
    }
    Bytes digest = value.digest();
    long deadline = System.nanoTime() + COMMIT_LIMIT.toNanos();
    CompletableFuture<Receipt> receipt =
        waiters.computeIfAbsent(digest, _ -> new CompletableFuture<>());
    try {
      // The replica drops a value when it restarts or its epoch ends.
      while (System.nanoTime() - deadline < 0) {
        Optional<ReplicaRunner> current = runner(ofGroup);
        if (current.isEmpty() && !serving) {
          return Optional.empty();
        }
        var _ = waiters.putIfAbsent(digest, receipt);
        current.ifPresent(each -> each.submit(value));
        try {
          return Optional.of(receipt.get(RESUBMIT_AFTER.toMillis(), TimeUnit.MILLISECONDS));
        } catch (TimeoutException | ExecutionException _) {
          // Submits it again.
        }
      }
    } finally {
      var _ = waiters.remove(digest, receipt);
    }
    throw new IllegalStateException(
        "the BFT group has not committed the value within %d s, and may still do so; see bft.status"
            .formatted(COMMIT_LIMIT.toSeconds()));
  }

  /** It also waits for the replica itself, which starts a moment after its epoch. */
  private boolean awaitQuorum(String ofGroup) throws InterruptedException {
    long deadline = System.nanoTime() + QUORUM_LIMIT.toNanos();
    do {
      ReplicaRunner current = runner(ofGroup).orElse(null);
      boolean isLate = System.nanoTime() - deadline >= 0;
      if (current == null) {
        if (isLate || !serving) {
          return false;
        }
      } else if (current.status().heard() >= current.epoch().quorum()) {
        return true;
      } else if (isLate) {
        throw new IllegalStateException(
            ("no quorum: %d of %d BFT members answer, and %d are needed, so the value was not"
                    + " submitted; bft.status shows the silent members, and %s. Promote"
                    + " those that have lost their role")
                .formatted(
                    current.status().heard(),
                    current.epoch().size(),
                    current.epoch().quorum(),
                    SEE_RESIDENT));
      }
    } while (!closing.await(Replica.TICK.toMillis(), TimeUnit.MILLISECONDS));
    return false;
  }

  private void committed(Receipt receipt) {
    for (Bytes value : receipt.values()) {
      CompletableFuture<Receipt> waiter = waiters.get(value);
      if (waiter != null) {
        waiter.complete(receipt);
      }
    }
  }

  private @Nullable Void run() throws IOException, InterruptedException {
    try {
      while (!closing.await(REVIEW_EVERY.toMillis(), TimeUnit.MILLISECONDS)) {
        try {
          review();
          problem = "";
        } catch (IOException | RuntimeException e) {
          String now = Objects.requireNonNullElse(e.getMessage(), e.toString());
          if (!now.equals(problem) && closing.getCount() > 0) {
            context.log().warn("BFT: " + now);
          }
          problem = now;
        }
      }
      return null;
    } finally {
      release();
    }
  }

  private void review() throws IOException {
    reviewsSinceServing = serving ? 0 : reviewsSinceServing + 1;
    if (!serving && !isHandingOver()) {
      release();
      whileIdle.run();
      return;
    }
    GroupStore store = configured.get();
    try {
      review(store);
    } finally {
      // Also after a failure, which a full store may have caused.
      store.tidy();
    }
  }

  private void review(GroupStore store) throws IOException {
    ReplicaFile opened = open(store);
    List<Members.Member> fleet = context.members().all();
    Optional<Epoch> latest = follow(store, opened);
    List<Member> next =
        choice.review(latest.map(Epoch::members).orElse(List.of()), fleet, store.keys());
    ReplicaRunner current = runner;
    if (latest.isEmpty() && !next.isEmpty()) {
      store.form(next);
    } else if (current != null) {
      current.observe(new FleetView(next, FleetView.ratingsOf(fleet)));
      scores.publish(current.epoch(), current.status().committed().ledger());
    } else if (latest.isPresent()) {
      restartIfRestored(store, opened, latest.get());
    }
  }

  /** Waits a while for all members, since one of them may have committed more than a quorum. */
  private void restartIfRestored(GroupStore store, ReplicaFile opened, Epoch epoch)
      throws IOException {
    Optional<Restart> consent = opened.consent(epoch, context.node());
    reviewsSinceConsent = consent.isPresent() ? reviewsSinceConsent + 1 : 0;
    if (consent.isPresent()) {
      store.consent(consent.get());
      boolean isLate = reviewsSinceConsent > MemberChoice.PATIENT_REVIEWS;
      store.restart(epoch, isLate ? epoch.quorum() : epoch.size());
      if (isLate) {
        throw new IllegalStateException(
            ("its files come from a backup, and it waits for %d of the %d members to be restored or to run;"
                    + " if they can't, start a new group with the setting bft.group")
                .formatted(epoch.quorum(), epoch.size()));
      }
    }
  }

  /** A demoted member goes on until its epoch ends: in a small group, the quorum needs its vote. */
  private boolean isHandingOver() {
    return runner != null
        && (reviewsSinceServing < LEAVING_REVIEWS
            || !MemberChoice.isSclerotium(context.members().self()));
  }

  private ReplicaFile open(GroupStore store) throws IOException {
    ReplicaFile opened = file;
    if (opened == null || !store.group().equals(group)) {
      release();
      opened =
          ReplicaFile.open(
              context.data().path().resolve(BFTConsensusEngine.FOLDER).resolve(store.group()));
      file = opened;
      store.register(store.publicKey(opened.secret()));
      group = store.group();
    }
    return opened;
  }

  /** Runs the replica of the latest epoch, if this node is a member of it. */
  private Optional<Epoch> follow(GroupStore store, ReplicaFile opened) throws IOException {
    ReplicaRunner current = runner;
    if (current != null) {
      Checkpoint committed = current.status().committed();
      if (committed.ledger().isFinal(current.epoch())) {
        store.end(current.epoch(), committed);
      }
    }
    Optional<Epoch> latest = store.latest();
    if (latest.isEmpty()
        || (current != null
            && current.isRunning()
            && current.epoch().id().equals(latest.get().id()))) {
      return latest;
    }
    Epoch epoch = latest.get();
    try {
      if (current != null) {
        current.close();
        current = null;
      }
      if (epoch.members().contains(new Member(context.node(), store.publicKey(opened.secret())))) {
        current = new ReplicaRunner(context, epoch, opened, this::committed);
        context
            .log()
            .info("BFT: one of %d members in epoch %d".formatted(epoch.size(), epoch.number()));
      }
    } finally {
      runner = current;
    }
    return latest;
  }

  private void release() throws IOException {
    ReplicaRunner current = runner;
    ReplicaFile opened = file;
    runner = null;
    file = null;
    group = "";
    if (current != null) {
      current.close();
    }
    if (opened != null) {
      opened.close();
    }
  }

  @Override
  public void close() {
    closing.countDown();
    thread.cancel(true);
  }
}
