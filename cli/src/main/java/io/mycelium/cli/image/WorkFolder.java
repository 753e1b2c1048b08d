package io.mycelium.cli.image;

import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A temporary folder, and the programs that work in it. Both also end with an interrupted command.
 */
final class WorkFolder implements AutoCloseable {
  private static final int MAX_QUOTED_LENGTH = 2_000;
  private final Path path = Files.createTempDirectory("mycelium-image");
  private final Thread hook = new Thread(this::delete);
  private volatile @Nullable Process running;

  private final Map<String, String> defaults;

  WorkFolder() throws IOException {
    this(Map.of());
  }

  /** Its programs get these variables, unless the user has set them. */
  WorkFolder(Map<String, String> defaults) throws IOException {
    this.defaults = defaults;
    Runtime.getRuntime().addShutdownHook(hook);
  }

  Path path() {
    return path;
  }

  /** The exit status of a program, its standard output and its standard error. */
  record Ended(int status, String output, String errors) {}

  /** Runs a program of the author's machine, and returns its standard output. */
  String run(List<String> command) throws IOException {
    Ended ended = attempt(command);
    if (ended.status() != 0) {
      throw new IOException(
          "%s failed with status %d:%n%s"
              .formatted(
                  command.getFirst(), ended.status(), quoted(ended.output() + ended.errors())));
    }
    return ended.output();
  }

  /** The end of a program's output, without the logins in its URLs. */
  static String quoted(String output) {
    String said = CondaEnvironment.withoutLogins(output).strip();
    return said.substring(Math.max(0, said.length() - MAX_QUOTED_LENGTH));
  }

  /** Runs a program that may fail. */
  Ended attempt(List<String> command) throws IOException {
    Path out = path.resolve("stdout");
    Path err = path.resolve("stderr");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile());
    defaults.forEach(builder.environment()::putIfAbsent);
    Process process;
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new IOException(
          "%s can't be started: install it on this machine, in a folder of the PATH; the nodes do not need it"
              .formatted(command.getFirst()),
          e);
    }
    running = process;
    process.getOutputStream().close();
    int status = process.onExit().join().exitValue();
    return new Ended(
        status,
        TextFile.lenient(Files.readAllBytes(out)),
        TextFile.lenient(Files.readAllBytes(err)));
  }

  private void delete() {
    Optional.ofNullable(running).ifPresent(process -> process.destroyForcibly().onExit().join());
    try {
      FileTree.delete(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    delete();
    Runtime.getRuntime().removeShutdownHook(hook);
  }
}
