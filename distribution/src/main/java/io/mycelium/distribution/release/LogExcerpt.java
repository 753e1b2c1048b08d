package io.mycelium.distribution.release;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.trust.KeyId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Chooses the statements that a command needs to know about some components, so that it does not
 * verify the whole log. They are valid by themselves, so their sender can only leave some out.
 */
public final class LogExcerpt {
  /** The subject that stands for all delegations and bounds. */
  public static final String KEYS = "*";

  /** How many usable releases of a component are chosen for each set of signers. */
  private static final int USABLE = 4;

  private final ReleaseLog log;
  private final SortedMap<Long, LogEntry> chosen = new TreeMap<>();
  private final Set<ComponentId> components = new HashSet<>();
  private final Set<Digest> roots = new HashSet<>();

  private LogExcerpt(ReleaseLog log) {
    this.log = log;
  }

  /** The subject of a component's keys, its newest release and its newest usable ones. */
  public static String newest(ComponentId component) {
    return component.value();
  }

  /** The same and one more version. */
  public static String version(ComponentId component, Version version) {
    return component + "@" + version;
  }

  /** The subject of a component's keys and all its releases. */
  public static String all(ComponentId component) {
    return component + "@*";
  }

  /**
   * The statements about some subjects, by their indexes.
   *
   * @throws IllegalArgumentException if a subject is malformed
   */
  public static SortedMap<Long, LogEntry> of(ReleaseLog log, List<String> subjects) {
    LogExcerpt excerpt = new LogExcerpt(log);
    boolean allKeys = subjects.contains(KEYS);
    subjects.stream().filter(subject -> !subject.equals(KEYS)).forEach(excerpt::addSubject);
    excerpt.addSameContent();
    excerpt.addBounds(allKeys);
    excerpt.addAuthority(allKeys);
    return excerpt.chosen;
  }

  private void addSubject(String subject) {
    int at = subject.indexOf('@');
    ComponentId component = new ComponentId(at < 0 ? subject : subject.substring(0, at));
    components.add(component);
    if (subject.equals(all(component))) {
      log.releases(component).forEach(this::add);
      return;
    }
    if (at >= 0) {
      log.bundle(component, Version.parse(subject.substring(at + 1)))
          .flatMap(bundle -> log.release(component, bundle.version()))
          .ifPresent(this::add);
    }
    log.newestFirst(component).findFirst().ifPresent(this::add);
    Map<Set<KeyId>, Integer> counts = new HashMap<>();
    for (Release release : log.releases(component).reversed()) {
      if (release.isUsable()
          && counts.merge(release.publication().signers(), 1, Integer::sum) <= USABLE) {
        add(release);
      }
    }
  }

  /** For the content of each chosen release, one more usable release: they share a file. */
  private void addSameContent() {
    Set<Digest> open = new HashSet<>(roots);
    for (ComponentId component : open.isEmpty() ? List.<ComponentId>of() : log.components()) {
      for (Release release : log.releases(component)) {
        if (release.isUsable()
            && !chosen.containsKey(release.index())
            && open.remove(release.publication().root())) {
          add(release);
        }
      }
    }
  }

  private void addBounds(boolean all) {
    for (Release.Bound bound : log.bounds()) {
      if (all || components.stream().anyMatch(bound.pattern()::matches)) {
        add(bound.index());
      }
      Version lowest = bound.range().lower();
      if (all && lowest != null && !bound.pattern().isOfMany()) {
        log.release(new ComponentId(bound.pattern().value()), lowest).ifPresent(this::add);
      }
    }
  }

  private void addAuthority(boolean all) {
    Set<KeyId> keys = new HashSet<>();
    for (LogEntry entry : log.entriesFrom(1)) {
      boolean needed =
          switch (entry.other().orElse(null)) {
            case ReleaseStatement.Rotate _ -> true;
            case ReleaseStatement.Delegate(var pattern, var key, _) -> {
              // A revoked key is always told, so that nobody delegates to it again.
              boolean concerns =
                  all
                      || components.stream().anyMatch(pattern::matches)
                      || (!keys.contains(key.id()) && log.trust().revokedAt(key.id()).isPresent());
              if (concerns) {
                keys.add(key.id());
              }
              yield concerns;
            }
            case ReleaseStatement.RevokeKey _ -> true;
            case null, default -> false;
          };
      if (needed) {
        chosen.put(entry.index(), entry);
      }
    }
  }

  private void add(Release release) {
    components.add(release.component());
    release.withdrawn().ifPresent(withdrawn -> add(withdrawn.index()));
    release
        .bundles()
        .forEach(
            bundle -> {
              add(bundle.index());
              roots.add(bundle.publication().root());
            });
  }

  private void add(long index) {
    chosen.put(index, log.entriesFrom(index, 1).getFirst());
  }
}
