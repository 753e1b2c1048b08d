package io.mycelium.actors.resident;

import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetView.NodeFacts;
import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Samples for the tests of residents and services. */
public final class Residents {
  public static final ResidentName NAME = new ResidentName("agent");
  public static final ComponentId COMPONENT = new ComponentId("acme.agent");
  public static final Version ONE = Version.parse("1.0.0");
  public static final Version TWO = Version.parse("2.0.0");
  public static final Version KEEPS_DATA = Version.parse("3.0.0");

  private Residents() {}

  public static NodeId node(int number) {
    return new NodeId("%064x".formatted(number));
  }

  public static ResidentRule rule(String on, String operation, String... capabilities) {
    return new ResidentRule(
        COMPONENT,
        VersionRange.ANY,
        new Work(
            operation,
            new byte[] {1},
            new Work.Requirements(0, null, null, List.of(), List.of(capabilities)),
            new Work.OnCutOff.Stop(),
            Work.MAX_TIME_LIMIT),
        Selector.parse(on, name -> node(Integer.parseInt(name))));
  }

  /** A member; the state is "up", "drained" or "unreachable". */
  public static NodeFacts member(int number, NodeKind kind, String zone, String state) {
    return new NodeFacts(
        node(number),
        1,
        kind,
        zone,
        new FleetView.Capacity(1, 1, 1, 1),
        _ -> false,
        !state.equals("unreachable"),
        state.equals("drained"));
  }

  public static NodeFacts member(int number) {
    return member(number, NodeKind.RHIZOMORPH, "north", "up");
  }

  /** A release log of this length whose newest usable version is this one; null for none. */
  public record Log(long logIndex, @Nullable Version newest) implements FleetView.ReleaseView {
    @Override
    public Optional<ReleaseFacts> resolve(ComponentId component, VersionRange range) {
      return Optional.ofNullable(newest)
          .map(
              version ->
                  new ReleaseFacts(
                      component,
                      version,
                      Digest.of(new byte[0]),
                      1,
                      1,
                      version.equals(KEEPS_DATA)));
    }

    @Override
    public Optional<String> whyNone(ComponentId component, VersionRange range) {
      return Optional.of("yanked");
    }

    @Override
    public ReleaseFacts takenOn(NodeId node, ReleaseFacts release, VersionRange range) {
      return release;
    }

    @Override
    public FleetView.Besides besides(NodeId node, ReleaseFacts release) {
      return FleetView.Besides.NOTHING;
    }
  }
}
