package io.mycelium.ram;

import io.mycelium.ram.ParallelTransferSystem.Batch;
import io.mycelium.ram.ParallelTransferSystem.Sent;
import io.mycelium.ram.Wire.FencedException;
import io.mycelium.ram.Wire.Hello;
import io.mycelium.ram.contract.DistributedRam.Limits;
import io.mycelium.ram.contract.DistributedRam.Link;
import io.mycelium.ram.contract.DistributedRam.LinkState;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.BitSet;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The source's state for one replica. It runs at most one background job: a connection attempt, a
 * pass or an epoch. Jobs only return results, so the owner's lock guards all fields.
 */
final class ReplicaLink {
  /** The most pages of one capture, 64 MiB. */
  private static final int MAX_CAPTURED_PAGES = 16_384;

  /** Each failure adds this to the wait before the next connection attempt, up to a second. */
  private static final long RETRY_NANOS = Duration.ofMillis(20).toNanos();

  private static final int MAX_RETRY_STEPS = 50;

  /** A running job, with the session's counters at its start. */
  private record Job(
      Future<Sent> result, int pages, long epoch, long startedAt, int pagesDone, long sentBytes) {}

  private final String node;
  private final Host host;
  private final PageHash hash;
  private final MemorySegment region;
  private final Runnable onJobDone;

  private LinkState state = LinkState.CONNECTING;
  private AdaptiveThrottlingController controller = new AdaptiveThrottlingController();
  private @Nullable ParallelTransferSystem session;
  private @Nullable Job job;
  private @Nullable Arena bufferArena;
  private MemorySegment buffer = MemorySegment.NULL;
  private BitSet backlog = new BitSet();
  private @Nullable BitSet captured;
  private int failures;
  private long failedAt;
  private long committedEpoch;
  private long earlierSessionsBytes;
  private long bytesPerSecond;
  private String problem = "";

  ReplicaLink(String node, Host host, PageHash hash, MemorySegment region, Runnable onJobDone) {
    this.node = node;
    this.host = host;
    this.hash = hash;
    this.region = region;
    this.onJobDone = onJobDone;
    failedAt = host.now();
  }

  void addChanged(BitSet pages) {
    backlog.or(pages);
  }

  /** Forgets that the link was ready, and returns an uncommitted capture to the backlog. */
  void reopen() {
    if (captured != null) {
      backlog.or(captured);
      captured = null;
    }
    if (state == LinkState.READY) {
      state = LinkState.COPYING;
    }
  }

  /** Takes the result of the job, if it has ended. */
  void settle() {
    Job ended = job;
    if (ended == null || !ended.result.isDone()) {
      return;
    }
    if (ended.result.state() == Future.State.FAILED) {
      fail(ended.result.exceptionNow());
      return;
    }
    Sent sent = ended.result.resultNow();
    if (state == LinkState.CONNECTING) {
      backlog.set(0, Pages.count(region));
      // The replica may have been rebooted, or deleted and opened again.
      committedEpoch = Math.min(committedEpoch, session().replicaEpoch());
    } else {
      backlog.or(sent.again());
      // Most of a whole region may be zeros, which say nothing about the link.
      controller.sent(
          ended.pages == Pages.count(region) ? sent.changed() : ended.pages, sent.nanos());
      measureRate(ended, sent.nanos());
      committedEpoch = Math.max(committedEpoch, ended.epoch);
      failures = 0;
    }
    job = null;
    problem = "";
    state = LinkState.COPYING;
  }

  private void fail(Throwable cause) {
    failures++;
    failedAt = host.now();
    if (cause instanceof FencedException) {
      disconnect(LinkState.FENCED, Wire.describe(cause));
    } else {
      disconnect(LinkState.CONNECTING, "replica on %s: %s".formatted(node, Wire.describe(cause)));
    }
  }

  /** Whether the link is connected and has no job. */
  boolean idle() {
    return job == null && session != null;
  }

  /** Whether {@link #advance} would judge the backlog, which should be current then. */
  boolean undecided() {
    return idle() && state == LinkState.COPYING;
  }

  /** Whether a job is running that callers wait for; repeated connection attempts are not. */
  boolean busy() {
    return job != null && !(state == LinkState.CONNECTING && failures > 1);
  }

  /** Starts the next job, if one is due. */
  void advance(Supplier<Hello> hello, DirtyPageTracker tracker, Limits limits) {
    if (session != null) {
      session.limitRate(limits.maxBytesPerSecond());
    }
    if (job != null) {
      if (state != LinkState.CONNECTING) {
        watch(job, limits);
      }
    } else if (state == LinkState.CONNECTING) {
      if (host.now() - failedAt >= RETRY_NANOS * Math.min(failures - 1, MAX_RETRY_STEPS)) {
        connect(hello.get());
      }
    } else if (state == LinkState.COPYING) {
      int pages = backlog.cardinality();
      switch (controller.decide(pages, limits, host.now())) {
        case READY -> {
          reserveBuffer(pages);
          state = LinkState.READY;
        }
        case COPY -> startPass(tracker);
        case GIVE_UP ->
            giveUp("%d KiB change during each pass".formatted(Pages.bytes(pages) >> 10), limits);
      }
    }
  }

