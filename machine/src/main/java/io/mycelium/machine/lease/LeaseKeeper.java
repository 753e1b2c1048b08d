package io.mycelium.machine.lease;

import io.mycelium.api.NodeId;
import io.mycelium.runtime.confinement.LeaseFiles;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.pattern.Patterns;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the lease of this node while a majority answers, and halts the JVM when the lease expires
 * or the node is downed. A member that gives way in a {@link Split} must be answered by its rivals
 * too, so that its lease ends before they remove it. Only a halt stops a task in the node's JVM for
 * certain. It runs on a thread of its own, which busy dispatchers can't delay.
 */
public final class LeaseKeeper {
  /** The exit code of a node that has lost its lease. */
  static final int LEASE_LOST = 75;

  private static final Logger LOG = LoggerFactory.getLogger(LeaseKeeper.class);
  private static final Duration TICK = Duration.ofMillis(250);
  private static final int TICKS_PER_PROBE = 4;

  /** An instant on a clock without this process's pauses, on the machine's, and as time of day. */
  private record Moment(long runningNanos, long machineNanos, long wallMs) {
    static final Comparator<Moment> ORDER = Comparator.comparingLong(Moment::runningNanos);

    Moment plus(Duration time) {
      return new Moment(
          runningNanos + time.toNanos(), machineNanos + time.toNanos(), wallMs + time.toMillis());
    }
  }

  private final ActorSystem<?> system;
  private final Cluster cluster;
  private final LeaseFile file;
  private final LongSupplier runningNanos;
  private final Duration length;
  private final SplitResolver resolver;

  /** For each member, when the last probe that it answered was sent. */
  private final Map<UniqueAddress, Moment> answered = new ConcurrentHashMap<>();

  private final InstantSource clock;
  private final WriteFence fence = new WriteFence(this::mayWrite);
  private long ticks;
  private volatile long contactMs;
  private volatile long contactNanos = System.nanoTime();

  private LeaseKeeper(
      ActorSystem<?> system,
      NodeId node,
      LeaseFiles files,
      LongSupplier runningNanos,
      InstantSource clock) {
    this.clock = clock;
    this.contactMs = clock.millis();
    this.system = system;
    this.cluster = Cluster.get(system);
    this.file = new LeaseFile(system, node, files);
    this.runningNanos = runningNanos;
    this.length = LeaseRules.length(system.settings().config());
    this.resolver = new SplitResolver(system);
  }

  /**
   * Keeps the lease of a member until its JVM ends.
   *
   * @param runningNanos a clock that leaves out pauses, so that nodes that are suspended together
   *     keep their leases
   */
  public static LeaseKeeper start(
      ActorSystem<?> system,
      NodeId node,
      LeaseFiles files,
      LongSupplier runningNanos,
      InstantSource clock) {
    LeaseKeeper keeper = new LeaseKeeper(system, node, files, runningNanos, clock);
    var _ =
        Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name("node-lease").factory())
            .scheduleWithFixedDelay(keeper::guardedTick, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
    return keeper;
  }

  /** Whether a majority has answered within the lease, pauses of this process included. */
  public boolean isCurrent() {
    return System.nanoTime() - contactNanos < length.toNanos();
  }

  /** Starts writes to the journal, except after a pause in which the node may have been removed. */
  public Executor writes() {
    return fence::pass;
  }

  // Only the time of day shows that the whole machine was suspended.
  private boolean mayWrite() {
    return isCurrent() && clock.millis() - contactMs < length.toMillis();
  }

  /**
   * The lease of a worker. It must end before the lease on a slot can, which the worker renews
   * after a third of {@code slotLease}.
   */
  public Duration ofWorkers(Duration slotLease) {
    return LeaseRules.ofWorker(length, slotLease);
  }

  private void guardedTick() {
    try {
      tick();
    } catch (RuntimeException e) {
      LOG.warn("the node's lease was not renewed", e);
    }
  }

  private void tick() {
    Moment now = new Moment(runningNanos.getAsLong(), System.nanoTime(), clock.millis());
    Optional<CoordinatedShutdown.Reason> shutdown =
        CoordinatedShutdown.get(system).getShutdownReason();
    MemberStatus status = cluster.selfMember().status();
    if (status.equals(MemberStatus.down())
        || shutdown.filter(CoordinatedShutdown.clusterDowningReason()::equals).isPresent()) {
      halt("the cluster has downed it");
    }
    boolean hasLeft =
        status.equals(MemberStatus.exiting()) || status.equals(MemberStatus.removed());
    Moment contact = hasLeft ? now : lastMajority(now);
    requireLease(
        now,
        contact,
        () -> "no majority of the cluster has answered it for %d s".formatted(length.toSeconds()));
    for (UniqueAddress rival :
        hasLeft ? Set.<UniqueAddress>of() : resolver.tick(now.machineNanos())) {
      Moment last = answered.getOrDefault(rival, now).plus(resolver.delay());
      requireLease(
          now, last, () -> "it has no link to %s, and gives way".formatted(rival.address()));
      contact = Collections.min(List.of(contact, last), Moment.ORDER);
    }
    contactNanos = contact.machineNanos();
    contactMs = contact.wallMs();
    fence.release();
    file.write(now.machineNanos() + leftNanos(now, contact), contactNanos);
  }

  private long leftNanos(Moment now, Moment contact) {
    return length.toNanos() - (now.runningNanos() - contact.runningNanos());
  }

  private void requireLease(Moment now, Moment contact, Supplier<String> reason) {
    if (leftNanos(now, contact) <= 0) {
      halt(reason.get());
    }
  }

  private Moment lastMajority(Moment now) {
    UniqueAddress self = cluster.selfMember().uniqueAddress();
    List<UniqueAddress> members = new ArrayList<>();
    for (Member member : cluster.state().getMembers()) {
      if (member.status().equals(MemberStatus.up())
          || member.status().equals(MemberStatus.leaving())) {
        members.add(member.uniqueAddress());
      }
    }
    answered.keySet().retainAll(members);
    answered.put(self, now);
    // A member is up only after all others have seen it, which counts as a contact.
    members.forEach(member -> answered.putIfAbsent(member, now));
    if (ticks++ % TICKS_PER_PROBE == 0) {
      members.stream().filter(member -> !member.equals(self)).forEach(member -> probe(member, now));
    }
    return members.isEmpty()
        ? now
        : LeaseRules.lastMajority(members.stream().map(answered::get).toList(), Moment.ORDER);
  }

  // Every actor answers Identify, so the probe needs no protocol of its own.
  private void probe(UniqueAddress member, Moment sent) {
    var target = system.classicSystem().actorSelection(member.address() + "/system/cluster");
    BinaryOperator<Moment> later = BinaryOperator.maxBy(Moment.ORDER);
    var _ =
        Patterns.ask(target, new Identify(0), length)
            .thenRun(() -> answered.computeIfPresent(member, (_, last) -> later.apply(last, sent)));
  }

  /** Halts the JVM at once, including all tasks that run in it. */
  public static void halt(String reason) {
    LOG.error("this node is exiting, so that its tasks can run elsewhere: {}", reason);
    Runtime.getRuntime().halt(LEASE_LOST);
  }
}
