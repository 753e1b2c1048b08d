package io.mycelium.distribution.download;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cache.ChunkVerdict;
import io.mycelium.distribution.cache.Partial;
import io.mycelium.distribution.delta.OlderIndex;
import io.mycelium.distribution.download.SourceWorker.Report;
import io.mycelium.distribution.download.TransferException.Reason;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.swarm.SearchPace;
import io.mycelium.distribution.swarm.SourceTurns;
import io.mycelium.distribution.swarm.TransferEffect;
import io.mycelium.distribution.swarm.TransferFact;
import io.mycelium.distribution.swarm.TransferLimits;
import io.mycelium.distribution.swarm.TransferScheduler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out one download: gives the scheduler facts and time, and its effects to one worker per
 * source. All decisions are made on the thread of the caller.
 */
final class Transfer {
  /** The most sources that are used; they are offered in order of preference. */
  static final int MAX_SOURCES = 128;

  /** The most threads that verify the chunks of one source. */
  private static final int MAX_READERS = 4;

  private static final long TICK_MS = 100;
  private static final Logger LOG = LoggerFactory.getLogger(Transfer.class);

  private final Partial partial;
  private final OlderIndex older;
  private final Map<SourceId, Source> sources = new HashMap<>();
  private final PeerFinder finder;
  private final List<Source> trusted;
  private final Progress progress;
  private final LongSupplier nanos;
  private final TransferScheduler scheduler;
  private final TransferTally tally;
  private final Map<SourceId, SourceWorker> workers = new HashMap<>();
  private final BlockingQueue<Report> reports = new LinkedBlockingQueue<>();
  private final AtomicReference<PeerFinder.@Nullable Found> latest = new AtomicReference<>();
  private final Semaphore spareReaders =
      new Semaphore(Math.min(MAX_READERS, Runtime.getRuntime().availableProcessors()) - 1);
  private int looks;
  private long lookAtNanos = Long.MAX_VALUE;
  private @Nullable TransferEffect ending;
  private volatile Swarm swarm;

  Transfer(
      Partial partial,
      OlderIndex older,
      PeerFinder finder,
      List<Source> trusted,
      Progress progress,
      LongSupplier nanos,
      TransferLimits limits,
      RandomGenerator random) {
    this.partial = partial;
    this.older = older;
    this.progress = progress;
    this.nanos = nanos;
    this.finder = finder;
    this.trusted = trusted;
    this.tally = new TransferTally(partial, nanos.getAsLong());
    this.scheduler =
        new TransferScheduler(
            partial.layout(), partial.verified().complement(), limits, random, nanos.getAsLong());
    this.swarm = as(Swarm.State.FETCHING);
  }

  /** The download's current state; any thread may call this. */
  Swarm swarm() {
    return swarm;
  }

  private Swarm as(Swarm.State state) {
    return new Swarm(
        name(), state, partial.layout().contentBytes(), tally.verifiedBytes(), report());
  }

  /** Runs the download to its end; reports of workers are ignored afterwards. */
  DownloadReport run() {
    try {
      // Peers before trusted sources, which are asked at once when nobody else is known.
      met(look());
      trusted.forEach(this::offer);
      feed(new TransferFact.Tick());
      long ticked = nanos.getAsLong();
      while (ending == null) {
        Report report = reports.poll(TICK_MS, TimeUnit.MILLISECONDS);
        if (report != null) {
          take(report);
        }
        if (nanos.getAsLong() - ticked >= TimeUnit.MILLISECONDS.toNanos(TICK_MS)) {
          ticked = nanos.getAsLong();
          workers.forEach((id, worker) -> hear(id, worker.receivedBytes()));
          feed(new TransferFact.Tick());
          swarm = as(Swarm.State.FETCHING);
          lookAgain(ticked);
        }
        PeerFinder.Found found = latest.getAndSet(null);
        if (found != null) {
          met(found);
          feed(new TransferFact.Tick());
        }
      }
      return finish(ending);
    } catch (InterruptedException e) {
      throw new TransferException(
          Reason.INTERRUPTED, "the download of %s was interrupted".formatted(name()), e, report());
    } finally {
      swarm = as(ending instanceof TransferEffect.Done ? Swarm.State.COMPLETE : Swarm.State.FAILED);
      List.copyOf(workers.values()).forEach(SourceWorker::cancel);
    }
  }

  private void met(PeerFinder.Found found) {
    found.peers().forEach(this::offer);
    List<NodeId> fetching = found.fetching();
    Digest root = partial.layout().root();
    feed(
        new TransferFact.Turns(
            fetching.isEmpty()
                ? SourceTurns.alone()
                : SourceTurns.of(
                    root,
                    SourceTurns.bringers(root, fetching),
                    fetching.getFirst(),
                    partial.layout().chunkCount())));
    lookAtNanos = nanos.getAsLong() + SearchPace.after(++looks).toNanos();
  }

