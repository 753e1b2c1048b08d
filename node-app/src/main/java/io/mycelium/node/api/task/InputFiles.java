package io.mycelium.node.api.task;

import io.mycelium.actors.event.Feature;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.fleet.api.Outcome;
import java.util.List;
import java.util.Optional;

/** Makes sure that the input files of a task are on two nodes before the task is accepted. */
public record InputFiles(FileStore store, VersionGate gate) {

  /** Starts the retention of the files anew, or says why the task can't have them. Blocks. */
  Optional<Outcome> refusal(List<TaskFile> files) {
    if (files.isEmpty()) {
      return Optional.empty();
    }
    try {
      boolean hasList = ListedFiles.hasList(files);
      Optional<Outcome.Refused> tooNew =
          hasList ? gate.refusal(Feature.FILE_LISTS) : gate.refusal(Feature.INPUT_FILES);
      if (tooNew.isEmpty() && hasList) {
        ListedFiles.keep(files, store);
      } else if (tooNew.isEmpty()) {
        store.keep(TaskFile.contents(files));
      }
      return tooNew.map(Outcome.class::cast);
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
