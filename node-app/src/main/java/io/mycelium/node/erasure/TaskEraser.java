package io.mycelium.node.erasure;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.BatchTasks;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.TaskId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.audit.erasure.TaskTraces;
import io.mycelium.audit.proof.SealedJournal;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.node.content.KeyRecords;
import io.mycelium.persistence.JournalReader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Erases a {@link Target}. May be repeated after a crash. Blocks.
 *
 * @param journal the log with its archives
 * @param sealed opens the journal with its sealed files
 */
record TaskEraser(
    JournalReader journal,
    Supplier<SealedJournal> sealed,
    Tasks tasks,
    StoredTaskKeys keys,
    StoredFiles files) {
  /** The tasks of a round share one search for other uses of their files. */
  private static final int TASKS_PER_ROUND = 20_000;

  private static final int AT_ONCE = 16;

  /** The entities of tasks. */
  interface Tasks {
    /** Sends a command, and waits for the reply. */
    TaskReply ask(TaskId task, Function<ActorRef<TaskReply>, TaskCommand> command);
  }

  /** The fleet's files. */
  interface StoredFiles {
    byte[] read(StoredFile list);

    /** The given digests whose files a node has now. */
    Set<Digest> stored(List<Digest> some);

    void delete(List<Group> groups, ErasureLog log, Tally tally);
  }

  /** The tasks of one entry in the log, with all that they have left. */
  record Group(List<TaskId> tasks, TaskTraces traces) {
    Group with(Collection<Digest> further) {
      return new Group(tasks, traces.with(further));
    }
  }

  private enum Kind {
    /** The journal has the task, and it is encrypted. */
    ERASABLE,
    /** Only the sealed files have it. */
    SEALED,
    /** The task has a key, but this node can't read its events. */
    WITHOUT_EVENTS,
    /** The journal has it unencrypted. */
    PLAIN,
    ABSENT
  }

  void erase(Target target, ErasureLog log, Tally tally) {
    try (SealedWork work = new SealedWork(sealed.get())) {
      erase(target, work, log, tally);
      work.lack().ifPresent(tally::note);
      // Only the links lead to sealed steps, so they stay while the erasure must be repeated.
      if (work.lack().isEmpty() && tally.remaining().isEmpty()) {
        deleteLinks(target);
      }
    }
  }

  private void erase(Target target, SealedWork work, ErasureLog log, Tally tally) {
    if (!target.tasks().contains(target.id()) || kindOf(target.id()) == Kind.ABSENT) {
      log.request(List.of(target.id()), List.of());
    }
    target.destroyPlans().run();
    List<List<TaskId>> rounds = ErasureLog.parts(target.tasks(), TASKS_PER_ROUND);
    List<Digest> planned = new ArrayList<>();
    for (int round = 0; round < rounds.size(); round++) {
      List<Group> groups = new ArrayList<>();
      for (List<TaskId> part : ErasureLog.parts(rounds.get(round), Erasure.MAX_TASKS)) {
        groups.addAll(destroyKeys(part, work.tasks(part), log, tally));
      }
      if (groups.isEmpty()) {
        groups.add(new Group(List.of(target.id()), TaskTraces.ofAll(List.of())));
      }
      if (round == 0) {
        // The plan's lists are read first, because a task may share one and any round may delete
        // it.
        ListedFiles.reachable(List.copyOf(target.files()), list -> read(list, tally)).stream()
            .filter(file -> file.sizeBytes() > 0)
            .forEach(file -> planned.add(file.digest()));
      }
      Set<TaskId> asked = new HashSet<>(rounds.get(round));
      asked.add(target.id());
      Set<Digest> further = log.requestedFiles(asked);
      further.addAll(round == rounds.size() - 1 ? planned : List.of());
      groups.addLast(groups.removeLast().with(further));
      files.delete(groups, log, tally);
      if (!tally.remaining().isEmpty()) {
        // Recorded for the next try, because the lists that named these files may be deleted by
        // now.
        log.request(List.of(target.id()), tally.remaining());
      }
    }
  }

  private void deleteLinks(Target target) {
    KeyRecords records = new KeyRecords(keys.records());
    var _ =
        each(
            target.links(),
            name -> {
              records.delete(name);
              return name;
            });
  }

  private List<Group> destroyKeys(
      List<TaskId> part, List<SealedWork.Task> sealedTasks, ErasureLog log, Tally tally) {
    Map<TaskId, Kind> kinds = new HashMap<>();
    each(part, task -> Map.entry(task, kindOf(task)))
        .forEach(entry -> kinds.put(entry.getKey(), entry.getValue()));
    sealedTasks.forEach(
        task ->
            kinds.compute(
                task.id(),
                (_, kind) -> kind == Kind.PLAIN || kind == Kind.ERASABLE ? kind : Kind.SEALED));
    Function<Kind, List<TaskId>> of =
        kind -> part.stream().filter(task -> kinds.get(task) == kind).toList();
    List<TaskId> going =
        Stream.of(Kind.ERASABLE, Kind.SEALED, Kind.WITHOUT_EVENTS)
            .map(of)
            .flatMap(List::stream)
            .toList();
    Map<Boolean, List<SealedWork.Task>> hasPlainSuccessor =
        sealedTasks.stream()
            .collect(Collectors.partitioningBy(task -> kinds.get(task.id()) == Kind.PLAIN));
    List<Group> groups = new ArrayList<>();
    destroyEarlierKeys(
            of.apply(Kind.PLAIN), hasPlainSuccessor.getOrDefault(true, List.of()), log, tally)
        .ifPresent(groups::add);
    if (!going.isEmpty()) {
      List<SealedWork.Task> own = hasPlainSuccessor.getOrDefault(false, List.of());
      log.request(going, resultFiles(of.apply(Kind.ERASABLE), own));
      List<TaskTraces> traces = new ArrayList<>(tracesOf(own, tally));
      each(going, task -> destroyKey(task, tally)).forEach(found -> found.ifPresent(traces::add));
      groups.add(new Group(going, TaskTraces.ofAll(traces)));
    }
    tally.erased(going.size(), of.apply(Kind.WITHOUT_EVENTS).size(), of.apply(Kind.PLAIN).size());
    return groups;
  }

  /**
   * An unencrypted task has no key, so a key under its id belongs to an earlier, sealed task.
   * Destroys that key. The group names no attempts, so the current task keeps its logs.
   */
  private Optional<Group> destroyEarlierKeys(
      List<TaskId> plain, List<SealedWork.Task> earlier, ErasureLog log, Tally tally) {
    Set<TaskId> found = earlier.stream().map(SealedWork.Task::id).collect(Collectors.toSet());
    List<TaskId> going =
        plain.stream().filter(task -> found.contains(task) || keys.read(task).isPresent()).toList();
    if (going.isEmpty()) {
      return Optional.empty();
    }
    log.request(going, resultFiles(List.of(), earlier));
    going.forEach(task -> keys.destroy(task).toCompletableFuture().join());
    tally.erased(going.size(), going.size() - found.size(), 0);
    TaskTraces all = TaskTraces.ofAll(tracesOf(earlier, tally));
    return Optional.of(new Group(going, new TaskTraces(0, all.nodes(), all.files())));
  }

  private List<TaskTraces> tracesOf(List<SealedWork.Task> some, Tally tally) {
    return each(some, task -> TaskTraces.of(task.events(), list -> read(list, tally))).stream()
        .flatMap(Optional::stream)
        .toList();
  }

  private byte[] read(StoredFile list, Tally tally) {
    try {
      return files.read(list);
    } catch (FileStoreException e) {
      if (e.reason() == FileStoreException.Reason.ABSENT) {
        tally.absentList(list.digest());
      }
      throw e;
    }
  }

  private Kind kindOf(TaskId task) {
    return new EntityEvents(journal)
        .submission(task)
        .map(first -> first.encryption() == null ? Kind.PLAIN : Kind.ERASABLE)
        .orElseGet(() -> keys.read(task).isPresent() ? Kind.WITHOUT_EVENTS : Kind.ABSENT);
  }

  private Optional<TaskTraces> destroyKey(TaskId task, Tally tally) {
    if (tasks.ask(task, TaskCommand.Erase::new) instanceof TaskReply.Description known
        && !known.hasEnded()) {
      throw Targets.open(task);
    }
    // An interrupted deletion may leave a key unreadable but still on disk. The entity skips such a
    // key, so it is deleted here again.
    keys.destroy(task).toCompletableFuture().join();
    // Without its key the task takes no more events, so these are all.
    return TaskTraces.of(journal, task, list -> read(list, tally));
  }

  /**
   * The results that steps and items may have passed on as files, which none of their own events
   * name. A step without output files always counts. Other results count only if a node has the
   * file: they are rarely passed on, and a digest in the log would let a reader test a guess.
   */
  private List<Digest> resultFiles(List<TaskId> present, List<SealedWork.Task> earlier) {
    List<TaskReply.Description> steps = described(present, earlier, TaskOrigin.Step.class);
    Stream<Digest> ofItems =
        described(present, earlier, TaskOrigin.OfJob.class).stream()
            .flatMap(task -> results(task).stream());
    Stream<Digest> ofSteps =
        steps.stream()
            .flatMap(task -> Stream.ofNullable(task.result()))
            .filter(result -> result.length > 0)
            .map(Digest::of);
    return Stream.concat(
            steps.stream().flatMap(task -> results(task).stream()),
            files.stored(Stream.concat(ofItems, ofSteps).toList()).stream())
        .distinct()
        .toList();
  }

  private List<TaskReply.Description> described(
      List<TaskId> present, List<SealedWork.Task> earlier, Class<? extends TaskOrigin> kind) {
    Predicate<TaskId> wanted = task -> kind.isInstance(TaskOrigin.claimedBy(task));
    List<Optional<TaskReply.Description>> all =
        new ArrayList<>(each(present.stream().filter(wanted).toList(), this::describe));
    all.addAll(
        each(
            earlier.stream().filter(task -> wanted.test(task.id())).toList(),
            task -> keys.read(task.id()).flatMap(task::decrypted)));
    return all.stream().flatMap(Optional::stream).toList();
  }

  private Optional<TaskReply.Description> describe(TaskId id) {
    return tasks.ask(id, TaskCommand.Describe::new) instanceof TaskReply.Description task
        ? Optional.of(task)
        : Optional.empty();
  }

  private static List<Digest> results(TaskReply.Description task) {
    return (task.body().work().options().batch() == null
            ? List.of(task)
            : BatchTasks.items(task).values())
        .stream()
            .flatMap(
                item ->
                    Optional.ofNullable(item.result())
                        .flatMap(result -> StoredTask.printed(item.outputs(), result))
                        .stream())
            .filter(file -> file.sizeBytes() > 0)
            .map(TaskFile::digest)
            .toList();
  }

  private static <T, R> List<R> each(List<T> all, Function<T, R> work) {
    return all.stream().gather(Gatherers.mapConcurrent(AT_ONCE, work)).toList();
  }
}
