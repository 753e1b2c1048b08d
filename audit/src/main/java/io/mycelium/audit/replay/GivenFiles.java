package io.mycelium.audit.replay;

import io.mycelium.actors.instance.TaskFile;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.routes.AuditApi.LineageInputs;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The files of a {@link Lineage} that somebody gave, and the tasks that made their content. */
final class GivenFiles {
  /** The most files in an answer. */
  private static final int MAX_FILES = 10_000;

  private final Map<Given, Giver> files = new HashMap<>();

  /** The digests without a maker, each with the first index at which it was given. */
  private final Map<Digest, Long> wanted = new HashMap<>();

  private final Map<Digest, Maker> makers = new HashMap<>();

  /** The submitter of files and the receiving task, run or job, with the index in the feed. */
  record Giver(String who, String to, long index) {}

  private record Given(String who, TaskFile file) {}

  private record Maker(String task, long index) {}

  private enum Origin {
    /** A task had made equal content before. */
    MADE("file"),
    /** A stored list that can't be read. */
    UNREAD("stored list"),
    /** No task is known to have made it. */
    FIRST("first input");

    private final String noun;

    Origin(String noun) {
      this.noun = noun;
    }
  }

  private record Label(Origin origin, String who) {}

  private static final class Group {
    private final List<TaskFile> files = new ArrayList<>();
    private final Set<String> to = new LinkedHashSet<>();
    private final Set<String> makers = new LinkedHashSet<>();
  }

  int size() {
    return files.size();
  }

  /** Adds a file. All empty files are equal, so no maker is searched for one. */
  void add(Giver giver, TaskFile file) {
    files.merge(
        new Given(giver.who(), file), giver, (old, now) -> old.index() < now.index() ? old : now);
    Maker maker = makers.get(file.digest());
    if (file.sizeBytes() > 0
        && !StoredLists.isList(file)
        && (maker == null || maker.index() > giver.index())) {
      wanted.merge(file.digest(), giver.index(), Math::min);
    }
  }

  boolean isSearching() {
    return !wanted.isEmpty();
  }

  /** An index that no wanted maker follows. */
  long latest() {
    return wanted.values().stream().max(Comparator.naturalOrder()).orElse(0L);
  }

  /** Whether content that was made at an index explains a given file. */
  boolean isWanted(Digest digest, long index) {
    return index < wanted.getOrDefault(digest, 0L);
  }

  void madeBy(Digest digest, String task, long index) {
    wanted.remove(digest);
    makers.put(digest, new Maker(task, index));
  }

  /** The files by their givers; the first inputs come last. */
  List<LineageInputs> shown(Set<String> notes) {
    Map<Label, Group> groups =
        new TreeMap<>(Comparator.comparing(Label::origin).thenComparing(Label::who));
    files.entrySet().stream()
        .sorted(
            Map.Entry.comparingByKey(
                Comparator.comparing((Given given) -> given.file().name())
                    .thenComparing(given -> given.file().digest())))
        .forEach(each -> group(groups, each.getKey().file(), each.getValue()));
    int shown = Math.min(groups.size(), TaskGroups.MAX_GROUPS);
    if (groups.size() > shown) {
      notes.add("Only %d of %d groups of given files are shown.".formatted(shown, groups.size()));
    }
    return groups.entrySet().stream()
        .skip((long) groups.size() - shown)
        .map(each -> shown(each.getKey(), each.getValue(), MAX_FILES / shown))
        .toList();
  }

  private void group(Map<Label, Group> groups, TaskFile file, Giver giver) {
    Maker maker = makers.get(file.digest());
    String task = maker != null && maker.index() < giver.index() ? maker.task() : "";
    Origin origin =
        StoredLists.isList(file) ? Origin.UNREAD : task.isEmpty() ? Origin.FIRST : Origin.MADE;
    Group group = groups.computeIfAbsent(new Label(origin, giver.who()), _ -> new Group());
    group.files.add(file);
    group.to.add(giver.to());
    if (origin == Origin.MADE) {
      group.makers.add(task);
    }
  }

  private static LineageInputs shown(Label label, Group group, int limit) {
    int count = group.files.size();
    String gave =
        "%s gave %s to %s"
            .formatted(
                label.who(), Sentences.count(count, label.origin().noun), Sentences.few(group.to));
    String says =
        switch (label.origin()) {
          case MADE ->
              "%s. Equal content had been made by %s; only the digest links them."
                  .formatted(gave, Sentences.few(group.makers));
          case UNREAD -> gave + "; the files in there could not be read.";
          case FIRST -> gave + ".";
        };
    return new LineageInputs(
        says,
        label.origin().name().toLowerCase(Locale.ROOT),
        label.who(),
        TaskGroups.first(group.to),
        TaskGroups.first(group.makers),
        count,
        group.files.stream()
            .limit(limit)
            .map(file -> new NamedFile(file.name(), file.sizeBytes(), file.digest().hex()))
            .toList());
  }
}