  /** Received bytes only extend the source's timeout, so the scheduler's effects are not needed. */
  private void hear(SourceId id, long bytes) {
    scheduler.on(new TransferFact.Receiving(id, bytes), nanos.getAsLong());
  }

  private void offer(Source source) {
    if (sources.containsKey(source.id()) || sources.size() < MAX_SOURCES) {
      // Replace a known source too, because a ticket is good for only one session.
      sources.put(source.id(), source);
      tally.offered(source);
      feed(new TransferFact.Offered(source.id(), source.kind()));
    }
  }

  private void lookAgain(long now) {
    if (now - lookAtNanos >= 0) {
      lookAtNanos = Long.MAX_VALUE;
      Thread.ofVirtual().name("peers-of-" + name()).start(() -> latest.set(look()));
    }
  }

  /**
   * Searches for peers. An exception of the finder must end neither the download nor later
   * searches.
   */
  private PeerFinder.Found look() {
    try {
      return finder.find();
    } catch (RuntimeException e) {
      LOG.warn("the search for peers of {} failed and will be repeated", name(), e);
      return PeerFinder.Found.NOTHING;
    }
  }

  private DownloadReport finish(TransferEffect last) {
    if (last instanceof TransferEffect.Failed(int missing, Map<SourceId, String> reasons)) {
      String message =
          "%s: %d of %d chunks are missing and no source provides them: %s"
              .formatted(
                  name(),
                  missing,
                  partial.layout().chunkCount(),
                  reasons.isEmpty() ? "there was none" : reasons);
      throw new TransferException(Reason.NO_SOURCE, message, null, report());
    }
    return report();
  }

  private String name() {
    return partial.layout().name();
  }

  DownloadReport report() {
    return tally.report(nanos.getAsLong());
  }

  private void take(Report report) {
    SourceId id = report.worker().id();
    if (report instanceof Report.Delivered(var worker, int chunk, var verdict, long busyNanos)) {
      // Verified bytes count even if the source was dropped meanwhile.
      delivered(id, chunk, verdict, busyNanos);
    } else if (workers.get(id) == report.worker()) {
      switch (report) {
        case Report.Available(var worker, ChunkSet chunks, boolean sequential) ->
            feed(new TransferFact.Ready(id, chunks, sequential));
        case Report.News(var worker, ChunkSet chunks) -> feed(new TransferFact.Gained(id, chunks));
        case Report.Lost(var worker, String reason) -> feed(new TransferFact.Failed(id, reason));
        case Report.CacheTrouble(var worker, var cause) ->
            throw new TransferException(
                Reason.CACHE, String.valueOf(cause.getMessage()), cause, report());
        case Report.Delivered ignored -> {}
      }
    }
  }

  private void delivered(SourceId id, int chunk, ChunkVerdict verdict, long busyNanos) {
    tally.delivered(id, chunk, verdict, busyNanos);
    if (verdict instanceof ChunkVerdict.Bad) {
      feed(new TransferFact.Bad(id, chunk));
      return;
    }
    feed(new TransferFact.Verified(id, chunk));
    if (verdict instanceof ChunkVerdict.Written) {
      progress.verified(tally.verifiedBytes(), partial.layout().contentBytes());
    }
  }

  private void feed(TransferFact fact) {
    for (TransferEffect effect : scheduler.on(fact, nanos.getAsLong())) {
      switch (effect) {
        case TransferEffect.Open(SourceId id) -> open(id);
        case TransferEffect.Request(SourceId id, int chunk) -> {
          worker(id).expect(scheduler.upcoming(id));
          worker(id).request(chunk);
        }
        case TransferEffect.Withdraw(SourceId id, int chunk) -> {
          worker(id).expect(scheduler.upcoming(id));
          worker(id).withdraw(chunk);
        }
        case TransferEffect.Cancel(SourceId id, String reason) -> {
          tally.letGo(id, reason);
          worker(id).cancel();
          workers.remove(id);
        }
        case TransferEffect.Done done -> ending = done;
        case TransferEffect.Failed failed -> ending = failed;
      }
    }
  }

  private void open(SourceId id) {
    Source source = Objects.requireNonNull(sources.get(id));
    SourceWorker worker =
        new SourceWorker(source, partial, older, spareReaders, nanos, reports::add);
    workers.put(id, worker);
    // Trusted sources are few and may be folders. An unresponsive disk blocks its reader, and would
    // block a virtual thread's carrier, of which there is only one per processor.
    Thread.Builder thread =
        source.kind().isPeer() ? Thread.ofVirtual() : Thread.ofPlatform().daemon();
    thread.name("transfer-" + id).start(worker);
  }

  private SourceWorker worker(SourceId id) {
    return Objects.requireNonNull(workers.get(id));
  }
}
