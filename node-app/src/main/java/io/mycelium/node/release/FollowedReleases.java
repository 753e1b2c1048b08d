package io.mycelium.node.release;

import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.registry.HeadWitnesses;
import io.mycelium.actors.registry.LogFault;
import io.mycelium.actors.registry.ReleaseLogReads;
import io.mycelium.actors.registry.ReleaseReader;
import io.mycelium.actors.registry.SeenHead;
import io.mycelium.actors.spore.LogHead;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.fleet.routes.ReleasesApi.WitnessFacts;
import io.mycelium.fleet.routes.ReleasesApi.WitnessReportFacts;
import io.mycelium.machine.identity.AuthorityFiles;
import io.mycelium.node.wiring.NodeContext;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.Behavior;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's reading of the release log: its reader, its witnesses, and the revocations that apply
 * at once.
 */
public final class FollowedReleases {
  private static final Logger LOG = LoggerFactory.getLogger(FollowedReleases.class);
  private static final Duration WITNESSES_LIMIT = Duration.ofSeconds(5);

  private static final Duration REFUSAL_CHECK = Duration.ofSeconds(3);

  private final NodeContext context;
  private final SporeBoard spores;
  private final ComponentRegistry registry;
  private final SeenHead seen;
  private final OutsideWitnesses outside;

  private final CountDownLatch caughtUp = new CountDownLatch(1);
  private final AtomicLong rememberedRoot = new AtomicLong(1);

  /** Reads from disk the log that this node had reached. */
  public FollowedReleases(NodeContext context) {
    this.context = context;
    this.spores = context.spores();
    this.registry = context.registry();
    this.seen = SeenHeadFile.open(context.folders().seenReleases(), registry.log().head());
    registry.resume(seen.floor().used());
    this.outside = new OutsideWitnesses(context.settings().witnesses());
  }

  /**
   * The actor that keeps the registry up to date.
   *
   * @param announce tells others how far the log was verified here
   * @param every how often it reads although no card has announced news
   */
  public Behavior<ReleaseReader.Command> reader(Consumer<LogHead> announce, Duration every) {
    return ReleaseReader.create(
        new ReleaseReader.Ports(
            registry,
            new ReleaseLogReads(context.entities()),
            seen,
            this::vouching,
            InstantSource.system(),
            context.blocking(),
            context.self().expulsion()::obey,
            caughtUp::countDown,
            announce.andThen(_ -> rememberRoot()),
            every));
  }

  private void rememberRoot() {
    RootOfTrust root = registry.verified().root();
    if (root.version() > rememberedRoot.get()) {
      context
          .blocking()
          .execute(
              () -> {
                try {
                  new AuthorityFiles(context.self().directory()).remember(root);
                  rememberedRoot.set(root.version());
                } catch (WardenException e) {
                  LOG.error("the fleet's root can't be saved: {}", e.getMessage());
                }
              });
    }
  }

  /** The index up to which the log is used, what the node waits for, and each witness's head. */
  public Report witnesses() {
    ReleaseLog log = registry.verified();
    Map<NodeId, NodeCard> cards = spores.current().cards();
    List<Resource> items = new ArrayList<>();
    for (HeadWitnesses.Vouch vouch : members(log).vouches()) {
      NodeCard card = cards.get(new NodeId(vouch.witness()));
      if (card != null) {
        items.add(witness("member", vouch, card.signed()));
      }
    }
    KeyGroup named = log.root().witnesses();
    if (named != null) {
      outside
          .signed(log.firstKey().id(), named)
          .forEach(
              (head, signed) ->
                  items.add(
                      witness(
                          "outside",
                          HeadWitnesses.outside(named, List.of(head)).vouches().getFirst(),
                          signed)));
    }
    WitnessReportFacts facts =
        new WitnessReportFacts(registry.lastIndex(), log.head().lastIndex(), registry.waitsFor());
    return new Report(facts.fields(), items);
  }

  /** What the witnessing members say of the log now, whether or not a statement waits. */
  public HeadWitnesses.Verdict verdictOfMembers() {
    ReleaseLog log = registry.verified();
    return members(log).judge(log, InstantSource.system().instant(), Instant.EPOCH);
  }

  private static Resource witness(String kind, HeadWitnesses.Vouch vouch, byte[] signed) {
    return Resource.of(
        kind + "/" + vouch.witness(),
        new WitnessFacts(
            vouch.witness(),
            kind,
            vouch.head().size(),
            vouch.head().treeHead().hex(),
            vouch.at(),
            signed));
  }

  private HeadWitnesses members(ReleaseLog log) {
    return HeadWitnesses.among(
        spores.witnesses().orLater(log.appointment()).without(WitnessSet.revokedIn(log)),
        context.reach().get().members(),
        spores.current().cards());
  }

  private List<HeadWitnesses> vouching(ReleaseLog log) {
    HeadWitnesses members = members(log);
    KeyGroup named = log.root().witnesses();
    return named == null
        ? List.of(members)
        : List.of(members, HeadWitnesses.outside(named, outside.read(log.firstKey().id(), named)));
  }

  /**
   * Waits until the release log has been read to its end once; false if it is refused, or after the
   * limit has passed without progress. Then waits briefly for the witnesses; without them, the node
   * keeps the releases that it used before.
   */
  public boolean await(Duration limit) throws InterruptedException {
    long steps = registry.store().steps();
    Deadline deadline = Deadline.after(limit);
    while (!caughtUp.await(REFUSAL_CHECK.toMillis(), TimeUnit.MILLISECONDS)) {
      // A refused log is read again and again.
      if (isRefused() || (deadline.isOver() && registry.store().steps() == steps)) {
        return false;
      }
      if (!deadline.isOver()) {
        continue;
      }
      deadline = Deadline.after(limit);
      steps = registry.store().steps();
      LOG.info(
          "still reading the release log; 'mycelium release summarize' shortens that for new nodes");
    }
    CountDownLatch used = new CountDownLatch(1);
    try (ComponentRegistry.Listening _ =
        registry.listen(
            () -> {
              if (usesAllSeen()) {
                used.countDown();
              }
            })) {
      boolean _ = usesAllSeen() || used.await(WITNESSES_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    }
  }

  /** Whether the fleet's log was refused as a whole. */
  public boolean isRefused() {
    return Stream.of(LogFault.values())
        .map(LogFault::name)
        .anyMatch(registry.waitsFor()::startsWith);
  }

  private boolean usesAllSeen() {
    return registry.lastIndex() >= seen.floor().signed().lastIndex();
  }
}
