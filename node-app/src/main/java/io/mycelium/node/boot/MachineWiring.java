package io.mycelium.node.boot;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.fleet.FleetCommand;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.api.NodeId;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.release.RevokedNode;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.AuthorityFiles;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.identity.NodeNameFiles;
import io.mycelium.machine.identity.RevokedNodes;
import io.mycelium.machine.join.Admission;
import io.mycelium.machine.join.AuthorityNews;
import io.mycelium.machine.join.ClusterFormation;
import io.mycelium.machine.join.Roster;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.journal.OldestVersion;
import io.mycelium.machine.lease.LeaseKeeper;
import io.mycelium.machine.rotation.OwnCertificate;
import io.mycelium.machine.rotation.SuccessionRecord;
import io.mycelium.machine.settings.MemberSettings;
import io.mycelium.machine.settings.NodeSettings;
import io.mycelium.machine.warden.ControlLine;
import io.mycelium.machine.warden.DeathNotice;
import io.mycelium.machine.warden.StartWait;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.gateway.KnownRoster;
import io.mycelium.node.join.JoinRoutes;
import io.mycelium.node.rotation.KeyWiring;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.SharedRecords;
import io.mycelium.persistence.plugin.SystemStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.pekko.cluster.typed.Cluster;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the roster, the cluster record and the certificate of a node with an advertised address.
 */
final class MachineWiring {
  private static final Logger LOG = LoggerFactory.getLogger(MachineWiring.class);
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration ROSTER_EVERY = Duration.ofSeconds(30);
  private static final Duration RENEWAL_EVERY = Duration.ofSeconds(15);
  private static final String REPLACED =
      "the journal is not the one that this node ran on: it is empty, or was restored from a backup; after the restore, run 'mycelium journal accept-restore' on this machine";

  private final FleetDirectory fleet;
  private final MemberSettings member;
  private final BasicNetworking networking;
  private final RevokedNodes revoked;
  private final SharedRecords store;
  private final Roster roster;
  private final KnownRoster known;
  private final OwnCertificate certificate;
  private final ScheduledExecutorService timers =
      Executors.newScheduledThreadPool(4, Thread.ofVirtual().name("machine-", 1).factory());

  private Set<Long> incarnations = Set.of();
  private String latestDeparture = "";
  private @Nullable X509Certificate registered;
  private long ticks;

  MachineWiring(
      FleetDirectory fleet,
      MemberSettings member,
      BasicNetworking networking,
      RevokedNodes revoked) {
    this.fleet = fleet;
    this.member = member;
    this.networking = networking;
    this.revoked = revoked;
    this.certificate =
        new OwnCertificate(fleet, member.name(), member.address().host(), networking.tls());
    this.store = SystemStore.of(networking.system()).records();
    this.roster = new Roster(store, id -> revoked.has(new NodeId(id)));
    this.known =
        new KnownRoster(
            roster,
            new Admission(fleet, member.address(), store, roster, InstantSource.system()),
            revoked);
  }

  /**
   * Waits for the journal, however long that takes, and then begins to join the cluster.
   *
   * @param lasting is called with the reason why the node can't run until an operator acts
   * @return the keeper that joins the cluster
   */
  ClusterKeeper start(Consumer<String> ended, Consumer<String> lasting) {
    awaitRoster(lasting);
    networking.tls().refuseWorkers(id -> known.isRefused(new NodeId(id)));
    networking.beforeTermination(timers::shutdownNow);
    ClusterKeeper keeper = new ClusterKeeper(networking, store, member.identity().nodeId());
    repeat("keep the cluster record", ClusterKeeper.TICK, keeper::tick);
    repeat(
        "read the versions in use", ClusterFormation.BEAT, new OldestVersion(fleet, store)::follow);
    repeat("read the roster", RETRY, () -> followRoster(ended));
    repeat("renew the certificate", RENEWAL_EVERY, () -> certificate.renew(known.members()));
    repeat("check the journal's password", RENEWAL_EVERY, this::checkLogin);
    repeat("check the address", ROSTER_EVERY, () -> requireSameAddress(ended));
    return keeper;
  }

  KnownRoster roster() {
    return known;
  }

  /** The routes that other machines use. */
  List<Route> routes() {
    return JoinRoutes.over(known.admission(), this::hear);
  }

  private boolean hear(DeathNotice notice) {
    ControlLine.Dead dead = notice.dead();
    FleetMember node = known.find(dead.node()).orElse(null);
    if (node == null || !notice.isValid(fleet.fleet(), List.of(node))) {
      return false;
    }
    if (node.worker() || dead.artery().port() == 0) {
      // The address of a worker's process has its incarnation in the place of a member UID.
      Entities.of(networking.system())
          .tell(
              FleetSupervisor.KEY,
              FleetSupervisor.ID,
              new FleetCommand.WorkerGone(new NodeId(dead.node()), dead.artery().uid()));
    } else {
      networking.dead(dead);
    }
    return true;
  }

