package io.mycelium.node.api.problem;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.fleet.FleetCommand;
import io.mycelium.actors.fleet.FleetDecisions;
import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.fleet.RoleReply;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobCommand;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.JobReply;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.actors.keyvalue.KeyValueReply;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.release.ReleaseLogLimit;
import io.mycelium.actors.resident.ResidentActor;
import io.mycelium.actors.resident.ResidentCommand;
import io.mycelium.actors.resident.ResidentReply;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleCommand;
import io.mycelium.actors.schedule.ScheduleReply;
import io.mycelium.actors.service.ServiceActor;
import io.mycelium.actors.service.ServiceCommand;
import io.mycelium.actors.service.ServiceReply;
import io.mycelium.actors.token.TokenActor;
import io.mycelium.actors.token.TokenEvent;
import io.mycelium.actors.token.TokenState;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.machine.settings.ProblemTimes;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.job.JobQueries;
import io.mycelium.node.api.job.ScheduleOrders;
import io.mycelium.node.api.release.StatementTimes;
import io.mycelium.node.api.service.ServiceOrders;
import io.mycelium.node.api.view.VolumeList;
import io.mycelium.node.content.KeyRecords;
import io.mycelium.node.content.PlanKeys;
import io.mycelium.node.problem.Caps;
import io.mycelium.node.problem.ExpiredTokens;
import io.mycelium.node.problem.Expiries;
import io.mycelium.node.problem.Finding;
import io.mycelium.node.problem.History;
import io.mycelium.node.problem.NodeProblems;
import io.mycelium.node.problem.Onsets;
import io.mycelium.node.problem.ProblemBoard;
import io.mycelium.node.problem.ResidentProblems;
import io.mycelium.node.problem.ServiceProblems;
import io.mycelium.node.problem.WorkProblems;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.node.wiring.NodeRelay;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** The checks for problems whose facts are in entities and in the journal. Each one blocks. */
public final class EntityChecks {
  private static final int ASKED_AT_ONCE = 256;
  private static final Duration STORES_EVERY = Duration.ofMinutes(1);

  /** No key follows this one, so the page after it is empty. */
  private static final String LAST_KEY = "\uffff".repeat(KeyValueStore.MAX_KEY_LENGTH);

  private static final Duration ROLES_EVERY = Duration.ofSeconds(15);

  private final Sources parts;
  private final EntityClient asking;
  private final Onsets onsets;
  private final InstantSource clock;
  private final FailedJobs failedJobs;
  private final ExpiredTokens expiredTokens;
  private final StatementTimes statements;

  /** The sources of the facts; {@code reachable} has the {@code members} and workers. */
  record Sources(
      Entities entities,
      JournalReader journal,
      Supplier<Set<NodeId>> reachable,
      Supplier<Set<NodeId>> members,
      Supplier<ReleaseLog> releases,
      LongSupplier maxLogBytes,
      Predicate<JobPlan> isErased,
      Supplier<ProblemTimes> settings) {}

  /** The checks of one member. */
  public EntityChecks(NodeContext context, InstantSource clock) {
    this(
        new Sources(
            context.entities(),
            context.journal(),
            NodeRelay.of(context)::reachable,
            () -> context.reach().get().reachable(),
            context.registry()::verified,
            () -> ReleaseLogLimit.from(context.config()),
            plan -> PlanKeys.of(KeyRecords.of(context)).template(plan).isEmpty(),
            context.live().reading(ProblemTimes::from)),
        clock);
  }

  EntityChecks(Sources parts, InstantSource clock) {
    this.parts = parts;
    this.clock = clock;
    this.asking = new EntityClient(parts.entities(), parts.journal());
    this.onsets = new Onsets(parts.journal());
    this.statements = new StatementTimes(parts.journal());
    this.expiredTokens = new ExpiredTokens(parts.journal());
    this.failedJobs =
        new FailedJobs(
            parts.journal(),
            asking.names(JobActor.KEY).prefix(),
            asking.names(JobActor.KEY)::all,
            name ->
                JobQueries.find(asking, new JobName(name))
                    .map(JobReply.Description::state)
                    .filter(job -> !parts.isErased().test(job.plan())));
  }

