package io.mycelium.machine.lease;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which members must give way, so that the others all reach each other. Members with the
 * same reports decide the same.
 *
 * @param members those that are not downed, ordered by address
 * @param reports which of them can't reach which
 * @param mostRivals for each member in a report, the most rivals that it has had at once since it
 *     was last in none
 */
record Split<T>(
    SequencedMap<T, Stage> members, Set<Report<T>> reports, Map<T, Integer> mostRivals) {

  /** How far a member has come. */
  enum Stage {
    /** The member is not up yet, but the other side of a split may see it as up. */
    JOINING,
    /** The member is up. */
    UP,
    /** The member hands its work over, and the other side may have seen it leave. */
    LEAVING,
    /** The member has left, and counts for no side. */
    EXITING
  }

  /** The observer can't reach the subject. Each is then a rival of the other. */
  record Report<T>(T observer, T subject) {
    Stream<T> ends() {
      return Stream.of(observer, subject);
    }
  }

  /** The split with these members and reports. Reports from or about others are left out. */
  Split<T> next(SequencedMap<T, Stage> now, Set<Report<T>> all) {
    Set<Report<T>> valid =
        all.stream()
            .filter(report -> report.ends().allMatch(now::containsKey))
            .collect(Collectors.toSet());
    Map<T, Integer> most = new HashMap<>();
    rivals(valid)
        .forEach(
            (member, own) ->
                most.put(member, Math.max(own.size(), mostRivals.getOrDefault(member, 0))));
    return new Split<>(now, valid, most);
  }

  /**
   * The members that give way, until no report is left. The first is the one that most others can't
   * reach. Between equals it is a joining one, then the one that has had more rivals, as a member
   * has whose links return one by one, and then the one with the higher address.
   */
  Set<T> losers() {
    Set<T> losers = new LinkedHashSet<>();
    Set<Report<T>> open = new HashSet<>(reports);
    List<T> byAddress = new ArrayList<>(members.keySet());
    while (!open.isEmpty()) {
      Map<T, Long> observers =
          counting(open).collect(Collectors.groupingBy(Report::subject, Collectors.counting()));
      T loser =
          open.stream()
              .flatMap(Report::ends)
              .distinct()
              .max(
                  Comparator.<T>comparingLong(member -> observers.getOrDefault(member, 0L))
                      .thenComparing(member -> members.get(member) == Stage.JOINING)
                      .thenComparingInt(member -> mostRivals.getOrDefault(member, 0))
                      .thenComparingInt(byAddress::indexOf))
              .orElseThrow();
      losers.add(loser);
      open.removeIf(report -> report.ends().anyMatch(loser::equals));
    }
    return losers;
  }

  /** The reports that count against their subjects. No member gives way to a joining one. */
  Set<Report<T>> counting() {
    return counting(reports).collect(Collectors.toSet());
  }

  private Stream<Report<T>> counting(Set<Report<T>> among) {
    return among.stream().filter(report -> members.get(report.observer()) != Stage.JOINING);
  }

  /** Whether a member that gives way reports one that stays, as the two ends of a bad link do. */
  boolean isDisputed(Set<T> losers) {
    return counting(reports)
        .anyMatch(
            report -> losers.contains(report.observer()) && !losers.contains(report.subject()));
  }

  /** The members that stay, and to which this one gives way; empty if it stays itself. */
  Set<T> winnersOver(T member, Set<T> losers) {
    Set<T> winners = new HashSet<>(rivals(reports).getOrDefault(member, Set.of()));
    winners.removeAll(losers);
    return losers.contains(member) ? winners : Set.of();
  }

  /**
   * Whether the members that stay are the majority, or the half with the lowest address. A member
   * whose stage the other side may know better counts against them.
   */
  boolean canGoOnWithout(Set<T> losers) {
    List<T> up = members.keySet().stream().filter(each -> members.get(each) == Stage.UP).toList();
    long staying = up.stream().filter(each -> !losers.contains(each)).count();
    long going = losers.stream().filter(each -> members.get(each) != Stage.EXITING).count();
    return staying > going || (staying == going && staying > 0 && !losers.contains(up.getFirst()));
  }

  private static <T> Map<T, Set<T>> rivals(Set<Report<T>> reports) {
    Map<T, Set<T>> rivals = new HashMap<>();
    for (Report<T> report : reports) {
      rivals.computeIfAbsent(report.observer(), _ -> new HashSet<>()).add(report.subject());
      rivals.computeIfAbsent(report.subject(), _ -> new HashSet<>()).add(report.observer());
    }
    return rivals;
  }
}