  private void connect(Hello hello) {
    ParallelTransferSystem opening = new ParallelTransferSystem(host, hash, Pages.count(region));
    session = opening;
    start(
        0,
        0,
        () -> {
          opening.connect(node, hello);
          return new Sent(0, new BitSet(), 0);
        });
  }

  private void startPass(DirtyPageTracker tracker) {
    ParallelTransferSystem open = session();
    Batch batch = new Batch(backlog, region, false, tracker);
    backlog = new BitSet();
    start(batch.pages().cardinality(), 0, () -> open.send(batch));
  }

  private void watch(Job running, Limits limits) {
    long elapsed = host.now() - running.startedAt;
    int done = session().pagesDone() - running.pagesDone;
    measureRate(running, elapsed);
    if (AdaptiveThrottlingController.passTooSlow(done, running.pages, elapsed, limits)) {
      giveUp("%d KiB are to be sent".formatted(Pages.bytes(running.pages) >> 10), limits);
    }
  }

  private void measureRate(Job of, long nanos) {
    long bytes = session().sentBytes() - of.sentBytes;
    if (bytes > 0) {
      bytesPerSecond = (long) ((double) bytes * 1e9 / (double) Math.max(1, nanos));
    }
  }

  private void giveUp(String need, Limits limits) {
    disconnect(
        LinkState.TOO_SLOW,
        "the link to %s is too slow: it carries %d KiB/s, %s, and it has not caught up in %d ms; use a faster link, write less memory, or allow longer epochs"
            .formatted(node, bytesPerSecond >> 10, need, limits.patience().toMillis()));
  }

  /** Copies the backlog to the buffer, if the link can take an epoch now. */
  boolean capture() {
    int pages = backlog.cardinality();
    if (!idle() || pages > MAX_CAPTURED_PAGES) {
      return false;
    }
    reserveBuffer(pages);
    int index = 0;
    for (int page = backlog.nextSetBit(0); page >= 0; page = backlog.nextSetBit(page + 1)) {
      Pages.copy(region, page, buffer, index++);
    }
    captured = backlog;
    backlog = new BitSet();
    return true;
  }

  private void reserveBuffer(int pages) {
    if (pages > Pages.count(buffer)) {
      freeBuffer();
      Arena arena = host.arena();
      bufferArena = arena;
      buffer = arena.allocate(Pages.bytes(Math.min(MAX_CAPTURED_PAGES, 2 * pages + 256)));
    }
  }

  /** Starts sending the captured epoch; false if there is none. */
  boolean startEpoch(long epoch, byte[] attachment, DirtyPageTracker tracker) {
    if (captured == null) {
      return false;
    }
    ParallelTransferSystem open = session();
    Batch batch = new Batch(captured, buffer, true, tracker);
    captured = null;
    state = LinkState.SENDING;
    start(
        batch.pages().cardinality(),
        epoch,
        () -> {
          Sent sent = open.send(batch);
          open.commit(epoch, attachment);
          return sent;
        });
    return true;
  }

  private void start(int pages, long epoch, Callable<Sent> work) {
    FutureTask<Sent> task =
        new FutureTask<>(work) {
          @Override
          protected void done() {
            onJobDone.run();
          }
        };
    job = new Job(task, pages, epoch, host.now(), session().pagesDone(), session().sentBytes());
    host.executor().execute(task);
  }

  private ParallelTransferSystem session() {
    return Objects.requireNonNull(session);
  }

  /** The highest epoch number that the replica is known to have used. */
  long lastEpoch() {
    return session == null ? committedEpoch : Math.max(committedEpoch, session.replicaEpoch());
  }

  int throttlePercent() {
    return controller.throttlePercent();
  }

  Link status() {
    long remaining = Pages.bytes(backlog.cardinality());
    if (job != null) {
      remaining += Pages.bytes(job.pages - (session().pagesDone() - job.pagesDone));
    }
    remaining = session == null || state == LinkState.CONNECTING ? region.byteSize() : remaining;
    long sent = earlierSessionsBytes + (session == null ? 0 : session.sentBytes());
    return new Link(node, state, committedEpoch, remaining, sent, bytesPerSecond, problem);
  }

  private void disconnect(LinkState next, String why) {
    if (!why.equals(problem)) {
      host.warn(why);
    }
    close();
    controller = new AdaptiveThrottlingController();
    state = next;
    problem = why;
  }

  /** Ends the job and the session, and frees their memory. */
  void close() {
    if (job != null) {
      job.result.cancel(true);
      job = null;
    }
    if (session != null) {
      earlierSessionsBytes += session.sentBytes();
      session.close();
      session = null;
    }
    captured = null;
    freeBuffer();
  }

  private void freeBuffer() {
    if (bufferArena != null) {
      bufferArena.close();
      bufferArena = null;
      buffer = MemorySegment.NULL;
    }
  }
}