  /**
   * Adds the checks to a board.
   *
   * @param expected the names of the nodes that should run, by their ids
   * @param tokens the valid API tokens
   */
  public void addTo(
      ProblemBoard board, Supplier<Map<String, String>> expected, Supplier<List<ApiToken>> tokens) {
    Duration fresh = ProblemBoard.FRESH;
    board.add("journal", fresh, this::journal);
    board.add("lost nodes", fresh, () -> nodes(expected));
    board.add("sclerotia", ROLES_EVERY, () -> sclerotia(expected));
    board.add("services", fresh, this::services);
    board.add("residents", fresh, this::residents);
    board.add("schedules", fresh, this::schedules);
    board.add("jobs", fresh, this::jobs);
    board.add("volumes", fresh, this::volumes);
    board.add("tokens", fresh, () -> tokens(tokens.get()));
    board.add("release log", fresh, this::releaseLog);
    board.add("key-value stores", STORES_EVERY, this::stores);
  }

  private List<Finding> journal() {
    try {
      parts.journal().check();
      return List.of();
    } catch (JournalUnavailableException e) {
      return List.of(
          NodeProblems.journalDown("nothing is accepted, placed or recorded: " + e.getMessage()));
    }
  }

  private List<Finding> nodes(Supplier<Map<String, String>> expected) {
    FleetReply.Description fleet =
        (FleetReply.Description)
            asking.untilAnswered(
                FleetSupervisor.KEY,
                FleetSupervisor.ID,
                (ActorRef<FleetReply> replyTo) -> new FleetCommand.Describe(replyTo));
    Set<NodeId> reachable = parts.reachable().get();
    Map<String, String> names = expected.get();
    List<Finding> found = new ArrayList<>();
    for (FleetReply.NodeLine line : fleet.nodes()) {
      String name = names.get(line.node().value());
      if (name != null && line.standing() != FleetState.Standing.PRESENT) {
        found.add(
            NodeProblems.lost(name, history(NodeActor.KEY, line.node().value(), NodeActor.EVENTS)));
      } else if (name != null && !reachable.contains(line.node())) {
        found.add(NodeProblems.unreachable(name));
      }
    }
    Caps.of(
            "nodes",
            fleet.nodes().size(),
            FleetDecisions.MAX_NODES,
            "recorded nodes",
            "take lost nodes out with 'mycelium node remove'")
        .ifPresent(found::add);
    return found;
  }

  private List<Finding> sclerotia(Supplier<Map<String, String>> expected) {
    RoleReply roles =
        asking.untilAnswered(
            FleetSupervisor.KEY, FleetSupervisor.ID, FleetCommand.DescribeRoles::new);
    Map<String, String> names = expected.get();
    Map<NodeId, String> members = new HashMap<>();
    for (NodeId member : parts.members().get()) {
      members.put(member, names.getOrDefault(member.value(), member.shortForm()));
    }
    return NodeProblems.sclerotia((RoleReply.Status) roles, members).stream()
        .map(each -> each.after(limit()))
        .toList();
  }

  private List<Finding> services() {
    List<ServiceReply.Description> described = new ArrayList<>();
    List<Finding> found =
        work(
            new Kind<>(
                "service",
                ProblemCode.SERVICE_FAILING,
                ServiceCommand.KEY,
                ServiceOrders.MAX_SERVICES),
            ServiceCommand.Describe::new,
            (String name, ServiceReply reply) -> {
              if (!(reply instanceof ServiceReply.Description service)) {
                return List.of();
              }
              described.add(service);
              return new ServiceProblems(limit(), clock.instant())
                  .of(service, history(ServiceCommand.KEY, name, ServiceActor.EVENTS));
            });
    found.addAll(ServiceProblems.ofHostNames(described));
    return found;
  }

  private List<Finding> residents() {
    return work(
        new Kind<>(
            "resident",
            ProblemCode.RESIDENT_FAILING,
            ResidentActor.KEY,
            ResidentActor.MAX_RESIDENTS),
        ResidentCommand.Describe::new,
        (String name, ResidentReply reply) ->
            reply instanceof ResidentReply.Description resident
                ? new ResidentProblems(limit(), clock.instant())
                    .of(resident, history(ResidentActor.KEY, name, ResidentActor.EVENTS)).stream()
                        .toList()
                : List.of());
  }

  private List<Finding> schedules() {
    return work(
        new Kind<>(
            "schedule",
            ProblemCode.SCHEDULE_FAILING,
            ScheduleActor.KEY,
            ScheduleOrders.MAX_SCHEDULES),
        ScheduleCommand.Describe::new,
        (String name, ScheduleReply reply) ->
            reply instanceof ScheduleReply.Description schedule
                ? new WorkProblems(limit())
                        .of(name, schedule, history(ScheduleActor.KEY, name, ScheduleActor.EVENTS))
                        .stream()
                        .toList()
                : List.of());
  }

