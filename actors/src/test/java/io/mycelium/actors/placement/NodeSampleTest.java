package io.mycelium.actors.placement;

import static io.mycelium.actors.task.Tasks.TASK;
import static io.mycelium.actors.task.Tasks.fleetOf;
import static io.mycelium.actors.task.Tasks.node;
import static io.mycelium.actors.task.Tasks.search;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.placement.FleetView.NodeFacts;
import io.mycelium.actors.task.Tasks;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class NodeSampleTest {
  private final FleetView large = fleetOf(1_000);
  private final Set<NodeId> scored = new HashSet<>();

  private Placement place(FleetView view, NetworkTask body, Predicate<NodeId> hasRoom) {
    scored.clear();
    FleetView.Load load =
        (node, _, _) -> {
          scored.add(node);
          return new FleetView.Usage(0, false, hasRoom.test(node));
        };
    return Placement.of(TASK, body, view.with(load), Set.of());
  }

  private List<NodeFacts> sample(int task) {
    return NodeSample.of(new TaskId("t-" + task), search(), large.nodes());
  }

  @Test
  void placement_inASmallFleet_scoresAllNodes() {
    place(fleetOf(NodeSample.MAX_UNSAMPLED), search(), _ -> true);

    assertThat(scored).hasSize(NodeSample.MAX_UNSAMPLED);
  }

  @Test
  void placement_inALargeFleet_scoresOnlyTheSample_andAlwaysChoosesTheSame() {
    Placement first = place(large, search(), _ -> true);

    assertThat(scored).hasSizeBetween(NodeSample.SIZE / 2, NodeSample.SIZE);
    assertThat(first)
        .isInstanceOf(Placement.Here.class)
        .isEqualTo(place(large, search(), _ -> true));
  }

  @Test
  void placement_whenTheSampleIsFull_findsTheOnlyNodeWithRoom_orGivesAllReasons() {
    place(large, search(), _ -> true);
    NodeId free =
        large.nodes().stream()
            .map(NodeFacts::node)
            .filter(id -> !scored.contains(id))
            .findFirst()
            .orElseThrow();

    assertThat(place(large, search(), free::equals))
        .isEqualTo(new Placement.Here(free, 1, List.of()));
    assertThat(((Placement.Nowhere) place(large, search(), _ -> false)).full()).hasSize(1_000);
  }

  @Test
  void placement_ofABoundTask_looksOnlyAtItsNode() {
    NetworkTask bound = search(Tasks.demanding(new Work.Requirements(0, null, node(777))));

    assertThat(place(large, bound, _ -> true))
        .isEqualTo(new Placement.Here(node(777), 1, List.of()));
    assertThat(place(large, bound, _ -> false))
        .isEqualTo(
            new Placement.Nowhere(
                List.of(new Placement.NotHere(node(777), Placement.FULL)), List.of(node(777))));
    assertThat(((Placement.Nowhere) place(fleetOf(500), bound, _ -> true)).nodes())
        .extracting(Placement.NotHere::reason)
        .containsExactly("the task is bound to node " + node(777).shortForm());
  }

  @Test
  void sample_ofATaskWithLargeInputs_isEmpty() {
    TaskFile film = new TaskFile("film", Placement.MIN_WEIGHED_INPUT_BYTES, Digest.of(new byte[0]));

    assertThat(NodeSample.of(TASK, Tasks.reading(film), large.nodes())).isEmpty();
  }

  @Test
  void samples_ofOneComponent_shareAHalf_andTogetherReachEveryNode() {
    List<List<NodeFacts>> samples = IntStream.range(0, 1_000).mapToObj(this::sample).toList();

    assertThat(samples)
        .allMatch(each -> each.containsAll(sample(0).subList(0, NodeSample.SIZE / 2)));
    assertThat(samples.stream().flatMap(List::stream).distinct()).hasSize(1_000);
  }
}
