package io.mycelium.runtime.version;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The versions that were seen to work or fail together, from the nodes' signed observations.
 * Immutable and symmetric. It only ranks choices: a failed pair is avoided while there is an
 * alternative, but never forbidden, since one bad task is enough to cause a failure.
 */
public final class CompatibilityMatrix {
  /** The matrix without observations. */
  public static final CompatibilityMatrix EMPTY = of(List.of());

  private final Map<Set<Name>, Seen> pairs;

  private record Name(ComponentId component, Version version) {
    static Name of(PublishedVersion version) {
      return new Name(version.component(), version.version());
    }
  }

  /** The verdict on a pair of versions. */
  public enum Verdict {
    /** No node has tried the pair. */
    UNKNOWN,
    /** The pair worked at its latest try on every node. */
    PROVEN,
    /** The pair failed at its latest try on at least one node. */
    FAILED
  }

  private record Place(Set<Name> pair, NodeId node) {}

  private record Seen(Verdict verdict, NodeId node) {}

  private CompatibilityMatrix(Map<Set<Name>, Seen> pairs) {
    this.pairs = Map.copyOf(pairs);
  }

  /** Builds the matrix; only each node's latest observation of a pair counts. */
  public static CompatibilityMatrix of(Collection<Evidence> oldestFirst) {
    Map<Place, Boolean> last = new LinkedHashMap<>();
    for (Evidence seen : oldestFirst) {
      Set<Name> pair =
          pair(
              new Name(seen.component(), seen.version()),
              new Name(seen.with(), seen.withVersion()));
      last.put(new Place(pair, seen.node()), seen.passed());
    }
    Map<Set<Name>, Seen> pairs = new HashMap<>();
    last.forEach(
        (place, passed) ->
            pairs.merge(
                place.pair(),
                new Seen(passed ? Verdict.PROVEN : Verdict.FAILED, place.node()),
                (one, other) -> one.verdict() == Verdict.FAILED ? one : other));
    return new CompatibilityMatrix(pairs);
  }

  private static Set<Name> pair(Name one, Name other) {
    Set<Name> pair = new HashSet<>();
    pair.add(one);
    pair.add(other);
    return Set.copyOf(pair);
  }

  /** Whether there are no observations. */
  public boolean isEmpty() {
    return pairs.isEmpty();
  }

  /** The verdict on two versions of different components. */
  public Verdict verdict(
      ComponentId component, Version version, ComponentId with, Version withVersion) {
    Seen seen = pairs.get(pair(new Name(component, version), new Name(with, withVersion)));
    return seen == null ? Verdict.UNKNOWN : seen.verdict();
  }

  /** Describes a version's failure on its own with this component API; empty if there is none. */
  public Optional<String> objection(ComponentId component, Version version, Version core) {
    return objection(new Name(component, version), new Name(Evidence.CORE, core));
  }

  /** Describes a version's failure together with one of the others; empty if there is none. */
  Optional<String> objection(PublishedVersion candidate, Collection<PublishedVersion> beside) {
    return beside.stream()
        .flatMap(other -> objection(Name.of(candidate), Name.of(other)).stream())
        .findFirst();
  }

  private Optional<String> objection(Name candidate, Name other) {
    Seen seen = pairs.get(pair(candidate, other));
    return seen == null || seen.verdict() != Verdict.FAILED
        ? Optional.empty()
        : Optional.of(
            "%s %s has failed%s on node %s"
                .formatted(
                    candidate.component(),
                    candidate.version(),
                    other.component().equals(Evidence.CORE)
                        ? ""
                        : " beside %s %s".formatted(other.component(), other.version()),
                    seen.node().shortForm()));
  }

  /**
   * The rank of a version beside others: the number of proven pairs, or the negative number of
   * failed ones if there are any.
   */
  int rank(PublishedVersion candidate, Version core, Collection<PublishedVersion> beside) {
    int proven = 0;
    int failed = 0;
    for (Verdict verdict : verdicts(candidate, core, beside)) {
      proven += verdict == Verdict.PROVEN ? 1 : 0;
      failed += verdict == Verdict.FAILED ? 1 : 0;
    }
    return failed > 0 ? -failed : proven;
  }

  private List<Verdict> verdicts(
      PublishedVersion candidate, Version core, Collection<PublishedVersion> beside) {
    List<Verdict> all = new ArrayList<>();
    all.add(verdict(candidate.component(), candidate.version(), Evidence.CORE, core));
    for (PublishedVersion other : beside) {
      all.add(
          verdict(candidate.component(), candidate.version(), other.component(), other.version()));
    }
    return all;
  }
}
