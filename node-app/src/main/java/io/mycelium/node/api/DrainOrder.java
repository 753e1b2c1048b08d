package io.mycelium.node.api;

import io.mycelium.api.NodeId;
import java.time.Duration;

/**
 * A drain or a resume. An equal order follows the same work.
 *
 * @param id chosen by the caller; may be empty
 * @param move whether the node's tasks and data are moved away
 * @param timeout the limit of each declared move, and of moving data
 * @param untilEmpty whether the work lasts until the node has no tasks, at most for the timeout
 */
public record DrainOrder(
    NodeId node,
    boolean drained,
    String id,
    boolean move,
    Duration timeout,
    boolean untilEmpty,
    Guard guard) {
  /** The treatment of data whose last copy is on the node. */
  public enum Guard {
    /** Such data fails an order that {@link DrainOrder#empties} the node. */
    ENFORCED,
    /** Such data is only named. */
    FORCED,
    /** Such data is only named, also that of unused components, and nothing is changed. */
    CHECK_ONLY
  }

  /** The timeout of an order that names none. */
  public static final Duration USUAL_TIMEOUT = Duration.ofMinutes(5);

  private static final int MAX_ID_LENGTH = 64;
  private static final Duration MAX_TIMEOUT = Duration.ofDays(365);

  /** Refuses a long id and a negative timeout, and caps the timeout. */
  public DrainOrder {
    if (id.length() > MAX_ID_LENGTH) {
      throw new IllegalArgumentException(
          "id has %d characters, the limit is %d".formatted(id.length(), MAX_ID_LENGTH));
    }
    if (timeout.isNegative()) {
      throw new IllegalArgumentException(
          "timeout is %d; give seconds from 0".formatted(timeout.toSeconds()));
    }
    timeout = timeout.compareTo(MAX_TIMEOUT) > 0 ? MAX_TIMEOUT : timeout;
  }

  /** An order whose guard is enforced. */
  public DrainOrder(
      NodeId node, boolean drained, String id, boolean move, Duration timeout, boolean untilEmpty) {
    this(node, drained, id, move, timeout, untilEmpty, Guard.ENFORCED);
  }

  /** Whether its success tells the caller that the node may be stopped. */
  public boolean empties() {
    return move || untilEmpty;
  }

  /** Whether its work begins with a check for last copies, before anything is changed. */
  public boolean checksFirst() {
    return guard == Guard.CHECK_ONLY || (guard == Guard.ENFORCED && untilEmpty && !move);
  }

  /** Whether the node is marked before the order is answered, and not by its work. */
  public boolean marksAtOnce() {
    return !move && !checksFirst();
  }

  /** An order that moves nothing. */
  public static DrainOrder of(NodeId node, boolean drained, String id) {
    return new DrainOrder(node, drained, id, false, USUAL_TIMEOUT, false);
  }
}
