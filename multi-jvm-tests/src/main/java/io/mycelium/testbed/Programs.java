package io.mycelium.testbed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Runs programs of the machine to their end. */
final class Programs {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  /** With the folders of administrators' programs, which some shells of root leave out. */
  private static final String PATH = System.getenv("PATH") + ":/usr/sbin:/sbin";

  private Programs() {}

  /** Fails with the name of the Debian package if the program is not installed. */
  static void require(String program, String debianPackage) {
    if (Stream.of(PATH.split(File.pathSeparator, -1))
        .noneMatch(folder -> Files.isExecutable(Path.of(folder, program)))) {
      throw new FleetException(
          "hosts need the program %s: apt-get install %s".formatted(program, debianPackage));
    }
  }

  static ProcessBuilder builder(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("PATH", PATH);
    return builder;
  }

  /** The command that runs a shell script up to its first failure, with $1, $2, … set. */
  static List<String> script(String text, Object... arguments) {
    return Stream.concat(
            Stream.of("sh", "-ec", text, "sh"), Stream.of(arguments).map(String::valueOf))
        .toList();
  }

  /** The output goes to a file, because a daemon that the program leaves could hold a pipe open. */
  static Verbs.Ended run(ProcessBuilder builder) {
    try {
      Path output = Files.createTempFile("mycelium-testbed", ".txt");
      try {
        Process process = builder.redirectOutput(output.toFile()).start();
        process.getOutputStream().close();
        boolean ended = process.waitFor(LIMIT);
        String text = new String(Files.readAllBytes(output), UTF_8);
        if (!ended) {
          process.descendants().forEach(ProcessHandle::destroyForcibly);
          process.destroyForcibly();
          throw new FleetException(
              "%s has not ended within %s: %s".formatted(builder.command(), LIMIT, text));
        }
        return new Verbs.Ended(process.exitValue(), text);
      } finally {
        Files.delete(output);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw Processes.interrupted(e);
    }
  }

  /** Runs a program that must succeed; returns its output. */
  static String done(ProcessBuilder builder) {
    Verbs.Ended ended = run(builder);
    if (ended.code() != 0) {
      throw new FleetException(
          "%s ended with %d: %s".formatted(builder.command(), ended.code(), ended.output()));
    }
    return ended.output();
  }
}
