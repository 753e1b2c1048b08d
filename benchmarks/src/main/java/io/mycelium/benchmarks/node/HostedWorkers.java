package io.mycelium.benchmarks.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.typesafe.config.ConfigFactory;
import io.mycelium.actors.capability.Capability;
import io.mycelium.benchmarks.fixture.HttpLoad;
import io.mycelium.benchmarks.node.HostedWorker.Machine;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.node.capability.CapabilityProbe;
import io.mycelium.node.worker.Uplink;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.LoggerFactory;

/** The {@link HostedWorker}s of one founder. They share an actor system and a timer. */
final class HostedWorkers implements AutoCloseable {
  /** A fleet grows by a few machines at a time; all at once is what the restart measures. */
  private static final int MAX_JOINING = 16;

  private static final Duration JOIN_LIMIT = Duration.ofSeconds(60);

  private final FleetAuthority authority;
  private final FleetMember gateway;
  private final List<Capability> capabilities;
  private final ActorSystem<Void> system;
  private final SecureRandom random = new SecureRandom();
  private final List<Machine> machines = new ArrayList<>();
  private final AtomicInteger restarts = new AtomicInteger();
  private final long begunNanos = System.nanoTime();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("hosted-workers").factory());

  /** No workers yet; the founder's directory has the authority that admits them. */
  HostedWorkers(FleetDirectory founder, FleetMember gateway) throws IOException {
    this.authority = IdentityFiles.loadAuthority(founder.fleet(), founder.authority());
    this.gateway = gateway;
    this.capabilities =
        Stream.concat(
                new CapabilityProbe(Path.of("/"), "", System.getProperty("os.arch"))
                    .probe(List.of()).stream(),
                Stream.of(Capability.ofPlatform(Platform.HERE)))
            .toList();
    // Each link would log each of its sessions.
    ((Logger) LoggerFactory.getLogger(Uplink.class)).setLevel(Level.ERROR);
    this.system =
        ActorSystem.create(
            Behaviors.empty(),
            "hosted",
            ConfigFactory.load(
                ConfigFactory.parseString(
                    "pekko { actor.provider = local, library-extensions = [], loglevel = ERROR }")));
  }

  String fleet() {
    return authority.fleet();
  }

  FleetMember gateway() {
    return gateway;
  }

  List<Capability> capabilities() {
    return capabilities;
  }

  ActorSystem<?> system() {
    return system;
  }

  /** Adds workers, and returns when all have a session. */
  void add(int count) {
    for (int i = 0; i < count; i++) {
      awaitSessions(begunNanos, MAX_JOINING - 1, JOIN_LIMIT);
      KeyPair keys = FleetAuthority.newKeyPair(random);
      X509Certificate certificate =
          authority.admitWorker(keys.getPublic(), InstantSource.system().instant(), random);
      Machine machine =
          new Machine(
              "hosted-" + (machines.size() + 1),
              new NodeIdentity(fleet(), keys.getPrivate(), certificate, authority.certificate()));
      HostedWorker.start(this, machine);
      machines.add(machine);
      // Machines do not ping in step, which would save the member most of its wake-ups.
      long tickNanos = Uplink.TICK.toNanos();
      var _ =
          timer.scheduleAtFixedRate(
              () -> machine.process().tick(),
              random.nextLong(tickNanos),
              tickNanos,
              TimeUnit.NANOSECONDS);
    }
    awaitSessions(begunNanos, 0, JOIN_LIMIT);
  }

  /** Waits until all workers but {@code missing} have a session that began after that time. */
  void awaitSessions(long sinceNanos, int missing, Duration limit) {
    Deadline deadline = Deadline.after(limit);
    while (true) {
      List<String> problems =
          machines.stream()
              .flatMap(each -> each.process().problemSince(sinceNanos).stream())
              .toList();
      if (problems.size() <= missing) {
        return;
      }
      if (deadline.isOver()) {
        throw new RunFailedException(
            "%d workers have no session after %d s, such as %s"
                .formatted(problems.size(), limit.toSeconds(), problems.getFirst()));
      }
      HttpLoad.pause(Duration.ofMillis(50));
    }
  }

  /** Starts the next process of a worker whose lease has ended. */
  void restartAfter(Duration time, Machine machine) {
    restarts.incrementAndGet();
    var _ =
        timer.schedule(
            () -> HostedWorker.start(this, machine), time.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** How many processes have ended with their lease since the last call. */
  int takeRestarts() {
    return restarts.getAndSet(0);
  }

  /** How many workers have finished a task since the last call. */
  long takeUsed() {
    return machines.stream().filter(each -> each.slots.takeSuccess()).count();
  }

  /** How many lasting attempts have started from the beginning since the last call. */
  int takeStarts() {
    return machines.stream().mapToInt(each -> each.slots.takeStarts()).sum();
  }

  /** Waits until each worker runs a lasting attempt that is not paused. */
  void awaitAttempts() {
    WorkersFounder.await(
        "an attempt on each worker",
        () -> machines.stream().filter(each -> each.slots.hasRunningAttempt()).count(),
        running -> running == machines.size());
  }

  /** Stops all workers but the first few, in order. */
  void keep(int count) throws InterruptedException {
    while (machines.size() > count) {
      machines.removeLast().process().leave();
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
    machines.forEach(each -> each.process().halt());
    system.terminate();
  }
}
