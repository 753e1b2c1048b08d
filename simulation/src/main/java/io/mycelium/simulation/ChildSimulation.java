package io.mycelium.simulation;

import io.mycelium.node.Mycelium;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs {@code simulate} in a new JVM. */
final class ChildSimulation {
  /** The classes of this JVM, of which the component API is a module. */
  static final String CLASS_PATH =
      System.getProperty("java.class.path")
          + File.pathSeparator
          + System.getProperty("jdk.module.path", "");

  private ChildSimulation() {}

  /** The lines of its output; the classes in {@code overlay} replace those of the program. */
  static List<String> run(Path overlay, String... options)
      throws IOException, InterruptedException {
    Stream<String> main = Stream.of(Mycelium.class.getName(), "simulate");
    return run(overlay, Stream.concat(main, Stream.of(options)).toList());
  }

  /** The same for a main class with its arguments. */
  static List<String> run(Path overlay, List<String> main)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-Xmn128m",
                "-XX:TieredStopAtLevel=1",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                overlay + File.pathSeparator + CLASS_PATH));
    command.addAll(main);
    Process child =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    try (BufferedReader output = child.inputReader()) {
      List<String> lines = output.lines().toList();
      child.waitFor();
      return lines;
    } finally {
      child.destroy();
    }
  }
}
