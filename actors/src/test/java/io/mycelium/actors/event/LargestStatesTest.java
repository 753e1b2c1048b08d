package io.mycelium.actors.event;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.actors.instance.ComponentDescription;
import io.mycelium.actors.keyvalue.KeyValueEntry;
import io.mycelium.actors.keyvalue.KeyValueState;
import io.mycelium.actors.node.NodeDescription;
import io.mycelium.actors.node.NodeState;
import io.mycelium.actors.release.ReleaseReply;
import io.mycelium.actors.release.ReleaseState;
import io.mycelium.actors.witness.Endorsement;
import io.mycelium.actors.witness.WitnessChain;
import io.mycelium.api.ComponentId;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.runtime.lifecycle.Attempts;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.FailureText;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.version.MaintenanceWindow;
import io.mycelium.runtime.version.RolloutPlan;
import io.mycelium.runtime.version.UpdatePolicy;
import io.mycelium.runtime.version.Waves;
import java.io.File;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fills each state to its limits. A collection that is added to a state needs a limit here. */
class LargestStatesTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();

  private static final Map<String, Integer> LIMITS =
      Map.ofEntries(
          entry("KeyValueState.entries", KeyValueStore.MAX_KEYS),
          entry("KeyValueState.writers", 1_024),
          entry("KeyValueState.refused", 1_024),
          entry("FleetState.nodes", 1_024),
          entry("Roles.candidacies", 1_024),
          entry("WitnessSet.nodes", 7),
          entry("WitnessChain.grants", WitnessChain.MAX_GRANTS),
          entry("WitnessChain.proposed", 7),
          entry("WitnessGrant.nodes", 7),
          entry("WitnessGrant.endorsements", 7),
          entry("Description.nodes", 1_024),
          entry("NodeState.instances", NodeState.MAX_INSTANCES),
          entry("NodeState.refused", 64),
          entry("NodeState.stopped", 64),
          entry("ComponentState.bundles", ComponentState.MAX_BUNDLES),
          entry("ComponentState.slots", ComponentState.MAX_LIVE_SLOTS + 16),
          entry("ComponentState.leases", ComponentState.MAX_LEASES),
          entry("ComponentState.voided", ComponentState.MAX_LEASES),
          entry("ComponentState.refused", 64),
          entry("ComponentState.conducts", ComponentState.MAX_BUNDLES),
          entry("ComponentState.deferrals", ComponentState.MAX_LIVE_SLOTS),
          entry("ComponentDescription.downloads", 0),
          entry("ComponentDescription.settings", 0),
          entry("ReleaseState.evidence", 256),
          entry("ReleaseState.witnesses", 256),
          entry("UpdateRules.windows", 16),
          entry("UpdateRules.nodePins", 1_024),
          entry("Trial.canaries", RolloutPlan.MAX_CANARIES + Waves.MAX_NODES),
          entry("Rollout.proven", RolloutPlan.MAX_CANARIES),
          entry("Rollout.earlier", 32));

  private int serial;

  private final Map<Type, Supplier<Object>> values =
      Map.ofEntries(
          entry(long.class, () -> 1L << 40),
          entry(int.class, () -> 1 << 20),
          entry(boolean.class, () -> true),
          entry(NodeId.class, this::node),
          entry(TaskId.class, () -> new TaskId("t%0127d".formatted(serial++))),
          entry(ComponentId.class, () -> new ComponentId("c%063d".formatted(serial++))),
          entry(Version.class, () -> Version.parse("1.0.0-v%057d".formatted(serial++))),
          entry(Envelope.GENESIS.getClass(), () -> Envelope.GENESIS),
          entry(UpdatePolicy.class, () -> ReleaseState.EMPTY.rules().policy()),
          entry(
              MaintenanceWindow.class,
              () -> new MaintenanceWindow(List.of(DayOfWeek.values()), 600, 700, "Europe/Berlin")),
          entry(RolloutPlan.class, this::plan),
          entry(
              Waves.class,
              () ->
                  new Waves(
                      Stream.generate(() -> List.of(node())).limit(Waves.MAX_NODES).toList(), 1)),
          entry(Endorsement.class, () -> Endorsement.of(new byte[44], new byte[64])),
          entry(KeyValueEntry.class, this::keyValueEntry),
          entry(
              Attempts.class,
              () ->
                  Attempts.of(
                      Stream.generate(() -> largest(LeaseHolder.class))
                          .limit(Attempts.MAX)
                          .toList())));

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        KeyValueState.class,
        FleetState.class,
        NodeState.class,
        ComponentState.class,
        ReleaseState.class
      })
  <S> void state_atAllItsLimits_isSnapshottedAndRecovered(Class<S> type) {
    EventCodec<S> codec = EventCodec.of(type);
    Audited<S> full = Audited.empty("Largest|a", largest(type));
    byte[] stored = full.stored(codec).encoded();
    assertThat(Audited.of(StoredSnapshot.decode(stored), codec).equals(full)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        FleetReply.Description.class,
        NodeDescription.class,
        ComponentDescription.class,
        ReleaseReply.Description.class
      })
  void description_ofTheLargestState_fitsIntoAFrame(Class<?> type) {
    long frame =
        ConfigFactory.parseFile(
                new File("../cluster-config/src/main/resources/mycelium-cluster.conf"))
            .getBytes("pekko.remote.artery.advanced.maximum-frame-size");
    Object message = largest(type);
    Serialization wire = SerializationExtension.get(ACTORS.system());
    Serializer serializer = wire.findSerializerFor(message);
    byte[] sent = serializer.toBinary(message);
    assertThat((long) sent.length).isLessThan(frame - (128 << 10));
    String manifest = Serializers.manifestFor(serializer, message);
    assertThat(wire.deserialize(sent, serializer.identifier(), manifest).get().equals(message))
        .isTrue();
  }

  @Test
  void event_largerThanTheJournalColumn_isRefused() {
    Payload event = new Payload("fact", 1, new byte[Payload.MAX_BYTES + 1]);
    assertThatThrownBy(
            () -> Audited.empty("a", 0).seal(event, HybridTime.ZERO, 1, Cause.of("ada", "add")))
        .hasMessage("payload of 'fact' has 1000001 bytes, the limit is 1000000");
  }

  @Test
  void failureText_ofAnyLength_keepsItsEndsWithinTheLimit() {
    String reason = new AgentReport.Died(1, "first" + "€".repeat(1_000_000) + "last").reason();
    assertThat(reason).startsWith("first€").contains("bytes omitted").endsWith("€last");
    assertThat(reason.getBytes(StandardCharsets.UTF_8)).hasSizeLessThan(FailureText.MAX_BYTES);
  }

  private NodeId node() {
    return new NodeId("%064x".formatted(serial++));
  }

  private RolloutPlan plan() {
    Duration day = Duration.ofDays(1);
    List<NodeId> canaries = Stream.generate(this::node).limit(RolloutPlan.MAX_CANARIES).toList();
    return new RolloutPlan(canaries, 1, day, day, day, day);
  }

  /** The key has three bytes a character; the values of all keys take 8 MiB. */
  private KeyValueEntry keyValueEntry() {
    String key = "€".repeat(KeyValueStore.MAX_KEY_LENGTH - 1) + (char) (0x4e00 + serial++);
    byte[] value = new byte[(8 << 20) / KeyValueStore.MAX_KEYS];
    return new KeyValueEntry(key, value, 1L << 40, 1L << 40, false);
  }

  private <T> T largest(Class<T> type) {
    return type.cast(largest(type, ""));
  }

  private Object largest(Type type, String field) {
    Supplier<Object> known = values.get(type);
    if (known != null) {
      return known.get();
    }
    if (type instanceof ParameterizedType collection) {
      int limit = Objects.requireNonNull(LIMITS.get(field), field + " has no limit");
      Type[] of = collection.getActualTypeArguments();
      Stream<Object> elements = Stream.generate(() -> largest(of[0], field)).limit(limit);
      return of.length == 1
          ? elements.toList()
          : elements.collect(Collectors.toMap(key -> key, key -> largest(of[1], field)));
    }
    Class<?> raw = (Class<?>) type;
    if (raw == Long.class) {
      return Long.MAX_VALUE;
    }
    if (raw == String.class) {
      return field.startsWith("StaleRefused") ? "x".repeat(64) : "x".repeat(FailureText.MAX_BYTES);
    }
    return raw.isEnum() ? raw.getEnumConstants()[0] : largestRecord(raw);
  }

  private Object largestRecord(Class<?> type) {
    RecordComponent[] parts = type.getRecordComponents();
    Object[] arguments =
        Arrays.stream(parts)
            .map(
                part -> largest(part.getGenericType(), type.getSimpleName() + "." + part.getName()))
            .toArray();
    try {
      return type.getDeclaredConstructor(
              Arrays.stream(parts).map(RecordComponent::getType).toArray(Class<?>[]::new))
          .newInstance(arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(type.getName(), e);
    }
  }
}
