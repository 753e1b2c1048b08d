package io.mycelium.node.reference;

import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.api.FileLists;
import io.mycelium.audit.erasure.NamedFiles;
import io.mycelium.audit.retention.Retained;
import io.mycelium.audit.saved.Fold;
import io.mycelium.audit.saved.SavedInput;
import io.mycelium.audit.saved.SavedOutput;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.persistence.StoredRow;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.stream.LongStream;

/**
 * The content of the {@link FileIndex}: pairs of a digest's key and the place that names it. A
 * place is the index of an event, or the key of a container: a list of files or a page of items. So
 * a container's files are entered once, however many events name it.
 *
 * <p>INVARIANT: the files of a container precede every mention of it, so one pass finds them all.
 */
final class FileMentions implements Fold {
  private final Function<StoredFile, byte[]> lists;
  private final int capacity;
  private final Set<Long> containers = new HashSet<>();

  /** Each search tries these lists again, since their nodes or their content may return. */
  private final Set<TaskFile> unreadLists = new LinkedHashSet<>();

  private long[] pairs = new long[16];
  private int length;
  private long fullAt;

  /** One search, which may continue through the mentions of later events. */
  static final class Search {
    /** The sought files, by their own keys and by those of their containers. */
    private final Map<Long, Set<Digest>> sought = new HashMap<>();

    private final ObjLongConsumer<Set<Digest>> visitor;

    Search(Set<Digest> files, ObjLongConsumer<Set<Digest>> visitor) {
      this.visitor = visitor;
      files.forEach(file -> sought.computeIfAbsent(keyOf(file), _ -> new HashSet<>()).add(file));
    }

    private void match(long key, long place) {
      Set<Digest> files = sought.get(key);
      if (files != null && place < 0) {
        sought.computeIfAbsent(place, _ -> new HashSet<>()).addAll(files);
      } else if (files != null) {
        visitor.accept(files, place);
      }
    }
  }

  FileMentions(Function<StoredFile, byte[]> lists, int capacity) {
    this.lists = lists;
    this.capacity = capacity;
  }

  /** 63 bits of a digest, as a negative number. A collision can only make a file stay. */
  private static long keyOf(Digest digest) {
    return HexFormat.fromHexDigitsToLong(digest.hex(), 0, 16) | Long.MIN_VALUE;
  }

  /** The index of the last event that had room; 0 while there is room. */
  long fullAt() {
    return fullAt;
  }

  @Override
  public void add(StoredRow row) {
    if (fullAt > 0) {
      return;
    }
    String entity = row.persistenceId();
    if (Retained.is(TaskActor.KEY, entity)) {
      addFiles(
          NamedFiles.in(TaskActor.EVENTS.decode(row.envelope().payload())).all(), row.ordering());
    } else if (Retained.is(JobActor.KEY, entity)) {
      NamedFiles.planIn(JobActor.EVENTS.decode(row.envelope().payload()))
          .ifPresent(plan -> addPlan(plan, row.ordering()));
    } else if (Retained.is(ItemPageActor.KEY, entity) && row.sequenceNr() == 1) {
      long page = keyOf(new Digest(Retained.nameOf(entity)));
      ItemPage stored = ItemPageActor.EVENTS.decode(row.envelope().payload());
      stored.items().forEach(item -> addFiles(item.files(), page));
    }
    fullAt = length / 2 < capacity ? 0 : row.ordering();
  }

  private void addPlan(JobPlan plan, long place) {
    addFiles(plan.template().work().files(), place);
    plan.pages().forEach(page -> append(keyOf(page.digest()), place));
  }

  private void addFiles(List<TaskFile> files, long place) {
    for (TaskFile file : files) {
      long key = keyOf(file.digest());
      if (FileLists.isList(file.name()) && !containers.contains(key) && unreadLists.add(file)) {
        try {
          keysIn(file).forEach(listed -> append(listed, key));
        } catch (FileStoreException _) {
          // The next search reads the list, or fails.
        }
        if (containers.contains(key)) {
          unreadLists.remove(file);
        }
      }
      append(key, place);
    }
  }

  private LongStream keysIn(TaskFile list) {
    return ListedFiles.reachable(List.of(list), lists).stream()
        .filter(file -> !file.equals(list))
        .mapToLong(file -> keyOf(file.digest()));
  }

  private void append(long key, long place) {
    if (length + 2 > pairs.length) {
      pairs = Arrays.copyOf(pairs, length + length / 4);
    }
    pairs[length++] = key;
    pairs[length++] = place;
    if (place < 0) {
      containers.add(place);
    }
  }

  /** Throws the store's failure if a list can't be read and is not known to be gone. */
  void scan(Search search) {
    unreadLists.forEach(
        list -> keysIn(list).forEach(key -> search.match(key, keyOf(list.digest()))));
    for (int at = 0; at < length; at += 2) {
      search.match(pairs[at], pairs[at + 1]);
    }
  }

  @Override
  public void write(SavedOutput out) {
    out.number(fullAt).number(length / 2);
    Arrays.stream(pairs, 0, length).forEach(out::number);
    out.each(
        unreadLists,
        list -> out.text(list.name()).number(list.sizeBytes()).text(list.digest().hex()));
  }

  FileMentions read(SavedInput in) {
    fullAt = in.number();
    in.each(() -> append(in.number(), in.number()));
    in.each(() -> unreadLists.add(new TaskFile(in.text(), in.number(), new Digest(in.text()))));
    return this;
  }
}
