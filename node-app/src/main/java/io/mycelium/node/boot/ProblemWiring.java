package io.mycelium.node.boot;

import io.mycelium.actors.agent.view.SporeFleetViews;
import io.mycelium.actors.capability.CapabilityBoard;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.task.QueueLimits;
import io.mycelium.api.NodeId;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.FleetShards;
import io.mycelium.distribution.release.Publication;
import io.mycelium.distribution.release.Release;
import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.machine.backup.BackupHealth;
import io.mycelium.machine.backup.LastBackup;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetTokens;
import io.mycelium.machine.join.BadLinks;
import io.mycelium.machine.join.JoinTokens;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.rotation.AuthorityReplacement;
import io.mycelium.machine.settings.EndpointSettings;
import io.mycelium.machine.settings.ProblemSettings;
import io.mycelium.machine.settings.ProblemTimes;
import io.mycelium.node.api.problem.EntityChecks;
import io.mycelium.node.context.ReservedPorts;
import io.mycelium.node.gateway.KnownRoster;
import io.mycelium.node.outage.WriteProbe;
import io.mycelium.node.problem.BackupProblems;
import io.mycelium.node.problem.Caps;
import io.mycelium.node.problem.CopyProblems;
import io.mycelium.node.problem.DatabaseProblems;
import io.mycelium.node.problem.EnvironmentProblems;
import io.mycelium.node.problem.Expiries;
import io.mycelium.node.problem.Finding;
import io.mycelium.node.problem.MemberFacts;
import io.mycelium.node.problem.MemberProblems;
import io.mycelium.node.problem.NodeProblems;
import io.mycelium.node.problem.ProblemBoard;
import io.mycelium.node.problem.UnsavedState;
import io.mycelium.node.proof.ProofWiring;
import io.mycelium.node.setting.SettingRules;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.node.wiring.NodeRelay;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.plugin.SystemStore;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.cluster.Cluster;
import org.jspecify.annotations.Nullable;

/** Wires the list of problems to its facts, and holds the checks that need no journal. */
final class ProblemWiring {
  /** How often the list is made while nobody asks for it. */
  private static final Duration EVERY = Duration.ofSeconds(30);

  private static final Duration STATE_LIMIT = Duration.ofSeconds(1);

  private final InstantSource clock = InstantSource.system();
  private final UnsavedState unsaved = new UnsavedState(System::nanoTime);
  private final NodeContext context;
  private final Optional<KnownRoster> roster;
  private final Supplier<ProblemSettings> settings;
  private final Supplier<ProblemTimes> times;
  private final WriteProbe writes;
  private final DatabaseProblems database;
  private final MemberChecks members;
  private final ProblemBoard board;
  private volatile @Nullable Instant founded;

  ProblemWiring(
      NodeContext context, Optional<KnownRoster> roster, NodeFeatures features, ProofWiring proof) {

    this.context = context;
    this.roster = roster;
    this.settings = context.live().reading(ProblemSettings::from);
    this.times = context.live().reading(ProblemTimes::from);
    this.writes = features.writes;
    FleetDirectory directory = context.self().directory();
    this.database =
        new DatabaseProblems(
            directory.nodeNames().getFirst(), JournalSetup.current(directory.root()).orElse(null));
    Supplier<QueueLimits> queue = context.live().reading(QueueLimits::from);
    this.members =
        new MemberChecks(
            context,
            () ->
                new MemberFacts(
                    clock.instant(),
                    LastBackup.of(context.self().directory().root()).orElse(null),
                    LastBackup.unsaved(context.self().directory().root(), context.self().name()),
                    BackupHealth.of(context.self().directory(), clock.instant()).orElse(null),
                    context.self().certificateEnd(),
                    !context.registry().waitsFor().isEmpty(),
                    proof.hasAlarm(),
                    features.files.singleCopies(),
                    new MemberFacts.Queue(
                        features.taskMetrics.waiting(),
                        queue.get().maxWaiting(),
                        features.taskMetrics.waitingInputBytes(),
                        queue.get().maxInputBytes()),
                    Stream.of(
                            unwritableJournal(),
                            database.current(),
                            proof.sealingProblems(),
                            BackupProblems.ofKeys(context.self().directory(), settings.get()),
                            features.gateway.problems(),
                            CopyProblems.ofLostFiles(context.self().name(), features.files.lost()),
                            CopyProblems.ofUnreadableFiles(
                                context.self().name(), features.files.unreadable()),
                            CopyProblems.ofUnlistableFolders(
                                context.self().name(), features.files.unlistable()))
                        .flatMap(List::stream)
                        .toList(),
                    features.taskWatch.report(times.get().heldUpAfter(), clock.instant())),
            clock);
    this.board =
        new ProblemBoard(
            new ProblemBoard.Ports(
                clock,
                System::nanoTime,
                Thread::startVirtualThread,
                problem -> settings.get().ignores(problem)));
    FleetTokens tokens = new FleetTokens(context.self().directory().root());
    EntityChecks entities = new EntityChecks(context, clock);
    entities.addTo(board, this::expectedAndUndisputed, tokens::all);
    board.add("the state of components", EVERY, this::unsavedState);
    board.add("nodes", ProblemBoard.FRESH, this::nodes);
    board.add("members", ProblemBoard.FRESH, this::members);
    board.add("live settings", ProblemBoard.FRESH, this::liveSettings);
    board.add(
        "witnesses",
        EVERY,
        () -> MemberProblems.ofWitnesses(features.agent.releases().verdictOfMembers()));
    board.add("ports", Duration.ofMinutes(1), this::ports);
    board.add(
        "conda environments",
        Duration.ofSeconds(15),
        () -> EnvironmentProblems.of(context.registry().verified()));
    new CopyChecks(context, features).addTo(board);
    roster.ifPresent(_ -> board.add("links", ProblemBoard.FRESH, this::links));
    roster
        .map(known -> known.admission().tokens())
        .ifPresent(all -> board.add("join tokens", ProblemBoard.FRESH, () -> joinTokens(all)));
  }