  private List<Finding> jobs() {
    List<Finding> found =
        work(
            new Kind<>("job", ProblemCode.JOB_FAILED, JobActor.KEY, JobQueries.MAX_OPEN_JOBS),
            JobCommand.Describe::new,
            (String name, JobReply reply) ->
                reply instanceof JobReply.Description job
                    ? new WorkProblems(limit())
                        .ofOpen(name, job, history(JobActor.KEY, name, JobActor.EVENTS)).stream()
                            .toList()
                    : List.of());
    // Read last, so that a job which ends meanwhile is not missed by both.
    found.addAll(0, failedJobs.after(parts.settings().get().acceptUntil()));
    return found;
  }

  private Duration limit() {
    return parts.settings().get().heldUpAfter();
  }

  /** A kind of work, of which at most {@code max} are open. */
  private record Kind<M>(String name, ProblemCode code, EntityTypeKey<M> key, int max) {}

  private <M, R> List<Finding> work(
      Kind<M> kind, Function<ActorRef<R>, M> describe, BiFunction<String, R, List<Finding>> judge) {
    List<String> names = asking.names(kind.key()).open();
    List<Finding> found = new ArrayList<>();
    answers(kind.key(), names, describe)
        .forEach(
            (name, answer) ->
                found.addAll(
                    answer
                        .map(reply -> judge.apply(name, reply))
                        .orElseGet(() -> WorkProblems.silent(kind.code(), kind.name(), name))));
    String plural = kind.name() + "s";
    Caps.of(
            plural,
            names.size(),
            kind.max(),
            plural + " at a time",
            "remove or cancel those that are no longer needed; 'mycelium get %s' lists them"
                .formatted(plural))
        .ifPresent(found::add);
    return found;
  }

  private <M, R> Map<String, Optional<R>> answers(
      EntityTypeKey<M> key, List<String> names, Function<ActorRef<R>, M> question) {
    return names.stream()
        .gather(
            Gatherers.mapConcurrent(
                ASKED_AT_ONCE,
                name -> Map.entry(name, EntityClient.answer(asking.once(key, name, question)))))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  private <E> History<E> history(EntityTypeKey<?> key, String name, EventCodec<E> events) {
    return new History<>(onsets, asking.names(key).prefix() + name, events);
  }

  private List<Finding> volumes() {
    if (!asking.names(KeyValueActor.KEY).has(VolumeList.STORE)) {
      return List.of();
    }
    return VolumeList.problems(
        asking,
        parts.reachable().get().stream().map(NodeId::value).toList(),
        parts.settings().get().acceptUntil());
  }

  private List<Finding> tokens(List<ApiToken> tokens) {
    List<Finding> found = new ArrayList<>();
    for (ApiToken token : tokens) {
      Expiries.ofToken(token.principal(), clock.instant(), () -> created(token))
          .ifPresent(found::add);
    }
    found.addAll(expiredTokens.find(parts.settings().get().acceptUntil(), clock.instant()));
    long logins =
        tokens.stream()
            .filter(token -> token.principal().name().startsWith(Principal.PERSON))
            .count();
    Caps.of(
            "tokens",
            tokens.size() - logins,
            TokenState.MAX_TOKENS,
            "API tokens",
            "revoke some with 'mycelium token revoke'")
        .ifPresent(found::add);
    Caps.of("logins", logins, TokenState.MAX_LOGINS, "logins", "lower mycelium.oidc.login-ttl")
        .ifPresent(found::add);
    return found;
  }

  private Optional<Instant> created(ApiToken token) {
    return history(TokenActor.KEY, TokenActor.ID, TokenActor.EVENTS)
        .start(
            token.sha256(),
            event ->
                event instanceof TokenEvent.Created made && made.sha256().equals(token.sha256())
                    ? Onsets.Mark.FIRST
                    : Onsets.Mark.NONE);
  }

  private List<Finding> releaseLog() {
    return Caps.ofReleaseLog(
        parts.releases().get(),
        parts.maxLogBytes().getAsLong(),
        index -> Optional.ofNullable(statements.current().apply(index)));
  }

  private List<Finding> stores() {
    List<Finding> found = new ArrayList<>();
    for (String store : asking.names(KeyValueActor.KEY).all()) {
      KeyValueReply.Entries page =
          (KeyValueReply.Entries)
              asking.untilAnswered(
                  KeyValueActor.KEY,
                  store,
                  (ActorRef<KeyValueReply> to) -> new KeyValueCommand.Page("", LAST_KEY, to));
      Optional.ofNullable(page.usage())
          .flatMap(usage -> Caps.ofStore(store, usage))
          .ifPresent(found::add);
    }
    return found;
  }
}
