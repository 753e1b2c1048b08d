package io.mycelium.audit.replay;

import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.api.FileLists;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads the {@linkplain FileLists lists of files} that events name, for one query. */
final class StoredLists {
  /** Each read that waits for a silent node takes seconds, so no more follow after this many. */
  private static final int MAX_UNANSWERED = 3;

  private final Function<StoredFile, byte[]> read;
  private final Set<Digest> unread = new HashSet<>();
  private int unanswered;
  private String reason = "";

  StoredLists(Function<StoredFile, byte[]> read) {
    this.read = read;
  }

  static boolean isList(TaskFile file) {
    return FileLists.isList(file.name());
  }

  /** The files, with those of each list in its place; a list that can't be read stays. */
  Stream<TaskFile> expand(List<TaskFile> packed) {
    return packed.stream().flatMap(file -> isList(file) ? files(file).stream() : Stream.of(file));
  }

  private List<TaskFile> files(TaskFile list) {
    if (unanswered < MAX_UNANSWERED && !unread.contains(list.digest())) {
      try {
        return ListedFiles.expand(List.of(list), read);
      } catch (FileStoreException e) {
        unanswered += e.reason() == FileStoreException.Reason.UNAVAILABLE ? 1 : 0;
        reason = String.valueOf(e.getMessage());
      } catch (IllegalArgumentException e) {
        reason = String.valueOf(e.getMessage());
      }
    }
    unread.add(list.digest());
    return List.of(list);
  }

  /** Says that some lists could not be read; empty if all could. */
  Optional<String> failure() {
    return unread.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s of files could not be read (%s), so the files in there can't be found by digest"
                .formatted(Sentences.count(unread.size(), "stored list"), reason));
  }
}
