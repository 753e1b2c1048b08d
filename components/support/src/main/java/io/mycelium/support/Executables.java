package io.mycelium.support;

import io.mycelium.api.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Finds programs, and waits for those that the node has started. */
public final class Executables {
  /** The node's {@code PATH}. */
  public static final String PATH = System.getenv().getOrDefault("PATH", "");

  private Executables() {}

  /** The first executable file of this name on a search path; relative folders are ignored. */
  public static Optional<String> find(String program, String searchPath) {
    return Stream.of(searchPath.split(":", -1))
        .map(folder -> Path.of(folder).resolve(program))
        .filter(file -> file.isAbsolute() && Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst()
        .map(Path::toString);
  }

  /** The exit status of a program, if it ends within the limit. */
  public static Optional<Integer> exit(Processes.Child child, Duration limit)
      throws IOException, InterruptedException {
    try {
      return Optional.of(
          child.exit().toCompletableFuture().get(limit.toNanos(), TimeUnit.NANOSECONDS));
    } catch (TimeoutException e) {
      return Optional.empty();
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    }
  }
}