  ProblemBoard board() {
    return board;
  }

  /** Answers {@link MemberChecks#ROUTE}. */
  RelayEndpoint.Answer serve() {
    return members.serve();
  }

  /** Keeps the metric and the starts of problems current. */
  void start() {
    context.repeatBlocking("listing the problems", EVERY, board::current);
    context.repeatBlocking("testing a write to the journal", WriteProbe.TICK, writes);
    Runnable judge =
        () -> JournalSetup.health(context.self().directory().root()).ifPresent(database::judge);
    context.blocking().execute(judge);
    context.repeatBlocking("checking the database's settings", DatabaseProblems.EVERY, judge);
  }

  private List<Problem> unwritableJournal() {
    return writes
        .failure()
        .map(why -> "%s can't write the journal: %s".formatted(context.self().name(), why))
        .map(says -> NodeProblems.journalDown(says).problem())
        .stream()
        .toList();
  }

  /** Keeps the problems of the nodes that should run, and send no reports. */
  private List<Finding> ofAbsentNodes() {
    Map<String, String> absent = expected();
    Stream.concat(context.reachableCards().stream(), context.workers().connectedCards())
        .forEach(card -> absent.remove(card.node().value()));
    return absent.values().stream()
        .flatMap(name -> NodeProblems.unresolved(name).stream())
        .toList();
  }

  /** A node without a name was replaced, and an ephemeral worker may vanish. */
  private Map<String, String> expected() {
    Map<String, String> names = new HashMap<>(context.names().get().nameOfId());
    context.registry().verified().revokedNodes().forEach(is -> names.remove(is.node().value()));
    roster.stream()
        .flatMap(known -> known.members().stream())
        .filter(node -> node.ephemeral() || node.removed())
        .forEach(node -> names.remove(node.id()));
    return names;
  }

  private Map<String, String> expectedAndUndisputed() {
    Map<String, String> names = expected();
    names.keySet().removeAll(disputed());
    return names;
  }

  /** The ids of the members that answer this one, and so are not down, though another says so. */
  private Set<String> disputed() {
    Cluster cluster = Cluster.get(context.system());
    return cluster.state().getUnreachable().stream()
        .filter(member -> cluster.failureDetector().isMonitoring(member.address()))
        .filter(member -> cluster.failureDetector().isAvailable(member.address()))
        .flatMap(member -> FleetShards.nodeOf(member).stream())
        .collect(Collectors.toSet());
  }

  private Function<NodeId, String> names() {
    Map<String, String> names = context.names().get().nameOfId();
    return node -> names.getOrDefault(node.value(), node.shortForm());
  }

  private Stream<Publication> bundles() {
    return context
        .registry()
        .verified()
        .bundles()
        .filter(release -> release.withdrawn().isEmpty())
        .map(Release::publication);
  }

  private List<Finding> nodes() {
    Function<NodeId, String> names = names();
    CapabilityBoard reported = context.spores().capabilities();
    boolean hasPrograms = bundles().anyMatch(bundle -> bundle.traits().program());
    List<Finding> found = new ArrayList<>(ofAbsentNodes());
    for (NodeCard card :
        Stream.concat(context.reachableCards().stream(), context.workers().connectedCards())
            .toList()) {
      String name = names.apply(card.node());
      NodeProblems.resources(name, card.facts().capacity(), reported.diskOf(card.node()))
          .ifPresent(found::add);
      reported
          .of(card.node())
          .filter(_ -> hasPrograms)
          .flatMap(capabilities -> NodeProblems.sandbox(name, capabilities))
          .ifPresent(found::add);
    }
    for (NodeCard card : context.workers().connectedCards().toList()) {
      reported
          .offerOf(card.node())
          .flatMap(offer -> Expiries.ofWorker(names.apply(card.node()), offer, clock.instant()))
          .ifPresent(found::add);
    }
    SporeFleetViews.Reach reach = context.reach().get();
    Set<String> disputed = disputed();
    reach.members().stream()
        .filter(node -> !reach.reachable().contains(node) && !disputed.contains(node.value()))
        .forEach(node -> found.add(NodeProblems.unreachable(names.apply(node))));
    return found;
  }

