package io.mycelium.actors.registry;

import io.mycelium.actors.spore.LogHead;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Backoff;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.RevokedNode;
import io.mycelium.distribution.release.SummaryReader;
import io.mycelium.distribution.release.TreeHead;
import io.mycelium.distribution.store.StatementStore;
import io.mycelium.distribution.trust.VerificationException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that reads the release log and keeps {@link ComponentRegistry} up to date. One read
 * runs at a time. After a failure the reader backs off, up to the poll interval, so that a forged
 * head can't cause an endless loop of reads.
 */
public final class ReleaseReader {
  private static final Logger LOG = LoggerFactory.getLogger(ReleaseReader.class);

  /** How many statements are asked for at once. */
  static final int PAGE = 32;

  /** After so many failures to read a summary, the statements are read one by one. */
  private static final int SUMMARY_TRIES = 3;

  /** The backoff after the first failure. */
  static final Duration FIRST_RETRY = Duration.ofMillis(200);

  /** The commands of the reader. */
  public sealed interface Command {
    /** The head up to which each member claims to have verified the log. */
    record HeadsHeard(Map<NodeId, LogHead> heads) implements Command {}

    /** Reads new entries, whether or not a newer head was announced. */
    record Poll() implements Command {}
  }

  private record Judged(CatchUp.Verdict verdict) implements Command {}

  private record ReadFailed(String reason) implements Command {}

  private record Retry() implements Command {}

  private record Admitted(Admission.Result result) implements Command {}

  private record NotKept(String reason) implements Command {}

  /**
   * The collaborators of the reader.
   *
   * @param registry the registry to keep up to date
   * @param reads the source of the log's statements
   * @param seen the position that this node reached in earlier starts; a shorter log is not used
   * @param witnesses the groups that currently vouch for a log, in order; may block
   * @param clock decides whether the witnesses' signatures are recent
   * @param verifying runs slow work, on one virtual thread for each call
   * @param revoked receives the nodes that the root has revoked, after each verification; needs no
   *     witnesses, since they may be among the revoked. Blocks
   * @param caughtUp called each time the log was read to its end
   * @param announce signs and gossips a head that this node has verified
   * @param pollEvery the interval of unprompted reads
   */
  public record Ports(
      ComponentRegistry registry,
      ReleaseReads reads,
      SeenHead seen,
      Function<ReleaseLog, List<HeadWitnesses>> witnesses,
      InstantSource clock,
      Executor verifying,
      Consumer<List<RevokedNode>> revoked,
      Runnable caughtUp,
      Consumer<LogHead> announce,
      Duration pollEvery) {}

  private final ActorContext<Command> context;
  private final Ports ports;
  private final TimerScheduler<Command> timers;
  private final Admission admission;
  private long failures;

  /** The log as far as enough witnesses have vouched for it. */
  private ReleaseLog used;

  /** The log from which reading begins while a shorter one is used. */
  private final ReleaseLog resumed;

  private WaitingLog verified;

  /** The failed tries to read a summary; only the running read uses it. */
  private volatile int summaryFailures;

  private boolean admitting;

  /** Whether another admission check was requested while the current one was running. */
  private boolean admitAgain;

  private boolean reading;
  private boolean again;
  private Map<NodeId, LogHead> heard = Map.of();

  private ReleaseReader(
      ActorContext<Command> context, TimerScheduler<Command> timers, Ports ports) {
    this.context = context;
    this.timers = timers;
    this.ports = ports;
    this.admission = new Admission(ports.seen(), ports.witnesses(), ports.clock());
    this.used = ports.registry().log();
    this.resumed = ports.registry().resumed();
    this.verified = WaitingLog.after(used.lastIndex());
  }

