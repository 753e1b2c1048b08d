package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.CAUSE;
import static io.mycelium.actors.task.Tasks.TASK;
import static io.mycelium.actors.task.Tasks.facts;
import static io.mycelium.actors.task.Tasks.node;
import static io.mycelium.actors.task.Tasks.work;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetView.Besides;
import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.actors.placement.FleetViews;
import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.registry.PolicedReleaseView;
import io.mycelium.actors.registry.PolicedReleases;
import io.mycelium.actors.registry.Published;
import io.mycelium.actors.release.Owners;
import io.mycelium.actors.release.PolicyCache;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.Component;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Dependency;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Unpacked;
import io.mycelium.runtime.lifecycle.Releases;
import io.mycelium.runtime.version.Evidence;
import io.mycelium.runtime.version.SeenEvidence;
import io.mycelium.runtime.version.Trial;
import io.mycelium.runtime.version.UpdatePolicy;
import io.mycelium.runtime.version.UpdateRules;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a task's component needs is selected by the same rules as the component itself. */
class NeedsByRulesTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final ComponentId SHOP = new ComponentId("acme.shop");
  private static final ComponentId STORE = new ComponentId("acme.store");

  @TempDir private Path directory;
  private final RecordingEntities owners = new RecordingEntities();
  private final RecordingEntities instances = new RecordingEntities();
  private final AtomicLong nanos = new AtomicLong();

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  /** A shop that needs a store in this range, and stores from 1.0.0 to 2.1.0. */
  private ComponentRegistry published(String range) {
    Published published = new Published(directory);
    published.publish(SHOP, "1.0.0", new Dependency(STORE, VersionRange.parse(range)));
    Stream.of("1.0.0", "1.4.0", "2.1.0").forEach(version -> published.publish(STORE, version));
    return new ComponentRegistry(published.log());
  }

  private PolicedReleaseView view(ComponentRegistry registry) {
    return new PolicedReleaseView(registry, new PolicyCache(owners, nanos::get));
  }

  private static UpdateRules patchAt(String current) {
    return UpdateRules.NONE.with(UpdatePolicy.PATCH, List.of()).at(Version.parse(current));
  }

  private static ReleaseFacts shop(PolicedReleaseView view) {
    return view.resolve(SHOP, VersionRange.ANY).orElseThrow();
  }

  private static List<String> besides(PolicedReleaseView view, NodeId node) {
    return switch (view.besides(node, shop(view))) {
      case Besides.Found(List<ReleaseFacts> found) ->
          found.stream().map(one -> one.component() + " " + one.version()).toList();
      case Besides.Missing(String text) -> List.of(text);
      case Besides.Awaited(String text) -> List.of(text);
    };
  }

  /** A view that has heard these rules of the store, and that the shop has none. */
  private PolicedReleaseView knowing(String range, UpdateRules ofStore) {
    PolicedReleaseView view = view(published(range));
    besides(view, node(1));
    Owners.answer(owners, SHOP, UpdateRules.NONE);
    besides(view, node(1));
    Owners.answer(owners, STORE, ofStore);
    return view;
  }

  @Test
  void need_withoutRules_isTheNewest() {
    assertThat(besides(knowing("*", UpdateRules.NONE), node(1)))
        .containsExactly("acme.store 2.1.0");
  }

  @Test
  void need_isBoundedOnEachNodeAsThereIsSaid_byPolicyPinsAndTrial() {
    PolicedReleaseView view =
        knowing(
            "*",
            patchAt("1.4.0")
                .withPin(node(2), Version.parse("1.0.0"))
                .trying(new Trial(Version.parse("2.1.0"), List.of(node(3)))));

    assertThat(besides(view, node(1))).containsExactly("acme.store 1.4.0");
    assertThat(besides(view, node(2))).containsExactly("acme.store 1.0.0");
    assertThat(besides(view, node(3))).containsExactly("acme.store 2.1.0");
    assertThat(besides(view, node(4))).containsExactly("acme.store 1.4.0");
  }

  @Test
  void image_isTakenInTheVersionThatItsProgramNames_whateverItsRules() {
    Published published = new Published(directory);
    ComponentId image = new ComponentId(SHOP + ".image");
    Version second = Version.parse("2.0.0");
    published.publish(SHOP, "1.0.0", new Dependency(image, VersionRange.exactly(second)));
    published.publish(STORE, "1.0.0");
    for (Version version : List.of(Version.parse("1.0.0"), second)) {
      published.publish(
          Declaration.of(SHOP, version, "acme.Shop", "acme.shop")
              .ofImage(
                  new Image("shop", Digest.of(new byte[1]), false),
                  version,
                  new Unpacked(1, 1),
                  new Dependency(STORE, VersionRange.ANY)),
          "layer " + version);
    }
    ComponentRegistry registry = new ComponentRegistry(published.log());
    PolicyCache policies = new PolicyCache(owners, nanos::get);
    UpdateRules rules = patchAt("1.0.0").withPin(node(2), Version.parse("1.0.0"));
    for (ComponentId component : List.of(SHOP, STORE, image)) {
      var _ = policies.rules(component);
      Owners.answer(owners, component, component.equals(image) ? rules : UpdateRules.NONE);
    }

    for (NodeId node : List.of(node(1), node(2))) {
      assertThat(besides(new PolicedReleaseView(registry, policies), node))
          .containsExactly("acme.store 1.0.0", "acme.shop.image 2.0.0");
      assertThat(
              new PolicedReleases(node, registry, policies, _ -> {})
                  .choose(image, VersionRange.exactly(second), Set.of()))
          .isInstanceOf(Releases.Choice.Take.class);
    }
  }

  private static SeenEvidence seen(String store, ComponentId with, boolean signed) {
    Version beside = with.equals(SHOP) ? Version.parse("1.0.0") : Component.API_VERSION;
    return new SeenEvidence(
        new Evidence(STORE, Version.parse(store), with, beside, false, node(5)), signed, 7);
  }

  @Test
  void need_thatHasFailedBesideTheComponent_isAvoided_fromWhenTheNodeHearsOfIt() {
    PolicedReleaseView view = knowing("*", UpdateRules.NONE);
    assertThat(besides(view, node(1))).containsExactly("acme.store 2.1.0");

    nanos.addAndGet(PolicyCache.ASK_EVERY.toNanos());
    besides(view, node(1));
    Owners.answer(
        owners,
        STORE,
        UpdateRules.NONE,
        List.of(seen("2.1.0", SHOP, true), seen("1.4.0", SHOP, false)));

    assertThat(besides(view, node(1))).containsExactly("acme.store 1.4.0");
  }

  @Test
  void version_thatHasFailed_isTakenOnNoNode_unlessTheFleetIsAtIt() {
    PolicedReleaseView view = knowing("*", UpdateRules.NONE);
    ReleaseFacts newest = view.resolve(STORE, VersionRange.ANY).orElseThrow();
    List<SeenEvidence> failed = List.of(seen("2.1.0", Evidence.CORE, true));

    nanos.addAndGet(PolicyCache.ASK_EVERY.toNanos());
    besides(view, node(1));
    Owners.answer(owners, STORE, UpdateRules.NONE, failed);
    assertThat(view.takenOn(node(1), newest, VersionRange.ANY).version())
        .isEqualTo(Version.parse("1.4.0"));

    nanos.addAndGet(PolicyCache.ASK_EVERY.toNanos());
    besides(view, node(1));
    Owners.answer(owners, STORE, patchAt("2.1.0"), failed);
    assertThat(view.takenOn(node(1), newest, VersionRange.ANY).version())
        .isEqualTo(Version.parse("2.1.0"));
  }

  @Test
  void need_thatTheRulesForbid_isRefusedByName_whereItIsForbidden() {
    PolicedReleaseView view =
        knowing("[2.0.0,3.0.0)", patchAt("1.4.0").withPin(node(2), Version.parse("2.1.0")));

    assertThat(besides(view, node(1)))
        .containsExactly(
            "acme.shop 1.0.0 needs acme.store [2.0.0,3.0.0), which is allowed only up to 1.4.0 by"
                + " policy PATCH");
    assertThat(besides(view, node(2))).containsExactly("acme.store 2.1.0");
  }

  @Test
  void need_whoseRulesNobodyHasHeard_isWaitedFor_howeverLongTheAnswerTakes() {
    PolicedReleaseView view = view(published("*"));

    assertThat(besides(view, node(1)))
        .containsExactly("the update rules of [acme.shop] are still being fetched");
    Owners.answer(owners, SHOP, UpdateRules.NONE);
    assertThat(besides(view, node(1)))
        .containsExactly("the update rules of [acme.store] are still being fetched");
    nanos.addAndGet(PolicyCache.MAX_AGE.toNanos());
    assertThat(besides(view, node(1)))
        .containsExactly("the update rules of [acme.store] are still being fetched");
    Owners.answer(owners, STORE, patchAt("1.0.0"));
    assertThat(besides(view, node(1))).containsExactly("acme.store 1.0.0");
  }

  @Test
  void need_thatNobodyHasPublished_isRefusedWithoutWaitingForItsRules() {
    PolicedReleaseView view = view(published("[9.0.0,)"));
    assertThat(besides(view, node(1)).getFirst())
        .as("before anybody has heard a rule")
        .endsWith("only 2.1.0, 1.4.0, 1.0.0 are published");
    Owners.answer(owners, SHOP, UpdateRules.NONE);

    assertThat(besides(view, node(1)).getFirst())
        .endsWith("only 2.1.0, 1.4.0, 1.0.0 are published");
  }

  @Test
  void need_ofTheVersionThatTheNodeTakes_isSelected_notOfTheNewest() {
    Published published = new Published(directory);
    published.publish(STORE, "1.0.0");
    published.publish(SHOP, "1.0.0", new Dependency(STORE, VersionRange.ANY));
    published.publish(SHOP, "2.0.0");
    PolicedReleaseView view = view(new ComponentRegistry(published.log()));
    besides(view, node(1));
    Owners.answer(owners, SHOP, patchAt("1.0.0"));

    ReleaseFacts taken = view.takenOn(node(1), shop(view), VersionRange.ANY);

    assertThat(taken.version()).isEqualTo(Version.parse("1.0.0"));
    view.besides(node(1), taken);
    Owners.answer(owners, STORE, UpdateRules.NONE);
    assertThat(view.besides(node(1), taken))
        .isInstanceOfSatisfying(
            Besides.Found.class, found -> assertThat(found.releases()).hasSize(1));
  }

  @Test
  void taskOfAJob_waitsForAnotherNode_thanOneWithItsOwnPinToAnotherVersion() {
    Version newest = Version.parse("2.1.0");
    PolicedReleaseView view =
        knowing(
            "*",
            UpdateRules.NONE.withPin(node(1), Version.parse("1.0.0")).withPin(node(2), newest));
    NetworkTask store =
        new NetworkTask.RunComponent(STORE, VersionRange.ANY, work("keep"))
            .withBaseline(new Baseline(newest, false, List.of(), Map.of()));
    NetworkTask shop =
        new NetworkTask.RunComponent(SHOP, VersionRange.ANY, work("sell"))
            .withBaseline(
                new Baseline(
                    Version.parse("1.0.0"),
                    false,
                    List.of(new NetworkTask.Need(STORE, VersionRange.exactly(newest))),
                    Map.of()));

    for (NetworkTask body : List.of(store, shop)) {
      assertThat(placedOn(node(1), body, view))
          .isInstanceOfSatisfying(
              Placement.Nowhere.class,
              nowhere -> assertThat(nowhere.toString()).contains("acme.store is pinned to 1.0.0"));
      assertThat(placedOn(node(2), body, view)).isInstanceOf(Placement.Here.class);
      assertThat(placedOn(node(3), body, view)).isInstanceOf(Placement.Here.class);
    }
  }

  private static Placement placedOn(NodeId node, NetworkTask body, PolicedReleaseView view) {
    return Placement.of(TASK, body, new FleetView(List.of(facts(node)), view), Set.of());
  }

  /** The fleet of one node as tasks see it, over a registry that calls back. */
  private record OneNode(ComponentRegistry registry, PolicedReleaseView view)
      implements FleetViews {
    @Override
    public FleetView current() {
      return new FleetView(List.of(facts(node(1))), view);
    }

    @Override
    public Subscription subscribe(Runnable changed) {
      ComponentRegistry.Listening listening = registry.listen(changed);
      return listening::close;
    }
  }

  @Test
  void task_isPlacedOnceTheRulesAreHeard_withWhatTheyAllow() {
    ComponentRegistry registry = published("*");
    var task =
        AuditedKit.run(
            ACTORS, TaskActor.create(TASK, ports(registry, view(registry)), shardOf(TASK.value())));
    NetworkTask body = new NetworkTask.RunComponent(SHOP, VersionRange.ANY, work("sell"));

    var submitted = task.<TaskReply>runCommand(reply -> new TaskCommand.Submit(body, CAUSE, reply));
    assertThat(submitted.events()).hasSize(1);
    Owners.answer(owners, SHOP, UpdateRules.NONE);
    await().atMost(PATIENCE).until(() -> owners.receivers(Object.class).contains(STORE.value()));
    Owners.answer(owners, STORE, patchAt("1.4.0"));

    await().atMost(PATIENCE).until(() -> !instances.sent().isEmpty());
    ComponentCommand.Acquire first = instances.messages(ComponentCommand.Acquire.class).getFirst();
    assertThat(instances.receivers(ComponentCommand.Acquire.class).getFirst())
        .isEqualTo(node(1) + "/acme.store");
    assertThat(first.range()).isEqualTo(VersionRange.exactly(Version.parse("1.4.0")));
    TaskState.Placed placed = (TaskState.Placed) task.getState().state();
    assertThat(placed.besides())
        .containsExactly(new NetworkTask.Need(STORE, VersionRange.exactly(Version.parse("1.4.0"))));
  }

  @Test
  void task_whoseNeedNobodyHasPublished_isRefusedAtOnce_alsoAsTheFirstOfItsComponent() {
    ComponentRegistry registry = published("[9.0.0,)");
    var task =
        AuditedKit.run(
            ACTORS, TaskActor.create(TASK, ports(registry, view(registry)), shardOf("first")));
    NetworkTask body = new NetworkTask.RunComponent(SHOP, VersionRange.ANY, work("sell"));

    assertThat(
            task.<TaskReply>runCommand(reply -> new TaskCommand.Submit(body, CAUSE, reply)).reply())
        .isEqualTo(
            new TaskReply.Refused(
                TASK,
                TaskReply.Reason.NO_RELEASE,
                "acme.shop 1.0.0 needs acme.store [9.0.0,), of which only 2.1.0, 1.4.0, 1.0.0 are"
                    + " published",
                false));
  }

  @Test
  void task_whoseNeedIsPinnedAway_isRefusedWithThePinInItsChain() {
    ComponentRegistry registry = published("[2.0.0,3.0.0)");
    PolicedReleaseView view = view(registry);
    besides(view, node(1));
    Owners.answer(owners, SHOP, UpdateRules.NONE);
    besides(view, node(1));
    Owners.answer(owners, STORE, UpdateRules.NONE.withPin(null, Version.parse("1.4.0")));
    var task =
        AuditedKit.run(ACTORS, TaskActor.create(TASK, ports(registry, view), shardOf("refused")));
    NetworkTask body = new NetworkTask.RunComponent(SHOP, VersionRange.ANY, work("sell"));

    assertThat(
            task.<TaskReply>runCommand(reply -> new TaskCommand.Submit(body, CAUSE, reply)).reply())
        .isEqualTo(
            new TaskReply.Refused(
                TASK,
                TaskReply.Reason.NO_RELEASE,
                "acme.shop 1.0.0 needs acme.store [2.0.0,3.0.0), which is pinned to 1.4.0",
                false));
    assertThat(instances.sent()).isEmpty();
  }

  private TaskPorts ports(ComponentRegistry registry, PolicedReleaseView view) {
    return new TaskPorts(
        instances,
        new OneNode(registry, view),
        Tasks.queue(10),
        InstantSource.fixed(Instant.ofEpochMilli(1_000)),
        nanos::get,
        TaskSettings.DEFAULTS,
        id -> {});
  }

  private static ActorRef<ClusterSharding.ShardCommand> shardOf(String name) {
    return ACTORS.createTestProbe("shard-" + name, ClusterSharding.ShardCommand.class).ref();
  }
}
