package io.mycelium.node.api.task;

import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.fleet.api.Outcome;
import java.util.List;
import java.util.Optional;

/** Makes sure that the input files of a task are on two nodes before the task is accepted. */
public record InputFiles(FileStore store) {

  /** Starts the retention of the files anew, or says why the task can't have them. Blocks. */
  Optional<Outcome> refusal(List<TaskFile> files) {
    if (files.isEmpty()) {
      return Optional.empty();
    }
    try {
      if (ListedFiles.hasList(files)) {
        ListedFiles.keep(files, store);
      } else {
        store.keep(TaskFile.contents(files));
      }
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.of(
          new Outcome.Refused(Outcome.Reason.INVALID, String.valueOf(e.getMessage())));
    } catch (FileStoreException e) {
      return Optional.of(refused(e, files));
    }
  }

  /** The refusal for a failure to keep one of these files. */
  public static Outcome refused(FileStoreException failure, List<TaskFile> files) {
    return new Outcome.Refused(
        reason(failure), withName(String.valueOf(failure.getMessage()), files));
  }

  private static Outcome.Reason reason(FileStoreException failure) {
    return switch (failure.reason()) {
      case ABSENT -> Outcome.Reason.NOT_FOUND;
      case INVALID -> Outcome.Reason.INVALID;
      case NO_ROOM -> Outcome.Reason.CONFLICT;
      case UNAVAILABLE, IO -> Outcome.Reason.UNAVAILABLE;
    };
  }

  /** The store knows only digests. */
  private static String withName(String message, List<TaskFile> files) {
    return files.stream()
        .filter(file -> message.contains(file.digest().hex()))
        .findFirst()
        .map(file -> "input file '%s': %s".formatted(file.name(), message))
        .orElse(message);
  }
}
