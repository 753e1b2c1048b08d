package io.mycelium.runtime.exec;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The processes that have outlasted a successful program, at one moment, and the rules for them.
 * The attempt waits while they work. Once all are idle they are killed, which fails the attempt if
 * one may still have had something to write.
 *
 * @param all the processes by their ids
 * @param writtenBytes the size of the program's standard output and output files
 */
record Leftovers(Map<Long, Leftover> all, long writtenBytes) {
  private static final String SLEEP = "sleep";

  /** An idle server uses less than this part of a processor. */
  private static final int IDLE_SHARE = 20;

  /** Leaves out each {@code sleep} that no other process waits for, since nothing follows it. */
  static Leftovers of(List<Leftover> found, long writtenBytes) {
    Set<Long> ids = found.stream().map(Leftover::pid).collect(Collectors.toSet());
    Map<Long, Leftover> all = new TreeMap<>();
    found.stream()
        .filter(each -> !each.name().equals(SLEEP) || ids.contains(each.parent()))
        .forEach(each -> all.put(each.pid(), each));
    return new Leftovers(all, writtenBytes);
  }

  /** Whether any has worked in the time since an earlier look. */
  boolean workedSince(Leftovers earlier, Duration time) {
    return !all.isEmpty()
        && (writtenBytes != earlier.writtenBytes
            || !all.keySet().equals(earlier.all.keySet())
            || all.values().stream()
                .anyMatch(now -> worked(earlier.all.getOrDefault(now.pid(), now), now, time)));
  }

  /** Whether more has happened since an earlier look than that scripts have slept. */
  boolean advancedSince(Leftovers earlier, Duration time) {
    long usedMs = cpuMs(List.copyOf(all.values())) - cpuMs(List.copyOf(earlier.all.values()));
    return writtenBytes != earlier.writtenBytes
        || !families().keySet().equals(earlier.families().keySet())
        || Math.abs(usedMs) > time.toMillis() / IDLE_SHARE;
  }

  /** A script that waits for its {@code sleep} will go on. */
  private static boolean worked(Leftover before, Leftover now, Duration time) {
    return now.runs()
        || now.name().equals(SLEEP)
        || now.cpuMs() - before.cpuMs() > time.toMillis() / IDLE_SHARE
        || !now.outputs().equals(before.outputs());
  }

  /** Whether nothing was written, begun or ended since an earlier look that saw a {@code sleep}. */
  boolean continues(Leftovers earlier) {
    return writtenBytes == earlier.writtenBytes
        && families().keySet().equals(earlier.families().keySet())
        && earlier.all.values().stream().anyMatch(each -> each.name().equals(SLEEP));
  }

  /**
   * Whether all that still work are loops such as a heartbeat: scripts that have gone from one
   * {@code sleep} to another, with hardly any processor time and no output file.
   *
   * @param quiet a look that this one {@link #continues}, {@code quietFor} ago
   * @param last the latest look, one {@code period} ago
   */
  boolean onlyLoopsRemain(Leftovers quiet, Duration quietFor, Leftovers last, Duration period) {
    Set<Long> loops =
        families().keySet().stream()
            .filter(root -> loops(quiet.family(root), family(root), quietFor))
            .collect(Collectors.toSet());
    Leftovers others = without(loops);
    return !loops.isEmpty()
        && !others.workedSince(last.without(loops), period)
        && others.unfinished().isEmpty();
  }

  private static boolean loops(List<Leftover> before, List<Leftover> now, Duration time) {
    Set<Long> slept = sleeps(before);
    Set<Long> sleeps = sleeps(now);
    return !slept.isEmpty()
        && !sleeps.isEmpty()
        && Collections.disjoint(slept, sleeps)
        && now.stream().noneMatch(each -> waitsBeside(each, before, now))
        && cpuMs(now) - cpuMs(before) <= time.toMillis() / IDLE_SHARE
        && now.stream().allMatch(each -> each.outputs().isEmpty());
  }

  /** A lasting process without a child, such as {@code sort}, may yet print the loop's result. */
  private static boolean waitsBeside(Leftover process, List<Leftover> before, List<Leftover> now) {
    return process.hasStdout()
        && !isHelper(List.of(process))
        && before.stream().anyMatch(each -> each.pid() == process.pid())
        && now.stream().noneMatch(each -> each.parent() == process.pid());
  }

  private static Set<Long> sleeps(List<Leftover> family) {
    return family.stream()
        .filter(each -> each.name().equals(SLEEP))
        .map(Leftover::pid)
        .collect(Collectors.toSet());
  }

  private static long cpuMs(List<Leftover> family) {
    return family.stream().mapToLong(Leftover::cpuMs).sum();
  }

  private Leftovers without(Set<Long> ancestors) {
    Map<Long, Leftover> others = new TreeMap<>(all);
    others.values().removeIf(each -> ancestors.contains(ancestor(each)));
    return new Leftovers(others, writtenBytes);
  }

  /** Their names, for a message. */
  String names() {
    return all.values().stream()
        .map(each -> "'" + each.name() + "'")
        .distinct()
        .collect(Collectors.joining(", "));
  }

  /** The process whose end may cut an output, and how; empty if all are helpers. */
  Optional<String> unfinished() {
    Stream<String> writers =
        all.values().stream()
            .filter(each -> !each.follows())
            .flatMap(
                each ->
                    each.outputs().keySet().stream()
                        .map(
                            file ->
                                "'%s' still had the output file '%s' open"
                                    .formatted(each.name(), file)));
    return Stream.concat(
            writers, families().values().stream().flatMap(each -> unfinished(each).stream()))
        .findFirst();
  }

  /** A server mostly has the standard output, and often a script around it, without using them. */
  private static Optional<String> unfinished(List<Leftover> family) {
    if (isHelper(family)) {
      return Optional.empty();
    }
    return family.stream()
        .filter(Leftover::hasStdout)
        .findFirst()
        .map(each -> "'%s' still had the standard output open".formatted(each.name()))
        .or(
            () ->
                Optional.of(family.getFirst())
                    .filter(_ -> family.size() > 1)
                    .map(
                        each ->
                            "'%s' still waited for '%s'"
                                .formatted(each.name(), family.getLast().name())));
  }

  /** Whether all are known to add nothing to a result. Even a server may yet write an output. */
  boolean areKnownHelpers() {
    return all.values().stream().allMatch(Leftover::follows);
  }

  private static boolean isHelper(List<Leftover> family) {
    return family.stream().anyMatch(Leftover::listens)
        || family.stream().allMatch(Leftover::follows);
  }

  /** The processes, grouped by their oldest ancestor among them. */
  private Map<Long, List<Leftover>> families() {
    return all.values().stream().collect(Collectors.groupingBy(this::ancestor));
  }

  private List<Leftover> family(long ancestor) {
    return families().getOrDefault(ancestor, List.of());
  }

  private long ancestor(Leftover process) {
    Leftover parent = all.get(process.parent());
    return parent == null ? process.pid() : ancestor(parent);
  }
}
