package io.mycelium.actors.version;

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
 * The way of a component from one version to another. It moves by what is seen and by time alone;
 * in each stage that is not the end, time alone leads on.
 *
 * @param from where the fleet was
 * @param to where it goes
 * @param plan how
 * @param startedEpochMs when it was ordered
 * @param stage how far it is
 * @param sinceEpochMs when that stage began
 * @param canaryMs how long the canaries could take it before that; 0 if they could not yet
 * @param proven the canaries that have granted a lease on it
 * @param failures how many failures were seen
 * @param aborting whether somebody wanted it to end
 * @param reason why it is in this stage, for people
 * @param earlier the rollouts before it, the last one last
 * @param waves who follows the canaries before all others do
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
  /** How long a rollback takes: after that each node knows of it, or updates nothing. */
  public static final Duration ROLLBACK = Duration.ofSeconds(65);

  /** The most rollouts before it that are remembered. */
  static final int MAX_EARLIER = 32;

  /** The difference between the clocks of two nodes that is still plausible. */
  private static final Duration MAX_SKEW = Duration.ofMinutes(1);

  private static final String NO_WINDOW = "no maintenance window opened for ";

  /** The stages of a rollout. */
  public enum Stage {
    /**
     * It waits for a maintenance window; the canaries that have taken it in an earlier one keep it.
     */
    PLANNED,
    /** A window is open and the canaries take it, each at its next task. */
    CANARY,
    /** The canaries, and then each wave, are watched; after each it waits for a window again. */
    SOAK,
    /** All nodes take it and are watched. */
    PROMOTING,
    /** The fleet is at it. */
    DONE,
    /** All nodes are told to go back. */
    ROLLING_BACK,
    /** The fleet is where it was. */
    ROLLED_BACK,
    /** Somebody has ended it, or no window opened; the fleet is where it was. */
    ABORTED;

    /** Whether nothing more happens. */
    public boolean isFinal() {
      return this == DONE || this == ROLLED_BACK || this == ABORTED;
    }
  }

  /** That it goes on to a stage. */
  public record Move(Stage stage, String reason) {}

  /** Between which versions a rollout led, how far it came, and why. */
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
   * @param earlier those before it, the last one last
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

  /** The same with these waves. */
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

  /** The last rollouts with this one as the last. */
  public List<Course> courses() {
    List<Course> all = new ArrayList<>(earlier);
    all.add(new Course(from, to, stage, reason));
    return all.subList(Math.max(0, all.size() - MAX_EARLIER), all.size());
  }

  /**
   * Why the last rollout that concerned a version has led away from it; empty if it has not. That
   * is what was tried and taken back and, where it has gone down, what it has left above. No policy
   * goes there by itself after it.
   */
  public Optional<String> whyGivenUp(Version version) {
    return courses().reversed().stream()
        .filter(course -> course.to().equals(version) || course.gaveUp(version))
        .findFirst()
        .filter(course -> course.gaveUp(version))
        .map(Course::reason);
  }

  /** Whether it is not decided yet if the fleet goes to the version. */
  boolean isTrying(Version version) {
    return !stage.isFinal() && version.equals(to);
  }

  /**
   * What nodes are told of it: who takes the version before all others do now. Null while nobody is
   * to have it, and once nobody has to look at it. While no window is open, a canary that has not
   * taken it is told nothing else than the rest of the fleet.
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

  /** Whether what was seen says anything about it. */
  public boolean concerns(Evidence seen) {
    boolean isCanary = plan.canaries().contains(seen.node());
    return seen.version().equals(to)
        && trial() != null
        && (seen.passed()
            ? isCanary && !proven.contains(seen.node())
            : admitted().contains(seen.node()) || stage == Stage.PROMOTING);
  }

  /** After something was seen that concerns it. */
  public Rollout seen(Evidence evidence) {
    List<NodeId> more = new ArrayList<>(proven);
    if (evidence.passed()) {
      more.add(evidence.node());
    }
    int broken = failures + (evidence.passed() ? 0 : 1);
    return with(stage, sinceEpochMs, more, broken, aborting, reason);
  }

  /** In another stage; from one soak to another, in the next wave. */
  public Rollout moved(Stage next, long atEpochMs, String because) {
    Rollout moved = with(next, atEpochMs, proven, failures, aborting, because);
    return stage == Stage.SOAK && next == Stage.SOAK ? moved.through(waves.next()) : moved;
  }

  /** Told to end. */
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
   * Where it goes on to by now; empty if it stays.
   *
   * @param rules the rules of the component
   * @param usable whether the version it goes to may still be used
   * @param failure what went wrong just now, for the reason when failures are too many; may be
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

  /** Where it ends if it can't go on: what nobody could take needs no way back. */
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
