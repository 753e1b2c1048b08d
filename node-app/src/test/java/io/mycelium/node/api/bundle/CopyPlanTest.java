package io.mycelium.node.api.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CopyPlanTest {
  private static final Digest ROOT = Digest.of(new byte[] {1});

  private static CopyPlan.Place place(int node, String zone, boolean holds, boolean fits) {
    return new CopyPlan.Place(
        new NodeId("%02x".formatted(node).repeat(NodeId.LENGTH / 2)), zone, true, holds, fits);
  }

  @Test
  void plan_ofAllZones_takesWhoHasItThenWhoHasRoom() {
    CopyPlan.Place full = place(1, "a", false, false);
    CopyPlan.Place free = place(2, "a", false, true);
    CopyPlan.Place holder = place(3, "a", true, false);
    CopyPlan.Place other = place(4, "b", false, true);

    CopyPlan plan = CopyPlan.of(List.of(full, free, holder, other), List.of(), 2, ROOT);

    assertThat(plan.places()).containsExactly(holder, free, other);
    assertThat(plan.shortages())
        .containsExactly(
            "zone 'b' has 1 nodes that are eligible for this bundle, but 2 copies were requested");
  }

  @Test
  void plan_ofARestrictedBundle_leavesOutWhoMayNotHaveIt() {
    CopyPlan.Place free = place(1, "a", false, true);
    CopyPlan.Place other =
        new CopyPlan.Place(place(2, "a", true, true).node(), "a", false, true, true);

    CopyPlan plan = CopyPlan.of(List.of(other, free), List.of(), 2, ROOT);

    assertThat(plan.places()).containsExactly(free);
    assertThat(plan.shortages())
        .singleElement()
        .asString()
        .contains("has 1 nodes that are eligible");
  }

  @Test
  void plan_ofNamedZones_leavesOthersOut_andNamesOneWithoutNodes() {
    CopyPlan plan =
        CopyPlan.of(
            List.of(place(1, "a", false, true), place(2, "b", false, true)),
            List.of("b", "c"),
            1,
            ROOT);

    assertThat(plan.places()).extracting(CopyPlan.Place::zone).containsExactly("b");
    assertThat(plan.shortages()).singleElement().asString().contains("zone 'c' has 0 nodes");
  }

  @Test
  void plan_ofManyBundles_spreadsThemOverEqualNodes() {
    List<CopyPlan.Place> nodes =
        IntStream.range(0, 8).mapToObj(i -> place(i, "a", false, true)).toList();

    long chosen =
        IntStream.range(0, 64)
            .mapToObj(i -> CopyPlan.of(nodes, List.of(), 1, Digest.of(new byte[] {(byte) i})))
            .map(plan -> plan.places().getFirst().node())
            .distinct()
            .count();

    assertThat(chosen).isGreaterThan(5);
  }
}
