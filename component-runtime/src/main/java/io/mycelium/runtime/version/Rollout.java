package io.mycelium.runtime.version;

import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The move of a component from one version to another. Only observations and time advance it, and
 * every stage that is not final has a time limit.
 *
 * @param from the fleet's version before the rollout
 * @param to the target version
 * @param plan the canaries and the limits
 * @param startedEpochMs when it was ordered
 * @param stage the current stage
 * @param sinceEpochMs when that stage began
 * @param canaryMs how long the canaries could take the version before that stage; 0 if they could
 *     not yet
 * @param proven the canaries that have granted a lease on the version
 * @param failures how many failures were seen
 * @param aborting whether an abort was requested
 * @param reason the human-readable reason for the stage
 * @param earlier the earlier rollouts, oldest first
 * @param waves the groups of nodes between the canaries and the rest of the fleet
 */
public record Rollout(
    Version from,
    Version to,
    RolloutPlan plan,
    long startedEpochMs,
    Stage stage,
    long sinceEpochMs,
    long canaryMs,
    List<NodeId> proven,
    int failures,
    boolean aborting,
    String reason,
    List<Course> earlier,
    Waves waves) {
  /** How long a rollback takes; after that, each node knows of it or has stopped updating. */
  public static final Duration ROLLBACK = Duration.ofSeconds(65);

  /** The most earlier rollouts that are remembered. */
  public static final int MAX_EARLIER = 32;

  /** The difference between the clocks of two nodes that is still plausible. */
  private static final Duration MAX_SKEW = Duration.ofMinutes(1);

  private static final String NO_WINDOW = "no maintenance window opened for ";

  /** The stages of a rollout. */
  public enum Stage {
    /**
     * The rollout waits for a maintenance window; canaries that took the version in an earlier one
     * keep it.
     */
    PLANNED,
    /** A window is open and the canaries take the version, each at its next task. */
    CANARY,
    /**
     * The canaries, and then each wave, are watched; after each, the rollout waits for a window
     * again.
     */
    SOAK,
    /** All nodes take the version and are watched. */
    PROMOTING,
    /** The fleet is on the new version. */
    DONE,
    /** All nodes are told to return to the previous version. */
    ROLLING_BACK,
    /** The fleet is back on the previous version. */
    ROLLED_BACK,
    /** The rollout was aborted, or no window opened; the fleet is on the previous version. */
    ABORTED;

    /** Whether the rollout has ended. */
    public boolean isFinal() {
      return this == DONE || this == ROLLED_BACK || this == ABORTED;
    }
  }

  /** A transition to a stage, with its reason. */
  public record Move(Stage stage, String reason) {}

  /** The summary of a rollout: its versions, its stage and the reason for that. */
  public record Course(Version from, Version to, Stage stage, String reason) {
    private boolean gaveUp(Version version) {
      return switch (stage) {
        case ROLLED_BACK, ABORTED -> version.equals(to);
        case DONE -> version.compareTo(to) > 0 && version.compareTo(from) <= 0;
        case PLANNED, CANARY, SOAK, PROMOTING, ROLLING_BACK -> false;
      };
    }
  }

  /** Copies the lists. Nodes with an older program say nothing of earlier rollouts or waves. */
  public Rollout {
    proven = List.copyOf(proven);
    earlier = List.copyOf(Objects.requireNonNullElse(earlier, List.of()));
    waves = Objects.requireNonNullElse(waves, Waves.NONE);
  }

  /**
   * A rollout that begins.
   *
   * @param earlier the earlier rollouts, oldest first
   */
  public static Rollout planned(
      Version from, Version to, RolloutPlan plan, long nowEpochMs, List<Course> earlier) {
    return new Rollout(
        from,
        to,
        plan,
        nowEpochMs,
        Stage.PLANNED,
        nowEpochMs,
        0,
        List.of(),
        0,
        false,
        "planned",
        earlier,
        Waves.NONE);
  }

  /** A copy with these waves. */
  public Rollout through(Waves others) {
    return new Rollout(
        from,
        to,
        plan,
        startedEpochMs,
        stage,
        sinceEpochMs,
        canaryMs,
        proven,
        failures,
        aborting,
        reason,
        earlier,
        others);
  }

  /** The canaries, and the nodes of the waves that have begun. */
  private List<NodeId> admitted() {
    return Stream.concat(plan.canaries().stream(), waves.admitted().stream()).distinct().toList();
  }

  /** The summaries of the latest rollouts, ending with this one. */
  public List<Course> courses() {
    List<Course> all = new ArrayList<>(earlier);
    all.add(new Course(from, to, stage, reason));
    return all.subList(Math.max(0, all.size() - MAX_EARLIER), all.size());
  }

  /**
   * Why the last rollout that concerned a version gave it up; empty if it did not. A version is
   * given up if it was tried and rolled back, or if a downgrade went below it. No policy updates to
   * it automatically afterwards.
   */
  public Optional<String> whyGivenUp(Version version) {
    return courses().reversed().stream()
        .filter(course -> course.to().equals(version) || course.gaveUp(version))
        .findFirst()
        .filter(course -> course.gaveUp(version))
        .map(Course::reason);
  }

  /** Whether the rollout is trying this version and is still undecided. */
  boolean isTrying(Version version) {
    return !stage.isFinal() && version.equals(to);
  }

  /**
   * The trial that nodes are told of: the version, and the nodes that take it first. Null while no
   * node is to have the version, and once it needs no more watching. While no window is open, a
   * canary that has not taken it is treated like the rest of the fleet.
   */
  public @Nullable Trial trial() {
    return switch (stage) {
      case PLANNED -> hasBegun() ? new Trial(to, proven) : null;
      case CANARY, SOAK -> new Trial(to, admitted());
      case PROMOTING -> new Trial(to, List.of());
      case DONE, ROLLING_BACK, ROLLED_BACK, ABORTED -> null;
    };
  }

  private boolean hasBegun() {
    return stage != Stage.PLANNED || canaryMs != 0;
  }

  /** Whether an observation concerns this rollout. */
  public boolean concerns(Evidence seen) {
    boolean isCanary = plan.canaries().contains(seen.node());
    return seen.version().equals(to)
        && trial() != null
        && (seen.passed()
            ? isCanary && !proven.contains(seen.node())
            : admitted().contains(seen.node()) || stage == Stage.PROMOTING);
  }

  /** The rollout after an observation that concerns it. */
  public Rollout seen(Evidence evidence) {
    List<NodeId> more = new ArrayList<>(proven);
    if (evidence.passed()) {
      more.add(evidence.node());
    }
    int broken = failures + (evidence.passed() ? 0 : 1);
    return with(stage, sinceEpochMs, more, broken, aborting, reason);
  }

  /** The rollout in another stage; a move from one soak to another starts the next wave. */
  public Rollout moved(Stage next, long atEpochMs, String because) {
    Rollout moved = with(next, atEpochMs, proven, failures, aborting, because);
    return stage == Stage.SOAK && next == Stage.SOAK ? moved.through(waves.next()) : moved;
  }

  /** The rollout after a request to abort it. */
  public Rollout aborted() {
    return with(stage, sinceEpochMs, proven, failures, true, reason);
  }

  private Rollout with(
      Stage now, long since, List<NodeId> by, int broken, boolean isAborting, String why) {
    long asCanary = canaryMs + (stage == Stage.CANARY ? since - sinceEpochMs : 0);
    return new Rollout(
        from,
        to,
        plan,
        startedEpochMs,
        now,
        since,
        asCanary,
        by,
        broken,
        isAborting,
        why,
        earlier,
        waves);
  }

  /**
   * The transition that is due now; empty if there is none.
   *
   * @param rules the rules of the component
   * @param usable whether the target version may still be used
   * @param failure the failure that was just observed, for the reason if there are too many; may be
   *     empty
   */
  public Optional<Move> next(UpdateRules rules, boolean usable, String failure, Instant now) {
    Duration past = Duration.ofMillis(now.toEpochMilli() - sinceEpochMs);
    return step(rules, usable, failure, now, past).or(() -> begunAgain(past));
  }

  /** A stage that seems to begin in the future would last until then, so it begins again. */
  private Optional<Move> begunAgain(Duration past) {
    // A move from one soak to another would admit the next wave.
    return !stage.isFinal() && past.plus(MAX_SKEW).isNegative()
        ? Optional.of(new Move(stage == Stage.SOAK ? Stage.CANARY : stage, reason))
        : Optional.empty();
  }

  private Optional<Move> step(
      UpdateRules rules, boolean usable, String failure, Instant now, Duration past) {
    return switch (stage) {
      case PLANNED ->
          broken(rules, usable, failure).or(this::used).or(() -> planned(rules, now, past));
      case CANARY ->
          broken(rules, usable, failure).or(this::used).or(() -> canary(rules, now, past));
      case SOAK -> broken(rules, usable, failure).or(() -> soaked(rules, now, past));
      case PROMOTING ->
          broken(rules, usable, failure)
              .or(() -> after(past, plan.watch(), Stage.DONE, "all nodes were healthy for "));
      case ROLLING_BACK ->
          after(
              past,
              ROLLBACK,
              aborting ? Stage.ABORTED : Stage.ROLLED_BACK,
              reason + "; rollback announced for ");
      case DONE, ROLLED_BACK, ABORTED -> Optional.empty();
    };
  }

  private Optional<Move> planned(UpdateRules rules, Instant now, Duration past) {
    return rules.isOpen(now)
        ? Optional.of(new Move(Stage.CANARY, "begun"))
        : after(past, plan.windowLimit(), back(), NO_WINDOW);
  }

  /** The stage for giving up; no rollback is needed if no node could take the version. */
  private Stage back() {
    return hasBegun() ? Stage.ROLLING_BACK : Stage.ABORTED;
  }

  private Optional<Move> soaked(UpdateRules rules, Instant now, Duration past) {
    if (rules.isOpen(now) && waves.hasNext()) {
      String wave = "wave %d of %d".formatted(waves.begun() + 1, waves.groups().size() + 1);
      return after(past, plan.soak(), Stage.SOAK, wave + "; the nodes before it were healthy for ");
    }
    return rules.isOpen(now)
        ? after(past, plan.soak(), Stage.PROMOTING, "the canaries were healthy for ")
        : after(past.minus(plan.soak()), plan.windowLimit(), Stage.ROLLING_BACK, NO_WINDOW);
  }

  private Optional<Move> broken(UpdateRules rules, boolean usable, String failure) {
    if (aborting) {
      return Optional.of(new Move(back(), "aborted"));
    }
    if (!usable) {
      return Optional.of(new Move(back(), to + " was withdrawn"));
    }
    if (rules.fleetPin() != null) {
      return Optional.of(new Move(back(), "the component was pinned to " + rules.fleetPin()));
    }
    return failures > plan.errorBudget()
        ? Optional.of(
            new Move(
                back(),
                "%d failures, the error budget is %d%s"
                    .formatted(
                        failures, plan.errorBudget(), failure.isEmpty() ? "" : ": " + failure)))
        : Optional.empty();
  }

  private Optional<Move> used() {
    return proven.containsAll(plan.canaries())
        ? Optional.of(new Move(Stage.SOAK, "all %d canaries use it".formatted(proven.size())))
        : Optional.empty();
  }

  /** Only the time in which a window is open counts against the canaries. */
  private Optional<Move> canary(UpdateRules rules, Instant now, Duration past) {
    String some =
        "%d of %d canaries have used it ".formatted(proven.size(), plan.canaries().size());
    return after(
            past.plusMillis(Math.max(0, canaryMs)),
            plan.canaryLimit(),
            Stage.ROLLING_BACK,
            some + "within ")
        .or(
            () ->
                rules.isOpen(now)
                    ? Optional.empty()
                    : Optional.of(
                        new Move(Stage.PLANNED, some + "until the maintenance window closed")));
  }

  private static Optional<Move> after(Duration past, Duration limit, Stage next, String because) {
    return past.compareTo(limit) >= 0
        ? Optional.of(new Move(next, because + limit))
        : Optional.empty();
  }
}
