package io.mycelium.actors.fleet;

import io.mycelium.actors.fleet.FleetEvent.PromotionStarted;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.witness.WitnessChain;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The supervisor's state for the role of sclerotium, besides the kind of each node.
 *
 * @param wanted how many sclerotia the fleet keeps
 * @param promotion the one promotion under way; null for none
 * @param candidacies the candidacy of each node that a role event has named
 */
public record Roles(
    int wanted,
    @Nullable PromotionStarted promotion,
    Map<NodeId, Candidacy> candidacies,
    WitnessChain witnesses) {
  /** With the term of a promotion, the task id under which it holds leases. No such task exists. */
  private static final String PRELOAD_HOLDER = "fleet.promotion-";

  /** The roles of a new fleet. */
  public static final Roles EMPTY =
      new Roles(FleetState.MAX_DEDICATED, null, Map.of(), WitnessChain.EMPTY);

  /** Copies the map. */
  public Roles {
    candidacies = Map.copyOf(candidacies);
  }

  /** Whether a node should hold the role, if there is a choice. */
  public enum Preference {
    /** The supervisor chooses freely. */
    NONE,
    /** The node takes the role back from a dynamic sclerotium when it returns. */
    DEDICATED,
    /** An operator promoted the node, so it is not demoted for a better spread. */
    CHOSEN,
    /** An operator demoted the node, so it is only the last resort after a loss. */
    EXCUSED
  }

  /**
   * How a node's past bears on its next promotion.
   *
   * @param restUntilMs the end of its rest after a demotion under pressure
   * @param retryAtMs the end of the wait after a reverted promotion
   * @param failure why its last promotion was reverted; empty if it was not
   */
  public record Candidacy(Preference preference, long restUntilMs, long retryAtMs, String failure) {
    static final Candidacy NONE = of(Preference.NONE);

    static Candidacy of(Preference preference) {
      return new Candidacy(preference, 0, 0, "");
    }
  }

  /** The candidacy of any node. */
  public Candidacy of(NodeId node) {
    return candidacies.getOrDefault(node, Candidacy.NONE);
  }

  Roles wanting(int count) {
    return new Roles(count, promotion, candidacies, witnesses);
  }

  Roles promoting(@Nullable PromotionStarted next) {
    return new Roles(wanted, next, candidacies, witnesses);
  }

  Roles witnessedBy(WitnessChain next) {
    return new Roles(wanted, promotion, candidacies, next);
  }

  Roles designated(NodeId node) {
    return with(node, Candidacy.of(Preference.DEDICATED));
  }

  Roles promoted(FleetEvent.SclerotiumPromoted event) {
    Preference preference =
        event.kind() == NodeKind.DEDICATED_SCLEROTIUM
            ? Preference.DEDICATED
            : event.reason() == RoleReason.PROMOTION_REQUESTED
                ? Preference.CHOSEN
                : Preference.NONE;
    return promoting(null).with(event.node(), Candidacy.of(preference));
  }

  Roles demoted(FleetEvent.SclerotiumDemoted event) {
    boolean requested =
        event.reason() == RoleReason.PROMOTION_REQUESTED
            || event.reason() == RoleReason.DEMOTION_REQUESTED;
    Preference kept =
        of(event.node()).preference() == Preference.DEDICATED
            ? Preference.DEDICATED
            : Preference.NONE;
    return with(
        event.node(),
        new Candidacy(requested ? Preference.EXCUSED : kept, event.restUntilMs(), 0, ""));
  }

  Roles reverted(FleetEvent.PromotionReverted event) {
    Candidacy was = of(event.node());
    return promoting(null)
        .with(
            event.node(),
            new Candidacy(was.preference(), was.restUntilMs(), event.retryAtMs(), event.reason()));
  }

  Roles without(NodeId node) {
    Map<NodeId, Candidacy> fewer = new HashMap<>(candidacies);
    fewer.remove(node);
    return new Roles(wanted, promotion, fewer, witnesses);
  }

  private Roles with(NodeId node, Candidacy candidacy) {
    Map<NodeId, Candidacy> more = new HashMap<>(candidacies);
    more.put(node, candidacy);
    return new Roles(wanted, promotion, more, witnesses);
  }

  /** The holder of the leases by which the promotion of this term loads components. */
  static LeaseHolder preloadHolder(long term) {
    return new LeaseHolder(new TaskId(PRELOAD_HOLDER + term), 1);
  }

  /** Whether an id is that of a promotion's lease holder. */
  public static boolean isPreloadHolder(TaskId id) {
    return id.value().startsWith(PRELOAD_HOLDER);
  }
}
