package io.mycelium.audit.replay;

import io.mycelium.fleet.routes.AuditApi.LineageTasks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The tasks of a {@link Lineage}, grouped by their step or job, release and operation. */
final class TaskGroups {
  /** The most groups of tasks, and of given files, in an answer. */
  static final int MAX_GROUPS = 100;

  /** The most names in each list of a group. */
  static final int MAX_NAMES = 100;

  private final Map<Label, Group> groups = new HashMap<>();
  private final Map<String, Member> members = new HashMap<>();

  private record Label(String owner, String release, String operation) {}

  private static final class Group {
    private final List<String> tasks = new ArrayList<>();
    private final Set<String> starters = new LinkedHashSet<>();
    private final Set<String> reusers = new LinkedHashSet<>();
    private final Set<String> sources = new LinkedHashSet<>();
    private long count;
    private long reused;
    private long ended;
  }

  private record Member(Group group, String starter, boolean isReused) {
    private static final Member RESERVED = new Member(new Group(), "", false);
  }

  int size() {
    return members.size();
  }

  /** Whether the task with this name is new to the lineage. */
  boolean reserve(String name) {
    return members.putIfAbsent(name, Member.RESERVED) == null;
  }

  /**
   * Counts a task or an item of a batch, and returns the set for the origins of its inputs.
   *
   * @param owner its step or job in words; empty for none
   */
  Set<String> add(TracedTask task, int item, String owner, String starter) {
    Group group =
        groups.computeIfAbsent(new Label(owner, task.release, task.operation), _ -> new Group());
    members.put(task.nameOf(item), new Member(group, starter, false));
    if (group.count++ < MAX_NAMES) {
      group.tasks.add(task.nameOf(item));
    }
    group.starters.add(starter);
    group.ended = Math.max(group.ended, task.ended);
    return group.sources;
  }

  /** Counts a mark by which a run has reused a task that another one had started. */
  void addReuse(Runs.Mark mark) {
    Member member = members.get(mark.item().task());
    String run = "run " + mark.run();
    if (member != null && mark.isReuse() && !member.starter().equals(run)) {
      member.group().reusers.add(run);
      member.group().reused += member.isReused() ? 0 : 1;
      members.put(mark.item().task(), new Member(member.group(), member.starter(), true));
    }
  }

  /** The groups, each before those that have supplied it. */
  List<LineageTasks> shown(Set<String> notes) {
    if (groups.size() > MAX_GROUPS) {
      notes.add(
          "Only the last %d of %d groups of tasks are shown.".formatted(MAX_GROUPS, groups.size()));
    }
    if (groups.values().stream().anyMatch(group -> group.reused > 0)) {
      notes.add(
          "A reused task leads to the inputs that it was started with; 'mycelium audit why task RUN --all' adds those of a later run.");
    }
    return groups.entrySet().stream()
        .sorted(Comparator.comparingLong(each -> -each.getValue().ended))
        .limit(MAX_GROUPS)
        .map(each -> shown(each.getKey(), each.getValue()))
        .toList();
  }

  private static LineageTasks shown(Label label, Group group) {
    String says =
        "%s%s, operation '%s' of %s, %s: %s. Started by %s%s."
            .formatted(
                Sentences.count(group.count, "task"),
                label.owner().isEmpty() ? "" : " of " + label.owner(),
                label.operation(),
                label.release(),
                group.sources.isEmpty()
                    ? "without input files"
                    : "with inputs from " + Sentences.few(group.sources),
                Sentences.few(group.tasks, group.count),
                Sentences.few(group.starters),
                group.reused == 0
                    ? ""
                    : "; %d reused by %s".formatted(group.reused, Sentences.few(group.reusers)));
    return new LineageTasks(
        says,
        label.owner().isEmpty() ? null : label.owner(),
        label.release(),
        label.operation(),
        group.count,
        group.tasks,
        first(group.sources),
        first(group.starters),
        group.reused,
        first(group.reusers));
  }

  static List<String> first(Set<String> names) {
    return names.stream().limit(MAX_NAMES).toList();
  }
}
