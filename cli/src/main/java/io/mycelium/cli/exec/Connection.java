package io.mycelium.cli.exec;

import io.mycelium.api.TaskId;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.output.Display;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.cli.task.EarlierWork;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.JobClient;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.fleet.routes.TaskStatusFacts;
import io.mycelium.fleet.routes.TasksApi;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The requests of commands to their fleet, which outlast its restarts. Thread-safe. */
final class Connection {
  private static final Duration RETRY_AFTER = Duration.ofMillis(250);

  private final FleetCommand command;
  private final Duration patience;

  /** Made anew after a failure, because restarted nodes may have other ports. */
  private volatile @Nullable FleetClient known;

  /** {@code patience} is how long a request is repeated while the fleet is away. */
  Connection(FleetCommand command, Duration patience) {
    this.command = command;
    this.patience = patience;
  }

  FleetClient client() {
    FleetClient client = known;
    if (client == null) {
      try {
        client = new FleetClient(command.fleet.client());
      } catch (RefusedException | WardenException e) {
        throw new UndecidedException(String.valueOf(e.getMessage()), e);
      }
      known = client;
    }
    return client;
  }

  PrintWriter err() {
    return command.err();
  }

  /** Whether a failure may end with a restart of the fleet. */
  static boolean mayPass(RefusedException failure) {
    return JobClient.isPassing(failure)
        || ApiError.UNAVAILABLE.caused(failure)
        || ApiError.NOT_READY.caused(failure);
  }

  /** Repeats a request that may be repeated, for as long as its failures may pass. */
  <T> T outlasting(Supplier<T> request) {
    Deadline end = Deadline.after(patience);
    boolean hasSaid = false;
    while (true) {
      try {
        return request.get();
      } catch (RefusedException e) {
        if (!mayPass(e) || end.isOver()) {
          throw e;
        }
        if (!hasSaid) {
          command.note(
              "mycelium: waiting for the fleet: " + TerminalText.line(OperatorWords.of(e)));
          hasSaid = true;
        }
        known = null;
        Polling.pause(RETRY_AFTER);
      }
    }
  }

  Map<Path, FileTransfers.Stored> upload(Collection<Path> files) {
    Function<Consumer<String>, Map<Path, FileTransfers.Stored>> upload =
        status -> new Uploads(client().api(), DigestCache.ofUser()).store(files, status);
    return files.isEmpty() ? Map.of() : outlasting(() -> command.withProgress("", upload));
  }

  /** Submits a task with these files; a missing shell is refused with the way to publish one. */
  Task submit(TaskSubmission task, List<NamedFile> files) {
    try {
      TaskSubmission whole = task.withFiles(client().files().pack(files));
      // Only the answer to a request that does not wait says whether the task is reused.
      return new Task(
          client().api().json(TasksApi.SUBMIT_TASK.at().body(TasksApi.TaskBody.of(whole))));
    } catch (RefusedException e) {
      if (ApiError.NOT_FOUND.caused(e)
          && client()
              .list(ResourceKind.COMPONENTS, Map.of())
              .noneMatch(each -> each.name().equals(task.component()))) {
        throw new RefusedException(
            "the fleet has no component '%1$s'; where its root key is, run 'mycelium init %1$s --shell' and 'mycelium publish %1$s'"
                .formatted(task.component()),
            e);
      }
      throw e;
    }
  }

  /** Cancels a task, unless it has ended or does not exist. */
  void cancel(TaskId task) {
    try {
      client().cancel(task);
    } catch (RefusedException e) {
      if (!ApiError.CONFLICT.caused(e) && !ApiError.NOT_FOUND.caused(e)) {
        throw e;
      }
    }
  }

  /** Brings back the outputs of an ended task, and returns its inputs. */
  Set<NamedFile> bringBack(Task task, Invocation invocation) {
    Optional<String> gone = EarlierWork.whyGone(task);
    if (gone.isPresent()) {
      throw new RefusedException(
          "task %s %s; run the command under a new id".formatted(task.id(), gone.get()));
    }
    Supplier<FileTransfers> transfers = () -> client().files().of(task.id());
    List<NamedFile> outputs = outlasting(() -> transfers.get().expand(task.outputs()));
    List<NamedFile> inputs =
        Objects.requireNonNullElse(task.facts(TaskStatusFacts.Files.class).inputs(), List.of());
    Set<NamedFile> given = Set.copyOf(outlasting(() -> transfers.get().expand(inputs)));
    new Outputs(
            invocation, (file, target) -> outlasting(() -> download(transfers.get(), file, target)))
        .bringBack(outputs, given, task.hasSucceeded());
    return given;
  }

  private static Path download(FileTransfers transfers, NamedFile file, Path target) {
    try (OutputStream out = Files.newOutputStream(target)) {
      transfers.stream(file, out, FileTransfers.Listener.NONE);
      return target;
    } catch (IOException e) {
      throw Refusals.cannotBe("written", target, e);
    }
  }

  /** The sentence for a task that has failed or was cancelled. */
  static String failure(Task task) {
    return "task %s %s: %s"
        .formatted(task.id(), task.state(), Display.withoutFrames(task.reason()));
  }
}
