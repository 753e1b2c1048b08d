package io.mycelium.actors.node;

import io.mycelium.actors.node.NodeEvent.StaleRefused;
import io.mycelium.api.ComponentId;
import io.mycelium.runtime.event.EventType;
import io.mycelium.runtime.event.Folding;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The state of {@link NodeActor}.
 *
 * @param incarnation the current incarnation; 0 before the first start
 * @param start the id of that incarnation's process
 * @param kind the node's current kind
 * @param term the term under which the node got that kind; 0 for its configured kind
 * @param zone the node's zone
 * @param capacity the resources that the node offers
 * @param instances the components that have or had an instance on the node
 * @param drained whether the node takes no new tasks
 * @param lost whether the current incarnation is lost
 * @param refused the latest refusals, so that a repetition is not stored again
 * @param stopped the last incarnations that were stopped on purpose, oldest first
 */
@EventType(name = "node.state", version = 2)
public record NodeState(
    long incarnation,
    String start,
    NodeKind kind,
    long term,
    String zone,
    Capacity capacity,
    List<ComponentId> instances,
    boolean drained,
    boolean lost,
    List<StaleRefused> refused,
    List<Long> stopped)
    implements Folding<NodeEvent, NodeState> {
  /** The most components on one node. */
  public static final int MAX_INSTANCES = 4096;

  /** Up to this many instances stay listed even when empty, so their history can be queried. */
  static final int REMEMBERED_INSTANCES = 256;

  /** The longest start id and zone name, in characters. */
  public static final int MAX_NAME_LENGTH = 128;

  static final int MAX_REMEMBERED_REFUSALS = 64;
  static final int MAX_REMEMBERED_STOPS = 64;

  /** Before the first start. */
  public static final NodeState EMPTY =
      new NodeState(
          0,
          "",
          NodeKind.RHIZOMORPH,
          0,
          "",
          new Capacity(1, 0, 0),
          List.of(),
          false,
          false,
          List.of(),
          List.of());

  /** Copies the lists. */
  public NodeState {
    instances = List.copyOf(instances);
    refused = List.copyOf(refused);
    // A node of an earlier build sends none.
    stopped = List.copyOf(Objects.requireNonNullElse(stopped, List.of()));
  }

  @Override
  public NodeState after(NodeEvent event) {
    return switch (event) {
      case NodeEvent.Started(long of, var by, var as, var in, var with) ->
          new NodeState(of, by, as, term, in, with, instances, drained, false, refused, stopped);
      case NodeEvent.InstanceListed(var component) -> with(plus(instances, component));
      case NodeEvent.InstanceUnlisted(var component) ->
          with(instances.stream().filter(each -> !each.equals(component)).toList());
      case NodeEvent.CapacityChanged(var now) ->
          new NodeState(
              incarnation,
              start,
              kind,
              term,
              zone,
              now,
              instances,
              drained,
              lost,
              refused,
              stopped);
      case NodeEvent.Drained() -> with(true, lost);
      case NodeEvent.Resumed() -> with(false, lost);
      case NodeEvent.KindChanged(var now, long under) ->
          new NodeState(
              incarnation,
              start,
              now,
              under,
              zone,
              capacity,
              instances,
              drained,
              lost,
              refused,
              stopped);
      case NodeEvent.Lost(long of) -> with(drained, true);
      case NodeEvent.Stopping(long of) ->
          remembering(refused, last(MAX_REMEMBERED_STOPS, plus(stopped, of)));
      case StaleRefused stale ->
          remembering(last(MAX_REMEMBERED_REFUSALS, plus(refused, stale)), stopped);
    };
  }

  private NodeState with(List<ComponentId> listed) {
    return new NodeState(
        incarnation, start, kind, term, zone, capacity, listed, drained, lost, refused, stopped);
  }

  private NodeState with(boolean nowDrained, boolean nowLost) {
    return new NodeState(
        incarnation,
        start,
        kind,
        term,
        zone,
        capacity,
        instances,
        nowDrained,
        nowLost,
        refused,
        stopped);
  }

  private NodeState remembering(List<StaleRefused> refusals, List<Long> stops) {
    return new NodeState(
        incarnation, start, kind, term, zone, capacity, instances, drained, lost, refusals, stops);
  }

  private static <T> List<T> last(int count, List<T> list) {
    return list.subList(Math.max(0, list.size() - count), list.size());
  }

  private static <T> List<T> plus(List<T> list, T last) {
    List<T> more = new ArrayList<>(list);
    more.add(last);
    return more;
  }
}
