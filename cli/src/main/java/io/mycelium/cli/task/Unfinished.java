package io.mycelium.cli.task;

import io.mycelium.api.TaskId;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import java.io.PrintWriter;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The notice of a command that ends before its work does: the work's state, and the commands that
 * follow or stop it.
 */
public final class Unfinished {
  private final String state;
  private final String commands;

  /** The command and its shutdown hook may both notice a closed pipe. */
  private boolean isPrinted;

  private Unfinished(String state, String commands) {
    this.state = state;
    this.commands = commands;
  }

  /** Other work: a sentence on its state, without the full stop, and lines on what to do. */
  public static Unfinished of(String state, String commands) {
    return new Unfinished(state, commands);
  }

  /** The notice for a task that continues. */
  public static Unfinished task(TaskId task, FleetOptions fleet) {
    return task(task, fleet, null);
  }

  /** The same, with the folder that is to receive its outputs, if there is one. */
  static Unfinished task(TaskId task, FleetOptions fleet, @Nullable OutputFolder folder) {
    String resume = "task output %s --wait".formatted(FleetOptions.word(task.value()));
    return task(task, resume + (folder == null ? " --result" : folder.asOptions()), fleet);
  }

  /** The same, with the command that resumes waiting for the task. */
  static Unfinished task(TaskId task, String resume, FleetOptions fleet) {
    return goesOn("Task " + task, resume, "task cancel " + FleetOptions.word(task.value()), fleet);
  }

  /** The notice for a job that continues, with the folder for its outputs if there is one. */
  static Unfinished job(String job, FleetOptions fleet, @Nullable OutputFolder folder) {
    String resume =
        folder == null
            ? "job status %s --wait".formatted(job)
            : "job output %s --wait%s".formatted(job, folder.asOptions());
    Unfinished notice = goesOn("Job " + job, resume, "job cancel " + job, fleet);
    return folder == null
        ? notice
        : new Unfinished(
            notice.state,
            "The outputs in %s are incomplete.\n%s".formatted(folder.root(), notice.commands));
  }

  /** The same without a folder. */
  public static Unfinished job(String job, FleetOptions fleet) {
    return job(job, fleet, null);
  }

  /** The notice for a job that lacks some of its files. */
  static Unfinished upload(String job, FleetOptions fleet) {
    return new Unfinished(
        "Job %s has started, and waits for the rest of its files".formatted(job),
        "To send them, repeat this command with --job %s\nTo stop it: mycelium job cancel %s%s"
            .formatted(job, job, fleet.asOptions()));
  }

  /** A download into a folder, which this command continues. */
  static Unfinished fetch(OutputFolder folder, String command, FleetOptions fleet) {
    return fetch(folder, command, fleet, false);
  }

  /** The same; after a {@linkplain OutputFolder#isClash clash}, the command replaces files. */
  static Unfinished fetch(OutputFolder folder, String command, FleetOptions fleet, boolean clash) {
    return new Unfinished(
        incomplete(folder),
        "To fetch the rest%s: mycelium %s%s%s"
            .formatted(
                clash ? ", and replace the files with other content" : "",
                command,
                (clash ? folder.overwriting() : folder).asOptions(),
                fleet.asOptions()));
  }

  /** A download that has stopped at a file which no node has. */
  static Unfinished lost(OutputFolder folder) {
    return new Unfinished(
        incomplete(folder), "To make the missing file again, repeat the work under a new id.");
  }

  private static String incomplete(OutputFolder folder) {
    return "The outputs in %s are incomplete".formatted(folder.root());
  }

  private static Unfinished goesOn(String subject, String resume, String stop, FleetOptions fleet) {
    return new Unfinished(
        subject + " goes on",
        "To return to it: mycelium %s%s\nTo stop it: mycelium %s%s"
            .formatted(resume, fleet.asOptions(), stop, fleet.asOptions()));
  }

  /** The notice, not yet escaped. */
  String text() {
    return state + ".\n" + commands;
  }

  /** Prints the notice once. */
  synchronized void print(PrintWriter err) {
    if (!isPrinted) {
      isPrinted = true;
      err.println(TerminalText.block(text(), 0));
      err.flush();
    }
  }

  /** Runs the request that submits the work. A definite refusal gets no notice. */
  public <T> T submitting(PrintWriter err, Supplier<T> request) {
    Unfinished perhaps = new Unfinished(state + " if the fleet has accepted it", commands);
    try {
      return perhaps.onExit(err, request);
    } catch (UndecidedException e) {
      throw perhaps.addedTo(e);
    }
  }

  /** Runs a wait or a download, and gives the notice if that fails or the process exits. */
  <T> T during(PrintWriter err, Supplier<T> step) {
    try {
      return onExit(err, step);
    } catch (RefusedException e) {
      throw addedTo(e);
    }
  }

  /** Runs a step, and prints the notice if a signal or a closed pipe ends the process meanwhile. */
  public <T> T onExit(PrintWriter err, Supplier<T> step) {
    try (Hook _ = onExit(err)) {
      return step.get();
    }
  }

  /** The same until the hook is closed. */
  public Hook onExit(PrintWriter err) {
    Thread hook = Thread.ofPlatform().unstarted(() -> print(err));
    try {
      Runtime.getRuntime().addShutdownHook(hook);
    } catch (IllegalStateException exiting) {
      print(err);
    }
    return new Hook(hook);
  }

  /** A shutdown hook that prints a notice. */
  public record Hook(Thread thread) implements AutoCloseable {
    @Override
    public void close() {
      try {
        Runtime.getRuntime().removeShutdownHook(thread);
      } catch (IllegalStateException _) {
        // The process is exiting, and the hook runs.
      }
    }
  }

  /** The refusal with the notice, and with its type and code. */
  public RefusedException addedTo(RefusedException refusal) {
    String message = refusal.getMessage() + "\n" + text();
    return refusal instanceof UndecidedException
        ? new UndecidedException(message, refusal)
        : new RefusedException(message, refusal);
  }
}