  private List<Finding> links() {
    Map<String, String> names = expected();
    Set<String> running =
        context.reach().get().reachable().stream().map(NodeId::value).collect(Collectors.toSet());
    return running.containsAll(names.keySet())
        ? List.of()
        : NodeProblems.links(
            new BadLinks(SystemStore.of(context.system()).records()).all(), names, running);
  }

  private List<Finding> members() {
    List<Finding> found =
        new ArrayList<>(members.round(names(), expected().keySet(), times.get().heldUpAfter()));
    found.addAll(ofAbsentNodes());
    Instant now = clock.instant();
    try {
      MemberProblems.backup(members.backups(), founded(), settings.get().backupAge(), now)
          .ifPresent(found::add);
    } catch (JournalUnavailableException e) {
      found.add(Finding.unresolved(ProblemCode.BACKUP_OLD, "fleet"));
    }
    Expiries.of(
            "certificate-authority",
            context.self().tls().authorities().current().getNotAfter().toInstant(),
            now,
            Optional::empty,
            "nodes go on, but other TLS clients may refuse it; run 'mycelium keys replace authority' on a member, with the root's keys")
        .ifPresent(found::add);
    Caps.of(
            "certificate-authority",
            AuthorityReplacement.nextBytes(
                context.self().directory(), context.registry().verified()),
            AuthorityReplacement.MAX_DRAFT_BYTES,
            "bytes of earlier roots and authorities",
            AuthorityReplacement.SHORTEN)
        .ifPresent(found::add);
    return found;
  }

  /** The time of the fleet's first event, or once that is sealed, of its certificate authority. */
  private Instant founded() {
    if (founded == null) {
      context
          .journal()
          .envelopes(FleetSupervisor.KEY.name() + "|" + FleetSupervisor.ID, 1, 1, 1)
          .forEach(first -> founded = first.time().wall());
    }
    Instant validFrom = context.self().tls().authorities().current().getNotBefore().toInstant();
    return Objects.requireNonNullElse(founded, validFrom.plus(FleetAuthority.CLOCK_MARGIN));
  }

  private List<Finding> joinTokens(JoinTokens tokens) {
    Instant now = clock.instant();
    List<JoinTokens.Entry> all = tokens.all();
    long usable = all.stream().filter(each -> !each.isSpent(now)).count();
    String remedy = "delete some with 'mycelium join-token revoke'";
    return Stream.concat(
            all.stream().flatMap(each -> Expiries.ofJoinToken(each, now).stream()),
            Caps.of("join-tokens", usable, JoinTokens.MAX_TOKENS, "join tokens", remedy).stream())
        .toList();
  }

  private List<Finding> unsavedState() {
    if (settings.get().backupAge().isZero()) {
      return List.of();
    }
    NodeRelay relay = NodeRelay.of(context);
    Set<NodeId> reachable = relay.reachable();
    Map<NodeId, String> nodes = new HashMap<>();
    Function<NodeId, String> names = names();
    Stream.concat(reachable.stream(), expected().keySet().stream().map(NodeId::new))
        .forEach(node -> nodes.put(node, names.apply(node)));
    RelayEndpoint.Request question =
        new RelayEndpoint.Request(UnsavedState.ROUTE, Map.of(), Map.of(), "", "");
    return unsaved.findings(
        nodes,
        context.reach().get().members(),
        node ->
            reachable.contains(node) ? relay.call(node, question, STATE_LIMIT) : Optional.empty());
  }

  private List<Finding> ports() {
    return Caps.ofPorts(
        ReservedPorts.of(context).countByHost(node -> context.facts(node).map(CardFacts::host)),
        EndpointSettings.from(context.config()));
  }

  private List<Finding> liveSettings() {
    Map<SettingId, String> all = context.live().stored().values();
    String subject = "live-settings";
    String remedy = "remove some with 'mycelium config unset'";
    long characters = SettingRules.characters(all);
    return Caps.of(subject, all.size(), SettingRules.MAX_SETTINGS, "settings", remedy)
        .or(() -> Caps.of(subject, characters, SettingRules.MAX_CHARACTERS, "characters", remedy))
        .stream()
        .toList();
  }
}