  private void awaitRoster(Consumer<String> lasting) {
    String said = "";
    while (true) {
      try {
        if (isRemoved()) {
          throw new WardenException(
              fleet.revocation(member.name()).orElse("this node was removed"));
        }
        if (isJournalReplaced()) {
          lasting.accept(REPLACED);
          throw new WardenException(REPLACED);
        }
        new SuccessionRecord(new AuthorityFiles(fleet), store)
            .sync(RootOfTrust.first(fleet.rootPublicKey()));
        certificate.trust();
        readRoster();
        if (!said.isEmpty()) {
          showWait("");
        }
        return;
      } catch (JournalUnavailableException e) {
        if (!said.equals(e.getMessage())) {
          said = String.valueOf(e.getMessage());
          LOG.warn("waiting for the journal: {}", said);
          showWait(said);
        }
        catchUp();
        Deadline.pauseUnlessInterrupted(RETRY);
      }
    }
  }

  private void showWait(String reason) {
    var _ = new StartWait(ProcessHandle.current().pid(), reason).write(fleet.node(member.name()));
  }

  /** Reads the roster when the members have changed or one is revoked, and now and then. */
  private void followRoster(Consumer<String> ended) {
    Set<Long> now = new HashSet<>();
    var state = Cluster.get(networking.system()).state();
    state.getMembers().forEach(each -> now.add(each.uniqueAddress().longUid()));
    // A fleet without workers pays for no read.
    String departure =
        known.members().stream().anyMatch(each -> each.worker() && !each.removed())
            ? roster.latestDeparture()
            : latestDeparture;
    boolean outdated =
        !now.equals(incarnations)
            // A new authority moves the key that the roster names.
            || !networking.tls().certificate().equals(registered)
            || !departure.equals(latestDeparture)
            || known.lacksAWorker()
            || known.members().stream()
                .anyMatch(each -> !each.removed() && revoked.has(new NodeId(each.id())));
    boolean due = ++ticks % ROSTER_EVERY.dividedBy(RETRY) == 0 || outdated;
    if ((due || !state.getUnreachable().isEmpty()) && isRemoved()) {
      ended.accept("this node was removed from the fleet");
    } else if (due) {
      if (isJournalReplaced()) {
        LeaseKeeper.halt(REPLACED);
      }
      readRoster();
      incarnations = now;
      latestDeparture = departure;
    }
  }

  private boolean isJournalReplaced() {
    // An embedded journal is restored together with its machine.
    return JournalSetup.current(fleet.root()).isPresent()
        && roster.hasForgotten(member.name(), FleetMember.readCopy(fleet.node(member.name())));
  }

  /** A removed node may never read that in the release log, because the others refuse it. */
  private boolean isRemoved() {
    NodeId self = new NodeId(member.identity().nodeId());
    boolean removed = roster.hasRemoved(member.name(), self.value());
    if (removed) {
      // The warden reads this reason, and does not restart the node.
      var _ = revoked.keep(List.of(new RevokedNode(self, 0, "it was removed from the fleet")));
    }
    return removed;
  }

  private void readRoster() {
    X509Certificate own = networking.tls().certificate();
    roster.register(
        new FleetMember(
            member.name(),
            member.identity().nodeId(),
            member.address().api(),
            DeathNotice.keyId(fleet.wardenPublicKey()),
            IdentityFiles.hasAuthority(fleet.authority()),
            false,
            false,
            member.address().gateway()));
    registered = own;
    List<FleetMember> read = roster.all();
    if (!read.equals(known.members())) {
      NodeNameFiles.keepAbsent(fleet.node(member.name()), roster.absent(read));
      FleetMember.writeCopy(fleet.node(member.name()), read);
      known.use(read);
    }
  }

  /** The only member of a cluster would otherwise keep a record that nobody can join. */
  private void requireSameAddress(Consumer<String> ended) {
    String now = Machine.of(fleet.root()).orElseThrow().resolve().getHostAddress();
    if (!now.equals(member.address().ip())) {
      ended.accept(
          "the machine's address has changed from %s to %s".formatted(member.address().ip(), now));
    }
  }

  /** The journal's password may have been replaced while this member was off or cut off. */
  private void catchUp() {
    List<FleetMember> members = FleetMember.readCopy(fleet.node(member.name()));
    KeyWiring.passwords(
            fleet, networking.tls(), NodeSettings.from(networking.system().settings().config()))
        .catchUp(
            members,
            () -> {
              new AuthorityNews(fleet).ask(members);
              certificate.trust();
            });
  }

  private void checkLogin() {
    try {
      SystemStore.of(networking.system()).reader().check();
    } catch (JournalUnavailableException e) {
      catchUp();
    }
  }

  /** Repeats a task whatever it throws, and logs a lasting failure once. */
  private void repeat(String what, Duration interval, Runnable task) {
    AtomicReference<String> failure = new AtomicReference<>("");
    var _ =
        timers.scheduleWithFixedDelay(
            () -> {
              try {
                task.run();
                failure.set("");
              } catch (RuntimeException e) {
                String why = OperatorWords.of(e);
                if (!why.equals(failure.getAndSet(why)) && !timers.isShutdown()) {
                  LOG.warn("can't {} now, and will try again: {}", what, why);
                }
              }
            },
            0,
            interval.toMillis(),
            TimeUnit.MILLISECONDS);
  }
}
