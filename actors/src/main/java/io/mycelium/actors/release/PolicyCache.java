package io.mycelium.actors.release;

import io.mycelium.actors.event.Entities;
import io.mycelium.api.ComponentId;
import io.mycelium.runtime.version.CompatibilityMatrix;
import io.mycelium.runtime.version.SeenEvidence;
import io.mycelium.runtime.version.UpdateRules;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the update rules and observations of the components that this node uses, as last reported
 * by their {@code ReleaseActor}s. Answers from memory and refreshes in the background. Thread-safe.
 */
public final class PolicyCache {
  /** The most components that are remembered; the one not used for longest is forgotten. */
  public static final int MAX_COMPONENTS = 4_096;

  /** How old an answer may be before the entity is asked again. */
  public static final Duration ASK_EVERY = Duration.ofSeconds(5);

  /** The age from which cached rules cause no update, and new leases wait for an answer. */
  public static final Duration MAX_AGE = Duration.ofSeconds(60);

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

  private final Entities entities;
  private final LongSupplier nanos;
  private final Map<ComponentId, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
  private volatile CompatibilityMatrix matrix = CompatibilityMatrix.EMPTY;

  /**
   * The cached rules of a component.
   *
   * @param rules the entity's last answer, or no rules if it has not answered yet
   * @param fresh whether that is not older than {@link #MAX_AGE}
   */
  public record Heard(UpdateRules rules, boolean fresh) {}

  private static final class Entry {
    private @Nullable UpdateRules rules;
    private List<SeenEvidence> evidence = List.of();
    private long askedAt;
    private long heardAt;
    private boolean asking;
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    Entry(long now) {
      askedAt = now - ASK_EVERY.toNanos();
    }

    boolean isFresh(long now) {
      return rules != null && now - heardAt <= MAX_AGE.toNanos();
    }
  }

  /** A cache that asks these entities. */
  public PolicyCache(Entities entities, LongSupplier nanos) {
    this.entities = entities;
    this.nanos = nanos;
  }

  /** The rules as they are known here. */
  public Heard rules(ComponentId component) {
    Entry entry = entry(component);
    synchronized (this) {
      UpdateRules rules = entry.rules;
      return rules == null
          ? new Heard(UpdateRules.NONE, false)
          : new Heard(rules, entry.isFresh(nanos.getAsLong()));
    }
  }

  /** Whether the cached rules include every change that is at least this old. */
  public boolean isYoungerThan(ComponentId component, Duration age) {
    Entry entry = entry(component);
    synchronized (this) {
      return entry.rules != null
          && ANSWER_LIMIT.plusNanos(nanos.getAsLong() - entry.heardAt).compareTo(age) < 0;
    }
  }

  /** The observations of all cached components; the same object until they change. */
  public CompatibilityMatrix matrix() {
    return matrix;
  }

  /**
   * Whether to wait for the rules, because there is no recent answer. The wait has no limit, or a
   * node would run a version that a pin forbids. A call repeats a question that has failed.
   *
   * @param heard called once the answer is here, on another thread; must not block. A caller that
   *     asks repeatedly must give the same object.
   */
  public boolean awaits(ComponentId component, Runnable heard) {
    Entry entry = entry(component);
    synchronized (this) {
      boolean awaits = !entry.isFresh(nanos.getAsLong());
      if (awaits) {
        entry.waiting.add(heard);
      }
      return awaits;
    }
  }

  private Entry entry(ComponentId component) {
    Entry entry;
    synchronized (this) {
      long now = nanos.getAsLong();
      entry = entries.computeIfAbsent(component, ignored -> new Entry(now));
      if (entries.size() > MAX_COMPONENTS) {
        entries.remove(entries.keySet().iterator().next());
      }
      if (entry.asking || now - entry.askedAt < ASK_EVERY.toNanos()) {
        return entry;
      }
      entry.asking = true;
      entry.askedAt = now;
    }
    ask(component, entry);
    return entry;
  }

  private void ask(ComponentId component, Entry entry) {
    var _ =
        entities
            .<ReleaseCommand, ReleaseReply>ask(
                ReleaseActor.KEY, component.value(), ReleaseCommand.Describe::new, ANSWER_LIMIT)
            .whenComplete((reply, failure) -> answered(entry, reply));
  }

  private void answered(Entry entry, @Nullable ReleaseReply reply) {
    List<Runnable> waiting;
    synchronized (this) {
      entry.asking = false;
      if (!(reply instanceof ReleaseReply.Description(var component, var state))) {
        // The next caller asks again at once.
        entry.askedAt = nanos.getAsLong() - ASK_EVERY.toNanos();
        return;
      }
      entry.rules = state.rules();
      entry.heardAt = nanos.getAsLong();
      hear(entry, state.counting());
      waiting = List.copyOf(entry.waiting);
      entry.waiting.clear();
    }
    waiting.forEach(Runnable::run);
  }

  private void hear(Entry entry, List<SeenEvidence> evidence) {
    if (!evidence.equals(entry.evidence)) {
      entry.evidence = evidence;
      matrix =
          SeenEvidence.matrix(
              entries.values().stream().flatMap(each -> each.evidence.stream()).toList());
    }
  }
}
