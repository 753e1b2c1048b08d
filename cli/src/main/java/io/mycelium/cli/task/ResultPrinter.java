package io.mycelium.cli.task;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.TaskContext;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.output.StandardOutput;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.cli.output.TransferProgress;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.TaskStatusFacts.LogFile;
import io.mycelium.runtime.exec.StdoutFile;
import io.mycelium.runtime.exec.TerminalLine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine;

/** Prints a task's result: as text on a terminal, and byte for byte into a file or a pipe. */
public record ResultPrinter(CommandLine command, FleetOptions fleet, ApiClient client) {
  /**
   * Prints the result of a task that has succeeded.
   *
   * @return whether the task has output files apart from one that holds the result
   */
  public boolean print(Task task) {
    Optional<NamedFile> file = fileOf(task);
    print(task, file, task.result(), "--result");
    return task.outputs().size() > (file.isPresent() ? 1 : 0);
  }

  /** Prints the stored standard output of an attempt. */
  public void printStdout(Task task, LogFile stdout) {
    NamedFile file = new NamedFile(stdout.name(), stdout.sizeBytes(), stdout.digest());
    String options = "--stdout --attempt " + stdout.attempt();
    if (file.sizeBytes() > TaskContext.MAX_RESULT_BYTES) {
      print(task, Optional.of(file), new byte[0], options);
      return;
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      new FileTransfers(client).of(task.id()).stream(file, bytes, FileTransfers.Listener.NONE);
    } catch (IOException e) {
      throw new RefusedException("the standard output can't be read: " + e.getMessage(), e);
    }
    print(task, Optional.empty(), bytes.toByteArray(), options);
  }

  /** Prints the file, or else the bytes; {@code task output} gets them with these options. */
  private void print(Task task, Optional<NamedFile> file, byte[] bytes, String options) {
    String saving =
        "mycelium task output %s %s%s >FILE"
            .formatted(FleetOptions.word(task.id().value()), options, fleet.asOptions());
    PrintWriter out = command.getOut();
    if (out instanceof StandardOutput exact && exact.isRedirected()) {
      file.ifPresentOrElse(
          large -> stream(task, large, exact, saving),
          () -> exact.writeExactly(target -> target.write(bytes)));
    } else {
      String text =
          file.filter(large -> large.sizeBytes() > 0)
              .map(large -> notShown(large.sizeBytes(), "too many for a terminal", saving))
              .or(() -> asText(bytes))
              .orElseGet(() -> notShown(bytes.length, "which are not text", saving));
      // A program's output has its own last line end.
      out.println(TerminalText.block(text, 0).replaceFirst("\\n\\z", ""));
    }
  }

  /** The output file that holds the result of a task that has succeeded, if one does. */
  public static Optional<NamedFile> fileOf(Task task) {
    Map<String, Long> sizes =
        task.outputs().stream().collect(Collectors.toMap(NamedFile::name, NamedFile::sizeBytes));
    return StdoutFile.among(task.result().length == 0 ? sizes : Map.of())
        .flatMap(
            name -> task.outputs().stream().filter(file -> file.name().equals(name)).findFirst());
  }

  private void stream(Task task, NamedFile file, StandardOutput out, String saving) {
    FileTransfers transfers = new FileTransfers(client).of(task.id());
    try {
      var _ =
          ProgressLines.during(
              command.getErr(),
              "",
              status -> {
                TransferProgress progress = new TransferProgress(status, "the result", 0, 1);
                out.writeExactly(target -> transfers.stream(file, target, progress));
                return file;
              });
    } catch (RefusedException e) {
      throw new RefusedException(
          "the printed result is incomplete or damaged: %s. To get it again: %s"
              .formatted(e.getMessage(), saving),
          e);
    }
  }

  private static String notShown(long bytes, String why, String saving) {
    return "(%d bytes, %s. To save them: %s)".formatted(bytes, why, saving);
  }

  /** The result of a task that has succeeded, as a terminal would show it. */
  public static String text(Task task) {
    byte[] bytes = task.result();
    return asText(bytes).orElse("(%d bytes that are not text)".formatted(bytes.length));
  }

  private static Optional<String> asText(byte[] bytes) {
    return Optional.of(new String(bytes, UTF_8))
        .filter(text -> Arrays.equals(text.getBytes(UTF_8), bytes))
        .map(TerminalLine::shown);
  }
}