  /** Creates a reader, which starts reading at once. */
  public static Behavior<Command> create(Ports ports) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(timers -> new ReleaseReader(context, timers, ports).begin()));
  }

  private Behavior<Command> begin() {
    timers.startTimerWithFixedDelay(new Command.Poll(), ports.pollEvery());
    read();
    return Behaviors.receiveMessage(this::receive);
  }

  private Behavior<Command> receive(Command command) {
    switch (command) {
      case Command.HeadsHeard(var heads) -> {
        Map<NodeId, LogHead> before = heard;
        heard = heads;
        long last = known().head().lastIndex();
        // Each head of each member triggers one read, so a false head can't mask the others.
        if (heads.entrySet().stream()
            .filter(head -> head.getValue().size() > last)
            .anyMatch(head -> !head.getValue().equals(before.get(head.getKey())))) {
          read();
        }
        admit();
      }
      case Command.Poll poll -> {
        read();
        admit();
      }
      case Retry retry -> read();
      case Judged(var verdict) -> {
        reading = false;
        failures = 0;
        judged(verdict);
        if (again) {
          read();
        }
      }
      case Admitted(var result) -> {
        admitting = false;
        admitted(result);
        if (admitAgain) {
          admit();
        }
      }
      case NotKept(var reason) -> {
        admitting = false;
        context.getLog().error("new statements in the release log are not used: {}", reason);
      }
      case ReadFailed(var reason) -> {
        reading = false;
        context.getLog().info("the release log can't be read now: {}", reason);
        timers.startSingleTimer(
            new Retry(), new Backoff(FIRST_RETRY, ports.pollEvery()).after(++failures));
      }
    }
    return Behaviors.same();
  }

  private void judged(CatchUp.Verdict verdict) {
    switch (verdict) {
      case CatchUp.Verdict.Behind(_, var steps) -> {
        add(steps);
        read();
      }
      case CatchUp.Verdict.Summarized(var log, var steps) -> {
        context.getLog().info("read the release log by its summary, up to {}", log.lastIndex());
        verified = verified.plus(steps).summarized(steps.getLast().lastIndex(), log);
        add(List.of(log));
        read();
      }
      case CatchUp.Verdict.Current(var log, var steps) -> {
        add(steps);
        if (verified.longest().isEmpty()) {
          ports.registry().await("");
        }
        noteResumed();
        ports.registry().markCaughtUp();
        ports.caughtUp().run();
        TreeHead head = log.head();
        // INVARIANT: a head is saved before it is signed, so this node never signs a forked log.
        if (head.equals(ports.seen().floor().signed())) {
          ports.announce().accept(new LogHead(head.lastIndex(), head.root()));
        } else {
          context
              .getLog()
              .warn(
                  "this node does not sign the release log at {}: it has already signed {}",
                  head,
                  ports.seen().floor().signed());
        }
      }
      case CatchUp.Verdict.Refused(var fault, var reason) -> {
        // The unwitnessed entries that this node holds may themselves be the fork.
        verified = WaitingLog.after(used.lastIndex());
        ports.registry().verified(used);
        String why = fault + ": the release log that was received is refused: " + reason;
        ports.registry().await(why);
        context.getLog().error("{}", why);
      }
    }
  }

  private void add(List<ReleaseLog> steps) {
    if (!steps.isEmpty()) {
      verified = verified.plus(steps);
      ports.registry().verified(known());
      obey();
      admit();
    }
  }

  /** Applies yanks and revocations at once; they need their signers but no witnesses. */
  private void obey() {
    ReleaseLog obeyed = used.withdrawnAs(known());
    if (!obeyed.equals(used)) {
      ports.registry().accept(obeyed);
    }
  }

  private ReleaseLog known() {
    return verified.longest().orElse(resumed.lastIndex() > used.lastIndex() ? resumed : used);
  }

  /** Checks which entries may be used, unless the log is behind this node's saved position. */
  private void admit() {
    admitAgain = admitting;
    if (admitting
        || verified.longest().isEmpty()
        || known().lastIndex() < ports.seen().floor().used().lastIndex()) {
      return;
    }
    admitting = true;
    WaitingLog now = verified;
    context.pipeToSelf(
        CompletableFuture.supplyAsync(() -> admission.judge(now), ports.verifying()),
        (result, failure) ->
            result == null ? new NotKept(String.valueOf(failure)) : new Admitted(result));
  }

  private void admitted(Admission.Result result) {
    switch (result) {
      case Admission.Result.Use(var log) -> {
        // The result may belong to a log that was refused meanwhile.
        if (verified.has(log)) {
          verified = verified.usedUpTo(log.lastIndex());
          used = log;
          ports.registry().witnessed(log);
          ports.registry().accept(log.withdrawnAs(known()));
          noteResumed();
        }
        admit();
      }
      case Admission.Result.Wait(var why) -> {
        // The log was refused meanwhile; keep that reason visible instead of this late result.
        if (verified.longest().isEmpty()) {
          return;
        }
        if (!ports.registry().waitsFor().equals(why.toString())) {
          context.getLog().info("what the release log has new is not used yet: {}", why);
        }
        ports.registry().await(why.toString());
      }
    }
  }

  private void noteResumed() {
    if (used.lastIndex() >= ports.seen().floor().used().lastIndex()) {
      ports.registry().markRead();
    }
  }

  private void read() {
    if (reading) {
      again = true;
      return;
    }
    reading = true;
    again = false;
    ReleaseLog known = known();
    long last = known.head().lastIndex();
    context.pipeToSelf(
        ports
            .reads()
            .read(last + 1, PAGE)
            .thenCompose(
                page -> CompletableFuture.supplyAsync(() -> judge(known, page), ports.verifying())),
        ReleaseReader::result);
  }

  /**
   * Verifies a page, and saves the new head as signable if it extends the last signed one. A log
   * that does not, or whose head can't be saved, is still read and used, but not signed.
   */
  private CatchUp.Verdict judge(ReleaseLog known, ReleaseReads.Page page) {
    SeenHead.Floor floor = ports.seen().floor();
    CatchUp.Verdict verdict = catchUp(known, page, floor.used());
    ReleaseLog log =
        switch (verdict) {
          case CatchUp.Verdict.Behind(var longer, _) -> longer;
          case CatchUp.Verdict.Summarized(var longer, _) -> longer;
          case CatchUp.Verdict.Current(var same, _) -> same;
          case CatchUp.Verdict.Refused refused -> known;
        };
    ports.revoked().accept(log.revokedNodes());
    TreeHead head = log.head();
    TreeHead signed = floor.signed();
    if (head.lastIndex() > signed.lastIndex()
        && log.rootAt(signed.lastIndex()).equals(signed.root())) {
      try {
        ports.seen().keep(new SeenHead.Floor(head, floor.used(), Instant.EPOCH));
      } catch (IOException e) {
        LOG.error(
            "the verified position in the release log can't be saved, so this node does"
                + " not sign it",
            e);
      }
    }
    return verdict;
  }

  private CatchUp.Verdict catchUp(ReleaseLog known, ReleaseReads.Page page, TreeHead seen) {
    StatementStore store = ports.registry().store();
    CatchUp.Verdict verdict = CatchUp.judge(known, page, seen, store);
    if (!(verdict instanceof CatchUp.Verdict.Behind behind)) {
      summaryFailures = 0;
      return verdict;
    }
    int failed = summaryFailures;
    // Outlines wait for the witnesses of their summary; what the node used before must not.
    boolean usedBefore =
        behind.log().lastIndex() < seen.lastIndex() && seen.lastIndex() < page.summary();
    if (usedBefore
        || page.summary() <= behind.log().lastIndex() + SummaryReader.MIN_GAIN
        || failed >= SUMMARY_TRIES) {
      return verdict;
    }
    try {
      return CatchUp.summarized(behind, page.summary(), seen, new Blocking(ports.reads()), store);
    } catch (VerificationException | CompletionException e) {
      summaryFailures = failed + 1;
      LOG.warn("the summary of the release log can't be used now: {}", e.getMessage());
      return verdict;
    }
  }

  private record Blocking(ReleaseReads reads) implements SummaryReader.Source {
    @Override
    public List<byte[]> statements(long from) {
      return reads.read(from, PAGE).toCompletableFuture().join().statements();
    }

    @Override
    public byte[] outlines(long from) {
      return reads.outlines(from).toCompletableFuture().join();
    }
  }

  private static Command result(CatchUp.@Nullable Verdict verdict, @Nullable Throwable failure) {
    return verdict == null ? new ReadFailed(String.valueOf(failure)) : new Judged(verdict);
  }
}
