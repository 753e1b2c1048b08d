package io.mycelium.cli.journal;

import io.mycelium.actors.event.Cause;
import io.mycelium.audit.proof.JournalProof;
import io.mycelium.audit.proof.TaskArchiver;
import io.mycelium.cli.audit.LocalLog;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.TimeConverter;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.identity.LockFile;
import io.mycelium.persistence.EventStore;
import io.mycelium.persistence.JournalUnavailableException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Moves finished tasks out of the store, whether the fleet is up or down. */
@Command(
    name = "archive",
    description =
        "Moves finished tasks from the store into files in the fleet directory's archive folder,"
            + " where 'audit' still reads them.",
    footer = TimeConverter.HELP)
final class JournalArchiveCommand extends FleetCommand {

  @Option(
      names = "--before",
      required = true,
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "Archives the tasks that ended before this time.")
  private Instant before = Instant.EPOCH;

  @Override
  public Integer call() {
    if (spec().findOption("--url").getValue() != null) {
      throw usage(
          "archiving needs the fleet directory, not --url or MYCELIUM_URL; name it with --data");
    }
    TaskArchiver.Moved moved = withProgress("", this::run);
    List<String> files = moved.files().stream().map(Path::toString).toList();
    Resource result = new Resource("archive", Map.of("tasks", moved.tasks(), "files", files));
    String sentence =
        files.isEmpty()
            ? "no task in the store ended before " + before
            : "archived %d tasks in %s".formatted(moved.tasks(), String.join(", ", files));
    return done(result, sentence);
  }

  private TaskArchiver.Moved run(Consumer<String> status) {
    status.accept("opening the journal");
    try {
      return LocalLog.with(fleet.data(), (log, events) -> archive(log, events, status));
    } catch (IOException e) {
      throw stopped(RefusedException.reason(e), e);
    } catch (JournalUnavailableException | CompletionException e) {
      throw stopped(String.valueOf(e.getMessage()), e);
    }
  }

  private TaskArchiver.Moved archive(JournalProof log, EventStore events, Consumer<String> status)
      throws IOException {
    Path lock = fleet.data().resolve("archive.lock");
    try (LockFile _ =
        LockFile.take(lock)
            .orElseThrow(
                () ->
                    new RefusedException(
                        "process %s is archiving this fleet; wait until it ends"
                            .formatted(LockFile.holder(lock))))) {
      Cause cause = Cause.of("local:" + System.getProperty("user.name"), "archive");
      return new TaskArchiver(log, events, cause, status).before(before);
    }
  }

  private static RefusedException stopped(String reason, Exception cause) {
    return new RefusedException(
        "archiving stopped: %s; nothing is lost, run the command again".formatted(reason), cause);
  }
}
